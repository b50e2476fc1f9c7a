/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The module and its surroundings: parameters, helpers, tracepoints, network
 */
#ifndef SIM_MODULE_H
#define SIM_MODULE_H

struct module;

#define THIS_MODULE		((struct module *)NULL)
#define try_module_get(module)	((void)(module), true)
#define module_put(module)	((void)(module))
#define request_module(...)	({ -ENOENT; })
#define module_init(fn)		int sim_load_driver(void) { return fn(); }
#define module_exit(fn)		void sim_unload_driver(void) { fn(); }
#define MODULE_ALIAS(text)
#define MODULE_DESCRIPTION(text)
#define MODULE_IMPORT_NS(text)
#define MODULE_LICENSE(text)
#define MODULE_PARM_DESC(name, text)
#define MODULE_VERSION(text)

struct kernel_param {
	const char *name;
	const struct kernel_param_ops *ops;
	void *arg;
	size_t size;
};

#define KERNEL_PARAM_OPS_FL_NOARG	1

struct kernel_param_ops {
	unsigned int flags;
	int (*set)(const char *value, const struct kernel_param *param);
	int (*get)(char *to, const struct kernel_param *param);
};

extern const struct kernel_param_ops param_ops_bool, param_ops_uint,
	param_ops_string;
int param_set_bool(const char *value, const struct kernel_param *param);
int param_set_uint(const char *value, const struct kernel_param *param);

#define param_ops_int	param_ops_uint
#define param_get_bool	NULL
#define param_get_uint	NULL
#define sim_param(name, ops, arg, size)					\
	static const struct kernel_param *const sim_param_##name	\
	__used __section("sim_params") =				\
		&(const struct kernel_param) { #name, ops, arg, size }
#define module_param_cb(name, ops, arg, mode)	sim_param(name, ops, arg, 0)
#define module_param_string(name, text, size, mode) \
	sim_param(name, &param_ops_string, text, size)
#define module_param_named(name, variable, type, mode) \
	sim_param(name, &param_ops_##type, &(variable), 0)
#define module_param(name, type, mode) \
	sim_param(name, &param_ops_##type, &(name), 0)

#define UMH_WAIT_PROC	2
int call_usermodehelper(const char *path, char **argv, char **envp, int wait);

struct kobject {};

struct device {
	struct kobject kobj;
};

enum kobject_action { KOBJ_CHANGE };

#define devm_add_action_or_reset(dev, action, data) ((void)(action), -ENODEV)
#define kobject_uevent(kobj, action)	((void)(kobj))

/* Tracepoints are never enabled. */
#define TP_PROTO(...)	__VA_ARGS__
#define sim_tracepoint(name, ...)					\
	static inline void trace_##name(__VA_ARGS__) { }		\
	static inline bool trace_##name##_enabled(void) { return false; }
#define TRACE_EVENT(name, proto, ...)		sim_tracepoint(name, proto)
#define TRACE_EVENT_CONDITION(name, proto, ...)	sim_tracepoint(name, proto)
#define DEFINE_EVENT(class, name, proto, ...)	sim_tracepoint(name, proto)
#define DEFINE_EVENT_PRINT(class, name, proto, ...) sim_tracepoint(name, proto)
#define DECLARE_EVENT_CLASS(...)
#define TRACE_DEFINE_ENUM(value)

struct net {
	int unused;
};

struct pernet_operations {
	void (*exit)(struct net *net);
};

extern struct net init_net;
int register_pernet_device(struct pernet_operations *ops);
void unregister_pernet_device(struct pernet_operations *ops);

/* No family is registered, and no message is built. */
struct genl_family;
struct netlink_callback;
struct sk_buff;

#define genl_register_family(family)	0
#define genl_unregister_family(family)	((void)0)
#define for_each_net_rcu(net)		for (net = NULL; net;)
#define genlmsg_multicast_netns(...)	((void)0)
#define genl_set_err(...)		((void)0)
#define genl_has_listeners(...)		1
#define nlmsg_new(size, gfp)		NULL
#define consume_skb(skb)		((void)0)

/* Everybody is root. */
typedef unsigned int kuid_t;

#define GLOBAL_ROOT_UID			0
#define current_uid()			GLOBAL_ROOT_UID
#define uid_eq(a, b)			((a) == (b))
#define ns_capable_noaudit(...)		true
#define file_ns_capable(...)		true

#define IPV6_ADDR_LINKLOCAL	1
#define ipv6_addr_type(a)	(IN6_IS_ADDR_LINKLOCAL(a) ? IPV6_ADDR_LINKLOCAL : 0)
#define ipv6_addr_equal(a, b)	(!memcmp(a, b, sizeof(struct in6_addr)))
#define sendpage_ok(page)	(!PageSlab(page) && page_count(page) > 0)
#define sendpages_ok(page, len, offset)	sendpage_ok(page)

#endif
