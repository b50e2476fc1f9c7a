# Builds $(OUT)/cluster from the driver, the kernel of this directory and ../cluster.d; scripts/sim/cluster calls it.
#
# KERNEL  a kernel tree      DRIVER  the driver's sources      FLAVOR  fast, checked or coverage
# With MUTANT=DIR it builds DIR/program, in which files such as DIR/io/submit.c stand in for those of the driver.

SIM := $(abspath $(dir $(lastword $(MAKEFILE_LIST)))/..)
UAPI := $(SIM)/../../include-uapi-drbd

# The kernel's own code
BORROWED := $(addprefix linux/,align args array_size bio bitfield bitmap bits blk_plug blk_types blkdev build_bug bvec \
	byteorder/generic cleanup compiler-context-analysis compiler_attributes completion const container_of err find \
	gfp_types hash hashtable interval_tree_generic kconfig kdev_t kref lcm list llist log2 math math64 minmax overflow \
	percpu-refcount poison rbtree rbtree_augmented rbtree_types rculist refcount refcount_types sizes string_choices \
	stringify swait typecheck unaligned unaligned/packed_struct wait wait_bit wordpart) \
	$(addprefix uapi/linux/,bits const kernel) $(addprefix vdso/,align bits const math64 unaligned)
BORROWED_CODE := block/blk-settings $(addprefix kernel/sched/,completion swait wait wait_bit) \
	$(addprefix lib/,bitmap find_bit llist math/lcm percpu-refcount rbtree)
# The C library has these.
SYSTEM := asm/byteorder asm/errno asm/types linux/errno linux/limits linux/major linux/stddef linux/swab linux/types

LEFT_OUT := debugfs.c drbd_nl_gen.c proc.c trace.c transport/tcp% netlink/drbd% netlink/message.c
DRIVER_FILES := $(filter-out $(LEFT_OUT),$(patsubst $(DRIVER)/%,%,$(wildcard $(DRIVER)/*.c $(DRIVER)/*/*.c)))
OBJECTS := $(sort $(DRIVER_FILES:%.c=$(OUT)/driver/%.o) $(BORROWED_CODE:%=$(OUT)/borrowed/%.o) \
	$(patsubst $(SIM)/%.c,$(OUT)/%.o,$(wildcard $(SIM)/kernel/*.c $(SIM)/cluster.d/*.c)))

FLAGS_fast := -O2 -fno-optimize-sibling-calls -mstringop-strategy=libcall
FLAGS_checked := -O1 -fsanitize=address,bool,bounds,builtin,enum,integer-divide-by-zero,shift
FLAGS_coverage := -Og
CC := gcc -std=gnu23 -g1 -pipe -fno-pie -fno-omit-frame-pointer -fno-strict-aliasing -fno-strict-overflow -funsigned-char \
	-fms-extensions -fno-delete-null-pointer-checks -ffunction-sections $(FLAGS_$(FLAVOR)) \
	-Wall -Werror=implicit-function-declaration -Werror=incompatible-pointer-types -Werror=int-conversion -Winvalid-pch \
	-Wno-pointer-sign -Wno-address-of-packed-member -Wno-maybe-uninitialized -Wno-unused-but-set-variable \
	-I $(OUT)/include -iquote $(SIM)/kernel -iquote $(DRIVER) -iquote $(DRIVER)/proto
# The driver and the borrowed files are in the kernel's dialect of C.
KERNEL_C := -std=gnu11
IN_DRIVER := $(KERNEL_C) -DSIM_IN_DRIVER $(if $(filter coverage,$(FLAVOR)),--coverage)
LINK := $(CC) -no-pie -Wl,--gc-sections,-z,now $(if $(filter coverage,$(FLAVOR)),--coverage -u __gcov_dump)

# Everything is built anew when this changes.
SETTINGS := $(CC) $(shell gcc --version | head -n 1) $(KERNEL) $(BORROWED) $(BORROWED_CODE) $(SYSTEM)
ifneq ($(SETTINGS),$(file <$(OUT)/settings))
$(shell mkdir -p $(OUT))
$(file >$(OUT)/settings,$(SETTINGS))
endif

$(OUT)/cluster: $(OBJECTS)
	$(LINK) -o $@.new $^ && mv $@.new $@

ifdef MUTANT
MUTATED := $(patsubst $(MUTANT)/%.c,%.o,$(wildcard $(MUTANT)/*/*.c))
.DEFAULT_GOAL := $(MUTANT)/program
$(MUTANT)/program: $(MUTATED:%=$(MUTANT)/%) $(filter-out $(MUTATED:%=$(OUT)/driver/%),$(OBJECTS))
	$(LINK) -o $@ $^

$(MUTANT)/%.o: $(MUTANT)/%.c
	$(CC) $(IN_DRIVER) -w -include $(OUT)/driver.h -iquote $(DRIVER)/$(*D) -c -o $@ $<
endif

# Links to the borrowed files, and an empty file for every other header that they or the driver include
$(OUT)/include/borrowed: $(OUT)/settings
	rm -rf $(OUT)/include $(OUT)/borrowed
	for file in $(BORROWED:%=include/%.h) $(BORROWED_CODE:%=%.c); do \
		case $$file in *.h) link=$(OUT)/$$file ;; *) link=$(OUT)/borrowed/$$file ;; esac; \
		mkdir -p $${link%/*} && ln -s $(KERNEL)/$$file $$link || exit; \
	done
	ln -s $(UAPI)/*.h $(OUT)/include/linux/ && ln -s $(UAPI)/*.h $(OUT)/include/uapi/linux/
	touch $@ $(addprefix $(OUT)/borrowed/block/,blk-rq-qos.h blk-wbt.h)

$(OUT)/include/empty: $(OUT)/include/borrowed $(wildcard $(DRIVER)/*.[ch] $(DRIVER)/*/*.[ch] $(SIM)/cluster.d/*) \
		$(SIM)/../../kunit/actlog_replay.c
	cd $(OUT)/include && \
	sed -En 's,^# *include <((asm|crypto|generated|kunit|linux|net|trace|uapi)/.*)\.h>.*,\1,p' \
		$^ $(BORROWED:%=%.h) $(BORROWED_CODE:%=$(KERNEL)/%.c) | sort -u | grep -vFx $(SYSTEM:%=-e %) | \
	while read -r name; do [ -e $$name.h ] || install -D -m 644 /dev/null $$name.h; done
	touch $@

# kernel.h, precompiled for the driver and for the rest
$(OUT)/driver.h.gch: HEADER_FLAGS := $(IN_DRIVER)
$(OUT)/driver.h.gch $(OUT)/other.h.gch: $(wildcard $(addprefix $(SIM)/kernel/,$(addsuffix .h,kernel base atomic sched locks \
		workqueue memory lib module block))) $(OUT)/include/borrowed | $(OUT)/include/empty
	echo '#include "kernel.h"' >$(@:.gch=)
	$(CC) $(HEADER_FLAGS) -o $@ $(@:.gch=)

$(OUT)/driver/%.o: $(DRIVER)/%.c $(OUT)/driver.h.gch
	mkdir -p $(@D)
	$(CC) $(IN_DRIVER) -include $(OUT)/driver.h -MMD -MP -c -o $@ $<

$(OUT)/borrowed/%.o: $(OUT)/other.h.gch $(SIM)/kernel/blk.h
	$(CC) $(KERNEL_C) -include kernel.h -c -o $@ $(@:.o=.c)

$(OUT)/%.o: $(SIM)/%.c $(OUT)/other.h.gch
	mkdir -p $(@D)
	$(CC) -include $(OUT)/other.h -MMD -MP -c -o $@ $<

-include $(OBJECTS:.o=.d)
