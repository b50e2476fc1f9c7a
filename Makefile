# The front door. `make help` lists what there is; every target is a script that can be run by itself.

SHELL := /bin/bash
.DEFAULT_GOAL := help
KERNEL ?= uml
BUILD ?= $(CURDIR)/build

.PHONY: help demo demo-upgrade quick check check-long export series tree import kernels kunit sim lint cross bisect scenarios bench mbox clean

help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /\1\t/' | expand -t 14
	@echo; echo 'Variables: KSRC=DIR (kernel tree instead of the pinned base), JOBS=N. See also scripts/series --help.'

# These end with the cause of a failure, which scripts write to the file WHY. $(error) makes it make's own last line.
why = $(BUILD)/logs/$(1).why
demo demo-upgrade quick check check-long: %: run-%
	@$(if $(wildcard $(call why,$@)),$(error $(shell head -n 1 $(call why,$@))))
run-%:
	@mkdir -p $(BUILD)/logs; export WHY=$(call why,$*); rm -f $$WHY; \
	if $(command_$*); then rm -f $$WHY; else echo "make $* failed; logs: $(BUILD)/logs" >>$$WHY; fi

demo: ## boot a cluster, replicate, kill the primary, verify every byte, resynchronise
command_demo = scripts/build-kernel uml && scripts/demo

demo-upgrade: ## upgrade a pair from the 8.4 driver under load, go back, and grow to three nodes
command_demo-upgrade = scripts/build-kernel uml && scripts/demo --upgrade

quick: ## incremental build, KUnit suites, lint of what is not committed; T=name adds scenarios
command_quick = scripts/check --quick

check: ## what CI runs, with one summary at the end
command_check = scripts/check

check-long: ## long scenarios, KASAN, kmemleak, emulated x86, other architectures, every patch: hours
command_check-long = scripts/check --long

# As they were typed: make would expand a $ in them.
export: export subject := $(value PATCH)
export: export message := $(value MSG)
export: ## edits of the sources -> patches; PATCH=name [MSG=why AFTER=patch] [FILES=...]
	@scripts/series export $${subject:+--patch "$$subject"} $${message:+--message "$$message"} $${AFTER:+--after "$$AFTER"} $(FILES)

series: ## patches and sources agree; quilt and git am apply the series
	@scripts/check-series

tree: ## git work tree build/linux: the base and one commit a patch
	@scripts/series tree

import: ## the commits of build/linux -> patches and sources
	@scripts/series import

kernels: ## all kernels of the lab, with their modules
	@scripts/build-kernel uml uml-release release debug

kunit: ## KUnit suites; T='drbd-quorum*' chooses
	@scripts/kunit $${T:+"$$T"}

sim: ## the driver in user space: packets, fuzzing, simulated clusters; ALL=1: more, sanitizers, coverage, mutants; N=100000: just that many clusters, from a random seed
	@$(if $(N),scripts/base && scripts/sim/cluster --seed $$(date +%s) --schedules $(N) --jobs $$(nproc) --all,scripts/sim/check)

lint: ## checkpatch, sparse, coccinelle, kernel-doc, codespell, YNL, Sphinx, shellcheck, pyflakes
	@scripts/lint

cross: ## compile with W=1 for other architectures, compilers and configurations; T=i386 chooses
	@scripts/cross $(T)

bisect: ## compile the state after every patch
	@scripts/bisect

scenarios: ## cluster scenarios; T=name chooses, ALL=1 takes the long ones, too; KERNEL=debug emulates x86
	@scripts/build-kernel $(KERNEL)
	@LAB_KERNEL=$(KERNEL) scripts/scenarios $${T:+"$$T"}

bench: ## speed as ratios, measured in one run
	@scripts/build-kernel uml-release release uml
	@scripts/bench; status=$$?; scripts/bench --kernel release --smp 2 --only write,read,resync && exit $$status

mbox: ## one threaded mbox a part, accepted by b4 and git am
	@scripts/mbox --check

clean: ## remove build/, with the compiler's cache and the work tree of make tree
	@rm -rf $(BUILD)
