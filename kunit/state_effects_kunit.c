// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the effects of state changes
 *
 * A row has a change in the notation of state_rows.h and, in order, its
 * immediate and its deferred effects, written as KIND/volume@node=argument. It
 * also lists auxiliary state that must be set or clear after the immediate
 * effects.
 */

#include <kunit/test.h>
#include <linux/string.h>

#include "../state/change_rules.h"
#include "state_rows.h"

#define LIST_SIZE	DRBD_EFFECTS_MAX(ROWS_VOLUMES, ROWS_PEERS)
#define TEXT_SIZE	4096

#define NAME(_kind) { DRBD_DO_##_kind, #_kind }

static const struct kind_name {
	enum drbd_effect_kind kind;
	const char *name;
} kind_names[] = {
	NAME(SEND_DAGTAG), NAME(CLOSE_EPOCH), NAME(FLUSH_PEER_ACK), NAME(CLEAR_SYNC_MARKS),
	NAME(FLUSH_ROUND), NAME(EXPECT_FLUSH), NAME(CANCEL_FLUSH_WAIT), NAME(GET_DISK),
	NAME(VERIFY_ENDED), NAME(RESYNC_RESUMED), NAME(RESYNC_PAUSED), NAME(RESYNC_INIT),
	NAME(RESYNC_UNSTABLE), NAME(PEER_WRITES_OOS), NAME(MD_DIRTY), NAME(SET_EXPOSED),
	NAME(BECOME_UP_TO_DATE), NAME(STOP_RECEIVER), NAME(RESTART_RECEIVER), NAME(TWOPC_LOST),
	NAME(TL_RESEND), NAME(TL_CANCEL), NAME(TL_RESTART), NAME(LOST_PEER_TWOPC),
	NAME(PRIMARY_RESUME_TWOPC), NAME(RELEASE_UUIDS), NAME(CLEAR_BITMAP), NAME(SEND_UUIDS),
	NAME(SEND_SIZES), NAME(SEND_STATE), NAME(SEND_ROLE), NAME(SEND_BITMAP),
	NAME(SUSPEND_DEPENDANTS), NAME(RESUME_NEXT), NAME(FULL_SYNC_TARGET),
	NAME(FULL_SYNC_SOURCE), NAME(WRITE_BITMAP_SLOT), NAME(WRITE_BITMAP),
	NAME(RELABEL_PREDECESSOR), NAME(VERIFY_START), NAME(RESYNC_START), NAME(RESYNC_DRAIN),
	NAME(SEND_ENABLE_REPLICATION), NAME(HELPER_PRI_ON_INCON), NAME(HELPER_IO_ERROR),
	NAME(HELPER_QUORUM_LOST), NAME(HELPER_UNFENCE), NAME(MD_SYNC), NAME(PUT_DISK),
	NAME(RESYNC_COMPARE), NAME(NEW_UUID), NAME(FLUSH_REQUESTS), NAME(START_RECEIVER),
	NAME(CLEAR_SUSP_FEN), NAME(CLEAR_SUSP_UUID), NAME(EXPIRE_TWOPC), NAME(COMPLETE),
};

static const char *name_of(enum drbd_effect_kind kind)
{
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(kind_names); i++) {
		if (kind_names[i].kind == kind)
			return kind_names[i].name;
	}
	return "?";
}

struct effect_row {
	const char *name;
	unsigned int peers;
	unsigned int volumes;
	const char *given;
	const char *request;
	unsigned int flags;
	const char *staged;
	const char *bits;
	const char *after;
};

static const struct effect_row effect_rows[] = {
	{ "lost peer", 1, 1, "", "c0.cs=NetworkFailure p0.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1\n"
	  "LOST_PEER_TWOPC",
	  "c0.notice=0 want_new_uuid=0",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "lost Primary", 2, 1, "c0.peer=Pri", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 BECOME_UP_TO_DATE/0 MD_DIRTY/0\n"
	  "CANCEL_FLUSH_WAIT@1 RESTART_RECEIVER@1 TWOPC_LOST@1 LOST_PEER_TWOPC",
	  "c0.notice=1 c1.notice=0",
	  "SEND_UUIDS/0@2 SEND_STATE/0@2 SEND_UUIDS/0@2=1 MD_SYNC/0 LOST_PEER_TWOPC COMPLETE/0@1" },
	{ "diskless Primary is demoted", 1, 1, "disk=Consistent c0.peer=Pri p0.pdsk=Diskless",
	  "c0.peer=Sec", DRBD_CHG_HARD, "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 WRITE_BITMAP/0 MD_SYNC/0 LOST_PEER_TWOPC" },
	{ "local Primary loses a peer", 1, 1, "role=Pri", "c0.cs=BrokenPipe p0.repl=Off",
	  DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1\n"
	  "LOST_PEER_TWOPC",
	  "want_new_uuid=1",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "disconnect in order", 1, 1, "", "c0.cs=Disconnecting p0.repl=Off",
	  DRBD_CHG_OWN_TWOPC,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 STOP_RECEIVER@1 TWOPC_LOST@1", "",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "told to disconnect", 1, 1, "", "c0.cs=TearDown p0.repl=Off", DRBD_CHG_PREPARED,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1", "",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "told to disconnect, no 2PC_V2", 1, 1, "c0.features=0", "c0.cs=TearDown p0.repl=Off",
	  DRBD_CHG_PREPARED,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1\n"
	  "LOST_PEER_TWOPC", "",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "lost, not a member", 1, 1, "members=1", "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1", "",
	  "MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "disconnected", 1, 1, "OFF0(Disconnecting)", "c0.cs=StandAlone", DRBD_CHG_HARD,
	  "STOP_RECEIVER@1", "",
	  "MD_SYNC/0 EXPIRE_TWOPC" },
	{ "connect", 1, 1, "OFF0(StandAlone)", "c0.cs=Unconnected", 0, "", "",
	  "MD_SYNC/0 START_RECEIVER@1 EXPIRE_TWOPC" },
	{ "connected without resync", 1, 1, "OFF0",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH MD_DIRTY/0 RELEASE_UUIDS", "",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "connected with an Outdated peer", 1, 1, "OFF0",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Outdated", 0,
	  "MD_DIRTY/0 RELEASE_UUIDS", "",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "connected, both are Outdated", 1, 1, "OFF0 disk=Outdated",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Outdated", 0,
	  "MD_DIRTY/0 RELEASE_UUIDS", "",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "connected, one is Inconsistent", 1, 1, "OFF0 disk=Inconsistent",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Outdated", 0,
	  "MD_DIRTY/0 RELEASE_UUIDS", "",
	  "SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "a peer got a good disk", 1, 1, "p0.pdsk=Diskless", "p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH", "",
	  "CLEAR_BITMAP/0@1 MD_SYNC/0" },
	{ "the peer's disk fails", 1, 1, "role=Pri", "p0.pdsk=Failed", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1", "want_new_uuid=1",
	  "MD_SYNC/0 NEW_UUID/0" },
	{ "the peer detaches", 1, 1, "role=Pri", "p0.pdsk=Detaching", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1", "want_new_uuid=1",
	  "MD_SYNC/0 NEW_UUID/0" },
	{ "the last disk fails", 1, 1, "role=Pri disk=Diskless", "p0.pdsk=Failed", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1", "want_new_uuid=1",
	  "HELPER_PRI_ON_INCON/0@1 MD_SYNC/0" },
	{ "the peer's disk fails, frozen", 1, 1, "role=Pri susp_user=1", "p0.pdsk=Failed", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1", "want_new_uuid=1",
	  "MD_SYNC/0" },
	{ "peer becomes Inconsistent", 1, 1, "role=Pri want_new_uuid=1", "p0.pdsk=Inconsistent",
	  0, "CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0", "want_new_uuid=1",
	  "MD_SYNC/0 NEW_UUID/0" },
	{ "a resynced peer has another generation", 2, 1,
	  "role=Pri disk=Diskless exposed=0x1000 p0.pdsk=Inconsistent p0.peer_uuid=0x2000",
	  "p0.pdsk=Consistent", 0, "CLOSE_EPOCH", "want_new_uuid=1", "MD_SYNC/0" },
	{ "a UUID is due, later", 1, 1, "role=Pri want_new_uuid=1", "p0.pdsk=Outdated",
	  0, "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0", "want_new_uuid=1",
	  "MD_SYNC/0" },
	{ "waits for another resync", 1, 1, "", "p0.rs_susp_dependency=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "too many resyncs", 1, 1, "", "p0.rs_susp_max=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "the peer pauses", 1, 1, "", "p0.rs_susp_peer=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 MD_SYNC/0" },
	{ "connected, UUIDs changed", 1, 1, "OFF0 p0.+uuids_stale p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=Outdated", 0,
	  "MD_DIRTY/0 RELEASE_UUIDS", "",
	  "SEND_UUIDS/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "connected as source", 1, 1, "OFF0",
	  "c0.cs=Connected c0.peer=Sec p0.repl=WFBitMapS p0.pdsk=Outdated", 0,
	  "CLEAR_SYNC_MARKS/0@1 MD_DIRTY/0 RELEASE_UUIDS", "",
	  "SEND_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as source", 1, 1, "p0.repl=WFBitMapS p0.pdsk=Outdated",
	  "p0.repl=SyncSource", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1",
	  "",
	  "SEND_STATE/0@1 RESYNC_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "WFBitMapS beside a Primary", 2, 1, "c1.peer=Pri p0.pdsk=Outdated",
	  "p0.repl=WFBitMapS", 0,
	  "CLEAR_SYNC_MARKS/0@1 PEER_WRITES_OOS/0@2", "",
	  "SEND_BITMAP/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "WFBitMapS after a lost Primary", 2, 1, "OFF0 c0.notice=1 p1.pdsk=Outdated",
	  "p1.repl=WFBitMapS", 0, "CLEAR_SYNC_MARKS/0@2 PEER_WRITES_OOS/0@1", "",
	  "SEND_BITMAP/0@2 MD_SYNC/0 COMPLETE/0@2" },
	{ "resync as source, a Primary writes", 2, 1,
	  "c1.peer=Pri p0.repl=WFBitMapS p0.pdsk=Inconsistent", "p0.repl=SyncSource", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1", "",
	  "SEND_STATE/0@1 RESYNC_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "full resync as source, a Primary writes", 2, 1,
	  "c1.peer=Pri p0.repl=StartingSyncS p0.pdsk=Inconsistent", "p0.repl=SyncSource", 0,
	  "CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1 PEER_WRITES_OOS/0@2", "",
	  "SEND_STATE/0@1 RESYNC_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as source, the Primary is demoted", 2, 1,
	  "c1.peer=Pri p0.repl=SyncSource p0.pdsk=Inconsistent", "c1.peer=Sec", 0,
	  "PEER_WRITES_OOS/0@2 MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 SEND_UUIDS/0@1=1 SEND_UUIDS/0@2 WRITE_BITMAP/0 MD_SYNC/0" },
	{ "resync as target", 2, 1, "p0.repl=WFBitMapT disk=Outdated c1.peer=Pri",
	  "p0.repl=SyncTarget", 0,
	  "CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1 FLUSH_ROUND/0 EXPECT_FLUSH/0@2=6 MD_DIRTY/0",
	  "p0.resync_active=1",
	  "SEND_STATE/0@1 RESYNC_START/0@1 SUSPEND_DEPENDANTS/0@2 SEND_STATE/0@2 MD_SYNC/0\n"
	  "FLUSH_REQUESTS/0 COMPLETE/0@1" },
	{ "resync as target without replication", 1, 1,
	  "p0.-peer_replicate_next p0.repl=WFBitMapT disk=Outdated", "p0.repl=SyncTarget", 0,
	  "CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1 MD_DIRTY/0", "p0.peer_replication=0",
	  "SEND_STATE/0@1 RESYNC_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "the source becomes UpToDate", 1, 1, "c0.peer=Pri p0.pdsk=Consistent\n"
	  "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent", "p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH FLUSH_ROUND/0 EXPECT_FLUSH/0@1=2", "",
	  "MD_SYNC/0 FLUSH_REQUESTS/0" },
	{ "replication comes on", 2, 1, "c1.peer=Pri p1.rs_susp_other_c=1\n"
	  "p0.peer_replication=0 p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p0.peer_replication=1", 0, "FLUSH_ROUND/0 EXPECT_FLUSH/0@2=6", "",
	  "SEND_ENABLE_REPLICATION/0@1 MD_SYNC/0 FLUSH_REQUESTS/0" },
	{ "replication comes on, but not from all", 2, 1, "c1.peer=Pri p1.rs_susp_other_c=1\n"
	  "p0.peer_replication=0 p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent\n"
	  "p1.peer_replication=0", "p0.peer_replication=1", 0, "", "",
	  "SEND_ENABLE_REPLICATION/0@1 MD_SYNC/0" },
	{ "replication comes on, no resync", 1, 1, "p0.peer_replication=0",
	  "p0.peer_replication=1", 0, "", "",
	  "SEND_ENABLE_REPLICATION/0@1 MD_SYNC/0" },
	{ "resync as target done", 2, 1,
	  "p0.repl=SyncTarget p0.resync_active=1 p1.rs_susp_other_c=1 disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 disk=UpToDate", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2 SEND_STATE/0@2 SEND_UUIDS/0@2=1\n"
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as target done, another source given up by a Primary", 2, 1,
	  "role=Pri p0.repl=SyncTarget p0.resync_active=1 p1.repl=PausedSyncT p1.rs_susp_other_c=1\n"
	  "disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 p1.repl=Established disk=UpToDate", 0,
	  "MD_DIRTY/0", "", "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2 WRITE_BITMAP_SLOT/0@2\n"
	  "SEND_STATE/0@2 SEND_UUIDS/0@2=1 RESYNC_DRAIN/0@2 MD_SYNC/0 COMPLETE/0@1 COMPLETE/0@2" },
	{ "resync from an Outdated source done", 2, 1,
	  "p0.repl=SyncTarget p0.resync_active=1 p0.pdsk=Outdated p1.rs_susp_other_c=1\n"
	  "p1.pdsk=Outdated disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 disk=Outdated", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2 SEND_STATE/0@2 SEND_UUIDS/0@2\n"
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "resync from an Outdated source done, bits", 2, 1,
	  "p0.repl=SyncTarget p0.resync_active=1 p0.pdsk=Outdated p1.rs_susp_other_c=1\n"
	  "p1.pdsk=Outdated p1.oos_bits=1 disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 disk=Outdated", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2 SEND_STATE/0@2 SEND_UUIDS/0@2=1\n"
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as target done, the Primary is gone", 2, 1, "c1.peer=Pri\n"
	  "p0.repl=SyncTarget p0.resync_active=1 p1.rs_susp_other_c=1 disk=Inconsistent",
	  "p0.repl=Established p0.resync_active=0 disk=UpToDate c1.peer=Sec", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2 SEND_STATE/0@2 WRITE_BITMAP/0\n"
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as source done", 1, 1, "p0.repl=SyncSource p0.pdsk=Inconsistent",
	  "p0.repl=Established p0.pdsk=UpToDate", 0, "MD_DIRTY/0", "",
	  "RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 RESYNC_DRAIN/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "resync as source done, crash forgotten", 1, 1,
	  "crashed_primary=1 p0.repl=SyncSource p0.pdsk=Inconsistent c0.fencing=resource-only",
	  "p0.repl=Established p0.pdsk=UpToDate", 0, "MD_DIRTY/0", "crashed_primary=0",
	  "RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 RESYNC_DRAIN/0@1 MD_SYNC/0 HELPER_UNFENCE@1\n"
	  "COMPLETE/0@1" },
	{ "resync as target, acks of new peers only", 3, 1, "p0.repl=WFBitMapT disk=Outdated\n"
	  "c0.apv=122 c1.peer=Pri c1.apv=123 c2.peer=Pri c2.apv=122",
	  "p0.repl=SyncTarget", 0,
	  "CLEAR_SYNC_MARKS/0@1 RESYNC_INIT/0@1 FLUSH_ROUND/0 EXPECT_FLUSH/0@2=4 MD_DIRTY/0", "",
	  "SEND_STATE/0@1 RESYNC_START/0@1 SUSPEND_DEPENDANTS/0@2 SEND_STATE/0@2\n"
	  "SUSPEND_DEPENDANTS/0@3 SEND_STATE/0@3 MD_SYNC/0 FLUSH_REQUESTS/0 COMPLETE/0@1" },
	{ "resync as target, the source fails", 2, 1, "p1.repl=SyncTarget\n"
	  "p1.resync_active=1 p0.rs_susp_other_c=1 disk=Inconsistent",
	  "p1.pdsk=Failed", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@2", "p1.resync_active=0 p0.rs_susp_other_c=0",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 SEND_STATE/0@1 SEND_UUIDS/0@2 RESUME_NEXT/0@2\n"
	  "WRITE_BITMAP_SLOT/0@2 SEND_STATE/0@2 RESYNC_DRAIN/0@2 MD_SYNC/0 COMPLETE/0@2" },
	{ "resync paused", 1, 1, "p0.repl=SyncTarget p0.resync_active=1 disk=Inconsistent",
	  "p0.rs_susp_user=1", 0, "RESYNC_PAUSED/0@1", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "resync goes on", 1, 1, "p0.repl=PausedSyncS p0.pdsk=Inconsistent p0.rs_susp_user=1",
	  "p0.rs_susp_user=0", 0, "RESYNC_RESUMED/0@1", "",
	  "RESUME_NEXT/0@1 SEND_STATE/0@1 RESYNC_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "full sync from the peer", 2, 1, "", "p0.repl=StartingSyncT", 0,
	  "CLEAR_SYNC_MARKS/0@1 CLEAR_SYNC_MARKS/0@2 RESYNC_INIT/0@2 FLUSH_ROUND/0 MD_DIRTY/0", "",
	  "FULL_SYNC_TARGET/0@1 SEND_STATE/0@1 SEND_STATE/0@2 MD_SYNC/0 FLUSH_REQUESTS/0\n"
	  "COMPLETE/0@1 COMPLETE/0@2" },
	{ "full sync to the peer", 1, 1, "", "p0.repl=StartingSyncS", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 CLEAR_SYNC_MARKS/0@1", "",
	  "FULL_SYNC_SOURCE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "verify", 1, 1, "c0.verify-alg=set", "p0.repl=VerifyS", 0,
	  "RESYNC_INIT/0@1", "",
	  "SEND_STATE/0@1 VERIFY_START/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "verify done", 1, 1, "p0.repl=VerifyS", "p0.repl=Established", 0,
	  "VERIFY_ENDED/0@1", "",
	  "RESUME_NEXT/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "verify done, on the other side", 1, 1, "p0.repl=VerifyT", "p0.repl=Established", 0,
	  "VERIFY_ENDED/0@1", "",
	  "RESUME_NEXT/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "congested", 1, 1, "role=Pri", "p0.repl=Ahead p0.pdsk=Consistent", 0,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 CLEAR_SYNC_MARKS/0@1", "want_new_uuid=1",
	  "WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "congested no more", 1, 1, "role=Pri p0.repl=Ahead p0.pdsk=Consistent",
	  "p0.repl=Established", 0, "", "",
	  "WRITE_BITMAP_SLOT/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "behind", 1, 1, "disk=Outdated", "p0.repl=Behind", 0, "CLEAR_SYNC_MARKS/0@1", "",
	  "WRITE_BITMAP_SLOT/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "behind no more", 1, 1, "disk=Outdated p0.repl=Behind", "p0.repl=Established", 0,
	  "", "",
	  "WRITE_BITMAP_SLOT/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "promote", 1, 1, "", "role=Pri", DRBD_CHG_OWN_TWOPC, "MD_DIRTY/0",
	  "want_new_uuid=1", "MD_SYNC/0" },
	{ "demote", 1, 1, "role=Pri want_new_uuid=1", "role=Sec", DRBD_CHG_OWN_TWOPC,
	  "FLUSH_PEER_ACK MD_DIRTY/0", "want_new_uuid=0",
	  "WRITE_BITMAP/0 MD_SYNC/0 SEND_ROLE@1" },
	{ "demote, two are away", 3, 1, "OFF0 OFF2 role=Pri", "role=Sec", 0,
	  "FLUSH_PEER_ACK=10 MD_DIRTY/0", "",
	  "WRITE_BITMAP/0 MD_SYNC/0 SEND_ROLE@2" },
	{ "demote with a bad disk", 1, 1, "role=Pri disk=Inconsistent", "role=Sec", 0,
	  "FLUSH_PEER_ACK MD_DIRTY/0", "",
	  "WRITE_BITMAP/0 MD_SYNC/0 SEND_ROLE@1" },
	{ "demote without a disk", 1, 1, "role=Pri disk=Diskless", "role=Sec", 0,
	  "FLUSH_PEER_ACK", "",
	  "MD_SYNC/0 SEND_ROLE@1" },
	{ "a peer demotes", 1, 1, "c0.peer=Pri", "c0.peer=Sec", DRBD_CHG_PREPARED,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 WRITE_BITMAP/0 MD_SYNC/0" },
	{ "both are Primary now", 1, 1, "c0.peer=Pri c0.two-primaries=1", "role=Pri",
	  DRBD_CHG_OWN_TWOPC, "MD_DIRTY/0", "want_new_uuid=1",
	  "SEND_UUIDS/0@1 MD_SYNC/0" },
	{ "a peer demotes, another is told", 2, 1, "c0.peer=Pri", "c0.peer=Sec",
	  DRBD_CHG_PREPARED, "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 SEND_UUIDS/0@2 SEND_UUIDS/0@2=1 WRITE_BITMAP/0 MD_SYNC/0" },
	{ "disk fails", 1, 1, "role=Pri call_local_io_error=1", "disk=Failed", DRBD_CHG_HARD,
	  "GET_DISK/0 MD_DIRTY/0", "want_new_uuid=1",
	  "HELPER_IO_ERROR/0 SEND_STATE/0@1 WRITE_BITMAP/0 MD_SYNC/0 PUT_DISK/0 MD_SYNC/0\n"
	  "NEW_UUID/0" },
	{ "disk fails, no helper", 1, 1, "", "disk=Failed", DRBD_CHG_HARD,
	  "GET_DISK/0", "want_new_uuid=0",
	  "SEND_STATE/0@1 WRITE_BITMAP/0 MD_SYNC/0 PUT_DISK/0 MD_SYNC/0" },
	{ "detach", 1, 1, "call_local_io_error=1", "disk=Detaching", DRBD_CHG_OWN_TWOPC,
	  "GET_DISK/0", "",
	  "SEND_STATE/0@1 WRITE_BITMAP/0 MD_SYNC/0 PUT_DISK/0 MD_SYNC/0" },
	{ "detach by force", 1, 1, "", "disk=Detaching", DRBD_CHG_HARD,
	  "GET_DISK/0", "",
	  "SEND_STATE/0@1 WRITE_BITMAP/0 MD_SYNC/0 PUT_DISK/0 MD_SYNC/0" },
	{ "attach refused", 1, 1, "disk=Attaching", "disk=Detaching", DRBD_CHG_HARD,
	  "GET_DISK/0 MD_DIRTY/0", "",
	  "WRITE_BITMAP/0 MD_SYNC/0 PUT_DISK/0 MD_SYNC/0" },
	{ "detached", 1, 1, "disk=Detaching", "disk=Diskless", DRBD_CHG_HARD,
	  "GET_DISK/0", "",
	  "SEND_STATE/0@1 PUT_DISK/0 MD_SYNC/0" },
	{ "I/O error passed on", 1, 1, "", "disk=Inconsistent", DRBD_CHG_HARD,
	  "MD_DIRTY/0", "",
	  "SEND_STATE/0@1 MD_SYNC/0" },
	{ "attached", 1, 1, "disk=Attaching p0.pdsk=Diskless exposed=0", "disk=Negotiating",
	  DRBD_CHG_OWN_TWOPC, "MD_DIRTY/0 SET_EXPOSED/0=4096", "",
	  "SEND_SIZES/0@1 SEND_UUIDS/0@1 SEND_STATE/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "the peer attaches", 1, 1, "p0.pdsk=Diskless", "p0.pdsk=Negotiating",
	  DRBD_CHG_PREPARED, "", "",
	  "SEND_UUIDS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "Consistent sets the exposed UUID", 1, 1, "disk=Outdated exposed=0 p0.pdsk=Consistent\n"
	  "p0.+got_stable", "", 0, "MD_DIRTY/0 SET_EXPOSED/0=4096", "disk=Consistent",
	  "SEND_STATE/0@1 MD_SYNC/0" },
	{ "Consistent stays", 1, 1, "disk=Consistent exposed=0 p0.pdsk=Consistent",
	  "p0.rs_susp_user=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "diskless takes the peer UUID", 1, 1, "OFF0 disk=Diskless exposed=0 p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH SET_EXPOSED/0=8192 RELEASE_UUIDS", "",
	  "SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "diskless Secondary follows a new UUID", 1, 1,
	  "disk=Diskless exposed=0x1000 p0.peer_uuid=0x2000", "p0.rs_susp_user=1", 0,
	  "SET_EXPOSED/0=8192", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "diskless Secondary ignores a UUID that an ack has overtaken", 1, 1,
	  "disk=Diskless exposed=0x1000 p0.peer_uuid=0x2000 p0.+lags p0.+acked_exposed",
	  "p0.rs_susp_user=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "diskless Primary ignores an older UUID", 1, 1,
	  "role=Pri disk=Diskless exposed=0x2000 p0.peer_uuid=0x1000", "p0.rs_susp_user=1", 0,
	  "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "same with allow-two-primaries", 1, 1,
	  "role=Pri disk=Diskless exposed=0x2000 p0.peer_uuid=0x1000 c0.two-primaries=1",
	  "p0.rs_susp_user=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "diskless, two Primaries", 1, 1,
	  "role=Pri disk=Diskless exposed=0x1000 p0.peer_uuid=0x2000 c0.two-primaries=1\n"
	  "c0.peer=Pri",
	  "p0.rs_susp_user=1", 0, "SET_EXPOSED/0=8192", "",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "Primary loses its disk, keeps its UUID", 1, 1, "role=Pri p0.peer_uuid=0x2000",
	  "disk=Diskless", DRBD_CHG_HARD, "GET_DISK/0", "",
	  "SEND_STATE/0@1 PUT_DISK/0 MD_SYNC/0" },
	{ "Primary connects to newer data", 1, 1,
	  "OFF0 role=Pri p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Sec p0.repl=WFBitMapT p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "SEND_DAGTAG@1 CLOSE_EPOCH CLEAR_SYNC_MARKS/0@1 MD_DIRTY/0 SET_EXPOSED/0=8192\n"
	  "RELEASE_UUIDS", "",
	  "SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "Diskless Primary with other data", 1, 1, "OFF0 p0.peer_uuid=0x2000",
	  "c0.cs=Connected c0.peer=Pri p0.repl=Established p0.pdsk=Diskless", DRBD_CHG_HARD,
	  "MD_DIRTY/0 RELEASE_UUIDS", "try_resync_from=1",
	  "SEND_UUIDS/0@1 SEND_STATE/0@1 RESYNC_COMPARE/0=1 MD_SYNC/0 LOST_PEER_TWOPC\n"
	  "COMPLETE/0@1" },
	{ "comparison is due already", 1, 1, "try_resync_from=1 disk=Consistent\n"
	  "p0.pdsk=Consistent", "p0.rs_susp_user=1", 0, "", "try_resync_from=1",
	  "SUSPEND_DEPENDANTS/0@1 SEND_STATE/0@1 MD_SYNC/0" },
	{ "predecessor", 1, 1, "disk=Diskless p0.pdsk=Consistent p0.+predecessor\n"
	  "p0.peer_uuid=0x2000",
	  "p0.pdsk=UpToDate", 0, "SEND_DAGTAG@1 CLOSE_EPOCH", "",
	  "RELABEL_PREDECESSOR/0@1 MD_SYNC/0" },
	{ "quorum lost", 1, 1, "role=Pri quorum=majority", "c0.cs=NetworkFailure p0.repl=Off",
	  DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 MD_DIRTY/0 RESTART_RECEIVER@1 TWOPC_LOST@1\n"
	  "LOST_PEER_TWOPC",
	  "primary_lost_quorum=1 want_new_uuid=1",
	  "MD_SYNC/0 HELPER_QUORUM_LOST/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "quorum lost, a peer is told", 3, 1, "OFF2 quorum=majority", "c1.cs=Timeout p1.repl=Off",
	  DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@2 MD_DIRTY/0 RESTART_RECEIVER@2 TWOPC_LOST@2\n"
	  "LOST_PEER_TWOPC",
	  "primary_lost_quorum=0 susp_quorum=1",
	  "SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@2" },
	{ "quorum back", 1, 1, "OFF0 role=Pri quorum=majority have_quorum=0 real_quorum=0\n"
	  "susp_quorum=1 primary_lost_quorum=1 +want_new_uuid",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "SEND_DAGTAG@1 CLOSE_EPOCH MD_DIRTY/0 TL_RESEND@1 RELEASE_UUIDS",
	  "primary_lost_quorum=0 susp_uuid=1",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 NEW_UUID/0 CLEAR_SUSP_UUID COMPLETE/0@1" },
	{ "back with a resync, frozen", 1, 1, "OFF0 role=Pri susp_user=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=WFBitMapS p0.pdsk=Outdated", 0,
	  "CLEAR_SYNC_MARKS/0@1 MD_DIRTY/0 TL_RESEND@1 RELEASE_UUIDS", "",
	  "SEND_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "back as target, frozen", 1, 1, "OFF0 role=Pri susp_user=1 disk=Inconsistent",
	  "c0.cs=Connected c0.peer=Sec p0.repl=WFBitMapT p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH CLEAR_SYNC_MARKS/0@1 MD_DIRTY/0 TL_RESEND@1\n"
	  "RELEASE_UUIDS", "",
	  "SEND_STATE/0@1 MD_SYNC/0 LOST_PEER_TWOPC COMPLETE/0@1" },
	{ "resume", 2, 1, "OFF0 role=Pri susp_user=1", "susp_user=0", 0,
	  "TL_CANCEL@1 TL_RESTART", "",
	  "MD_SYNC/0" },
	{ "frozen requests fail", 1, 1, "role=Pri susp_user=1 writable=1", "role=Sec",
	  DRBD_CHG_IGN_OPENERS, "FLUSH_PEER_ACK MD_DIRTY/0 TL_RESTART", "fail_io=1",
	  "WRITE_BITMAP/0 MD_SYNC/0 SEND_ROLE@1" },
	{ "data lost while frozen", 1, 1, "role=Pri susp_user=1 disk=Diskless",
	  "c0.cs=Timeout p0.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@1 RESTART_RECEIVER@1 TWOPC_LOST@1 TL_CANCEL@1\n"
	  "TL_RESTART LOST_PEER_TWOPC", "want_new_uuid=1",
	  "HELPER_PRI_ON_INCON/0@1 MD_SYNC/0 EXPIRE_TWOPC COMPLETE/0@1" },
	{ "promoted without data", 1, 1, "OFF0 disk=Inconsistent", "role=Pri", DRBD_CHG_HARD,
	  "MD_DIRTY/0", "want_new_uuid=1",
	  "HELPER_PRI_ON_INCON/0@1 MD_SYNC/0" },
	{ "data lost without any peer", 0, 1, "role=Pri", "disk=Inconsistent", DRBD_CHG_HARD,
	  "MD_DIRTY/0", "", "HELPER_PRI_ON_INCON/0 MD_SYNC/0 EXPIRE_TWOPC" },
	{ "Primary without data anyway", 1, 1, "role=Pri OFF0 disk=Inconsistent",
	  "p0.rs_susp_user=1", 0, "", "",
	  "SUSPEND_DEPENDANTS/0@1 MD_SYNC/0" },
	{ "data back, far members", 2, 1,
	  "OFF1 OFF0 role=Pri disk=Diskless on-no-data=suspend-io susp_nod=1",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", DRBD_CHG_HARD,
	  "SEND_DAGTAG@1 CLOSE_EPOCH TL_RESEND@1 RELEASE_UUIDS", "resume_held=1",
	  "SEND_STATE/0@1 MD_SYNC/0 LOST_PEER_TWOPC PRIMARY_RESUME_TWOPC COMPLETE/0@1" },
	{ "fenced", 1, 1, "OFF0 role=Pri c0.susp_fen=1 c0.fencing=resource-and-stonith\n"
	  "+want_new_uuid", "p0.pdsk=Outdated", 0, "MD_DIRTY/0", "want_new_uuid=1",
	  "MD_SYNC/0 NEW_UUID/0@1 CLEAR_SUSP_FEN@1" },
	{ "back before it was fenced", 1, 1, "OFF0 role=Pri c0.susp_fen=1\n"
	  "c0.fencing=resource-and-stonith +want_new_uuid",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH MD_DIRTY/0 TL_RESEND@1 RELEASE_UUIDS", "",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 CLEAR_SUSP_FEN@1 HELPER_UNFENCE@1\n"
	  "COMPLETE/0@1" },
	{ "back before it was fenced, one volume without its data", 1, 2,
	  "OFF0 role=Pri c0.susp_fen=1 c0.fencing=resource-and-stonith +want_new_uuid",
	  "c0.cs=Connected c0.peer=Sec p0.repl=Established p0.pdsk=UpToDate\n"
	  "p0.1.repl=Established p0.1.pdsk=Diskless", 0,
	  "SEND_DAGTAG@1 CLOSE_EPOCH MD_DIRTY/0 MD_DIRTY/1 TL_RESEND@1 RELEASE_UUIDS",
	  "d1.want_new_uuid=1",
	  "CLEAR_BITMAP/0@1 SEND_STATE/0@1 MD_SYNC/0 SEND_STATE/1@1 MD_SYNC/1\n"
	  "CLEAR_SUSP_FEN@1 COMPLETE/0@1 COMPLETE/1@1" },
	{ "one volume is not fenced", 1, 2, "OFF0 role=Pri c0.susp_fen=1\n"
	  "c0.fencing=resource-and-stonith", "p0.pdsk=Outdated", 0, "MD_DIRTY/0", "",
	  "MD_SYNC/0 MD_SYNC/1" },
	{ "resync ends in Consistent, with fencing", 1, 1,
	  "disk=Inconsistent p0.repl=SyncTarget p0.pdsk=Consistent c0.fencing=resource-only",
	  "disk=Consistent p0.repl=Established", 0, "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 MD_SYNC/0 LOST_PEER_TWOPC COMPLETE/0@1" },
	{ "resync ends in Consistent, an absent node may be newer", 2, 1,
	  "disk=Inconsistent p0.repl=SyncTarget p0.pdsk=Consistent c0.fencing=resource-only\n"
	  "OFF1 c1.fencing=resource-only slot2=0x80000014",
	  "disk=Consistent p0.repl=Established", 0, "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 RESUME_NEXT/0@1 WRITE_BITMAP_SLOT/0@1 SEND_STATE/0@1\n"
	  "RESYNC_DRAIN/0@1 MD_SYNC/0 COMPLETE/0@1" },
	{ "reconciled", 2, 1, "disk=Consistent p0.repl=WFBitMapS p0.pdsk=Consistent\n"
	  "p0.+reconcile_owed p1.pdsk=Consistent",
	  "p0.repl=Established", 0, "LOST_PEER_TWOPC",
	  "p0.reconcile_owed=0",
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "reconciled, already UpToDate", 2, 1, "p0.repl=WFBitMapS p0.pdsk=Consistent\n"
	  "p0.+reconcile_owed p1.pdsk=Consistent", "p0.repl=Established", 0, "", "",
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "one more reconciliation is due", 2, 1, "disk=Consistent p0.repl=WFBitMapS\n"
	  "p0.pdsk=Consistent p0.+reconcile_running p1.+reconcile_owed p1.pdsk=Consistent",
	  "p0.repl=Established", 0, "", "p0.reconcile_running=0 p1.reconcile_owed=1",
	  "MD_SYNC/0 COMPLETE/0@1" },
	{ "Primary lost by its target", 2, 1, "disk=Inconsistent p0.repl=SyncTarget\n"
	  "p0.resync_active=1 p1.rs_susp_other_c=1 p0.stable=0 c1.peer=Pri",
	  "c1.cs=NetworkFailure p1.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@2 RESYNC_UNSTABLE/0@1 MD_DIRTY/0\n"
	  "CANCEL_FLUSH_WAIT@2 RESTART_RECEIVER@2 TWOPC_LOST@2 LOST_PEER_TWOPC", "c1.notice=1",
	  "SEND_UUIDS/0@1 MD_SYNC/0 COMPLETE/0@2" },
	{ "stable: no comparison of Consistent and Outdated", 2, 1,
	  "c0.peer=Pri disk=Consistent p1.pdsk=Outdated p1.oos_bits=1", "c0.peer=Sec", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 SEND_UUIDS/0@2 SEND_UUIDS/0@2 WRITE_BITMAP/0 MD_SYNC/0" },
	{ "demoted Primary is behind", 1, 1,
	  "c0.peer=Pri p0.peer_uuid=0x2000 p0.bitmap_uuid=0x2000", "c0.peer=Sec", 0,
	  "MD_DIRTY/0", "",
	  "SEND_UUIDS/0@1 SEND_UUIDS/0@1=1 WRITE_BITMAP/0 MD_SYNC/0" },
	{ "Secondary lost by a target", 2, 1, "disk=Inconsistent p0.repl=SyncTarget\n"
	  "p0.resync_active=1 p1.rs_susp_other_c=1 p0.stable=0 c0.peer=Pri",
	  "c1.cs=NetworkFailure p1.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@2 MD_DIRTY/0 RESTART_RECEIVER@2 TWOPC_LOST@2\n"
	  "LOST_PEER_TWOPC", "c1.notice=0",
	  "MD_SYNC/0 COMPLETE/0@2" },
	{ "Primary lost, the source is stable", 2, 1, "disk=Inconsistent p0.repl=SyncTarget\n"
	  "p0.resync_active=1 p1.rs_susp_other_c=1 c1.peer=Pri",
	  "c1.cs=NetworkFailure p1.repl=Off", DRBD_CHG_HARD,
	  "CLOSE_EPOCH CANCEL_FLUSH_WAIT/0@2 MD_DIRTY/0 CANCEL_FLUSH_WAIT@2\n"
	  "RESTART_RECEIVER@2 TWOPC_LOST@2 LOST_PEER_TWOPC", "c1.notice=1",
	  "SEND_UUIDS/0@1 MD_SYNC/0 COMPLETE/0@2" },
	{ "forced promote", 1, 1, "disk=Inconsistent p0.pdsk=Inconsistent",
	  "role=Pri disk=UpToDate", DRBD_CHG_FORCE_UP_TO_DATE, "MD_DIRTY/0",
	  "want_new_uuid=1", "MD_SYNC/0" },
};

KUNIT_ARRAY_PARAM_DESC(effect, effect_rows, name);

static void describe(struct kunit *test, const struct drbd_effects *list, char *text)
{
	unsigned int i;
	int n = 0;

	for (i = 0; i < list->n; i++) {
		const struct drbd_effect *e = &list->e[i];

		n += snprintf(text + n, TEXT_SIZE - n, "%s%s", i ? " " : "", name_of(e->kind));
		if (e->volume != DRBD_NO_VOLUME)
			n += snprintf(text + n, TEXT_SIZE - n, "/%d", e->volume);
		if (e->node_id != DRBD_NO_NODE)
			n += snprintf(text + n, TEXT_SIZE - n, "@%d", e->node_id);
		if (e->arg)
			n += snprintf(text + n, TEXT_SIZE - n, "=%llu",
				      (unsigned long long)e->arg);
		KUNIT_ASSERT_LT(test, n, TEXT_SIZE);
	}
}

/* Compare word lists, ignoring line breaks. */
static void expect_words(struct kunit *test, const char *is, const char *want)
{
	char *text = kunit_kzalloc(test, TEXT_SIZE, GFP_KERNEL);
	size_t i;

	KUNIT_ASSERT_NOT_NULL(test, text);
	KUNIT_ASSERT_LT(test, strlen(want), (size_t)TEXT_SIZE);
	for (i = 0; want[i]; i++)
		text[i] = want[i] == '\n' ? ' ' : want[i];
	KUNIT_EXPECT_STREQ(test, is, text);
}

static struct drbd_effects *new_list(struct kunit *test)
{
	struct drbd_effects *list = kunit_kzalloc(test, sizeof(*list), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, list);
	list->max = LIST_SIZE;
	list->e = kunit_kcalloc(test, LIST_SIZE, sizeof(*list->e), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, list->e);
	return list;
}

/* An initial state with matching metadata flags */
static struct rows_world *settled_world(struct kunit *test, const struct effect_row *row)
{
	struct rows_world *w = rows_world(test, row->peers, row->volumes, row->given);

	drbd_state_immediate_effects(&w->s, 0, new_list(test));
	drbd_state_begin(&w->s);
	return w;
}

static void effect_test(struct kunit *test)
{
	const struct effect_row *row = test->param_value;
	struct rows_world *w = settled_world(test, row);
	struct rows_world *want = kunit_kzalloc(test, sizeof(*want), GFP_KERNEL);
	struct rows_world *snapshot = rows_world(test, row->peers, row->volumes, "");
	struct drbd_effects *staged = new_list(test), *after = new_list(test);
	char *text = kunit_kzalloc(test, TEXT_SIZE, GFP_KERNEL);
	struct drbd_state_reason why;

	KUNIT_ASSERT_NOT_NULL(test, text);
	KUNIT_ASSERT_NOT_NULL(test, want);
	rows_read(test, w, DRBD_NEW, row->request);
	KUNIT_ASSERT_EQ(test, rows_change(w, row->flags, &why), DRBD_SS_SUCCESS);
	drbd_state_immediate_effects(&w->s, row->flags, staged);
	drbd_state_snapshot(&snapshot->s, &w->s);
	drbd_state_publish(&w->s);
	KUNIT_EXPECT_FALSE(test, drbd_state_changed(&w->s));
	drbd_state_deferred_effects(&snapshot->s, row->flags, after);

	describe(test, staged, text);
	expect_words(test, text, row->staged);
	describe(test, after, text);
	expect_words(test, text, row->after);

	*want = *w;
	want->s.conn = want->conn;
	want->s.dev = want->dev;
	want->s.pd = want->pd;
	rows_read(test, want, DRBD_NEW, row->bits);
	rows_expect(test, w, want);
}

static void primary_comes_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 2, 1, "OFF0 disk=Inconsistent p1.repl=SyncTarget");

	rows_read(test, w, DRBD_NEW, "c0.cs=Connected c0.peer=Sec");
	KUNIT_EXPECT_FALSE(test, drbd_state_starts_flush_round(&w->s, 0));
	rows_read(test, w, DRBD_NEW, "c0.peer=Pri");
	KUNIT_EXPECT_TRUE(test, drbd_state_starts_flush_round(&w->s, 0));
}

/* The detail of the last deferred effect of @kind for node 2 */
static u32 detail_of(struct kunit *test, const char *given, const char *request,
		     enum drbd_effect_kind kind)
{
	struct rows_world *w = rows_world(test, 2, 1, given);
	struct drbd_effects *list = new_list(test);
	unsigned int i;

	rows_read(test, w, DRBD_NEW, request);
	drbd_state_deferred_effects(&w->s, 0, list);
	for (i = list->n; i--;) {
		if (list->e[i].kind == kind && list->e[i].node_id == 2)
			return list->e[i].detail;
	}
	KUNIT_FAIL(test, "no %s", name_of(kind));
	return 0;
}

/* The effects of merged changes must not depend on the merged snapshot. */
static void detail_test(struct kunit *test)
{
	struct drbd_wire_state state;
	struct drbd_wire_error err;
	u32 detail;

	detail = detail_of(test, "p1.pdsk=Diskless", "p1.pdsk=Negotiating", DRBD_DO_SEND_STATE);
	KUNIT_ASSERT_EQ(test, drbd_wire_state_decode(detail, DRBD_PROTO_9_MAX, &state, &err), 0);
	KUNIT_EXPECT_EQ(test, state.pdsk, DRBD_D_NEGOTIATING);
	detail = detail_of(test, "", "p1.repl=WFBitMapS", DRBD_DO_COMPLETE);
	KUNIT_EXPECT_EQ(test, detail, DRBD_R_WF_BITMAP_S);
	detail = detail_of(test, "p0.repl=PausedSyncT", "p0.repl=Established", DRBD_DO_SEND_UUIDS);
	KUNIT_EXPECT_EQ(test, detail, BIT(1));
	detail = detail_of(test, "p0.repl=PausedSyncT c0.peer=Pri",
			   "p0.repl=Established c0.peer=Sec", DRBD_DO_SEND_UUIDS);
	KUNIT_EXPECT_EQ(test, detail, 0);
}

static struct kunit_case effects_cases[] = {
	KUNIT_CASE_PARAM(effect_test, effect_gen_params),
	KUNIT_CASE(primary_comes_test),
	KUNIT_CASE(detail_test),
	{}
};

static struct kunit_suite effects_suite = {
	.name = "drbd-state-effects",
	.test_cases = effects_cases,
};

kunit_test_suite(effects_suite);
