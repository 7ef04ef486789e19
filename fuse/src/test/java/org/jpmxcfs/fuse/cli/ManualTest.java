package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualTest {
    private final PrintWriter nowhere = new PrintWriter(new StringWriter());
    private final Map<String, String> pages = Manual.pages(Main.commandLine(nowhere, nowhere));

    @Test
    void shouldHaveAPageForEachCommand() {
        Stream<String> commands = CommandNames.all().stream().map(name -> "jpmxcfs " + name);

        assertEquals(
                Stream.concat(Stream.of("jpmxcfs"), commands)
                        .map(name -> name.replace(' ', '-') + ".1")
                        .collect(Collectors.toCollection(TreeSet::new)),
                new TreeSet<>(pages.keySet()));
    }

    @Test
    void shouldSayWhatTheHelpSaysWithDefaultsFilledIn() {
        String mount = pages.get("jpmxcfs-mount.1");

        assertTrue(mount.contains("jpmxcfs\\-mount \\- mount the file system; return"), mount);
        assertTrue(mount.contains("(default: 1m)"), mount);
        assertTrue(mount.contains("\\-f, \\-\\-foreground"), mount);
        assertTrue(mount.contains("jpmxcfs mount /mnt/pve"), mount);
        pages.values().forEach(page -> assertTrue(!page.contains("${"), page));
    }

    @Test
    void shouldShowAnExampleOnEachPage() {
        assertFalse(pages.isEmpty());
        pages.values()
                .forEach(
                        page ->
                                assertTrue(
                                        page.contains("\njpmxcfs ") || page.contains("sudo"),
                                        page));
    }

    @Test
    void shouldCompletePathsOfTheTreeAndNamesOfMembers(@TempDir Path dir) throws Exception {
        // given
        Manual.main(new String[] {dir.toString()});
        Files.createDirectories(dir.resolve("tree/nodes/pve1"));
        Files.createFile(dir.resolve("tree/storage.cfg"));
        Files.writeString(dir.resolve("mounts"), "/dev/fuse " + dir + "/tree fuse rw 0 0\n");
        String script =
                """
                source completion.bash; source "$1"
                complete_after() {
                    COMP_WORDS=(jpmxcfs "$@"); COMP_CWORD=$#; COMPREPLY=()
                    _jpmxcfs
                    echo "${COMPREPLY[@]}"
                }
                complete_after history st
                complete_after show nodes/
                complete_after apply /root/pve --only = sto
                complete_after node remove ''
                complete_after hist
                """;

        // when
        ProcessBuilder bash =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                script,
                                "bash",
                                Path.of("src/deb/tree-completion").toAbsolutePath().toString())
                        .directory(dir.toFile());
        bash.environment().put("JPMXCFS_MOUNTS", dir.resolve("mounts").toString());
        Process process = bash.start();

        // then
        assertEquals(
                "storage.cfg\nnodes/pve1/\nstorage.cfg\npve1\nhistory\n",
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
}
