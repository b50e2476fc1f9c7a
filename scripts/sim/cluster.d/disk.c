// SPDX-License-Identifier: GPL-2.0-only
/*
 * Disks, and what drbdmeta does to them
 *
 * A request takes effect at some time between its submission and its completion, in any order with others. A disk with a
 * cache keeps two versions of a page until it is flushed; a power failure leaves either, or a mixture.
 */
#include "world.h"

#include "meta/actlog_rules.h"
#include "meta/superblock_rules.h"

/* What drbdmeta reads from an activity log */
#include "../../../kunit/actlog_replay.c"

#define MAX_GROWTH	(64 << 11)
#define DAY0_UUID	0xda70da70da70da70ULL
#define FRESH_UUID	4

/* A disk as one boot sees it */
struct port {
	struct life *life;
	struct store *store;
	int vol;
};

struct disk_request {
	struct list_head list;
	struct sim_event event;
	struct port *port;
	struct bio *bio;
	bool flushed, applied;
	bool loses_cache;
};

static const u8 zero_page[PAGE_SIZE];

void stamp_fill(void *sector_data, u32 stamp, u64 sector)
{
	for (u64 *word = sector_data; word < (u64 *)(sector_data + SECTOR_SIZE); word++)
		*word = sector << 32 | stamp;
}

u32 stamp_of(const void *sector_data, u64 sector)
{
	const u64 *word = sector_data;

	if (word[0] != word[SECTOR_SIZE / 8 - 1] || (word[0] && word[0] >> 32 != sector))
		return STAMP_GARBAGE;
	return word[0];
}

#define EXTEND(array, from, to) \
	((array) = reallocarray(array, to, sizeof(*(array))), memset((array) + (from), 0, ((to) - (from)) * sizeof(*(array))))

static void store_grow(struct store *s, u64 sectors)
{
	size_t had = DIV_ROUND_UP(s->sectors, PAGE_SECTORS), pages = DIV_ROUND_UP(sectors, PAGE_SECTORS);

	s->sectors = sectors;
	EXTEND(s->now, had, pages);
	EXTEND(s->old, had, pages);
	EXTEND(s->dirty, had, pages);
	EXTEND(s->dirty_list, had, pages);
}

static struct store *store_new(u64 sectors, bool cache)
{
	struct store *s = calloc(1, sizeof(*s));

	store_grow(s, sectors);
	s->cache = cache;
	INIT_LIST_HEAD(&s->bios);
	return s;
}

static const u8 *store_sector(const struct store *s, u64 sector, bool stable)
{
	u64 p = sector / PAGE_SECTORS;

	return ((stable && s->dirty[p] ? s->old[p] : s->now[p]) ?: zero_page) + sector % PAGE_SECTORS * SECTOR_SIZE;
}

static u8 *page_copy(const u8 *page)
{
	return page ? memcpy(malloc(PAGE_SIZE), page, PAGE_SIZE) : NULL;
}

static void page_put(u8 **page, u64 sector, const u8 *data, size_t bytes)
{
	if (!*page && (data == zero_page || !memcmp(data, zero_page, bytes)))
		return;
	*page = *page ?: bytes == PAGE_SIZE ? malloc(PAGE_SIZE) : page_copy(zero_page);
	memcpy(*page + sector % PAGE_SECTORS * SECTOR_SIZE, data, bytes);
}

/* @data is NULL for zeroes. */
static void store_write(struct store *s, u64 sector, u64 count, const u8 *data, bool stable)
{
	for (u64 n; count; count -= n, sector += n, data += data ? n * SECTOR_SIZE : 0) {
		u64 p = sector / PAGE_SECTORS;

		n = min_t(u64, count, PAGE_SECTORS - sector % PAGE_SECTORS);
		if (s->cache && !stable && (!s->dirty[p] || !draw(4))) {
			if (!s->dirty[p])
				s->dirty_list[s->n_dirty++] = p;
			s->dirty[p] = true;
			free(s->old[p]);
			s->old[p] = page_copy(s->now[p]);
		}
		page_put(&s->now[p], sector, data ?: zero_page, n * SECTOR_SIZE);
		if (stable && s->dirty[p])
			page_put(&s->old[p], sector, data ?: zero_page, n * SECTOR_SIZE);
	}
}

static void *store_read(const struct store *s, u64 sector, u64 count)
{
	u8 *data = malloc(count * SECTOR_SIZE);

	for (u64 i = 0, n; i < count; i += n) {
		n = min_t(u64, count - i, PAGE_SECTORS - (sector + i) % PAGE_SECTORS);
		memcpy(data + i * SECTOR_SIZE, store_sector(s, sector + i, false), n * SECTOR_SIZE);
	}
	return data;
}

static void store_flush(struct store *s)
{
	while (s->n_dirty) {
		u32 p = s->dirty_list[--s->n_dirty];

		free(s->old[p]);
		s->old[p] = NULL;
		s->dirty[p] = false;
	}
}

static void store_drop_cache(struct store *s)
{
	for (u32 i = 0; i < s->n_dirty; i++)
		swap(s->now[s->dirty_list[i]], s->old[s->dirty_list[i]]);
	store_flush(s);
}

u32 disk_stamp(const struct store *s, u64 sector, bool stable)
{
	return sector < s->sectors ? stamp_of(store_sector(s, sector, stable), sector) : STAMP_ZERO;
}

/* Returns @sectors if there is none. */
u64 disk_first_difference(const struct store *a, const struct store *b, u64 from, u64 sectors)
{
	for (u64 p = from / PAGE_SECTORS; p * PAGE_SECTORS < sectors; p++) {
		if (a->now[p] == b->now[p] || !memcmp(a->now[p] ?: zero_page, b->now[p] ?: zero_page, PAGE_SIZE))
			continue;
		for (u64 at = max(p * PAGE_SECTORS, from); at < sectors; at++)
			if (memcmp(store_sector(a, at, false), store_sector(b, at, false), SECTOR_SIZE))
				return at;
	}
	return sectors;
}

static bool is_metadata(const struct disk_request *rq)
{
	const struct replica *r = &rq->port->life->node->vol[rq->port->vol];

	return rq->port->store != r->data || (r->meta == r->data && rq->bio->bi_opf & REQ_META);
}

/* With @partly, only some blocks or sectors. A block of metadata is never torn. */
static void request_write(struct disk_request *rq, bool partly)
{
	struct bio *bio = rq->bio;
	u64 sector = bio->bi_iter.bi_sector, count = bio_sectors(bio);
	u64 unit = !partly ? count : world.torn && !is_metadata(rq) ? 1 : PAGE_SECTORS;
	u8 *data = NULL;

	if (bio_op(bio) == REQ_OP_WRITE) {
		data = malloc(count * SECTOR_SIZE);
		sim_bio_to_buffer(bio, data);
	}
	if (!is_metadata(rq)) {
		world.progress = sim_now();
		if (data && !partly)
			judge_disk_write(rq->port->life->node, rq->port->vol, stamp_of(data, sector));
	}
	for (u64 i = 0; i < count; i += unit)
		if (!partly || draw(2))
			store_write(rq->port->store, sector + i, min(unit, count - i),
				    data ? data + i * SECTOR_SIZE : NULL, bio->bi_opf & REQ_FUA);
	free(data);
}

static bool request_fails(struct disk_request *rq, enum disk_fault fault)
{
	static const char *const names[] = { "a read fails", "a write fails", "a flush fails", "metadata I/O fails" };
	struct node *n = rq->port->life->node;
	struct replica *r = &n->vol[rq->port->vol];
	bool only_flush = fault == FAIL_FLUSH && (!r->faulty || r->only_flush_failed);

	if (!r->armed[fault] || !judge_give_up(n, rq->port->vol, names[fault]))
		return false;
	r->armed[fault]--;
	r->only_flush_failed = only_flush;
	r->io_error = true;
	rq->bio->bi_status = BLK_STS_IOERR;
	return true;
}

static void request_say(const struct disk_request *rq, const char *what)
{
	const struct bio *bio = rq->bio;

	say(2, "%s/%d %s: %s %llu+%u%s%s", rq->port->life->name, rq->port->vol, is_metadata(rq) ? "meta" : "disk", what,
	    (u64)bio->bi_iter.bi_sector, bio_sectors(bio), bio->bi_opf & REQ_FUA ? " fua" : "",
	    bio->bi_status ? " FAILS" : "");
}

static void request_apply(struct disk_request *rq)
{
	struct bio *bio = rq->bio;
	bool write = op_is_write(bio_op(bio));
	bool fails = request_fails(rq, is_metadata(rq) ? FAIL_META : write ? FAIL_WRITE : FAIL_READ);

	request_say(rq, !write ? "read" : bio_op(bio) == REQ_OP_WRITE ? "write" : "zero");
	/* A resync that never ends is found by its packets; see chunk_inspect(). */
	if (!fails && !is_metadata(rq))
		sim_note_progress();
	if (write) {
		request_write(rq, fails);
		if (is_metadata(rq))
			judge_metadata_write(rq->port->life->node, rq->port->vol, bio->bi_iter.bi_sector, !fails);
	} else if (!fails) {
		void *data = store_read(rq->port->store, bio->bi_iter.bi_sector, bio_sectors(bio));

		sim_bio_from_buffer(bio, data);
		free(data);
	}
}

/* A page that never held anything but zeroes is not allocated. */
static bool lacks_space(const struct disk_request *rq, const struct replica *r)
{
	const struct bio *bio = rq->bio;

	if (!r->pool || !op_is_write(bio_op(bio)) || bio_op(bio) == REQ_OP_DISCARD || (r->pool == POOL_FULL_DATA && is_metadata(rq)))
		return false;
	for (u64 at = bio->bi_iter.bi_sector; at < bio_end_sector(bio); at++)
		if (r->pool == POOL_READ_ONLY || !rq->port->store->now[at / PAGE_SECTORS])
			return true;
	return false;
}

/* Called up to three times: for the flush, for the data, and to complete. */
static void request_advance(struct sim_event *event)
{
	struct disk_request *rq = container_of(event, struct disk_request, event);
	struct life *life = rq->port->life;
	struct replica *r = &life->node->vol[rq->port->vol];
	struct bio *bio = rq->bio;

	if (life->dead) {
		bio->bi_status = BLK_STS_IOERR;
	} else if (life->node->hangs_until > sim_now()) {
		sim_event_after(event, min(life->node->hangs_until - sim_now(), SEC) + draw(world.disk_latency + 1));
		return;
	} else if (rq->flushed && !rq->applied && lacks_space(rq, r)) {
		if (r->pool_queues_until > sim_now()) {
			sim_event_after(event, min(r->pool_queues_until - sim_now(), SEC) + draw(world.disk_latency + 1));
			return;
		}
		judge_hit(life->node, rq->port->vol, is_metadata(rq) ? "no space for metadata" : "no space");
		r->io_error = true;
		bio->bi_status = BLK_STS_NOSPC;
		request_say(rq, "write");
	} else if (!rq->flushed || !rq->applied) {
		if (rq->flushed) {
			rq->applied = true;
			request_apply(rq);
		} else {
			rq->flushed = true;
			if (request_fails(rq, FAIL_FLUSH)) {
				rq->applied = true;
				rq->loses_cache = world.lossy;
				r->losing_cache += rq->loses_cache;
				if (world.lossy) {
					judge_cache_lost(life->node, rq->port->vol);
					store_drop_cache(rq->port->store);
				}
			} else {
				store_flush(rq->port->store);
			}
			request_say(rq, "flush before");
		}
		sim_event_after(event, draw_delay(world.disk_latency / 2) + life->node->disk_lag);
		return;
	} else if (r->losing_cache && bio_op(bio) == REQ_OP_READ) {
		/* No driver could tell that a read is stale before the failure is reported. */
		sim_event_after(event, world.disk_latency / 2 + 1);
		return;
	}
	r->losing_cache -= rq->loses_cache;
	list_del(&rq->list);
	free(rq);
	bio_endio(bio);
}

static void disk_submit(struct bio *bio)
{
	struct disk_request *rq = calloc(1, sizeof(*rq));

	rq->port = bio->bi_bdev->bd_disk->private_data;
	rq->bio = bio;
	rq->flushed = !(bio->bi_opf & REQ_PREFLUSH) && bio_op(bio) != REQ_OP_FLUSH;
	rq->applied = !bio_sectors(bio);
	rq->event.fn = request_advance;
	INIT_LIST_HEAD(&rq->list);
	if (!rq->port->life->dead)
		list_add_tail(&rq->list, &rq->port->store->bios);
	sim_event_after(&rq->event, draw_delay(world.disk_latency / 2));
}

static void store_power_off(struct store *s, bool may_tear)
{
	struct disk_request *rq, *next;
	int keep = draw(3);	/* of 2 */

	list_for_each_entry_safe(rq, next, &s->bios, list) {
		if (rq->flushed && !rq->applied && op_is_write(bio_op(rq->bio)))
			request_write(rq, true);
		list_del_init(&rq->list);
	}
	for (u32 i = 0; i < s->n_dirty; i++) {
		u64 p = s->dirty_list[i];
		u64 unit = may_tear && stamp_of(s->now[p] ?: zero_page, p * PAGE_SECTORS) != STAMP_GARBAGE &&
			   stamp_of(s->old[p] ?: zero_page, p * PAGE_SECTORS) != STAMP_GARBAGE ? 1 : PAGE_SECTORS;

		for (u64 at = p * PAGE_SECTORS; at < (p + 1) * PAGE_SECTORS; at += unit)
			if (draw(2) >= keep)
				page_put(&s->now[p], at, store_sector(s, at, true), unit * SECTOR_SIZE);
	}
	store_flush(s);
	s->bdev = NULL;
}

void disk_power_off(struct node *n, int vol)
{
	store_power_off(n->vol[vol].data, world.torn);
	store_power_off(n->vol[vol].meta, false);
}

bool disk_idle(const struct replica *r)
{
	return list_empty(&r->data->bios) && list_empty(&r->meta->bios);
}

/* Has a pending write yet to take its data from @page? */
bool disk_will_store(const struct replica *r, const struct page *page)
{
	struct disk_request *rq;
	struct bvec_iter iter;
	struct bio_vec bv;

	list_for_each_entry(rq, &r->data->bios, list)
		if (!rq->applied && bio_op(rq->bio) == REQ_OP_WRITE)
			bio_for_each_segment(bv, rq->bio, iter)
				if (bv.bv_page == page)
					return true;
	return false;
}

static void store_plug(struct store *s, struct life *life, int vol, const char *suffix)
{
	struct port *port = malloc(sizeof(*port));
	char *path = malloc(32);
	struct sim_disk_config config = {
		.path = path, .sectors = s->sectors, .submit = disk_submit, .private = port,
		.limits = {
			.features = s->cache ? BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA : 0,
			.max_hw_sectors = 2048, .max_hw_discard_sectors = 8192, .discard_granularity = PAGE_SIZE,
			.max_write_zeroes_sectors = 8192,
		},
	};

	*port = (struct port){ life, s, vol };
	snprintf(path, 32, "/dev/%s/%d%s", life->name, vol, suffix);
	s->bdev = sim_disk_add(&config);
}

void disk_plug(struct life *life, int vol)
{
	struct replica *r = &life->node->vol[vol];

	store_plug(r->data, life, vol, "");
	if (r->meta != r->data)
		store_plug(r->meta, life, vol, "-meta");
}

/* ---- drbdmeta ---- */

static int meta_index(const struct node *n)
{
	return n->external ? DRBD_MD_IDX_FLEX_EXT : DRBD_MD_IDX_FLEX_INT;
}

/* An internal bitmap covers the metadata too. With any more room, the device would be larger than on other nodes. */
static u64 meta_sectors(const struct node *n, u64 data_sectors)
{
	u64 meta = 72;

	while (meta < 72 + drbd_md_bitmap_sectors(data_sectors + meta, world.slots, n->bitmap_block))
		meta += PAGE_SECTORS;
	return meta;
}

static bool sb_read(const struct node *n, int vol, u64 capacity, struct drbd_sb *sb, struct drbd_md_area *area)
{
	u64 sector;
	void *block;
	bool valid;

	drbd_md_sb_sector(meta_index(n), capacity, &sector);
	block = store_read(n->vol[vol].meta, sector, PAGE_SECTORS);
	valid = !memcmp((u8 *)block + 0x3c, "\x83\x74\x02\x6d", 4);
	if (valid) {
		drbd_sb_decode_v09(block, sb);
		drbd_md_calc_area(meta_index(n), capacity, &sb->layout, area);
	}
	free(block);
	return valid;
}

static void sb_write(struct store *s, const struct drbd_sb *sb, const struct drbd_md_area *area)
{
	__be32 block[PAGE_SIZE / 4] __aligned(8) = {};
	const int flags = 14;	/* the driver's encoder never sets AL_CLEAN */

	drbd_sb_encode_v09(sb, true, block);
	block[flags] = cpu_to_be32(sb->flags);
	store_write(s, area->superblock, PAGE_SECTORS, (u8 *)block, true);
	store_flush(s);
}

static void al_init(struct store *s, const struct drbd_sb *sb, const struct drbd_md_area *area)
{
	u8 block[PAGE_SIZE] __aligned(8);

	drbd_al_block_init(block);
	for (u64 i = 0; i < drbd_md_al_blocks(&sb->layout); i++)
		store_write(s, area->al + i * PAGE_SECTORS, PAGE_SECTORS, block, true);
}

/* A new disk and create-md. A thin one gets the day-0 UUID. Another one has been used before, unless it is @in_sync. */
void disk_create(struct node *n, int vol, bool thin, bool in_sync)
{
	struct replica *r = &n->vol[vol];
	u64 sectors = world.sectors[vol];
	struct drbd_sb sb = {
		.current_uuid = thin ? DAY0_UUID : FRESH_UUID, .node_id = -1, .al_nr_extents = 257,
		.flags = DRBD_MDF_AL_CLEAN | (in_sync && thin ? DRBD_MDF_CONSISTENT | DRBD_MDF_WAS_UP_TO_DATE : 0),
		.layout = { .bm_bytes_per_bit = n->bitmap_block, .bm_max_peers = world.slots, .al_stripes = 1,
			    .al_stripe_size_4k = 8 },
	};
	struct drbd_md_area area;
	u8 junk[SECTOR_SIZE] __aligned(8);

	r->data = store_new(sectors + (n->external ? 0 : meta_sectors(n, sectors)), n->cache);
	r->meta = n->external ? store_new(max_t(u64, 2048, meta_sectors(n, sectors + MAX_GROWTH)), n->cache) : r->data;
	r->meta_known_at = r->meta->sectors;
	r->data_sectors = sectors;
	for (int i = 0; !thin && !in_sync && i < 16; i++) {
		u64 sector = draw(sectors);

		stamp_fill(junk, STAMP_JUNK | n->id, sector);
		store_write(r->data, sector, 1, junk, true);
	}
	for (int i = 0; i < DRBD_NODES; i++)
		sb.peers[i].bitmap_index = -1;
	drbd_md_calc_layout(meta_index(n), r->meta->sectors, &sb.layout);
	drbd_md_calc_area(meta_index(n), r->meta->sectors, &sb.layout, &area);
	al_init(r->meta, &sb, &area);
	sb_write(r->meta, &sb, &area);
}

/* lvextend, to world.sectors */
void disk_grow(struct node *n, int vol)
{
	struct replica *r = &n->vol[vol];
	struct drbd_md_area area;
	struct drbd_sb sb;

	if (sb_read(n, vol, r->meta->sectors, &sb, &area))
		r->meta_known_at = r->meta->sectors;
	r->data_sectors = world.sectors[vol];
	store_grow(r->data, r->data_sectors + (n->external ? 0 : meta_sectors(n, r->data_sectors)));
	if (r->data->bdev)
		set_capacity(r->data->bdev->bd_disk, r->data->sectors);
}

/* Internal metadata is at its last known place if the disk has grown, and the driver has not moved it. */
static void sb_find(struct node *n, int vol, struct drbd_sb *sb, struct drbd_md_area *area)
{
	struct replica *r = &n->vol[vol];

	for (u64 at = r->meta->sectors; at >= r->meta_known_at; at -= PAGE_SECTORS)
		if (sb_read(n, vol, at, sb, area))
			return;
	failure("no superblock", "on n%d/%d", n->id, vol);
}

u64 disk_current_uuid(struct node *n, int vol)
{
	struct drbd_md_area area;
	struct drbd_sb sb;

	sb_find(n, vol, &sb, &area);
	return sb.current_uuid;
}

bool disk_is_consistent(struct node *n, int vol)
{
	struct drbd_md_area area;
	struct drbd_sb sb;

	sb_find(n, vol, &sb, &area);
	return sb.flags & DRBD_MDF_CONSISTENT;
}

static void al_to_bitmap(struct node *n, int vol, const struct drbd_sb *sb, const struct drbd_md_area *area, u8 *bitmap)
{
	static u32 extents[4096];
	size_t bits = (4 << 20) / n->bitmap_block, slots = sb->layout.bm_max_peers, size = area->bitmap_sectors * SECTOR_SIZE;
	struct drbd_al_ring ring;
	u32 newest;
	void *log;
	int found;

	drbd_al_ring_init(&ring, sb->layout.al_stripes, sb->layout.al_stripe_size_4k);
	log = store_read(n->vol[vol].meta, area->al, ring.blocks * PAGE_SECTORS);
	found = drbd_al_replay(&ring, log, extents, ARRAY_SIZE(extents), &newest);
	if (found < 0 && !world.ruined)
		failure("activity log unusable", "apply-al on n%d/%d: %d", n->id, vol, found);
	for (u32 i = 0; found > 0 && i < ARRAY_SIZE(extents); i++) {
		if (extents[i] == DRBD_AL_FREE || extents[i] * bits / 32 * slots * 4 >= size)
			continue;
		say(1, "n%d/%d: apply-al marks extent %u", n->id, vol, extents[i]);
		/* The slots are interleaved in words of 32 bits. */
		for (size_t bit = extents[i] * bits; bit < (extents[i] + 1) * bits; bit++)
			for (size_t slot = 0, at = bit / 32 * slots * 4 + bit % 32 / 8; slot < slots && at < size; slot++, at += 4)
				bitmap[at] |= 1 << bit % 8;
	}
	free(log);
}

void disk_apply_al(struct node *n, int vol)
{
	struct store *s = n->vol[vol].meta;
	struct drbd_md_area old, area;
	struct drbd_sb sb;
	u64 bitmap_sectors;
	u8 *bitmap;

	sb_find(n, vol, &sb, &old);
	old.bitmap_sectors = min_t(s64, old.bitmap_sectors,
				   drbd_md_bitmap_sectors(n->vol[vol].data->sectors, world.slots, n->bitmap_block));
	bitmap_sectors = old.bitmap_sectors;
	bitmap = store_read(s, old.bitmap, bitmap_sectors);
	if (sb.flags & DRBD_MDF_PRIMARY_IND)
		al_to_bitmap(n, vol, &sb, &old, bitmap);
	drbd_md_calc_layout(meta_index(n), s->sectors, &sb.layout);
	drbd_md_calc_area(meta_index(n), s->sectors, &sb.layout, &area);
	if (area.superblock != old.superblock) {
		say(1, "n%d/%d: drbdmeta moves the metadata", n->id, vol);
		store_write(s, old.bitmap, old.last + 1 - old.bitmap, NULL, true);
	}
	n->vol[vol].meta_known_at = s->sectors;
	store_write(s, area.bitmap, bitmap_sectors, bitmap, true);
	free(bitmap);
	al_init(s, &sb, &area);
	sb.flags |= DRBD_MDF_AL_CLEAN;
	sb_write(s, &sb, &area);
}

void disk_outdate(struct node *n, int vol)
{
	struct drbd_md_area area;
	struct drbd_sb sb;

	sb_find(n, vol, &sb, &area);
	sb.flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	sb_write(n->vol[vol].meta, &sb, &area);
}

/* ---- snapshots; they do not go with "grow" ---- */

static struct store *store_copy(struct store *to, const struct store *from)
{
	to = to ?: store_new(from->sectors, false);
	store_flush(to);
	for (u64 p = 0; p * PAGE_SECTORS < from->sectors; p++) {
		free(to->now[p]);
		to->now[p] = page_copy(from->now[p]);
	}
	return to;
}

void disk_snapshot(struct node *n)
{
	for (struct replica *r = n->vol; !n->diskless && r < n->vol + world.volumes; r++) {
		r->saved_data = store_copy(NULL, r->data);
		r->saved_meta = store_copy(NULL, r->meta);
	}
}

void disk_restore(struct node *n, int vol)
{
	struct replica *r = &n->vol[vol];

	store_copy(r->data, r->saved_data);
	store_copy(r->meta, r->saved_meta);
	r->restored_uuid = disk_current_uuid(n, vol);
}
