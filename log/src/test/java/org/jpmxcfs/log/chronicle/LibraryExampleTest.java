package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the example of the manual in a Java of its own, with the options that the page names. */
@Tag("slow")
class LibraryExampleTest {
    private static final Path PAGE = Path.of("../docs/internals/libraries.md");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir private static Path classes;
    @TempDir private Path directory;

    private record Run(int status, String output) {}

    @BeforeAll
    static void compile() throws IOException {
        Path source = Files.writeString(classes.resolve("Example.java"), block("java"));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", CLASS_PATH, source.toString()));
    }

    @Test
    void shouldAppendAndReadAnEntry() throws Exception {
        Run run = runWith(options());

        assertEquals(0, run.status(), run::output);
        assertTrue(run.output().lines().anyMatch("1 CREATE"::equals), run::output);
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
        return block("text").lines().toList();
    }

    private static String block(String language) throws IOException {
        Matcher block =
                Pattern.compile("(?s)```" + language + "\n(.*?)```")
                        .matcher(Files.readString(PAGE));
        assertTrue(block.find(), language);
        return block.group(1);
    }

    private Run runWith(List<String> options) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        options.forEach(option -> command.addAll(List.of(option.split(" ", -1))));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", classes + ":" + CLASS_PATH));
        command.addAll(List.of("Example", directory.resolve("journal").toString()));
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        return new Run(process.waitFor(), Files.readString(output));
    }
}
