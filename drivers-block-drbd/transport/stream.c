// SPDX-License-Identifier: GPL-2.0-only
/*
 * Sending and receiving on a transport
 *
 * These are thin wrappers, with one indirect call in the hot path. Buffers are
 * copied. The pages of a bio are passed by reference if the network stack can
 * take references to them, which excludes slab pages.
 */

#include <linux/bio.h>
#include <linux/bvec.h>
#include <linux/export.h>
#include <linux/net.h>
#include <linux/string.h>

#include "transport.h"

/**
 * drbd_transport_recv() - receive from the data stream
 * @t: the transport
 * @to: destination
 * @wait: wait until @to is full, the receive timeout expires or the stream ends
 *
 * Context: The receiver. May sleep.
 * Return: bytes received, 0 if the peer has closed the stream, -EAGAIN if
 * nothing arrived in time, or another negative errno if the stream is broken.
 */
int drbd_transport_recv(struct drbd_transport *t, struct iov_iter *to, bool wait)
{
	return t->class->recv(t, to, wait);
}
EXPORT_SYMBOL_GPL(drbd_transport_recv);

/* drbd_transport_recv() into a kernel buffer. */
int drbd_transport_recv_buf(struct drbd_transport *t, void *buf, size_t len, bool wait)
{
	struct kvec vec = { .iov_base = buf, .iov_len = len };
	struct iov_iter to;

	iov_iter_kvec(&to, ITER_DEST, &vec, 1, len);
	return t->class->recv(t, &to, wait);
}
EXPORT_SYMBOL_GPL(drbd_transport_recv_buf);

/**
 * drbd_transport_recv_pages() - receive from the data stream into new pages
 * @t: the transport
 * @size: number of bytes
 * @sink: passed to &drbd_transport_engine.add_page with each page
 *
 * Context: The receiver. May sleep.
 * Return: 0, -ENODATA if the peer closed the stream early, or an error as for
 * drbd_transport_recv(). Pages already added stay with @sink.
 */
int drbd_transport_recv_pages(struct drbd_transport *t, size_t size, void *sink)
{
	return t->class->recv_pages(t, size, sink);
}
EXPORT_SYMBOL_GPL(drbd_transport_recv_pages);

/**
 * drbd_transport_send() - send on a stream
 * @t: the transport
 * @stream: the stream
 * @from: a buffer to copy, or pages
 * @flags: &enum drbd_send_flags
 *
 * A buffer holds at most %DRBD_UNIT_MAX bytes: one or more whole packets
 * without their payload, which is sent by a separate call.
 *
 * Context: May sleep. The send lock of @stream is held.
 * Return: 0 if everything was queued. After an error the stream is unusable:
 * -ENOTCONN if there is none, -EAGAIN after a timeout or if %DRBD_SEND_NOWAIT
 * found no space, -ECANCELED after an abort, or another negative errno.
 */
int drbd_transport_send(struct drbd_transport *t, enum drbd_stream stream,
			struct iov_iter *from, unsigned int flags)
{
	lockdep_assert_held(&t->send_lock[stream]);
	if (drbd_transport_aborted(t))
		return -ECANCELED;
	return t->class->send(t, stream, from, flags);
}
EXPORT_SYMBOL_GPL(drbd_transport_send);

/* drbd_transport_send() of a buffer of at most DRBD_UNIT_MAX bytes. */
int drbd_transport_send_buf(struct drbd_transport *t, enum drbd_stream stream,
			    const void *buf, size_t len, unsigned int flags)
{
	struct kvec vec = { .iov_base = (void *)buf, .iov_len = len };
	struct iov_iter from;

	iov_iter_kvec(&from, ITER_SOURCE, &vec, 1, len);
	return drbd_transport_send(t, stream, &from, flags & ~DRBD_SEND_ZEROCOPY);
}
EXPORT_SYMBOL_GPL(drbd_transport_send_buf);

static bool drbd_transport_may_splice(struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	bio_for_each_bvec(bv, bio, iter)
		if (!sendpages_ok(bv.bv_page, bv.bv_len, bv.bv_offset))
			return false;
	return true;
}

/*
 * drbd_transport_send() of the data of @bio, if any, on the data stream. The
 * bio is not modified. Pages that cannot be referenced are copied.
 */
int drbd_transport_send_bio(struct drbd_transport *t, struct bio *bio, unsigned int flags)
{
	struct bvec_iter iter;
	struct iov_iter from;
	struct bio_vec bv;
	int segments = 0;

	if (!bio_has_data(bio))
		return 0;
	if ((flags & DRBD_SEND_ZEROCOPY) && !drbd_transport_may_splice(bio))
		flags &= ~DRBD_SEND_ZEROCOPY;
	bio_for_each_bvec(bv, bio, iter)
		segments++;
	iov_iter_bvec(&from, ITER_SOURCE, __bvec_iter_bvec(bio->bi_io_vec, bio->bi_iter),
		      segments, bio->bi_iter.bi_size);
	from.iov_offset = bio->bi_iter.bi_offset;
	return drbd_transport_send(t, DRBD_DATA_STREAM, &from, flags);
}
EXPORT_SYMBOL_GPL(drbd_transport_send_bio);

/*
 * Pass a hint about upcoming traffic. May sleep. The caller holds the send lock
 * of @stream, except for the receiver's DRBD_HINT_QUICKACK.
 */
void drbd_transport_hint(struct drbd_transport *t, enum drbd_stream stream, enum drbd_hint hint)
{
	t->class->hint(t, stream, hint);
}
EXPORT_SYMBOL_GPL(drbd_transport_hint);

/* Does the stream exist? Not for hardirq context. */
bool drbd_transport_stream_ok(struct drbd_transport *t, enum drbd_stream stream)
{
	return t->class->stream_ok(t, stream);
}
EXPORT_SYMBOL_GPL(drbd_transport_stream_ok);

/*
 * Get the buffer usage of a stream; all zero if it does not exist. Not for
 * hardirq context.
 */
void drbd_transport_stats(struct drbd_transport *t, enum drbd_stream stream,
			  struct drbd_transport_stats *stats)
{
	memset(stats, 0, sizeof(*stats));
	t->class->stats(t, stream, stats);
}
EXPORT_SYMBOL_GPL(drbd_transport_stats);
