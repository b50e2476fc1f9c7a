/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules that override the result of the UUID comparison
 */
#ifndef DRBD_CORE_UUID_OVERRIDE_H
#define DRBD_CORE_UUID_OVERRIDE_H

#include "uuid_compare.h"

/**
 * struct drbd_lost_primary - the lost Primary that two nodes reported to each
 * other
 * @sent: this node reported one
 * @sent_node: its node id
 * @received: the peer reported one
 * @received_node: its node id
 * @offset_known: this node has seen writes of @received_node
 * @offset: last local dagtag of @received_node minus the peer's
 */
struct drbd_lost_primary {
	bool sent;
	int sent_node;
	bool received;
	int received_node;
	bool offset_known;
	s64 offset;
};

void drbd_uuid_missed_without_bits(const struct drbd_compare *c, enum drbd_node_role role,
				   struct drbd_decision *d);
enum drbd_disk drbd_uuid_negotiated_disk(enum drbd_disk disk, u64 flags);
void drbd_uuid_disk_override(const struct drbd_compare *c, enum drbd_disk own,
			     enum drbd_disk peer, struct drbd_decision *d);
void drbd_uuid_reconcile(const struct drbd_compare *c, enum drbd_disk own, enum drbd_disk peer,
			 const struct drbd_lost_primary *lost, struct drbd_decision *d);

#endif
