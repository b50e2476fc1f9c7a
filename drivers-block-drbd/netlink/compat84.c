// SPDX-License-Identifier: GPL-2.0-only
/*
 * 8.4 mode of a resource
 *
 * A resource in 8.4 mode has the limits of DRBD 8.4: two nodes, and no
 * automatic promotion. The mode is chosen when the resource is created.
 *
 * Neither the configuration nor the metadata nor the protocol of 8.4 has node
 * ids. The driver needs them as array indices, so the two nodes are 0 and 1.
 */

#include "../cluster/cluster.h"
#include "../state/connection.h"
#include "../state/device.h"
#include "commands.h"

bool drbd_node_id_valid(const struct drbd_res_opts *opts)
{
	if (drbd_opts_are_84(opts))
		return opts->node_id <= 1 || opts->node_id == DRBD_UNSET;
	return opts->node_id < DRBD_NODES;
}

/*
 * Resetting options to their defaults neither ends 8.4 mode nor enables
 * auto-promote in it. Asking for either by name is an error. @opts has @change
 * applied already.
 */
int drbd_compat84_change_opts(struct drbd_cmd *cmd, struct drbd_resource *res,
			      struct drbd_res_opts *opts,
			      const struct drbd_option_change *change)
{
	const struct drbd_option_change named = {
		.given = change->given, .values = change->values,
	};
	struct drbd_res_opts asked = res->opts;

	lockdep_assert_held(&res->conf);
	drbd_options_change(&drbd_res_options, &asked, &named);
	if (drbd_opts_are_84(&asked) != drbd_resource_is_84(res))
		return drbd_cmd_invalid(cmd, "8.4 mode can only be chosen for a new resource");
	if (!drbd_resource_is_84(res))
		return DRBD_NO_ERROR;
	if (asked.auto_promote)
		return drbd_cmd_invalid(cmd, "auto-promote: not available in 8.4 mode");
	opts->drbd8_compat_mode = true;
	opts->auto_promote = false;
	return DRBD_NO_ERROR;
}

/* Exchange the nodes 0 and 1 in a node mask. */
static u64 swap_mask_nodes(u64 nodes)
{
	return (nodes & ~3ULL) | (nodes & 1) << 1 | (nodes & 2) >> 1;
}

static void swap_device_nodes(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);

	dev->uuids.self = dev->res->node_id;
	swap(dev->uuids.slots[0], dev->uuids.slots[1]);
	swap(dev->partial[0], dev->partial[1]);
	if (d >= 0)
		swap(st->s.dev[d].slot_flags[0], st->s.dev[d].slot_flags[1]);
	dev->crash_owed = swap_mask_nodes(dev->crash_owed);
	dev->orphaned = swap_mask_nodes(dev->orphaned);
	dev->write_failed = swap_mask_nodes(dev->write_failed);
	dev->left_out = swap_mask_nodes(dev->left_out);
	dev->forgotten = swap_mask_nodes(dev->forgotten);
	dev->kept_primary = swap_mask_nodes(dev->kept_primary);
	dev->rivals = swap_mask_nodes(dev->rivals);
	dev->synced = swap_mask_nodes(dev->synced);
	dev->uncompared = swap_mask_nodes(dev->uncompared);
	dev->settled = swap_mask_nodes(dev->settled);
}

/* Exchange the ids 0 and 1, unless DRBD 9 metadata has recorded the own id. */
static bool swap_node_ids(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned long i;

	guard(mutex)(&res->conf);
	guard(mutex)(&res->cluster.mutex);
	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, i, dev) {
		if (dev->backing && !dev->sb.v08)
			return false;
	}
	res->node_id = !res->node_id;
	res->opts.node_id = res->node_id;
	res->cluster.tp.me = res->node_id;
	s->node_id = res->node_id;
	s->old.members = drbd_node_mask(res->node_id);
	s->new.members = s->old.members;
	s->reached = 0;
	xa_for_each(&res->devices, i, dev)
		swap_device_nodes(dev);
	return true;
}

/*
 * Given a configuration without node ids, drbd-utils 9 create the resource
 * without one, and derive that of the peer from the addresses. This node takes
 * the other id.
 */
int drbd_compat84_new_peer(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	lockdep_assert_held(&res->admin);
	if (!drbd_resource_is_84(res))
		return DRBD_NO_ERROR;
	if (!xa_empty(&res->connections))
		drbd_cmd_text(cmd, "drbd8 compat mode allows one peer at max");
	else if (cmd->peer_node_id > 1)
		drbd_cmd_text(cmd, "peer node id %u: 8.4 mode has only 0 and 1",
			      cmd->peer_node_id);
	else if (cmd->peer_node_id == res->node_id && !swap_node_ids(res))
		drbd_cmd_text(cmd,
			      "peer node id %u is this node's id in the metadata",
			      cmd->peer_node_id);
	else
		return DRBD_NO_ERROR;
	return DRBD_ERR_INVALID_REQUEST;
}

/*
 * In 8.4, fencing is a disk option, and the strictest policy of all attached
 * disks applies. The device need not have its disk yet.
 */
int drbd_compat84_set_fencing(struct drbd_cmd *cmd, u32 policy)
{
	size_t offset = offsetof(struct drbd_net_conf, fencing_policy);
	const struct drbd_option *option =
		drbd_option_by_offset(&drbd_net_options, offset);
	struct drbd_resource *res = cmd->device->res;
	struct drbd_net_conf conf = { .fencing_policy = policy };
	const struct drbd_option_change change = {
		.given = BIT_ULL(option - drbd_net_options.options),
		.values = &conf,
	};
	struct drbd_device *dev;
	int rv;

	lockdep_assert_held(&res->admin);
	drbd_for_each_device(res, dev) {
		if (dev != cmd->device && READ_ONCE(dev->backing))
			conf.fencing_policy = max(conf.fencing_policy,
						  dev->fencing_84);
	}
	if (conf.fencing_policy != cmd->connection->conf.fencing_policy) {
		rv = drbd_net_options_set(cmd, &change);
		if (rv != DRBD_NO_ERROR)
			return rv;
	}
	WRITE_ONCE(cmd->device->fencing_84, policy);
	return DRBD_NO_ERROR;
}

static void drbd_compat84_dump_volume(struct drbd_device *dev,
				      struct drbd_connection *conn,
				      struct drbd_dump_84 *dump)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	struct drbd_peer_device *pd;

	if (d < 0)
		return;
	dump->has_device = true;
	drbd_fill_device_state(dev, s, d, DRBD_OLD, &dump->device.state);
	dump->device.has_disk = s->dev[d].old.disk >= DRBD_D_FAILED;
	dump->device.disk_conf = dev->disk_conf;
	dump->fencing = READ_ONCE(dev->fencing_84);
	pd = conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;
	if (pd) {
		drbd_fill_peer_device_state(pd, s, d, 0, DRBD_OLD,
					    &dump->peer_device.state);
		dump->peer_device.conf = pd->conf;
	} else {
		dump->peer_device.state.repl = DRBD_R_OFF;
		dump->peer_device.state.disk = DRBD_D_UNKNOWN;
	}
}

/* Like drbd_compat84_dump(), with the state lock held. */
bool __drbd_compat84_dump(struct drbd_resource *res, s32 after,
			  struct drbd_dump_84 *dump)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_connection *conn = NULL;
	unsigned long volume = after + 1;
	struct drbd_device *dev;

	if (!drbd_resource_is_84(res))
		return false;
	memset(dump, 0, sizeof(*dump));
	guard(rcu)();
	drbd_fill_resource_state(res, s, DRBD_OLD, &dump->resource.state);
	if (READ_ONCE(res->unlinked))
		return false;
	dump->resource.opts = res->opts;
	dump->unplug_watermark = READ_ONCE(res->unplug_watermark);
	if (s->nconn)
		conn = xa_load(&res->connections, s->conn[0].node_id);
	if (conn) {
		drbd_fill_connection_state(conn, s, 0, DRBD_OLD,
					   &dump->connection.state);
		dump->connection.conf = conn->conf;
	}
	dev = xa_find(&res->devices, &volume, ULONG_MAX, XA_PRESENT);
	if (dev)
		drbd_compat84_dump_volume(dev, conn, dump);
	return true;
}

/*
 * Describe the first volume above @after as 8.4 sees it, including the shared
 * secret. Returns false if @res is not in 8.4 mode, or has been deleted; in the
 * latter case @dump still has its name and state.
 */
bool drbd_compat84_dump(struct drbd_resource *res, s32 after,
			struct drbd_dump_84 *dump)
{
	guard(spinlock_irq)(&res->st.lock);
	return __drbd_compat84_dump(res, after, dump);
}
