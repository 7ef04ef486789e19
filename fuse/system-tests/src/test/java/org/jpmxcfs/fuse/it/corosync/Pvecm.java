package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.testing.Until;

/**
 * The commands of Proxmox's {@code pvecm}, as what they do to files, services and processes of the
 * host where they run. They leave out root's SSH files and the services that are not part of the
 * cluster file system.
 */
final class Pvecm {
    private static final Path AUTHKEY = Path.of("/etc/corosync/authkey");
    private static final Path DATA = Path.of("/var/lib/pve-cluster");
    private static final String TREE_CONF = "corosync.conf";
    private static final List<String> OBSERVED_DIRECTORIES =
            List.of("priv", "ha", "sdn", "firewall", "mapping", "virtual-guest");

    private final ProxmoxHost host;

    Pvecm(ProxmoxHost host) {
        this.host = host;
    }

    /** What a {@code corosync.conf} says. */
    private record Configuration(String clusterName, int version, List<Member> members) {
        private record Member(String name, int nodeId, int votes, String address) {}

        private static final Pattern NODE =
                Pattern.compile(
                        "name: (\\S+)\\s+nodeid: (\\d+)\\s+quorum_votes: (\\d+)\\s+ring0_addr: (\\S+)");

        static Configuration parse(String text) {
            List<Member> members = NODE.matcher(text).results().map(Configuration::member).toList();
            return new Configuration(
                    value(text, "cluster_name"),
                    Integer.parseInt(value(text, "config_version")),
                    members);
        }

        private static Member member(MatchResult node) {
            return new Member(
                    node.group(1),
                    Integer.parseInt(node.group(2)),
                    Integer.parseInt(node.group(3)),
                    node.group(4));
        }

        private static String value(String text, String key) {
            Matcher matcher = Pattern.compile(key + ": (\\S+)").matcher(text);
            assertTrue(matcher.find(), text);
            return matcher.group(1);
        }

        Configuration with(ProxmoxHost host, int votes) {
            List<Member> all = new ArrayList<>(without(host.name()).members);
            int nodeId = 1;
            while (hasId(all, nodeId)) {
                nodeId++;
            }
            all.add(new Member(host.name(), nodeId, votes, host.address()));
            return new Configuration(clusterName, version + 1, all);
        }

        private static boolean hasId(List<Member> members, int nodeId) {
            return members.stream().anyMatch(member -> member.nodeId == nodeId);
        }

        Configuration without(String name) {
            return new Configuration(
                    clusterName,
                    version + 1,
                    members.stream().filter(member -> !member.name.equals(name)).toList());
        }

        int idOf(String name) {
            return members.stream()
                    .filter(member -> member.name.equals(name))
                    .findFirst()
                    .orElseThrow()
                    .nodeId;
        }

        String text() {
            return """
            logging {
              debug: off
              to_syslog: yes
            }

            nodelist {
            %s}

            quorum {
              provider: corosync_votequorum
            }

            totem {
              cluster_name: %s
              config_version: %d
              interface {
                linknumber: 0
              }
              ip_version: ipv4-6
              link_mode: passive
              secauth: on
              version: 2
            }
            """
                    .formatted(
                            members.stream().map(Configuration::text).collect(Collectors.joining()),
                            clusterName,
                            version);
        }

        private static String text(Member member) {
            return """
              node {
                name: %s
                nodeid: %d
                quorum_votes: %d
                ring0_addr: %s
              }
            """
                    .formatted(member.name, member.nodeId, member.votes, member.address);
        }
    }

    /** Makes fresh hosts one cluster, as if they had joined one by one; starts all of them. */
    static void formCluster(List<ProxmoxHost> hosts) throws IOException {
        Configuration configuration = new Configuration("lab", 0, List.of());
        for (ProxmoxHost host : hosts) {
            configuration = configuration.with(host, 1);
        }
        hosts.get(0).run("corosync-keygen").requireSuccess();
        byte[] key = Files.readAllBytes(hosts.get(0).file(AUTHKEY));
        for (ProxmoxHost host : hosts) {
            Files.write(host.file(AUTHKEY), key);
            Files.writeString(host.file(ProxmoxHost.COROSYNC_CONF), configuration.text());
            host.start(ProxmoxHost.PVE_CLUSTER);
        }
        for (ProxmoxHost host : hosts) {
            new Pvecm(host).updateCertificates(false);
        }
    }

    /** {@code pvecm create}; returns when the cluster of one node is quorate. */
    void create(String clusterName) throws IOException {
        assertTrue(Files.notExists(host.pve(TREE_CONF)), "there is a cluster already");
        host.run("corosync-keygen").requireSuccess();
        replaceConfiguration(new Configuration(clusterName, 0, List.of()).with(host, 1));
        updateCertificates(false);
        host.restart(ProxmoxHost.COROSYNC, ProxmoxHost.PVE_CLUSTER);
        host.awaitWritable();
    }

    /**
     * {@code pvecm add}; returns when this host has joined the cluster.
     *
     * @param member the host that is asked to add this one
     * @param isForced that this host may have a cluster or guests already, which are lost
     */
    void add(ProxmoxHost member, boolean isForced) throws IOException {
        if (!isForced) {
            assertEquals(List.of(), obstacles());
        }
        new Pvecm(member).addNode(host);
        String configuration = Files.readString(member.pve(TREE_CONF));
        Files.copy(member.file(AUTHKEY), host.file(AUTHKEY), StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(host.file(ProxmoxHost.COROSYNC_CONF), configuration);
        host.stop(ProxmoxHost.PVE_CLUSTER);
        dumpDatabase();
        Files.delete(host.file(DATA.resolve("config.db")));
        host.start(ProxmoxHost.COROSYNC, ProxmoxHost.PVE_CLUSTER);
        updateCertificates(true);
    }

    /** What keeps a host from joining without {@code --force}. */
    List<String> obstacles() throws IOException {
        List<String> found = new ArrayList<>();
        if (Files.exists(host.file(AUTHKEY))) {
            found.add("authkey");
        }
        if (Files.exists(host.pve(TREE_CONF))) {
            found.add(TREE_CONF);
        }
        for (String kind : List.of("qemu-server", "lxc")) {
            Path guests = host.pve("nodes/" + host.name() + "/" + kind);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(guests, "*.conf")) {
                files.forEach(guest -> found.add("guest " + guest.getFileName()));
            }
        }
        if (host.run("corosync-quorumtool", "-l").status() == 0) {
            found.add("corosync runs");
        }
        return found;
    }

    /** {@code pvecm delnode}, on a member that stays. */
    void deleteNode(String name) throws IOException {
        assertTrue(host.isWritable(), "no quorum");
        lockConfiguration(() -> {
            Configuration old = configuration();
            host.run("corosync-cfgtool", "-k", "" + old.idOf(name)); // it may be off
            replaceConfiguration(old.without(name));
        });
    }

    /** The steps of Proxmox's manual by which a host leaves its cluster and serves alone. */
    void leave() throws IOException {
        host.stop(ProxmoxHost.PVE_CLUSTER);
        host.stop(ProxmoxHost.COROSYNC);
        host.startLocally();
        Files.delete(host.pve(TREE_CONF));
        host.run("sh", "-c", "rm -r /etc/corosync/*").requireSuccess();
        host.killAll("pmxcfs");
        host.start(ProxmoxHost.PVE_CLUSTER);
    }

    /** {@code pvecm expected}. */
    void expect(int votes) {
        host.run("corosync-quorumtool", "-e", "" + votes).requireSuccess();
    }

    /** {@code pvecm updatecerts}. */
    void updateCertificates(boolean isForced) throws IOException {
        host.awaitWritable();
        String own = "nodes/" + host.name() + "/";
        for (String directory : List.of("lxc", "qemu-server", "openvz", "priv")) {
            Files.createDirectories(host.pve(own + directory));
        }
        Files.createDirectories(host.pve("priv"));
        lock(
                "authkey",
                () -> {
                    writeMissing("priv/authkey.key");
                    writeMissing("authkey.pub");
                });
        for (String key :
                List.of(
                        "pve-www.key",
                        own + "pve-ssl.key",
                        "priv/pve-root-ca.key",
                        "pve-root-ca.pem")) {
            writeMissing(key);
        }
        if (isForced) {
            replace(own + "pve-ssl.pem", key());
        }
        writeMissing(own + "pve-ssl.pem");
        mergeLine("priv/authorized_keys", "ssh-rsa key-of-" + host.name() + " root@" + host.name());
        replace(own + "ssh_known_hosts", host.name() + " ssh-rsa key-of-" + host.name() + "\n");
        writeMissing("vzdump.cron");
        for (String directory : OBSERVED_DIRECTORIES) {
            Files.createDirectories(host.pve(directory));
        }
    }

    /** The part of {@code pvecm add} that a member of the cluster does. */
    private void addNode(ProxmoxHost added) throws IOException {
        assertTrue(host.isWritable(), "no quorum");
        lockConfiguration(() -> {
            for (String directory : List.of("lxc", "qemu-server", "openvz", "priv")) {
                Files.createDirectories(host.pve("nodes/" + added.name() + "/" + directory));
            }
            replaceConfiguration(configuration().with(added, 1));
        });
    }

    private Configuration configuration() throws IOException {
        return Configuration.parse(Files.readString(host.pve(TREE_CONF)));
    }

    private void replaceConfiguration(Configuration configuration) throws IOException {
        Path fresh = host.pve(TREE_CONF + ".new");
        Files.writeString(fresh, configuration.text());
        Files.move(fresh, host.pve(TREE_CONF), StandardCopyOption.ATOMIC_MOVE);
    }

    /** What recovers the old tree of a host that has joined. */
    private void dumpDatabase() throws IOException {
        Files.createDirectories(host.file(DATA.resolve("backup")));
        String dump = "sqlite3 config.db .dump | gzip >backup/config-%d.sql.gz";
        host.run("sh", "-c", "cd " + DATA + " && " + dump.formatted(System.nanoTime()))
                .requireSuccess();
    }

    /** Work under a lock. */
    private interface Work {
        void run() throws IOException;
    }

    /** Does it under the lock of the cluster, which a node that is alone cannot need. */
    private void lockConfiguration(Work work) throws IOException {
        if (configuration().members.size() > 1) {
            lock("file-corosync_conf", work);
        } else {
            work.run();
        }
    }

    private void lock(String name, Work work) throws IOException {
        Path lock = host.pve("priv/lock/" + name);
        Files.createDirectories(lock.getParent());
        Until.holds("lock " + name, () -> isCreated(lock));
        work.run();
        Files.delete(lock);
    }

    private static boolean isCreated(Path lock) throws IOException {
        try {
            Files.createDirectory(lock);
            return true;
        } catch (FileAlreadyExistsException held) {
            return false;
        }
    }

    private void writeMissing(String path) throws IOException {
        if (Files.notExists(host.pve(path))) {
            Files.writeString(host.pve(path), key());
        }
    }

    private void mergeLine(String path, String line) throws IOException {
        Path file = host.pve(path);
        List<String> lines = new ArrayList<>();
        if (Files.exists(file)) {
            lines.addAll(Files.readAllLines(file));
        }
        if (!lines.contains(line)) {
            lines.add(line);
        }
        replace(path, String.join("\n", lines) + "\n");
    }

    private void replace(String path, String text) throws IOException {
        Path fresh = host.pve(path + ".tmp");
        Files.writeString(fresh, text);
        Files.move(fresh, host.pve(path), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String key() {
        byte[] bytes = new byte[1200];
        new SecureRandom().nextBytes(bytes);
        return Base64.getMimeEncoder().encodeToString(bytes) + "\n";
    }
}
