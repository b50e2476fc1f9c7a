# SPDX-License-Identifier: GPL-2.0-only
drbd_transport_kunit-y += transport_addr_kunit.o
drbd_transport_kunit-y += transport_rules_kunit.o
drbd_transport_kunit-y += transport_class_kunit.o
drbd_transport_kunit-y += transport_pair.o
drbd_transport_kunit-y += transport_connect_kunit.o
drbd_transport_kunit-y += transport_stream_kunit.o

obj-$(CONFIG_DRBD_TRANSPORT_KUNIT_TEST) += drbd_transport_kunit.o
