// SPDX-License-Identifier: GPL-2.0-only
/*
 * Peer authentication (cram-hmac-alg)
 *
 * Each side sends a random challenge, and answers the other's with an HMAC
 * keyed with the shared secret. Except with 8.4 peers, the HMAC also covers the
 * responder's node id, which prevents reflection attacks.
 */

#include <crypto/utils.h>
#include <linux/random.h>

#include "../core/wire_table.h"

#include "auth.h"
#include "packets.h"

/* Returns 1 if authentication is configured, 0 if not, or a negative errno. */
int drbd_auth_begin(struct drbd_auth *auth, struct drbd_connection *conn)
{
	char name[CRYPTO_MAX_ALG_NAME], secret[DRBD_SECRET_SIZE];
	bool wanted;
	int err;

	mutex_lock(&conn->res->conf);
	wanted = conn->conf.cram_hmac_alg[0];
	snprintf(name, sizeof(name), "hmac(%s)", conn->conf.cram_hmac_alg);
	strscpy(secret, conn->conf.shared_secret);
	mutex_unlock(&conn->res->conf);
	if (!wanted)
		return 0;
	auth->tfm = crypto_alloc_shash(name, 0, 0);
	if (IS_ERR(auth->tfm)) {
		drbd_err(conn, "cannot use %s: %pe\n", name, auth->tfm);
		return -ECONNREFUSED;
	}
	err = crypto_shash_setkey(auth->tfm, secret, strlen(secret));
	memzero_explicit(secret, sizeof(secret));
	auth->size = crypto_shash_digestsize(auth->tfm);
	if (!err && auth->size <= DRBD_WIRE_MAX_DIGEST)
		return 1;
	crypto_free_shash(auth->tfm);
	return err ?: -ECONNREFUSED;
}

void drbd_auth_end(struct drbd_auth *auth)
{
	crypto_free_shash(auth->tfm);
}

int drbd_auth_send_challenge(struct drbd_auth *auth, struct drbd_connection *conn)
{
	const union drbd_wire_body none = {};

	get_random_bytes(auth->challenge, sizeof(auth->challenge));
	return drbd_send_packet(conn, DRBD_P_AUTH_CHALLENGE, DRBD_NO_VOLUME, &none,
				auth->challenge, sizeof(auth->challenge));
}

static int proof(struct drbd_auth *auth, struct drbd_connection *conn,
		 const u8 *challenge, unsigned int len, int node_id, u8 *out)
{
	SHASH_DESC_ON_STACK(desc, auth->tfm);
	__be32 id = cpu_to_be32(node_id);
	unsigned int id_len = drbd_conn_is_84(conn) ? 0 : sizeof(id);
	int err;

	desc->tfm = auth->tfm;
	err = crypto_shash_init(desc) ?: crypto_shash_update(desc, challenge, len) ?:
	      crypto_shash_update(desc, (u8 *)&id, id_len) ?: crypto_shash_final(desc, out);
	shash_desc_zero(desc);
	return err;
}

int drbd_auth_respond(struct drbd_auth *auth, struct drbd_connection *conn,
		      const u8 *challenge, unsigned int len)
{
	const union drbd_wire_body none = {};
	u8 response[DRBD_WIRE_MAX_DIGEST];
	int err;

	/* Refuse to answer our own challenge. */
	if (len == sizeof(auth->challenge) && !crypto_memneq(challenge, auth->challenge, len))
		return -EPROTO;
	err = proof(auth, conn, challenge, len, conn->res->node_id, response);
	if (err)
		return err;
	return drbd_send_packet(conn, DRBD_P_AUTH_RESPONSE, DRBD_NO_VOLUME, &none, response,
				auth->size);
}

bool drbd_auth_check(struct drbd_auth *auth, struct drbd_connection *conn,
		     const u8 *response, unsigned int len)
{
	u8 expected[DRBD_WIRE_MAX_DIGEST];

	return len == auth->size &&
	       !proof(auth, conn, auth->challenge, sizeof(auth->challenge),
		      conn->node_id, expected) &&
	       !crypto_memneq(response, expected, len);
}
