package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the package's timer runs each day, with a script in the place of the program. */
class BackupScriptTest {
    /** Notes its arguments, makes a copy of the tree, and runs the command of an archive. */
    private static final String PROGRAM =
            """
            #!/bin/sh
            printf '%s\\n' "$@" >"$NOTES"
            [ "$1" != db ] || echo tree >"$3"
            for word in "$@"; do case $word in --exec=*) sh -c "${word#*=}" ;; esac; done
            """;

    @TempDir private Path dir;
    private Path notes;

    @BeforeEach
    void installProgram() throws IOException {
        notes = dir.resolve("notes");
        Path program = Files.createDirectory(dir.resolve("bin")).resolve("jpmxcfs");
        Files.writeString(program, PROGRAM);
        assertTrue(program.toFile().setExecutable(true));
    }

    @Test
    void shouldKeepTheNewestCopiesOfThisMachineInAnyDirectory() throws Exception {
        // given a directory behind a link, with a blank in its name, that another machine uses, too
        Path id = Path.of("/etc/machine-id");
        Prerequisites.require(Files.exists(id) && Files.size(id) > 8, "an id in /etc/machine-id");
        String machine = Files.readString(id).substring(0, 8);
        Path disk = Files.createDirectory(dir.resolve("disk"));
        Path link = Files.createSymbolicLink(dir.resolve("all backups"), disk);
        for (int year = 2020; year < 2024; year++) {
            Files.createFile(disk.resolve("config-" + year + "0101T000000Z-" + machine + ".db"));
        }
        Path other = Files.createFile(disk.resolve("config-20200101T000000Z-other.db"));

        // when
        run(Map.of("JPMXCFS_BACKUPS", link.toString(), "JPMXCFS_BACKUPS_KEPT", "2"));

        // then
        try (Stream<Path> files = Files.list(disk)) {
            List<Path> left = files.sorted().toList();
            assertEquals(3, left.size(), left::toString);
            assertEquals(other, left.get(0));
            assertEquals(
                    "config-20230101T000000Z-" + machine + ".db", "" + left.get(1).getFileName());
        }
    }

    /** Every user of the machine can list the arguments of a process. */
    @Test
    void shouldRunTheCommandForArchivesWithoutShowingIt() throws Exception {
        Path sent = dir.resolve("sent");

        run(
                Map.of(
                        "JPMXCFS_BACKUP_CERT",
                        "backup.crt",
                        "JPMXCFS_BACKUP_EXEC",
                        "PASSWORD='a secret'; echo \"$PASSWORD\" >" + sent));

        assertEquals("a secret\n", Files.readString(sent));
        assertFalse(Files.readString(notes).contains("secret"), Files.readString(notes));
    }

    private void run(Map<String, String> settings) throws Exception {
        ProcessBuilder script = new ProcessBuilder("../src/deb/backup").inheritIO();
        script.environment().put("PATH", dir.resolve("bin") + ":" + System.getenv("PATH"));
        script.environment().put("NOTES", notes.toString());
        script.environment().putAll(settings);
        assertEquals(0, script.start().waitFor());
    }
}
