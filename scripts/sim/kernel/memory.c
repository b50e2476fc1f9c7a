// SPDX-License-Identifier: GPL-2.0-only
/*
 * The page allocator, kmalloc(), caches and mempools
 *
 * Fresh and freed memory is filled with a pattern. Freed memory is reused late
 * and checked for writes then; ASan also sees reads, and overruns.
 */

#include "internal.h"

#define POISON_FRESH	0x5a
#define POISON_FREED	0x6b
#define POISON_BEHIND	0xbb
#define OBJECT_ALIGN	64
#define OBJECT_MAGIC	0x0b1ec7ed
#define REDZONE		8
#define MAX_OBJECT	SZ_256M
#define NR_PAGES	((SIM_MEMORY_END - SIM_PAGES_START) >> PAGE_SHIFT)
/*
 * How many freed blocks of a size are held back. Which pages are adjacent has
 * an influence on the run, so that must be the same with ASan.
 */
#define PAGE_QUARANTINE		8
#define OBJECT_QUARANTINE	(__is_defined(__SANITIZE_ADDRESS__) ? 256 : 8)

/* In front of what kmalloc() returns */
struct object {
	struct sim_block block;
	struct object *older;
	size_t size;
	u32 magic;
} __aligned(OBJECT_ALIGN);

struct free_list {
	struct sim_block *first, *last;
	unsigned int count;
};

struct kmem_cache {
	const char *name;
	size_t size;
	unsigned long in_use;
};

struct page *mem_map;
static unsigned long pages_used;
static struct free_list free_pages_of[MAX_PAGE_ORDER + 1];
static struct page *zero_page;

static unsigned long slab_end = SIM_SLAB_START;
static struct object *newest_object;
static struct free_list free_objects_of[SIM_SIZE_CLASSES];
unsigned long *sim_pins;

static size_t allocated_bytes;

static void free_list_add(struct free_list *list, struct sim_block *block,
			  void *caller)
{
	block->freed_by = caller;
	block->next_free = NULL;
	if (list->count++)
		list->last->next_free = block;
	else
		list->first = block;
	list->last = block;
}

static struct sim_block *free_list_take(struct free_list *list,
					unsigned int keep)
{
	struct sim_block *block = list->first;

	if (list->count <= keep)
		return NULL;
	list->first = block->next_free;
	list->count--;
	return block;
}

static void poison_freed(void *p, size_t size)
{
	memset(p, POISON_FREED, size);
	ASAN_POISON_MEMORY_REGION(p, size);
}

static void check_still_poisoned(void *p, size_t size)
{
	ASAN_UNPOISON_MEMORY_REGION(p, size);
	if (memchr_inv(p, POISON_FREED, size)) {
		if (!sim_config.quiet)
			sim_describe_address(stderr,
					     memchr_inv(p, POISON_FREED, size));
		sim_fatal("freed memory was written to");
	}
	ASAN_POISON_MEMORY_REGION(p, size);
}

static void hand_out(struct sim_block *block, void *p, size_t size, gfp_t gfp,
		     void *caller)
{
	*block = (struct sim_block) { .allocated_by = caller };
	allocated_bytes += size;
	ASAN_UNPOISON_MEMORY_REGION(p, size);
	memset(p, gfp & __GFP_ZERO ? 0 : POISON_FRESH, size);
}

/* The start of every allocation */
bool sim_alloc_fails(size_t size, gfp_t gfp)
{
	bool fail;

	if (gfpflags_allow_blocking(gfp))
		might_sleep();
	else
		sim_preempt_point();
	if (!sim_config.fail_alloc || gfp & __GFP_NOFAIL)
		return false;
	if (current->flags & PF_MEMALLOC_NOIO)
		gfp &= ~(__GFP_IO | __GFP_FS);
	sim_no_preempt++;
	fail = sim_config.fail_alloc(size, gfp);
	sim_no_preempt--;
	return fail;
}

struct page *virt_to_page(const void *p)
{
	unsigned long index = ((unsigned long)p - SIM_PAGES_START) >> PAGE_SHIFT;

	if (index >= NR_PAGES)
		sim_fatal("virt_to_page() of memory that is not the kernel's");
	return &mem_map[index];
}

/* Pages of higher order are always compound. */
static struct page *get_pages(gfp_t gfp, unsigned int order, void *caller)
{
	struct sim_block *block = free_list_take(&free_pages_of[order],
						 PAGE_QUARANTINE);
	struct page *page;
	unsigned int i;

	if (block) {
		page = container_of(block, struct page, block);
		check_still_poisoned(page_address(page), page_size(page));
	} else {
		page = &mem_map[pages_used];
		pages_used += 1 << order;
		if (PageSlab(&mem_map[pages_used]))
			sim_fatal("out of pages");
		page->order = order;
		for (i = 1; i < 1 << order; i++)
			page[i].tail = i;
	}
	page->refs = 1;
	page->private = 0;
	hand_out(&page->block, page_address(page), page_size(page), gfp, caller);
	return page;
}

static struct page *try_get_pages(gfp_t gfp, unsigned int order, void *caller)
{
	WARN_ON(order > MAX_PAGE_ORDER);
	if (sim_alloc_fails(PAGE_SIZE << order, gfp))
		return NULL;
	return get_pages(gfp, order, caller);
}

struct page *alloc_pages(gfp_t gfp, unsigned int order)
{
	return try_get_pages(gfp, order, CALLER);
}

unsigned long __get_free_pages(gfp_t gfp, unsigned int order)
{
	struct page *page = try_get_pages(gfp, order, CALLER);

	return page ? (unsigned long)page_address(page) : 0;
}

void get_page(struct page *page)
{
	if (compound_head(page)->refs++ <= 0)
		sim_fatal("get_page() of a free page");
}

static void release_page(struct page *page, void *caller)
{
	sim_preempt_point();
	if (page->refs <= 0)
		sim_fatal("a page is freed twice");
	if (--page->refs)
		return;
	allocated_bytes -= page_size(page);
	poison_freed(page_address(page), page_size(page));
	free_list_add(&free_pages_of[page->order], &page->block, caller);
}

void put_page(struct page *page)
{
	release_page(compound_head(page), CALLER);
}

void __free_pages(struct page *page, unsigned int order)
{
	WARN_ON(page->tail || page->order != order);
	release_page(page, CALLER);
}

void free_pages(unsigned long address, unsigned int order)
{
	if (address)
		release_page(virt_to_page((void *)address), CALLER);
}

struct page *sim_zero_page(void)
{
	return zero_page;
}

static struct object *new_object(size_t room)
{
	struct object *object = (void *)slab_end;

	slab_end += sizeof(*object) + room;
	if (slab_end > SIM_MEMORY_END)
		sim_fatal("out of memory");
	memset(object, 0, sizeof(*object) + room);
	object->older = newest_object;
	object->magic = OBJECT_MAGIC;
	newest_object = object;
	ASAN_POISON_MEMORY_REGION(object + 1, room);
	return object;
}

static void *get_object(size_t size, gfp_t gfp, void *caller)
{
	size_t room = size + REDZONE;
	struct sim_block *block;
	struct object *object;
	void *p;

	block = free_list_take(&free_objects_of[sim_size_class(&room)],
			       OBJECT_QUARANTINE);
	if (block) {
		object = container_of(block, struct object, block);
		check_still_poisoned(object + 1, object->size);
	} else {
		object = new_object(room);
	}
	object->size = size;
	p = object + 1;
	if (!__is_defined(__SANITIZE_ADDRESS__))
		memset(p + size, POISON_BEHIND, REDZONE);
	hand_out(&object->block, p, size, gfp, caller);
	return p;
}

static void *try_get_object(size_t size, gfp_t gfp, void *caller)
{
	if (sim_alloc_fails(size, gfp) || size > MAX_OBJECT)
		return NULL;
	return get_object(size, gfp, caller);
}

static void release_object(const void *p, void *caller)
{
	struct object *object = (struct object *)p - 1;
	size_t room;

	sim_preempt_point();
	if (!is_slab(p) || object->magic != OBJECT_MAGIC)
		sim_fatal("kfree() of memory that is not from kmalloc()");
	if (object->block.freed_by)
		sim_fatal("memory is freed twice");
	room = object->size + REDZONE;
	if (!__is_defined(__SANITIZE_ADDRESS__) &&
	    get_unaligned((u64 *)(p + object->size)) != REPEAT_BYTE(POISON_BEHIND))
		sim_fatal("the end of an allocation was overrun");
	if (memchr_inv((u8 *)sim_pins + pin_bit(p) / BITS_PER_BYTE, 0,
		       DIV_ROUND_UP(object->size, OBJECT_ALIGN)))
		sim_fatal("freed memory has a held lock or a pending timer, work or RCU callback at offset %lu",
			  (find_next_bit(sim_pins, ULONG_MAX, pin_bit(p)) -
			   pin_bit(p)) * sizeof(long));
	allocated_bytes -= object->size;
	poison_freed(object + 1, object->size);
	free_list_add(&free_objects_of[sim_size_class(&room)], &object->block, caller);
}

void *kmalloc(size_t size, gfp_t gfp)
{
	return try_get_object(size, gfp, CALLER);
}

void *kmemdup(const void *p, size_t size, gfp_t gfp)
{
	void *copy = try_get_object(size, gfp, CALLER);

	return copy ? memcpy(copy, p, size) : NULL;
}

void kfree(const void *p)
{
	if (p)
		release_object(p, CALLER);
}

struct kmem_cache *sim_cache_create(const char *name, size_t size)
{
	struct kmem_cache *cache = kmalloc_obj(*cache);

	if (cache)
		*cache = (struct kmem_cache) { .name = name, .size = size };
	return cache;
}

void kmem_cache_destroy(struct kmem_cache *cache)
{
	if (cache && cache->in_use) {
		if (!sim_config.quiet)
			sim_leaks(stderr);
		sim_fatal("the cache %s is destroyed while in use", cache->name);
	}
	kfree(cache);
}

void *kmem_cache_alloc(struct kmem_cache *cache, gfp_t gfp)
{
	void *p = try_get_object(cache->size, gfp, CALLER);

	cache->in_use += !!p;
	return p;
}

void kmem_cache_free(struct kmem_cache *cache, void *p)
{
	cache->in_use--;
	release_object(p, CALLER);
}

int sim_mempool_init(mempool_t *pool, int min_nr, struct kmem_cache *cache,
		     size_t size, unsigned int order)
{
	*pool = (mempool_t) {
		.min_nr = min_nr,
		.curr_nr = min_nr,
		.cache = cache,
		.size = cache ? cache->size : size,
		.order = order,
	};
	init_waitqueue_head(&pool->wait);
	return 0;
}

mempool_t *sim_mempool_create(int min_nr, struct kmem_cache *cache, size_t size,
			      unsigned int order)
{
	mempool_t *pool = kmalloc_obj(*pool);

	if (pool)
		sim_mempool_init(pool, min_nr, cache, size, order);
	return pool;
}

void mempool_exit(mempool_t *pool)
{
	pool->min_nr = 0;
}

void mempool_destroy(mempool_t *pool)
{
	kfree(pool);
}

/* An element of @size bytes, or pages if that is zero */
void *sim_mempool_alloc(mempool_t *pool, size_t size, gfp_t gfp, void *caller)
{
	WARN_ON(gfp & __GFP_ZERO || !mempool_initialized(pool));
	while (sim_alloc_fails(size ?: PAGE_SIZE << pool->order,
			       gfp | __GFP_NORETRY | __GFP_NOWARN)) {
		if (pool->curr_nr) {
			pool->curr_nr--;
			break;
		}
		if (!gfpflags_allow_blocking(gfp))
			return NULL;
		wait_event_timeout(pool->wait, pool->curr_nr, 5 * HZ);
	}
	if (pool->cache)
		pool->cache->in_use++;
	return size ? get_object(size, gfp, caller) :
		      get_pages(gfp, pool->order, caller);
}

void *mempool_alloc(mempool_t *pool, gfp_t gfp)
{
	return sim_mempool_alloc(pool, pool->size, gfp, CALLER);
}

void mempool_free(void *element, mempool_t *pool)
{
	if (!element)
		return;
	if (pool->size) {
		release_object(element, CALLER);
	} else {
		/* The reserve would hand it out again while it is in use. */
		WARN_ON(page_count((struct page *)element) != 1);
		release_page(element, CALLER);
	}
	if (pool->cache)
		pool->cache->in_use--;
	if (pool->curr_nr < pool->min_nr) {
		pool->curr_nr++;
		wake_up(&pool->wait);
	}
}

size_t sim_allocated_bytes(void)
{
	return allocated_bytes;
}

static void describe_block(FILE *to, const struct sim_block *block, size_t size)
{
	fprintf(to, "%zu bytes allocated by\n", size);
	sim_print_code(to, &block->allocated_by, 1);
	if (block->freed_by) {
		fprintf(to, "and freed by\n");
		sim_print_code(to, &block->freed_by, 1);
	}
}

void sim_describe_address(FILE *to, const void *p)
{
	struct object *object = newest_object;
	struct page *page;

	if (is_slab(p)) {
		while (object && (void *)object > p)
			object = object->older;
		if (!object)
			return;
		fprintf(to, "%p is at offset %ld of ", p, p - (void *)(object + 1));
		describe_block(to, &object->block, object->size);
	} else if (p >= page_address(mem_map) &&
		   p < page_address(&mem_map[pages_used])) {
		page = compound_head(virt_to_page(p));
		fprintf(to, "%p is in pages of ", p);
		describe_block(to, &page->block, page_size(page));
	}
}

static void count_leak(FILE *to, const struct sim_block *block, size_t size,
		       unsigned long *leaks)
{
	if (!block->freed_by && ++*leaks <= 8 && to)
		describe_block(to, block, size);
}

unsigned long sim_leaks(FILE *to)
{
	unsigned long leaks = 0, i;
	struct object *object;

	rcu_barrier();
	for (object = newest_object; object; object = object->older)
		count_leak(to, &object->block, object->size, &leaks);
	for (i = 0; i < pages_used; i += 1 << mem_map[i].order)
		if (&mem_map[i] != zero_page)
			count_leak(to, &mem_map[i].block, page_size(&mem_map[i]),
				   &leaks);
	return leaks;
}

void sim_memory_map(void)
{
	sim_map(SIM_PAGES_START, SIM_MEMORY_END - SIM_PAGES_START, true);
	mem_map = sim_map(0, NR_PAGES * sizeof(*mem_map), false);
	sim_pins = sim_map(0, pin_bit((void *)SIM_MEMORY_END) / BITS_PER_BYTE,
			   false);
}

void sim_memory_init(void)
{
	zero_page = get_pages(__GFP_ZERO, 0, CALLER);
	allocated_bytes = 0;
}

/* Clear what the next boot expects to be zero. */
void sim_memory_wipe(void)
{
	memset(mem_map, 0, pages_used * sizeof(*mem_map));
	memset(sim_pins, 0, pin_bit((void *)slab_end) / BITS_PER_BYTE);
}
