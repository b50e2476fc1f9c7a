/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Authentication and digests
 */
#ifndef DRBD_CRYPTO_H
#define DRBD_CRYPTO_H

#include <crypto/hash.h>
#include <linux/rwsem.h>

#include "../proto/packets.h"
#include "../state/option_rules.h"

struct bio;
struct drbd_cmd;
struct drbd_connection;
struct drbd_packet;

int drbd_authenticate(struct drbd_connection *conn);

int drbd_integrity_begin(struct drbd_connection *conn);
int drbd_integrity_set_rx_alg(struct drbd_connection *conn, const char *name);
void drbd_integrity_end(struct drbd_connection *conn);
int drbd_integrity_recv_digest(struct drbd_connection *conn, u8 *digest);
int drbd_integrity_check(struct drbd_connection *conn,
			 const struct drbd_packet *p, struct bio *bio,
			 u64 sector, const u8 *digest);
struct bio *drbd_integrity_receive(struct drbd_connection *conn,
				   const struct drbd_packet *p, u64 sector);
int drbd_integrity_digest_tx(struct drbd_connection *conn, struct bio *bio,
			     u8 *digest);
void drbd_integrity_recheck_tx(struct drbd_connection *conn, struct bio *bio,
			       const u8 *digest);
u32 drbd_integrity_bytes(struct drbd_connection *conn,
			 const struct drbd_packet *p);

int drbd_crypto_check_conf(struct drbd_cmd *cmd,
			   const struct drbd_net_conf *conf);
int drbd_crypto_alloc(struct drbd_connection *conn);
void drbd_crypto_free(struct drbd_connection *conn);
int drbd_verify_digest(struct drbd_connection *conn, struct bio *bio,
		       u8 *digest);
int drbd_csums_digest(struct drbd_connection *conn, struct bio *bio,
		      u8 *digest);

#endif
