/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Pages, folios, kmalloc(), caches and mempools
 */
#ifndef SIM_MEMORY_H
#define SIM_MEMORY_H

#include <linux/gfp_types.h>

#define gfpflags_allow_blocking(gfp)	(!!((gfp) & __GFP_DIRECT_RECLAIM))

static inline unsigned int memalloc_noio_save(void)
{
	unsigned int old = current->flags & PF_MEMALLOC_NOIO;

	current->flags |= PF_MEMALLOC_NOIO;
	return old;
}

static inline void memalloc_noio_restore(unsigned int old)
{
	current->flags = (current->flags & ~PF_MEMALLOC_NOIO) | old;
}

#define PAGE_SHIFT		12
#define PAGE_SIZE		(1UL << PAGE_SHIFT)
#define PAGE_MASK		(~(PAGE_SIZE - 1))
#define PAGE_ALIGN(x)		ALIGN(x, PAGE_SIZE)
#define PAGE_ALLOC_COSTLY_ORDER	3
#define MAX_PAGE_ORDER		10

/*
 * All memory is in one range, at the same address in every run: first that of
 * the page allocator, then that of kmalloc(). ASan leaves this range alone.
 */
#define SIM_PAGES_START		0x200000000000UL
#define SIM_SLAB_START		(SIM_PAGES_START + SZ_2G)
#define SIM_MEMORY_END		(SIM_SLAB_START + SZ_2G)

/* A piece of memory from either allocator */
struct sim_block {
	struct sim_block *next_free;
	void *allocated_by, *freed_by;	/* the latter is NULL while in use */
};

struct page {
	struct sim_block block;
	unsigned long private;
	struct list_head lru;
	int refs;
	unsigned int order;
	unsigned int tail;		/* distance from the head of the folio */
};

struct folio {
	struct page page;
};

extern struct page *mem_map;

#define offset_in_page(p)	((unsigned long)(p) & ~PAGE_MASK)
#define page_to_phys(page)	((phys_addr_t)((page) - mem_map) << PAGE_SHIFT)
#define page_address(page)	((void *)SIM_PAGES_START + page_to_phys(page))
#define page_private(page)	((page)->private)
#define set_page_private(page, value) ((page)->private = (value))
#define page_folio(page)	((struct folio *)compound_head(page))
#define page_count(page)	READ_ONCE(compound_head(page)->refs)
#define page_size(page)		(PAGE_SIZE << (page)->order)
#define compound_order(page)	((page)->order)
#define PageHighMem(page)	false
#define PageSlab(page)		(page_address(page) >= (void *)SIM_SLAB_START)
#define is_vmalloc_addr(p)	false
#define get_order(size)		((int)fls64(((size) - 1) >> PAGE_SHIFT))
#define kmap_local_page(page)	page_address(page)
#define kunmap_local(p)		((void)(p))
#define flush_dcache_page(page)	((void)(page))
#define memcpy_from_page(to, page, offset, n) \
	memcpy(to, page_address(page) + (offset), n)
#define memcpy_to_page(page, offset, from, n) \
	memcpy(page_address(page) + (offset), from, n)
#define memzero_page(page, offset, n) memset(page_address(page) + (offset), 0, n)

static inline struct page *compound_head(const struct page *page)
{
	return (struct page *)page - page->tail;
}

struct page *virt_to_page(const void *p);
struct page *alloc_pages(gfp_t gfp, unsigned int order);
unsigned long __get_free_pages(gfp_t gfp, unsigned int order);
void get_page(struct page *page);
void put_page(struct page *page);
void __free_pages(struct page *page, unsigned int order);
void free_pages(unsigned long address, unsigned int order);
struct page *sim_zero_page(void);

#define alloc_page(gfp)		alloc_pages(gfp, 0)
#define __get_free_page(gfp)	__get_free_pages(gfp, 0)
#define get_zeroed_page(gfp)	__get_free_page((gfp) | __GFP_ZERO)
#define __free_page(page)	__free_pages(page, 0)
#define free_page(address)	free_pages(address, 0)
#define ZERO_PAGE(address)	sim_zero_page()

#define folio_alloc(gfp, order) \
	((struct folio *)alloc_pages((gfp) | __GFP_COMP, order))
#define folio_page(folio, n)	((struct page *)(folio) + (n))
#define folio_page_idx(folio, page) ((page) - folio_page(folio, 0))
#define folio_address(folio)	page_address(folio_page(folio, 0))
#define folio_order(folio)	compound_order(folio_page(folio, 0))
#define folio_nr_pages(folio)	(1UL << folio_order(folio))
#define folio_size(folio)	(PAGE_SIZE << folio_order(folio))
#define folio_next(folio)	((folio) + folio_nr_pages(folio))
#define folio_ref_count(folio)	page_count(folio_page(folio, 0))
#define folio_test_large(folio)	(folio_order(folio) > 0)
#define folio_get(folio)	get_page(folio_page(folio, 0))
#define folio_put(folio)	put_page(folio_page(folio, 0))
#define virt_to_folio(p)	page_folio(virt_to_page(p))

void *kmalloc(size_t size, gfp_t gfp);
void kfree(const void *p);
void *kmemdup(const void *p, size_t size, gfp_t gfp);

#define kzalloc(size, gfp)		kmalloc(size, (gfp) | __GFP_ZERO)
#define kmalloc_array(n, size, gfp)	kmalloc(size_mul(n, size), gfp)
#define kmalloc_array_node(n, size, gfp, node) kmalloc_array(n, size, gfp)
#define kcalloc(n, size, gfp)		kzalloc(size_mul(n, size), gfp)
#define kstrdup(s, gfp)			((char *)kmemdup(s, strlen(s) + 1, gfp))
#define sim_gfp_or(ignored, gfp, ...)	(gfp)
#define sim_gfp(...)		sim_gfp_or(, ##__VA_ARGS__, GFP_KERNEL)
#define kmalloc_objs(object, n, ...) \
	((typeof(object) *)kmalloc_array(n, sizeof(object), sim_gfp(__VA_ARGS__)))
#define kzalloc_objs(object, n, ...) \
	kmalloc_objs(object, n, sim_gfp(__VA_ARGS__) | __GFP_ZERO)
#define kmalloc_obj(object, ...)	kmalloc_objs(object, 1, ##__VA_ARGS__)
#define kzalloc_obj(object, ...)	kzalloc_objs(object, 1, ##__VA_ARGS__)
#define kmalloc_flex(object, member, n, ...)				\
	((typeof(object) *)kmalloc(struct_size_t(typeof(object), member, n), \
				   sim_gfp(__VA_ARGS__)))
#define kzalloc_flex(object, member, n, ...) \
	kmalloc_flex(object, member, n, sim_gfp(__VA_ARGS__) | __GFP_ZERO)
#define kvmalloc		kmalloc
#define kvzalloc		kzalloc
#define kvcalloc		kcalloc
#define kvmalloc_array		kmalloc_array
#define kvmalloc_obj		kmalloc_obj
#define kvmalloc_objs		kmalloc_objs
#define kvzalloc_obj		kzalloc_obj
#define kvzalloc_objs		kzalloc_objs
#define kvzalloc_flex		kzalloc_flex
#define kvfree			kfree
#define kfree_sensitive		kfree
#define mem_dump_obj(p)		((void)(p))

DEFINE_FREE(kfree, void *, if (!IS_ERR_OR_NULL(_T)) kfree(_T))

struct kmem_cache *sim_cache_create(const char *name, size_t size);
void kmem_cache_destroy(struct kmem_cache *cache);
void *kmem_cache_alloc(struct kmem_cache *cache, gfp_t gfp);
void kmem_cache_free(struct kmem_cache *cache, void *p);

#define KMEM_CACHE(type, flags)	sim_cache_create(#type, sizeof(struct type))
#define kmem_cache_zalloc(cache, gfp) kmem_cache_alloc(cache, (gfp) | __GFP_ZERO)

/* The reserve is a number of allocations that cannot fail. */
typedef struct mempool {
	int min_nr, curr_nr;
	struct kmem_cache *cache;	/* either this, */
	size_t size;			/* or this for kmalloc(), */
	unsigned int order;		/* or pages */
	struct wait_queue_head wait;
} mempool_t;

int sim_mempool_init(mempool_t *pool, int min_nr, struct kmem_cache *cache,
		     size_t size, unsigned int order);
mempool_t *sim_mempool_create(int min_nr, struct kmem_cache *cache, size_t size,
			      unsigned int order);
void mempool_exit(mempool_t *pool);
void mempool_destroy(mempool_t *pool);
void *mempool_alloc(mempool_t *pool, gfp_t gfp);
void mempool_free(void *element, mempool_t *pool);

#define mempool_create_slab_pool(n, cache)   sim_mempool_create(n, cache, 0, 0)
#define mempool_create_kmalloc_pool(n, size) sim_mempool_create(n, NULL, size, 0)
#define mempool_create_page_pool(n, order)   sim_mempool_create(n, NULL, 0, order)
#define mempool_init_slab_pool(pool, n, cache) \
	sim_mempool_init(pool, n, cache, 0, 0)
#define mempool_init_kmalloc_pool(pool, n, size) \
	sim_mempool_init(pool, n, NULL, size, 0)
#define mempool_init_page_pool(pool, n, order) \
	sim_mempool_init(pool, n, NULL, 0, order)
#define mempool_initialized(pool)	((pool)->min_nr > 0)

#define __alloc_percpu_gfp(size, align, gfp) ((void)(align), kzalloc(size, gfp))
#define alloc_percpu_gfp(type, gfp)	kzalloc_obj(type, gfp)
#define alloc_percpu(type)		kzalloc_obj(type)
#define free_percpu			kfree
#define per_cpu_ptr(p, cpu)		((void)(cpu), (p))
#define this_cpu_read(x)		READ_ONCE(x)
#define this_cpu_add(x, n)		(sim_access_point(), (void)((x) += (n)))
#define this_cpu_sub(x, n)		this_cpu_add(x, -(typeof(x))(n))
#define this_cpu_inc(x)			this_cpu_add(x, 1)
#define this_cpu_dec(x)			this_cpu_sub(x, 1)

#include <linux/percpu-refcount.h>

#endif
