package org.jpmxcfs.fuse.cluster.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeRecord.Adoption;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdoptionTaskTest {
    private static final String CONF =
            """
            nodelist {
              node {
                name: node2
                nodeid: 2
                ring0_addr: 192.0.2.2
              }
            }
            totem {
              cluster_name: home
              config_version: 3
            }
            """;

    @TempDir private Path directory;

    @Test
    void shouldReportAPermanentErrorOnce() throws Exception {
        // given a former tree that was deleted
        DataDirectory data = new DataDirectory(Files.createDirectory(directory.resolve("data")));
        AtomicInteger readCount = new AtomicInteger();

        // when
        try (Logged logged = Logged.by(AdoptionTask.class);
                StoppedNode cluster = StoppedNode.open(data, System.err::println)) {
            note(data, "gone");
            cluster.files().replace("corosync.conf", Names.toBytes(CONF));
            SequencedFiles files =
                    new SequencedFiles(
                            () -> {
                                readCount.incrementAndGet();
                                return cluster.tree();
                            },
                            cluster.sequencer());
            try (BackgroundTask task =
                    new AdoptionTask(data, "node2", files).retrying(Duration.ofMillis(1))) {
                task.start();
                Until.holds("it was tried again", () -> readCount.get() > 5);
            }

            // then
            assertEquals(1, logged.messages().size(), logged.messages()::toString);
            String message = logged.messages().get(0);
            assertTrue(message.contains(data + "/gone"), message);
            assertTrue(message.endsWith("run 'jpmxcfs node adopt --forget'"), message);
        }
    }

    @Test
    void shouldSayHowToDecideAboutAPossibleCopy() throws Exception {
        // given a guest of the cluster with the same UUID and another disk
        String config =
                "scsi0: a:vm-%d-disk-0\nsmbios1: uuid=11111111-2222-4333-8444-555555555555\n";
        DataDirectory data = new DataDirectory(Files.createDirectory(directory.resolve("data")));
        DataDirectory old = new DataDirectory(Files.createDirectory(directory.resolve("old")));
        try (StoppedNode former = StoppedNode.open(old, System.err::println)) {
            write(former, "nodes/node2/qemu-server/100.conf", config.formatted(100));
        }

        // when
        try (Logged logged = Logged.by(AdoptionTask.class);
                StoppedNode cluster = StoppedNode.open(data, System.err::println)) {
            write(cluster, "nodes/node1/qemu-server/101.conf", config.formatted(101));
            write(cluster, "corosync.conf", CONF);
            note(data, "../old");
            SequencedFiles files = cluster.files();
            try (BackgroundTask task =
                    new AdoptionTask(data, "node2", files).retrying(Duration.ofMillis(1))) {
                task.start();
                Until.holds("it has reported", () -> !logged.warnings().isEmpty());
            }

            // then
            String message = logged.messages().get(logged.messages().size() - 1);
            assertTrue(message.contains("see 'jpmxcfs node adopt --dry-run'"), message);
        }
    }

    private static void note(DataDirectory data, String from) throws IOException {
        Files.createDirectory(data.cluster());
        NodeRecord.change(
                data, now -> now.withAdoption(new Adoption(from, true, Map.of(), Set.of())));
    }

    private static void write(StoppedNode node, String path, String text) throws IOException {
        FileEdit.of(path, "", present -> Names.toBytes(text)).carryOut(node.files(), false);
    }
}
