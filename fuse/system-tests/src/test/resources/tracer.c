/*
 * tracer IGNORED COMMAND...: becomes the command, and holds each system call by which it or a descendant changes or
 * syncs a file, except the calls that have the name IGNORED in the table below. For each such call, a second process
 * writes the line "NAME INODE PATH" to standard output, and reads a byte from standard input: 0 lets the call proceed,
 * and any other value is the errno with which it fails. INODE is 0 unless the call is on an open file, whose PATH is
 * the name by which it was opened. The command itself writes to standard error, and has no input.
 *
 * It needs root and Linux 5.8; see seccomp_unotify(2). A store into a mapped file is no system call, and is not held.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* How the arguments of a call name its file. */
enum target { DESCRIPTOR, THIRD_DESCRIPTOR, MAPPING, PATH, DIRECTORY_AND_PATH };

static const struct call {
    int number;
    const char *name;
    enum target target;
} CALLS[] = {
    {SYS_write, "write", DESCRIPTOR},
    {SYS_writev, "write", DESCRIPTOR},
    {SYS_pwrite64, "write", DESCRIPTOR},
    {SYS_pwritev, "write", DESCRIPTOR},
    {SYS_sendfile, "write", DESCRIPTOR},
    {SYS_copy_file_range, "write", THIRD_DESCRIPTOR},
    {SYS_ftruncate, "truncate", DESCRIPTOR},
    {SYS_truncate, "truncate", PATH},
    {SYS_fallocate, "allocate", DESCRIPTOR},
    {SYS_fsync, "sync", DESCRIPTOR},
    {SYS_fdatasync, "sync", DESCRIPTOR},
    {SYS_msync, "sync", MAPPING},
    {SYS_openat, "create", DIRECTORY_AND_PATH},
    {SYS_mkdirat, "mkdir", DIRECTORY_AND_PATH},
    {SYS_linkat, "link", DIRECTORY_AND_PATH},
    {SYS_unlinkat, "delete", DIRECTORY_AND_PATH},
    {SYS_renameat, "rename", DIRECTORY_AND_PATH},
    {SYS_renameat2, "rename", DIRECTORY_AND_PATH},
#ifdef SYS_open /* arm64 lacks these */
    {SYS_open, "create", PATH},
    {SYS_mkdir, "mkdir", PATH},
    {SYS_link, "link", PATH},
    {SYS_unlink, "delete", PATH},
    {SYS_rmdir, "delete", PATH},
    {SYS_rename, "rename", PATH},
#endif
};

enum { CALL_COUNT = sizeof CALLS / sizeof CALLS[0], NAME_BYTES = 64, LINE_BYTES = 2 * PATH_MAX + 2 };

/* Returns the descriptor on which the calls of this process arrive from now on. */
static int install_filter(const char *ignored) {
    struct sock_filter code[CALL_COUNT + 3];
    code[0] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
    for (int i = 0; i < CALL_COUNT; i++) {
        int skipped = strcmp(CALLS[i].name, ignored) == 0 ? 0 : CALL_COUNT - i; /* to the last instruction */
        code[1 + i] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CALLS[i].number, skipped, 0);
    }
    code[CALL_COUNT + 1] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
    code[CALL_COUNT + 2] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
    struct sock_fprog program = {.len = CALL_COUNT + 3, .filter = code};
    int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
    if (listener < 0) {
        err(1, "seccomp");
    }
    return listener;
}

/* Sends a descriptor through a socket, or receives one if it is negative. Returns the descriptor. */
static int pass_descriptor(int socket, int descriptor) {
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof descriptor)] = {0};
    char byte = 0;
    struct iovec data = {.iov_base = &byte, .iov_len = 1};
    struct msghdr message = {
        .msg_iov = &data, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
    struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    header->cmsg_len = CMSG_LEN(sizeof descriptor);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(header), &descriptor, sizeof descriptor);
    if ((descriptor < 0 ? recvmsg(socket, &message, 0) : sendmsg(socket, &message, 0)) != 1) {
        err(1, "cannot pass the listener");
    }
    memcpy(&descriptor, CMSG_DATA(header), sizeof descriptor);
    return descriptor;
}

/* The functions find_* fill a file that is all zeros, and leave it so if the file is unknown. */
struct file {
    unsigned long inode;
    char path[LINE_BYTES];
};

static void find_descriptor(int thread, int descriptor, struct file *file) {
    char link[NAME_BYTES];
    struct statx status;
    snprintf(link, sizeof link, descriptor == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", thread, descriptor);
    /* Without the flag, this could wait for a FUSE daemon that is held itself. */
    if (readlink(link, file->path, PATH_MAX) > 0 &&
        statx(AT_FDCWD, link, AT_STATX_DONT_SYNC, STATX_INO, &status) == 0) {
        file->inode = status.stx_ino;
    }
}

static void find_mapping(int thread, unsigned long address, struct file *file) {
    char name[NAME_BYTES], line[LINE_BYTES];
    snprintf(name, sizeof name, "/proc/%d/maps", thread);
    FILE *maps = fopen(name, "r");
    if (!maps) {
        return;
    }
    while (fgets(line, sizeof line, maps)) {
        unsigned long from, to;
        if (sscanf(line, "%lx-%lx", &from, &to) == 2 && from <= address && address < to) {
            sscanf(line, "%*s %*s %*s %*s %lu %[^\n]", &file->inode, file->path);
            break;
        }
    }
    fclose(maps);
}

static void find_name(int thread, int directory, unsigned long address, struct file *file) {
    char name[NAME_BYTES], given[PATH_MAX] = {0};
    snprintf(name, sizeof name, "/proc/%d/mem", thread);
    int memory = open(name, O_RDONLY);
    bool is_read = pread(memory, given, sizeof given - 1, address) > 0;
    close(memory);
    if (is_read && given[0] != '/') {
        find_descriptor(thread, directory, file);
        file->inode = 0;
        strcat(file->path, "/");
    }
    strcat(file->path, given);
}

/* Returns the errno with which the call must fail, or 0. */
static int report(const struct seccomp_notif *held) {
    const struct call *call = CALLS;
    while (call->number != held->data.nr) {
        call++;
    }
    const __u64 *arguments = held->data.args;
    if (strcmp(call->name, "create") == 0 && !(arguments[call->target == PATH ? 1 : 2] & (O_CREAT | O_TRUNC))) {
        return 0;
    }
    struct file file = {0};
    switch (call->target) {
    case DESCRIPTOR: find_descriptor(held->pid, arguments[0], &file); break;
    case THIRD_DESCRIPTOR: find_descriptor(held->pid, arguments[2], &file); break;
    case MAPPING: find_mapping(held->pid, arguments[0], &file); break;
    case PATH: find_name(held->pid, AT_FDCWD, arguments[0], &file); break;
    case DIRECTORY_AND_PATH: find_name(held->pid, arguments[0], arguments[1], &file); break;
    }
    if (file.path[0] != '/' || strcmp(file.path, "/dev/fuse") == 0) {
        return 0;
    }
    /* Descendants that outlive the command proceed, although nobody answers any more. */
    unsigned char answer = 0;
    if (dprintf(STDOUT_FILENO, "%s %lu %s\n", call->name, file.inode, file.path) > 0 &&
        read(STDIN_FILENO, &answer, 1) < 0) {
        err(1, "standard input");
    }
    return answer;
}

/* Returns when the command and all its descendants have ended. */
static void supervise(int listener) {
    signal(SIGPIPE, SIG_IGN);
    struct pollfd calls = {.fd = listener, .events = POLLIN};
    while (poll(&calls, 1, -1) > 0 && !(calls.revents & POLLHUP)) {
        struct seccomp_notif held = {0};
        /* Both requests fail if a signal has interrupted the call. It then arrives again. */
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &held) == 0) {
            int error = report(&held);
            struct seccomp_notif_resp answer = {
                .id = held.id, .error = -error, .flags = error ? 0 : SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
        }
    }
}

int main(int count, char **words) {
    int sockets[2];
    if (count < 3) {
        errx(2, "usage: tracer IGNORED COMMAND...");
    }
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0) {
        err(1, "socketpair");
    }
    if (fork() == 0) {
        close(sockets[0]);
        if (fork() == 0) { /* so that the command has no child that it does not know */
            supervise(pass_descriptor(sockets[1], -1));
        }
        return 0;
    }
    wait(NULL);
    if (!freopen("/dev/null", "r", stdin) || dup2(STDERR_FILENO, STDOUT_FILENO) < 0) {
        err(1, "cannot redirect the command");
    }
    pass_descriptor(sockets[0], install_filter(words[1]));
    execvp(words[2], words + 2);
    err(1, "%s", words[2]);
}
