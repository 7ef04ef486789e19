/*
 * Measures mounts that are there side by side: each operation on each of them in turns, so that what else the machine
 * does meets all alike. Prints the median (p50) and the 99th percentile (p99) of each in microseconds, and the ratios
 * of the first one to each other. Each figure is taken within a turn; the median of the turns is printed.
 *
 * A turn must be long for an honest p99: what a daemon does in the background after a short one delays the next mount.
 *
 *   mountbench [-t TURNS] [-w TURNS] [-n COUNT] [WORD] NAME=DIR ...
 *
 * WORD picks the operations with this word in their names. The options are for short operations: the turns that count,
 * the turns before them, and the operations in a turn.
 *
 * Who serves the mounts should run on the processor that this runs on. A directory of memory (/dev/shm) shows what the
 * system calls of a client cost alone. The directories must be empty, and are left full.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

enum { TURNS = 5, WARM_UP = 8, LONG_TURN = 2000, P99_SAMPLES_MIN = 100 };
enum { MOUNTS_MAX = 8, FILES = 2000, DIRECTORIES = 100, FILES_OF_EACH = 100, SMALL = 512, LARGE = 1 << 20 };

struct mount {
    const char *name;
    int root;  /* its directory; reached so also in another namespace of mounts */
    int held;  /* a small file that stays open, or 0 */
    long *p50; /* nanoseconds, for each turn of the present operation */
    long *p99;
};

struct operation {
    const char *name;
    void (*before)(struct mount *, int i); /* not timed; or NULL */
    void (*run)(struct mount *, int i);
    int turns;    /* that count */
    int warm_up;  /* turns before them */
    int length;   /* operations of one turn */
    int is_quiet; /* whether nothing must have changed a moment ago */
};

static char bytes[LARGE];

static int opened(const char *path, int flags) {
    int file = open(path, flags, 0640);
    if (file < 0) err(1, "%s", path);
    return file;
}

static void closed(int file) {
    if (close(file) != 0) err(1, "close");
}

static void put(int file, size_t size) {
    if (pwrite(file, bytes, size, 0) != (ssize_t)size) err(1, "write");
}

static void get(int file, size_t size) {
    if (pread(file, bytes, size, 0) != (ssize_t)size) err(1, "read");
}

static const char *file_name(const char *kind, int i) {
    static char name[64];
    snprintf(name, sizeof name, "nodes/bench/qemu-server/%s%d", kind, i);
    return name;
}

static void read_file(const char *path, size_t size) {
    int file = opened(path, O_RDONLY);
    get(file, size);
    closed(file);
}

static void write_file(const char *path, int flags, size_t size) {
    int file = opened(path, O_WRONLY | flags);
    put(file, size);
    closed(file);
}

static void read_one(struct mount *m, int i) { (void)m, (void)i, read_file(file_name("f", 0), SMALL); }

static void read_many(struct mount *m, int i) { (void)m, read_file(file_name("f", i % FILES), SMALL); }

static void read_held(struct mount *m, int i) {
    if (m->held == 0) m->held = opened(file_name("f", 1), O_RDONLY); /* not before it is quiet */
    (void)i, get(m->held, SMALL);
}

static void stat_many(struct mount *m, int i) {
    struct stat status;
    (void)m;
    if (stat(file_name("f", i % FILES), &status) != 0) err(1, "stat");
}

static void stat_missing(struct mount *m, int i) {
    struct stat status;
    (void)m, (void)i;
    if (stat("nodes/bench/qemu-server/missing", &status) == 0 || errno != ENOENT) err(1, "missing");
}

static void overwrite(struct mount *m, int i) { (void)m, (void)i, write_file(file_name("f", 0), 0, SMALL); }

static void create(struct mount *m, int i) { (void)m, write_file(file_name("c", i), O_CREAT | O_EXCL, SMALL); }

static void replace(struct mount *m, int i) {
    (void)m;
    write_file("nodes/bench/qemu-server/tmp", O_CREAT | O_TRUNC, SMALL);
    if (rename("nodes/bench/qemu-server/tmp", file_name("f", i % FILES)) != 0) err(1, "rename");
}

static void lock(struct mount *m, int i) {
    (void)m, (void)i;
    if (mkdir("priv/lock/bench", 0755) != 0 || rmdir("priv/lock/bench") != 0) err(1, "priv/lock/bench");
}

/* Perl asks each file that it opens whether it is a terminal, where it is at, and what it is. */
static int opened_by_perl(const char *path, int flags) {
    struct termios terminal;
    struct stat status;
    int file = opened(path, flags);
    if (ioctl(file, TCGETS, &terminal) == 0 || lseek(file, 0, SEEK_CUR) != 0 || fstat(file, &status) != 0)
        err(1, "%s", path);
    return file;
}

/* The system calls of Proxmox's file_get_contents. */
static void read_as_perl(struct mount *m, int i) {
    int file = opened_by_perl(file_name("f", 0), O_RDONLY);
    (void)m, (void)i;
    if (read(file, bytes, BUFSIZ) != SMALL || read(file, bytes, BUFSIZ) != 0) err(1, "read");
    closed(file);
}

/* The system calls of Proxmox's file_set_contents. */
static void save_as_perl(struct mount *m, int i) {
    int file = opened_by_perl("nodes/bench/qemu-server/f.tmp.1", O_WRONLY | O_CREAT | O_EXCL);
    (void)m;
    if (write(file, bytes, SMALL) != SMALL) err(1, "write");
    closed(file);
    if (rename("nodes/bench/qemu-server/f.tmp.1", file_name("f", i % FILES)) != 0) err(1, "rename");
}

static void save_under_lock(struct mount *m, int i) {
    if (mkdir("priv/lock/bench", 0755) != 0) err(1, "priv/lock/bench");
    save_as_perl(m, i);
    if (rmdir("priv/lock/bench") != 0) err(1, "priv/lock/bench");
}

static void write_large(struct mount *m, int i) { (void)m, (void)i, write_file("large", O_CREAT | O_TRUNC, LARGE); }

static void write_in_pieces(struct mount *m, int i) {
    int file = opened("pieces", O_WRONLY | O_CREAT | O_TRUNC);
    (void)m, (void)i;
    for (int k = 0; k < 1000; k++)
        if (write(file, bytes, SMALL) != SMALL) err(1, "write");
    closed(file);
}

static void read_large(struct mount *m, int i) { (void)m, (void)i, read_file("large", LARGE); }

/* Lists what is below a directory, as find does, or with the attributes of everything, as ls -l does. */
static int list(int directory, const char *name, int with_status) {
    int file = openat(directory, name, O_RDONLY | O_DIRECTORY);
    DIR *names = file < 0 ? NULL : fdopendir(file);
    struct dirent *entry;
    struct stat status;
    int count = 0;
    if (names == NULL) err(1, "%s", name);
    while ((entry = readdir(names)) != NULL) {
        if (entry->d_name[0] == '.') continue;
        if ((with_status || entry->d_type == DT_DIR) && fstatat(file, entry->d_name, &status, AT_SYMLINK_NOFOLLOW) != 0)
            err(1, "%s", entry->d_name);
        count += entry->d_type == DT_DIR ? list(file, entry->d_name, with_status) : 1;
    }
    closedir(names);
    return count;
}

static void list_long(struct mount *m, int i) {
    (void)m, (void)i;
    if (list(AT_FDCWD, "nodes/bench/lxc", 1) != FILES) errx(1, "ls: not all is there");
}

static void find(struct mount *m, int i) {
    (void)m, (void)i;
    if (list(AT_FDCWD, "many", 0) != DIRECTORIES * FILES_OF_EACH) errx(1, "find: not all is there");
}

static const struct operation operations[] = {
    {"read as Perl does", NULL, read_as_perl, TURNS, WARM_UP, LONG_TURN, 1},
    {"open + read 512 B, one file", NULL, read_one, TURNS, WARM_UP, LONG_TURN, 1},
    {"the same, 2,000 files", NULL, read_many, TURNS, WARM_UP, LONG_TURN, 1},
    {"read of a held descriptor", NULL, read_held, TURNS, WARM_UP, LONG_TURN, 1},
    {"stat, 2,000 files", NULL, stat_many, TURNS, WARM_UP, LONG_TURN, 1},
    {"stat of a missing name", NULL, stat_missing, TURNS, WARM_UP, LONG_TURN, 1},
    {"ls -l of 2,000", NULL, list_long, 30, 10, 1, 1},
    {"find over 10,000 files", NULL, find, 30, 10, 1, 1},
    {"save as Perl does", NULL, save_as_perl, TURNS, WARM_UP, LONG_TURN, 0},
    {"Perl's save under a lock", NULL, save_under_lock, TURNS, WARM_UP, LONG_TURN, 0},
    {"overwrite 512 B", NULL, overwrite, TURNS, WARM_UP, LONG_TURN, 0},
    {"create + write 512 B", NULL, create, TURNS, WARM_UP, LONG_TURN, 0},
    {"atomic replace 512 B", NULL, replace, TURNS, WARM_UP, LONG_TURN, 0},
    {"open + read, just replaced", replace, read_many, TURNS, WARM_UP, LONG_TURN, 0},
    {"lock: mkdir + rmdir", NULL, lock, TURNS, WARM_UP, LONG_TURN, 0},
    {"500 KB in writes of 512 B", NULL, write_in_pieces, 5, 1, 1, 0},
    {"1 MiB in one write", NULL, write_large, 20, 10, 3, 0},
    {"read of 1 MiB", NULL, read_large, 50, 50, 10, 1},
};

static void enter(const struct mount *m) {
    if (fchdir(m->root) != 0) err(1, "%s", m->name);
}

static void prepare(struct mount *m) {
    const char *directories[] = {"nodes",     "nodes/bench", "nodes/bench/qemu-server", "nodes/bench/lxc", "priv",
                                 "priv/lock", "many"};
    char name[64];
    enter(m);
    for (size_t i = 0; i < sizeof directories / sizeof *directories; i++)
        if (mkdir(directories[i], 0755) != 0 && errno != EEXIST) err(1, "%s: %s", m->name, directories[i]);
    for (int i = 0; i < FILES; i++) {
        write_file(file_name("f", i), O_CREAT, SMALL);
        snprintf(name, sizeof name, "nodes/bench/lxc/f%d", i);
        write_file(name, O_CREAT, SMALL);
    }
    for (int i = 0; i < DIRECTORIES; i++) {
        snprintf(name, sizeof name, "many/%d", i);
        if (mkdir(name, 0755) != 0) err(1, "%s: %s", m->name, name);
        for (int k = 0; k < FILES_OF_EACH; k++) {
            snprintf(name, sizeof name, "many/%d/%d", i, k);
            closed(opened(name, O_CREAT | O_WRONLY));
        }
    }
    write_file("large", O_CREAT, LARGE);
}

static void open_mount(struct mount *m, char *argument) {
    char *directory = strchr(argument, '=');
    if (directory == NULL) errx(2, "%s: not NAME=DIR", argument);
    *directory++ = 0;
    m->name = argument;
    m->root = opened(directory, O_RDONLY | O_DIRECTORY);
    m->held = 0;
}

static long now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000L + t.tv_nsec;
}

static int by_value(const void *a, const void *b) {
    long x = *(const long *)a, y = *(const long *)b;
    return (x > y) - (x < y);
}

/* Sorts the values. */
static long percentile(long *values, int count, int percent) {
    qsort(values, count, sizeof *values, by_value);
    return values[(long)count * percent / 100];
}

static long *allocated(int count) {
    long *values = calloc(count, sizeof *values);
    if (values == NULL) err(1, "calloc");
    return values;
}

static void take_turn(struct mount *m, const struct operation *o, int turn) {
    long *nanos = allocated(o->length);
    enter(m);
    for (int i = 0; i < o->length; i++) {
        int number = (turn + o->warm_up) * o->length + i;
        if (o->before != NULL) o->before(m, number);
        long begin = now();
        o->run(m, number);
        nanos[i] = now() - begin;
    }
    if (turn >= 0) {
        m->p50[turn] = percentile(nanos, o->length, 50);
        m->p99[turn] = percentile(nanos, o->length, 99);
    }
    free(nanos);
}

static void print_header(const struct mount *mounts, int count) {
    printf("%-28s", "");
    for (int i = 0; i < count; i++) printf(" %15s, us", mounts[i].name);
    for (int i = 1; i < count; i++) printf(" %*s %s", 14 - (int)strlen(mounts[i].name), "to", mounts[i].name);
    printf("\n%-28s", "operation");
    for (int i = 0; i < count; i++) printf(" %10s %8s", "p50", "p99");
    for (int i = 1; i < count; i++) printf(" %8s %6s", "p50", "p99");
    printf("\n");
}

static void print_row(const struct operation *o, struct mount *mounts, int count) {
    double p50[MOUNTS_MAX], p99[MOUNTS_MAX];
    int has_p99 = o->length >= P99_SAMPLES_MIN;
    printf("%-28s", o->name);
    for (int i = 0; i < count; i++) {
        p50[i] = percentile(mounts[i].p50, o->turns, 50) / 1e3;
        p99[i] = percentile(mounts[i].p99, o->turns, 50) / 1e3;
        if (has_p99) printf(" %10.1f %8.1f", p50[i], p99[i]);
        else printf(" %10.1f %8s", p50[i], "-");
    }
    for (int i = 1; i < count; i++) {
        if (has_p99) printf(" %8.2f %6.2f", p50[0] / p50[i], p99[0] / p99[i]);
        else printf(" %8.2f %6s", p50[0] / p50[i], "-");
    }
    printf("\n");
    fflush(stdout);
}

static void measure(const struct operation *kind, const struct operation *wanted, struct mount *mounts, int count) {
    struct operation changed = *kind;
    const struct operation *o = &changed;
    if (kind->length == LONG_TURN && wanted->turns > 0) changed.turns = wanted->turns;
    if (kind->length == LONG_TURN && wanted->warm_up >= 0) changed.warm_up = wanted->warm_up;
    if (kind->length == LONG_TURN && wanted->length > 0) changed.length = wanted->length;
    for (int i = 0; i < count; i++) {
        mounts[i].p50 = allocated(o->turns);
        mounts[i].p99 = allocated(o->turns);
    }
    if (o->is_quiet) usleep(500000);
    for (int turn = -o->warm_up; turn < o->turns; turn++)
        for (int i = 0; i < count; i++) take_turn(&mounts[i], o, turn);
    print_row(o, mounts, count);
    for (int i = 0; i < count; i++) {
        free(mounts[i].p50);
        free(mounts[i].p99);
    }
}

int main(int argc, char **argv) {
    struct mount mounts[MOUNTS_MAX];
    struct operation wanted = {.warm_up = -1}; /* 0 and -1: as the operation has it */
    const char *word = "";
    int option, count;
    while ((option = getopt(argc, argv, "+t:w:n:")) != -1) {
        if (option == '?') return 2;
        *(option == 't' ? &wanted.turns : option == 'w' ? &wanted.warm_up : &wanted.length) = atoi(optarg);
    }
    if (optind < argc && strchr(argv[optind], '=') == NULL) word = argv[optind++];
    argv += optind;
    count = argc - optind;
    if (count < 1 || count > MOUNTS_MAX)
        errx(2, "usage: mountbench [-t TURNS] [-w TURNS] [-n COUNT] [WORD] NAME=DIR ...");
    for (int i = 0; i < count; i++) open_mount(&mounts[i], argv[i]);
    print_header(mounts, count);
    for (int i = 0; i < count; i++) prepare(&mounts[i]);
    for (size_t i = 0; i < sizeof operations / sizeof *operations; i++)
        if (strstr(operations[i].name, word) != NULL) measure(&operations[i], &wanted, mounts, count);
    return 0;
}
