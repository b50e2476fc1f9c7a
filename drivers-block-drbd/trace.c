// SPDX-License-Identifier: GPL-2.0-only
/*
 * Tracepoint definitions; they read the structures of all layers.
 */

#include <linux/major.h>

#include "cluster/twopc_rules.h"
#include "io/io.h"

#define CREATE_TRACE_POINTS
#include "state/trace.h"
