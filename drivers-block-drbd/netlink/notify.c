// SPDX-License-Identifier: GPL-2.0-only
/*
 * Event delivery for all dialects
 *
 * Listeners mirror the state from events and must notice when they miss one, so
 * all events share one sequence counter. A number is used up even if the
 * message cannot be built or has no listeners.
 *
 * The events of one change form a group, in which all messages but the last
 * have a flag set. One mutex covers numbering and sending a group, so groups
 * never interleave.
 */

#include <linux/bug.h>
#include <linux/mutex.h>
#include <linux/sched/mm.h>
#include <net/genetlink.h>

#include "netlink.h"

/* Held while sending events; protects the variables below. */
static DEFINE_MUTEX(notify_mutex);
static unsigned int listening;
static u32 sequence = 2;

/* Select the DRBD_NL_* dialects in which events are sent. */
void drbd_nl_events_to(unsigned int dialects)
{
	mutex_lock(&notify_mutex);
	listening = dialects;
	mutex_unlock(&notify_mutex);
}

static void send_event(const struct drbd_nl_dialect *dialect, const struct drbd_event *event,
		       bool more)
{
	struct sk_buff *skb = nlmsg_new(NLMSG_GOODSIZE, GFP_NOIO);

	if (!skb)
		return;
	if (dialect->put_event(skb, event, sequence, more)) {
		nlmsg_free(skb);
		return;
	}
	/* Having no listeners is not an error. */
	genlmsg_multicast_allns(dialect->family, skb, 0, 0);
}

static void notify_one(const struct drbd_event *event, bool more)
{
	const struct drbd_nl_dialect *const *dialect;

	lockdep_assert_held(&notify_mutex);

	sequence++;
	for (dialect = drbd_nl_dialects; *dialect; dialect++)
		if (listening & (*dialect)->bit && (*dialect)->put_event)
			send_event(*dialect, event, more);
}

void drbd_nl_notify(const struct drbd_event *events, unsigned int count)
{
	const struct drbd_nl_dialect *const *dialect;
	unsigned int i, noio = memalloc_noio_save();

	mutex_lock(&notify_mutex);
	for (i = 0; i < count; i++) {
		notify_one(&events[i], i + 1 < count);
		for (dialect = drbd_nl_dialects; *dialect; dialect++)
			if (listening & (*dialect)->bit && (*dialect)->notify)
				(*dialect)->notify(&events[i]);
	}
	mutex_unlock(&notify_mutex);
	memalloc_noio_restore(noio);
}
EXPORT_SYMBOL_GPL(drbd_nl_notify);

static bool resource_differs(const struct drbd_resource_state *a,
			     const struct drbd_resource_state *b)
{
	return a->role != b->role || a->susp_user != b->susp_user ||
	       a->susp_no_data != b->susp_no_data || a->susp_fencing != b->susp_fencing ||
	       a->susp_quorum != b->susp_quorum || a->fail_io != b->fail_io;
}

static bool connection_differs(const struct drbd_connection_state *a,
			       const struct drbd_connection_state *b)
{
	return a->cstate != b->cstate || a->role != b->role;
}

static bool device_differs(const struct drbd_device_state *a, const struct drbd_device_state *b)
{
	return a->disk != b->disk || a->has_quorum != b->has_quorum;
}

static bool peer_device_differs(const struct drbd_peer_device_state *a,
				const struct drbd_peer_device_state *b)
{
	return a->disk != b->disk || a->repl != b->repl ||
	       a->resync_susp_user != b->resync_susp_user ||
	       a->resync_susp_peer != b->resync_susp_peer ||
	       a->resync_susp_dependency != b->resync_susp_dependency ||
	       a->resync_susp_max_parallel != b->resync_susp_max_parallel;
}

/* Does the object's state differ between the two events? */
static bool differs(const struct drbd_event *a, const struct drbd_event *b)
{
	switch (a->object) {
	case DRBD_EVENT_RESOURCE:
		return resource_differs(a->resource, b->resource);
	case DRBD_EVENT_CONNECTION:
		return connection_differs(a->connection, b->connection);
	case DRBD_EVENT_DEVICE:
		return device_differs(a->device, b->device);
	case DRBD_EVENT_PEER_DEVICE:
		return peer_device_differs(a->peer_device, b->peer_device);
	default:
		return false;
	}
}

/* Map an index that skips paths, which have their own events, to a real one. */
static unsigned int without_paths(const struct drbd_snapshot *snapshot, unsigned int index)
{
	unsigned int paths = drbd_nl_snapshot_events(snapshot) - 1 - snapshot->n_connections -
		snapshot->n_devices - snapshot->n_connections * snapshot->n_devices;

	return index <= snapshot->n_connections ? index : index + paths;
}

void drbd_nl_notify_change(const struct drbd_snapshot *old, const struct drbd_snapshot *new)
{
	unsigned int count = 1 + new->n_connections + new->n_devices +
		new->n_connections * new->n_devices;
	const struct drbd_nl_dialect *const *dialect;
	struct drbd_event before, after, last = { };
	unsigned int i, noio = memalloc_noio_save();
	struct drbd_path_event path;
	bool any = false;

	if (WARN_ON_ONCE(old->n_connections != new->n_connections ||
			 old->n_devices != new->n_devices))
		goto out;
	mutex_lock(&notify_mutex);
	for (i = 0; i < count; i++) {
		drbd_nl_snapshot_event(old, without_paths(old, i), &before, &path);
		drbd_nl_snapshot_event(new, without_paths(new, i), &after, &path);
		if (!differs(&before, &after))
			continue;
		if (any)
			notify_one(&last, true);
		last = after;
		last.action = DRBD_EVENT_CHANGE;
		any = true;
	}
	if (any)
		notify_one(&last, false);
	for (dialect = drbd_nl_dialects; *dialect; dialect++)
		if (listening & (*dialect)->bit && (*dialect)->notify_change)
			(*dialect)->notify_change(old, new);
	mutex_unlock(&notify_mutex);
out:
	memalloc_noio_restore(noio);
}
EXPORT_SYMBOL_GPL(drbd_nl_notify_change);
