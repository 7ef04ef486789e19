package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class FileEditTest {
    @TempDir Path tree;
    private MountedFiles files;

    @BeforeEach
    void mount() {
        files = new MountedFiles(tree);
    }

    @Test
    void shouldBeNeededUntilItIsCarriedOut() throws IOException {
        FileEdit edit = writing("ha/rules.cfg", "new");
        assertTrue(edit.isNeeded(files));

        edit.carryOut(files, false);

        assertEquals("new", Files.readString(tree.resolve("ha/rules.cfg")));
        assertFalse(edit.isNeeded(files));
    }

    @Test
    void shouldKeepADirectoryThatHasGotANewFile() throws IOException {
        FileEdit removal = FileEdit.removal("lxc");
        writing("lxc/100.conf", "moved here").carryOut(files, false);

        IOException refusal = assertThrows(IOException.class, () -> removal.carryOut(files, false));

        assertEquals(
                "lxc is not removed, because it has got a new file meanwhile; run the command again",
                refusal.getMessage());
    }

    @Test
    void shouldCreateNoEmptyFile() throws IOException {
        writing("jobs.cfg", "").carryOut(files, false);

        assertFalse(Files.exists(tree.resolve("jobs.cfg")));
    }

    @Test
    void shouldKeepCopiesOnlyOfFilesThatChange(@TempDir Path machine) throws IOException {
        Files.writeString(tree.resolve("same"), "old");
        Files.writeString(tree.resolve("changed"), "old");
        KeptFiles kept = new KeptFiles(machine, Instant.EPOCH);

        FileEdit.carryOut(
                List.of(writing("same", "old"), writing("changed", "new"), writing("made", "new")),
                files,
                false,
                kept);

        Path copies = kept.directory().resolve("etc/pve");
        assertEquals(List.of("changed"), new MountedFiles(copies).list(""));
        assertEquals("old", Files.readString(copies.resolve("changed")));
    }

    @ParameterizedTest
    @CsvSource({
        "storage.cfg, true, true",
        "corosync.conf, true, true",
        "firewall/cluster.fw, true, true",
        "firewall/100.fw, true, true",
        "nodes/pve1/host.fw, true, true",
        "storage.cfg, false, false",
        "notes.txt, true, false",
    })
    void shouldHoldTheLockOfAFileOfTheClusterOnlyIfOthersMayWrite(
            String path, boolean isShared, boolean isLocked) throws IOException {
        Path locks = Files.createDirectories(tree.resolve(TreePaths.LOCKS));
        Path lock = locks.resolve(ClusterLock.nameFor(path));

        FileEdit.of(path, "", _ -> Names.toBytes("locked: " + Files.exists(lock)))
                .carryOut(files, isShared);

        assertEquals("locked: " + isLocked, Files.readString(tree.resolve(path)));
        assertFalse(Files.exists(lock));
    }

    @ParameterizedTest
    @MethodSource("org.jpmxcfs.fuse.proxmox.References#files")
    void shouldLockEachFileThatHasReferences(String path) throws IOException {
        shouldHoldTheLockOfAFileOfTheClusterOnlyIfOthersMayWrite(path, true, true);
    }

    private static FileEdit writing(String path, String text) {
        return FileEdit.of(path, "", _ -> Names.toBytes(text));
    }
}
