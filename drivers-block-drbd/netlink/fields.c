// SPDX-License-Identifier: GPL-2.0-only
/*
 * Converting between structure members and attributes
 *
 * Lengths are always checked here, because one dialect must accept unknown
 * attributes and cannot use strict policies. Values that don't fit are
 * rejected, never truncated.
 */

#include <linux/in.h>
#include <linux/in6.h>
#include <net/netlink.h>

#include "command.h"
#include "fields.h"

/* Store the value of @attr. Returns false if its length is wrong. */
static bool get_value(const struct nlattr *attr, enum drbd_nl_kind kind, void *member,
		      size_t size)
{
	size_t length = nla_len(attr), used;

	switch (kind) {
	case DRBD_NL_BOOL:
		if (length != sizeof(u8))
			return false;
		*(bool *)member = nla_get_u8(attr);
		return true;
	case DRBD_NL_FLAG:
		*(bool *)member = true;
		return length == 0;
	case DRBD_NL_BOOL32:
		if (length != sizeof(u32))
			return false;
		*(bool *)member = nla_get_u32(attr);
		return true;
	case DRBD_NL_U32:
		if (length != sizeof(u32))
			return false;
		*(u32 *)member = nla_get_u32(attr);
		return true;
	case DRBD_NL_U64:
		if (length != sizeof(u64))
			return false;
		*(u64 *)member = nla_get_u64(attr);
		return true;
	case DRBD_NL_STRING:
		used = strnlen(nla_data(attr), length);
		if (used == length || used >= size)
			return false;
		memcpy(member, nla_data(attr), used);
		memset(member + used, 0, size - used);
		return true;
	}
	return false;
}

static int put_value(struct sk_buff *skb, int attr, enum drbd_nl_kind kind, const void *member,
		     int pad)
{
	switch (kind) {
	case DRBD_NL_BOOL:
		return nla_put_u8(skb, attr, *(const bool *)member);
	case DRBD_NL_FLAG:
		return *(const bool *)member ? nla_put_flag(skb, attr) : 0;
	case DRBD_NL_BOOL32:
		return nla_put_u32(skb, attr, *(const bool *)member);
	case DRBD_NL_U32:
		return nla_put_u32(skb, attr, *(const u32 *)member);
	case DRBD_NL_U64:
		return pad < 0 ? nla_put(skb, attr, sizeof(u64), member) :
			nla_put_u64_64bit(skb, attr, *(const u64 *)member, pad);
	case DRBD_NL_STRING:
		return nla_put_string(skb, attr, member);
	}
	return -EINVAL;
}

static enum drbd_nl_kind kind_of(const struct drbd_option *option)
{
	switch (option->type) {
	case DRBD_OPTION_BOOL:
		return DRBD_NL_BOOL;
	case DRBD_OPTION_U64:
		return DRBD_NL_U64;
	case DRBD_OPTION_STRING:
		return DRBD_NL_STRING;
	default:
		return DRBD_NL_U32;
	}
}

/*
 * Read the attributes in @tb into @to, leaving other members unchanged. Returns
 * NULL, or the name of the invalid attribute @bad.
 */
const char *drbd_nl_get_fields(struct nlattr **tb, const struct drbd_nl_nest *nest, void *to,
			       const struct nlattr **bad)
{
	unsigned int i;

	for (i = 0; i < nest->count; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];

		*bad = tb[field->attr];
		if (*bad && !get_value(*bad, field->kind, to + field->offset, field->size))
			return field->name;
	}
	*bad = NULL;
	return NULL;
}

/*
 * Like drbd_nl_get_fields(), for options. Sets bit i of @given if the i-th
 * option is present.
 */
const char *drbd_nl_get_options(struct nlattr **tb, const struct drbd_nl_nest *nest, void *conf,
				u64 *given, const struct nlattr **bad)
{
	unsigned int i;

	*given = 0;
	for (i = 0; i < nest->options->count; i++) {
		const struct drbd_option *option = &nest->options->options[i];

		*bad = tb[nest->attrs[i]];
		if (!*bad)
			continue;
		if (!get_value(*bad, kind_of(option), conf + option->offset, option->size))
			return option->name;
		*given |= BIT_ULL(i);
	}
	*bad = NULL;
	return NULL;
}

/* Read a struct sockaddr_in or sockaddr_in6; false for anything else. */
bool drbd_nl_get_address(const struct nlattr *attr, struct drbd_address *address)
{
	unsigned int length = nla_len(attr);
	sa_family_t family;

	memset(address, 0, sizeof(*address));
	if (length < sizeof(family) || length > sizeof(address->sa))
		return false;
	memcpy(&address->sa, nla_data(attr), length);
	address->len = length;
	family = address->sa.ss_family;
	return (family == AF_INET && length == sizeof(struct sockaddr_in)) ||
	       (family == AF_INET6 && length == sizeof(struct sockaddr_in6));
}

/* @pad is the padding attribute for 64-bit values, or negative for none. */
int drbd_nl_put_fields(struct sk_buff *skb, const struct drbd_nl_nest *nest, const void *from,
		       int pad)
{
	unsigned int i;
	int err;

	for (i = 0; i < nest->count; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];

		err = put_value(skb, field->attr, field->kind, from + field->offset, pad);
		if (err)
			return err;
	}
	return 0;
}

/* Put the options of @conf, except those with a DRBD_OPTION_* in @without. */
int drbd_nl_put_options(struct sk_buff *skb, const struct drbd_nl_nest *nest, const void *conf,
			u8 without, int pad)
{
	unsigned int i;
	int err;

	for (i = 0; i < nest->options->count; i++) {
		const struct drbd_option *option = &nest->options->options[i];

		if (option->flags & without)
			continue;
		err = put_value(skb, nest->attrs[i], kind_of(option), conf + option->offset, pad);
		if (err)
			return err;
	}
	return 0;
}

/* Put @from as a nest. @flags is NLA_F_NESTED or 0. */
int drbd_nl_put_nest(struct sk_buff *skb, const struct drbd_nl_nest *nest, u16 flags,
		     const void *from, int pad)
{
	struct nlattr *start = nla_nest_start_noflag(skb, nest->attr | flags);
	int err;

	if (!start)
		return -EMSGSIZE;
	err = nest->options ? drbd_nl_put_options(skb, nest, from, 0, pad) :
		drbd_nl_put_fields(skb, nest, from, pad);
	if (err)
		return err;
	nla_nest_end(skb, start);
	return 0;
}
