package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The version of a checkout, as {@code fuse/src/build/version} prints it, and as apt sorts it. */
class SourceVersionTest {
    private static final Path SCRIPT = Path.of("../src/build/version");

    @TempDir private Path checkout;

    @BeforeEach
    void makeCheckout() throws IOException {
        Path script = checkout.resolve("fuse/src/build/version");
        Files.createDirectories(script.getParent());
        Files.copy(SCRIPT, script, StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(Path.of("../../pom.xml"), checkout.resolve("pom.xml"));
    }

    @Test
    void shouldRiseWithEachCommitAndAboveAllReleasedVersions() throws Exception {
        // given
        List<String> versions =
                new ArrayList<>(List.of("1.0.0~20261221093000.abcdef0123", "1.0.0~snapshot"));
        run("git", "init", "--quiet");

        // when
        commit("2026-01-01T10:59:59+01:00");
        versions.add(version());
        commit("2026-01-01T10:00:00Z");
        versions.add(version());
        Files.writeString(
                checkout.resolve("pom.xml"), "<!-- changed -->", StandardOpenOption.APPEND);
        versions.add(version());

        // then
        String commit = run("git", "rev-parse", "--short=10", "HEAD");
        assertEquals("1.0.0+20260101100000." + commit, versions.get(3));
        assertTrue(versions.get(4).endsWith("." + commit + ".changed"), versions::toString);
        for (int i = 1; i < versions.size(); i++) {
            run("dpkg", "--compare-versions", versions.get(i - 1), "lt", versions.get(i));
        }
    }

    @Test
    void shouldTakeItsNumberFromTheHighestTagOfARelease() throws Exception {
        // given
        run("git", "init", "--quiet");
        commit("2026-01-01T10:00:00Z");
        run("git", "tag", "v1.0.9");
        commit("2026-01-02T10:00:00Z");

        // when
        run("git", "tag", "v1.0.10");
        run("git", "tag", "v2-trial");
        String tagged = version();
        commit("2026-01-03T10:00:00Z");
        String later = version();
        run("git", "checkout", "--quiet", "v1.0.9");

        // then
        assertTrue(tagged.startsWith("1.0.10+20260102100000."), tagged);
        assertTrue(later.startsWith("1.0.10+20260103100000."), later);
        assertTrue(version().startsWith("1.0.9+20260101100000."), version());
    }

    @Test
    void shouldHaveATimeAloneWithoutARepository() throws Exception {
        assertTrue(version().matches("1\\.0\\.0\\+\\d{14}"), version());
    }

    private String version() throws Exception {
        return run(checkout.resolve("fuse/src/build/version").toString());
    }

    private void commit(String time) throws Exception {
        run("git", "add", ".");
        run(
                "env",
                "GIT_COMMITTER_DATE=" + time,
                "git",
                "-c",
                "user.name=x",
                "-c",
                "user.email=x@example.com",
                "commit",
                "--quiet",
                "--allow-empty",
                "--message=x");
    }

    private String run(String... command) throws Exception {
        Prerequisites.requireProgram("git", "git");
        Process process =
                new ProcessBuilder(command)
                        .directory(checkout.toFile())
                        .redirectErrorStream(true)
                        .start();
        String out =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, process.waitFor(), () -> String.join(" ", command) + ": " + out);
        return out;
    }
}
