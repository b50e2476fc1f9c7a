// SPDX-License-Identifier: GPL-2.0-only
/*
 * Allocating, filling, splitting and ending bios
 */

#include "internal.h"

struct bio_set fs_bio_set;

/* A bio's vectors are always inline, so that one pool is enough. */
int bioset_init(struct bio_set *set, unsigned int size, unsigned int front_pad,
		int flags)
{
	memset(set, 0, sizeof(*set));
	set->front_pad = front_pad;
	if (flags & BIOSET_NEED_BVECS)
		set->back_pad = BIO_MAX_VECS * sizeof(struct bio_vec);
	return mempool_init_kmalloc_pool(&set->bio_pool, size, sizeof(struct bio));
}

void bioset_exit(struct bio_set *set)
{
	mempool_exit(&set->bio_pool);
}

void bio_init(struct bio *bio, struct block_device *bdev, struct bio_vec *table,
	      unsigned short max_vecs, blk_opf_t opf)
{
	*bio = (struct bio) {
		.bi_bdev = bdev,
		.bi_opf = opf,
		.bi_io_vec = table,
		.bi_max_vecs = max_vecs,
		.__bi_remaining = ATOMIC_INIT(1),
		.__bi_cnt = ATOMIC_INIT(1),
	};
}

void bio_uninit(struct bio *bio)
{
}

void bio_reset(struct bio *bio, struct block_device *bdev, blk_opf_t opf)
{
	struct bio_set *set = bio->bi_pool;

	bio_init(bio, bdev, bio->bi_io_vec, bio->bi_max_vecs, opf);
	bio->bi_pool = set;
}

struct bio *bio_alloc_bioset(struct block_device *bdev, unsigned short nr_vecs,
			     blk_opf_t opf, gfp_t gfp, struct bio_set *set)
{
	size_t vecs_size = nr_vecs * sizeof(struct bio_vec);
	struct bio *bio;
	void *p;

	WARN_ON(vecs_size > set->back_pad);
	p = sim_mempool_alloc(&set->bio_pool,
			      set->front_pad + sizeof(*bio) + vecs_size, gfp,
			      CALLER);
	if (!p)
		return NULL;
	bio = p + set->front_pad;
	bio_init(bio, bdev, nr_vecs ? bio_inline_vecs(bio) : NULL, nr_vecs, opf);
	bio->bi_pool = set;
	return bio;
}

struct bio *bio_kmalloc(unsigned short nr_vecs, gfp_t gfp)
{
	return kmalloc(sizeof(struct bio) + nr_vecs * sizeof(struct bio_vec), gfp);
}

void bio_put(struct bio *bio)
{
	if (atomic_read(&bio->__bi_cnt) <= 0 || atomic_read(&bio->__bi_cnt) > SZ_1M)
		sim_fatal("bio_put() of a freed bio");
	if (atomic_dec_and_test(&bio->__bi_cnt))
		mempool_free((void *)bio - bio->bi_pool->front_pad,
			     &bio->bi_pool->bio_pool);
}

static void share_data(struct bio *bio, struct bio *source)
{
	bio_set_flag(bio, BIO_CLONED);
	bio->bi_ioprio = source->bi_ioprio;
	bio->bi_io_vec = source->bi_io_vec;
	bio->bi_iter = source->bi_iter;
}

int bio_init_clone(struct block_device *bdev, struct bio *bio,
		   struct bio *source, gfp_t gfp)
{
	bio_init(bio, bdev, NULL, 0, source->bi_opf);
	share_data(bio, source);
	return 0;
}

struct bio *bio_alloc_clone(struct block_device *bdev, struct bio *source,
			    gfp_t gfp, struct bio_set *set)
{
	struct bio *bio = bio_alloc_bioset(bdev, 0, source->bi_opf, gfp, set);

	if (bio)
		share_data(bio, source);
	return bio;
}

void __bio_add_page(struct bio *bio, struct page *page, unsigned int len,
		    unsigned int offset)
{
	WARN_ON(bio_flagged(bio, BIO_CLONED) || bio->bi_vcnt >= bio->bi_max_vecs);
	bvec_set_page(&bio->bi_io_vec[bio->bi_vcnt++], page, len, offset);
	bio->bi_iter.bi_size += len;
}

int bio_add_page(struct bio *bio, struct page *page, unsigned int len,
		 unsigned int offset)
{
	struct bio_vec *last = bio->bi_vcnt ? &bio->bi_io_vec[bio->bi_vcnt - 1] :
					      NULL;

	if (last && bvec_phys(last) + last->bv_len == page_to_phys(page) + offset) {
		last->bv_len += len;
		bio->bi_iter.bi_size += len;
	} else if (bio->bi_vcnt < bio->bi_max_vecs) {
		__bio_add_page(bio, page, len, offset);
	} else {
		return 0;
	}
	return len;
}

bool bio_add_folio(struct bio *bio, struct folio *folio, size_t len,
		   size_t offset)
{
	return bio_add_page(bio, folio_page(folio, offset / PAGE_SIZE), len,
			    offset % PAGE_SIZE);
}

void bio_add_folio_nofail(struct bio *bio, struct folio *folio, size_t len,
			  size_t offset)
{
	__bio_add_page(bio, folio_page(folio, offset / PAGE_SIZE), len,
		       offset % PAGE_SIZE);
}

void bio_add_virt_nofail(struct bio *bio, void *p, unsigned int len)
{
	__bio_add_page(bio, virt_to_page(p), len, offset_in_page(p));
}

void bio_free_pages(struct bio *bio)
{
	struct bvec_iter_all iter;
	struct bio_vec *bv;

	bio_for_each_segment_all(bv, bio, iter)
		__free_page(bv->bv_page);
}

void __bio_advance(struct bio *bio, unsigned int bytes)
{
	bio_advance_iter(bio, &bio->bi_iter, bytes);
}

/* Device and memory would disagree about who owns a page that was freed. */
static void *segment_address(struct bio_vec *bv)
{
	if (!PageSlab(bv->bv_page) && !page_count(bv->bv_page))
		sim_fatal("I/O on a freed page");
	return bvec_virt(bv);
}

void sim_bio_to_buffer(struct bio *bio, void *buffer)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	bio_for_each_segment(bv, bio, iter)
		buffer = mempcpy(buffer, segment_address(&bv), bv.bv_len);
}

void sim_bio_from_buffer(struct bio *bio, const void *buffer)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	bio_for_each_segment(bv, bio, iter) {
		memcpy(segment_address(&bv), buffer, bv.bv_len);
		buffer += bv.bv_len;
	}
}

void bio_copy_data(struct bio *to, struct bio *from)
{
	struct bvec_iter to_iter = to->bi_iter, from_iter = from->bi_iter;

	while (to_iter.bi_size && from_iter.bi_size) {
		struct bio_vec a = bio_iter_iovec(to, to_iter);
		struct bio_vec b = bio_iter_iovec(from, from_iter);
		unsigned int len = min(a.bv_len, b.bv_len);

		memcpy(segment_address(&a), segment_address(&b), len);
		bio_advance_iter_single(to, &to_iter, len);
		bio_advance_iter_single(from, &from_iter, len);
	}
}

void zero_fill_bio(struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	bio_for_each_segment(bv, bio, iter)
		memzero_bvec(&bv);
}

void bio_endio(struct bio *bio)
{
	sim_preempt_point();
	if (bio_flagged(bio, BIO_CHAIN)) {
		WARN_ON(atomic_read(&bio->__bi_remaining) <= 0);
		if (!atomic_dec_and_test(&bio->__bi_remaining))
			return;
		bio_clear_flag(bio, BIO_CHAIN);
	}
	if (bio->bi_end_io)
		bio->bi_end_io(bio);
}

static void end_chained_bio(struct bio *bio)
{
	struct bio *parent = bio->bi_private;

	parent->bi_status = parent->bi_status ?: bio->bi_status;
	bio_put(bio);
	bio_endio(parent);
}

void bio_chain(struct bio *bio, struct bio *parent)
{
	WARN_ON(bio->bi_private || bio->bi_end_io);
	bio->bi_private = parent;
	bio->bi_end_io = end_chained_bio;
	bio_inc_remaining(parent);
}

struct bio *bio_split(struct bio *bio, int sectors, gfp_t gfp,
		      struct bio_set *set)
{
	struct bio *front;

	WARN_ON(sectors <= 0 || sectors >= bio_sectors(bio));
	front = bio_alloc_clone(bio->bi_bdev, bio, gfp, set);
	if (!front)
		return ERR_PTR(-ENOMEM);
	front->bi_iter.bi_size = sectors << SECTOR_SHIFT;
	bio_advance(bio, front->bi_iter.bi_size);
	return front;
}

/* How much of a discard goes first; it ends at a granule if it is split. */
static unsigned int discard_fit(struct bio *bio, const struct queue_limits *lim)
{
	unsigned int granule = max(lim->discard_granularity >> SECTOR_SHIFT, 1U);
	unsigned int most = rounddown(min(lim->max_discard_sectors,
					  BIO_MAX_SECTORS), granule);
	unsigned int offset = (lim->discard_alignment >> SECTOR_SHIFT) % granule;

	if (bio_sectors(bio) <= most || !most)
		return bio_sectors(bio);
	return most - (bio->bi_iter.bi_sector + most - offset) % granule;
}

static unsigned int data_fit(struct bio *bio, const struct queue_limits *lim)
{
	unsigned int most = lim->max_sectors, segments = 0, bytes = 0;
	struct bvec_iter iter;
	struct bio_vec bv;

	if (lim->chunk_sectors)
		most = min(most, blk_boundary_sectors_left(bio->bi_iter.bi_sector,
							   lim->chunk_sectors));
	bio_for_each_bvec(bv, bio, iter) {
		if (segments++ == lim->max_segments)
			break;
		bytes += bv.bv_len;
	}
	return min(most, bytes >> SECTOR_SHIFT);
}

struct bio *bio_split_to_limits(struct bio *bio)
{
	const struct queue_limits *lim = bdev_limits(bio->bi_bdev);
	unsigned int sectors;
	struct bio *front;

	if (bio_op(bio) == REQ_OP_DISCARD)
		sectors = discard_fit(bio, lim);
	else if (bio_op(bio) == REQ_OP_WRITE_ZEROES)
		sectors = lim->max_write_zeroes_sectors;
	else
		sectors = data_fit(bio, lim);
	if (!sectors || sectors >= bio_sectors(bio))
		return bio;
	sectors = round_down(sectors, lim->logical_block_size >> SECTOR_SHIFT);
	front = bio_split(bio, sectors, GFP_NOIO, &bio->bi_bdev->bd_disk->bio_split);
	front->bi_opf |= REQ_NOMERGE;
	bio_chain(front, bio);
	submit_bio_noacct(bio);
	return front;
}

static void end_awaited_bio(struct bio *bio)
{
	complete(bio->bi_private);
}

int submit_bio_wait(struct bio *bio)
{
	DECLARE_COMPLETION_ONSTACK(done);

	if (current->bio_list)
		sim_fatal("deadlock: submit_bio_wait() within ->submit_bio()");
	bio->bi_private = &done;
	bio->bi_end_io = end_awaited_bio;
	bio->bi_opf |= REQ_SYNC;
	submit_bio(bio);
	wait_for_completion(&done);
	return blk_status_to_errno(bio->bi_status);
}

int bdev_rw_virt(struct block_device *bdev, sector_t sector, void *data,
		 size_t len, enum req_op op)
{
	struct bio_vec bv;
	struct bio bio;

	bio_init(&bio, bdev, &bv, 1, op);
	bio.bi_iter.bi_sector = sector;
	bio_add_virt_nofail(&bio, data, len);
	return submit_bio_wait(&bio);
}

static int issue_without_data(struct block_device *bdev, blk_opf_t opf,
			      sector_t sector, sector_t sectors)
{
	struct bio bio;
	int err;

	do {
		unsigned int part = min_t(sector_t, sectors, SZ_1G >> SECTOR_SHIFT);

		bio_init(&bio, bdev, NULL, 0, opf);
		bio.bi_iter.bi_sector = sector;
		bio.bi_iter.bi_size = part << SECTOR_SHIFT;
		err = submit_bio_wait(&bio);
		sector += part;
		sectors -= part;
	} while (sectors && !err);
	return err;
}

int blkdev_issue_flush(struct block_device *bdev)
{
	return issue_without_data(bdev, REQ_OP_WRITE | REQ_PREFLUSH, 0, 0);
}

int blkdev_issue_discard(struct block_device *bdev, sector_t sector,
			 sector_t sectors, gfp_t gfp)
{
	int err = sectors ? issue_without_data(bdev, REQ_OP_DISCARD, sector,
					       sectors) : 0;

	return err == -EOPNOTSUPP ? 0 : err;
}

static int write_zero_pages(struct block_device *bdev, sector_t sector,
			    sector_t sectors)
{
	struct bio_vec vecs[BIO_MAX_VECS];
	struct bio bio;
	int err = 0;

	while (sectors && !err) {
		bio_init(&bio, bdev, vecs, BIO_MAX_VECS, REQ_OP_WRITE);
		bio.bi_iter.bi_sector = sector;
		while (sectors && bio.bi_vcnt < BIO_MAX_VECS) {
			unsigned int part = min_t(sector_t, sectors, PAGE_SECTORS);

			__bio_add_page(&bio, ZERO_PAGE(0), part << SECTOR_SHIFT, 0);
			sector += part;
			sectors -= part;
		}
		err = submit_bio_wait(&bio);
	}
	return err;
}

int blkdev_issue_zeroout(struct block_device *bdev, sector_t sector,
			 sector_t sectors, gfp_t gfp, unsigned int flags)
{
	blk_opf_t opf = REQ_OP_WRITE_ZEROES;
	int err = -EOPNOTSUPP;

	if ((sector | sectors) % (bdev_logical_block_size(bdev) >> SECTOR_SHIFT))
		return -EINVAL;
	if (flags & BLKDEV_ZERO_NOUNMAP)
		opf |= REQ_NOUNMAP;
	if (sectors && bdev_write_zeroes_sectors(bdev))
		err = issue_without_data(bdev, opf, sector, sectors);
	if (err != -EOPNOTSUPP || flags & BLKDEV_ZERO_NOFALLBACK)
		return err;
	return write_zero_pages(bdev, sector, sectors);
}

static const int status_errors[] = {
	[BLK_STS_NOTSUPP] = -EOPNOTSUPP,
	[BLK_STS_TIMEOUT] = -ETIMEDOUT,
	[BLK_STS_NOSPC] = -ENOSPC,
	[BLK_STS_TRANSPORT] = -ENOLINK,
	[BLK_STS_TARGET] = -EREMOTEIO,
	[BLK_STS_MEDIUM] = -ENODATA,
	[BLK_STS_RESOURCE] = -ENOMEM,
	[BLK_STS_AGAIN] = -EAGAIN,
	[BLK_STS_OFFLINE] = -ENODEV,
	[BLK_STS_INVAL] = -EINVAL,
};

int blk_status_to_errno(blk_status_t status)
{
	WARN_ON(status >= ARRAY_SIZE(status_errors));
	return status ? status_errors[status] ?: -EIO : 0;
}

blk_status_t errno_to_blk_status(int error)
{
	blk_status_t status;

	for (status = 0; status < ARRAY_SIZE(status_errors); status++)
		if (status_errors[status] == error)
			return status;
	return BLK_STS_IOERR;
}
