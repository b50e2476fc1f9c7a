// SPDX-License-Identifier: GPL-2.0-only
/*
 * TCP transport: TLS
 *
 * The first packets, which assign the sockets to the streams, are sent in clear
 * text. Then tlshd does a handshake on each socket and enables kTLS on it. The
 * node that accepted a socket is its TLS server.
 *
 * kTLS saves the socket callbacks that it finds, and restores them when the
 * socket is closed, which can be after this module was unloaded. Our callbacks
 * are therefore removed for the handshake, and installed on top of those of
 * kTLS afterwards. If kTLS defers parsing a record to its own work item, it
 * does not call ours again, but recvmsg() parses what is queued by itself. Only
 * if that fails for lack of memory does a record of the control stream wait for
 * the next segment, or until the connection times out.
 *
 * Records cannot be decrypted in softirq context, so a work item reads the
 * control stream.
 */

#include <linux/bvec.h>
#include <linux/fs.h>
#include <linux/highmem.h>
#include <linux/key.h>
#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/socket.h>
#include <net/handshake.h>
#include <net/tls_prot.h>

#include "tcp.h"

struct drbd_tls {
	struct drbd_tcp_sock *s;
	struct drbd_tcp *tcp;	/* s->tcp is NULL during the handshake */
	int status;	/* -EINPROGRESS, then the result of the handshake */
	bool submitted;	/* net/handshake has accepted the request */
	struct completion done;	/* drbd_tls_done() no longer uses this struct */
	struct work_struct control_work;	/* reads the control stream */
	u8 buf[1024];	/* receive buffer of @control_work */
};

/*
 * sock_recvmsg() for the application data of a kTLS socket. Does not advance
 * @to. Returns -ECONNRESET after an alert.
 */
int drbd_tls_recvmsg(struct drbd_tcp_sock *s, const struct iov_iter *to,
		     int flags)
{
	union {
		struct cmsghdr hdr;
		u8 space[CMSG_SPACE(sizeof(u8))];
	} cmsg;
	int reset = 0;

	for (;;) {
		struct msghdr msg = {
			.msg_iter = *to,
			.msg_control = &cmsg,
			.msg_controllen = sizeof(cmsg),
		};
		int n;

		memset(&cmsg, 0, sizeof(cmsg));
		n = sock_recvmsg(s->sock, &msg, flags);
		/*
		 * Unlike TCP, kTLS reports a reset ahead of queued data that it
		 * has not parsed yet. That clears the error, so try once more.
		 */
		if (!reset && (n == -EPIPE || n == -ECONNRESET)) {
			reset = n;
			continue;
		}
		if (n <= 0)
			return reset ?: n;

		switch (tls_get_record_type(s->sock->sk, &cmsg.hdr)) {
		case 0:
		case TLS_RECORD_TYPE_DATA:
			return n;
		case TLS_RECORD_TYPE_ALERT:
			drbd_transport_err(&s->tls->tcp->transport,
					   "TLS alert from the peer, see the log of its tlshd\n");
			return -ECONNRESET;
		default:	/* a session ticket, for example */
			break;
		}
	}
}

/* kTLS takes references on the pages of a bvec, but copies from a kvec. */
static int drbd_tls_send_copy(struct socket *sock, struct iov_iter *from,
			      int flags)
{
	size_t offset = from->bvec->bv_offset + from->iov_offset;
	struct page *page = from->bvec->bv_page + (offset >> PAGE_SHIFT);
	struct msghdr msg = { .msg_flags = flags };
	struct kvec vec;
	int n;

	vec.iov_len = min(iov_iter_single_seg_count(from),
			  PAGE_SIZE - offset_in_page(offset));
	if (vec.iov_len < iov_iter_count(from))
		msg.msg_flags |= MSG_MORE;
	vec.iov_base = kmap_local_page(page) + offset_in_page(offset);
	n = kernel_sendmsg(sock, &msg, &vec, 1, vec.iov_len);
	kunmap_local(vec.iov_base);
	if (n > 0)
		iov_iter_advance(from, n);
	return n;
}

/*
 * sock_sendmsg() for a kTLS socket. MSG_SPLICE_PAGES is not passed on; it only
 * tells us that kTLS may take references on the pages and encrypt straight from
 * them. MSG_MORE is ignored for pages: unlike TCP, kTLS has no timer to push an
 * open record if nothing follows.
 */
int drbd_tls_sendmsg(struct drbd_tcp_sock *s, struct msghdr *msg)
{
	struct msghdr tls = *msg;
	int n;

	if (iov_iter_is_bvec(&msg->msg_iter))
		tls.msg_flags &= ~(MSG_SPLICE_PAGES | MSG_MORE);
	if (iov_iter_is_bvec(&msg->msg_iter) &&
	    !(msg->msg_flags & MSG_SPLICE_PAGES))
		n = drbd_tls_send_copy(s->sock, &tls.msg_iter, tls.msg_flags);
	else
		n = sock_sendmsg(s->sock, &tls);
	if (n > 0)
		iov_iter_advance(&msg->msg_iter, n);

	/* kTLS takes its lock interruptibly, even with MSG_DONTWAIT. */
	return n == -EINTR ? -EAGAIN : n;
}

static void drbd_tls_control_work(struct work_struct *work)
{
	struct drbd_tls *tls =
		container_of(work, struct drbd_tls, control_work);
	struct kvec vec = { .iov_base = tls->buf, .iov_len = sizeof(tls->buf) };
	struct drbd_transport *t = &tls->tcp->transport;
	unsigned int noio = memalloc_noio_save();
	struct drbd_tcp_sock *s = tls->s;
	struct iov_iter to;
	int n;

	iov_iter_kvec(&to, ITER_DEST, &vec, 1, vec.iov_len);
	while (!s->closed && !drbd_transport_aborted(t)) {
		n = drbd_tls_recvmsg(s, &to, MSG_NOSIGNAL | MSG_DONTWAIT);
		if (n == -EAGAIN)
			break;

		local_bh_disable();
		if (n > 0) {
			t->ops->control_data(t, tls->buf, n);
			drbd_transport_timer_rearm(t);
		} else {
			s->closed = true;
			t->ops->control_event(t, DRBD_CONTROL_CLOSED);
		}
		local_bh_enable();
		cond_resched();
	}
	memalloc_noio_restore(noio);
}

void drbd_tls_read_control(struct drbd_tcp_sock *s)
{
	queue_work(drbd_tcp_wq, &s->tls->control_work);
}

static void drbd_tls_done(void *data, int status, key_serial_t peer_id)
{
	struct drbd_tls *tls = data;

	/* As a server, tlshd requests a certificate but accepts none too. */
	if (!status && tls->s->accepted && peer_id == TLS_NO_PEERID)
		status = -ENOKEY;
	WRITE_ONCE(tls->status, status == -EINPROGRESS ? -EIO : status);
	drbd_tcp_event(tls->tcp);
	complete(&tls->done);
}

/*
 * Hand @s to tlshd, with path_lock held. Returns -ESRCH if tlshd is not
 * running. After an error, @s can only be freed.
 */
int drbd_tls_start(struct drbd_tcp_sock *s)
{
	struct drbd_tcp *tcp = s->tcp;
	const struct drbd_transport_conf *conf = &tcp->transport.conf;
	struct tls_handshake_args args = {
		.ta_sock = s->sock,
		.ta_done = drbd_tls_done,
		.ta_timeout_ms = conf->timeout * 100,
		.ta_keyring = conf->tls_keyring,
		.ta_my_cert = conf->tls_certificate,
		.ta_my_privkey = conf->tls_privkey,
	};
	struct drbd_tls *tls;
	struct file *file;
	int err;

	drbd_tcp_restore_callbacks(s);
	file = sock_alloc_file(s->sock, 0, conf->tls_peer_name);
	if (IS_ERR(file)) {
		s->sock = NULL;	/* released by sock_alloc_file() */
		return PTR_ERR(file);
	}

	tls = kzalloc_obj(*tls, GFP_NOIO);
	if (!tls)
		return -ENOMEM;
	tls->s = s;
	tls->tcp = tcp;
	tls->status = -EINPROGRESS;
	init_completion(&tls->done);
	INIT_WORK(&tls->control_work, drbd_tls_control_work);
	s->tls = tls;

	args.ta_data = tls;
	/*
	 * net/handshake does not copy the name, and may still read it after a
	 * cancel. It holds the file while it does, so the name is kept there.
	 */
	args.ta_peername = file_dentry(file)->d_name.name;
	if (s->accepted)
		err = tls_server_hello_x509(&args, GFP_NOIO);
	else
		err = tls_client_hello_x509(&args, GFP_NOIO);
	tls->submitted = !err;
	return err;
}

/*
 * Returns 0 once kTLS is enabled, -EINPROGRESS, -ENOKEY if the peer showed no
 * certificate, or the error that tlshd reported.
 */
int drbd_tls_status(const struct drbd_tcp_sock *s)
{
	return READ_ONCE(s->tls->status);
}

/* Cancel the handshake and free it, after drbd_tcp_restore_callbacks(). */
void drbd_tls_free(struct drbd_tcp_sock *s)
{
	struct drbd_tls *tls = s->tls;

	if (tls->submitted && !tls_handshake_cancel(s->sock->sk))
		wait_for_completion(&tls->done);
	cancel_work_sync(&tls->control_work);
	kfree(tls);
}

/* tlshd reports the peer's certificate as a key, which needs this parser. */
MODULE_SOFTDEP("pre: x509_key_parser");
