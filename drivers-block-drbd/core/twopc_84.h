/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * State change requests to and from a DRBD 8.4 peer
 */
#ifndef DRBD_CORE_TWOPC_84_H
#define DRBD_CORE_TWOPC_84_H

#include "twopc.h"

/**
 * enum drbd_twopc_84_step - how to handle a request of an 8.4 peer
 * @DRBD_TWOPC_84_REPLY: send the result, change nothing
 * @DRBD_TWOPC_84_CHECK: validate, reply, and only then apply, since the change
 *	may close the connection
 * @DRBD_TWOPC_84_BAD: protocol error; drop the connection
 */
enum drbd_twopc_84_step {
	DRBD_TWOPC_84_REPLY,
	DRBD_TWOPC_84_CHECK,
	DRBD_TWOPC_84_BAD,
};

/**
 * struct drbd_twopc_84_request - P_STATE_CHG_REQ or P_CONN_ST_CHG_REQ of a peer
 * @protocol: protocol version of the connection
 * @connection: it is P_CONN_ST_CHG_REQ
 * @known_volume: its volume exists; ignored if @connection is set
 * @mask: fields of the state word to change, in the peer's view
 * @value: new values of these
 */
struct drbd_twopc_84_request {
	int protocol;
	bool connection;
	bool known_volume;
	u32 mask;
	u32 value;
};

/**
 * struct drbd_twopc_84_next - result of drbd_twopc_84_received()
 * @step: what to do
 * @rv: DRBD_TWOPC_84_REPLY: the result
 * @ign_outd: DRBD_TWOPC_84_CHECK: leave disks alone that are worse than
 *	Outdated
 */
struct drbd_twopc_84_next {
	enum drbd_twopc_84_step step;
	enum drbd_rv rv;
	bool ign_outd;
};

bool drbd_twopc_84_of_connection(int protocol, s32 volume);
void drbd_twopc_84_replied(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int from,
			   enum drbd_rv rv, struct drbd_twopc_actions *acts);
struct drbd_twopc_84_next drbd_twopc_84_received(const struct drbd_twopc *tp,
						 const struct drbd_twopc_84_request *req);

#endif
