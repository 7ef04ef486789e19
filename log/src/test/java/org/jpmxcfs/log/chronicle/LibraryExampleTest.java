package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the examples of the manual, each in a Java of its own, with the options that the page names.
 * They are the stable API: users have copied them, so they must keep working unchanged.
 */
@Tag("slow")
@Tag("mapped")
class LibraryExampleTest {
    private static final Path PAGE = Path.of("../docs/internals/libraries.md");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir private static Path classes;
    @TempDir private Path directory;

    private record Run(int status, String output) {}

    @BeforeAll
    static void compile() throws IOException {
        for (String name : List.of("Follow", "Write")) {
            Path source = classes.resolve(name + ".java");
            Files.writeString(source, block("java", "class " + name));
            String[] arguments = {
                "-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, source.toString()
            };
            assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        }
    }

    @Test
    void shouldWriteAFileAndFollowTheNextWriter() throws Exception {
        // given
        Run written = runWith(options());
        assertEquals(0, written.status(), written::output);
        JournalConfig config = JournalConfig.of(directory.resolve("journal"), "boot-1");

        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            Location file = Location.of(Names.ofText("grüße.cfg"));
            assertEquals(
                    new Mutation.Write(file, 0, Names.toBytes("cores: 2\n")),
                    journal.entry(2, null).mutation());

            // when
            Process follower = java("Follow", options()).start();
            try (BufferedReader lines = follower.inputReader(StandardCharsets.UTF_8)) {
                // then
                assertEquals("1 CREATE grüße.cfg", lines.readLine());
                assertEquals("2 WRITE grüße.cfg", lines.readLine());
                journal.append(new Entry(3, 0, 0, 0, 0, new Mutation.Delete(file)));
                assertEquals("3 DELETE grüße.cfg", lines.readLine());
            } finally {
                follower.destroyForcibly().waitFor();
            }
        }
    }

    /** The page names these members in its text, and its programs do not use them. */
    @Test
    void shouldRefuseASecondWriterAndShowAReaderWhatIsCommitted() throws IOException {
        JournalConfig config = JournalConfig.of(directory.resolve("journal"), "boot-1");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            journal.append(new Entry(1, 1, 0, 0, 0, new Mutation.Create(Location.of("a"))));
            journal.saveCommitted(1);
            journal.append(new Entry(2, 1, 0, 0, 0, new Mutation.Create(Location.of("b"))));

            JournalException refusal =
                    assertThrows(
                            JournalException.class,
                            () -> ChronicleJournal.open(config, InstantSource.system()));

            assertEquals(JournalException.Reason.IN_USE, refusal.reason());
            try (ReadOnlyJournal reading = ReadOnlyJournal.open(config.directory())) {
                assertEquals(1, reading.committedIndex());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("options")
    void shouldNameAllOptionsIfOneIsMissing(String missing) throws Exception {
        Run run = runWith(options().stream().filter(option -> !option.equals(missing)).toList());

        assertEquals(1, run.status(), run::output);
        assertTrue(run.output().contains(String.join(" ", options())), run::output);
        assertFalse(Files.exists(directory.resolve("journal")));
    }

    private static List<String> options() throws IOException {
        return block("text", "--add-opens").lines().toList();
    }

    private static String block(String language, String word) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .filter(text -> text.contains(word))
                .findFirst()
                .orElseThrow();
    }

    private ProcessBuilder java(String program, List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        options.forEach(option -> command.addAll(List.of(option.split(" ", -1))));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", classes + ":" + CLASS_PATH));
        command.addAll(List.of("-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8"));
        command.addAll(List.of(program, directory.resolve("journal").toString()));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    private Run runWith(List<String> options) throws Exception {
        Path output = directory.resolve("output");
        Process process =
                java("Write", options)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        return new Run(process.waitFor(), Files.readString(output));
    }
}
