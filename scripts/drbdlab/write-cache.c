// SPDX-License-Identifier: GPL-2.0
/*
 * Preloaded into User Mode Linux, gives its disks a volatile write cache. Before a block of the
 * image FILE is changed, its contents are appended to FILE.undo, if that exists. A flush empties
 * that log. Disk.lose_cache() replays parts of it once the machine is dead.
 *
 * One thread does the I/O of all disks, a request at a time. They have no FUA.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BLOCK		4096
#define MAX_FLUSH_US	30000

/* As in arch/um/drivers/ubd_kern.c */
struct io_thread_req {
	void *req;
	int fds[2];
	unsigned long offsets[2];
	unsigned long long offset;
	int sectorsize, error, desc_cnt;
};

static __thread bool is_io_thread __attribute__((tls_model("initial-exec")));

static int open_log(int fd)
{
	char link[32], path[PATH_MAX];
	ssize_t len;

	sprintf(link, "/proc/self/fd/%d", fd);
	len = readlink(link, path, sizeof(path) - sizeof(".undo"));
	if (len < 0)
		abort();
	strcpy(path + len, ".undo");
	return open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
}

static void save(int fd, off64_t offset, off64_t len)
{
	struct {
		uint64_t offset;
		char data[BLOCK];
	} old;
	int log = open_log(fd);

	if (log < 0)
		return;
	is_io_thread = true;
	for (old.offset = offset / BLOCK * BLOCK; old.offset < offset + len; old.offset += BLOCK)
		if (pread64(fd, old.data, BLOCK, old.offset) != BLOCK ||
		    write(log, &old, sizeof(old)) != sizeof(old))
			abort();
	close(log);
}

ssize_t pwrite64(int fd, const void *buf, size_t len, off64_t offset)
{
	save(fd, offset, len);
	return syscall(SYS_pwrite64, fd, buf, len, offset);
}

int fallocate64(int fd, int mode, off64_t offset, off64_t len)
{
	save(fd, offset, len);
	return syscall(SYS_fallocate, fd, mode, offset, len);
}

static void flush(int fd)
{
	static unsigned int seed;
	int log = open_log(fd);

	if (log < 0)
		return;
	/* Flushes take time, and not the same on all nodes: whoever does not wait for one is caught. */
	if (!seed)
		seed = getpid();
	usleep(rand_r(&seed) % MAX_FLUSH_US);
	if (ftruncate(log, 0))
		abort();
	close(log);
}

/*
 * The ubd driver (7.3) completes a flush without any system call, so look at the requests that
 * its I/O thread reads from its queue. Only a flush has no segments.
 */
ssize_t read(int fd, void *buf, size_t len)
{
	ssize_t got = syscall(SYS_read, fd, buf, len);
	struct io_thread_req **reqs = buf;

	for (ssize_t i = 0; is_io_thread && i < got / (ssize_t)sizeof(*reqs); i++)
		if (!reqs[i]->desc_cnt)
			flush(reqs[i]->fds[0]);
	return got;
}
