/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Simulated cluster for tests of the two-phase commit state machine
 *
 * Each pair of nodes has two ordered streams in each direction. A clock in
 * milliseconds jumps to the next event. A node's state is reduced to its role,
 * one disk and its connections. A run is determined by a table or a seed.
 */
#ifndef DRBD_TESTS_TWOPC_SIM_H
#define DRBD_TESTS_TWOPC_SIM_H

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../cluster/twopc_rules.h"

#define SIM_NODES	6
#define SIM_PACKETS	256
#define SIM_TIDS	400
#define SIM_NEVER	(~0ULL)
#define SIM_LOG		2500

/**
 * struct sim_packet - a packet in flight
 * @used: this entry is in use
 * @initial: initial packets of a connect handshake instead of @msg
 * @control: on the control stream
 * @from: sender
 * @to: receiver
 * @at: when it arrives
 * @seq: order of those that arrive at once
 * @tid: of the transaction
 * @msg: the packet
 */
struct sim_packet {
	bool used;
	bool initial;
	bool control;
	u8 from;
	u8 to;
	u64 at;
	u32 seq;
	u32 tid;
	struct drbd_twopc_msg msg;
};

/**
 * struct sim_node - a node
 * @tp: the state machine
 * @env: state of the node, including its role
 * @disk: state of the disk
 * @outdated: peers whose disks it knows to be Outdated
 * @hold: a reconciliation is pending, so the disk must stay Consistent
 * @refuse: result of checks of other nodes' changes, before @refuse_until
 * @refuse_until: a time in ms
 * @hs: result of handshakes before @refuse_until; later ones succeed
 * @want: @req is pending
 * @waiting: it waits for the end of a transaction
 * @start_at: when it is started, at the latest
 * @req: the request
 * @result: its result
 * @timer_at: when timers expire
 * @timer_tid: transactions that they are for
 * @check_at: when a check is done
 * @check_tid: transaction that it is for
 * @check_msg: what is checked
 * @apply_at: when a change is done
 * @apply_msg: what is changed
 * @apply: details of that change
 * @hold_until: for each sender, until when its data stream stands still
 * @detect_at: for each peer, when the loss of the connection is noticed
 * @sized_at: when the size is decided
 * @size: size of the volume
 */
struct sim_node {
	struct drbd_twopc tp;
	struct drbd_twopc_env env;
	enum drbd_disk disk;
	u64 outdated;
	bool hold;
	enum drbd_rv refuse;
	u64 refuse_until;
	struct drbd_twopc_handshake hs;
	bool want;
	bool waiting;
	u64 start_at;
	struct drbd_twopc_request req;
	enum drbd_rv result;
	u64 timer_at[2];
	u32 timer_tid[2];
	u64 check_at;
	u32 check_tid;
	struct drbd_twopc_msg check_msg;
	u64 apply_at;
	struct drbd_twopc_msg apply_msg;
	struct drbd_twopc_apply apply;
	u64 hold_until[SIM_NODES];
	u64 detect_at[SIM_NODES];
	u64 sized_at;
	u64 size;
};

/**
 * struct sim_record - what happened to a transaction
 * @initiator: who started it
 * @committed: its initiator decided for it
 * @aborted: its initiator decided against it
 * @refused: who answered NO or RETRY, and not YES after that
 * @yes: who answered YES
 * @applied: who applied it
 * @asked_by: for each node, who sent it PREPARE
 * @cut: for each node, peers that it lost the connection to since
 * @owed: for each node, answers that others wait for
 */
struct sim_record {
	u8 initiator;
	bool committed;
	bool aborted;
	u64 refused;
	u64 yes;
	u64 applied;
	u8 asked_by[SIM_NODES];
	u8 cut[SIM_NODES];
	s8 owed[SIM_NODES][SIM_NODES];
};

/**
 * struct sim - the nodes and their network
 * @test: the test
 * @n: number of nodes
 * @seed: of the run, or -1
 * @now: the clock, in ms
 * @rnd: for random delays
 * @random: delays are random, else 10 ms and nothing for local work
 * @slow: extra delay of packets from one node to another, in ms
 * @dead: peers that packets do not get through to any more
 * @last: when the last packet of a stream arrives
 * @seq: number of the last packet
 * @tids: number of the last transaction
 * @record: for each transaction
 * @packet: packets
 * @acts: actions of the current event
 * @reply_to: sender of the packet that was delivered last
 * @node: the nodes
 * @log: packets as text
 * @len: length of @log
 */
struct sim {
	struct kunit *test;
	int n;
	int seed;
	u64 now;
	struct rnd_state rnd;
	bool random;
	u16 slow[SIM_NODES][SIM_NODES];
	u64 dead[SIM_NODES];
	u64 last[SIM_NODES][SIM_NODES][2];
	u32 seq;
	u32 tids;
	struct sim_record record[SIM_TIDS];
	struct sim_packet packet[SIM_PACKETS];
	struct drbd_twopc_actions acts;
	int reply_to;
	struct sim_node node[SIM_NODES];
	char log[SIM_LOG];
	int len;
};

u32 drbd_sim_rnd(struct sim *sim, u32 below);
u64 drbd_sim_soon(struct sim *sim, u32 below);
void drbd_sim_queue(struct sim *sim, int from, int to, const struct sim_packet *packet);
void drbd_sim_send(struct sim *sim, int from, const struct drbd_twopc_action *action);
void drbd_sim_cut(struct sim *sim, int a, int b, u32 notice_after);
struct sim_packet *drbd_sim_next_packet(struct sim *sim, u64 *at);
bool drbd_sim_step(struct sim *sim, u64 until);
void drbd_sim_link(struct sim *sim, int a, int b, bool connected);
void drbd_sim_want(struct sim *sim, int i, u64 at, const struct drbd_twopc_request *req);
void drbd_sim_init(struct sim *sim, struct kunit *test, int n);

#endif
