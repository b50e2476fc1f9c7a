// SPDX-License-Identifier: GPL-2.0-only
/*
 * Payload bios for peer and resync I/O
 *
 * Data is received directly into the pages that are submitted to the disk, and
 * sent from the pages it was read into. Mempools are the fallback for both
 * pages and bios.
 */

#include <linux/bio.h>
#include <linux/mempool.h>
#include <linux/refcount.h>

#include "../meta/meta.h"
#include "net.h"

/*
 * Each use has its own mempools. I/O of one kind may wait for I/O of a kind
 * listed after it, here or on the peer, so a shared reserve could deadlock.
 */
enum drbd_payload_use {
	DRBD_PAYLOAD_READ,	/* read from the disk, or a retried write */
	DRBD_PAYLOAD_WRITE,	/* received with P_DATA */
	DRBD_PAYLOAD_RESYNC,	/* received in a resync */
	DRBD_PAYLOAD_FLUSH,	/* no data */
	DRBD_PAYLOAD_USES,
};

/* Reserve for at least one request of the maximum size */
static struct drbd_payload_pool {
	struct bio_set bios;
	mempool_t *pages;
	/* Tasks that each got a part of @pages would wait for each other. */
	struct mutex lock;
} payload_pools[DRBD_PAYLOAD_USES];

/* Front pad of a payload bio */
struct drbd_payload {
	refcount_t refs;		/* the owner, and the backing device */
	struct drbd_payload_pool *pool;
	bool reserve;			/* may have pages of @pool */
	struct drbd_backing *backing;
	struct drbd_tracked_io io;	/* for disk-timeout tracking */
	/* submitted in place of @bio, so that @bio can be failed early */
	struct bio clone;
	struct bio bio;			/* must be last */
};

#define to_payload(b)	container_of(b, struct drbd_payload, bio)

int drbd_payload_init(void)
{
	unsigned int pages = drbd_mempool_size(DRBD_WIRE_MAX_BIO / PAGE_SIZE);
	int use;

	for (use = 0; use < DRBD_PAYLOAD_USES; use++) {
		struct drbd_payload_pool *pool = &payload_pools[use];

		mutex_init(&pool->lock);
		if (bioset_init(&pool->bios, BIO_POOL_SIZE,
				offsetof(struct drbd_payload, bio),
				BIOSET_NEED_BVECS))
			break;
		if (use == DRBD_PAYLOAD_FLUSH)
			return 0;
		pool->pages = mempool_create_page_pool(pages, 0);
		if (!pool->pages)
			break;
	}
	drbd_payload_exit();
	return -ENOMEM;
}

void drbd_payload_exit(void)
{
	int use;

	for (use = 0; use < DRBD_PAYLOAD_USES; use++) {
		bioset_exit(&payload_pools[use].bios);
		mempool_destroy(payload_pools[use].pages);
	}
}

static struct bio *drbd_payload_alloc_bio(struct drbd_payload_pool *pool,
					  u32 bytes, gfp_t gfp)
{
	struct bio *bio = bio_alloc_bioset(NULL, DIV_ROUND_UP(bytes, PAGE_SIZE),
					   0, gfp, &pool->bios);

	if (bio) {
		refcount_set(&to_payload(bio)->refs, 1);
		to_payload(bio)->pool = pool;
		to_payload(bio)->reserve = gfpflags_allow_blocking(gfp);
	}
	return bio;
}

/* Allocate without sleeping, using large folios if any are free. */
static struct bio *drbd_payload_try_alloc(struct drbd_payload_pool *pool,
					  u32 bytes)
{
	const gfp_t gfp = GFP_NOWAIT | __GFP_NOMEMALLOC;
	struct bio *bio = drbd_payload_alloc_bio(pool, bytes, gfp);
	unsigned int order = MAX_PAGE_ORDER;
	struct folio *folio;
	u32 len;

	while (bio && bytes) {
		order = min_t(u32, order, ilog2(bytes >> PAGE_SHIFT | 1));
		folio = folio_alloc(order ? gfp & ~__GFP_RECLAIM : gfp, order);
		if (folio) {
			len = min_t(u32, bytes, PAGE_SIZE << order);
			bio_add_folio_nofail(bio, folio, len, 0);
			bytes -= len;
		} else if (!order--) {
			drbd_payload_free(bio);
			return NULL;
		}
	}
	return bio;
}

static struct bio *drbd_payload_wait_alloc(struct drbd_payload_pool *pool,
					   u32 bytes)
{
	struct bio *bio = drbd_payload_alloc_bio(pool, bytes, GFP_NOIO);
	u32 len;

	guard(mutex)(&pool->lock);
	for (; bytes; bytes -= len) {
		len = min_t(u32, bytes, PAGE_SIZE);
		__bio_add_page(bio, mempool_alloc(pool->pages, GFP_NOIO), len,
			       0);
	}
	return bio;
}

/*
 * Allocate a bio with pages for up to DRBD_WIRE_MAX_BIO bytes. The caller sets
 * device, sector and operation. Never fails, but may sleep.
 */
struct bio *drbd_payload_alloc(u32 bytes)
{
	struct drbd_payload_pool *pool = &payload_pools[DRBD_PAYLOAD_READ];

	return drbd_payload_try_alloc(pool, bytes) ?:
	       drbd_payload_wait_alloc(pool, bytes);
}

/*
 * Like drbd_payload_alloc(), but returns NULL if memory is short. Any context,
 * as the bio sets have no per-CPU cache.
 */
struct bio *drbd_payload_alloc_nowait(u32 bytes)
{
	return drbd_payload_try_alloc(&payload_pools[DRBD_PAYLOAD_READ], bytes);
}

/* Like drbd_payload_alloc(), for a flush that received writes wait for. */
struct bio *drbd_payload_alloc_flush(void)
{
	return drbd_payload_alloc_bio(&payload_pools[DRBD_PAYLOAD_FLUSH], 0,
				      GFP_NOIO);
}

/*
 * Receive the payload of the packet @number into a bio like that of
 * drbd_payload_alloc(). Returns an ERR_PTR() on error.
 */
struct bio *drbd_payload_receive(struct drbd_connection *conn, u32 number,
				 u32 bytes)
{
	struct drbd_payload_pool *pool =
		&payload_pools[number == DRBD_P_DATA ? DRBD_PAYLOAD_WRITE :
						       DRBD_PAYLOAD_RESYNC];
	struct bio *bio = drbd_payload_try_alloc(pool, bytes);
	struct bio_vec *bv;
	int i, rv;

	if (!bio) {
		drbd_net_ops->idle(conn);
		bio = drbd_payload_wait_alloc(pool, bytes);
	}
	bio_for_each_bvec_all(bv, bio, i) {
		rv = drbd_recv_all(conn, bvec_virt(bv), bv->bv_len);
		if (rv) {
			drbd_payload_free(bio);
			return ERR_PTR(rv);
		}
	}
	return bio;
}

bool drbd_payload_from_reserve(struct bio *bio)
{
	return to_payload(bio)->reserve;
}

/* Pages that the network stack holds would not return to the reserve. */
unsigned int drbd_payload_send_flags(struct bio *bio)
{
	return drbd_payload_from_reserve(bio) ? 0 : DRBD_SEND_ZEROCOPY;
}

/* Compare two payloads of @bytes each. Both consist of whole lowmem pages. */
bool drbd_payload_equal(struct bio *a, struct bio *b, u32 bytes)
{
	struct bvec_iter at_a = { .bi_size = bytes }, at_b = at_a;

	while (at_a.bi_size) {
		struct bio_vec va = bio_iter_iovec(a, at_a);
		struct bio_vec vb = bio_iter_iovec(b, at_b);

		if (memcmp(bvec_virt(&va), bvec_virt(&vb), va.bv_len))
			return false;
		bio_advance_iter_single(a, &at_a, va.bv_len);
		bio_advance_iter_single(b, &at_b, va.bv_len);
	}
	return true;
}

/* Drop a reference; the last one frees the bio and its pages. Any context. */
void drbd_payload_free(struct bio *bio)
{
	struct drbd_payload *payload = to_payload(bio);
	struct bio_vec *bv;
	int i;

	if (!refcount_dec_and_test(&payload->refs))
		return;
	bio_for_each_bvec_all(bv, bio, i) {
		/* Don't recycle a page that the network stack still uses. */
		if (bv->bv_len > PAGE_SIZE || page_count(bv->bv_page) > 1)
			put_page(bv->bv_page);
		else
			mempool_free(bv->bv_page, payload->pool->pages);
	}
	bio_put(bio);
}

static void drbd_payload_endio(struct bio *clone)
{
	struct drbd_payload *payload =
		container_of(clone, struct drbd_payload, clone);

	if (clone->bi_status)
		drbd_note_io_error(payload->backing, payload->bio.bi_bdev,
				   payload->bio.bi_opf,
				   blk_status_to_errno(clone->bi_status),
				   payload->io.flushes);
	if (drbd_tracked_io_end(payload->backing, &payload->io)) {
		payload->bio.bi_status = clone->bi_status;
		if (bio_op(clone) == REQ_OP_READ &&
		    drbd_backing_stale(payload->backing))
			payload->bio.bi_status = BLK_STS_IOERR;
		payload->bio.bi_end_io(&payload->bio);
	}
	drbd_payload_free(&payload->bio);
}

static void drbd_payload_fail(void *arg)
{
	struct bio *bio = arg;

	bio->bi_status = BLK_STS_IOERR;
	bio->bi_end_io(bio);
}

/*
 * Submit a payload bio; the caller holds a disk reference. After disk-timeout
 * or a forced detach, its bi_end_io is called with an error while the backing
 * device still has the pages. drbd_payload_free() is safe even then.
 */
void drbd_payload_submit(struct drbd_device *dev, enum drbd_fault fault,
			 struct bio *bio, bool async)
{
	struct drbd_payload *payload = to_payload(bio);

	payload->backing = dev->backing;
	/* Cannot fail: there is no integrity or crypto context to clone. */
	bio_init_clone(bio->bi_bdev, &payload->clone, bio, GFP_NOIO);
	payload->clone.bi_end_io = drbd_payload_endio;
	refcount_inc(&payload->refs);
	if (drbd_tracked_io_begin(payload->backing, &payload->io,
				  drbd_payload_fail, bio)) {
		drbd_submit(payload->backing, fault, &payload->clone, async);
		return;
	}
	bio_uninit(&payload->clone);
	drbd_payload_free(bio);
}
