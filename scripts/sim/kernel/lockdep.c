// SPDX-License-Identifier: GPL-2.0-only
/*
 * The order of locks
 *
 * As with lockdep, locks of the same name are a class, and a cycle between
 * classes is reported although the run did not deadlock. A work function is a
 * class as well: running it holds it, and waiting for it takes it.
 */

#include "internal.h"

#include <linux/hash.h>

#define MAX_CLASSES	256

struct lock_class {
	/* For each class that was taken within this one: where, at first */
	void *inner[MAX_CLASSES];
};

/* Number 0 means "not looked up yet". */
static struct lock_class *classes[MAX_CLASSES];
static unsigned int nr_classes = 1;
/* The name of a lock, or a work function */
static const void *keys[MAX_CLASSES];
/* Which of inner[] are set, in less room */
static DECLARE_BITMAP(taken_within[MAX_CLASSES], MAX_CLASSES);

u8 sim_lock_class(const void *key)
{
	static u8 guesses[1024];
	u8 *guess = &guesses[hash_ptr(key, 10)];
	unsigned int class;

	if (*guess && keys[*guess] == key)
		return *guess;
	for (class = 1; class < nr_classes; class++)
		if (keys[class] == key)
			return *guess = class;
	if (nr_classes == MAX_CLASSES)
		sim_fatal("too many classes of locks");
	classes[class] = calloc(1, sizeof(**classes));
	keys[class] = key;
	return nr_classes++;
}

static const char *class_name(u8 class)
{
	extern const char etext[];
	const char *key = keys[class];

	return key < etext ? "a work item" : key;
}

/* Is @to ever taken within @from? If so, prints the way, backwards. */
static bool find_order(u8 from, u8 to, unsigned long *seen)
{
	unsigned int next;

	if (from == to)
		return true;
	for_each_set_bit(next, taken_within[from], MAX_CLASSES) {
		if (__test_and_set_bit(next, seen) || !find_order(next, to, seen))
			continue;
		if (!sim_config.quiet) {
			fprintf(stderr, "%s was taken within %s by\n",
				class_name(next), class_name(from));
			sim_print_code(stderr, &classes[from]->inner[next], 1);
		}
		return true;
	}
	return false;
}

/* The current thread may be about to wait for @class. */
void sim_lock_check_order(u8 class, void *caller)
{
	unsigned int i;

	for (i = 0; i < current->locks; i++) {
		u8 outer = current->held[i];
		DECLARE_BITMAP(seen, MAX_CLASSES);

		if (outer == class || test_bit(class, taken_within[outer]))
			continue;
		bitmap_zero(seen, MAX_CLASSES);
		if (find_order(class, outer, seen))
			sim_fatal("possible deadlock: %s is taken within %s, and the other way round",
				  class_name(class), class_name(outer));
		classes[outer]->inner[class] = caller;
		__set_bit(class, taken_within[outer]);
	}
}
