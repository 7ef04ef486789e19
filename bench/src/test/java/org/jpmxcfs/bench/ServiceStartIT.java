package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code bench/service/start.pl} gives each command a control group, and leaves none behind. */
@LongTest(Subject.BENCH)
class ServiceStartIT {
    private static final String PRINT_GROUP = "sed -n 's/^0:://p' /proc/self/cgroup";

    private String hierarchy;

    @BeforeEach
    void findHierarchy() throws IOException {
        Workplace.fresh(ServiceStartIT.class);
        hierarchy =
                CommandRun.of("findmnt", "--first-only", "-n", "-t", "cgroup2", "-o", "TARGET")
                        .out()
                        .strip();
        Prerequisites.require(!hierarchy.isEmpty(), "mounted control groups");
    }

    @Test
    void shouldGiveTwoServicesTheirOwnGroupsAndRemoveThemAfterAKill() throws IOException {
        // given
        List<Process> services = new ArrayList<>();
        List<String> groups = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Process service =
                    new ProcessBuilder(
                                    Daemon.SERVICE_START.toString(),
                                    "sh",
                                    "-c",
                                    PRINT_GROUP + "; exec cat")
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            services.add(service);
            groups.add(service.inputReader().readLine());
        }

        // when
        services.forEach(Process::destroyForcibly);

        // then
        assertNotEquals(groups.get(0), groups.get(1));
        groups.forEach(this::awaitRemoval);
    }

    @Test
    void shouldRunInAContainerWhoseGroupsAreReadOnly() {
        CommandRun run =
                CommandRun.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount -o remount,bind,ro \"$0\" && exec \"$@\"",
                        hierarchy,
                        Daemon.SERVICE_START.toString(),
                        "sh",
                        "-c",
                        PRINT_GROUP);

        awaitRemoval(run.requireSuccess().out().strip());
    }

    @Test
    void shouldLeaveNoGroupWhenBenchRunKillsWhatIsLeft() {
        // The benchmark ends as soon as its service runs, and leaves that behind.
        String benchmark =
                "read -r group < <(\"$0\" sh -c \"$1; exec sleep 600\"); echo \"$group\"";

        CommandRun run =
                CommandRun.of(
                        "bash",
                        "-c",
                        "source leave-nothing.sh; run bash -c \"$@\"",
                        "bench",
                        benchmark,
                        Daemon.SERVICE_START.toString(),
                        PRINT_GROUP);

        assertEquals(0, run.status(), run::toString);
        awaitRemoval(run.out().strip());
    }

    private void awaitRemoval(String group) {
        assertTrue(group.endsWith("/jpmxcfs.service"), group);
        Path parent = Path.of(hierarchy).resolve(Path.of(group).getParent().getFileName());
        Until.holds("the removal of " + parent, () -> Files.notExists(parent));
    }
}
