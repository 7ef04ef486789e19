package org.jpmxcfs.transport.corosync.cpg;

import static org.jpmxcfs.transport.corosync.cpg.CorosyncCallException.check;

import jnr.ffi.Pointer;
import jnr.ffi.annotations.Out;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;

/** Corosync's libraries, loaded. Connections are made from here; it holds none itself. */
public record Corosync(LibCpg cpg, LibQuorum quorum, LibCmap cmap, LibCfg cfg, LibC libc) {
    public interface LibCfg {
        String SONAME = "libcfg.so.7";

        /** {@code callbacks} is one pointer to a function. */
        int corosync_cfg_initialize(@Out long[] handle, Pointer callbacks);

        int corosync_cfg_finalize(long handle);

        /** Makes Corosync of all nodes read their files; returns when it is done. */
        int corosync_cfg_reload_config(long handle);
    }

    private static Corosync loaded; // null before the first load; guarded by the class

    /** Loads the libraries of this machine. Corosync itself need not run yet. */
    public static synchronized Corosync load() throws CorosyncCallException {
        if (loaded == null) { // jnr-ffi generates classes at each load
            loaded =
                    new Corosync(
                            load(LibCpg.class, LibCpg.SONAME),
                            load(LibQuorum.class, LibQuorum.SONAME),
                            load(LibCmap.class, LibCmap.SONAME),
                            load(LibCfg.class, LibCfg.SONAME),
                            load(LibC.class, LibC.SONAME));
        }
        return loaded;
    }

    /** A library by its name for the linker; package-private for the test of a missing one. */
    static <T> T load(Class<T> functions, String soname) throws CorosyncCallException {
        try {
            return Native.load(functions, soname);
        } catch (LinkageError missing) {
            throw new CorosyncCallException(
                    "Corosync cannot be used, because the library %s is missing: install libcpg4, libquorum5, libcmap4 and libcfg7"
                            .formatted(soname),
                    missing);
        }
    }

    /**
     * Makes Corosync on all nodes reload {@code /etc/corosync/corosync.conf}, as {@code
     * corosync-cfgtool -R} does. Blocks the calling thread for up to a second.
     */
    public void reloadConfiguration() throws CorosyncCallException {
        long[] handle = new long[1];
        check(
                "corosync_cfg_initialize",
                cfg.corosync_cfg_initialize(handle, Native.bytes(Long.BYTES)));
        try {
            check("corosync_cfg_reload_config", cfg.corosync_cfg_reload_config(handle[0]));
        } finally {
            cfg.corosync_cfg_finalize(handle[0]);
        }
    }
}
