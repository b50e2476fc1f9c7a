# shellcheck shell=bash
# Sourced: builds the simulation of clusters.
. "$(dirname "${BASH_SOURCE[0]}")/../common.sh"

need_gcc
here=$TOP/scripts/sim
driver=$(realpath "${SIM_DRIVER:-$TOP/drivers-block-drbd}")
kernel=$(realpath -m "${SIM_KERNEL:-$TREE}")
out=$(realpath -m "${SIM_OUT:-$BUILD/sim}")
[ -e "$kernel/include/linux/blkdev.h" ] || die "no kernel tree in $kernel: run scripts/base, or set SIM_KERNEL"

# build_cluster fast|checked|coverage [VARIABLE=VALUE...]: see kernel/Makefile; sets obj, the directory of the program
build_cluster() {
	obj=$out/cluster-$1
	[ -z "${SIM_DRIVER:-}" ] || obj+=-$(cksum <<<"$driver" | cut -d ' ' -f 1)
	make -rsk -j "$JOBS" -f "$here/kernel/Makefile" KERNEL="$kernel" DRIVER="$driver" OUT="$obj" FLAVOR="$1" "${@:2}" >&2
}
