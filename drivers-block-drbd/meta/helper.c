// SPDX-License-Identifier: GPL-2.0-only
/*
 * Usermode helper calls
 */

#include <linux/in.h>
#include <linux/in6.h>
#include <linux/kmod.h>
#include <linux/moduleparam.h>
#include <linux/slab.h>
#include <linux/spinlock.h>
#include <linux/string.h>
#include <linux/umh.h>
#include <linux/workqueue.h>

#include "../state/log.h"
#include "meta.h"

#define HELPER_SIZE	80

/* Environment variables for which every call has room */
#define ENV_FIXED_VARS	16
/* Size of one "NAME=value" */
#define ENV_VAR_SIZE	(32 + sizeof_field(struct drbd_disk_conf, backing_dev))

static char usermode_helper[HELPER_SIZE] = "/sbin/drbdadm";
/* Not kernel_param_lock(), so that the name can be read in atomic context. */
static DEFINE_SPINLOCK(usermode_helper_lock);

static int drbd_param_set_helper(const char *val, const struct kernel_param *kp)
{
	if (strlen(val) >= sizeof(usermode_helper))
		return -ENOSPC;
	guard(spinlock_irqsave)(&usermode_helper_lock);
	strscpy(usermode_helper, val);
	return 0;
}

static int drbd_param_get_helper(char *buf, const struct kernel_param *kp)
{
	guard(spinlock_irqsave)(&usermode_helper_lock);
	return scnprintf(buf, PAGE_SIZE, "%s\n", usermode_helper);
}

static const struct kernel_param_ops helper_param_ops = {
	.set = drbd_param_set_helper,
	.get = drbd_param_get_helper,
};
module_param_cb(usermode_helper, &helper_param_ops, NULL, 0644);
MODULE_PARM_DESC(usermode_helper, "Program to call, or \"disabled\"");

/* One call of the helper; the strings of its environment follow @var. */
struct drbd_helper_call {
	struct work_struct work;
	/* an asynchronous call holds references to those that are not NULL */
	struct drbd_resource *res;
	struct drbd_device *dev;
	struct drbd_connection *conn;
	const char *name;
	char program[HELPER_SIZE];
	char resource[DRBD_NAME_SIZE];
	char *text;		/* where the next string goes */
	unsigned int size;	/* capacity of @var, without the final NULL */
	unsigned int n;		/* entries used */
	char *var[];
};

static __printf(2, 3) void drbd_helper_setenv(struct drbd_helper_call *call,
					      const char *format, ...)
{
	va_list args;

	if (WARN_ON_ONCE(call->n == call->size))
		return;
	call->var[call->n++] = call->text;
	va_start(args, format);
	call->text += vscnprintf(call->text, ENV_VAR_SIZE, format, args) + 1;
	va_end(args);
}

static void drbd_helper_env_address(struct drbd_helper_call *call,
				    const char *who,
				    const struct sockaddr_storage *addr)
{
	const struct sockaddr_in6 *in6 = (const void *)addr;
	const struct sockaddr_in *in4 = (const void *)addr;

	drbd_helper_setenv(call, "DRBD_%s_AF=%s", who,
			   addr->ss_family == AF_INET6 ? "ipv6" : "ipv4");
	if (addr->ss_family == AF_INET6)
		drbd_helper_setenv(call, "DRBD_%s_ADDRESS=%pI6", who,
				   &in6->sin6_addr);
	else
		drbd_helper_setenv(call, "DRBD_%s_ADDRESS=%pI4", who,
				   &in4->sin_addr);
}

static void drbd_helper_env_connection(struct drbd_helper_call *call,
				       struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_path *path = NULL;
	int c;

	drbd_helper_setenv(call, "DRBD_PEER_NODE_ID=%d", conn->node_id);
	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0)
		drbd_helper_setenv(call, "DRBD_CSTATE=%s",
				   drbd_conn_name(st->s.conn[c].old.cstate));
	spin_unlock_irq(&st->lock);
	/* The connection may have been unregistered, freeing its transport. */
	lockdep_assert_held(&conn->res->conf);
	rcu_read_lock();
	if (!conn->unregistered)
		path = list_first_or_null_rcu(&conn->transport->paths,
					      struct drbd_path, list);
	if (path) {
		drbd_helper_env_address(call, "MY", &path->my_addr);
		drbd_helper_env_address(call, "PEER", &path->peer_addr);
	}
	rcu_read_unlock();
}

static void drbd_helper_env_backing_dev(struct drbd_helper_call *call,
					struct drbd_device *dev,
					const char *name)
{
	if (!drbd_get_ldev(dev))
		return;
	drbd_helper_setenv(call, "%s=%s", name, dev->disk_conf.backing_dev);
	drbd_put_ldev(dev);
}

static void drbd_helper_env_volumes(struct drbd_helper_call *call,
				    struct drbd_resource *res)
{
	struct drbd_device *dev;
	char name[32];

	drbd_for_each_device(res, dev) {
		drbd_helper_setenv(call, "DRBD_MINOR_%d=%u", dev->volume,
				   dev->minor);
		snprintf(name, sizeof(name), "DRBD_BACKING_DEV_%d",
			 dev->volume);
		drbd_helper_env_backing_dev(call, dev, name);
	}
}

/* Nodes that have missed no writes, according to the metadata. */
static u64 drbd_helper_clean_nodes(struct drbd_device *dev)
{
	u64 nodes = 0;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	for (i = 0; i < DRBD_NODES; i++) {
		if (dev->uuids.slots[i].flags & DRBD_MDF_NODE_EXISTS &&
		    !dev->uuids.slots[i].uuid)
			nodes |= drbd_node_mask(i);
	}
	return nodes;
}

static u64 drbd_helper_up_to_date_nodes(struct drbd_resource *res, bool fence)
{
	const struct drbd_state_vector *s = &res->st.s;
	u64 nodes = ~0ULL;
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, s->dev[d].volume);
		u64 clean = dev ? drbd_helper_clean_nodes(dev) : 0;

		nodes &= drbd_up_to_date_nodes(s, d, clean, fence);
	}
	return nodes;
}

bool drbd_helper_disabled(void)
{
	guard(spinlock_irqsave)(&usermode_helper_lock);
	return sysfs_streq(usermode_helper, "disabled");
}

static void drbd_helper_build_env(struct drbd_helper_call *call)
{
	struct drbd_connection *conn = call->conn;
	struct drbd_resource *res = call->res;
	struct drbd_device *dev = call->dev;

	/*
	 * drbdadm-84 takes the volume from its argument, not DRBD_VOLUME.
	 * drbdadm 9, which can use 8.4 mode too, refuses a volume there.
	 */
	if (dev && READ_ONCE(res->tools_84))
		snprintf(call->resource, sizeof(call->resource), "minor-%u",
			 dev->minor);
	else
		strscpy(call->resource, res->name);
	drbd_helper_setenv(call, "HOME=/");
	drbd_helper_setenv(call, "TERM=linux");
	drbd_helper_setenv(call, "PATH=/sbin:/usr/sbin:/bin:/usr/bin");
	if (dev) {
		drbd_helper_setenv(call, "DRBD_MINOR=%u", dev->minor);
		drbd_helper_setenv(call, "DRBD_VOLUME=%d", dev->volume);
		drbd_helper_env_backing_dev(call, dev, "DRBD_BACKING_DEV");
	}
	if (conn) {
		drbd_helper_env_connection(call, conn);
		if (!dev)
			drbd_helper_env_volumes(call, res);
	}
	/* Given the mask, handlers need node ids, which drbdadm-84 lacks. */
	if (strstr(call->name, "fence") && !READ_ONCE(res->tools_84)) {
		bool fence = !strcmp(call->name, "fence-peer");

		drbd_helper_setenv(call, "UP_TO_DATE_NODES=0x%08llX",
				   drbd_helper_up_to_date_nodes(res, fence));
	}
}

/* Snapshot the helper's environment. Returns NULL if helpers are disabled. */
static struct drbd_helper_call *
drbd_helper_prepare(struct drbd_resource *res, struct drbd_device *dev,
		    struct drbd_connection *conn, const char *name)
{
	unsigned int vars = ENV_FIXED_VARS;
	struct drbd_helper_call *call;
	char program[HELPER_SIZE];

	/* drbdadm-84 would fail with "unknown command". */
	if (drbd_resource_is_84(res) &&
	    (!strcmp(name, "disconnected") || !strcmp(name, "quorum-lost")))
		return NULL;
	/* Copy the module parameter, which may change at any time. */
	scoped_guard(spinlock_irqsave, &usermode_helper_lock)
		strscpy(program, usermode_helper);
	/* Strip the newline that "echo" adds. */
	strim(program);
	program[strcspn(program, "\n")] = '\0';
	if (!strcmp(program, "disabled"))
		return NULL;
	/* Pins the transport and the number of volumes. */
	if (conn)
		mutex_lock(&res->conf);
	if (conn && !dev)
		vars += 2 * res->st.s.ndev;
	/* Must not fail: a skipped helper would count as successful. */
	call = kvzalloc(struct_size(call, var, vars + 1) + vars * ENV_VAR_SIZE,
			GFP_NOIO | __GFP_NOFAIL);
	*call = (struct drbd_helper_call) {
		.res = res, .dev = dev, .conn = conn, .name = name,
		.text = (char *)&call->var[vars + 1], .size = vars,
	};
	strscpy(call->program, program);
	drbd_helper_build_env(call);
	if (conn)
		mutex_unlock(&res->conf);
	return call;
}

/*
 * Returns the exit code, or 0 if the helper cannot be run. One that was killed
 * has not done its job, and gets 128 plus the signal as in a shell.
 */
static int drbd_helper_exec(struct drbd_helper_call *call)
{
	const struct drbd_log_object obj = { call->res, call->dev, call->conn };
	char *argv[4] = { call->program, (char *)call->name, call->resource };
	int rv, code = 0;

	drbd_md_sync_all(call->res);
	drbd_event_ops->helper(call->res, call->dev, call->conn, call->name,
			       DRBD_EVENT_CALL, 0);
	drbd_log(KERN_INFO, obj, "helper command: %s %s\n", argv[0], argv[1]);
	rv = call_usermodehelper(argv[0], argv, call->var, UMH_WAIT_PROC);
	drbd_event_ops->helper(call->res, call->dev, call->conn, call->name,
			       DRBD_EVENT_RESPONSE, rv);
	if (rv > 0)
		code = rv & 0x7f ? 128 + (rv & 0x7f) : rv >> 8 & 0xff;
	if (rv < 0)
		drbd_log(KERN_ERR, obj,
			 "helper command: %s %s cannot be run: %d\n",
			 argv[0], argv[1], rv);
	else if (rv)
		drbd_log(KERN_INFO, obj,
			 "helper command: %s %s exit code %d (0x%x)\n",
			 argv[0], argv[1], code, rv);
	else
		drbd_log(KERN_INFO, obj, "helper command: %s %s exit code 0\n",
			 argv[0], argv[1]);
	return code;
}

/*
 * Run the helper for the event @name and wait for it. @dev and @conn may be
 * NULL. Returns its exit code, or 0 if it is disabled or cannot be run.
 */
int drbd_helper(struct drbd_resource *res, struct drbd_device *dev,
		struct drbd_connection *conn, const char *name)
{
	struct drbd_helper_call *call =
		drbd_helper_prepare(res, dev, conn, name);
	int code = call ? drbd_helper_exec(call) : 0;

	kvfree(call);
	return code;
}

static atomic_t *drbd_helper_count(struct drbd_device *dev,
				   struct drbd_connection *conn)
{
	return dev ? &dev->helpers : &conn->res->helpers;
}

/*
 * Wait for the helpers that were queued for @dev, which may be NULL, and any
 * peer: all peers share a snapshot or a fencing constraint. The wait is bounded,
 * as the helpers may depend on the caller.
 */
void drbd_helper_wait_queued(struct drbd_device *dev,
			     struct drbd_connection *conn)
{
	if (!wait_event_idle_timeout(conn->res->st.wait,
				     !atomic_read(drbd_helper_count(dev, conn)),
				     10 * HZ))
		drbd_warn(conn, "timed out waiting for an earlier helper\n");
}

static void drbd_helper_work(struct work_struct *work)
{
	struct drbd_helper_call *call =
		container_of(work, struct drbd_helper_call, work);

	drbd_helper_exec(call);
	if (cmpxchg(&call->res->awaited_helper, call, NULL) == call)
		wake_up_all(&call->res->st.wait);
	if (call->conn) {
		atomic_dec(drbd_helper_count(call->dev, call->conn));
		wake_up_all(&call->res->st.wait);
		drbd_connection_put(call->conn);
	}
	if (call->dev)
		drbd_device_put(call->dev);
	drbd_resource_put(call->res);
	kvfree(call);
}

static void drbd_helper_queue(struct drbd_resource *res,
			      struct drbd_device *dev,
			      struct drbd_connection *conn, const char *name,
			      bool awaited)
{
	/* Snapshot now: the disk may be detached by the time of the call. */
	struct drbd_helper_call *call =
		drbd_helper_prepare(res, dev, conn, name);

	if (!call)
		return;
	if (awaited)
		WRITE_ONCE(res->awaited_helper, call);
	kref_get(&res->refs);
	if (dev)
		kref_get(&dev->refs);
	if (conn) {
		kref_get(&conn->refs);
		atomic_inc(drbd_helper_count(dev, conn));
	}
	INIT_WORK(&call->work, drbd_helper_work);
	queue_work(drbd_helper_wq, &call->work);
}

/*
 * Like drbd_helper(), without waiting; @name must be static. Needed in the
 * state worker, as the helper may run commands that flush it. May sleep.
 */
void drbd_helper_call_async(struct drbd_resource *res, struct drbd_device *dev,
			    struct drbd_connection *conn, const char *name)
{
	drbd_helper_queue(res, dev, conn, name, false);
}

/*
 * Run the helper from the state worker, before the remaining effects of the
 * state change; @name must be static. The wait is bounded, because the helper
 * may run a command or do I/O that depends on those effects.
 */
void drbd_helper_call_bounded(struct drbd_device *dev, const char *name)
{
	struct drbd_resource *res = dev->res;

	drbd_helper_queue(res, dev, NULL, name, true);
	wait_event_idle_timeout(res->st.wait,
				!READ_ONCE(res->awaited_helper), 10 * HZ);
}
