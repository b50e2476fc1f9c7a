/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Family drbd version 1: the dialect of the DRBD 8.4 tools
 */
#ifndef DRBD_V1_H
#define DRBD_V1_H

#include "../drbd_nl_gen.h"
#include "../proto/names.h"
#include "drbd_header.h"
#include "message.h"

/* The part of a nest that belongs to one &struct drbd_option_set */
extern const struct drbd_nl_nest drbd_v1_res_opts;
extern const struct drbd_nl_nest drbd_v1_disk_conf;
extern const struct drbd_nl_nest drbd_v1_resync_conf;
extern const struct drbd_nl_nest drbd_v1_fencing_conf;
extern const struct drbd_nl_nest drbd_v1_net_conf;

/**
 * enum drbd_v1_read - what happens to options that a request omits
 * @DRBD_V1_CHANGE: they stay as they are
 * @DRBD_V1_RESET: they get their defaults
 * @DRBD_V1_CREATE: likewise, but a required one is an error
 */
enum drbd_v1_read {
	DRBD_V1_CHANGE,
	DRBD_V1_RESET,
	DRBD_V1_CREATE,
};

int drbd_v1_read_options(struct drbd_nl_request *req, struct nlattr **attrs,
			 const struct drbd_nl_nest *nest,
			 enum drbd_v1_read how);
int drbd_v1_read_parms(struct drbd_nl_request *req, struct nlattr **attrs);
int drbd_v1_put_res_opts(struct sk_buff *skb, const struct drbd_res_opts *opts);
int drbd_v1_put_disk_conf(struct sk_buff *skb, const struct drbd_dump_84 *dump);
int drbd_v1_put_net_conf(struct sk_buff *skb, struct drbd_dump_84 *dump,
			 bool admin);

/**
 * struct drbd_v1_request - a request of version 1
 * @req: the common request, reused for each admin command of a sequence
 * @attrs: the nests of the message
 * @ends: the addresses in its context; of length 0 if not given
 * @change: DRBD_V1_RESET with DRBD_GENL_F_SET_DEFAULTS, else DRBD_V1_CHANGE
 * @exclusive: NLM_F_EXCL
 * @dump: state and options as of the last drbd_v1_find_objects()
 */
struct drbd_v1_request {
	struct drbd_nl_request *req;
	struct nlattr *attrs[DRBD_NLA_MAX + 1];
	struct drbd_path_addrs ends;
	enum drbd_v1_read change;
	bool exclusive;
	struct drbd_dump_84 dump;
};

int drbd_v1_resolve(struct drbd_v1_request *v1, enum drbd_nl_need need);
int drbd_v1_run(struct drbd_v1_request *v1, enum drbd_nl_op op);

/*
 * Returns NULL for a StandAlone connection. 8.4 forgets the addresses in that
 * state, and "drbdadm adjust" only reconnects if it finds them missing.
 */
static inline const struct drbd_path_addrs *
drbd_v1_addresses(const struct drbd_connection_state *conn)
{
	if (conn->cstate == DRBD_C_STANDALONE || !conn->n_paths)
		return NULL;
	return &conn->paths[0].ends;
}

/*
 * The objects that a message describes. Without a volume, @device and
 * @peer_device are NULL. @ends is the result of drbd_v1_addresses().
 */
struct drbd_v1_view {
	const struct drbd_resource_state *resource;
	const struct drbd_connection_state *connection;
	const struct drbd_device_state *device;
	const struct drbd_peer_device_state *peer_device;
	const struct drbd_path_addrs *ends;
};

/* Why DRBD_NLA_STATE_INFO is sent */
struct drbd_v1_reason {
	u32 sib;	/* enum drbd_state_info_bcast_reason */
	union drbd_state prev;	/* for SIB_STATE_CHANGE */
	const struct drbd_helper_event *helper;	/* for SIB_HELPER_* */
};

extern struct genl_family drbd_v1_family;

void drbd_v1_view_dump(const struct drbd_dump_84 *dump,
		       struct drbd_v1_view *view);
void drbd_v1_view_snapshot(const struct drbd_snapshot *snapshot, unsigned int d,
			   struct drbd_v1_view *view);
int drbd_v1_put_status(struct sk_buff *skb, struct drbd_dump_84 *dump,
		       bool admin);
int drbd_v1_put_object(struct sk_buff *skb, const struct drbd_v1_view *view,
		       enum drbd_event_object object, bool info);
int drbd_v1_put_notification(struct sk_buff *skb,
			     const struct drbd_v1_view *view,
			     enum drbd_event_object object, u32 seq, u32 type);

void drbd_v1_notify(const struct drbd_event *event);
void drbd_v1_notify_change(const struct drbd_snapshot *old,
			   const struct drbd_snapshot *new);

#endif
