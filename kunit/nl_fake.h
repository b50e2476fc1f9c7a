/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Fake admin commands for the netlink tests, which record their calls
 */
#ifndef DRBD_TESTS_NL_FAKE_H
#define DRBD_TESTS_NL_FAKE_H

#include "../netlink/command.h"

/*
 * The fixed objects: resource "r" with node id 0, volume 0 (minor 10) and a
 * connection to peer 1; resource "s" with volume 0 (minor 20).
 */
#define NL_MINOR_R	10
#define NL_MINOR_S	20
#define NL_PEER		1

/**
 * struct drbd_fake - arguments and results of the fake commands
 * @called: name of the last command, NULL if there was none
 * @calls: number of commands called
 * @refs: references that are held
 * @cmd: copy of the context of the last command
 * @name: resource name, as given
 * @change: option change that was requested
 * @conf: options, or the values of @change
 * @flag: first bool parameter
 * @flush_to_peers: second parameter of suspend_io
 * @number: node id passed to forget_peer
 * @new_name: name passed to rename_resource
 * @resize: parameters of resize
 * @detach: parameters of detach
 * @invalidate: parameters of invalidate
 * @new_uuid: parameters of new_current_uuid
 * @connect: parameters of connect
 * @verify: parameters of start_verify
 * @path: parameters of new_path and del_path
 * @result: what commands return
 * @texts: messages that they add to the reply
 * @timeout: what timeout_type reports
 * @resources: number of resources in dumps, named n000 and so on
 * @volumes: number of volumes of each resource
 * @peers: number of peers of each resource
 * @paths: number of paths of each connection
 * @has_disk: the devices have a disk
 */
struct drbd_fake {
	const char *called;
	unsigned int calls;
	int refs;
	struct drbd_cmd cmd;
	char name[DRBD_NAME_SIZE];
	struct drbd_option_change change;
	union {
		struct drbd_res_opts res_opts;
		struct drbd_disk_conf disk_conf;
		struct drbd_net_conf net_conf;
		struct drbd_device_conf device_conf;
		struct drbd_peer_device_conf peer_device_conf;
	} conf;
	bool flag;
	bool flush_to_peers;
	u32 number;
	char new_name[DRBD_NAME_SIZE];
	struct drbd_resize_parms resize;
	struct drbd_detach_parms detach;
	struct drbd_invalidate_parms invalidate;
	struct drbd_new_uuid_parms new_uuid;
	struct drbd_connect_parms connect;
	struct drbd_verify_parms verify;
	struct drbd_path_addrs path;
	int result;
	const char *texts[20];
	u32 timeout;
	unsigned int resources;
	unsigned int volumes;
	unsigned int peers;
	unsigned int paths;
	bool has_disk;
};

extern struct drbd_fake drbd_fake;
extern const struct drbd_commands drbd_fake_commands;

void drbd_fake_reset(void);
void drbd_fake_resource(struct drbd_resource_state *state, unsigned int n);
void drbd_fake_device(struct drbd_device_state *state, unsigned int n, unsigned int volume);
void drbd_fake_connection(struct drbd_connection_state *state, unsigned int n, unsigned int peer);
void drbd_fake_peer_device(struct drbd_peer_device_state *state, unsigned int n,
			   unsigned int volume, unsigned int peer);
struct drbd_snapshot *drbd_fake_snapshot(unsigned int n);

#endif
