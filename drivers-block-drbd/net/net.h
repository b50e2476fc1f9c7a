/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface of the network layer
 */
#ifndef DRBD_NET_H
#define DRBD_NET_H

#include <crypto/hash.h>
#include <linux/bio.h>

#include "../meta/meta.h"
#include "../proto/header.h"
#include "../proto/packet_table.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "../state/option_rules.h"
#include "../state/vector_rules.h"
#include "../transport/transport.h"

/* A connected peer is assumed to have processed a P_STATE after this time. */
#define DRBD_STATE_MAX_DELAY	(60 * HZ)

struct drbd_cmd;

int drbd_encode_packet(struct drbd_connection *conn,
		       const struct drbd_wire_link *link, u32 number,
		       int volume, const union drbd_wire_body *body, u32 tail,
		       u8 *buf);
int drbd_send_result(struct drbd_connection *conn, int rv);

/*
 * Sending packets
 *
 * These functions sleep, and return 0 or a negative errno. A transport error
 * also tears down the connection. Packets are never interleaved on a stream.
 * drbd_send_packet() queues a data stream packet rather than wait for the peer,
 * unless it has a large tail or the backlog cannot take it.
 */

u32 drbd_send_space(struct drbd_connection *conn);
void drbd_send_begin(struct drbd_connection *conn);
void drbd_backlog_send(struct drbd_connection *conn);
void drbd_backlog_wait(struct drbd_connection *conn);
int drbd_send_packet(struct drbd_connection *conn, u32 number, int volume,
		     const union drbd_wire_body *body, const void *tail,
		     u32 tail_len);
int drbd_send_lock(struct drbd_connection *conn);
void drbd_send_unlock(struct drbd_connection *conn);
int drbd_send_packet_locked(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body,
			    const void *tail, u32 tail_len);
int drbd_send_twopc(struct drbd_connection *conn,
		    const struct drbd_twopc_msg *msg);
int drbd_send_protocol(struct drbd_connection *conn);
int drbd_send_sync_param(struct drbd_peer_device *pd);
bool drbd_owes_crash_resync(struct drbd_peer_device *pd, bool connecting);
bool drbd_crash_outranks_disks(const struct drbd_connection *conn);
bool drbd_mirror_outranks(struct drbd_peer_device *pd);
bool drbd_yields_to_mirror(struct drbd_peer_device *pd);
u64 drbd_volume_uuid_flags(struct drbd_peer_device *pd);
int drbd_send_uuids(struct drbd_peer_device *pd, u64 flags);
int drbd_send_state(struct drbd_peer_device *pd, struct drbd_wire_state state);
int drbd_send_current_state(struct drbd_peer_device *pd);
int drbd_send_role(struct drbd_connection *conn, enum drbd_node_role role);
int drbd_send_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak);
int drbd_send_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag);

void drbd_twopc_from_wire(u32 number, int volume, bool resize,
			  const union drbd_wire_body *body,
			  struct drbd_twopc_msg *msg);

/* Receiving packets */

/* A packet received on the data stream */
struct drbd_packet {
	struct drbd_wire_header head;
	const struct drbd_wire_packet *kind;
	union drbd_wire_body body;	/* fixed part */
	u8 *tail;	/* variable part; only valid in the handler */
	u32 tail_len;
	u32 data;	/* bytes of digest and payload left to receive */
};

/* Packet numbers from here on only occur while a connection is set up. */
#define DRBD_NR_HANDLERS	(DRBD_P_ENABLE_REPLICATION + 1)

/* Ignore the packet if we don't have its volume. */
#define DRBD_RX_VOLUME	BIT(0)
/* An unknown volume, or -EOPNOTSUPP from the handler, is a protocol error. */
#define DRBD_RX_IO	BIT(1)

/* Runs in the receiver thread; an error drops the connection. */
struct drbd_data_handler {
	int (*fn)(struct drbd_connection *conn, struct drbd_peer_device *pd,
		  struct drbd_packet *p);
	unsigned int flags;	/* DRBD_RX_* */
};

typedef int (*drbd_control_fn)(struct drbd_connection *conn, u32 number,
			       int volume, const union drbd_wire_body *body);

/**
 * struct drbd_net_ops - calls from net/ to the layers above
 * @data: handlers for the data stream, by packet number
 * @control: handlers for the control stream, by packet number; softirq context
 * @control_end: apply the acks that handlers have collected. Called when the
 *   received data is used up, and before all but P_WRITE_ACK and P_RECV_ACK.
 * @idle: the receiver is about to wait for data or memory; start the I/O that
 *   it has collected
 * @missed_write: did the node miss a write that is still in flight? Called
 *   under the state lock.
 * @waits_for_other_peer: might a slow third node be stalling this peer? Called
 *   under the state lock.
 */
struct drbd_net_ops {
	const struct drbd_data_handler *data;
	const drbd_control_fn *control;
	void (*control_end)(struct drbd_connection *conn);
	void (*idle)(struct drbd_connection *conn);
	bool (*missed_write)(struct drbd_device *dev, int node);
	bool (*waits_for_other_peer)(struct drbd_connection *conn);
};

extern const struct drbd_net_ops *drbd_net_ops;
extern const struct drbd_transport_owner_ops drbd_transport_callbacks;

int drbd_conn_negotiate(struct drbd_connection *conn);
void drbd_set_recv_timeout(struct drbd_connection *conn, unsigned int factor);
int drbd_recv_all(struct drbd_connection *conn, void *buf, size_t len);
int drbd_recv_iter(struct drbd_connection *conn, struct iov_iter *to);
int drbd_recv_discard(struct drbd_connection *conn, size_t len);
int drbd_receive_packet(struct drbd_connection *conn, struct drbd_packet *p);
int drbd_receive_expected(struct drbd_connection *conn, u32 number,
			  struct drbd_packet *p);
int drbd_dispatch_data_packet(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p);
int drbd_bad_packet(struct drbd_connection *conn,
		    const struct drbd_wire_error *err);
void drbd_outdate_on_leave(struct drbd_connection *conn, int c);
void drbd_conn_lost(struct drbd_connection *conn, enum drbd_cstate why);
void drbd_reconnect(struct drbd_connection *conn, const char *reason);
void drbd_ping_work(struct work_struct *work);
void drbd_probe_work(struct work_struct *work);
void drbd_ping_ack_work(struct work_struct *work);
bool drbd_drain_control(struct drbd_connection *conn);
bool drbd_ping_peer(struct drbd_connection *conn);
bool drbd_ping_peers(struct drbd_resource *res);

/* Authentication and digests */

int drbd_authenticate(struct drbd_connection *conn);

int drbd_integrity_begin(struct drbd_connection *conn);
int drbd_integrity_set_rx_alg(struct drbd_connection *conn, const char *name);
void drbd_integrity_end(struct drbd_connection *conn);
struct bio *drbd_integrity_receive(struct drbd_connection *conn,
				   const struct drbd_packet *p, u64 sector);
int drbd_integrity_digest_tx(struct drbd_connection *conn, struct bio *bio,
			     u8 *digest);
void drbd_integrity_recheck_tx(struct drbd_connection *conn, struct bio *bio,
			       const u8 *digest);
u32 drbd_integrity_bytes(struct drbd_connection *conn,
			 const struct drbd_packet *p);

int drbd_crypto_check_conf(struct drbd_cmd *cmd,
			   const struct drbd_net_conf *conf);
int drbd_crypto_alloc(struct drbd_connection *conn);
void drbd_crypto_free(struct drbd_connection *conn);
int drbd_verify_digest(struct drbd_connection *conn, struct bio *bio,
		       u8 *digest);
int drbd_csums_digest(struct drbd_connection *conn, struct bio *bio,
		      u8 *digest);

/* Payload bios for peer and resync I/O */

int drbd_payload_init(void);
void drbd_payload_exit(void);

struct bio *drbd_payload_alloc(u32 bytes);
struct bio *drbd_payload_alloc_nowait(u32 bytes);
struct bio *drbd_payload_alloc_flush(void);
struct bio *drbd_payload_receive(struct drbd_connection *conn, u32 number,
				 u32 bytes);
bool drbd_payload_from_reserve(struct bio *bio);
unsigned int drbd_payload_send_flags(struct bio *bio);
bool drbd_payload_equal(struct bio *a, struct bio *b, u32 bytes);
void drbd_payload_free(struct bio *bio);
void drbd_payload_submit(struct drbd_device *dev, enum drbd_fault fault,
			 struct bio *bio, bool async);

#endif
