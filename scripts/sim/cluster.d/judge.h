/* SPDX-License-Identifier: GPL-2.0-only */
/* What the files of the judge share */
#ifndef JUDGE_H
#define JUDGE_H

#include "world.h"

#define PROTOCOL	(world.net_conf.wire_protocol)

/* judge.c */
extern bool new_generation_lost;
extern u32 unsent_uuid;

bool covers(const struct io *io, int vol, u64 sector);
bool good(const struct node *n, int vol);
u32 good_disks_of(const struct node *n, int vol);
u64 current_uuid_of(const struct node *n, int vol);

/* equal.c */
bool repair_goes_on(struct repair *r);
s64 first_difference(const struct node *a, const struct node *b, int vol);

/* remedy.c */
void track_last_good(struct node *n, int vol);

#endif
