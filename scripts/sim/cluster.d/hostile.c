// SPDX-License-Identifier: GPL-2.0-only
/*
 * A hostile peer: it mutates the packets that its driver sends, and adds forged ones that are mutated too
 *
 * A packet that the decoder refuses only ends the connection, so most mutations are drawn again until it accepts them.
 */
#include "world.h"

#include "proto/packet_table.h"

#define HEADER		DRBD_WIRE_MAX_HEADER

/* What is mutated: the index of a field, or one of these */
enum { PART_VOLUME = PACKET_PARTS - 3, PART_LENGTH, PART_TAIL };

static bool types[PACKET_TYPES];
static int bursts;

/* The last values between two nodes, by the name of the field. They make a forged packet refer to what is going on. */
static u64 (*recent)[DRBD_NODES][256];
static struct { u32 len; u8 data[512]; } tails[PACKET_TYPES];

/* If all types were mutated alike, a connection would seldom get as far as the rare ones. */
void hostile_draw_types(void)
{
	int one_in = 2 << draw(3);

	for (int i = 0; i < PACKET_TYPES; i++)
		types[i] = !draw(one_in);
	/* Without a limit, the answers to a burst would cause ever more of them. */
	bursts = world.hostile / 10;
}

static u64 *recent_value(int a, int b, const struct drbd_wire_field *f)
{
	u32 hash = 0;

	/* Static variables are saved and restored for every schedule, and these are 2 MiB. */
	recent = recent ?: calloc(DRBD_NODES, sizeof(*recent));
	for (const char *c = f->name; *c; c++)
		hash = hash * 37 + *c;
	return &recent[min(a, b)][max(a, b)][hash % ARRAY_SIZE(recent[0][0])];
}

static void field_set(u8 *at, int width, u64 value)
{
	for (; width--; value >>= 8)
		at[width] = value;
}

#define for_each_field(f, at, link, packet)								\
	for (const struct drbd_wire_field *f = (packet)->fields; f < (packet)->fields + (packet)->nfields;	\
	     at += drbd_wire_field_present(link, f) ? f->width : 0, f++)				\
		if (drbd_wire_field_present(link, f) && f->kind != DRBD_WIRE_PAD)

static u64 hostile_value(u64 value)
{
	static const u64 edges[] = { 0, 1, 31, 32, 511, 512, 4096, 1 << 20, 128 << 20, S32_MAX, U32_MAX, S64_MAX, U64_MAX };

	switch (draw(6)) {
	case 0: return edges[draw(ARRAY_SIZE(edges))];
	case 1: return value + draw(17) - 8;
	case 2: return value + 512 * (draw(17) - 8);
	case 3: return value ^ 1ULL << draw(64);
	case 4: return value ^ 1ULL << draw(24);
	}
	return draw(32);
}

static void field_mutate(u8 *at, int width)
{
	u64 old = field_value(at, width);

	while (field_value(at, width) == old)
		field_set(at, width, hostile_value(old));
}

/* Returns the part that it has changed. */
static int part_mutate(const struct drbd_wire_link *link, const struct drbd_wire_packet *packet, u8 *header, size_t len)
{
	for (;;) {
		int pick = draw(packet->nfields + 1), kind = draw(32);
		u8 *at = header + HEADER;

		if (kind < 3) {
			field_mutate(header + (kind ? 4 : 8), kind ? 2 : 4);
			return kind ? PART_VOLUME : PART_LENGTH;
		}
		for_each_field(f, at, link, packet) {
			if (f == packet->fields + pick) {
				field_mutate(at, min_t(int, f->width, 8));
				return pick;
			}
		}
		if (pick == packet->nfields && at < header + len) {
			field_mutate(at + draw(header + len - at), 1);
			return PART_TAIL;
		}
	}
}

/* Returns the counter for the packet. Only if @malformed may it break the length or the range of a field. */
static int mutate(const struct drbd_wire_link *link, const struct drbd_wire_packet *packet, u8 *header, size_t len,
		  bool malformed)
{
	size_t fixed = drbd_wire_fixed_size(link, packet);
	union drbd_wire_body body;
	struct drbd_wire_error err;
	u8 saved[256];

	memcpy(saved, header, HEADER + fixed);
	world.count[N_MUTATED]++;
	for (int tries = 0;; tries++) {
		int part = part_mutate(link, packet, header, len);

		if (malformed || tries == 20 ||
		    (part != PART_LENGTH && (part != PART_VOLUME || !packet->nfields || !draw(8)) &&
		     drbd_wire_decode(link, packet, header + HEADER, fixed, &body, &err) >= 0))
			return N_PARTS + packet->number * PACKET_PARTS + part;
		memcpy(header, saved, HEADER + fixed);
	}
}

/* The first @len bytes of a packet that @from sends. Returns its counter if it is mutated now, or else 0. */
int hostile_mutate(const struct drbd_wire_link *link, int from, int to, u8 *header, size_t len)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(get_unaligned_be16(header + 6));
	bool connected = world.node[to]->view.connected & BIT(from);
	u8 *at = header + HEADER;

	if (len < HEADER + drbd_wire_fixed_size(link, packet))
		return 0;
	for_each_field(f, at, link, packet)
		*recent_value(from, to, f) = field_value(at, min_t(int, f->width, 8));
	if (packet->tail != DRBD_WIRE_TAIL_DATA && header + len - at <= sizeof(tails[0].data)) {
		tails[packet->number].len = header + len - at;
		memcpy(tails[packet->number].data, at, header + len - at);
	}
	/* Most handshakes have to succeed. */
	if (!types[packet->number] || draw(connected ? 2000 : 8000) >= world.hostile)
		return 0;
	return mutate(link, packet, header, len, !draw(4));
}

/* How many packets to forge after a real one */
int hostile_burst(void)
{
	if (!bursts || draw(4000) >= world.hostile)
		return 0;
	bursts--;
	return 1 + draw(draw(4) ? 100 : draw(32) ? 1000 : 20000);
}

/* Draw the type and the length for a header that the receiver accepts. Mostly keep the type that @head has. */
static const struct drbd_wire_packet *forge_header(const struct drbd_wire_link *link, int stream, struct drbd_wire_header *head)
{
	static const u32 lengths[] = { 0, 1, 4, 8, 20, 64, 512, 4096 };
	struct drbd_wire_error err;

	for (int tries = 0; tries < 400; tries++) {
		const struct drbd_wire_packet *packet;
		u32 tail = lengths[draw(ARRAY_SIZE(lengths))];

		if (!head->format || tries || !draw(128))
			head->number = draw(PACKET_TYPES);
		packet = drbd_wire_packet(head->number);
		/* An empty packet has only its header to mutate, so it gets shorter bursts. */
		if (!packet || !types[head->number] || !(packet->stream & stream) ||
		    (!packet->nfields && !packet->tail && draw(2)))
			continue;
		if (packet->tail == DRBD_WIRE_TAIL_DATA)
			tail = link->data_digest + (draw(4) ? 4096 : 512 * (1 + draw(8)));
		else if (!packet->tail || (tails[head->number].len && draw(8)))
			tail = tails[head->number].len;
		if (!drbd_wire_build_header(link, packet, draw(world.volumes), tail, head, &err))
			return packet;
	}
	return NULL;
}

/* Write the next packet of a burst to @header. Returns its counter, or 0 if no type fits. */
int hostile_forge(const struct drbd_wire_link *link, int from, int to, int stream, struct drbd_wire_header *head, u8 *header,
		  bool last)
{
	const struct drbd_wire_packet *packet = forge_header(link, stream, head);
	u8 *at = header + HEADER;

	if (!packet)
		return 0;
	drbd_wire_header_encode(head, header, HEADER);
	memset(at, 0, head->len);
	for_each_field(f, at, link, packet) {
		u64 value = *recent_value(from, to, f);

		/* No such field has passed yet. */
		if (!value && (f->range == DRBD_WIRE_BLOCK || f->range == DRBD_WIRE_LARGE))
			value = 4096;
		value |= f->range == DRBD_WIRE_TRIM_FLAGS ? DRBD_DP_DISCARD : f->range == DRBD_WIRE_ZERO_FLAGS ? DRBD_DP_ZEROES : 0;
		field_set(at, min_t(int, f->width, 8), f->kind == DRBD_WIRE_NAME ? 0 : value);
	}
	memcpy(at, tails[head->number].data, min_t(size_t, tails[head->number].len, header + HEADER + head->len - at));
	return mutate(link, packet, header, HEADER + head->len, last && !draw(4));
}

void hostile_check_memory(void)
{
	world.count[N_PEAK] = max_t(u64, world.count[N_PEAK], sim_allocated_bytes());
	if (sim_allocated_bytes() > 256 << 20)
		failure("unbounded memory", "%zu bytes", sim_allocated_bytes());
}

/* The mutated packets that Connected nodes have read, by type; in brackets the fields that were never mutated in them */
void hostile_print(const u64 *count)
{
	printf("cluster: %llu mutated packets were read by Connected nodes; at most %llu MiB were allocated\n",
	       count[N_RECEIVED], count[N_PEAK] >> 20);
	for (int type = 0; type < PACKET_TYPES; type++) {
		const struct drbd_wire_packet *packet = drbd_wire_packet(type);
		const u64 *parts = count + N_PARTS + type * PACKET_PARTS;
		u64 sum = 0;

		if (!packet)
			continue;
		for (int i = 0; i < PACKET_PARTS; i++)
			sum += parts[i];
		printf("  %8llu  %s", sum, packet->name);
		for (int i = 0; sum && i < packet->nfields; i++)
			if (!parts[i] && packet->fields[i].kind != DRBD_WIRE_PAD)
				printf(" [%s]", packet->fields[i].name);
		printf("\n");
	}
}
