// SPDX-License-Identifier: GPL-2.0-only
/*
 * printk(), stack traces and fatal errors
 */

#include <sanitizer/common_interface_defs.h>

#include "internal.h"

#define MAX_FRAMES		32
/* CPU time without a switch that counts as an endless loop */
#define WATCHDOG_SECONDS	5

void __gcov_dump(void) __weak;

int _printk(const char *format, ...)
{
	char line[1024], *text = line;
	int level = 4;

	if (!sim_config.printk || !sim_config.loglevel)
		return 0;
	format_arguments(line, format);
	if (text[0] == KERN_SOH[0]) {
		level = text[1] - '0';
		text += 2;
	}
	if (level >= sim_config.loglevel)
		return 0;
	text[strcspn(text, "\n")] = '\0';
	sim_no_preempt++;
	sim_config.printk(level, text);
	sim_no_preempt--;
	return 0;
}

bool __list_add_valid_or_report(struct list_head *new, struct list_head *prev,
				struct list_head *next)
{
	sim_fatal("list_add() corrupts a list");
}

bool __list_del_entry_valid_or_report(struct list_head *entry)
{
	sim_fatal("list_del() corrupts a list");
}

/* Start addr2line on @count return addresses; each result begins with "0x". */
static FILE *look_up_code(void *const *addresses, unsigned int count)
{
	char *command;
	size_t size;
	FILE *text = open_memstream(&command, &size), *result;

	fprintf(text, "addr2line -afips -e /proc/%d/exe", getpid());
	while (count--)
		fprintf(text, " %p", *addresses++ - 1);
	fprintf(text, " 0");
	fclose(text);
	result = popen(command, "r");
	free(command);
	return result;
}

/* Print the next @count results. @line holds the first line of the first. */
static void print_results(FILE *to, FILE *results, char line[static 512],
			  unsigned int count)
{
	while (*line && (strncmp(line, "0x", 2) || count--)) {
		char *colon = strstr(line, ": "), *inlined = strstr(line, "by) ");

		line[strcspn(line, "\n")] = '\0';
		*strchrnul(inlined ? inlined + 4 : line, '(') = '\0';
		fprintf(to, "    %s\n", inlined ? inlined + 4 :
					colon ? colon + 2 : line);
		if (!fgets(line, 512, results))
			*line = '\0';
	}
}

static FILE *first_result(void *const *addresses, unsigned int count,
			  char line[static 512])
{
	FILE *results = look_up_code(addresses, count);

	if (!fgets(line, 512, results))
		*line = '\0';
	return results;
}

void sim_print_code(FILE *to, void *const *addresses, unsigned int count)
{
	char line[512];
	FILE *results = first_result(addresses, count, line);

	print_results(to, results, line, count);
	pclose(results);
}

/* Where the current thread was at a signal or a report of ASan */
static void **fault_frame, *fault_address;

static __attribute__((no_sanitize_address)) unsigned int
walk_stack(const struct task_struct *task, void **addresses)
{
	unsigned int count = 0;
	void **frame;

	if (task != current) {
		/* See sim_switch_stacks(). */
		frame = (void **)task->stack_pointer + 5;
	} else if (fault_address) {
		addresses[count++] = fault_address + 1;
		frame = fault_frame;
	} else {
		frame = __builtin_frame_address(0);
	}
	for (; count < MAX_FRAMES && sim_task_stack_contains(task, frame) &&
	       frame[1]; frame = frame[0])
		addresses[count++] = frame[1];
	return count;
}

static void print_thread_title(FILE *to, const struct task_struct *task)
{
	const struct sim_lock *lock = task->waits_for_lock;

	fprintf(to, "%s/%d: ", task->name, task->pid);
	if (task == current && !task->sleeping && !task->waits_for)
		fprintf(to, "running");
	else if (task->waits_for)
		fprintf(to, "waits for %s", task->waits_for);
	else if (!task->sleeping)
		fprintf(to, "runnable");
	else if (sim_event_pending(&task->timeout))
		fprintf(to, "sleeps for another %llu ms at most",
			(task->timeout.time - sim_now()) / NSEC_PER_MSEC);
	else
		fprintf(to, "sleeps");
	if (lock && lock->owner)
		fprintf(to, ", held by %s/%d", lock->owner->name, lock->owner->pid);
	fputc('\n', to);
}

void sim_dump_threads(FILE *to)
{
	size_t room = list_count_nodes(&sim_tasks);
	struct task_struct **tasks = calloc(room, sizeof(*tasks)), *task;
	void **addresses = calloc(room * MAX_FRAMES, sizeof(*addresses));
	unsigned int *depth = calloc(room, sizeof(*depth));
	unsigned int count = 0, total = 0, i;
	char line[512];
	FILE *results;

	tasks[count++] = current;
	list_for_each_entry(task, &sim_tasks, all)
		if (task != current && !task->done && !task->idle)
			tasks[count++] = task;
	for (i = 0; i < count; i++)
		total += depth[i] = walk_stack(tasks[i], addresses + total);
	results = first_result(addresses, total, line);
	for (i = 0; i < count; i++) {
		print_thread_title(to, tasks[i]);
		print_results(to, results, line, depth[i]);
	}
	pclose(results);
	free(depth);
	free(addresses);
	free(tasks);
}

void sim_exit(int status)
{
	fflush(NULL);
	if (__gcov_dump)
		__gcov_dump();
	_exit(status);
}

void sim_fatal(const char *format, ...)
{
	static bool failing;
	char message[512];

	if (failing)
		sim_exit(SIM_EXIT_FATAL);
	failing = true;
	sim_no_preempt++;
	format_arguments(message, format);
	message[strcspn(message, "\n")] = '\0';
	fflush(NULL);
	if (!sim_config.quiet) {
		fprintf(stderr, "fatal at %.6f s: %s\n", sim_now() / 1e9, message);
		if (current)
			sim_dump_threads(stderr);
	}
	if (sim_config.fatal)
		sim_config.fatal(message);
	sim_exit(SIM_EXIT_FATAL);
}

static void handle_signal(int number, siginfo_t *info, void *context)
{
	const greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
	static unsigned long switches_seen = ULONG_MAX;

	if (number == SIGVTALRM && switches_seen != sim_switches) {
		switches_seen = sim_switches;
		return;
	}
	fault_address = (void *)registers[REG_RIP];
	fault_frame = (void **)registers[REG_RBP];
	if (number == SIGVTALRM)
		sim_fatal("endless loop");
	sim_fatal("%s", strsignal(number));
}

#ifdef __SANITIZE_ADDRESS__
const char *__asan_default_options(void)
{
	return "detect_leaks=0:detect_stack_use_after_return=0:abort_on_error=1";
}

void __ubsan_get_current_report_data(const char **kind, const char **message,
				     const char **file, unsigned int *line,
				     unsigned int *column, char **address);

void __ubsan_on_report(void)
{
	const char *kind, *message, *file;
	unsigned int line, column;
	char *address;

	__ubsan_get_current_report_data(&kind, &message, &file, &line, &column,
					&address);
	sim_fatal("UBSan: %s at %s:%u", message, basename(file), line);
}

void __asan_on_error(void)
{
	fault_address = __asan_get_report_pc() - 1;
	fault_frame = *(void ***)__asan_get_report_bp();
	if (!sim_config.quiet)
		sim_describe_address(stderr, __asan_get_report_address());
	sim_fatal("ASan: %s of %zu bytes: %s",
		  __asan_get_report_access_type() ? "write" : "read",
		  __asan_get_report_access_size(),
		  __asan_get_report_description());
}
#endif

void sim_report_init(void)
{
	static const int signals[] = {
		SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGVTALRM,
	};
	static char stack[SZ_128K];
	const struct sigaction action = {
		.sa_sigaction = handle_signal,
		.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART,
	};
	const struct itimerval watchdog = {
		.it_interval.tv_sec = WATCHDOG_SECONDS,
		.it_value.tv_sec = WATCHDOG_SECONDS,
	};
	unsigned int i;

	sigaltstack(&(stack_t) { .ss_sp = stack, .ss_size = sizeof(stack) }, NULL);
	for (i = 0; i < ARRAY_SIZE(signals); i++)
		sigaction(signals[i], &action, NULL);
	setitimer(ITIMER_VIRTUAL, &watchdog, NULL);
}
