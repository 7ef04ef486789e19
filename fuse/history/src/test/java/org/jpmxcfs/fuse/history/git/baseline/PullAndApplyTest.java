package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Pull, apply and drift with the real git. */
@Tag("slow")
class PullAndApplyTest {
    private static final String FILE = "datacenter.cfg";
    private static final String LINES = "storage.cfg";
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String REALMS = "domains.cfg";
    private static final Set<String> NONE = Set.of();

    @TempDir Path root;
    private StoredNode node;
    private Clone clone;

    @BeforeEach
    void pullFirst() throws IOException {
        node = StoredNode.open(root.resolve("data"));
        save(LINES, "a\nb\nc\nd\n");
        save(FILE, "de\n");
        clone = new Clone(root.resolve("pve"), node);
        assertEquals(NONE, clone.pull());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldMergeWhatBothSidesHaveChangedAndWriteOnlyWhatTheDirectoryHas() throws IOException {
        clone.commit(LINES, "A\nb\nc\nd\n");
        save(LINES, "a\nb\nc\nD\n");
        save(FILE, "fr\n");
        assertEquals(Map.of(LINES, "both", FILE, "tree"), clone.sides());
        assertRefused("have changed storage.cfg", clone::apply);

        assertEquals(NONE, clone.pull());

        assertEquals(Set.of(LINES), clone.apply());
        assertEquals("A\nb\nc\nD\n", inTree(LINES));
        assertEquals("fr\n", clone.read(FILE));
    }

    @Test
    void shouldNeverTakeASubdirectoryOfACheckoutForTheTop() throws IOException {
        // given
        clone.commit("firewall/cluster.fw", "[RULES]\n");
        Path top = clone.directory.toRealPath();
        Path link = Files.createSymbolicLink(root.resolve("link"), top.resolve("firewall"));
        clone.git("worktree", "add", "--quiet", root.resolve("linked").toString());
        clone.cloneTo(root.resolve("shallow"), "--depth=1");

        // when / then
        for (String place : List.of("pve", "linked", "shallow")) {
            Clone part = new Clone(root.resolve(place + "/firewall/."), node);
            String remedy =
                    "give %s instead, and to apply or drift add --only=firewall"
                            .formatted(top.resolveSibling(place));
            assertRefused(remedy, part::apply);
            assertRefused(remedy, part::overwrite);
            assertRefused(remedy, part::sides);
            assertRefused(remedy, part::pull);
        }
        assertRefused("give " + top + " instead", new Clone(link, node)::apply);
        assertRefused("give " + top + " instead", new Clone(top.resolve("new"), node)::pull);
        assertFalse(Files.exists(top.resolve("new")));
        assertEquals(Set.of("firewall/cluster.fw"), clone.apply("firewall"));
    }

    @Test
    void shouldTakeACheckoutThatWasMovedIntoADirectoryOfItsRepositoryForTheTop()
            throws IOException {
        Path moved = Files.createDirectory(clone.directory.resolve("site"));
        try (Stream<Path> files = Files.list(clone.directory)) {
            for (Path file :
                    files.filter(it -> !it.equals(moved) && !it.endsWith(".git")).toList()) {
                Files.move(file, moved.resolve(file.getFileName()));
            }
        }
        clone.commit("site/" + FILE, "fr\n");

        assertEquals(Set.of(FILE), new Clone(moved, node).apply(FILE));
    }

    @Test
    void shouldTakeAWorktreeWithinACheckoutForTheTop() throws IOException {
        clone.git("worktree", "add", "--quiet", ".branches/next");
        Clone inner = new Clone(clone.directory.resolve(".branches/next"), node);
        inner.commit(FILE, "fr\n");

        assertEquals(Set.of(FILE), inner.apply());
    }

    @Test
    void shouldTakeADirectoryOfARepositoryThatWasNeverPulledForTheTop() throws IOException {
        Clone larger = new Clone(Files.createDirectory(root.resolve("site")), node);
        larger.git("init", "--quiet");
        larger.commit("pve/" + FILE, "fr\n");
        Clone shallow = larger.cloneTo(root.resolve("shallow"), "--depth=1");

        assertEquals(Set.of(FILE), new Clone(larger.directory.resolve("pve"), node).apply(FILE));
        assertEquals(NONE, new Clone(shallow.directory.resolve("pve"), node).apply(FILE));
        assertEquals(NONE, new Clone(larger.directory.resolve("pulled"), node).pull());
    }

    @Test
    void shouldKeepANameInLatin1ApartFromTheSameInUtf8() throws IOException {
        String latin1 = "caf\u00e9.cfg";
        String utf8 = Names.ofText(latin1);
        save(latin1, "a\nb\nc\nd\n");
        save(utf8, "other\n");
        assertEquals(NONE, clone.pull());
        Files.writeString(clone.directory.resolve(DiskNames.toPath(latin1)), "A\nb\nc\nd\n");
        assertEquals(Set.of(latin1), clone.apply());
        save(latin1, "A\nb\nc\nD\n");
        Files.writeString(clone.directory.resolve(DiskNames.toPath(latin1)), "a\nb\nc\nd\n");

        assertEquals(NONE, clone.pull());

        assertEquals(Set.of(latin1), clone.apply());
        assertEquals("a\nb\nc\nD\n", inTree(latin1));
        assertEquals("other\n", inTree(utf8));
        assertEquals("other\n", clone.read("caf\u00e9.cfg"));
    }

    @Test
    void shouldApplyARevert() throws IOException {
        applyCommit("xx\n");
        clone.git("revert", "--no-edit", "HEAD");

        assertEquals(NONE, clone.pull());
        clone.apply();

        assertEquals("de\n", inTree(FILE));
        assertEquals("", clone.git("for-each-ref", "refs/jpmxcfs"));
    }

    @Test
    void shouldApplyARevertFromAFreshCloneThatNeverPulls() throws IOException {
        clone.commit(FILE, "xx\n");
        clone.cloneTo(root.resolve("job-1")).apply();
        clone.git("revert", "--no-edit", "HEAD");

        clone.cloneTo(root.resolve("job-2")).apply();

        assertEquals("de\n", inTree(FILE));
    }

    @Test
    void shouldNotBringBackWhatWasUndoneOrDeletedOnTheNode() throws IOException {
        clone.commit("new.cfg", "new\n");
        applyCommit("xx\n");
        save(FILE, "de\n");
        node.delete("new.cfg");
        assertEquals(NONE, clone.apply());

        assertEquals(NONE, clone.pull());

        assertEquals(NONE, clone.apply());
        assertEquals("de\n", clone.read(FILE));
        assertNull(inTree("new.cfg"));
    }

    @Test
    void shouldNameTheAppliedCommitInTheHistory() throws IOException {
        applyCommit("xx\n");
        String applied = clone.git("rev-parse", "HEAD");

        clone.pull();

        assertEquals(
                "Merge commit " + applied + " into the tree",
                clone.git("log", "-1", "--format=%s", "jpmxcfs/tree"));
    }

    @Test
    void shouldKeepColleaguesChangesFromAnOlderBranchACloneAndAWorktree() throws IOException {
        clone.git("branch", "topic");
        Clone other = clone.cloneTo(root.resolve("other"));
        save(FILE, "it\n");
        clone.pull();
        clone.commit(LINES, "mine\n");
        clone.apply();

        clone.git("worktree", "add", "--quiet", root.resolve("topic").toString(), "topic");

        assertEquals(NONE, new Clone(root.resolve("topic"), node).apply());
        assertEquals(NONE, other.apply());
    }

    @Test
    void shouldMakeTheSameCommitsInEveryClone() throws IOException {
        Clone other = clone.cloneTo(root.resolve("other"));
        applyCommit("xx\n");
        clone.pull();
        save(FILE, "it\n");

        clone.pull();
        other.pull();

        assertEquals(clone.git("rev-parse", "jpmxcfs/tree"), other.git("rev-parse", "HEAD"));
    }

    @Test
    void shouldRecognizeAnAppliedCommitThatWasSquashed() throws IOException {
        clone.git("switch", "--quiet", "--create", "topic");
        applyCommit("xx\n");
        clone.git("switch", "--quiet", "main");
        clone.git("merge", "--quiet", "--squash", "topic");
        clone.git("commit", "--quiet", "--message=Squashed");

        applyCommit("yy\n");

        assertEquals("yy\n", inTree(FILE));
    }

    @Test
    void shouldRecognizeTheTreesCommitsAfterARebase() throws IOException {
        Clone other = clone.cloneTo(root.resolve("other"));
        clone.commit(LINES, "mine\n");
        save(FILE, "fr\n");
        other.pull();
        other.git("pull", "--quiet", "--rebase");
        save(FILE, "it\n");

        assertEquals(Map.of(FILE, "tree", LINES, "directory"), other.sides());
        assertEquals(NONE, other.pull());
        assertEquals("it\n", other.read(FILE));
    }

    @Test
    void shouldCorrectAMergeOfGitThatRevivesAnUndoneChange() throws IOException {
        Clone other = clone.cloneTo(root.resolve("other"));
        applyCommit("xx\n");
        save(FILE, "de\n");
        other.pull();
        other.git("pull", "--quiet", "--no-rebase", "--no-edit");
        assertEquals("xx\n", other.read(FILE));

        assertRefused("revived a change of datacenter.cfg", other::apply);
        assertEquals(NONE, other.pull());

        assertEquals("de\n", other.read(FILE));
        assertEquals(NONE, other.apply());
    }

    @Test
    void shouldFollowEditsThatWereAppliedWithoutACommit() throws IOException {
        for (String text : List.of("xx\n", "yy\n", "de\n", "zz\n")) {
            clone.write(FILE, text);
            assertEquals(Set.of(FILE), clone.apply());
        }
        clone.write("new.cfg", "new\n");
        clone.apply();
        clone.write(FILE, "last\n");
        clone.write(LINES, "unapplied\n");

        assertEquals(NONE, clone.pull());

        assertEquals("last\n", clone.read(FILE));
        assertEquals(Map.of(FILE, "directory", LINES, "directory"), clone.sides());
        assertEquals("", clone.git("stash", "list"));
    }

    @Test
    void shouldDropAnUncommittedEditThatWasAppliedAndUndone() throws IOException {
        clone.write(FILE, "xx\n");
        clone.apply();
        save(FILE, "de\n");
        assertEquals(Map.of(FILE, "tree"), clone.sides());

        assertEquals(NONE, clone.pull());

        assertEquals("de\n", clone.read(FILE));
    }

    @Test
    void shouldNotTakeBackAnAppliedEditThatWasCommittedOnAnotherBranch() throws IOException {
        clone.write(FILE, "xx\n");
        clone.apply();
        clone.git("switch", "--quiet", "--create", "topic");
        clone.commit(FILE, "xx\n");

        clone.git("switch", "--quiet", "main");

        assertEquals(NONE, clone.apply());
    }

    @Test
    void shouldWriteNoConflictInAnyMode() throws IOException {
        clone.write(FILE, "mine\n");
        save(FILE, "theirs\n");

        assertEquals(Set.of(FILE), clone.pull());

        assertRefused("unresolved conflicts in datacenter.cfg", clone::apply);
        assertRefused("unresolved conflicts in datacenter.cfg", clone::overwrite);
        assertRefused("unresolved conflicts in datacenter.cfg", clone::pull);
        clone.git("commit", "--quiet", "--all", "--message=With markers");
        assertRefused("conflict markers", clone::apply);
        assertRefused("conflict markers", clone::overwrite);
        assertEquals("theirs\n", inTree(FILE));
    }

    @Test
    void shouldPullIntoARepositoryWithCommitsOfItsOwn() throws IOException {
        Clone team = new Clone(Files.createDirectory(root.resolve("team")), node);
        team.git("init", "--quiet");
        team.commit("README.md", "Our cluster\n");
        team.commit(FILE, "de\n");

        assertEquals(NONE, team.pull(List.of("README.md"), List.of()));

        assertEquals("README.md\ndatacenter.cfg\nstorage.cfg", team.git("ls-files"));
        assertEquals(Map.of(), team.sides());
    }

    @Test
    void shouldSayHowToDeepenAShallowClone() throws IOException {
        applyCommit("xx\n");
        Clone shallow = clone.cloneTo(root.resolve("shallow"), "--depth=1");

        assertRefused("fetch --unshallow", shallow::pull);
        assertRefused("fetch --unshallow", shallow::apply);

        shallow.git("fetch", "--quiet", "--unshallow");
        assertEquals(NONE, shallow.pull());
    }

    @Test
    void shouldKeepSecretsOutOfGitAndInTheTree() throws IOException {
        save(REALMS, "openid: a\n\tclient-key KeyA\n\nopenid: b\n\tclient-key KeyB\n");
        clone.pull();
        assertEquals(Map.of(), clone.sides());
        save(REALMS, "openid: a\n\tclient-key KeyA\n\nopenid: b\n\tclient-key KeyC\n");

        clone.commit(REALMS, "openid: b\n\tdefault 1\n\tclient-key **********\n");
        clone.apply();

        assertEquals("openid: b\n\tdefault 1\n\tclient-key KeyC\n", inTree(REALMS));
        clone.pull();
        assertFalse(clone.git("log", "--all", "--patch").contains("Key"));
        clone.commit(REALMS, "openid: renamed\n\tclient-key **********\n");
        assertRefused("no secret for the ********** in domains.cfg, line 2", clone::apply);
    }

    @Test
    void shouldShowOnlyHarmlessValuesInTheSubjectsOfCommits() throws IOException {
        save(GUEST, "args: -a\ncores: 1\n");
        save(GUEST, "args: -b\ncores: 2\n");

        clone.pull();

        assertEquals("vm 100: args changed, cores 1 -> 2", clone.git("log", "-1", "--format=%s"));
    }

    @Test
    void shouldWriteATypedSecretOnceAndMaskItAtTheNextPull() throws IOException {
        clone.write(REALMS, "openid: a\n\tclient-key KeyA\n");
        assertEquals(Set.of(REALMS), clone.apply());
        save(REALMS, "openid: a\n\tclient-key KeyB\n");

        assertEquals(NONE, clone.apply());
        assertEquals(NONE, clone.pull());

        assertEquals("openid: a\n\tclient-key **********\n", clone.read(REALMS));
        assertEquals("", clone.git("status", "--porcelain"));
    }

    @Test
    void shouldRememberWhatIsExcludedInEveryClone() throws IOException {
        clone.pull(List.of("stor*"), List.of());
        Clone other = clone.cloneTo(root.resolve("other"));
        save(LINES, "changed\n");

        other.pull();

        assertEquals(FILE, other.git("ls-files"));
        assertEquals(NONE, other.apply());
        other.pull(List.of(), List.of("stor*"));
        assertEquals("changed\n", other.read(LINES));
    }

    @Test
    void shouldMakeARepositoryThatOnlyItsOwnerCanRead() throws IOException {
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(clone.directory)));
    }

    @Test
    void shouldNameEditedFilesThatAreLeftOut() throws IOException {
        save(GUEST, "cores: 1\n");
        save("nodes/a/qemu-server/101.conf", "cores: 1\n");
        save("replication.cfg", "local: 100-0\n");
        clone.pull();
        save("nodes/a/qemu-server/101.conf", "cores: 2\n");
        clone.commit(GUEST, "cores: 8\n");
        clone.write("replication.cfg", "local: 100-1\n");

        assertEquals(NONE, clone.apply());

        assertEquals(
                List.of(GUEST, "replication.cfg"),
                clone.notes.stream().map(note -> note.split(" is edited", 2)[0]).toList());
        assertRefused("never applied", () -> clone.apply("replication.cfg"));
        assertEquals(Set.of(GUEST), clone.apply(GUEST));
    }

    @Test
    void shouldCompareTheRestIfANamedPathDoesNotExist() throws IOException {
        clone.commit(FILE, "xx\n");

        assertEquals(Set.of(FILE), clone.apply(FILE, "sdn"));
        assertEquals(List.of("--only=sdn: neither the directory nor the tree has it"), clone.notes);
    }

    @Test
    void shouldMaskSecretsThatAnEarlierPullHasCommitted() throws IOException {
        save(REALMS, "openid: a\n\tclient-key KeyA\n");
        clone.pullUnmasked(REALMS);

        assertEquals(NONE, clone.pull());

        assertEquals("openid: a\n\tclient-key **********\n", clone.read(REALMS));
        assertEquals(NONE, clone.apply());
    }

    @Test
    void shouldGoOnInARepositoryOfAnotherJournal() throws IOException {
        node.close();
        node = StoredNode.open(root.resolve("other"));
        save(LINES, "a\nb\nc\nD\n");
        clone = new Clone(clone.directory, node);

        assertEquals(NONE, clone.pull());

        assertEquals(LINES, clone.git("ls-files"));
        assertEquals(Map.of(), clone.sides());
    }

    @Test
    void shouldKeepTheNewestRecordOfEachFileAndFewOthers() throws IOException {
        applyCommit("xx\n");
        String record =
                "priv/jpmxcfs/applied/" + node.files().list("priv/jpmxcfs/applied").getFirst();
        for (int number = 1; number <= 120; number++) {
            String older = inTree(record).replaceFirst("\\d+", Integer.toString(number));
            save(
                    "priv/jpmxcfs/applied/" + number,
                    number == 1 ? older.replace(FILE, LINES) : older);
        }

        applyCommit("yy\n");

        List<String> kept = node.files().list("priv/jpmxcfs/applied");
        assertEquals(101, kept.size());
        assertTrue(kept.contains("1"), kept::toString);
    }

    @Test
    void shouldLeaveOutNamesThatGitReservesForItself() throws IOException {
        for (String name : List.of("git~1", "firewall/.git.", ".GIT ")) {
            save(name, name);
        }

        assertEquals(NONE, clone.pull());

        assertEquals("datacenter.cfg\nstorage.cfg", clone.git("ls-files"));
        assertEquals(Map.of(), clone.sides());
    }

    @Test
    void shouldLeaveADirectoryAloneThatIsNoRepository() throws IOException {
        Clone plain = new Clone(root.resolve("plain"), node);
        plain.write(FILE, "xx\n");

        assertRefused("is no git repository", plain::pull);
        assertEquals(Map.of(FILE, "unknown", LINES, "unknown"), plain.sides());
    }

    private void applyCommit(String text) throws IOException {
        clone.commit(FILE, text);
        assertTrue(clone.apply().contains(FILE));
    }

    private void save(String path, String text) throws IOException {
        Clone.save(node, path, text);
    }

    private String inTree(String path) throws IOException {
        return Clone.textOn(node, path);
    }

    private static void assertRefused(String reason, Executable action) {
        String message = assertThrows(UserException.class, action).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
