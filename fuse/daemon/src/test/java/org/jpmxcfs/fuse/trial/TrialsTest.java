package org.jpmxcfs.fuse.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.trial.TrialFiles.Stage;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TrialsTest {
    private static final Author ROOT = new Author(0, 0, 7, "vim");
    private static final Author ANNA = new Author(0, 54_321, 8, "vim");
    private static final Author BERT = new Author(0, 54_322, 9, "vim");
    private static final Author SERVICE = new Author(0, Author.NO_LOGIN, 10, "pvedaemon");
    private static final Duration LENGTH = Duration.ofMinutes(10);
    private static final String GUEST = "nodes/a/qemu-server/100.conf";

    @TempDir Path dataDir;
    private StoredNode node;
    private SequencedFiles files;
    private Trials trials;

    @BeforeEach
    void makeTree() throws IOException {
        node = StoredNode.open(dataDir);
        files = (SequencedFiles) node.files();
        for (String path : List.of("nodes", "nodes/a", "nodes/a/qemu-server", "firewall", "priv")) {
            node.makeDirectory(path);
        }
        node.write("storage.cfg", "old");
        node.write("firewall/cluster.fw", "old");
        node.write(GUEST, "old");
        trials = trials(files);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private Trials trials(SharedFiles tree) {
        return new Trials(
                tree, () -> OpenPast.upTo(node.data(), node.lastIndex()), InstantSource.system());
    }

    @Test
    void shouldUndoWhatWasChangedCreatedAndDeleted() throws IOException {
        // given
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "storage.cfg", "new");
        write(ROOT, "firewall/100.fw", "new");
        write(SERVICE, "datacenter.cfg", "new");
        files.delete("firewall/cluster.fw");
        write(ANNA, GUEST, "moved");

        // when
        Trial undone = trials.undo().orElseThrow();

        // then
        assertEquals("old", text("storage.cfg"));
        assertEquals("old", text("firewall/cluster.fw"));
        assertEquals(Optional.empty(), files.read("firewall/100.fw"));
        assertEquals(Optional.empty(), files.read("datacenter.cfg"));
        assertEquals("moved", text(GUEST));
        assertEquals(
                List.of("datacenter.cfg", "firewall/100.fw", "firewall/cluster.fw", "storage.cfg"),
                undone.outcome().restored());
        assertEquals(Stage.UNDONE, trials.records().find().orElseThrow().stage());
        assertEquals(Optional.empty(), trials.undo());
    }

    @Test
    void shouldCoverTheFirewallOfANodeAndRemoveNewDirectories() throws IOException {
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "nodes/a/host.fw", "IN DROP");
        files.makeDirectoriesAbove("sdn/firewall/vnet.fw");
        write(ANNA, "sdn/firewall/vnet.fw", "new");
        files.delete("firewall/cluster.fw");

        trials.undo().orElseThrow();

        assertEquals(SharedFiles.Kind.NOTHING, files.kind("nodes/a/host.fw"));
        assertEquals(SharedFiles.Kind.NOTHING, files.kind("sdn"));
        assertEquals("old", text("firewall/cluster.fw"));
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "ceph.conf, ceph.conf", "firewall, firewall/notes"})
    void shouldRemoveANewFileThatCannotBeMadeAgainOnlyIfItIsNamed(String named, String removed)
            throws IOException {
        trials.begin(ANNA, "a", LENGTH, List.of("", named));
        for (String path : List.of("ceph.conf", "firewall/notes", "hook.sh")) {
            write(ANNA, path, "new");
        }

        Trial.Outcome outcome = trials.undo().orElseThrow().outcome();

        assertEquals(removed, String.join(" ", outcome.restored()));
        assertEquals(3, outcome.restored().size() + outcome.kept().size());
        assertEquals("new", text("hook.sh"));
    }

    @Test
    void shouldSayThatItKeepsAFileWhoseNameIsNotUtf8() throws IOException {
        node.makeDirectory("firewall/s\u00fcd");
        trials.begin(ANNA, "a", LENGTH, List.of("firewall"));
        write(ANNA, "firewall/caf\u00e9.fw", "new");

        Trial.Outcome outcome = trials.undo().orElseThrow().outcome();

        assertEquals(List.of(), outcome.restored());
        assertTrue(outcome.kept().toString().contains("not UTF-8"), outcome::toString);
        assertEquals(SharedFiles.Kind.DIRECTORY, files.kind("firewall/s\u00fcd"));
    }

    @Test
    void shouldCoverTheFirewallsOfNodesWithTheFirewall() throws IOException {
        // given
        node.makeDirectory("nodes/b");
        node.write("nodes/a/host.fw", "old");
        Trial begun = trials.begin(ANNA, "a", LENGTH, trials.pathsFor(List.of("firewall")));
        write(ANNA, "nodes/a/host.fw", "IN DROP");
        write(ANNA, "nodes/b/host.fw", "IN DROP");
        write(ANNA, "nodes/b/config", "kept");

        // when
        trials.undo().orElseThrow();

        // then
        assertEquals("old", text("nodes/a/host.fw"));
        assertEquals(SharedFiles.Kind.NOTHING, files.kind("nodes/b/host.fw"));
        assertEquals("kept", text("nodes/b/config"));
        // An older member reverts only the paths that the record lists.
        assertEquals(List.of("firewall", "nodes/a/host.fw", "nodes/b/host.fw"), begun.paths());
    }

    @ParameterizedTest
    @CsvSource({
        "30m, --for=30m",
        "firewal, such as firewall",
        "100, no trial was begun",
        "nas, storage.cfg",
        "firewall/clster.fw, no trial was begun",
        "nodes/b/host.fw, no trial was begun",
        "cluster.fw, did you mean firewall/cluster.fw?",
        "zones.cfg, did you mean sdn/zones.cfg?",
        "priv/shadow.cfg, never undone",
        "nodes/a/qemu-server, never undone"
    })
    void shouldRefuseAWordThatCoversNothing(String word, String reason) {
        List<String> named = List.of("storage.cfg", word);

        String said = assertThrows(UserException.class, () -> trials.pathsFor(named)).getMessage();

        assertTrue(said.startsWith(word) && said.contains(reason), said);
    }

    @Test
    void shouldRefuseAMissingCorosyncConfOnlyIfNothingElseIsCovered() throws IOException {
        List<String> both = List.of("corosync.conf", "storage.cfg");

        assertEquals(both, trials.pathsFor(both));
        assertThrows(UserException.class, () -> trials.pathsFor(List.of("corosync.conf")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "notes",
                "nodes/a",
                "sdn",
                "sdn/firewall",
                "jobs.cfg",
                "firewall/7.fw",
                "nodes/a/host.fw"
            })
    void shouldAcceptAPathThatExistsOrThatProxmoxMayCreate(String path) throws IOException {
        node.write("notes", "unknown");

        assertEquals(List.of(path), trials.pathsFor(List.of(path)));
    }

    @Test
    void shouldRevertAndNameTheEditsOfEverybody() throws IOException {
        // given
        write(BERT, "datacenter.cfg", "before the trial");
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "datacenter.cfg", "new");
        write(ANNA, "storage.cfg", "new");
        write(BERT, "storage.cfg", "newer");
        write(SERVICE.workingFor("clara@pve!token", "PUT"), "firewall/cluster.fw", "new");

        // when
        Trial undone = trials.undo().orElseThrow();

        // then
        assertEquals("before the trial", text("datacenter.cfg"));
        assertEquals("old", text("storage.cfg"));
        assertEquals("old", text("firewall/cluster.fw"));
        assertEquals(
                List.of(
                        "the trial of 54321 has ended without confirmation: it has reverted 3 files",
                        "reverted the edits of 54321 (vim): datacenter.cfg, storage.cfg",
                        "reverted the edits of 54322 (vim): storage.cfg",
                        "reverted the edits of clara@pve!token: firewall/cluster.fw"),
                undone.outcomeLines().subList(0, 4));
        assertEquals(undone, trials.records().find().orElseThrow().trial());
    }

    @Test
    void shouldPreviewWhatIsRevertedAndWhyTheRestIsNot() throws IOException {
        // given
        write(BERT, "jobs.cfg", "before the trial");
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(BERT, "firewall/cluster.fw", "new");
        write(ANNA, "firewall/cluster.fw", "newer");
        write(new Author(0, Author.NO_LOGIN, 11, Programs.ADOPTION), "storage.cfg", "of b");
        write(BERT, GUEST, "new");
        files.by(ANNA).delete("jobs.cfg");
        write(ANNA, "sedAbc123", "came and went");
        files.delete("sedAbc123");
        write(SERVICE, "nodes/a/lrm_status", "idle");

        // when
        List<TrialChange> preview;
        try (OpenPast past = OpenPast.upTo(node.data(), node.lastIndex())) {
            preview = trials.preview(past);
        }

        // then
        assertEquals(
                List.of(
                        "firewall/cluster.fw [54322 (vim), 54321 (vim)] reverted",
                        "storage.cfg [root (jpmxcfs-adopt)] a node has joined, and its guests need this file",
                        "jobs.cfg [54321 (vim)] not among the paths of this trial",
                        GUEST + " [54322 (vim)] a trial never covers guests"),
                preview.stream().map(TrialsTest::describe).toList());
        assertEquals(List.of("firewall/cluster.fw"), trials.cancel().outcome().restored());
    }

    private static String describe(TrialChange file) {
        String end = file.reverted() ? "reverted" : file.reason();
        return file.path() + " " + file.changedBy() + " " + end;
    }

    @Test
    void shouldLeaveLocksAndTheStateOfHaEvenIfTheWholeTreeIsCovered() throws IOException {
        // given
        List<String> states =
                List.of("ha/manager_status", "ha/crm_commands", "nodes/a/lrm_status", "sdn/.lock");
        files.makeDirectory("ha");
        files.makeDirectory("sdn");
        files.makeDirectoriesAbove("priv/lock/released/");
        write(SERVICE, "ha/manager_status", "old");
        trials.begin(ANNA, "a", LENGTH, List.of(""));
        for (String path : states) {
            write(BERT, path, "new");
        }
        files.delete("priv/lock/released");
        files.makeDirectory("priv/lock/ha_manager_lock");
        write(BERT, "storage.cfg", "new");

        // when
        Trial undone = trials.cancel();

        // then
        assertEquals(List.of("storage.cfg"), undone.outcome().restored());
        assertEquals(List.of("ha_manager_lock"), files.list("priv/lock"));
        for (String path : states) {
            assertEquals("new", text(path));
        }
    }

    @Test
    void shouldCarryOutWhatAMemberOfAnEarlierVersionHasDecided() throws IOException {
        // given a member that has died after its decision
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "storage.cfg", "new");
        write(BERT, "firewall/cluster.fw", "new");
        trials.records().advance(Stage.PENDING, Stage.UNDOING);
        String outcome =
                ",'outcome':{'endMillis':1,'restored':['storage.cfg'],'kept':['firewall/cluster.fw: changed by bert']}}";
        String record = Stage.UNDOING.path();
        write(ANNA, record, text(record).replaceFirst("}$", outcome.replace('\'', '"')));

        // when
        Trial undone = trials.cancel();

        // then
        assertEquals("old", text("storage.cfg"));
        assertEquals("new", text("firewall/cluster.fw"));
        assertEquals(
                List.of(
                        "reverted: storage.cfg",
                        "not reverted: firewall/cluster.fw: changed by bert"),
                undone.outcomeLines().subList(1, 3));
    }

    @Test
    void shouldNeverUndoWhatIsConfirmed() throws IOException {
        // given
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "storage.cfg", "new");

        // when
        trials.confirm();

        // then
        assertEquals(Optional.empty(), trials.undo());
        assertEquals("new", text("storage.cfg"));
        assertEquals(Stage.CONFIRMED, trials.records().find().orElseThrow().stage());
        trials.confirm(); // also if the first answer was lost

        // and when the next one is undone
        trials.begin(ANNA, "a", LENGTH, List.of("storage.cfg"));
        trials.undo();

        // then
        String late = assertThrows(UserException.class, trials::confirm).getMessage();
        assertTrue(late.startsWith("too late: the changes of this trial were reverted"), late);
    }

    @Test
    void shouldHaveOneOutcomeWhereItIsConfirmedAtItsEnd() throws Exception {
        for (int round = 0; round < 30; round++) {
            // given
            write(ANNA, "storage.cfg", "old");
            trials.begin(ANNA, "a", LENGTH, List.of("storage.cfg"));
            write(ANNA, "storage.cfg", "new");

            // when
            CompletableFuture<Boolean> undone =
                    CompletableFuture.supplyAsync(
                            () -> succeeds(() -> trials.undo().orElseThrow()));
            boolean isConfirmed = succeeds(trials::confirm);

            // then
            assertEquals(!isConfirmed, undone.get());
            assertEquals(isConfirmed ? "new" : "old", text("storage.cfg"));
        }
    }

    private static boolean succeeds(Callable<Trial> action) {
        try {
            return action.call() != null;
        } catch (Exception refused) {
            return false;
        }
    }

    @Test
    void shouldRefuseASecondTrialAndPathsThatAreNeverUndone() throws IOException {
        assertThrows(UserException.class, () -> trials.begin(ANNA, "a", LENGTH, List.of(GUEST)));
        assertThrows(UserException.class, () -> trials.begin(ANNA, "a", LENGTH, List.of("priv")));
        assertThrows(UserException.class, trials::confirm);
        trials.begin(ANNA, "a", LENGTH, List.of("storage.cfg"));
        String refused =
                assertThrows(
                                UserException.class,
                                () -> trials.begin(BERT, "a", LENGTH, List.of("firewall")))
                        .getMessage();
        assertTrue(refused.contains("is pending"), refused);
    }

    @Test
    void shouldGoOnWhereAnotherNodeHasDied() throws IOException {
        // given an undo that dies after its first file
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "storage.cfg", "new");
        write(ANNA, "firewall/cluster.fw", "new");
        SharedFiles dying = new FailingFiles(files, "storage.cfg");
        assertThrows(IOException.class, () -> trials(dying).undo());
        assertEquals("old", text("firewall/cluster.fw"));
        assertEquals("new", text("storage.cfg"));
        assertThrows(UserException.class, trials::confirm);

        // when
        Trial undone = trials.undo().orElseThrow();

        // then it names everything
        assertEquals(List.of("firewall/cluster.fw", "storage.cfg"), undone.outcome().restored());
        assertEquals("old", text("storage.cfg"));
    }

    @Test
    void shouldNotUndoTheNextTrialWhereANodeKnowsOnlyTheLastOne() throws IOException {
        // given
        Trial last = trials.begin(ANNA, "a", LENGTH, List.of("storage.cfg"));
        trials.confirm();
        trials.begin(ANNA, "a", LENGTH, List.of("storage.cfg"));
        write(ANNA, "storage.cfg", "new");

        // when
        Optional<Trial> undone = trials.undoOnly(last);

        // then
        assertEquals(Optional.empty(), undone);
        assertEquals("new", text("storage.cfg"));
        assertEquals(Stage.PENDING, trials.records().find().orElseThrow().stage());
    }

    @Test
    void shouldKeepTheCorosyncConfOfAClusterThatIsMadeMeanwhile() throws IOException {
        // given
        String conf = "totem {\n  config_version: 1\n}\n";
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "corosync.conf", conf);
        write(ANNA, "storage.cfg", "new");

        // when
        Trial undone = trials.undo().orElseThrow();

        // then
        assertEquals(conf, text("corosync.conf"));
        assertEquals(List.of("storage.cfg"), undone.outcome().restored());
        assertTrue(undone.outcome().kept().get(0).startsWith("corosync.conf: "));
    }

    @Test
    void shouldReturnToThePreviousCorosyncConfWithAHigherNumber() throws IOException {
        // given
        String old = "totem {\n  config_version: 4\n  token: 1\n}\n";
        node.write("corosync.conf", old);
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "corosync.conf", "totem {\n  config_version: 5\n  token: 2\n}\n");

        // when
        trials.undo();

        // then
        assertEquals(old.replace("4", "6"), text("corosync.conf"));
    }

    @Test
    void shouldKeepMembersThatHaveJoinedLeftOrBeenRenamed() throws IOException {
        // given
        CorosyncConf saved =
                CorosyncConf.fresh("home", member(1, "a"))
                        .withNode(member(2, "b"))
                        .withNode(member(3, "c"))
                        .withAddresses(Map.of("a", Map.of(1, "10.1.0.1")));
        files.replace("corosync.conf", saved.toBytes());
        node.makeDirectory("nodes/c");
        node.write("nodes/c/host.fw", "rules");
        trials.begin(ANNA, "a", LENGTH, List.of(""));
        CorosyncConf members =
                saved.withoutNode("b")
                        .withName("c", "d")
                        .withNode(member(4, "b"))
                        .withFurtherAddresses("b", List.of("10.1.0.4"));
        CorosyncConf tried = members.withAddresses(Map.of("a", Map.of(0, "10.9.9.9")));
        files.replace("corosync.conf", tried.toBytes());
        files.makeDirectory("nodes/d");
        files.move("nodes/c/host.fw", "nodes/d/host.fw");
        files.delete("nodes/c");
        files.makeDirectoriesAbove("nodes/b/lxc/100.conf");
        write(new Author(0, Author.NO_LOGIN, 11, Programs.ADOPTION), "storage.cfg", "of b");

        // when
        Trial undone = trials.undo().orElseThrow();

        // then only the address is undone
        CorosyncConf now = CorosyncConf.parse(files.read("corosync.conf").orElseThrow());
        assertEquals(members.members(), now.members());
        assertEquals(members.links(), now.links());
        assertTrue(now.configVersion() > tried.configVersion());
        assertEquals(List.of("corosync.conf"), undone.outcome().restored());
        assertTrue(
                undone.outcome()
                        .kept()
                        .contains("nodes/b: the member has joined, left or been renamed"),
                undone::toString);
        assertEquals(Set.of("a", "b", "d"), Set.copyOf(files.list("nodes")));
    }

    @Test
    void shouldNotBringBackTheSectionOfASeparatedNode() throws IOException {
        CorosyncConf saved =
                CorosyncConf.fresh("home", member(1, "a"))
                        .withNode(member(2, "b"))
                        .withSeparated("b");
        files.replace("corosync.conf", saved.toBytes());
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        files.replace("corosync.conf", saved.withoutNode("b").toBytes());

        trials.undo().orElseThrow();

        assertFalse(text("corosync.conf").contains("name: b"));
    }

    @Test
    void shouldRestoreMembersOnlyIfCorosyncHasGoneBackToThem() throws IOException {
        // given
        CorosyncConf saved = CorosyncConf.fresh("home", member(1, "a"));
        for (boolean hasGoneBack : List.of(false, true)) {
            files.replace("corosync.conf", saved.toBytes());
            trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
            files.replace("corosync.conf", saved.withNode(member(2, "b")).toBytes());

            // when
            Trials.History history = () -> OpenPast.upTo(node.data(), node.lastIndex());
            Trial undone = new Trials(files, history, InstantSource.system(), hasGoneBack).cancel();

            // then
            assertEquals(hasGoneBack, undone.outcome().restored().contains("corosync.conf"));
            assertEquals(!hasGoneBack, text("corosync.conf").contains("name: b"));
        }
    }

    private static Member member(int id, String name) {
        return new Member(id, name, "10.0.0." + id, CorosyncConf.DEFAULT_PORT, true);
    }

    /** Otherwise a password in them could not be removed from the history. */
    @Test
    void shouldLeaveNoSavedContentsWhereACommandWasKilled() throws IOException {
        // given one that was killed before the trial was there
        Trials killed = trials(new FailingFiles(files, Stage.PENDING.path()));
        assertThrows(IOException.class, () -> killed.begin(ANNA, "a", LENGTH, List.of("firewall")));
        assertEquals(1, savedCount());

        // when
        assertThrows(UserException.class, trials::confirm);

        // then
        assertEquals(0, savedCount());

        // and given one that was killed while it confirmed
        trials.begin(ANNA, "a", LENGTH, List.of("firewall"));
        trials.records().advance(Stage.PENDING, Stage.CONFIRMED);

        // when
        trials.confirm();

        // then
        assertEquals(0, savedCount());
    }

    private long savedCount() {
        return files.list(TrialPaths.DIRECTORY).stream()
                .filter(name -> TrialPaths.isSaved(TrialPaths.DIRECTORY + '/' + name))
                .count();
    }

    @Test
    void shouldStopWhereAnotherNodeHasFinished() throws IOException {
        // given a node that is suspended at its first file until its lock is released
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "firewall/cluster.fw", "new");
        write(ANNA, "storage.cfg", "new");
        SharedFiles suspended =
                new FailingFiles(
                        files,
                        "firewall/cluster.fw",
                        () -> {
                            files.delete("priv/lock/jpmxcfs-trial");
                            files.delete("priv/lock/firewall-cluster");
                            trials.undo().orElseThrow();
                            write(ANNA, "storage.cfg", "newer");
                        });

        // when
        assertThrows(UserException.class, () -> trials(suspended).undo());

        // then
        assertEquals("newer", text("storage.cfg"));
    }

    @Test
    void shouldKeepWhatTheNextTrialHasSavedWhereANodeWasSuspended() throws IOException {
        // given a node that is suspended at its last file, until the next trial has begun
        trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
        write(ANNA, "firewall/cluster.fw", "new");
        SharedFiles suspended =
                new FailingFiles(
                        files,
                        "firewall/cluster.fw",
                        () -> {
                            files.delete("priv/lock/jpmxcfs-trial");
                            files.delete("priv/lock/firewall-cluster");
                            trials.undo().orElseThrow();
                            trials.begin(ANNA, "a", LENGTH, trials.usualPaths());
                        });

        // when
        trials(suspended).undo();

        // then
        assertEquals(1, savedCount());
    }

    @Test
    void shouldSaveMoreThanAFileOfTheTreeHolds() throws IOException {
        // given
        byte[] random = new byte[1 << 20];
        new Random(1).nextBytes(random);
        files.replace("firewall/large", random);
        files.replace("firewall/larger", random);
        trials.begin(ANNA, "a", LENGTH, List.of("firewall"));
        write(ANNA, "firewall/large", "new");
        files.delete("firewall/larger");

        // when
        trials.undo();

        // then
        assertEquals(
                new String(random, StandardCharsets.ISO_8859_1),
                new String(
                        files.read("firewall/large").orElseThrow(), StandardCharsets.ISO_8859_1));
        assertTrue(files.read("firewall/larger").isPresent());
        assertFalse(files.list(TrialPaths.DIRECTORY).stream().anyMatch(n -> n.startsWith("saved")));
    }

    @Test
    void shouldKeepUnknownStateAndUndoUnknownConfiguration() throws IOException {
        // given
        trials.begin(ANNA, "a", LENGTH, List.of("firewall", "named"));
        for (String path : List.of("firewall/counters", "firewall/zones.cfg", "named")) {
            write(SERVICE, path, "new");
        }
        write(ANNA, "firewall/notes", "new");

        // when
        Trial.Outcome outcome = trials.undo().orElseThrow().outcome();

        // then
        assertEquals(List.of("firewall/notes", "firewall/zones.cfg", "named"), outcome.restored());
        assertEquals(
                List.of("firewall/counters: runtime state that Proxmox maintains"), outcome.kept());
        assertEquals("new", text("firewall/counters"));
    }

    @Test
    void shouldRefuseFilesThatAreOnlySmallWhenCompressed() throws IOException {
        // given
        for (int i = 0; i < SavedFiles.UNPACKED_BYTES_MAX / Limits.FILE_BYTES_MAX; i++) {
            files.replace("firewall/" + i, new byte[Limits.FILE_BYTES_MAX]);
        }

        // when
        UserException refused =
                assertThrows(
                        UserException.class,
                        () -> trials.begin(ANNA, "a", LENGTH, List.of("firewall")));

        // then
        assertTrue(refused.getMessage().contains("more than 64 MiB"), refused.getMessage());
        assertEquals(Optional.empty(), trials.records().find());
    }

    @Test
    void shouldUndoALargerTrialOfAnEarlierVersionFileByFile() throws IOException {
        // given: its one part has 125 MiB of files, which were deleted since
        trials.begin(ANNA, "a", LENGTH, List.of("sdn"));
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (int i = 100; i < 225; i++) {
                zip.putNextEntry(new ZipEntry("sdn/" + i));
                zip.write(new byte[Limits.FILE_BYTES_MAX]);
            }
        }
        files.replace(TrialPaths.SAVED + 0, archive.toByteArray());
        long before = liveHeapBytes();
        AtomicLong growth = new AtomicLong();
        FailingFiles.Event measureAndStop =
                () -> {
                    growth.set(liveHeapBytes() - before);
                    throw new IOException("dead");
                };

        // when
        assertThrows(
                UserException.class,
                trials(new FailingFiles(files, "sdn/101", measureAndStop))::undo);

        // then
        assertEquals(Limits.FILE_BYTES_MAX, files.read("sdn/100").orElseThrow().length);
        assertTrue(growth.get() < 60 << 20, growth + " bytes");
    }

    private static long liveHeapBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    private void write(Author by, String path, String text) throws IOException {
        files.by(by).replace(path, text.getBytes(StandardCharsets.UTF_8));
    }

    private String text(String path) throws IOException {
        return new String(files.read(path).orElseThrow(), StandardCharsets.UTF_8);
    }
}
