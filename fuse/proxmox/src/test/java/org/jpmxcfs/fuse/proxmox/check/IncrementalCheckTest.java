package org.jpmxcfs.fuse.proxmox.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks that read only what has changed find the same as one of the whole tree. */
@Tag("slow")
class IncrementalCheckTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";

    /** The codes that do not depend on other files, or that the random trees cannot have. */
    private static final Set<FindingCode> NOT_EXPECTED =
            EnumSet.of(
                    FindingCode.UNREADABLE_FILE,
                    FindingCode.BYTE_ORDER_MARK,
                    FindingCode.WINDOWS_LINE_ENDS,
                    FindingCode.MISSING_EMPTY_LINE,
                    FindingCode.INVALID_VALUE,
                    FindingCode.EMPTY_GUEST,
                    FindingCode.COROSYNC_CONF,
                    FindingCode.GUESTS_OF_OTHER_NODE,
                    FindingCode.NOT_CHECKED);

    private StoppedNode node;
    private SharedFiles tree;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        node = StoppedNode.open(new DataDirectory(directory), System.err::println);
        tree = node.files();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldFindWhatAFullCheckFindsAfterEachRandomChange() throws Exception {
        RandomConfig config = new RandomConfig(TestSeed.random());
        TreeCheck follower = new TreeCheck(node::tree, "a");
        Set<FindingCode> unseen = EnumSet.complementOf(EnumSet.copyOf(NOT_EXPECTED));
        for (int step = 0; step < Integer.getInteger("check.changes", 1_500); step++) {
            SortedMap<String, byte[]> before = ConfigCheck.read(tree);
            Map<String, Optional<byte[]>> changes = config.changesOf(before);

            List<ConfigFault> predicted = new ChangeCheck(tree).addedBy(changes);
            write(changes);

            SortedMap<String, byte[]> after = ConfigCheck.read(tree);
            String where = "step " + step + ", " + changes.keySet();
            assertEquals(findings(ConfigCheck.addedBy(before, after)), findings(predicted), where);
            assertEquals(findings(ConfigCheck.of(after, "a")), findings(follower.faults()), where);
            predicted.forEach(fault -> unseen.remove(fault.code()));
        }
        assertTrue(unseen.size() <= 1, "the changes have hardly any effect: " + unseen);
    }

    @Test
    void shouldReadNoOtherGuestForAnEditThatCannotConcernIt() throws IOException {
        for (int id = 100; id < 110; id++) {
            save("nodes/a/qemu-server/" + id + ".conf", "scsi0: local:vm-" + id + "-disk-0\n");
        }
        save("storage.cfg", "dir: local\n");

        assertEquals(Set.of(GUEST), guestsReadFor(GUEST, "scsi0: local:vm-100-disk-0,ssd=1\n"));
        assertEquals(Set.of(), guestsReadFor("storage.cfg", "dir: local\n\tbwlimit default=1\n"));
        assertEquals(Set.of(), guestsReadFor("user.cfg", "pool:web::100::\n"));
        assertEquals(10, guestsReadFor(GUEST, "scsi0: local:vm-101-disk-0\n").size());
    }

    @Test
    void shouldKeepItsFaultsAfterAChangeThatNoCheckCanNotice() throws IOException {
        TreeCheck follower = new TreeCheck(node::tree, "a");
        save(GUEST, "memory: 512\nscsi0: gone:vm-100-disk-0\n");
        List<ConfigFault> first = follower.faults();

        save(GUEST, "memory: 1024\nscsi0: gone:vm-100-disk-0\n");
        save("nodes/a/lrm_status", "{}");

        assertSame(first, follower.faults());
    }

    @Test
    void shouldFollowAFileThatIsRenamedAwayAndBack() throws IOException {
        TreeCheck follower = new TreeCheck(node::tree, "a");
        save(GUEST, "scsi0: gone:vm-100-disk-0\n");
        List<Finding> present = findings(follower.faults());
        assertFalse(present.isEmpty());

        node.sequencer().submit(new Mutation.Rename(Location.of(GUEST), Location.of("bak")));
        assertEquals(List.of(), follower.faults());

        node.sequencer().submit(new Mutation.Rename(Location.of("bak"), Location.of(GUEST)));
        assertEquals(present, findings(follower.faults()));
    }

    @Test
    void shouldKeepASnapshotAndItsSourceApart() throws IOException {
        TreeCheck follower = new TreeCheck(node::tree, "a");
        save(GUEST, "scsi0: gone:vm-100-disk-0\n");
        IncrementalCheck snapshot = follower.snapshot();
        List<Finding> present = findings(snapshot.faults());
        assertFalse(present.isEmpty());

        snapshot.update(GUEST, Optional.empty());
        snapshot.update("storage.cfg", Optional.of(Names.toBytes("nfs: gone\n")));
        save("ha/groups.cfg", "group: g\n\tnodes a\n");

        assertEquals(List.of(), snapshot.faults());
        assertEquals(present, findings(follower.faults()));
    }

    @Test
    void shouldCountTheFindingsOfAFileBeyondItsLimit() throws IOException {
        save(GUEST, "y\n".repeat(500_000) + "cores: 1\ncores: 2\n");
        String ids =
                IntStream.range(100, 202)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        save("jobs.cfg", "vzdump: all\n\tvmid " + ids);

        List<String> lines =
                findings(IncrementalCheck.of(tree, "a").faults()).stream()
                        .map(Finding::line)
                        .toList();

        assertEquals(2 * FaultList.PER_FILE_MAX + 3, lines.size());
        assertEquals(
                List.of(
                        GUEST
                                + ", line 500002: cores is defined twice, and Proxmox keeps only the last",
                        GUEST + ": has 499900 more findings of this kind"),
                lines.subList(FaultList.PER_FILE_MAX, FaultList.PER_FILE_MAX + 2));
        assertEquals("jobs.cfg: has 1 more finding of this kind", lines.getLast());
    }

    @Test
    void shouldReadAndParseOnceForAllQuestionsOfAPlan() throws IOException {
        save(GUEST, "cores: 1\n");
        List<String> read = new ArrayList<>();
        ChangeCheck check = new ChangeCheck(notingReadsIn(read));
        Map<String, Optional<byte[]>> plan =
                Map.of(GUEST, Optional.of(Names.toBytes("cores: 2\n")));

        check.addedBy(plan);
        GuestFacts first =
                check.lastingDespite(plan, plan).check().files().guests().iterator().next();
        GuestFacts second =
                check.lastingDespite(plan, plan).check().files().guests().iterator().next();

        assertEquals(1, Collections.frequency(read, GUEST));
        assertSame(first, second);
    }

    private Set<String> guestsReadFor(String path, String text) throws IOException {
        List<String> read = new ArrayList<>();
        new ChangeCheck(notingReadsIn(read))
                .addedBy(Map.of(path, Optional.of(Names.toBytes(text))));
        read.removeIf(other -> !other.startsWith("nodes/"));
        return new TreeSet<>(read);
    }

    private SharedFiles notingReadsIn(List<String> read) {
        return (SharedFiles)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {SharedFiles.class},
                        (_, method, arguments) -> {
                            if (method.getName().startsWith("read")) {
                                read.add((String) arguments[0]);
                            }
                            return method.invoke(tree, arguments);
                        });
    }

    private void save(String path, String text) throws IOException {
        write(Map.of(path, Optional.of(Names.toBytes(text))));
    }

    /** Deletes first, as a guest can be on only one node. */
    private void write(Map<String, Optional<byte[]>> changes) throws IOException {
        for (Map.Entry<String, Optional<byte[]>> change : changes.entrySet()) {
            if (change.getValue().isEmpty()) {
                tree.delete(change.getKey());
            }
        }
        for (Map.Entry<String, Optional<byte[]>> change : changes.entrySet()) {
            if (change.getValue().isPresent()) {
                tree.makeDirectoriesAbove(change.getKey());
                tree.replace(change.getKey(), change.getValue().get());
            }
        }
    }

    private static List<Finding> findings(List<ConfigFault> faults) {
        return ConfigCheck.Findings.of(faults).findings();
    }
}
