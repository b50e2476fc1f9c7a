// SPDX-License-Identifier: GPL-2.0
/*
 * Preloaded into User Mode Linux. With CONFIG_SMP, it blocks and unblocks the signal for
 * inter-processor interrupts whenever it disables and enables interrupts: two host system calls
 * for every lock that lockdep sees. This library only records the request, and blocks the signal
 * when one actually arrives. The kernel sees the same behavior as before.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>

enum state {
	MAYBE_BLOCKED,	/* masked, and the host may block it; new threads start like this */
	MASKED,		/* masked, but the host does not know */
	UNMASKED,
};

static __thread volatile enum state state __attribute__((tls_model("initial-exec")));
static void (*handlers[NSIG])(int, siginfo_t *, void *);
static typeof(sigprocmask) *real_sigprocmask;
static typeof(sigaction) *real_sigaction;
static int ipi;

static void __attribute__((constructor)) init(void)
{
	real_sigprocmask = dlsym(RTLD_NEXT, "sigprocmask");
	real_sigaction = dlsym(RTLD_NEXT, "sigaction");
	ipi = SIGRTMIN;
}

int sigprocmask(int how, const sigset_t *set, sigset_t *old)
{
	if (!set || old || how == SIG_SETMASK || set->__val[0] != 1UL << (ipi - 1))
		return real_sigprocmask(how, set, old);
	if (how == SIG_BLOCK) {
		if (state == UNMASKED)
			state = MASKED;
		return 0;
	}
	if (__atomic_exchange_n(&state, UNMASKED, __ATOMIC_RELAXED) == MAYBE_BLOCKED)
		return real_sigprocmask(how, set, old);
	return 0;
}

/* Returning from a signal handler restores the signal mask, so it has to restore the state too. */
static void handle(int sig, siginfo_t *info, void *context)
{
	enum state before = state;

	if (sig == ipi) {
		state = MAYBE_BLOCKED;
		if (before != UNMASKED) {
			int saved_errno = errno;

			sigaddset(&((ucontext_t *)context)->uc_sigmask, ipi);
			pthread_sigqueue(pthread_self(), ipi, info->si_value);
			errno = saved_errno;
			return;
		}
	}
	handlers[sig](sig, info, context);
	state = before;
}

int sigaction(int sig, const struct sigaction *action, struct sigaction *old)
{
	void (*previous)(int, siginfo_t *, void *) = handlers[sig];
	struct sigaction wrapped;
	int err;

	if (action && (action->sa_flags & SA_SIGINFO)) {
		handlers[sig] = action->sa_sigaction;
		wrapped = *action;
		wrapped.sa_sigaction = handle;
		action = &wrapped;
	}
	err = real_sigaction(sig, action, old);
	if (!err && old && old->sa_sigaction == handle)
		old->sa_sigaction = previous;
	return err;
}
