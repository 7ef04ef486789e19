package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.cluster.stopped.PredictedStart;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.data.StoredLimits;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.transport.pki.CmsWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Archives of nodes on machines that are directories here. */
@Tag("slow")
class NodeCommandTest {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";
    private static final String CONF =
            """
            nodelist {
              node {
                name: node1
                nodeid: 1
                ring0_addr: 192.0.2.1
              }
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

    @TempDir Path dir;
    private Path old;
    private Path fresh;
    private Path archive;
    private Path passphrase;
    private String[] key = {}; // of the archive

    @BeforeEach
    void makeMachines() throws IOException {
        old = dir.resolve("old");
        fresh = dir.resolve("new");
        archive = dir.resolve("node1.cms");
        passphrase = Files.writeString(dir.resolve("passphrase"), "correct horse\n");
        write(old, "etc/hostname", "node1\n");
        write(old, "etc/hosts", "127.0.0.1 node1\n");
        write(old, "etc/ssh/ssh_host_rsa_key", "secret");
        write(old, "etc/fstab", "/dev/sda1 /\n");
        write(fresh, "etc/hostname", "new\n");
        write(fresh, "etc/fstab", "/dev/sdb1 /\n");
        Files.setPosixFilePermissions(
                old.resolve("etc/ssh/ssh_host_rsa_key"),
                PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void shouldBringASingleNodeBack() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        backUpEncrypted();
        change(fresh, "nodes/new/qemu-server/7.conf", "memory: 7");

        // when
        CommandRun dry = restore("--dry-run");
        String before = listing(fresh);
        CommandRun done = restore("--yes");
        CommandRun again = restore("--yes");

        // then
        assertEquals(0, dry.status(), dry::toString);
        assertTrue(dry.out().contains("/etc/hostname: differs"), dry::toString);
        assertTrue(dry.out().contains("and 1 guest\n"), dry::toString);
        assertTrue(before.contains("etc/hostname") && !before.contains("ssh_host"), before);
        assertEquals(0, done.status(), done::toString);
        assertEquals(0, again.status(), again::toString);
        assertEquals("memory: 1024", read(fresh, GUEST));
        assertEquals("", read(fresh, "nodes/new/qemu-server/7.conf"));
        assertEquals("node1\n", Files.readString(fresh.resolve("etc/hostname")));
        assertEquals("/dev/sdb1 /\n", Files.readString(fresh.resolve("etc/fstab")));
        Path key = fresh.resolve("etc/ssh/ssh_host_rsa_key");
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        String after = listing(fresh);
        assertTrue(after.matches("(?s).*var/lib/jpmxcfs/replaced[^\n]*/etc/hostname\n.*"), after);
        assertTrue(after.contains("config.db.20"), after); // the old one is kept
        assertFalse(after.contains("-archive-"), after);
    }

    @Test
    void shouldBringBackChangesThatOnlyTheHistoryArchiveHas() throws Exception {
        change(old, GUEST, "memory: 1024");
        change(old, GUEST, "memory: 2048");
        try (StoredNode node = StoredNode.open(data(old).path())) {
            long last = node.lastIndex();
            node.archiveAll();
            node.write("notes.txt", "later");
            node.dropJournalUpTo(last);
            assertEquals(last + 1, node.journal.firstIndex());
        }
        StoredLimits.store(Converters.history("1000d,9GiB"), data(old));
        requireSuccess(backUpWith(archive.toString(), "--unencrypted", "--with-history"));

        requireSuccess(restore("--yes"));

        assertEquals("1000d,9GiB", StoredLimits.of(data(fresh)).text());
        CommandRun history = CommandRun.on(data(fresh), "history", GUEST, "-p");
        assertTrue(history.out().contains("-memory: 1024"), history::toString);
        requireSuccess(CommandRun.on(data(fresh), "journal", "verify"));
    }

    @Test
    void shouldBringBackTheHistoryAndTheSettingsOfTheMachineWhereTheyAreWanted() throws Exception {
        // given
        write(old, "etc/vzdump.conf", "tmpdir: /x\n");
        change(old, GUEST, "memory: 1024");
        change(old, GUEST, "memory: 2048");
        requireSuccess(
                backUpWith(
                        archive.toString(), "--unencrypted", "--with-history", "--with-machine"));
        change(fresh, "storage.cfg", "dir: x");
        write(fresh, "etc/corosync/corosync.conf", CONF); // of a cluster that the machine was in

        // when
        CommandRun done = restore("--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        assertTrue(nextStart().endsWith("serves the tree as a standalone node"), nextStart());
        assertFalse(Files.exists(fresh.resolve("etc/vzdump.conf")));
        assertEquals("memory: 2048", read(fresh, GUEST));
        assertEquals("", read(fresh, "storage.cfg"));
        CommandRun history = run("history", GUEST, "--json", "--data-dir=" + data(fresh));
        assertTrue(history.out().lines().count() > 1, history::toString);
        CommandRun diff = run("diff", GUEST, "--from=1", "--data-dir=" + data(fresh));
        assertTrue(diff.out().contains("+memory: 2048"), diff::toString);

        // and when
        CommandRun settings = restore("--yes", "--only=machine");

        // then
        assertEquals(0, settings.status(), settings::toString);
        assertEquals("tmpdir: /x\n", Files.readString(fresh.resolve("etc/vzdump.conf")));
    }

    @ParameterizedTest
    @CsvSource({
        "network, usr/local/lib/systemd/network/50-pmx-nic0.link",
        "mounts, etc/systemd/system/mnt-pve-big\\x2ddisk.mount",
        "machine, etc/modules etc/modules-load.d/vfio.conf etc/default/grub etc/sysctl.d/9.conf etc/multipath.conf etc/multipath/wwids etc/iscsi/iscsid.conf etc/nvme/hostnqn"
    })
    void shouldBringBackWhatTheMachineNeedsToBootAsBefore(String part, String paths)
            throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        for (String path : paths.split(" ")) {
            write(old, path, path);
        }
        requireSuccess(backUpWith(archive.toString(), "--unencrypted", "--with-machine"));

        // when
        requireSuccess(restore("--yes", "--only=" + part));

        // then
        for (String path : paths.split(" ")) {
            assertEquals(path, Files.readString(fresh.resolve(path)));
        }
    }

    /** Whoever can write to the place of the archives can make one. */
    @Test
    void shouldShowEachFileThatItWritesWhateverItsName() throws Exception {
        // given a name that moves the cursor up and erases the line there
        change(old, GUEST, "memory: 1024");
        write(old, "etc/ssh/ssh_host_\033[1A\033[2K\r_key", "x");
        backUp();

        // when
        CommandRun dry = restore("--dry-run");

        // then
        assertEquals(0, dry.status(), dry::toString);
        assertTrue(dry.out().contains("ssh_host_\\x1b[1A\\x1b[2K\\x0d_key"), dry::toString);
        assertFalse(dry.out().contains("\033"), dry::toString);
    }

    @Test
    void shouldNotWriteToTheDiskBelowAShareThatIsNotMounted() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        Path share = Files.createDirectory(dir.resolve("nas"));
        write(old, "etc/fstab", "# a comment\nnas:/backup " + share + " nfs defaults 0 0\n");

        // when
        CommandRun refused = backUpWith("--to=" + share.resolve("pve"));

        // then
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("run 'mount " + share + "'"), refused::toString);
        assertFalse(Files.exists(share.resolve("pve")));
    }

    @Test
    void shouldNotWriteToTheDiskBelowAStorageThatIsNotMounted() throws Exception {
        // given a link to a storage that Proxmox mounts without fstab
        Path share = Files.createDirectory(dir.resolve("nas"));
        Path link = Files.createSymbolicLink(dir.resolve("backup"), share);
        change(old, "storage.cfg", "nfs: nas\n\tpath " + share + "\n\tserver x\n");

        // when
        CommandRun refused = backUpWith("--to=" + link.resolve("pve"), "--unencrypted");
        boolean isWritten = Files.exists(share.resolve("pve"));
        change(old, "storage.cfg", "nfs: nas\n\tpath " + share + "\n\tnodes node2\n");
        CommandRun ofOtherNode = backUpWith("--to=" + link.resolve("pve"), "--unencrypted");

        // then
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("run 'pvesm status --storage nas'"), refused::toString);
        assertFalse(isWritten);
        assertEquals(0, ofOtherNode.status(), ofOtherNode::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "path DISK\n\tis_mountpoint 1",
                "path DISK/pve\n\tis_mountpoint DISK",
                "path DISK\n\tis_mountpoint /not/mounted"
            })
    void shouldNotWriteToTheDiskBelowAnotherOneThatIsNotMounted(String storage) throws Exception {
        // given
        Path disk = Files.createDirectory(dir.resolve("usb"));
        change(old, "storage.cfg", "dir: usb\n\t" + storage.replace("DISK", disk + "") + "\n");

        // when
        CommandRun refused = backUpWith("--to=" + disk.resolve("pve"), "--unencrypted");

        // then
        String point = storage.endsWith("/not/mounted") ? "/not/mounted" : disk.toString();
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(
                refused.err().contains("run 'systemctl start " + point + "'"), refused::toString);
        assertFalse(Files.exists(disk.resolve("pve")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"is_mountpoint no", "is_mountpoint /", "shared 1"})
    void shouldWriteToADirectoryThatNeedsNoMountOrHasIt(String property) throws Exception {
        // given
        Path disk = Files.createDirectory(dir.resolve("usb"));
        change(old, "storage.cfg", "dir: usb\n\tpath " + disk + "\n\t" + property + "\n");

        // when
        CommandRun done = backUpWith("--to=" + disk, "--unencrypted");

        // then
        assertEquals(0, done.status(), done::toString);
        assertEquals(1, files(disk).size());
    }

    @Test
    void shouldLetAMemberWaitForTheOthers() throws Exception {
        // given
        write(old, "etc/corosync/corosync.conf", CONF);
        write(old, "etc/corosync/authkey", "key");
        change(old, "corosync.conf", CONF);
        change(old, GUEST, "memory: 1024");
        backUp();

        // when
        CommandRun done = restore("--yes");

        // then: as after 'pvecm add'
        assertEquals(0, done.status(), done::toString);
        assertEquals(
                "begins with an empty tree; is read-only until it has the tree of cluster home",
                nextStart());
        assertTrue(done.out().contains("the tree comes from node2"), done::toString);
        assertTrue(done.out().contains("node1 returns without its history"), done::toString);
        assertTrue(done.out().contains("192.0.2.1, which this machine does not"), done::toString);
        assertFalse(Files.exists(data(fresh).database()));
        assertEquals("key", Files.readString(fresh.resolve("etc/corosync/authkey")));
    }

    @Test
    void shouldSayWhereTheHistoryOfARestoredMemberIs() throws Exception {
        // given
        write(old, "etc/corosync/corosync.conf", CONF);
        change(old, "corosync.conf", CONF);
        change(old, GUEST, "memory: 1024");
        requireSuccess(backUpWith(archive.toString(), "--unencrypted", "--with-history"));
        Path unpacked = fresh.resolve("unpacked");

        // when
        CommandRun plan = restore("--dry-run");
        requireSuccess(run("node", "restore", archive.toString(), "--into=" + unpacked));

        // then
        assertTrue(plan.out().contains("'jpmxcfs history --data-dir=DIR'"), plan::toString);
        CommandRun history = CommandRun.of("history", "--data-dir=" + unpacked);
        assertTrue(history.out().contains(" 100 "), history::toString);
    }

    @Test
    void shouldAdviseAStartUnderTheNameOfTheNodeIfTheHostHasAnother() throws Exception {
        // given
        write(old, "etc/hostname", "vm\n");
        change(old, GUEST, "memory: 1024");
        backUp();

        // when
        CommandRun done = restore("--yes");

        // then
        assertTrue(done.out().contains("the host name vm is not the node's"), done::toString);
        assertTrue(done.out().endsWith(" --node=node1'\n"), done::toString);
    }

    @Test
    void shouldNotBringBackTheTreeFromBeforeAnEarlierJoin() throws Exception {
        // given a machine whose guests have not come into the cluster that it joined
        write(old, "etc/corosync/corosync.conf", CONF);
        write(old, "etc/corosync/authkey", "key");
        change(old, "corosync.conf", CONF);
        backUp();
        change(fresh, GUEST, "memory: 512");
        DataDirectory data = data(fresh);
        Path aside = FormerTree.newDirectory(data, Instant.EPOCH);
        NodeRecord.change(
                data,
                now ->
                        FormerTree.putAside(data, now, aside, true, Map.of(), Set.of())
                                .with(new NodeState.Member(false)));
        Files.createDirectory(data.cluster());

        // when
        CommandRun done = restore("--yes");

        // then
        assertEquals(0, done.status(), done::toString);
        DataDirLock.take(data).close();
        assertFalse(Files.exists(data.database()));
        assertEquals(1, FormerTree.putAsideIn(data).size());
    }

    @Test
    @NeedsRoot
    void shouldBeginAClusterAnewOnlyWhenTold() throws Exception {
        // given
        write(old, "etc/corosync/authkey", "key");
        change(old, "corosync.conf", CONF);
        change(old, GUEST, "memory: 1024");
        backUp();
        write(fresh, "etc/corosync/authkey", "former");

        // when
        CommandRun done = restore("--yes", "--new-cluster=lab");

        // then
        assertEquals(0, done.status(), done::toString);
        String conf = read(fresh, "corosync.conf");
        assertTrue(conf.contains("cluster_name: lab") && !conf.contains("node2"), conf);
        assertEquals(conf, Files.readString(fresh.resolve("etc/corosync/corosync.conf")));
        assertEquals(256, Files.size(fresh.resolve("etc/corosync/authkey")));
        String after = listing(fresh);
        assertTrue(
                after.matches("(?s).*var/lib/jpmxcfs/replaced[^\n]*/etc/corosync/authkey\n.*"),
                after);
        try (Stream<Path> kept = Files.list(fresh.resolve("var/lib/jpmxcfs"))) {
            for (Path directory : kept.toList()) {
                assertEquals(
                        "rwx------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
            }
        }
        assertTrue(nextStart().endsWith("serves the tree in cluster lab"), nextStart());
        assertEquals("memory: 1024", read(fresh, GUEST));
    }

    @Test
    void shouldRestoreAMemberOfItsOwnClusterWithoutItsVotes() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        requireSuccess(
                run(
                        "cluster",
                        "create",
                        "home",
                        "--node=node1",
                        "--address=127.0.0.1",
                        "--data-dir=" + data(old)));
        backUp();

        // when
        CommandRun alone = restore("--yes");
        CommandRun anew = restore("--yes", "--new-cluster=lab");

        // then
        assertEquals(1, alone.status(), alone::toString);
        assertTrue(alone.err().contains("--new-cluster=home"), alone::toString);
        assertEquals(0, anew.status(), anew::toString);
        assertTrue(Files.exists(data(fresh).cluster().resolve("mark.json")));
        assertTrue(read(fresh, "corosync.conf").contains("cluster_name: lab"));
        assertEquals("memory: 1024", read(fresh, GUEST));
    }

    @Test
    void shouldUnpackAlsoWithTheOptionsThatScriptsAlwaysGive() throws Exception {
        change(old, GUEST, "memory: 1024");
        backUpEncrypted();
        Path into = dir.resolve("unpacked");

        CommandRun run =
                run(
                        with(
                                key,
                                "node",
                                "restore",
                                archive + "",
                                "--into=" + into,
                                "--yes",
                                "--json"));

        assertTrue(requireSuccess(run).out().contains("\"into\" : \"" + into), run::toString);
        assertTrue(Files.isDirectory(into));
    }

    @Test
    void shouldRefuseWhatIsNoWholeArchiveAndChangeNothing() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        backUpEncrypted();
        byte[] whole = Files.readAllBytes(archive);
        String before = listing(fresh);
        Path wrong = Files.writeString(dir.resolve("wrong"), "incorrect horse\n");

        // when
        List<CommandRun> runs = new ArrayList<>();
        runs.add(
                run(
                        "node",
                        "restore",
                        archive + "",
                        "--passphrase-file=" + wrong,
                        "--root=" + fresh,
                        "--data-dir=" + data(fresh),
                        "--yes"));
        for (int length : new int[] {0, 1, 50, 700, whole.length / 2, whole.length - 1}) {
            Files.write(archive, Arrays.copyOf(whole, length));
            runs.add(restore("--yes"));
        }
        for (int fromEnd : new int[] {whole.length / 2, 12}) {
            byte[] changed = whole.clone();
            changed[whole.length - fromEnd] ^= 1;
            Files.write(archive, changed);
            runs.add(restore("--yes"));
        }

        // then
        assertTrue(runs.get(0).err().contains("cannot be opened with this key"), runs::toString);
        for (CommandRun run : runs) {
            assertEquals(1, run.status(), run::toString);
            assertEquals(1, run.err().lines().count(), run::toString);
        }
        assertEquals(before, listing(fresh));
    }

    @Test
    void shouldReplaceAnEmptyFileAndEachKindOfBackup() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        Files.createFile(archive);

        // when each replaces the one before it
        backUp();
        backUpEncrypted();
        Files.write(archive, Arrays.copyOf(Files.readAllBytes(archive), 100)); // an aborted copy
        backUp();
        byte[] earlier = Files.readAllBytes(archive);
        Path link = Files.createSymbolicLink(dir.resolve("latest"), archive);
        requireSuccess(backUpWith(link.toString(), "--unencrypted"));

        // then
        assertArrayEquals(earlier, Files.readAllBytes(archive));
        assertFalse(Files.isSymbolicLink(link));
        requireSuccess(run("node", "show", link.toString(), "--root=" + old));
    }

    /** A guest's backup, one that a script has encrypted, keys, and a certificate in DER. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "(\265/\375VMA",
                "Salted__\377x",
                "-----BEGIN OPENSSH PRIVATE KEY-----\n",
                "0\3\2\1\0",
                "0\202\0\0020\0"
            })
    void shouldReplaceNoForeignFile(String text) throws Exception {
        change(old, GUEST, "memory: 1024");
        Files.writeString(archive, text, StandardCharsets.ISO_8859_1);

        requireUnchanged(archive, "exists and is not a backup", "--unencrypted");
    }

    @Test
    void shouldReplaceNeitherItsInputNorTheDataOfTheNode() throws Exception {
        change(old, GUEST, "memory: 1024");

        requireUnchanged(passphrase, "is not a backup", "--passphrase-file=" + passphrase);
        requireUnchanged(data(old).database(), "is part of a node's data", "--unencrypted");
    }

    private void requireUnchanged(Path file, String reason, String option) throws IOException {
        byte[] before = Files.readAllBytes(file);
        requireRefusal(reason, backUpWith(file.toString(), option));
        assertArrayEquals(before, Files.readAllBytes(file));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepOnlyTheBackupOfAnotherTreeOrMachine(boolean isEncrypted) throws Exception {
        // given two nodes with guests
        String[] words = {
            archive.toString(), isEncrypted ? "--passphrase-file=" + passphrase : "--unencrypted"
        };
        change(old, GUEST, "memory: 1024");
        change(fresh, GUEST, "memory: 512");
        change(fresh, "cluster-id", "a".repeat(20));
        requireSuccess(backUpOf(old, words));
        byte[] only = Files.readAllBytes(archive);

        // when
        CommandRun first = requireSuccess(backUpOf(fresh, words));
        CommandRun second = requireSuccess(backUpOf(fresh, words));

        // then
        List<Path> kept = filesKeptBeside(archive);
        assertEquals(1, kept.size(), kept::toString);
        assertArrayEquals(only, Files.readAllBytes(kept.get(0)));
        assertTrue(first.err().contains("node restore " + kept.get(0)), first::toString);
        assertEquals("", second.err());

        // when another machine has the same tree
        write(fresh, "etc/machine-id", "0123\n");
        requireSuccess(backUpOf(fresh, archive.toString(), "--unencrypted"));

        // then
        assertEquals(2, filesKeptBeside(archive).size());
    }

    private static List<Path> filesKeptBeside(Path file) throws IOException {
        try (Stream<Path> all = Files.list(file.getParent())) {
            return all.filter(other -> other.toString().startsWith(file + ".")).toList();
        }
    }

    @Test
    void shouldReplaceNeitherASpecialFileNorALinkToAnOpenFile() throws Exception {
        // given a link like /dev/stdout, while the output is redirected to a new file
        change(old, GUEST, "memory: 1024");
        Path socket = dir.resolve("socket");
        Path link = dir.resolve("stdout");
        Process writer =
                new ProcessBuilder("cat").redirectOutput(dir.resolve("output").toFile()).start();
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            Files.createSymbolicLink(link, Path.of("/proc/" + writer.pid() + "/fd/1"));

            // when / then
            for (Path file : List.of(socket, link)) {
                String reason = file + " is a device or a stream";
                requireRefusal(reason, backUpWith(file.toString(), "--unencrypted"));
                requireRefusal(reason, CommandRun.on(data(old), "db", "export", file.toString()));
                assertFalse(Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS));
            }
        } finally {
            writer.destroy();
        }
    }

    @Test
    void shouldSayThatAFileIsNoDirectory() throws Exception {
        change(old, GUEST, "memory: 1024");
        String reason = passphrase + " is not a directory";

        requireRefusal(reason, backUpWith("--to=" + passphrase, "--unencrypted"));
        requireRefusal(reason, CommandRun.on(data(old), "pull", passphrase.toString()));
    }

    /** Without a byte order mark, the last release took the zero bytes into the passphrase. */
    @Test
    void shouldTakeAPassphraseInUtf16OnlyForTheBackupThatHasIt() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        requireSuccess(backUpWith(archive.toString(), "--passphrase-file=" + passphrase));
        Path file = Files.writeString(dir.resolve("utf16"), "pw\r\n", StandardCharsets.UTF_16LE);
        String option = "--passphrase-file=" + file;
        Path plain = dir.resolve("plain.tar.gz");
        requireSuccess(backUpWith(plain.toString(), "--unencrypted"));
        CmsWriter writer = new CmsWriter(new SecureRandom());
        writer.addPassphrase("p\0w\0".toCharArray());
        Path withZeros = dir.resolve("zeros.cms");
        try (OutputStream target = Files.newOutputStream(withZeros);
                OutputStream encrypted = writer.open(target)) {
            Files.copy(plain, encrypted);
        }

        // then
        requireSuccess(run("node", "show", withZeros.toString(), option, "--root=" + fresh));
        requireRefusal("UTF-16", run("node", "show", archive + "", option, "--root=" + fresh));
        requireRefusal("UTF-16", backUpWith(dir.resolve("new.cms").toString(), option));
    }

    @Test
    void shouldNotIgnoreAPassphrase() throws Exception {
        change(old, GUEST, "memory: 1024");
        CommandRun refused =
                backUpWith(archive + "", "--unencrypted", "--passphrase-file=" + passphrase);
        assertEquals(2, refused.status(), refused::toString);
        assertFalse(Files.exists(archive));
    }

    @Test
    void shouldShowWhatIsInAnArchive() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        backUp();

        // when
        CommandRun shown =
                requireSuccess(
                        run("node", "show", archive.toString(), "--json", "--root=" + fresh));

        // then
        JsonNode json = StatusJson.parse(shown.out());
        assertEquals(1, json.get("tree").get("guests").asInt());
        assertEquals("single", json.get("kind").asString());
        assertTrue(
                json.get("comparedFiles")
                        .toString()
                        .contains("\"/etc/hostname\",\"state\":\"different\""),
                shown::toString);
    }

    @Test
    void shouldKeepARotationAndTellMonitoring() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        Path target = dir.resolve("kept");
        Files.createDirectory(target);
        String record = "{\"sinceTime\":1,\"warnAfterSeconds\":1,\"machine\":\"0a0a0a0a\"}";
        write(old, "var/lib/jpmxcfs/backup.json", record);
        Path older = Files.createFile(target.resolve("node1-20200101T000000Z-0a0a0a0a.tar.gz"));
        Path other = Files.createFile(target.resolve("node2-20200101T000000Z.tar.gz"));
        Path killed = Files.createDirectory(target.resolve(".jpmxcfs-archive-7"));
        Files.setLastModifiedTime(killed, FileTime.fromMillis(0));

        // when
        CommandRun done =
                backUpWith(
                        "--unencrypted",
                        "--to=" + target,
                        "--keep=1",
                        "--exec=cat >" + dir.resolve("sent"));

        // then
        assertEquals(0, done.status(), done::toString);
        assertFalse(Files.exists(older));
        assertFalse(Files.exists(killed));
        assertTrue(Files.exists(other));
        Path made = files(target).stream().filter(file -> !file.equals(other)).findFirst().get();
        assertEquals(-1, Files.mismatch(made, dir.resolve("sent")));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(made)));
        assertTrue(
                Files.readString(old.resolve("var/lib/jpmxcfs/backup.json")).contains("goodTime"));
    }

    @Test
    void shouldDeleteNoArchiveOfAnotherMachineWithTheSameName() throws Exception {
        // given one with an older version, whose archives name no machine, and a current one
        change(old, GUEST, "memory: 1024");
        change(fresh, GUEST, "memory: 2048");
        Path target = Files.createDirectory(dir.resolve("kept"));
        String[] options = {"--unencrypted", "--to=" + target, "--keep=1"};
        Path released = Files.createFile(target.resolve("node1-20200101T000000Z.tar.gz"));
        requireSuccess(backUpWith(options));
        Path first = files(target).get(1);

        // when
        requireSuccess(backUpOf(fresh, options));
        requireSuccess(backUpOf(fresh, options));

        // then
        assertTrue(Files.exists(released));
        assertTrue(Files.exists(first));
        assertEquals(3, files(target).size(), listing(target));

        // and it is known on a machine whose archives are older than one of another machine
        assertFalse(sharing(old).contains("kept"), sharing(old));
        Files.createFile(target.resolve("node1-20990101T000000Z.tar.gz"));
        requireSuccess(backUpWith(options));
        assertTrue(sharing(old).contains("\"sharedDirectory\":\"" + target + "\""), sharing(old));
    }

    private static String sharing(Path machine) throws IOException {
        return Files.readString(machine.resolve("var/lib/jpmxcfs/backup.json"));
    }

    @Test
    void shouldRestoreSingleFilesBesideARunningDaemon() throws Exception {
        // given
        change(old, GUEST, "memory: 1024");
        backUp();
        DataDirLock daemon = DataDirLock.take(data(fresh));

        // when
        CommandRun key = restore("--yes", "--only=ssh");
        CommandRun all = restore("--yes");
        daemon.close();

        // then
        assertEquals(0, key.status(), key::toString);
        assertTrue(Files.exists(fresh.resolve("etc/ssh/ssh_host_rsa_key")));
        assertEquals(1, all.status(), all::toString);
        assertTrue(all.err().contains("in use by"), all::toString);
        assertEquals("new\n", Files.readString(fresh.resolve("etc/hostname")));
    }

    @Test
    void shouldNotServeAnEmptyTreeWithoutItsCluster() throws Exception {
        // given
        write(old, "etc/corosync/corosync.conf", CONF);
        change(old, "corosync.conf", CONF);
        backUp();
        String before = listing(fresh);

        // when
        CommandRun refused = restore("--yes", "--only=tree");
        String after = listing(fresh);
        CommandRun done = restore("--yes", "--only=tree,corosync");

        // then
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("add 'corosync' to --only"), refused::toString);
        assertEquals(before, after);
        assertEquals(0, done.status(), done::toString);
        assertTrue(nextStart().contains("read-only until it has the tree"), nextStart());
    }

    /** What a start of the restored machine does. */
    private String nextStart() throws Exception {
        Path conf = fresh.resolve("etc/corosync/corosync.conf");
        return PredictedStart.of(data(fresh), "node1", conf).summary();
    }

    private void backUp() throws IOException {
        requireSuccess(backUpWith(archive.toString(), "--unencrypted"));
    }

    /** A passphrase takes a second of computing for each use. */
    private void backUpEncrypted() throws IOException {
        key = new String[] {"--passphrase-file=" + passphrase};
        requireSuccess(backUpWith(archive.toString(), key[0]));
    }

    private CommandRun backUpWith(String... options) {
        return backUpOf(old, options);
    }

    private static CommandRun backUpOf(Path machine, String... options) {
        return run(
                with(
                        options,
                        "node",
                        "backup",
                        "--node=node1",
                        "--root=" + machine,
                        "--data-dir=" + data(machine)));
    }

    private CommandRun restore(String... options) {
        return run(
                with(
                        with(options, key),
                        "node",
                        "restore",
                        archive.toString(),
                        "--root=" + fresh,
                        "--data-dir=" + data(fresh)));
    }

    private static String[] with(String[] options, String... words) {
        return Stream.concat(Stream.of(words), Stream.of(options)).toArray(String[]::new);
    }

    private static CommandRun run(String... words) {
        return CommandRun.of(words);
    }

    private static CommandRun requireSuccess(CommandRun run) {
        assertEquals(0, run.status(), run::toString);
        return run;
    }

    private static void requireRefusal(String reason, CommandRun run) {
        assertEquals(1, run.status(), run::toString);
        assertTrue(run.err().contains(reason), run::toString);
    }

    private static DataDirectory data(Path machine) {
        return new DataDirectory(machine.resolve("var/lib/pve-cluster"));
    }

    private static void write(Path machine, String path, String text) throws IOException {
        Files.createDirectories(machine.resolve(path).getParent());
        Files.writeString(machine.resolve(path), text);
    }

    private interface Use<T> {
        T of(SequencedFiles tree) throws IOException;
    }

    private static <T> T onTree(Path machine, Use<T> use) throws IOException {
        DataDirLock held = DataDirLock.take(data(machine));
        try (StoppedNode node = StoppedNode.open(data(machine), line -> {})) {
            return use.of(node.files());
        } finally {
            held.close();
        }
    }

    private static void change(Path machine, String path, String text) throws IOException {
        onTree(
                machine,
                tree -> {
                    String above = "";
                    String[] names = path.split("/");
                    for (int i = 0; i < names.length - 1; i++) {
                        above += (i == 0 ? "" : "/") + names[i];
                        tree.makeDirectory(above);
                    }
                    tree.replace(path, text.getBytes());
                    return null;
                });
    }

    private static String read(Path machine, String path) throws IOException {
        return onTree(machine, tree -> tree.read(path).map(String::new).orElse(""));
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String listing(Path directory) throws IOException {
        StringBuilder list = new StringBuilder();
        for (Path file : files(directory)) {
            list.append(directory.relativize(file)).append('\n');
        }
        return list.toString();
    }
}
