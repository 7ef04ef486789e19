/*
 * A library for LD_PRELOAD that delays each write call and each sync, as a busy pool of ZFS does.
 * It does so while the file exists that the variable THROTTLE_FILE names, and only on that file's disk.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { DELAY_MICROS = 100000 };

static void delay(int file) {
    const char *path = getenv("THROTTLE_FILE");
    struct stat mark, written;
    if (path != NULL && stat(path, &mark) == 0 && fstat(file, &written) == 0 && written.st_dev == mark.st_dev) {
        usleep(DELAY_MICROS);
    }
}

/* Calls libc's function of this name after the delay. */
#define DELAYED(name, ...) (delay(file), ((__typeof__(name) *)dlsym(RTLD_NEXT, #name))(__VA_ARGS__))

ssize_t write(int file, const void *bytes, size_t size) { return DELAYED(write, file, bytes, size); }
ssize_t writev(int file, const struct iovec *parts, int count) { return DELAYED(writev, file, parts, count); }
ssize_t pwrite(int file, const void *bytes, size_t size, off_t at) { return DELAYED(pwrite, file, bytes, size, at); }
ssize_t pwrite64(int file, const void *bytes, size_t size, off64_t at) {
    return DELAYED(pwrite64, file, bytes, size, at);
}
int fsync(int file) { return DELAYED(fsync, file); }
int fdatasync(int file) { return DELAYED(fdatasync, file); }
