/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Reference counts of a request, derived from its state bits (internal)
 */
#ifndef DRBD_CORE_REQUEST_REFS_H
#define DRBD_CORE_REQUEST_REFS_H

#include "request.h"

/* Shorthands for the state transitions */
#define LEG_P	DRBD_LEG_PENDING
#define LEG_O	DRBD_LEG_OUT_OF_SYNC
#define LEG_Q	DRBD_LEG_QUEUED
#define LEG_R	DRBD_LEG_READY
#define LEG_S	DRBD_LEG_SENT
#define LEG_D	DRBD_LEG_DONE
#define LEG_K	DRBD_LEG_OK
#define LEG_I	DRBD_LEG_IN_SYNC
#define LEG_B	DRBD_LEG_EXPECT_RECV_ACK
#define LEG_C	DRBD_LEG_EXPECT_WRITE_ACK
#define LEG_X	DRBD_LEG_EXPECT_BARRIER_ACK

/**
 * struct drbd_request_change - the result of an event, to be applied
 * @state: new request state
 * @leg: new state towards the peer
 * @fx: effects that do not follow from the changed bits
 */
struct drbd_request_change {
	u32 state;
	u16 leg;
	u32 fx;
};

static inline bool drbd_request_writes(u32 state)
{
	return state & DRBD_REQ_WRITE;
}

/* Does the leg send or request data? P_OUT_OF_SYNC and empty flushes don't. */
static inline bool drbd_request_leg_carries(u32 state, u16 leg)
{
	return drbd_request_writes(state) ? leg & LEG_X : leg & DRBD_LEG_NET;
}

static inline bool drbd_request_leg_unconfirmed(u16 leg)
{
	return (leg & (LEG_X | LEG_D)) == LEG_X;
}

void drbd_request_count(struct drbd_request *req);
u32 drbd_request_apply(struct drbd_request *req, int node,
		       const struct drbd_request_change *to);

#endif
