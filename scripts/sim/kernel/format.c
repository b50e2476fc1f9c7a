// SPDX-License-Identifier: GPL-2.0-only
/*
 * vsnprintf() with the kernel's extensions of %p
 */

#include "internal.h"

/* The C library's, under its own name */
int libc_vsnprintf(char *to, size_t size, const char *format, va_list args)
	asm("vsnprintf");

/* @len goes on counting when @to is full. */
struct output {
	char *to;
	size_t size, len;
};

static void put_formatted(struct output *out, const char *format, va_list args);

static void put_plain(struct output *out, const char *format, va_list args)
{
	size_t used = min(out->len, out->size);

	out->len += libc_vsnprintf(out->to + used, out->size - used, format, args);
}

static void put(struct output *out, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	put_plain(out, format, args);
	va_end(args);
}

/* @kind is what follows "%p"; @width is that of %*ph. */
static void put_pointer(struct output *out, const char *kind, const void *p,
			int width)
{
	const struct va_format *nested = p;
	const u8 *bytes = p;
	va_list args;
	int i;

	if (*kind == 'V') {
		va_copy(args, *nested->va);
		put_formatted(out, nested->fmt, args);
		va_end(args);
	} else if (*kind == 'e') {
		put(out, "-%s", strerrorname_np(-PTR_ERR(p)) ?: "E?");
	} else if (*kind == 'g') {
		put(out, "%s", ((const struct block_device *)p)->bd_disk->disk_name);
	} else if (!strncmp(kind, "I4", 2)) {
		put(out, "%u.%u.%u.%u", bytes[0], bytes[1], bytes[2], bytes[3]);
	} else if (!strncmp(kind, "I6", 2)) {
		for (i = 0; i < 16; i += 2)
			put(out, "%s%02x%02x", i ? ":" : "", bytes[i], bytes[i + 1]);
	} else if (*kind == 'h') {
		for (i = 0; i < width; i++)
			put(out, "%02x", bytes[i]);
	} else {
		put(out, "%p", p);
	}
}

/* Print the conversion at @format; returns what follows it. */
static const char *put_conversion(struct output *out, const char *format,
				  va_list args)
{
	const char *type = format + 1 + strspn(format + 1, "#0123456789-+ .*hlzt");
	char conversion[16] = { };
	int width = 0;
	va_list copy;

	va_copy(copy, args);
	for (const char *c = format; c < type; c++)
		if (*c == '*')
			width = va_arg(args, int);
	if (*type == 'p') {
		put_pointer(out, type + 1, va_arg(args, void *),
			    width ?: atoi(format + 1));
		while (isalnum(type[1]))
			type++;
	} else {
		memcpy(conversion, format,
		       min_t(size_t, type + 1 - format, sizeof(conversion) - 1));
		put_plain(out, conversion, copy);
		if (*type == 'f' || *type == 'g')
			va_arg(args, double);
		else if (*type != '%')
			va_arg(args, long);
	}
	va_end(copy);
	return type + 1;
}

static void put_formatted(struct output *out, const char *format, va_list args)
{
	if (!strstr(format, "%p") && !strstr(format, "ph")) {
		put_plain(out, format, args);
		return;
	}
	while (*format) {
		int len = strcspn(format, "%");

		put(out, "%.*s", len, format);
		format += len;
		if (*format)
			format = put_conversion(out, format, args);
	}
}

int vsnprintf(char *to, size_t size, const char *format, va_list args)
{
	struct output out = { .to = to, .size = size };

	put_formatted(&out, format, args);
	return out.len;
}

int vscnprintf(char *to, size_t size, const char *format, va_list args)
{
	size_t len = vsnprintf(to, size, format, args);

	return size ? min(len, size - 1) : 0;
}

int snprintf(char *to, size_t size, const char *format, ...)
{
	va_list args;
	int len;

	va_start(args, format);
	len = vsnprintf(to, size, format, args);
	va_end(args);
	return len;
}

int scnprintf(char *to, size_t size, const char *format, ...)
{
	va_list args;
	int len;

	va_start(args, format);
	len = vscnprintf(to, size, format, args);
	va_end(args);
	return len;
}

void seq_buf_printf(struct seq_buf *s, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	s->len += vscnprintf(s->buffer + s->len, s->size - s->len, format, args);
	va_end(args);
}
