# SPDX-License-Identifier: GPL-2.0-only
drbd-$(CONFIG_DRBD_ENGINE_84) += drbd_buildtag.o drbd_bitmap.o drbd_proc.o
drbd-$(CONFIG_DRBD_ENGINE_84) += drbd_worker.o drbd_receiver.o drbd_req.o drbd_actlog.o
drbd-$(CONFIG_DRBD_ENGINE_84) += drbd_main.o drbd_strings.o drbd_nl.o
drbd-$(CONFIG_DRBD_ENGINE_84) += drbd_interval.o drbd_state.o
drbd-$(CONFIG_DRBD_ENGINE_84) += drbd_nl_gen.o
ifdef CONFIG_DRBD_ENGINE_84
drbd-$(CONFIG_DEBUG_FS) += drbd_debugfs.o
endif

drbd-$(CONFIG_DRBD_ENGINE_9) += engine/module.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resource.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resource_state.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/states.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/cluster.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/device.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/connection.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/log.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/volume.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/slots.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/limits.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/backing.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/capacity.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/attach.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/role.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/generation.o
drbd-$(CONFIG_DRBD_ENGINE_9) += report/proc.o
drbd-$(CONFIG_DRBD_ENGINE_9) += report/proc_device.o
drbd-$(CONFIG_DRBD_ENGINE_9) += report/statelog.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/handshake.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/handshake_84.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/uuid_update.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/ask.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/receiver.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/packets.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/survivors.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/auth.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/helper.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/notify.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/commands.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/paths.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/compat84.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/dump.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/interval.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/extents.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/payload.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/sender.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/ahead.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/transfer_log.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/request.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/submit.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/peer_ack.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/answers.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/timeouts.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/digest.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/algs.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/discard.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/incoming.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/peer_write.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/peer_acks.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/serve.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_io.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_target.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_source.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_discard.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_start.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_finish.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_84.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_flush.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/in_sync.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/verify.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/verify_io.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/bitmap_xfer.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/invalidate.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resync_after.o
drbd-$(CONFIG_DRBD_ENGINE_9) += report/trace.o
ifdef CONFIG_DRBD_ENGINE_9
drbd-$(CONFIG_DRBD_FAULT_INJECTION) += engine/faults.o
endif
ifdef CONFIG_DRBD_ENGINE_9
drbd-$(CONFIG_DEBUG_FS) += report/show_requests.o
drbd-$(CONFIG_DEBUG_FS) += report/show_resource.o
drbd-$(CONFIG_DEBUG_FS) += report/show_device.o
drbd-$(CONFIG_DEBUG_FS) += report/show_connection.o
drbd-$(CONFIG_DEBUG_FS) += report/debugfs.o
endif

# define_trace.h includes the header of the tracepoints once more
CFLAGS_report/trace.o := -I$(src)/report
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/fence.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/net_options.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/netns.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/openers.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/cpus.o
drbd-$(CONFIG_DRBD_ENGINE_9) += engine/resize.o

obj-$(CONFIG_BLK_DEV_DRBD)     += drbd.o
obj-$(CONFIG_DRBD_CORE)         += core/
obj-$(CONFIG_DRBD_TRANSPORT)    += transport/
obj-$(CONFIG_DRBD_NETLINK)      += netlink/
obj-$(CONFIG_DRBD_KUNIT_TEST)  += tests/
obj-$(CONFIG_DRBD_TRANSPORT_KUNIT_TEST) += tests/
