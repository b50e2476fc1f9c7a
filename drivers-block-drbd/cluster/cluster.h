/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface of the cluster layer
 */
#ifndef DRBD_CLUSTER_H
#define DRBD_CLUSTER_H

#include <linux/completion.h>
#include <linux/list.h>
#include <linux/sched.h>

#include "../proto/names.h"
#include "../state/admin.h"
#include "../state/change.h"
#include "../state/change_rules.h"
#include "../state/connection.h"
#include "../state/device.h"
#include "../state/option_rules.h"
#include "../state/resource.h"
#include "handshake_rules.h"
#include "twopc_rules.h"

struct drbd_cmd;
struct drbd_connection;
struct drbd_device;
struct drbd_packet;
struct drbd_resize_parms;
struct drbd_resize_request;
struct drbd_resource;

/* Creation and removal of resources, connections and devices */

extern const struct block_device_operations drbd_blkdev_ops;

struct drbd_resource *drbd_resource_create(const char *name,
					   const struct drbd_res_opts *opts);
void drbd_resource_unlink(struct drbd_resource *res);
struct drbd_connection *
drbd_connection_create(struct drbd_resource *res, int node_id,
		       const struct drbd_net_conf *conf);
int drbd_connection_set_conf(struct drbd_connection *conn,
			     const struct drbd_net_conf *conf);
void drbd_connection_unregister(struct drbd_connection *conn);
struct drbd_device *drbd_device_create(struct drbd_resource *res, u32 minor,
				       int volume,
				       const struct drbd_device_conf *conf);
void drbd_device_stop(struct drbd_device *dev);
void drbd_device_unregister(struct drbd_device *dev);

/* Changing the options of connections and resources */

int drbd_net_options_set(struct drbd_cmd *cmd,
			 const struct drbd_option_change *change);
int drbd_got_protocol_update(struct drbd_connection *conn,
			     struct drbd_peer_device *pd,
			     struct drbd_packet *p);

bool drbd_cpus_check(const char *text);
void drbd_cpus_changed(struct drbd_resource *res);
void drbd_cpus_apply(struct drbd_resource *res, struct task_struct *task);

/* Network paths and namespaces */

int drbd_netns_init(void);
void drbd_netns_exit(void);
bool drbd_netns_gone(struct drbd_connection *conn);

int drbd_path_add(struct drbd_cmd *cmd, struct drbd_connection *conn,
		  const struct drbd_path_addrs *ends);
struct drbd_path *drbd_path_find(struct drbd_connection *conn,
				 const struct drbd_path_addrs *ends,
				 unsigned int *count);

/* Inputs and effects of state changes */

extern const struct drbd_states_ops drbd_resource_state_ops;

u64 drbd_outdated_peers(const struct drbd_state_vector *s, int lost);
bool drbd_peer_lags_exposed(struct drbd_peer_device *pd);
bool drbd_peer_has_other_primary(struct drbd_peer_device *pd,
				 enum drbd_repl repl);
bool drbd_primary_replaced(struct drbd_peer_device *pd, enum drbd_repl repl);

/*
 * Cluster-wide state changes
 *
 * The two-phase commit state machine is in twopc_machine_rules.c. twopc.c feeds
 * it events, one at a time, and carries out its actions.
 */

/*
 * A state change initiated by this node. modify() sets the new state under the
 * state lock, and may be called more than once.
 * If the change takes a two-phase commit, the call that commits it has @apply
 * set.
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
	bool no_retry;	/* only wait for other transactions; no backoff */

	/* output */
	struct drbd_state_reason why;
	int refused_by;		/* node id, or DRBD_NO_NODE */
	unsigned int ms;	/* with @no_retry: backoff before a retry */

	/* private to twopc.c, but callers that retry pass in req.attempt */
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
			const struct drbd_twopc_msg *msg, enum drbd_rv rv_84);
int drbd_cluster_request_84(struct drbd_connection *conn,
			    const struct drbd_packet *p, bool known_volume);
void drbd_cluster_conn_lost(struct drbd_resource *res, int node_id);
void drbd_cluster_handshake_progress(struct drbd_connection *conn);
void drbd_cluster_readers_closed(struct drbd_resource *res);
void drbd_cluster_expire(struct drbd_resource *res);
void drbd_cluster_queue_empty_twopc(struct drbd_resource *res);
void drbd_cluster_queue_resume(struct drbd_resource *res);

/* twopc_state.c, for twopc.c */
void drbd_twopc_fill_env(struct drbd_resource *res, struct drbd_twopc_env *env);
void drbd_twopc_fill_request(const struct drbd_states *st,
			     const struct drbd_state_cw *cw,
			     struct drbd_twopc_request *req);
enum drbd_rv drbd_twopc_propose_remote(struct drbd_states *st,
				       const struct drbd_twopc_msg *msg);
enum drbd_rv drbd_twopc_check_remote(struct drbd_resource *res,
				     const struct drbd_twopc_msg *msg);
enum drbd_rv drbd_twopc_commit_local(struct drbd_resource *res,
				     const struct drbd_twopc_msg *msg,
				     const struct drbd_twopc_apply *apply);
void drbd_twopc_drop_peer(struct drbd_resource *res, int node,
			  const struct drbd_twopc_msg *msg);
void drbd_confirm_consistent_disks(struct drbd_resource *res);

/* Role changes, openers and fencing */

/* In drbd_device.opened_by, oldest first; protected by the state lock */
struct drbd_opener {
	struct list_head entry;
	char comm[TASK_COMM_LEN];
	pid_t pid;	/* in the initial namespace */
	ktime_t since;	/* wall clock time */
	bool promoted;	/* this open auto-promoted the resource */
};

void drbd_openers_add(struct drbd_device *dev, bool promoted);
void drbd_openers_del(struct drbd_device *dev);
bool drbd_openers_any(struct drbd_resource *res);
void drbd_openers_report(struct drbd_resource *res, struct drbd_cmd *cmd);

bool drbd_fence_wanted(struct drbd_connection *conn, bool unknown);
bool drbd_fence_peer(struct drbd_connection *conn);
bool drbd_close_half_open(struct drbd_resource *res);
void drbd_fence_on_conn_loss(struct drbd_connection *conn);
void drbd_fence_work(struct work_struct *work);
void drbd_fence_queue(struct drbd_connection *conn);
void drbd_fence_resume_io(struct drbd_connection *conn, bool anyway);
void drbd_req_release_peer(struct drbd_connection *conn);
unsigned int drbd_count_up_to_date(struct drbd_resource *res);

enum drbd_rv drbd_demote_local(struct drbd_resource *res, bool force);
void drbd_demote_before_first_volume(struct drbd_resource *res);
void drbd_fail_suspended_readers(struct drbd_resource *res);
enum drbd_rv drbd_set_role(struct drbd_resource *res, bool primary, bool force,
			   struct drbd_cmd *cmd);
bool drbd_lost_peer_writes_pending(struct drbd_resource *res);
enum drbd_rv drbd_promote_for_open(struct drbd_resource *res, int *refused_by);
void drbd_drop_page_cache(struct drbd_device *dev);
void drbd_demote_after_close(struct drbd_resource *res);
void drbd_role_send_to_peers(struct drbd_resource *res, bool consider_resync);

/* Attaching and detaching a backing device */

int drbd_disk_conf_supported(struct drbd_cmd *cmd,
			     const struct drbd_disk_conf *conf);
int drbd_attach(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf,
		bool discard_my_data);
enum drbd_rv drbd_change_after_uuids(struct drbd_device *dev,
				     struct drbd_local_change *own);
int drbd_detach(struct drbd_device *dev, const struct drbd_detach_parms *parms,
		struct drbd_cmd *cmd);
void drbd_volume_release_disk(struct work_struct *work);
int drbd_bitmap_enable(struct drbd_device *dev);

/* Size negotiation and resizing */

/* A resize command in progress; sizes are in sectors */
struct drbd_resize_request {
	struct drbd_device *dev;	/* with a disk reference, or @query */
	u64 user_size;			/* 0 for the largest possible */
	unsigned int flags;		/* DRBD_SIZE_* */
	u64 own_max;			/* limit of the local disk */
	bool query;			/* only collect the votes */
	u64 possible;			/* output: limit of all disks */
	int err;			/* output: enum drbd_ret, or 0 */
};

int drbd_resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *given);
int drbd_got_sizes(struct drbd_peer_device *pd,
		   const struct drbd_wire_sizes *sizes);
int drbd_sizes_handshake(struct drbd_peer_device *pd,
			 const struct drbd_wire_state *state);
int drbd_sizes_peer_state(struct drbd_peer_device *pd,
			  const struct drbd_wire_state *state);
int drbd_send_sizes(struct drbd_peer_device *pd, unsigned int flags);
void drbd_sizes_reset(struct drbd_peer_device *pd);
void drbd_sizes_query_work(struct work_struct *work);

/* Two-phase commit hooks */
void drbd_resize_fill_request(const struct drbd_resize_request *r,
			      struct drbd_twopc_request *req);
void drbd_resize_prepare_reply(struct drbd_resource *res, int volume,
			       u64 user_size, struct drbd_twopc_local *local);
void drbd_sizes_expire_votes(struct drbd_resource *res,
			     const struct drbd_twopc_msg *msg);
void drbd_resize_in_doubt(struct drbd_resource *res, int volume, u64 user_size);
enum drbd_rv drbd_resize_decide(struct drbd_resize_request *r,
				const struct drbd_twopc_reply *reply,
				u64 *size);
enum drbd_rv drbd_resize_apply(struct drbd_resource *res,
			       const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply);

/* Packet handlers */

void drbd_dispatch_init(void);

/* Life cycle of a connection */

int drbd_receiver_start(struct drbd_connection *conn);
void drbd_receiver_stop(struct drbd_connection *conn);
void drbd_run_handshake_helpers(struct drbd_peer_device *pd,
				unsigned int notices);
void drbd_collect_revert_limits(struct drbd_peer_device *pd,
				struct drbd_handshake *h);

/* Disconnecting at the request of the admin */

bool drbd_has_only_good_disk(struct drbd_resource *res, int volume);
void drbd_outdate_early(struct drbd_resource *res,
			const struct drbd_twopc_msg *granted_84);
int drbd_conn_disconnect(struct drbd_connection *conn, bool force,
			 const char *cause, struct drbd_cmd *cmd);
int drbd_down_disconnect_all(struct drbd_cmd *cmd, struct drbd_resource *res);

/* The handshake from Connecting to Connected */

/* handshake.c */
void drbd_handshake_reset(struct drbd_connection *conn);
void drbd_handshake_begin(struct drbd_connection *conn);
bool drbd_handshake_log_suppressed(struct drbd_connection *conn);
int drbd_send_volume(struct drbd_peer_device *pd);
void drbd_answer_new_volume(struct drbd_peer_device *pd, enum drbd_repl repl,
			    u8 last, u8 now);
void drbd_handshake_send(struct drbd_connection *conn);
void drbd_handshake_release(struct drbd_connection *conn);
void drbd_handshake_abort(struct drbd_connection *conn);
void drbd_handshake_prepare(struct drbd_resource *res, int node_id);
void drbd_handshake_arm_compare(struct drbd_connection *conn);
void drbd_connect_commit(struct drbd_connection *conn);
void drbd_handshake_note_attaches(struct drbd_resource *res);
bool drbd_exposed_revert(struct drbd_peer_device *pd,
			 struct drbd_uuid_env *env);
void drbd_connect_work(struct work_struct *work);
void drbd_handshake_validate_state(struct drbd_connection *conn);
bool drbd_check_peer_lag(struct drbd_peer_device *pd);
bool drbd_outdated_by_peer(struct drbd_peer_device *pd);
int drbd_receive_state_handshake(struct drbd_peer_device *pd,
				 const struct drbd_wire_state *state);

/* peer_state.c */
int drbd_got_state(struct drbd_peer_device *pd,
		   const struct drbd_wire_state *state);

/* claim.c */
bool drbd_uuid_revise_claim(struct drbd_peer_device *pd);
bool drbd_reconnect_as_mirror(struct drbd_peer_device *pd);
bool drbd_reconnect_as_outdated_mirror(struct drbd_peer_device *pd);

/* compare.c */
void drbd_add_last_peer_uuids(struct drbd_device *dev,
			      struct drbd_uuid_env *env);
bool drbd_handshake_is_dry_run(const struct drbd_connection *conn);
bool drbd_has_second_primary(const struct drbd_connection *conn);
void drbd_handshake_compare(struct drbd_peer_device *pd, bool attach,
			    struct drbd_handshake_result *r);
bool drbd_vote_is_uninformed(struct drbd_peer_device *pd);
bool drbd_compare_waits(struct drbd_peer_device *pd, enum drbd_disk disk);
bool drbd_handshake_refuses_attach(struct drbd_peer_device *pd);
enum drbd_strategy drbd_handshake_strategy(struct drbd_peer_device *pd,
					   struct drbd_handshake *h);
bool drbd_reconnect_to_revert(struct drbd_peer_device *pd);
void drbd_compare_now(struct drbd_peer_device *pd, enum drbd_compare_kind kind);
void drbd_find_sync_source(struct drbd_device *dev);

/* reconcile.c */
int drbd_send_lost_primary(struct drbd_connection *conn);
void drbd_reconcile_note_gap(struct drbd_connection *writer, int node,
			     u64 dagtag);
void drbd_reconcile_peer_lost(struct drbd_connection *conn);
void drbd_reconcile_peer_deleted(struct drbd_connection *lost);
bool drbd_survivor_waits(struct drbd_peer_device *pd);
void drbd_reconcile_delay_promotion(struct drbd_connection *conn);
void drbd_reconcile_wait_recheck(struct drbd_resource *res);
int drbd_got_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag);
void drbd_ping_weak_primaries(struct drbd_connection *conn, u64 weak);
void drbd_decline_crossed_uuid(struct drbd_device *dev, u64 uuid);
bool drbd_ping_weak_voters(struct drbd_peer_device *pd, u64 weak);
bool drbd_must_meet_disk_first(struct drbd_peer_device *pd);
bool drbd_must_stay_outdated(struct drbd_peer_device *pd);

/* uuid.c */
void drbd_forget_raised_peer(struct drbd_device *dev, int node, int peer,
			     const struct drbd_twopc_env *env,
			     const struct drbd_twopc_apply *apply);
void drbd_doubt_absent_nodes(struct drbd_peer_device *pd);
bool drbd_peer_primary_overtaken(struct drbd_peer_device *pd);
void drbd_forget_outdated_peers(struct drbd_device *dev, u64 nodes);
void drbd_handshake_applied(struct drbd_resource *res);
bool drbd_peer_uuids_expected(struct drbd_connection *conn, bool *connecting);
void drbd_uuids_reevaluate_state(struct drbd_peer_device *pd, bool exposed);
bool drbd_uuid_comparison_missed(struct drbd_peer_device *pd,
				 enum drbd_repl repl);
void drbd_outdate_older_disk(struct drbd_peer_device *pd);
bool drbd_disk_overtaken(struct drbd_device *dev);
void drbd_outdate_if_behind(struct drbd_device *dev);
int drbd_got_uuids(struct drbd_peer_device *pd,
		   const struct drbd_peer_uuids *uuids);
int drbd_got_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak);
int drbd_force_new_current_uuid(struct drbd_cmd *cmd,
				const struct drbd_new_uuid_parms *parms);

/* recover.c */
void drbd_resync_request_schedule(struct drbd_device *dev);
void drbd_resync_request_recheck(struct drbd_device *dev);
void drbd_peer_forgotten(struct drbd_resource *res);
void drbd_resync_request_work(struct work_struct *work);
bool drbd_disk_is_newest(struct drbd_device *dev);
void drbd_exposed_go_back(struct drbd_device *dev, u64 uuid);
bool drbd_peer_tagged_stale(struct drbd_peer_device *pd);
bool drbd_exposed_resume(struct drbd_peer_device *pd);
bool drbd_exposed_yield(struct drbd_peer_device *pd);
void drbd_learn_superseded_uuid(struct drbd_peer_device *pd);
bool drbd_data_worth_a_reconnect(struct drbd_device *dev);
void drbd_note_raised_rival(struct drbd_device *dev, int node, int primary);
bool drbd_rival_report_pending(struct drbd_device *dev);

/* handshake_84.c */
void drbd_84_rotate_uuid(struct drbd_device *dev, int node_id);
void drbd_84_rotate_uuids(struct drbd_connection *conn);
int drbd_handshake_commit_84(struct drbd_connection *conn);
int drbd_84_start_handshake(struct drbd_connection *conn);
void drbd_84_adopt_rates(struct drbd_peer_device *pd,
			 const struct drbd_wire_sync_param *param);
int drbd_84_got_state(struct drbd_peer_device *pd,
		      const struct drbd_wire_state *state);
void drbd_84_check_attach(struct drbd_connection *conn);
void drbd_84_request_resync(struct drbd_peer_device *pd);

/* Commands that start and pause resyncs */

int drbd_invalidate(struct drbd_cmd *cmd,
		    const struct drbd_invalidate_parms *parms);
int drbd_invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap);
void drbd_resync_differing_peers(struct drbd_device *dev);
int drbd_pause_sync(struct drbd_cmd *cmd, bool pause);
int drbd_start_verify(struct drbd_cmd *cmd,
		      const struct drbd_verify_parms *parms);

#endif
