# SPDX-License-Identifier: GPL-2.0-only
ccflags-y += -DDEFAULT_SYMBOL_NAMESPACE='"DRBD_TRANSPORT"'

drbd_transport-y += transport.o
drbd_transport-y += path.o
obj-$(CONFIG_BLK_DEV_DRBD) += drbd_transport.o

drbd_transport_tcp-y += tcp.o
drbd_transport_tcp-y += tcp_sock.o
drbd_transport_tcp-y += tcp_listen.o
drbd_transport_tcp-y += tcp_connect.o
drbd_transport_tcp-$(CONFIG_DRBD_TLS) += tcp_tls.o
obj-$(CONFIG_DRBD_TRANSPORT_TCP) += drbd_transport_tcp.o
