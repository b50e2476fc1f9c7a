# SPDX-License-Identifier: GPL-2.0-only
# Byte streams to peers; users have to MODULE_IMPORT_NS("DRBD_TRANSPORT").
ccflags-y += -DDEFAULT_SYMBOL_NAMESPACE='"DRBD_TRANSPORT"'

drbd_transport-y := transport.o stream.o addr.o rules.o
drbd_transport_tcp-y := tcp.o tcp_sock.o tcp_listen.o tcp_connect.o
drbd_transport_tcp-$(CONFIG_DRBD_TLS) += tcp_tls.o

obj-$(CONFIG_DRBD_TRANSPORT) += drbd_transport.o
obj-$(CONFIG_DRBD_TRANSPORT_TCP) += drbd_transport_tcp.o
