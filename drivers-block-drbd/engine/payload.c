// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data of blocks on its way between the network and a disk
 *
 * What comes from a peer lands in the pages that the disk gets, and the other way
 * round. Pages and bios come from pools: whoever waits for memory here holds nothing
 * that another one needs to give some back, since disks return what they have.
 */

#include <linux/mempool.h>

#include "backing.h"
#include "connection.h"
#include "payload.h"

/* Enough for the largest request twice */
#define POOL_PAGES	(2 * (DRBD_WIRE_MAX_BIO / PAGE_SIZE))

/**
 * struct drbd_payload - front pad of a payload bio
 * @refs: of the owner, and of the backing device, which may keep it for longer
 * @backing: where it was submitted
 * @io: tracks it there
 * @clone: what the backing device gets, so that @bio can be completed before it
 * @bio: must be last
 */
struct drbd_payload {
	refcount_t refs;
	struct drbd_backing *backing;
	struct drbd_tracked_io io;
	struct bio clone;
	struct bio bio;
};

#define to_payload(b)	container_of(b, struct drbd_payload, bio)

static struct bio_set bios;
static mempool_t *pages;

/**
 * drbd_payload_init() - make the pools
 *
 * Return: 0, or a negative errno.
 */
int drbd_payload_init(void)
{
	int err;

	pages = mempool_create_page_pool(drbd_reserve(POOL_PAGES), 0);
	if (!pages)
		return -ENOMEM;
	err = bioset_init(&bios, BIO_POOL_SIZE, offsetof(struct drbd_payload, bio),
			  BIOSET_NEED_BVECS);
	if (err)
		mempool_destroy(pages);
	return err;
}

/**
 * drbd_payload_exit() - undo drbd_payload_init()
 */
void drbd_payload_exit(void)
{
	bioset_exit(&bios);
	mempool_destroy(pages);
}

/* What is still being sent must not be used anew. */
static void free_page_of(struct page *page)
{
	if (page_count(page) == 1)
		mempool_free(page, pages);
	else
		put_page(page);
}

static struct bio *alloc_bio(u32 bytes)
{
	struct bio *bio;

	bio = bio_alloc_bioset(NULL, DIV_ROUND_UP(bytes, PAGE_SIZE), 0, GFP_NOIO, &bios);
	refcount_set(&to_payload(bio)->refs, 1);
	return bio;
}

/**
 * drbd_payload_alloc() - get pages for data that is to be read
 * @bytes: how much, up to DRBD_WIRE_MAX_BIO
 *
 * Context: may sleep.
 *
 * Return: a bio with room for it, without device, sector and operation.
 */
struct bio *drbd_payload_alloc(u32 bytes)
{
	struct bio *bio = alloc_bio(bytes);
	u32 len;

	for (; bytes; bytes -= len) {
		len = min_t(u32, bytes, PAGE_SIZE);
		__bio_add_page(bio, mempool_alloc(pages, GFP_NOIO), len, 0);
	}
	return bio;
}

/**
 * drbd_payload_receive() - take data from the data stream
 * @conn: whose
 * @bytes: how much, up to DRBD_WIRE_MAX_BIO
 *
 * Context: the receiver.
 *
 * Return: a bio with it, without device, sector and operation; or an ERR_PTR(), of
 * -ECONNRESET if the peer closed the stream.
 */
struct bio *drbd_payload_receive(struct drbd_connection *conn, u32 bytes)
{
	struct bio *bio = alloc_bio(bytes);
	int rv;

	rv = bytes ? drbd_transport_recv_pages(conn->transport, bytes, bio) : 0;
	if (rv) {
		drbd_payload_free(bio);
		return ERR_PTR(rv == -ENODATA ? -ECONNRESET : rv);
	}
	return bio;
}

/**
 * drbd_payload_drain() - skip data on the data stream
 * @conn: whose
 * @bytes: how much
 *
 * Context: the receiver.
 *
 * Return: 0, or a negative errno.
 */
int drbd_payload_drain(struct drbd_connection *conn, u32 bytes)
{
	struct bio *bio = drbd_payload_receive(conn, bytes);

	if (IS_ERR(bio))
		return PTR_ERR(bio);
	drbd_payload_free(bio);
	return 0;
}

/**
 * drbd_payload_rewind() - make a bio that was at the disk whole again
 * @bio: the bio
 * @sector: where it begins
 * @bytes: how much it has
 */
void drbd_payload_rewind(struct bio *bio, u64 sector, u32 bytes)
{
	bio->bi_iter = (struct bvec_iter) { .bi_sector = sector, .bi_size = bytes };
}

/**
 * drbd_payload_free() - give a bio and its pages back
 * @bio: the bio
 *
 * Context: any.
 */
void drbd_payload_free(struct bio *bio)
{
	unsigned short i;

	if (!refcount_dec_and_test(&to_payload(bio)->refs))
		return;
	for (i = 0; i < bio->bi_vcnt; i++)
		free_page_of(bio->bi_io_vec[i].bv_page);
	bio_put(bio);
}

static void payload_end_io(struct bio *clone)
{
	struct drbd_payload *payload = container_of(clone, struct drbd_payload, clone);

	if (drbd_tracked_io_end(payload->backing, &payload->io)) {
		payload->bio.bi_status = clone->bi_status;
		payload->bio.bi_end_io(&payload->bio);
	}
	drbd_payload_free(&payload->bio);
}

static void payload_fail(void *arg)
{
	struct bio *bio = arg;

	bio->bi_status = BLK_STS_IOERR;
	bio->bi_end_io(bio);
}

/**
 * drbd_payload_submit() - submit a payload bio to the backing device
 * @dev: the device, with a reference to its disk
 * @fault: kind of I/O, for fault injection
 * @bio: the bio
 *
 * After disk-timeout or a forced detach its bi_end_io is called with an error while the
 * backing device still has the pages. drbd_payload_free() leaves them to it.
 *
 * Context: may sleep.
 */
void drbd_payload_submit(struct drbd_device *dev, enum drbd_fault fault, struct bio *bio)
{
	struct drbd_payload *payload = to_payload(bio);
	u32 minor = dev->minor;

	payload->backing = dev->backing;
	/* Cannot fail: there is no integrity or crypto context to allocate. */
	bio_init_clone(bio->bi_bdev, &payload->clone, bio, GFP_NOIO);
	payload->clone.bi_end_io = payload_end_io;
	refcount_inc(&payload->refs);
	if (drbd_tracked_io_begin(payload->backing, &payload->io, payload_fail, bio)) {
		drbd_submit(minor, fault, &payload->clone);
		return;
	}
	bio_uninit(&payload->clone);
	drbd_payload_free(bio);
}

/**
 * drbd_payload_get_page() - a page for received data
 * @transport: the transport
 * @size: bytes that are wanted
 *
 * Context: may sleep.
 *
 * Return: the page.
 */
struct page *drbd_payload_get_page(struct drbd_transport *transport, size_t size)
{
	return mempool_alloc(pages, GFP_NOIO);
}

/**
 * drbd_payload_put_page() - give a page back that was not used
 * @transport: the transport
 * @page: the page
 */
void drbd_payload_put_page(struct drbd_transport *transport, struct page *page)
{
	free_page_of(page);
}

/**
 * drbd_payload_add_page() - take a page with received data
 * @transport: the transport
 * @sink: the bio
 * @page: the page
 * @offset: where the data begins
 * @len: how much it is
 *
 * Return: 0, or -EMSGSIZE if the bio is full.
 */
int drbd_payload_add_page(struct drbd_transport *transport, void *sink, struct page *page,
			  unsigned int offset, unsigned int len)
{
	struct bio *bio = sink;

	if (bio->bi_vcnt == bio->bi_max_vecs)
		return -EMSGSIZE;
	__bio_add_page(bio, page, len, offset);
	return 0;
}
