/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Stateless rules of the two-phase commit
 */
#ifndef DRBD_CORE_TWOPC_RULES_H
#define DRBD_CORE_TWOPC_RULES_H

#include "twopc_msg.h"

/* Identifies a transaction; @initiator is DRBD_NO_NODE for none. */
struct drbd_twopc_id {
	int initiator;
	u32 tid;
};

/**
 * enum drbd_twopc_order - what to do with a PREPARE
 * @DRBD_TWOPC_ORDER_ACCEPT: take part
 * @DRBD_TWOPC_ORDER_DUPLICATE: it belongs to the active transaction
 * @DRBD_TWOPC_ORDER_YIELD: abort the local transaction, then take part
 * @DRBD_TWOPC_ORDER_WAIT: the active one is about to end; defer until then
 * @DRBD_TWOPC_ORDER_BUSY: answer RETRY
 */
enum drbd_twopc_order {
	DRBD_TWOPC_ORDER_ACCEPT,
	DRBD_TWOPC_ORDER_DUPLICATE,
	DRBD_TWOPC_ORDER_YIELD,
	DRBD_TWOPC_ORDER_WAIT,
	DRBD_TWOPC_ORDER_BUSY,
};

/**
 * enum drbd_twopc_end - what to do with a COMMIT or ABORT
 * @DRBD_TWOPC_END_EXECUTE: execute and forward it
 * @DRBD_TWOPC_END_FORWARD: only forward it
 * @DRBD_TWOPC_END_IGNORE: ignore it
 */
enum drbd_twopc_end {
	DRBD_TWOPC_END_EXECUTE,
	DRBD_TWOPC_END_FORWARD,
	DRBD_TWOPC_END_IGNORE,
};

/**
 * enum drbd_twopc_scope - which local objects a change affects
 * @DRBD_TWOPC_FAR: none: it concerns other nodes, or an unknown volume
 * @DRBD_TWOPC_CONNECTION: the connection to the initiator and all its volumes
 * @DRBD_TWOPC_VOLUME: one volume on that connection; for a resize, the device
 */
enum drbd_twopc_scope {
	DRBD_TWOPC_FAR,
	DRBD_TWOPC_CONNECTION,
	DRBD_TWOPC_VOLUME,
};

/**
 * struct drbd_twopc_primaries - the initiator's view of the Primaries
 * @primary_nodes: Primaries after the change
 * @weak_nodes: complement of the nodes that all of them are connected to
 * @me: local node id
 * @have_disk: some volume has a local disk
 * @configured: peers that have a connection configured
 * @two_primaries: those of @configured that allow two Primaries
 */
struct drbd_twopc_primaries {
	u64 primary_nodes;
	u64 weak_nodes;
	int me;
	bool have_disk;
	u64 configured;
	u64 two_primaries;
};

/**
 * enum drbd_twopc_connect_step - what follows an attempt to connect
 * @DRBD_TWOPC_CONNECTED: success
 * @DRBD_TWOPC_CONNECT_AGAIN: keep the transport, retry after a delay
 * @DRBD_TWOPC_CONNECT_READERS: wait for local readers to close, then retry
 * @DRBD_TWOPC_CONNECT_GIVE_UP: send P_DISCONNECT, go to Disconnecting
 * @DRBD_TWOPC_CONNECT_LOST: treat the connection as failed
 */
enum drbd_twopc_connect_step {
	DRBD_TWOPC_CONNECTED,
	DRBD_TWOPC_CONNECT_AGAIN,
	DRBD_TWOPC_CONNECT_READERS,
	DRBD_TWOPC_CONNECT_GIVE_UP,
	DRBD_TWOPC_CONNECT_LOST,
};

/**
 * struct drbd_twopc_connect_try - result of a connect attempt, and the policies
 * @rv: its result
 * @failures: consecutive failures before this attempt
 * @retry_connect: rr-conflict is retry-connect
 * @primary: this node is Primary
 * @suspended: I/O is suspended
 * @no_data_error: on-no-data-accessible is io-error
 * @force_secondary: on-suspended-primary-outdated is force-secondary
 */
struct drbd_twopc_connect_try {
	enum drbd_rv rv;
	unsigned int failures;
	bool retry_connect;
	bool primary;
	bool suspended;
	bool no_data_error;
	bool force_secondary;
};

/**
 * struct drbd_twopc_connect_next - what to do after an attempt to connect
 * @step: what happens with the connection
 * @delay_ms: delay before a retry
 * @outdate: outdate the disks that the handshake made sync targets
 * @demote: become Secondary, failing all I/O if a device is open
 */
struct drbd_twopc_connect_next {
	enum drbd_twopc_connect_step step;
	unsigned int delay_ms;
	bool outdate;
	bool demote;
};

/* This node's part in resyncing the new area with a peer after a resize */
enum drbd_twopc_resync {
	DRBD_TWOPC_RESYNC_NONE,
	DRBD_TWOPC_RESYNC_SOURCE,
	DRBD_TWOPC_RESYNC_TARGET,
};

enum drbd_twopc_order drbd_twopc_arbitrate(int me, struct drbd_twopc_id active, u64 parents,
					   struct drbd_twopc_id new, int from);
enum drbd_twopc_end drbd_twopc_match_end(struct drbd_twopc_id active,
					 const struct drbd_twopc_msg *end);
enum drbd_twopc_scope drbd_twopc_scope(int me, const struct drbd_twopc_msg *msg, u64 connected,
				       u64 connecting, bool known_volume);
bool drbd_twopc_verdict_first(const struct drbd_twopc_msg *msg);
enum drbd_rv drbd_twopc_check_primaries(const struct drbd_twopc_primaries *p);
unsigned int drbd_twopc_backoff_ms(unsigned int retry_timeout, unsigned int connections,
				   unsigned int attempt);
u64 drbd_twopc_members(u64 members, const u64 *reachable, u64 joining);
struct drbd_twopc_connect_next
drbd_twopc_after_connect(const struct drbd_twopc_connect_try *attempt);
enum drbd_twopc_resync drbd_twopc_resize_resync(int me, int peer, u64 diskful_primaries,
						u64 parents, u64 children);

#endif
