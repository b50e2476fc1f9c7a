// SPDX-License-Identifier: GPL-2.0-only
/*
 * Changing the options of connections and resources
 *
 * Some options must match on both sides at connect time. If one of them is
 * changed later, the peer adopts it from P_PROTOCOL_UPDATE; data-integrity-alg
 * only for the data that it receives. That packet marks the point in the data
 * stream at which the digest changes, so it goes through the sender.
 */

#include <crypto/hash.h>
#include <linux/bitmap.h>
#include <linux/cpumask.h>
#include <linux/sched.h>
#include <linux/sched/isolation.h>
#include <linux/sched/task.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "cluster.h"

/* A queued P_PROTOCOL_UPDATE, and the digest for all data that follows it. */
struct protocol_update {
	struct drbd_send_work job;
	struct crypto_shash *tfm;
	union drbd_wire_body body;
	char alg[DRBD_ALG_SIZE];
};

static void drbd_send_protocol_update(struct drbd_connection *conn,
				      struct drbd_send_work *job, bool cancel)
{
	struct protocol_update *update = container_of(job, typeof(*update),
						      job);

	if (!cancel) {
		drbd_send_packet(conn, DRBD_P_PROTOCOL_UPDATE,
				 DRBD_NO_VOLUME, &update->body,
				 update->alg, strlen(update->alg) + 1);
		swap(conn->out.integrity, update->tfm);
	}
	crypto_free_shash(update->tfm);
	kfree(update);
}

static struct protocol_update *
drbd_protocol_update_alloc(const struct drbd_net_conf *conf)
{
	struct protocol_update *update = kzalloc_obj(*update, GFP_NOIO);

	if (!update)
		return NULL;
	update->job.run = drbd_send_protocol_update;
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

/* Switch to a new verify-alg or csums-alg, and make the peer do the same. */
static void drbd_net_options_change_algs(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	int err;

	mutex_lock(&conn->res->conf);
	err = drbd_crypto_alloc(conn);
	/* The peer adopts our verify-alg from P_SYNC_PARAM without a reply. */
	strscpy(conn->algs.theirs, conn->conf.verify_alg);
	mutex_unlock(&conn->res->conf);
	drbd_for_each_peer_device(conn, pd)
		err = err ?: drbd_send_sync_param(pd);
	if (err)
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
}

/* Sample the connection state that restricts option changes. */
static void drbd_net_options_sample_link(struct drbd_connection *conn,
					 struct drbd_net_conf_context *link)
{
	const struct drbd_state_vector *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	*link = (struct drbd_net_conf_context) {};
	/* The peer knows the options from P_PROTOCOL on, before Connected. */
	if (c < 0 || s->conn[c].old.cstate < DRBD_C_CONNECTING || !conn->out.up)
		return;
	link->protocol = conn->link.version;
	link->both_primary = s->old.role == DRBD_ROLE_PRIMARY &&
			     s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY;
	for (d = 0; d < s->ndev; d++) {
		enum drbd_repl repl = drbd_state_pd(s, d, c)->old.repl;

		if (drbd_repl_is_verify(repl))
			link->verify = true;
		else if (repl > DRBD_R_ESTABLISHED)
			link->resync = true;
	}
}

/*
 * The peer adopts these options. If both nodes sent them at once for some other
 * change, they would swap their values.
 */
static bool drbd_protocol_options_differ(const struct drbd_net_conf *a,
					 const struct drbd_net_conf *b)
{
	return a->wire_protocol != b->wire_protocol ||
	       a->after_sb_0p != b->after_sb_0p ||
	       a->after_sb_1p != b->after_sb_1p ||
	       a->after_sb_2p != b->after_sb_2p ||
	       a->two_primaries != b->two_primaries ||
	       strcmp(a->integrity_alg, b->integrity_alg);
}

/* The state rules must see both values, to notice that data comes or goes. */
static void drbd_set_remote_read(struct drbd_connection *conn, bool allow)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = "net-options";
	conn->conf.allow_remote_read = allow;
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0)
		st->s.conn[c].new.allow_remote_read = allow;
	drbd_change_end(&chg);
}

static int drbd_net_options_apply(struct drbd_cmd *cmd,
				  struct drbd_net_conf *conf, bool *algs)
{
	struct drbd_connection *conn = cmd->connection;
	struct drbd_resource *res = conn->res;
	struct protocol_update *update = NULL;
	struct drbd_net_conf_context link;
	int rv;

	spin_lock_irq(&res->st.lock);
	drbd_net_options_sample_link(conn, &link);
	spin_unlock_irq(&res->st.lock);
	rv = drbd_net_conf_check(conf, &conn->conf, &link);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_crypto_check_conf(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (link.protocol >= drbd_wire_packet(DRBD_P_PROTOCOL_UPDATE)->since &&
	    drbd_protocol_options_differ(conf, &conn->conf)) {
		update = drbd_protocol_update_alloc(conf);
		if (!update)
			return DRBD_ERR_NOMEM;
	}
	if (drbd_connection_set_conf(conn, conf)) {
		rv = drbd_cmd_invalid(cmd, "tls: cannot be switched while connected");
		goto out;
	}
	*algs = link.protocol &&
		(strcmp(conf->verify_alg, conn->conf.verify_alg) ||
		 strcmp(conf->csums_alg, conn->conf.csums_alg));
	if (conn->conf.allow_remote_read != conf->allow_remote_read)
		drbd_set_remote_read(conn, conf->allow_remote_read);
	spin_lock_irq(&res->st.lock);
	conn->conf = *conf;
	if (update && drbd_sender_queue(conn, &update->job))
		update = NULL;
	spin_unlock_irq(&res->st.lock);
out:
	/* If the connection is down, the next handshake sends the options. */
	if (update)
		drbd_send_protocol_update(conn, &update->job, true);
	return rv;
}

/* Reevaluate the state and the queue limits with the new options. */
static void drbd_net_options_reevaluate(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;

	drbd_states_recalc(&conn->res->st, "net-options");
	drbd_for_each_peer_device(conn, pd)
		drbd_update_limits(pd->dev);
}

/* The caller holds &drbd_resource.admin. Returns an &enum drbd_ret. */
int drbd_net_options_set(struct drbd_cmd *cmd,
			 const struct drbd_option_change *change)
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
	rv = drbd_net_options_apply(cmd, conf, &algs);
	if (rv == DRBD_NO_ERROR)
		drbd_debugfs_call(rename_connection(conn));
	mutex_unlock(&conn->res->conf);
	kfree_sensitive(conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (algs)
		drbd_net_options_change_algs(conn);
	drbd_net_options_reevaluate(conn);
	return rv;
}

static bool drbd_net_conf_in_range(const struct drbd_net_conf *conf, char *text,
				   size_t size)
{
	unsigned int i;

	for (i = 0; i < drbd_net_options.count; i++) {
		if (!drbd_option_check(&drbd_net_options.options[i], conf, text,
				       size))
			return false;
	}
	return true;
}

/*
 * The new protocol may not suit on-congestion or fencing here. That is no
 * error: the admin can only change the options of one node at a time.
 */
static int drbd_net_options_adopt_peer(struct drbd_connection *conn,
				       const struct drbd_wire_protocol *w)
{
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
	if (!drbd_net_conf_in_range(conf, text, sizeof(text))) {
		drbd_err(conn, "P_PROTOCOL_UPDATE: %s\n", text);
	} else if (w->two_primaries && w->protocol != DRBD_PROTOCOL_C) {
		drbd_err(conn, "P_PROTOCOL_UPDATE: two Primaries need protocol C\n");
	} else {
		spin_lock_irq(&conn->res->st.lock);
		conn->conf = *conf;
		spin_unlock_irq(&conn->res->st.lock);
		rv = 0;
	}
	mutex_unlock(&conn->res->conf);
	kfree_sensitive(conf);
	return rv;
}

/* Handle P_PROTOCOL_UPDATE: adopt the options that the peer has changed. */
int drbd_got_protocol_update(struct drbd_connection *conn,
			     struct drbd_peer_device *pd, struct drbd_packet *p)
{
	int rv = drbd_integrity_set_rx_alg(conn, (const char *)p->tail);

	if (!rv)
		rv = drbd_net_options_adopt_peer(conn, &p->body.protocol);
	if (!rv)
		drbd_net_options_reevaluate(conn);
	return rv;
}

/*
 * CPU affinity of a resource's threads (cpu-mask)
 *
 * Workqueues are shared by all resources and have their own cpumask in sysfs.
 */

/* Four bits per hex digit of the option. */
#define MASK_BITS	(4 * DRBD_CPU_MASK_LEN)

static bool drbd_cpu_mask_parse(const char *text, unsigned long *bits)
{
	return !bitmap_parse(text, strlen(text), bits, MASK_BITS);
}

/* Is @text a valid CPU mask? An empty string means all CPUs. */
bool drbd_cpus_check(const char *text)
{
	DECLARE_BITMAP(bits, MASK_BITS);

	return !text[0] || drbd_cpu_mask_parse(text, bits);
}

/*
 * Apply cpu-mask to @task, which must have started: kthread() resets the
 * affinity. A mask without any online CPU is ignored.
 */
void drbd_cpus_apply(struct drbd_resource *res, struct task_struct *task)
{
	const char *text = res->opts.cpu_mask;
	DECLARE_BITMAP(bits, MASK_BITS);
	cpumask_var_t mask;
	unsigned int cpu;

	lockdep_assert_held(&res->conf);
	if (!zalloc_cpumask_var(&mask, GFP_NOIO))
		return;
	if (text[0] && drbd_cpu_mask_parse(text, bits)) {
		for_each_set_bit(cpu, bits,
				 min_t(unsigned int, nr_cpu_ids, MASK_BITS))
			cpumask_set_cpu(cpu, mask);
	}
	if (!cpumask_intersects(mask, cpu_online_mask)) {
		/* Warn once per resource, not per thread. */
		if (text[0] && task == res->st.worker->task)
			drbd_warn(res, "cpu-mask %s: no such CPU is online, ignored\n", text);
		rcu_read_lock();
		cpumask_copy(mask, housekeeping_cpumask(HK_TYPE_KTHREAD));
		rcu_read_unlock();
	}
	set_cpus_allowed_ptr(task, mask);
	free_cpumask_var(mask);
}

/* Apply cpu-mask to all threads. The caller holds @res->conf. */
void drbd_cpus_changed(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct task_struct *receiver;

	drbd_cpus_apply(res, res->st.worker->task);
	drbd_for_each_connection(res, conn) {
		drbd_cpus_apply(res, conn->out.sender->task);
		spin_lock_irq(&res->st.lock);
		receiver = conn->receiver ? get_task_struct(conn->receiver) :
					    NULL;
		spin_unlock_irq(&res->st.lock);
		if (receiver) {
			drbd_cpus_apply(res, receiver);
			put_task_struct(receiver);
		}
	}
}
