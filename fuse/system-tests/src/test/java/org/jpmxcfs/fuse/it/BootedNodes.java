package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.Workplace;

/** Booted systems with the package, in one network, and a directory that outlives them. */
final class BootedNodes implements AutoCloseable {
    private final Path root;
    private final Path shared;
    private final Lan lan;
    private final List<BootedSystem> booted = new ArrayList<>();

    private BootedNodes(Path root, Lan lan) throws IOException {
        this.root = root;
        this.shared = Files.createDirectory(root.resolve("shared"));
        this.lan = lan;
    }

    /** None yet, in a network for so many. */
    static BootedNodes of(Class<?> test, int count) throws IOException {
        BootedNodes nodes = new BootedNodes(Workplace.fresh(test), Lan.of(test, count));
        Files.writeString(nodes.shared("passphrase"), "correct horse battery staple\n");
        return nodes;
    }

    /** Boots a new machine with this name, and with the address that has this number. */
    BootedSystem boot(int number, String name) throws IOException {
        Path place = Files.createDirectory(beside("machine" + booted.size()));
        BootedSystem system =
                BootedSystem.bootNode(lan.host(number), name, shared, place.resolve("boot.log"));
        booted.add(system);
        return system;
    }

    /**
     * Boots the machines {@code node1} and so on, which serve a cluster of the own engine.
     *
     * @param start the script that starts the service on each
     */
    List<BootedSystem> bootCluster(int count, String start) throws IOException {
        List<BootedSystem> nodes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            BootedSystem node = boot(i, "node" + i);
            if (i == 1) {
                node.sh("jpmxcfs cluster create home");
            } else {
                String token = nodes.get(0).sh("jpmxcfs cluster invite node" + i);
                node.sh("jpmxcfs cluster join " + token.lines().findFirst().orElseThrow());
            }
            node.sh(start);
            nodes.add(node);
        }
        return nodes;
    }

    /** The place in the network of the machine with this number. */
    Lan.Host host(int number) {
        return lan.host(number);
    }

    String address(int number) {
        return lan.host(number).address();
    }

    /** A file that the systems see in {@code /shared}. */
    Path shared(String name) {
        return shared.resolve(name);
    }

    /** A path that no system sees. */
    Path beside(String name) {
        return root.resolve(name);
    }

    /**
     * Makes an archive of a node, and returns its name in the shared directory.
     *
     * @param encryption the option that says how it is encrypted, or that it is not
     */
    String backUp(BootedSystem node, int number, String encryption) throws IOException {
        String name = "node" + number + ".cms";
        node.sh("jpmxcfs node backup /root/a.cms " + encryption);
        Files.copy(node.file("/root/a.cms"), shared(name));
        return name;
    }

    @Override
    public void close() {
        booted.forEach(BootedSystem::close);
        lan.close();
    }
}
