package org.jpmxcfs.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that sets the environment of all tests. */
class TestJvmTest {
    private static final Path SCRIPT = Path.of("../.mvn/test-jvm/bin/java").toAbsolutePath();

    @Test
    void shouldHaveStartedThisTest() {
        assertEquals(Path.of("target/home").toAbsolutePath(), Path.of(System.getenv("HOME")));
        assertEquals(ZoneId.of("UTC"), ZoneId.systemDefault());
    }

    @Test
    void shouldPassOnOnlyTheVariablesForTests(@TempDir Path directory) throws IOException {
        // given
        Path java = Files.createDirectories(directory.resolve("a jdk/bin")).resolve("java");
        Files.writeString(
                java, "#!/bin/sh\necho \"$(umask),$TZ,$LC_ALL,$LANG,$GIT_DIR,$CI,$ADDED,$1\"\n");
        assertTrue(java.toFile().setExecutable(true));
        ProcessBuilder caller =
                new ProcessBuilder(
                                "sh", "-c", "umask 077; exec \"$0\" 'an option'", SCRIPT.toString())
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        Map<String, String> variables = caller.environment();
        variables.put("TZ", "Pacific/Chatham");
        variables.put("LC_ALL", "POSIX");
        variables.put("LANG", "de_DE.UTF-8");
        variables.put("GIT_DIR", "/elsewhere");
        variables.put("CI", "true");
        variables.put("FOR_TESTS_JAVA_HOME", directory.resolve("a jdk").toString());
        variables.put("FOR_TESTS_ADDED", "two words");

        // when
        byte[] output = caller.start().getInputStream().readAllBytes();

        // then
        assertEquals(
                "0022,UTC,C.UTF-8,,,true,two words,an option\n",
                new String(output, StandardCharsets.UTF_8));
    }
}
