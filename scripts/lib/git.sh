# shellcheck shell=bash
# Sourced: what the scripts that apply the stored patches with git have in common.

PATCHES=${PATCHES:-$TOP/patches}
SERIES=${SERIES:-$TOP/series}

# git in a directory, independent of anybody's configuration
git_in() { # git_in DIR ARGUMENTS...
	local dir=$1
	shift
	GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null git -C "$dir" \
		-c user.name="DRBD for-7.x" -c user.email=drbd-dev@lists.linux.dev -c commit.gpgSign=false \
		-c core.hooksPath=/dev/null -c core.looseCompression=0 -c core.compression=0 -c gc.auto=0 \
		-c am.threeWay=false -c diff.external= -c diff.mnemonicPrefix=false "$@"
}

tree_git() { # git in the work tree
	git_in "$TREE" "$@"
}

# On another base than the pinned one, hunks have moved and removed files have changed.
other_base() {
	. "$TOP/scripts/base.conf"
	[ "$(tree_git config drbd.base)" != "$VERSION" ]
}

use_rebased_patches() { # use_rebased_patches DIR: on another base, PATCHES becomes a copy in DIR that fits it
	other_base || return 0
	say "NOTICE: the base is not the pinned one; using the patches as make export would write them for it"
	rm -rf "$1"
	"$TOP/scripts/series" rebase "$1"
	cp "$PATCHES/cover.txt" "$1/patches"
	PATCHES=$1/patches
}

overview() { # the mail that introduces all parts: patches/cover.txt, and a list of the parts
	local part
	sed -n '1,/^Date: /p' "$PATCHES/$(head -n1 "$SERIES" | cut -d/ -f1)/0000-cover-letter.patch"
	sed '1s/^/Subject: [RFC] /' "$PATCHES/cover.txt"
	printf '\nThe parts, in order, with the number of their patches:\n\n'
	for part in $(cut -d/ -f1 "$SERIES" | uniq); do
		printf '%4d  %s\n' "$(grep -c "^$part/" "$SERIES")" "$(head -n1 "$PATCHES/$part/cover.txt")"
	done
}

# git am writes the index of the whole kernel once a patch. So patches are applied to a repository of their own, which
# has only those files of the base that they touch, and the commits are put onto the base afterwards: seconds, not minutes.
small_base() { # small_base DIR: make it, with the base as tag base
	local dir=$1 touched
	mkdir -p "$dir"
	# shellcheck disable=SC2046
	mapfile -t touched < <(sed -n 's|^--- a/||p' $(series_patches) /dev/null | sort -u)
	# what earlier patches have added is not in the base
	mapfile -t touched < <([ ${#touched[@]} = 0 ] || tree_git ls-tree -r --name-only base -- "${touched[@]}")
	[ ${#touched[@]} = 0 ] || tree_git archive base -- "${touched[@]}" | tar -x -C "$dir"
	git_in "$dir" init -q -b drbd
	git_in "$dir" add -A -f .
	git_in "$dir" commit -q --allow-empty -m base
	git_in "$dir" tag base
}

graft() { # graft DIR REF: what was committed in DIR since its base becomes REF of the work tree's repository
	local dir=$1 ref=$2 from to
	from=$(git_in "$dir" rev-parse base) to=$(tree_git rev-parse base)
	tree_git update-ref "$ref" "$to"
	git_in "$dir" fast-export --reference-excluded-parents --refspec "refs/heads/drbd:$ref" base..drbd |
		LC_ALL=C sed "s/^from $from\$/from $to/" | tree_git fast-import --quiet --force
}

series_patches() { # the patch files in order, as paths
	[ ! -e "$SERIES" ] || sed "s|^|$PATCHES/|" "$SERIES"
}

subject_of() { # subject of a patch file, unfolded, without [PATCH]
	git mailinfo /dev/null /dev/null <"$1" | sed -n 's/^Subject: //p'
}
