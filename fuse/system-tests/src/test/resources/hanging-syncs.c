/*
 * A library for LD_PRELOAD that lets each sync hang while the file exists that HANGING_SYNCS_FILE names.
 * Runtime files are exempt, as they are in memory on a real machine.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { PAUSE_MICROS = 10000 };

static void hang(int file) {
    char link[32], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) < 0 || strstr(path, "/run/jpmxcfs") != NULL) return;
    while (access(getenv("HANGING_SYNCS_FILE"), F_OK) == 0) usleep(PAUSE_MICROS);
}

int fsync(int file) {
    hang(file);
    return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    hang(file);
    return (int)syscall(SYS_fdatasync, file);
}
