// SPDX-License-Identifier: GPL-2.0-only
/*
 * Module parameters, usermode helpers, and the parts of the driver that are
 * left out: the netlink dialects and /proc
 */

#include "internal.h"
#include "netlink/family.h"
#include "proc.h"

extern const struct kernel_param *const __start_sim_params[];
extern const struct kernel_param *const __stop_sim_params[];

int sim_set_param(const char *name, const char *value)
{
	const struct kernel_param *const *param;

	for (param = __start_sim_params; param < __stop_sim_params; param++)
		if (!strcmp((*param)->name, name))
			return (*param)->ops->set(value, *param);
	return -ENOENT;
}

int param_set_uint(const char *value, const struct kernel_param *param)
{
	return kstrtouint(value, 0, param->arg);
}

int param_set_bool(const char *value, const struct kernel_param *param)
{
	*(bool *)param->arg = *value && strchr("1yY", *value);
	return 0;
}

static int param_set_string(const char *value, const struct kernel_param *param)
{
	return strscpy(param->arg, value, param->size) < 0 ? -ENOSPC : 0;
}

const struct kernel_param_ops param_ops_uint = { .set = param_set_uint };
const struct kernel_param_ops param_ops_bool = { .set = param_set_bool };
const struct kernel_param_ops param_ops_string = { .set = param_set_string };

/* To the order of locks the helper is another process. */
int call_usermodehelper(const char *path, char **argv, char **envp, int wait)
{
	unsigned int locks = current->locks;
	u8 held[sizeof(current->held)];
	int status;

	might_sleep();
	memcpy(held, current->held, locks);
	current->locks = 0;
	status = sim_config.helper ? sim_config.helper(argv, envp) : 0;
	current->locks = locks;
	memcpy(current->held, held, locks);
	return status;
}

struct net init_net;

int register_pernet_device(struct pernet_operations *ops)
{
	return 0;
}

void unregister_pernet_device(struct pernet_operations *ops)
{
	ops->exit(&init_net);
}

struct drbd_nl_dialect drbd_nl_drbd_v1, drbd_nl_drbd2;

int drbd_proc_init(void)
{
	return 0;
}

void drbd_proc_exit(void)
{
}
