// SPDX-License-Identifier: GPL-2.0-only
/*
 * Tracepoints
 */

#include <linux/major.h>

#include "../core/state_predicates.h"
#include "../engine/request.h"

#define CREATE_TRACE_POINTS
#include "trace.h"

static bool resource_changes(const struct drbd_state *s)
{
	return s->old.role != s->new.role || s->old.members != s->new.members ||
	       drbd_state_suspended(s, DRBD_OLD) != drbd_state_suspended(s, DRBD_NEW);
}

static bool connection_changes(const struct drbd_state_conn *conn)
{
	return conn->old.cstate != conn->new.cstate || conn->old.peer_role != conn->new.peer_role;
}

static bool device_changes(const struct drbd_state_dev *dev)
{
	return dev->old.disk != dev->new.disk || dev->old.have_quorum != dev->new.have_quorum;
}

static bool peer_device_changes(const struct drbd_state_pd *pd)
{
	return pd->old.repl != pd->new.repl || pd->old.disk != pd->new.disk;
}

/* Trace the change that is about to be published, under the state lock. */
void drbd_trace_change(struct drbd_states *st)
{
	const struct drbd_resource *res = drbd_states_resource(st);
	const struct drbd_state *s = &st->s;
	unsigned int c, d;

	if (trace_drbd_resource_change_enabled() && resource_changes(s))
		trace_drbd_resource_change(res, s);
	for (c = 0; trace_drbd_connection_change_enabled() && c < s->nconn; c++) {
		if (connection_changes(&s->conn[c]))
			trace_drbd_connection_change(res, &s->conn[c]);
	}
	for (d = 0; trace_drbd_device_change_enabled() && d < s->ndev; d++) {
		if (device_changes(&s->dev[d]))
			trace_drbd_device_change(res, &s->dev[d]);
	}
	for (d = 0; trace_drbd_peer_device_change_enabled() && d < s->ndev; d++) {
		for (c = 0; c < s->nconn; c++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			if (peer_device_changes(pd))
				trace_drbd_peer_device_change(res, s->dev[d].volume,
							      s->conn[c].node_id, pd);
		}
	}
}
