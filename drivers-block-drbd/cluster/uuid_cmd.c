// SPDX-License-Identifier: GPL-2.0-only
/*
 * The new-current-uuid command
 *
 * Starts a new data generation. It can also skip the initial resync, if the
 * admin knows that the disks are identical or their contents don't matter, or
 * force one.
 */

#include <linux/random.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "cluster.h"

/*
 * Get the masks of the peers to tell. Returns false if one must be disconnected
 * first; only the @shortcut for new disks allows Established peers.
 */
static bool drbd_new_uuid_select_peers(struct drbd_device *dev, bool shortcut,
				       u64 *all, u64 *diskful)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	*all = 0;
	*diskful = 0;
	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		u64 node = drbd_node_mask(s->conn[c].node_id);

		if (sp->old.repl == DRBD_R_OFF)
			continue;
		if (!shortcut || sp->old.repl != DRBD_R_ESTABLISHED)
			return false;
		*all |= node;
		if (sp->old.disk >= DRBD_D_INCONSISTENT)
			*diskful |= node;
	}
	return true;
}

static void drbd_new_uuid_rotate(struct drbd_device *dev, const u64 *random,
				 bool clear_bitmap, u64 peers)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_peer_device *pd;
	struct drbd_uuid_env env;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	drbd_uuid_rotate_by_admin(&dev->uuids, &env, 0, random);
	drbd_uuid_set_exposed(&dev->uuids, dev->uuids.current_uuid,
			      st->s.old.role);
	dev->md_dirty = true;
	for (i = 0; clear_bitmap && i < DRBD_NODES; i++) {
		pd = drbd_device_peer(dev, i);
		if (!pd || !(peers & drbd_node_mask(i)))
			continue;
		/* The peer adopts the new UUID without confirming it. */
		drbd_uuid_replace_slot(&dev->uuids, i, 0, 0);
		pd->uuids.current_uuid = dev->uuids.current_uuid;
	}
}

static void drbd_new_uuid_set_up_to_date(struct drbd_device *dev, u64 peers)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	unsigned int c;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "new-current-uuid";
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0)
		st->s.dev[d].new.disk = DRBD_D_UP_TO_DATE;
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (peers & drbd_node_mask(st->s.conn[c].node_id))
			drbd_state_pd(&st->s, d, c)->new.disk =
				DRBD_D_UP_TO_DATE;
	}
	drbd_change_end(&chg);
}

static void drbd_new_uuid_send_to_peers(struct drbd_device *dev, u64 peers,
					u64 flags)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;

	drbd_for_each_connection(dev->res, conn) {
		if (!(peers & drbd_node_mask(conn->node_id)))
			continue;
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		drbd_send_uuids(pd, flags);
		if (flags & DRBD_UUID_FLAG_RESYNC) {
			drbd_send_current_state(pd);
			drbd_compare_now(pd, DRBD_COMPARE_AFTER_UNSTABLE);
		}
		drbd_peer_device_put(pd);
	}
}

/* The caller holds &drbd_resource.admin. Returns an &enum drbd_ret. */
int drbd_force_new_current_uuid(struct drbd_cmd *cmd,
				const struct drbd_new_uuid_parms *parms)
{
	const u64 random[2] = { get_random_u64(), get_random_u64() };
	struct drbd_device *dev = cmd->device;
	struct drbd_states *st = &dev->res->st;
	bool special = parms->clear_bitmap || parms->force_resync;
	bool shortcut;
	int rv = DRBD_NO_ERROR;
	u64 all, diskful;

	if (!drbd_get_ldev(dev))
		return DRBD_ERR_NO_DISK;
	if (!drbd_generation_lock(dev)) {
		drbd_put_ldev(dev);
		return DRBD_ERR_INTR;
	}
	spin_lock_irq(&st->lock);
	shortcut = special && drbd_uuid_equal(dev->uuids.current_uuid,
					      DRBD_UUID_JUST_CREATED);
	if (!drbd_new_uuid_select_peers(dev, shortcut, &all, &diskful))
		rv = DRBD_ERR_CONNECTED;
	else if (parms->force_resync && !shortcut)
		rv = DRBD_ERR_INVALID_REQUEST;
	else
		drbd_new_uuid_rotate(dev, random, parms->clear_bitmap, diskful);
	spin_unlock_irq(&st->lock);
	if (rv == DRBD_ERR_INVALID_REQUEST)
		drbd_cmd_text(cmd,
			      "force-resync needs new metadata, but volume %d has current UUID %016llX",
			      dev->volume, dev->uuids.current_uuid);
	if (rv == DRBD_NO_ERROR && parms->clear_bitmap &&
	    drbd_volume_clear_bitmap(dev)) {
		drbd_cmd_text(cmd, "Writing bitmap failed");
		drbd_fail_disk(dev);
		rv = DRBD_ERR_IO_MD_DISK;
	}
	if (rv == DRBD_NO_ERROR && drbd_md_sync(dev))
		rv = DRBD_ERR_IO_MD_DISK;
	mutex_unlock(&dev->generation);
	/* Only a disk without a history may be declared UpToDate this way. */
	if (rv != DRBD_NO_ERROR || !shortcut)
		goto out;
	if (parms->clear_bitmap) {
		drbd_new_uuid_send_to_peers(dev, all,
					    DRBD_UUID_FLAG_SKIP_INITIAL_SYNC);
		drbd_new_uuid_set_up_to_date(dev, diskful);
	} else {
		/*
		 * A diskless peer can be promoted as soon as it has our P_STATE,
		 * and must know by then which UUID it exposes. DRBD 9.3 only
		 * takes that from an UpToDate peer, so send it again afterwards.
		 */
		drbd_new_uuid_send_to_peers(dev, all & ~diskful, 0);
		drbd_new_uuid_set_up_to_date(dev, 0);
		drbd_new_uuid_send_to_peers(dev, diskful,
					    DRBD_UUID_FLAG_RESYNC);
		drbd_new_uuid_send_to_peers(dev, all & ~diskful, 0);
	}
	drbd_md_sync(dev);
out:
	drbd_put_ldev(dev);
	return rv;
}
