// SPDX-License-Identifier: GPL-2.0-only
/*
 * Changing connection options
 *
 * Some options must match on both sides at connect time. If one of them is
 * changed later, the peer adopts it from P_PROTOCOL_UPDATE. That packet also
 * marks the point in the data stream at which the payload digest changes, so it
 * goes through the sender.
 */

#include <linux/slab.h>

#include "../core/state_predicates.h"
#include "../core/wire_compat.h"
#include "../core/wire_table.h"
#include "algs.h"
#include "commands.h"
#include "digest.h"
#include "net_options.h"
#include "packets.h"
#include "receiver.h"
#include "volume.h"

/* A queued P_PROTOCOL_UPDATE, and the digest for all data that follows it. */
struct update {
	struct drbd_job job;
	struct crypto_shash *tfm;
	union drbd_wire_body body;
	char alg[DRBD_ALG_SIZE];
};

static int send_update(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct update *update = container_of(job, struct update, job);
	int rv = 0;

	if (!cancel) {
		rv = drbd_send_packet(conn, DRBD_P_PROTOCOL_UPDATE, DRBD_NO_VOLUME, &update->body,
				      update->alg, strlen(update->alg) + 1);
		swap(conn->out.integrity, update->tfm);
	}
	crypto_free_shash(update->tfm);
	kfree(update);
	return rv;
}

static struct update *make_update(const struct drbd_net_conf *conf)
{
	struct update *update = kzalloc_obj(*update, GFP_NOIO);

	if (!update)
		return NULL;
	update->job.run = send_update;
	update->body.protocol = (struct drbd_wire_protocol) {
		.protocol = conf->wire_protocol,
		.after_sb_0p = conf->after_sb_0p,
		.after_sb_1p = conf->after_sb_1p,
		.after_sb_2p = conf->after_sb_2p,
		.two_primaries = conf->two_primaries,
	};
	strscpy(update->alg, conf->integrity_alg);
	if (!update->alg[0])
		return update;
	update->tfm = crypto_alloc_shash(update->alg, 0, 0);
	if (!IS_ERR(update->tfm))
		return update;
	kfree(update);
	return NULL;
}

/* Both nodes have to use the same algorithms. */
static void change_algs(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	int err;

	mutex_lock(&conn->res->conf);
	err = drbd_algs_set(conn);
	mutex_unlock(&conn->res->conf);
	drbd_for_each_peer_device(conn, pd)
		err = err ?: drbd_send_sync_param(pd);
	if (err)
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
}

/* Sample the connection state that restricts option changes. */
static void look(struct drbd_connection *conn, struct drbd_net_link *link)
{
	const struct drbd_state *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	*link = (struct drbd_net_link) {};
	if (c < 0 || s->conn[c].old.cstate < DRBD_C_CONNECTED)
		return;
	link->protocol = conn->link.version;
	link->both_primary = s->old.role == DRBD_ROLE_PRIMARY &&
			     s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY;
	for (d = 0; d < s->ndev; d++) {
		enum drbd_repl repl = drbd_state_pd(s, d, c)->old.repl;

		link->verify |= repl == DRBD_R_VERIFY_S || repl == DRBD_R_VERIFY_T;
		link->resync |= repl > DRBD_R_ESTABLISHED && repl != DRBD_R_VERIFY_S &&
				repl != DRBD_R_VERIFY_T;
	}
}

static int set_conf(struct drbd_cmd *cmd, struct drbd_net_conf *conf, bool *algs)
{
	struct drbd_connection *conn = cmd->connection;
	struct drbd_resource *res = conn->res;
	struct update *update = NULL;
	struct drbd_net_link link;
	int rv;

	spin_lock_irq(&res->st.lock);
	look(conn, &link);
	spin_unlock_irq(&res->st.lock);
	rv = drbd_net_conf_check(conf, &conn->conf, &link);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_algs_check(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (drbd_connection_set_conf(conn, conf)) {
		drbd_cmd_text(cmd, "tls: cannot be switched while connected");
		return DRBD_ERR_INVALID_REQUEST;
	}
	if (link.protocol) {
		update = make_update(conf);
		if (!update)
			return DRBD_ERR_NOMEM;
	}
	*algs = link.protocol && (strcmp(conf->verify_alg, conn->conf.verify_alg) ||
				  strcmp(conf->csums_alg, conn->conf.csums_alg));
	spin_lock_irq(&res->st.lock);
	conn->conf = *conf;
	if (update && drbd_sender_queue(conn, &update->job))
		update = NULL;
	spin_unlock_irq(&res->st.lock);
	/* The connection is down; the next handshake sends the options. */
	if (update)
		send_update(conn, &update->job, true);
	return DRBD_NO_ERROR;
}

/* Reevaluate the state and the queue limits with the new options. */
static void take_effect(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	struct drbd_change chg;

	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = "net-options";
	drbd_change_end(&chg);
	drbd_for_each_peer_device(conn, pd)
		drbd_volume_limits(pd->dev);
}

/* The caller holds &drbd_resource.admin. Returns an &enum drbd_ret. */
int drbd_net_options_set(struct drbd_cmd *cmd, const struct drbd_option_change *change)
{
	struct drbd_connection *conn = cmd->connection;
	struct drbd_net_conf *conf;
	bool algs = false;
	int rv;

	conf = kmalloc_obj(*conf, GFP_NOIO);
	if (!conf)
		return DRBD_ERR_NOMEM;
	mutex_lock(&conn->res->conf);
	*conf = conn->conf;
	drbd_options_change(&drbd_net_options, conf, change);
	/* The name has no default. */
	if (!conf->name[0])
		strscpy(conf->name, conn->conf.name);
	rv = conn->unregistered ? DRBD_ERR_INVALID_REQUEST : set_conf(cmd, conf, &algs);
	if (rv == DRBD_NO_ERROR)
		drbd_debugfs_rename_connection(conn);
	mutex_unlock(&conn->res->conf);
	kfree(conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (algs)
		change_algs(conn);
	take_effect(conn);
	return rv;
}

static bool in_limits(const struct drbd_net_conf *conf, char *text, size_t size)
{
	unsigned int i;

	for (i = 0; i < drbd_net_options.count; i++) {
		if (!drbd_option_check(&drbd_net_options.options[i], conf, text, size))
			return false;
	}
	return true;
}

static int adopt(struct drbd_connection *conn, const struct drbd_wire_protocol *w)
{
	const struct drbd_net_link link = {};
	char text[DRBD_OPTION_TEXT_SIZE];
	struct drbd_net_conf *conf;
	int rv = -ECONNREFUSED;

	conf = kmalloc_obj(*conf, GFP_NOIO);
	if (!conf)
		return -ENOMEM;
	mutex_lock(&conn->res->conf);
	*conf = conn->conf;
	conf->wire_protocol = w->protocol;
	conf->after_sb_0p = drbd_wire_after_sb_mirror(w->after_sb_0p);
	conf->after_sb_1p = drbd_wire_after_sb_mirror(w->after_sb_1p);
	conf->after_sb_2p = drbd_wire_after_sb_mirror(w->after_sb_2p);
	conf->two_primaries = w->two_primaries;
	if (!in_limits(conf, text, sizeof(text))) {
		drbd_err(conn, "changed %s\n", text);
	} else if (drbd_net_conf_check(conf, NULL, &link) != DRBD_NO_ERROR) {
		drbd_err(conn, "changed options, they do not go with those here\n");
	} else {
		spin_lock_irq(&conn->res->st.lock);
		conn->conf = *conf;
		spin_unlock_irq(&conn->res->st.lock);
		rv = 0;
	}
	mutex_unlock(&conn->res->conf);
	kfree(conf);
	return rv;
}

/* Handle P_PROTOCOL_UPDATE: adopt the options that the peer has changed. */
int drbd_got_protocol_update(struct drbd_connection *conn, const struct drbd_packet *p)
{
	int rv = drbd_integrity_expect(conn, (const char *)p->tail);

	if (!rv)
		rv = adopt(conn, &p->body.protocol);
	if (!rv)
		take_effect(conn);
	return rv;
}
