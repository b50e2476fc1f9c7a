// SPDX-License-Identifier: GPL-2.0-only
/*
 * The application: each request is a thread, and each sector written names its write
 */
#include "world.h"

#define MAX_IOS	20000

static struct io *all_ios[MAX_IOS];
struct io **ios = all_ios;	/* in the order of submission; the id is the index plus one */
u32 n_ios;

const char *io_text(const struct io *io)
{
	static const char *const kinds[] = { "read", "write", "zero", "discard", "flush" };
	static char texts[4][128];
	static unsigned int next;
	char *text = texts[next++ % 4];

	snprintf(text, sizeof(*texts), "%s #%u (%s/%d %llu+%llu%s%s, submitted at %llu.%06llu)", kinds[io->kind], io->id,
		 io->life->name, io->vol, io->sector, io->count, io->preflush ? " preflush" : "", io->fua ? " fua" : "",
		 io->start_time / SEC, io->start_time % SEC / USEC);
	return text;
}

bool app_open(struct life *life, int vol)
{
	struct block_device *bdev;

	mutex_lock(&life->open_lock);
	if (!life->open[vol] && !life->dead) {
		bdev = sim_minor_open(minor_of(life, vol), BLK_OPEN_READ | BLK_OPEN_WRITE);
		say(1, "%s/%d: open returns %ld", life->name, vol, IS_ERR(bdev) ? PTR_ERR(bdev) : 0);
		life->open[vol] = IS_ERR(bdev) ? NULL : bdev;
	}
	mutex_unlock(&life->open_lock);
	return life->open[vol];
}

/* Wait for the requests, then close all volumes. */
bool app_close(struct life *life, u64 patience)
{
	u64 end = sim_now() + patience;
	bool idle;

	life->closing++;
	for (u64 pause = 100 * USEC; life->ios && sim_now() < end; pause = min(2 * pause, SEC))
		sim_sleep(pause);
	idle = !life->ios;
	for (int v = 0; idle && v < world.volumes; v++) {
		struct block_device *bdev = life->open[v];

		life->open[v] = NULL;
		if (bdev)
			sim_minor_release(bdev);
	}
	life->closing--;
	return idle;
}

/* Two Primaries must not write to the same place at once; one only does if the schedule says so. */
static bool collides(const struct io *io)
{
	if (io->kind == IO_READ || io->kind == IO_FLUSH)
		return false;
	for_each_io(other)
		if (!other->end && other->kind != IO_READ && other->vol == io->vol &&
		    other->sector < io->sector + io->count && io->sector < other->sector + other->count &&
		    (other->life == io->life ? !world.overlap : world.net_conf.two_primaries))
			return true;
	return false;
}

struct transfer {
	struct io *io;
	u8 *data;
	struct page *pages[256];
	unsigned int n_pages;
};

static void app_endio(struct bio *bio)
{
	struct transfer *t = bio->bi_private;
	struct node *n = t->io->life->node;

	for (unsigned int i = 0; t->io->kind == IO_READ && i < t->n_pages; i++)
		memcpy(t->data + i * PAGE_SIZE, page_address(t->pages[i]), PAGE_SIZE);
	for (unsigned int i = 0; t->io->kind == IO_WRITE && !no_disk(n, t->io->vol) && i < t->n_pages; i++)
		t->io->abandoned |= disk_will_store(&n->vol[t->io->vol], t->pages[i]);
	judge_complete(t->io, !bio->bi_status, t->data);
	complete(&t->io->done);
}

static void transfer(struct io *io, struct block_device *bdev)
{
	static const blk_opf_t ops[] = { REQ_OP_READ, REQ_OP_WRITE, REQ_OP_WRITE_ZEROES, REQ_OP_DISCARD,
					 REQ_OP_WRITE | REQ_PREFLUSH };
	size_t bytes = io->count * SECTOR_SIZE;
	struct transfer t = { .io = io, .n_pages = io->kind <= IO_WRITE ? DIV_ROUND_UP(bytes, PAGE_SIZE) : 0 };
	struct blk_plug plug;
	struct bio *bio;

	if (t.n_pages > ARRAY_SIZE(t.pages))
		return;
	bio = bio_alloc(bdev, t.n_pages, ops[io->kind] | (io->fua ? REQ_FUA : 0) | (io->preflush ? REQ_PREFLUSH : 0),
			GFP_NOIO);
	for (unsigned int i = 0; i < t.n_pages; i++) {
		t.pages[i] = alloc_page(GFP_NOIO | __GFP_NOFAIL);
		__bio_add_page(bio, t.pages[i], min(PAGE_SIZE, bytes - i * PAGE_SIZE), 0);
	}
	bio->bi_iter.bi_sector = io->sector;
	bio->bi_iter.bi_size = bytes;
	bio->bi_private = &t;
	bio->bi_end_io = app_endio;
	t.data = io->kind == IO_READ ? malloc(t.n_pages * PAGE_SIZE) : NULL;
	init_completion(&io->done);
	if (!io->life->dead && n_ios < MAX_IOS && !collides(io) && io->sector + io->count <= get_capacity(bdev->bd_disk)) {
		ios[n_ios++] = io;
		io->id = n_ios;
		io->split = t.n_pages > bdev_limits(bdev)->max_segments || io->count > bdev_limits(bdev)->max_sectors;
		for (u64 i = 0; t.n_pages && i < io->count; i++)
			stamp_fill(page_address(t.pages[i / 8]) + i % 8 * SECTOR_SIZE,
				   io->kind == IO_WRITE ? io->id : STAMP_GARBAGE, io->sector + i);
		judge_submit(io);
		/* No plug, one that is finished, or one that sleeping flushes */
		if (io->id % 3)
			blk_start_plug(&plug);
		submit_bio(bio);
		if (io->id % 3 == 1)
			blk_finish_plug(&plug);
		wait_for_completion(&io->done);
		blk_finish_plug(&plug);
	}
	bio_put(bio);
	free(t.data);
	/* The pages are the application's again. */
	if (io->id && io->kind == IO_WRITE && !io->life->dead)
		net_pages_reused(io->life, io->id);
	while (t.n_pages--) {
		memset(page_address(t.pages[t.n_pages]), 0xff, PAGE_SIZE);
		__free_page(t.pages[t.n_pages]);
	}
}

static void io_job(struct life *life, void *arg)
{
	struct block_device *bdev;
	struct io *io = arg;

	if (io->read_only) {
		struct io again = *io;

		life->peeks++;
		bdev = sim_minor_open(minor_of(life, io->vol), BLK_OPEN_READ);
		life->peeks--;
		say(1, "%s/%d: read-only open returns %ld", life->name, io->vol, IS_ERR(bdev) ? PTR_ERR(bdev) : 0);
		if (IS_ERR(bdev))
			return;
		transfer(io, bdev);
		if (io->hold) {
			for (u64 end = sim_now() + io->hold; !life->dead && sim_now() < end;)
				sim_sleep(min(end - sim_now(), 100 * MSEC));
			transfer(memcpy(malloc(sizeof(again)), &again, sizeof(again)), bdev);
			say(1, "%s/%d: the reader closes", life->name, io->vol);
		}
		sim_minor_release(bdev);
		return;
	}
	if (life->closing)
		return;
	life->ios++;
	if (app_open(life, io->vol))
		transfer(io, life->open[io->vol]);
	life->ios--;
	/* After a forced demotion, I/O fails until the last close. */
	node_look(life->node);
	if (!life->dead && !life->node->view.primary)
		app_close(life, 0);
}

void app_submit(struct life *life, const struct io *request)
{
	struct io *io = memcpy(malloc(sizeof(*io)), request, sizeof(*io));

	io->life = life;
	job_start(life, "request", io_job, io);
}

/* Read where the last so many writes went, including those that have failed. */
void app_read_back(struct life *life, unsigned int writes)
{
	for (u32 i = n_ios; i-- && writes;) {
		const struct io *w = ios[i];

		if (!w->end || (w->kind != IO_WRITE && w->kind != IO_ZERO))
			continue;
		app_submit(life, &(struct io){ .kind = IO_READ, .vol = w->vol, .sector = w->sector,
					       .count = min(w->count, 64ULL) });
		writes--;
	}
}
