package org.jpmxcfs.fuse.backup;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup has all secrets of a node, so it is plain only on request. */
class BackupKeyTest {
    @TempDir Path dir;

    @Test
    void shouldWriteNoBackupWithoutAKeyOrWithAKeyThatItWouldIgnore() throws IOException {
        // given
        StoppedNode.open(new DataDirectory(Files.createDirectory(dir.resolve("data"))), _ -> {})
                .close();
        String empty = "--passphrase-file=" + Files.writeString(dir.resolve("empty"), "\n");
        String given = "--passphrase-file=" + Files.writeString(dir.resolve("given"), "tiger\n");

        // when, then
        assertRefused("the backup would not be encrypted", backUp());
        assertRefused("the first line is empty", backUp(empty));
        assertRefused("--unencrypted: leave out", backUp("--unencrypted", given));
        assertFalse(Files.exists(dir.resolve("archive")));
    }

    private CommandRun backUp(String... options) {
        Stream<String> command =
                Stream.of(
                        "node",
                        "backup",
                        dir.resolve("archive").toString(),
                        "--node=node1",
                        "--root=" + dir,
                        "--data-dir=" + dir.resolve("data"));
        return CommandRun.of(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }
}
