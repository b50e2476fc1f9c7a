// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for fencing
 */

#include <kunit/test.h>

#include "../cluster/role_rules.h"
#include "../state/vector_rules.h"

#define DONT_CARE DRBD_FENCING_DONT_CARE
#define RESOURCE DRBD_FENCING_RESOURCE_ONLY
#define STONITH DRBD_FENCING_RESOURCE_AND_STONITH

struct plan_row {
	const char *name;
	struct drbd_fence_conn c;
	bool at_teardown;
	enum drbd_fence_plan plan;
};

#define LOST DRBD_C_NETWORK_FAILURE
#define UTD DRBD_D_UP_TO_DATE

static const struct plan_row plan_rows[] = {
	{ "Primary lost a peer", { RESOURCE, LOST, 1, UTD, DRBD_D_UNKNOWN }, 1, DRBD_FENCE_RUN },
	{ "stonith", { STONITH, LOST, 1, UTD, DRBD_D_UNKNOWN }, 1, DRBD_FENCE_RUN },
	{ "Secondary", { STONITH, LOST, 0, UTD, DRBD_D_UNKNOWN }, 0, DRBD_FENCE_RUN },
	{ "dont-care", { DONT_CARE, LOST, 1, UTD, DRBD_D_UNKNOWN }, 0, DRBD_FENCE_NOT_NEEDED },
	{ "peer Outdated", { STONITH, LOST, 1, UTD, DRBD_D_OUTDATED }, 0, DRBD_FENCE_RUN },
	{ "peer was Consistent", { STONITH, LOST, 1, UTD, DRBD_D_CONSISTENT }, 1, DRBD_FENCE_RUN },
	{ "connected", { STONITH, DRBD_C_CONNECTED, 1, UTD, DRBD_D_UNKNOWN }, 1,
	  DRBD_FENCE_CONNECTED },
	{ "connecting", { STONITH, DRBD_C_CONNECTING, 1, UTD, DRBD_D_UNKNOWN }, 1,
	  DRBD_FENCE_RUN },
	{ "own disk Consistent", { STONITH, LOST, 0, DRBD_D_CONSISTENT, DRBD_D_UNKNOWN }, 0,
	  DRBD_FENCE_RUN },
	{ "own disk Outdated", { STONITH, LOST, 1, DRBD_D_OUTDATED, DRBD_D_UNKNOWN }, 1,
	  DRBD_FENCE_NO_DATA },
	{ "own disk lost", { STONITH, LOST, 1, DRBD_D_DISKLESS, DRBD_D_UNKNOWN }, 1,
	  DRBD_FENCE_NO_DATA },
	{ "diskless client", { STONITH, LOST, 1, DRBD_D_DISKLESS, DRBD_D_UNKNOWN, 1 }, 1,
	  DRBD_FENCE_RUN },
	{ "helper disabled", { STONITH, LOST, 1, UTD, DRBD_D_UNKNOWN, 0, 1 }, 1,
	  DRBD_FENCE_NOT_NEEDED },
	/* NO_DATA takes precedence, as it resumes I/O. */
	{ "helper disabled, disk lost", { STONITH, LOST, 1, DRBD_D_FAILED, DRBD_D_UNKNOWN, 0, 1 },
	  1, DRBD_FENCE_NO_DATA },
};

KUNIT_ARRAY_PARAM_DESC(plan, plan_rows, name);

static void fencing_plan_test(struct kunit *test)
{
	const struct plan_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_fence_at_teardown(&row->c), row->at_teardown);
	KUNIT_EXPECT_EQ(test, drbd_fence_plan(&row->c), row->plan);
}

/*
 * @pdsk and @disk are what a DUnknown peer disk and an UpToDate local disk
 * become with @exit_code. @shot: STONITH was used.
 */
struct exit_row {
	const char *name;
	int exit_code;
	enum drbd_disk best_disk;
	enum drbd_disk pdsk;
	enum drbd_disk disk;
	bool broken;
	bool shot;
};

#define UNKNOWN DRBD_D_UNKNOWN

static const struct exit_row exit_rows[] = {
	{ "0", 0, UTD, UNKNOWN, UTD, 1 },
	{ "1", 1, UTD, UNKNOWN, UTD, 1 },
	{ "2", 2, UTD, UNKNOWN, UTD, 1 },
	{ "3", 3, UTD, DRBD_D_INCONSISTENT, UTD },
	{ "3, Consistent", 3, DRBD_D_CONSISTENT, DRBD_D_INCONSISTENT, UTD },
	{ "4", 4, UTD, DRBD_D_OUTDATED, UTD },
	{ "4, Consistent", 4, DRBD_D_CONSISTENT, DRBD_D_OUTDATED, UTD },
	{ "5", 5, UTD, DRBD_D_OUTDATED, UTD },
	{ "5, Consistent", 5, DRBD_D_CONSISTENT, UNKNOWN, UTD },
	{ "5, Diskless", 5, DRBD_D_DISKLESS, UNKNOWN, UTD },
	{ "6", 6, UTD, UNKNOWN, DRBD_D_OUTDATED },
	{ "7", 7, UTD, DRBD_D_OUTDATED, UTD, 0, 1 },
	{ "7, Consistent", 7, DRBD_D_CONSISTENT, DRBD_D_OUTDATED, UTD, 0, 1 },
	{ "8", 8, UTD, UNKNOWN, UTD, 1 },
	{ "20", 20, UTD, UNKNOWN, UTD, 1 },
	{ "255", 255, UTD, UNKNOWN, UTD, 1 },
	{ "-1", -1, UTD, UNKNOWN, UTD, 1 },
};

KUNIT_ARRAY_PARAM_DESC(exit, exit_rows, name);

static void fencing_exit_test(struct kunit *test)
{
	const struct exit_row *row = test->param_value;
	struct drbd_fence_result r;
	int policy;

	for (policy = DONT_CARE; policy <= STONITH; policy++) {
		memset(&r, 0xff, sizeof(r));
		drbd_fence_result(row->exit_code, policy, row->best_disk, &r);
		KUNIT_EXPECT_EQ(test, min_t(int, UNKNOWN, r.pdsk), row->pdsk);
		KUNIT_EXPECT_EQ(test, min_t(int, UTD, r.disk), row->disk);
		KUNIT_EXPECT_EQ(test, r.broken, row->broken);
		KUNIT_EXPECT_EQ(test, r.against_policy, row->shot && policy != STONITH);
		KUNIT_EXPECT_GT(test, strlen(r.reason), 0);
		KUNIT_EXPECT_EQ(test, drbd_fence_succeeded(min_t(int, UNKNOWN, r.pdsk)),
				row->pdsk != UNKNOWN);
	}
}

struct nodes_row {
	const char *name;
	struct {
		enum drbd_disk disk;
		u64 peers;	/* that are UpToDate */
		u64 clean;
	} volumes[2];
	u64 nodes;		/* on a Secondary, for other helpers */
	u64 primary;		/* on a Primary, or for fence-peer */
};

static const struct nodes_row nodes_rows[] = {
	{ "alone", { { UTD, 0, 0 }, { UTD, 0, 0 } }, 0x8, 0x8 },
	{ "peers", { { UTD, 0x3, 0 }, { UTD, 0x3, 0 } }, 0xb, 0xb },
	{ "one is behind", { { UTD, 0x3, 0 }, { UTD, 0x1, 0 } }, 0x9, 0x9 },
	{ "missed nothing", { { UTD, 0x1, 0x4 }, { UTD, 0x1, 0x6 } }, 0xd, 0x9 },
	{ "no disk", { { DRBD_D_DISKLESS, 0x1, 0 }, { UTD, 0x3, 0 } }, 0xb, 0x9 },
	{ "no disks", { { DRBD_D_DISKLESS, 0x1, 0 }, { DRBD_D_DISKLESS, 0x3, 0 } }, ~0ULL, 0x9 },
	{ "no data", { { DRBD_D_DISKLESS, 0, 0 }, { UTD, 0x3, 0 } }, 0xb, 0xb },
	{ "Outdated", { { DRBD_D_OUTDATED, 0x1, 0 }, { UTD, 0x3, 0 } }, 0xb, 0x9 },
	{ "Consistent", { { DRBD_D_CONSISTENT, 0, 0x2 }, { DRBD_D_CONSISTENT, 0, 0 } },
	  ~0ULL, 0x8 },
};

KUNIT_ARRAY_PARAM_DESC(nodes, nodes_rows, name);

static u64 up_to_date_nodes(const struct nodes_row *row, enum drbd_node_role role, bool fence)
{
	struct drbd_state_conn conn[2] = { { .node_id = 0 }, { .node_id = 1 } };
	struct drbd_state_pd pd[2] = {};
	struct drbd_state_dev dev = {};
	struct drbd_state_vector s = {
		.node_id = 3, .nconn = 2, .ndev = 1, .conn = conn, .dev = &dev, .pd = pd,
		.old.role = role,
	};
	u64 nodes = ~0ULL;
	int c, i;

	for (i = 0; i < 2; i++) {
		dev.old.disk = row->volumes[i].disk;
		for (c = 0; c < 2; c++)
			pd[c].old.disk = row->volumes[i].peers & BIT(c) ? UTD : DRBD_D_CONSISTENT;
		nodes &= drbd_up_to_date_nodes(&s, 0, row->volumes[i].clean, fence);
	}
	return nodes;
}

static void fencing_nodes_test(struct kunit *test)
{
	const struct nodes_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, up_to_date_nodes(row, DRBD_ROLE_SECONDARY, false), row->nodes);
	KUNIT_EXPECT_EQ(test, up_to_date_nodes(row, DRBD_ROLE_SECONDARY, true), row->primary);
	KUNIT_EXPECT_EQ(test, up_to_date_nodes(row, DRBD_ROLE_PRIMARY, false), row->primary);
}

static struct kunit_case fencing_cases[] = {
	KUNIT_CASE_PARAM(fencing_plan_test, plan_gen_params),
	KUNIT_CASE_PARAM(fencing_exit_test, exit_gen_params),
	KUNIT_CASE_PARAM(fencing_nodes_test, nodes_gen_params),
	{}
};

static struct kunit_suite fencing_suite = {
	.name = "drbd-fencing",
	.test_cases = fencing_cases,
};

kunit_test_suite(fencing_suite);
