/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A cluster around the real driver
 *
 * Each node is a resource of the one driver instance. plan.c draws a schedule as text, steps.c carries it out, node.c
 * is the administrator, net.c and disk.c are the hardware, app.c is the application, rest.c knows when all is done, and
 * judge.c and equal.c what was promised, and remedy.c when the operator has to step in.
 *
 * Threads only switch inside calls of the kernel, so the state of the world needs no locks.
 */
#ifndef WORLD_H
#define WORLD_H

#include "sim.h"

#include "netlink/command.h"
#include "proto/names.h"
#include "transport/transport.h"

#define VOLUMES		3
#define MIN_SECTORS	2048ULL
#define NONE		(-1)
#define USEC		1000ULL
#define MSEC		(1000 * USEC)
#define SEC		(1000 * MSEC)

/* The content of a sector is a stamp: the id of a write, or one of these. */
#define STAMP_ZERO	0U
#define STAMP_JUNK	0x80000000U	/* was there before DRBD */
#define STAMP_GARBAGE	0xffffffffU	/* nobody wrote that to this sector */

enum disk_fault { FAIL_READ, FAIL_WRITE, FAIL_FLUSH, FAIL_META, DISK_FAULTS };

/* A disk, which outlasts the boots of its node */
struct store {
	u64 sectors;
	bool cache;
	u8 **now;		/* pages as they are read; NULL is zero */
	u8 **old;		/* of dirty pages, what is on stable storage */
	bool *dirty;
	u32 *dirty_list, n_dirty;
	struct list_head bios;
	struct block_device *bdev;	/* in the present boot */
};

/* What "drbdsetup status" would show of a volume */
struct volume_view {
	enum drbd_disk disk;
	bool quorum;
	u8 repl[DRBD_NODES], peer_disk[DRBD_NODES];
	u32 paused;
};

struct view {
	bool primary, suspended, suspended_by_user, suspended_by_fault;
	u32 connected, standalone, primaries;
	u32 closed;			/* StandAlone or Unconnected: nothing of a former connection is left */
	unsigned long changes;
	struct volume_view vol[VOLUMES];
};

/* A volume on a node. Moments are values of moment(). */
struct replica {
	enum { POOL_FREE, POOL_FULL_DATA, POOL_FULL, POOL_READ_ONLY } pool;
	u64 pool_queues_until;		/* writes that lack space hang until then, and fail after */
	struct store *data, *meta;	/* the same if the metadata is internal */
	struct store *saved_data, *saved_meta;	/* see disk_snapshot() */
	u64 restored_uuid;		/* of a snapshot, which may lack writes of that generation */
	u64 meta_known_at;		/* capacity when drbdmeta last found the superblock */
	u64 data_sectors;
	int armed[DISK_FAULTS];		/* so many requests are to fail */
	bool faulty;			/* has failed or been given up, and its state does not say so yet */
	int losing_cache;		/* flushes that have dropped the cache, and have yet to complete with their error */
	bool only_flush_failed;		/* that does not release it from its promises */
	bool outdated;			/* by a command; only a new handshake undoes that */
	bool io_error;			/* @faulty because a request has failed */
	bool failed_last;		/* Inconsistent by an I/O error, when it was the last UpToDate disk */
	bool passed_on;			/* Inconsistent by an I/O error, last or not */
	u32 source;			/* the node whose resync has made it Inconsistent */
	bool crashed_primary;		/* lost power as Primary, and has not been in sync with all peers since */
	bool needs_resync;		/* has become Inconsistent, and no resync has ended since */
	bool set_aside;			/* see judge_set_aside(); until it is attached again */
	bool detach_stored;		/* see judge_metadata_write(); until it is attached again */
	bool lowered;			/* has gone from UpToDate to Outdated or Inconsistent */
	bool up_to_date, consistent, primary;	/* when the judge last looked */
	bool behind;			/* a Primary has written without it */
	bool catching_up;		/* only its link to a current disk of another generation keeps it from being @behind */
	bool verify_found;		/* something, by a read error; the bits are for the operator */
	bool lost_track;		/* since @last_good, the resource was restarted, a disk was replaced, or see source_gave_way() */
	u32 blank;			/* peers that have been connected with new metadata ever since @last_good */
	u64 last_good, good_uuid;	/* the last moment at which it was at least Consistent, and its current UUID then */
	u64 hit;			/* moment of the last fault or crash */
	u64 took_over;			/* moment of the promotion of the last Primary that has completed a write on it */
	u64 good_since;			/* moment since which it is UpToDate */
	u64 no_quorum_since;		/* a time, or 0 */
	u64 no_data_since;		/* likewise; as a Primary with protocol A */
};

struct drbd_net_conf link_conf(int a, int b);

#define no_disk(n, v)	((n)->diskless || (n)->client & BIT(v))

struct node {
	int id, boots;
	bool diskless, external, cache, replaced;
	u32 client;			/* the volumes that are intentionally diskless, although others are not */
	u32 bitmap_block;		/* bytes per bit */
	u32 peers;			/* those in its configuration */
	u32 writers;			/* peers whose writes may be in its cache */
	u64 hangs_until, refuses_until;
	int fence_exit;			/* if set, all that fence-peer does */
	char stuck_helper[32];		/* does not return */
	u64 disk_lag, net_lag[DRBD_NODES][DRBD_STREAMS];	/* added to each delay */
	struct life *life;		/* NULL while the power is off */
	struct life *last_life;		/* the one that the last power failure has ended */
	struct view view;
	struct replica vol[VOLUMES];
	bool broken;			/* an established connection has failed */
	unsigned int stale_roles;	/* see packet_check_role() */
	unsigned int misleading;	/* see packet_check_uuids() */
	unsigned int early_flushes;	/* see packet_check_flush() */
	unsigned int cancels;		/* P_RS_CANCEL packets sent */
};

/* One boot of a node. After a crash it lingers, cut off from everything, until it is torn down. */
struct life {
	struct list_head list;
	struct node *node;
	char name[16];
	int serial;
	bool dead, gone;
	bool disk_lost;			/* the node was replaced before its next start */
	int undoing[2];			/* running calls of after-resync-target, and of unfence-peer */
	bool helpers_crossed;		/* the opposite helper was called meanwhile */
	bool busy;			/* in up, down and the like */
	bool configured;
	bool fencing;			/* its fence-peer handler is at work */
	struct drbd_resource *res;
	unsigned long events;		/* state events of @res; each follows at least one change */
	wait_queue_head_t net_wait[DRBD_NODES];
	struct endpoint *endpoint[DRBD_NODES];
	struct mutex open_lock;
	struct block_device *open[VOLUMES];
	int ios, peeks, closing;
	u64 resynced;			/* sectors of volume 0 that were sent to it in resyncs */
	int tenure;			/* changes with the role */
	u64 tenure_start;		/* a moment */
	bool failed;			/* a request has, in this tenure */
	bool stalled;			/* a request has taken more than 300 ms */
	bool overtaken;			/* diskless or Inconsistent, and a Primary that it could not see was used, in this tenure */
	bool succeeded;			/* another Primary has had a request, completed or not, in this tenure */
	bool used[VOLUMES];		/* in this tenure */
	u32 unconfirmed[VOLUMES];	/* peers whose connection has ended before the barrier ack of a write, in this tenure */
	u64 closed_at[DRBD_NODES];	/* a moment */
	unsigned long changes_at_ack[VOLUMES];	/* the state in which the last write completed */
};

enum io_kind { IO_READ, IO_WRITE, IO_ZERO, IO_DISCARD, IO_FLUSH };

/* A request of the application */
struct io {
	u32 id;
	enum io_kind kind;
	bool fua, preflush, read_only;
	struct life *life;
	int vol, tenure;
	u64 sector, count;
	u64 start, end;			/* moments */
	u64 start_time;
	u64 hold;			/* a reader stays for so long, and reads again */
	bool acked, flushed;
	bool exclusive;			/* completed before world.dual was set */
	bool abandoned;			/* it has completed while a disk still had its pages */
	bool split;			/* into several requests, which complete one by one */
	u32 servers;			/* good disks that could have served it all along */
	bool may_be_stale;		/* of a read */
	bool disks_apart;		/* disks_apart() when it was submitted */
	const char *excuse;		/* why this write may be lost */
	bool in_doubt;			/* of zeroes or a discard: it has completed over a dead link */
	u32 offered;			/* nodes with a good disk when it was submitted */
	u32 received;			/* nodes that have sent P_RECV_ACK for a part of it */
	u32 expected;			/* nodes that it was replicated to */
	u32 failing;			/* those of @expected whose disk had a fault when it completed */
	u32 dropped;			/* nodes that lost it with their cache */
	bool flush_failed;		/* a disk lost it in a failed flush, before it had to be stable */
	u32 mirrors;			/* those of @expected that were good and connected when its writer crashed */
	bool mirrors_yield;		/* one of them may be resynced from that node, or through a third one */
	u32 ordered;			/* nodes on which it is known to be stable */
	struct completion done;
	u32 *seen;			/* by sector, what a Primary has read */
	const struct io *missed;	/* see missed_before() */
};

#define PACKET_TYPES	0x60
#define PACKET_PARTS	20

enum counter {
	N_WRITES, N_EXCUSED, N_READS, N_STALE, N_PROMOTIONS, N_CRASHES, N_PACKETS, N_MUTATED, N_SPLIT, N_RUINED, N_SECONDS,
	N_RECEIVED,	/* mutated packets that a Connected node has read */
	N_PEAK,		/* allocated bytes; a maximum, not a sum */
	N_PARTS,	/* N_RECEIVED by type and mutated part */
	COUNTERS = N_PARTS + PACKET_TYPES * PACKET_PARTS
};

struct world {
	struct node *node[DRBD_NODES];
	u32 nodes;
	int volumes, slots;
	u64 sectors[VOLUMES];
	struct list_head lives;
	struct drbd_res_opts res_opts;
	struct drbd_disk_conf disk_conf;
	struct drbd_net_conf net_conf;
	struct drbd_peer_device_conf peer_conf;
	u64 net_latency, net_buffer, disk_latency, helper_latency, helper_minimum, attach_delay;
	u64 max_protocol;		/* each node takes its peers for no newer than this */
	bool day0, torn, lossy, overlap, pools, reckless, may_force, recovery, blind_fencing, partial_mesh;
	u64 verify_packets;		/* a request, a reply and a result for each block that a step verifies */
	bool discarded;			/* a step has used --discard-my-data */
	int hostile;			/* how dense the mutations are, up to 1000 */
	int nomem;			/* allocations of 100 that fail */
	u64 nomem_until;
	u64 progress;			/* time of the last write to a data area, or of cleared bits */
	u64 traffic;			/* bytes that were sent on data streams */
	bool split_brain;		/* one was reported */
	bool dual;			/* two Primaries have been in one partition */
	const char *ruined;		/* why nothing is promised any more */
	u64 *count;
};

extern struct world world;
extern int verbose;

#define for_each_id(id, mask) \
	for (u32 left_##id = (mask), id; left_##id && (id = __builtin_ctz(left_##id), 1); left_##id &= left_##id - 1)
#define for_each_member(n) \
	for_each_id(id_##n, world.nodes) for (struct node *n = world.node[id_##n]; n; n = NULL)
#define for_each_volume(v)	for (int v = 0; v < world.volumes; v++)
#define ID(n)			(1U << (n)->id)
#define say(level, ...)		do { if (verbose >= (level)) say_line(__VA_ARGS__); } while (0)

/* main.c */
void __printf(1, 2) say_line(const char *format, ...);
void __noreturn __printf(2, 3) failure(const char *class, const char *format, ...);
void __noreturn bad_schedule(const char *line, const char *why);
u64 draw(u64 limit);
u64 draw_delay(u64 typical);

/* plan.c */
struct plan_limits {
	u64 only, without, with;
	int min_nodes, max_nodes;
	bool hostile;
};

u64 plan_features(const char *names);
void plan_list_features(FILE *to);
char *plan_draw(u64 seed, const struct plan_limits *limits);

/* steps.c */
void schedule_run(char **lines, int count);
void schedule_list_steps(FILE *to);
void node_demote(struct life *life, bool force);
void node_power_on(struct node *n);
void world_blackout(void);
void world_heal(void);

/* end.c */
void note_state_change(struct node *n, const struct drbd_state_vector *s);
void schedule_end(void);

/* hostile.c */
struct drbd_wire_link;
struct drbd_wire_header;

void hostile_draw_types(void);
int hostile_mutate(const struct drbd_wire_link *link, int from, int to, u8 *header, size_t len);
int hostile_burst(void);
int hostile_forge(const struct drbd_wire_link *link, int from, int to, int stream, struct drbd_wire_header *head, u8 *header,
		  bool last);
void hostile_check_memory(void);
void hostile_print(const u64 *count);

/* rest.c */
extern char unrest[200];

#define UNREST(class, ...)	(snprintf(unrest, sizeof(unrest), __VA_ARGS__), class)

const char *why_busy(void);
const char *why_not_connected(void);
const char *why_not_in_sync(void);
const char *why_not_at_rest(void);
const char *wait_for(const char *(*why_not)(void), u64 patience);
const char *wait_for_recheck(void);
void __noreturn unrest_failure(const char *class, const char *when);

/* node.c */
struct call {
	struct drbd_cmd cmd;
	struct drbd_texts texts;
	struct life *life;
	int vol, peer;
};

#define NO_SUCH_OBJECT	(-1000)
#define ADMIN(life, vol, peer, op, ...) ({								\
	struct call call_;										\
	call_end(&call_, #op, call_begin(&call_, life, vol, peer, #op) ?				\
			      drbd_nl_commands()->op(&call_.cmd, ##__VA_ARGS__) : NO_SUCH_OBJECT); })

static inline bool succeeded(int rv)
{
	return rv >= DRBD_SS_SUCCESS && rv <= DRBD_NO_ERROR;
}

static inline unsigned int minor_of(const struct life *life, int vol)
{
	return life->serial * 10 + vol;
}

bool call_begin(struct call *call, struct life *life, int vol, int peer, const char *op);
int call_end(struct call *call, const char *op, int rv);
void job_start(struct life *life, const char *what, void (*fn)(struct life *life, void *arg), void *arg);
void jobs_kill(const struct life *life);
const char *job_pending(const struct life *life);
struct life *life_by_name(const char *name);
void nodes_init(void);
void node_look(struct node *n);
void node_boot(struct node *n);
void node_crash(struct node *n);
void node_up(struct life *life, void *unused);
void node_down(struct life *life, void *unused);
int node_attach(struct life *life, int vol, bool discard);
bool node_resync_pending(struct node *n, int vol, int peer);
void node_flood(struct life *life, int peer, u64 times, bool state);
bool node_has_verify_alg(struct node *n);
bool node_out_of_sync(struct node *n, int vol, int peer, u64 *sectors);
u64 marked_sectors(void);
int node_helper(char **argv, char **envp);
void nodes_print(void);

/* listener.c */
void listener_init(void);
void listener_join(struct life *life);

/* net.c */
void net_init(void);
void net_exit(void);
u64 field_value(const u8 *at, int width);
void net_block(int from, int to, bool blocked);
void net_throttle(int a, int b, u64 kbit, u64 rtt);
void net_mtu(int a, int b, u64 ns);
void net_stall(int from, int to, int stream, u64 ns);
void net_reset(struct life *life, int peer);
void net_crash(struct life *life);
void net_pages_reused(struct life *life, u32 stamp);
u64 net_alive_since(const struct node *a, const struct node *b);
bool net_is_cut(const struct node *a, const struct node *b);
bool net_loss_unnoticed(void);

/* disk.c */
void stamp_fill(void *sector_data, u32 stamp, u64 sector);
u32 stamp_of(const void *sector_data, u64 sector);
u32 disk_stamp(const struct store *s, u64 sector, bool stable);
u64 disk_first_difference(const struct store *a, const struct store *b, u64 from, u64 sectors);
void disk_create(struct node *n, int vol, bool thin, bool in_sync);
void disk_plug(struct life *life, int vol);
void disk_grow(struct node *n, int vol);
void disk_power_off(struct node *n, int vol);
bool disk_idle(const struct replica *r);
bool disk_will_store(const struct replica *r, const struct page *page);
bool disk_is_consistent(struct node *n, int vol);
u64 disk_current_uuid(struct node *n, int vol);
void disk_apply_al(struct node *n, int vol);
void disk_outdate(struct node *n, int vol);
void disk_snapshot(struct node *n);
void disk_restore(struct node *n, int vol);

/* app.c */
extern struct io **ios;
extern u32 n_ios;
#define for_each_io(x) for (struct io **at_##x = ios, *x; at_##x < ios + n_ios && (x = *at_##x); at_##x++)

const char *io_text(const struct io *io);
void app_submit(struct life *life, const struct io *request);
bool app_open(struct life *life, int vol);
bool app_close(struct life *life, u64 patience);
void app_read_back(struct life *life, unsigned int writes);

/* judge.c */
/* How far the rechecks and their resyncs had got when the judge last looked */
struct repair {
	unsigned long changes;		/* of the states of all nodes */
	u64 traffic, traffic_limit;
	int resyncs, idle;		/* looks that found new states, and those since then that found no progress */
};

u64 moment(void);
const struct drbd_uuids *uuids_of(const struct node *n, int vol);
void judge_observe(void);
void judge_submit(struct io *io);
void judge_complete(struct io *io, bool ok, const u8 *data);
void judge_disk_write(struct node *n, int vol, u32 stamp);
void judge_power_off(struct node *n);
void judge_cache_lost(struct node *n, int vol);
void judge_hit(struct node *n, int vol, const char *how);
bool judge_give_up(struct node *n, int vol, const char *how);
void judge_replace(struct node *n);
void judge_discard(u32 winners);
void judge_both_sides_kept(void);
void judge_ruin(const char *why);
void judge_recover(struct node *n);
bool judge_set_aside(struct node *n, int vol);
void judge_metadata_write(struct node *n, int vol, s64 sector, bool ok);
void judge_state_change(struct node *n, const struct drbd_state_vector *s);
void judge_invalidated_peer(struct node *n, int vol, int peer);
void judge_link_fails(int a, int b);
void judge_link_closed(struct life *life, int peer, u64 since, bool unconfirmed);
void judge_received(const struct life *life, int peer, int vol, u64 sector);
void judge_detach_ended(struct node *n, int vol);
void judge_split_brain(struct node *n, int peer, bool by_policy);
bool judge_is_stale(const struct node *n);
void judge_force(struct node *n);
bool judge_at_rest(struct repair *repair);

/* equal.c */
void judge_wait_for_backlog(void);
bool judge_each_side_equal(struct repair *repair);

/* remedy.c */
bool judge_must_demote(const struct node *n);
bool judge_failed_last(const struct node *n);
bool judge_needs_force(void);

#endif
