package org.jpmxcfs.fuse.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessTokensTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final Duration HOUR = Duration.ofHours(1);

    private final SecureRandom random = new SecureRandom();

    @TempDir Path dir;
    private StoppedNode node;
    private SequencedFiles files;

    @BeforeEach
    void open() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        files = node.files();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private AccessTokens at(Instant time) {
        return new AccessTokens(files, InstantSource.fixed(time));
    }

    @Test
    void shouldAcceptATokenUntilItExpires() throws Exception {
        String token = at(NOW).add("backup", true, Optional.of(HOUR), random);

        assertEquals(
                Optional.of(WebUser.token("backup", true)),
                at(NOW.plus(HOUR).minusSeconds(1)).callerOf(token));
        assertEquals(Optional.empty(), at(NOW.plus(HOUR)).callerOf(token));
        assertEquals(Optional.empty(), at(NOW).callerOf(token + "x"));
        assertEquals(Optional.empty(), at(NOW).callerOf("other" + token.substring(6)));
        assertEquals(Optional.empty(), at(NOW).callerOf("../../storage.cfg"));
    }

    @Test
    void shouldStoreOnlyAHashOfTheToken() throws Exception {
        String token = at(NOW).add("backup", false, Optional.empty(), random);

        byte[] stored = files.read("priv/jpmxcfs/tokens/backup").orElseThrow();

        String secret = token.substring("backup.".length());
        assertFalse(new String(stored, StandardCharsets.UTF_8).contains(secret));
    }

    @Test
    void shouldRejectARevokedToken() throws Exception {
        String token = at(NOW).add("backup", false, Optional.empty(), random);

        assertThrows(
                UserException.class, () -> at(NOW).add("backup", false, Optional.empty(), random));
        assertTrue(at(NOW).remove("backup"));
        assertFalse(at(NOW).remove("backup"));
        assertEquals(Optional.empty(), at(NOW).callerOf(token));
        assertTrue(at(NOW).list().isEmpty());
    }

    @Test
    void shouldListTokensWithTheirRightsAndEnds() throws Exception {
        String token = at(NOW).add("writer", false, Optional.empty(), random);
        at(NOW).add("reader", true, Optional.of(HOUR), random);

        assertEquals(Optional.of(false), at(NOW).callerOf(token).map(WebUser::isReadOnly));
        assertEquals(Optional.empty(), at(NOW).callerOf("writer"));
        assertEquals(
                List.of(
                        new AccessTokens.Known("reader", true, "2026-11-22T13:00:00Z"),
                        new AccessTokens.Known("writer", false, null)),
                at(NOW).list());
    }

    @Test
    void shouldGrantNoMoreThanAFileClearlySays() throws Exception {
        store("plain", "{'secretSha256':'HASH'}");
        store("timeless", "{'secretSha256':'HASH','expires':'soon'}");
        store("hashless", "{'readOnly':false}");
        store("torn", "{'secretSha256':'HASH'");

        assertEquals(Optional.of(true), at(NOW).callerOf("plain.s").map(WebUser::isReadOnly));
        for (String name : List.of("timeless", "hashless", "torn")) {
            assertEquals(Optional.empty(), at(NOW).callerOf(name + ".s"), name);
        }
    }

    @Test
    void shouldTakeNoPathForTheNameOfAToken() throws Exception {
        store("below/it", "{'secretSha256':'HASH'}");

        assertEquals(Optional.empty(), at(NOW).callerOf("below/it.s"));
        assertFalse(at(NOW).remove("below/it"));
    }

    @Test
    void shouldKeepAtMostAThousandTokens(@TempDir Path mount) throws IOException {
        Path directory = Files.createDirectories(mount.resolve("priv/jpmxcfs/tokens"));
        for (int i = 1; i < 1_000; i++) {
            Files.createFile(directory.resolve("token" + i));
        }
        AccessTokens tokens = new AccessTokens(new MountedFiles(mount), InstantSource.fixed(NOW));

        tokens.add("last", true, Optional.empty(), random);

        assertThrows(UserException.class, () -> tokens.add("more", true, Optional.empty(), random));
    }

    /** Writes the file of a token whose secret is "s". */
    private void store(String name, String json) throws IOException {
        String path = "priv/jpmxcfs/tokens/" + name;
        String text = json.replace('\'', '"').replace("HASH", Secret.hash("s"));
        files.makeDirectoriesAbove(path);
        files.replace(path, text.getBytes(StandardCharsets.UTF_8));
    }
}
