# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
---
name: drbd
protocol: genetlink-legacy
version: 1
uapi-header: linux/drbd_genl.h

doc: |
  Configuration and status of replicated block devices (DRBD 8.4).

  Every message has a fixed header that names the device minor. A request for
  something that is not a device sets the minor to 0xffffffff and names a
  resource or a connection (the pair of its addresses) in ``cfg-context``.

  A malformed request gets a netlink error. Otherwise the result is ``ret-code``
  in the header of the reply, with messages for the user in ``cfg-reply``. Codes
  from 1 to 101 mean success. A higher one is an error of ``enum
  drbd_ret_code``, a lower one an error of ``enum drbd_state_rv``.

  The family predates the type checks of YNL, so numbers that stand for a
  state or a policy are plain attributes for the kernel. Their meanings are
  listed in the definitions here, under the names linux/drbd.h has for them.

definitions:
  - name: drbd-genlmsghdr
    type: struct
    header: linux/drbd.h
    doc: Fixed header of all messages, in front of the attributes.
    members:
      - name: minor
        type: u32
        doc: Minor number of the device that is meant, or 0xffffffff.
      - name: ret-code
        type: s32
        doc: >-
          Result of a request, see ret-code and enum drbd_state_rv. In a request
          the same four bytes are modifier flags, 1 (DRBD_GENL_F_SET_DEFAULTS)
          makes a command that changes options start from the defaults and not
          from the current values.
  - name: shared-secret-max
    type: const
    header: linux/drbd.h
    value: 64
  - name: drbd-cpu-mask-size
    type: const
    header: linux/drbd.h
    value: 32
  - name: drbd-nl-history-uuids-size
    type: const
    header: linux/drbd.h
    value: 256
  - name: role
    type: enum
    header: linux/drbd.h
    name-prefix: r-
    doc: Role of a node for a resource.
    entries:
      - name: unknown
        doc: The peer's role while it is not connected.
      - name: primary
        doc: The device may be opened and written.
      - name: secondary
        doc: The device only takes what the peer writes.
  - name: conns
    type: enum
    header: linux/drbd.h
    name-prefix: c-
    doc: State of a connection, and of the resync of a device over it.
    entries:
      - name: standalone
        doc: No network configuration, or it was given up.
      - name: disconnecting
        doc: On the way to standalone.
      - name: unconnected
        doc: About to try to connect.
      - name: timeout
        doc: The peer did not answer in time.
      - name: broken-pipe
        doc: Sending failed.
      - name: network-failure
        doc: The link was found to be dead.
      - name: protocol-error
        doc: The peer sent something impossible.
      - name: tear-down
        doc: The peer closes the connection.
      - name: wf-connection
        doc: Waiting for the peer to become reachable.
      - name: wf-report-params
        doc: There is a socket, the handshake runs.
      - name: connected
        doc: Connected, no resync runs.
      - name: starting-sync-s
        doc: A full resync towards the peer was requested.
      - name: starting-sync-t
        doc: A full resync from the peer was requested.
      - name: wf-bitmap-s
        doc: Resync source, the bitmaps get exchanged.
      - name: wf-bitmap-t
        doc: Resync target, the bitmaps get exchanged.
      - name: wf-sync-uuid
        doc: Waiting for the source to begin.
      - name: sync-source
        doc: Resync towards the peer.
      - name: sync-target
        doc: Resync from the peer.
      - name: verify-s
        doc: Online verification, this node compares.
      - name: verify-t
        doc: Online verification, the peer compares.
      - name: paused-sync-s
        doc: Resync towards the peer, paused.
      - name: paused-sync-t
        doc: Resync from the peer, paused.
      - name: ahead
        doc: Congested, writes are only marked as out of sync.
      - name: behind
        doc: The peer is ahead.
  - name: disk-state
    type: enum
    header: linux/drbd.h
    name-prefix: d-
    doc: State of a backing disk.
    entries:
      - name: diskless
        doc: No disk attached.
      - name: attaching
        doc: The meta-data is being read.
      - name: failed
        doc: I/O errors, about to be detached.
      - name: negotiating
        doc: Attached while connected, to be agreed on.
      - name: inconsistent
        doc: In the middle of a resync, unusable alone.
      - name: outdated
        doc: Consistent, but known to be old.
      - name: unknown
        doc: A peer's disk while it is not connected.
      - name: consistent
        doc: Outdated or up to date, the peer will tell.
      - name: up-to-date
        doc: The current data.
  - name: io-error-p
    type: enum
    header: linux/drbd.h
    name-prefix: ep-
    doc: What to do when the backing disk reports an error.
    entries:
      - name: pass-on
        doc: Keep the disk, but make it inconsistent.
      - name: call-helper
        doc: Run the local-io-error handler.
      - name: detach
        doc: Drop the disk, go on with the peer's.
  - name: fencing-p
    type: enum
    header: linux/drbd.h
    name-prefix: fp-
    doc: How to keep a lost peer from being promoted.
    entries:
      - name: dont-care
        doc: No fencing.
      - name: resource
        doc: Run the fence-peer handler.
      - name: stonith
        doc: Run it, and freeze I/O until it succeeded.
  - name: after-sb-p
    type: enum
    header: linux/drbd.h
    name-prefix: asb-
    doc: What to do after a split brain, and on conflicting roles.
    entries:
      - name: disconnect
        doc: Do nothing, disconnect.
      - name: discard-younger-pri
        doc: Resync from whoever was primary first.
      - name: discard-older-pri
        doc: Resync from whoever became primary last.
      - name: discard-zero-chg
        doc: Resync from the only one that has changes.
      - name: discard-least-chg
        doc: Resync from the one with more changes.
      - name: discard-local
        doc: Resync from the peer.
      - name: discard-remote
        doc: Resync towards the peer.
      - name: consensus
        doc: Accept what the 0p policy chose if it discards the secondary.
      - name: discard-secondary
        doc: Discard the data of the secondary.
      - name: call-helper
        doc: Follow the 0p policy, and call a handler if a primary loses.
      - name: violently
        doc: Follow the 0p policy, even if data changes under a primary.
  - name: on-no-data
    type: enum
    header: linux/drbd.h
    name-prefix: ond-
    doc: What to do with requests when no up to date data is reachable.
    entries:
      - name: io-error
        doc: Fail them.
      - name: suspend-io
        doc: Keep them until there is.
  - name: on-congestion
    type: enum
    header: linux/drbd.h
    name-prefix: oc-
    doc: What to do when the connection is congested.
    entries:
      - name: block
        doc: Wait.
      - name: pull-ahead
        doc: Mark blocks as out of sync, resync them later.
      - name: disconnect
        doc: Give the connection up.
  - name: read-balancing
    type: enum
    header: linux/drbd.h
    name-prefix: rb-
    doc: From which node to read.
    entries:
      - name: prefer-local
        doc: This one if it has the data.
      - name: prefer-remote
        doc: The peer if it has the data.
      - name: round-robin
        doc: Both, in turns.
      - name: least-pending
        doc: The one with fewer requests in flight.
      - name: congested-remote
        doc: The same as prefer-local.
      - name: 32k-striping
        doc: By address, in stripes of 32 KiB.
      - name: 64k-striping
        doc: In stripes of 64 KiB.
      - name: 128k-striping
        doc: In stripes of 128 KiB.
      - name: 256k-striping
        doc: In stripes of 256 KiB.
      - name: 512k-striping
        doc: In stripes of 512 KiB.
      - name: 1m-striping
        doc: In stripes of 1 MiB.
  - name: write-ordering-e
    type: enum
    header: linux/drbd.h
    name-prefix: wo-
    enum-name: write-ordering-e
    doc: How the order of writes is kept on the backing disk.
    entries:
      - name: none
        doc: Not at all.
      - name: drain-io
        doc: By waiting for all writes before the next ones.
      - name: bdev-flush
        doc: By waiting and then flushing the disk.
      - name: bio-barrier
        doc: By barriers, no longer used.
  - name: timeout-flag
    type: enum
    header: linux/drbd.h
    name-prefix: ut-
    doc: Which start-up timeout user space should apply.
    entries:
      - name: default
        doc: The normal one.
      - name: degraded
        doc: The cluster was degraded when it was last used.
      - name: peer-outdated
        doc: The peer is known to be outdated.
  - name: notification-type
    type: enum
    header: linux/drbd.h
    name-prefix: notify-
    doc: >-
      What happened to an object. Another 0x8000 (NOTIFY_CONTINUES) in the
      number says that the next message belongs to the same change.
    entries:
      - name: exists
        doc: Part of a dump of the initial state.
      - name: create
        doc: It was created.
      - name: change
        doc: Its state changed.
      - name: destroy
        doc: It is gone.
      - name: call
        doc: A helper gets called.
      - name: response
        doc: A helper ended.
  - name: state-info-bcast-reason
    type: enum
    header: linux/drbd.h
    name-prefix: sib-
    doc: Why a device's status is sent.
    entries:
      - name: get-status-reply
        value: 1
        doc: It was asked for.
      - name: state-change
        doc: Its state changed.
      - name: helper-pre
        doc: A helper gets called.
      - name: helper-post
        doc: A helper ended.
      - name: sync-progress
        doc: A resync made progress.
  - name: md-flags
    type: flags
    header: linux/drbd.h
    name-prefix: mdf-
    enum-name:
    doc: Flags in the meta-data of a disk.
    entries:
      - name: consistent
        doc: The data is consistent.
      - name: primary-ind
        doc: The node is primary.
      - name: connected-ind
        doc: The peer was connected.
      - name: full-sync
        doc: All blocks are to be resynced.
      - name: was-up-to-date
        doc: The data was up to date.
      - name: peer-out-dated
        doc: The peer is outdated.
      - name: crashed-primary
        doc: The node crashed while it was primary.
      - name: al-clean
        doc: The activity log was applied.
      - name: al-disabled
        doc: The activity log is not kept.
  - name: ret-code
    type: enum
    header: linux/drbd.h
    name-prefix: ""
    doc: Results of configuration requests.
    entries:
      - name: no-error
        value: 101
        doc: Success.
      - name: err-local-addr
        doc: The local address is in use.
      - name: err-peer-addr
        doc: The peer's address is in use.
      - name: err-open-disk
        doc: The backing device can not be opened.
      - name: err-open-md-disk
        doc: The meta-data device can not be opened.
      - name: err-disk-not-bdev
        value: 107
        doc: The backing device is not a block device.
      - name: err-md-not-bdev
        doc: The meta-data device is not a block device.
      - name: err-disk-too-small
        value: 111
        doc: The backing device is smaller than wanted.
      - name: err-md-disk-too-small
        doc: The meta-data device is too small.
      - name: err-bdclaim-disk
        value: 114
        doc: The backing device is used by someone else.
      - name: err-bdclaim-md-disk
        doc: The meta-data device is used by someone else.
      - name: err-md-idx-invalid
        doc: These devices and this index do not fit.
      - name: err-io-md-disk
        value: 118
        doc: I/O error while the meta-data was accessed.
      - name: err-md-invalid
        doc: There is no valid meta-data.
      - name: err-auth-alg
        doc: Unknown authentication algorithm.
      - name: err-auth-alg-nd
        doc: The authentication algorithm is no digest.
      - name: err-nomem
        doc: Out of memory.
      - name: err-discard-impossible
        doc: A primary can not discard its data.
      - name: err-disk-configured
        doc: A disk is attached already.
      - name: err-net-configured
        doc: There is a connection already.
      - name: err-mandatory-tag
        doc: An attribute is missing or not acceptable.
      - name: err-minor-invalid
        doc: There is no such device.
      - name: err-intr
        value: 129
        doc: Interrupted by a signal.
      - name: err-resize-resync
        doc: No resize during a resync.
      - name: err-no-primary
        doc: A resize needs a primary.
      - name: err-resync-after
        doc: The device to resync after does not exist.
      - name: err-resync-after-cycle
        doc: Devices would wait for each other's resync.
      - name: err-pause-is-set
        doc: The resync is paused already.
      - name: err-pause-is-clear
        doc: The resync is not paused.
      - name: err-packet-nr
        value: 137
        doc: Unknown request.
      - name: err-no-disk
        doc: No disk is attached.
      - name: err-not-proto-c
        doc: This needs protocol C.
      - name: err-nomem-bitmap
        doc: Out of memory for the bitmap.
      - name: err-integrity-alg
        doc: Unknown integrity algorithm.
      - name: err-integrity-alg-nd
        doc: The integrity algorithm is no digest.
      - name: err-cpu-mask-parse
        doc: The CPU mask can not be parsed.
      - name: err-csums-alg
        doc: Unknown checksum algorithm.
      - name: err-csums-alg-nd
        doc: The checksum algorithm is no digest.
      - name: err-verify-alg
        doc: Unknown verification algorithm.
      - name: err-verify-alg-nd
        doc: The verification algorithm is no digest.
      - name: err-csums-resync-running
        doc: Not while a resync uses checksums.
      - name: err-verify-running
        doc: Not while an online verification runs.
      - name: err-data-not-current
        doc: The disk lacks the data that the device has last exposed.
      - name: err-connected
        doc: Not while there is a connection.
      - name: err-perm
        doc: Not permitted.
      - name: err-need-apv-93
        doc: The peer's protocol is older than 93.
      - name: err-stonith-and-prot-a
        doc: Fencing with stonith needs protocol B or C.
      - name: err-cong-not-proto-a
        doc: Pulling ahead needs protocol A.
      - name: err-pic-after-dep
        doc: Paused because another resync comes first.
      - name: err-pic-peer-dep
        doc: Paused by the peer.
      - name: err-res-not-known
        doc: There is no such resource.
      - name: err-res-in-use
        doc: The resource still has devices.
      - name: err-minor-configured
        doc: The device is still in use.
      - name: err-minor-or-volume-exists
        doc: The minor or the volume exists already.
      - name: err-invalid-request
        doc: The request makes no sense.
      - name: err-need-apv-100
        doc: The peer's protocol is older than 100.
      - name: err-need-allow-two-pri
        doc: There are two primaries.
      - name: err-md-unclean
        doc: The activity log has to be applied first.
      - name: err-md-layout-connected
        doc: Not while there is no connection.
      - name: err-md-layout-too-big
        doc: The activity log would get too large.
      - name: err-md-layout-too-small
        doc: The activity log would get too small.
      - name: err-md-layout-no-fit
        doc: The activity log would not fit.
      - name: err-implicit-shrink
        doc: The device would become smaller.

attribute-sets:
  - name: drbd-nla
    name-prefix: drbd-nla-
    enum-name:
    doc: What a message may have at its top level.
    attributes:
      - name: cfg-reply
        type: nest
        nested-attributes: drbd-cfg-reply
        multi-attr: true
        doc: Texts about the result of a request, any number of them.
      - name: cfg-context
        type: nest
        nested-attributes: drbd-cfg-context
        doc: What the message is about. A reply repeats that of its request.
      - name: disk-conf
        type: nest
        nested-attributes: disk-conf
        doc: Options of a backing disk.
      - name: resource-opts
        type: nest
        nested-attributes: res-opts
        doc: Options of a resource.
      - name: net-conf
        type: nest
        nested-attributes: net-conf
        doc: Options of a connection.
      - name: set-role-parms
        type: nest
        nested-attributes: set-role-parms
        doc: How to change the role.
      - name: resize-parms
        type: nest
        nested-attributes: resize-parms
        doc: How to resize a device.
      - name: state-info
        type: nest
        nested-attributes: state-info
        doc: Status of a device.
      - name: start-ov-parms
        type: nest
        nested-attributes: start-ov-parms
        doc: What to verify.
      - name: new-c-uuid-parms
        type: nest
        nested-attributes: new-c-uuid-parms
        doc: How to begin a new data generation.
      - name: timeout-parms
        type: nest
        nested-attributes: timeout-parms
        doc: Which start-up timeout applies.
      - name: disconnect-parms
        type: nest
        nested-attributes: disconnect-parms
        doc: How to disconnect.
      - name: detach-parms
        type: nest
        nested-attributes: detach-parms
        doc: How to detach.
      - name: resource-info
        value: 15
        type: nest
        nested-attributes: resource-info
        doc: State of a resource.
      - name: device-info
        type: nest
        nested-attributes: device-info
        doc: State of a device.
      - name: connection-info
        type: nest
        nested-attributes: connection-info
        doc: State of a connection.
      - name: peer-device-info
        type: nest
        nested-attributes: peer-device-info
        doc: State of a device on a connection.
      - name: resource-statistics
        type: nest
        nested-attributes: resource-statistics
        doc: Statistics of a resource.
      - name: device-statistics
        type: nest
        nested-attributes: device-statistics
        doc: Statistics of a device.
      - name: connection-statistics
        type: nest
        nested-attributes: connection-statistics
        doc: Statistics of a connection.
      - name: peer-device-statistics
        type: nest
        nested-attributes: peer-device-statistics
        doc: Statistics of a device on a connection.
      - name: notification-header
        type: nest
        nested-attributes: drbd-notification-header
        doc: What happened.
      - name: helper
        type: nest
        nested-attributes: drbd-helper-info
        doc: A call of a user space helper.
  - name: drbd-cfg-reply
    enum-name:
    doc: Text about the result of a request.
    attributes:
      - name: info-text
        type: string
        multi-attr: true
        doc: A sentence for people.
  - name: drbd-cfg-context
    enum-name:
    doc: What a message is about.
    attributes:
      - name: ctx-volume
        type: u32
        doc: Number of a volume within its resource.
      - name: ctx-resource-name
        type: string
        doc: Name of a resource.
        checks:
          max-len: 128
      - name: ctx-my-addr
        type: binary
        display-hint: hex
        doc: Address of this node, a struct sockaddr.
        checks:
          max-len: 128
      - name: ctx-peer-addr
        type: binary
        display-hint: hex
        doc: Address of the peer, a struct sockaddr.
        checks:
          max-len: 128
  - name: disk-conf
    enum-name:
    doc: Options of a backing disk.
    attributes:
      - name: backing-dev
        type: string
        doc: Path of the backing device. Needed to attach, can not be changed.
        checks:
          max-len: 128
      - name: meta-dev
        type: string
        doc: >-
          Path of the device with the meta-data, the backing device itself if
          that is internal. Needed to attach, can not be changed.
        checks:
          max-len: 128
      - name: meta-dev-idx
        type: u32
        doc: >-
          Slot of the meta-data on its device as a signed number, -1 is
          internal, -2 flexible external, -3 flexible internal. Needed to
          attach, can not be changed.
      - name: disk-size
        type: u64
        doc: Sectors to use, 0 for all. Can not be changed.
      - name: max-bio-bvecs
        type: u32
        doc: >-
          Largest number of segments in a request, 0 for no limit of its own.
          Can not be changed.
      - name: on-io-error
        type: u32
        doc: Policy on errors of the disk, see io-error-p. Default 2.
      - name: fencing
        type: u32
        doc: Fencing policy, see fencing-p. Default 0.
      - name: resync-rate
        type: u32
        doc: Fixed speed of the resync in KiB/s. Default 250, 1 to 4194304.
      - name: resync-after
        type: u32
        doc: >-
          Minor number of the device whose resync goes first as a signed number.
          Default -1, none.
      - name: al-extents
        type: u32
        doc: >-
          Number of 4 MiB extents in the activity log. Default 1237, 67 to
          65534.
      - name: c-plan-ahead
        type: u32
        doc: >-
          Planning horizon of the resync controller in tenths of a second, 0 for
          a fixed speed. Default 20, at most 300.
      - name: c-delay-target
        type: u32
        doc: >-
          Wanted delay of resync answers in tenths of a second. Default 10, 1 to
          100.
      - name: c-fill-target
        type: u32
        doc: >-
          Wanted sectors of resync data in flight. Default 100, 0 uses the
          delay.
      - name: c-max-rate
        type: u32
        doc: Fastest resync in KiB/s. Default 102400, 250 to 4194304.
      - name: c-min-rate
        type: u32
        doc: >-
          Slowest resync in KiB/s while applications do I/O. Default 250, 0 does
          not throttle.
      - name: disk-barrier
        type: u8
        doc: Keep the order of writes with barriers. Default 0, no longer used.
      - name: disk-flushes
        type: u8
        doc: Keep the order of writes with flushes. Default 1.
      - name: disk-drain
        type: u8
        doc: Keep the order of writes by draining. Default 1.
      - name: md-flushes
        type: u8
        doc: Flush after writes of meta-data. Default 1.
      - name: disk-timeout
        type: u32
        doc: >-
          Tenths of a second until a silent disk counts as failed. Default 0,
          never.
      - name: read-balancing
        type: u32
        doc: From which node to read, see read-balancing. Default 0.
      - name: al-updates
        value: 23
        type: u8
        doc: Keep the activity log. Default 1.
      - name: discard-zeroes-if-aligned
        type: u8
        doc: Trust the disk to return zeroes for aligned discards. Default 1.
      - name: rs-discard-granularity
        type: u32
        doc: >-
          Resync areas of zeroes of this many bytes as discards. Default 0, off.
      - name: disable-write-same
        type: u8
        doc: Has no effect. Default 0.
  - name: res-opts
    enum-name:
    doc: Options of a resource.
    attributes:
      - name: cpu-mask
        type: string
        doc: CPUs for the threads of the resource, in hexadecimal.
        checks:
          max-len: drbd-cpu-mask-size
      - name: on-no-data
        type: u32
        doc: Policy without access to data, see on-no-data. Default 0.
  - name: net-conf
    enum-name:
    doc: Options of a connection.
    attributes:
      - name: shared-secret
        type: string
        doc: >-
          Secret to authenticate with. Readers without CAP_SYS_ADMIN get it
          emptied.
        checks:
          max-len: shared-secret-max
      - name: cram-hmac-alg
        type: string
        doc: Digest to authenticate with, none if empty.
        checks:
          max-len: shared-secret-max
      - name: integrity-alg
        type: string
        doc: Digest to protect data on the wire, none if empty.
        checks:
          max-len: shared-secret-max
      - name: verify-alg
        type: string
        doc: Digest for online verification, none if empty.
        checks:
          max-len: shared-secret-max
      - name: csums-alg
        type: string
        doc: Digest to compare blocks with during a resync, none if empty.
        checks:
          max-len: shared-secret-max
      - name: wire-protocol
        type: u32
        doc: >-
          When a write is complete, 1 (A) after it was sent, 2 (B) when the peer
          got it, 3 (C) when the peer wrote it. Default 3.
      - name: connect-int
        type: u32
        doc: Seconds between attempts to connect. Default 10, 1 to 120.
      - name: timeout
        type: u32
        doc: >-
          Tenths of a second that the peer may take to answer. Default 60, 1 to
          600.
      - name: ping-int
        type: u32
        doc: >-
          Seconds of silence until a keep-alive is sent. Default 10, 1 to 120.
      - name: ping-timeo
        type: u32
        doc: Tenths of a second to wait for its answer. Default 5, 1 to 300.
      - name: sndbuf-size
        type: u32
        doc: Size of the send buffer in bytes. Default 0, automatic.
      - name: rcvbuf-size
        type: u32
        doc: Size of the receive buffer in bytes. Default 0, automatic.
      - name: ko-count
        type: u32
        doc: >-
          Timeouts of one request until the peer is given up. Default 7, 0 is
          never.
      - name: max-buffers
        type: u32
        doc: Pages for data of the peer. Default 2048, 32 to 131072.
      - name: max-epoch-size
        type: u32
        doc: Most writes between two barriers. Default 2048, 1 to 20000.
      - name: unplug-watermark
        type: u32
        doc: Has no effect. Default 128.
      - name: after-sb-0p
        type: u32
        doc: >-
          Policy after split brain with no primary, see after-sb-p. Default 0.
      - name: after-sb-1p
        type: u32
        doc: The same with one primary.
      - name: after-sb-2p
        type: u32
        doc: The same with two primaries.
      - name: rr-conflict
        type: u32
        doc: >-
          Policy when the resync and the roles contradict, see after-sb-p.
          Default 0.
      - name: on-congestion
        type: u32
        doc: Policy on congestion, see on-congestion. Default 0.
      - name: cong-fill
        type: u32
        doc: Sectors in flight that count as congestion. Default 0, off.
      - name: cong-extents
        type: u32
        doc: Active extents that count as congestion. Default 1237.
      - name: two-primaries
        type: u8
        doc: Allow both nodes to be primary. Default 0.
      - name: discard-my-data
        type: u8
        doc: >-
          Lose this node's changes when a split brain is found. Only to connect.
      - name: tcp-cork
        type: u8
        doc: Use TCP_CORK. Default 1.
      - name: always-asbp
        type: u8
        doc: >-
          Apply the split brain policies even if the common generation is only
          in the history of UUIDs. Default 0.
      - name: tentative
        type: u8
        doc: Only try the handshake, then disconnect. Only to connect.
      - name: use-rle
        type: u8
        doc: Compress bitmaps that are sent. Default 1.
      - name: csums-after-crash-only
        value: 33
        type: u8
        doc: Use csums-alg only after a crash of a primary. Default 0.
      - name: sock-check-timeo
        type: u32
        doc: >-
          Tenths of a second to wait for the second socket. Default 0, as
          ping-timeo.
  - name: set-role-parms
    enum-name:
    doc: How to change the role.
    attributes:
      - name: assume-uptodate
        type: u8
        doc: >-
          Become primary without up to date data, it counts as up to date then.
  - name: resize-parms
    enum-name:
    doc: How to resize a device.
    attributes:
      - name: resize-size
        type: u64
        doc: New size in sectors, 0 for all there is.
      - name: resize-force
        type: u8
        doc: Grow without knowing the size of the peer's disk.
      - name: no-resync
        type: u8
        doc: Take the new part as in sync.
      - name: al-stripes
        type: u32
        doc: Stripes of the activity log, at most 1024. Unchanged if absent.
      - name: al-stripe-size
        type: u32
        doc: Size of such a stripe in KiB, 4 to 16777216. Unchanged if absent.
  - name: state-info
    enum-name:
    doc: Status of a device.
    attributes:
      - name: sib-reason
        type: u32
        enum: state-info-bcast-reason
        doc: Why it is sent.
      - name: current-state
        type: u32
        display-hint: hex
        doc: State of the device as bits, a union drbd_state.
      - name: capacity
        type: u64
        doc: Size of the device in sectors.
      - name: ed-uuid
        type: u64
        display-hint: hex
        doc: Generation of the data that was exposed to users.
      - name: prev-state
        type: u32
        display-hint: hex
        doc: State before a change, in the form of current-state.
      - name: new-state
        type: u32
        display-hint: hex
        doc: State after it.
      - name: uuids
        type: binary
        sub-type: u64
        display-hint: hex
        doc: Generations of the data, current, bitmap and two of the history.
      - name: disk-flags
        type: u32
        display-hint: hex
        doc: Flags in the meta-data, see md-flags.
      - name: bits-total
        type: u64
        doc: Bits in the bitmap, each is 4 KiB.
      - name: bits-oos
        type: u64
        doc: Bits that are out of sync.
      - name: bits-rs-total
        type: u64
        doc: Bits that the running resync began with.
      - name: bits-rs-failed
        type: u64
        doc: Bits that it could not resync.
      - name: helper
        type: string
        doc: Name of the helper that is called.
      - name: helper-exit-code
        type: u32
        doc: Status that it ended with.
      - name: send-cnt
        type: u64
        doc: Sectors sent to the peer.
      - name: recv-cnt
        type: u64
        doc: Sectors received from the peer.
      - name: read-cnt
        type: u64
        doc: Sectors read from the backing disk.
      - name: writ-cnt
        type: u64
        doc: Sectors written to the backing disk.
      - name: al-writ-cnt
        type: u64
        doc: Writes to the activity log.
      - name: bm-writ-cnt
        type: u64
        doc: Writes to the bitmap.
      - name: ap-bio-cnt
        type: u32
        doc: Requests of applications that are not complete.
      - name: ap-pending-cnt
        type: u32
        doc: Requests that the peer has not answered.
      - name: rs-pending-cnt
        type: u32
        doc: Resync requests that the peer has not answered.
  - name: start-ov-parms
    enum-name:
    doc: What to verify.
    attributes:
      - name: ov-start-sector
        type: u64
        doc: First sector.
      - name: ov-stop-sector
        type: u64
        doc: Sector to stop before.
  - name: new-c-uuid-parms
    enum-name:
    doc: How to begin a new data generation.
    attributes:
      - name: clear-bm
        type: u8
        doc: Take all blocks as in sync.
  - name: timeout-parms
    enum-name:
    doc: Which start-up timeout applies.
    attributes:
      - name: timeout-type
        type: u32
        enum: timeout-flag
        doc: Kind of the timeout.
  - name: disconnect-parms
    enum-name:
    doc: How to disconnect.
    attributes:
      - name: force-disconnect
        type: u8
        doc: Do not care whether the peer agrees.
  - name: detach-parms
    enum-name:
    doc: How to detach.
    attributes:
      - name: force-detach
        type: u8
        doc: Do not wait for requests that are stuck in the disk.
  - name: resource-info
    enum-name:
    doc: State of a resource.
    attributes:
      - name: res-role
        type: u32
        doc: Role of this node, see role.
      - name: res-susp
        type: u8
        doc: I/O was suspended by a request.
      - name: res-susp-nod
        type: u8
        doc: I/O is suspended, there is no data.
      - name: res-susp-fen
        type: u8
        doc: I/O is suspended, fencing is under way.
  - name: device-info
    enum-name:
    doc: State of a device.
    attributes:
      - name: dev-disk-state
        type: u32
        doc: State of the disk, see disk-state.
  - name: connection-info
    enum-name:
    doc: State of a connection.
    attributes:
      - name: conn-connection-state
        type: u32
        doc: >-
          State of the connection, see conns. Not beyond 9 (wf-report-params).
      - name: conn-role
        type: u32
        doc: Role of the peer, see role.
  - name: peer-device-info
    enum-name:
    doc: State of a device on a connection.
    attributes:
      - name: peer-repl-state
        type: u32
        doc: >-
          State of the replication, see conns. Not below 9 (wf-report-params).
      - name: peer-disk-state
        type: u32
        doc: State of the peer's disk, see disk-state.
      - name: peer-resync-susp-user
        type: u32
        doc: The resync was paused by a request.
      - name: peer-resync-susp-peer
        type: u32
        doc: The resync was paused by the peer.
      - name: peer-resync-susp-dependency
        type: u32
        doc: The resync waits for that of another device.
  - name: resource-statistics
    enum-name:
    doc: Statistics of a resource.
    attributes:
      - name: res-stat-write-ordering
        type: u32
        doc: How the order of writes is kept, see write-ordering-e.
  - name: device-statistics
    enum-name:
    doc: Statistics of a device.
    attributes:
      - name: dev-size
        type: u64
        doc: Size in sectors.
      - name: dev-read
        type: u64
        doc: Sectors read from the backing disk.
      - name: dev-write
        type: u64
        doc: Sectors written to the backing disk.
      - name: dev-al-writes
        type: u64
        doc: Writes to the activity log.
      - name: dev-bm-writes
        type: u64
        doc: Writes to the bitmap.
      - name: dev-upper-pending
        type: u32
        doc: Requests of applications that are not complete.
      - name: dev-lower-pending
        type: u32
        doc: Requests that the backing disk has not answered.
      - name: dev-upper-blocked
        type: u8
        doc: New requests of applications have to wait.
      - name: dev-lower-blocked
        type: u8
        doc: Always 0.
      - name: dev-al-suspended
        type: u8
        doc: The activity log is suspended.
      - name: dev-exposed-data-uuid
        type: u64
        display-hint: hex
        doc: Generation of the data that was exposed to users.
      - name: dev-current-uuid
        type: u64
        display-hint: hex
        doc: Generation of the data on the disk.
      - name: dev-disk-flags
        type: u32
        display-hint: hex
        doc: Flags in the meta-data, see md-flags.
      - name: history-uuids
        type: binary
        sub-type: u64
        display-hint: hex
        doc: Older generations of the data, 32 numbers padded with 0.
        checks:
          max-len: drbd-nl-history-uuids-size
  - name: connection-statistics
    enum-name:
    doc: Statistics of a connection.
    attributes:
      - name: conn-congested
        type: u8
        doc: The connection is congested.
  - name: peer-device-statistics
    enum-name:
    doc: Statistics of a device on a connection.
    attributes:
      - name: peer-dev-received
        type: u64
        doc: Sectors received.
      - name: peer-dev-sent
        type: u64
        doc: Sectors sent.
      - name: peer-dev-pending
        type: u32
        doc: Requests that the peer has not answered.
      - name: peer-dev-unacked
        type: u32
        doc: Requests of the peer that were not answered.
      - name: peer-dev-out-of-sync
        type: u64
        doc: Sectors out of sync.
      - name: peer-dev-resync-failed
        type: u64
        doc: Sectors that could not be resynced.
      - name: peer-dev-bitmap-uuid
        type: u64
        display-hint: hex
        doc: Generation of the data that the bitmap counts from.
      - name: peer-dev-flags
        value: 9
        type: u32
        display-hint: hex
        doc: Flags in the meta-data about the peer.
  - name: drbd-notification-header
    enum-name:
    doc: What happened.
    attributes:
      - name: nh-type
        type: u32
        doc: A notification-type, perhaps with 0x8000 added.
  - name: drbd-helper-info
    enum-name:
    doc: A call of a user space helper.
    attributes:
      - name: helper-name
        type: string
        doc: Name of the helper.
      - name: helper-status
        type: u32
        doc: Status that it ended with, 0 before the call.

operations:
  name-prefix: drbd-adm-
  enum-name:
  fixed-header: drbd-genlmsghdr
  list:
    - name: event
      value: 1
      doc: >-
        Status of a device, after a change, around a helper call, during a
        resync.
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - resource-opts
          - disk-conf
          - net-conf
          - state-info
    - name: get-status
      doc: >-
        Status and options of a device. The dump is of all devices, or of those
        of the named resource.
      attribute-set: drbd-nla
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply:
          attributes:
            - cfg-context
            - cfg-reply
            - resource-opts
            - disk-conf
            - net-conf
            - state-info
      dump:
        request:
          attributes:
            - cfg-context
        reply:
          attributes:
            - cfg-context
            - resource-opts
            - disk-conf
            - net-conf
            - state-info
    - name: new-minor
      value: 5
      doc: >-
        Create the device with the minor of the header as the given volume of a
        resource.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: &result
          attributes:
            - cfg-context
            - cfg-reply
    - name: del-minor
      doc: Remove a device that has no disk and no connection.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: new-resource
      doc: Create a resource.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - resource-opts
        reply: *result
    - name: del-resource
      doc: Remove a resource that has no devices.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: resource-opts
      doc: Change the options of a resource.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - resource-opts
        reply: *result
    - name: connect
      doc: >-
        Give a resource a connection with the pair of addresses and begin to
        connect.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - net-conf
        reply: *result
    - name: disconnect
      doc: Give up the connection with the pair of addresses.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - disconnect-parms
        reply: *result
    - name: attach
      doc: Give a device its backing disk.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - disk-conf
        reply: *result
    - name: resize
      doc: Adapt a device to changed backing disks.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - resize-parms
        reply: *result
    - name: primary
      doc: Make a device primary.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - set-role-parms
        reply: *result
    - name: secondary
      doc: Make a device secondary.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - set-role-parms
        reply: *result
    - name: new-c-uuid
      doc: Begin a new generation of the data.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - new-c-uuid-parms
        reply: *result
    - name: start-ov
      doc: Start an online verification.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - start-ov-parms
        reply: *result
    - name: detach
      doc: Take the backing disk away.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - detach-parms
        reply: *result
    - name: invalidate
      doc: Resync all of a device from the peer.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: inval-peer
      doc: Resync all of a device towards the peer.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: pause-sync
      doc: Pause the resync.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: resume-sync
      doc: Let the resync go on.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: suspend-io
      doc: Hold requests of applications back.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: resume-io
      doc: Let requests of applications go on.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: outdate
      doc: Mark the data of a device as outdated.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: get-timeout-type
      doc: Ask which start-up timeout applies.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply:
          attributes:
            - cfg-context
            - cfg-reply
            - timeout-parms
    - name: down
      doc: Demote, disconnect, detach and remove a resource and its devices.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
        reply: *result
    - name: chg-disk-opts
      doc: Change the options of a backing disk.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - disk-conf
        reply: *result
    - name: chg-net-opts
      doc: Change the options of a connection.
      attribute-set: drbd-nla
      flags: [admin-perm]
      do:
        pre: drbd-pre-doit
        post: drbd-post-doit
        request:
          attributes:
            - cfg-context
            - net-conf
        reply: *result
    - name: get-resources
      doc: Options, state and statistics of resources.
      attribute-set: drbd-nla
      dump:
        request:
          attributes:
            - cfg-context
            - resource-info
            - resource-statistics
        reply:
          attributes:
            - cfg-context
            - resource-opts
            - resource-info
            - resource-statistics
    - name: get-devices
      doc: >-
        Options, state and statistics of devices of all resources, or of the
        named one.
      attribute-set: drbd-nla
      dump:
        post: drbd-adm-dump-devices-done
        request:
          attributes:
            - cfg-context
            - device-info
            - device-statistics
        reply:
          attributes:
            - cfg-context
            - disk-conf
            - device-info
            - device-statistics
    - name: get-connections
      doc: >-
        Options, state and statistics of connections of all resources, or of the
        named one.
      attribute-set: drbd-nla
      dump:
        post: drbd-adm-dump-connections-done
        request:
          attributes:
            - cfg-context
            - connection-info
            - connection-statistics
        reply:
          attributes:
            - cfg-context
            - net-conf
            - connection-info
            - connection-statistics
    - name: get-peer-devices
      doc: >-
        State and statistics of devices on their connections of all resources,
        or of the named one.
      attribute-set: drbd-nla
      dump:
        post: drbd-adm-dump-peer-devices-done
        request:
          attributes:
            - cfg-context
            - peer-device-info
            - peer-device-statistics
        reply:
          attributes:
            - cfg-context
            - peer-device-info
            - peer-device-statistics
    - name: resource-state
      doc: A resource was created, changed or destroyed (then without info).
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - notification-header
          - resource-info
          - resource-statistics
    - name: device-state
      doc: A device was created, changed or destroyed (then without info).
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - notification-header
          - device-info
          - device-statistics
    - name: connection-state
      doc: A connection was created, changed or destroyed (then without info).
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - notification-header
          - connection-info
          - connection-statistics
    - name: peer-device-state
      doc: >-
        A device on a connection was created, changed or destroyed (then without
        info).
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - notification-header
          - peer-device-info
          - peer-device-statistics
    - name: get-initial-state
      doc: >-
        All objects, as notifications of type exists and a final
        initial-state-done.
      attribute-set: drbd-nla
      dump:
        request:
          attributes:
            - cfg-context
        reply:
          attributes:
            - cfg-context
    - name: helper
      value: 40
      doc: A user space helper gets called or has ended.
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - cfg-context
          - notification-header
          - helper
    - name: initial-state-done
      doc: End of the answer to get-initial-state.
      attribute-set: drbd-nla
      mcgrp: events
      event:
        attributes:
          - notification-header

mcast-groups:
  list:
    - name: events
