package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.Test;

/** On a machine whose {@code /proc} hides processes, as guides for hardening advise. */
@LongTest(Subject.SERVICE)
class HiddenProcessesIT {
    private static final String CAPABILITIES = "CapabilityBoundingSet=";

    @Test
    void shouldNameAuthorsWithTheCapabilitiesOfTheService() throws IOException {
        // given
        Path root = Workplace.fresh(HiddenProcessesIT.class);
        try (Daemon daemon = Daemon.at(root)) {
            String mount = ShellWord.of(daemon.mount());
            String script =
                    String.join(
                            " && ",
                            "mount -o remount,hidepid=2,gid=4242 /proc",
                            "setpriv --bounding-set=-all,%1$s %2$s mount %3$s --data-dir=%4$s --run-dir=%5$s"
                                    + " --node=a --local --no-ipc",
                            "echo a >%3$s/storage.cfg",
                            "%2$s history %3$s/storage.cfg",
                            "%2$s umount %3$s");

            // when
            CommandRun run =
                    CommandRun.of(
                            "unshare",
                            "--mount",
                            "--pid",
                            "--fork",
                            "--mount-proc",
                            "sh",
                            "-c",
                            script.formatted(
                                    capabilities(),
                                    ShellWord.of(Daemon.launcher()),
                                    mount,
                                    ShellWord.of(daemon.data()),
                                    ShellWord.of(root)));

            // then
            run.requireSuccess();
            assertTrue(run.out().contains("root (sh)"), run::toString);
        }
    }

    /** Those that the unit leaves to the service, as setpriv(1) takes them. */
    private static String capabilities() throws IOException {
        try (InputStream unit = ServiceUnit.class.getResourceAsStream("jpmxcfs.service")) {
            String line =
                    new String(unit.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(text -> text.startsWith(CAPABILITIES))
                            .findFirst()
                            .orElseThrow();
            return Arrays.stream(line.substring(CAPABILITIES.length()).split(" "))
                    .map(name -> name.replaceFirst("CAP_", "+").toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(","));
        }
    }
}
