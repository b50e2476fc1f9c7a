#!/bin/bash
# Runs in a test machine: undoes what a scenario did, then prints the state of the machine. That
# must be the same as after the boot for the machine to be used again (see pool.py).
#
# Starting a program is expensive in the machine, so this uses shell builtins wherever it can.
shopt -s nullglob dotglob extglob globstar
tracing=/sys/kernel/tracing

contains() { # contains FILE TEXT
	local text
	read -r -d '' text <"$1"
	[[ $text = *"$2"* ]]
}

remove_resources() {
	local kind name peer
	# The 8.4 tools have neither "secondary --force" nor "down all".
	if contains /proc/drbd "(api:1/"; then
		! contains /proc/mounts " /mnt " || umount /mnt
		drbdsetup events2 --now | while read -r _ kind name _; do
			[ "$kind" != resource ] || drbdsetup down "${name#name:}"
		done
		return
	fi
	drbdsetup events2 --now | while read -r _ kind name peer _; do
		case $kind in
		resource) drbdsetup secondary --force "${name#name:}" ;;
		connection) drbdsetup disconnect --force "${name#name:}" "${peer#peer-node-id:}" ;;
		esac
	done
	! contains /proc/mounts " /mnt " || umount /mnt
	drbdsetup down all
}

undo() {
	local device name
	kill -KILL -1
	for device in /sys/block/dm-*/dm; do
		contains "$device/suspended" 0 || dmsetup resume "$(<"$device/name")"
	done
	# A killed process may keep a device open for a moment. The caller has a timeout.
	while [ -e /sys/module/drbd ]; do
		remove_resources
		modprobe -r drbd || sleep 0.1
	done
	# With lockdep, a socket that is still closing keeps the transport module in use.
	while read -r name _ </proc/modules; do
		modprobe -r "$name" || break
	done
	for device in /sys/block/dm-*; do
		[ ! -e "$device" ] || dmsetup remove_all
	done
	for device in /sys/block/loop*/loop; do
		[ ! -e "$device" ] || losetup --detach-all
	done
	if contains $tracing/set_event : || ! contains $tracing/trace_clock "[local]"; then
		: >$tracing/set_event
		echo local >$tracing/trace_clock # also empties the buffer
	fi
	tc qdisc del dev eth0 root
	# Writing to a device that does not exist leaves a regular file of its name.
	rm -rf /dev/drbd* /run/!(lab|lock) /run/lock/* /tmp/* /etc/drbd.conf /etc/drbd.d/* /var/lib/drbd/*
	dmesg --clear
}

show() { # show FILE...
	local file text
	for file; do
		read -r -d '' text <"$file"
		printf '%s: %s\n' "$file" "$text"
	done
}

describe() {
	local file state name stat
	show /proc/modules /proc/mounts /proc/sys/kernel/tainted $tracing/{set_event,trace_clock,tracing_on}
	tc qdisc show
	# /old/mnt/upper has all that was changed in the root file system.
	for file in /sys/block/!(loop*) /sys/block/loop*/loop /{dev,run,tmp,var/lib/drbd,old/mnt/upper}/**; do
		echo "file $file"
	done
	# Kernel threads are children of process 2.
	for file in /proc/!(1|2|$$|*[!0-9]*)/stat; do
		read -r stat <"$file" && [[ $stat != *") "@(Z|? 2)" "* ]] && echo "process $stat"
	done
	# A closed socket that still has something to send would show up in the next capture.
	for file in /proc/net/tcp{,6}; do
		while read -r _ name _ state _; do
			[[ $state = @(st|06) ]] || echo "socket $name in state $state"
		done <"$file"
	done
}

undo >&2
describe
