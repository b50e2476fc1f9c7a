"""Every kind and shape of request, from the application to the disks of the peers; and who answers reads."""

import re

from test_control_plane import DISKS, NET, bring_up, disks, finish, long, skip_initial_sync, start_fresh, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_report import EVENTS
from test_verify import verify

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

LOWER = "/dev/mapper/lower"
LOOP = "/dev/loop0"


def above(cluster, nodes, device, make, **sections):
    """A resource in sync, on the `device` that make(node) puts above each node's disk."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    lab.parallel(make)
    options = {"options": {"auto-promote": "no"}, "net": NET, "disk": FAST}
    resource = Resource(lab, volumes=((0, device),),
                        options={name: {**values, **sections.get(name, {})} for name, values in options.items()})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return lab, resource


def lower(node):
    """LOWER, which can be made to hang or fail."""
    node.dm_create("lower", "/dev/vda")


def statistics(node):
    """What iostat shows of the device."""
    fields = [int(word) for word in node.sh("cat /sys/block/drbd0/stat").split()]
    return {"read": fields[2] * 512, "written": fields[6] * 512, "in flight": fields[8], "discarded": fields[13] * 512}


def test_requests_of_every_shape(cluster):
    """Writes, zeroes and discards across every border: each disk is what a model on the host says."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    model = bytearray(9 * MIB)
    counted = {"written": 0, "discarded": 0}

    def write(start, size):
        word = f"{start}+{size}\n".encode()
        model[start:start + size] = (word * size)[:size]
        counted["written"] += size
        lab[0].sh(f"yes {start}+{size} | dd of={resource.device} bs={size} count=1 seek={start} iflag=fullblock "
                  "oflag=direct,seek_bytes")

    def clear(start, size, zeroes):
        model[start:start + size] = bytes(size)
        counted["written" if zeroes else "discarded"] += size
        lab[0].sh(f"blkdiscard -f {'-z' * zeroes} -o {start} -l {size} {resource.device}")

    def check():
        for node in lab:
            data = node.disks[0].path.read_bytes()
            assert not [n // 512 for n in range(0, len(model), 512) if data[n:n + 512] != model[n:n + 512]], node.name

    write(2 * MIB + 512, 3 * MIB + 1024)    # more than a packet, in two extents of the activity log
    write(3584, 1024)                       # parts of two blocks of the bitmap
    write(8 * MIB - 512, 1024)
    write(512, 512)
    clear(2 * MIB + 1536, 65536 + 512, zeroes=True)
    clear(4 * MIB - 65536, 131072, zeroes=False)
    check()
    # The same through the bitmap.
    lab[2].sh(f"drbdadm disconnect {resource.name}")
    write(7680, 1024)
    clear(3 * MIB - 512, 1024, zeroes=True)
    clear(4 * MIB + 131072, 65536, zeroes=False)
    resource.reconnect(lab[2])
    in_sync(lab, resource)
    check()
    assert statistics(lab[0]).items() >= {**counted, "in flight": 0}.items()
    resource.secondary(lab[0])
    finish(lab, resource)


def bios(node):
    """(flags, sector, sectors) of what was submitted to the node's disk, since the last time."""
    number = node.sh("stat -c %Hr,%Lr /dev/vda").strip()
    text = node.sh(f"cat {EVENTS}/trace; echo > {EVENTS}/trace")
    return [(flags, int(sector), int(sectors))
            for flags, sector, sectors in re.findall(rf"block_bio_queue: {number} (\w+) (\d+) \+ (\d+)", text)]


def test_flush_and_fua(cluster):
    """What has to be stable is so on the disks of the peers, and they flush between writes that depend on each other."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    peers = lab.nodes[1:]
    # These disks have a cache and no FUA. The device offers it nevertheless.
    resource.primary(lab[0])
    write = f"dd if=/dev/urandom of={resource.device} bs=4k"
    lab[0].sh(f"{write} count=1 oflag=direct")
    lab.all(f"echo counter > {EVENTS}/trace_clock; echo 1 > {EVENTS}/events/block/block_bio_queue/enable")

    def flushed_in_between(node):
        seen = bios(node)
        between = seen[seen.index(("WS", 80, 8)):seen.index(("WS", 88, 8))]
        return any(flags.startswith("FW") and not sectors for flags, _, sectors in between)

    lab[0].sh(f"{write} count=1 seek=5 oflag=direct,dsync")
    for node in peers:
        assert ("WFS", 40, 8) in bios(node), node.name
    # The commit of a journal wants all before it to be stable, and itself.
    lab[0].sh(f"mkfs.ext4 -q -E nodiscard,lazy_journal_init {resource.device} 4M && mount -o ro {resource.device} /mnt && "
              "mount -o remount,rw /mnt && touch /mnt/file && sync")
    for node in peers:
        assert any(flags.startswith("FWF") and sectors for flags, _, sectors in bios(node)), node.name
    assert lab[0].run(f"drbdadm secondary {resource.name}").rc, "demoted below a file system that writes"
    lab[0].sh("umount /mnt")

    lab[2].sh("drbdsetup disk-options 0 --disk-flushes=no")
    lab.parallel(bios, peers)
    lab[0].sh(f"{write} count=2 seek=10 oflag=direct")
    assert flushed_in_between(lab[1])
    assert not flushed_in_between(lab[2])
    resource.secondary(lab[0])
    finish(lab, resource)


def test_blocks_of_4_kib(cluster):
    """The largest logical block of the disks is that of all nodes, as long as that disk is there."""
    sizes = (512, 2048, 4096)
    lab, resource = above(cluster, 3, LOOP, lambda node: node.sh(f"losetup -b {sizes[node.number]} {LOOP} /dev/vda"),
                          net={"verify-alg": "crc32c"})

    def has_blocks_of(node, size):
        node.wait_until(f"grep -x {size} /sys/block/drbd0/queue/logical_block_size", timeout=60)

    for node in lab:
        has_blocks_of(node, 4096)
    resource.primary(lab[0])
    small = f"dd if=/dev/urandom of={resource.device} bs=2k count=1 seek=1 oflag=direct"
    assert lab[0].run(small).rc
    data = Fio(resource.device, MIB // 4, offset=MIB, bs="4k", rw="randwrite")
    data.write(lab[0])
    resource.down([lab[2]])
    has_blocks_of(lab[0], 2048)
    lab[0].sh(small)
    resource.up([lab[2]])
    in_sync(lab, resource)
    has_blocks_of(lab[0], 4096)
    resource.secondary(lab[0])
    resource.primary(lab[2])
    data.verify(lab[2])
    resource.secondary(lab[2])
    verify(resource, lab[2], lab[0])
    assert resource.out_of_sync(lab[2], lab[0]) == 0
    assert_identical(resource)
    finish(lab, resource)


def test_who_answers_reads(cluster):
    """Reads go where read-balancing says, and to another node if one fails or is lost."""
    lab, resource = above(cluster, 3, LOWER, lower, disk={"on-io-error": "detach"})
    resource.primary(lab[0])
    # Behind the driver's back, so that data tells where it is from.
    for node in lab:
        node.sh(f"tr '\\0' {node.number} </dev/zero | dd of={LOWER} bs=256k count=1 iflag=fullblock oflag=direct")
    read = f"dd if={resource.device} bs=32k count=8 iflag=direct status=none | fold -w 32768 | cut -c 1 | tr -d '\\n'"
    for policy, wanted in (("prefer-local", "0{8}"), ("prefer-remote", "(12){4}|(21){4}"),
                           ("round-robin", "(0102|0201|1020|2010){2}"), ("64K-striping", "(00[12][12]){2}")):
        lab[0].sh(f"drbdsetup disk-options 0 --read-balancing={policy}")
        assert re.fullmatch(wanted, lab[0].sh(read)), policy

    lab[0].dm_behave("lower", "/dev/vda", "error")
    assert re.fullmatch("[12]{8}", lab[0].sh(read))
    disks(resource, lab[0], "Diskless")
    # A read hangs at a peer, which is lost then.
    lab[1].sh("dmsetup suspend --nolockfs lower")
    reading = lab[0].spawn(read)
    while not resource.peer_devices(lab[1], lab[0])[0]["unacked"]:
        assert not reading.done.is_set(), "node 1 was not asked"
    assert statistics(lab[0])["in flight"] == 1
    lab[1].kill()
    lab[0].sh(f"drbdsetup disconnect --force=yes {resource.name} 1")
    assert reading.check().out == "2" * 8
    # What was tried twice counts once.
    assert statistics(lab[0]).items() >= {"read": 6 * 8 * 32768, "in flight": 0}.items()
    lab[2].dm_behave("lower", "/dev/vda", "error")
    assert "Input/output error" in lab[0].run(read).err
    resource.down([lab[0], lab[2]])


@long
def test_two_primaries(cluster):
    """Both write, each somewhere else. Writes to one place at the same time are noticed, and end the connection."""
    lab, resource = above(cluster, 2, LOWER, lower, net={"allow-two-primaries": "yes"})
    loads = [Fio(resource.device, MIB, offset=n * MIB, seed=n, bs="8k", rw="randwrite") for n in (0, 1)]
    for node in lab:
        resource.primary(node)
    lab.parallel(lambda node: loads[node.number].write(node))
    lab.parallel(lambda node: loads[1 - node.number].verify(node))
    assert_identical(resource)

    write = f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct"
    lab[0].sh("dmsetup suspend --nolockfs lower")
    first = lab[0].spawn(write)
    while not statistics(lab[0])["in flight"]:
        assert not first.done.is_set(), "written without a disk"
    lab.disturbed = True
    second = lab[1].spawn(write)
    lab[0].wait_until("dmesg | grep 'Concurrent writes detected: local=0s +4096, remote=0s +4096'")
    lab[0].sh("dmsetup resume lower")
    first.check()
    second.check()
    wait_view(resource, lab[0], lambda seen: seen[2][lab[1].name][0] != "Connected", "still connected")
    finish(lab, resource)
