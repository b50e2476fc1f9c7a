// SPDX-License-Identifier: GPL-2.0-only
/*
 * Registration of the netlink families
 *
 * Two families cannot have the same name, so the engine must choose one version
 * of "drbd". "drbd2" can be combined with either.
 */

#include <linux/capability.h>
#include <linux/module.h>
#include <net/genetlink.h>
#include <net/sock.h>

#include "netlink.h"
#include "request.h"

const struct drbd_nl_dialect *const drbd_nl_dialects[] = {
	&drbd_nl_drbd2,
#if IS_ENABLED(CONFIG_BLK_DEV_DRBD)
	&drbd_nl_drbd_v1,
#endif
#ifdef CONFIG_DRBD_API_V2
	&drbd_nl_drbd_v2,
#endif
	NULL
};

static unsigned int registered;

/*
 * May a dump contain secrets? Only if both the reading task and the opener of
 * the socket have CAP_SYS_ADMIN in the initial user namespace. A dump continues
 * in the context of the reader, which may be a setuid program that was handed
 * the socket. Unlike netlink_capable(), this does not trust a request with an
 * explicit destination either.
 */
bool drbd_nl_admin(const struct netlink_callback *cb)
{
	return ns_capable_noaudit(&init_user_ns, CAP_SYS_ADMIN) &&
	       file_ns_capable(NETLINK_CB(cb->skb).sk->sk_socket->file, &init_user_ns,
			       CAP_SYS_ADMIN);
}

/*
 * Waits for requests and dump calls that use the engine, so don't hold locks
 * that commands take. Unfinished dumps get an error on their next read.
 */
void drbd_nl_unregister(void)
{
	const struct drbd_nl_dialect *const *dialect;

	drbd_nl_events_to(0);
	/* This waits for commands, which may send events. */
	for (dialect = drbd_nl_dialects; *dialect; dialect++)
		if (registered & (*dialect)->bit)
			genl_unregister_family((*dialect)->family);
	registered = 0;
	drbd_nl_wait_for_commands();
	drbd_nl_set_engine(NULL);
}
EXPORT_SYMBOL_GPL(drbd_nl_unregister);

/*
 * Register the DRBD_NL_* @dialects. Fails with -EINVAL for both versions of
 * "drbd", -EOPNOTSUPP for an unknown dialect, or -EBUSY if an engine is already
 * registered. Calls must be serialized.
 */
int drbd_nl_register(const struct drbd_commands *commands, unsigned int dialects)
{
	const struct drbd_nl_dialect *const *dialect;
	unsigned int known = 0;
	int err;

	for (dialect = drbd_nl_dialects; *dialect; dialect++)
		known |= (*dialect)->bit;
	if (dialects & DRBD_NL_DRBD_V1 && dialects & DRBD_NL_DRBD_V2)
		return -EINVAL;
	if (!dialects || dialects & ~known)
		return -EOPNOTSUPP;
	if (drbd_nl_commands)
		return -EBUSY;
	drbd_nl_set_engine(commands);
	for (dialect = drbd_nl_dialects; *dialect; dialect++) {
		if (!(dialects & (*dialect)->bit))
			continue;
		if ((*dialect)->generated)
			*(*dialect)->family = *(*dialect)->generated;
		if ((*dialect)->init)
			(*dialect)->init();
		err = genl_register_family((*dialect)->family);
		if (err) {
			drbd_nl_unregister();
			return err;
		}
		registered |= (*dialect)->bit;
		drbd_nl_events_to(registered);
	}
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_nl_register);

MODULE_DESCRIPTION("Netlink families of DRBD");
MODULE_LICENSE("GPL");
MODULE_IMPORT_NS("DRBD_CORE");
