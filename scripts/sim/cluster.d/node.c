// SPDX-License-Identifier: GPL-2.0-only
/*
 * Nodes: commands, boots, crashes and handlers
 *
 * Each boot is a new resource with its own minors and addresses: n3a is the first boot of node 3, n3b the second.
 */
#include "world.h"

#include "meta/superblock_rules.h"
#include "net/net.h"
#include "state/connection.h"
#include "state/resource.h"
#include "state/vector_rules.h"

/* Something that a process on a node does */
struct job {
	struct list_head list;
	struct life *life;
	const char *what;
	void (*fn)(struct life *life, void *arg);
	void *arg;
	struct task_struct *task;
};

static LIST_HEAD(jobs);
static const struct drbd_event_ops *driver_events;
static struct drbd_event_ops our_events;

static int call_run(struct drbd_cmd *cmd, int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg)
{
	return fn(cmd, arg);
}

/* Look up the objects as netlink would. Returns false if one that @op needs is missing. */
bool call_begin(struct call *call, struct life *life, int vol, int peer, const char *op)
{
	const struct drbd_commands *ops = drbd_nl_commands();
	struct drbd_cmd *cmd = &call->cmd;

	*cmd = (struct drbd_cmd){
		.resource_name = life->name, .minor = vol == NONE ? DRBD_UNSET : minor_of(life, vol), .volume = vol,
		.peer_node_id = peer, .net = &init_net, .texts = &call->texts, .run = call_run,
	};
	call->texts.used = 0;
	call->life = life;
	call->vol = vol;
	call->peer = peer;
	if (!strcmp(op, "new_resource"))
		return true;
	cmd->resource = ops->resource_get(life->name);
	if (!cmd->resource)
		return false;
	if (vol != NONE)
		cmd->device = ops->device_get(cmd->minor);
	if (peer != NONE)
		cmd->connection = ops->connection_get(cmd->resource, peer);
	if (cmd->device && cmd->connection)
		cmd->peer_device = ops->peer_device_get(cmd->connection, vol);
	if (!strcmp(op, "new_minor") || !strcmp(op, "new_peer"))
		return true;
	return vol != NONE && peer != NONE ? !!cmd->peer_device :
	       (vol == NONE || cmd->device) && (peer == NONE || cmd->connection);
}

int call_end(struct call *call, const char *op, int rv)
{
	const struct drbd_commands *ops = drbd_nl_commands();
	struct drbd_result result = { .text = "" };
	struct drbd_cmd *cmd = &call->cmd;

	if (cmd->peer_device)
		ops->peer_device_put(cmd->peer_device);
	if (cmd->connection)
		ops->connection_put(cmd->connection);
	if (cmd->device)
		ops->device_put(cmd->device);
	if (cmd->resource)
		ops->resource_put(cmd->resource);
	if (rv == NO_SUCH_OBJECT)
		return rv;
	if (!drbd_result_describe(rv, &result) && rv < DRBD_SS_SUCCESS && rv > -29)
		result.text = drbd_rv_text(rv);
	say(call->life->dead || (succeeded(rv) && call->life->busy) ? 2 : 1, "%s: %s (volume %d, peer %d) returns %d %s %s",
	    call->life->name, op, call->vol, call->peer, rv, result.text, call->texts.used ? call->texts.buffer : "");
	return rv;
}

static void job_thread(void *arg)
{
	struct job *job = arg;

	if (!job->life->dead)
		job->fn(job->life, job->arg);
	list_del(&job->list);
}

void job_start(struct life *life, const char *what, void (*fn)(struct life *life, void *arg), void *arg)
{
	struct job *job = malloc(sizeof(*job));

	*job = (struct job){ .life = life, .what = what, .fn = fn, .arg = arg };
	list_add_tail(&job->list, &jobs);
	job->task = sim_thread(job_thread, job, "%s %s", life->name, what);
}

/* The oldest job of @life that has not ended, or NULL */
const char *job_pending(const struct life *life)
{
	struct job *job;

	list_for_each_entry(job, &jobs, list)
		if (job->life == life)
			return job->what;
	return NULL;
}

void jobs_kill(const struct life *life)
{
	struct task_struct *tasks[64];
	struct job *job;
	int n = 0;

	list_for_each_entry(job, &jobs, list)
		if (job->life == life && job->task && n < ARRAY_SIZE(tasks))
			tasks[n++] = job->task;
	while (n--)
		if (!sim_thread_done(tasks[n]))
			sim_thread_kill(tasks[n]);
}

/* The step "rename" appends a "+" for a while. */
struct life *life_by_name(const char *name)
{
	struct life *life;

	list_for_each_entry(life, &world.lives, list)
		if (strlen(life->name) == strcspn(name, "+") && !strncmp(life->name, name, strlen(life->name)))
			return life;
	return NULL;
}

/* The committed state, as a dump would show it; but this can be had in any context. */
void node_look(struct node *n)
{
	const struct drbd_state_vector *s;
	struct view *view = &n->view;
	u32 was_connected = view->connected;

	memset(view, 0, sizeof(*view));
	if (!n->life || !n->life->res)
		return;
	s = &n->life->res->st.s;
	view->changes = n->life->res->st.changes;
	view->primary = s->old.role == DRBD_ROLE_PRIMARY;
	view->suspended = drbd_state_suspended(s, DRBD_OLD);
	view->suspended_by_user = s->old.susp_user;
	view->suspended_by_fault = s->old.susp_nod || s->old.susp_quorum || drbd_state_susp_fen(s, DRBD_OLD);
	for (unsigned int c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		n->broken |= was_connected & BIT(conn->node_id) &&
			     conn->old.cstate >= DRBD_C_TIMEOUT && conn->old.cstate <= DRBD_C_PROTOCOL_ERROR;
		view->connected |= (u32)(conn->old.cstate == DRBD_C_CONNECTED) << conn->node_id;
		view->standalone |= (u32)(conn->old.cstate == DRBD_C_STANDALONE) << conn->node_id;
		view->closed |= view->standalone | (u32)(conn->old.cstate == DRBD_C_UNCONNECTED) << conn->node_id;
		view->primaries |= (u32)(conn->old.peer_role == DRBD_ROLE_PRIMARY) << conn->node_id;
	}
	for (unsigned int d = 0; d < s->ndev; d++) {
		struct volume_view *vol = &view->vol[s->dev[d].volume];

		vol->disk = s->dev[d].old.disk;
		vol->quorum = s->dev[d].old.have_quorum;
		for (unsigned int c = 0; c < s->nconn; c++) {
			const struct drbd_pd_vals *pd = &drbd_state_pd(s, d, c)->old;

			vol->repl[s->conn[c].node_id] = pd->repl;
			vol->peer_disk[s->conn[c].node_id] = pd->disk;
			vol->paused |= (u32)pd->resync_susp_user << s->conn[c].node_id;
		}
	}
}

bool node_out_of_sync(struct node *n, int vol, int peer, u64 *sectors)
{
	struct drbd_peer_device_dump dump = {};

	drbd_nl_commands()->peer_device_dump(n->life->res, vol, peer - 1, &dump);
	*sectors = dump.state.out_of_sync;
	return *sectors;
}

/* No state shows that a resync without a bitmap exchange is about to start. */
bool node_resync_pending(struct node *n, int vol, int peer)
{
	struct drbd_connection *conn = xa_load(&n->life->res->connections, peer);
	struct drbd_peer_device *pd = conn ? xa_load(&conn->peer_devices, vol) : NULL;

	return pd && pd->resync.start_direct;
}

/* On all nodes, for all peers with a disk */
u64 marked_sectors(void)
{
	u64 sectors, sum = 0;

	for_each_member(n)
		for_each_id(peer, n->diskless || !n->life || !n->life->res ? 0 : n->peers)
			for_each_volume(v)
				if (!no_disk(world.node[peer], v) && node_out_of_sync(n, v, peer, &sectors))
					sum += sectors;
	return sum;
}

/* Send packets that are valid, but that no driver would send so often. */
void node_flood(struct life *life, int peer, u64 times, bool state)
{
	struct drbd_connection *conn = life->res ? xa_load(&life->res->connections, peer) : NULL;
	struct drbd_peer_device *pd = conn ? drbd_peer_device_find(conn, 0) : NULL;
	struct drbd_wire_state wire = {};
	struct drbd_states *st;

	if (!pd)
		return;
	st = &life->res->st;
	scoped_guard(spinlock_irq, &st->lock)
		drbd_state_to_wire(&st->s, drbd_states_dev(st, 0), drbd_states_conn(st, peer), DRBD_OLD, &wire);
	for (u64 i = 0; i < (state ? 2 * times : times); i++) {
		wire.user_isp = !wire.user_isp;
		if (state ? drbd_send_state(pd, wire) : drbd_send_uuids(pd, 0))
			break;
	}
	drbd_peer_device_put(pd);
}

/* Is verify-alg as configured, for all peers? */
bool node_has_verify_alg(struct node *n)
{
	for_each_id(peer, n->peers) {
		struct drbd_connection_dump dump = {};

		drbd_nl_commands()->connection_dump(n->life->res, peer - 1, &dump);
		if (strcmp(dump.conf.verify_alg, world.net_conf.verify_alg))
			return false;
	}
	return true;
}

void nodes_print(void)
{
	for_each_member(n) {
		node_look(n);
		if (!n->life) {
			printf("  n%d is off\n", n->id);
			continue;
		}
		for_each_volume(v) {
			const struct volume_view *vol = &n->view.vol[v];

			printf("  %s/%d %s %s%s%s:", n->life->name, v, n->view.primary ? "Primary" : "Secondary",
			       drbd_disk_name(vol->disk), vol->quorum ? "" : " no-quorum",
			       n->view.suspended ? " suspended" : "");
			for_each_id(peer, n->peers)
				printf(" n%d(%s %s)", peer, n->view.connected & BIT(peer) ? drbd_repl_name(vol->repl[peer]) :
				       n->view.standalone & BIT(peer) ? "StandAlone" : "unconnected",
				       drbd_disk_name(vol->peer_disk[peer]));
			printf("\n");
		}
	}
}

static void state_changed(struct drbd_resource *res, const struct drbd_state_vector *snap)
{
	struct life *life = life_by_name(res->name);

	if (life && life->res == res && ++life->events > res->st.changes)
		failure("state event before its change", "%s reports a state that it does not have yet", life->name);
	judge_observe();
	if (life && life->res == res && !life->dead) {
		judge_state_change(life->node, snap);
		note_state_change(life->node, snap);
	}
	driver_events->state_change(res, snap);
}

void nodes_init(void)
{
	driver_events = drbd_event_ops;
	our_events = *driver_events;
	our_events.state_change = state_changed;
	drbd_event_ops = &our_events;
	listener_init();
}

int node_attach(struct life *life, int vol, bool discard)
{
	struct drbd_disk_conf conf = world.disk_conf;
	struct node *n = life->node;

	node_look(n);
	if (life->dead || no_disk(n, vol) || n->view.vol[vol].disk != DRBD_D_DISKLESS || !disk_idle(&n->vol[vol]))
		return DRBD_NO_ERROR;
	disk_apply_al(n, vol);
	snprintf(conf.backing_dev, sizeof(conf.backing_dev), "/dev/%s/%d", life->name, vol);
	snprintf(conf.meta_dev, sizeof(conf.meta_dev), "/dev/%s/%d%s", life->name, vol, n->external ? "-meta" : "");
	conf.meta_dev_idx = n->external ? DRBD_MD_IDX_FLEX_EXT : DRBD_MD_IDX_FLEX_INT;
	return ADMIN(life, vol, NONE, attach, &conf, discard);
}

static struct drbd_address address(int serial, int node, int port)
{
	struct drbd_address a = { .len = sizeof(struct sockaddr_in) };
	struct sockaddr_in *in = (void *)&a.sa;

	in->sin_family = AF_INET;
	in->sin_port = cpu_to_be16(7000 + port);
	in->sin_addr.s_addr = cpu_to_be32(10 << 24 | serial << 8 | node);
	return a;
}

static bool configure_peer(struct life *life, int peer)
{
	const struct drbd_path_addrs path = { address(life->serial, life->node->id, peer),
					      address(life->serial, peer, life->node->id) };
	struct drbd_peer_device_conf conf = world.peer_conf;
	const struct drbd_option_change change = { .given = BIT_ULL(drbd_peer_device_options.count) - 1, .values = &conf };
	struct drbd_net_conf net = link_conf(life->node->id, peer);
	int rv;

	snprintf(net.name, sizeof(net.name), "n%d", peer);
	if (!life->endpoint[peer] && !succeeded(ADMIN(life, NONE, peer, new_peer, &net)))
		return false;
	rv = ADMIN(life, NONE, peer, new_path, &path);
	if (!succeeded(rv) && rv != DRBD_ERR_LOCAL_AND_PEER_ADDR)
		return false;
	for_each_volume(v) {
		conf.bitmap = !no_disk(world.node[peer], v);
		if (!succeeded(ADMIN(life, v, peer, peer_device_options, &change)))
			return false;
	}
	return true;
}

static bool configure(struct life *life)
{
	struct drbd_res_opts opts = world.res_opts;
	struct drbd_device_conf conf;

	opts.node_id = life->node->id;
	drbd_options_default(&drbd_device_options, &conf);
	if (!succeeded(ADMIN(life, NONE, NONE, new_resource, &opts)))
		return false;
	if (!life->res)
		life->res = drbd_nl_commands()->resource_get(life->name);
	for_each_volume(v) {
		conf.intentional_diskless = no_disk(life->node, v);
		if (!succeeded(ADMIN(life, v, NONE, new_minor, &conf)))
			return false;
	}
	for_each_id(peer, life->node->peers)
		if (!configure_peer(life, peer))
			return false;
	return true;
}

/* drbdadm adjust */
static void connect_peers(struct life *life)
{
	const struct drbd_connect_parms parms = {};

	node_look(life->node);
	for_each_id(peer, life->dead ? 0 : life->node->view.standalone)
		ADMIN(life, NONE, peer, connect, &parms);
}

void node_up(struct life *life, void *unused)
{
	if (life->busy)
		return;
	life->busy = true;
	life->configured = life->configured || configure(life);
	if (life->configured) {
		if (world.attach_delay && world.count[N_PROMOTIONS] && draw(2)) {
			connect_peers(life);
			sim_sleep(draw(world.attach_delay));
		}
		for_each_volume(v)
			node_attach(life, v, false);
		connect_peers(life);
	}
	life->busy = false;
}

static bool take_down(struct life *life)
{
	int rv = ADMIN(life, NONE, NONE, down);
	struct drbd_resource *res = life->res;

	life->configured = false;
	if (!succeeded(rv) && rv != NO_SUCH_OBJECT)
		return false;
	life->res = NULL;
	life->events = 0;
	for_each_volume(v)
		life->node->vol[v].lost_track |= !life->dead;
	if (res)
		drbd_nl_commands()->resource_put(res);
	return true;
}

void node_down(struct life *life, void *unused)
{
	bool had_peers;

	if (!app_close(life, 30 * SEC) || life->busy)
		return;
	life->busy = true;
	had_peers = life->res && !xa_empty(&life->res->connections);
	if (!take_down(life) && had_peers && !life->dead && !life->res->explicit_primary &&
	    life->res->st.s.old.role == DRBD_ROLE_PRIMARY && xa_empty(&life->res->connections))
		failure("a refused down leaves a Primary without peers", "%s", life->name);
	life->busy = false;
}

void node_boot(struct node *n)
{
	static int serial;
	struct life *life = calloc(1, sizeof(*life));

	life->node = n;
	life->serial = ++serial;
	snprintf(life->name, sizeof(life->name), "n%d%c%.0d", n->id, 'a' + n->boots % 26, n->boots / 26);
	n->boots++;
	mutex_init(&life->open_lock);
	for (int i = 0; i < DRBD_NODES; i++)
		init_waitqueue_head(&life->net_wait[i]);
	list_add_tail(&life->list, &world.lives);
	if (!n->diskless)
		for_each_volume(v)
			disk_plug(life, v);
	n->life = life;
}

/* Get rid of what the driver holds of a crashed node. Nothing of this reaches a disk or a peer. */
static void tear_down(void *arg)
{
	const struct drbd_detach_parms force = { .force = true };
	struct life *life = arg;

	for (;; sim_sleep(SEC)) {
		jobs_kill(life);
		for_each_volume(v)
			ADMIN(life, v, NONE, detach, &force);
		for_each_id(peer, life->node->peers)
			ADMIN(life, NONE, peer, disconnect, true);
		ADMIN(life, NONE, NONE, secondary, true);
		if (app_close(life, SEC) && !job_pending(life) && take_down(life))
			break;
	}
	life->gone = true;
}

void node_crash(struct node *n)
{
	struct life *life = n->life;

	if (!life)
		return;
	say(1, "%s loses power", life->name);
	world.count[N_CRASHES]++;
	life->dead = true;
	net_crash(life);
	judge_power_off(n);
	sim_thread(tear_down, life, "%s teardown", life->name);
}

/* ---- handlers ---- */

enum { FENCE_FAILED = 1, FENCE_OUTDATED = 4, FENCE_PRIMARY = 6, FENCE_SHOT = 7 };

/* Returns false if it has to be tried again. */
static bool outdate_volume(struct node *n, int vol)
{
	enum drbd_disk disk;

	/* A node that has yet to join has no disk. */
	if (!n->vol[vol].meta)
		return true;
	node_look(n);
	disk = n->view.vol[vol].disk;
	if (!n->life || (disk == DRBD_D_DISKLESS && !n->life->busy && disk_idle(&n->vol[vol]))) {
		say(1, "n%d/%d: drbdmeta outdate", n->id, vol);
		disk_outdate(n, vol);
		return true;
	}
	n->vol[vol].outdated = true;
	/* The command fails for an Inconsistent disk, which is good enough. */
	return disk >= DRBD_D_INCONSISTENT && (succeeded(ADMIN(n->life, vol, NONE, outdate)) || disk == DRBD_D_INCONSISTENT);
}

static bool has_good_data(const struct node *n, int vol, const struct node *without)
{
	for_each_id(peer, n->view.connected & ~ID(without))
		if (n->view.vol[vol].peer_disk[peer] == DRBD_D_UP_TO_DATE && net_alive_since(n, world.node[peer]) &&
		    world.node[peer]->view.vol[vol].disk != DRBD_D_OUTDATED)
			return true;
	return n->view.vol[vol].disk >= DRBD_D_CONSISTENT;
}

/* A handler with its own way to the peer. Like a cluster manager, it lets one node fence at a time. */
static int fence_peer(struct life *life, struct node *peer)
{
	bool shot = false, done = false;
	struct node *n = life->node;

	for (int tries = 0; !done && tries < 20; tries++) {
		if (tries)
			sim_sleep(250 * MSEC);
		judge_observe();
		if (life->dead)
			return FENCE_FAILED;
		for_each_volume(v)
			if (!world.blind_fencing && !has_good_data(n, v, peer))
				return FENCE_FAILED;
		if (peer->view.primary) {
			if (link_conf(n->id, peer->id).fencing_policy != DRBD_FENCING_RESOURCE_AND_STONITH || !draw(3))
				return FENCE_PRIMARY;
			node_crash(peer);
			shot = true;
		}
		done = true;
		for_each_volume(v)
			done &= no_disk(peer, v) || outdate_volume(peer, v);
	}
	return !done ? FENCE_FAILED : shot ? FENCE_SHOT : FENCE_OUTDATED;
}

int node_helper(char **argv, char **envp)
{
	static bool fencing;
	struct life *life = life_by_name(argv[2]);
	bool undoes = !strcmp(argv[1], "unfence-peer") || !strcmp(argv[1], "after-resync-target");
	bool fence = strstr(argv[1], "fence-peer");
	int peer = NONE, code = 0;

	for (; *envp; envp++) {
		if (!strncmp(*envp, "DRBD_PEER_NODE_ID=", 18))
			peer = atoi(*envp + 18);
		if (!strncmp(*envp, "DRBD_VOLUME=", 12) && !strcmp(argv[1], "out-of-sync"))
			life->node->vol[atoi(*envp + 12)].verify_found = true;
	}
	if (life->dead)
		return 0;
	if (!strcmp(argv[1], "split-brain"))
		judge_split_brain(life->node, peer, false);
	if (!strcmp(argv[1], "initial-split-brain"))
		judge_split_brain(life->node, peer, true);
	if (!strcmp(argv[1], "fence-peer") || !strcmp(argv[1], "before-resync-target"))
		life->helpers_crossed |= life->undoing[fence] > 0;
	life->undoing[fence] += undoes;
	while (!life->dead && !strcmp(life->node->stuck_helper, argv[1]))
		sim_sleep(100 * MSEC);
	sim_sleep(world.helper_minimum + draw_delay(world.helper_latency));
	life->undoing[fence] -= undoes;
	if (!strcmp(argv[1], "fence-peer")) {
		if (life->node->fence_exit)
			return life->node->fence_exit << 8;
		/* The other handler may be waiting for the command that runs this one. */
		for (int tries = 0; fencing; tries++, sim_sleep(50 * MSEC))
			if (tries == 100)
				return FENCE_FAILED << 8;
		life->fencing = fencing = true;
		code = fence_peer(life, world.node[peer]);
		life->fencing = fencing = false;
		sim_sleep(draw_delay(world.helper_latency));
	}
	return code << 8;
}
