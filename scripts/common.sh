# shellcheck shell=bash
# Sourced by every script of the workshop: places, and how a long step shows itself.
#
# TOP    the repository               TREE  the base kernel with the sources as they are now
# BUILD  everything that can be made again (never committed)
# LOGS   one log file per step        PY    Debian's python3 (its modules come as packages)

set -euo pipefail

TOP=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
BUILD=${BUILD:-$TOP/build}
TREE=$BUILD/src
LOGS=$BUILD/logs
PY=/usr/bin/python3
JOBS=${JOBS:-$(nproc)}
export TOP BUILD TREE LOGS PY JOBS
unset MAKEFLAGS MAKELEVEL	# variables given to our Makefile are not for the kernel's
mkdir -p "$LOGS"

# Debian's tools first: an interpreter of another make may stand in front of them. But gcc stays the caller's, or $GCC, with its gcov.
GCC=$(command -v "${GCC:-gcc}" || true)
export GCC PATH="$BUILD/gcc:/usr/sbin:/usr/bin:/sbin:/bin:$PATH"
if [ -n "$GCC" ] && [ ! "$BUILD/gcc/gcc" -ef "$GCC" ]; then
	mkdir -p "$BUILD/gcc"
	ln -sfn "$GCC" "$BUILD/gcc/gcc"
	ln -sfn "${GCC%gcc*}gcov${GCC##*gcc}" "$BUILD/gcc/gcov"
fi
# The same object for the same source, whoever builds it and when (ccache, deterministic export).
export KBUILD_BUILD_TIMESTAMP="1970-01-01 00:00:00" KBUILD_BUILD_USER=drbd KBUILD_BUILD_HOST=lab
export CCACHE_DIR=${CCACHE_DIR:-$BUILD/ccache} CCACHE_BASEDIR="$BUILD" CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=time_macros CCACHE_DEPEND=1
export GIT_CONFIG_COUNT=2 GIT_CONFIG_KEY_0=gc.auto GIT_CONFIG_VALUE_0=0 \
	GIT_CONFIG_KEY_1=advice.detachedHead GIT_CONFIG_VALUE_1=false

say()  { printf '%s\n' "$*"; }
note() { printf 'NOTICE: %s\n' "$*" >&2; }
die()  { blame "$*"; printf 'ERROR: %s\n' "$*" >&2; exit 1; }

# blame TEXT: record the cause of a failure in the file $WHY, whose first line the Makefile prints last
blame() { [ -z "${WHY:-}" ] || printf '%s\n' "${1%%$'\n'*}" >>"$WHY"; }

in_repository() { # filter: paths of the copies in TREE become those of the files that one edits
	sed -E "s#($TREE|(\.\./)+src)/drivers/block/drbd/tests/#kunit/#g; s#($TREE|(\.\./)+src)/drivers/block/drbd/#drivers-block-drbd/#g"
}

first_error() { # first_error LOG: its most telling line
	{ grep -aiE -m1 '(error|warning|failed):|^E: ' "$1" || grep -av '^\s*$' "$1" | tail -n 1 || true; } | in_repository | cut -c1-200
}

need_gcc() {
	local version
	[ -n "$GCC" ] || die "GCC 16 or later is needed; put it into PATH as gcc, or set GCC"
	version=$("$GCC" -dumpversion)
	[ "${version%%.*}" -ge 16 ] || die "GCC 16 or later is needed, but $GCC is version $version; set GCC to choose another"
}

need_tree() { # bring TREE up to date with the sources, once for a script and all that it starts
	[ -z "${TREE_READY:-}" ] || return 0
	"$TOP/scripts/base"
	export TREE_READY=1
	"$TOP/scripts/series" sync 2>"$LOGS/sync.log" || die "$(tail -n 1 "$LOGS/sync.log" | sed 's/^ERROR: //'); log: $LOGS/sync.log"
}

elapsed() { # elapsed SECONDS -> "1m05s"
	printf '%dm%02ds' $(($1 / 60)) $(($1 % 60))
}

# step TITLE LOGNAME COMMAND... - run COMMAND with its output in $LOGS/LOGNAME.log, show the elapsed
# time while it runs (on a terminal) and when it ended; on failure the log's path and its last lines.
step() {
	local title=$1 log="$LOGS/$2.log" start=$SECONDS rc=0 pid ticker=
	shift 2
	if [ -t 1 ]; then
		( while sleep 1; do
			printf '\r%-58s %8s ' "$title ..." "$(elapsed $((SECONDS - start)))"
		done ) & ticker=$!
	fi
	set -m	# a process group of its own: an interrupt ends all that the step has started
	WHY='' "$@" >"$log" 2>&1 </dev/null & pid=$!
	set +m
	# shellcheck disable=SC2064  # the ids of now are meant
	trap "kill -- -$pid $ticker 2>/dev/null; wait $pid 2>/dev/null; exit 130" INT TERM
	wait "$pid" || rc=$?
	trap - INT TERM
	if [ -n "$ticker" ]; then kill "$ticker" 2>/dev/null; wait "$ticker" 2>/dev/null || true; printf '\r'; fi
	if [ "$rc" = 0 ]; then
		printf '%-58s %8s  ok\n' "$title" "$(elapsed $((SECONDS - start)))"
	else
		printf '%-58s %8s  FAILED (%s)\n' "$title" "$(elapsed $((SECONDS - start)))" "$rc"
		printf '  log: %s, last lines:\n' "$log"
		sed -E '/^make(\[[0-9]+\])?: (Target|\*\*\* \[)/d' "$log" | tail -n "${STEP_TAIL:-25}" | in_repository | sed 's/^/  | /'
		blame "$title: $(first_error "$log"); log: $log"
	fi
	return "$rc"
}
