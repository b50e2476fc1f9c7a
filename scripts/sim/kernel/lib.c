// SPDX-License-Identifier: GPL-2.0-only
/*
 * Strings, random numbers, containers, iterators and digests
 */

#include "internal.h"

ssize_t sized_strscpy(char *to, const char *from, size_t size)
{
	size_t len = strnlen(from, size);

	if (!size)
		return -E2BIG;
	memcpy(to, from, min(len, size - 1));
	to[min(len, size - 1)] = '\0';
	return len < size ? len : -E2BIG;
}

ssize_t sized_strscpy_pad(char *to, const char *from, size_t size)
{
	ssize_t len = sized_strscpy(to, from, size);

	if (len >= 0)
		memset(to + len, 0, size - len);
	return len;
}

char *strim(char *s)
{
	size_t len = strlen(s);

	while (len && isspace(s[len - 1]))
		s[--len] = '\0';
	while (isspace(*s))
		s++;
	return s;
}

bool sysfs_streq(const char *a, const char *b)
{
	size_t len = strcspn(a, "\n");

	return len == strcspn(b, "\n") && !memcmp(a, b, len);
}

int kstrtouint(const char *s, unsigned int base, unsigned int *result)
{
	char *end;
	unsigned long value = strtoul(s, &end, base);

	if (!isxdigit(*s) || !sysfs_streq(end, ""))
		return -EINVAL;
	if (value > UINT_MAX)
		return -ERANGE;
	*result = value;
	return 0;
}

int hex_to_bin(unsigned char c)
{
	if (!isxdigit(c))
		return -1;
	return isdigit(c) ? c - '0' : tolower(c) - 'a' + 10;
}

void *memchr_inv(const void *p, int c, size_t size)
{
	const u8 *byte = p;

	if (!size || (*byte == (u8)c && !memcmp(byte, byte + 1, size - 1)))
		return NULL;
	while (*byte == (u8)c)
		byte++;
	return (void *)byte;
}

unsigned long fns(unsigned long word, unsigned int n)
{
	while (word && n--)
		word &= word - 1;
	return word ? __ffs(word) : BITS_PER_LONG;
}

unsigned long gcd(unsigned long a, unsigned long b)
{
	return b ? gcd(b, a % b) : a;
}

void *memset64(u64 *p, u64 value, size_t count)
{
	while (count--)
		p[count] = value;
	return p;
}

/* Hexadecimal digits; commas are skipped, so groups must be complete. */
int bitmap_parse(const char *text, unsigned int len, unsigned long *map,
		 int bits)
{
	unsigned int bit = 0;

	bitmap_zero(map, bits);
	while (len--) {
		long digit = hex_to_bin(text[len]);

		if (text[len] == ',')
			continue;
		if (digit < 0)
			return -EINVAL;
		if (digit && bit + fls(digit) > bits)
			return -EOVERFLOW;
		if (digit)
			map[BIT_WORD(bit)] |= (unsigned long)digit << bit % BITS_PER_LONG;
		bit += 4;
	}
	return bit ? 0 : -EINVAL;
}

struct timezone sys_tz;

/* The clock starts in 1970, and no run lasts a month. */
void time64_to_tm(time64_t seconds, int offset, struct tm *result)
{
	*result = (struct tm) {
		.tm_sec = seconds % 60,
		.tm_min = seconds / 60 % 60,
		.tm_hour = seconds / 3600 % 24,
		.tm_mday = 1 + seconds / 86400,
		.tm_year = 70,
	};
}

/* SplitMix64 */
u64 sim_rng_next(struct sim_rng *rng)
{
	u64 x = rng->state += 0x9e3779b97f4a7c15;

	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
	x = (x ^ x >> 27) * 0x94d049bb133111eb;
	return x ^ x >> 31;
}

void sim_rng_seed(struct sim_rng *rng, u64 seed)
{
	rng->state = seed;
	rng->state = sim_rng_next(rng);
}

u64 sim_rng_below(struct sim_rng *rng, u64 limit)
{
	return (u128)sim_rng_next(rng) * limit >> 64;
}

static struct sim_rng entropy;

void sim_random_init(u64 seed)
{
	sim_rng_seed(&entropy, seed);
}

u64 get_random_u64(void)
{
	return sim_rng_next(&entropy);
}

void get_random_bytes(void *to, size_t size)
{
	for (u8 *byte = to; size; size--)
		*byte++ = get_random_u64();
}

struct sim_xa_slot {
	unsigned long index;
	void *entry;
};

/* The first slot at or after @index, or the end */
static inline struct sim_xa_slot *xa_seek(struct xarray *xa, unsigned long index)
{
	struct sim_xa_slot *slot = xa->slots;
	unsigned int n = xa->count;

	for (; n > 1; n -= n / 2)
		slot += slot[n / 2 - 1].index < index ? n / 2 : 0;
	return slot + (n && slot->index < index);
}

static struct sim_xa_slot *xa_slot(struct xarray *xa, unsigned long index)
{
	struct sim_xa_slot *slot = xa_seek(xa, index);

	return slot < xa->slots + xa->count && slot->index == index ? slot : NULL;
}

void *xa_load(struct xarray *xa, unsigned long index)
{
	struct sim_xa_slot *slot;

	sim_preempt_point();
	slot = xa_slot(xa, index);
	return slot ? slot->entry : NULL;
}

/* A NULL @entry reserves the index. */
int xa_insert(struct xarray *xa, unsigned long index, void *entry, gfp_t gfp)
{
	bool fails = sim_alloc_fails(sizeof(*xa->slots), gfp);
	struct sim_xa_slot *slot;

	if (xa_slot(xa, index))
		return -EBUSY;
	if (fails)
		return -ENOMEM;
	xa->slots = reallocarray(xa->slots, xa->count + 1, sizeof(*slot));
	slot = xa_seek(xa, index);
	memmove(slot + 1, slot, (xa->slots + xa->count++ - slot) * sizeof(*slot));
	*slot = (struct sim_xa_slot) { index, entry };
	return 0;
}

void *xa_store(struct xarray *xa, unsigned long index, void *entry, gfp_t gfp)
{
	struct sim_xa_slot *slot;
	int err;

	if (!entry)
		return xa_erase(xa, index);
	while (!(slot = xa_slot(xa, index))) {
		err = xa_insert(xa, index, entry, gfp);
		if (err != -EBUSY)
			return ERR_PTR(err);
	}
	swap(slot->entry, entry);
	return entry;
}

void *xa_erase(struct xarray *xa, unsigned long index)
{
	struct sim_xa_slot *slot;
	void *entry;

	sim_preempt_point();
	slot = xa_slot(xa, index);
	if (!slot)
		return NULL;
	entry = slot->entry;
	memmove(slot, slot + 1, (xa->slots + --xa->count - slot) * sizeof(*slot));
	return entry;
}

void xa_destroy(struct xarray *xa)
{
	free(xa->slots);
	xa_init(xa);
}

void *xa_find(struct xarray *xa, unsigned long *index, unsigned long max,
	      int filter)
{
	struct sim_xa_slot *slot;

	sim_preempt_point();
	for (slot = xa_seek(xa, *index);
	     slot < xa->slots + xa->count && slot->index <= max; slot++) {
		if (slot->entry) {
			*index = slot->index;
			return slot->entry;
		}
	}
	return NULL;
}

void *xa_find_after(struct xarray *xa, unsigned long *index, unsigned long max,
		    int filter)
{
	unsigned long next = *index + 1;
	void *entry = next ? xa_find(xa, &next, max, filter) : NULL;

	if (entry)
		*index = next;
	return entry;
}

void iov_iter_kvec(struct iov_iter *iter, unsigned int direction,
		   const struct kvec *kvec, unsigned long nr_segs, size_t count)
{
	*iter = (struct iov_iter) {
		.data_source = direction,
		.kvec = kvec,
		.nr_segs = nr_segs,
		.count = count,
	};
}

void iov_iter_bvec(struct iov_iter *iter, unsigned int direction,
		   const struct bio_vec *bvec, unsigned long nr_segs,
		   size_t count)
{
	iov_iter_kvec(iter, direction, NULL, nr_segs, count);
	iter->is_bvec = true;
	iter->bvec = bvec;
}

/* Advance by up to @size bytes, copying from or to @buffer unless it is NULL. */
static size_t iterate(struct iov_iter *iter, void *buffer, size_t size)
{
	size_t done, len;

	size = min(size, iter->count);
	for (done = 0; done < size; done += len) {
		struct kvec segment;

		WARN_ON(!iter->nr_segs);
		if (iter->is_bvec)
			segment = (struct kvec) {
				bvec_virt((struct bio_vec *)iter->bvec),
				iter->bvec->bv_len,
			};
		else
			segment = *iter->kvec;
		len = min(size - done, segment.iov_len - iter->iov_offset);
		if (buffer && len && iter->data_source)
			memcpy(buffer + done, segment.iov_base + iter->iov_offset, len);
		else if (buffer && len)
			memcpy(segment.iov_base + iter->iov_offset, buffer + done, len);
		iter->iov_offset += len;
		if (iter->iov_offset < segment.iov_len)
			continue;
		iter->iov_offset = 0;
		iter->nr_segs--;
		if (iter->is_bvec)
			iter->bvec++;
		else
			iter->kvec++;
	}
	iter->count -= size;
	return size;
}

void iov_iter_advance(struct iov_iter *iter, size_t size)
{
	iterate(iter, NULL, size);
}

size_t copy_to_iter(const void *from, size_t size, struct iov_iter *iter)
{
	WARN_ON(iter->data_source);
	return iterate(iter, (void *)from, size);
}

size_t copy_from_iter(void *to, size_t size, struct iov_iter *iter)
{
	WARN_ON(!iter->data_source);
	return iterate(iter, to, size);
}

__attribute__((target("sse4.2"))) u32 crc32c(u32 crc, const void *p, size_t size)
{
	for (; size >= 8; size -= 8, p += 8)
		crc = __builtin_ia32_crc32di(crc, get_unaligned_le64(p));
	for (; size; size--, p++)
		crc = __builtin_ia32_crc32qi(crc, *(const u8 *)p);
	return crc;
}

struct crypto_shash *crypto_alloc_shash(const char *name, u32 type, u32 mask)
{
	static const struct {
		const char *name, *keyed;
		unsigned int size;
	} digests[] = {
		{ "crc32c", "", 4 },
		{ "md5", "hmac(md5)", 16 },
		{ "sha1", "hmac(sha1)", 20 },
		{ "sha256", "hmac(sha256)", 32 },
	};
	struct crypto_shash *tfm;
	unsigned int i;

	for (i = 0; *name && i < ARRAY_SIZE(digests); i++) {
		bool keyed = !strcmp(name, digests[i].keyed);

		if (!keyed && strcmp(name, digests[i].name))
			continue;
		tfm = kmalloc_obj(*tfm);
		if (!tfm)
			return ERR_PTR(-ENOMEM);
		*tfm = (struct crypto_shash) {
			.size = digests[i].size,
			.flags = keyed ? CRYPTO_TFM_NEED_KEY : 0,
			.seed = ~i,
		};
		return tfm;
	}
	return ERR_PTR(-ENOENT);
}

void crypto_free_shash(struct crypto_shash *tfm)
{
	if (!IS_ERR(tfm))
		kfree(tfm);
}

int crypto_shash_setkey(struct crypto_shash *tfm, const void *key,
			unsigned int size)
{
	tfm->seed = crc32c(~tfm->size, key, size);
	tfm->flags &= ~CRYPTO_TFM_NEED_KEY;
	return 0;
}

int crypto_shash_init(struct shash_desc *desc)
{
	desc->crc = desc->tfm->seed;
	return desc->tfm->flags & CRYPTO_TFM_NEED_KEY ? -ENOKEY : 0;
}

int crypto_shash_update(struct shash_desc *desc, const void *p,
			unsigned int size)
{
	sim_preempt_point();
	desc->crc = crc32c(desc->crc, p, size);
	return 0;
}

int crypto_shash_final(struct shash_desc *desc, u8 *digest)
{
	unsigned int i;

	WARN_ON(desc->tfm->size > 32);
	for (i = 0; i < desc->tfm->size; i += 4)
		put_unaligned_le32(crc32c(desc->crc, &i, sizeof(i)), digest + i);
	return 0;
}
