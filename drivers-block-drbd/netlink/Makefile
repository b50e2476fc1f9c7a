# SPDX-License-Identifier: GPL-2.0-only
# What user space asks of the engine; users have to MODULE_IMPORT_NS("DRBD_NETLINK").
ccflags-y += -DDEFAULT_SYMBOL_NAMESPACE='"DRBD_NETLINK"'

drbd_netlink-y := module.o dump.o notify.o fields.o request.o
drbd_netlink-y += drbd2.o drbd2_put.o drbd2_tables.o drbd2-gen.o
ifdef CONFIG_BLK_DEV_DRBD
drbd_netlink-y += drbd_v1_options.o
drbd_netlink-y += drbd_v1_cmd.o
drbd_netlink-y += drbd_v1.o drbd_v1_put.o ../drbd_nl_gen.o
drbd_netlink-y += drbd_v1_event.o
endif
drbd_netlink-$(CONFIG_DRBD_API_V2) += drbd_v2.o drbd_v2_put.o drbd_v2_tables.o

obj-$(CONFIG_DRBD_NETLINK) += drbd_netlink.o
