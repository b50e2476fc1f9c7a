// SPDX-License-Identifier: GPL-2.0-only
/*
 * Receive side helpers: range checks, throttling, sequence numbers
 */

#include "incoming.h"
#include "resize.h"
#include "volume.h"

/* Current &enum drbd_cstate. Any context; takes the state lock. */
u32 drbd_conn_cstate(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	enum drbd_cstate cstate = DRBD_C_STANDALONE;
	unsigned long irq;
	int c;

	spin_lock_irqsave(&st->lock, irq);
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0)
		cstate = st->s.conn[c].old.cstate;
	spin_unlock_irqrestore(&st->lock, irq);
	return cstate;
}

/*
 * Wait for a counter in &drbd_incoming to reach zero. Returns false if the
 * connection is lost first.
 */
bool drbd_incoming_wait(struct drbd_connection *conn, const u32 *count)
{
	bool lost = false;

	wait_event(conn->res->st.wait, !READ_ONCE(*count) ||
		   (lost = drbd_conn_cstate(conn) < DRBD_C_CONNECTING));
	return !lost;
}

/* Check that a packet's range is non-empty, aligned and within the device. */
int drbd_incoming_range(struct drbd_connection *conn, struct drbd_peer_device *pd,
			const struct drbd_packet *p, u64 sector, u32 bytes)
{
	u64 capacity, sectors = bytes >> SECTOR_SHIFT;
	u32 block = queue_logical_block_size(pd->dev->disk->queue);

	drbd_volume_wait_size(pd->dev, sector, bytes);
	capacity = get_capacity(pd->dev->disk);
	if (bytes && !(bytes & (block - 1)) && !(sector & ((block >> SECTOR_SHIFT) - 1)) &&
	    sector <= capacity &&
	    sectors <= capacity - sector)
		return 0;
	drbd_err(pd, "%s: bad range %llu +%u, size is %llu\n", p->kind->name, sector, bytes,
		 capacity);
	return -EPROTO;
}

static u32 pages_of(u32 bytes)
{
	return DIV_ROUND_UP(bytes, PAGE_SIZE);
}

/*
 * Account for @bytes of payload about to be received. max-buffers is only a
 * soft limit: freeing memory may depend on packets that follow.
 */
void drbd_incoming_throttle(struct drbd_connection *conn, u32 bytes)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_incoming *in = &conn->in;

	wait_event_timeout(st->wait, READ_ONCE(in->pages) < READ_ONCE(conn->conf.max_buffers),
			   HZ / 10);
	spin_lock_irq(&st->lock);
	in->pages += pages_of(bytes);
	spin_unlock_irq(&st->lock);
}

/* Undo the accounting of drbd_incoming_throttle(). */
void drbd_incoming_pages_done(struct drbd_connection *conn, u32 bytes)
{
	struct drbd_incoming *in = &conn->in;
	bool full = in->pages >= conn->conf.max_buffers;

	lockdep_assert_held(&conn->res->st.lock);

	in->pages -= pages_of(bytes);
	if (full)
		wake_up_all(&conn->res->st.wait);
}

/* The device may be freed as soon as the state lock is dropped. */
void drbd_device_request_done(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (!--dev->requests)
		wake_up_all(&dev->res->st.wait);
}

/* Next sequence number for a write or ack sent to the peer. */
u32 drbd_next_seq(struct drbd_peer_device *pd)
{
	return atomic_inc_return(&pd->in.seq);
}

static void seen(struct drbd_peer_device *pd, u32 seq)
{
	if (!drbd_seq_newer(seq, pd->in.seen))
		return;
	pd->in.seen = seq;
	if (pd->conn->conf.two_primaries)
		wake_up_all(&pd->conn->res->st.wait);
}

static bool is_ack(u32 number)
{
	switch (number) {
	case DRBD_P_RECV_ACK:
	case DRBD_P_WRITE_ACK:
	case DRBD_P_WRITE_ACK_IN_SYNC:
	case DRBD_P_RS_WRITE_ACK:
	case DRBD_P_SUPERSEDED:
	case DRBD_P_RETRY_WRITE:
	case DRBD_P_NEG_ACK:
	case DRBD_P_NEG_DREPLY:
	case DRBD_P_NEG_RS_DREPLY:
	case DRBD_P_RS_NEG_ACK:
	case DRBD_P_RS_IS_IN_SYNC:
	case DRBD_P_RS_CANCEL:
	case DRBD_P_RS_CANCEL_AHEAD:
	case DRBD_P_OV_RESULT:
	case DRBD_P_OV_RESULT_ID:
		return true;
	default:
		return false;
	}
}

/*
 * Record the sequence number of an ack. Call after processing the ack, whose
 * effects must be visible to writes with higher numbers. Any context.
 */
void drbd_seq_seen(struct drbd_connection *conn, u32 number, int volume,
		   const union drbd_wire_body *body)
{
	struct drbd_peer_device *pd;
	unsigned long irq;

	if (!is_ack(number))
		return;
	rcu_read_lock();
	spin_lock_irqsave(&conn->res->st.lock, irq);
	pd = xa_load(&conn->peer_devices, volume);
	if (pd)
		seen(pd, body->block.seq_num);
	spin_unlock_irqrestore(&conn->res->st.lock, irq);
	rcu_read_unlock();
}

/*
 * With two Primaries, hold back a write until all acks that the peer sent
 * before it have been processed. Returns -EPROTO on timeout.
 */
int drbd_seq_wait(struct drbd_peer_device *pd, u32 seq)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	bool due = true;

	if (conn->conf.two_primaries)
		due = wait_event_timeout(st->wait, drbd_seq_due(seq, READ_ONCE(pd->in.seen)) ||
					 drbd_conn_cstate(conn) < DRBD_C_CONNECTING,
					 msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo)));
	if (!due) {
		drbd_err(conn, "Timed out waiting for missing ack packets; disconnecting\n");
		return -EPROTO;
	}
	spin_lock_irq(&st->lock);
	seen(pd, seq);
	spin_unlock_irq(&st->lock);
	return 0;
}
