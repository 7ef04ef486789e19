package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names and contents in Latin-1, beside the same text in UTF-8. */
class EncodingsTest {
    private static final String UTF8 = Names.ofText("café");
    private static final String LATIN1 = "café";
    private static final String OTHER_LATIN1 = "cafè";

    @TempDir Path dir;

    @BeforeEach
    void writeTree() throws IOException {
        try (StoredNode node = StoredNode.open(dir.resolve("data"))) {
            node.write(UTF8, "utf8");
            node.write(LATIN1, "latin1");
            node.write(OTHER_LATIN1, "other");
            node.files().replace("user.cfg", Names.toBytes("user:jürgen@pve:1:0::::Büro::\n"));
            node.files()
                    .replace(
                            "domains.cfg",
                            Names.toBytes("openid: a\n\tcomment Süd\n\tclient-key Gehäim\n"));
        }
    }

    @Test
    void shouldCopyEachFileUnderItsOwnName() throws IOException {
        Path copy = dir.resolve("copy");

        output("restore", "/", "--into=" + copy);

        SharedFiles files = new MountedFiles(copy);
        assertEquals("utf8", Files.readString(copy.resolve("café")));
        assertEquals("latin1", Names.ofBytes(files.read(LATIN1).orElseThrow()));
        assertEquals("other", Names.ofBytes(files.read(OTHER_LATIN1).orElseThrow()));
    }

    @Test
    void shouldChangeOnlyTheNamedFileOfAMount() throws IOException {
        Path point = Files.createDirectories(dir.resolve("mount/sub")).getParent();
        SharedFiles files = new MountedFiles(point);

        for (String name : List.of(UTF8, LATIN1, OTHER_LATIN1)) {
            files.replace("sub/" + name, Names.toBytes(name));
        }
        files.delete("sub/" + LATIN1);

        assertEquals(Set.of(UTF8, OTHER_LATIN1), Set.copyOf(files.list("sub")));
        assertEquals("café", Files.readString(point.resolve("sub/café")));
    }

    @Test
    void shouldListEachNameDifferently() {
        String listing = output("show", "/", "--at=now");
        String history = output("history");

        for (String name : List.of("café", "caf\\xe9", "caf\\xe8")) {
            assertTrue(listing.lines().anyMatch(name::equals), listing);
            assertTrue(history.contains(name), history);
        }
    }

    /** Java replaces such a byte of an argument with U+FFFD. */
    @ParameterizedTest
    @ValueSource(strings = {"caf\uFFFD", "caf\\xe9"})
    void shouldSayWhyANameCannotBeGiven(String typed) {
        CommandRun run = run("show", typed, "--at=now");

        assertEquals(1, run.status());
        assertTrue(run.err().contains(typed + ": a name that is not UTF-8"), run::err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"history --json --objects", "blame user.cfg"})
    void shouldReadTheUsersOfProxmox(String command) {
        String out = output(command.split(" "));

        assertTrue(out.contains("jürgen@pve") && out.contains("Büro"), out);
    }

    @Test
    void shouldShowAValueAndHideASecret() {
        String out = output("blame", "domains.cfg");

        assertTrue(out.contains("Süd") && out.contains("client-key"), out);
        assertFalse(out.contains("Geh"), out);
    }

    private String output(String... words) {
        CommandRun run = run(words);
        assertEquals(0, run.status(), run::toString);
        return run.out();
    }

    private CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + dir.resolve("data")))
                        .toArray(String[]::new));
    }
}
