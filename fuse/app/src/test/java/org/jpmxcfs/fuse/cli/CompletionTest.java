package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class CompletionTest {
    private static final String SCRIPT =
            """
            source completion.bash; source "$0"
            COMP_WORDS=(jpmxcfs "$@"); COMP_CWORD=$#; COMP_LINE="jpmxcfs $*"
            _jpmxcfs
            echo -n "${COMPREPLY[@]}"
            """;

    @TempDir static Path dir;

    @BeforeAll
    static void writeScriptAndTree() throws IOException {
        Files.writeString(dir.resolve("completion.bash"), Completion.script(program()));
        write("tree/storage.cfg", "");
        write("tree/nodes/pve1/qemu-server/100.conf", "name: web\n\n[old]\nname: www\n");
        write("tree/nodes/pve1/qemu-server/101.conf", "name: w$(reboot)\n");
        write("tree/nodes/pve1/lxc/200.conf", "hostname: wiki\n");
        write("mounts", "/dev/fuse " + dir + "/tree fuse rw 0 0\n");
    }

    @ParameterizedTest
    @CsvSource({
        "hist, history",
        "history st, storage.cfg",
        "show nodes/, nodes/pve1/",
        "apply /root/pve --only = sto, storage.cfg",
        "node remove p, pve1",
        "history 1, 100 101",
        "blame 2, 200",
        "undo w, web wiki",
        "mount --engine r, raft",
        "cluster switch-engine r, raft",
        "cluster switch-engine l, ''",
        "rep, replay",
        "db ba, backup",
        "mount --det, ''",
        "pack, ''"
    })
    void shouldOffer(String typed, String offered) throws IOException {
        Path additions = Path.of("../src/deb/tree-completion").toAbsolutePath();
        List<String> command = new ArrayList<>(List.of("bash", "-c", SCRIPT, additions.toString()));
        command.addAll(List.of(typed.split(" ")));
        ProcessBuilder bash = new ProcessBuilder(command).directory(dir.toFile());
        bash.environment().put("JPMXCFS_MOUNTS", dir.resolve("mounts").toString());

        byte[] output = bash.start().getInputStream().readAllBytes();

        assertEquals(offered, new String(output, StandardCharsets.UTF_8));
    }

    @Test
    @Tag("slow")
    void shouldOfferOnlyValuesThatAreAccepted() {
        CommandLine completed = program();
        Completion.script(completed);
        List<String> lines = new ArrayList<>();
        collectOffers("", completed, lines);

        assertFalse(lines.isEmpty());
        CommandLine parser = program();
        for (String line : lines) {
            assertDoesNotThrow(() -> parser.parseArgs(line.split(" ")), line);
        }
    }

    private static void collectOffers(String prefix, CommandLine command, List<String> lines) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.completionCandidates() != null) {
                for (String word : option.completionCandidates()) {
                    lines.add("%s%s=%s --help".formatted(prefix, option.longestName(), word));
                }
            }
        }
        command.getSubcommands()
                .forEach((name, below) -> collectOffers(prefix + name + " ", below, lines));
    }

    private static CommandLine program() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return Main.commandLine(nowhere, nowhere);
    }

    private static void write(String path, String text) throws IOException {
        Files.createDirectories(dir.resolve(path).getParent());
        Files.writeString(dir.resolve(path), text);
    }
}
