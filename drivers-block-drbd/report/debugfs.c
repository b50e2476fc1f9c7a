// SPDX-License-Identifier: GPL-2.0-only
/*
 * The debugfs directory tree
 */

#include <linux/debugfs.h>
#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/utsname.h>

#include "../core/types.h"
#include "../engine/connection.h"
#include "debugfs.h"
#include "proc.h"
#include "show.h"

static struct dentry *root;
static struct dentry *resources;
static struct dentry *minors;

static int open_file(struct inode *inode, struct file *file)
{
	const struct drbd_file *what = debugfs_get_aux(file);

	return single_open(file, what->show, inode->i_private);
}

/* Object removal waits for readers, so reclaim must not start I/O here. */
static ssize_t read_file(struct file *file, char __user *buf, size_t size, loff_t *pos)
{
	unsigned int noio = memalloc_noio_save();
	ssize_t rv = seq_read(file, buf, size, pos);

	memalloc_noio_restore(noio);
	return rv;
}

static const struct file_operations file_ops = {
	.owner = THIS_MODULE,
	.open = open_file,
	.read = read_file,
	.llseek = seq_lseek,
	.release = single_release,
};

static struct dentry *add_dir(const char *name, struct dentry *parent,
			      const struct drbd_file *files, void *object)
{
	/* The caller may hold locks that I/O depends on. */
	unsigned int noio = memalloc_noio_save();
	struct dentry *dir = debugfs_create_dir(name, parent);

	for (; files && files->name; files++)
		debugfs_create_file_aux(files->name, 0400, dir, object, files, &file_ops);
	memalloc_noio_restore(noio);
	return dir;
}

static int version_show(struct seq_file *m, void *unused)
{
#ifdef MODULE
	seq_printf(m, "# srcversion: %s\n", THIS_MODULE->srcversion ?: "");
#else
	seq_puts(m, "# built-in\n");
#endif
	seq_puts(m, "VERSION=" DRBD_VERSION "\n");
	seq_printf(m, "API_VERSION=%u\n", drbd_api_version);
	seq_printf(m, "PRO_VERSION_MIN=%d\n", DRBD_PROTO_9_MIN);
	seq_printf(m, "PRO_VERSION_MAX=%d\n", DRBD_PROTO_9_MAX);
	seq_printf(m, "UTS_RELEASE=%s\n", init_utsname()->release);
	return 0;
}
DEFINE_SHOW_ATTRIBUTE(version);

void drbd_debugfs_init(void)
{
	root = debugfs_create_dir("drbd", NULL);
	debugfs_create_file("version", 0444, root, NULL, &version_fops);
	resources = debugfs_create_dir("resources", root);
	minors = debugfs_create_dir("minors", root);
}

void drbd_debugfs_exit(void)
{
	debugfs_remove(root);
}

void drbd_debugfs_add_resource(struct drbd_resource *res)
{
	res->debugfs.dir = add_dir(res->name, resources, drbd_resource_files, res);
	res->debugfs.volumes = add_dir("volumes", res->debugfs.dir, NULL, NULL);
	res->debugfs.connections = add_dir("connections", res->debugfs.dir, NULL, NULL);
}

static void link_minor(struct drbd_device *dev)
{
	char minor[16], target[DRBD_NAME_SIZE + 48];
	unsigned int noio = memalloc_noio_save();

	snprintf(minor, sizeof(minor), "%u", dev->minor);
	snprintf(target, sizeof(target), "../resources/%s/volumes/%d", dev->res->name, dev->volume);
	debugfs_lookup_and_remove(minor, minors);
	debugfs_create_symlink(minor, minors, target);
	memalloc_noio_restore(noio);
}

void drbd_debugfs_rename_resource(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	lockdep_assert_held(&res->conf);
	debugfs_change_name(res->debugfs.dir, "%s", res->name);
	xa_for_each(&res->devices, i, dev)
		link_minor(dev);
}

void drbd_debugfs_del_resource(struct drbd_resource *res)
{
	debugfs_remove(res->debugfs.dir);
}

void drbd_debugfs_add_device(struct drbd_device *dev)
{
	char volume[16];

	lockdep_assert_held(&dev->res->conf);
	snprintf(volume, sizeof(volume), "%d", dev->volume);
	dev->debugfs = add_dir(volume, dev->res->debugfs.volumes, drbd_device_files, dev);
	link_minor(dev);
}

void drbd_debugfs_del_device(struct drbd_device *dev)
{
	char minor[16];

	lockdep_assert_held(&dev->res->conf);
	snprintf(minor, sizeof(minor), "%u", dev->minor);
	debugfs_lookup_and_remove(minor, minors);
	debugfs_remove(dev->debugfs);
}

void drbd_debugfs_add_connection(struct drbd_connection *conn)
{
	conn->debugfs = add_dir(conn->conf.name, conn->res->debugfs.connections,
				drbd_connection_files, conn);
}

/* The name may be unchanged. */
void drbd_debugfs_rename_connection(struct drbd_connection *conn)
{
	debugfs_change_name(conn->debugfs, "%s", conn->conf.name);
}

void drbd_debugfs_del_connection(struct drbd_connection *conn)
{
	debugfs_remove(conn->debugfs);
}

void drbd_debugfs_add_peer_device(struct drbd_peer_device *pd)
{
	char volume[16];

	snprintf(volume, sizeof(volume), "%d", pd->dev->volume);
	pd->debugfs = add_dir(volume, pd->conn->debugfs, drbd_peer_device_files, pd);
}

void drbd_debugfs_del_peer_device(struct drbd_peer_device *pd)
{
	debugfs_remove(pd->debugfs);
}
