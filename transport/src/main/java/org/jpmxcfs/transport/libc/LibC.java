package org.jpmxcfs.transport.libc;

import jnr.ffi.Pointer;
import jnr.ffi.annotations.In;
import jnr.ffi.annotations.Out;
import jnr.ffi.types.size_t;
import jnr.ffi.types.ssize_t;

/** Functions of the C library, with their signatures in C; see their manual pages. */
public interface LibC {
    String SONAME = "libc.so.6";

    /** {@code EFD_CLOEXEC | EFD_NONBLOCK}. */
    int CLOSE_ON_EXEC_NONBLOCKING = 02000000 | 04000;

    int eventfd(int count, int flags);

    @ssize_t
    long read(int fd, @Out byte[] bytes, @size_t long count);

    @ssize_t
    long write(int fd, @In byte[] bytes, @size_t long count);

    int close(int fd);

    int epoll_create1(int flags);

    int epoll_ctl(int set, int operation, int fd, Pointer event);

    int epoll_wait(int set, Pointer events, int countMax, int timeoutMillis);

    int socket(int domain, int type, int protocol);

    int bind(int fd, @In byte[] address, int length);

    int setsockopt(int fd, int level, int name, @In int[] value, int length);

    void free(Pointer memory);
}
