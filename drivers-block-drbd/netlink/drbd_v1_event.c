// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: events
 *
 * There are two streams in the one multicast group, each with its own sequence
 * numbers: DRBD_ADM_EVENT with the state word of a minor ("drbdsetup events",
 * wait-connect, wait-sync), and notifications about objects ("drbdsetup
 * events2"). Version 1 announces less than the other dialects, and listeners
 * complain about gaps, so it cannot use their numbers.
 *
 * To listeners, the connection and its peer devices exist while it is not
 * StandAlone.
 */

#include "drbd_v1.h"

/* Protected by the mutex that the callers hold while they send events */
static u32 event_seq = 2, notification_seq = 2;

static void multicast(struct sk_buff *skb, int err)
{
	if (err)
		nlmsg_free(skb);
	else
		genlmsg_multicast_allns(&drbd_v1_family, skb, 0, DRBD_NLGRP_EVENTS);
}

static void send_event(const struct drbd_v1_view *view,
		       const struct drbd_v1_reason *reason)
{
	struct sk_buff *skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);
	struct drbd_genlmsghdr *header;
	int err;

	event_seq++;
	if (!skb)
		return;
	header = drbd_v1_put_header(skb, 0, event_seq, 0, DRBD_ADM_EVENT,
				    view->device->minor);
	err = !header || drbd_v1_put_context(skb, view, true, true) ||
	      drbd_v1_put_state_info(skb, view, reason);
	if (!err)
		genlmsg_end(skb, header);
	multicast(skb, err);
}

static void send_notification(const struct drbd_v1_view *view,
			      enum drbd_event_object object, u32 type)
{
	struct sk_buff *skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);

	notification_seq++;
	if (skb)
		multicast(skb, drbd_v1_put_notification(skb, view, object,
							notification_seq, type));
}

static void send_helper(const struct drbd_v1_view *view,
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
		send_event(view, &reason);
	notification_seq++;
	skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_NOIO);
	if (!skb)
		return;
	strscpy(info.helper_name, helper->name);
	info.helper_name_len = strlen(info.helper_name);
	header = drbd_v1_put_header(skb, 0, notification_seq, 0, DRBD_ADM_HELPER,
				    helper->minor);
	err = !header || drbd_v1_put_context(skb, view, true, true) ||
	      drbd_notification_header_to_skb(skb, &nh) ||
	      drbd_helper_info_to_skb(skb, &info);
	if (!err)
		genlmsg_end(skb, header);
	multicast(skb, err);
}

/* An event outside of a state change */
void drbd_v1_notify(const struct drbd_event *event)
{
	const struct drbd_v1_reason progress = { .sib = SIB_SYNC_PROGRESS };
	struct drbd_v1_view view;

	if (!event->dump_84)
		return;
	drbd_v1_view_dump(event->dump_84, &view);
	if (event->object == DRBD_EVENT_HELPER) {
		send_helper(&view, event);
	} else if (event->action == DRBD_EVENT_CHANGE) {
		if (event->object == DRBD_EVENT_PEER_DEVICE && view.device &&
		    view.peer_device->rs_total)
			send_event(&view, &progress);
	} else if (event->object == DRBD_EVENT_RESOURCE ||
		   (event->object == DRBD_EVENT_DEVICE && view.device) ||
		   (event->object == DRBD_EVENT_PEER_DEVICE && view.device && view.ends)) {
		send_notification(&view, event->object, event->action);
	}
}

/* Notifications that belong together; all but the last have NOTIFY_CONTINUES. */
struct notification_group {
	const struct drbd_path_ends *ends;
	struct drbd_v1_view view;
	enum drbd_event_object object;
	u32 type;
	bool pending;
};

static void group_flush(struct notification_group *group, u32 flags)
{
	if (group->pending)
		send_notification(&group->view, group->object, group->type | flags);
	group->pending = false;
}

static void group_add(struct notification_group *group,
		      const struct drbd_snapshot *snapshot, unsigned int d,
		      enum drbd_event_object object, u32 type)
{
	group_flush(group, NOTIFY_CONTINUES);
	drbd_v1_view_snapshot(snapshot, d, &group->view);
	group->view.ends = group->ends;
	group->object = object;
	group->type = type;
	group->pending = true;
}

/* Whether version 1 can see a change of the object; @d selects the device. */
static bool changed(const struct drbd_snapshot *old, const struct drbd_snapshot *new,
		    unsigned int d, enum drbd_event_object object)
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
		return diff.peer || a.connection->cstate != b.connection->cstate;
	case DRBD_EVENT_DEVICE:
		return diff.disk;
	default:
		return diff.pdsk || diff.aftr_isp || diff.peer_isp || diff.user_isp ||
		       a.peer_device->repl != b.peer_device->repl;
	}
}

static void group_add_changes(struct notification_group *group,
			      const struct drbd_snapshot *old,
			      const struct drbd_snapshot *new,
			      enum drbd_event_object object, unsigned int count)
{
	unsigned int d;

	for (d = 0; d < count; d++) {
		if (changed(old, new, d, object))
			group_add(group, new, d, object, NOTIFY_CHANGE);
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
		group_add(&group, old, 0, DRBD_EVENT_CONNECTION, NOTIFY_CREATE);
		for (d = 0; d < old->n_devices; d++)
			group_add(&group, old, d, DRBD_EVENT_PEER_DEVICE, NOTIFY_CREATE);
		group_flush(&group, 0);
	}
	group_add_changes(&group, old, new, DRBD_EVENT_RESOURCE, 1);
	group_add_changes(&group, old, new, DRBD_EVENT_CONNECTION, 1);
	group_add_changes(&group, old, new, DRBD_EVENT_DEVICE, new->n_devices);
	group_add_changes(&group, old, new, DRBD_EVENT_PEER_DEVICE, new->n_devices);
	group_flush(&group, 0);
	if (before.ends && !after.ends) {
		for (d = 0; d < new->n_devices; d++)
			group_add(&group, new, d, DRBD_EVENT_PEER_DEVICE, NOTIFY_DESTROY);
		group_add(&group, new, 0, DRBD_EVENT_CONNECTION, NOTIFY_DESTROY);
		group_flush(&group, 0);
	}
	for (d = 0; d < new->n_devices; d++) {
		drbd_v1_view_snapshot(old, d, &before);
		drbd_v1_view_snapshot(new, d, &after);
		reason.prev = drbd_v1_state(&before);
		if (reason.prev.i != drbd_v1_state(&after).i)
			send_event(&after, &reason);
	}
}
