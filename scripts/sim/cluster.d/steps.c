// SPDX-License-Identifier: GPL-2.0-only
/*
 * The steps of a schedule
 *
 * A step that makes no sense at its time does nothing, so that any can be left out. A command runs in a process of its
 * own, and the schedule goes on when it has returned, or after half a second; or at once if the step ends with "&".
 */
#include "world.h"

#include "state/quorum_rules.h"
#include "state/resource.h"

struct step {
	const struct verb *verb;
	const char *text;
	char word[8][48];
	int words;
	struct node *node, *peer;
	int vol;
	u64 number[3];
	bool done;
};

/*
 * @args: N a node that is running, n any node, p another node, v a volume, # a number, w a word; flags follow in brackets
 * @command: runs in a process on the node
 */
struct verb {
	const char *name, *args, *help;
	void (*run)(struct step *s);
	void (*command)(struct life *life, struct step *s);
	bool setup;
};

static bool flag(const struct step *s, const char *name)
{
	for (int i = 1; i < s->words; i++)
		if (!strcmp(s->word[i], name))
			return true;
	return false;
}

/* ---- configuration ---- */

static s64 option_value(const struct step *s, const char *word)
{
	static const struct { const char *name; int value; } names[] = {
		{ "no", 0 }, { "yes", 1 }, { "A", 1 }, { "B", 2 }, { "C", 3 }, { "io-error", 0 }, { "suspend-io", 1 },
		{ "majority", DRBD_QUORUM_MAJORITY }, { "all", DRBD_QUORUM_ALL }, { "resource-only", 1 },
		{ "resource-and-stonith", 2 }, { "pass_on", 0 }, { "call-local-io-error", 1 }, { "pull-ahead", 1 },
		{ "disconnect", 2 }, { "force-secondary", 1 }, { "retry-connect", DRBD_ASB_RETRY_CONNECT },
		{ "auto-discard", DRBD_ASB_AUTO_DISCARD },
	};

	for (int i = 0; i < ARRAY_SIZE(names); i++)
		if (!strcmp(word, names[i].name))
			return names[i].value;
	if (*word < '0' || *word > '9')
		bad_schedule(s->text, "unknown value");
	return atoll(word);
}

/* Sets the option that the last two words give. Returns its bit, or 0 if it is not of @set. */
static u64 option_parse(const struct step *s, const struct drbd_option_set *set, void *conf)
{
	int last = s->words - 1 - flag(s, "&");

	for (const struct drbd_option *o = set->options; o < set->options + set->count; o++) {
		void *member = conf + o->offset;

		if (strcmp(o->name, s->word[last - 1]))
			continue;
		if (o->type == DRBD_OPTION_STRING)
			snprintf(member, o->size, "%s", s->word[last]);
		else if (o->type == DRBD_OPTION_BOOL)
			*(bool *)member = option_value(s, s->word[last]);
		else if (o->type == DRBD_OPTION_U64)
			*(u64 *)member = option_value(s, s->word[last]);
		else
			*(u32 *)member = option_value(s, s->word[last]);
		return BIT_ULL(o - set->options);
	}
	return 0;
}

static void do_option(struct step *s)
{
	if (!option_parse(s, &drbd_res_options, &world.res_opts) && !option_parse(s, &drbd_disk_options, &world.disk_conf) &&
	    !option_parse(s, &drbd_net_options, &world.net_conf) &&
	    !option_parse(s, &drbd_peer_device_options, &world.peer_conf))
		bad_schedule(s->text, "unknown option");
}

static struct step link_options[64];
static int n_link_options;

static void do_link_option(struct step *s)
{
	struct drbd_net_conf net;

	if (n_link_options == ARRAY_SIZE(link_options) || !option_parse(s, &drbd_net_options, &net))
		bad_schedule(s->text, "unknown option, or too many");
	link_options[n_link_options++] = *s;
}

struct drbd_net_conf link_conf(int a, int b)
{
	struct drbd_net_conf net = world.net_conf;

	for (struct step *s = link_options; s < link_options + n_link_options; s++)
		if ((ID(s->node) | ID(s->peer)) == (1U << a | 1U << b))
			option_parse(s, &drbd_net_options, &net);
	return net;
}

static void do_set(struct life *life, struct step *s)
{
	union {
		struct drbd_res_opts res;
		struct drbd_disk_conf disk;
		struct drbd_net_conf net;
		struct drbd_peer_device_conf peer;
	} values = {};
	struct drbd_option_change change = { .values = &values };

	if ((change.given = option_parse(s, &drbd_res_options, &values)))
		ADMIN(life, NONE, NONE, resource_options, &change);
	if ((change.given = option_parse(s, &drbd_disk_options, &values)))
		for_each_volume(v)
			ADMIN(life, v, NONE, disk_options, &change);
	for_each_id(peer, life->node->peers) {
		if ((change.given = option_parse(s, &drbd_net_options, &values)))
			ADMIN(life, NONE, peer, net_options, &change);
		if ((change.given = option_parse(s, &drbd_peer_device_options, &values)))
			for_each_volume(v)
				ADMIN(life, v, peer, peer_device_options, &change);
	}
}

static void do_node(struct step *s)
{
	struct node *n = calloc(1, sizeof(*n));

	if (s->number[0] >= DRBD_NODES || world.node[s->number[0]])
		bad_schedule(s->text, "bad node id");
	*n = (struct node){ .id = s->number[0], .diskless = flag(s, "diskless"), .external = flag(s, "external"),
			    .cache = flag(s, "cache"), .bitmap_block = PAGE_SIZE, .peers = world.nodes };
	for_each_member(m)
		m->peers |= ID(n);
	world.node[n->id] = n;
	world.nodes |= ID(n);
}

static void do_bitmap_block(struct step *s)
{
	s->node->bitmap_block = s->number[0] << 10;
}

static void do_client(struct step *s)
{
	s->node->client |= BIT(s->number[0]);
}

static void do_volume(struct step *s)
{
	if (world.volumes < VOLUMES)
		world.sectors[world.volumes++] = max(s->number[0] / 4 * 8, MIN_SECTORS);
}

/* Can the nodes with a disk reach each other, and has each diskless one such a neighbour? */
static bool mesh_is_usable(void)
{
	u32 reached = 0;

	for (int round = 0; round < hweight32(world.nodes); round++)
		for_each_member(n)
			if (!n->diskless && (!reached || reached & ID(n)))
				reached |= ID(n) | n->peers;
	return reached && reached == world.nodes;
}

static void do_unlink(struct step *s)
{
	if (!(s->node->peers & ID(s->peer)))
		return;
	s->node->peers ^= ID(s->peer);
	s->peer->peers ^= ID(s->node);
	if (mesh_is_usable()) {
		world.partial_mesh = true;
		return;
	}
	s->node->peers ^= ID(s->peer);
	s->peer->peers ^= ID(s->node);
}

static void do_world(struct step *s)
{
	static const struct { const char *name; u64 *value, unit; } values[] = {
		{ "net-latency", &world.net_latency, USEC }, { "disk-latency", &world.disk_latency, USEC },
		{ "helper-latency", &world.helper_latency, USEC }, { "net-buffer", &world.net_buffer, 1024 },
		{ "net-buffer-bytes", &world.net_buffer, 1 }, { "protocol", &world.max_protocol, 1 },
		{ "workers", &sim_max_workers, 1 }, { "helper-minimum", &world.helper_minimum, USEC },
		{ "attach-delay", &world.attach_delay, USEC },
	};

	for (int i = 0; i < ARRAY_SIZE(values); i++)
		if (flag(s, values[i].name))
			*values[i].value = max(s->number[0], 1ULL) * values[i].unit;
	if (flag(s, "spare-slots"))
		world.slots = s->number[0];
}

static void do_allow(struct step *s)
{
	world.torn |= flag(s, "torn");
	world.lossy |= flag(s, "lossy");
	world.overlap |= flag(s, "overlap");
	world.reckless |= flag(s, "reckless");
	world.may_force |= flag(s, "force");
	world.recovery |= flag(s, "recovery");
	world.blind_fencing |= flag(s, "blind");
}

/* ---- expectations, and the start ---- */

static bool has_bits(struct node *n)
{
	u64 sectors;

	for_each_id(peer, n->peers)
		if (node_out_of_sync(n, 0, peer, &sectors))
			return true;
	return false;
}

/* For what the operator at the end of a schedule, or a timeout, would cover up */
static void do_expect(struct step *s)
{
	const char *why = NULL;

	sim_sleep(s->number[0] * MSEC);
	judge_observe();
	if (!s->node->life && (flag(s, "marked") || flag(s, "unmarked") || flag(s, "alg")))
		failure("not as expected: the node is down", "n%d (%s)", s->node->id, s->text);
	if (flag(s, "secondary") && s->node->view.primary)
		why = UNREST("not as expected: still Primary", "n%d", s->node->id);
	if (flag(s, "primary") && !s->node->view.primary)
		why = UNREST("not as expected: not Primary", "n%d", s->node->id);
	for_each_volume(v)
		if (flag(s, "quorum") && !s->node->view.vol[v].quorum)
			why = UNREST("not as expected: no quorum", "n%d/%d", s->node->id, v);
	if (flag(s, "connected") && s->node->view.connected != s->node->peers)
		why = UNREST("not as expected: not connected", "n%d", s->node->id);
	if (flag(s, "alone") && s->node->view.connected)
		why = UNREST("not as expected: connected", "n%d", s->node->id);
	if (flag(s, "refused") && !s->node->view.standalone)
		why = UNREST("not as expected: not StandAlone", "n%d", s->node->id);
	if (flag(s, "idle") && s->node->life && s->node->life->ios)
		why = UNREST("not as expected: requests are pending", "%d on n%d", s->node->life->ios, s->node->id);
	if (flag(s, "idle") && s->node->life && s->node->life->peeks)
		why = UNREST("not as expected: an open is pending", "n%d", s->node->id);
	if (flag(s, "busy") && !(s->node->life && s->node->life->ios))
		why = UNREST("not as expected: no request is pending", "n%d", s->node->id);
	if (flag(s, "failed") && s->node->life && !s->node->life->failed)
		why = UNREST("not as expected: no request has failed", "n%d", s->node->id);
	if (flag(s, "serial") && s->node->life && s->node->life->helpers_crossed)
		why = UNREST("not as expected: helpers have crossed", "n%d", s->node->id);
	if (flag(s, "prompt") && s->node->life && s->node->life->stalled)
		why = UNREST("not as expected: a request was slow", "n%d", s->node->id);
	if (flag(s, "served") && s->node->life && s->node->life->failed)
		why = UNREST("not as expected: a request has failed", "n%d", s->node->id);
	for_each_volume(v)
		if (flag(s, "good") && s->node->vol[v].lowered)
			why = UNREST("not as expected: a good disk was outdated", "n%d/%d", s->node->id, v);
	for_each_volume(v)
		if (flag(s, "synced") && s->node->view.vol[v].disk == DRBD_D_INCONSISTENT)
			why = UNREST("not as expected: Inconsistent", "n%d/%d", s->node->id, v);
	for_each_volume(v)
		if (flag(s, "uptodate") && s->node->view.vol[v].disk != DRBD_D_UP_TO_DATE)
			why = UNREST("not as expected: not UpToDate", "n%d/%d", s->node->id, v);
	if (flag(s, "stale") && s->node->view.vol[0].disk == DRBD_D_UP_TO_DATE)
		why = UNREST("not as expected: UpToDate", "n%d", s->node->id);
	if (flag(s, "full") && s->node->life && s->node->life->resynced < world.sectors[0])
		why = UNREST("not as expected: no full resync", "n%d", s->node->id);
	for_each_id(peer, s->node->peers)
		if (flag(s, "mirrored") && s->node->view.vol[0].peer_disk[peer] != DRBD_D_UP_TO_DATE)
			why = UNREST("not as expected: a peer is not UpToDate", "n%d", s->node->id);
	if (flag(s, "diskless") && s->node->view.vol[0].disk != DRBD_D_DISKLESS)
		why = UNREST("not as expected: not Diskless", "n%d", s->node->id);
	if (flag(s, "partial") && s->node->life && s->node->life->resynced >= world.sectors[0])
		why = UNREST("not as expected: a full resync", "n%d", s->node->id);
	if (flag(s, "once") && s->node->life && s->node->life->resynced > world.sectors[0] * 5 / 4)
		why = UNREST("not as expected: resynced twice", "n%d has received %llu sectors", s->node->id, s->node->life->resynced);
	if (flag(s, "marked") && !has_bits(s->node))
		why = UNREST("not as expected: no bits are set", "n%d", s->node->id);
	if (flag(s, "alg") && !node_has_verify_alg(s->node))
		why = UNREST("not as expected: another verify-alg", "n%d", s->node->id);
	if (flag(s, "unmarked") && has_bits(s->node))
		why = UNREST("not as expected: bits are set", "n%d", s->node->id);
	for_each_member(n)
		if (flag(s, "unbroken") && n->broken)
			why = UNREST("not as expected: a connection was lost", "n%d", n->id);
	if (flag(s, "steady") && s->node->stale_roles)
		why = UNREST("not as expected: an old role was sent", "n%d", s->node->id);
	if (flag(s, "compatible") && s->node->misleading)
		why = UNREST("not as expected: packets that mislead DRBD 9.3", "n%d", s->node->id);
	if (flag(s, "ordered") && s->node->early_flushes)
		why = UNREST("not as expected: a flush round was requested too early", "n%d", s->node->id);
	if (flag(s, "answered") && s->node->cancels)
		why = UNREST("not as expected: a request was cancelled", "n%d", s->node->id);
	if (why)
		unrest_failure(why, s->text);
}

/* The first such step only takes the measure. */
static void do_size(struct step *s)
{
	struct gendisk *disk = s->node->life ? sim_minor_disk(minor_of(s->node->life, 0)) : NULL;
	u64 kib = disk ? get_capacity(disk) / 2 : 0;

	if (kib != s->number[0])
		failure("not as expected: another size", "n%d has %llu KiB (%s)", s->node->id, kib, s->text);
}

static void do_same_uuid(struct step *s)
{
	u64 uuid = no_disk(s->node, 0) ? 0 : disk_current_uuid(s->node, 0);
	static u64 before;

	before = before ?: uuid;
	if (uuid != before)
		failure("not as expected: a new UUID", "n%d has %016llX instead of %016llX", s->node->id, uuid, before);
}

static void do_memory(struct step *s)
{
	static size_t before;
	long more;

	before = before ?: sim_allocated_bytes();
	more = (long)(sim_allocated_bytes() - before) / 1024;
	say(1, "%ld KiB more are allocated", more);
	if (more > (long)s->number[0])
		failure("unbounded memory", "%ld KiB more than before", more);
}

static void do_start(struct step *s)
{
	const struct drbd_new_uuid_parms skip = { .clear_bitmap = true }, force = { .force_resync = true };
	const struct drbd_net_conf_context none = {};
	struct node *first = NULL;
	const char *why;

	if (!world.volumes)
		world.sectors[world.volumes++] = MIN_SECTORS;
	if (hweight32(world.nodes) < 2 || !mesh_is_usable() ||
	    drbd_net_conf_check(&world.net_conf, NULL, &none) != DRBD_NO_ERROR)
		bad_schedule(s->text, "not a valid configuration");
	net_init();
	world.day0 = flag(s, "day0") || world.partial_mesh;
	for_each_member(n) {
		world.slots += !n->diskless && first;
		first = first ?: n->diskless ? NULL : n;
	}
	world.slots = clamp(world.slots, 1, DRBD_MAX_PEERS);
	for_each_member(n) {
		if (!n->diskless)
			for_each_volume(v)
				disk_create(n, v, world.day0, !flag(s, "sync") || (n == first && world.day0));
		node_boot(n);
		job_start(n->life, "up", node_up, NULL);
	}
	why = wait_for(why_not_connected, 60 * SEC);
	if (why)
		unrest_failure(why, "at the start");
	if (!world.day0 && flag(s, "sync") && flag(s, "invalidate")) {
		struct node *last = first;

		for_each_member(n)
			last = n;
		for_each_volume(v) {
			if (draw(2))
				ADMIN(first->life, v, last->id, invalidate_peer, true);
			else
				ADMIN(last->life, v, NONE, invalidate,
				      &(struct drbd_invalidate_parms){ DRBD_UNSET, true });
		}
	} else if (!world.day0 && flag(s, "sync")) {
		if (draw(2) && succeeded(ADMIN(first->life, NONE, NONE, primary, true)))
			ADMIN(first->life, NONE, NONE, secondary, false);
		else
			for_each_volume(v)
				ADMIN(first->life, v, NONE, new_current_uuid, &force);
	}
	if (flag(s, "sync"))
		return;
	sim_sleep(SEC);
	for (int v = 0; !world.day0 && v < world.volumes; v++)
		ADMIN(first->life, v, NONE, new_current_uuid, &skip);
	why = wait_for(why_not_in_sync, 60 * SEC);
	if (why)
		unrest_failure(why, "at the start");
}

/* ---- commands ---- */

static void do_primary(struct life *life, struct step *s)
{
	if (flag(s, "force"))
		judge_ruin("primary --force");
	if (!succeeded(ADMIN(life, NONE, NONE, primary, flag(s, "force"))))
		return;
	if (flag(s, "force") && world.recovery && !life->dead)
		judge_recover(life->node);
	if (!flag(s, "idle"))
		app_read_back(life, 8);
}

void node_demote(struct life *life, bool force)
{
	if (force)
		ADMIN(life, NONE, NONE, secondary, true);
	life->closing++;
	if (app_close(life, 20 * SEC) && !force)
		ADMIN(life, NONE, NONE, secondary, false);
	life->closing--;
}

static void do_secondary_busy(struct life *life, struct step *s)
{
	u64 begun = sim_now();
	int rv = ADMIN(life, NONE, NONE, secondary, false);

	if (rv != DRBD_SS_DEVICE_IN_USE || sim_now() - begun > 100 * MSEC)
		failure("a demotion under a writer is not refused at once", "%d after %llu ms", rv,
			(unsigned long long)(sim_now() - begun) / MSEC);
}

static void do_secondary(struct life *life, struct step *s) { node_demote(life, flag(s, "force")); }
static void do_up(struct life *life, struct step *s) { node_up(life, NULL); }
static void do_down(struct life *life, struct step *s) { node_down(life, NULL); }
static void do_close(struct life *life, struct step *s) { app_close(life, 20 * SEC); }
static void do_suspend(struct life *life, struct step *s) { ADMIN(life, 0, NONE, suspend_io, flag(s, "freeze"), flag(s, "flush")); }
static void do_pause(struct life *life, struct step *s) { ADMIN(life, s->vol, s->peer->id, pause_sync); }
static void do_unpause(struct life *life, struct step *s) { ADMIN(life, s->vol, s->peer->id, resume_sync); }

static void do_open(struct life *life, struct step *s)
{
	if (app_open(life, s->vol))
		app_read_back(life, 8);
}

/* resume-io also overrides fencing and quorum, which is giving up data on purpose. */
static void do_resume(struct life *life, struct step *s)
{
	node_look(life->node);
	if (flag(s, "force") || (life->node->view.suspended_by_user && !life->node->view.suspended_by_fault))
		ADMIN(life, 0, NONE, resume_io);
}

static void do_connect(struct life *life, struct step *s)
{
	world.discarded |= flag(s, "discard");
	if (life->configured)
		ADMIN(life, NONE, s->peer->id, connect,
		      &(struct drbd_connect_parms){ .tentative = flag(s, "tentative"), .discard_my_data = flag(s, "discard") });
}

static void do_disconnect(struct life *life, struct step *s)
{
	ADMIN(life, NONE, s->peer->id, disconnect, flag(s, "force"));
}

static void do_del_peer(struct life *life, struct step *s)
{
	if (life->busy || !life->configured)
		return;
	life->busy = true;
	life->configured = false;
	ADMIN(life, NONE, s->peer->id, del_peer, flag(s, "force"));
	life->busy = false;
}

/* The second command looks up its objects before the first one runs. */
static void do_add_twice(struct life *life, struct step *s)
{
	struct drbd_net_conf net = world.net_conf;
	struct call late;
	int peer = s->number[0], rv;

	if (!call_begin(&late, life, NONE, peer, "new_peer"))
		return;
	strscpy(net.name, "first");
	ADMIN(life, NONE, peer, new_peer, &net);
	strscpy(net.name, "second");
	rv = call_end(&late, "new_peer", drbd_nl_commands()->new_peer(&late.cmd, &net));
	if (succeeded(rv))
		failure("two connections to one node", "n%d to n%d", life->node->id, peer);
	ADMIN(life, NONE, peer, del_peer, true);
}

static void do_add_peer(struct life *life, struct step *s)
{
	struct drbd_net_conf net = world.net_conf;
	int peer = s->number[0];

	strscpy(net.name, "added");
	if (!succeeded(ADMIN(life, NONE, peer, new_peer, &net)))
		return;
	sim_sleep(3 * SEC);
	if (world.max_protocol <= DRBD_PROTO_84_MAX && life->node->view.connected)
		failure("a connection beside that to an 8.4 peer", "n%d to n%d", life->node->id, peer);
	ADMIN(life, NONE, peer, del_peer, true);
}

static void do_rename(struct life *life, struct step *s)
{
	char name[DRBD_NAME_SIZE];
	struct call call;

	if (!call_begin(&call, life, NONE, NONE, "rename_resource"))
		return;
	snprintf(name, sizeof(name), "%s+", life->name);
	drbd_nl_commands()->rename_resource(&call.cmd, name);
	sim_sleep(s->number[0] * MSEC);
	call_end(&call, "rename_resource", drbd_nl_commands()->rename_resource(&call.cmd, life->name));
}

static void do_extra_volume(struct life *life, struct step *s)
{
	struct drbd_device_conf conf;

	drbd_options_default(&drbd_device_options, &conf);
	for (u64 i = 0; i < s->number[0] && world.volumes < VOLUMES; i++) {
		ADMIN(life, world.volumes, NONE, new_minor, &conf);
		ADMIN(life, world.volumes, NONE, del_minor);
	}
}

static void do_listen(struct life *life, struct step *s)
{
	for (u64 i = 0; i < s->number[0]; i++)
		listener_join(life);
}

static void do_flap_quorum(struct life *life, struct step *s)
{
	struct drbd_res_opts opts = {};
	struct drbd_option_change change = { .values = &opts };

	for (int i = 0; i < drbd_res_options.count; i++)
		if (!strcmp(drbd_res_options.options[i].name, "quorum"))
			change.given = BIT_ULL(i);
	for (u64 i = 0; i < 2 * s->number[0]; i++) {
		opts.quorum = i % 2 ? DRBD_QUORUM_OFF : DRBD_QUORUM_ALL;
		ADMIN(life, NONE, NONE, resource_options, &change);
	}
}

static void do_flood(struct life *life, struct step *s)
{
	node_flood(life, s->peer->id, s->number[0], flag(s, "state"));
}

static void do_attach(struct life *life, struct step *s)
{
	if (life->busy || !life->configured)
		return;
	life->busy = true;
	world.discarded |= flag(s, "discard");
	node_attach(life, s->vol, flag(s, "discard"));
	life->busy = false;
}

/* Is this disk not needed? If so, the judge expects nothing more of it until the command has returned. */
#define GIVE_UP(life, n, v, peer, op, ...) do {					\
	if (!no_disk(n, v) && judge_give_up(n, v, #op)) {				\
		ADMIN(life, v, peer, op, ##__VA_ARGS__);				\
		sim_sleep(SEC);								\
		(n)->vol[v].faulty = false;						\
	}										\
} while (0)

static void do_detach(struct life *life, struct step *s)
{
	bool connected = s->node->view.connected;

	if (!flag(s, "force") && !no_disk(s->node, s->vol) && judge_set_aside(s->node, s->vol)) {
		ADMIN(life, s->vol, NONE, detach, &(struct drbd_detach_parms){});
		sim_sleep(SEC);
	} else {
		GIVE_UP(life, s->node, s->vol, NONE, detach, &(struct drbd_detach_parms){ .force = flag(s, "force") });
	}
	if (connected)
		judge_detach_ended(s->node, s->vol);
}

/* As a script does that waits for disk:Diskless */
static void do_del_minor(struct life *life, struct step *s)
{
	for (node_look(s->node); s->node->view.vol[s->vol].disk != DRBD_D_DISKLESS; node_look(s->node))
		sim_sleep(MSEC);
	int rv = ADMIN(life, s->vol, NONE, del_minor);

	if (rv == DRBD_ERR_INTR)	/* by the step "kill" */
		return;
	if (!succeeded(rv))
		failure("a Diskless volume cannot be deleted", "n%d/%d", s->node->id, s->vol);
	life->configured = false;
}

static void do_outdate(struct life *life, struct step *s)
{
	s->node->vol[s->vol].outdated = true;
	GIVE_UP(life, s->node, s->vol, NONE, outdate);
}

static void do_invalidate(struct life *life, struct step *s)
{
	/* It would queue behind that command, and a promotion that fences the peers makes this the last good disk. */
	while (world.net_conf.fencing_policy && !life->dead && life->res && mutex_is_locked(&life->res->admin))
		sim_sleep(10 * MSEC);
	if (life->dead)
		return;
	GIVE_UP(life, s->node, s->vol, NONE, invalidate, &(struct drbd_invalidate_parms){ DRBD_UNSET, !flag(s, "marked") });
}

static void do_invalidate_peer(struct life *life, struct step *s)
{
	if (no_disk(s->node, s->vol) || judge_is_stale(s->node) || no_disk(s->peer, s->vol) ||
	    !judge_give_up(s->peer, s->vol, "invalidate_peer"))
		return;
	if (succeeded(ADMIN(life, s->vol, s->peer->id, invalidate_peer, !flag(s, "marked"))) && !life->dead)
		judge_invalidated_peer(s->node, s->vol, s->peer->id);
	sim_sleep(SEC);
	s->peer->vol[s->vol].faulty = false;
}

/* As LINSTOR gives a disk to a diskless node: the peers get a bitmap slot for it, then it attaches. */
static void do_add_disk(struct life *life, struct step *s)
{
	const struct drbd_option_change change = { .given = BIT_ULL(drbd_peer_device_options.count) - 1,
						   .values = &world.peer_conf };
	struct node *n = life->node;

	if (!n->diskless)
		return;
	for_each_id(peer, n->peers)
		for_each_volume(v)
			if (!world.node[peer]->life ||
			    !succeeded(ADMIN(world.node[peer]->life, v, n->id, peer_device_options, &change)))
				return;
	judge_replace(n);
	n->diskless = false;
	n->replaced = true;
	for_each_volume(v) {
		disk_create(n, v, world.day0, false);
		disk_plug(life, v);
	}
	for_each_volume(v)
		node_attach(life, v, false);
}

/* As LINSTOR takes the disk from a node: it detaches, then the peers free its bitmap slot. */
static bool drop_disk(struct life *life, u64 ms, bool for_good)
{
	struct drbd_peer_device_conf conf = world.peer_conf;
	const struct drbd_option_change change = { .given = BIT_ULL(drbd_peer_device_options.count) - 1, .values = &conf };
	struct node *n = life->node;

	for_each_volume(v)
		if (n->diskless || !judge_give_up(n, v, "the disk is destroyed") ||
		    !succeeded(ADMIN(life, v, NONE, detach, &(struct drbd_detach_parms){ .intentional_diskless = for_good })))
			return false;
	/* Or "up" would attach the old disk again. */
	life->busy = true;
	sim_sleep(ms * MSEC);
	conf.bitmap = false;
	for_each_id(peer, n->peers)
		for_each_volume(v)
			while (world.node[peer]->life &&
			       ADMIN(world.node[peer]->life, v, n->id, peer_device_options, &change) == DRBD_ERR_INVALID_REQUEST)
				sim_sleep(MSEC);
	n->diskless = true;
	life->busy = false;
	return true;
}

static void do_drop_disk(struct life *life, struct step *s)
{
	if (drop_disk(life, 0, true))
		for_each_volume(v)
			life->node->vol[v].faulty = false;
}

static void do_swap_disk(struct life *life, struct step *s)
{
	if (!drop_disk(life, s->number[0], false))
		return;
	do_add_disk(life, s);
	for_each_volume(v)
		life->node->vol[v].faulty = false;
}

static void do_verify(struct life *life, struct step *s)
{
	world.verify_packets += 3 * world.sectors[s->vol] / 8;
	ADMIN(life, s->vol, s->peer->id, start_verify, &(struct drbd_verify_parms){ 0, U64_MAX });
}

static void do_resize(struct life *life, struct step *s)
{
	struct drbd_resize_parms parms = { .no_resync = flag(s, "clean"), .force = flag(s, "assume") };

	/* Internal metadata leaves its remains in the new area. */
	for_each_member(n)
		parms.no_resync &= n->diskless || (n->external && !n->replaced);
	ADMIN(life, s->vol, NONE, resize, &parms);
}

static void do_shrink(struct life *life, struct step *s)
{
	ADMIN(life, s->vol, NONE, resize, &(struct drbd_resize_parms){ .size = 2 * s->number[0] });
}

static void do_grow(struct step *s)
{
	static u64 total;

	total += s->number[0];
	if (total > 48 << 10)
		return;
	world.sectors[s->vol] += s->number[0] / 4 * 8;
	for_each_member(n)
		if (!n->diskless && n != s->node)
			disk_grow(n, s->vol);
}

/* ---- faults ---- */

void node_power_on(struct node *n)
{
	if (!n->life)
		node_boot(n);
	job_start(n->life, "up", node_up, NULL);
}

static void do_boot(struct step *s) { node_power_on(s->node); }
static void do_crash(struct step *s) { node_crash(s->node); }
static void do_heal(struct step *s) { world_heal(); }
static void do_blackout(struct step *s) { world_blackout(); }
static void do_kill(struct step *s) { jobs_kill(s->node->life); }
static void do_wait(struct step *s) { sim_sleep(s->number[0] * MSEC); }
static void do_settle(struct step *s) { wait_for(why_not_in_sync, 5 * SEC); }
static void do_reset(struct step *s) { net_reset(s->node->life, s->peer->id); }
static void do_refuse(struct step *s) { s->node->refuses_until = sim_now() + s->number[0] * MSEC; }
static void do_mtu(struct step *s) { net_mtu(s->node->id, s->peer->id, s->number[0] * MSEC); }
static void do_throttle(struct step *s) { net_throttle(s->node->id, s->peer->id, s->number[0], s->number[1] * MSEC); }
static void do_stall(struct step *s) { net_stall(s->node->id, s->peer->id, flag(s, "control"), s->number[0] * MSEC); }

static void do_lag(struct step *s)
{
	for_each_member(n) {
		n->disk_lag = draw(5) ? 0 : draw(s->number[0] * MSEC / 4 + 1);
		for_each_id(peer, n->peers)
			for (int stream = 0; stream < DRBD_STREAMS; stream++)
				n->net_lag[peer][stream] = draw(5) ? 0 : draw(s->number[0] * MSEC + 1);
	}
}

static void do_hang(struct step *s)
{
	for_each_volume(v)
		if (world.disk_conf.disk_timeout && s->number[0] > 50 * world.disk_conf.disk_timeout &&
		    !judge_give_up(s->node, v, "the disk may time out"))
			return;
	s->node->hangs_until = sim_now() + s->number[0] * MSEC;
}

void world_blackout(void)
{
	for_each_member(n)
		node_crash(n);
}

static void forget_job(struct life *life, void *arg)
{
	struct step *s = arg;
	struct node *n = life->node;
	bool ok;

	if (life->busy || !life->configured)
		return;
	life->busy = true;
	life->configured = false;
	ok = succeeded(ADMIN(life, NONE, s->node->id, del_peer, true)) &&
	     succeeded(ADMIN(life, NONE, NONE, forget_peer, s->node->id));
	node_look(n);
	for_each_volume(v) {
		n->vol[v].lost_track |= ok;
		ok &= no_disk(n, v) || n->view.vol[v].disk >= DRBD_D_INCONSISTENT;
	}
	life->busy = false;
	node_up(life, NULL);
	s->number[0] += ok && !life->dead;
}

/* The day-0 UUID is only right for a node that all others have forgotten, and not with the protocol of 8.4. */
static void do_replace(struct step *s)
{
	struct node *n = s->node;
	int others = hweight32(world.nodes) - 1;

	/* The disk that makes this one spare is about to be outdated; see "All disks Outdated" in guarantees.rst. */
	if (n->life && n->life->fencing)
		return;
	for_each_volume(v)
		if (n->diskless || !judge_give_up(n, v, "the disk is destroyed"))
			return;
	node_crash(n);
	judge_replace(n);
	for_each_member(m)
		if (m->life && flag(s, "forget"))
			job_start(m->life, s->text, forget_job, s);
	for (int tries = 0; flag(s, "forget") && s->number[0] < others && tries < 50; tries++)
		sim_sleep(100 * MSEC);
	n->replaced = true;
	for_each_volume(v)
		disk_create(n, v, world.day0 && s->number[0] == others && world.max_protocol > DRBD_PROTO_84_MAX, false);
	node_power_on(n);
}

static void do_snapshot(struct step *s) { disk_snapshot(s->node); }

static void do_rollback(struct step *s)
{
	struct node *n = s->node;

	for_each_volume(v)
		if (!n->vol[v].saved_data || !judge_give_up(n, v, "the disk is overwritten"))
			return;
	node_crash(n);
	judge_replace(n);
	n->replaced = true;
	for_each_volume(v)
		disk_restore(n, v);
}

static void remove_job(struct life *life, void *arg)
{
	struct step *s = arg;

	if (!succeeded(ADMIN(life, NONE, s->node->id, del_peer, false)) ||
	    (flag(s, "forget") && !succeeded(ADMIN(life, NONE, NONE, forget_peer, s->node->id))))
		failure("a node cannot be removed", "n%d on n%d", s->node->id, life->node->id);
}

static void do_remove(struct step *s)
{
	struct node *n = s->node;

	for_each_volume(v)
		if (!n->diskless && !judge_give_up(n, v, "the node is removed"))
			return;
	for_each_id(peer, n->peers) {
		if (world.node[peer]->life)
			job_start(world.node[peer]->life, s->text, remove_job, s);
		sim_sleep(2 * SEC);
		world.node[peer]->peers &= ~ID(n);
	}
	node_crash(n);
	world.nodes &= ~ID(n);
}

static void do_later(struct step *s)
{
	world.nodes &= ~ID(s->node);
	for_each_member(n)
		n->peers &= ~ID(s->node);
}

static void do_join(struct step *s)
{
	struct node *n = s->node;

	n->peers = world.nodes & ~ID(n);
	world.nodes |= ID(n);
	judge_replace(n);
	n->replaced = true;
	for_each_volume(v)
		if (!n->diskless)
			disk_create(n, v, world.day0, false);
	node_power_on(n);
}

static void do_conf(struct step *s)
{
	struct node *n = s->node;

	n->peers |= BIT(s->number[0]);
	if (!n->life)
		return;
	for (int i = 0; i < 600 && n->life->busy; i++)
		sim_sleep(100 * MSEC);
	n->life->configured = false;
	node_power_on(n);
}

static void do_cut(struct step *s)
{
	net_block(s->node->id, s->peer->id, true);
	if (!flag(s, "one-way"))
		net_block(s->peer->id, s->node->id, true);
}

static void do_isolate(struct step *s)
{
	for_each_id(peer, s->node->peers) {
		net_block(s->node->id, peer, true);
		net_block(peer, s->node->id, true);
		if (flag(s, "reset") && s->node->life)
			net_reset(s->node->life, peer);
		if (flag(s, "reset") && world.node[peer]->life)
			net_reset(world.node[peer]->life, s->node->id);
	}
}

static void do_mend(struct step *s)
{
	net_block(s->node->id, s->peer->id, false);
	net_block(s->peer->id, s->node->id, false);
}

void world_heal(void)
{
	for_each_member(n)
		for_each_id(peer, n->peers)
			net_block(n->id, peer, false);
	for_each_member(n)
		node_power_on(n);
}

static void do_fail(struct step *s)
{
	s->node->vol[s->vol].armed[flag(s, "read") ? FAIL_READ : flag(s, "flush") ? FAIL_FLUSH :
				   flag(s, "meta") ? FAIL_META : FAIL_WRITE] = s->number[0];
}

static void do_pool(struct step *s)
{
	world.pools = true;
	for_each_volume(v) {
		s->node->vol[v].pool = flag(s, "free") ? POOL_FREE : flag(s, "ro") ? POOL_READ_ONLY :
				       flag(s, "meta") ? POOL_FULL : POOL_FULL_DATA;
		s->node->vol[v].pool_queues_until = sim_now() + s->number[0] * MSEC;
	}
}

static void do_fence_exit(struct step *s)
{
	s->node->fence_exit = s->number[0];
}

static void do_stuck(struct step *s)
{
	strscpy(s->node->stuck_helper, s->word[2]);
}

static void do_nomem(struct step *s)
{
	world.nomem = s->number[0];
	world.nomem_until = sim_now() + s->number[1] * MSEC;
	if (flag(s, "rescuer"))
		sim_config.rescuer_until = world.nomem_until;
}

static void do_hostile(struct step *s)
{
	world.hostile = s->number[0];
	hostile_draw_types();
	judge_ruin("the peers are hostile");
}

/* ---- requests ---- */

static void submit_on_primaries(const struct io *io)
{
	int primaries = 0;

	for_each_member(n) {
		node_look(n);
		primaries += n->view.primary;
	}
	for_each_member(n) {
		node_look(n);
		/* Only one of two Primaries gets to write to a place; see collides(). It shall not always be the first. */
		if (n->view.primary && (!world.net_conf.two_primaries || primaries == 1 || draw(3)))
			app_submit(n->life, io);
	}
}

static void do_io(struct step *s)
{
	static const char kinds[] = "rwzdf";
	struct io io = {
		.kind = strchr(kinds, *s->word[0]) - kinds, .vol = s->vol, .sector = s->number[0],
		.count = s->number[1], .fua = flag(s, "fua"), .preflush = flag(s, "preflush"),
	};

	if (io.count || io.kind == IO_FLUSH)
		submit_on_primaries(&io);
}

static void do_peek(struct step *s)
{
	app_submit(s->node->life, &(struct io){ .vol = s->vol, .sector = s->number[0], .count = s->number[1] ?: 1,
						.read_only = true });
}

static void do_hold(struct step *s)
{
	app_submit(s->node->life, &(struct io){ .vol = s->vol, .count = 128, .read_only = true, .hold = s->number[0] * MSEC });
}

static void load_thread(void *arg)
{
	struct step *s = arg;

	for (u64 i = 0; i < s->number[0] && !s->done; i++) {
		struct io io = { .kind = draw(4) ? IO_WRITE : IO_READ, .vol = draw(world.volumes) };
		u64 blocks = world.sectors[io.vol] / 8;

		io.count = 8 * (flag(s, "large") && !draw(4) ? 1 + draw(draw(8) ? 16 : 256) : 1);
		io.sector = 8 * (flag(s, "spread") ? draw(blocks) : draw(16));
		if (flag(s, "stream")) {
			io = (struct io){ .kind = IO_WRITE, .sector = i * 2048 % world.sectors[0], .count = 2048 };
		} else if (flag(s, "discard") && !draw(5)) {
			io.kind = draw(2) ? IO_DISCARD : IO_ZERO;
		} else if (flag(s, "flush") && !draw(5)) {
			io = (struct io){ .kind = IO_FLUSH, .vol = io.vol };
		} else if (flag(s, "unaligned") && draw(2)) {
			io.sector += draw(8);
			io.count += draw(8) - 7;
		}
		io.fua = io.kind == IO_WRITE && flag(s, "flush") && !draw(6);
		io.preflush = io.kind == IO_WRITE && flag(s, "flush") && !draw(12);
		submit_on_primaries(&io);
		sim_sleep(draw(2 * s->number[1] * USEC + 1));
	}
}

static struct step *loads[256];
static int n_loads;

static void do_load(struct step *s)
{
	if (n_loads == ARRAY_SIZE(loads))
		return;
	loads[n_loads++] = s;
	sim_thread(load_thread, s, "load");
}

static const struct verb verbs[] = {
	{ "seed", "#", "decides all timing", .setup = true },
	{ "node", "# [diskless] [external] [cache]", "a node id; external metadata; a volatile cache", do_node, .setup = true },
	{ "bitmap-block", "n#", "KiB per bit in its metadata; the default is 4", do_bitmap_block, .setup = true },
	{ "client", "n#", "this volume is intentionally diskless there; not for the lowest node id with a disk", do_client, .setup = true },
	{ "volume", "#", "KiB; the default is one of 1 MiB", do_volume, .setup = true },
	{ "unlink", "np", "no connection between these is configured", do_unlink, .setup = true },
	{ "option", "ww", "any option of drbdsetup, in the kernel's units, on all nodes", do_option, .setup = true },
	{ "link-option", "npww", "a net option, on both ends of one connection; give the weakest protocol and fencing with option", do_link_option, .setup = true },
	{ "world", "w#", "{net,disk,helper}-latency in us (the mean; a delay is up to 20 times that), helper-minimum in us (added to it), attach-delay in us (after the first promotion, every second up connects first, and attaches at most that much later), net-buffer in KiB, net-buffer-bytes, spare-slots, protocol version, workers of a workqueue", do_world, .setup = true },
	{ "allow", "w", "torn blocks; lossy: a failed flush drops the cache; overlap of requests; reckless: the last good disk may fail; "
	  "blind: fence-peer does not check that its node has good data; "
	  "recovery: the judge starts over after primary --force, instead of giving up; "
	  "force: the operator at the end follows \"All disks Outdated\" and \"A resync without a good source\"", do_allow, .setup = true },
	{ "start", " [day0] [sync] [invalidate]",
	  "create, connect, and skip the initial sync, or only begin it; invalidate: as with 8.4", do_start },
	{ "wait", "#", "ms", do_wait },
	{ "settle", "", "wait until all is in sync, or nothing happens for 5 s", do_settle },
	{ "expect", "n# [primary] [quorum] [secondary] [connected] [alone] [refused] [idle] [busy] [failed] [served] [good] [synced] [uptodate] [stale] [full] [mirrored] [diskless] [partial] [once] [marked] [unmarked] [alg] [steady] [compatible] [ordered] [answered] [prompt] [serial] [unbroken]",
	  "fail unless it is so after ms; refused: StandAlone towards a peer; idle: no request or peek is pending; busy: a request is; failed: one has; served: none has; good: never outdated or resynced; "
	  "synced: no disk is Inconsistent; uptodate: all are UpToDate; stale: volume 0 is not; diskless: volume 0 is; full: not partial; "
	  "mirrored: takes volume 0 of all peers for UpToDate; partial: has received less than the size of volume 0; once: at most a quarter more than that; "
	  "marked: has bits in volume 0; unmarked: has none; alg: verify-alg is unchanged; steady: no P_STATE has contradicted the role of its last COMMIT; "
	  "compatible: has sent no UUIDs, and no order of states and bitmaps, that only this driver would understand; "
	  "ordered: no flush round has overtaken its P_ENABLE_REPLICATION; prompt: no request has taken more than 300 ms; "
	  "answered: has cancelled no resync or verify request; "
	  "serial: neither fence-peer nor before-resync-target has overtaken its opposite; "
	  "unbroken: no node has lost an established connection, except by an orderly disconnect", do_expect },
	{ "memory", "#", "fail if all nodes together have allocated more than so many KiB since the first such step", do_memory },
	{ "size", "n#", "fail unless volume 0 has so many KiB there", do_size },
	{ "same-uuid", "n", "fail if the current UUID on its disk of volume 0 differs from that at the first such step", do_same_uuid },
	{ "read", "v##", "sector and count; all requests go to each Primary, and are not waited for", do_io },
	{ "write", "v## [fua] [preflush]", "", do_io },
	{ "zero", "v##", "", do_io },
	{ "discard", "v##", "", do_io },
	{ "flush", "v", "", do_io },
	{ "load", "## [large] [spread] [unaligned] [discard] [flush] [stream]",
	  "so many requests, so many us apart; stream: sequential writes of 1 MiB", do_load },
	{ "peek", "Nv##", "open read-only, read, close", do_peek },
	{ "hold", "Nv#", "peek at the first 64 KiB, but stay for ms, and read them again; not waited for", do_hold },
	{ "open", "Nv", "for writing, which may promote", .command = do_open },
	{ "close", "N", "", .command = do_close },
	{ "primary", "N [force] [idle]", "and read back the last writes, unless idle", .command = do_primary },
	{ "secondary", "N [force]", "", .command = do_secondary },
	{ "secondary-busy", "N", "without closing; fail unless that is refused at once", .command = do_secondary_busy },
	{ "up", "N", "drbdadm adjust", .command = do_up },
	{ "down", "N", "", .command = do_down },
	{ "connect", "Np [tentative] [discard]", "discard: --discard-my-data", .command = do_connect },
	{ "disconnect", "Np [force]", "", .command = do_disconnect },
	{ "del-peer", "Np [force]", "up adds it again", .command = do_del_peer },
	{ "add-twice", "N#", "two new-peer at once for an unlinked node, then del-peer", .command = do_add_twice },
	{ "add-peer", "N#", "new-peer for an unused node id, and del-peer after 3 s", .command = do_add_peer },
	{ "rename", "N#", "and back after ms; other commands do not find it meanwhile", .command = do_rename },
	{ "extra-volume", "N#", "new-minor and del-minor, so many times", .command = do_extra_volume },
	{ "listen", "N#", "get the initial state for events, so many times", .command = do_listen },
	{ "flap-quorum", "N#", "set quorum to all and off, so many times", .command = do_flap_quorum },
	{ "flood", "Np# [state]", "send the UUIDs of volume 0 so many times; state: or that its resync is paused and resumed",
	  .command = do_flood },
	{ "attach", "Nv [discard]", "discard: --discard-my-data", .command = do_attach },
	{ "detach", "Nv [force]", "like the next three, fail and replace: not the last good disk, except without force and out of reach of a Primary", .command = do_detach },
	{ "del-minor", "Nv", "as soon as it is Diskless; up creates it again", .command = do_del_minor },
	{ "add-disk", "N", "to a diskless node, thin if the others are; needs spare-slots", .command = do_add_disk },
	{ "drop-disk", "N", "detach for good, and free its bitmap slots", .command = do_drop_disk },
	{ "swap-disk", "N#", "detach, wait ms, free its bitmap slots, add-disk", .command = do_swap_disk },
	{ "outdate", "Nv", "", .command = do_outdate },
	{ "invalidate", "Nv [marked]", "marked: --reset-bitmap=no", .command = do_invalidate },
	{ "invalidate-remote", "Npv [marked]", "likewise", .command = do_invalidate_peer },
	{ "verify", "Npv", "", .command = do_verify },
	{ "pause-sync", "Npv", "", .command = do_pause },
	{ "resume-sync", "Npv", "", .command = do_unpause },
	{ "suspend-io", "N [flush] [freeze]", "freeze: flush each volume first", .command = do_suspend },
	{ "resume-io", "N [force]", "force: also if I/O is suspended for a fault", .command = do_resume },
	{ "set", "Nww", "change an option", .command = do_set },
	{ "grow", "v#", "all backing disks, by KiB", do_grow },
	{ "grow-but", "nv#", "all but that of this node; the next grow, also by 0, makes up for it", do_grow },
	{ "resize", "Nv [clean] [assume]", "assume: --assume-peer-has-space", .command = do_resize },
	{ "shrink", "Nv#", "resize to so many KiB; no write may have completed beyond that", .command = do_shrink },
	{ "kill", "N", "all commands that run there", do_kill },
	{ "crash", "N", "power off", do_crash },
	{ "blackout", "", "all nodes", do_blackout },
	{ "boot", "n", "power on, and up", do_boot },
	{ "replace", "n [forget]", "by a node with new disks; after forget-peer, thin if the others are", do_replace },
	{ "snapshot", "n", "of data and metadata", do_snapshot },
	{ "rollback", "n", "crash, and restore the snapshot", do_rollback },
	{ "later", "n", "not part of the cluster before join", do_later, .setup = true },
	{ "join", "n", "boot with new disks; only this node has the new configuration", do_join },
	{ "conf", "n#", "add that peer to the configuration, and adjust", do_conf },
	{ "remove", "n [forget]", "del-peer on the others, one by one; fail if that is refused", do_remove },
	{ "cut", "np [one-way]", "nothing passes, and nobody is told", do_cut },
	{ "isolate", "n [reset]", "cut from all; with reset, all notice at once", do_isolate },
	{ "reset", "Np", "this end fails; the other one is half open", do_reset },
	{ "refuse", "n#", "reset each new connection, for ms", do_refuse },
	{ "lag", "#", "from now on, one stream in five is slower by a fixed time of up to ms, and one disk in five by a quarter of that", do_lag },
	{ "mtu", "np#", "for ms, each data stream gets stuck at its first large packet; wait that out", do_mtu },
	{ "throttle", "np##", "from now on, the kbit/s of each stream, and the round trip in ms; 0 kbit/s ends that", do_throttle },
	{ "stall", "np# [control]", "one stream in one direction, for ms", do_stall },
	{ "mend", "np", "undo a cut", do_mend },
	{ "heal", "", "undo all cuts, and boot all nodes", do_heal },
	{ "pool", "n# [meta] [ro] [free]", "its thin pool is full, even for the last good disk: writes to new blocks hang for ms, then "
	  "fail; meta: also of metadata; ro: all writes; free: no more", do_pool },
	{ "fail", "nv# [read] [write] [flush] [meta]", "so many of the next such requests", do_fail },
	{ "hang", "n#", "the disks, for ms", do_hang },
	{ "fence-exit", "n#", "its fence-peer does nothing, and returns this", do_fence_exit },
	{ "stuck", "nw", "this helper does not return before the end of the schedule", do_stuck },
	{ "nomem", "## [rescuer]", "per cent of allocations fail, for ms; rescuer: each workqueue runs one item at a time", do_nomem },
	{ "hostile", "#", "draw some types of packets; mutate and forge those, with a density of up to 1000", do_hostile },
};

void schedule_list_steps(FILE *to)
{
	for (const struct verb *verb = verbs; verb < verbs + ARRAY_SIZE(verbs); verb++) {
		int n = fprintf(to, "  %s", verb->name);
		const char *a;

		for (a = verb->args; *a && *a != ' '; a++)
			n += fprintf(to, *a == 'p' ? " PEER" : *a == 'v' ? " VOLUME" : *a == '#' ? " NUMBER" :
					 *a == 'w' ? " WORD" : " NODE");
		n += fprintf(to, "%s", a);
		fprintf(to, "%*s%s\n", *verb->help ? max(44 - n, 2) : 0, "", verb->help);
	}
}

/* Returns NULL if the step is about something that does not exist. */
static struct step *step_parse(const char *text)
{
	struct step *s = calloc(1, sizeof(*s));
	int numbers = 0, used, i = 1;

	s->text = text;
	while (s->words < ARRAY_SIZE(s->word) && sscanf(text, "%47s%n", s->word[s->words], &used) == 1) {
		text += used;
		s->words++;
	}
	for (s->verb = verbs; strcmp(s->verb->name, s->word[0]);)
		if (++s->verb == verbs + ARRAY_SIZE(verbs))
			bad_schedule(s->text, "unknown step");
	for (const char *a = s->verb->args; *a && *a != ' '; a++, i++) {
		u64 value = strtoull(s->word[i], NULL, 0);
		struct node *n = value < DRBD_NODES ? world.node[value] : NULL;

		if (i == s->words)
			bad_schedule(s->text, "too few arguments");
		if (*a == '#')
			s->number[numbers++] = value;
		else if (*a == 'v')
			s->vol = value;
		else if (*a != 'w')
			*(*a == 'p' ? &s->peer : &s->node) = n;
		if (*a == 'v' ? value >= world.volumes : strchr("Nnp", *a) && (!n || (*a == 'N' && !n->life)))
			return NULL;
	}
	for (; i < s->words; i++)
		if (strcmp(s->word[i], "&") && !strstr(s->verb->args, s->word[i]))
			bad_schedule(s->text, "unknown flag");
	return s->peer && !(s->node->peers & ID(s->peer)) ? NULL : s;
}

static void command_job(struct life *life, void *arg)
{
	struct step *s = arg;

	s->verb->command(life, s);
	s->done = true;
}

static void step_run(struct step *s)
{
	if (s->verb->run)
		s->verb->run(s);
	if (!s->verb->command)
		return;
	job_start(s->node->life, s->text, command_job, s);
	for (u64 pause = 128 * USEC; !flag(s, "&") && !s->done && pause < 300 * MSEC; pause *= 2)
		sim_sleep(pause);
}

void schedule_run(char **lines, int count)
{
	bool started = false;

	INIT_LIST_HEAD(&world.lives);
	drbd_options_default(&drbd_res_options, &world.res_opts);
	drbd_options_default(&drbd_disk_options, &world.disk_conf);
	drbd_options_default(&drbd_net_options, &world.net_conf);
	drbd_options_default(&drbd_peer_device_options, &world.peer_conf);
	strscpy(world.net_conf.transport_name, "sim");
	strscpy(world.net_conf.verify_alg, "crc32c");
	world.net_latency = world.disk_latency = 100 * USEC;
	world.helper_latency = 5 * MSEC;
	world.net_buffer = 4 << 20;
	world.max_protocol = DRBD_PROTO_9_MAX;
	nodes_init();
	for (int i = 0; i < count; i++) {
		struct step *s = step_parse(lines[i]);

		if (!s)
			continue;
		if ((s->verb->setup || s->verb->run == do_start) == started)
			bad_schedule(lines[i], "on the wrong side of \"start\"");
		started |= !s->verb->setup;
		say(s->verb->setup ? 2 : 1, "-- %s", lines[i]);
		step_run(s);
		if (world.hostile)
			hostile_check_memory();
	}
	if (!started)
		bad_schedule("start", "missing");
	while (n_loads--)
		loads[n_loads]->done = true;
	schedule_end();
}
