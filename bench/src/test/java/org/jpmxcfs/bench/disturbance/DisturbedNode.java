package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.fuse.status.StatusJson;

/** A node of either program. Its clients rest while it is paused or has no daemon. */
abstract class DisturbedNode {
    private final Lan.Host host;
    private final LoopDisk disk;
    private final AtomicInteger daemonEnds = new AtomicInteger();
    private final AtomicInteger pauses = new AtomicInteger();
    private volatile CallRecord calls = new CallRecord();
    private volatile boolean isUp;
    private volatile long bootNanos = System.nanoTime();

    /** The daemon must be stopped. */
    DisturbedNode(Lan.Host host, LoopDisk disk) {
        this.host = host;
        this.disk = disk;
    }

    /** A path on its mount, which is valid until the daemon ends. */
    abstract Path path(String path);

    /** The daemon, and Corosync if the node has one. */
    abstract List<ProcessHandle> processes() throws IOException;

    /** Starts what does not run, and returns when the mount answers. */
    abstract void startDaemon() throws IOException;

    /** From now on the daemon runs with its default options, as the end of this command line. */
    abstract void startThrough(List<String> wrapper);

    abstract void stopDaemon() throws Exception;

    abstract void killProcesses() throws IOException;

    final int number() {
        return host.number();
    }

    final Lan.Host host() {
        return host;
    }

    final LoopDisk disk() {
        return disk;
    }

    final boolean isUp() {
        return isUp;
    }

    /** Changes before the daemon ends, so that a client can tell why its call failed. */
    final int daemonEnds() {
        return daemonEnds.get();
    }

    /** Changes before the daemon ends or is paused, which interrupts a call of any program. */
    final int interruptions() {
        return daemonEnds.get() + pauses.get();
    }

    /** When the node last came back from its loss. Nothing is expected of it before that. */
    final long bootNanos() {
        return bootNanos;
    }

    /** The calls that have ended since {@link #forgetCalls}. */
    final CallRecord calls() {
        return calls;
    }

    final void forgetCalls() {
        calls = new CallRecord();
    }

    /** Only for a member of a Raft cluster. */
    final RaftStatus raftStatus() throws IOException {
        byte[] status = Files.readAllBytes(path(".jpmxcfs"));
        return (RaftStatus) StatusJson.read(status, NodeStatus.class).order().cluster();
    }

    /** Reads the quorum flag as Proxmox does. */
    final boolean isQuorate() throws IOException {
        return Files.getPosixFilePermissions(path("local"), LinkOption.NOFOLLOW_LINKS)
                .contains(PosixFilePermission.OWNER_WRITE);
    }

    final void start() throws IOException {
        startDaemon();
        isUp = true;
    }

    final void stop() throws Exception {
        isUp = false;
        daemonEnds.incrementAndGet();
        stopDaemon();
    }

    final void kill() throws IOException {
        isUp = false;
        daemonEnds.incrementAndGet();
        killProcesses();
    }

    /** The other nodes get no sign of it, not even the reset of a connection. */
    final void lose() throws IOException {
        host.unplug();
        kill();
    }

    final void boot() throws IOException {
        bootNanos = System.nanoTime();
        host.plugIn();
        start();
    }

    final void pause() throws IOException {
        isUp = false;
        pauses.incrementAndGet();
        processes().forEach(process -> Member.signal(process, "STOP"));
    }

    final void resume() throws IOException {
        processes().forEach(process -> Member.signal(process, "CONT"));
        isUp = true;
    }
}
