// SPDX-License-Identifier: GPL-2.0-only
/*
 * Log messages
 *
 * A state change is logged with one line per changed object. Admins and their
 * scripts parse these lines, so keep the format stable.
 */

#include <linux/seq_buf.h>
#include <linux/string.h>
#include <linux/string_choices.h>

#include "../proto/names.h"
#include "connection.h"
#include "device.h"
#include "log.h"
#include "vector_rules.h"

struct drbd_log_object drbd_log_resource(const struct drbd_resource *res)
{
	return (struct drbd_log_object) { .res = res };
}

struct drbd_log_object drbd_log_device(const struct drbd_device *dev)
{
	return (struct drbd_log_object) { .res = dev->res, .dev = dev };
}

struct drbd_log_object drbd_log_connection(const struct drbd_connection *conn)
{
	return (struct drbd_log_object) { .res = conn->res, .conn = conn };
}

struct drbd_log_object drbd_log_peer_device(const struct drbd_peer_device *pd)
{
	return (struct drbd_log_object) {
		.res = pd->dev->res, .dev = pd->dev, .conn = pd->conn,
	};
}

void drbd_log(const char *level, struct drbd_log_object obj,
	      const char *fmt, ...)
{
	char device[sizeof("/65535 drbd1048575")] = "";
	bool removed = obj.res->unlinked;
	struct va_format vaf;
	va_list args;

	if (obj.dev) {
		snprintf(device, sizeof(device), "/%d drbd%u", obj.dev->volume,
			 obj.dev->minor);
		removed |= obj.dev->unregistered;
	}
	if (obj.conn)
		removed |= obj.conn->unregistered;
	va_start(args, fmt);
	vaf = (struct va_format) { .fmt = fmt, .va = &args };
	_printk("%sdrbd %s%s%s%s%s: %pV", level,
		removed ? "/unregistered/" : "", obj.res->name, device,
		obj.conn ? " " : "", obj.conn ? obj.conn->conf.name : "", &vaf);
	va_end(args);
}

#define LINE_SIZE	320

static void log_field(struct seq_buf *line, const char *what, const char *from,
		      const char *to)
{
	if (strcmp(from, to))
		seq_buf_printf(line, "%s%s( %s -> %s )",
			       seq_buf_used(line) ? " " : "", what, from, to);
}

static void log_word(struct seq_buf *list, bool yes, const char *word)
{
	if (yes)
		seq_buf_printf(list, "%s%s", seq_buf_used(list) ? "," : "",
			       word);
}

static const char *log_words_str(struct seq_buf *list)
{
	return seq_buf_used(list) ? seq_buf_str(list) : "no";
}

static const char *log_susp_io(const struct drbd_state_vector *s,
			       enum drbd_state_when when, struct seq_buf *list)
{
	const struct drbd_res_vals *v = drbd_state_vals(s, when);

	log_word(list, v->susp_user, "user");
	log_word(list, v->susp_nod, "no-disk");
	log_word(list, drbd_state_susp_fen(s, when), "fencing");
	log_word(list, v->susp_quorum, "quorum");
	log_word(list, v->susp_uuid, "uuid");
	return log_words_str(list);
}

static const char *log_susp_resync(const struct drbd_pd_vals *v,
				   enum drbd_disk disk, struct seq_buf *list)
{
	log_word(list, v->resync_susp_user, "user");
	log_word(list, v->resync_susp_peer, "peer");
	log_word(list, v->resync_susp_dependency, "after dependency");
	log_word(list, v->resync_susp_other_c, "connection dependency");
	log_word(list, v->resync_susp_max_parallel, "max-parallel");
	log_word(list, drbd_repl_is_source(v->repl) &&
		 disk <= DRBD_D_INCONSISTENT, "disk inconsistent");
	return log_words_str(list);
}

static void log_resource(struct seq_buf *line,
			 const struct drbd_state_vector *s)
{
	DECLARE_SEQ_BUF(old, 40);
	DECLARE_SEQ_BUF(new, 40);

	log_field(line, "role", drbd_role_name(s->old.role),
		  drbd_role_name(s->new.role));
	log_field(line, "susp-io", log_susp_io(s, DRBD_OLD, &old),
		  log_susp_io(s, DRBD_NEW, &new));
	log_field(line, "force-io-failures", str_yes_no(s->old.fail_io),
		  str_yes_no(s->new.fail_io));
}

static void log_connection(struct seq_buf *line,
			   const struct drbd_state_conn *sc)
{
	log_field(line, "conn", drbd_conn_name(sc->old.cstate),
		  drbd_conn_name(sc->new.cstate));
	log_field(line, "peer", drbd_role_name(sc->old.peer_role),
		  drbd_role_name(sc->new.peer_role));
}

static void log_device(struct seq_buf *line, const struct drbd_state_dev *sd)
{
	log_field(line, "disk", drbd_disk_name(sd->old.disk),
		  drbd_disk_name(sd->new.disk));
	log_field(line, "quorum", str_yes_no(sd->old.have_quorum),
		  str_yes_no(sd->new.have_quorum));
}

static void log_peer_device(struct seq_buf *line,
			    const struct drbd_state_dev *sd,
			    const struct drbd_state_pd *sp)
{
	DECLARE_SEQ_BUF(old, 96);
	DECLARE_SEQ_BUF(new, 96);

	log_field(line, "pdsk", drbd_disk_name(sp->old.disk),
		  drbd_disk_name(sp->new.disk));
	log_field(line, "repl", drbd_repl_name(sp->old.repl),
		  drbd_repl_name(sp->new.repl));
	log_field(line, "resync-susp",
		  log_susp_resync(&sp->old, sd->old.disk, &old),
		  log_susp_resync(&sp->new, sd->new.disk, &new));
	log_field(line, "replication", str_yes_no(sp->old.replication),
		  str_yes_no(sp->new.replication));
	log_field(line, "peer_replication",
		  str_yes_no(sp->old.peer_replication),
		  str_yes_no(sp->new.peer_replication));
}

static void log_emit_line(struct drbd_log_object obj, struct seq_buf *line,
			  bool failed, const char *cause)
{
	if (!seq_buf_used(line))
		return;
	if (*cause)
		seq_buf_printf(line, " [%s]", cause);
	drbd_log(failed ? KERN_ERR : KERN_INFO, obj, "%s%s\n",
		 failed ? "Failed: " : "", seq_buf_str(line));
	seq_buf_clear(line);
}

static void log_state_change(struct drbd_resource *res,
			     const struct drbd_state_vector *s, bool failed,
			     const char *cause)
{
	struct drbd_log_object obj = { .res = res };
	DECLARE_SEQ_BUF(line, LINE_SIZE);
	unsigned int c, d;

	guard(rcu)();
	log_resource(&line, s);
	log_emit_line(obj, &line, failed, cause);
	for (c = 0; c < s->nconn; c++) {
		obj.conn = xa_load(&res->connections, s->conn[c].node_id);
		if (obj.conn)
			log_connection(&line, &s->conn[c]);
		log_emit_line(obj, &line, failed, cause);
	}
	for (d = 0; d < s->ndev; d++) {
		obj.conn = NULL;
		obj.dev = xa_load(&res->devices, s->dev[d].volume);
		if (!obj.dev)
			continue;
		log_device(&line, &s->dev[d]);
		log_emit_line(obj, &line, failed, cause);
		for (c = 0; c < s->nconn; c++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
			int node_id = s->conn[c].node_id;

			obj.conn = xa_load(&res->connections, node_id);
			if (obj.conn)
				log_peer_device(&line, &s->dev[d], pd);
			log_emit_line(obj, &line, failed, cause);
		}
	}
}

/* Log the differences between the old and new state in @snap. */
void drbd_log_change(struct drbd_resource *res,
		     const struct drbd_state_vector *snap, const char *cause)
{
	log_state_change(res, snap, false, cause);
}

static void log_declined(struct drbd_resource *res, int node_id)
{
	struct drbd_connection *conn;

	guard(rcu)();
	conn = node_id == DRBD_NO_NODE ? NULL :
					 xa_load(&res->connections, node_id);
	if (conn)
		drbd_err(res, DRBD_TEXT_DECLINED "\n", conn->conf.name,
			 node_id);
}

/*
 * Log why the proposed change @chg is refused, and what it would have changed.
 * @refused_by is the peer that declined it, or DRBD_NO_NODE.
 */
void drbd_log_change_failed(struct drbd_change *chg, enum drbd_rv rv,
			    int refused_by)
{
	struct drbd_resource *res = drbd_states_resource(chg->st);

	lockdep_assert_held(&chg->st->lock);
	drbd_err(res, "State change failed: %s (%d)\n", drbd_rv_text(rv), rv);
	if (chg->why.text[0])
		drbd_err(res, "%s\n", chg->why.text);
	log_declined(res, refused_by);
	log_state_change(res, &chg->st->s, true, chg->cause ?: "");
}

/* Log a failed auto-promote or auto-demote; @what is "promote" or "demote". */
void drbd_log_auto_failed(struct drbd_resource *res, const char *what,
			  enum drbd_rv rv, int refused_by)
{
	static DEFINE_RATELIMIT_STATE(limit, DEFAULT_RATELIMIT_INTERVAL,
				      DEFAULT_RATELIMIT_BURST);

	if (!__ratelimit(&limit))
		return;
	drbd_warn(res, "Auto-%s failed: %s (%d)\n", what, drbd_rv_text(rv), rv);
	log_declined(res, refused_by);
}
