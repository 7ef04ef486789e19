/*
 * Starts a daemon again whenever it has ended, and keeps its mount's descriptor meanwhile, as systemd does:
 *   bench/service/start.pl restarter SOCKET COMMAND...
 * SOCKET is a path, since the daemon may enter another network. The daemon is killed when this process ends.
 */
#define _GNU_SOURCE
#include <err.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

/* See sd_listen_fds(3). The socket has this number here, so a received descriptor never has. */
enum { PASSED = 3 };

/* The unit's RestartSec. */
static const struct timeval PAUSE = {.tv_usec = 100000};

static int kept = -1;

/* Handles one message of sd_notify(3); false if none came within the pause. */
static bool receive(int notices) {
    char text[4096] = {0};
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof kept)];
    struct iovec part = {text, sizeof text - 1};
    struct msghdr message = {
        .msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
    if (recvmsg(notices, &message, MSG_CMSG_CLOEXEC) < 0) return false;
    struct cmsghdr *rights = CMSG_FIRSTHDR(&message);
    if (rights != NULL || strstr(text, "FDSTOREREMOVE=1") != NULL) {
        if (kept >= 0) close(kept);
        kept = -1;
    }
    if (rights != NULL) memcpy(&kept, CMSG_DATA(rights), sizeof kept);
    return true;
}

static pid_t start(char **command) {
    pid_t daemon = fork();
    if (daemon < 0) err(1, "fork");
    if (daemon > 0) return daemon;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (kept >= 0) {
        char pid[16];
        snprintf(pid, sizeof pid, "%d", getpid());
        dup2(kept, PASSED);
        setenv("LISTEN_PID", pid, true);
        setenv("LISTEN_FDS", "1", true);
        setenv("LISTEN_FDNAMES", "mount", true);
    }
    execvp(command[0], command);
    err(1, "%s", command[0]);
}

int main(int count, char **words) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (count < 3) errx(2, "usage: restarter SOCKET COMMAND...");
    if (strlen(words[1]) >= sizeof address.sun_path) errx(2, "%s: too long for a socket", words[1]);
    strcpy(address.sun_path, words[1]);
    int notices = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (bind(notices, (struct sockaddr *)&address, sizeof address) < 0) err(1, "%s", words[1]);
    setsockopt(notices, SOL_SOCKET, SO_RCVTIMEO, &PAUSE, sizeof PAUSE);
    setenv("NOTIFY_SOCKET", words[1], true);
    while (true) {
        pid_t daemon = start(words + 2);
        while (waitpid(daemon, NULL, WNOHANG) == 0) receive(notices);
        while (receive(notices)) continue;
    }
}
