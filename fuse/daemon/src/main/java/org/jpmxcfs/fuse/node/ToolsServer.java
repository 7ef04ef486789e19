package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.qb.QbConfig;
import org.jpmxcfs.transport.ipc.qb.QbServer;
import org.jpmxcfs.transport.rrd.RrdArchive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves Proxmox's tools on this machine: by the IPC server, and by the archive of samples. The
 * mount works without them, so a failure here is a warning and does not end a start.
 */
final class ToolsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ToolsServer.class);
    private static final Path RRD_DIRECTORY = Path.of("/var/lib/rrdcached/db");
    private static final Path RRDCACHED_SOCKET = Path.of("/var/run/rrdcached.sock");

    private final RrdArchive archive;
    private String name = ""; // of the IPC service; empty if there is to be none
    private IpcService service;
    private volatile QbServer server; // null while no clients are served

    /** Archives the samples of all nodes from now on. */
    ToolsServer(StatusEntries entries) {
        archive = new RrdArchive(RRD_DIRECTORY, RRDCACHED_SOCKET, Clock.systemDefaultZone());
        entries.archiveTo(archive::sampled);
    }

    /** Serves clients by IPC from now on, if this machine supports it. */
    void serve(QbConfig config, IpcService answering) {
        name = config.name();
        service = answering;
        try {
            server = QbServer.start(config, service).orElse(null);
        } catch (IOException reason) {
            LOG.warn("{}; this mount works without", reason.getMessage());
        }
    }

    /** The present status. */
    NodeStatus.Ipc status() {
        return server == null
                ? new NodeStatus.Ipc("", 0, 0)
                : new NodeStatus.Ipc(name, service.answeredCount(), service.refusedCount());
    }

    /** Disconnects the clients and takes no further ones. */
    void stopServing() {
        QbServer last = server;
        server = null;
        if (last != null) {
            last.close();
        }
    }

    /** Disconnects the clients, then writes their pending samples. */
    @Override
    public void close() {
        stopServing();
        archive.close();
    }
}
