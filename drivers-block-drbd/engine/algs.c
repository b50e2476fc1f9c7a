// SPDX-License-Identifier: GPL-2.0-only
/*
 * Block digests: verify-alg and csums-alg
 *
 * Both nodes must use the same algorithm. Its name is sent in the handshake and
 * whenever it changes. It cannot change while in use.
 */

#include <crypto/hash.h>
#include <linux/bio.h>

#include "algs.h"
#include "commands.h"
#include "connection.h"
#include "digest.h"

static struct crypto_shash *alloc(const char *name)
{
	struct crypto_shash *tfm = *name ? crypto_alloc_shash(name, 0, 0) : NULL;

	if (!IS_ERR_OR_NULL(tfm) && crypto_shash_digestsize(tfm) > DRBD_WIRE_MAX_DIGEST) {
		crypto_free_shash(tfm);
		return ERR_PTR(-EMSGSIZE);
	}
	return tfm;
}

static int check(struct drbd_cmd *cmd, const char *name, const char *what, bool keyed, int err)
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
		drbd_cmd_text(cmd, "may not use %s for %s. It requires an unkeyed algorithm", name,
			      what);
		rv = err;
	} else if (crypto_shash_digestsize(tfm) > DRBD_WIRE_MAX_DIGEST) {
		drbd_cmd_text(cmd,
			      "we currently support only digest sizes <= %u bits, but digest size of %s is %u bits",
			      8 * DRBD_WIRE_MAX_DIGEST, name, 8 * crypto_shash_digestsize(tfm));
		rv = err;
	}
	crypto_free_shash(tfm);
	return rv;
}

/* The first option that is set but not supported by the tcp transport. */
static const char *unsupported(const struct drbd_net_conf *conf)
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
int drbd_algs_check(struct drbd_cmd *cmd, const struct drbd_net_conf *conf)
{
	const char *option = unsupported(conf);
	int rv;

	if (conf->tls && !IS_ENABLED(CONFIG_DRBD_TLS)) {
		drbd_cmd_text(cmd, "tls: not supported by this kernel, see CONFIG_DRBD_TLS");
		return DRBD_ERR_INVALID_REQUEST;
	}
	if (option) {
		drbd_cmd_text(cmd, "%s: not supported by the transport", option);
		return DRBD_ERR_INVALID_REQUEST;
	}
	rv = check(cmd, conf->csums_alg, "csums", false, DRBD_ERR_CSUMS_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = check(cmd, conf->verify_alg, "verify", false, DRBD_ERR_VERIFY_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = check(cmd, conf->integrity_alg, "integrity", false,
			   DRBD_ERR_INTEGRITY_ALG);
	if (rv == DRBD_NO_ERROR)
		rv = check(cmd, conf->cram_hmac_alg, "hmac", true, DRBD_ERR_AUTH_ALG);
	return rv;
}

static int set(struct drbd_connection *conn, struct crypto_shash **at, const char *name, u8 *size)
{
	struct crypto_shash *tfm = alloc(name);

	if (IS_ERR(tfm)) {
		drbd_err(conn, "cannot use %s: %pe\n", name, tfm);
		return PTR_ERR(tfm);
	}
	down_write(&conn->algs.lock);
	swap(*at, tfm);
	*size = *at ? crypto_shash_digestsize(*at) : 0;
	up_write(&conn->algs.lock);
	crypto_free_shash(tfm);
	return 0;
}

/* Allocate the configured algorithms. The caller holds &drbd_resource.conf. */
int drbd_algs_set(struct drbd_connection *conn)
{
	return set(conn, &conn->algs.verify, conn->conf.verify_alg, &conn->link.verify_digest) ?:
	       set(conn, &conn->algs.csums, conn->conf.csums_alg, &conn->link.csums_digest);
}

void drbd_algs_free(struct drbd_connection *conn)
{
	crypto_free_shash(conn->algs.verify);
	crypto_free_shash(conn->algs.csums);
}

static int digest_with(struct drbd_connection *conn, struct crypto_shash **at, struct bio *bio,
		       u8 *digest)
{
	int rv = -ENOENT;

	down_read(&conn->algs.lock);
	if (*at)
		rv = drbd_digest_bio(*at, bio, digest) ?: (int)crypto_shash_digestsize(*at);
	up_read(&conn->algs.lock);
	return rv;
}

/*
 * Digest @bio with verify-alg; its iterator must not be advanced. Returns the
 * digest size (at most DRBD_WIRE_MAX_DIGEST) or a negative errno. May sleep.
 */
int drbd_verify_digest(struct drbd_connection *conn, struct bio *bio, u8 *digest)
{
	return digest_with(conn, &conn->algs.verify, bio, digest);
}

/* Like drbd_verify_digest(), with csums-alg. */
int drbd_csums_digest(struct drbd_connection *conn, struct bio *bio, u8 *digest)
{
	return digest_with(conn, &conn->algs.csums, bio, digest);
}
