// SPDX-License-Identifier: GPL-2.0-only
/*
 * Running schedules, each in a process of its own; sorting those that fail; making one short
 */
#include <getopt.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>

#include "world.h"

#define MAX_LINES	1024
#define INVALID		"invalid schedule"

struct schedule {
	char name[80];
	u64 seed;
	int count;
	char *line[MAX_LINES];
};

/* Shared with the process that runs the schedule */
struct result {
	bool passed;
	char class[100], detail[600];
	u64 count[COUNTERS];
};

struct class {
	char name[100], first[6][80];
	unsigned long count;
};

/* Shared by the jobs */
struct tally {
	sem_t lock;
	u64 schedules, begun, ended, failed, count[COUNTERS];
	int n_classes;
	struct class classes[256];
};

struct world world;
int verbose;

static struct result *results, *result;
static struct sim_rng rng;
static struct plan_limits limits = { .only = ~0ULL, .min_nodes = 2, .max_nodes = 7 };
static struct schedule *cases;
static int n_cases, shrink_seconds = 5;
static const char *ignore[8];
static int n_ignore;
static time_t deadline;

u64 draw(u64 limit)
{
	return limit > 1 ? sim_rng_below(&rng, limit) : 0;
}

/* About @typical, and now and then ten times that */
u64 draw_delay(u64 typical)
{
	return draw(2 * typical + 1) * (draw(32) ? 1 : 10);
}

void say_line(const char *format, ...)
{
	va_list args;

	printf("%4llu.%06llu ", sim_now() / SEC, sim_now() % SEC / USEC);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	printf("\n");
}

void failure(const char *class, const char *format, ...)
{
	va_list args;

	snprintf(result->class, sizeof(result->class), "%s", class);
	va_start(args, format);
	vsnprintf(result->detail, sizeof(result->detail), format, args);
	va_end(args);
	say(1, "FAILED: %s: %s", class, result->detail);
	if (verbose)
		nodes_print();
	sim_exit(1);
}

void bad_schedule(const char *line, const char *why)
{
	if (result)
		failure(INVALID, "%s: %s", line, why);
	fprintf(stderr, "cluster: %s: %s\n", line, why);
	exit(2);
}

/* The class is the first line, without numbers. */
static void on_fatal(const char *message)
{
	char *to = result->class + sprintf(result->class, "kernel: ");

	snprintf(result->detail, sizeof(result->detail), "%s", message);
	for (const char *c = message; *c && *c != '\n' && to < result->class + sizeof(result->class) - 1; c++)
		if (*c < '0' || *c > '9')
			*to++ = *c;
	*to = 0;
}

static void on_printk(int level, const char *line)
{
	struct life *life = NULL;
	char name[16];

	if (sscanf(line, "drbd %15[a-z0-9]", name) == 1 && world.lives.next)
		life = life_by_name(name);
	say(life && life->dead ? 2 : 1, "%s", line);
}

static bool on_alloc(size_t size, gfp_t gfp)
{
	return world.nomem && sim_now() < world.nomem_until && draw(100) < world.nomem;
}

static void *map_shared(size_t size)
{
	return mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

static void run_here(const void *schedule)
{
	const struct schedule *s = schedule;
	const struct sim_config config = {
		.seed = s->seed, .printk = on_printk, .loglevel = verbose ? 8 : 0, .helper = node_helper,
		.fail_alloc = on_alloc, .fatal = on_fatal, .quiet = !verbose,
	};

	result = results;
	world.count = result->count;
	dup2(STDOUT_FILENO, STDERR_FILENO);
	if (verbose)
		setvbuf(stdout, NULL, _IOLBF, 0);
	sim_rng_seed(&rng, s->seed ^ 0x776f726c64);
	sim_boot(&config);
	if (sim_load_driver())
		failure("the driver does not load", "module_init");
	schedule_run((char **)s->line, s->count);
	result->passed = true;
}

static struct result *run(const struct schedule *s)
{
	struct result *r = memset(results, 0, sizeof(*results));
	int status = sim_run_process(run_here, s);

	if (status)
		r->passed = false;
	if (!r->passed && !*r->class)
		snprintf(r->class, sizeof(r->class), "process ended with status 0x%x", status);
	return r;
}

/* Steps are separated by newlines or semicolons. "repeat K N" adds the last K steps N more times. */
static void schedule_add(struct schedule *s, char *text)
{
	for (char *line; (line = strsep(&text, ";\n"));) {
		int last, times;

		line += strspn(line, " \t");
		if (sscanf(line, "repeat %d %d", &last, &times) == 2 && last > 0 && last <= s->count) {
			for (int i = 0; i < last * times && s->count < MAX_LINES; i++, s->count++)
				s->line[s->count] = s->line[s->count - last];
		} else if (*line && sscanf(line, "seed %llu", &s->seed) != 1 && s->count < MAX_LINES) {
			s->line[s->count++] = line;
		}
	}
}

static void schedule_print(const struct schedule *s)
{
	int column = printf("\tseed %llu", s->seed);

	for (int i = 0; i < s->count; i++) {
		if (column + strlen(s->line[i]) > 110 || !strncmp(s->line[i], "start", 5))
			column = printf("\n\t%s", s->line[i]);
		else
			column += printf("; %s", s->line[i]);
	}
	printf("\n");
}

/* A case begins with a line "case NAME". Text without one is a single case. */
static void cases_read(FILE *file, const char *only)
{
	bool wanted = true;
	char *line = NULL;
	size_t size;

	for (; getline(&line, &size, file) > 0; line = NULL) {
		bool begins = !strncmp(line, "case ", 5);

		line[strcspn(line, "#\n")] = 0;
		wanted = begins ? !only || strstr(line + 5, only) : wanted;
		if (!wanted || !line[strspn(line, " \t")])
			continue;
		if (begins || !n_cases) {
			cases = realloc(cases, ++n_cases * sizeof(*cases));
			memset(&cases[n_cases - 1], 0, sizeof(*cases));
			snprintf(cases[n_cases - 1].name, 56, "%s", begins ? line + 5 : "steps");
		}
		if (!begins)
			schedule_add(&cases[n_cases - 1], line);
	}
}

/* Number @i of this run. A case is repeated with one timing after the other. Returns what to free. */
static char *schedule_get(struct schedule *s, u64 seed, u64 i)
{
	char *text;

	if (n_cases) {
		*s = cases[i % n_cases];
		s->seed = (seed ?: s->seed) + i / n_cases;
		sprintf(s->name + strlen(s->name), " seed %llu", s->seed);
		return NULL;
	}
	s->count = 0;
	text = plan_draw(seed + i, &limits);
	schedule_add(s, text);
	snprintf(s->name, sizeof(s->name), "seed %llu", s->seed);
	return text;
}

static bool out_of_time(void)
{
	struct rusage usage;

	getrusage(RUSAGE_CHILDREN, &usage);
	return usage.ru_utime.tv_sec + usage.ru_stime.tv_sec >= shrink_seconds;
}

/* Fewer steps change the timing, so try some others as well. */
static bool still_fails(struct schedule *best, struct schedule *s, const char *class, int timings)
{
	for (; timings-- && !out_of_time(); s->seed++) {
		if (!strcmp(run(s)->class, class)) {
			*best = *s;
			return true;
		}
		if (!strcmp(results->class, INVALID))
			break;
	}
	return false;
}

/* Line @i without its last word, or with a quarter of its first number; NULL if that makes no sense */
static char *line_simpler(const char *line, bool number)
{
	const char *last = strrchr(line, ' ');
	char *text = malloc(strlen(line) + 1), *rest;
	long value;

	if (!number)
		return last && (last[1] < '0' || last[1] > '9') ? strndup(line, last - line) : NULL;
	if (strncmp(line, "load ", 5) && strncmp(line, "wait ", 5))
		return NULL;
	value = strtol(line + 5, &rest, 10);
	sprintf(text, "%.5s%ld%s", line, (value + 2) / 4, rest);
	return value > 1 ? text : NULL;
}

static void shrink(struct schedule *best, const char *class)
{
	static struct schedule s;
	int size = best->count / 4 + 1;

	/* First what makes each run expensive */
	for (int at = best->count; at--;) {
		if (strncmp(best->line[at], "node ", 5) && strncmp(best->line[at], "volume ", 7))
			continue;
		s = *best;
		memmove(s.line + at, s.line + at + 1, (--s.count - at) * sizeof(*s.line));
		still_fails(best, &s, class, 1);
	}
	for (int idle = 0; idle < 2; size = (size + 1) / 2) {
		int before = best->count, timings = size > 1 ? 1 : idle ? 5 : 2;

		for (int at = best->count - size; at >= 0; at -= size) {
			s = *best;
			s.count -= size;
			memmove(s.line + at, s.line + at + size, (s.count - at) * sizeof(*s.line));
			still_fails(best, &s, class, timings);
		}
		for (int i = 0; size == 1 && i < 2 * best->count; i++) {
			do {
				s = *best;
				s.line[i / 2] = line_simpler(s.line[i / 2], i & 1);
			} while (s.line[i / 2] && still_fails(best, &s, class, 2));
		}
		idle += size == 1 && (idle || before == best->count);
	}
}

static void class_add(struct class *classes, int *count, const char *name, const char *schedule)
{
	struct class *c = classes;

	while (c < classes + *count && strcmp(c->name, name))
		c++;
	if (c == classes + *count)
		strcpy(classes[(*count)++].name, name);
	if (c->count < ARRAY_SIZE(c->first))
		strcpy(c->first[c->count], schedule);
	c->count++;
}

static int class_compare(const void *a, const void *b)
{
	return ((struct class *)b)->count - ((struct class *)a)->count;
}

static bool is_ignored(const char *class)
{
	for (int i = 0; i < ARRAY_SIZE(ignore) && ignore[i]; i++)
		if (strstr(class, ignore[i]))
			return true;
	return false;
}

static void __noreturn run_job(struct tally *t, u64 seed, bool all, bool list)
{
	static struct schedule s;

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	results = map_shared(sizeof(*results));
	for (sem_wait(&t->lock); t->begun < t->schedules;) {
		u64 number = t->begun++;
		struct result *r;
		char *text;

		sem_post(&t->lock);
		text = schedule_get(&s, seed, number);
		r = run(&s);
		free(text);
		sem_wait(&t->lock);
		t->ended++;
		if (deadline && time(NULL) >= deadline)
			t->schedules = t->begun;
		for (int i = 0; i < COUNTERS; i++)
			t->count[i] = i == N_PEAK ? max(t->count[i], r->count[i]) : t->count[i] + r->count[i];
		if (r->passed || is_ignored(r->class))
			continue;
		t->failed++;
		t->schedules = all ? t->schedules : t->begun;
		if (!all || list)
			printf("%s: %s: %s\n", s.name, r->class, r->detail);
		fflush(stdout);
		class_add(t->classes, &t->n_classes, t->n_classes < ARRAY_SIZE(t->classes) - 1 ? r->class : "others", s.name);
	}
	sem_post(&t->lock);
	_exit(0);
}

static int run_many(u64 seed, u64 schedules, int jobs, bool all, bool list)
{
	struct tally *t = map_shared(sizeof(*t));
	struct class *classes = t->classes;
	u64 *n = t->count;
	int status;

	sem_init(&t->lock, true, 1);
	t->schedules = schedules;
	fflush(stdout);
	for (int i = 0; i < jobs; i++)
		if (!fork())
			run_job(t, seed, all, list);
	while (jobs--)
		if (wait(&status) < 0 || status)
			bad_schedule("a job", "has failed");
	printf("cluster: %llu schedules, %llu failed; %llu s, %llu promotions, %llu crashes, %llu packets (%llu mutated), %llu writes (%llu excused), %llu reads (%llu excused); %llu split brains, %llu with data given up\n",
	       t->ended, t->failed, n[N_SECONDS], n[N_PROMOTIONS], n[N_CRASHES], n[N_PACKETS], n[N_MUTATED], n[N_WRITES],
	       n[N_EXCUSED], n[N_READS], n[N_STALE], n[N_SPLIT], n[N_RUINED]);
	if (n[N_MUTATED])
		hostile_print(n);
	qsort(classes, t->n_classes, sizeof(*classes), class_compare);
	for (struct class *c = classes; all && c < classes + t->n_classes; c++) {
		printf("  failed %5lu  %s:", c->count, c->name);
		for (int i = 0; i < c->count && i < ARRAY_SIZE(c->first); i++)
			printf("%s %s", i ? "," : "", c->first[i] + (i && !n_cases ? strlen("seed ") : 0));
		printf("\n");
	}
	return !!t->failed;
}

static int usage(FILE *to)
{
	fprintf(to, "usage: cluster [OPTION...]\n"
		"  --seed N, --schedules N  the first seed, and how many\n"
		"  --jobs N                 so many at a time\n"
		"  --seconds N              begin no more after that time\n"
		"  --all, --list            go on after a failure, and sort them by class; also print each\n"
		"  --ignore TEXT            do not count failures whose class has this text; up to eight\n"
		"  --nodes A-B              2-7 by default\n"
		"  --only, --with, --without FEATURE,...  draw only from these; always these; never these\n"
		"  --hostile                mutate packets; only crashes, hangs and leaks count\n"
		"  --steps 'STEP; ...'      run these instead; --schedules N tries N timings, from --seed on\n"
		"                           'repeat K N' stands for the last K steps, N more times\n"
		"  --cases FILE [--case NAME]  likewise, for each case of the file\n"
		"  --print                  only print the steps\n"
		"  --shrink[=SECONDS]       leave out steps while the failure stays, for 5 s of CPU time at most\n"
		"  -v, -vv                  trace: log, requests, packets (=> data, -> control); disks, pings, crashed nodes\n"
		"features, and in how many schedules of 100 they are, unless they conflict (with --only, 60):");
	plan_list_features(to);
	fprintf(to, "steps:\n");
	schedule_list_steps(to);
	return to == stdout ? 0 : 2;
}

int main(int argc, char **argv)
{
	static const struct option options[] = {
		{ "seed", 1, NULL, 's' }, { "schedules", 1, NULL, 'n' }, { "jobs", 1, NULL, 'j' }, { "all", 0, NULL, 'a' },
		{ "list", 0, NULL, 'l' }, { "nodes", 1, NULL, 'N' }, { "only", 1, NULL, 'o' }, { "with", 1, NULL, 'w' },
		{ "without", 1, NULL, 'W' }, { "hostile", 0, NULL, 'H' }, { "steps", 1, NULL, 'S' },
		{ "cases", 1, NULL, 'C' }, { "case", 1, NULL, 'c' }, { "print", 0, NULL, 'p' }, { "shrink", 2, NULL, 'k' },
		{ "ignore", 1, NULL, 'i' }, { "seconds", 1, NULL, 't' }, { "help", 0, NULL, 'h' }, {}
	};
	static struct schedule s;
	bool all = false, list = false, print = false, shorten = false;
	const char *only_case = NULL;
	u64 seed = 0, schedules = 1;
	int jobs = 1, trace = 0, c;
	FILE *file = NULL;

	while ((c = getopt_long(argc, argv, "vh", options, NULL)) != -1) {
		switch (c) {
		case 's': seed = strtoull(optarg, NULL, 0); break;
		case 'n': schedules = strtoull(optarg, NULL, 0); break;
		case 'j': jobs = atoi(optarg); break;
		case 'l': list = true; fallthrough;
		case 'a': all = true; break;
		case 'o': limits.only = plan_features(optarg); break;
		case 'w': limits.with |= plan_features(optarg); break;
		case 'W': limits.without |= plan_features(optarg); break;
		case 'H': limits.hostile = true; break;
		case 'c': only_case = optarg; break;
		case 'i': ignore[n_ignore++ % ARRAY_SIZE(ignore)] = optarg; break;
		case 't': deadline = time(NULL) + atoi(optarg); break;
		case 'p': print = true; break;
		case 'k': shorten = true; shrink_seconds = optarg ? atoi(optarg) : shrink_seconds; break;
		case 'v': trace++; break;
		case 'h': return usage(stdout);
		case 'N':
			if (sscanf(optarg, "%d-%d", &limits.min_nodes, &limits.max_nodes) == 1)
				limits.max_nodes = limits.min_nodes;
			break;
		case 'S':
		case 'C':
			file = c == 'S' ? fmemopen(optarg, strlen(optarg), "r") : fopen(optarg, "r");
			if (!file)
				bad_schedule(optarg, "cannot be read");
			break;
		default:
			return usage(stderr);
		}
	}
	if (optind < argc || jobs < 1 || limits.min_nodes < 2 || limits.max_nodes < limits.min_nodes ||
	    limits.max_nodes > DRBD_NODES)
		return usage(stderr);
	if (file)
		cases_read(file, only_case);
	if (file && !n_cases)
		bad_schedule(only_case ?: "--cases", "no such case");
	results = map_shared(sizeof(*results));
	if (print || shorten)
		schedule_get(&s, seed, 0);
	if (shorten && run(&s)->passed)
		bad_schedule(s.name, "does not fail");
	if (shorten)
		shrink(&s, strdup(results->class));
	if (print || shorten)
		schedule_print(&s);
	if (print)
		return 0;
	if (shorten) {
		cases = &s;
		n_cases = schedules = 1;
		seed = 0;
		strcpy(s.name, "steps");
	}
	verbose = trace;
	return run_many(seed, schedules * (n_cases ?: 1), verbose ? 1 : jobs, all, list);
}
