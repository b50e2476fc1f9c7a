# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
---
name: drbd2

protocol: genetlink

doc: |
  Configuration and monitoring of DRBD replicated block devices.

  A request identifies its object in ``context``. If it is invalid or cannot be
  carried out, it fails with an errno; the extended ACK usually has a message
  and often points at the offending attribute. Otherwise ``state-result`` in the
  reply is the outcome of the state change, which can still be a refusal.
  Commands marked admin-perm also require CAP_SYS_ADMIN.

  Attributes of type u8 are booleans: any value other than 0 is true. Sizes and
  amounts of data are in 512-byte sectors unless another unit is given.

definitions:
  -
    name: resource-name-max
    type: const
    value: 128
  -
    name: connection-name-max
    type: const
    value: 64
  -
    name: shared-secret-max
    type: const
    value: 64
  -
    name: alg-name-max
    type: const
    value: 64
  -
    name: transport-name-max
    type: const
    value: 64
  -
    name: device-path-max
    type: const
    value: 128
  -
    name: cpu-mask-size
    type: const
    value: 256
  -
    name: helper-name-max
    type: const
    value: 32
  -
    name: history-uuids-size
    type: const
    value: 256
  -
    name: io-error-policy
    type: enum
    doc: Reaction to an I/O error of the backing device.
    entries:
      -
        name: pass-on
        doc: >-
          Mark the block out of sync and the disk Inconsistent; stay attached.
      -
        name: call-local-io-error
        doc: Run the local-io-error helper, then detach.
      -
        name: detach
        doc: Detach the backing device and continue diskless.
  -
    name: fencing-policy
    type: enum
    doc: Reaction of a Primary to the loss of a peer.
    entries:
      -
        name: dont-care
        doc: Do not fence.
      -
        name: resource
        doc: Run the fence-peer helper to outdate the peer's disk.
      -
        name: stonith
        doc: Like resource, and suspend I/O until the helper has succeeded.
  -
    name: after-sb-policy
    type: enum
    doc: >-
      Automatic resolution of a split brain or role conflict. Each option
      accepts only some of the values.
    entries:
      -
        name: disconnect
        doc: Do not resolve it; drop the connection.
      -
        name: discard-younger-primary
        doc: Discard the changes of the node that became Primary last.
      -
        name: discard-older-primary
        doc: Discard the changes of the node that became Primary first.
      -
        name: discard-zero-changes
        doc: If only one node has changes, resync from it.
      -
        name: discard-least-changes
        doc: Resync from the node that changed more blocks.
      -
        name: discard-local
        doc: Discard the changes of this node.
      -
        name: discard-remote
        doc: Discard the changes of the peer.
      -
        name: consensus
        doc: >-
          Follow after-sb-0pri if that discards the Secondary's changes, else
          disconnect.
      -
        name: discard-secondary
        doc: Discard the changes of the Secondary.
      -
        name: call-pri-lost-after-sb
        doc: >-
          If a Primary loses, demote it or run a helper on it
          (pri-lost-after-sb, or pri-lost for rr-conflict).
      -
        name: violently-as0p
        doc: Resync even if that changes the data of a Primary.
      -
        name: retry-connect
        doc: Drop the connection and keep trying to connect.
      -
        name: auto-discard
        doc: Reverse the resync so that the Primary is its source.
  -
    name: on-no-data-policy
    type: enum
    doc: Handling of I/O while no UpToDate disk is reachable.
    entries:
      -
        name: io-error
        doc: Fail requests.
      -
        name: suspend-io
        doc: Hold requests until an UpToDate disk is reachable again.
  -
    name: on-no-quorum-policy
    type: enum
    doc: Handling of I/O without quorum.
    entries:
      -
        name: io-error
        doc: Fail requests.
      -
        name: suspend-io
        doc: Hold requests until quorum is regained.
  -
    name: on-suspended-primary-outdated-policy
    type: enum
    doc: Reaction of a suspended Primary to a peer with newer data.
    entries:
      -
        name: disconnect
        doc: Refuse the connection.
      -
        name: force-secondary
        doc: Become Secondary, fail all pending I/O, and connect.
  -
    name: on-congestion-policy
    type: enum
    doc: Reaction to a congested connection.
    entries:
      -
        name: block
        doc: Throttle writes to the speed of the connection.
      -
        name: pull-ahead
        doc: Stop replicating, track writes in the bitmap, and resync later.
      -
        name: disconnect
        doc: Drop the connection.
  -
    name: read-balancing-policy
    type: enum
    doc: Distribution of reads over the UpToDate disks.
    entries:
      -
        name: prefer-local
        doc: Read from the local disk.
      -
        name: prefer-remote
        doc: Read from a peer.
      -
        name: round-robin
        doc: Alternate between the local disk and the peers.
      -
        name: least-pending
        doc: Read from the side with fewer pending requests.
      -
        name: when-congested-remote
        doc: Read from a peer while the local disk is congested.
      -
        name: striping-32k
        doc: Alternate by offset, in stripes of 32 KiB.
      -
        name: striping-64k
        doc: Alternate by offset, in stripes of 64 KiB.
      -
        name: striping-128k
        doc: Alternate by offset, in stripes of 128 KiB.
      -
        name: striping-256k
        doc: Alternate by offset, in stripes of 256 KiB.
      -
        name: striping-512k
        doc: Alternate by offset, in stripes of 512 KiB.
      -
        name: striping-1m
        doc: Alternate by offset, in stripes of 1 MiB.
  -
    name: wire-protocol
    type: enum
    doc: What a write waits for besides the local disk.
    value-start: 1
    entries:
      -
        name: a
        doc: Asynchronous; the data is in the local send buffer.
      -
        name: b
        doc: Memory synchronous; the peer has received the data.
      -
        name: c
        doc: Synchronous; the peer's disk has completed the write.
  -
    name: role
    type: enum
    doc: Role of a node in a resource.
    entries:
      -
        name: unknown
        doc: The peer is not connected.
      -
        name: primary
        doc: The devices can be opened for writing.
      -
        name: secondary
        doc: The devices are only written by replication and resync.
  -
    name: connection-state
    type: enum
    doc: State of a connection.
    entries:
      -
        name: standalone
        doc: Not connected, and not trying to connect.
      -
        name: disconnecting
        doc: Being shut down; standalone follows.
      -
        name: unconnected
        doc: About to make a connection attempt.
      -
        name: timeout
        doc: Lost because the peer did not respond in time.
      -
        name: broken-pipe
        doc: Lost because the peer closed the socket.
      -
        name: network-failure
        doc: Lost because of a transport error or a missing ping reply.
      -
        name: protocol-error
        doc: Dropped because the peer sent an invalid packet.
      -
        name: tear-down
        doc: Being shut down at the request of the peer.
      -
        name: connecting
        doc: Waiting for the peer, or in the handshake.
      -
        name: connected
        doc: The handshake is complete.
  -
    name: repl-state
    type: enum
    doc: Replication state of a volume towards one peer.
    value-start: 9
    entries:
      -
        name: "off"
        doc: The volume is not replicated to the peer.
      -
        name: established
        doc: Writes are replicated; no resync or verify is running.
      -
        name: starting-sync-s
        doc: A requested resync is starting, with this node as source.
      -
        name: starting-sync-t
        doc: A requested resync is starting, with this node as target.
      -
        name: wf-bitmap-s
        doc: Exchanging bitmaps, with this node as future source.
      -
        name: wf-bitmap-t
        doc: Exchanging bitmaps, with this node as future target.
      -
        name: wf-sync-uuid
        doc: Waiting for the sync UUID of a DRBD 8.4 source.
      -
        name: sync-source
        doc: A resync from this node is running.
      -
        name: sync-target
        doc: A resync to this node is running.
      -
        name: verify-s
        doc: An online verify that this node started is running.
      -
        name: verify-t
        doc: An online verify that the peer started is running.
      -
        name: paused-sync-s
        doc: A resync from this node is paused.
      -
        name: paused-sync-t
        doc: A resync to this node is paused.
      -
        name: ahead
        doc: This node has stopped replicating because of congestion.
      -
        name: behind
        doc: The peer has stopped replicating because of congestion.
  -
    name: disk-state
    type: enum
    doc: State of a local or remote disk.
    entries:
      -
        name: diskless
        doc: No backing device is attached.
      -
        name: attaching
        doc: The metadata is being read.
      -
        name: detaching
        doc: A detach is waiting for pending I/O.
      -
        name: failed
        doc: The backing device reported an error; diskless follows.
      -
        name: negotiating
        doc: The attaching disk is being compared with those of the peers.
      -
        name: inconsistent
        doc: The data is unusable until a resync completes.
      -
        name: outdated
        doc: The data is consistent, but newer data exists.
      -
        name: unknown
        doc: The peer is not connected.
      -
        name: consistent
        doc: The data is consistent; whether it is current is not known.
      -
        name: up-to-date
        doc: The data is consistent and current.
  -
    name: write-ordering
    type: enum
    doc: >-
      Method that orders the epochs of replicated writes on the backing device.
    entries:
      -
        name: none
        doc: Epochs are not ordered.
      -
        name: drain-io
        doc: Wait for the writes of the previous epoch.
      -
        name: bdev-flush
        doc: Wait for those writes, then flush the disk cache.
      -
        name: bio-barrier
        doc: Start each epoch with a PREFLUSH and FUA write.
  -
    name: timeout-type
    type: enum
    doc: The timeout that user space should apply when it waits for a peer.
    entries:
      -
        name: default
        doc: Use wfc-timeout.
      -
        name: degraded
        doc: Use degr-wfc-timeout; this node was a Primary without the peer.
      -
        name: peer-outdated
        doc: Use outdated-wfc-timeout; the peer's disk is known to be Outdated.
  -
    name: helper-phase
    type: enum
    doc: Progress of a usermode helper.
    entries:
      -
        name: call
        doc: The helper is about to be started.
      -
        name: response
        doc: The helper has exited.
  -
    name: state-change-action
    type: enum
    doc: Reason for a message about an object.
    entries:
      -
        name: exists
        doc: The object is listed by state-get.
      -
        name: create
        doc: The object was created.
      -
        name: change
        doc: Its state or statistics changed.
      -
        name: destroy
        doc: The object was deleted.
      -
        name: rename
        doc: The resource is being renamed.
  -
    name: state-result
    type: enum
    doc: Outcome of a state change. Values below success are refusals.
    entries:
      -
        name: unknown-error
        doc: Refused for a reason that has no code of its own.
      -
        name: two-primaries
        doc: Another node is Primary, and two-primaries is not set.
      -
        name: no-up-to-date-disk
        doc: No UpToDate disk would be reachable.
      -
        name: no-local-disk
        value: 4
        doc: A resync needs a local disk.
      -
        name: no-remote-disk
        doc: A resync needs a disk on the peer.
      -
        name: connected-outdates
        doc: The disk cannot be Outdated while it is replicated to.
      -
        name: primary-nop
        doc: Fencing requires the peer to be outdated before a promotion.
      -
        name: resync-running
        doc: A resync or verify is already running.
      -
        name: already-standalone
        doc: The connection is already standalone.
      -
        name: cw-failed-by-peer
        doc: A peer refused the change.
      -
        name: is-diskless
        doc: The device has no disk.
      -
        name: device-in-use
        doc: The device is open.
      -
        name: no-net-config
        doc: The connection is not configured.
      -
        name: no-verify-alg
        doc: Online verify needs verify-alg.
      -
        name: need-connection
        doc: The peer has to be connected.
      -
        name: lower-than-outdated
        doc: The disk state is already worse than Outdated.
      -
        name: not-supported
        doc: The peer's protocol version does not support the change.
      -
        name: in-transient-state
        doc: Another transition is in progress; retry.
      -
        name: concurrent-state-change
        doc: It collided with another cluster-wide state change.
      -
        name: other-volume-peer-primary
        doc: The peer is Primary for another volume.
      -
        name: interrupted
        doc: A signal interrupted the change.
      -
        name: primary-reader
        doc: A read-only opener prevents the promotion of another node.
      -
        name: timeout
        doc: The peers did not reply within twopc-timeout.
      -
        name: weakly-connected
        doc: Two Primaries would have no direct connection.
      -
        name: no-quorum
        doc: The node has no quorum.
      -
        name: attach-no-bitmap
        doc: A peer keeps no bitmap for this node, so it cannot attach.
      -
        name: handshake-disconnect
        doc: The handshake decided against connecting.
      -
        name: handshake-retry
        doc: The handshake has to be repeated.
      -
        name: success
        doc: The change was made.
      -
        name: nothing-to-do
        doc: The requested state was already in effect.
      -
        name: cw-success
        doc: The cluster-wide change was made.
      -
        name: cw-no-need
        doc: The change did not have to involve the peers.

attribute-sets:
  -
    name: drbd2
    doc: Top-level attributes of all messages except state changes.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: The object that the message is about.
      -
        name: set-defaults
        type: flag
        doc: >-
          Reset all changeable options that the request omits to their defaults.
      -
        name: state-result
        type: u32
        enum: state-result
        doc: Outcome of the state change.
      -
        name: message
        type: string
        doc: Human-readable details, separated by newlines.
      -
        name: timeout-type
        type: u32
        enum: timeout-type
        doc: The timeout to apply when waiting for the peer.
      -
        name: disk-conf
        type: nest
        nested-attributes: disk-conf
        doc: Disk options.
      -
        name: resource-opts
        type: nest
        nested-attributes: resource-opts
        doc: Resource options.
      -
        name: net-conf
        type: nest
        nested-attributes: net-conf
        doc: Connection options.
      -
        name: set-role-parms
        type: nest
        nested-attributes: set-role-parms
        doc: Parameters of resource-primary and resource-secondary.
      -
        name: resize-parms
        type: nest
        nested-attributes: resize-parms
        doc: Parameters of device-resize.
      -
        name: start-ov-parms
        type: nest
        nested-attributes: start-ov-parms
        doc: Parameters of peer-device-start-ov.
      -
        name: new-current-uuid-parms
        type: nest
        nested-attributes: new-current-uuid-parms
        doc: Parameters of device-new-current-uuid.
      -
        name: disconnect-parms
        type: nest
        nested-attributes: disconnect-parms
        doc: Parameters of connection-disconnect and connection-del.
      -
        name: detach-parms
        type: nest
        nested-attributes: detach-parms
        doc: Parameters of device-detach.
      -
        name: device-conf
        type: nest
        nested-attributes: device-conf
        doc: Device options.
      -
        name: helper
        type: nest
        nested-attributes: helper-info
        doc: The usermode helper that helper-ntf reports.
      -
        name: invalidate-parms
        type: nest
        nested-attributes: invalidate-parms
        doc: Parameters of device-invalidate.
      -
        name: peer-device-conf
        type: nest
        nested-attributes: peer-device-conf
        doc: Peer device options.
      -
        name: connect-parms
        type: nest
        nested-attributes: connect-parms
        doc: Parameters of connection-connect.
      -
        name: rename-parms
        type: nest
        nested-attributes: rename-parms
        doc: Parameters of resource-rename.
      -
        name: invalidate-peer-parms
        type: nest
        nested-attributes: invalidate-peer-parms
        doc: Parameters of peer-device-invalidate.
      -
        name: suspend-io-parms
        type: nest
        nested-attributes: suspend-io-parms
        doc: Parameters of resource-suspend-io.
      -
        name: resource
        type: nest
        nested-attributes: resource
        doc: A resource listed by resource-get.
      -
        name: device
        type: nest
        nested-attributes: device
        doc: A device listed by device-get.
      -
        name: connection
        type: nest
        nested-attributes: connection
        doc: A connection listed by connection-get.
      -
        name: peer-device
        type: nest
        nested-attributes: peer-device
        doc: A peer device listed by peer-device-get.
      -
        name: path
        type: nest
        nested-attributes: path
        doc: A path listed by path-get.
      -
        name: cbt-start-parms
        type: unused
        doc: Reserved for the parameters of changed block tracking.
      -
        name: cbt-info
        type: unused
        doc: Reserved for the status of changed block tracking.
      -
        name: attach-parms
        type: nest
        nested-attributes: attach-parms
        doc: Parameters of device-attach.
  -
    name: state-change
    doc: A state change event. It carries exactly one object.
    attributes:
      -
        name: action
        type: u32
        enum: state-change-action
        doc: What happened to the object.
      -
        name: more
        type: flag
        doc: The next message belongs to the same atomic change.
      -
        name: resource
        type: nest
        nested-attributes: resource
        doc: The affected resource.
      -
        name: device
        type: nest
        nested-attributes: device
        doc: The affected device.
      -
        name: connection
        type: nest
        nested-attributes: connection
        doc: The affected connection.
      -
        name: peer-device
        type: nest
        nested-attributes: peer-device
        doc: The affected peer device.
      -
        name: path
        type: nest
        nested-attributes: path
        doc: The affected path.
  -
    name: address
    doc: One endpoint of a path.
    attributes:
      -
        name: family
        type: u16
        doc: AF_INET or AF_INET6.
      -
        name: port
        type: u16
        byte-order: big-endian
        doc: TCP port.
      -
        name: ipv4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: The address, if family is AF_INET.
      -
        name: ipv6
        type: binary
        checks:
          exact-len: 16
        display-hint: ipv6
        doc: The address, if family is AF_INET6.
  -
    name: context
    doc: >-
      Identifies an object. A command fails if resource-name, minor and volume
      name different ones, or if resource-name is unknown (except in
      resource-new). A minor that does not exist is ignored unless the command
      needs it. Dumps look at nothing but resource-name.
    attributes:
      -
        name: resource-name
        type: string
        checks:
          max-len: resource-name-max
        doc: Name of the resource, at most 127 bytes.
      -
        name: volume
        type: u32
        doc: Volume number within the resource.
      -
        name: minor
        type: u32
        doc: Minor number of the block device.
      -
        name: peer-node-id
        type: u32
        doc: Node ID of the peer, 0 to 31.
      -
        name: connection-name
        type: string
        checks:
          max-len: connection-name-max
        doc: Name of the connection. Ignored in requests.
      -
        name: my-address
        type: nest
        nested-attributes: address
        doc: Local endpoint of a path.
      -
        name: peer-address
        type: nest
        nested-attributes: address
        doc: Remote endpoint of a path.
  -
    name: disk-conf
    doc: Options of an attached disk. Only device-attach can set the first four.
    attributes:
      -
        name: backing-dev
        type: string
        checks:
          max-len: device-path-max
        doc: Path of the backing device, at most 127 bytes. Required.
      -
        name: meta-dev
        type: string
        checks:
          max-len: device-path-max
        doc: >-
          Path of the device that holds the metadata, at most 127 bytes.
          Required.
      -
        name: meta-dev-idx
        type: s32
        doc: >-
          Index of a fixed-size slot on meta-dev; or -1 for internal, -2 for
          flexible external, -3 for flexible internal metadata. Required.
      -
        name: size
        type: u64
        doc: Size of the device, or 0 for as large as all disks allow.
      -
        name: on-io-error
        type: u32
        enum: io-error-policy
        doc: Reaction to an I/O error of the backing device.
      -
        name: resync-after
        type: s32
        doc: Minor whose resync has to finish first, or -1 for none.
      -
        name: al-extents
        type: u32
        doc: Number of 4 MiB extents that can be active in the activity log.
      -
        name: disk-barrier
        type: u8
        doc: Same effect as disk-flushes; bio-barrier is never used.
      -
        name: disk-flushes
        type: u8
        doc: Allow the write ordering method bdev-flush.
      -
        name: disk-drain
        type: u8
        doc: Allow the write ordering method drain-io.
      -
        name: md-flushes
        type: u8
        doc: Use cache flushes and FUA for metadata writes.
      -
        name: disk-timeout
        type: u32
        doc: >-
          Detach if the backing device takes longer for a request, in 0.1 s. 0
          disables the timeout.
      -
        name: read-balancing
        type: u32
        enum: read-balancing-policy
        doc: Distribution of reads over the UpToDate disks.
      -
        name: unplug-watermark
        type: u32
        doc: Obsolete. Outside of 8.4 mode, only the default is accepted.
      -
        name: rs-discard-granularity
        type: u32
        doc: >-
          Resync zeroed ranges of this many bytes as discards. 0 disables that.
      -
        name: al-updates
        type: u8
        doc: >-
          Write the activity log. Without it, a Primary crash leads to a full
          resync.
      -
        name: discard-zeroes-if-aligned
        type: u8
        doc: >-
          Assume that aligned discarded ranges of the backing device read as
          zeroes.
      -
        name: disable-write-same
        type: u8
        doc: Obsolete. WRITE SAME is never used.
      -
        name: bitmap
        type: u8
        doc: >-
          Keep a bitmap and an activity log. A disk that has no peers can do
          without them.
  -
    name: resource-opts
    doc: Options of a resource.
    attributes:
      -
        name: cpu-mask
        type: string
        checks:
          max-len: cpu-mask-size
        doc: >-
          CPU affinity of the resource's threads as a hexadecimal mask, with a
          comma between groups of 32 bits, at most 255 bytes. Empty for no
          restriction.
      -
        name: on-no-data-accessible
        type: u32
        enum: on-no-data-policy
        doc: Handling of I/O while no UpToDate disk is reachable.
      -
        name: auto-promote
        type: u8
        doc: >-
          Become Primary on an open for writing, and Secondary on the last
          close.
      -
        name: node-id
        type: u32
        doc: >-
          ID of this node, 0 to 31. Required by resource-new, and fixed
          afterwards.
      -
        name: peer-ack-window
        type: u32
        doc: >-
          Amount of written data after which the Secondaries are told which
          nodes have it.
      -
        name: twopc-timeout
        type: u32
        doc: Timeout of a cluster-wide state change, in 0.1 s.
      -
        name: twopc-retry-timeout
        type: u32
        doc: Base delay before a cluster-wide state change is retried, in 0.1 s.
      -
        name: peer-ack-delay
        type: u32
        doc: Idle time after which a pending peer ack is sent, in ms.
      -
        name: auto-promote-timeout
        type: u32
        doc: >-
          How long an open waits for the promotion to become possible, in 0.1 s.
      -
        name: max-io-depth
        type: u32
        doc: Maximum number of application requests in flight.
      -
        name: quorum
        type: s32
        doc: >-
          Number of nodes needed for quorum; or 0 for off, 1024 for a majority,
          1025 for all.
      -
        name: on-no-quorum
        type: u32
        enum: on-no-quorum-policy
        doc: Handling of I/O without quorum.
      -
        name: quorum-min-redundancy
        type: s32
        doc: Number of UpToDate disks needed for quorum, encoded like quorum.
      -
        name: on-suspended-primary-outdated
        type: u32
        enum: on-suspended-primary-outdated-policy
        doc: Reaction of a suspended Primary to a peer with newer data.
      -
        name: drbd8-compat-mode
        type: u8
        doc: >-
          8.4 mode, which can only be chosen in resource-new. The resource has
          two nodes, speaks only the protocol of DRBD 8.4, and has no
          auto-promote. It accepts the metadata of 8.4, and is visible to its
          tools. Not needed just to connect to a peer that runs 8.4.
      -
        name: explicit-drbd8-compat
        type: u8
        doc: >-
          Has the same effect as drbd8-compat-mode, which is then reported as
          set; either is enough. It lets a tool record that the user has asked
          for the mode.
  -
    name: net-conf
    doc: Options of a connection. Strings have at most 63 bytes.
    attributes:
      -
        name: shared-secret
        type: string
        checks:
          max-len: shared-secret-max
        doc: >-
          Key for peer authentication. Dumps show it only with CAP_SYS_ADMIN,
          and an empty string otherwise.
      -
        name: cram-hmac-alg
        type: string
        checks:
          max-len: alg-name-max
        doc: Hash algorithm for peer authentication, or empty for none.
      -
        name: integrity-alg
        type: string
        checks:
          max-len: alg-name-max
        doc: Hash algorithm that protects data on the wire, or empty for none.
      -
        name: verify-alg
        type: string
        checks:
          max-len: alg-name-max
        doc: Hash algorithm for online verify, or empty to disable it.
      -
        name: csums-alg
        type: string
        checks:
          max-len: alg-name-max
        doc: >-
          Hash algorithm with which a resync skips equal blocks, or empty for
          none.
      -
        name: protocol
        type: u32
        enum: wire-protocol
        doc: Replication protocol.
      -
        name: connect-int
        type: u32
        doc: Interval between connection attempts, in seconds.
      -
        name: timeout
        type: u32
        doc: Time that the peer has to respond to a request, in 0.1 s.
      -
        name: ping-int
        type: u32
        doc: Idle time after which a keep-alive is sent, in seconds.
      -
        name: ping-timeo
        type: u32
        doc: Time that the peer has to answer a keep-alive, in 0.1 s.
      -
        name: sndbuf-size
        type: u32
        doc: Socket send buffer in bytes, or 0 for autotuning.
      -
        name: rcvbuf-size
        type: u32
        doc: Socket receive buffer in bytes, or 0 for autotuning.
      -
        name: ko-count
        type: u32
        doc: >-
          Drop the connection if a request takes this many times timeout. 0
          disables that.
      -
        name: max-epoch-size
        type: u32
        doc: Maximum number of writes between two barriers.
      -
        name: after-sb-0pri
        type: u32
        enum: after-sb-policy
        doc: Split brain policy if neither node is Primary.
      -
        name: after-sb-1pri
        type: u32
        enum: after-sb-policy
        doc: Split brain policy if one node is Primary.
      -
        name: after-sb-2pri
        type: u32
        enum: after-sb-policy
        doc: Split brain policy if both nodes are Primary.
      -
        name: rr-conflict
        type: u32
        enum: after-sb-policy
        doc: >-
          Policy if a Primary would become the target of a resync. auto-discard
          only reverses a resync from a crashed Primary, and otherwise
          disconnects.
      -
        name: on-congestion
        type: u32
        enum: on-congestion-policy
        doc: Reaction when cong-fill or cong-extents is reached.
      -
        name: cong-fill
        type: u32
        doc: >-
          Amount of data in flight that counts as congestion. 0 disables this
          limit.
      -
        name: cong-extents
        type: u32
        doc: Number of active activity log extents that counts as congestion.
      -
        name: two-primaries
        type: u8
        doc: Allow both nodes to be Primary at the same time.
      -
        name: tcp-cork
        type: u8
        doc: Coalesce packets into fewer TCP segments.
      -
        name: always-asbp
        type: u8
        doc: >-
          Apply the split brain policies even if the UUIDs suggest that a third
          node was involved.
      -
        name: use-rle
        type: u8
        doc: Run-length encode the bitmap when sending it.
      -
        name: fencing
        type: u32
        enum: fencing-policy
        doc: Reaction of a Primary to the loss of this peer.
      -
        name: connection-name
        type: string
        checks:
          max-len: connection-name-max
        doc: Name of the connection, usually the peer's host name.
      -
        name: csums-after-crash-only
        type: u8
        doc: Use csums-alg only for the resync after a Primary crash.
      -
        name: sock-check-timeo
        type: u32
        doc: >-
          Time for which new sockets are watched before the handshake, in 0.1 s.
          0 selects ping-timeo.
      -
        name: transport-name
        type: string
        checks:
          max-len: transport-name-max
        doc: Transport to use, or empty for tcp. Fixed after connection-new.
      -
        name: max-buffers
        type: u32
        doc: Maximum number of pages that hold received data.
      -
        name: allow-remote-read
        type: u8
        doc: Allow application reads to be served over this connection.
      -
        name: tls
        type: u8
        doc: Encrypt the connection with TLS.
      -
        name: tls-privkey
        type: s32
        doc: >-
          Key serial number of the private key, or 0 for the handshake daemon's
          default.
      -
        name: tls-certificate
        type: s32
        doc: >-
          Key serial number of the certificate, or 0 for the handshake daemon's
          default.
      -
        name: tls-keyring
        type: s32
        doc: >-
          Serial number of the keyring that holds the TLS keys, or 0 for none.
      -
        name: load-balance-paths
        type: u8
        doc: >-
          Spread traffic over all paths. The tcp transport refuses it. Fixed
          after connection-new.
      -
        name: rdma-ctrl-rcvbuf-size
        type: u32
        doc: >-
          RDMA receive buffer of the control stream, in bytes. The tcp transport
          accepts only 0.
      -
        name: rdma-ctrl-sndbuf-size
        type: u32
        doc: >-
          RDMA send buffer of the control stream, in bytes. The tcp transport
          accepts only 0.
  -
    name: set-role-parms
    doc: Parameters of a role change.
    attributes:
      -
        name: force
        type: flag
        doc: >-
          Promote even without UpToDate data; or demote even while the devices
          are open, and fail their I/O.
  -
    name: resize-parms
    doc: Parameters of a resize.
    attributes:
      -
        name: size
        type: u64
        doc: New size, or 0 for as large as all disks allow.
      -
        name: assume-peer-has-space
        type: flag
        doc: Grow even though a peer is not connected.
      -
        name: assume-clean
        type: flag
        doc: Do not resync the added area.
      -
        name: al-stripes
        type: u32
        doc: New number of stripes of the on-disk activity log.
      -
        name: al-stripe-size
        type: u32
        doc: New size of one activity log stripe, in KiB.
  -
    name: start-ov-parms
    doc: Range of an online verify.
    attributes:
      -
        name: start-sector
        type: u64
        doc: First sector. The default is where the previous run stopped.
      -
        name: stop-sector
        type: u64
        doc: Sector at which to stop. The default is the end of the device.
  -
    name: new-current-uuid-parms
    doc: Side effects of a new current UUID.
    attributes:
      -
        name: clear-bm
        type: flag
        doc: Clear the bitmap. On new disks, this skips the initial resync.
      -
        name: force-resync
        type: flag
        doc: Declare the new local disk UpToDate and resync the peers from it.
  -
    name: disconnect-parms
    doc: Parameters of a disconnect.
    attributes:
      -
        name: force
        type: flag
        doc: Drop the connection without a cluster-wide state change.
  -
    name: detach-parms
    doc: Parameters of a detach.
    attributes:
      -
        name: force
        type: flag
        doc: Do not wait for pending I/O of the backing device.
      -
        name: intentional-diskless-detach
        type: flag
        doc: Mark the device as intentionally diskless.
  -
    name: device-conf
    doc: Options of a device, set by device-new.
    attributes:
      -
        name: max-bio-size
        type: u32
        doc: Maximum request size in bytes.
      -
        name: intentional-diskless
        type: u8
        doc: The device is a diskless client by configuration.
      -
        name: block-size
        type: u32
        doc: Minimum logical block size in bytes.
      -
        name: discard-granularity
        type: u32
        doc: >-
          Discard granularity in bytes; or 0 to disable discards, 0xffffffff to
          follow the backing device.
  -
    name: resource-info
    doc: State of a resource.
    attributes:
      -
        name: role
        type: u32
        enum: role
        doc: Role of this node.
      -
        name: susp
        type: u8
        doc: I/O is suspended by resource-suspend-io.
      -
        name: susp-nod
        type: u8
        doc: I/O is suspended because no UpToDate disk is reachable.
      -
        name: susp-fen
        type: u8
        doc: I/O is suspended until a peer is fenced.
      -
        name: susp-quorum
        type: u8
        doc: >-
          I/O is suspended for lack of quorum, or until a new current UUID is
          written.
      -
        name: fail-io
        type: u8
        doc: All I/O fails, after a forced demotion.
  -
    name: device-info
    doc: State of a device.
    attributes:
      -
        name: disk-state
        type: u32
        enum: disk-state
        doc: State of the local disk.
      -
        name: is-intentional-diskless
        type: u8
        doc: The device is a diskless client by configuration.
      -
        name: has-quorum
        type: u8
        doc: The volume has quorum, or quorum is off.
      -
        name: is-open
        type: u8
        doc: The block device is open.
      -
        name: backing-dev-path
        type: string
        checks:
          max-len: device-path-max
        doc: Path of the backing device, or empty without a disk.
  -
    name: connection-info
    doc: State of a connection.
    attributes:
      -
        name: connection-state
        type: u32
        enum: connection-state
        doc: Whether and how far the peer is connected.
      -
        name: role
        type: u32
        enum: role
        doc: Role of the peer.
  -
    name: peer-device-info
    doc: State of a peer device.
    attributes:
      -
        name: repl-state
        type: u32
        enum: repl-state
        doc: Replication state towards the peer.
      -
        name: disk-state
        type: u32
        enum: disk-state
        doc: State of the peer's disk.
      -
        name: resync-susp-user
        type: u8
        doc: Resync is paused by peer-device-pause-sync.
      -
        name: resync-susp-peer
        type: u8
        doc: Resync is paused by the peer.
      -
        name: resync-susp-dependency
        type: u8
        doc: Resync is paused because another one has to finish first.
      -
        name: is-intentional-diskless
        type: u8
        doc: The peer is configured as a diskless client.
      -
        name: resync-susp-max-parallel
        type: u8
        doc: >-
          Resync is paused because as many volumes of this node, in all its
          resources, resync or verify as the module parameter
          max_parallel_resyncs allows.
  -
    name: resource-statistics
    doc: Statistics of a resource.
    attributes:
      -
        name: write-ordering
        type: u32
        enum: write-ordering
        doc: The write ordering method in effect.
  -
    name: device-statistics
    doc: Statistics of a device.
    attributes:
      -
        name: size
        type: u64
        doc: Capacity of the device.
      -
        name: read
        type: u64
        doc: Amount read from the backing device since the attach.
      -
        name: write
        type: u64
        doc: Amount written to the backing device since the attach.
      -
        name: al-writes
        type: u64
        doc: Number of activity log transactions written.
      -
        name: bm-writes
        type: u64
        doc: Number of bitmap writes.
      -
        name: upper-pending
        type: u32
        doc: Number of application requests in flight.
      -
        name: lower-pending
        type: u32
        doc: Number of requests pending on the backing device.
      -
        name: upper-blocked
        type: u8
        doc: New application requests are held back.
      -
        name: lower-blocked
        type: u8
        doc: Obsolete. Always 0.
      -
        name: al-suspended
        type: u8
        doc: Activity log updates are suspended.
      -
        name: exposed-data-uuid
        type: u64
        doc: UUID of the data generation that applications see.
      -
        name: current-uuid
        type: u64
        doc: UUID of the data generation on the disk, or 0 without a disk.
      -
        name: disk-flags
        type: u32
        doc: >-
          Flags word of the metadata superblock, or 0 without a disk. For
          diagnosis; the metadata format fixes the bits: 0 consistent, 1 writes
          may be in flight, 4 was UpToDate, 6 is Primary or has crashed as one,
          7 activity log applied, 8 activity log disabled, 9 lost quorum as
          Primary, 10 had quorum. Ignore other bits.
      -
        name: history-uuids
        type: binary
        sub-type: u64
        checks:
          max-len: history-uuids-size
        doc: >-
          UUIDs of earlier data generations, newest first; unused entries are 0.
          Empty without a disk.
  -
    name: connection-statistics
    doc: Statistics of a connection.
    attributes:
      -
        name: congested
        type: u8
        doc: The transport's send buffer is congested.
      -
        name: ap-in-flight
        type: u64
        doc: Amount of application data sent and not yet acknowledged.
      -
        name: rs-in-flight
        type: u64
        doc: Amount of resync data sent and not yet acknowledged.
  -
    name: peer-device-statistics
    doc: >-
      Statistics of a peer device. The rs and ov attributes describe a running
      resync or verify.
    attributes:
      -
        name: received
        type: u64
        doc: Amount of data received from the peer.
      -
        name: sent
        type: u64
        doc: Amount of data sent to the peer.
      -
        name: pending
        type: u32
        doc: Number of requests that the peer has yet to answer.
      -
        name: unacked
        type: u32
        doc: Number of the peer's requests that this node has yet to answer.
      -
        name: out-of-sync
        type: u64
        doc: Amount of data marked in the bitmap for this peer.
      -
        name: resync-failed
        type: u64
        doc: Amount of data that the resync failed to copy.
      -
        name: bitmap-uuid
        type: u64
        doc: UUID of the data generation since which the bitmap tracks changes.
      -
        name: flags
        type: u32
        doc: >-
          Flags of the peer's slot in the metadata. For diagnosis; the metadata
          format fixes the bits: 0 connected, 1 outdated, 2 has a fencing
          policy, 3 full resync due, 4 was seen with a disk, 16 node id in use,
          31 has a bitmap. Ignore other bits.
      -
        name: rs-total
        type: u64
        doc: >-
          Amount of data that the resync or verify covers, or 0 if none is
          running.
      -
        name: ov-start-sector
        type: u64
        doc: Sector at which the verify started.
      -
        name: ov-stop-sector
        type: u64
        doc: Sector at which the verify will stop.
      -
        name: ov-position
        type: u64
        doc: Sector that the verify has reached.
      -
        name: ov-left
        type: u64
        doc: Amount of data still to verify.
      -
        name: ov-skipped
        type: u64
        doc: Amount of data that the verify skipped.
      -
        name: rs-same-csum
        type: u64
        doc: Amount of data not transferred because its checksums matched.
      -
        name: rs-dt-start-ms
        type: u64
        doc: Time since the start, in ms.
      -
        name: rs-paused-ms
        type: u64
        doc: Time spent paused, in ms.
      -
        name: rs-dt0-ms
        type: u64
        doc: Age of the oldest progress mark, in ms.
      -
        name: rs-db0-sectors
        type: u64
        doc: Progress since the oldest mark.
      -
        name: rs-dt1-ms
        type: u64
        doc: Age of a recent progress mark, in ms.
      -
        name: rs-db1-sectors
        type: u64
        doc: Progress since that recent mark.
      -
        name: rs-c-sync-rate
        type: u32
        doc: Rate that the resync controller aims for, in KiB/s.
      -
        name: uuid-flags
        type: u64
        doc: >-
          Flags that the peer last sent with its UUIDs. For diagnosis; the
          network protocol fixes the bits: 0 discard-my-data, 1 crashed Primary,
          2 Inconsistent, 3 skip the initial resync, 4 new data generation, 5
          stable, 6 just became stable, 7 asks for a comparison, 8 stayed up
          since the last connection, 9 diskless Primary, 10 lost quorum as
          Primary, 11 resync target. Ignore other bits.
  -
    name: helper-info
    doc: A run of the usermode helper.
    attributes:
      -
        name: name
        type: string
        checks:
          max-len: helper-name-max
        doc: Name of the handler, such as fence-peer.
      -
        name: status
        type: u32
        doc: Wait status of the helper. Only present in phase response.
      -
        name: phase
        type: u32
        enum: helper-phase
        doc: Whether the helper is about to start or has exited.
  -
    name: invalidate-parms
    doc: Parameters of a resync to this node.
    attributes:
      -
        name: sync-from-peer-node-id
        type: u32
        doc: Node ID of the source. By default the driver chooses one.
      -
        name: reset-bitmap
        type: u8
        doc: >-
          Resync all blocks (the default), or if 0 only those already marked out
          of sync.
  -
    name: peer-device-conf
    doc: Options of a peer device.
    attributes:
      -
        name: resync-rate
        type: u32
        doc: Fixed resync rate in KiB/s, used if c-plan-ahead is 0.
      -
        name: c-plan-ahead
        type: u32
        doc: >-
          Planning horizon of the resync controller, in 0.1 s. 0 disables the
          controller.
      -
        name: c-delay-target
        type: u32
        doc: >-
          Queueing delay that the controller aims for, in 0.1 s, used if
          c-fill-target is 0.
      -
        name: c-fill-target
        type: u32
        doc: Amount of resync data that the controller keeps in flight.
      -
        name: c-max-rate
        type: u32
        doc: Highest rate that the controller requests, in KiB/s.
      -
        name: c-min-rate
        type: u32
        doc: >-
          Rate above which resync yields to application I/O, in KiB/s. With 0 it
          never yields.
      -
        name: bitmap
        type: u8
        doc: >-
          Keep a bitmap slot for the peer. 0 declares the peer a diskless
          client.
      -
        name: resync-without-replication
        type: u8
        doc: >-
          Allow a resync to begin before application writes are replicated to
          the target.
      -
        name: peer-tiebreaker
        type: u8
        doc: Count the peer, if it is diskless, as a quorum tiebreaker.
  -
    name: connect-parms
    doc: Parameters of the next handshake.
    attributes:
      -
        name: tentative
        type: flag
        doc: Only log what the handshake would decide, then disconnect.
      -
        name: discard-my-data
        type: flag
        doc: >-
          Resolve a split brain by discarding the local changes. Refused on a
          Primary.
  -
    name: path-info
    doc: State of a path.
    attributes:
      -
        name: established
        type: u8
        doc: The transport is connected over this path.
  -
    name: rename-parms
    doc: Parameters of a rename.
    attributes:
      -
        name: new-name
        type: string
        checks:
          max-len: resource-name-max
        doc: New name of the resource, at most 127 bytes. Required.
  -
    name: invalidate-peer-parms
    doc: Parameters of a resync from this node.
    attributes:
      -
        name: reset-bitmap
        type: u8
        doc: >-
          Resync all blocks (the default), or if 0 only those already marked out
          of sync.
  -
    name: suspend-io-parms
    doc: Parameters of an I/O suspension.
    attributes:
      -
        name: bdev-freeze
        type: u8
        doc: Freeze mounted file systems first. The default is 1.
      -
        name: flush-to-peers
        type: u8
        doc: >-
          Wait until all connected peers have the completed writes on stable
          storage, whatever the protocol. The default is 1.
  -
    name: attach-parms
    doc: Parameters of an attach.
    attributes:
      -
        name: discard-my-data
        type: flag
        doc: >-
          If the disk turns out to be in a split brain with a connected peer, or
          newer than the peer's consistent data, discard its changes and resync
          it from the peer. Does not apply to peers that connect later.
  -
    name: resource
    doc: A resource in a dump or event.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: Name of the resource.
      -
        name: info
        type: nest
        nested-attributes: resource-info
        doc: Its state. Absent for destroy and rename.
      -
        name: statistics
        type: nest
        nested-attributes: resource-statistics
        doc: Its statistics.
      -
        name: new-name
        type: string
        checks:
          max-len: resource-name-max
        doc: Its new name. Only present for rename.
      -
        name: resource-opts
        type: nest
        nested-attributes: resource-opts
        doc: Its options. Only present in resource-get.
  -
    name: device
    doc: A device, which is one volume of a resource, in a dump or event.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: Resource name, volume and minor.
      -
        name: info
        type: nest
        nested-attributes: device-info
        doc: Its state. Absent for destroy.
      -
        name: statistics
        type: nest
        nested-attributes: device-statistics
        doc: Its statistics.
      -
        name: disk-conf
        type: nest
        nested-attributes: disk-conf
        doc: >-
          Options of its disk, if one is attached. Only present in device-get.
      -
        name: device-conf
        type: nest
        nested-attributes: device-conf
        doc: Its options. Only present in device-get.
  -
    name: connection
    doc: A connection in a dump or event.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: Resource name, peer node ID and connection name.
      -
        name: info
        type: nest
        nested-attributes: connection-info
        doc: Its state. Absent for destroy.
      -
        name: statistics
        type: nest
        nested-attributes: connection-statistics
        doc: Its statistics.
      -
        name: net-conf
        type: nest
        nested-attributes: net-conf
        doc: Its options. Only present in connection-get.
      -
        name: path
        type: nest
        nested-attributes: path
        multi-attr: true
        doc: One of its paths.
  -
    name: peer-device
    doc: >-
      A peer device, which is one volume on one connection, in a dump or event.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: Identifies the device and the connection.
      -
        name: info
        type: nest
        nested-attributes: peer-device-info
        doc: Its state. Absent for destroy.
      -
        name: statistics
        type: nest
        nested-attributes: peer-device-statistics
        doc: Its statistics.
      -
        name: peer-device-conf
        type: nest
        nested-attributes: peer-device-conf
        doc: Its options. Only present in peer-device-get.
  -
    name: path
    doc: A network path in a dump or event.
    attributes:
      -
        name: context
        type: nest
        nested-attributes: context
        doc: Both addresses and, unless nested in a connection, the connection.
      -
        name: info
        type: nest
        nested-attributes: path-info
        doc: Its state.

operations:
  list:
    -
      name: resource-new
      doc: >-
        Create a resource. If the name exists, this succeeds and changes
        nothing. The options need not match then, and the values of node-id
        and cpu-mask are not checked.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - resource-opts
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-del
      doc: Delete a resource that has no devices and no connections.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-set
      doc: Change resource options.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-defaults
            - resource-opts
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-rename
      doc: >-
        Rename a resource. A command that has already looked it up by its old
        name still applies to it.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - rename-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-down
      doc: Demote, disconnect, detach and delete a resource.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-primary
      doc: Promote this node to Primary.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-role-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-secondary
      doc: Demote this node to Secondary.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-role-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-suspend-io
      doc: Suspend I/O on all devices of the minor's resource.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - suspend-io-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: resource-resume-io
      doc: Resume I/O on all devices of the minor's resource.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-new
      doc: Create a device with the given volume number and minor.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - device-conf
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-del
      doc: Delete a diskless device.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-attach
      doc: Attach a backing device.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - disk-conf
            - attach-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-detach
      doc: Detach the backing device.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - detach-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: disk-set
      doc: Change disk options.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-defaults
            - disk-conf
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-resize
      doc: Resize a volume on all nodes.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - resize-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-outdate
      doc: Mark the local disk Outdated.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-invalidate
      doc: Overwrite the local disk by a resync from a peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - invalidate-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: device-new-current-uuid
      doc: Start a new data generation.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - new-current-uuid-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-new
      doc: >-
        Create a connection to a peer. As in LINBIT's driver, net-conf is
        required, but may be empty.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - net-conf
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-del
      doc: Disconnect and delete a connection.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - disconnect-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-connect
      doc: Start connecting to the peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - connect-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-disconnect
      doc: Disconnect from the peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - disconnect-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-set
      doc: Change connection options.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-defaults
            - net-conf
        reply:
          attributes:
            - state-result
            - message
    -
      name: connection-forget
      doc: Free the metadata slot of a peer that has no connection.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: path-new
      doc: Add a path to a connection.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: path-del
      doc: Remove a path from a connection.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: peer-device-set
      doc: Change peer device options.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - set-defaults
            - peer-device-conf
        reply:
          attributes:
            - state-result
            - message
    -
      name: peer-device-invalidate
      doc: Overwrite the peer's disk by a resync from this node.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - invalidate-peer-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: peer-device-pause-sync
      doc: Pause resync with the peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: peer-device-resume-sync
      doc: Resume resync with the peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - state-result
            - message
    -
      name: peer-device-start-ov
      doc: Start an online verify against the peer.
      attribute-set: drbd2
      flags: [admin-perm]
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
            - start-ov-parms
        reply:
          attributes:
            - state-result
            - message
    -
      name: timeout-type-get
      doc: Get the timeout to apply when waiting for the peer.
      attribute-set: drbd2
      do:
        pre: drbd2-nl-pre-doit
        post: drbd2-nl-post-doit
        request:
          attributes:
            - context
        reply:
          attributes:
            - timeout-type
    -
      name: resource-get
      doc: List all resources, or the named one.
      attribute-set: drbd2
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        request:
          attributes:
            - context
        reply:
          attributes:
            - resource
    -
      name: device-get
      doc: List the devices of all resources, or of the named one.
      attribute-set: drbd2
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        request:
          attributes:
            - context
        reply:
          attributes:
            - device
    -
      name: connection-get
      doc: List the connections of all resources, or of the named one.
      attribute-set: drbd2
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        request:
          attributes:
            - context
        reply:
          attributes:
            - connection
    -
      name: peer-device-get
      doc: List the peer devices of all resources, or of the named one.
      attribute-set: drbd2
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        request:
          attributes:
            - context
        reply:
          attributes:
            - peer-device
    -
      name: path-get
      doc: List the paths of all resources, or of the named one.
      attribute-set: drbd2
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        request:
          attributes:
            - context
        reply:
          attributes:
            - path
    -
      name: state-get
      doc: >-
        List a snapshot of all objects, as the starting point for
        state-change-ntf. All messages of a resource but the last have more set.
      attribute-set: state-change
      dump:
        pre: drbd2-nl-dump-start
        post: drbd2-nl-dump-done
        reply:
          attributes:
            - action
            - more
            - resource
            - device
            - connection
            - peer-device
            - path
    -
      name: state-change-ntf
      doc: >-
        An object was created, changed, renamed or deleted. A listener
        subscribes, dumps state-get, and then applies the queued events. If one
        of those is a rename, it has to dump again. A gap in nlmsg_seq, which
        all notifications share, means that one was lost.
      attribute-set: state-change
      mcgrp: events
      event:
        attributes:
          - action
          - more
          - resource
          - device
          - connection
          - peer-device
          - path
    -
      name: helper-ntf
      doc: A usermode helper is about to start or has exited.
      attribute-set: drbd2
      mcgrp: events
      event:
        attributes:
          - context
          - helper
    -
      name: device-cbt-flush
      doc: Reserved for writing out changed block tracking.
    -
      name: device-cbt-start
      doc: Reserved for starting changed block tracking.
    -
      name: device-cbt-stop
      doc: Reserved for stopping changed block tracking.
    -
      name: device-cbt-status
      doc: Reserved for querying changed block tracking.

mcast-groups:
  list:
    -
      name: events
