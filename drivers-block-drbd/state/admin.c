// SPDX-License-Identifier: GPL-2.0-only
/*
 * Messages for the reply to an admin command
 */

#include <linux/sprintf.h>

#include "admin.h"

/* The message is dropped unless there is room for one of the maximum size. */
void drbd_cmd_text(struct drbd_cmd *cmd, const char *format, ...)
{
	struct drbd_texts *texts = cmd->texts;
	size_t space = sizeof(texts->buffer) - texts->used;
	va_list args;
	int length;

	if (space < DRBD_NL_TEXT_SIZE)
		return;
	va_start(args, format);
	length = vscnprintf(texts->buffer + texts->used, DRBD_NL_TEXT_SIZE,
			    format, args);
	va_end(args);
	texts->used += length + 1;
}
