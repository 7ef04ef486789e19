package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriftTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final BaselineScope WHOLE = new BaselineScope(List.of(), List.of());

    @TempDir Path root;
    private Path directory;
    private StoredNode node;

    @BeforeEach
    void makeTree() throws IOException {
        directory = Files.createDirectory(root.resolve("intended"));
        node = StoredNode.open(root.resolve("data"));
        for (String path : List.of("nodes", "nodes/a", "nodes/a/qemu-server", "firewall", "priv")) {
            node.makeDirectory(path);
        }
        node.write(GUEST, "cores: 1");
        node.write("priv/shadow.cfg", "secret");
        node.write("storage.cfg", "dir: local");
        node.write("firewall/cluster.fw", "rules");
        write("storage.cfg", "dir: local");
        write("firewall/cluster.fw", "rules");
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldLeaveOutGuestsKeysAndWhatBelongsToGit() throws IOException {
        // given
        write(".git/config", "x");
        write(".gitignore", "x");
        write("sdn/.gitkeep", "x");
        write("priv/shadow.cfg", "other");
        write("nodes/a/lrm_status", "x");

        // then
        assertEquals(List.of(), paths(compare(WHOLE)));
    }

    @Test
    void shouldCompareGuestsOnlyWhereTheyAreNamed() throws IOException {
        assertEquals(List.of(), paths(compare(new BaselineScope(List.of("nodes"), List.of()))));
        assertEquals(
                List.of(GUEST),
                paths(
                        compare(
                                new BaselineScope(
                                        List.of("nodes/a/qemu-server", "storage.cfg"),
                                        List.of()))));
    }

    @Test
    void shouldMakeTheTreeAsTheDirectory() throws IOException {
        // given
        write("storage.cfg", "dir: other\r\n");
        write("sdn/zones.cfg", "simple: z");
        node.write("firewall/100.fw", "surplus");

        // when
        Drift drift = compare(WHOLE);
        carryOut(drift.plan(node.files(), false));

        // then
        assertEquals(List.of("firewall/100.fw", "sdn/zones.cfg", "storage.cfg"), paths(drift));
        assertEquals("dir: other\r\n", text("storage.cfg"));
        assertEquals("simple: z", text("sdn/zones.cfg"));
        assertFalse(drift.isCurrent(node.files()));

        // and when
        Drift surplus = compare(WHOLE);
        assertEquals(List.of("firewall/100.fw"), paths(surplus));
        carryOut(surplus.plan(node.files(), true));

        // then
        assertEquals(List.of(), paths(compare(WHOLE)));
        assertEquals("secret", text("priv/shadow.cfg"));
        assertEquals("cores: 1", text(GUEST));
    }

    @Test
    void shouldNameWhatTheTreeCannotHold() throws IOException {
        // given
        Files.createSymbolicLink(directory.resolve("linked.cfg"), Path.of("storage.cfg"));
        Files.createSymbolicLink(directory.resolve("local"), Path.of("nodes/a"));
        write("qemu-server/100.conf", "x");
        node.write("linked.cfg", "kept by --prune");
        node.write("firewall/.gitkeep", "");

        // when
        BaselineDirectory read = BaselineDirectory.read(directory, WHOLE::includes);

        // then
        assertEquals(
                List.of(
                        "linked.cfg: a symbolic link, which the tree cannot hold",
                        "qemu-server: in the tree this is a link; put its files below nodes/"),
                read.skipped().stream().sorted().toList());
        assertEquals(2, read.files().size());
        assertEquals(List.of(), paths(compare(WHOLE)));

        // and when
        Files.write(directory.resolve("large"), new byte[(1 << 20) + 1]);

        // then
        String refused =
                assertThrows(
                                UserException.class,
                                () -> BaselineDirectory.read(directory, WHOLE::includes))
                        .getMessage();
        assertTrue(refused.contains("large has 1048577 bytes"), refused);
    }

    @Test
    void shouldRaiseTheNumberOfCorosyncConf() throws IOException {
        // given
        write("corosync.conf", "totem {\n  config_version: 3\n}\n");
        node.write("corosync.conf", "totem {\n  config_version: 7\n}\n");

        // then a file that differs only in its number is the same
        assertEquals(List.of(), paths(compare(WHOLE)));

        // and when
        node.write("corosync.conf", "totem {\n  config_version: 8\n  token: 1\n}\n");
        carryOut(compare(WHOLE).plan(node.files(), false));

        // then
        assertEquals("totem {\n  config_version: 9\n}\n", text("corosync.conf"));
        assertEquals(List.of(), paths(compare(WHOLE)));
    }

    @Test
    void shouldFindTheChangeSinceWhichAFileDiffers() throws IOException {
        // given a file of the same size, which differed before, and was as intended in between
        node.write("storage.cfg", "dir: lokal");
        node.write("storage.cfg", "dir: local");
        long last = node.lastIndex();
        node.write("storage.cfg", "dir: l0cal");
        node.write("storage.cfg", "dir: l1cal");
        node.write("firewall/100.fw", "surplus");
        node.delete("firewall/cluster.fw");
        Drift drift = compare(WHOLE);

        // when
        try (OpenPast past = OpenPast.upTo(node.data(), node.lastIndex())) {
            List<Deviation> found =
                    List.of(
                            Deviation.of(drift.files().get(0), past, ProgressListener.NONE),
                            Deviation.of(drift.files().get(1), past, ProgressListener.NONE),
                            Deviation.of(drift.files().get(2), past, ProgressListener.NONE));

            // then
            assertEquals(
                    List.of(Deviation.Kind.ADDED, Deviation.Kind.MISSING, Deviation.Kind.CHANGED),
                    found.stream().map(Deviation::kind).toList());
            assertEquals("create", found.get(0).since().kind().word());
            assertEquals("delete", found.get(1).since().kind().word());
            assertEquals(last + 1, found.get(2).since().index());
        }
    }

    @Test
    void shouldLeaveStateUnlessItIsNamed() throws IOException {
        // given
        SharedFiles proxmox = node.filesBy(new Author(0, Author.NO_LOGIN, 7, "pvestatd"));
        proxmox.replace("counters", new byte[1]);
        proxmox.replace("leases", new byte[1]);
        node.filesBy(new Author(0, 0, 8, "vim")).replace("notes", new byte[1]);
        for (String path : List.of("counters", "notes", "cluster-id")) {
            write(path, "other");
        }

        // then
        assertEquals(List.of("notes"), paths(compare(WHOLE)));
        assertEquals(Set.of("counters", "leases"), compare(WHOLE).states());
        assertEquals(
                List.of("counters"),
                paths(compare(new BaselineScope(List.of("counters"), List.of()))));
    }

    @Test
    void shouldNotCopyTheUidOfAGuest() throws IOException {
        // given
        String identity = "meta: uid=aaaaabbbbbcccccddddd\n";
        node.write(GUEST, "cores: 1\n" + identity);
        write(GUEST, "cores: 1\n");
        write(GUEST.replace("100", "101"), "cores: 2\n" + identity);
        BaselineScope guests = new BaselineScope(List.of("nodes/a/qemu-server"), List.of());

        // when
        carryOut(compare(guests).plan(node.files(), false));

        // then
        assertEquals("cores: 1\n" + identity, text(GUEST));
        assertEquals("cores: 2\n", text(GUEST.replace("100", "101")));
        assertEquals(List.of(), paths(compare(guests)));
    }

    private Drift compare(BaselineScope scope) throws IOException {
        return Drift.between(
                node.files(),
                BaselineDirectory.read(directory, scope::includes),
                scope,
                Clone.statesOf(node));
    }

    private static List<String> paths(Drift drift) {
        return drift.files().stream().map(FileDifference::pathBefore).toList();
    }

    private static void carryOut(RestorationPlan plan) {
        assertFalse(plan.actions().isEmpty());
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));
    }

    private void write(String path, String text) throws IOException {
        Path file = directory.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String text(String path) throws IOException {
        return new String(node.files().read(path).orElseThrow(), StandardCharsets.UTF_8);
    }
}
