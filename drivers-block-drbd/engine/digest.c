// SPDX-License-Identifier: GPL-2.0-only
/*
 * Payload digests (data-integrity-alg)
 *
 * A digest in front of the payload detects data that was corrupted in transit
 * or modified while being sent. P_TRIM and P_ZEROES never have one.
 */

#include <linux/bio.h>
#include <linux/highmem.h>

#include "connection.h"
#include "digest.h"
#include "faults.h"
#include "payload.h"
#include "receiver.h"

/* Returns NULL for an empty name. Logs errors and returns an ERR_PTR(). */
static struct crypto_shash *get_alg(struct drbd_connection *conn, const char *name)
{
	struct crypto_shash *tfm;

	if (!name[0])
		return NULL;
	tfm = crypto_alloc_shash(name, 0, 0);
	if (IS_ERR(tfm)) {
		drbd_err(conn, "cannot use %s: %pe\n", name, tfm);
		return ERR_PTR(-ECONNREFUSED);
	}
	if (crypto_shash_digestsize(tfm) > DRBD_WIRE_MAX_DIGEST) {
		drbd_err(conn, "digests of %s are too large\n", name);
		crypto_free_shash(tfm);
		return ERR_PTR(-ECONNREFUSED);
	}
	return tfm;
}

/* Set up both directions. Called by the receiver before any data is sent. */
int drbd_integrity_begin(struct drbd_connection *conn)
{
	char name[DRBD_ALG_SIZE];
	struct crypto_shash *tfm;

	mutex_lock(&conn->res->conf);
	strscpy(name, conn->conf.integrity_alg);
	mutex_unlock(&conn->res->conf);
	tfm = get_alg(conn, name);
	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	conn->out.integrity = tfm;
	return drbd_integrity_expect(conn, name);
}

/* Switch the algorithm for received data; an empty @name means none. */
int drbd_integrity_expect(struct drbd_connection *conn, const char *name)
{
	struct crypto_shash *tfm = get_alg(conn, name);

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	swap(conn->integrity, tfm);
	crypto_free_shash(tfm);
	conn->link.data_digest = conn->integrity ? crypto_shash_digestsize(conn->integrity) : 0;
	return 0;
}

void drbd_integrity_end(struct drbd_connection *conn)
{
	crypto_free_shash(conn->integrity);
	conn->integrity = NULL;
	crypto_free_shash(conn->out.integrity);
	conn->out.integrity = NULL;
}

static int update(struct shash_desc *desc, struct bio_vec *bv)
{
	void *data = bvec_kmap_local(bv);
	int err = crypto_shash_update(desc, data, bv->bv_len);

	kunmap_local(data);
	return err;
}

/* @tfm must be unkeyed, and the iterator of @bio not yet advanced. */
int drbd_digest_bio(struct crypto_shash *tfm, struct bio *bio, u8 *digest)
{
	SHASH_DESC_ON_STACK(desc, tfm);
	struct bvec_iter iter;
	struct bio_vec bv;
	int err;

	desc->tfm = tfm;
	err = crypto_shash_init(desc);
	bio_for_each_segment(bv, bio, iter)
		err = err ?: update(desc, &bv);
	err = err ?: crypto_shash_final(desc, digest);
	shash_desc_zero(desc);
	return err;
}

/* Payload size of a packet, excluding the digest. */
u32 drbd_integrity_bytes(struct drbd_connection *conn, const struct drbd_packet *p)
{
	return p->data - conn->link.data_digest;
}

/* Receive the digest, if any; @digest has DRBD_WIRE_MAX_DIGEST bytes. */
int drbd_integrity_head(struct drbd_connection *conn, u8 *digest)
{
	u32 size = conn->link.data_digest;
	int rv;

	if (!size)
		return 0;
	rv = drbd_transport_recv_buf(conn->transport, digest, size, true);
	if (rv == size)
		return 0;
	return rv < 0 ? rv : -ECONNRESET;
}

/* Check the received payload against @digest. @sector is for the log. */
int drbd_integrity_check(struct drbd_connection *conn, const struct drbd_packet *p,
			 struct bio *bio, u64 sector, const u8 *digest)
{
	u32 size = conn->link.data_digest;
	u8 ours[DRBD_WIRE_MAX_DIGEST];
	int err;

	if (!size)
		return 0;
	err = drbd_digest_bio(conn->integrity, bio, ours);
	if (!err && !memcmp(digest, ours, size))
		return 0;
	drbd_err(conn, "Digest integrity check FAILED: %llus +%u in %s\n", sector,
		 drbd_integrity_bytes(conn, p), p->kind->name);
	return err ?: -EPROTO;
}

static void simulate_fault(struct drbd_connection *conn, int volume, struct bio *bio)
{
	struct drbd_peer_device *pd = xa_load(&conn->peer_devices, volume);

	if (pd)
		drbd_fault_receive(pd->dev->minor, bio);
}

/*
 * Receive and check a payload. Returns a bio as drbd_payload_receive() does, or
 * an ERR_PTR().
 */
struct bio *drbd_integrity_receive(struct drbd_connection *conn, const struct drbd_packet *p,
				   u64 sector)
{
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	struct bio *bio;
	int rv;

	rv = drbd_integrity_head(conn, digest);
	if (rv)
		return ERR_PTR(rv);
	bio = drbd_payload_receive(conn, drbd_integrity_bytes(conn, p));
	if (IS_ERR(bio))
		return bio;
	if (IS_ENABLED(CONFIG_DRBD_FAULT_INJECTION))
		simulate_fault(conn, p->head.vnr, bio);
	rv = drbd_integrity_check(conn, p, bio, sector, digest);
	if (!rv)
		return bio;
	drbd_payload_free(bio);
	return ERR_PTR(rv);
}

/* Receive and discard the digest and payload, if any. */
int drbd_integrity_drain(struct drbd_connection *conn, const struct drbd_packet *p)
{
	u8 digest[DRBD_WIRE_MAX_DIGEST];

	if (!p->data)
		return 0;
	return drbd_integrity_head(conn, digest) ?:
	       drbd_payload_drain(conn, drbd_integrity_bytes(conn, p));
}

/* Digest an outgoing payload. An error tears down the connection. */
int drbd_integrity_sending(struct drbd_connection *conn, struct bio *bio, u8 *digest)
{
	int err = drbd_digest_bio(conn->out.integrity, bio, digest);

	if (err) {
		drbd_err(conn, "cannot compute a digest: %d\n", err);
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
	return err;
}

/*
 * Warn if the payload changed while it was sent. The peer sees the mismatch
 * too, but cannot tell that the network is not to blame.
 */
void drbd_integrity_sent(struct drbd_connection *conn, struct bio *bio, const u8 *digest)
{
	u8 now[DRBD_WIRE_MAX_DIGEST];

	if (drbd_digest_bio(conn->out.integrity, bio, now) ||
	    !memcmp(now, digest, crypto_shash_digestsize(conn->out.integrity)))
		return;
	drbd_warn_ratelimited(conn,
			      "Digest mismatch, buffer modified by upper layers during write: %llus +%u\n",
			      (u64)bio->bi_iter.bi_sector, bio->bi_iter.bi_size);
}
