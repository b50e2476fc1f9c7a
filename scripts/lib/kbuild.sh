# shellcheck shell=bash
# Sourced: configuring and building the kernel in SRC (default TREE) into OUT, with the make variables of the array KBUILD.

need_gcc
DRIVER=drivers/block/drbd
KCONFIG=$TOP/scripts/kconfig
KBUILD=()
# Options for 32 bits. With -O2, gcc hides a 64-bit division by a constant behind a multiplication.
# shellcheck disable=SC2034  # used by those who source this
BITS_32=(CC_OPTIMIZE_FOR_PERFORMANCE=n CC_OPTIMIZE_FOR_SIZE=y FRAME_WARN=1024)

kmake() {
	make -s -C "${SRC:-$TREE}" O="$OUT" -j"$JOBS" CC="ccache gcc" HOSTCC="ccache gcc" LOCALVERSION= "${KBUILD[@]}" "$@" </dev/null
}

# configure TARGET FRAGMENT...: "make TARGET", then the fragments; fails unless Kconfig grants the last word of each on
# every symbol. Does nothing when neither they nor the driver's Kconfig files have changed.
configure() {
	local target=$1 wishes stamp line bad=0
	shift
	wishes=$(cat /dev/null "$@" | awk -F= '/^CONFIG_/ { wish[$1] = $0 } END { for (name in wish) print wish[name] }' | sort)
	stamp=$({ say "$target ${KBUILD[*]} $wishes"; find "${SRC:-$TREE}/$DRIVER" -name 'Kconfig*' | sort | xargs cat; } | sha256sum)
	[ "$(cat "$OUT/stamp" 2>/dev/null)" != "$stamp" ] || return 0
	mkdir -p "$OUT"
	rm -f "$OUT/stamp"
	kmake "$target"
	say "$wishes" >"$OUT/wishes"
	(cd "$OUT" && "$TREE/scripts/kconfig/merge_config.sh" -Q -m .config wishes >/dev/null)
	kmake olddefconfig
	for line in $wishes; do
		case $line in
		*=n) ! grep -q "^${line%=n}=" "$OUT/.config" ;;
		*) grep -qxF "$line" "$OUT/.config" ;;
		esac || { say "error: Kconfig does not grant $line"; bad=1; }
	done
	[ $bad = 0 ] || return 1
	say "$stamp" >"$OUT/stamp"
}

# compile_driver ARCH: compile the driver with W=1, and nothing else. Fails on a warning, and on a symbol that neither
# the driver defines nor the kernel exports on ARCH (a directory of arch/).
compile_driver() {
	# With -Werror an object that has a warning is compiled again by the next run.
	kmake -k W=1 "KCFLAGS=-Werror" "$DRIVER/"
	"$TOP/scripts/lib/undefined-symbols" "$OUT" "$1"
}

# use_lab_kernel CONFIG: set OUT and KBUILD for a kernel of the lab
use_lab_kernel() {
	# shellcheck disable=SC2153  # BUILD is of common.sh
	OUT=$BUILD/k/$1 KBUILD=()
	[[ $1 = uml* ]] || return 0
	KBUILD=(ARCH=um "CFLAGS_vector_kern.o=-include $KCONFIG/uml-vector.h" "CFLAGS_irq.o=-include $KCONFIG/uml-irq.h"
		CFLAGS_{qspinlock,qrwlock,osq_lock,mutex,rwsem}".o=-include $KCONFIG/uml-yield.h")
	grep -qx CONFIG_KASAN=y "$KCONFIG/$1.config" || return 0
	KBUILD+=("CFLAGS_stacktrace.o=-include $KCONFIG/uml-stacktrace.h")
	# KASAN would slow down the whole kernel and its build: it watches only the driver. Make expands this for each object.
	KBUILD+=("KASAN_SANITIZE=\$(if \$(filter $DRIVER/%,\$(filter-out $DRIVER/tests/%,\$@)),y,n)")
}

# build_lab_modules SOURCE OBJECTS MODULES: build the driver in SOURCE as an external module for the kernel "uml".
# MODULES becomes a value for LAB_MODULES.
build_lab_modules() {
	local source=$1 objects=$2 modules=$3 release
	use_lab_kernel uml
	release=$(<"$OUT/include/config/kernel.release")
	SRC=$TREE kmake M="$source" MO="$objects" CONFIG_DRBD_ENGINE_9=y CONFIG_DRBD_KUNIT_TEST= CONFIG_DRBD_TRANSPORT_KUNIT_TEST= modules
	rm -rf "$modules"
	cp -a "$BUILD/modules/uml-9" "$modules"
	rm -r "$modules/lib/modules/$release/kernel/$DRIVER"/*
	(cd "$objects" && sed 's/\.o$/.ko/' modules.order | xargs cp -t "$modules/lib/modules/$release/kernel/$DRIVER")
	depmod -b "$modules" "$release"
}
