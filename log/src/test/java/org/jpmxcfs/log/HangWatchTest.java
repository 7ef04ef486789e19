package org.jpmxcfs.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs tests that hang, in a JVM of their own. */
@Tag("slow")
class HangWatchTest {
    private static final String MAY_HANG = "may.hang";

    @TempDir private Path directory;

    @EnabledIfSystemProperty(named = MAY_HANG, matches = "true")
    static final class IgnoringInterrupts {
        @Test
        void shouldHang() {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @EnabledIfSystemProperty(named = MAY_HANG, matches = "true")
    static final class OwnTimeout {
        @Test
        @Timeout(6)
        void shouldHang() {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @EnabledIfSystemProperty(named = MAY_HANG, matches = "true")
    static final class HangingConstructor {
        HangingConstructor() throws InterruptedException {
            new Semaphore(0).acquire();
        }

        @Test
        void shouldNeverBegin() {}
    }

    /** Runs the test class with the given name. */
    public static void main(String[] arguments) {
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(arguments[0]))
                                .build());
    }

    @ParameterizedTest
    @CsvSource({
        "IgnoringInterrupts, IgnoringInterrupts.shouldHang, IgnoringInterrupts.shouldHang(, 6",
        "OwnTimeout, OwnTimeout.shouldHang, OwnTimeout.shouldHang(, 7",
        "HangingConstructor, HangingConstructor, HangingConstructor.<init>(, 6"
    })
    @LongTest(Subject.BENCH)
    void shouldEndTheJvmWithTheNameAndTheStackOfTheTest(
            String testClass, String name, String frame, int seconds)
            throws IOException, InterruptedException {
        // given
        Path errors = directory.resolve("errors");
        ProcessBuilder java =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-D" + MAY_HANG + "=true",
                                "-D" + HangWatch.TIMEOUT + "default=5s",
                                "-cp",
                                System.getProperty("java.class.path"),
                                HangWatchTest.class.getName(),
                                HangWatchTest.class.getName() + "$" + testClass)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(errors.toFile());

        // when
        Process run = java.start();
        boolean hasEnded = run.waitFor(2, TimeUnit.MINUTES);
        run.destroyForcibly();

        // then
        String report = Files.readString(errors);
        assertTrue(hasEnded, report);
        assertEquals(1, run.exitValue(), report);
        assertTrue(
                report.contains(
                        "[ERROR] HangWatchTest$%s: hangs for %d s".formatted(name, seconds)),
                report);
        assertTrue(report.contains("org.jpmxcfs.log.HangWatchTest$" + frame), report);
    }
}
