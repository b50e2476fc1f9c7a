// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for individual sanitizing rules; notation as in state_rows.h
 *
 * These cover what the complete state changes in state_validate_kunit.c do not.
 */

#include <kunit/test.h>

#include "state_rows.h"

struct rule_row {
	const char *name;
	unsigned int peers;
	const char *given;
	const char *request;
	unsigned int flags;
	const char *implied;
};

/* DRBD_MDF_SYNC_MIRROR | DRBD_MDF_CONSISTENT, with a protocol A peer */
#define OUTDATED_MIRROR "disk=Outdated md_flags=0x1000001 c0.async=1 "

static const struct rule_row rule_rows[] = {
	{ "ignore outdate", 1, "disk=Inconsistent", "disk=Outdated", DRBD_CHG_IGN_OUTD,
	  "disk=Inconsistent" },
	{ "ignore outdate: UpToDate disk is outdated", 1, "", "disk=Outdated", DRBD_CHG_IGN_OUTD,
	  "" },
	{ "negotiation: forgets old results", 1, "disk=Attaching p0.neg=WFBitMapT",
	  "disk=Negotiating", 0, "p0.neg=pending" },
	{ "negotiation: one is pending", 2, "disk=Negotiating p0.neg=WFBitMapT", "",
	  DRBD_CHG_FORCE_RECALC, "" },
	{ "negotiation: peers without disk do not count", 2, "disk=Negotiating p0.neg=NO_RESULT\n"
	  "p1.pdsk=Diskless", "", DRBD_CHG_FORCE_RECALC, "disk=Detaching" },
	{ "negotiation: no result with another target", 2, "disk=Negotiating p0.neg=NO_RESULT\n"
	  "p0.pdsk=Inconsistent p1.neg=WFBitMapT", "", DRBD_CHG_FORCE_RECALC,
	  "disk=Inconsistent p1.repl=WFBitMapT" },
	{ "negotiation: no result with a target, no source", 2,
	  "disk=Negotiating p0.neg=NO_RESULT\n"
	  "p0.pdsk=Inconsistent p1.neg=Established", "", DRBD_CHG_FORCE_RECALC, "disk=Detaching" },
	{ "negotiation: one has no result", 2,
	  "disk=Negotiating p0.neg=NO_RESULT p0.pdsk=Outdated\n"
	  "p1.neg=Established p1.pdsk=UpToDate", "", DRBD_CHG_FORCE_RECALC, "disk=Detaching" },
	{ "negotiation: stale result for a missing volume", 2,
	  "disk=Negotiating p0.neg=Established\n"
	  "p1.repl=Off p1.pdsk=DUnknown p1.neg=WFBitMapS", "", DRBD_CHG_FORCE_RECALC,
	  "disk=UpToDate" },
	{ "negotiation: source", 1, "disk=Negotiating p0.neg=WFBitMapS p0.pdsk=Outdated", "",
	  DRBD_CHG_FORCE_RECALC, "disk=UpToDate p0.repl=WFBitMapS" },
	{ "negotiation: source without the exposed UUID", 1,
	  "role=Pri disk=Negotiating p0.neg=WFBitMapS exposed=0x7770", "", DRBD_CHG_FORCE_RECALC,
	  "disk=UpToDate p0.repl=WFBitMapS p0.pdsk=Consistent" },
	{ "negotiation: metadata Outdated", 1,
	  "disk=Negotiating p0.pdsk=Outdated p0.neg=Established\n"
	  "md_flags=1", "", DRBD_CHG_FORCE_RECALC, "disk=Outdated" },
	{ "negotiation: metadata Inconsistent", 1, "disk=Negotiating p0.pdsk=Outdated\n"
	  "p0.neg=Established md_flags=16", "", DRBD_CHG_FORCE_RECALC, "disk=Inconsistent" },
	{ "negotiation: metadata Consistent", 1,
	  "disk=Negotiating p0.pdsk=Outdated p0.neg=Established\n"
	  "slot9=0x10004", "", DRBD_CHG_FORCE_RECALC, "disk=Consistent" },
	{ "negotiation: UpToDate neighbour", 1, "disk=Negotiating p0.neg=Established md_flags=0",
	  "", DRBD_CHG_FORCE_RECALC, "disk=UpToDate" },
	{ "negotiation: target of one, the other UpToDate", 2,
	  "disk=Negotiating p0.neg=Established\n"
	  "p1.neg=WFBitMapT", "", DRBD_CHG_FORCE_RECALC, "disk=Inconsistent p1.repl=WFBitMapT" },
	{ "negotiation: Primary has exposed other data", 1,
	  "role=Pri disk=Negotiating p0.pdsk=Diskless exposed=0x7770", "", DRBD_CHG_FORCE_RECALC,
	  "disk=Detaching" },
	{ "negotiation: no resync after a missed write", 1,
	  "role=Pri disk=Negotiating p0.neg=Established +missed_write", "", DRBD_CHG_FORCE_RECALC,
	  "disk=Detaching" },
	{ "negotiation: target after a missed write", 1,
	  "role=Pri disk=Negotiating p0.neg=WFBitMapT +missed_write", "", DRBD_CHG_FORCE_RECALC,
	  "disk=Inconsistent p0.repl=WFBitMapT" },
	{ "negotiation: the UpToDate peer lacks the exposed data too", 1,
	  "role=Pri disk=Negotiating p0.neg=Established p0.+lags exposed=0x7770", "",
	  DRBD_CHG_FORCE_RECALC, "disk=Detaching" },
	{ "negotiation: a Primary without a disk has other data", 2,
	  "disk=Negotiating p0.neg=Established\n"
	  "c1.peer=Pri p1.pdsk=Attaching p1.peer_uuid=0x2000", "", DRBD_CHG_FORCE_RECALC,
	  "disk=Outdated" },
	{ "negotiation: a Primary with a disk has other data", 1,
	  "disk=Negotiating p0.neg=Established c0.peer=Pri\n"
	  "p0.peer_uuid=0x2000", "", DRBD_CHG_FORCE_RECALC, "disk=Outdated" },
	{ "negotiation: no node to ask", 2,
	  "disk=Negotiating p0.pdsk=Diskless p1.pdsk=Diskless md_flags=1", "",
	  DRBD_CHG_FORCE_RECALC, "disk=Outdated" },
	{ "peer disk lost: keeps Inconsistent", 1, "p0.pdsk=Inconsistent p0.oos_bits=1",
	  "c0.cs=TearDown p0.repl=Off", 0, "c0.peer=Unk" },
	{ "peer disk lost: forgets Failed", 1, "p0.pdsk=Failed", "c0.cs=TearDown p0.repl=Off", 0,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "peer disk lost: a target may have finished", 1,
	  "p0.repl=SyncSource p0.pdsk=Inconsistent", "c0.cs=TearDown p0.repl=Off", 0,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "peer disk lost: it may have skipped the initial sync", 1,
	  "p0.pdsk=Inconsistent", "c0.cs=TearDown p0.repl=Off", 0,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "peer disk lost: a target that lacks data", 1,
	  "p0.repl=SyncSource p0.pdsk=Inconsistent p0.oos_bits=1", "c0.cs=TearDown p0.repl=Off", 0,
	  "c0.peer=Unk" },
	{ "source lost", 1, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "c0.cs=TearDown p0.repl=Off", 0, "c0.peer=Unk p0.pdsk=DUnknown p0.resync_active=0" },
	{ "source lost while draining", 1, "p0.resync_active=1", "c0.cs=TearDown p0.repl=Off", 0,
	  "c0.peer=Unk p0.pdsk=DUnknown p0.resync_active=0" },
	{ "dependency cleared", 1, "OFF0(Disconnecting) p0.rs_susp_dependency=1 disk=Diskless",
	  "c0.cs=StandAlone", 0, "p0.rs_susp_dependency=0" },
	{ "dependency cleared: has a disk", 1, "OFF0(Disconnecting) p0.rs_susp_dependency=1",
	  "c0.cs=StandAlone", 0, "" },
	{ "disk fails in resync: own disk", 1,
	  "p0.repl=SyncSource p0.pdsk=Inconsistent p0.+reconcile_running", "disk=Failed",
	  DRBD_CHG_HARD, "p0.repl=Established p0.reconcile_running=0" },
	{ "disk fails in resync: in a handshake", 1, "OFF0 disk=Failed",
	  "c0.cs=Connected c0.peer=Sec p0.repl=WFBitMapS p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "p0.repl=Established p0.pdsk=Outdated" },
	{ "disk fails in resync: does not connect", 1, "OFF0 disk=Diskless",
	  "p0.repl=StartingSyncS", 0, "p0.repl=Off" },
	{ "disk fails in resync: not while Established", 1,
	  "p0.pdsk=Diskless p0.reconcile_running=1", "p0.rs_susp_user=1", 0, "" },
	{ "fencing: promoted while lost", 1, "OFF0 c0.fencing=resource-and-stonith", "role=Pri",
	  DRBD_CHG_HARD, "c0.susp_fen=1" },
	{ "fencing: peer was already lost", 1, "OFF0 role=Pri c0.fencing=resource-and-stonith",
	  "c0.cs=NetworkFailure", DRBD_CHG_HARD, "" },
	{ "fencing: not for resource-only", 1, "role=Pri c0.fencing=resource-only",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "fencing: outdated in time", 1, "role=Pri c0.fencing=resource-and-stonith",
	  "c0.cs=Timeout p0.repl=Off p0.pdsk=Outdated", DRBD_CHG_HARD, "c0.peer=Unk" },
	{ "source choice: 255 bits less", 2,
	  "p0.repl=SyncTarget p0.resync_active=1 p0.oos_bits=355\n"
	  "p1.repl=PausedSyncT p1.rs_susp_other_c=1 p1.oos_bits=100 disk=Inconsistent", "",
	  DRBD_CHG_FORCE_RECALC, "" },
	{ "source choice: 256 bits less", 2,
	  "p0.repl=SyncTarget p0.resync_active=1 p0.oos_bits=356\n"
	  "p1.repl=PausedSyncT p1.rs_susp_other_c=1 p1.oos_bits=100 disk=Inconsistent", "",
	  DRBD_CHG_FORCE_RECALC, "p0.repl=PausedSyncT p1.rs_susp_other_c=0" },
	{ "source choice: tie", 2, "p0.repl=WFBitMapT p1.repl=WFBitMapT disk=Outdated",
	  "p0.repl=SyncTarget p1.repl=SyncTarget", 0,
	  "p0.repl=PausedSyncT p0.rs_susp_other_c=1 p1.resync_active=1 disk=Inconsistent" },
	{ "source choice: suspended ones are no candidates", 2,
	  "p0.repl=WFBitMapT p1.repl=WFBitMapT\n"
	  "disk=Outdated p0.rs_susp_max=1 p1.rs_susp_dependency=1",
	  "p0.repl=SyncTarget p1.repl=SyncTarget", 0,
	  "p0.repl=PausedSyncT p1.repl=PausedSyncT disk=Inconsistent" },
	{ "source choice: Outdated peer", 2, "p0.repl=WFBitMapT p1.repl=WFBitMapT disk=Outdated\n"
	  "p0.pdsk=Outdated p1.rs_susp_user=1", "p0.repl=SyncTarget p1.repl=SyncTarget", 0,
	  "p1.rs_susp_other_c=1\n"
	  "p0.resync_active=1 p1.repl=PausedSyncT disk=Inconsistent" },
	{ "pause source: while all targets are paused", 2, "p0.repl=PausedSyncT p0.rs_susp_user=1\n"
	  "disk=Inconsistent", "p1.repl=SyncSource", 0,
	  "p1.repl=PausedSyncS p1.rs_susp_other_c=1 p1.pdsk=Consistent" },
	{ "pause source: own disk is Inconsistent", 2, "p0.repl=WFBitMapT disk=Inconsistent",
	  "p1.repl=SyncSource", 0, "p1.repl=PausedSyncS p1.pdsk=Consistent" },
	{ "source choice: bad ones are no candidates", 2, "p0.repl=WFBitMapT p1.repl=WFBitMapT\n"
	  "disk=Outdated p0.rs_susp_peer=1 p1.pdsk=Inconsistent",
	  "p0.repl=SyncTarget p1.repl=SyncTarget", 0,
	  "p0.repl=PausedSyncT p1.repl=PausedSyncT disk=Inconsistent" },
	{ "source choice: lagging peer would roll back", 2,
	  "role=Pri exposed=0x7770 disk=Inconsistent\n"
	  "p0.repl=WFBitMapT p0.pdsk=Outdated p0.+lags", "p0.repl=SyncTarget", 0,
	  "p0.repl=PausedSyncT" },
	{ "source choice: lagging peer, local disk has the exposed UUID", 2,
	  "role=Pri disk=Inconsistent p1.pdsk=Outdated\n"
	  "p0.repl=WFBitMapT p0.pdsk=Outdated p0.+lags", "p0.repl=SyncTarget", 0,
	  "p0.resync_active=1 p1.rs_susp_other_c=1" },
	{ "resync: pause", 1, "p0.repl=SyncSource p0.pdsk=Inconsistent", "p0.rs_susp_peer=1", 0,
	  "p0.repl=PausedSyncS" },
	{ "resync: go on", 1, "p0.repl=PausedSyncS p0.rs_susp_user=1", "p0.rs_susp_user=0", 0,
	  "p0.repl=SyncSource p0.pdsk=Inconsistent" },
	{ "invalidate: not with a bad peer", 3, "p1.pdsk=Diskless p2.pdsk=Outdated",
	  "p0.repl=StartingSyncT", 0, "disk=Outdated" },
	{ "invalidate: not with a peer that was left behind", 2, "p1.peer_uuid=0x2000",
	  "p0.repl=StartingSyncT", 0, "disk=Outdated" },
	{ "invalidate: from the second peer", 2, "", "p1.repl=StartingSyncT", 0,
	  "disk=Inconsistent p0.repl=PausedSyncT" },
	{ "8.4 upgrade: not while Off", 1, "OFF0 disk=Consistent c0.apv=101", "p0.rs_susp_user=1",
	  0, "" },
	{ "8.4 upgrade: only Consistent", 1, "disk=Outdated c0.apv=101 p0.pdsk=Inconsistent",
	  "p0.rs_susp_user=1", 0, "" },
	{ "8.4 upgrade: not while Ahead", 1, "disk=Consistent c0.apv=101 p0.pdsk=Consistent",
	  "p0.repl=Ahead", 0, "" },
	{ "a failed disk is not upgraded", 1, "disk=Failed", "disk=UpToDate p0.rs_susp_user=1", 0,
	  "disk=Failed" },
	{ "a disk that is gone is not upgraded", 1, "disk=Diskless", "disk=UpToDate", DRBD_CHG_HARD,
	  "disk=Diskless" },
	{ "8.4 initial source", 1, "c0.apv=101 disk=Inconsistent p0.pdsk=Inconsistent uuid=4\n"
	  "p0.peer_uuid=4", "p0.repl=StartingSyncS", 0, "disk=UpToDate" },
	{ "8.4 initial target", 1, "c0.apv=101 disk=Inconsistent p0.pdsk=Inconsistent uuid=4\n"
	  "p0.peer_uuid=4", "p0.repl=StartingSyncT", 0, "p0.pdsk=UpToDate" },
	{ "peer disk fails: while detached", 1, "p0.pdsk=Diskless", "p0.pdsk=Detaching", 0,
	  "p0.pdsk=Diskless" },
	{ "follow peer: to Consistent", 1, "disk=Outdated p0.pdsk=Consistent p0.+got_stable", "", 0,
	  "disk=Consistent p0.got_stable=0" },
	{ "follow peer: to Consistent, not with a Primary in sight", 2,
	  "disk=Outdated p0.pdsk=Consistent p0.+got_stable c1.peer=Pri", "", 0, "p0.got_stable=0" },
	{ "Consistent source", 2, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent\n"
	  "p0.pdsk=Consistent c1.peer=Sec", "p0.repl=Established disk=Consistent", 0, "" },
	{ "Consistent source beside a Primary", 2, "p0.repl=SyncTarget p0.resync_active=1\n"
	  "disk=Inconsistent p0.pdsk=Consistent c1.peer=Pri", "p0.repl=Established disk=Consistent",
	  0, "disk=Outdated" },
	{ "mirror: overwrites a remote disk", 1, OUTDATED_MIRROR,
	  "p0.repl=WFBitMapS", 0, "disk=UpToDate p0.pdsk=Consistent" },
	{ "mirror: overwrites a Consistent one", 1, OUTDATED_MIRROR "p0.pdsk=Consistent",
	  "p0.repl=WFBitMapS", 0, "disk=UpToDate" },
	{ "mirror: overwrites an older one", 1, OUTDATED_MIRROR "p0.peer_uuid=0x2000",
	  "p0.repl=WFBitMapS", 0, "p0.pdsk=Consistent" },
	{ "mirror: outdated by command", 1, OUTDATED_MIRROR "outdated=1",
	  "p0.repl=WFBitMapS", 0, "p0.pdsk=Consistent" },
	{ "fenced: the Primary is away", 2, "OFF0 c0.may_be_primary=1 c0.fencing=2 outdated=1\n"
	  "disk=Outdated p1.+got_stable", "", 0, "p1.got_stable=0" },
	{ "fenced: during a resync", 2, "OFF0 c0.may_be_primary=1 c0.fencing=2 outdated=1\n"
	  "disk=Inconsistent p1.repl=SyncTarget", "p1.repl=Established disk=UpToDate", 0,
	  "disk=Outdated" },
	{ "fenced: there is a new Primary", 2, "OFF0 c0.may_be_primary=1 c0.fencing=2 outdated=1\n"
	  "disk=Inconsistent p1.repl=SyncTarget c1.peer=Pri", "p1.repl=Established disk=UpToDate",
	  0, "" },
	{ "follow peer: after its attach", 1, "disk=Outdated p0.pdsk=Negotiating",
	  "p0.pdsk=UpToDate", 0, "disk=UpToDate" },
	{ "follow peer: not after an attach of other data", 1, "disk=Outdated p0.pdsk=Negotiating\n"
	  "p0.peer_uuid=0x2000", "p0.pdsk=UpToDate", 0, "" },
	{ "upgrade on connect: Primary, reconciliation due", 2,
	  "OFF0 disk=Consistent p1.reconcile_owed=1",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "disk=UpToDate" },
	{ "upgrade on connect: Secondary, reconciliation due", 2,
	  "OFF0 disk=Consistent p1.reconcile_owed=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD, "" },
	{ "upgrade with peer: after its attach", 1, "disk=Consistent p0.pdsk=Negotiating",
	  "p0.pdsk=UpToDate", 0, "disk=UpToDate" },
	{ "follow peer: not to other data", 1, "disk=Outdated p0.+got_stable p0.peer_uuid=0x2000",
	  "", 0, "p0.got_stable=0" },
	{ "follow peer: from Outdated", 1, "disk=Outdated p0.pdsk=Outdated", "p0.pdsk=UpToDate", 0,
	  "disk=UpToDate" },
	{ "follow peer: not if it has bits", 1, "disk=Outdated p0.pdsk=Outdated p0.peer_oos_bits=1",
	  "p0.pdsk=UpToDate", 0, "" },
	{ "follow peer: on connect despite its bits", 1, "OFF0 disk=Outdated p0.peer_oos_bits=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", 0, "disk=UpToDate" },
	{ "follow peer: not without UUIDs", 1, "disk=Outdated p0.+got_stable p0.uuids_received=0",
	  "", 0, "p0.got_stable=0" },
	{ "follow peer: not while syncing from another", 2, "disk=Outdated p0.+got_stable\n"
	  "p1.repl=WFBitMapT", "", 0, "p0.got_stable=0" },
	{ "follow peer: not behind a Primary without a disk", 2, "OFF0 disk=Outdated c1.peer=Pri\n"
	  "p1.pdsk=Diskless p1.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", 0, "" },
	{ "follow peer: not behind a Primary with a disk", 2, "OFF0 disk=Outdated c1.peer=Pri\n"
	  "p1.peer_uuid=0x2000", "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate",
	  0, "" },
	{ "follow peer: not while a Primary may write", 2,
	  "disk=Outdated p0.pdsk=Outdated c1.peer=Pri", "p0.pdsk=UpToDate", 0, "" },
	{ "follow peer: not without writes of a Primary", 2, "disk=Outdated p0.pdsk=Outdated\n"
	  "c1.peer=Pri p1.oos_bits=1", "p0.pdsk=UpToDate", 0, "" },
	{ "resync cancelled: not with a Primary that writes", 2,
	  "p0.repl=WFBitMapT disk=Outdated c1.peer=Pri", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "resync cancelled: not with other data", 2,
	  "p0.repl=WFBitMapT disk=Outdated p1.peer_uuid=0x2000", "c0.cs=Timeout p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "resync cancelled: not while unstable", 2, "p0.repl=WFBitMapT disk=Outdated p1.stable=0",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "upgrade on connect: not with an unfenced absent node", 1,
	  "OFF0 disk=Consistent slot9=0x10004",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Consistent", 0, "" },
	{ "upgrade with peer", 1, "disk=Consistent p0.pdsk=Consistent", "p0.pdsk=UpToDate", 0,
	  "disk=UpToDate" },
	{ "upgrade with peer: not behind a Primary without a disk", 2,
	  "disk=Consistent p0.pdsk=Consistent c1.peer=Pri p1.pdsk=Diskless p1.peer_uuid=0x2000",
	  "p0.pdsk=UpToDate", 0, "" },
	{ "upgrade on connect: not behind a Primary with a disk", 2,
	  "OFF0 disk=Consistent c1.peer=Pri p1.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "upgrade with peer: not while unstable", 1,
	  "disk=Consistent p0.pdsk=Consistent p0.stable=0", "p0.pdsk=UpToDate", 0, "" },
	{ "diskless Primary: while syncing from another", 2,
	  "OFF0 disk=Inconsistent p1.repl=SyncTarget\n"
	  "p1.resync_active=1 p0.rs_susp_other_c=1",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0,
	  "try_resync_from=1" },
	{ "diskless Primary: while another is paused", 2,
	  "OFF0 disk=Inconsistent p1.repl=PausedSyncT\n"
	  "p1.rs_susp_user=1", "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless",
	  0, "try_resync_from=1" },
	{ "diskless Primary: after a resync was cut off", 1, "OFF0 disk=Inconsistent",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0,
	  "try_resync_from=1" },
	{ "diskless Primary: another one has moved on", 2,
	  "OFF0 disk=Outdated c1.peer=Pri p1.pdsk=Diskless p1.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "diskless Primary: another one has seen no data", 2,
	  "OFF0 disk=Outdated c1.peer=Pri p1.pdsk=Diskless p1.peer_uuid=0",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "disk=UpToDate" },
	{ "diskless Primary: another one is out of reach", 1,
	  "OFF0 disk=Outdated weak=1 p0.other_disk=1",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "diskless Primary: likewise, but it has no other disk", 1, "OFF0 disk=Outdated weak=1",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "disk=UpToDate" },
	{ "diskless Primary: another disk may be ahead", 1, "OFF0 disk=Outdated p0.stay_outdated=1",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "attaching Primary, other data", 2,
	  "role=Pri disk=Attaching exposed=0x1000 p0.pdsk=Outdated p0.peer_uuid=0x2000",
	  "p0.pdsk=UpToDate", 0, "p0.pdsk=Consistent" },
	{ "diskless Primary: not for a Secondary", 1, "OFF0 p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "diskless Primary: not if it promotes later", 1, "p0.peer_uuid=0x2000 p0.pdsk=Diskless",
	  "c0.peer=Pri", 0, "" },
	{ "diskless Primary: without a disk", 1, "OFF0 disk=Diskless",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0, "" },
	{ "diskless Primary: while negotiating", 2, "OFF0 disk=Negotiating p1.neg=pending",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", 0,
	  "try_resync_from=1" },
	{ "diskless, other data: while the disk of a Primary is bad", 2, "role=Pri exposed=0x7770\n"
	  "disk=Inconsistent p1.peer_uuid=0x7770 p0.pdsk=Consistent p0.+lags", "p0.pdsk=UpToDate",
	  0, "p0.pdsk=Consistent" },
	{ "diskless, other data: the peer has missed an unused UUID", 2, "role=Pri exposed=0x7770\n"
	  "disk=Inconsistent p1.peer_uuid=0x7770 p0.pdsk=Outdated", "p0.pdsk=UpToDate",
	  0, "p0.pdsk=Consistent" },
	{ "diskless, other data: missed UUID, no RS_SKIP_UUID", 2, "role=Pri exposed=0x7770\n"
	  "disk=Inconsistent p1.peer_uuid=0x7770 p0.pdsk=Outdated c0.features=0",
	  "p0.pdsk=UpToDate", 0, "p0.pdsk=Consistent" },
	{ "diskless, other data: no good disk has the unused UUID", 1, "role=Pri exposed=0x7770\n"
	  "disk=Inconsistent p0.pdsk=Outdated", "p0.pdsk=UpToDate", 0, "" },
	{ "diskless, other data: the other Primary ends a resync", 2, "role=Pri disk=Diskless\n"
	  "c0.peer=Pri p0.pdsk=Inconsistent p0.peer_uuid=0x2000", "p0.pdsk=UpToDate", 0, "" },
	{ "diskless, other data: a Secondary ends a resync", 2, "role=Pri disk=Diskless\n"
	  "p0.pdsk=Inconsistent p0.peer_uuid=0x2000", "p0.pdsk=UpToDate", 0, "p0.pdsk=Consistent" },
	{ "other data: the own disk has caught up", 2,
	  "disk=Consistent p0.pdsk=Consistent p0.+distrusted p1.pdsk=Consistent",
	  "p1.pdsk=UpToDate", 0, "disk=UpToDate p0.pdsk=UpToDate" },
	{ "other data: the peer is Consistent by itself", 2,
	  "disk=Consistent p0.pdsk=Consistent", "disk=UpToDate", 0, "" },
	{ "other data: the peer still differs", 2,
	  "disk=Consistent p0.pdsk=Consistent p0.+distrusted p0.peer_uuid=0x2000",
	  "disk=UpToDate", 0, "" },
	{ "diskless, other data: predecessor UUID", 1,
	  "OFF0 role=Pri disk=Diskless p0.peer_uuid=0x2000 p0.+predecessor",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD, "" },
	{ "diskless, other data: Secondary meets newer data", 2,
	  "OFF0 disk=Diskless p0.peer_uuid=0x2000\n"
	  "p0.+has_exposed p1.newer_peers=0x2",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "p1.pdsk=Consistent" },
	{ "diskless, other data: a Primary's UUID came first", 2,
	  "disk=Diskless c0.peer=Pri p0.peer_uuid=0x2000\n"
	  "p0.+has_exposed p1.newer_peers=0x2", "", DRBD_CHG_FORCE_RECALC, "" },
	{ "diskless, other data: trusted already", 1, "disk=Diskless p0.peer_uuid=0x2000",
	  "role=Pri", 0, "" },
	{ "diskless, other data: no RS_SKIP_UUID", 1,
	  "OFF0 role=Pri disk=Diskless p0.peer_uuid=0x2000 c0.features=0",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "p0.pdsk=Consistent" },
	{ "diskless, other data: no RS_SKIP_UUID, Secondary", 1,
	  "OFF0 disk=Diskless p0.peer_uuid=0x2000\n"
	  "c0.features=0", "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate",
	  DRBD_CHG_HARD, "" },
	{ "peer replication: not while Inconsistent already", 1,
	  "disk=Inconsistent p0.-peer_replicate_next", "p0.rs_susp_user=1", 0, "" },
	{ "peer replication: connects while Inconsistent", 1, "OFF0 disk=Inconsistent\n"
	  "p0.-peer_replicate_next",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Inconsistent", 0,
	  "p0.peer_replication=0" },
	{ "peer replication: target while Inconsistent", 1, "p0.repl=WFBitMapT disk=Inconsistent\n"
	  "p0.-peer_replicate_next", "p0.repl=SyncTarget", 0,
	  "p0.resync_active=1 p0.peer_replication=0" },
	{ "peer replication: I/O error", 1, "p0.-peer_replicate_next", "disk=Inconsistent",
	  DRBD_CHG_HARD, "p0.peer_replication=0" },
	{ "replication: connects while Inconsistent", 1, "OFF0(Connecting,Inconsistent)\n"
	  "p0.-replicate_next", "c0.cs=Connected c0.peer=Sec p0.repl=Established", 0,
	  "p0.replication=0" },
	{ "replication: source", 1, "p0.-replicate_next p0.repl=WFBitMapS p0.pdsk=Inconsistent",
	  "p0.repl=SyncSource", 0, "p0.replication=0" },
	{ "replication: not while source already", 1, "p0.-replicate_next p0.repl=SyncSource\n"
	  "p0.pdsk=Inconsistent", "members=1", DRBD_CHG_FORCE_RECALC, "" },
	{ "replication: not without cause", 1, "p0.-replicate_next p0.-peer_replicate_next",
	  "p0.rs_susp_user=1", 0, "" },
	{ "replication: end", 1, "p0.pdsk=Inconsistent p0.replication=0", "p0.pdsk=UpToDate", 0,
	  "p0.replication=1" },
	{ "negotiation: another peer may have newer data", 2,
	  "disk=Negotiating p0.neg=pending p1.neg=pending", "c0.cs=Timeout p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost: was Primary", 1, "role=Pri c0.peer=Pri c0.two-primaries=1",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost: demoted just then", 1, "role=Pri c0.peer=Pri c0.two-primaries=1",
	  "role=Sec c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost: another has Consistent data", 2, "c0.peer=Pri p0.pdsk=Outdated\n"
	  "p1.pdsk=Consistent", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "c0.peer=Unk disk=Consistent" },
	{ "resync cancelled: it had outdated itself before", 2, "disk=Outdated",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "resync cancelled: not while connected", 2, "disk=Outdated p0.repl=WFBitMapT",
	  "p0.repl=Established", 0, "" },
	{ "resync cancelled: not while reconciliation is due", 2,
	  "disk=Outdated p0.repl=WFBitMapT p1.+reconcile_owed", "c0.cs=Timeout p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "diskless, other data: not with a disk", 1, "OFF0 p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD, "" },
	{ "diskless, other data: peer is Outdated", 1, "OFF0 disk=Diskless p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Outdated", DRBD_CHG_HARD, "" },
	{ "Primary lost: alone with an Outdated Primary", 2, "c0.peer=Pri p0.pdsk=Outdated\n"
	  "p1.pdsk=Outdated", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD, "c0.peer=Unk" },
	{ "Primary lost: protocol error", 1, "c0.peer=Pri", "c0.cs=ProtocolError p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown disk=Consistent" },
	{ "Primary lost: 8.4", 1, "c0.peer=Pri c0.apv=101", "c0.cs=Timeout p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "Primary lost: not by force", 1, "c0.peer=Pri", "c0.cs=Disconnecting p0.repl=Off",
	  DRBD_CHG_LOCAL_ONLY, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "no data: Secondary", 1, "susp_nod=1 on-no-data=suspend-io", "", DRBD_CHG_FORCE_RECALC,
	  "susp_nod=0" },
	{ "no data: admin resumed", 1, "OFF0 role=Pri disk=Diskless on-no-data=suspend-io\n"
	  "susp_nod=1", "susp_nod=0", 0, "" },
	{ "no data: held", 1, "role=Pri resume_held=1 susp_nod=1 on-no-data=suspend-io",
	  "susp_nod=0", 0, "susp_nod=1" },
	{ "no data: held without data", 1, "OFF0 role=Pri disk=Diskless resume_held=1", "",
	  DRBD_CHG_FORCE_RECALC, "susp_nod=1" },
	{ "no data: hold ends without data", 1, "OFF0 role=Pri disk=Diskless susp_nod=1", "",
	  DRBD_CHG_FORCE_RECALC, "susp_nod=0" },
	{ "no data: promote with far members", 1, "members=7 on-no-data=suspend-io", "role=Pri", 0,
	  "susp_nod=1 resume_held=1" },
	{ "no data: already Primary", 1, "members=7 on-no-data=suspend-io role=Pri", "",
	  DRBD_CHG_FORCE_RECALC, "" },
	{ "no data: promote by force without data", 1,
	  "on-no-data=suspend-io OFF0 disk=Inconsistent", "role=Pri", DRBD_CHG_HARD, "susp_nod=1" },
	{ "no data: far members, io-error policy", 1, "members=7", "role=Pri", 0, "" },
	{ "no data: I/O fails instead", 1, "role=Pri disk=Diskless", "c0.cs=Timeout p0.repl=Off",
	  DRBD_CHG_HARD, "c0.peer=Unk p0.pdsk=DUnknown" },
	{ "no quorum: Secondary", 1, "quorum=majority", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "c0.peer=Unk p0.pdsk=DUnknown susp_quorum=1 have_quorum=0 real_quorum=0" },
	{ "new UUID: once", 1, "susp_uuid=1 role=Pri +want_new_uuid", "susp_uuid=0", 0, "" },
	{ "new UUID: user resumes", 1, "susp_user=1 role=Pri +want_new_uuid", "susp_user=0", 0,
	  "susp_uuid=1" },
	{ "new UUID: own bits", 1, "susp_user=1 role=Pri +want_new_uuid idle=1 p0.oos_bits=1",
	  "susp_user=0", 0, "susp_uuid=1" },
	{ "new UUID: bits from before the promotion", 1,
	  "susp_user=1 role=Pri +want_new_uuid idle=1 p0.oos_bits=1 unwritten=1", "susp_user=0", 0,
	  "" },
	{ "new UUID: diskless, has written", 1,
	  "susp_user=1 role=Pri disk=Diskless +want_new_uuid idle=1", "susp_user=0", 0,
	  "susp_uuid=1" },
	{ "new UUID: diskless, has not written", 1,
	  "susp_user=1 role=Pri disk=Diskless +want_new_uuid idle=1 unwritten=1", "susp_user=0", 0,
	  "" },
	{ "new UUID: diskless, two Primaries allowed", 1,
	  "susp_user=1 role=Pri disk=Diskless +want_new_uuid idle=1 unwritten=1 c0.two-primaries=1",
	  "susp_user=0", 0, "" },
	{ "new UUID: a write from before the promotion", 1,
	  "susp_user=1 role=Pri disk=Diskless +want_new_uuid unwritten=1", "susp_user=0", 0,
	  "susp_uuid=1" },
	{ "forced demote: only a reader", 1, "role=Pri open_cnt=1", "role=Sec",
	  DRBD_CHG_IGN_OPENERS, "" },
	{ "forced demote: no role change", 1, "writable=1", "susp_user=1", DRBD_CHG_IGN_OPENERS,
	  "" },
};

KUNIT_ARRAY_PARAM_DESC(rule, rule_rows, name);

static void rule_test(struct kunit *test)
{
	const struct rule_row *row = test->param_value;
	struct rows_world *is = rows_world(test, row->peers, 1, row->given);
	struct rows_world *want = rows_world(test, row->peers, 1, row->given);
	struct drbd_state_reason why;

	rows_read(test, is, DRBD_NEW, row->request);
	KUNIT_ASSERT_EQ(test, rows_change(is, row->flags, &why), DRBD_SS_SUCCESS);
	rows_read(test, want, DRBD_NEW, row->request);
	rows_read(test, want, DRBD_NEW, row->implied);
	rows_expect(test, is, want);
}

/* @selected is the index of the expected sync source, or -1 for none. */
struct select_row {
	const char *name;
	const char *given;
	int selected;
};

static const struct select_row select_rows[] = {
	{ "fewer bits", "p0.repl=PausedSyncT p0.oos_bits=1000 p1.repl=PausedSyncT\n"
	  "p1.oos_bits=900", 1 },
	{ "tie", "p0.repl=PausedSyncT p0.oos_bits=900 p1.repl=PausedSyncT p1.oos_bits=900", 1 },
	{ "keeps the running one", "p0.repl=SyncTarget p0.oos_bits=1000 p0.resync_active=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900", 0 },
	{ "saves 255 bits", "p0.repl=SyncTarget p0.oos_bits=1155 p0.resync_active=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900", 0 },
	{ "saves 256 bits, drains", "p0.repl=SyncTarget p0.oos_bits=1156 p0.resync_active=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900", -1 },
	{ "saves 256 bits, drained",
	  "p0.repl=SyncTarget p0.oos_bits=1156 p1.repl=PausedSyncT p1.oos_bits=900", 1 },
	{ "paused one drains", "p0.repl=PausedSyncT p0.oos_bits=500 p0.rs_susp_user=1\n"
	  "p0.resync_active=1 p1.repl=PausedSyncT p1.oos_bits=900", -1 },
	{ "paused one has drained", "p0.repl=PausedSyncT p0.oos_bits=500 p0.rs_susp_user=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900", 1 },
	{ "all paused", "p0.repl=PausedSyncT p0.oos_bits=500 p0.rs_susp_user=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900 p1.rs_susp_user=1", -1 },
	{ "ended one drains", "p0.resync_active=1 p1.repl=PausedSyncT p1.oos_bits=900", -1 },
	{ "tie of three",
	  "p0.repl=PausedSyncT p0.oos_bits=700 p1.repl=PausedSyncT p1.oos_bits=600\n"
	  "p2.repl=PausedSyncT p2.oos_bits=600", 2 },
	{ "no other", "p0.repl=SyncTarget p0.oos_bits=5000 p0.resync_active=1", 0 },
	{ "drains without another",
	  "p0.repl=SyncTarget p0.oos_bits=500 p0.rs_susp_user=1 p0.resync_active=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=900 p1.rs_susp_user=1", -1 },
	{ "the least is between",
	  "p0.repl=PausedSyncT p0.oos_bits=700 p1.repl=PausedSyncT p1.oos_bits=500\n"
	  "p2.repl=PausedSyncT p2.oos_bits=600", 1 },
	{ "Inconsistent source", "p0.repl=PausedSyncT p0.oos_bits=5 p0.pdsk=Inconsistent\n"
	  "p1.repl=PausedSyncT p1.oos_bits=9", 1 },
	{ "Outdated source",
	  "p0.repl=PausedSyncT p0.oos_bits=5 p0.pdsk=Outdated p1.repl=PausedSyncT\n"
	  "p1.oos_bits=9", 0 },
	{ "Outdated source of a Primary",
	  "role=Pri p0.repl=PausedSyncT p0.oos_bits=5 p0.pdsk=Outdated p1.repl=PausedSyncT\n"
	  "p1.oos_bits=9", 1 },
	{ "peer pauses", "p0.repl=PausedSyncT p0.oos_bits=5 p0.rs_susp_peer=1 p1.repl=PausedSyncT\n"
	  "p1.oos_bits=9", 1 },
	{ "dependency", "p0.repl=PausedSyncT p0.oos_bits=5 p0.rs_susp_dependency=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=9", 1 },
	{ "too many", "p0.repl=PausedSyncT p0.oos_bits=5 p0.rs_susp_max=1 p1.repl=PausedSyncT\n"
	  "p1.oos_bits=9", 1 },
	{ "waits for another", "p0.repl=PausedSyncT p0.oos_bits=5 p0.rs_susp_other_c=1\n"
	  "p1.repl=PausedSyncT p1.oos_bits=9", 0 },
};

KUNIT_ARRAY_PARAM_DESC(select, select_rows, name);

static void select_test(struct kunit *test)
{
	const struct select_row *row = test->param_value;
	struct rows_world *w = rows_world(test, 3, 1, row->given);
	struct drbd_state_reason why;
	int c;

	w->dev[0].old.disk = DRBD_D_INCONSISTENT;
	drbd_state_begin(&w->s);
	KUNIT_ASSERT_EQ(test, rows_change(w, DRBD_CHG_FORCE_RECALC, &why), DRBD_SS_SUCCESS);
	for (c = 0; c < 3; c++) {
		const struct drbd_pd_vals *pd = &w->pd[c].new;

		if (drbd_repl_is_target(w->pd[c].old.repl))
			KUNIT_EXPECT_EQ(test, pd->repl, c == row->selected ?
					DRBD_R_SYNC_TARGET : DRBD_R_PAUSED_SYNC_T);
		else
			KUNIT_EXPECT_EQ(test, pd->repl, w->pd[c].old.repl);
		KUNIT_EXPECT_EQ(test, pd->resync_active,
				c == row->selected || w->pd[c].old.resync_active);
		KUNIT_EXPECT_EQ(test, pd->resync_susp_other_c,
				row->selected >= 0 && c != row->selected);
	}
}

static void commit(struct kunit *test, struct rows_world *w)
{
	struct drbd_state_reason why;

	KUNIT_ASSERT_EQ(test, rows_change(w, 0, &why), DRBD_SS_SUCCESS);
	drbd_state_publish(&w->s);
	drbd_state_begin(&w->s);
}

static void go_to(struct kunit *test, struct rows_world *w, enum drbd_repl repl)
{
	w->pd[0].new.repl = repl;
	commit(test, w);
}

static void want(struct kunit *test, struct rows_world *w, bool enable)
{
	drbd_state_want_replication(&w->pd[0], enable);
	commit(test, w);
	KUNIT_EXPECT_EQ(test, w->pd[0].old.replication, enable);
}

/*
 * P_ENABLE_REPLICATION holds even if the source starts later, and only for that
 * resync.
 */
static void want_replication_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 1, 1, "p0.repl=Established p0.pdsk=Inconsistent");

	w->pd[0].replicate_next = false;
	go_to(test, w, DRBD_R_WF_BITMAP_S);
	want(test, w, true);
	go_to(test, w, DRBD_R_SYNC_SOURCE);
	KUNIT_EXPECT_TRUE(test, w->pd[0].old.replication);
	want(test, w, false);
	want(test, w, true);
	go_to(test, w, DRBD_R_ESTABLISHED);
	go_to(test, w, DRBD_R_WF_BITMAP_S);
	go_to(test, w, DRBD_R_SYNC_SOURCE);
	KUNIT_EXPECT_FALSE(test, w->pd[0].old.replication);
	go_to(test, w, DRBD_R_ESTABLISHED);
	go_to(test, w, DRBD_R_WF_BITMAP_S);
	want(test, w, true);
	want(test, w, false);
	go_to(test, w, DRBD_R_SYNC_SOURCE);
	KUNIT_EXPECT_FALSE(test, w->pd[0].old.replication);
}

/* A peer that has asked for all writes goes on getting them in WFBitMapS. */
static void keep_replication_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 1, 1, "p0.repl=Established p0.pdsk=Inconsistent");

	w->pd[0].replicate_next = true;
	w->pd[0].old.replication = true;
	w->pd[0].new.replication = true;
	go_to(test, w, DRBD_R_WF_BITMAP_S);
	KUNIT_EXPECT_TRUE(test, drbd_state_replicates(&w->pd[0].old));
}

/* Does a Primary that loses a peer and keeps quorum hold its I/O? */
static bool holds_io(struct kunit *test, bool by_tiebreaker, bool borrowed)
{
	struct rows_world *w = rows_world(test, 2, 1, "role=Pri quorum=majority");

	drbd_state_set_cstate(&w->s, 0, DRBD_C_TIMEOUT);
	drbd_state_sanitize(&w->s, DRBD_CHG_HARD);
	w->dev[0].quorum_computed = (struct drbd_quorum_result) {
		.real = true, .by_tiebreaker = by_tiebreaker, .borrowed = borrowed,
	};
	drbd_state_sanitize_io(&w->s, DRBD_CHG_HARD);
	return w->s.new.resume_held && w->s.new.susp_nod;
}

static void lost_voter_test(struct kunit *test)
{
	KUNIT_EXPECT_FALSE(test, holds_io(test, false, false));
	KUNIT_EXPECT_TRUE(test, holds_io(test, true, false));
	KUNIT_EXPECT_TRUE(test, holds_io(test, false, true));
}

/* Does a node in the state @setup hold its I/O when it loses the first peer? */
static bool loss_holds_io(struct kunit *test, const char *setup)
{
	struct rows_world *w = rows_world(test, 2, 1, setup);

	drbd_state_set_cstate(&w->s, 0, DRBD_C_TIMEOUT);
	drbd_state_sanitize(&w->s, DRBD_CHG_HARD);
	drbd_state_sanitize_io(&w->s, DRBD_CHG_HARD);
	return w->s.new.resume_held && w->s.new.susp_nod;
}

static void lost_primary_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, loss_holds_io(test, "role=Pri disk=Diskless c0.peer=Pri"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "role=Pri disk=Diskless"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "role=Pri c0.peer=Pri"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "disk=Diskless c0.peer=Pri"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "OFF1 role=Pri disk=Diskless c0.peer=Pri"));
}

static void remote_reads_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, loss_holds_io(test,
					      "role=Pri c1.two-primaries=1 c1.may_be_primary=1"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "role=Pri c1.two-primaries=1"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "role=Pri c1.may_be_primary=1"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test, "c1.two-primaries=1 c1.may_be_primary=1"));
	KUNIT_EXPECT_FALSE(test, loss_holds_io(test,
					       "role=Pri c0.two-primaries=1 c0.may_be_primary=1"));
}

static struct kunit_case sanitize_cases[] = {
	KUNIT_CASE_PARAM(rule_test, rule_gen_params),
	KUNIT_CASE_PARAM(select_test, select_gen_params),
	KUNIT_CASE(want_replication_test),
	KUNIT_CASE(keep_replication_test),
	KUNIT_CASE(lost_voter_test),
	KUNIT_CASE(lost_primary_test),
	KUNIT_CASE(remote_reads_test),
	{}
};

static struct kunit_suite sanitize_suite = {
	.name = "drbd-state-sanitize",
	.test_cases = sanitize_cases,
};

kunit_test_suite(sanitize_suite);
