#!/bin/sh
# shellcheck shell=dash
# Sourced by the first program of a test machine, in the directory that becomes its root: file systems, name, network.
node=0 nics=1
# shellcheck disable=SC2013  # words are meant
for word in $(cat /proc/cmdline); do
	case $word in
	lab.node=*) node=${word#*=} ;;
	lab.nics=*) nics=${word#*=} ;;
	esac
done

mount -t tmpfs -o mode=755 run run
mkdir -p run/lock run/lab var/lib/drbd dev proc sys tmp
mount -t tmpfs -o mode=1777 tmp tmp
mount -t tmpfs -o mode=755 varlibdrbd var/lib/drbd
mount --move /proc proc
mount --move /sys sys
mount --move /dev dev
mkdir -p dev/pts dev/shm
mount -t devpts -o ptmxmode=666,mode=620 devpts dev/pts
mount -t debugfs debugfs sys/kernel/debug
mount -t tracefs tracefs sys/kernel/tracing
mount -t configfs configfs sys/kernel/config
ln -sf /proc/self/fd dev/fd
ln -sf /proc/self/fd/0 dev/stdin
ln -sf /proc/self/fd/1 dev/stdout
ln -sf /proc/self/fd/2 dev/stderr
hostname "node$node"
echo "node$node" > etc/hostname
# DRBD asks its helper programs by path; the machine has no network but the cluster's.
rm -rf etc/drbd.d
mkdir -p etc/drbd.d
ip link set lo up
nic=0
while [ $nic -lt "$nics" ]; do
	ip addr add "10.77.$nic.$((node + 1))/24" dev "eth$nic"
	ip -6 addr add "fd77:0:0:$nic::$((node + 1))/64" dev "eth$nic" nodad 2>/dev/null ||
		ip -6 addr add "fd77:0:0:$nic::$((node + 1))/64" dev "eth$nic"
	ip link set "eth$nic" up
	nic=$((nic + 1))
done
# No locale: loading one makes every short command a quarter slower.
export PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM=linux
export DM_DISABLE_UDEV=1
# bash looks these up when it starts, and would block on a frozen file system that is mounted there.
unset PWD OLDPWD
