// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: states, statistics and events
 */

#include "../meta/superblock_rules.h"
#include "drbd_v1.h"
#include "family.h"

/* log2 of the sectors per bitmap bit in 8.4 */
#define BIT_SECTORS_SHIFT	3

static const struct drbd_connection_state no_connection;
static const struct drbd_peer_device_state no_peer_device = {
	.repl = DRBD_R_OFF, .disk = DRBD_D_UNKNOWN,
};

void drbd_v1_view_dump(const struct drbd_dump_84 *dump,
		       struct drbd_v1_view *view)
{
	*view = (struct drbd_v1_view) {
		.resource = &dump->resource.state,
		.connection = &dump->connection.state,
		.device = dump->has_device ? &dump->device.state : NULL,
		.peer_device = dump->has_device ? &dump->peer_device.state : NULL,
		.ends = drbd_v1_addresses(&dump->connection.state),
	};
}

/* Fill @view for device @d of @snapshot; without a device if there is none. */
void drbd_v1_view_snapshot(const struct drbd_snapshot *snapshot, unsigned int d,
			   struct drbd_v1_view *view)
{
	bool peer = snapshot->n_connections;

	*view = (struct drbd_v1_view) {
		.resource = &snapshot->resource,
		.connection = peer ? snapshot->connections : &no_connection,
	};
	view->ends = drbd_v1_addresses(view->connection);
	if (d >= snapshot->n_devices)
		return;
	view->device = &snapshot->devices[d];
	view->peer_device = peer ? &snapshot->peer_devices[d] : &no_peer_device;
}

/* 8.4 has no Detaching. Failed has that number; later states are one lower. */
static enum drbd_disk_state drbd_v1_disk_state(u32 disk)
{
	return disk > DRBD_D_DETACHING ? disk - 1 : disk;
}

/* Roles, connection states and replication states have the same numbers. */
static union drbd_state drbd_v1_state(const struct drbd_v1_view *view)
{
	const struct drbd_peer_device_state *pd = view->peer_device;
	const struct drbd_resource_state *res = view->resource;
	union drbd_state s = {};

	s.role = res->role;
	s.susp = res->susp_user || res->susp_quorum;
	s.susp_nod = res->susp_no_data;
	s.susp_fen = res->susp_fencing;
	s.peer = view->connection->role;
	s.conn = view->connection->cstate;
	if (!view->device)
		return s;
	if (pd->repl > DRBD_R_OFF)
		s.conn = pd->repl;
	s.disk = drbd_v1_disk_state(view->device->disk);
	s.pdsk = drbd_v1_disk_state(drbd_peer_disk_84(pd->disk, pd->repl));
	s.aftr_isp = pd->resync_susp_dependency || pd->resync_susp_max_parallel;
	s.peer_isp = pd->resync_susp_peer;
	s.user_isp = pd->resync_susp_user;
	return s;
}

static int drbd_v1_put_context(struct sk_buff *skb,
			       const struct drbd_v1_view *view, bool volume,
			       bool addresses)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_NLA_CFG_CONTEXT);
	const struct drbd_path_addrs *ends = view->ends;

	if (!nest)
		return -EMSGSIZE;
	if (volume && view->device &&
	    nla_put_u32(skb, DRBD_A_DRBD_CFG_CONTEXT_CTX_VOLUME,
			view->device->volume))
		return -EMSGSIZE;
	if (nla_put_string(skb, DRBD_A_DRBD_CFG_CONTEXT_CTX_RESOURCE_NAME,
			   view->resource->name))
		return -EMSGSIZE;
	if (addresses && ends &&
	    (nla_put(skb, DRBD_A_DRBD_CFG_CONTEXT_CTX_MY_ADDR,
		     ends->local.len, &ends->local.sa) ||
	     nla_put(skb, DRBD_A_DRBD_CFG_CONTEXT_CTX_PEER_ADDR,
		     ends->remote.len, &ends->remote.sa)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static u32 drbd_v1_disk_flags(const struct drbd_v1_view *view)
{
	return drbd_sb_flags_to_v08(view->device->disk_flags,
				    view->peer_device->flags);
}

#define PUT_U32(attr, value) nla_put_u32(skb, DRBD_A_STATE_INFO_##attr, value)
#define PUT_U64(attr, value) \
	nla_put_u64_64bit(skb, DRBD_A_STATE_INFO_##attr, value, 0)
#define PUT_BITS(attr, sectors) \
	PUT_U64(attr, ((sectors) + BIT(BIT_SECTORS_SHIFT) - 1) >> BIT_SECTORS_SHIFT)

static int put_disk_info(struct sk_buff *skb, const struct drbd_v1_view *view)
{
	const struct drbd_peer_device_state *pd = view->peer_device;
	const struct drbd_device_state *dev = view->device;
	const u64 uuids[UI_SIZE] = {
		[UI_CURRENT] = dev->current_uuid,
		[UI_BITMAP] = pd->bitmap_uuid,
		[UI_HISTORY_START] = dev->history_uuids[0],
		[UI_HISTORY_END] = dev->history_uuids[1],
	};

	if (nla_put(skb, DRBD_A_STATE_INFO_UUIDS, sizeof(uuids), uuids) ||
	    PUT_U32(DISK_FLAGS, drbd_v1_disk_flags(view)) ||
	    PUT_BITS(BITS_TOTAL, dev->size) ||
	    PUT_BITS(BITS_OOS, pd->out_of_sync))
		return -EMSGSIZE;
	if (pd->repl >= DRBD_R_SYNC_SOURCE &&
	    pd->repl <= DRBD_R_PAUSED_SYNC_T &&
	    (PUT_BITS(BITS_RS_TOTAL, pd->rs_total) ||
	     PUT_BITS(BITS_RS_FAILED, pd->resync_failed)))
		return -EMSGSIZE;
	return 0;
}

/* state_info_to_skb() puts all attributes, but the tools test for presence. */
static int drbd_v1_put_state_info(struct sk_buff *skb,
				  const struct drbd_v1_view *view,
				  const struct drbd_v1_reason *reason)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_NLA_STATE_INFO);
	const struct drbd_peer_device_state *pd = view->peer_device;
	const struct drbd_device_state *dev = view->device;
	u32 state = drbd_v1_state(view).i;

	if (!nest || PUT_U32(SIB_REASON, reason->sib) ||
	    PUT_U32(CURRENT_STATE, state) ||
	    PUT_U64(ED_UUID, dev->exposed_data_uuid) ||
	    PUT_U64(CAPACITY, dev->size) ||
	    PUT_U64(SEND_CNT, pd->sent) || PUT_U64(RECV_CNT, pd->received) ||
	    PUT_U64(READ_CNT, dev->read) || PUT_U64(WRIT_CNT, dev->write) ||
	    PUT_U64(AL_WRIT_CNT, dev->al_writes) ||
	    PUT_U64(BM_WRIT_CNT, dev->bm_writes) ||
	    PUT_U32(AP_BIO_CNT, dev->upper_pending) ||
	    /* The tools only show the sum of these two. */
	    PUT_U32(AP_PENDING_CNT, pd->pending) || PUT_U32(RS_PENDING_CNT, 0))
		return -EMSGSIZE;
	if (dev->history_given && put_disk_info(skb, view))
		return -EMSGSIZE;
	if (reason->sib == SIB_STATE_CHANGE &&
	    (PUT_U32(PREV_STATE, reason->prev.i) || PUT_U32(NEW_STATE, state)))
		return -EMSGSIZE;
	if (reason->helper &&
	    nla_put_string(skb, DRBD_A_STATE_INFO_HELPER, reason->helper->name))
		return -EMSGSIZE;
	if (reason->sib == SIB_HELPER_POST &&
	    PUT_U32(HELPER_EXIT_CODE, reason->helper->status))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* The attributes of a reply to DRBD_ADM_GET_STATUS */
int drbd_v1_put_status(struct sk_buff *skb, struct drbd_dump_84 *dump,
		       bool admin)
{
	const struct drbd_v1_reason reason = { .sib = SIB_GET_STATUS_REPLY };
	struct drbd_v1_view view;

	drbd_v1_view_dump(dump, &view);
	if (drbd_v1_put_context(skb, &view, true, true) ||
	    (view.device && drbd_v1_put_res_opts(skb, &dump->resource.opts)) ||
	    (dump->device.has_disk && drbd_v1_put_disk_conf(skb, dump)) ||
	    (view.ends && drbd_v1_put_net_conf(skb, dump, admin)) ||
	    (view.device && drbd_v1_put_state_info(skb, &view, &reason)))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v1_put_resource(struct sk_buff *skb,
				const struct drbd_v1_view *view, bool with_info)
{
	union drbd_state s = drbd_v1_state(view);
	struct resource_info info = {
		.res_role = s.role,
		.res_susp = s.susp,
		.res_susp_nod = s.susp_nod,
		.res_susp_fen = s.susp_fen,
	};
	struct resource_statistics stats = {
		.res_stat_write_ordering = view->resource->write_ordering,
	};

	return (with_info ? resource_info_to_skb(skb, &info) : 0) ?:
	       resource_statistics_to_skb(skb, &stats);
}

static int drbd_v1_put_connection(struct sk_buff *skb,
				  const struct drbd_v1_view *view,
				  bool with_info)
{
	struct connection_info info = {
		.conn_connection_state = view->connection->cstate,
		.conn_role = view->connection->role,
	};
	struct connection_statistics stats = {
		.conn_congested = view->connection->congested,
	};

	return (with_info ? connection_info_to_skb(skb, &info) : 0) ?:
	       connection_statistics_to_skb(skb, &stats);
}

static int drbd_v1_put_device(struct sk_buff *skb,
			      const struct drbd_v1_view *view, bool with_info)
{
	const struct drbd_device_state *dev = view->device;
	struct device_info info = { .dev_disk_state = drbd_v1_disk_state(dev->disk) };
	struct device_statistics stats = {
		.dev_size = dev->size,
		.dev_read = dev->read,
		.dev_write = dev->write,
		.dev_al_writes = dev->al_writes,
		.dev_bm_writes = dev->bm_writes,
		.dev_upper_pending = dev->upper_pending,
		.dev_lower_pending = dev->lower_pending,
		.dev_upper_blocked = dev->upper_blocked,
		.dev_al_suspended = dev->al_suspended,
		.dev_exposed_data_uuid = dev->exposed_data_uuid,
		.dev_current_uuid = dev->current_uuid,
	};

	if (dev->history_given) {
		stats.dev_disk_flags = drbd_v1_disk_flags(view);
		stats.history_uuids_len = sizeof(stats.history_uuids);
		memcpy(stats.history_uuids, dev->history_uuids,
		       sizeof(stats.history_uuids));
	}
	return (with_info ? device_info_to_skb(skb, &info) : 0) ?:
	       device_statistics_to_skb(skb, &stats);
}

static int drbd_v1_put_peer_device(struct sk_buff *skb,
				   const struct drbd_v1_view *view,
				   bool with_info)
{
	const struct drbd_peer_device_state *pd = view->peer_device;
	union drbd_state s = drbd_v1_state(view);
	struct peer_device_info info = {
		.peer_repl_state = pd->repl,
		.peer_disk_state = s.pdsk,
		.peer_resync_susp_user = s.user_isp,
		.peer_resync_susp_peer = s.peer_isp,
		.peer_resync_susp_dependency = s.aftr_isp,
	};
	struct peer_device_statistics stats = {
		.peer_dev_received = pd->received,
		.peer_dev_sent = pd->sent,
		.peer_dev_pending = pd->pending,
		.peer_dev_unacked = pd->unacked,
		.peer_dev_out_of_sync = pd->out_of_sync,
		.peer_dev_resync_failed = pd->resync_failed,
		.peer_dev_bitmap_uuid = pd->bitmap_uuid,
		/* 8.4 knows only the flags below this one. */
		.peer_dev_flags = pd->flags & (DRBD_MDF_PEER_DEVICE_SEEN - 1),
	};

	return (with_info ? peer_device_info_to_skb(skb, &info) : 0) ?:
	       peer_device_statistics_to_skb(skb, &stats);
}

static const struct {
	u8 cmd;
	bool volume;
	bool addresses;
	int (*put)(struct sk_buff *skb, const struct drbd_v1_view *view,
		   bool with_info);
} objects[] = {
	[DRBD_EVENT_RESOURCE] = { DRBD_ADM_RESOURCE_STATE, false, false,
				  drbd_v1_put_resource },
	[DRBD_EVENT_DEVICE] = { DRBD_ADM_DEVICE_STATE, true, false,
				drbd_v1_put_device },
	[DRBD_EVENT_CONNECTION] = { DRBD_ADM_CONNECTION_STATE, false, true,
				    drbd_v1_put_connection },
	[DRBD_EVENT_PEER_DEVICE] = { DRBD_ADM_PEER_DEVICE_STATE, true, true,
				     drbd_v1_put_peer_device },
};

/* The context, the state if @info, and the statistics of an object */
int drbd_v1_put_object(struct sk_buff *skb, const struct drbd_v1_view *view,
		       enum drbd_event_object object, bool info)
{
	return drbd_v1_put_context(skb, view, objects[object].volume,
				   objects[object].addresses) ?:
	       objects[object].put(skb, view, info);
}

/*
 * A whole message as "drbdsetup events2" reads it; @type is a NOTIFY_* value.
 */
int drbd_v1_put_notification(struct sk_buff *skb,
			     const struct drbd_v1_view *view,
			     enum drbd_event_object object, u32 seq, u32 type)
{
	u32 minor = object == DRBD_EVENT_DEVICE ? view->device->minor :
						  DRBD_UNSET;
	struct drbd_notification_header nh = { .nh_type = type };
	bool info = (type & ~NOTIFY_FLAGS) != NOTIFY_DESTROY;
	struct drbd_genlmsghdr *header;
	int err;

	header = drbd_genl_put(skb, &drbd_v1_family, seq, objects[object].cmd,
			       minor);
	if (!header)
		return -EMSGSIZE;
	err = drbd_notification_header_to_skb(skb, &nh) ?:
	      drbd_v1_put_object(skb, view, object, info);
	return drbd_nl_end_msg(skb, header, err);
}

/*
 * Family drbd version 1: events
 *
 * There are two streams in the one multicast group, each with its own sequence
 * numbers: DRBD_ADM_EVENT with the state word of a minor ("drbdsetup events",
 * wait-connect, wait-sync), and notifications about objects ("drbdsetup
 * events2"). Version 1 announces less than drbd2, and listeners complain about
 * gaps, so it cannot use the sequence numbers of family.c.
 *
 * As in 8.4, the connection and its peer devices are announced as created when
 * it leaves StandAlone, and as destroyed when it returns there. The initial
 * state and change notifications include them regardless.
 */

/* Initial values as in 8.4. Protected by notify_mutex in family.c. */
static u32 event_seq = 2, notification_seq = 2;

static void drbd_v1_multicast(struct sk_buff *skb, int err)
{
	drbd_nl_multicast(&drbd_v1_family, skb, err);
}

static void drbd_v1_send_event(const struct drbd_v1_view *view,
			       const struct drbd_v1_reason *reason)
{
	struct sk_buff *skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);
	struct drbd_genlmsghdr *header;
	int err;

	event_seq++;
	if (!skb) {
		drbd_v1_multicast(NULL, -ENOMEM);
		return;
	}
	header = drbd_genl_put(skb, &drbd_v1_family, event_seq, DRBD_ADM_EVENT,
			       view->device->minor);
	err = !header || drbd_v1_put_context(skb, view, true, true) ||
	      drbd_v1_put_state_info(skb, view, reason);
	drbd_v1_multicast(skb, drbd_nl_end_msg(skb, header, err));
}

static void drbd_v1_send_notification(const struct drbd_v1_view *view,
				      enum drbd_event_object object, u32 type)
{
	struct sk_buff *skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);
	int err = -ENOMEM;

	notification_seq++;
	if (skb)
		err = drbd_v1_put_notification(skb, view, object,
					       notification_seq, type);
	drbd_v1_multicast(skb, err);
}

static void drbd_v1_send_helper(const struct drbd_v1_view *view,
				const struct drbd_event *event)
{
	const struct drbd_helper_event *helper = event->helper;
	const struct drbd_v1_reason reason = {
		.sib = event->action == DRBD_EVENT_CALL ? SIB_HELPER_PRE : SIB_HELPER_POST,
		.helper = helper,
	};
	struct drbd_notification_header nh = { .nh_type = event->action };
	struct drbd_helper_info info = { .helper_status = helper->status };
	struct drbd_genlmsghdr *header;
	struct sk_buff *skb;
	int err;

	if (view->device)
		drbd_v1_send_event(view, &reason);
	notification_seq++;
	skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);
	if (!skb) {
		drbd_v1_multicast(NULL, -ENOMEM);
		return;
	}
	strscpy(info.helper_name, helper->name);
	info.helper_name_len = strlen(info.helper_name);
	header = drbd_genl_put(skb, &drbd_v1_family, notification_seq,
			       DRBD_ADM_HELPER, helper->minor);
	err = !header || drbd_v1_put_context(skb, view, true, true) ||
	      drbd_notification_header_to_skb(skb, &nh) ||
	      drbd_helper_info_to_skb(skb, &info);
	drbd_v1_multicast(skb, drbd_nl_end_msg(skb, header, err));
}

/*
 * An event outside of a state change. Of the changes, 8.4 reports only the
 * progress of a resync or verify. The creation and destruction of a connection
 * are left to drbd_v1_notify_change().
 */
void drbd_v1_notify(const struct drbd_event *event)
{
	const struct drbd_v1_reason progress = { .sib = SIB_SYNC_PROGRESS };
	struct drbd_v1_view view;

	if (!event->dump_84)
		return;
	drbd_v1_view_dump(event->dump_84, &view);
	if (event->object == DRBD_EVENT_HELPER) {
		drbd_v1_send_helper(&view, event);
	} else if (event->action == DRBD_EVENT_CHANGE) {
		if (event->object == DRBD_EVENT_PEER_DEVICE && view.device &&
		    view.peer_device->rs_total)
			drbd_v1_send_event(&view, &progress);
	} else if (event->object == DRBD_EVENT_RESOURCE ||
		   (event->object == DRBD_EVENT_DEVICE && view.device) ||
		   (event->object == DRBD_EVENT_PEER_DEVICE && view.device && view.ends)) {
		drbd_v1_send_notification(&view, event->object, event->action);
	}
}

/* Related notifications; all but the last have NOTIFY_CONTINUES. */
struct notification_group {
	const struct drbd_path_addrs *ends;
	struct drbd_v1_view view;
	enum drbd_event_object object;
	u32 type;
	bool pending;
};

static void drbd_v1_group_flush(struct notification_group *group, u32 flags)
{
	if (group->pending)
		drbd_v1_send_notification(&group->view, group->object,
					  group->type | flags);
	group->pending = false;
}

static void drbd_v1_group_add(struct notification_group *group,
			      const struct drbd_snapshot *snapshot,
			      unsigned int d, enum drbd_event_object object,
			      u32 type)
{
	drbd_v1_group_flush(group, NOTIFY_CONTINUES);
	drbd_v1_view_snapshot(snapshot, d, &group->view);
	group->view.ends = group->ends;
	group->object = object;
	group->type = type;
	group->pending = true;
}

/* Whether version 1 can see a change of the object; @d selects the device. */
static bool drbd_v1_object_changed(const struct drbd_snapshot *old,
				   const struct drbd_snapshot *new,
				   unsigned int d,
				   enum drbd_event_object object)
{
	struct drbd_v1_view a, b;
	union drbd_state diff;

	drbd_v1_view_snapshot(old, d, &a);
	drbd_v1_view_snapshot(new, d, &b);
	diff.i = drbd_v1_state(&a).i ^ drbd_v1_state(&b).i;
	switch (object) {
	case DRBD_EVENT_RESOURCE:
		return diff.role || diff.susp || diff.susp_nod || diff.susp_fen;
	case DRBD_EVENT_CONNECTION:
		return diff.peer ||
		       a.connection->cstate != b.connection->cstate;
	case DRBD_EVENT_DEVICE:
		return diff.disk;
	default:
		return diff.pdsk || diff.aftr_isp || diff.peer_isp ||
		       diff.user_isp ||
		       a.peer_device->repl != b.peer_device->repl;
	}
}

static void drbd_v1_group_add_changes(struct notification_group *group,
				      const struct drbd_snapshot *old,
				      const struct drbd_snapshot *new,
				      enum drbd_event_object object,
				      unsigned int count)
{
	unsigned int d;

	for (d = 0; d < count; d++) {
		if (drbd_v1_object_changed(old, new, d, object))
			drbd_v1_group_add(group, new, d, object, NOTIFY_CHANGE);
	}
}

/* A state change, given as two snapshots of the resource */
void drbd_v1_notify_change(const struct drbd_snapshot *old,
			   const struct drbd_snapshot *new)
{
	struct drbd_v1_reason reason = { .sib = SIB_STATE_CHANGE };
	struct notification_group group = {};
	struct drbd_v1_view before, after;
	unsigned int d;

	if (!new->resource.is_84)
		return;
	drbd_v1_view_snapshot(old, 0, &before);
	drbd_v1_view_snapshot(new, 0, &after);
	group.ends = after.ends ?: before.ends;
	if (!before.ends && after.ends) {
		drbd_v1_group_add(&group, old, 0, DRBD_EVENT_CONNECTION,
				  NOTIFY_CREATE);
		for (d = 0; d < old->n_devices; d++)
			drbd_v1_group_add(&group, old, d,
					  DRBD_EVENT_PEER_DEVICE,
					  NOTIFY_CREATE);
		drbd_v1_group_flush(&group, 0);
	}
	drbd_v1_group_add_changes(&group, old, new, DRBD_EVENT_RESOURCE, 1);
	drbd_v1_group_add_changes(&group, old, new, DRBD_EVENT_CONNECTION, 1);
	drbd_v1_group_add_changes(&group, old, new, DRBD_EVENT_DEVICE,
				  new->n_devices);
	drbd_v1_group_add_changes(&group, old, new, DRBD_EVENT_PEER_DEVICE,
				  new->n_devices);
	drbd_v1_group_flush(&group, 0);
	if (before.ends && !after.ends) {
		for (d = 0; d < new->n_devices; d++)
			drbd_v1_group_add(&group, new, d,
					  DRBD_EVENT_PEER_DEVICE,
					  NOTIFY_DESTROY);
		drbd_v1_group_add(&group, new, 0, DRBD_EVENT_CONNECTION,
				  NOTIFY_DESTROY);
		drbd_v1_group_flush(&group, 0);
	}
	for (d = 0; d < new->n_devices; d++) {
		drbd_v1_view_snapshot(old, d, &before);
		drbd_v1_view_snapshot(new, d, &after);
		/* drbd_snapshot_fill() leaves a deleted device blank. */
		if (!after.device->resource[0])
			continue;
		reason.prev = drbd_v1_state(&before);
		if (reason.prev.i != drbd_v1_state(&after).i)
			drbd_v1_send_event(&after, &reason);
	}
}
