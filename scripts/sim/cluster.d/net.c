// SPDX-License-Identifier: GPL-2.0-only
/*
 * The transport "sim"
 *
 * It behaves like TCP: each stream is ordered and has a limited buffer, a cut only delays data for as long as both ends
 * keep the connection, and an end that has gone without a word answers data with a reset.
 */
#include "world.h"

#include "meta/uuid_rules.h"
#include "proto/packet_table.h"
#include "state/connection.h"
#include "transport/transport.h"

struct chunk {
	struct list_head list;
	u64 due;
	bool by_reference;
	int mutated;		/* the counter for the packet with which it begins, or 0 */
	int burst;		/* so many forged packets follow that of @head */
	struct drbd_wire_header head;
	u32 confirms;		/* the writes that its barrier acks cover */
	size_t len, used;	/* no length: the end of the stream */
	u8 data[];
};

/* One stream in one direction */
struct pipe {
	struct socket_end *from, *to;
	enum drbd_stream stream;
	struct list_head flying, arrived;
	size_t queued, unread;
	size_t payload;		/* bytes until the next header is sent */
	u64 last_due;
	u64 busy_until;		/* when a throttled link has taken all that was sent */
	bool app_data;		/* that payload belongs to a P_DATA */
	bool ended, eof;
	u32 role_tid, role_asked, role;	/* of the sender's last PREPARE for a role, and of its last such COMMIT */
	u64 flush, flush_before;	/* the last flush sequence, and that before the last P_ENABLE_REPLICATION */
	u32 connecting, bitmap_sent;	/* volumes whose last P_STATE was of a handshake; that are in a bitmap exchange */
	struct sim_event event;
};

struct socket_end {
	struct life *life;
	int peer;
	struct socket_end *other;
	struct endpoint *owner;	/* NULL once closed */
	struct pipe out[DRBD_STREAMS];
	u64 since, usable_at;
	u32 unconfirmed;	/* writes sent, less those whose barrier ack was read */
	bool started, delivering, reset, told;
};

struct endpoint {
	struct drbd_transport transport;
	struct life *life;
	int peer;
	bool connecting;
	struct socket_end *end;
};

static bool blocked[DRBD_NODES][DRBD_NODES];
static u64 small_until[DRBD_NODES][DRBD_NODES];
static struct throttle { u64 kbit, delay; } throttles[DRBD_NODES][DRBD_NODES];
static u64 stalled_until[DRBD_NODES][DRBD_NODES][DRBD_STREAMS];

#define endpoint_of(t)	container_of(t, struct endpoint, transport)
#define throttle_of(p)	(&throttles[(p)->to->peer][(p)->from->peer])
#define wait_of(x)	((x)->life->net_wait[(x)->peer])

static bool is_open(const struct socket_end *end)
{
	return end->owner && !end->reset;
}

static void pipe_arm(struct pipe *p)
{
	struct chunk *c = list_first_entry_or_null(&p->flying, struct chunk, list);
	u64 due = c ? max(c->due, stalled_until[p->to->peer][p->from->peer][p->stream]) : 0;

	if (c && !blocked[p->to->peer][p->from->peer] && !sim_event_pending(&p->event))
		sim_event_after(&p->event, due > sim_now() ? due - sim_now() : 0);
}

static struct chunk *chunk_new(size_t len)
{
	struct chunk *c = malloc(sizeof(*c) + len);

	*c = (struct chunk){ .len = len };
	return c;
}

static void pipe_push(struct pipe *p, struct chunk *c)
{
	/* What is sent in a burst mostly arrives in one. */
	if (p->last_due <= sim_now() || !draw(4))
		p->last_due = max(p->last_due, sim_now() + draw_delay(world.net_latency));
	if (c->len > 1400 && p->stream == DRBD_DATA_STREAM)
		p->last_due = max(p->last_due, small_until[p->to->peer][p->from->peer]);
	if (throttle_of(p)->kbit) {
		p->busy_until = max(p->busy_until, sim_now()) + c->len * 8 * MSEC / throttle_of(p)->kbit;
		p->last_due = max(p->last_due, p->busy_until + throttle_of(p)->delay);
	}
	c->due = p->last_due + world.node[p->to->peer]->net_lag[p->from->peer][p->stream];
	p->queued += c->len;
	world.traffic += p->stream == DRBD_DATA_STREAM ? c->len : 0;
	p->ended |= !c->len;
	list_add_tail(&c->list, &p->flying);
	pipe_arm(p);
}

/* Lose what has not arrived from some point on. */
static void pipe_truncate(struct pipe *p, bool all)
{
	struct chunk *c, *next;

	list_for_each_entry_safe(c, next, &p->flying, list) {
		all |= !draw(4);
		if (all && c->len) {
			list_del(&c->list);
			free(c);
		}
	}
}

static bool is_connected(const struct socket_end *end)
{
	node_look(end->life->node);
	return is_open(end) && end->life->node->view.connected & BIT(end->peer);
}

static bool chunk_forge(struct pipe *p, struct chunk *c);

/* A mutated packet is never read ahead, so that it only counts if the driver gets as far as that. */
static size_t pipe_read(struct pipe *p, struct iov_iter *to)
{
	size_t total = 0;

	while (p->unread && iov_iter_count(to)) {
		struct chunk *c = list_first_entry(&p->arrived, struct chunk, list);
		size_t n;

		if (c->mutated && !c->used) {
			if (total)
				break;
			if (is_connected(p->to)) {
				world.count[N_RECEIVED]++;
				world.count[c->mutated]++;
			}
			hostile_check_memory();
		}
		n = copy_to_iter(c->data + c->used, min(c->len - c->used, iov_iter_count(to)), to);
		total += n;
		p->unread -= n;
		p->queued -= n;
		c->used += n;
		if (c->used == c->len && chunk_forge(p, c)) {
			p->unread += c->len;
			p->queued += c->len;
		} else if (c->used == c->len) {
			p->to->unconfirmed -= c->confirms;
			list_del(&c->list);
			free(c);
		}
	}
	return total;
}

static void deliver_control(struct pipe *p)
{
	struct socket_end *end = p->to;
	struct drbd_transport *t = &end->owner->transport;
	u8 buffer[1024];

	end->delivering = true;
	while (p->unread && is_open(end)) {
		struct kvec vec = { buffer, draw(8) ? sizeof(buffer) : 1 + draw(40) };
		struct iov_iter to;
		size_t n;

		iov_iter_kvec(&to, ITER_DEST, &vec, 1, vec.iov_len);
		n = pipe_read(p, &to);
		drbd_transport_timer_rearm(t);
		t->ops->control_data(t, buffer, n);
	}
	if ((p->eof || end->reset) && end->owner && !end->told) {
		end->told = true;
		t->ops->control_event(t, DRBD_CONTROL_CLOSED);
	}
	end->delivering = false;
}

static void pipe_deliver(struct sim_event *event)
{
	struct pipe *p = container_of(event, struct pipe, event);
	struct socket_end *to = p->to;
	int a = to->peer, b = p->from->peer;
	bool passes = !blocked[a][b] && stalled_until[a][b][p->stream] <= sim_now();
	struct chunk *c, *next;

	list_for_each_entry_safe(c, next, &p->flying, list) {
		if (!passes || c->due > sim_now())
			break;
		list_del(&c->list);
		p->eof |= !c->len;
		if (is_open(to) && c->len) {
			list_add_tail(&c->list, &p->arrived);
			p->unread += c->len;
			continue;
		}
		if (!is_open(to) && to->life->node->life && !to->out[p->stream].ended)
			pipe_push(&to->out[p->stream], chunk_new(0));
		free(c);
	}
	pipe_arm(p);
	if (p->stream == DRBD_CONTROL_STREAM && to->started && to->owner)
		deliver_control(p);
	if (p->stream == DRBD_DATA_STREAM || !to->owner)
		wake_up_all(&wait_of(to));
	if (p->stream == DRBD_CONTROL_STREAM || p->from->usable_at == U64_MAX)
		wake_up_all(&wait_of(p->from));
}

static struct socket_end *end_of(const struct node *n, int peer)
{
	return n->life && n->life->endpoint[peer] ? n->life->endpoint[peer]->end : NULL;
}

void net_block(int from, int to, bool block)
{
	struct socket_end *out = end_of(world.node[from], to), *in = end_of(world.node[to], from);

	if (block && out && !blocked[from][to])
		judge_link_fails(from, to);
	blocked[from][to] = block;
	for (int s = 0; s < DRBD_STREAMS; s++) {
		if (out)
			pipe_arm(&out->out[s]);
		if (in)
			pipe_arm(&in->other->out[s]);
	}
}

void net_mtu(int a, int b, u64 ns)
{
	small_until[a][b] = small_until[b][a] = sim_now() + ns;
}

/* Each stream has this rate to itself, so pings do not queue behind data. */
void net_throttle(int a, int b, u64 kbit, u64 rtt)
{
	throttles[a][b] = throttles[b][a] = (struct throttle){ kbit, rtt / 2 };
}

void net_stall(int from, int to, int stream, u64 ns)
{
	struct socket_end *in = end_of(world.node[to], from);

	stalled_until[from][to][stream] = sim_now() + ns;
	if (in && !ns)
		sim_event_after(&in->other->out[stream].event, 0);
}

/* This end fails at once. The other one is left half open. */
void net_reset(struct life *life, int peer)
{
	struct socket_end *end = life->endpoint[peer] ? life->endpoint[peer]->end : NULL;

	if (!end || end->reset)
		return;
	end->reset = true;
	judge_link_fails(life->node->id, peer);
	for (int s = 0; s < DRBD_STREAMS; s++) {
		pipe_truncate(&end->out[s], blocked[life->node->id][peer] ||
					    stalled_until[life->node->id][peer][s] > sim_now());
		sim_event_after(&end->other->out[s].event, 0);
	}
}

void net_crash(struct life *life)
{
	for_each_id(peer, life->node->peers)
		net_reset(life, peer);
}

/* The application reuses the pages of write @stamp. What was sent by reference and may be retransmitted changes too. */
void net_pages_reused(struct life *life, u32 stamp)
{
	struct chunk *c;

	for_each_id(peer, life->node->peers) {
		if (!life->endpoint[peer] || !life->endpoint[peer]->end)
			continue;
		list_for_each_entry(c, &life->endpoint[peer]->end->out[DRBD_DATA_STREAM].flying, list)
			if (c->by_reference && c->len >= SECTOR_SIZE && get_unaligned((u32 *)c->data) == stamp)
				memset(c->data, 0xff, SECTOR_SIZE);
	}
}

/* The moment at which the connection was made, or 0 if an end has given it up. */
u64 net_alive_since(const struct node *a, const struct node *b)
{
	struct socket_end *end = end_of(a, b->id);

	return end && is_open(end) && is_open(end->other) && !drbd_transport_aborted(&end->owner->transport) &&
	       !drbd_transport_aborted(&end->other->owner->transport) ? end->since : 0;
}

bool net_is_cut(const struct node *a, const struct node *b)
{
	return blocked[a->id][b->id] || blocked[b->id][a->id];
}

/* Does a node count on a connection that its peer has given up? */
bool net_loss_unnoticed(void)
{
	for_each_member(n)
		for_each_id(peer, n->view.connected)
			if (!net_alive_since(n, world.node[peer]))
				return true;
	return false;
}

/* ---- packets ---- */

static struct drbd_wire_link wire_link = { .features = DRBD_FF_ALL };

u64 field_value(const u8 *at, int width)
{
	u64 value = 0;

	while (width--)
		value = value << 8 | *at++;
	return value;
}

static void packet_say(const struct pipe *p, const struct drbd_wire_header *head, const u8 *at, const u8 *end)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(head->number);
	struct drbd_wire_error err;
	struct drbd_wire_state s;
	char text[600] = "";
	int n = 0;

	if (!packet || (verbose < 2 && (head->number == DRBD_P_PING || head->number == DRBD_P_PING_ACK)))
		return;
	for (const struct drbd_wire_field *f = packet->fields; f < packet->fields + packet->nfields; f++) {
		u64 value;

		if (!drbd_wire_field_present(&wire_link, f) || at + f->width > end)
			continue;
		value = f->width <= 8 && f->kind != DRBD_WIRE_PAD ? field_value(at, f->width) : 0;
		at += f->width;
		value = f->kind == DRBD_WIRE_OPAQUE && f->width == 8 ? __builtin_bswap64(value) : value;
		if (head->number == DRBD_P_STATE && !drbd_wire_state_decode(value, wire_link.version, &s, &err))
			n += scnprintf(text + n, sizeof(text) - n, " %s %s %s/%s%s", drbd_role_name(s.role),
				       s.conn > DRBD_R_OFF ? drbd_repl_name(s.conn) : drbd_conn_name(s.conn),
				       drbd_disk_name(s.disk), drbd_disk_name(s.pdsk), s.quorum ? " quorum" : "");
		if (value)
			n += scnprintf(text + n, sizeof(text) - n, value >> 24 || strstr(f->name, "flags") ||
				       strstr(f->name, "mask") || strstr(f->name, "nodes") ? " %s=0x%llx" : " %s=%llu",
				       f->name, value);
	}
	say(1, "    %s %s n%d %s vol=%d len=%u%s%s", p->from->life->name, p->stream == DRBD_DATA_STREAM ? "=>" : "->",
	    p->from->peer, packet->name, head->vnr, head->len, text,
	    blocked[p->to->peer][p->from->peer] ? " (cut)" : "");
}

/* Count the P_STATE that contradict the last COMMIT of a promotion or demotion in the same stream. */
static void packet_check_role(struct pipe *p, const struct drbd_wire_header *head, const u8 *at, const u8 *end)
{
	union drbd_wire_body body;
	struct drbd_wire_error err;

	if ((head->number != DRBD_P_STATE && head->number != DRBD_P_TWOPC_PREPARE && head->number != DRBD_P_TWOPC_COMMIT) ||
	    drbd_wire_decode(&wire_link, drbd_wire_packet(head->number), at, end - at, &body, &err) < 0)
		return;
	if (head->number == DRBD_P_STATE) {
		p->from->life->node->stale_roles += p->role && p->role != (body.state & DRBD_STATE_ROLE);
	} else if (head->number == DRBD_P_TWOPC_COMMIT) {
		p->role = body.twopc.tid == p->role_tid ? p->role_asked : p->role;
	} else if (body.twopc.initiator_node_id == p->from->life->node->id && body.twopc.change.mask & DRBD_STATE_ROLE) {
		p->role_tid = body.twopc.tid;
		p->role_asked = body.twopc.change.val & DRBD_STATE_ROLE;
	}
}

/* Count the UUID packets on which DRBD 9.3 would act otherwise than this driver, and to its harm. */
static void packet_check_uuids(struct pipe *p, const struct drbd_wire_header *head, const u8 *at, const u8 *end)
{
	const u64 crashed_asks = DRBD_UUID_FLAG_CRASHED_PRIMARY | DRBD_UUID_FLAG_DISKLESS_PRIMARY;
	struct node *from = p->from->life->node, *to = p->to->life->node;
	union drbd_wire_body body;
	struct drbd_wire_error err;

	if ((head->number != DRBD_P_UUIDS110 && head->number != DRBD_P_CURRENT_UUID) ||
	    drbd_wire_decode(&wire_link, drbd_wire_packet(head->number), at,
			     min_t(size_t, end - at, drbd_wire_fixed_size(&wire_link, drbd_wire_packet(head->number))),
			     &body, &err) < 0)
		return;
	/* It would make the node that asks for a resync the source (resync.md 2.3, rule 9). An UpToDate one only answers. */
	if (head->number == DRBD_P_UUIDS110)
		from->misleading += (body.uuids.uuid_flags & crashed_asks) == crashed_asks &&
				    link_conf(p->from->peer, p->to->peer).wire_protocol != DRBD_PROTOCOL_C && head->vnr < VOLUMES &&
				    from->view.vol[head->vnr].disk != DRBD_D_UP_TO_DATE;
	/* An UpToDate disk would adopt the UUID although it is weak (resync.md 1.11). */
	if (head->number == DRBD_P_CURRENT_UUID && p->role == DRBD_ROLE_PRIMARY && head->vnr < VOLUMES)
		from->misleading += body.uuids.node_mask & BIT(to->id) && to->view.vol[head->vnr].disk == DRBD_D_UP_TO_DATE;
}

/* DRBD 9.3 needs the state before the bitmap, and may go StandAlone if WFBitMapT follows that (resync.md 5.10). */
static void packet_check_bitmap(struct pipe *p, const struct drbd_wire_header *head, const u8 *at, const u8 *end)
{
	struct node *from = p->from->life->node;
	struct drbd_wire_error err;
	struct drbd_wire_state s;
	u32 vol;

	if (wire_link.version <= DRBD_PROTO_84_MAX || head->vnr < 0 || head->vnr >= VOLUMES)
		return;
	vol = BIT(head->vnr);
	if (head->number == DRBD_P_BITMAP || head->number == DRBD_P_COMPRESSED_BITMAP) {
		from->misleading += !!(p->connecting & vol);
		p->bitmap_sent |= vol;
	}
	if (head->number != DRBD_P_STATE || end - at < sizeof(u32) ||
	    drbd_wire_state_decode(get_unaligned_be32(at), wire_link.version, &s, &err))
		return;
	from->misleading += s.conn == DRBD_R_WF_BITMAP_T && p->bitmap_sent & vol;
	p->connecting = s.conn <= DRBD_R_OFF ? p->connecting | vol : p->connecting & ~vol;
	if (s.conn != DRBD_R_WF_BITMAP_S && s.conn != DRBD_R_WF_BITMAP_T)
		p->bitmap_sent &= ~vol;
}

/* A flush round covers a P_ENABLE_REPLICATION only if its number has not been sent before that packet. */
static void packet_check_flush(struct pipe *p, const struct drbd_wire_header *head, const u8 *at, const u8 *end)
{
	if (head->number == DRBD_P_ENABLE_REPLICATION)
		p->flush_before = p->flush;
	if (head->number != DRBD_P_FLUSH_REQUESTS || end - at < sizeof(u64))
		return;
	p->flush = get_unaligned_be64(at);
	p->from->life->node->early_flushes += p->flush <= p->flush_before;
}

/* Attempts to connect may come in a burst, but in the long run at two a second at most. */
static void count_attempt(const struct life *life, int peer)
{
	static u64 paid_until[DRBD_NODES][DRBD_NODES];
	u64 *until = &paid_until[life->node->id][peer];

	if (world.hostile || life->dead || life->node->view.connected & BIT(peer))
		return;
	*until = max(*until, sim_now()) + SEC / 2;
	if (*until > sim_now() + 30 * SEC)
		failure("no rest: handshakes without a pause", "from %s to n%d", life->name, peer);
}

/* Each pair of nodes needs a transaction, whose PREPARE may take every link. Up to seven nodes get one limit. */
static u64 packets_to_connect(void)
{
	u64 n = max(hweight32(world.nodes), 7);

	return 20000 * n * n * n / (7 * 7 * 7);
}

/* Trace and mutate the packets that begin in @c. Returns how often it is to be delivered. */
static int chunk_inspect(struct pipe *p, struct chunk *c)
{
	bool whole = !p->payload, hostile = false;
	size_t at = p->payload;

	while (at + 8 <= c->len) {
		int size = drbd_wire_header_size(c->data + at);
		struct drbd_wire_header head;
		struct drbd_wire_error err;
		u64 sectors = 0;
		const u8 *end;

		if (size < 0 || drbd_wire_header_decode(c->data + at, c->len - at, size == 8 ? 0 : wire_link.version,
							p->stream + 1, &head, &err) < 0)
			failure("malformed packet", "%s sends no header to n%d", p->from->life->name, p->from->peer);
		end = c->data + min(c->len, at + size + head.len);
		/* Each crash may cost a resync of the whole activity log, of each volume. */
		for_each_volume(v)
			sectors += world.sectors[v];
		if (++world.count[N_PACKETS] > packets_to_connect() + 200 * n_ios + (4 + world.count[N_CRASHES]) * sectors +
					       20 * world.count[N_MUTATED] + world.verify_packets)
			failure("no rest: endless traffic", "%llu packets, the last from %s to n%d",
				world.count[N_PACKETS], p->from->life->name, p->from->peer);
		if (head.number == DRBD_P_TWOPC_PREPARE)
			count_attempt(p->from->life, p->from->peer);
		if (head.number == DRBD_P_CONNECTION_FEATURES) {
			put_unaligned_be32(wire_link.features, c->data + at + size + 4);
			put_unaligned_be32(wire_link.version, c->data + at + size + 8);
		}
		if (head.number == DRBD_P_RS_DATA_REPLY && head.vnr <= 0)
			p->to->life->resynced += head.len >> SECTOR_SHIFT;
		p->from->unconfirmed += head.number == DRBD_P_DATA || head.number == DRBD_P_TRIM || head.number == DRBD_P_ZEROES;
		if (head.number == DRBD_P_BARRIER_ACK && at + size + 8 <= c->len)
			c->confirms += get_unaligned_be32(c->data + at + size + 4);
		if (head.number == DRBD_P_RECV_ACK && at + size + 8 <= c->len)
			judge_received(p->to->life, p->to->peer, max(head.vnr, 0), get_unaligned_be64(c->data + at + size));
		packet_check_role(p, &head, c->data + at + size, end);
		packet_check_uuids(p, &head, c->data + at + size, end);
		packet_check_bitmap(p, &head, c->data + at + size, end);
		packet_check_flush(p, &head, c->data + at + size, end);
		hostile = world.hostile && size == DRBD_WIRE_MAX_HEADER;
		c->mutated = hostile ? hostile_mutate(&wire_link, p->to->peer, p->from->peer, c->data, c->len) : 0;
		if (c->mutated)
			say(1, "    mutated:");
		if (verbose)
			packet_say(p, &head, c->data + at + size, end);
		p->from->life->node->cancels += head.number == DRBD_P_RS_CANCEL;
		p->app_data = head.number == DRBD_P_DATA;
		at += size + head.len;
	}
	p->payload = at > c->len ? at - c->len : 0;
	if (!hostile || !whole || p->payload || c->mutated || draw(40000) >= world.hostile)
		return 1;
	say(1, "    that is lost or repeated");
	return 2 * draw(2);
}

/* The bytes up to the end of the packet that is being sent */
static size_t packet_left(const struct pipe *p, struct iov_iter from)
{
	u8 header[DRBD_WIRE_MAX_HEADER];

	if (p->payload)
		return p->payload;
	if (copy_from_iter(header, sizeof(header), &from) < sizeof(header) || drbd_wire_header_size(header) != sizeof(header))
		return SIZE_MAX;
	return sizeof(header) + get_unaligned_be32(header + 8);
}

/* Put the next packet of its burst into @c. That waits until the last one was read, as many end the connection. */
static bool chunk_forge(struct pipe *p, struct chunk *c)
{
	struct drbd_connection *conn;

	if (!c->burst || !world.hostile || !is_connected(p->to))
		return false;
	conn = p->to->owner->transport.owner;
	c->mutated = hostile_forge(&conn->link, p->to->peer, p->from->peer, p->stream + 1, &c->head, c->data, !--c->burst);
	if (!c->mutated)
		return false;
	c->len = DRBD_WIRE_MAX_HEADER + c->head.len;
	c->used = 0;
	say(1, "    forged:");
	if (verbose)
		packet_say(p, &c->head, c->data + DRBD_WIRE_MAX_HEADER, c->data + c->len);
	return true;
}

static void pipe_forge(struct pipe *p)
{
	int burst = world.hostile && !p->payload && is_connected(p->to) ? hostile_burst() : 0;
	struct chunk *c;

	if (!burst)
		return;
	c = chunk_new(2 * PAGE_SIZE);
	c->burst = burst;
	if (chunk_forge(p, c))
		pipe_push(p, c);
	else
		free(c);
}

/* ---- the transport class ---- */

static void net_transport_init(struct drbd_transport *t)
{
	struct endpoint *e = endpoint_of(t);

	e->life = life_by_name(t->resource);
	e->peer = atoi(t->name + 1);
	e->life->endpoint[e->peer] = e;
}

static void net_transport_exit(struct drbd_transport *t)
{
	struct endpoint *e = endpoint_of(t);

	if (e->life->endpoint[e->peer] == e)
		e->life->endpoint[e->peer] = NULL;
}

static void pair_up(struct endpoint *a, struct endpoint *b)
{
	struct socket_end *end = calloc(2, sizeof(*end));
	int winner = draw(2);

	for (int i = 0; i < 2; i++) {
		struct endpoint *e = i ? b : a;

		end[i] = (struct socket_end){ .life = e->life, .peer = e->peer, .other = &end[!i], .owner = e,
					      .since = moment(), .usable_at = sim_now() + draw_delay(world.net_latency) };
		for (int s = 0; s < DRBD_STREAMS; s++) {
			end[i].out[s] = (struct pipe){ .from = &end[i], .to = &end[!i], .stream = s,
						       .event.fn = pipe_deliver };
			INIT_LIST_HEAD(&end[i].out[s].flying);
			INIT_LIST_HEAD(&end[i].out[s].arrived);
		}
		e->end = &end[i];
		e->transport.flags &= ~BIT(DRBD_TRANSPORT_TIEBREAKER);
		e->transport.flags |= i == winner ? BIT(DRBD_TRANSPORT_TIEBREAKER) : 0;
	}
	wake_up_all(&wait_of(b));
}

static void set_established(struct drbd_transport *t, bool established)
{
	if (!list_empty(&t->paths))
		drbd_transport_set_established(list_first_entry(&t->paths, struct drbd_path, list), established);
}

static int net_connect(struct drbd_transport *t)
{
	struct endpoint *e = endpoint_of(t);
	int id = e->life->node->id;
	long pause = draw(2) ? 1 + draw(4) : 1 + draw(600);

	e->connecting = true;
	for (;; pause = 1 + draw(min(t->conf.connect_int, 4U) * HZ)) {
		struct life *peer;
		struct endpoint *other;

		if (wait_event_idle_timeout(wait_of(e), e->end || drbd_transport_aborted(t), pause))
			break;
		peer = world.node[e->peer]->life;
		other = peer ? peer->endpoint[id] : NULL;
		if (!e->end && !e->life->dead && other && other->connecting && !other->end && !blocked[id][e->peer] &&
		    !blocked[e->peer][id])
			pair_up(e, other);
	}
	e->connecting = false;
	if (drbd_transport_aborted(t))
		return -EAGAIN;
	if (e->end->usable_at > sim_now())
		sim_sleep(e->end->usable_at - sim_now());
	count_attempt(e->life, e->peer);
	if (sim_now() < e->life->node->refuses_until)
		net_reset(e->life, e->peer);
	mutex_lock(&t->path_lock);
	set_established(t, true);
	mutex_unlock(&t->path_lock);
	return 0;
}

static void net_start(struct drbd_transport *t)
{
	struct socket_end *end = endpoint_of(t)->end;

	end->started = true;
	sim_event_after(&end->other->out[DRBD_CONTROL_STREAM].event, 0);
}

static void net_close(struct drbd_transport *t, long linger)
{
	struct endpoint *e = endpoint_of(t);
	struct socket_end *end = e->end;
	int id = e->life->node->id;

	if (!end)
		return;
	drbd_transport_send_begin(t, DRBD_DATA_STREAM);
	drbd_transport_send_begin(t, DRBD_CONTROL_STREAM);
	judge_link_closed(e->life, e->peer, end->since, end->unconfirmed);
	e->end = NULL;
	end->owner = NULL;
	end->usable_at = U64_MAX;
	drbd_transport_send_end(t, DRBD_CONTROL_STREAM);
	drbd_transport_send_end(t, DRBD_DATA_STREAM);
	if (linger && !end->reset)
		wait_event_idle_timeout(wait_of(e), list_empty(&end->out[DRBD_DATA_STREAM].flying), linger);
	wait_event_idle(wait_of(e), !end->delivering);
	for (int s = 0; s < DRBD_STREAMS && !end->reset; s++) {
		if (blocked[id][e->peer] || stalled_until[id][e->peer][s] > sim_now())
			pipe_truncate(&end->out[s], true);
		else if (s == DRBD_DATA_STREAM)
			pipe_truncate(&end->out[s], false);
		if (!end->out[s].ended)
			pipe_push(&end->out[s], chunk_new(0));
	}
	set_established(t, false);
}

static void net_abort(struct drbd_transport *t)
{
	wake_up_all(&wait_of(endpoint_of(t)));
}

static int net_recv(struct drbd_transport *t, struct iov_iter *to, bool wait)
{
	struct socket_end *end = endpoint_of(t)->end;
	long left = drbd_transport_get_rcvtimeo(t, DRBD_DATA_STREAM);
	struct pipe *p;
	int total;

	if (!end)
		return -ENOTCONN;
	p = &end->other->out[DRBD_DATA_STREAM];
	for (;;) {
		bool was_full = p->queued >= world.net_buffer;

		if (drbd_transport_aborted(t) || end->reset)
			return end->reset ? -ECONNRESET : -ECANCELED;
		total = pipe_read(p, to);
		if (was_full)
			wake_up_all(&wait_of(p->from));
		if (total || (p->eof && !p->unread))
			return total;
		if (!wait || !left)
			return -EAGAIN;
		left = wait_event_idle_timeout(wait_of(end),
					       p->unread || p->eof || end->reset || drbd_transport_aborted(t), left);
	}
}

static int send_error(struct drbd_transport *t, const struct pipe *p)
{
	return drbd_transport_aborted(t) ? -ECANCELED : p->from->reset || p->to->out[p->stream].eof ? -EPIPE : 0;
}

static int net_send(struct drbd_transport *t, enum drbd_stream stream, struct iov_iter *from, unsigned int flags)
{
	struct socket_end *end = endpoint_of(t)->end;
	unsigned int expired = 0;
	struct pipe *p;

	if (!end)
		return -ENOTCONN;
	p = &end->out[stream];
	while (iov_iter_count(from)) {
		size_t len = iov_iter_count(from);
		struct chunk *c;
		int copies;

		if (send_error(t, p))
			return send_error(t, p);
		if (p->queued >= world.net_buffer) {
			if (stream == DRBD_DATA_STREAM)
				set_bit(DRBD_TRANSPORT_CONGESTED, &t->flags);
			if (!wait_event_idle_timeout(wait_of(end), p->queued < world.net_buffer || send_error(t, p),
						     t->conf.timeout * HZ / 10) &&
			    t->ops->send_timed_out(t, stream, ++expired))
				return -EAGAIN;
			continue;
		}
		expired = 0;
		/* Only a payload is split, so that chunk_inspect() sees whole headers. */
		if (p->payload > PAGE_SIZE)
			len = min3(len, p->payload, (size_t)(throttle_of(p)->kbit ? 4 * PAGE_SIZE : world.net_buffer));
		else if (!p->payload && from->is_bvec)	/* a header has its own segment */
			len = from->bvec[from->iov_offset == from->bvec->bv_len].bv_len;
		c = chunk_new(world.hostile ? min(len, packet_left(p, *from)) : len);
		c->by_reference = flags & DRBD_SEND_ZEROCOPY && p->app_data;
		copy_from_iter(c->data, c->len, from);
		for (copies = chunk_inspect(p, c); copies; copies--)
			pipe_push(p, copies == 1 ? c : memcpy(chunk_new(c->len), c, sizeof(*c) + c->len));
		pipe_forge(p);
	}
	if (stream == DRBD_DATA_STREAM)
		clear_bit(DRBD_TRANSPORT_CONGESTED, &t->flags);
	return 0;
}

static void net_stats(struct drbd_transport *t, enum drbd_stream stream, struct drbd_transport_stats *stats)
{
	struct socket_end *end = endpoint_of(t)->end;

	if (!end)
		return;
	stats->unread_received = end->other->out[stream].unread;
	stats->send_buffer_size = world.net_buffer;
	stats->send_buffer_used = min_t(u64, end->out[stream].queued, world.net_buffer);
	stats->unacked_send = stats->send_buffer_used;
}

static int net_add_path(struct drbd_transport *t, struct drbd_path *path) { return 0; }
static void net_remove_path(struct drbd_transport *t, struct drbd_path *path) { }
static int net_set_conf(struct drbd_transport *t, const struct drbd_transport_conf *conf) { return 0; }
static void net_hint(struct drbd_transport *t, enum drbd_stream stream, enum drbd_hint hint) { }

static struct drbd_transport_class net_class = {
	.name = "sim",
	.transport_size = sizeof(struct endpoint),
	.path_size = sizeof(struct drbd_path),
	.init = net_transport_init,
	.exit = net_transport_exit,
	.connect = net_connect,
	.start = net_start,
	.close = net_close,
	.abort = net_abort,
	.add_path = net_add_path,
	.remove_path = net_remove_path,
	.set_conf = net_set_conf,
	.recv = net_recv,
	.send = net_send,
	.hint = net_hint,
	.stats = net_stats,
};

void net_init(void)
{
	wire_link.version = world.max_protocol;
	if (world.max_protocol < DRBD_PROTO_9_MAX)
		wire_link.features = world.max_protocol < 122 ? 0xf : world.max_protocol < 123 ? 0x7f : 0xff;
	drbd_transport_register(&net_class);
}

void net_exit(void)
{
	drbd_transport_unregister(&net_class);
}
