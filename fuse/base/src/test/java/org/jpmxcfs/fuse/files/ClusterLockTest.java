package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ClusterLockTest {
    private static final String PATH = "priv/lock/name";

    @TempDir Path dir;
    private StoppedNode node;
    private SharedFiles files;
    private long nanos;

    @BeforeEach
    void open() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        files = node.files();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private ClusterLock lock() {
        return new ClusterLock(files, "the file", "name", pause -> {}, () -> nanos);
    }

    /** As after a suspended command went on, whose lock has expired. */
    private void letAnotherProgramTakeIt() throws IOException {
        assertTrue(files.delete(PATH));
        assertTrue(files.makeDirectory(PATH));
    }

    @ParameterizedTest
    @CsvSource({
        "corosync.conf, file-corosync_conf",
        "mapping/pci.cfg, file-mapping_pci_cfg",
        "ha/resources.cfg, domain-ha",
        "sdn/zones.cfg, domain-sdn",
        "sdn/pve-ipam-state.json, file-sdn_pve-ipam-state_json",
        "firewall/cluster.fw, firewall-cluster",
        "firewall/100.fw, firewall-vm-100",
        "nodes/pve-1/host.fw, firewall-host-pve-1",
        "sdn/firewall/lan.fw, firewall-vnet-lan"
    })
    void shouldHaveTheNameThatProxmoxUses(String file, String name) throws IOException {
        ClusterLock lock = ClusterLock.ofFile(files, file, pause -> {});

        assertEquals(List.of(name), lock.hold(locked -> locked.list("priv/lock")));

        assertEquals(List.of(), files.list("priv/lock"));
    }

    @Test
    void shouldLockTheListOfUsedGuestIds() throws IOException {
        files.makeDirectoriesAbove(PATH);
        List<String> paths = List.of("virtual-guest/used-guest-ids");

        List<String> held = ClusterLock.holdFor(files, paths, locked -> locked.list("priv/lock"));

        assertEquals(List.of("file-virtual-guest_used-guest-ids"), held);
    }

    @Test
    void shouldTakeEachLockOfSomeFilesOnceAndNoneWhereProxmoxHasNeverRun() throws IOException {
        List<String> paths = List.of("ha/rules.cfg", "notes", "firewall/7.fw", "ha/resources.cfg");
        assertEquals(
                SharedFiles.Kind.NOTHING,
                ClusterLock.holdFor(files, paths, locked -> locked.kind("priv/lock")));
        files.makeDirectoriesAbove(PATH);

        List<String> held = ClusterLock.holdFor(files, paths, locked -> locked.list("priv/lock"));

        assertEquals(List.of("domain-ha", "firewall-vm-7"), held.stream().sorted().toList());
        assertEquals(List.of(), files.list("priv/lock"));
    }

    @Test
    void shouldHoldHundredsOfLocksAndRefuseAFileWhoseOwnLockIsLost() throws IOException {
        files.makeDirectoriesAbove(PATH);
        files.makeDirectory("firewall");
        List<String> paths =
                IntStream.range(100, 400).mapToObj(id -> "firewall/" + id + ".fw").toList();

        UserException refusal =
                assertThrows(
                        UserException.class,
                        () ->
                                ClusterLock.holdFor(
                                        files,
                                        paths,
                                        locked -> {
                                            files.delete("priv/lock/firewall-vm-399");
                                            for (String path : paths) {
                                                locked.replace(path, new byte[1]);
                                            }
                                            return true;
                                        }));

        assertTrue(refusal.getMessage().startsWith("firewall/399.fw: "), refusal.getMessage());
        assertEquals(299, files.list("firewall").size());
        assertEquals(List.of(), files.list("priv/lock"));
    }

    @Test
    void shouldWriteNothingOnceAnotherProgramHasTheLock() throws IOException {
        // when
        UserException refusal =
                assertThrows(
                        UserException.class,
                        () ->
                                lock().hold(locked -> {
                                    locked.replace("before", new byte[1]);
                                    letAnotherProgramTakeIt();
                                    locked.replace("after", new byte[1]);
                                    return true;
                                }));

        // then
        assertTrue(refusal.getMessage().contains("expired; run it again"), refusal.getMessage());
        assertArrayEquals(new byte[1], files.read("before").orElseThrow());
        assertTrue(files.read("after").isEmpty());
        assertEquals(SharedFiles.Kind.DIRECTORY, files.kind(PATH), "the other's lock stays");
    }

    @Test
    void shouldRenewTheLockWhileTheWorkGoesOn() throws IOException {
        Attributes[] states = new Attributes[3];
        lock().hold(locked -> {
            files.setLockTime(PATH, 0); // must not remove it
            states[0] = node.tree().find(PATH);
            nanos += Duration.ofSeconds(29).toNanos();
            locked.read("file");
            states[1] = node.tree().find(PATH);
            nanos += Duration.ofSeconds(2).toNanos();
            locked.read("file");
            states[2] = node.tree().find(PATH);
            return true;
        });

        assertEquals(states[0], states[1]);
        assertNotEquals(states[1].version(), states[2].version());
        assertEquals(states[1].inode(), states[2].inode());
    }

    @Test
    void shouldNotTakeALockThatAnotherProgramHolds() throws IOException {
        ClusterLock held = lock();
        assertTrue(held.tryTake());

        assertThrows(UserException.class, () -> lock().hold(locked -> true));

        assertEquals(SharedFiles.Kind.DIRECTORY, files.kind(PATH));
        held.release();
        assertEquals("done", lock().hold(locked -> "done"));
    }
}
