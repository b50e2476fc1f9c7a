// SPDX-License-Identifier: GPL-2.0-only
/*
 * debugfs: the oldest in-flight requests and what they wait for
 *
 * There may be thousands of requests, so they are scanned in chunks to keep
 * state lock hold times short. Those old enough to be of interest are not
 * missed that way.
 */

#include <linux/sched.h>
#include <linux/slab.h>

#include "../core/request_wait.h"
#include "../engine/incoming.h"
#include "../engine/request.h"
#include "show.h"

/* Number of requests shown */
#define OLDEST		20
/* Hash buckets and list entries scanned per lock hold */
#define BUCKETS		64
#define ENTRIES		1000

/**
 * struct seen - snapshot of a request
 * @r: request state
 * @id: request id; the oldest has the lowest
 * @begun: time of admission, in jiffies
 * @volume: volume number
 * @op: operation and flags
 * @sector: start sector
 * @sectors: size
 */
struct seen {
	struct drbd_request r;
	u64 id;
	u64 begun;
	int volume;
	blk_opf_t op;
	u64 sector;
	u64 sectors;
};

struct oldest {
	unsigned int n;
	struct seen req[OLDEST];
};

static u64 age_ms(u64 begun)
{
	return jiffies64_to_msecs(get_jiffies_64() - begun);
}

/* Insert @req, keeping the entries with the lowest ids in order. */
static void note(struct oldest *oldest, const struct drbd_req *req)
{
	unsigned int i = oldest->n;

	while (i && oldest->req[i - 1].id > req->iv.id)
		i--;
	if (i == OLDEST)
		return;
	if (oldest->n < OLDEST)
		oldest->n++;
	memmove(&oldest->req[i + 1], &oldest->req[i],
		(oldest->n - i - 1) * sizeof(oldest->req[0]));
	oldest->req[i] = (struct seen) {
		.r = req->r, .id = req->iv.id, .begun = req->begun, .volume = req->dev->volume,
		.op = req->op, .sector = req->sector, .sectors = req->iv.last + 1 - req->iv.first,
	};
}

static bool concerns(const struct drbd_req *req, const struct drbd_device *dev, int peer)
{
	u16 leg = peer == DRBD_NO_NODE ? DRBD_LEG_NET : req->r.leg[peer];

	return (!dev || req->dev == dev) && leg & DRBD_LEG_NET &&
	       (peer == DRBD_NO_NODE || leg & DRBD_LEG_QUEUED || !(leg & DRBD_LEG_DONE));
}

static void look_at(struct drbd_resource *res, unsigned int bucket, struct drbd_device *dev,
		    int peer, struct oldest *oldest)
{
	struct drbd_req *req;
	unsigned int i;

	spin_lock_irq(&res->st.lock);
	for (i = 0; i < BUCKETS; i++) {
		hlist_for_each_entry(req, &res->requests[bucket + i], hash) {
			if (concerns(req, dev, peer))
				note(oldest, req);
		}
	}
	spin_unlock_irq(&res->st.lock);
}

static void show_nodes(struct seq_file *m, const char *what, u64 nodes)
{
	unsigned long mask[BITS_TO_LONGS(DRBD_NODES)] = { nodes };

	if (nodes)
		seq_printf(m, " %s:%*pbl", what, DRBD_NODES, mask);
}

static void show_wait(struct seq_file *m, const struct drbd_request *r)
{
	struct drbd_request_wait wait;

	drbd_request_wait(r, &wait);
	seq_printf(m, "%s%s%s%s%s", wait.begin ? " turn" : "", wait.disk ? " disk" : "",
		   wait.resume ? " resume-io" : "", wait.generation ? " generation" : "",
		   wait.older ? " older" : "");
	show_nodes(m, "send", wait.send);
	show_nodes(m, "answer", wait.answer);
	show_nodes(m, "stable", wait.stable);
}

static const char *op_name(blk_opf_t op)
{
	return blk_op_str(op & REQ_OP_MASK);
}

/*
 * Print the oldest application requests. Filter by @dev unless it is NULL, and
 * to those that @peer has not confirmed unless that is DRBD_NO_NODE.
 */
int drbd_show_requests(struct seq_file *m, struct drbd_resource *res, struct drbd_device *dev,
		       int peer)
{
	struct oldest *oldest = kzalloc_obj(*oldest, GFP_NOIO);
	unsigned int i;

	if (!oldest)
		return -ENOMEM;
	for (i = 0; i < HASH_SIZE(res->requests); i += BUCKETS) {
		look_at(res, i, dev, peer, oldest);
		cond_resched();
	}
	seq_puts(m, "requests\nid\tage_ms\tvolume\top\tsector\tsectors\twaits for\n");
	for (i = 0; i < oldest->n; i++) {
		const struct seen *req = &oldest->req[i];

		seq_printf(m, "%llu\t%llu\t%d\t%s\t%llu\t%llu\t", req->id, age_ms(req->begun),
			   req->volume, op_name(req->op), req->sector, req->sectors);
		show_wait(m, &req->r);
		seq_putc(m, '\n');
	}
	seq_putc(m, '\n');
	kfree(oldest);
	return 0;
}

struct seen_write {
	enum drbd_peer_request_stage stage;
	u64 id;
	u64 begun;
	int volume;
	u64 sector;
	u32 bytes;
};

static const char *const stages[] = {
	[DRBD_PEER_REQ_WAIT_CONFLICT] = "turn",
	[DRBD_PEER_REQ_WAIT_AL] = "activity-log",
	[DRBD_PEER_REQ_SUBMITTED] = "disk",
	[DRBD_PEER_REQ_WAIT_RETRY] = "retry",
	[DRBD_PEER_REQ_DONE] = "ack",
	[DRBD_PEER_REQ_WAIT_PEER_ACK] = "peer-ack",
	[DRBD_PEER_REQ_GONE] = "",
};

/* Skip the many writes that only wait for a peer ack. */
static unsigned int find_writes(struct drbd_connection *conn, struct seen_write *seen)
{
	unsigned int n = 0, looked = 0;
	struct drbd_peer_req *req;

	spin_lock_irq(&conn->res->st.lock);
	list_for_each_entry(req, &conn->in.order, order) {
		if (n == OLDEST || looked++ == ENTRIES)
			break;
		if (req->r.stage == DRBD_PEER_REQ_WAIT_PEER_ACK)
			continue;
		seen[n++] = (struct seen_write) {
			.stage = req->r.stage, .id = req->iv.id, .begun = req->begun,
			.volume = req->pd->dev->volume, .sector = req->sector,
			.bytes = req->bytes,
		};
	}
	spin_unlock_irq(&conn->res->st.lock);
	return n;
}

/* Print the peer's oldest writes in progress. */
int drbd_show_peer_writes(struct seq_file *m, struct drbd_connection *conn)
{
	struct seen_write *seen = kzalloc_objs(*seen, OLDEST, GFP_NOIO);
	unsigned int i, n;

	if (!seen)
		return -ENOMEM;
	n = find_writes(conn, seen);
	seq_puts(m, "writes of the peer\nid\tage_ms\tvolume\tsector\tsectors\twaits for\n");
	for (i = 0; i < n; i++)
		seq_printf(m, "%llu\t%llu\t%d\t%llu\t%u\t %s\n", seen[i].id,
			   age_ms(seen[i].begun), seen[i].volume, seen[i].sector,
			   seen[i].bytes >> SECTOR_SHIFT, stages[seen[i].stage]);
	seq_putc(m, '\n');
	kfree(seen);
	return 0;
}
