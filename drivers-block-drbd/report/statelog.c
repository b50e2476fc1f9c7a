// SPDX-License-Identifier: GPL-2.0-only
/*
 * Logging of state changes, one line per changed object
 *
 * Admins, scripts and tests parse these lines, so keep their format stable.
 */

#include <linux/seq_buf.h>
#include <linux/string_choices.h>

#include "../core/names.h"
#include "../core/state_predicates.h"
#include "../engine/connection.h"
#include "statelog.h"

#define LINE_SIZE	320

static void add(struct seq_buf *line, const char *what, const char *from, const char *to)
{
	if (strcmp(from, to))
		seq_buf_printf(line, "%s%s( %s -> %s )", seq_buf_used(line) ? " " : "", what,
			       from, to);
}

static void add_word(struct seq_buf *list, bool yes, const char *word)
{
	if (yes)
		seq_buf_printf(list, "%s%s", seq_buf_used(list) ? "," : "", word);
}

static const char *finish(struct seq_buf *list)
{
	if (!seq_buf_used(list))
		return "no";
	return seq_buf_str(list);
}

static const char *susp_words(const struct drbd_state *s, enum drbd_state_when when,
			      struct seq_buf *list)
{
	const struct drbd_res_vals *v = drbd_state_res_vals(s, when);

	add_word(list, v->susp_user, "user");
	add_word(list, v->susp_nod, "no-disk");
	add_word(list, drbd_state_susp_fen(s, when), "fencing");
	add_word(list, v->susp_quorum, "quorum");
	add_word(list, v->susp_uuid, "uuid");
	return finish(list);
}

static const char *resync_words(const struct drbd_pd_vals *v, enum drbd_disk disk,
				struct seq_buf *list)
{
	add_word(list, v->resync_susp_user, "user");
	add_word(list, v->resync_susp_peer, "peer");
	add_word(list, v->resync_susp_dependency, "after dependency");
	add_word(list, v->resync_susp_other_c, "connection dependency");
	add_word(list, v->resync_susp_max_parallel, "max-parallel");
	add_word(list, drbd_repl_is_source(v->repl) && disk <= DRBD_D_INCONSISTENT,
		 "disk inconsistent");
	return finish(list);
}

static void describe_resource(struct seq_buf *line, const struct drbd_state *s)
{
	DECLARE_SEQ_BUF(old, 40);
	DECLARE_SEQ_BUF(new, 40);

	add(line, "role", drbd_role_name(s->old.role), drbd_role_name(s->new.role));
	add(line, "susp-io", susp_words(s, DRBD_OLD, &old), susp_words(s, DRBD_NEW, &new));
	add(line, "force-io-failures", str_yes_no(s->old.fail_io), str_yes_no(s->new.fail_io));
}

static void describe_connection(struct seq_buf *line, const struct drbd_state_conn *sc)
{
	add(line, "conn", drbd_conn_name(sc->old.cstate), drbd_conn_name(sc->new.cstate));
	add(line, "peer", drbd_role_name(sc->old.peer_role), drbd_role_name(sc->new.peer_role));
}

static void describe_device(struct seq_buf *line, const struct drbd_state_dev *sd)
{
	add(line, "disk", drbd_disk_name(sd->old.disk), drbd_disk_name(sd->new.disk));
	add(line, "quorum", str_yes_no(sd->old.have_quorum), str_yes_no(sd->new.have_quorum));
}

static void describe_peer_device(struct seq_buf *line, const struct drbd_state_dev *sd,
				 const struct drbd_state_pd *sp)
{
	DECLARE_SEQ_BUF(old, 96);
	DECLARE_SEQ_BUF(new, 96);

	add(line, "pdsk", drbd_disk_name(sp->old.disk), drbd_disk_name(sp->new.disk));
	add(line, "repl", drbd_repl_name(sp->old.repl), drbd_repl_name(sp->new.repl));
	add(line, "resync-susp", resync_words(&sp->old, sd->old.disk, &old),
	    resync_words(&sp->new, sd->new.disk, &new));
	add(line, "replication", str_yes_no(sp->old.replication), str_yes_no(sp->new.replication));
	add(line, "peer_replication", str_yes_no(sp->old.peer_replication),
	    str_yes_no(sp->new.peer_replication));
}

static void print_line(struct drbd_log_object obj, struct seq_buf *line, bool failed,
		       const char *cause)
{
	if (!seq_buf_used(line))
		return;
	if (*cause)
		seq_buf_printf(line, " [%s]", cause);
	drbd_log(failed ? KERN_ERR : KERN_INFO, obj, "%s%s\n", failed ? "Failed: " : "",
		 seq_buf_str(line));
	seq_buf_clear(line);
}

static void print_change(struct drbd_resource *res, const struct drbd_state *s, bool failed,
			 const char *cause)
{
	struct drbd_log_object obj = { .res = res };
	DECLARE_SEQ_BUF(line, LINE_SIZE);
	unsigned int c, d;

	guard(rcu)();
	describe_resource(&line, s);
	print_line(obj, &line, failed, cause);
	for (c = 0; c < s->nconn; c++) {
		obj.conn = xa_load(&res->connections, s->conn[c].node_id);
		if (obj.conn)
			describe_connection(&line, &s->conn[c]);
		print_line(obj, &line, failed, cause);
	}
	for (d = 0; d < s->ndev; d++) {
		obj.conn = NULL;
		obj.dev = xa_load(&res->devices, s->dev[d].volume);
		if (!obj.dev)
			continue;
		describe_device(&line, &s->dev[d]);
		print_line(obj, &line, failed, cause);
		for (c = 0; c < s->nconn; c++) {
			obj.conn = xa_load(&res->connections, s->conn[c].node_id);
			if (obj.conn)
				describe_peer_device(&line, &s->dev[d], drbd_state_pd(s, d, c));
			print_line(obj, &line, failed, cause);
		}
	}
}

/* Log the differences between the old and new state in @snap. */
void drbd_log_change(struct drbd_resource *res, const struct drbd_state *snap, const char *cause)
{
	print_change(res, snap, false, cause);
}

static void print_declined(struct drbd_resource *res, int node_id)
{
	struct drbd_connection *conn;

	guard(rcu)();
	conn = node_id == DRBD_NO_NODE ? NULL : xa_load(&res->connections, node_id);
	if (conn)
		drbd_err(res, DRBD_TEXT_DECLINED "\n", conn->conf.name, node_id);
}

/*
 * Log why the proposed change @chg is refused, and what it would have changed.
 * @refused_by is the peer that declined it, or DRBD_NO_NODE.
 */
void drbd_log_refusal(struct drbd_change *chg, enum drbd_rv rv, int refused_by)
{
	struct drbd_resource *res = drbd_states_resource(chg->st);

	lockdep_assert_held(&chg->st->lock);
	drbd_err(res, "State change failed: %s (%d)\n", drbd_rv_text(rv), rv);
	if (chg->why.text[0])
		drbd_err(res, "%s\n", chg->why.text);
	print_declined(res, refused_by);
	print_change(res, &chg->st->s, true, chg->cause ?: "");
}

/* Log a failed auto-promote or auto-demote; @what is "promote" or "demote". */
void drbd_log_auto_failed(struct drbd_resource *res, const char *what, enum drbd_rv rv,
			  int refused_by)
{
	static DEFINE_RATELIMIT_STATE(limit, DEFAULT_RATELIMIT_INTERVAL, DEFAULT_RATELIMIT_BURST);

	if (!__ratelimit(&limit))
		return;
	drbd_warn(res, "Auto-%s failed: %s (%d)\n", what, drbd_rv_text(rv), rv);
	print_declined(res, refused_by);
}
