// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for sanitizing and validating state changes
 *
 * A row has, in the notation of state_rows.h, the deviations from the base
 * state, the request, and the implied changes. The latter include fields that
 * revert because the request was cancelled.
 */

#include <kunit/test.h>

#include "state_rows.h"

struct vector {
	const char *name;
	unsigned int peers;
	unsigned int volumes;
	const char *given;
	const char *request;
	unsigned int flags;
	enum drbd_rv rv;
	const char *implied;
	const char *text;
};

static const struct vector vectors[] = {
	/* Losing a connection */
	{ "Secondary lost", 1, 1, "", "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost", 1, 1, "c0.peer=Pri", "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "c0.peer=Unk disk=Consistent p0.pdsk=DUnknown" },
	{ "Primary leaves", 1, 1, "c0.peer=Pri", "c0.cs=TearDown p0.repl=Off", 0, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "forced disconnect", 1, 1, "c0.peer=Pri", "c0.cs=Disconnecting p0.repl=Off",
	  DRBD_CHG_HARD, DRBD_SS_SUCCESS, "c0.peer=Unk disk=Consistent p0.pdsk=DUnknown" },
	{ "one of two Primaries lost", 2, 1, "c0.peer=Pri c1.peer=Pri",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost, two peers", 2, 1, "c0.peer=Pri", "c0.cs=NetworkFailure p0.repl=Off",
	  DRBD_CHG_HARD, DRBD_SS_SUCCESS, "c0.peer=Unk disk=Consistent p0.pdsk=DUnknown" },
	{ "diskless Primary lost", 2, 1, "c0.peer=Pri p0.pdsk=Diskless",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk disk=Consistent p0.pdsk=DUnknown" },
	{ "last good disk", 2, 1, "c0.peer=Pri p0.pdsk=Diskless p1.pdsk=Inconsistent",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "quorum lost", 1, 1, "role=Pri quorum=majority", "c0.cs=NetworkFailure p0.repl=Off",
	  DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "susp_quorum=1 c0.peer=Unk have_quorum=0 real_quorum=0 p0.pdsk=DUnknown" },
	{ "quorum lost, io-error", 1, 1, "role=Pri quorum=majority on-no-quorum=io-error",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk have_quorum=0 real_quorum=0 p0.pdsk=DUnknown" },
	{ "data lost", 1, 1, "role=Pri disk=Diskless on-no-data=suspend-io",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "susp_nod=1 c0.peer=Unk p0.pdsk=DUnknown" },
	{ "stonith", 1, 1, "role=Pri c0.fencing=resource-and-stonith",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk c0.susp_fen=1 p0.pdsk=DUnknown" },
	{ "Outdated peer lost", 1, 1, "p0.pdsk=Outdated", "c0.cs=NetworkFailure p0.repl=Off",
	  DRBD_CHG_HARD, DRBD_SS_SUCCESS, "c0.peer=Unk" },
	{ "source lost", 2, 1, "p0.repl=WFBitMapT disk=Outdated",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk disk=UpToDate p0.pdsk=DUnknown" },
	{ "lost while Negotiating", 1, 1, "disk=Negotiating p0.neg=pending",
	  "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk disk=UpToDate p0.pdsk=DUnknown" },
	{ "pausing peer lost", 1, 1,
	  "p0.rs_susp_peer=1 p0.repl=PausedSyncS p0.pdsk=Inconsistent p0.oos_bits=1",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.rs_susp_peer=0" },
	{ "paused target without bits lost", 1, 1, "p0.repl=PausedSyncS p0.pdsk=Inconsistent",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	/* Role changes */
	{ "second Primary", 1, 1, "c0.peer=Pri", "role=Pri", 0, DRBD_SS_TWO_PRIMARIES, "" },
	{ "two-primaries", 1, 1, "c0.peer=Pri c0.two-primaries=1", "role=Pri", 0, DRBD_SS_SUCCESS,
	  "" },
	{ "promote Inconsistent", 1, 1, "OFF0 disk=Inconsistent", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK, "" },
	{ "promote Consistent", 1, 1, "OFF0 disk=Consistent", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK, "" },
	{ "promote with good peer", 1, 1, "disk=Inconsistent", "role=Pri", 0, DRBD_SS_SUCCESS, "" },
	{ "promote without quorum", 1, 1, "OFF0 quorum=majority have_quorum=0 real_quorum=0",
	  "role=Pri", 0, DRBD_SS_NO_QUORUM, "", "1 of 2 nodes visible, need 2 for quorum" },
	{ "same as hard change", 1, 1, "OFF0 quorum=majority have_quorum=0 real_quorum=0",
	  "role=Pri", DRBD_CHG_HARD, DRBD_SS_SUCCESS, "susp_quorum=1" },
	{ "promote without redundancy", 1, 1,
	  "quorum=majority min-red=2 p0.pdsk=Inconsistent have_quorum=0 real_quorum=0", "role=Pri",
	  0, DRBD_SS_NO_QUORUM, "",
	  "1 of 2 nodes up_to_date, need 2 for quorum-minimum-redundancy" },
	{ "promote, peer Outdated", 1, 1,
	  "OFF0 quorum=majority have_quorum=0 real_quorum=0 p0.pdsk=Outdated", "role=Pri", 0,
	  DRBD_SS_SUCCESS, "have_quorum=1 real_quorum=1" },
	{ "promote unfenced", 1, 1, "OFF0 c0.fencing=resource-only", "role=Pri", 0,
	  DRBD_SS_PRIMARY_NOP, "" },
	{ "promote unfenced, stonith", 1, 1, "OFF0 c0.fencing=resource-and-stonith", "role=Pri", 0,
	  DRBD_SS_PRIMARY_NOP, "" },
	{ "promote failing I/O", 1, 1, "fail_io=1", "role=Pri", 0, DRBD_SS_DEVICE_IN_USE, "" },
	{ "demote open", 1, 1, "role=Pri writable=1 open_cnt=1", "role=Sec", 0,
	  DRBD_SS_DEVICE_IN_USE, "" },
	{ "forced demote", 1, 1, "role=Pri writable=1 open_cnt=1", "role=Sec", DRBD_CHG_IGN_OPENERS,
	  DRBD_SS_SUCCESS, "fail_io=1" },
	{ "peer is second Primary", 1, 1, "role=Pri", "c0.peer=Pri", 0, DRBD_SS_TWO_PRIMARIES, "" },
	{ "peer promotes, reader", 1, 1, "open_cnt=1", "c0.peer=Pri", 0, DRBD_SS_PRIMARY_READER,
	  "" },
	{ "peer promotes, writer", 1, 1, "open_cnt=1 writable=1", "c0.peer=Pri", 0, DRBD_SS_SUCCESS,
	  "" },
	/* Voluntary disconnect / detach / outdate */
	{ "disconnect loses quorum", 1, 1, "role=Pri quorum=majority",
	  "c0.cs=Disconnecting p0.repl=Off", 0, DRBD_SS_NO_QUORUM, "",
	  "1 of 2 nodes visible, need 2 for quorum" },
	{ "unrelated change finds quorum gone", 1, 1,
	  "role=Pri quorum=majority min-red=2 p0.pdsk=Inconsistent", "",
	  DRBD_CHG_FORCE_RECALC, DRBD_SS_SUCCESS, "susp_quorum=1 have_quorum=0 real_quorum=0" },
	{ "disconnect and outdate peer", 1, 1, "role=Pri quorum=majority",
	  "c0.cs=Disconnecting p0.repl=Off p0.pdsk=Outdated", 0, DRBD_SS_SUCCESS, "c0.peer=Unk" },
	{ "disconnect unfenced", 1, 1, "role=Pri c0.fencing=resource-only",
	  "c0.cs=Disconnecting p0.repl=Off", 0, DRBD_SS_PRIMARY_NOP, "" },
	{ "detach last good disk", 1, 1, "role=Pri p0.pdsk=Inconsistent", "disk=Detaching", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK, "" },
	{ "detach Diskless", 1, 1, "disk=Diskless", "disk=Detaching", 0, DRBD_SS_SUCCESS,
	  "disk=Diskless" },
	{ "fail Diskless", 1, 1, "disk=Diskless", "disk=Failed", DRBD_CHG_HARD, DRBD_SS_IS_DISKLESS,
	  "" },
	{ "attach in handshake", 1, 1, "disk=Diskless OFF0 p0.+handshake_running", "disk=Attaching",
	  0, DRBD_SS_IN_TRANSIENT_STATE, "" },
	{ "outdate Inconsistent", 1, 1, "OFF0 disk=Inconsistent", "disk=Outdated", 0,
	  DRBD_SS_LOWER_THAN_OUTDATED, "" },
	{ "outdate beside Primary", 1, 1, "c0.peer=Pri", "disk=Outdated", 0,
	  DRBD_SS_CONNECTED_OUTDATES, "" },
	{ "outdate Primary", 1, 1, "role=Pri", "disk=Outdated", 0, DRBD_SS_CONNECTED_OUTDATES, "" },
	{ "outdate and disconnect", 1, 1, "c0.peer=Pri",
	  "disk=Outdated c0.cs=Disconnecting p0.repl=Off", 0, DRBD_SS_SUCCESS,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "peer attaches, no bitmap", 1, 1, "p0.bitmap=0 p0.pdsk=Diskless", "p0.pdsk=Inconsistent",
	  0, DRBD_SS_ATTACH_NO_BITMAP, "" },
	{ "Diskless peer fails", 1, 1, "p0.pdsk=Diskless", "p0.pdsk=Failed", 0, DRBD_SS_SUCCESS,
	  "p0.pdsk=Diskless" },
	{ "attach, peer Diskless", 1, 1, "p0.pdsk=Diskless disk=Attaching", "disk=Negotiating", 0,
	  DRBD_SS_SUCCESS, "disk=UpToDate" },
	{ "both Negotiating", 1, 1, "disk=Attaching p0.pdsk=Negotiating", "disk=Negotiating", 0,
	  DRBD_SS_IN_TRANSIENT_STATE, "" },
	/* Replication state */
	{ "verify without algorithm", 1, 1, "", "p0.repl=VerifyS", 0, DRBD_SS_NO_VERIFY_ALG, "" },
	{ "verify during resync", 1, 1, "c0.verify-alg=set p0.repl=SyncSource p0.pdsk=Inconsistent",
	  "p0.repl=VerifyS", 0, DRBD_SS_RESYNC_RUNNING, "" },
	{ "invalidate Diskless", 1, 1, "disk=Diskless", "p0.repl=StartingSyncT", 0, DRBD_SS_SUCCESS,
	  "p0.repl=Established" },
	{ "invalidate", 1, 1, "", "p0.repl=StartingSyncT", 0, DRBD_SS_SUCCESS, "disk=Outdated" },
	{ "resync during resync", 1, 1, "p0.repl=SyncSource p0.pdsk=Inconsistent",
	  "p0.repl=WFBitMapS", 0, DRBD_SS_RESYNC_RUNNING, "" },
	{ "WFBitMapT", 1, 1, "", "p0.repl=WFBitMapT", 0, DRBD_SS_SUCCESS, "disk=Outdated" },
	{ "WFBitMapT as Primary", 1, 1, "role=Pri", "p0.repl=WFBitMapT", 0, DRBD_SS_SUCCESS,
	  "disk=Outdated" },
	{ "SyncSource", 1, 1, "p0.repl=WFBitMapS", "p0.repl=SyncSource", 0, DRBD_SS_SUCCESS,
	  "p0.pdsk=Inconsistent" },
	{ "SyncTarget", 1, 1, "p0.repl=WFBitMapT disk=Outdated", "p0.repl=SyncTarget", 0,
	  DRBD_SS_SUCCESS, "disk=Inconsistent p0.resync_active=1" },
	{ "pause", 1, 1, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS, "p0.repl=PausedSyncT" },
	{ "source fails", 1, 1, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p0.pdsk=Failed", 0, DRBD_SS_SUCCESS, "p0.repl=Established p0.resync_active=0" },
	{ "better source, drain", 2, 1, "p0.repl=SyncTarget p0.resync_active=1 p0.oos_bits=5000\n"
	  "p1.repl=WFBitMapT p1.oos_bits=100 disk=Inconsistent", "p1.repl=SyncTarget", 0,
	  DRBD_SS_SUCCESS, "p0.repl=PausedSyncT p1.repl=PausedSyncT" },
	{ "better source", 2, 1,
	  "p0.repl=SyncTarget p0.oos_bits=5000 p1.repl=WFBitMapT p1.oos_bits=100 disk=Inconsistent",
	  "p1.repl=SyncTarget", 0, DRBD_SS_SUCCESS,
	  "p0.repl=PausedSyncT p0.rs_susp_other_c=1 p1.resync_active=1" },
	{ "similar source", 2, 1,
	  "p0.repl=SyncTarget p0.oos_bits=300 p1.repl=WFBitMapT p1.oos_bits=100 disk=Inconsistent",
	  "p1.repl=SyncTarget", 0, DRBD_SS_SUCCESS,
	  "p0.resync_active=1 p1.repl=PausedSyncT p1.rs_susp_other_c=1" },
	{ "source while target", 2, 1, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p1.repl=SyncSource", 0, DRBD_SS_SUCCESS,
	  "p1.pdsk=Consistent p1.repl=PausedSyncS p1.rs_susp_other_c=1" },
	{ "invalidate, two peers", 2, 1, "", "p0.repl=StartingSyncT", 0, DRBD_SS_SUCCESS,
	  "disk=Inconsistent p1.repl=PausedSyncT" },
	/* (Re)connecting, following neighbors */
	{ "connect Outdated", 1, 1, "OFF0 disk=Outdated",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "disk=UpToDate" },
	{ "unstable peer", 1, 1, "OFF0 disk=Outdated p0.unstable",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "" },
	{ "peer became stable", 1, 1, "disk=Outdated p0.just-stable", "", DRBD_CHG_FORCE_RECALC,
	  DRBD_SS_SUCCESS, "disk=UpToDate p0.-got_stable" },
	{ "peer became UpToDate", 1, 1, "disk=Outdated p0.pdsk=Outdated", "p0.pdsk=UpToDate", 0,
	  DRBD_SS_SUCCESS, "disk=UpToDate" },
	{ "connect Consistent", 1, 1, "OFF0 disk=Consistent",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Consistent", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "disk=UpToDate" },
	{ "connect Consistent, 8.4", 1, 1, "OFF0 disk=Consistent c0.apv=101",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Consistent", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "disk=UpToDate p0.pdsk=UpToDate" },
	{ "reconciliation due", 1, 1, "OFF0 disk=Consistent p0.+reconcile_owed",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Consistent", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "" },
	{ "diskless Primary, same UUID", 1, 1, "OFF0 disk=Outdated",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "disk=UpToDate" },
	{ "diskless Primary, other UUID", 1, 1, "OFF0 p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "disk=Consistent try_resync_from=1" },
	{ "peer has other UUID", 1, 1, "OFF0 role=Pri disk=Diskless p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "p0.pdsk=Consistent" },
	{ "nothing exposed yet", 1, 1, "OFF0 role=Pri disk=Diskless p0.peer_uuid=0x2000 exposed=0",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "" },
	{ "data is back", 1, 1, "OFF0 role=Pri disk=Diskless on-no-data=suspend-io susp_nod=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "susp_nod=0" },
	{ "data is back, far member", 2, 1,
	  "OFF1 OFF0 role=Pri disk=Diskless on-no-data=suspend-io susp_nod=1 members=7",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "+resume_held" },
	{ "quorum is back", 1, 1,
	  "OFF0 role=Pri quorum=majority have_quorum=0 real_quorum=0 susp_quorum=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "susp_quorum=0 have_quorum=1 real_quorum=1" },
	{ "quorum is back, new UUID", 1, 1,
	  "OFF0 role=Pri quorum=majority have_quorum=0 real_quorum=0 susp_quorum=1 +want_new_uuid",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "susp_quorum=0 susp_uuid=1 have_quorum=1 real_quorum=1" },
	{ "quorum is back with io-error, new UUID", 1, 1,
	  "OFF0 role=Pri quorum=majority have_quorum=0 real_quorum=0 on-no-quorum=io-error +want_new_uuid",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  DRBD_SS_SUCCESS, "susp_uuid=1 have_quorum=1 real_quorum=1" },
	/* Suspension, options, negotiation, replication flags */
	{ "set io-error", 1, 1,
	  "OFF0 role=Pri quorum=majority have_quorum=0 real_quorum=0 susp_quorum=1 on-no-quorum=io-error",
	  "", DRBD_CHG_FORCE_RECALC, DRBD_SS_SUCCESS, "susp_quorum=0" },
	{ "quorum turned off", 1, 1,
	  "OFF0 role=Pri quorum=off have_quorum=0 real_quorum=0 susp_quorum=1", "",
	  DRBD_CHG_FORCE_RECALC, DRBD_SS_SUCCESS, "susp_quorum=0 have_quorum=1 real_quorum=1" },
	{ "restored quorum", 1, 1,
	  "OFF0 quorum=majority have_quorum=0 real_quorum=0 disk=Attaching +restore_quorum",
	  "disk=UpToDate", 0, DRBD_SS_SUCCESS, "have_quorum=1" },
	{ "redundancy of volume 1", 1, 2, "quorum=majority role=Pri min-red=2",
	  "p0.1.pdsk=Inconsistent", 0, DRBD_SS_NO_QUORUM, "",
	  "1 of 2 nodes up_to_date, need 2 for quorum-minimum-redundancy" },
	{ "negotiated target", 1, 1, "disk=Negotiating p0.neg=WFBitMapT", "", DRBD_CHG_FORCE_RECALC,
	  DRBD_SS_SUCCESS, "disk=Inconsistent p0.repl=WFBitMapT" },
	{ "negotiation failed", 1, 1, "disk=Negotiating p0.neg=NO_RESULT", "",
	  DRBD_CHG_FORCE_RECALC, DRBD_SS_SUCCESS, "disk=Detaching" },
	{ "negotiation pending", 1, 1, "disk=Negotiating p0.neg=pending", "", DRBD_CHG_FORCE_RECALC,
	  DRBD_SS_SUCCESS, "" },
	{ "negotiated both ways", 2, 1,
	  "disk=Negotiating p0.neg=WFBitMapS p1.neg=WFBitMapT p0.pdsk=Outdated", "",
	  DRBD_CHG_FORCE_RECALC, DRBD_SS_SUCCESS,
	  "disk=Inconsistent p0.repl=WFBitMapS p1.repl=WFBitMapT" },
	{ "stop replicating", 1, 1, "p0.-replicate_next", "p0.pdsk=Inconsistent", 0,
	  DRBD_SS_SUCCESS, "p0.replication=0" },
	{ "peer stops replicating", 1, 1, "p0.-peer_replicate_next p0.repl=WFBitMapT disk=Outdated",
	  "p0.repl=SyncTarget", 0, DRBD_SS_SUCCESS,
	  "disk=Inconsistent p0.resync_active=1 p0.peer_replication=0" },
};

KUNIT_ARRAY_PARAM_DESC(vector, vectors, name);

static void vector_test(struct kunit *test)
{
	const struct vector *row = test->param_value;
	struct rows_world *is = rows_world(test, row->peers, row->volumes, row->given);
	struct rows_world *want = rows_world(test, row->peers, row->volumes, row->given);
	struct drbd_state_reason why;

	rows_read(test, is, DRBD_NEW, row->request);
	KUNIT_ASSERT_EQ(test, rows_change(is, row->flags, &why), row->rv);
	if (row->rv < DRBD_SS_SUCCESS) {
		KUNIT_EXPECT_STREQ(test, &why.text[0], row->text ?: "");
		return;
	}
	rows_read(test, want, DRBD_NEW, row->request);
	rows_read(test, want, DRBD_NEW, row->implied);
	rows_expect(test, is, want);
}

/*
 * Results of all connection state transitions: o ok, - nothing to do, A already
 * StandAlone, C need connection, T transient state, s transient for soft
 * requests only.
 */
static const char matrix[10][11] = {
	"-AoCCCCCCC",	/* StandAlone */
	"o-TTTTTTTT",	/* Disconnecting */
	"os-ooooooo",	/* Unconnected */
	"Too-TTTTTT",	/* Timeout */
	"TooT-TTTTT",	/* BrokenPipe */
	"TooTT-TTTT",	/* NetworkFailure */
	"TooTTT-TTT",	/* ProtocolError */
	"TooTTTT-TT",	/* TearDown */
	"oooooooo-o",	/* Connecting */
	"ooooooooo-",	/* Connected */
};

static enum drbd_rv matrix_rv(char c, unsigned int flags)
{
	switch (c) {
	case '-':
		return DRBD_SS_NOTHING_TO_DO;
	case 'A':
		return DRBD_SS_ALREADY_STANDALONE;
	case 'C':
		return DRBD_SS_NEED_CONNECTION;
	case 'T':
		return DRBD_SS_IN_TRANSIENT_STATE;
	case 's':
		return flags ? DRBD_SS_SUCCESS : DRBD_SS_IN_TRANSIENT_STATE;
	default:
		return DRBD_SS_SUCCESS;
	}
}

static void matrix_test(struct kunit *test)
{
	struct drbd_state_reason why;
	int old, new, hard;

	for (old = 0; old <= DRBD_C_CONNECTED; old++) {
		for (new = 0; new <= DRBD_C_CONNECTED; new++) {
			for (hard = 0; hard < 2; hard++) {
				unsigned int flags = hard ? DRBD_CHG_HARD : 0;
				struct rows_world *w = rows_world(test, 1, 1,
								  old < 9 ? "OFF0" : "");

				w->conn[0].old.cstate = old;
				drbd_state_begin(&w->s);
				drbd_state_set_cstate(&w->s, 0, new);
				KUNIT_EXPECT_EQ_MSG(test, rows_change(w, flags, &why),
						    matrix_rv(matrix[old][new], flags),
						    "%s -> %s", drbd_conn_name(old),
						    drbd_conn_name(new));
			}
		}
	}
}

/* Refusals that the table above does not cover, and their boundary cases */
struct refusal {
	const char *name;
	unsigned int peers;
	unsigned int volumes;
	const char *given;
	const char *request;
	unsigned int flags;
	enum drbd_rv rv;
};

/* Peer 0 is a mirror with marked blocks, and peer 1 a remote disk. */
#define MIRROR_AWAY "OFF0 p0.has_oos=1 c1.async=1 "
/* UpToDate, and DRBD_MDF_{REMOTE_COPY,OVERWRITTEN,OVERWRITTEN_PRIMARY} */
#define OVERWRITTEN MIRROR_AWAY "md_flags=0xe000011 "
/* was UpToDate, and DRBD_MDF_SYNC_MIRROR */
#define DETACHED "disk=Diskless md_flags=0x1000011 c1.async=1 p1.has_oos=1 "

static const struct refusal refusals[] = {
	{ "two Primaries: the second peer", 2, 1, "c1.peer=Pri", "role=Pri", 0,
	  DRBD_SS_TWO_PRIMARIES },
	{ "two Primaries: not if Primary already", 2, 1, "role=Pri c1.peer=Pri",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "promote in handshake", 1, 1, "OFF0 p0.+handshake_running", "role=Pri", 0,
	  DRBD_SS_IN_TRANSIENT_STATE },
	{ "promote after the handshake", 1, 1, "p0.+handshake_running", "role=Pri", 0,
	  DRBD_SS_SUCCESS },
	{ "promote while an 8.4 Primary is torn down", 1, 1, "OFF0 c0.apv=101 c0.notice=1",
	  "role=Pri", 0, DRBD_SS_IN_TRANSIENT_STATE },
	{ "two Primaries: before handshake", 2, 1, "OFF0 p0.+handshake_running c1.peer=Pri",
	  "role=Pri", 0, DRBD_SS_TWO_PRIMARIES },
	{ "peer promotes: not while failing I/O", 1, 1, "open_cnt=1 fail_io=1", "c0.peer=Pri", 0,
	  DRBD_SS_SUCCESS },
	{ "peer promotes: with two primaries", 1, 1, "role=Pri c0.two-primaries=1", "c0.peer=Pri",
	  0, DRBD_SS_SUCCESS },
	{ "peer promotes: the second volume", 1, 2, "d1.open_cnt=1", "c0.peer=Pri", 0,
	  DRBD_SS_PRIMARY_READER },
	{ "detach in handshake", 2, 1, "OFF1 p1.+handshake_running", "disk=Detaching", 0,
	  DRBD_SS_IN_TRANSIENT_STATE },
	{ "detach with writes of a lost Primary", 1, 1, "OFF0 c0.+owes_writes", "disk=Detaching", 0,
	  DRBD_SS_IN_TRANSIENT_STATE },
	{ "writes of a lost Primary: forced detach", 1, 1, "OFF0 c0.+owes_writes", "disk=Detaching",
	  DRBD_CHG_HARD, DRBD_SS_SUCCESS },
	{ "writes of a lost Primary: Inconsistent", 1, 1, "OFF0 c0.+owes_writes disk=Inconsistent",
	  "disk=Detaching", 0, DRBD_SS_SUCCESS },
	{ "writes of a lost Primary: outdate", 1, 1, "OFF0 c0.+owes_writes", "disk=Outdated", 0,
	  DRBD_SS_SUCCESS },
	{ "end of an attach in handshake", 2, 1, "OFF1 p1.+handshake_running disk=Attaching",
	  "disk=Negotiating", 0, DRBD_SS_IN_TRANSIENT_STATE },
	{ "handshake, already detaching", 2, 1, "OFF1 p1.+handshake_running disk=Detaching",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "handshake, already attaching", 1, 1, "disk=Attaching OFF0 p0.+handshake_running",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "open device: the second volume", 1, 2, "role=Pri d1.writable=1", "role=Sec", 0,
	  DRBD_SS_DEVICE_IN_USE },
	{ "diskless: cannot become UpToDate", 1, 1, "disk=Diskless", "disk=UpToDate", 0,
	  DRBD_SS_IS_DISKLESS },
	{ "diskless: not for attach", 1, 1, "disk=Diskless", "disk=Attaching", 0, DRBD_SS_SUCCESS },
	{ "outdate: of an attach", 1, 1, "disk=Attaching", "disk=Outdated", 0, DRBD_SS_SUCCESS },
	{ "outdate: end of a resync", 1, 1,
	  "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 disk=Outdated", 0, DRBD_SS_SUCCESS },
	{ "data access: Primary without data before", 1, 1, "role=Pri OFF0 disk=Inconsistent",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "data access: no remote reads", 1, 1, "c0.remote-read=0 disk=Inconsistent", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: peers have different data", 2, 1,
	  "disk=Inconsistent p0.peer_uuid=0x2000 p1.peer_uuid=0x3000", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: peers have the same data", 2, 1,
	  "disk=Inconsistent p0.peer_uuid=0x2000 p1.peer_uuid=0x2001", "role=Pri", 0,
	  DRBD_SS_SUCCESS },
	{ "data access: local disk is UpToDate", 2, 1, "p0.peer_uuid=0x2000 p1.peer_uuid=0x3000",
	  "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "data access: a peer is a generation ahead", 1, 1,
	  "p0.peer_uuid=0x2000 p0.+has_exposed", "role=Pri", 0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: an Outdated peer is a generation ahead", 1, 1,
	  "p0.pdsk=Outdated p0.peer_uuid=0x2000 p0.+has_exposed", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: a peer has the same generation", 1, 1, "p0.+has_exposed", "role=Pri", 0,
	  DRBD_SS_SUCCESS },
	{ "data access: newer data on its way", 2, 1,
	  "disk=Inconsistent p0.repl=PausedSyncT p0.pdsk=Inconsistent p0.peer_uuid=0x2000",
	  "role=Pri", 0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: newer data about to come", 2, 1,
	  "disk=Outdated p0.repl=WFBitMapT p0.pdsk=Outdated p0.peer_uuid=0x2000", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "data access: the rest of the same data on its way", 2, 1,
	  "disk=Inconsistent p0.repl=SyncTarget p0.pdsk=Outdated", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "data access: peers with newer data in reach", 2, 1,
	  "disk=Inconsistent p0.repl=SyncTarget p0.pdsk=Outdated p0.peer_uuid=0x2000\n"
	  "p1.repl=PausedSyncT p1.peer_uuid=0x2000", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: overwritten", 2, 1,
	  OVERWRITTEN, "role=Pri", 0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "lag: forced", 2, 1,
	  OVERWRITTEN, "role=Pri", DRBD_CHG_FORCE_UP_TO_DATE, DRBD_SS_SUCCESS },
	{ "lag: not overwritten", 2, 1,
	  MIRROR_AWAY "crashed_primary=1", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: about to be overwritten", 2, 1,
	  MIRROR_AWAY "crashed_primary=1 disk=Outdated p1.repl=WFBitMapT", "role=Pri", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "lag: a mirror has caught up with the remote disk", 2, 1,
	  MIRROR_AWAY "md_flags=0x6000011", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: nothing marked", 2, 1,
	  OVERWRITTEN "p0.has_oos=0", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: no mirror", 2, 1,
	  OVERWRITTEN "c0.async=1", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: the mirror never had a disk", 2, 1,
	  OVERWRITTEN "slot1=0x80010000", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: the mirror is Outdated", 2, 1,
	  OVERWRITTEN "p0.pdsk=Outdated slot1=0x80010012", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: the mirror was left behind", 2, 1,
	  OVERWRITTEN "p0.bitmap_uuid=0x800", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: the mirror is our source", 2, 1,
	  "md_flags=0xc000000 p0.has_oos=1 c1.async=1 disk=Inconsistent\n"
	  "p0.repl=SyncTarget", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: detached mirror", 2, 1,
	  DETACHED "OFF0", "role=Pri", 0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "lag: detached after the resync", 2, 1,
	  DETACHED "OFF0 p1.has_oos=0", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: detached beside a Primary", 2, 1,
	  DETACHED "OFF0 md_flags=0x1000001", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: detached, the remote disk has moved on", 2, 1,
	  DETACHED "OFF0 p1.peer_uuid=0x2000", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: detached, but a remote node itself", 2, 1,
	  DETACHED "OFF0 md_flags=0x3000011", "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "lag: detached, with a second mirror", 2, 1,
	  DETACHED, "role=Pri", 0, DRBD_SS_SUCCESS },
	{ "open device: reader loses data", 1, 1, "open_cnt=1 disk=Diskless",
	  "c0.cs=Disconnecting p0.repl=Off", 0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "open device: no veto on a local change", 1, 1, "open_cnt=1 OFF0", "disk=Outdated",
	  DRBD_CHG_LOCAL_ONLY, DRBD_SS_SUCCESS },
	{ "open device: reads fail anyway", 1, 1, "open_cnt=1 disk=Diskless fail_io=1",
	  "c0.cs=Disconnecting p0.repl=Off", 0, DRBD_SS_SUCCESS },
	{ "open device: no reader", 1, 1, "disk=Diskless", "c0.cs=Disconnecting p0.repl=Off", 0,
	  DRBD_SS_SUCCESS },
	{ "open device: had none before", 1, 1, "open_cnt=1 OFF0 disk=Inconsistent",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "quorum: had none before", 1, 1,
	  "role=Pri OFF0 quorum=majority have_quorum=0 real_quorum=0", "p0.rs_susp_user=1", 0,
	  DRBD_SS_SUCCESS },
	{ "negotiating: two peers", 2, 1, "p0.pdsk=Negotiating", "p1.pdsk=Negotiating", 0,
	  DRBD_SS_IN_TRANSIENT_STATE },
	{ "unfenced peer: already Primary", 1, 1, "role=Pri OFF0 c0.fencing=resource-only",
	  "p0.rs_susp_user=1", 0, DRBD_SS_SUCCESS },
	{ "unfenced peer: of the other volume", 1, 2,
	  "c0.fencing=resource-only OFF0(Connecting,Outdated)\n"
	  "p0.1.pdsk=DUnknown", "role=Pri", 0, DRBD_SS_PRIMARY_NOP },
	{ "outdate: target beside a Primary", 2, 1, "c0.peer=Pri disk=Consistent",
	  "disk=Outdated p1.repl=WFBitMapT", 0, DRBD_SS_SUCCESS },
	{ "outdate: source beside a Primary", 2, 1, "c0.peer=Pri",
	  "disk=Outdated p1.repl=WFBitMapS", 0, DRBD_SS_CONNECTED_OUTDATES },
	{ "outdate: Diskless Primary comes", 1, 1, "OFF0",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless disk=Outdated", 0,
	  DRBD_SS_SUCCESS },
	{ "verify-alg: the second peer", 2, 1, "c0.verify-alg=set", "p1.repl=VerifyS", 0,
	  DRBD_SS_NO_VERIFY_ALG },
	{ "verify-alg: verify", 1, 1, "c0.verify-alg=set", "p0.repl=VerifyS", 0, DRBD_SS_SUCCESS },
	{ "verify: protocol", 1, 1, "c0.verify-alg=set c0.apv=87", "p0.repl=VerifyT", 0,
	  DRBD_SS_NOT_SUPPORTED },
	{ "resync running: target", 1, 1, "p0.repl=PausedSyncT disk=Inconsistent",
	  "p0.repl=WFBitMapT", 0, DRBD_SS_RESYNC_RUNNING },
	{ "full sync from a bad peer disk", 1, 1, "p0.pdsk=Inconsistent", "p0.repl=StartingSyncT",
	  0, DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "full sync from a bad local disk", 1, 1, "disk=Outdated", "p0.repl=StartingSyncS", 0,
	  DRBD_SS_NO_UP_TO_DATE_DISK },
	{ "resync running: source", 1, 1, "p0.repl=VerifyS", "p0.repl=StartingSyncS", 0,
	  DRBD_SS_RESYNC_RUNNING },
	{ "verify: not connected", 1, 1, "OFF0 c0.verify-alg=set", "p0.repl=VerifyS", 0,
	  DRBD_SS_NEED_CONNECTION },
	{ "verify: goes on", 1, 1, "c0.verify-alg=set p0.repl=VerifyS", "p0.rs_susp_user=1", 0,
	  DRBD_SS_SUCCESS },
	{ "invalidate: not connected", 1, 1, "OFF0(Connecting,Outdated)", "p0.repl=StartingSyncS",
	  0, DRBD_SS_NEED_CONNECTION },
	{ "resync: not connected", 1, 1, "OFF0(Connecting,Outdated)", "p0.repl=SyncSource", 0,
	  DRBD_SS_NEED_CONNECTION },
	{ "resync: not with the connect", 1, 1, "OFF0(Connecting,Outdated)",
	  "c0.cs=Connected c0.peer=Sec p0.repl=SyncSource", 0, DRBD_SS_NEED_CONNECTION },
	{ "no bitmap: still diskless", 1, 1, "p0.bitmap=0 p0.pdsk=Diskless", "p0.rs_susp_user=1", 0,
	  DRBD_SS_SUCCESS },
	{ "no bitmap: unknown is no disk", 1, 1, "p0.bitmap=0 p0.pdsk=Diskless",
	  "c0.cs=TearDown p0.repl=Off", 0, DRBD_SS_SUCCESS },
	{ "nothing", 1, 1, "", "", 0, DRBD_SS_NOTHING_TO_DO },
	{ "pending got_stable", 1, 1, "p0.+got_stable", "", 0, DRBD_SS_SUCCESS },
};

KUNIT_ARRAY_PARAM_DESC(refusal, refusals, name);

static void refusal_test(struct kunit *test)
{
	const struct refusal *row = test->param_value;
	struct rows_world *w = rows_world(test, row->peers, row->volumes, row->given);
	struct drbd_state_reason why;

	rows_read(test, w, DRBD_NEW, row->request);
	KUNIT_EXPECT_EQ(test, rows_change(w, row->flags, &why), row->rv);
}

/* A diskless Primary's quorum message has no node counts. */
static void diskless_quorum_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 1, 1, "disk=Diskless quorum=majority");
	struct drbd_state_reason why;

	w->s.new.role = DRBD_ROLE_PRIMARY;
	w->dev[0].new.have_quorum = false;
	KUNIT_EXPECT_EQ(test, drbd_state_validate(&w->s, 0, &why), DRBD_SS_NO_QUORUM);
	KUNIT_EXPECT_STREQ(test, &why.text[0], "no UpToDate peer with quorum");
	w->dev[0].new.disk = DRBD_D_ATTACHING;
	KUNIT_EXPECT_EQ(test, drbd_state_validate(&w->s, 0, &why), DRBD_SS_NO_QUORUM);
	KUNIT_EXPECT_STREQ(test, &why.text[0], "no UpToDate peer with quorum");
	KUNIT_EXPECT_EQ(test, drbd_state_validate(&w->s, DRBD_CHG_HARD, &why), DRBD_SS_SUCCESS);
}

struct cw_row {
	const char *name;
	unsigned int peers;
	const char *given;
	const char *request;
	unsigned int flags;
	enum drbd_state_cw_kind kind;
	int volume;
	int target;
};

/* Which changes are cluster-wide */
static const struct cw_row cw_rows[] = {
	{ "promote", 1, "", "role=Pri", 0, DRBD_CW_PROMOTE, -1, -1 },
	{ "demote", 1, "role=Pri", "role=Sec", 0, DRBD_CW_DEMOTE, -1, -1 },
	{ "connect", 2, "OFF1", "c1.cs=Connected p1.repl=Established", 0,
	  DRBD_CW_CONNECT, -1, 2 },
	{ "disconnect", 2, "", "c1.cs=Disconnecting p1.repl=Off", 0,
	  DRBD_CW_DISCONNECT, -1, 2 },
	{ "disconnect of what is not connected", 1, "OFF0", "c0.cs=Disconnecting", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "lost", 1, "", "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD,
	  DRBD_CW_NONE, -1, -1 },
	{ "attach", 1, "disk=Attaching", "disk=Negotiating", 0, DRBD_CW_ATTACH, 0, -1 },
	{ "attach, peers diskless", 1, "disk=Attaching p0.pdsk=Diskless", "disk=Negotiating", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "attach, not connected", 1, "disk=Attaching OFF0(Connecting,Outdated)",
	  "disk=Negotiating", 0, DRBD_CW_NONE, -1, -1 },
	{ "attach, 8.4 peer", 2, "disk=Attaching c1.apv=101", "disk=Negotiating", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "detach", 1, "", "disk=Detaching", 0, DRBD_CW_DETACH, 0, -1 },
	{ "detach, not connected", 1, "OFF0", "disk=Detaching", 0, DRBD_CW_NONE, -1, -1 },
	{ "detach by force", 1, "", "disk=Detaching", DRBD_CHG_HARD, DRBD_CW_NONE, -1, -1 },
	{ "full sync S", 1, "", "p0.repl=StartingSyncS", 0, DRBD_CW_REPL, 0, 1 },
	{ "full sync T", 2, "", "p1.repl=StartingSyncT", 0, DRBD_CW_REPL, 0, 2 },
	{ "full sync, not connected", 1, "OFF0", "p0.repl=StartingSyncS", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "verify", 1, "", "p0.repl=VerifyS", 0, DRBD_CW_REPL, 0, 1 },
	{ "verify while syncing", 1, "p0.repl=SyncSource", "p0.repl=VerifyS", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "bitmap sync S", 1, "", "p0.repl=WFBitMapS", DRBD_CHG_CLUSTER_WIDE,
	  DRBD_CW_REPL, 0, 1 },
	{ "bitmap sync T", 1, "", "p0.repl=WFBitMapT", DRBD_CHG_CLUSTER_WIDE,
	  DRBD_CW_REPL, 0, 1 },
	{ "bitmap sync, agreed before", 1, "", "p0.repl=WFBitMapT", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "volume removed", 1, "", "p0.repl=Off", 0, DRBD_CW_REPL, 0, 1 },
	{ "volume removed while syncing", 1, "p0.repl=SyncSource", "p0.repl=Off", 0,
	  DRBD_CW_NONE, -1, -1 },
	{ "outdate", 1, "", "disk=Outdated", 0, DRBD_CW_NONE, -1, -1 },
	{ "suspend", 1, "", "susp_user=1", 0, DRBD_CW_NONE, -1, -1 },
	{ "pause", 1, "", "p0.rs_susp_user=1", 0, DRBD_CW_NONE, -1, -1 },
	{ "local only", 1, "", "role=Pri", DRBD_CHG_LOCAL_ONLY, DRBD_CW_NONE, -1, -1 },
	{ "prepare", 1, "", "role=Pri", DRBD_CHG_PREPARE, DRBD_CW_NONE, -1, -1 },
	{ "prepared", 1, "", "role=Pri", DRBD_CHG_PREPARED, DRBD_CW_NONE, -1, -1 },
	{ "own commit", 1, "", "role=Pri", DRBD_CHG_OWN_TWOPC, DRBD_CW_NONE, -1, -1 },
};

KUNIT_ARRAY_PARAM_DESC(cw, cw_rows, name);

static void cw_test(struct kunit *test)
{
	const struct cw_row *row = test->param_value;
	struct rows_world *w = rows_world(test, row->peers, 1, row->given);
	struct drbd_state_cw cw;

	rows_read(test, w, DRBD_NEW, row->request);
	drbd_state_cluster_wide(&w->s, row->flags, &cw);
	KUNIT_EXPECT_EQ(test, cw.kind, row->kind);
	KUNIT_EXPECT_EQ(test, cw.volume, row->volume);
	KUNIT_EXPECT_EQ(test, cw.target, row->target);
}

static struct kunit_case validate_cases[] = {
	KUNIT_CASE_PARAM(vector_test, vector_gen_params),
	KUNIT_CASE(matrix_test),
	KUNIT_CASE_PARAM(refusal_test, refusal_gen_params),
	KUNIT_CASE(diskless_quorum_test),
	KUNIT_CASE_PARAM(cw_test, cw_gen_params),
	{}
};

static struct kunit_suite validate_suite = {
	.name = "drbd-state-validate",
	.test_cases = validate_cases,
};

kunit_test_suite(validate_suite);
