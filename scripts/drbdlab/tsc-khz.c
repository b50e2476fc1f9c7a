// SPDX-License-Identifier: GPL-2.0
/* Print the frequency of the host's time stamp counter, which emulated x86 machines read too. */
#include <stdio.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

static double milliseconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

int main(void)
{
	double begin = milliseconds();
	unsigned long long cycles = __rdtsc();

	usleep(200000);
	cycles = __rdtsc() - cycles;
	printf("%.0f\n", cycles / (milliseconds() - begin));
	return 0;
}
