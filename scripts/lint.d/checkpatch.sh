# shellcheck shell=bash
# Sourced: what scripts/lint and scripts/sign-off have in common when they run checkpatch.pl.

# A generator's form is not ours to choose; check-ynl sees to it that these files are what it makes. Nor is that of
# tracepoints: TRACE_EVENT() is no C that checkpatch knows.
handmade() { # handmade FILE: the patch without the files that ynl makes, tracepoints, and deleted files
	awk '/^diff --git / { other = / b\/[^ ]*([-_]gen\.[ch]|\/trace\.h)$/ } /^deleted file/ { other = 1 } !other' "$1"
}

maintained() { # maintained PART-DIRECTORY: DRBD's entry in MAINTAINERS has every file that the part adds
	local pattern file
	while read -r file; do
		while read -r pattern; do
			# shellcheck disable=SC2053  # a pattern is meant
			if [[ $file == $pattern || ($pattern == */ && $file == $pattern*) ]]; then continue 2; fi
		done < <(awk '/^DRBD / { on = 1 } /^$/ { on = 0 } on && $1 == "F:" { print $2 }' "$TREE/MAINTAINERS")
		return 1
	done < <(awk '/^new file mode/ { new = 1 } new && sub(/^\+\+\+ b\//, "") { print; new = 0 }' "$1"*.patch)
}
