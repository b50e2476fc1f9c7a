/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Converting between structure members and attributes
 *
 * The dialects share the structures, and map them to their own attribute
 * numbers with tables.
 */
#ifndef DRBD_NETLINK_FIELDS_H
#define DRBD_NETLINK_FIELDS_H

#include <linux/stddef.h>
#include <linux/types.h>

#include "../core/options.h"

struct drbd_address;
struct nlattr;
struct sk_buff;

/**
 * enum drbd_nl_kind - attribute type and the matching member type
 * @DRBD_NL_BOOL: u8 attribute, bool member
 * @DRBD_NL_FLAG: flag attribute, bool member
 * @DRBD_NL_BOOL32: u32 attribute, bool member
 * @DRBD_NL_U32: u32
 * @DRBD_NL_U64: u64
 * @DRBD_NL_STRING: NUL-terminated string attribute, char array member
 */
enum drbd_nl_kind {
	DRBD_NL_BOOL,
	DRBD_NL_FLAG,
	DRBD_NL_BOOL32,
	DRBD_NL_U32,
	DRBD_NL_U64,
	DRBD_NL_STRING,
};

/**
 * struct drbd_nl_field - maps an attribute to a structure member
 * @name: for error messages
 * @attr: attribute type number
 * @kind: &enum drbd_nl_kind
 * @offset: offset of the member
 * @size: size of the member
 */
struct drbd_nl_field {
	const char *name;
	u16 attr;
	u8 kind;
	u16 offset;
	u16 size;
};

#define DRBD_NL_FIELD(number, what, type, member...)			\
	{ .name = #member, .attr = number, .kind = DRBD_NL_##what,	\
	  .offset = offsetof(struct type, member),			\
	  .size = sizeof_field(struct type, member) }

/**
 * struct drbd_nl_nest - the attributes of a nest
 * @attr: attribute type number of the nest
 * @max: highest attribute number in it
 * @fields: its attributes, in sending order
 * @count: number of @fields
 * @options: if not NULL, it holds this option set instead of @fields
 * @attrs: attribute numbers of @options, in their order
 */
struct drbd_nl_nest {
	u16 attr;
	u16 max;
	const struct drbd_nl_field *fields;
	unsigned int count;
	const struct drbd_option_set *options;
	const u8 *attrs;
};

/* Highest attribute number in any nest */
#define DRBD_NL_ATTR_MAX	44

const char *drbd_nl_get_fields(struct nlattr **tb, const struct drbd_nl_nest *nest, void *to,
			       const struct nlattr **bad);
const char *drbd_nl_get_options(struct nlattr **tb, const struct drbd_nl_nest *nest, void *conf,
				u64 *given, const struct nlattr **bad);
bool drbd_nl_get_address(const struct nlattr *attr, struct drbd_address *address);
int drbd_nl_put_fields(struct sk_buff *skb, const struct drbd_nl_nest *nest, const void *from,
		       int pad);
int drbd_nl_put_options(struct sk_buff *skb, const struct drbd_nl_nest *nest, const void *conf,
			u8 without, int pad);
int drbd_nl_put_nest(struct sk_buff *skb, const struct drbd_nl_nest *nest, u16 flags,
		     const void *from, int pad);

#endif
