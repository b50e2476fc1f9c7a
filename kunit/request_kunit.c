// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the state machine of application requests
 *
 * Each row's initial state is reached through events and checked, so that only
 * reachable states are tested.
 */

#include <kunit/test.h>

#include "../io/request_rules.h"
#include "request_paths.h"

#define PEER		3

#define EV(x)		DRBD_REQ_EV_##x
#define FX(x)		DRBD_REQ_FX_##x
#define LP		DRBD_REQ_LOCAL_PENDING
#define LC		DRBD_REQ_LOCAL_COMPLETED
#define LK		DRBD_REQ_LOCAL_OK
#define LA		DRBD_REQ_LOCAL_ABORTED
#define SU		DRBD_REQ_HELD
#define UG		DRBD_REQ_UNCONFIRMED
#define STATE_BITS	(LP | LC | LK | LA | SU | UG)

enum kind { W, R };

/**
 * struct row - one transition
 * @name: description
 * @kind: write or read
 * @path: events that lead to the initial state, as in request_paths.h
 * @before: initial DRBD_REQ_NET_* bits of the peer, as letters; see net_bits()
 * @state: initial request bits
 * @event: the event
 * @hold: whether it has to wait for a generation to be confirmed
 * @after: expected bits of the peer
 * @state_after: expected request bits
 * @dc: change of the completion count
 * @dd: change of the done count
 * @dl: change of the log count
 * @fx: expected effects
 */
struct row {
	const char *name;
	enum kind kind;
	const char *path;
	const char *before;
	u32 state;
	u8 event;
	bool hold;
	const char *after;
	u32 state_after;
	int dc;
	int dd;
	int dl;
	u32 fx;
};

static const struct row local_rows[] = {
	{ "local-submit", W, "", "", 0, EV(LOCAL_SUBMIT), 0,
	  "", LP, 1, 0, 0, FX(LOCAL_ADD) },
	{ "local-submit: twice", W, "1", "", LP, EV(LOCAL_SUBMIT), 0,
	  "", LP, 0, 0, 0, FX(MISUSE) },
	{ "local-ok", W, "1", "", LP, EV(LOCAL_OK), 0,
	  "", LC | LK, -1, 0, 0, FX(LOCAL_COUNT) },
	{ "local-ok: twice", W, "12", "", LC | LK, EV(LOCAL_OK), 0,
	  "", LC | LK, 0, 0, 0, FX(MISUSE) },
	{ "write error", W, "1", "", LP, EV(LOCAL_WRITE_ERROR), 0,
	  "", LC, -1, 0, 0, FX(LOCAL_LOG) },
	{ "read error", R, "1", "", LP, EV(LOCAL_READ_ERROR), 0,
	  "", LC, -1, 0, 0, FX(ALL_OUT_OF_SYNC) },
	{ "read-ahead error", R, "1", "", LP,
	  EV(LOCAL_READ_AHEAD_ERROR), 0, "", LC, -1, 0, 0, 0 },
	{ "discard error", W, "1", "", LP, EV(LOCAL_DISCARD_ERROR), 0,
	  "", LC, -1, 0, 0, 0 },
	{ "abort", W, "1", "", LP, EV(LOCAL_ABORT), 0,
	  "", LP | LA, -1, 0, 0, 0 },
	{ "local-abort: nothing to abort", W, "", "", 0, EV(LOCAL_ABORT), 0,
	  "", 0, 0, 0, 0, FX(MISUSE) },
	{ "abort again", W, "13", "", LP | LA,
	  EV(LOCAL_ABORT), 0, "", LP | LA, 0, 0, 0, 0 },
	/*
	 * No count changes: the abort has already dropped the reference that
	 * the local bio held on the completion.
	 */
	{ "local-ok: aborted", W, "13", "", LP | LA,
	  EV(LOCAL_OK), 0, "", LC | LA, 0, 0, 0, FX(LOCAL_LATE) },
	{ "write error: aborted", W, "13", "", LP | LA,
	  EV(LOCAL_WRITE_ERROR), 0, "", LC | LA, 0, 0, 0, FX(LOCAL_LATE) },
};

KUNIT_ARRAY_PARAM_DESC(local, local_rows, name);

static const struct row send_rows[] = {
	{ "net-read", R, "", "", 0, EV(NET_READ), 0, "pq", 0, 2, 0, 1,
	  FX(PENDING_INC) | FX(QUEUED_BEGIN) },
	{ "net-read: local too", R, "1", "", LP, EV(NET_READ), 0,
	  "", LP, 0, 0, 0, FX(MISUSE) },
	{ "net-read: of a write", W, "", "", 0, EV(NET_READ), 0, "", 0, 0, 0, 0, FX(MISUSE) },
	{ "net-write A", W, "", "", 0, EV(NET_WRITE_A), 0, "pqX", 0, 2, 1, 1,
	  FX(PENDING_INC) | FX(QUEUED_BEGIN) },
	{ "net-write-a: of a read", R, "", "", 0, EV(NET_WRITE_A), 0, "", 0, 0, 0, 0, FX(MISUSE) },
	{ "net-write-a: twice", W, "A", "pqX", 0, EV(NET_WRITE_A), 0,
	  "pqX", 0, 0, 0, 0, FX(MISUSE) },
	{ "net-write B", W, "", "", 0, EV(NET_WRITE_B), 0, "pqXB", 0, 2, 1, 1,
	  FX(PENDING_INC) | FX(QUEUED_BEGIN) },
	{ "net-write C", W, "", "", 0, EV(NET_WRITE_C), 0, "pqXC", 0, 2, 1, 1,
	  FX(PENDING_INC) | FX(QUEUED_BEGIN) },
	{ "net-oos", W, "", "", 0, EV(NET_OUT_OF_SYNC), 0, "oqd", 0, 0, 0, 1,
	  FX(QUEUED_BEGIN) },
	{ "ready", W, "C", "pqXC", 0, EV(READY), 0,
	  "pqrXC", 0, 0, 0, 0, FX(WAKE_SENDER) },
	{ "ready: twice", W, "C+", "pqrXC", 0, EV(READY), 0,
	  "pqrXC", 0, 0, 0, 0, FX(MISUSE) },
	{ "ready: oos ready", W, "O", "oqd", 0, EV(READY), 0,
	  "oqrd", 0, 0, 0, 0, FX(WAKE_SENDER) },
	{ "flush-covered", W, "", "", 0, EV(FLUSH_COVERED), 0, "kd", 0, 0, 0, 0, 0 },
	{ "ready: empty flush", W, "E", "kd", 0, EV(READY), 0,
	  "kd", 0, 0, 0, 0, FX(MISUSE) },
	{ "oos-skip", W, "O", "oqd", 0, EV(OUT_OF_SYNC_SKIP), 0,
	  "qrd", 0, 0, 0, 0, FX(WAKE_SENDER) | FX(AHEAD_EXIT) },
	{ "out-of-sync-skip: too late", W, "O+", "oqrd", 0, EV(OUT_OF_SYNC_SKIP), 0,
	  "oqrd", 0, 0, 0, 0, FX(MISUSE) },
	{ "sent-ok A", W, "A+", "pqrX", 0, EV(SENT_OK), 0,
	  "rskX", 0, -2, 0, -1,
	  FX(PENDING_DEC) | FX(FLIGHT_ADD) },
	{ "sent-ok A refused", W, "A+n", "qrX", 0, EV(SENT_OK), 0,
	  "rsX", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "sent-ok C", W, "C+", "pqrXC", 0, EV(SENT_OK), 0,
	  "prsXC", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "sent-ok C acked", W, "C+w", "qrkXC", 0, EV(SENT_OK), 0,
	  "rskXC", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "sent-ok B acked", W, "B+r", "qrkXB", 0, EV(SENT_OK), 0,
	  "rskXB", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "sent-ok read", R, "R+", "pqr", 0, EV(SENT_OK), 0,
	  "prs", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "sent-ok read replied", R, "R+d", "qrkd", 0,
	  EV(SENT_OK), 0, "rskd", 0, 0, 0, -1, 0 },
	{ "sent-ok: twice", W, "C+s", "prsXC", 0, EV(SENT_OK), 0,
	  "prsXC", 0, 0, 0, 0, FX(MISUSE) },
	{ "sent-ok: of oos", W, "O+", "oqrd", 0, EV(SENT_OK), 0,
	  "oqrd", 0, 0, 0, 0, FX(MISUSE) },
	{ "send-fail", W, "C+", "pqrXC", 0, EV(SEND_FAIL), 0,
	  "prXC", 0, -1, 0, -1, 0 },
	{ "send-cancel", W, "B", "pqXB", 0, EV(SEND_CANCEL), 0,
	  "pXB", 0, -1, 0, -1, 0 },
	{ "send-cancel: nothing queued", W, "C+s", "prsXC", 0, EV(SEND_CANCEL), 0,
	  "prsXC", 0, 0, 0, 0, FX(MISUSE) },
	{ "cancel oos", W, "O", "oqd", 0, EV(SEND_CANCEL), 0,
	  "d", 0, 0, 0, -1, 0 },
	{ "cancel ready oos", W, "O+", "oqrd", 0, EV(SEND_CANCEL), 0,
	  "rd", 0, 0, 0, -1, 0 },
	{ "oos-sent", W, "O+", "oqrd", 0, EV(OUT_OF_SYNC_SENT), 0,
	  "rd", 0, 0, 0, -1, FX(AHEAD_EXIT) },
	{ "oos-sent, skipped", W, "O-", "qrd", 0,
	  EV(OUT_OF_SYNC_SENT), 0, "rd", 0, 0, 0, -1, FX(AHEAD_EXIT) },
	{ "out-of-sync-sent: not ready", W, "O", "oqd", 0, EV(OUT_OF_SYNC_SENT), 0,
	  "oqd", 0, 0, 0, 0, FX(MISUSE) },
	{ "oos-sent: of data", W, "C+", "pqrXC", 0, EV(OUT_OF_SYNC_SENT), 0,
	  "pqrXC", 0, 0, 0, 0, FX(MISUSE) },
};

KUNIT_ARRAY_PARAM_DESC(send, send_rows, name);

static const struct row ack_rows[] = {
	{ "recv-ack", W, "B+s", "prsXB", 0, EV(RECV_ACK), 0,
	  "rskXB", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "recv-ack early", W, "B+", "pqrXB", 0, EV(RECV_ACK), 0,
	  "qrkXB", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "recv-ack: of C", W, "C+s", "prsXC", 0, EV(RECV_ACK), 0,
	  "prsXC", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "recv-ack: of A", W, "A+", "pqrX", 0, EV(RECV_ACK), 0,
	  "pqrX", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "write-ack", W, "C+s", "prsXC", 0, EV(WRITE_ACK), 0,
	  "rskXC", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "write-ack: of B", W, "B+s", "prsXB", 0, EV(WRITE_ACK), 0,
	  "rskXB", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "write-ack: not sent yet", W, "C", "pqXC", 0, EV(WRITE_ACK), 0,
	  "pqXC", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "write-ack: of oos", W, "O+", "oqrd", 0, EV(WRITE_ACK), 0,
	  "oqrd", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "write-ack: of a read", R, "R+s", "prs", 0, EV(WRITE_ACK), 0,
	  "prs", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "write-ack: of nothing", W, "", "", 0, EV(WRITE_ACK), 0,
	  "", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "write-ack A", W, "A+s", "rskX", 0, EV(WRITE_ACK), 0,
	  "rskX", 0, 0, 0, 0, 0 },
	{ "write-ack B", W, "B+sr", "rskXB", 0,
	  EV(WRITE_ACK), 0, "rskXB", 0, 0, 0, 0, 0 },
	{ "in sync C", W, "C+s", "prsXC", 0,
	  EV(WRITE_ACK_IN_SYNC), 0, "rskiXC", 0, -1, 0, 0,
	  FX(PENDING_DEC) },
	{ "in sync A", W, "A+s", "rskX", 0,
	  EV(WRITE_ACK_IN_SYNC), 0, "rskiX", 0, 0, 0, 0, 0 },
	{ "write-ack-in-sync: after refusal", W, "C+sn", "rsXC", 0,
	  EV(WRITE_ACK_IN_SYNC), 0, "rsXC", 0, 0, 0, 0, 0 },
	{ "write-ack: hold", W, "C+s", "prsXC", 0, EV(WRITE_ACK), 1,
	  "rskXC", SU | UG, 0, 0, 0, FX(PENDING_DEC) },
	{ "recv-ack: hold B", W, "B+s", "prsXB", 0, EV(RECV_ACK), 1,
	  "rskXB", SU | UG, 0, 0, 0, FX(PENDING_DEC) },
	{ "write-ack: hold, late ack", W, "A+s", "rskX", 0, EV(WRITE_ACK), 1,
	  "rskX", 0, 0, 0, 0, 0 },
	{ "neg-ack", W, "C+s", "prsXC", 0, EV(NEG_ACK), 0,
	  "rsXC", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "neg-ack: again", W, "C+sn", "rsXC", 0, EV(NEG_ACK), 0,
	  "rsXC", 0, 0, 0, 0, 0 },
	{ "neg-ack early", W, "C+", "pqrXC", 0, EV(NEG_ACK), 0,
	  "qrXC", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "sent-ok after neg-ack", W, "C+n", "qrXC", 0, EV(SENT_OK), 0,
	  "rsXC", 0, -1, 0, -1, FX(FLIGHT_ADD) },
	{ "neg-ack A", W, "A+s", "rskX", 0, EV(NEG_ACK), 0,
	  "rsX", 0, 0, 0, 0, 0 },
	{ "neg-ack B in sync", W, "B+si",
	  "rskiXB", 0, EV(NEG_ACK), 0, "rsXB", 0, 0, 0, 0, 0 },
	{ "neg-ack read", R, "R+s", "prs", 0, EV(NEG_ACK), 0,
	  "rsd", 0, -1, 0, 0, FX(PENDING_DEC) | FX(FLIGHT_SUB) },
	{ "neg-ack read early", R, "R+", "pqr", 0, EV(NEG_ACK), 0,
	  "qrd", 0, -2, 0, 0, FX(PENDING_DEC) },
	{ "data-received", R, "R+s", "prs", 0, EV(DATA_RECEIVED), 0,
	  "rskd", 0, -1, 0, 0, FX(PENDING_DEC) | FX(FLIGHT_SUB) },
	{ "data-received: twice", R, "R+sd", "rskd", 0,
	  EV(DATA_RECEIVED), 0, "rskd", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "data-received: of a write", W, "C+s", "prsXC", 0, EV(DATA_RECEIVED), 0,
	  "prsXC", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "data-received: not sent", R, "R", "pq", 0, EV(DATA_RECEIVED), 0,
	  "pq", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "data-received early", R, "R+", "pqr", 0, EV(DATA_RECEIVED), 0,
	  "qrkd", 0, -2, 0, 0, FX(PENDING_DEC) },
	{ "barrier-ack", W, "A+s", "rskX", 0, EV(BARRIER_ACK), 0,
	  "rskdX", 0, 0, -1, 0, FX(FLIGHT_SUB) },
	{ "barrier-ack refused", W, "C+sn", "rsXC", 0,
	  EV(BARRIER_ACK), 0, "rsdXC", 0, 0, -1, 0, FX(FLIGHT_SUB) },
	{ "barrier-ack pending", W, "C+s", "prsXC", 0,
	  EV(BARRIER_ACK), 0, "rskdXC", 0, -1, -1, 0,
	  FX(PENDING_DEC) | FX(FLIGHT_SUB) | FX(BARRIER_EARLY) },
	{ "barrier-ack: not sent", W, "C+", "pqrXC", 0, EV(BARRIER_ACK), 0,
	  "pqrXC", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "barrier-ack: no net bits", W, "", "", 0, EV(BARRIER_ACK), 0, "", 0, 0, 0, 0, 0 },
	{ "barrier-ack: read", R, "R+s", "prs", 0, EV(BARRIER_ACK), 0,
	  "prs", 0, 0, 0, 0, 0 },
	{ "barrier-ack: oos", W, "O+o", "rd", 0,
	  EV(BARRIER_ACK), 0, "rd", 0, 0, 0, 0, 0 },
	{ "barrier-ack: again", W, "A+sb", "rskdX", 0,
	  EV(BARRIER_ACK), 0, "rskdX", 0, 0, 0, 0, 0 },
	{ "write-ack after barrier-ack", W, "A+sb", "rskdX", 0, EV(WRITE_ACK_IN_SYNC), 0,
	  "rskdX", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "neg-ack after barrier-ack", W, "C+swb", "rskdXC", 0, EV(NEG_ACK), 0,
	  "rskdXC", 0, 0, 0, 0, FX(PROTOCOL_ERROR) },
};

KUNIT_ARRAY_PARAM_DESC(ack, ack_rows, name);

static const struct row loss_rows[] = {
	{ "conn-lost: no net bits", W, "", "", 0, EV(CONN_LOST), 0, "", 0, 0, 0, 0, 0 },
	{ "conn-lost: done", W, "A+sb", "rskdX", 0, EV(CONN_LOST), 0,
	  "rskdX", 0, 0, 0, 0, 0 },
	{ "conn-lost: oos", W, "O+x", "rd", 0, EV(CONN_LOST), 0,
	  "rd", 0, 0, 0, 0, 0 },
	{ "lost before ready", W, "Cx", "pXC", 0,
	  EV(CONN_LOST), 0, "dXC", 0, -1, -1, 0, FX(PENDING_DEC) },
	{ "lost before sent", W, "C+x", "prXC", 0, EV(CONN_LOST), 0,
	  "rdXC", 0, -1, -1, 0, FX(PENDING_DEC) },
	{ "conn-lost: sender still busy", W, "C+", "pqrXC", 0, EV(CONN_LOST), 0,
	  "qrdXC", 0, -1, -1, 0, FX(PENDING_DEC) },
	{ "sent-ok after conn-lost", W, "A+l", "qrdX", 0, EV(SENT_OK), 0,
	  "rsdX", 0, -1, 0, -1, 0 },
	{ "lost before ack", W, "B+s", "prsXB", 0, EV(CONN_LOST), 0,
	  "rsdXB", 0, -1, -1, 0, FX(PENDING_DEC) | FX(FLIGHT_SUB) },
	{ "lost before barrier", W, "A+s", "rskX", 0, EV(CONN_LOST), 0,
	  "rsdX", 0, 0, -1, 0, FX(FLIGHT_SUB) },
	{ "conn-lost: acked, not sent", W, "C+wx", "rkXC", 0,
	  EV(CONN_LOST), 0, "rdXC", 0, 0, -1, 0, 0 },
	{ "conn-lost: refused", W, "C+sn", "rsXC", 0, EV(CONN_LOST), 0,
	  "rsdXC", 0, 0, -1, 0, FX(FLIGHT_SUB) },
	{ "conn-lost: read", R, "R+s", "prs", 0, EV(CONN_LOST), 0,
	  "rsd", 0, -1, 0, 0, FX(PENDING_DEC) | FX(FLIGHT_SUB) },
	{ "suspended, A", W, "A+s", "rskX", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "rsdX", 0, 0, -1, 0, FX(FLIGHT_SUB) },
	{ "suspended, A unsent", W, "A+x", "prX", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "rdX", 0, -1, -1, 0, FX(PENDING_DEC) },
	{ "suspended, read", R, "R+x", "pr", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "rd", 0, -1, 0, 0, FX(PENDING_DEC) },
	{ "conn-lost-suspended: freeze", W, "C+s", "prsXC", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "prsXC", SU, 1, 0, 0, FX(FLIGHT_SUB) },
	{ "conn-lost-suspended: freeze unsent", W, "B+x", "prXB", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "prXB", SU, 1, 0, 0, 0 },
	{ "conn-lost-suspended: again", W, "B+xz", "prXB", SU, EV(CONN_LOST_SUSPENDED), 0,
	  "prXB", SU, 0, 0, 0, 0 },
	{ "conn-lost-suspended: acked", W, "C+sw", "rskXC", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "rskXC", 0, 0, 0, 0, FX(FLIGHT_SUB) },
	{ "conn-lost-suspended: refused", W, "C+sn", "rsXC", 0, EV(CONN_LOST_SUSPENDED), 0,
	  "rsXC", 0, 0, 0, 0, FX(FLIGHT_SUB) },
	{ "cancel frozen", W, "C+sz", "prsXC", SU, EV(SUSPEND_CANCEL), 0,
	  "rsdXC", SU, -1, -1, 0, FX(PENDING_DEC) },
	{ "cancel acked", W, "C+swz", "rskXC", 0, EV(SUSPEND_CANCEL), 0,
	  "rsdXC", 0, 0, -1, 0, 0 },
	{ "suspend-cancel: done", W, "A+sb", "rskdX", 0, EV(SUSPEND_CANCEL), 0,
	  "rskdX", 0, 0, 0, 0, 0 },
	{ "suspend-cancel: no net bits", W, "", "", 0, EV(SUSPEND_CANCEL), 0, "", 0, 0, 0, 0, 0 },
	{ "resume", W, "C+sz", "prsXC", SU, EV(COMPLETION_RESUME), 0,
	  "prsXC", 0, -1, 0, 0, 0 },
	{ "completion-resume: not held", W, "C+s", "prsXC", 0, EV(COMPLETION_RESUME), 0,
	  "prsXC", 0, 0, 0, 0, 0 },
	{ "resend acked", W, "C+swz", "rskXC", 0, EV(RESEND), 0,
	  "rskdXC", 0, 0, -1, 0, 0 },
	{ "resend", W, "C+sz", "prsXC", SU, EV(RESEND), 0,
	  "pqrXC", SU, 1, 0, 1, FX(QUEUED_BEGIN) | FX(WAKE_SENDER) },
	{ "resend unsent", W, "B+xz", "prXB", SU, EV(RESEND), 0,
	  "pqrXB", SU, 1, 0, 1, FX(QUEUED_BEGIN) | FX(WAKE_SENDER) },
	{ "resend: still queued", W, "C+z", "pqrXC", SU, EV(RESEND), 0,
	  "pqrXC", SU, 0, 0, 0, FX(WAKE_SENDER) },
	{ "resend: not even ready", W, "Cxz", "pXC", SU, EV(RESEND), 0,
	  "pqrXC", SU, 1, 0, 1,
	  FX(QUEUED_BEGIN) | FX(WAKE_SENDER) },
	{ "write-ack: resend queued", W, "C+zy", "pqrXC", SU, EV(WRITE_ACK), 0,
	  "qrkXC", SU, -1, 0, 0, FX(PENDING_DEC) },
	{ "resend: not lost", W, "C+s", "prsXC", 0, EV(RESEND), 0,
	  "prsXC", 0, 0, 0, 0, 0 },
	{ "sent-ok: resend, sent", W, "C+xzy", "pqrXC", SU,
	  EV(SENT_OK), 0, "prsXC", SU, -1, 0, -1,
	  FX(FLIGHT_ADD) },
	{ "resend refused", W, "C+snz", "rsXC", 0,
	  EV(RESEND), 0, "rsdXC", 0, 0, -1, 0, 0 },
	{ "ack while frozen", W, "C+sz", "prsXC", SU, EV(WRITE_ACK), 0,
	  "prsXC", SU, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "barrier-ack while frozen", W, "C+sz", "prsXC", SU,
	  EV(BARRIER_ACK), 0, "prsXC", SU, 0, 0, 0, FX(PROTOCOL_ERROR) },
	{ "generation-confirmed", W, "C+", "pqrXC", 0, EV(GENERATION_CONFIRMED), 0,
	  "pqrXC", 0, 0, 0, 0, 0 },
};

KUNIT_ARRAY_PARAM_DESC(loss, loss_rows, name);

/*
 * p pending, o out-of-sync, q queued, r ready, s sent, d done, k ok, i in sync;
 * B, C, X: a receive, write or barrier ack is expected
 */
static u16 net_bits(const char *letters)
{
	static const char names[] = "poqrsdkiBCX";
	u16 bits = 0;

	for (; *letters; letters++)
		bits |= BIT(strchr(names, *letters) - names);
	return bits;
}

static void request_row_test(struct kunit *test)
{
	const struct row *row = test->param_value;
	struct drbd_request req;
	const char *letter;
	int c, d, l;
	u32 fx;

	drbd_request_init(&req, row->kind == W ? DRBD_REQ_WRITE : 0, 4096);
	drbd_request_mark_logged(&req, false, false);
	for (letter = row->path; *letter; letter++) {
		fx = drbd_request_event(&req, request_path_event(*letter), PEER, false);
		KUNIT_ASSERT_EQ(test, fx & (FX(MISUSE) | FX(PROTOCOL_ERROR)), 0);
	}
	KUNIT_ASSERT_EQ(test, req.net[PEER] & ~DRBD_REQ_NET_LOST, net_bits(row->before));
	KUNIT_ASSERT_EQ(test, req.state & STATE_BITS, row->state);
	c = req.completion_refs;
	d = req.done_refs;
	l = req.log_refs;

	fx = drbd_request_event(&req, row->event, PEER, row->hold);
	KUNIT_EXPECT_EQ(test, req.net[PEER] & ~(DRBD_REQ_NET_LOST | DRBD_REQ_NET_RETURNED),
			net_bits(row->after));
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, row->state_after);
	KUNIT_EXPECT_EQ(test, req.completion_refs - c, row->dc);
	KUNIT_EXPECT_EQ(test, req.done_refs - d, row->dd);
	KUNIT_EXPECT_EQ(test, req.log_refs - l, row->dl);
	KUNIT_EXPECT_EQ(test, fx, row->fx);
}

static u32 ev(struct drbd_request *req, enum drbd_request_event event)
{
	return drbd_request_event(req, event, PEER, false);
}

/* The master bio was completed without the aborted local bio. */
static void request_late_test(struct kunit *test)
{
	static const enum drbd_request_event ends[] = {
		EV(LOCAL_OK), EV(LOCAL_WRITE_ERROR),
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(ends); i++) {
		struct drbd_request_verdict verdict = {};
		struct drbd_request req;

		drbd_request_init(&req, DRBD_REQ_WRITE | DRBD_REQ_IN_AL, 4096);
		drbd_request_mark_logged(&req, false, false);
		ev(&req, EV(LOCAL_SUBMIT));
		ev(&req, EV(SUBMITTED));
		KUNIT_EXPECT_EQ(test, ev(&req, EV(LOCAL_ABORT)), FX(COMPLETE));
		KUNIT_EXPECT_EQ(test, drbd_request_complete(&req, &verdict),
				FX(DONE));
		KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_ERROR);
		KUNIT_EXPECT_EQ(test, drbd_request_settle(&req), FX(AL_PUT) | FX(UNLOG));
		KUNIT_EXPECT_EQ(test, ev(&req, ends[i]), FX(LOCAL_LATE));
	}
}

/* Holding and releasing a completion */
static void request_hold_test(struct kunit *test)
{
	struct drbd_request req;
	int other = PEER + 1;

	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, EV(NET_WRITE_C));
	drbd_request_event(&req, EV(NET_WRITE_C), other, false);
	ev(&req, EV(READY));
	drbd_request_event(&req, EV(READY), other, false);
	ev(&req, EV(SUBMITTED));
	ev(&req, EV(SENT_OK));
	drbd_request_event(&req, EV(SENT_OK), other, false);
	KUNIT_EXPECT_EQ(test, req.completion_refs, 2);

	drbd_request_event(&req, EV(WRITE_ACK), PEER, true);
	KUNIT_EXPECT_EQ(test, req.completion_refs, 2);
	/* already held; the second ack adds no reference */
	drbd_request_event(&req, EV(WRITE_ACK), other, true);
	KUNIT_EXPECT_EQ(test, req.completion_refs, 1);
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, SU | UG);

	/* resuming I/O releases it, and nothing is left to drop */
	KUNIT_EXPECT_EQ(test, drbd_request_event(&req, EV(COMPLETION_RESUME),
						 DRBD_NO_NODE, false), FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, UG);
	KUNIT_EXPECT_EQ(test, drbd_request_event(&req, EV(GENERATION_CONFIRMED),
						 DRBD_NO_NODE, false), 0);
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, 0);
	KUNIT_EXPECT_EQ(test, req.completion_refs, 0);

	/* confirmation without a resume, and a write held for another reason */
	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, EV(NET_WRITE_C));
	ev(&req, EV(READY));
	ev(&req, EV(SUBMITTED));
	ev(&req, EV(SENT_OK));
	drbd_request_event(&req, EV(WRITE_ACK), PEER, true);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(GENERATION_CONFIRMED)), FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, 0);

	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	ev(&req, EV(NET_WRITE_C));
	ev(&req, EV(SEND_CANCEL));
	ev(&req, EV(CONN_LOST_SUSPENDED));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(GENERATION_CONFIRMED)), 0);
	KUNIT_EXPECT_EQ(test, req.state & STATE_BITS, SU);
}

static void sent_c(struct drbd_request *req)
{
	drbd_request_init(req, DRBD_REQ_WRITE, 4096);
	drbd_request_mark_logged(req, false, false);
	ev(req, EV(NET_WRITE_C));
	ev(req, EV(READY));
	ev(req, EV(LOCAL_SUBMIT));
	ev(req, EV(SUBMITTED));
	ev(req, EV(SENT_OK));
}

/* Two Primaries, the peer decides that its own write is the later one. */
static void request_conflict_test(struct kunit *test)
{
	const u32 acked = FX(PENDING_DEC);
	struct drbd_request_verdict verdict = {};
	static const s8 slot_node[] = { PEER };
	struct drbd_request_bitmap plan;
	struct drbd_request req;

	/* refused: it starts over, and leaves the bitmap to the next try */
	sent_c(&req);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(RETRY_WRITE)), acked);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(RETRY_WRITE)), FX(PROTOCOL_ERROR));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(LOCAL_OK)),
			FX(LOCAL_COUNT) | FX(COMPLETE));
	drbd_request_complete(&req, &verdict);
	KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_RESTART);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(BARRIER_ACK)),
			FX(FLIGHT_SUB) | FX(DONE));
	drbd_request_bitmap_plan(&req, DRBD_D_UP_TO_DATE, slot_node, 1, &plan);
	KUNIT_EXPECT_EQ(test, plan.set | plan.clear, 0);

	/* the connection is lost meanwhile: the peer does not have it */
	sent_c(&req);
	ev(&req, EV(RETRY_WRITE));
	ev(&req, EV(LOCAL_OK));
	drbd_request_complete(&req, &verdict);
	ev(&req, EV(CONN_LOST));
	drbd_request_bitmap_plan(&req, DRBD_D_UP_TO_DATE, slot_node, 1, &plan);
	KUNIT_EXPECT_EQ(test, plan.set, 1);

	/* overwritten here: it starts over, but only after the peer's ack */
	sent_c(&req);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(REPEAT)), 0);
	KUNIT_EXPECT_FALSE(test, ev(&req, EV(LOCAL_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(WRITE_ACK)), acked | FX(COMPLETE));
	drbd_request_complete(&req, &verdict);
	KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_RESTART);

	/* only writes in protocol C get such answers */
	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, EV(NET_WRITE_B));
	ev(&req, EV(READY));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(RETRY_WRITE)), FX(PROTOCOL_ERROR));
	KUNIT_EXPECT_EQ(test, req.state & DRBD_REQ_POSTPONED, 0);
	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	ev(&req, EV(NET_WRITE_C));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(RETRY_WRITE)), FX(PROTOCOL_ERROR));
}

/* A read cannot end while its data is being received. */
static void request_receive_test(struct kunit *test)
{
	struct drbd_request req;

	drbd_request_init(&req, 0, 4096);
	drbd_request_mark_logged(&req, false, false);
	KUNIT_EXPECT_FALSE(test, drbd_request_receive(&req, 1, true));
	drbd_request_event(&req, DRBD_REQ_EV_NET_READ, 1, false);
	drbd_request_event(&req, DRBD_REQ_EV_READY, 1, false);
	drbd_request_event(&req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	drbd_request_event(&req, DRBD_REQ_EV_SENT_OK, 1, false);
	KUNIT_EXPECT_FALSE(test, drbd_request_receive(&req, 2, true));
	KUNIT_ASSERT_TRUE(test, drbd_request_receive(&req, 1, true));
	KUNIT_EXPECT_EQ(test, drbd_request_event(&req, DRBD_REQ_EV_NEG_ACK, 1, false),
			DRBD_REQ_FX_PROTOCOL_ERROR);
	KUNIT_EXPECT_EQ(test, drbd_request_event(&req, DRBD_REQ_EV_SUSPEND_CANCEL, 1, false), 0);
	/* If receiving fails, it ends like any other. */
	KUNIT_EXPECT_TRUE(test, drbd_request_receive(&req, 1, false));
	KUNIT_ASSERT_TRUE(test, drbd_request_receive(&req, 1, true));
	KUNIT_EXPECT_TRUE(test, drbd_request_event(&req, DRBD_REQ_EV_DATA_RECEIVED, 1, false) &
				DRBD_REQ_FX_COMPLETE);
	KUNIT_EXPECT_FALSE(test, drbd_request_receive(&req, 1, true));
}

static void request_misuse_test(struct kunit *test)
{
	struct drbd_request req;

	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	KUNIT_EXPECT_EQ(test, drbd_request_event(&req, EV(NET_WRITE_C), DRBD_NO_NODE, false),
			FX(MISUSE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(OLDER_SETTLED)), FX(MISUSE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(OLDER_UNLOGGED)), FX(MISUSE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(SUBMITTED)), FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(SUBMITTED)), FX(MISUSE));
	KUNIT_EXPECT_EQ(test, ev(&req, EV(POSTPONE)), FX(MISUSE));

	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	drbd_request_mark_logged(&req, false, false);
	KUNIT_EXPECT_EQ(test, ev(&req, EV(POSTPONE)), FX(MISUSE));
}

static void request_payload_test(struct kunit *test)
{
	struct drbd_request req;

	drbd_request_init(&req, DRBD_REQ_WRITE, 4096);
	KUNIT_EXPECT_EQ(test, drbd_request_payload(&req), 8);
	drbd_request_init(&req, DRBD_REQ_WRITE | DRBD_REQ_DISCARD, 1 << 20);
	KUNIT_EXPECT_EQ(test, drbd_request_payload(&req), 1);
	drbd_request_init(&req, DRBD_REQ_WRITE, 0);
	KUNIT_EXPECT_EQ(test, drbd_request_payload(&req), 0);
}

static struct kunit_case request_cases[] = {
	KUNIT_CASE_PARAM(request_row_test, local_gen_params),
	KUNIT_CASE_PARAM(request_row_test, send_gen_params),
	KUNIT_CASE_PARAM(request_row_test, ack_gen_params),
	KUNIT_CASE_PARAM(request_row_test, loss_gen_params),
	KUNIT_CASE(request_late_test),
	KUNIT_CASE(request_hold_test),
	KUNIT_CASE(request_conflict_test),
	KUNIT_CASE(request_receive_test),
	KUNIT_CASE(request_misuse_test),
	KUNIT_CASE(request_payload_test),
	{}
};

static struct kunit_suite request_suite = {
	.name = "drbd-request",
	.test_cases = request_cases,
};

kunit_test_suite(request_suite);
