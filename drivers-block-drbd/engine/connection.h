/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Connections: the peers of a resource, and its devices as these have them
 *
 * Lifetime: commands create and unregister connections. A receiver thread runs from
 * Unconnected until StandAlone. Each peer device belongs to a connection and a
 * device; it is there as soon as both are, and gone with the first of them.
 */
#ifndef DRBD_ENGINE_CONNECTION_H
#define DRBD_ENGINE_CONNECTION_H

#include <linux/workqueue.h>

#include "../core/uuid_handshake.h"
#include "../core/wire_packets.h"
#include "../transport/transport.h"
#include "algs.h"
#include "device.h"
#include "peer_write.h"
#include "resync.h"
#include "sender.h"

struct crypto_shash;

/* Bytes of the largest packet on the control stream, header included. */
#define DRBD_CONTROL_PACKET	128

/* Bits of &drbd_connection.flags. */
#define DRBD_CONN_PING_SENT	0	/* the answer is outstanding */
#define DRBD_CONN_DISCARD	1	/* next handshake: own data lose */
#define DRBD_CONN_TENTATIVE	2	/* next handshake: only tell */
#define DRBD_CONN_RECONNECT	3	/* it was Connected before */
#define DRBD_CONN_STOP		4	/* the receiver has to end */
#define DRBD_CONN_LEAVING	5	/* the peer disconnects in order */
#define DRBD_CONN_FORCED	6	/* the administrator has ended it by force */

/**
 * struct drbd_survivor_peer - a peer that has lost a Primary
 * @answered: mask of lost nodes about which it has got an answer
 * @lost: node id of the last one that it has more writes of
 * @dagtag: how far it has them
 */
struct drbd_survivor_peer {
	u64 answered;
	int lost;
	u64 dagtag;
};

/**
 * struct drbd_connection - a peer of a resource
 * @refs: references
 * @rcu: to free it
 * @res: the resource
 * @node_id: of the peer
 * @unregistered: nobody finds it any more; with &drbd_resource.conf
 * @flags: DRBD_CONN_*
 * @conf: options; written with &drbd_resource.conf and the state lock held
 * @transport: how to reach the peer
 * @transport_sem: read-held while a packet is sent: a reference to the connection does not
 *	keep @transport, which is freed once @unregistered is set
 * @net: network namespace of the paths, NULL without; with &drbd_resource.conf
 * @receiver: thread that connects and receives, NULL if there is none; set under the
 *	state lock
 * @receiver_done: completed when it has ended
 * @link: what was agreed on, for packets in both directions; written by the
 *	receiver while nobody sends
 * @ping_work: sends P_PING
 * @pong_work: sends P_PING_ACK
 * @probe_work: has the peer pinged, unless it answers a PREPARE before
 * @pings: answered pings
 * @ping_until: how long an answer that is outstanding is waited for, in jiffies
 * @wait: woken when @pings changes
 * @buffer: DRBD_WIRE_BUFFER bytes for packets on the data stream
 * @control: start of a packet on the control stream
 * @control_len: bytes of it
 * @survivor: what the peer and this node have lost; under the state lock
 * @hs: what the handshake found out; with &drbd_cluster.mutex
 * @handshakes: handshakes begun since the peer was last Connected, or since "connect"
 * @connect_work: tries a transaction to connect
 * @fence_work: fences the peer after it was lost
 * @connects: how often the peer became Connected; under the state lock
 * @fenced: that number when it was last considered to fence the peer; likewise
 * @out: what is on its way to the peer
 * @in: what comes from it
 * @integrity: digest in front of data that comes, NULL for none; from handshake to
 *	clean-up
 * @algs: algorithms for digests that both compare
 * @flush: answers to its P_FLUSH_REQUESTS, and what is passed on
 * @peer_devices: &struct drbd_peer_device by volume number
 * @receiver_pid: of @receiver while it runs, 0 else
 * @debugfs: its directory
 */
struct drbd_connection {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_resource *res;
	int node_id;
	bool unregistered;
	unsigned long flags;
	struct drbd_net_conf conf;
	struct drbd_transport *transport;
	struct rw_semaphore transport_sem;
	struct net *net;
	struct task_struct *receiver;
	struct completion receiver_done;
	struct drbd_wire_link link;
	struct work_struct ping_work;
	struct work_struct pong_work;
	struct delayed_work probe_work;
	unsigned int pings;
	unsigned long ping_until;
	wait_queue_head_t wait;
	u8 *buffer;
	u8 control[DRBD_CONTROL_PACKET];
	unsigned int control_len;
	struct drbd_survivor_peer survivor;
	struct drbd_twopc_handshake hs;
	unsigned int handshakes;
	struct delayed_work connect_work;
	struct work_struct fence_work;
	unsigned int connects;
	unsigned int fenced;
	struct drbd_outgoing out;
	struct drbd_incoming in;
	struct crypto_shash *integrity;
	struct drbd_algs algs;
	struct drbd_flush_out flush;
	struct xarray peer_devices;
	pid_t receiver_pid;
	struct dentry *debugfs;
};

/**
 * struct drbd_peer_device - a volume at a peer
 * @refs: references
 * @rcu: to free it
 * @conn: the connection, referenced
 * @dev: the device, referenced
 * @conf: options; written with &drbd_resource.conf and the state lock held
 * @debugfs: its directory
 * @compare: held from comparing the data of connected nodes to the state that follows
 * @state_mutex: held while a P_STATE is composed and sent
 *
 * The rest is protected by the state lock.
 *
 * @uuids: what the peer told last
 * @uuids_valid: it did
 * @told: what the peer was told last, while @told_valid
 * @told_valid: it was told
 * @attach_untold: an attach began here or there, and it was not told since
 * @told_disk: own disk state that the peer was told last
 * @questions: what the peer was told when this node got stable, and did not answer yet
 * @quorate: the peer said that it has quorum
 * @state: the last that the peer told of its state
 * @last_conn: connection or replication state that it told then
 * @sizes: the last that the peer told of its sizes
 * @sizes_valid: it did on this connection
 * @sizes_count: number of its P_SIZES that have been acted on
 * @told_d_size: d_size of the last P_SIZES to the peer
 * @told_c_size: c_size of that
 * @size_retries: handshakes on this connection that were repeated because of sizes
 * @size_pinned: announce the present size as d_size, so that the peer shrinks to it
 * @grown: the device grew by P_SIZES, and no resync with the peer has started since
 * @catches_up: the resync from the peer is for &drbd_connection.survivor
 * @unreconciled: another volume prevented the reconciliation after the loss of a Primary
 * @detect_due: look for resyncs that ended while the peer was away
 * @consider_resync: compare UUIDs when the peer's state comes
 * @degraded: the peer was away before this node, then Primary, was restarted
 * @missed: what the handshake found out about a resync whose end one of the two
 *	has missed
 * @hs_state: handshake: the peer's state has come
 * @hs_uuids: handshake: its UUIDs have come
 * @hs_outdate: handshake: own disk becomes Outdated with the commit
 * @hs_superseded: handshake: the peer has newer data; valid until the next one begins
 * @logged: strategy that was logged last
 * @hs_disk: handshake: disk of the peer
 * @hs: handshake: the result
 * @lost: handshake: lost Primaries of both
 * @congested: this node is about to go ahead of the peer
 * @ahead: what was sent to the peer last was for one that is Behind
 * @sent: sectors sent to the peer on this connection
 * @received: sectors that came from it, likewise
 * @pending: requests of applications that it has not answered
 * @in: what comes from the peer
 * @resync: resync with the peer
 */
struct drbd_peer_device {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_connection *conn;
	struct drbd_device *dev;
	struct drbd_peer_device_conf conf;
	struct dentry *debugfs;
	struct mutex compare; /* comparisons of connected nodes */
	struct mutex state_mutex; /* order of P_STATE and the bitmap */
	struct drbd_peer_uuids uuids;
	bool uuids_valid;
	struct drbd_uuid_comm told;
	bool told_valid;
	bool attach_untold;
	enum drbd_disk told_disk;
	struct drbd_questions questions;
	bool quorate;
	struct drbd_wire_state state;
	u8 last_conn;
	struct drbd_wire_sizes sizes;
	bool sizes_valid;
	unsigned int sizes_count;
	u64 told_d_size;
	u64 told_c_size;
	unsigned int size_retries;
	bool size_pinned;
	bool grown;
	bool catches_up;
	bool unreconciled;
	bool detect_due;
	bool consider_resync;
	bool degraded;
	enum drbd_missed_end missed;
	bool hs_state;
	bool hs_uuids;
	bool hs_outdate;
	bool hs_superseded;
	enum drbd_strategy logged;
	enum drbd_disk hs_disk;
	struct drbd_handshake_result hs;
	struct drbd_lost_primary lost;
	bool congested;
	bool ahead;
	u64 sent;
	u64 received;
	unsigned int pending;
	struct drbd_incoming_device in;
	struct drbd_resync resync;
};

struct drbd_connection *drbd_connection_create(struct drbd_resource *res, int node_id,
					       const struct drbd_net_conf *conf);
void drbd_connection_unregister(struct drbd_connection *conn);
struct drbd_connection *drbd_connection_find(struct drbd_resource *res, int node_id);
void drbd_connection_put(struct drbd_connection *conn);

int drbd_peer_devices_add(struct drbd_resource *res, struct drbd_connection *conn,
			  struct drbd_device *dev);
void drbd_peer_devices_del(struct drbd_resource *res, struct drbd_connection *conn,
			   struct drbd_device *dev);
int drbd_connection_set_conf(struct drbd_connection *conn, const struct drbd_net_conf *conf);
struct drbd_peer_device *drbd_peer_device_find(struct drbd_connection *conn, int volume);
struct drbd_connection *drbd_connection_next(struct drbd_resource *res,
					     struct drbd_connection *prev);
struct drbd_peer_device *drbd_peer_device_next(struct drbd_connection *conn,
					       struct drbd_peer_device *prev);
void drbd_peer_device_put(struct drbd_peer_device *pd);

/* Whether the protocol that was agreed on is one of DRBD 8.4 or older */
static inline bool drbd_conn_is_84(const struct drbd_connection *conn)
{
	return conn->link.version != DRBD_WIRE_NO_VERSION &&
	       conn->link.version <= DRBD_PROTO_84_MAX;
}

/* Answers that the peer owes for a volume */
static inline unsigned int drbd_peer_device_pending(const struct drbd_peer_device *pd)
{
	return pd->pending + pd->resync.pending;
}

/* Answers that this node owes the peer for a volume */
static inline unsigned int drbd_peer_device_unacked(const struct drbd_peer_device *pd)
{
	return pd->in.unacked + pd->resync.requests - pd->resync.pending;
}

/* For what is done with each request: xa_for_each() would look at 64 slots to find the end. */
static inline struct drbd_connection *drbd_connection_from(struct drbd_resource *res,
							   unsigned long *node)
{
	return xa_find(&res->connections, node, READ_ONCE(res->last_peer), XA_PRESENT);
}

#define drbd_for_each_connection_rcu(res, node, conn)			\
	for (node = 0; (conn = drbd_connection_from(res, &node)); node++)

/* Walks that may sleep; who leaves one early has to drop the reference. */
#define drbd_for_each_connection(res, conn)				\
	for (conn = drbd_connection_next(res, NULL); conn;		\
	     conn = drbd_connection_next(res, conn))

#define drbd_for_each_peer_device(conn, pd)				\
	for (pd = drbd_peer_device_next(conn, NULL); pd;		\
	     pd = drbd_peer_device_next(conn, pd))

#endif
