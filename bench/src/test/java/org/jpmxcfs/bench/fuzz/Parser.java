package org.jpmxcfs.bench.fuzz;

import java.nio.file.Path;
import java.util.Locale;
import org.jpmxcfs.fuse.backup.ArchiveTarget;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorReportTarget;
import org.jpmxcfs.fuse.control.SocketTarget;
import org.jpmxcfs.fuse.mount.kernel.FuseTarget;
import org.jpmxcfs.fuse.proxmox.CheckTarget;
import org.jpmxcfs.fuse.proxmox.objects.ObjectsTarget;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.chronicle.CompressionTarget;
import org.jpmxcfs.log.chronicle.JournalTarget;
import org.jpmxcfs.materializer.sqlite.WalTarget;
import org.jpmxcfs.transport.corosync.conf.CorosyncConfTarget;
import org.jpmxcfs.transport.corosync.wire.CorosyncTarget;
import org.jpmxcfs.transport.ipc.IpcTarget;
import org.jpmxcfs.transport.netty.FrameTarget;

/** The parsers that have a {@link FuzzTarget}. */
enum Parser {
    RAFT,
    COROSYNC,
    IPC,
    FUSE,
    WAL,
    JOURNAL,
    COMPRESSION,
    ARCHIVE,
    OBJECTS,
    CHECK,
    COROSYNC_CONF,
    SOCKET,
    AUTHORS;

    /** Its target, which may fill and empty a directory. */
    FuzzTarget newTarget(Path scratch) throws Exception {
        return switch (this) {
            case RAFT -> new FrameTarget();
            case COROSYNC -> new CorosyncTarget();
            case IPC -> new IpcTarget();
            case FUSE -> new FuseTarget();
            case WAL -> new WalTarget(scratch);
            case JOURNAL -> new JournalTarget(scratch);
            case COMPRESSION -> new CompressionTarget(scratch);
            case ARCHIVE -> new ArchiveTarget(scratch);
            case OBJECTS -> new ObjectsTarget();
            case CHECK -> new CheckTarget();
            case COROSYNC_CONF -> new CorosyncConfTarget();
            case SOCKET -> new SocketTarget();
            case AUTHORS -> new AuthorReportTarget();
        };
    }

    /** Most bytes that one input may allocate in all. A stretched text is read dozens of times. */
    long allocatedBytesMax() {
        return this == OBJECTS || this == CHECK ? 2L << 30 : 128 << 20;
    }

    /** Its name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
