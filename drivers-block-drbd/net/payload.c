// SPDX-License-Identifier: GPL-2.0-only
/*
 * Payload bios for peer and resync I/O
 *
 * Data is received directly into the pages that are submitted to the disk, and
 * sent from the pages it was read into. Pages and bios come from mempools.
 */

#include <linux/bio.h>
#include <linux/mempool.h>
#include <linux/refcount.h>

#include "../meta/backing.h"
#include "../state/connection.h"
#include "../state/device.h"
#include "../transport/transport.h"
#include "payload.h"

/* Enough for two requests of the maximum size */
#define POOL_PAGES	(2 * (DRBD_WIRE_MAX_BIO / PAGE_SIZE))

/* Front pad of a payload bio */
struct drbd_payload {
	refcount_t refs;		/* the owner, and the backing device */
	struct drbd_backing *backing;
	struct drbd_tracked_io io;	/* for disk-timeout tracking */
	/* submitted, so that @bio can be failed early */
	struct bio clone;
	struct bio bio;			/* must be last */
};

#define to_payload(b)	container_of(b, struct drbd_payload, bio)

static struct bio_set payload_bio_set;
static mempool_t *payload_pool;

int drbd_payload_init(void)
{
	int err;

	payload_pool = mempool_create_page_pool(drbd_mempool_size(POOL_PAGES),
						0);
	if (!payload_pool)
		return -ENOMEM;
	err = bioset_init(&payload_bio_set, BIO_POOL_SIZE,
			  offsetof(struct drbd_payload, bio),
			  BIOSET_NEED_BVECS);
	if (err)
		mempool_destroy(payload_pool);
	return err;
}

void drbd_payload_exit(void)
{
	bioset_exit(&payload_bio_set);
	mempool_destroy(payload_pool);
}

/* Don't recycle a page that the network stack still references. */
static void drbd_payload_free_page(struct page *page)
{
	if (page_count(page) == 1)
		mempool_free(page, payload_pool);
	else
		put_page(page);
}

static struct bio *drbd_payload_alloc_bio(u32 bytes)
{
	struct bio *bio;

	bio = bio_alloc_bioset(NULL, DIV_ROUND_UP(bytes, PAGE_SIZE), 0,
			       GFP_NOIO, &payload_bio_set);
	refcount_set(&to_payload(bio)->refs, 1);
	return bio;
}

/*
 * Allocate a bio with pages for up to DRBD_WIRE_MAX_BIO bytes. The caller sets
 * device, sector and operation. Never fails, but may sleep.
 */
struct bio *drbd_payload_alloc(u32 bytes)
{
	struct bio *bio = drbd_payload_alloc_bio(bytes);
	u32 len;

	for (; bytes; bytes -= len) {
		len = min_t(u32, bytes, PAGE_SIZE);
		__bio_add_page(bio, mempool_alloc(payload_pool, GFP_NOIO), len,
			       0);
	}
	return bio;
}

/*
 * Receive @bytes from the data stream into a bio like that of
 * drbd_payload_alloc(). Returns an ERR_PTR() on error; -ECONNRESET if the peer
 * closed the stream.
 */
struct bio *drbd_payload_receive(struct drbd_connection *conn, u32 bytes)
{
	struct bio *bio = drbd_payload_alloc_bio(bytes);
	int rv;

	rv = bytes ? drbd_transport_recv_pages(conn->transport, bytes, bio) : 0;
	if (rv) {
		drbd_payload_free(bio);
		return ERR_PTR(rv == -ENODATA ? -ECONNRESET : rv);
	}
	return bio;
}

/* Receive and discard @bytes from the data stream. */
int drbd_payload_drain(struct drbd_connection *conn, u32 bytes)
{
	struct bio *bio = drbd_payload_receive(conn, bytes);

	if (IS_ERR(bio))
		return PTR_ERR(bio);
	drbd_payload_free(bio);
	return 0;
}

/* Reset the iterator of a payload bio. */
void drbd_payload_rewind(struct bio *bio, u64 sector, u32 bytes)
{
	bio->bi_iter = (struct bvec_iter) {
		.bi_sector = sector, .bi_size = bytes,
	};
}

/* Drop a reference; the last one frees the bio and its pages. Any context. */
void drbd_payload_free(struct bio *bio)
{
	unsigned short i;

	if (!refcount_dec_and_test(&to_payload(bio)->refs))
		return;
	for (i = 0; i < bio->bi_vcnt; i++)
		drbd_payload_free_page(bio->bi_io_vec[i].bv_page);
	bio_put(bio);
}

static void drbd_payload_endio(struct bio *clone)
{
	struct drbd_payload *payload =
		container_of(clone, struct drbd_payload, clone);

	if (drbd_tracked_io_end(payload->backing, &payload->io)) {
		payload->bio.bi_status = clone->bi_status;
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
			 struct bio *bio)
{
	struct drbd_payload *payload = to_payload(bio);
	u32 minor = dev->minor;

	payload->backing = dev->backing;
	/* Cannot fail: there is no integrity or crypto context to clone. */
	bio_init_clone(bio->bi_bdev, &payload->clone, bio, GFP_NOIO);
	payload->clone.bi_end_io = drbd_payload_endio;
	refcount_inc(&payload->refs);
	if (drbd_tracked_io_begin(payload->backing, &payload->io,
				  drbd_payload_fail, bio)) {
		drbd_submit(minor, fault, &payload->clone);
		return;
	}
	bio_uninit(&payload->clone);
	drbd_payload_free(bio);
}

struct page *drbd_payload_get_page(struct drbd_transport *transport,
				   size_t size)
{
	return mempool_alloc(payload_pool, GFP_NOIO);
}

void drbd_payload_put_page(struct drbd_transport *transport, struct page *page)
{
	drbd_payload_free_page(page);
}

/* Append received data to the bio @sink. */
int drbd_payload_add_page(struct drbd_transport *transport, void *sink,
			  struct page *page, unsigned int offset,
			  unsigned int len)
{
	struct bio *bio = sink;

	if (bio->bi_vcnt == bio->bi_max_vecs)
		return -EMSGSIZE;
	__bio_add_page(bio, page, len, offset);
	return 0;
}
