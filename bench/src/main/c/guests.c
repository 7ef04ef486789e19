/*
 * What guests do to their host. Each load prints a line once it has begun, and lasts until it is killed.
 *
 *   guests memory MIB        writes to this much memory, again and again
 *   guests cache MIB FILE    reads a sparse file of this size through the page cache, again and again
 *   guests processors        runs eight busy processes for each processor
 *   guests fragments         leaves half of the available memory free, but no huge page of it
 *   guests backup FILE       appends to a file through the page cache
 *   guests restore FILE      overwrites a file of 1 GiB with direct writes, several at once
 *   guests hold PATTERN...   locks the beginnings of these files in the page cache, also of later ones
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { PROCESSES_FOR_EACH = 8, REST_MICROS = 500000, RUN_PAGES = 4, PIN_EVERY_PAGES = 128, PIPE_BYTES = 1 << 20 };
enum { BLOCK_BYTES = 512 << 10, RESTORED_BLOCKS = 2048, RESTORE_WRITERS = 8 };
enum { HELD_BYTES = 8 << 20, HELD_FILES_MAX = 256 };
enum { FILLER = 0xB7 }; /* SlowDiskServer knows the blocks of a load by it */

static const size_t HUGE_PAGE_BYTES = 2 << 20;
static const size_t RESERVE_BYTES = 1 << 30; /* for the other processes, while all the rest is taken */
static size_t page_bytes;

static void announce(void) {
    puts("begun");
    fflush(stdout);
}

static char *map(size_t bytes, int protection, int flags, int file) {
    char *start = mmap(NULL, bytes, protection, flags | MAP_NORESERVE, file, 0);
    if (start == MAP_FAILED) err(1, "mmap");
    return start;
}

static char *map_memory(size_t bytes, int advice) {
    char *start = map(bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1);
    madvise(start, bytes, advice); /* fails only on a kernel without huge pages */
    return start;
}

static void write_each(volatile char *start, size_t bytes, size_t step) {
    for (size_t at = 0; at < bytes; at += step) start[at] = 1;
}

static void use_memory(size_t bytes) {
    char *start = map_memory(bytes, MADV_NOHUGEPAGE);
    for (announce();; usleep(REST_MICROS)) write_each(start, bytes, page_bytes);
}

/* The file has no name, so it ends with the load. */
static int create_file(const char *path, int flags) {
    int file = open(path, O_RDWR | O_CREAT | flags, 0600);
    if (file < 0 || unlink(path) != 0) err(1, "%s", path);
    return file;
}

static void use_cache(size_t bytes, const char *path) {
    int file = create_file(path, 0);
    if (ftruncate(file, (off_t)bytes) != 0) err(1, "%s", path);
    volatile char *start = map(bytes, PROT_READ, MAP_SHARED, file);
    for (announce();; usleep(REST_MICROS)) {
        for (size_t at = 0; at < bytes; at += page_bytes) (void)start[at];
    }
}

/* Returns true in the child, which ends with its parent. */
static bool fork_child(void) {
    pid_t parent = getpid(), child = fork();
    if (child < 0) err(1, "fork");
    if (child > 0) return false;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) exit(0);
    return true;
}

static void use_processors(void) {
    long count = PROCESSES_FOR_EACH * sysconf(_SC_NPROCESSORS_ONLN);
    for (long i = 0; i < count; i++) {
        if (fork_child()) {
            for (;;) continue;
        }
    }
}

static void write_block(int file, off_t number) {
    static char *block;
    if (block == NULL) block = memset(map_memory(BLOCK_BYTES, MADV_NOHUGEPAGE), FILLER, BLOCK_BYTES);
    if (pwrite(file, block, BLOCK_BYTES, number * BLOCK_BYTES) < 0) err(1, "write");
}

static void back_up(const char *path) {
    int file = create_file(path, 0);
    announce();
    for (off_t number = 0;; number++) write_block(file, number);
}

static void restore(const char *path) {
    int file = create_file(path, O_DIRECT);
    if (fallocate(file, 0, 0, (off_t)RESTORED_BLOCKS * BLOCK_BYTES) != 0) err(1, "%s", path);
    int writer = RESTORE_WRITERS - 1;
    while (writer > 0 && !fork_child()) writer--;
    if (writer == 0) announce();
    for (off_t number = writer;; number += RESTORE_WRITERS) write_block(file, number % RESTORED_BLOCKS);
}

static void hold_file(const char *path) {
    static struct { ino_t inode; size_t bytes; } held[HELD_FILES_MAX];
    struct stat status;
    int file = open(path, O_RDONLY | O_NOATIME);
    if (file < 0) return; /* deleted meanwhile */
    if (fstat(file, &status) != 0) err(1, "%s", path);
    size_t bytes = status.st_size < HELD_BYTES ? (size_t)status.st_size : HELD_BYTES;
    int slot = 0;
    while (held[slot].inode != 0 && held[slot].inode != status.st_ino) {
        if (++slot == HELD_FILES_MAX) errx(1, "too many files");
    }
    if (bytes > held[slot].bytes && mlock(map(bytes, PROT_READ, MAP_SHARED, file), bytes) == 0) {
        held[slot].inode = status.st_ino;
        held[slot].bytes = bytes;
    }
    close(file);
}

static void hold_files(char **patterns) {
    for (; *patterns != NULL; patterns++) {
        glob_t found;
        if (glob(*patterns, 0, NULL, &found) != 0) continue;
        for (size_t i = 0; i < found.gl_pathc; i++) hold_file(found.gl_pathv[i]);
        globfree(&found);
    }
}

static void hold(char **patterns) {
    hold_files(patterns);
    for (announce();; sleep(2)) hold_files(patterns);
}

static size_t available_bytes(void) {
    FILE *info = fopen("/proc/meminfo", "r");
    char line[128];
    size_t kib;
    while (info != NULL && fgets(line, sizeof line, info) != NULL) {
        if (sscanf(line, "MemAvailable: %zu", &kib) == 1) return kib << 10;
    }
    errx(1, "/proc/meminfo does not have the available memory");
}

/* The kernel cannot move a page that a pipe refers to, as it cannot move the cache of ZFS. */
static void pin(char *page) {
    static int ends[2];
    static size_t free_slots;
    if (free_slots == 0) {
        if (pipe(ends) != 0 || fcntl(ends[1], F_SETPIPE_SZ, PIPE_BYTES) < 0) err(1, "pipe");
        free_slots = PIPE_BYTES / page_bytes;
    }
    if (vmsplice(ends[1], &(struct iovec){page, page_bytes}, 1, 0) < 0) err(1, "vmsplice");
    free_slots--;
}

static void fragment_memory(void) {
    size_t available = available_bytes(), run = RUN_PAGES * page_bytes;
    if (available < 2 * RESERVE_BYTES) errx(1, "less than 2 GiB of memory are available");
    size_t bytes = (available - RESERVE_BYTES) / HUGE_PAGE_BYTES * HUGE_PAGE_BYTES;
    char *start = map_memory(bytes, MADV_NOHUGEPAGE);
    write_each(start, bytes, page_bytes);
    for (size_t at = 0; at < bytes; at += PIN_EVERY_PAGES * page_bytes) pin(start + at);
    for (size_t at = run; at < bytes; at += 2 * run) madvise(start + at, run, MADV_DONTNEED);
    /* The reserve still has huge pages. */
    write_each(map_memory(2 * RESERVE_BYTES, MADV_HUGEPAGE), 2 * RESERVE_BYTES, HUGE_PAGE_BYTES);
}

int main(int count, char **words) {
    page_bytes = (size_t)sysconf(_SC_PAGESIZE);
    FILE *score = fopen("/proc/self/oom_score_adj", "w"); /* without memory, the kernel kills this process first */
    if (score == NULL || fputs("1000", score) < 0 || fclose(score) != 0) err(1, "oom_score_adj");
    if (count == 3 && strcmp(words[1], "memory") == 0) {
        use_memory(strtoul(words[2], NULL, 10) << 20);
    } else if (count == 4 && strcmp(words[1], "cache") == 0) {
        use_cache(strtoul(words[2], NULL, 10) << 20, words[3]);
    } else if (count == 2 && strcmp(words[1], "processors") == 0) {
        use_processors();
    } else if (count == 2 && strcmp(words[1], "fragments") == 0) {
        fragment_memory();
    } else if (count == 3 && strcmp(words[1], "backup") == 0) {
        back_up(words[2]);
    } else if (count == 3 && strcmp(words[1], "restore") == 0) {
        restore(words[2]);
    } else if (count > 2 && strcmp(words[1], "hold") == 0) {
        hold(words + 2);
    } else {
        errx(2, "usage: guests memory MIB | cache MIB FILE | processors | fragments | backup FILE | restore FILE"
                " | hold PATTERN...");
    }
    announce();
    pause();
}
