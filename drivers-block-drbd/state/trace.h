/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Tracepoints
 *
 * States are printed by the names that the tools use. Peers are identified by
 * node id, sets of them by a mask.
 */
#undef TRACE_SYSTEM
#define TRACE_SYSTEM drbd

#if !defined(DRBD_TRACE_H) || defined(TRACE_HEADER_MULTI_READ)
#define DRBD_TRACE_H

#include <linux/blktrace_api.h>
#include <linux/tracepoint.h>

#include "../proto/packet_table.h"
#include "resource.h"
#include "vector_rules.h"

/* Buffer size for blk_fill_rwbs() */
#define DRBD_RWBS_LEN	10

struct drbd_peer_device;
struct drbd_req;
struct drbd_twopc_request;

#define DRBD_TRACE_ROLES						\
	EM(DRBD_ROLE_UNKNOWN,		"Unknown")			\
	EM(DRBD_ROLE_PRIMARY,		"Primary")			\
	EMe(DRBD_ROLE_SECONDARY,	"Secondary")

#define DRBD_TRACE_CSTATES						\
	EM(DRBD_C_STANDALONE,		"StandAlone")			\
	EM(DRBD_C_DISCONNECTING,	"Disconnecting")		\
	EM(DRBD_C_UNCONNECTED,		"Unconnected")			\
	EM(DRBD_C_TIMEOUT,		"Timeout")			\
	EM(DRBD_C_BROKEN_PIPE,		"BrokenPipe")			\
	EM(DRBD_C_NETWORK_FAILURE,	"NetworkFailure")		\
	EM(DRBD_C_PROTOCOL_ERROR,	"ProtocolError")		\
	EM(DRBD_C_TEAR_DOWN,		"TearDown")			\
	EM(DRBD_C_CONNECTING,		"Connecting")			\
	EMe(DRBD_C_CONNECTED,		"Connected")

#define DRBD_TRACE_REPLS						\
	EM(DRBD_R_OFF,			"Off")				\
	EM(DRBD_R_ESTABLISHED,		"Established")			\
	EM(DRBD_R_STARTING_SYNC_S,	"StartingSyncS")		\
	EM(DRBD_R_STARTING_SYNC_T,	"StartingSyncT")		\
	EM(DRBD_R_WF_BITMAP_S,		"WFBitMapS")			\
	EM(DRBD_R_WF_BITMAP_T,		"WFBitMapT")			\
	EM(DRBD_R_WF_SYNC_UUID,		"WFSyncUUID")			\
	EM(DRBD_R_SYNC_SOURCE,		"SyncSource")			\
	EM(DRBD_R_SYNC_TARGET,		"SyncTarget")			\
	EM(DRBD_R_VERIFY_S,		"VerifyS")			\
	EM(DRBD_R_VERIFY_T,		"VerifyT")			\
	EM(DRBD_R_PAUSED_SYNC_S,	"PausedSyncS")			\
	EM(DRBD_R_PAUSED_SYNC_T,	"PausedSyncT")			\
	EM(DRBD_R_AHEAD,		"Ahead")			\
	EMe(DRBD_R_BEHIND,		"Behind")

#define DRBD_TRACE_DISKS						\
	EM(DRBD_D_DISKLESS,		"Diskless")			\
	EM(DRBD_D_ATTACHING,		"Attaching")			\
	EM(DRBD_D_DETACHING,		"Detaching")			\
	EM(DRBD_D_FAILED,		"Failed")			\
	EM(DRBD_D_NEGOTIATING,		"Negotiating")			\
	EM(DRBD_D_INCONSISTENT,		"Inconsistent")			\
	EM(DRBD_D_OUTDATED,		"Outdated")			\
	EM(DRBD_D_UNKNOWN,		"DUnknown")			\
	EM(DRBD_D_CONSISTENT,		"Consistent")			\
	EMe(DRBD_D_UP_TO_DATE,		"UpToDate")

#define DRBD_TRACE_TWOPC_CMDS						\
	EM(DRBD_TWOPC_PREPARE,		"prepare")			\
	EM(DRBD_TWOPC_COMMIT,		"commit")			\
	EM(DRBD_TWOPC_ABORT,		"abort")			\
	EM(DRBD_TWOPC_YES,		"yes")				\
	EM(DRBD_TWOPC_NO,		"no")				\
	EMe(DRBD_TWOPC_RETRY,		"retry")

#define DRBD_TRACE_REQUEST_ACKS						\
	EM(DRBD_REQ_EV_RECV_ACK,		"received")		\
	EM(DRBD_REQ_EV_WRITE_ACK,		"written")		\
	EM(DRBD_REQ_EV_WRITE_ACK_IN_SYNC,	"written, in sync")	\
	EM(DRBD_REQ_EV_RETRY_WRITE,		"retry")		\
	EM(DRBD_REQ_EV_NEG_ACK,			"failed")		\
	EM(DRBD_REQ_EV_DATA_RECEIVED,		"read")			\
	EMe(DRBD_REQ_EV_BARRIER_ACK,		"stable")

#define DRBD_TRACE_PEER_ANSWERS						\
	EM(DRBD_P_DATA_REPLY,		"P_DATA_REPLY")			\
	EM(DRBD_P_NEG_DREPLY,		"P_NEG_DREPLY")			\
	EM(DRBD_P_WRITE_ACK,		"P_WRITE_ACK")			\
	EM(DRBD_P_WRITE_ACK_IN_SYNC,	"P_WRITE_ACK_IN_SYNC")		\
	EM(DRBD_P_RS_WRITE_ACK,		"P_RS_WRITE_ACK")		\
	EM(DRBD_P_RECV_ACK,		"P_RECV_ACK")			\
	EMe(DRBD_P_NEG_ACK,		"P_NEG_ACK")

/* Let user space resolve the numbers. */
#undef EM
#undef EMe
#define EM(a, b)	TRACE_DEFINE_ENUM(a);
#define EMe(a, b)	TRACE_DEFINE_ENUM(a);

DRBD_TRACE_ROLES
DRBD_TRACE_CSTATES
DRBD_TRACE_REPLS
DRBD_TRACE_DISKS
DRBD_TRACE_TWOPC_CMDS
DRBD_TRACE_REQUEST_ACKS
DRBD_TRACE_PEER_ANSWERS

#undef EM
#undef EMe
#define EM(a, b)	{ a, b },
#define EMe(a, b)	{ a, b }

#define drbd_show_role(role) __print_symbolic(role, DRBD_TRACE_ROLES)
#define drbd_show_cstate(cstate) __print_symbolic(cstate, DRBD_TRACE_CSTATES)
#define drbd_show_repl(repl) __print_symbolic(repl, DRBD_TRACE_REPLS)
#define drbd_show_disk(disk) __print_symbolic(disk, DRBD_TRACE_DISKS)
#define drbd_show_twopc_cmd(cmd) __print_symbolic(cmd, DRBD_TRACE_TWOPC_CMDS)
#define drbd_show_peer_answer(packet) \
	__print_symbolic(packet, DRBD_TRACE_PEER_ANSWERS)
#define drbd_show_request_ack(event) \
	__print_symbolic(event, DRBD_TRACE_REQUEST_ACKS)

/* State changes; those of one resource do not interleave. */

TRACE_EVENT(drbd_resource_change,
	TP_PROTO(const struct drbd_resource *res,
		 const struct drbd_state_vector *s),
	TP_ARGS(res, s),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(u8, old_role)
		__field(u8, role)
		__field(bool, old_suspended)
		__field(bool, suspended)
		__field(u64, old_members)
		__field(u64, members)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->old_role = s->old.role;
		__entry->role = s->new.role;
		__entry->old_suspended = drbd_state_suspended(s, DRBD_OLD);
		__entry->suspended = drbd_state_suspended(s, DRBD_NEW);
		__entry->old_members = s->old.members;
		__entry->members = s->new.members;
	),
	TP_printk("%s role %s -> %s suspended %d -> %d members 0x%llx -> 0x%llx",
		  __get_str(resource), drbd_show_role(__entry->old_role),
		  drbd_show_role(__entry->role), __entry->old_suspended,
		  __entry->suspended, __entry->old_members, __entry->members)
);

TRACE_EVENT(drbd_connection_change,
	TP_PROTO(const struct drbd_resource *res,
		 const struct drbd_state_conn *conn),
	TP_ARGS(res, conn),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(int, peer)
		__field(u8, old_cstate)
		__field(u8, cstate)
		__field(u8, old_role)
		__field(u8, role)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->peer = conn->node_id;
		__entry->old_cstate = conn->old.cstate;
		__entry->cstate = conn->new.cstate;
		__entry->old_role = conn->old.peer_role;
		__entry->role = conn->new.peer_role;
	),
	TP_printk("%s peer %d connection %s -> %s role %s -> %s",
		  __get_str(resource), __entry->peer,
		  drbd_show_cstate(__entry->old_cstate),
		  drbd_show_cstate(__entry->cstate),
		  drbd_show_role(__entry->old_role),
		  drbd_show_role(__entry->role))
);

TRACE_EVENT(drbd_device_change,
	TP_PROTO(const struct drbd_resource *res,
		 const struct drbd_state_dev *dev),
	TP_ARGS(res, dev),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(int, volume)
		__field(u8, old_disk)
		__field(u8, disk)
		__field(bool, old_quorum)
		__field(bool, quorum)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->volume = dev->volume;
		__entry->old_disk = dev->old.disk;
		__entry->disk = dev->new.disk;
		__entry->old_quorum = dev->old.have_quorum;
		__entry->quorum = dev->new.have_quorum;
	),
	TP_printk("%s/%d disk %s -> %s quorum %d -> %d",
		  __get_str(resource), __entry->volume,
		  drbd_show_disk(__entry->old_disk),
		  drbd_show_disk(__entry->disk), __entry->old_quorum,
		  __entry->quorum)
);

TRACE_EVENT(drbd_peer_device_change,
	TP_PROTO(const struct drbd_resource *res, int volume, int peer,
		 const struct drbd_state_pd *pd),
	TP_ARGS(res, volume, peer, pd),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(int, volume)
		__field(int, peer)
		__field(u8, old_repl)
		__field(u8, repl)
		__field(u8, old_disk)
		__field(u8, disk)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->volume = volume;
		__entry->peer = peer;
		__entry->old_repl = pd->old.repl;
		__entry->repl = pd->new.repl;
		__entry->old_disk = pd->old.disk;
		__entry->disk = pd->new.disk;
	),
	TP_printk("%s/%d peer %d replication %s -> %s disk %s -> %s",
		  __get_str(resource), __entry->volume, __entry->peer,
		  drbd_show_repl(__entry->old_repl),
		  drbd_show_repl(__entry->repl),
		  drbd_show_disk(__entry->old_disk),
		  drbd_show_disk(__entry->disk))
);

/* Two-phase commit */

TRACE_EVENT(drbd_twopc_begin,
	TP_PROTO(const struct drbd_resource *res, u32 tid,
		 const struct drbd_twopc_request *req),
	TP_ARGS(res, tid, req),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(u32, tid)
		__field(int, volume)
		__field(int, target)
		__field(u32, mask)
		__field(u32, value)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->tid = tid;
		__entry->volume = req->volume;
		__entry->target = req->target;
		__entry->mask = req->mask;
		__entry->value = req->value;
	),
	TP_printk("%s tid %u volume %d target %d mask 0x%x value 0x%x",
		  __get_str(resource), __entry->tid, __entry->volume,
		  __entry->target, __entry->mask, __entry->value)
);

DECLARE_EVENT_CLASS(drbd_twopc_packet,
	TP_PROTO(const struct drbd_resource *res, u64 nodes,
		 const struct drbd_twopc_msg *msg),
	TP_ARGS(res, nodes, msg),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(u64, nodes)
		__field(u8, cmd)
		__field(u32, tid)
		__field(int, initiator)
		__field(int, target)
		__field(int, volume)
		__field(u32, mask)
		__field(u32, value)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->nodes = nodes;
		__entry->cmd = msg->cmd;
		__entry->tid = msg->tid;
		__entry->initiator = msg->initiator;
		__entry->target = msg->target;
		__entry->volume = msg->volume;
		__entry->mask = msg->mask;
		__entry->value = msg->value;
	),
	TP_printk("%s nodes 0x%llx %s tid %u initiator %d target %d volume %d mask 0x%x value 0x%x",
		  __get_str(resource), __entry->nodes,
		  drbd_show_twopc_cmd(__entry->cmd), __entry->tid,
		  __entry->initiator, __entry->target, __entry->volume,
		  __entry->mask, __entry->value)
);

DEFINE_EVENT(drbd_twopc_packet, drbd_twopc_send,
	TP_PROTO(const struct drbd_resource *res, u64 nodes,
		 const struct drbd_twopc_msg *msg),
	TP_ARGS(res, nodes, msg)
);

DEFINE_EVENT(drbd_twopc_packet, drbd_twopc_receive,
	TP_PROTO(const struct drbd_resource *res, u64 nodes,
		 const struct drbd_twopc_msg *msg),
	TP_ARGS(res, nodes, msg)
);

TRACE_EVENT(drbd_twopc_end,
	TP_PROTO(const struct drbd_resource *res, int result, bool again),
	TP_ARGS(res, result, again),
	TP_STRUCT__entry(
		__string(resource, res->name)
		__field(int, result)
		__field(bool, again)
	),
	TP_fast_assign(
		__assign_str(resource);
		__entry->result = result;
		__entry->again = again;
	),
	TP_printk("%s result %d%s", __get_str(resource), __entry->result,
		  __entry->again ? " (to be tried again)" : "")
);

/*
 * Application requests; the id is also their block_id on the wire. Direct reads
 * have no request, so they are off while drbd_request_queue is enabled.
 */

TRACE_EVENT(drbd_request_queue,
	TP_PROTO(const struct drbd_req *req),
	TP_ARGS(req),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__array(char, rwbs, DRBD_RWBS_LEN)
		__array(char, comm, TASK_COMM_LEN)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, req->dev->minor);
		__entry->id = req->iv.id;
		__entry->sector = req->sector;
		__entry->nr_sector = req->master->bi_iter.bi_size >> SECTOR_SHIFT;
		blk_fill_rwbs(__entry->rwbs, req->op);
		memcpy(__entry->comm, current->comm, TASK_COMM_LEN);
	),
	TP_printk("%d,%d %s %llu + %u id %llu [%s]",
		  MAJOR(__entry->dev), MINOR(__entry->dev), __entry->rwbs,
		  __entry->sector, __entry->nr_sector,
		  __entry->id, __entry->comm)
);

TRACE_EVENT(drbd_request_send,
	TP_PROTO(const struct drbd_req *req, int peer),
	TP_ARGS(req, peer),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__field(int, peer)
		__array(char, rwbs, DRBD_RWBS_LEN)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, req->dev->minor);
		__entry->id = req->iv.id;
		__entry->sector = req->sector;
		__entry->nr_sector = req->r.size >> SECTOR_SHIFT;
		__entry->peer = peer;
		blk_fill_rwbs(__entry->rwbs, req->op);
	),
	TP_printk("%d,%d %s %llu + %u id %llu peer %d",
		  MAJOR(__entry->dev), MINOR(__entry->dev), __entry->rwbs,
		  __entry->sector, __entry->nr_sector,
		  __entry->id, __entry->peer)
);

TRACE_EVENT_CONDITION(drbd_request_ack,
	TP_PROTO(const struct drbd_req *req, enum drbd_request_event event,
		 int peer),
	TP_ARGS(req, event, peer),
	TP_CONDITION(event >= DRBD_REQ_EV_RECV_ACK &&
		     event <= DRBD_REQ_EV_BARRIER_ACK),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__field(int, peer)
		__field(u8, ack)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, req->dev->minor);
		__entry->id = req->iv.id;
		__entry->sector = req->sector;
		__entry->nr_sector = req->r.size >> SECTOR_SHIFT;
		__entry->peer = peer;
		__entry->ack = event;
	),
	TP_printk("%d,%d %llu + %u id %llu peer %d %s",
		  MAJOR(__entry->dev), MINOR(__entry->dev),
		  __entry->sector, __entry->nr_sector, __entry->id,
		  __entry->peer, drbd_show_request_ack(__entry->ack))
);

TRACE_EVENT(drbd_request_complete,
	TP_PROTO(const struct drbd_req *req, int error),
	TP_ARGS(req, error),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__field(int, error)
		__array(char, rwbs, DRBD_RWBS_LEN)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, req->dev->minor);
		__entry->id = req->iv.id;
		__entry->sector = req->sector;
		__entry->nr_sector = req->r.size >> SECTOR_SHIFT;
		__entry->error = error;
		blk_fill_rwbs(__entry->rwbs, req->op);
	),
	TP_printk("%d,%d %s %llu + %u id %llu [%d]",
		  MAJOR(__entry->dev), MINOR(__entry->dev), __entry->rwbs,
		  __entry->sector, __entry->nr_sector,
		  __entry->id, __entry->error)
);

/* Peer requests; the id is the one assigned by the peer. */

DECLARE_EVENT_CLASS(drbd_peer_request,
	TP_PROTO(const struct drbd_peer_device *pd, blk_opf_t op, u64 id,
		 u64 sector, u32 bytes),
	TP_ARGS(pd, op, id, sector, bytes),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__field(int, peer)
		__array(char, rwbs, DRBD_RWBS_LEN)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, pd->dev->minor);
		__entry->id = id;
		__entry->sector = sector;
		__entry->nr_sector = bytes >> SECTOR_SHIFT;
		__entry->peer = pd->conn->node_id;
		blk_fill_rwbs(__entry->rwbs, op);
	),
	TP_printk("%d,%d %s %llu + %u id %llu peer %d",
		  MAJOR(__entry->dev), MINOR(__entry->dev), __entry->rwbs,
		  __entry->sector, __entry->nr_sector,
		  __entry->id, __entry->peer)
);

DEFINE_EVENT(drbd_peer_request, drbd_peer_request_receive,
	TP_PROTO(const struct drbd_peer_device *pd, blk_opf_t op, u64 id,
		 u64 sector, u32 bytes),
	TP_ARGS(pd, op, id, sector, bytes)
);

DEFINE_EVENT(drbd_peer_request, drbd_peer_request_submit,
	TP_PROTO(const struct drbd_peer_device *pd, blk_opf_t op, u64 id,
		 u64 sector, u32 bytes),
	TP_ARGS(pd, op, id, sector, bytes)
);

DECLARE_EVENT_CLASS(drbd_peer_request_result,
	TP_PROTO(const struct drbd_peer_device *pd, u64 id, u64 sector,
		 u32 bytes, int result),
	TP_ARGS(pd, id, sector, bytes, result),
	TP_STRUCT__entry(
		__field(dev_t, dev)
		__field(u64, id)
		__field(sector_t, sector)
		__field(unsigned int, nr_sector)
		__field(int, peer)
		__field(int, result)
	),
	TP_fast_assign(
		__entry->dev = MKDEV(DRBD_MAJOR, pd->dev->minor);
		__entry->id = id;
		__entry->sector = sector;
		__entry->nr_sector = bytes >> SECTOR_SHIFT;
		__entry->peer = pd->conn->node_id;
		__entry->result = result;
	),
	TP_printk("%d,%d %llu + %u id %llu peer %d [%d]",
		  MAJOR(__entry->dev), MINOR(__entry->dev),
		  __entry->sector, __entry->nr_sector,
		  __entry->id, __entry->peer, __entry->result)
);

DEFINE_EVENT(drbd_peer_request_result, drbd_peer_request_complete,
	TP_PROTO(const struct drbd_peer_device *pd, u64 id, u64 sector,
		 u32 bytes, int result),
	TP_ARGS(pd, id, sector, bytes, result)
);

DEFINE_EVENT_PRINT(drbd_peer_request_result, drbd_peer_request_ack,
	TP_PROTO(const struct drbd_peer_device *pd, u64 id, u64 sector,
		 u32 bytes, int result),
	TP_ARGS(pd, id, sector, bytes, result),
	TP_printk("%d,%d %llu + %u id %llu peer %d %s",
		  MAJOR(__entry->dev), MINOR(__entry->dev),
		  __entry->sector, __entry->nr_sector, __entry->id,
		  __entry->peer, drbd_show_peer_answer(__entry->result))
);

#endif

#undef TRACE_INCLUDE_PATH
#define TRACE_INCLUDE_PATH .
#undef TRACE_INCLUDE_FILE
#define TRACE_INCLUDE_FILE trace

#include <trace/define_trace.h>
