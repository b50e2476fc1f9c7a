/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Cluster-wide state changes
 *
 * The two-phase commit state machine is in twopc_machine_rules.c. twopc.c feeds
 * it events, one at a time, and carries out its actions.
 */
#ifndef DRBD_TWOPC_H
#define DRBD_TWOPC_H

#include <linux/completion.h>

#include "../state/change_rules.h"
#include "twopc_rules.h"

struct drbd_cmd;
struct drbd_connection;
struct drbd_packet;
struct drbd_resize_request;
struct drbd_resource;

/*
 * A state change initiated by this node. modify() sets the new state under the
 * state lock. It is called for each attempt, and finally with @apply set to
 * commit it.
 */
struct drbd_local_change {
	void (*modify)(struct drbd_resource *res, struct drbd_local_change *own,
		       bool apply);
	void *arg;
	const char *cause;			/* for the log */
	struct drbd_resize_request *resize;	/* replaces @modify */
	unsigned int flags;			/* DRBD_CHG_* */
	bool resume;	/* empty, by a Primary that has regained data access */
	bool empty;	/* only determines the reachable nodes */
	bool no_retry;	/* the caller handles retries */

	/* output */
	struct drbd_state_reason why;
	int refused_by;		/* node id, or DRBD_NO_NODE */
	unsigned int ms;	/* with @no_retry: limit of the backoff */

	/* private to twopc.c */
	struct drbd_twopc_request req;
	enum drbd_rv rv;
	bool again;
	struct completion done;	/* of each attempt */
};

void drbd_cluster_init(struct drbd_resource *res);
void drbd_cluster_stop(struct drbd_resource *res);

enum drbd_rv drbd_change_cluster(struct drbd_resource *res,
				 struct drbd_local_change *own);
void drbd_change_refused(struct drbd_resource *res,
			 struct drbd_local_change *own, enum drbd_rv rv,
			 struct drbd_cmd *cmd);
void drbd_cluster_packet(struct drbd_connection *conn,
			 const struct drbd_twopc_msg *msg);
void drbd_cluster_wait_connected(struct drbd_connection *conn);
void drbd_cluster_reply(struct drbd_connection *conn,
			const struct drbd_twopc_msg *msg);
int drbd_cluster_request_84(struct drbd_connection *conn,
			    const struct drbd_packet *p, bool known_volume);
void drbd_cluster_reply_84(struct drbd_connection *conn, s32 retcode);
void drbd_cluster_conn_lost(struct drbd_resource *res, int node_id);
void drbd_cluster_handshake_progress(struct drbd_connection *conn);
void drbd_cluster_readers_closed(struct drbd_resource *res);
void drbd_cluster_expire(struct drbd_resource *res);
void drbd_cluster_queue_empty_twopc(struct drbd_resource *res);
void drbd_cluster_queue_resume(struct drbd_resource *res);

#endif
