package org.jpmxcfs.fuse.it.corosync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.Prerequisites;

/** A network of hosts with one Corosync each, which are one cluster. */
public final class CorosyncLan implements AutoCloseable {
    /** How the nodes talk to each other. */
    public enum Transport {
        /** Plain datagrams. */
        UDPU("transport: udpu", "", "token: 1500"),
        /**
         * Plain datagrams, with the time-outs that Corosync has without a setting. Of two nodes,
         * one alone has a quorum.
         */
        UDPU_DEFAULT_TOKEN("transport: udpu", "", ""),
        /** The same with the coefficient that {@code pvecm create} of pve-cluster 9.1.6 sets. */
        UDPU_PROXMOX_TOKEN("transport: udpu", "", "token_coefficient: 125"),
        /** The same with Corosync's own transport, which adapts to the MTU. */
        KNET_PROXMOX_TOKEN("transport: knet", "", "token_coefficient: 125"),
        /** Corosync's own transport, with encryption. */
        KNET(
                "transport: knet",
                "crypto_cipher: aes256\n  crypto_hash: sha256\n  keyfile: KEY",
                "token: 1500");

        private final String line;
        private final String crypto;
        private final String token;

        Transport(String line, String crypto, String token) {
            this.line = line;
            this.crypto = crypto;
            this.token = token;
        }

        /** Comparisons with Proxmox's settings also have its real-time priority for Corosync. */
        private boolean isRealTime() {
            return this == UDPU_PROXMOX_TOKEN || this == KNET_PROXMOX_TOKEN;
        }
    }

    private static final int KEY_BYTES = 256;

    private final Path root;
    private final Lan lan;
    private final Transport transport;
    private final List<CorosyncDaemon> daemons = new ArrayList<>();

    private CorosyncLan(Path root, Lan lan, Transport transport) {
        this.root = root;
        this.lan = lan;
        this.transport = transport;
    }

    /**
     * A network for a test class, where Corosync is started on all hosts but the last {@code
     * spares}. Where there is no Corosync the test is skipped, but fails in continuous integration.
     */
    public static CorosyncLan of(Class<?> test, int count, int spares, Transport transport)
            throws IOException {
        return of(Workplace.nameOf(test), count, spares, transport);
    }

    /** The same in the {@link Workplace} with this name. */
    static CorosyncLan of(String name, int count, int spares, Transport transport)
            throws IOException {
        Prerequisites.requireProgram("corosync", "corosync");
        Path root = Workplace.fresh(name);
        CorosyncLan made = new CorosyncLan(root, Lan.of(name, count + spares), transport);
        try {
            made.writeKey();
            for (int i = 1; i <= count; i++) {
                made.daemons.add(new CorosyncDaemon(made.lan.host(i), made.root(i)));
            }
            made.configure(1);
            for (CorosyncDaemon daemon : made.daemons) {
                daemon.start();
            }
            Daemon.makeClassArchive("--corosync-conf=" + made.daemon(1).config());
            return made;
        } catch (IOException | AssertionError e) {
            made.close();
            throw e;
        }
    }

    /** The directory of a node. */
    public Path root(int nodeId) {
        return root.resolve("node" + nodeId);
    }

    /** The Corosync with this node id, from 1. */
    public CorosyncDaemon daemon(int nodeId) {
        return daemons.get(nodeId - 1);
    }

    /** All of them. */
    public List<CorosyncDaemon> daemons() {
        return List.copyOf(daemons);
    }

    /** A host, by its number from 1; those behind the last Corosync have none. */
    public Lan.Host host(int number) {
        return lan.host(number);
    }

    /** Writes the configuration of every node anew, with this version. */
    void configure(int version) throws IOException {
        for (CorosyncDaemon daemon : daemons) {
            daemon.configure(config(version));
        }
    }

    /** The configuration of every node. */
    String config(int version) {
        String nodes = daemons.stream().map(d -> node(d.host())).collect(Collectors.joining());
        boolean isOfTwo = transport == Transport.UDPU_DEFAULT_TOKEN && daemons.size() == 2;
        String twoNode = isOfTwo ? "two_node: 1" : "";
        return """
        totem {
          version: 2
          cluster_name: lan
          config_version: %d
          %s
          %s
          %s
        }
        nodelist {
        %s}
        quorum {
          provider: corosync_votequorum
          %s
        }
        system {
          sched_rr: %s
          move_to_root_cgroup: no
          state_dir: /run/state
        }
        logging {
          to_stderr: yes
          to_syslog: no
        }
        """
                .formatted(
                        version,
                        transport.line,
                        transport.token,
                        transport.crypto,
                        nodes,
                        twoNode,
                        transport.isRealTime() ? "yes" : "no")
                .replace("KEY", root.resolve("authkey").toString());
    }

    @Override
    public void close() throws IOException {
        daemons.forEach(CorosyncDaemon::close);
        Workplace.clear(root);
        lan.close();
    }

    private static String node(Lan.Host host) {
        return """
          node {
            name: node%1$d
            nodeid: %1$d
            quorum_votes: 1
            ring0_addr: %2$s
          }
        """
                .formatted(host.number(), host.address());
    }

    private void writeKey() throws IOException {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        Files.write(root.resolve("authkey"), key);
    }

    /** See {@link Lan#addSecondNetwork}. */
    void addSecondNetwork() {
        lan.addSecondNetwork();
    }
}
