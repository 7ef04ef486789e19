/*
 * A library for LD_PRELOAD that sets the wall clock of a running process ahead.
 * The variable CLOCK_SHIFT_FILE names a file, whose first byte is the number of hours.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { HOUR_SECONDS = 3600 };

/* Mapped, so that reading the clock still needs no system call. */
static const volatile unsigned char *hours;
static int (*real_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void map_hours(void) {
    const char *path = getenv("CLOCK_SHIFT_FILE");
    int file = path == NULL ? -1 : open(path, O_RDONLY);
    void *mapped = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) errx(1, "CLOCK_SHIFT_FILE names no file that can be read");
    close(file);
    hours = mapped;
}

/* The constructor of another library may call this before map_hours. */
int clock_gettime(clockid_t clock, struct timespec *time) {
    if (real_clock_gettime == NULL) real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real_clock_gettime(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME && hours != NULL) time->tv_sec += *hours * HOUR_SECONDS;
    return result;
}
