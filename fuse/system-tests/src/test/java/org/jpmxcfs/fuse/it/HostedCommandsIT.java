package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands that only read run in the daemon, and print what they print in a process of their own.
 */
class HostedCommandsIT {
    private static final String NO_JAVA = "-XX:+NoSuchOption";

    private static Daemon daemon;

    @BeforeAll
    static void start() throws IOException {
        daemon = Daemon.of(HostedCommandsIT.class);
        daemon.start();
        Files.writeString(daemon.mount("large"), "a line\n".repeat(140_000));
        for (int i = 0; i < 3; i++) {
            Files.copy(daemon.mount("large"), daemon.mount("large" + i));
        }
        Files.writeString(daemon.mount("storage.cfg"), "dir: größe\n\tnodes missing\n");
    }

    @AfterAll
    static void stop() throws IOException {
        daemon.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "history MOUNT/storage.cfg",
                "history storage.cfg --json --data-dir DATA",
                "blame MOUNT/storage.cfg",
                "diff MOUNT/storage.cfg",
                "show MOUNT/storage.cfg --at=-0s",
                "show MOUNT/storage.cfg --at=-0s --json",
                "history MOUNT/storage.cfg --patch",
                "log --data-dir=DATA",
                "check MOUNT",
                "health MOUNT",
                "health MOUNT --json"
            })
    void shouldPrintTheSameWithoutJava(String line) {
        String[] words = words(line);

        CommandRun hosted = hosted(words);

        assertFalse(hosted.out().isEmpty(), hosted::toString);
        assertEquals(InProcess.run(words), hosted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "history nosuch --mount=MOUNT",
                "history nosuch --json --mount=MOUNT",
                "history MOUNT --since=never",
                "blame MOUNT/nosuch.cfg",
                "diff MOUNT/storage.cfg --from=999999999",
                "show 999 --at=-0s --mount=MOUNT",
                "show MOUNT/storage.cfg",
                "log --folow"
            })
    void shouldFailTheSameWithoutJava(String line) {
        String[] words = words(line);

        CommandRun hosted = hosted(words);

        assertNotEquals(0, hosted.status(), hosted::toString);
        assertEquals(InProcess.run(words), hosted);
    }

    @Test
    void shouldShowTheStatusWithoutJava() {
        CommandRun status = hosted(words("status MOUNT"));

        assertTrue(status.out().contains(daemon.data().toString()), status::toString);
    }

    @Test
    void shouldLeaveToJavaWhatIsTooLargeAndGoOn() throws IOException {
        String[] words = words("diff MOUNT --from=1");

        assertTrue(needsJava(withoutJava(words)));
        assertNotEquals("", InProcess.run(words).requireSuccess().out());
        assertEquals(0, hosted(words("show MOUNT/storage.cfg --at=-0s")).status());
    }

    private static String[] words(String line) {
        return Stream.of(line.split(" "))
                .map(word ->
                        word.replace("MOUNT", daemon.mount().toString())
                                .replace("DATA", daemon.data().toString()))
                .toArray(String[]::new);
    }

    /** A cold daemon on a busy machine may run out of time. */
    private static CommandRun hosted(String... words) {
        AtomicReference<CommandRun> run = new AtomicReference<>();
        Until.holds(
                "the daemon runs " + List.of(words),
                () -> {
                    run.set(withoutJava(words));
                    return !needsJava(run.get());
                });
        return run.get();
    }

    private static CommandRun withoutJava(String... words) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "-u",
                                "TZ",
                                "JPMXCFS_JAVA_OPTS=" + NO_JAVA,
                                Daemon.launcher().toString()));
        command.addAll(List.of(words));
        return CommandRun.of(CommandRun.LIMIT, command);
    }

    private static boolean needsJava(CommandRun run) {
        return run.err().contains("NoSuchOption");
    }
}
