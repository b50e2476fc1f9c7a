// SPDX-License-Identifier: GPL-2.0-only
/*
 * A process for each boot, and malloc()
 *
 * After fork(), a fifth of a run would go into page faults. So the process
 * borrows the memory of its parent, which afterwards puts the variables back.
 * Whatever else a run changes must be in the ranges that are mapped here, and
 * be initialized when it is handed out.
 */

#include <sys/wait.h>

#include "internal.h"

#define HEAP_START	(SIM_STACKS_START + SIM_STACKS_SIZE)
#define HEAP_SIZE	(16UL * SZ_1G)

/* In front of what malloc() returns */
struct piece {
	struct piece *next_free;
	size_t room;
};

/* NULL outside of a run, and with ASan, which has to see each allocation */
static void *heap_end;
static struct piece *free_pieces_of[SIM_SIZE_CLASSES];

static bool in_heap(const void *p)
{
	return (unsigned long)p - HEAP_START < HEAP_SIZE;
}

void *sim_malloc(size_t size)
{
	struct piece **list, *piece;
	size_t room = size ?: 1;

	if (!heap_end || size > SZ_1G)
		return (malloc)(size);
	list = &free_pieces_of[sim_size_class(&room)];
	piece = *list;
	if (piece) {
		*list = piece->next_free;
	} else {
		piece = heap_end;
		heap_end += sizeof(*piece) + room;
		if (!in_heap(heap_end))
			sim_fatal("out of memory");
		piece->room = room;
	}
	return piece + 1;
}

void sim_free(void *p)
{
	struct piece **list, *piece = (struct piece *)p - 1;

	if (!in_heap(p))
		return (free)(p);
	list = &free_pieces_of[sim_size_class(&piece->room)];
	piece->next_free = *list;
	*list = piece;
}

void *sim_calloc(size_t count, size_t size)
{
	return memset(sim_malloc(count * size), 0, count * size);
}

void *sim_realloc(void *p, size_t size)
{
	struct piece *piece = (struct piece *)p - 1;
	void *larger;

	if (!in_heap(p))
		return p ? (realloc)(p, size) : sim_malloc(size);
	if (size <= piece->room)
		return p;
	larger = memcpy(sim_malloc(size), p, piece->room);
	sim_free(p);
	return larger;
}

void *sim_map(unsigned long address, size_t size, bool huge)
{
	void *p = mmap((void *)address, size, PROT_READ | PROT_WRITE,
		       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (p == MAP_FAILED || (address && p != (void *)address))
		sim_fatal("cannot map %zu bytes at 0x%lx", size, address);
	if (huge)
		madvise(p, size, MADV_HUGEPAGE);
	return p;
}

int sim_run_process(void (*fn)(const void *arg), const void *arg)
{
	const bool borrow = !__is_defined(__SANITIZE_ADDRESS__);
	extern char __data_start[], _end[];
	static void *variables;
	int status;
	pid_t pid;

	if (!variables) {
		variables = sim_map(0, _end - __data_start, false);
		sim_map(SIM_STACKS_START, SIM_STACKS_SIZE, false);
		sim_map(HEAP_START, HEAP_SIZE, true);
		sim_memory_map();
	}
	fflush(NULL);
	if (borrow)
		memcpy(variables, __data_start, _end - __data_start);
	pid = borrow ? vfork() : fork();
	if (!pid) {
		heap_end = borrow ? (void *)HEAP_START : NULL;
		fn(arg);
		sim_exit(0);
	}
	if (pid < 0 || waitpid(pid, &status, 0) < 0)
		sim_fatal("cannot run a process");
	if (borrow) {
		sim_memory_wipe();
		memcpy(__data_start, variables, _end - __data_start);
	}
	return status;
}
