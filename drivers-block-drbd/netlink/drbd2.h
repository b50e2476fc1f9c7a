/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The family "drbd2": internal definitions
 */
#ifndef DRBD_DRBD2_H
#define DRBD_DRBD2_H

#include "drbd2-gen.h"
#include "message.h"

/* Command parameters; .attr is a top-level attribute */
extern const struct drbd_nl_nest drbd2_resource_opts_nest;
extern const struct drbd_nl_nest drbd2_disk_conf_nest;
extern const struct drbd_nl_nest drbd2_net_conf_nest;
extern const struct drbd_nl_nest drbd2_device_conf_nest;
extern const struct drbd_nl_nest drbd2_peer_device_conf_nest;
extern const struct drbd_nl_nest drbd2_set_role_nest;
extern const struct drbd_nl_nest drbd2_resize_nest;
extern const struct drbd_nl_nest drbd2_start_ov_nest;
extern const struct drbd_nl_nest drbd2_new_uuid_nest;
extern const struct drbd_nl_nest drbd2_disconnect_nest;
extern const struct drbd_nl_nest drbd2_detach_nest;
extern const struct drbd_nl_nest drbd2_invalidate_nest;
extern const struct drbd_nl_nest drbd2_connect_nest;
extern const struct drbd_nl_nest drbd2_rename_nest;
extern const struct drbd_nl_nest drbd2_invalidate_peer_nest;
extern const struct drbd_nl_nest drbd2_suspend_io_nest;
extern const struct drbd_nl_nest drbd2_attach_nest;

/* Object state and statistics; .attr is an attribute of the object's nest */
extern const struct drbd_nl_nest drbd2_resource_info_nest;
extern const struct drbd_nl_nest drbd2_device_info_nest;
extern const struct drbd_nl_nest drbd2_connection_info_nest;
extern const struct drbd_nl_nest drbd2_peer_device_info_nest;
extern const struct drbd_nl_nest drbd2_path_info_nest;
extern const struct drbd_nl_nest drbd2_resource_statistics_nest;
extern const struct drbd_nl_nest drbd2_device_statistics_nest;
extern const struct drbd_nl_nest drbd2_connection_statistics_nest;
extern const struct drbd_nl_nest drbd2_peer_device_statistics_nest;

#endif
