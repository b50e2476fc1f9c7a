// SPDX-License-Identifier: GPL-2.0-only
/*
 * Drawing a schedule from a seed
 *
 * Each schedule has only some of the features, and so many more steps of those ("swarm testing").
 */
#include "world.h"

/* The name, and in how many schedules of 100 it is */
#define FEATURES(F)											\
	F(diskless, 30) F(mesh, 10) F(volumes, 20) F(async, 20) F(quorum, 45) F(fencing, 15) F(dual, 6)	\
	F(day0, 50) F(sync, 10) F(external, 25) F(cache, 60) F(torn, 20) F(extents, 15) F(big, 1)	\
	F(tuning, 40) F(slow, 30) F(digests, 10) F(large, 35) F(unaligned, 20) F(overlap, 20)		\
	F(discard, 20) F(flush, 50) F(roles, 70) F(auto, 15) F(cut, 45) F(reset, 30) F(stall, 20)	\
	F(crash, 45) F(blackout, 15) F(admin, 25) F(detach, 15) F(invalidate, 8) F(verify, 10)		\
	F(pause, 10) F(resize, 8) F(replace, 8) F(ioerror, 15) F(hang, 12) F(nomem, 8) F(reckless, 3)	\
	F(kill, 10) F(autosb, 8) F(split, 15) F(crawl, 15) F(old, 0) F(v84, 0) F(relay, 3)	\
	F(migratable, 4) F(late, 4) F(remote, 4) F(readers, 4) F(lossy, 30) F(badfence, 20)

#define AS_ENUM(name, chance)	F_##name,
#define AS_ROW(name, chance)	{ #name, chance },
#define has(name)		(features & BIT_ULL(F_##name))
#define below(limit)		((int)sim_rng_below(&rng, limit))
#define variant_below(limit)	((int)sim_rng_below(&variant_rng, limit))
#define one_of(...)		({ const int of[] = { __VA_ARGS__ }; of[below(ARRAY_SIZE(of))]; })
#define maybe(n, text)		(below(n) ? "" : " " text)
#define step(format, ...)	fprintf(out, format "\n", ##__VA_ARGS__)

enum { FEATURES(AS_ENUM) };
#define BASIC_FEATURES		F_relay	/* the others are drawn by draw_variants() */
static const struct { const char *name; int chance; } feature_table[] = { FEATURES(AS_ROW) };

static struct sim_rng rng, reader_rng, variant_rng;	/* the latter two leave the other steps of a seed as they are */
static FILE *out;
static u64 features;
static int ids[DRBD_NODES], nodes, disks, volumes, kib;
static int primary;	/* an index, if all goes as planned */

/* Of a list with commas */
u64 plan_features(const char *names)
{
	u64 mask = 0;

	for (size_t len; *names; names += len + !!names[len]) {
		int i = 0;

		len = strcspn(names, ",");
		while (strlen(feature_table[i].name) != len || strncmp(feature_table[i].name, names, len))
			if (++i == ARRAY_SIZE(feature_table))
				bad_schedule(names, "unknown feature");
		mask |= BIT_ULL(i);
	}
	return mask;
}

void plan_list_features(FILE *to)
{
	for (int i = 0; i < ARRAY_SIZE(feature_table); i++)
		fprintf(to, "%s%s %d", i % 10 ? ", " : "\n  ", feature_table[i].name, feature_table[i].chance);
	fprintf(to, "\n");
}

/* In about one of three schedules */
#define sometimes(name, ...)	do { if (!below(3)) step("option " name " %d", one_of(__VA_ARGS__)); } while (0)

static void draw_tuning(void)
{
	sometimes("max-epoch-size", 1, 2, 8);
	sometimes("max-buffers", 32, 64);
	sometimes("max-io-depth", 4, 16);
	sometimes("peer-ack-window", 2048, 204800);
	sometimes("peer-ack-delay", 1, 1000, 3000);
	sometimes("read-balancing", 1, 2, 3, 4, 5);
	sometimes("use-rle", 0);
	sometimes("tcp-cork", 0);
	sometimes("resync-without-replication", 0);
	sometimes("rs-discard-granularity", 4096, 65536);
	sometimes("c-min-rate", 0, 4096);
	sometimes("ko-count", 1, 2);
	sometimes("twopc-timeout", 50, 100);
	if (!below(3) && !has(big))
		step("option c-plan-ahead 0\noption resync-rate %d", one_of(1000, 4000, 100000));
	if (!below(3))
		step("world spare-slots %d", one_of(1, 1, 4));
}

/* One disk has protocol A on all its links, and all other links have C. That rules out two Primaries and stonith. */
static void draw_remote(void)
{
	int remote = below(disks);

	step("option protocol A");
	for (int i = 0; i < nodes; i++)
		for (int j = 0; j < i; j++)
			if (i != remote && j != remote)
				step("link-option %d %d protocol C", ids[j], ids[i]);
}

static void draw_redundancy(void)
{
	int few = 1 + below(min(disks, 2)), kind = variant_below(6);

	if (kind < 2)
		step("option quorum-minimum-redundancy %s", kind ? "majority" : "all");
	else
		step("option quorum-minimum-redundancy %d", kind < 4 ? 1 + variant_below(disks) : few);
}

static void draw_policies(void)
{
	bool stonith = has(fencing) && !has(remote) && below(3);

	if (has(remote)) {
		draw_remote();
	} else if (has(dual) || has(migratable)) {
		step("option allow-two-primaries yes");
	} else if (has(async) && (stonith || !below(3))) {
		step("option protocol B");
	} else if (has(async)) {
		step("option protocol A");
		if (!below(3))
			step("option on-congestion %s\noption congestion-fill %d", below(4) ? "pull-ahead" : "disconnect",
			     one_of(16, 64, 512));
	}
	if (has(fencing))
		step("option fencing %s", stonith ? "resource-and-stonith" : "resource-only");
	if (has(quorum)) {
		if (below(5))
			step("option quorum %s", below(8) ? "majority" : "all");
		else
			step("option quorum %d", 1 + below(disks));
		if (below(2))
			step("option on-no-quorum io-error");
		if (!below(5))
			draw_redundancy();
		if (!below(3))
			step("option on-suspended-primary-outdated force-secondary");
	}
	if (!below(3))
		step("option on-no-data-accessible suspend-io");
	if (!below(4))
		step("option rr-conflict retry-connect");
	if (has(autosb) && disks == 2)
		step("option after-sb-0pri %d\noption after-sb-1pri %d", 1 + below(4), one_of(0, 7, 8));
	if (has(hang) && has(ioerror))
		step("option disk-timeout 30");
	if (has(ioerror) && !below(3))
		step("option on-io-error %s", below(2) ? "pass_on" : "call-local-io-error");
}

static void draw_cluster(const struct plan_limits *limits)
{
	int span = limits->max_nodes - limits->min_nodes + 1, range = below(3) ? 8 : DRBD_NODES;
	u32 used = 0;

	/* Mostly few: they cost less, and most faults need no more. */
	nodes = limits->min_nodes + (below(5) ? min(one_of(0, 0, 1, 1, 1, 1, 2), span - 1) : below(span));
	if (has(v84)) {
		nodes = 2;
		features &= ~(BIT_ULL(F_diskless) | BIT_ULL(F_quorum));
	}
	disks = has(diskless) ? max(nodes - one_of(1, 1, 1, 2, 3), nodes > 2 && below(8) ? 2 : 1) : nodes;
	for (int i = 0; i < nodes; i++) {
		do
			ids[i] = below(max(range, nodes));
		while (used & BIT(ids[i]));
		used |= BIT(ids[i]);
		step("node %d%s%s", ids[i], i >= disks ? " diskless" : has(external) && below(3) ? " external" : "",
		     i < disks && has(cache) && below(5) ? " cache" : "");
	}
	volumes = has(volumes) && !has(big) ? one_of(2, 2, 3) : 1;
	kib = has(big) ? 290 << 10 : has(extents) ? one_of(4100, 9000, 13000) : 1024;
	for (int v = 0; v < volumes; v++)
		step("volume %d", v ? 1024 : kib);
	for (int i = has(mesh) ? 1 + below(nodes) : 0; i; i--)
		step("unlink %d %d", ids[below(nodes)], ids[below(nodes)]);
	if (has(big))
		step("option al-extents 67\noption c-fill-target 20000");
	if (below(3))
		step("option ping-int %d", one_of(1, 3));
	if (has(slow)) {
		step("world net-latency %d\nworld disk-latency %d", one_of(20, 1000, 8000), one_of(20, 2000, 10000));
		step("world helper-latency %d\nworld net-buffer %d", one_of(100, 50000, 300000), one_of(8, 64, 1024));
	}
	if (has(digests))
		step("option %s crc32c", below(2) ? "csums-alg" : "data-integrity-alg");
	if (has(digests) && below(2))
		step("option cram-hmac-alg sha1\noption shared-secret secret");
	if (has(v84))
		step("world protocol 101");
	else if (has(old))
		step("world protocol %d", one_of(118, 120, 121, 122, 123));
	if (has(late))
		step("world attach-delay %d", one_of(10000, 1500000, 3000000));
	if (has(tuning))
		draw_tuning();
	/* At the usual rate, a resync is over before the next fault. */
	if (has(crawl) && kib == 1024 && !has(resize))
		step("option c-plan-ahead 0\noption resync-rate 200");
	draw_policies();
	if (has(torn))
		step("allow torn");
	if (has(lossy) && has(cache) && has(ioerror))
		step("allow lossy");
	if (has(overlap))
		step("allow overlap");
	if (has(reckless))
		step("allow reckless");
	step("allow force");
	step("start%s%s", has(day0) || has(big) ? " day0" : "", has(sync) && !has(big) ? " sync" : "");
}

static void draw_io(void)
{
	int vol = below(volumes), sector = 8 * below(16);

	if (below(3)) {
		step("load %d %d%s%s%s%s%s", has(big) ? 150 : one_of(3, 10, 30), one_of(0, 50, 500, 5000, 200000),
		     has(large) ? " large" : "", has(extents) || has(big) || has(resize) || !below(4) ? " spread" : "",
		     has(unaligned) ? " unaligned" : "", has(discard) ? " discard" : "", has(flush) ? " flush" : "");
		return;
	}
	step("write %d %d 8%s", vol, sector, has(flush) ? maybe(4, "fua") : "");
	if (has(flush) && below(2))
		step("wait %d\nflush %d", one_of(1, 50), vol);
}

static void draw_readers(void)
{
	swap(rng, reader_rng);
	for (int count = has(readers) ? one_of(0, 0, 1, 2) : 0; count; count--) {
		int node = ids[below(nodes)], vol = below(volumes);

		step("hold %d %d %d", node, vol, one_of(300, 2000, 5000, 12000));
	}
	swap(rng, reader_rng);
}

/* A handler fails, or works again. It does not lie, which would void what fencing promises. */
static void draw_fence_exit(void)
{
	if (has(badfence) && has(fencing) && variant_below(2)) {
		int node = ids[variant_below(2) ? primary : variant_below(nodes)];

		step("fence-exit %d %d", node, !!variant_below(3));
	}
}

static void draw_wait(void)
{
	draw_fence_exit();
	draw_readers();
	if (!below(12))
		step("settle");
	else if (below(5))
		step("wait %d", 1 + below(one_of(1, 3, 20, 200, 1500, 1500, 5000, 15000)));
	draw_readers();
}

static void draw_takeover(int index)
{
	if (has(auto) && below(2))
		step("open %d %d", ids[index], below(volumes));
	else
		step("primary %d%s%s", ids[index], has(reckless) ? maybe(3, "force") : "", maybe(6, "&"));
	primary = index;
}

/* Two partitions, which then meet again one link at a time, or only in part */
static void draw_split(void)
{
	u32 side = 1 + below(BIT(min(nodes, 16)) - 2);

	for_each_id(i, side)
		for_each_id(j, ~side & GENMASK(nodes - 1, 0))
			step("cut %d %d", ids[i], ids[j]);
	for (int rounds = 1 + below(4); rounds; rounds--) {
		int i = below(nodes), j = (i + 1 + below(nodes - 1)) % nodes;

		if (below(3))
			draw_io();
		step("wait %d", one_of(700, 3000, 12000));
		draw_readers();
		if (has(roles) && !below(3))
			draw_takeover(below(nodes));
		step("mend %d %d", ids[i], ids[j]);
	}
}

static int draw_index(u32 among)
{
	for (;;) {
		int i = below(nodes);

		if (among & BIT(i))
			return i;
	}
}

/* @count nodes leave, each in its own way. Returns those that remain. */
static u32 draw_departures(u32 here, int count)
{
	while (count--) {
		int i = draw_index(here), way = below(6);

		here &= ~BIT(i);
		if (way < 2)
			step("%s %d", way ? "crash" : "down", ids[i]);
		if (way == 2 && i < disks)
			step("detach %d 0", ids[i]);
		for_each_id(j, way == 3 ? here : 0)
			step("disconnect %d %d", ids[i], ids[j]);
		step("isolate %d", ids[i]);
		if (below(2))
			step("boot %d", ids[i]);
		if (!below(3))
			draw_io();
		step("wait %d", one_of(1, 600, 12000, 12000));
	}
	return here;
}

/* What may make a node forget that others were left behind */
static void draw_mishap(int i)
{
	int a = ids[i], kind = below(i < disks ? 8 : 2);

	if (kind == 0)
		step("down %d\nup %d", a, a);
	else if (kind <= 2)
		step("crash %d\nfail %d 0 %d meta\nboot %d", a, a, kind - 1, a);
	else
		step("%s %d 0", (const char *[]){ "detach", "detach", "attach", "invalidate", "outdate" }[kind - 3], a);
	step("wait 100");
}

/*
 * Some nodes are left behind, and return after most of the others have gone. Only those in between can keep them from taking
 * over. Independent faults hardly ever line up like that.
 */
static void draw_relay(void)
{
	const u32 all = GENMASK(nodes - 1, 0);
	u32 here = draw_departures(all, max((nodes - 1) / 2, 1));

	for (int rounds = one_of(1, 1, 2, 3); rounds; rounds--) {
		u32 behind = all & ~here;

		draw_takeover(here & BIT(primary) ? primary : draw_index(here));
		draw_io();
		step("wait 1500");
		if (!below(4))
			step("secondary %d", ids[primary]);
		if (hweight32(here) > 1)
			here = draw_departures(here, 1 + below(hweight32(here) - 1));
		for_each_id(i, here)
			for (int mishaps = one_of(0, 1, 1, 2); mishaps; mishaps--)
				draw_mishap(i);
		for_each_id(i, behind) {
			step("boot %d", ids[i]);
			for_each_id(j, here)
				step("mend %d %d\nconnect %d %d", ids[i], ids[j], ids[j], ids[i]);
			here |= BIT(i);
			step("wait %d", one_of(1, 600, 3500, 3500));
		}
	}
	for (; here; here &= ~BIT(primary))
		draw_takeover(draw_index(here));
	draw_io();
	step("wait 200");
}

/* A step of @feature, and often what undoes it. Returns false if it has no steps. */
static bool draw_event(int feature)
{
	int i = below(3) ? below(nodes) : primary, j = (i + 1 + below(nodes - 1)) % nodes;
	int a = ids[i], b = ids[j], disk = ids[i % disks], vol = below(volumes);
	bool takeover = false;
	char undo[64] = "";

#define then(...)	snprintf(undo, sizeof(undo), __VA_ARGS__)
	switch (feature) {
	case F_roles:
		if ((below(5) || has(migratable)) && !(has(dual) && below(2)))
			step("secondary %d%s%s", ids[primary], maybe(8, "force"), maybe(6, "&"));
		draw_takeover(below(nodes));
		break;
	case F_auto:
		step("close %d", ids[primary]);
		step("peek %d %d 0 128", b, vol);
		break;
	case F_cut:
		if (below(2))
			step("isolate %d%s", a, maybe(2, "reset"));
		else
			step("cut %d %d%s", a, b, maybe(3, "one-way"));
		below(3) ? then("heal") : then("mend %d %d", a, b);
		takeover = true;
		break;
	case F_split:
		draw_split();
		break;
	case F_reset:
		step("reset %d %d", a, b);
		break;
	case F_stall:
		step("stall %d %d %d%s", a, b, one_of(5, 100, 400, 3000, 9000), maybe(2, "control"));
		break;
	case F_crash:
		step("crash %d", a);
		then("boot %d", a);
		takeover = true;
		break;
	case F_blackout:
		step("blackout");
		for (int k = 0; k < nodes; k++)
			if (below(4))
				step("boot %d", ids[k]);
		draw_wait();
		step("wait 1000");
		draw_takeover(below(nodes));
		then("heal");
		break;
	case F_admin:
		if (below(2)) {
			step("disconnect %d %d%s%s", a, b, maybe(3, "force"), maybe(4, "&"));
			below(2) ? then("heal") : then("connect %d %d", a, b);
		} else {
			step("down %d%s", a, maybe(4, "&"));
			then("up %d", a);
			takeover = true;
		}
		break;
	case F_detach:
		step("detach %d %d%s%s", disk, vol, maybe(3, "force"), maybe(4, "&"));
		then("attach %d %d", disk, vol);
		break;
	case F_invalidate:
		if (has(big))
			return false;
		if (!below(3))
			step("invalidate-remote %d %d %d", a, b, vol);
		else
			step("%s %d %d", below(2) ? "invalidate" : "outdate", disk, vol);
		break;
	case F_verify:
		if (has(big))
			return false;
		step("verify %d %d %d", a, b, vol);
		break;
	case F_pause:
		if (below(3)) {
			step("pause-sync %d %d %d", a, b, vol);
			then("resume-sync %d %d %d", a, b, vol);
		} else {
			step("suspend-io %d%s", a, maybe(2, "flush"));
			then("resume-io %d", a);
		}
		break;
	case F_tuning:
		if (below(2))
			return false;
		step("set %d %s %d", a, below(2) ? "al-extents" : "max-epoch-size", one_of(67, 100, 2000));
		break;
	case F_kill:
		step("kill %d", a);
		break;
	case F_resize:
		step("grow %d %d", vol, one_of(4, 100, 1024, 4096));
		step("resize %d %d%s%s", ids[below(2) ? primary : i], vol, maybe(3, "clean"), maybe(3, "&"));
		break;
	case F_replace:
		if (has(big))
			return false;
		step("replace %d%s", disk, maybe(2, "forget"));
		takeover = true;
		break;
	case F_ioerror:
		step("fail %d %d %d %s", disk, vol, one_of(1, 1, 1000),
		     (const char *[]){ "read", "write", "write", "flush", "meta" }[below(5)]);
		then("fail %d %d 0\nattach %d %d", disk, vol, disk, vol);
		break;
	case F_hang:
		step("hang %d %d", disk, one_of(20, 500, 5000, 20000));
		break;
	case F_nomem:
		step("nomem %d %d", one_of(5, 30, 100), one_of(10, 1000, 10000));
		break;
	default:
		return false;
	}
	if (takeover && i == primary && has(roles) && below(4)) {
		draw_wait();
		draw_takeover(j);
	}
	if (*undo && below(3)) {
		if (below(3))
			draw_io();
		draw_wait();
		step("%s", undo);
	}
	return true;
}

/* Would @feature displace what the schedule has already? */
static bool conflicts(int feature, const struct plan_limits *limits)
{
	switch (feature) {
	case F_relay:	/* replaces the steps of all others, and invalidates disks */
		return limits->with || limits->hostile || has(big);
	case F_migratable:
		return has(dual) || has(async) || has(remote);
	case F_remote:
		return has(dual) || has(migratable) || has(v84);
	default:
		return false;
	}
}

static int chance_of(int feature, const struct plan_limits *limits)
{
	if (!(BIT_ULL(feature) & limits->only & ~limits->without))
		return 0;
	return limits->only == ~0ULL ? feature_table[feature].chance : 60;
}

static void draw_variants(const struct plan_limits *limits)
{
	for (int i = BASIC_FEATURES; i < ARRAY_SIZE(feature_table); i++)
		if (variant_below(100) < chance_of(i, limits) && !conflicts(i, limits))
			features |= BIT_ULL(i);
}

/* Returns the steps, one a line. */
char *plan_draw(u64 seed, const struct plan_limits *limits)
{
	size_t size;
	char *text;

	out = open_memstream(&text, &size);
	sim_rng_seed(&rng, seed ^ 0x706c616e);
	sim_rng_seed(&reader_rng, seed ^ 0x686f6c64);
	sim_rng_seed(&variant_rng, seed ^ 0x76617279);
	features = limits->with;
	for (int i = 0; i < BASIC_FEATURES; i++)
		if (below(100) < chance_of(i, limits))
			features |= BIT_ULL(i);
	draw_variants(limits);
	step("seed %llu", seed);
	draw_cluster(limits);
	primary = below(nodes);
	step("primary %d", ids[primary]);
	if (has(relay))
		draw_relay();
	for (int events = has(relay) ? 0 : one_of(2, 4, 6, 10, 16) * (limits->hostile ? 4 : 1); events; events--) {
		if (limits->hostile)
			step("hostile %d", one_of(100, 400, 900));
		if (below(4))
			draw_io();
		if (below(2))
			draw_wait();
		for (int tries = 0, f; tries < 200; tries++) {
			f = below(BASIC_FEATURES);
			if (features & BIT_ULL(f) && draw_event(f))
				break;
		}
		draw_wait();
		if (limits->hostile)
			step("heal\nprimary %d &", ids[primary]);
	}
	fclose(out);
	return text;
}
