package org.jpmxcfs.fuse.past;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Selection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history as a daemon uses it, while the node accepts changes. */
@Tag("slow")
class OpenPastTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";

    @TempDir Path dataDir;
    private StoredNode node;
    private long then;

    @BeforeEach
    void makeHistory() throws IOException {
        node = StoredNode.open(dataDir);
        for (String path : List.of("nodes", "nodes/a", "nodes/b", "firewall")) {
            node.makeDirectory(path);
        }
        node.makeDirectory("nodes/a/qemu-server");
        node.makeDirectory("nodes/b/qemu-server");
        node.write(GUEST, "cores: 1");
        node.write("firewall/cluster.fw", "old");
        node.write("firewall/same.fw", "same");
        then = node.lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldRestoreADirectoryByAPlanThatIsShownFirst() throws IOException {
        // given
        node.write("firewall/cluster.fw", "newer");
        node.delete("firewall/same.fw");
        node.write("firewall/later.fw", "later");
        RestorationPlan plan = plan("firewall");
        long planned = node.lastIndex();

        // when
        List<RestorationPlan.Action> actions = plan.actions();

        // then nothing is done yet
        assertEquals(planned, node.lastIndex());
        assertEquals(
                List.of("REPLACE firewall/cluster.fw 5", "CREATE firewall/same.fw 0"),
                actions.stream().map(a -> a.kind() + " " + a.path() + " " + a.sizeNow()).toList());
        assertEquals(Set.of("firewall/later.fw"), plan.kept().keySet());

        // and when it is carried out
        actions.forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));
        assertEquals("old", text("firewall/cluster.fw"));
        assertEquals("same", text("firewall/same.fw"));
        assertEquals(List.of(), plan("firewall").actions());
    }

    @Test
    void shouldCopyOnlyWhatWasAtAPath(@TempDir Path place) throws IOException {
        // given
        node.write("firewall/cluster.fw", "newer");
        Path copy = place.resolve("copy");

        // when
        try (OpenPast past = OpenPast.of(new DataDirectory(dataDir))) {
            past.exportTo(copy, "firewall", Moment.after(then), ProgressListener.NONE);
            Path other = place.resolve("other");
            past.exportTo(other, GUEST, Moment.after(then), ProgressListener.NONE);
            assertEquals("cores: 1", Files.readString(other.resolve(GUEST)));
        }

        // then
        assertEquals("old", Files.readString(copy.resolve("firewall/cluster.fw")));
        assertEquals("same", Files.readString(copy.resolve("firewall/same.fw")));
        assertFalse(Files.exists(copy.resolve("nodes")));
        assertEquals(
                "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
    }

    @Test
    void shouldLeaveOutFilesWhoseContentWasRemoved(@TempDir Path place) throws IOException {
        // given
        node.write("firewall/cluster.fw", new String(RemovedContent.ofSize(8)));

        // when
        OpenPast.Copied copied;
        try (OpenPast past = OpenPast.of(new DataDirectory(dataDir))) {
            Moment newest = Moment.after(node.lastIndex());
            copied = past.exportTo(place, "firewall", newest, ProgressListener.NONE);
        }

        // then
        assertEquals(List.of("firewall/cluster.fw"), copied.leftOut());
        assertFalse(Files.exists(place.resolve("firewall/cluster.fw")));
        assertEquals("same", Files.readString(place.resolve("firewall/same.fw")));
    }

    @Test
    void shouldCreateMissingDirectories() throws IOException {
        // given
        node.delete(GUEST);
        node.delete("nodes/a/qemu-server");
        RestorationPlan plan = plan(GUEST);

        // when
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));

        // then
        assertEquals(Kind.MAKE_DIRECTORY, plan.actions().get(0).kind());
        assertEquals("cores: 1", text(GUEST));
    }

    @Test
    void shouldNotBringBackATrialThatIsOver() throws IOException {
        // given
        for (String path : List.of("priv", "priv/jpmxcfs", "priv/jpmxcfs/trial")) {
            node.makeDirectory(path);
        }
        node.write("priv/jpmxcfs/trial/trial-pending", "{}");
        then = node.lastIndex();
        node.delete("priv/jpmxcfs/trial/trial-pending");

        // then
        assertEquals(List.of(), plan("").actions());
        assertEquals(List.of(), plan("", true).actions());
    }

    @Test
    void shouldNotBeginAChangeOfTheEngineAgain() throws IOException {
        // given
        node.makeDirectory("priv");
        node.makeDirectory("priv/jpmxcfs");
        node.create("priv/jpmxcfs/switchover-request");
        node.create("priv/jpmxcfs/switchover-decided");
        then = node.lastIndex();
        node.delete("priv/jpmxcfs/switchover-decided"); // first, as it refuses other changes
        node.delete("priv/jpmxcfs/switchover-request");

        // then
        assertEquals(List.of(), plan("").actions());
        assertEquals(List.of(), plan("", true).actions());
    }

    @Test
    void shouldExplainWhyAGuestThatIsConfiguredElsewhereCannotBeRestored() throws IOException {
        // given
        node.delete(GUEST);
        node.write("nodes/b/qemu-server/100.conf", "cores: 2");
        RestorationPlan plan = plan(GUEST);

        // when
        Optional<String> trouble = plan.carryOut(plan.actions().get(0));

        // then
        assertTrue(trouble.orElseThrow().startsWith("vm 100 is now a different guest"));
        assertEquals(List.of(), node.files().list("nodes/a/qemu-server"));
    }

    @Test
    void shouldRefuseToReplaceADirectoryByAFile() {
        // given
        node.delete("firewall/cluster.fw");
        node.makeDirectory("firewall/cluster.fw");

        // when, then
        String message = assertThrows(UserException.class, () -> plan("firewall")).getMessage();
        assertEquals(
                "firewall/cluster.fw is a directory now, but is a file in the version to restore; move it away first",
                message);
    }

    @Test
    void shouldRestoreTheExactTree() throws IOException {
        // given: a guest and a directory that moved, a file that became a directory, new ones
        node.delete(GUEST);
        node.write("nodes/b/qemu-server/100.conf", "cores: 1");
        node.delete("firewall/same.fw");
        node.makeDirectory("firewall/same.fw");
        node.write("firewall/same.fw/below", "x");
        node.write("later.cfg", "x");

        // when
        RestorationPlan plan = plan("", true);
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));

        // then
        assertEquals(Set.of(), plan.kept().keySet());
        assertEquals(List.of(), plan("", true).actions());
        assertEquals("cores: 1", text("nodes/b/qemu-server/100.conf"));
        assertEquals("same", text("firewall/same.fw"));
        assertEquals(Optional.empty(), node.files().read("later.cfg"));
    }

    @Test
    void shouldKeepTrialsRedactionsAndAChangeOfTheEngineAlsoIfExact() throws IOException {
        // given
        for (String path : List.of("priv", "priv/jpmxcfs")) {
            node.makeDirectory(path);
        }
        node.makeDirectory("priv/jpmxcfs/trial");
        node.makeDirectory("priv/jpmxcfs/redacted");
        node.write("priv/jpmxcfs/trial/trial-pending", "{}");
        node.write("priv/jpmxcfs/redacted/redaction-7", "{}");
        node.write("priv/jpmxcfs/switchover-request", "{}");
        node.write("priv/later", "x");

        // when
        RestorationPlan plan = plan("", true);
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));

        // then
        assertEquals(List.of("priv/later"), plan.actions().stream().map(a -> a.path()).toList());
        assertEquals("{}", text("priv/jpmxcfs/trial/trial-pending"));
        assertEquals("{}", text("priv/jpmxcfs/redacted/redaction-7"));
        assertEquals("{}", text("priv/jpmxcfs/switchover-request"));
    }

    @Test
    void shouldRemoveAgainWhatWasNotThereOnlyIfExact() throws IOException {
        // given
        node.write("later.txt", "x");

        // when
        RestorationPlan plan = plan("later.txt", true);
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));

        // then
        assertEquals(List.of(Kind.DELETE), plan.actions().stream().map(a -> a.kind()).toList());
        assertEquals(Optional.empty(), node.files().read("later.txt"));
        node.write("later.txt", "x");
        assertThrows(UserException.class, () -> plan("later.txt"));
    }

    @Test
    void shouldCompareTheNewestChangesAndTwoMoments() throws IOException {
        // given
        node.write("firewall/cluster.fw", "newer");
        try (OpenPast past = OpenPast.of(node.data())) {
            // when
            List<FileDifference> between =
                    Comparison.of(
                                    past,
                                    "firewall",
                                    then,
                                    past.timeline().lastIndex(),
                                    Selection.ALL.path(),
                                    Long.MAX_VALUE,
                                    ProgressListener.NONE)
                            .files();

            // then
            assertEquals(1, between.size());
            assertEquals("firewall/cluster.fw", between.get(0).pathAfter());
            assertArrayEquals("old".getBytes(), between.get(0).before());
            assertArrayEquals("newer".getBytes(), between.get(0).after());
            Moment now = Moment.parse("now", InstantSource.system(), ZoneOffset.UTC);
            assertEquals(
                    List.of(),
                    Comparison.of(
                                    past,
                                    "firewall",
                                    past.timeline().lastIndex(),
                                    past.indexAt(now),
                                    Selection.ALL.path(),
                                    Long.MAX_VALUE,
                                    ProgressListener.NONE)
                            .files());
        }
    }

    @Test
    void shouldCompareATemporaryFileOnlyIfItIsNamed() throws IOException {
        node.write("firewall/cluster.fw.tmp.7", "left");

        assertEquals(List.of(), differing("firewall"));
        assertEquals(List.of("firewall/cluster.fw.tmp.7"), differing("firewall/cluster.fw.tmp.7"));
    }

    private List<String> differing(String path) throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            Comparison compared =
                    Comparison.of(
                            past,
                            path,
                            then,
                            past.timeline().lastIndex(),
                            Selection.ALL.path(),
                            Long.MAX_VALUE,
                            ProgressListener.NONE);
            return compared.files().stream().map(FileDifference::pathAfter).toList();
        }
    }

    @Test
    void shouldRestoreACorosyncConfThatNodesTake() throws IOException {
        // given
        String old = "totem {\n  config_version: 5\n  token: 1\n}\n";
        node.write("corosync.conf", old);
        then = node.lastIndex();
        node.write("corosync.conf", "totem {\n  config_version: 6\n  token: 2\n}\n");

        // when
        RestorationPlan plan = plan("");
        plan.actions().forEach(action -> assertEquals(Optional.empty(), plan.carryOut(action)));

        // then
        assertEquals(old.replace("5", "7"), text("corosync.conf"));
        assertEquals(List.of(), plan("corosync.conf").actions());
    }

    @Test
    void shouldNameFilesWhoseContentsTakeTooMuchMemoryToCompare() throws IOException {
        // given
        node.write("firewall/cluster.fw", "n".repeat(1_000));
        node.write("firewall/same.fw", "newer");

        // when
        try (OpenPast past = OpenPast.of(node.data())) {
            Comparison compared =
                    Comparison.of(
                            past,
                            "",
                            then,
                            past.timeline().lastIndex(),
                            Selection.ALL.path(),
                            1_000,
                            ProgressListener.NONE);

            // then
            assertEquals(List.of("firewall/cluster.fw"), compared.further());
            assertEquals(
                    List.of("firewall/same.fw"),
                    compared.files().stream().map(FileDifference::pathAfter).toList());
        }
    }

    /** A node that has joined since would be cut off, and one that is gone would have a vote. */
    @Test
    void shouldLeaveTheMembersOfAClusterAsTheyAreUnlessTheirFileIsNamed() throws IOException {
        // given
        String node1 = "node {\n name: a\n nodeid: 1\n ring0_addr: 10.0.0.1\n}\n";
        String one = "totem {\n config_version: 1\n}\nnodelist {\n" + node1 + "}\n";
        String two = one.replace(node1, node1 + node1.replace('1', '2').replace("a\n", "b\n"));
        long alone = then;
        node.write("corosync.conf", one);
        then = node.lastIndex();
        node.write("corosync.conf", two);

        // when, then
        assertEquals(List.of(), plan("").actions());
        assertEquals(Set.of("corosync.conf"), plan("").kept().keySet());
        assertEquals(1, plan("corosync.conf").actions().size());
        long first = then;
        then = alone;
        assertEquals(List.of(), plan("", true).actions());

        // and when the present file names no members, it has none to leave as they are
        then = first;
        node.write("corosync.conf", "totem {\n");
        assertEquals(1, plan("").actions().size());
    }

    /** An older key would not fit the certificates of the members; HA would act on an old state. */
    @Test
    void shouldLeaveKeysAndStatesOfServicesAloneUnlessTheyAreNamedOrLost() throws IOException {
        // given
        String key = "priv/jpmxcfs/ca.key";
        String state = "ha/manager_status";
        node.makeDirectory("ha");
        node.write(state, "older");
        node.makeDirectory("priv");
        node.makeDirectory("priv/jpmxcfs");
        node.write(key, "older");
        node.makeDirectory("priv/jpmxcfs/invitations");
        node.write("priv/jpmxcfs/invitations/b", "open");
        then = node.lastIndex();
        node.delete("priv/jpmxcfs/invitations/b"); // its token was used
        node.write(key, "newer");
        node.write("priv/jpmxcfs/ca.crt", "newer");
        node.write(state, "newer");

        // when, then
        assertEquals(List.of(), plan("", true).actions());
        assertEquals(1, plan(key).actions().size());
        assertEquals(1, plan(state).actions().size());
        node.delete(key);
        node.delete(state);
        assertEquals(List.of(key), plan("").actions().stream().map(a -> a.path()).toList());
    }

    @Test
    void shouldShowFilesThatWereDeletedSince() throws IOException {
        // given
        node.delete(GUEST);

        // when
        try (OpenPast past = OpenPast.of(node.data());
                PastState state = past.at(Moment.after(then), ProgressListener.NONE)) {
            // then
            assertEquals(then, state.index());
            assertEquals(GUEST, state.nameOf(GUEST));
            assertEquals("cores: 1", new String(state.content(GUEST).orElseThrow()));
            assertEquals(2, state.list("firewall").size());
            assertEquals(Optional.empty(), state.content("firewall"));
            assertThrows(UserException.class, () -> state.nameOf("never"));
            assertTrue(past.changesOf(GUEST).size() >= 3);
        }
    }

    private RestorationPlan plan(String path) throws IOException {
        return plan(path, false);
    }

    private RestorationPlan plan(String path, boolean isExact) throws IOException {
        try (HistoryView view = HistoryView.temporary(node.data(), ProgressListener.NONE);
                OpenPast past = OpenPast.of(node.data())) {
            return RestorationPlan.of(
                    past,
                    new Subject.OfPath(path),
                    Moment.after(then),
                    RestorationTarget.of(node.files()),
                    isExact,
                    () -> view,
                    ProgressListener.NONE);
        }
    }

    private String text(String path) throws IOException {
        return new String(node.files().read(path).orElseThrow(), StandardCharsets.US_ASCII);
    }
}
