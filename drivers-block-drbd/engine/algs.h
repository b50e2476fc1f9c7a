/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Block digests: verify-alg and csums-alg
 */
#ifndef DRBD_ENGINE_ALGS_H
#define DRBD_ENGINE_ALGS_H

#include <linux/rwsem.h>

#include "../core/options.h"

struct bio;
struct crypto_shash;
struct drbd_cmd;
struct drbd_connection;

/**
 * struct drbd_algs - block digest algorithms of a connection
 * @lock: held for reading to use them, for writing to replace them
 * @verify: verify-alg, or NULL
 * @csums: csums-alg, or NULL
 * @theirs: the peer's verify-alg; protected by &drbd_resource.conf
 */
struct drbd_algs {
	struct rw_semaphore lock;
	struct crypto_shash *verify;
	struct crypto_shash *csums;
	char theirs[DRBD_ALG_SIZE];
};

int drbd_algs_check(struct drbd_cmd *cmd, const struct drbd_net_conf *conf);
int drbd_algs_set(struct drbd_connection *conn);
void drbd_algs_free(struct drbd_connection *conn);
int drbd_verify_digest(struct drbd_connection *conn, struct bio *bio, u8 *digest);
int drbd_csums_digest(struct drbd_connection *conn, struct bio *bio, u8 *digest);

#endif
