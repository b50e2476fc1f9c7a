/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Connections and peer devices
 *
 * Connections are created and unregistered by admin commands. The receiver
 * thread runs from Unconnected until StandAlone. A peer device exists for each
 * pair of connection and device, for as long as both do.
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

/* Size of the largest control stream packet, including its header. */
#define DRBD_CONTROL_PACKET	128

/* Bit numbers in &drbd_connection.flags */
#define DRBD_CONN_PING_SENT	0	/* P_PING_ACK is outstanding */
#define DRBD_CONN_DISCARD	1	/* next handshake: discard-my-data */
#define DRBD_CONN_TENTATIVE	2	/* next handshake: dry run */
#define DRBD_CONN_RECONNECT	3	/* has been Connected before */
#define DRBD_CONN_STOP		4	/* the receiver must exit */
#define DRBD_CONN_LEAVING	5	/* peer disconnects gracefully */
#define DRBD_CONN_FORCED	6	/* forced disconnect by the admin */

/**
 * struct drbd_survivor_peer - reconciliation state after losing a Primary
 * @answered: mask of lost nodes for which we have answered the peer
 * @lost: last lost node of which the peer has more writes than we do
 * @dagtag: the peer's position in the write stream of @lost
 */
struct drbd_survivor_peer {
	u64 answered;
	int lost;
	u64 dagtag;
};

/**
 * struct drbd_connection - the connection to one peer of a resource
 * @refs: reference count
 * @rcu: for deferred freeing
 * @res: the resource, referenced
 * @node_id: peer node id
 * @unregistered: being deleted; protected by &drbd_resource.conf
 * @flags: DRBD_CONN_*
 * @conf: options; written with &drbd_resource.conf and the state lock held
 * @transport: transport instance
 * @transport_sem: held for reading while sending. A connection reference does
 *   not pin @transport, which is freed once @unregistered is set.
 * @net: network namespace of the paths, or NULL if there are none; written
 *   under &drbd_resource.admin
 * @receiver: thread that connects and receives, or NULL; set under the state
 *   lock
 * @receiver_done: completed when @receiver exits
 * @link: negotiated protocol parameters; written by the receiver while no
 *   sender is active
 * @ping_work: sends P_PING
 * @pong_work: sends P_PING_ACK
 * @probe_work: pings the peer unless it replies to a PREPARE first
 * @pings: number of P_PING_ACKs received
 * @ping_until: deadline for the outstanding P_PING_ACK, in jiffies
 * @wait: woken when @pings changes
 * @buffer: receive buffer of the data stream, DRBD_WIRE_BUFFER bytes
 * @control: partially received control stream packet
 * @control_len: valid bytes in @control
 * @survivor: reconciliation state; protected by the state lock
 * @hs: handshake result; protected by &drbd_cluster.mutex
 * @handshakes: handshake attempts since the last Connected or "connect"
 * @connect_work: attempts the two-phase commit that connects
 * @fence_work: fences the peer after it was lost
 * @connects: number of times we became Connected; protected by the state lock
 * @fenced: @connects when fencing was last considered; protected by the state
 *   lock
 * @out: send side state
 * @in: receive side state
 * @integrity: data-integrity-alg for received data, or NULL; valid from the
 *   handshake until cleanup
 * @algs: csums-alg and verify-alg
 * @flush: jobs that answer and forward the peer's P_FLUSH_REQUESTS
 * @peer_devices: &struct drbd_peer_device by volume number
 * @receiver_pid: pid of @receiver, or 0
 * @debugfs: debugfs directory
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
 * struct drbd_peer_device - our view of one volume on one peer
 * @refs: reference count
 * @rcu: for deferred freeing
 * @conn: the connection, referenced
 * @dev: the device, referenced
 * @conf: options; written with &drbd_resource.conf and the state lock held
 * @debugfs: debugfs directory
 * @compare: held from a UUID comparison while Connected until the resulting
 *   state change
 * @state_mutex: held while a P_STATE is built and sent
 *
 * The remaining members are protected by the state lock.
 *
 * @uuids: UUIDs last received from the peer
 * @uuids_valid: @uuids is valid
 * @told: UUIDs last sent to the peer
 * @told_valid: @told is valid
 * @attach_untold: either side began to attach since we last sent UUIDs
 * @told_disk: our disk state as last sent to the peer
 * @questions: UUIDs sent on becoming stable that the peer has not answered yet
 * @quorate: the peer reported that it has quorum
 * @state: state last received from the peer
 * @last_conn: connection or replication state in that packet
 * @sizes: last P_SIZES received from the peer
 * @sizes_valid: @sizes was received on this connection
 * @sizes_count: number of its P_SIZES that have been acted on
 * @told_d_size: d_size of the last P_SIZES sent
 * @told_c_size: c_size of the last P_SIZES sent
 * @size_retries: handshakes repeated on this connection because of sizes
 * @size_pinned: send the current size as d_size, so that the peer shrinks to it
 * @grown: P_SIZES grew the device, and no resync with the peer has started
 *   since
 * @catches_up: the resync from the peer is a reconciliation resync
 * @unreconciled: another volume prevented reconciliation after losing a Primary
 * @detect_due: check for resyncs that finished while the peer was disconnected
 * @consider_resync: compare UUIDs when the peer's state arrives
 * @degraded: the peer was already lost before we, then Primary, restarted
 * @missed: handshake: which side missed the end of a resync
 * @hs_state: handshake: the peer's state has arrived
 * @hs_uuids: handshake: the peer's UUIDs have arrived
 * @hs_outdate: handshake: our disk becomes Outdated on commit
 * @hs_superseded: handshake: the peer has newer data; valid until the next
 *   handshake
 * @logged: resync strategy last logged
 * @hs_disk: handshake: the peer's disk state
 * @hs: handshake: result of the UUID comparison
 * @lost: handshake: the Primaries that either side has lost
 * @congested: about to switch to Ahead
 * @ahead: the last thing sent to the peer was sent in Ahead mode
 * @sent: sectors sent on this connection
 * @received: sectors received on this connection
 * @pending: application requests awaiting the peer's reply
 * @in: receive side state
 * @resync: resync and online verify state
 */
struct drbd_peer_device {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_connection *conn;
	struct drbd_device *dev;
	struct drbd_peer_device_conf conf;
	struct dentry *debugfs;
	struct mutex compare; /* UUID comparison while Connected */
	struct mutex state_mutex; /* orders P_STATE and the bitmap */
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

/* Replies we expect from the peer. */
static inline unsigned int drbd_peer_device_pending(const struct drbd_peer_device *pd)
{
	return pd->pending + pd->resync.pending;
}

/* Replies the peer expects from us. */
static inline unsigned int drbd_peer_device_unacked(const struct drbd_peer_device *pd)
{
	return pd->in.unacked + pd->resync.requests - pd->resync.pending;
}

/* For the I/O path: xa_for_each() would scan 64 slots to find the end. */
static inline struct drbd_connection *drbd_connection_from(struct drbd_resource *res,
							   unsigned long *node)
{
	return xa_find(&res->connections, node, READ_ONCE(res->last_peer), XA_PRESENT);
}

#define drbd_for_each_connection_rcu(res, node, conn)			\
	for (node = 0; (conn = drbd_connection_from(res, &node)); node++)

/* The loop body may sleep. Drop the reference when breaking out early. */
#define drbd_for_each_connection(res, conn)				\
	for (conn = drbd_connection_next(res, NULL); conn;		\
	     conn = drbd_connection_next(res, conn))

#define drbd_for_each_peer_device(conn, pd)				\
	for (pd = drbd_peer_device_next(conn, NULL); pd;		\
	     pd = drbd_peer_device_next(conn, pd))

#endif
