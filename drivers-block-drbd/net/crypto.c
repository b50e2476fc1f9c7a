// SPDX-License-Identifier: GPL-2.0-only
/*
 * Peer authentication and digest algorithms
 *
 * With cram-hmac-alg, each side sends a random challenge, and answers the
 * other's with an HMAC keyed with the shared secret. Except with 8.4 peers, the
 * HMAC also covers the responder's node id, which prevents reflection attacks.
 */

#include <crypto/hash.h>
#include <crypto/utils.h>
#include <linux/bio.h>
#include <linux/highmem.h>
#include <linux/random.h>

#include "../meta/meta.h"
#include "../state/log.h"
#include "net.h"

static_assert(HASH_MAX_DIGESTSIZE <= DRBD_WIRE_MAX_DIGEST);

/* Reconnect after a lack of memory; any other error ends in StandAlone. */
static int drbd_alg_error(struct drbd_connection *conn, const char *name,
			  struct crypto_shash *tfm)
{
	drbd_err(conn, "cannot use %s: %pe\n", name, tfm);
	return PTR_ERR(tfm) == -ENOMEM ? -EAGAIN : -ECONNREFUSED;
}

/* Returns NULL for an empty name. Logs errors and returns an ERR_PTR(). */
static struct crypto_shash *drbd_alg_alloc(struct drbd_connection *conn,
					   const char *name)
{
	struct crypto_shash *tfm;

	if (!name[0])
		return NULL;
	tfm = crypto_alloc_shash(name, 0, 0);
	/* The name may come from the peer. */
	if (!IS_ERR(tfm) && crypto_shash_get_flags(tfm) & CRYPTO_TFM_NEED_KEY) {
		crypto_free_shash(tfm);
		tfm = ERR_PTR(-ENOKEY);
	}
	return IS_ERR(tfm) ? ERR_PTR(drbd_alg_error(conn, name, tfm)) : tfm;
}

static int drbd_auth_compute_response(struct drbd_connection *conn,
				      struct crypto_shash *tfm,
				      const u8 *challenge, int node_id, u8 *out)
{
	SHASH_DESC_ON_STACK(desc, tfm);
	__be32 id = cpu_to_be32(node_id);
	unsigned int id_len = drbd_conn_is_84(conn) ? 0 : sizeof(id);
	int err;

	desc->tfm = tfm;
	err = crypto_shash_init(desc) ?:
	      crypto_shash_update(desc, challenge, DRBD_WIRE_CHALLENGE_SIZE) ?:
	      crypto_shash_update(desc, (u8 *)&id, id_len) ?:
	      crypto_shash_final(desc, out);
	shash_desc_zero(desc);
	return err;
}

/* drbd_wire_check_header() enforces the sizes of challenge and response. */
static int drbd_auth_exchange(struct drbd_connection *conn,
			      struct crypto_shash *tfm)
{
	unsigned int size = crypto_shash_digestsize(tfm);
	u8 challenge[DRBD_WIRE_CHALLENGE_SIZE];
	u8 response[DRBD_WIRE_MAX_DIGEST];
	struct drbd_packet p;
	int err;

	if (size > sizeof(response))
		return -ECONNREFUSED;
	conn->link.auth_digest = size;
	get_random_bytes(challenge, sizeof(challenge));
	err = drbd_send_packet(conn, DRBD_P_AUTH_CHALLENGE, DRBD_NO_VOLUME,
			       NULL, challenge, sizeof(challenge)) ?:
	      drbd_receive_expected(conn, DRBD_P_AUTH_CHALLENGE, &p);
	if (err)
		return err;
	/* Refuse to answer our own challenge. */
	if (!crypto_memneq(p.tail, challenge, sizeof(challenge)))
		goto refuse;
	err = drbd_auth_compute_response(conn, tfm, p.tail, conn->res->node_id,
					 response) ?:
	      drbd_send_packet(conn, DRBD_P_AUTH_RESPONSE, DRBD_NO_VOLUME, NULL,
			       response, size) ?:
	      drbd_receive_expected(conn, DRBD_P_AUTH_RESPONSE, &p) ?:
	      drbd_auth_compute_response(conn, tfm, challenge, conn->node_id,
					 response);
	if (err || !crypto_memneq(p.tail, response, size))
		return err;
refuse:
	drbd_err(conn, "Authentication of peer failed\n");
	return -EPROTO;
}

/* Authenticate the peer, if that is configured. Runs in the receiver. */
int drbd_authenticate(struct drbd_connection *conn)
{
	char name[CRYPTO_MAX_ALG_NAME];
	struct crypto_shash *tfm;
	bool wanted;
	int err;

	mutex_lock(&conn->res->conf);
	wanted = conn->conf.cram_hmac_alg[0];
	snprintf(name, sizeof(name), "hmac(%s)", conn->conf.cram_hmac_alg);
	mutex_unlock(&conn->res->conf);
	if (!wanted)
		return 0;
	tfm = crypto_alloc_shash(name, 0, 0);
	if (IS_ERR(tfm))
		return drbd_alg_error(conn, name, tfm);
	mutex_lock(&conn->res->conf);
	err = crypto_shash_setkey(tfm, conn->conf.shared_secret,
				  strlen(conn->conf.shared_secret));
	mutex_unlock(&conn->res->conf);
	err = err ?: drbd_auth_exchange(conn, tfm);
	if (err == -ENOMEM || err == -EINVAL || err == -ECONNREFUSED)
		drbd_err(conn, "cannot use %s: %d\n", name, err);
	crypto_free_shash(tfm);
	return err;
}

/*
 * Payload digests (data-integrity-alg)
 *
 * A digest in front of the payload detects data that was corrupted in transit
 * or modified while being sent. P_TRIM and P_ZEROES never have one.
 */

/* Set up both directions, before any data is sent. */
int drbd_integrity_begin(struct drbd_connection *conn)
{
	const char *name = conn->conf.integrity_alg;
	struct crypto_shash *tfm;

	lockdep_assert_held(&conn->res->conf);

	tfm = drbd_alg_alloc(conn, name);
	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	conn->out.integrity = tfm;
	return drbd_integrity_set_rx_alg(conn, name);
}

/* Switch the algorithm for received data; an empty @name means none. */
int drbd_integrity_set_rx_alg(struct drbd_connection *conn, const char *name)
{
	struct crypto_shash *tfm = drbd_alg_alloc(conn, name);

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	swap(conn->integrity, tfm);
	crypto_free_shash(tfm);
	conn->link.data_digest =
		conn->integrity ? crypto_shash_digestsize(conn->integrity) : 0;
	return 0;
}

void drbd_integrity_end(struct drbd_connection *conn)
{
	crypto_free_shash(conn->integrity);
	conn->integrity = NULL;
	crypto_free_shash(conn->out.integrity);
	conn->out.integrity = NULL;
}

/* @tfm must be unkeyed, and the iterator of @bio not yet advanced. */
static int drbd_digest_bio(struct crypto_shash *tfm, struct bio *bio,
			   u8 *digest)
{
	SHASH_DESC_ON_STACK(desc, tfm);
	struct bvec_iter iter;
	struct bio_vec bv;
	int err;

	desc->tfm = tfm;
	err = crypto_shash_init(desc);
	bio_for_each_segment(bv, bio, iter) {
		void *data = bvec_kmap_local(&bv);

		err = err ?: crypto_shash_update(desc, data, bv.bv_len);
		kunmap_local(data);
	}
	err = err ?: crypto_shash_final(desc, digest);
	shash_desc_zero(desc);
	return err;
}

/* Payload size of a packet, excluding the digest. */
u32 drbd_integrity_bytes(struct drbd_connection *conn,
			 const struct drbd_packet *p)
{
	return p->data - conn->link.data_digest;
}

/* Check the received payload against @digest. @sector is for the log. */
static int drbd_integrity_check(struct drbd_connection *conn,
				const struct drbd_packet *p, struct bio *bio,
				u64 sector, const u8 *digest)
{
	u32 size = conn->link.data_digest;
	u8 ours[DRBD_WIRE_MAX_DIGEST];
	int err;

	if (!size)
		return 0;
	err = drbd_digest_bio(conn->integrity, bio, ours);
	if (!err && !memcmp(digest, ours, size))
		return 0;
	drbd_err(conn, "Digest integrity check FAILED: %llus +%u in %s\n",
		 sector, drbd_integrity_bytes(conn, p), p->kind->name);
	return err ?: -EPROTO;
}

static void drbd_integrity_inject_fault(struct drbd_connection *conn,
					int volume, struct bio *bio)
{
	struct drbd_peer_device *pd = xa_load(&conn->peer_devices, volume);

	if (pd)
		drbd_fault_corrupt_rx(pd->dev->minor, bio);
}

/*
 * Receive and check a payload. Returns a bio as drbd_payload_receive() does, or
 * an ERR_PTR().
 */
struct bio *drbd_integrity_receive(struct drbd_connection *conn,
				   const struct drbd_packet *p, u64 sector)
{
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	struct bio *bio;
	int rv;

	rv = drbd_recv_all(conn, digest, conn->link.data_digest);
	if (rv)
		return ERR_PTR(rv);
	bio = drbd_payload_receive(conn, p->kind->number,
				   drbd_integrity_bytes(conn, p));
	if (IS_ERR(bio))
		return bio;
	if (IS_ENABLED(CONFIG_DRBD_FAULT_INJECTION))
		drbd_integrity_inject_fault(conn, p->head.vnr, bio);
	rv = drbd_integrity_check(conn, p, bio, sector, digest);
	if (!rv)
		return bio;
	drbd_payload_free(bio);
	return ERR_PTR(rv);
}

/* Digest an outgoing payload. An error tears down the connection. */
int drbd_integrity_digest_tx(struct drbd_connection *conn, struct bio *bio,
			     u8 *digest)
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
void drbd_integrity_recheck_tx(struct drbd_connection *conn, struct bio *bio,
			       const u8 *digest)
{
	u8 now[DRBD_WIRE_MAX_DIGEST];

	if (drbd_digest_bio(conn->out.integrity, bio, now) ||
	    !memcmp(now, digest, crypto_shash_digestsize(conn->out.integrity)))
		return;
	drbd_warn_ratelimited(conn,
			      "Digest mismatch, buffer modified by upper layers during write: %llus +%u\n",
			      (u64)bio->bi_iter.bi_sector,
			      bio->bi_iter.bi_size);
}

/* Checking the options, and setting up verify-alg and csums-alg */

static int drbd_alg_check(struct drbd_cmd *cmd, const char *name,
			  const char *what, bool keyed, int err)
{
	char full[CRYPTO_MAX_ALG_NAME];
	struct crypto_shash *tfm;
	int rv = DRBD_NO_ERROR;

	if (!name[0])
		return rv;
	snprintf(full, sizeof(full), keyed ? "hmac(%s)" : "%s", name);
	tfm = crypto_alloc_shash(full, 0, 0);
	if (IS_ERR(tfm)) {
		drbd_cmd_text(cmd, "failed to allocate %s for %s", name, what);
		return err;
	}
	if (!keyed && crypto_shash_get_flags(tfm) & CRYPTO_TFM_NEED_KEY) {
		drbd_cmd_text(cmd,
			      "may not use %s for %s. It requires an unkeyed algorithm",
			      name, what);
		rv = err;
	}
	crypto_free_shash(tfm);
	return rv;
}

/* The first option that is set but not supported by the tcp transport. */
static const char *
drbd_net_conf_unsupported_option(const struct drbd_net_conf *conf)
{
	if (conf->tls_keyring && !IS_ENABLED(CONFIG_DRBD_TLS))
		return "tls-keyring";
	if (conf->tls_privkey && !IS_ENABLED(CONFIG_DRBD_TLS))
		return "tls-privkey";
	if (conf->tls_certificate && !IS_ENABLED(CONFIG_DRBD_TLS))
		return "tls-certificate";
	if (conf->load_balance_paths)
		return "load-balance-paths";
	if (conf->rdma_ctrl_rcvbuf_size)
		return "rdma-ctrl-rcvbuf-size";
	if (conf->rdma_ctrl_sndbuf_size)
		return "rdma-ctrl-sndbuf-size";
	return NULL;
}

/*
 * Check that the algorithms and features in @conf are available. Returns an
 * &enum drbd_ret and adds an error text to @cmd.
 */
int drbd_crypto_check_conf(struct drbd_cmd *cmd,
			   const struct drbd_net_conf *conf)
{
	const char *option = drbd_net_conf_unsupported_option(conf);
	int rv;

	if (conf->tls && !IS_ENABLED(CONFIG_DRBD_TLS)) {
		drbd_cmd_text(cmd,
			      "tls: not supported by this kernel, see CONFIG_DRBD_TLS");
		return DRBD_ERR_INVALID_REQUEST;
	}
	if (option) {
		drbd_cmd_text(cmd, "%s: not supported by the transport",
			      option);
		return DRBD_ERR_INVALID_REQUEST;
	}
	rv = drbd_alg_check(cmd, conf->csums_alg, "csums", false,
			    DRBD_ERR_CSUMS_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_alg_check(cmd, conf->verify_alg, "verify", false,
				    DRBD_ERR_VERIFY_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_alg_check(cmd, conf->integrity_alg, "integrity",
				    false, DRBD_ERR_INTEGRITY_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_alg_check(cmd, conf->cram_hmac_alg, "hmac", true,
				    DRBD_ERR_AUTH_ALG);
	return rv;
}

static int drbd_alg_replace(struct drbd_connection *conn,
			    struct crypto_shash **at, const char *name,
			    u8 *size)
{
	struct crypto_shash *tfm = drbd_alg_alloc(conn, name);

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	down_write(&conn->algs.lock);
	swap(*at, tfm);
	*size = *at ? crypto_shash_digestsize(*at) : 0;
	up_write(&conn->algs.lock);
	crypto_free_shash(tfm);
	return 0;
}

/* Allocate the configured algorithms. The caller holds &drbd_resource.conf. */
int drbd_crypto_alloc(struct drbd_connection *conn)
{
	return drbd_alg_replace(conn, &conn->algs.verify, conn->conf.verify_alg,
				&conn->link.verify_digest) ?:
	       drbd_alg_replace(conn, &conn->algs.csums, conn->conf.csums_alg,
				&conn->link.csums_digest);
}

void drbd_crypto_free(struct drbd_connection *conn)
{
	crypto_free_shash(conn->algs.verify);
	crypto_free_shash(conn->algs.csums);
}

static int drbd_alg_digest_bio(struct drbd_connection *conn,
			       struct crypto_shash **at, struct bio *bio,
			       u8 *digest)
{
	guard(rwsem_read)(&conn->algs.lock);
	if (!*at)
		return -ENOENT;
	return drbd_digest_bio(*at, bio, digest) ?:
	       (int)crypto_shash_digestsize(*at);
}

/* Like drbd_csums_digest(), with verify-alg. */
int drbd_verify_digest(struct drbd_connection *conn, struct bio *bio,
		       u8 *digest)
{
	return drbd_alg_digest_bio(conn, &conn->algs.verify, bio, digest);
}

/*
 * Digest @bio with csums-alg; its iterator must not be advanced. Returns the
 * digest size (at most DRBD_WIRE_MAX_DIGEST) or a negative errno. May sleep.
 */
int drbd_csums_digest(struct drbd_connection *conn, struct bio *bio, u8 *digest)
{
	return drbd_alg_digest_bio(conn, &conn->algs.csums, bio, digest);
}
