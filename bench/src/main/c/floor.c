/*
 * The floor of any FUSE file system: a server that remembers names and sizes, and does nothing else. It asks of the
 * kernel what jpmxcfs does: permissions checked by the kernel, no cached contents, no cached missing names, no FLUSH.
 *
 *   floor DIR        serves until DIR is unmounted; needs root
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { BUCKETS = 1 << 16, NAME_MAX_BYTES = 64, BYTES_MAX = 1 << 20, PAGE = 4096, FOREVER = 1 << 30 };

/* Its address is its id. Nodes are never freed: a measurement is short. */
struct node {
    struct node *parent; /* NULL once it is removed */
    struct node *same_hash, *sibling, *child;
    uint64_t size;
    uint32_t mode;
    char name[NAME_MAX_BYTES];
};

static struct node root = {.mode = S_IFDIR | 0755};
static struct node *buckets[BUCKETS];
static char request[BYTES_MAX + PAGE] __attribute__((aligned(8)));
static char zeros[BYTES_MAX];
static int device;

static struct node *node_of(uint64_t id) { return id == FUSE_ROOT_ID ? &root : (struct node *)id; }

/* The place that points to the node with this name, or to NULL. */
static struct node **place(const struct node *parent, const char *name) {
    uint64_t hash = (uint64_t)parent / sizeof *parent;
    for (const char *c = name; *c; c++) hash = hash * 131 + *c;
    struct node **at = &buckets[hash % BUCKETS];
    while (*at != NULL && ((*at)->parent != parent || strcmp((*at)->name, name) != 0)) at = &(*at)->same_hash;
    return at;
}

static struct node *take(const struct node *parent, const char *name) {
    struct node **at = place(parent, name), *found = *at;
    if (found != NULL) *at = found->same_hash, found->parent = NULL;
    return found;
}

static void put(struct node *node, struct node *parent, const char *name) {
    snprintf(node->name, sizeof node->name, "%s", name);
    node->parent = parent;
    node->same_hash = NULL;
    *place(parent, node->name) = node;
}

/* A node is listed only in the directory that it was made in. */
static struct node *make(struct node *parent, const char *name, uint32_t mode) {
    struct node *node = calloc(1, sizeof *node);
    if (node == NULL) err(1, "memory");
    node->mode = mode;
    node->sibling = parent->child;
    parent->child = node;
    put(node, parent, name);
    return node;
}

static void reply(int error, const void *bytes, size_t size) {
    struct fuse_out_header header = {sizeof header + size, -error, ((struct fuse_in_header *)request)->unique};
    struct iovec parts[] = {{&header, sizeof header}, {(void *)bytes, size}};
    if (writev(device, parts, 2) < 0 && errno != ENOENT) err(1, "reply");
}

static struct fuse_attr attributes(const struct node *node) {
    return (struct fuse_attr){.ino = (uint64_t)node, .size = node->size, .mode = node->mode, .nlink = 1};
}

static void reply_entry(const struct node *node, int is_opened) {
    struct {
        struct fuse_entry_out entry;
        struct fuse_open_out opened;
    } out = {{.nodeid = (uint64_t)node, .entry_valid = FOREVER, .attr_valid = FOREVER, .attr = attributes(node)},
             {.open_flags = FOPEN_DIRECT_IO | FOPEN_NOFLUSH}};
    reply(0, &out, is_opened ? sizeof out : sizeof out.entry);
}

/* The offset of an entry is the address of its node. */
static void reply_listing(const struct node *directory, const struct fuse_read_in *in) {
    static char bytes[BYTES_MAX] __attribute__((aligned(8)));
    size_t size = 0;
    for (struct node *at = in->offset ? node_of(in->offset)->sibling : directory->child; at; at = at->sibling) {
        struct fuse_dirent entry = {(uint64_t)at, (uint64_t)at, strlen(at->name), at->mode >> 12};
        if (at->parent != directory) continue;
        if (size + FUSE_DIRENT_SIZE(&entry) > in->size) break;
        memcpy(mempcpy(bytes + size, &entry, sizeof entry), at->name, entry.namelen);
        size += FUSE_DIRENT_SIZE(&entry);
    }
    reply(0, bytes, size);
}

static void reply_init(const struct fuse_init_in *in) {
    uint32_t wanted = FUSE_ASYNC_READ | FUSE_ATOMIC_O_TRUNC | FUSE_BIG_WRITES | FUSE_AUTO_INVAL_DATA |
                      FUSE_PARALLEL_DIROPS | FUSE_MAX_PAGES;
    struct fuse_init_out out = {.major = FUSE_KERNEL_VERSION,
                                .minor = FUSE_KERNEL_MINOR_VERSION,
                                .flags = in->flags & wanted,
                                .max_write = BYTES_MAX,
                                .max_pages = BYTES_MAX / PAGE};
    reply(0, &out, sizeof out);
}

static void answer(uint32_t opcode, struct node *node, const void *arguments) {
    const struct fuse_read_in *reading = arguments;
    const struct fuse_write_in *writing = arguments;
    const char *name = arguments;
    switch (opcode) {
    case FUSE_INIT:
        reply_init(arguments);
        break;
    case FUSE_LOOKUP:
        node = *place(node, name);
        node == NULL ? reply(ENOENT, NULL, 0) : reply_entry(node, 0);
        break;
    case FUSE_GETATTR:
    case FUSE_SETATTR:
        reply(0, &(struct fuse_attr_out){.attr_valid = FOREVER, .attr = attributes(node)}, sizeof(struct fuse_attr_out));
        break;
    case FUSE_CREATE:
        reply_entry(make(node, name + sizeof(struct fuse_create_in), S_IFREG | 0640), 1);
        break;
    case FUSE_MKDIR:
        reply_entry(make(node, name + sizeof(struct fuse_mkdir_in), S_IFDIR | 0755), 0);
        break;
    case FUSE_RENAME: {
        struct node *directory = node_of(((const struct fuse_rename_in *)arguments)->newdir);
        const char *from = name + sizeof(struct fuse_rename_in), *to = from + strlen(from) + 1;
        take(directory, to);
        put(take(node, from), directory, to);
        reply(0, NULL, 0);
        break;
    }
    case FUSE_UNLINK:
    case FUSE_RMDIR:
        reply(take(node, name) == NULL ? ENOENT : 0, NULL, 0);
        break;
    case FUSE_OPEN:
        if (((const struct fuse_open_in *)arguments)->flags & O_TRUNC) node->size = 0;
        reply(0, &(struct fuse_open_out){.open_flags = FOPEN_DIRECT_IO | FOPEN_NOFLUSH}, sizeof(struct fuse_open_out));
        break;
    case FUSE_READ: {
        uint64_t left = reading->offset < node->size ? node->size - reading->offset : 0;
        reply(0, zeros, left < reading->size ? left : reading->size);
        break;
    }
    case FUSE_WRITE:
        if (writing->offset + writing->size > node->size) node->size = writing->offset + writing->size;
        reply(0, &(struct fuse_write_out){.size = writing->size}, sizeof(struct fuse_write_out));
        break;
    case FUSE_OPENDIR:
        reply(0, &(struct fuse_open_out){0}, sizeof(struct fuse_open_out));
        break;
    case FUSE_READDIR:
        reply_listing(node, reading);
        break;
    case FUSE_RELEASE:
    case FUSE_RELEASEDIR:
        reply(0, NULL, 0);
        break;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT:
        break;
    default:
        reply(ENOSYS, NULL, 0);
    }
}

int main(int argc, char **argv) {
    const struct fuse_in_header *header = (struct fuse_in_header *)request;
    char options[128];
    if (argc != 2) errx(2, "usage: floor DIR");
    if ((device = open("/dev/fuse", O_RDWR)) < 0) err(1, "/dev/fuse");
    snprintf(options, sizeof options, "fd=%d,rootmode=40000,user_id=0,group_id=0,default_permissions", device);
    if (mount("floor", argv[1], "fuse.floor", MS_NOSUID | MS_NODEV, options) != 0) err(1, "%s", argv[1]);
    while (read(device, request, sizeof request) > 0) answer(header->opcode, node_of(header->nodeid), header + 1);
    if (errno != ENODEV) err(1, "read");
    return 0;
}
