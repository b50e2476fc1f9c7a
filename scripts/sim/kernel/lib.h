/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Strings, random numbers, containers, iterators and digests
 */
#ifndef SIM_LIB_H
#define SIM_LIB_H

ssize_t sized_strscpy(char *to, const char *from, size_t size);
ssize_t sized_strscpy_pad(char *to, const char *from, size_t size);
char *strim(char *s);
bool sysfs_streq(const char *a, const char *b);
int kstrtouint(const char *s, unsigned int base, unsigned int *result);
int hex_to_bin(unsigned char c);
void *memchr_inv(const void *p, int c, size_t size);
void *memset64(u64 *p, u64 value, size_t count);

#define sim_copy_string(fn, to, from, size, ...) fn(to, from, size)
#define strscpy(to, ...) \
	sim_copy_string(sized_strscpy, to, __VA_ARGS__, sizeof(to))
#define strscpy_pad(to, ...) \
	sim_copy_string(sized_strscpy_pad, to, __VA_ARGS__, sizeof(to))
#define mem_is_zero(p, size)	(!memchr_inv(p, 0, size))
#define memzero_explicit(p, size) memset(p, 0, size)
#define memset_startat(p, c, member)					\
	memset((char *)(p) + offsetof(typeof(*(p)), member), c,		\
	       sizeof(*(p)) - offsetof(typeof(*(p)), member))

struct seq_buf {
	char *buffer;
	size_t size, len;
};

#define DECLARE_SEQ_BUF(name, n) \
	struct seq_buf name = { .buffer = (char[n]) { }, .size = n }
#define seq_buf_used(s)		((s)->len)
#define seq_buf_str(s)		((const char *)(s)->buffer)
#define seq_buf_clear(s)	((void)((s)->buffer[(s)->len = 0] = '\0'))
void __printf(2, 3) seq_buf_printf(struct seq_buf *s, const char *format, ...);

struct seq_file {
	struct seq_buf text;
	void *private;
};

#define seq_printf(m, ...)	seq_buf_printf(&(m)->text, __VA_ARGS__)
#define seq_puts(m, s)		seq_printf(m, "%s", s)
#define seq_putc(m, c)		seq_printf(m, "%c", c)

u64 get_random_u64(void);
void get_random_bytes(void *to, size_t size);

#define get_random_u32()	((u32)get_random_u64())
#define get_random_u32_below(n)	((u32)(get_random_u64() % (n)))

#include <linux/bitmap.h>
#include <linux/hashtable.h>
#include <linux/interval_tree_generic.h>

#define cmp_int(a, b)	(((a) > (b)) - ((a) < (b)))
#define sort(base, n, size, compare, swap_fn) qsort(base, n, size, compare)

int bitmap_parse(const char *text, unsigned int len, unsigned long *map,
		 int bits);

/* A sorted array; each operation is atomic. */
struct xarray {
	struct sim_xa_slot *slots;
	unsigned int count;
};

#define XA_PRESENT		0
#define DEFINE_XARRAY(name)	struct xarray name = { }
#define xa_init(xa)		(*(xa) = (struct xarray) { })
#define xa_empty(xa)		(!(xa)->count)
#define xa_err(entry)		PTR_ERR_OR_ZERO(entry)
#define xa_is_err(entry)	IS_ERR(entry)

void *xa_load(struct xarray *xa, unsigned long index);
void *xa_store(struct xarray *xa, unsigned long index, void *entry, gfp_t gfp);
int xa_insert(struct xarray *xa, unsigned long index, void *entry, gfp_t gfp);
void *xa_erase(struct xarray *xa, unsigned long index);
void xa_destroy(struct xarray *xa);
void *xa_find(struct xarray *xa, unsigned long *index, unsigned long max,
	      int filter);
void *xa_find_after(struct xarray *xa, unsigned long *index, unsigned long max,
		    int filter);

#define xa_for_each_start(xa, index, entry, start)			\
	for (index = (start),						\
	     entry = xa_find(xa, &index, ULONG_MAX, XA_PRESENT); entry;	\
	     entry = xa_find_after(xa, &index, ULONG_MAX, XA_PRESENT))
#define xa_for_each(xa, index, entry)	xa_for_each_start(xa, index, entry, 0)

#include <linux/bvec.h>

#define READ		0
#define WRITE		1
#define ITER_DEST	READ
#define ITER_SOURCE	WRITE

struct kvec {
	void *iov_base;
	size_t iov_len;
};

struct iov_iter {
	bool is_bvec, data_source;
	size_t iov_offset, count;
	union {
		const struct kvec *kvec;
		const struct bio_vec *bvec;
	};
	unsigned long nr_segs;
};

void iov_iter_kvec(struct iov_iter *iter, unsigned int direction,
		   const struct kvec *kvec, unsigned long nr_segs, size_t count);
void iov_iter_bvec(struct iov_iter *iter, unsigned int direction,
		   const struct bio_vec *bvec, unsigned long nr_segs,
		   size_t count);
void iov_iter_advance(struct iov_iter *iter, size_t size);
size_t copy_to_iter(const void *from, size_t size, struct iov_iter *iter);
size_t copy_from_iter(void *to, size_t size, struct iov_iter *iter);
int iov_iter_npages(const struct iov_iter *iter, int max);

#define iov_iter_count(iter)	((size_t)(iter)->count)
#define iov_iter_is_bvec(iter)	((iter)->is_bvec)

u32 crc32c(u32 crc, const void *p, size_t size);

/*
 * "crc32c", "md5", "sha1", "sha256" and "hmac(...)" of those have the right
 * sizes, but all of them are stretched from CRC-32C.
 */
#define CRYPTO_MAX_ALG_NAME	128
#define CRYPTO_TFM_NEED_KEY	1
#define HASH_MAX_DIGESTSIZE	64

struct crypto_shash {
	unsigned int size, flags;
	u32 seed;
};

struct shash_desc {
	struct crypto_shash *tfm;
	u32 crc;
};

struct crypto_shash *crypto_alloc_shash(const char *name, u32 type, u32 mask);
void crypto_free_shash(struct crypto_shash *tfm);
int crypto_shash_setkey(struct crypto_shash *tfm, const void *key,
			unsigned int size);
int crypto_shash_init(struct shash_desc *desc);
int crypto_shash_update(struct shash_desc *desc, const void *p,
			unsigned int size);
int crypto_shash_final(struct shash_desc *desc, u8 *digest);

#define SHASH_DESC_ON_STACK(desc, tfm)	struct shash_desc desc[1]
#define shash_desc_zero(desc)		memset(desc, 0, sizeof(*(desc)))
#define crypto_shash_digestsize(tfm)	((tfm)->size)
#define crypto_shash_get_flags(tfm)	((tfm)->flags)
#define crypto_memneq			memcmp

#endif
