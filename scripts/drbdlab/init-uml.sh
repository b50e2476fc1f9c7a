#!/bin/sh
# First program of a test machine under User Mode Linux, whose root is the host's, read-only: puts an overlay in
# memory above it and makes that the root; the rest is as under QEMU.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
mount -t proc proc /proc
here=${0%/*}
# shellcheck disable=SC2013  # words are meant
for word in $(cat /proc/cmdline); do
	case $word in
	lab.agent=*) agent=${word#*=} ;;
	lab.modules=*) modules=${word#*=} ;;
	lab.threaded_napi) threaded_napi=1 ;;
	esac
done
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
mount -t tmpfs -o mode=755,size=50% rw /mnt
mkdir -p /mnt/upper /mnt/work /mnt/new
mount -t overlay -o lowerdir=/,upperdir=/mnt/upper,workdir=/mnt/work overlay /mnt/new ||
	echo "lab: cannot mount the overlay"
# disks and network cards have the names that they have under QEMU
for disk in /dev/ubd[a-z]; do
	[ -b "$disk" ] && ln "$disk" "/dev/vd${disk#/dev/ubd}"
done
for nic in /sys/class/net/vec*; do
	[ -e "$nic" ] && ip link set "${nic##*/}" name "eth${nic##*/vec}"
done
cd /mnt/new || exit 1
mkdir -p old usr/lib/modules
# shellcheck source=scripts/drbdlab/init-common.sh
. "$here/init-common.sh"
if [ -n "${threaded_napi:-}" ]; then
	for nic in sys/class/net/eth*; do
		echo 1 >"$nic/threaded"
	done
fi
mount --bind "$modules/lib/modules" usr/lib/modules
cp "$agent" run/lab/agent
mount --make-rprivate /
pivot_root . old
exec /run/lab/agent /dev/ttyS0
