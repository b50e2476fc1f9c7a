# shellcheck shell=bash
# Sourced: compiles the driver's pure files (proto/, *_rules.c) and what uses them, in user space. Objects are kept
# under $SIM_OUT and shared between the scripts.
. "$(dirname "${BASH_SOURCE[0]}")/../common.sh"

need_gcc
here=$TOP/scripts/sim
driver=$TOP/drivers-block-drbd
out=${SIM_OUT:-$BUILD/sim}
pure=("$driver"/proto/*.c "$driver"/*/*_rules.c "$TOP/kunit/actlog_replay.c")
# The suites include "../meta/...": any directory of the driver can stand in for tests/.
includes=(-I "$here/include" -iquote "$driver" -iquote "$driver/proto" -iquote "$TOP/kunit")
export UBSAN_OPTIONS=print_stacktrace=1

# flavor checked|fast: sets cc, the compiler with its options, and obj, the directory of its objects
flavor() {
	cc=(gcc -std=gnu23 -fno-strict-aliasing -Werror -Wall -Wextra -Wno-override-init -Wno-sign-compare
		-Wno-missing-field-initializers -Wno-unused-parameter -Wno-type-limits -Wno-format-zero-length -Wno-clobbered
		-Wno-unterminated-string-initialization -Wdeclaration-after-statement "${includes[@]}")
	case $1 in
	checked) cc+=(-O1 -g1 -fno-omit-frame-pointer "-fsanitize=address,undefined" -fno-sanitize-recover=undefined) ;;
	fast) cc+=(-O2 -g1) ;;
	esac
	obj=$out/$1
}

up_to_date() { # up_to_date OBJECT COMMAND: made by that command, and newer than all that the compiler read
	local words file
	[ -e "$1" ] && [ -e "$1.cmd" ] && [ "$(<"$1.cmd")" = "$2" ] || return 1
	# shellcheck disable=SC2162  # backslashes continue lines
	read -a words <"$1.d"
	for file in "${words[@]:1}"; do
		[ -e "$file" ] && [ ! "$file" -nt "$1" ] || return 1
	done
}

# in_parallel FUNCTION ARGUMENT...: calls it for each, $JOBS at a time; fails at the end if a call has failed
in_parallel() {
	local argument pid pids=() rc=0
	for argument in "${@:2}"; do
		while [ "$(jobs -rp | wc -l)" -ge "$JOBS" ]; do wait -n || true; done
		"$1" "$argument" &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || rc=1; done
	return $rc
}

compile_one() {
	local name=${1##*/}
	local object=$obj/${name%.c}.o command=("${cc[@]}" -std=gnu11 "${options[@]}" -c "$1")
	! up_to_date "$object" "${command[*]}" || return 0
	rm -f "$object.cmd"
	"${command[@]}" -MMD -MF "$object.d" -o "$object" && say "${command[*]}" >"$object.cmd"
}

# compile [OPTION...] SOURCE...: files of the kernel, in its dialect of C, into $obj; appends to the array "objects"
compile() {
	local options=() name
	while [[ $1 = -* ]]; do options+=("$1"); shift; done
	mkdir -p "$obj"
	in_parallel compile_one "$@" || exit 1
	for name in "${@##*/}"; do objects+=("$obj/${name%.c}.o"); done
}

# compile_pure checked|fast: chooses the flavor, and begins "objects" with the pure files
compile_pure() {
	flavor "$1"
	objects=()
	if [ "$1" = checked ]; then
		compile --coverage "${pure[@]}"
		objects+=(-lgcov)
	else
		compile "${pure[@]}"
	fi
}
