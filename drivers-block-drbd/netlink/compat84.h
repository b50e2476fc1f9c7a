/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * 8.4 mode of a resource
 */
#ifndef DRBD_COMPAT84_H
#define DRBD_COMPAT84_H

#include "../state/resource.h"
#include "command.h"

bool drbd_node_id_valid(const struct drbd_res_opts *opts);
int drbd_compat84_change_opts(struct drbd_cmd *cmd, struct drbd_resource *res,
			      struct drbd_res_opts *opts,
			      const struct drbd_option_change *change);
int drbd_compat84_new_peer(struct drbd_cmd *cmd, struct drbd_resource *res);
int drbd_compat84_set_fencing(struct drbd_cmd *cmd, u32 policy);
bool drbd_compat84_dump(struct drbd_resource *res, s32 after,
			struct drbd_dump_84 *dump);

#endif
