package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.corosync.ProxmoxHost.Program;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;

/** Proxmox hosts in one network, and the files that their cluster has acknowledged. */
final class ProxmoxCluster implements AutoCloseable {
    private final List<ProxmoxHost> hosts = new ArrayList<>();
    private final Map<String, String> acknowledged = new TreeMap<>();
    private final Path root;
    private final Lan lan;

    private ProxmoxCluster(Class<?> test, int count) throws IOException {
        root = Workplace.fresh(test);
        lan = Lan.of(test, count);
    }

    /** Hosts that run nothing and are no cluster. */
    static ProxmoxCluster install(Class<?> test, List<Program> programs) throws IOException {
        ProxmoxCluster made = new ProxmoxCluster(test, programs.size());
        try {
            Path conf = Files.writeString(made.root.resolve("conf"), "ring0_addr: 192.0.2.1\n");
            Daemon.makeClassArchive("--corosync-conf=" + conf);
            for (Program program : programs) {
                made.hosts.add(made.installHost(made.hosts.size() + 1, program));
            }
            return made;
        } catch (IOException | AssertionError e) {
            made.close();
            throw e;
        }
    }

    /** A running cluster with a guest on each node. */
    static ProxmoxCluster form(Class<?> test, List<Program> programs) throws IOException {
        ProxmoxCluster made = install(test, programs);
        try {
            Pvecm.formCluster(made.hosts);
            for (int i = 1; i <= programs.size(); i++) {
                made.write(made.hosts.get(i - 1), guest(i), "memory: " + i + "\n");
            }
            made.requireSound(made.hosts);
            return made;
        } catch (IOException | AssertionError e) {
            made.close();
            throw e;
        }
    }

    /** The path of the guest on a node, by the number of the node. */
    static String guest(int node) {
        return "nodes/node" + node + "/qemu-server/" + (100 + node) + ".conf";
    }

    /** Its hosts; the first one is node1. */
    List<ProxmoxHost> hosts() {
        return List.copyOf(hosts);
    }

    /** Installs a new host in the place of the last one, which was closed. */
    ProxmoxHost replaceLast(Program program) throws IOException {
        ProxmoxHost fresh = installHost(hosts.size(), program);
        hosts.set(hosts.size() - 1, fresh);
        return fresh;
    }

    private ProxmoxHost installHost(int number, Program program) throws IOException {
        return ProxmoxHost.install(lan.host(number), program, root);
    }

    /** Writes a file that the cluster must keep. */
    void write(ProxmoxHost host, String path, String text) {
        patiently(() -> Files.writeString(host.pve(path), text));
        expect(path, text);
    }

    /** From now on, the cluster must have a file with this text. */
    void expect(String path, String text) {
        acknowledged.put(path, text);
    }

    /** A file was removed on purpose. */
    void forget(String path) {
        acknowledged.remove(path);
    }

    /** A host has all files that were acknowledged. */
    void requireFiles(ProxmoxHost host) throws IOException {
        for (Map.Entry<String, String> file : acknowledged.entrySet()) {
            assertEquals(file.getValue(), Files.readString(host.pve(file.getKey())));
        }
    }

    /** These members hold all that was acknowledged, accept changes, and are one cluster. */
    void requireSound(List<ProxmoxHost> members) throws IOException {
        for (ProxmoxHost member : members) {
            member.awaitWritable();
            write(member, "accepted-by-" + member.name(), "" + System.nanoTime());
        }
        List<Path> mounts = members.stream().map(member -> member.pve("")).toList();
        Until.holds(
                "same tree on all",
                () -> mounts.stream().map(RandomChanges::tree).distinct().count() == 1);
        requireFiles(members.get(0));
        String configuration = Files.readString(mounts.get(0).resolve("corosync.conf"));
        for (ProxmoxHost member : members) {
            Until.holds(
                    () -> member.name() + " runs " + member.runningVersion() + ": " + member.log(),
                    () ->
                            configuration.contains(
                                    "config_version: " + member.runningVersion() + "\n"));
            assertEquals(configuration, Files.readString(member.file(ProxmoxHost.COROSYNC_CONF)));
        }
    }

    @Override
    public void close() throws IOException {
        for (ProxmoxHost host : hosts) {
            host.close();
        }
        lan.close();
    }
}
