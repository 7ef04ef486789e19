package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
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

    private Optional<RrdArchive> archive = Optional.empty();
    private String name = ""; // of the IPC service; empty if there is to be none
    private IpcService service;
    private volatile QbServer server; // null while no clients are served
    private volatile String startTrouble; // normally null

    /** Archives the samples of all nodes from now on. */
    void archive(StatusEntries entries) {
        // An upgrade to Proxmox VE 9 need not restart this daemon; there is no way back from 9.
        BooleanSupplier isRelease8 = isRelease8() ? ToolsServer::isRelease8 : () -> false;
        RrdArchive opened =
                new RrdArchive(
                        RRD_DIRECTORY, RRDCACHED_SOCKET, Clock.systemDefaultZone(), isRelease8);
        archive = Optional.of(opened);
        entries.archiveTo(opened::sampled);
    }

    private static boolean isRelease8() {
        return ProxmoxRelease.installed().filter(release -> release.major() <= 8).isPresent();
    }

    /** Serves clients by IPC from now on, if this machine supports it. */
    void serve(QbConfig config, IpcService answering) {
        name = config.name();
        service = answering;
        try {
            server = QbServer.start(config, service).orElse(null);
        } catch (IOException reason) {
            startTrouble =
                    reason.getMessage()
                            + "; this mount works, but Proxmox's tools cannot reach it by IPC";
            LOG.warn(startTrouble);
        }
    }

    /** The present status. */
    NodeStatus.Ipc status() {
        QbServer present = server;
        return present == null
                ? new NodeStatus.Ipc("", 0, 0, startTrouble)
                : new NodeStatus.Ipc(
                        name,
                        service.answeredCount(),
                        service.refusedCount(),
                        present.trouble().orElse(null));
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
        archive.ifPresent(RrdArchive::close);
    }
}
