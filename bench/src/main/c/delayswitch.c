// A network switch that delays each frame by a fixed time, for kernels without netem.
// usage: delayswitch MICROSECONDS TAP...
// It creates the taps, prints one line, and passes frames between the taps until it is ended.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { PORTS_MAX = 64, QUEUE_FRAMES = 8192, FRAME_BYTES = 1600, MAC_BYTES = 6, HEADER_BYTES = 14 };
static const long NANOS_PER_SECOND = 1000000000L;

struct frame {
    long due_nanos;
    int port;
    ssize_t size;
    unsigned char bytes[FRAME_BYTES];
};

// All frames have the same delay, so they are due in the order of their arrival.
static struct frame queue[QUEUE_FRAMES];
static long head, tail;

static struct pollfd taps[PORTS_MAX];
static unsigned char last_sender[PORTS_MAX][MAC_BYTES];
static int port_count;

static long now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * NANOS_PER_SECOND + now.tv_nsec;
}

static int open_tap(const char *name) {
    struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    int tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (tap < 0 || ioctl(tap, TUNSETIFF, &request) != 0) {
        perror(name);
        exit(1);
    }
    return tap;
}

static void receive(int port, long delay_nanos) {
    while (tail - head < QUEUE_FRAMES) {
        struct frame *frame = &queue[tail % QUEUE_FRAMES];
        frame->size = read(taps[port].fd, frame->bytes, FRAME_BYTES);
        if (frame->size < HEADER_BYTES) {
            return;
        }
        memcpy(last_sender[port], frame->bytes + MAC_BYTES, MAC_BYTES);
        frame->port = port;
        frame->due_nanos = now_nanos() + delay_nanos;
        tail++;
    }
}

// A frame for an unknown address goes to all other ports. A port that cannot take it loses it.
static void forward(const struct frame *frame) {
    int target = -1;
    for (int port = 0; port < port_count; port++) {
        if (memcmp(last_sender[port], frame->bytes, MAC_BYTES) == 0) {
            target = port;
        }
    }
    for (int port = 0; port < port_count; port++) {
        if (port != frame->port && (target < 0 || port == target)) {
            (void)!write(taps[port].fd, frame->bytes, frame->size);
        }
    }
}

int main(int argc, char **argv) {
    port_count = argc - 2;
    if (port_count < 2 || port_count > PORTS_MAX) {
        fprintf(stderr, "usage: delayswitch MICROSECONDS TAP..., with 2 to %d taps\n", PORTS_MAX);
        return 2;
    }
    long delay_nanos = atol(argv[1]) * 1000;
    prctl(PR_SET_TIMERSLACK, 1);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (int port = 0; port < port_count; port++) {
        taps[port] = (struct pollfd){.fd = open_tap(argv[port + 2]), .events = POLLIN};
    }
    puts("ready");
    fflush(stdout);
    for (;;) {
        long wait = head == tail ? NANOS_PER_SECOND : queue[head % QUEUE_FRAMES].due_nanos - now_nanos();
        wait = wait < 0 ? 0 : wait;
        ppoll(taps, port_count, &(struct timespec){wait / NANOS_PER_SECOND, wait % NANOS_PER_SECOND}, NULL);
        for (int port = 0; port < port_count; port++) {
            if (taps[port].revents & POLLERR) {
                return 0; // its network is gone
            }
            if (taps[port].revents & POLLIN) {
                receive(port, delay_nanos);
            }
        }
        while (head < tail && queue[head % QUEUE_FRAMES].due_nanos <= now_nanos()) {
            forward(&queue[head++ % QUEUE_FRAMES]);
        }
    }
}
