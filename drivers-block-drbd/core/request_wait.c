// SPDX-License-Identifier: GPL-2.0-only
/*
 * Diagnostics: what an application request is waiting for
 */

#include <linux/export.h>

#include "request_wait.h"

static void leg_waits(u16 leg, u64 node, struct drbd_request_wait *wait)
{
	if (leg & DRBD_LEG_QUEUED)
		wait->send |= node;
	else if (leg & DRBD_LEG_PENDING)
		wait->answer |= node;
	else if (leg & DRBD_LEG_EXPECT_BARRIER_ACK && !(leg & DRBD_LEG_DONE))
		wait->stable |= node;
}

void drbd_request_wait(const struct drbd_request *req, struct drbd_request_wait *wait)
{
	bool finished = req->state & DRBD_REQ_FINISHED;
	int node;

	*wait = (struct drbd_request_wait) {
		.disk = req->state & DRBD_REQ_LOCAL_PENDING,
		.resume = req->state & DRBD_REQ_HELD && !finished,
		.generation = req->state & DRBD_REQ_UNCONFIRMED && !finished,
	};
	for (node = 0; node < DRBD_NODES; node++)
		leg_waits(req->leg[node], drbd_node_mask(node), wait);
	if (wait->disk || wait->resume || wait->generation || wait->send || wait->answer ||
	    wait->stable)
		return;
	wait->older = finished;
	wait->begin = !finished;
}
EXPORT_SYMBOL_GPL(drbd_request_wait);
