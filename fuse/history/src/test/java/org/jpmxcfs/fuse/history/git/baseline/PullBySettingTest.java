package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How a pull merges the files of Proxmox, with the real git. */
@Tag("slow")
class PullBySettingTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String MIGRATED = "nodes/b/qemu-server/100.conf";
    private static final String FIREWALL = "firewall/100.fw";
    private static final String STORAGES = "storage.cfg";
    private static final String MASK = "**********";
    private static final Set<String> NONE = Set.of();
    private static final String VM =
            """
            agent: 1
            boot: order=scsi0
            cores: 2
            cpu: host
            memory: 2048
            numa: 0
            ostype: l26
            scsihw: lsi
            smbios1: uuid=00000000-0000-0000-0000-000000000100
            sockets: 1
            """;
    private static final String EDITED = VM.replace("cores: 2", "cores: 16");
    private static final String SIMILAR = VM.replace("0100", "0101");

    enum Edit {
        COMMITTED,
        UNCOMMITTED
    }

    @TempDir Path root;
    private StoredNode node;
    private Clone clone;

    @BeforeEach
    void pullFirst() throws IOException {
        node = StoredNode.open(root.resolve("data"));
        save(GUEST, VM);
        save(STORAGES, "dir: a\n\tcontent iso,backup\n\ndir: b\n\tcontent iso\n");
        clone = new Clone(root.resolve("pve"), node);
        assertEquals(NONE, clone.pull());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotMoveAnEditIntoASnapshot(Edit edit) throws IOException {
        edit(edit, GUEST, VM.replace("lsi", "pvscsi"));
        String grown = VM.replace("2048", "4096").replace("l26\n", "l26\nparent: s1\n");
        save(GUEST, grown + "\n[s1]\n" + VM);

        assertEquals(NONE, clone.pull());
        clone.apply(GUEST);

        assertEquals(grown.replace("lsi", "pvscsi") + "\n[s1]\n" + VM, Clone.textOn(node, GUEST));
    }

    @ParameterizedTest
    @EnumSource
    void shouldMergeAListThatProxmoxHasShuffled(Edit edit) throws IOException {
        edit(
                edit,
                STORAGES,
                "# ours\ndir: a\n\tcontent iso,backup,snippets\n\ndir: b\n\tcontent iso\n");
        save(STORAGES, "dir: a\n\tcontent backup,iso\n\ndir: b\n\tcontent iso\n\tdisable 1\n");

        assertEquals(NONE, clone.pull());

        assertEquals(
                "# ours\ndir: a\n\tcontent iso,backup,snippets\n\ndir: b\n\tcontent iso\n\tdisable 1\n",
                clone.read(STORAGES));
        assertEquals(Set.of(STORAGES), clone.apply());
    }

    @ParameterizedTest
    @EnumSource
    void shouldFollowAMigration(Edit edit) throws IOException {
        edit(edit, GUEST, EDITED);
        migrate();
        save(MIGRATED, VM.replace("host", "kvm64"));

        assertEquals(NONE, clone.pull());

        assertEquals(EDITED.replace("host", "kvm64"), clone.read(MIGRATED));
        assertFalse(Files.exists(clone.directory.resolve(GUEST)));
        assertEquals(edit == Edit.COMMITTED, clone.git("status", "--porcelain").isEmpty());
        assertEquals("", clone.git("for-each-ref", "refs/jpmxcfs", "refs/stash"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldMarkOnlyTheSettingThatBothHaveChanged(Edit edit) throws IOException {
        edit(edit, GUEST, EDITED.replace("lsi", "pvscsi"));
        migrate();
        save(MIGRATED, VM.replace("cores: 2", "cores: 4").replace("host", "kvm64"));

        assertEquals(Set.of(MIGRATED), clone.pull());

        String marked = "<<<<<<< checkout\ncores: 16\n=======\ncores: 4\n>>>>>>> tree";
        assertEquals(
                VM.replace("cores: 2", marked).replace("lsi", "pvscsi").replace("host", "kvm64"),
                clone.read(MIGRATED));
        assertEquals(VM.strip(), clone.git("show", ":1:" + MIGRATED));
        assertConflict(MIGRATED, "both sides have changed cores of vm 100");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotMoveAnEditToASimilarGuest(Edit edit) throws IOException {
        edit(edit, GUEST, EDITED);
        node.delete(GUEST);
        save("nodes/a/qemu-server/101.conf", SIMILAR);

        assertEquals(Set.of(GUEST), clone.pull());

        assertEquals(SIMILAR, clone.read("nodes/a/qemu-server/101.conf"));
        assertEquals(EDITED, clone.read(GUEST));
        assertConflict(GUEST, "guest 100 was destroyed meanwhile");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotMoveAnEditToTheNextGuestWithTheId(Edit edit) throws IOException {
        edit(edit, GUEST, EDITED);
        edit(edit, FIREWALL, "[OPTIONS]\nenable: 1\n");
        node.delete(GUEST);
        save(GUEST, SIMILAR);

        assertEquals(Set.of(GUEST, FIREWALL), clone.pull());

        assertConflict(GUEST, "guest 100 was destroyed meanwhile");
    }

    @Test
    void shouldNotMoveAnEditToASimilarFileWithoutSettings() throws IOException {
        save("one.txt", VM);
        clone.pull();
        clone.commit("one.txt", EDITED);
        node.delete("one.txt");
        save("other.txt", SIMILAR);

        assertEquals(Set.of("one.txt"), clone.pull());
    }

    @Test
    void shouldKeepTheNextGuestWithAnIdThatTheCheckoutHasDeleted() throws IOException {
        clone.git("rm", "--quiet", GUEST);
        clone.git("commit", "--quiet", "--message=Remove");
        node.delete(GUEST);
        save(GUEST, SIMILAR);

        assertEquals(NONE, clone.pull());

        assertEquals(SIMILAR, clone.read(GUEST));
    }

    @Test
    void shouldMergeAGuestThatWasCreatedByAnApply() throws IOException {
        String created = "nodes/a/qemu-server/101.conf";
        clone.commit(created, SIMILAR);
        clone.apply(created);
        clone.commit(created, SIMILAR.replace("cores: 2", "cores: 16"));
        save(created, SIMILAR.replace("host", "kvm64"));

        assertEquals(NONE, clone.pull());

        assertEquals(SIMILAR.replace("2\ncpu: host", "16\ncpu: kvm64"), clone.read(created));
    }

    @Test
    void shouldNotGuessWhetherAGuestOfAnotherHistoryIsTheSame() throws IOException {
        clone.commit(GUEST, EDITED);
        node.close();
        node = StoredNode.open(root.resolve("other"));
        save(GUEST, SIMILAR);
        clone = new Clone(clone.directory, node);

        assertEquals(Set.of(GUEST), clone.pull());
    }

    @Test
    void shouldRefuseAGuestThatIsLocked() throws IOException {
        save(GUEST, VM + "lock: backup\n");
        clone.pull();
        clone.commit(GUEST, EDITED + "lock: backup\n");
        Drift drift =
                new DirectoryMerge(
                                clone.directory,
                                List.of(GUEST),
                                node.files(),
                                Clone.statesOf(node),
                                false,
                                _ -> {})
                        .toWrite();

        String message =
                assertThrows(IOException.class, () -> drift.plan(node.files(), false)).getMessage();

        assertTrue(message.contains("vm 100 is locked (backup)"), message);
    }

    @Test
    void shouldApplyACommitThatWasAmendedAfterItsApply() throws IOException {
        clone.commit(GUEST, EDITED);
        clone.apply(GUEST);
        amend(EDITED.replace("16", "7"));
        amend(EDITED.replace("16", "8"));

        assertEquals(Set.of(GUEST), clone.apply(GUEST));
        amend(EDITED.replace("16", "9"));
        assertEquals(NONE, clone.pull());

        assertEquals(EDITED.replace("16", "9"), clone.read(GUEST));
    }

    @Test
    void shouldStoreNoTypedSecretAsAnObject() throws IOException {
        save("ceph.conf", "secret = old\n");
        clone.pull();
        clone.write(GUEST, VM + "cipassword: hunter2\n");
        clone.apply(GUEST);
        clone.write("ceph.conf", "secret = hunter3\n");
        clone.write(
                STORAGES,
                "dir: a\n\tcontent iso,backup\n\tapikey hunter4\n\ndir: b\n\tcontent iso\n");
        save(STORAGES, "dir: b\n\tcontent iso\n");

        assertEquals(Set.of(STORAGES), clone.pull());

        assertFalse(clone.git("cat-file", "--batch", "--batch-all-objects").contains("hunter"));
        assertEquals(VM + "cipassword: " + MASK + "\n", clone.read(GUEST));
        assertEquals("secret = hunter3\n", clone.read("ceph.conf"));
        assertTrue(clone.read(STORAGES).contains("hunter4"));
    }

    @Test
    void shouldKeepStashesAndStagedFilesOfTheUser() throws IOException {
        clone.write(GUEST, EDITED);
        clone.git("stash", "push", "--quiet", "--message=mine");
        clone.write(FIREWALL, "[OPTIONS]\nenable: 1\n");
        clone.git("add", FIREWALL);
        save("notes.txt", "a\n");

        assertEquals(NONE, clone.pull());

        assertEquals("A  " + FIREWALL, clone.git("status", "--porcelain"));
        assertEquals("On main: mine", clone.git("stash", "list", "--format=%s"));
    }

    @Test
    void shouldMaskWhatAnEarlierVersionHasCommittedWithoutAConflict() throws IOException {
        String storage = "cifs: a\n\toptions password=hunter2,vers=2\n";
        String ceph = "a = 1\nsecret = hunter3\n";
        save(STORAGES, storage);
        save("ceph.conf", ceph);
        clone.pullUnmasked("ceph.conf", STORAGES);
        clone.commit(STORAGES, storage.replace("vers=2", "vers=3"));
        clone.commit("ceph.conf", ceph.replace("1", "2"));

        assertEquals(NONE, clone.pull());

        assertFalse((clone.read(STORAGES) + clone.read("ceph.conf")).contains("hunter"));
        assertEquals(Set.of(STORAGES, "ceph.conf"), clone.apply());
        assertEquals(storage.replace("vers=2", "vers=3"), Clone.textOn(node, STORAGES));
        assertEquals(ceph.replace("1", "2"), Clone.textOn(node, "ceph.conf"));
    }

    @Test
    void shouldFindExcludedFilesWhateverPatternsGitIsSetTo() throws IOException {
        clone.pull(List.of("stor*"), List.of());
        clone.git("config", "grep.patternType", "fixed");

        assertEquals(NONE, clone.apply());
    }

    @Test
    void shouldApplyAnEditOfAGuestThatHasOnlyGotItsUid() throws IOException {
        clone.commit(GUEST, EDITED);
        save(GUEST, identified(VM));

        assertEquals(Set.of(GUEST), clone.apply(GUEST));

        assertEquals(identified(EDITED), Clone.textOn(node, GUEST));
        assertEquals(NONE, clone.apply(GUEST));
        assertEquals(NONE, clone.pull());
        assertEquals(identified(EDITED), clone.read(GUEST));
    }

    @Test
    void shouldKnowAGuestOfAnotherHistoryByItsUid() throws IOException {
        save(GUEST, identified(VM));
        clone.pull();
        clone.commit(GUEST, EDITED);
        node.close();
        node = StoredNode.open(root.resolve("other"));
        save(GUEST, identified(SIMILAR));
        clone = new Clone(clone.directory, node);

        assertEquals(NONE, clone.pull());

        assertEquals(identified(SIMILAR.replace("cores: 2", "cores: 16")), clone.read(GUEST));
    }

    @Test
    void shouldNotApplyAnEditToAGuestWithAnotherUid() throws IOException {
        save(GUEST, identified(VM));
        clone.pull();
        clone.commit(GUEST, identified(EDITED));
        save(GUEST, identified(VM).replace("aaaaa", "zzzzz"));

        assertThrows(IOException.class, () -> clone.apply(GUEST));
        assertEquals(Set.of(GUEST), clone.pull());
    }

    private static String identified(String config) {
        return config.replace("numa", "meta: rtime=1,uid=aaaaabbbbbcccccddddd\nnuma");
    }

    private void edit(Edit edit, String path, String text) throws IOException {
        if (edit == Edit.COMMITTED) {
            clone.commit(path, text);
        } else {
            clone.write(path, text);
        }
    }

    private void amend(String text) throws IOException {
        clone.write(GUEST, text);
        clone.git("commit", "--quiet", "--all", "--amend", "--no-edit");
    }

    private void migrate() throws IOException {
        node.files().makeDirectoriesAbove(MIGRATED);
        assertTrue(node.files().move(GUEST, MIGRATED));
    }

    private void save(String path, String text) throws IOException {
        Clone.save(node, path, text);
    }

    private void assertConflict(String path, String reason) {
        assertTrue(
                clone.notes.contains("CONFLICT in " + path + ": " + reason), clone.notes::toString);
        String message = assertThrows(UserException.class, () -> clone.apply(path)).getMessage();
        assertTrue(message.contains("unresolved conflicts"), message);
    }
}
