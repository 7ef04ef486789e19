package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.control.ControlClient;
import org.jpmxcfs.fuse.control.ControlServer;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher in an installed layout, with a script in the place of Java. */
@Tag("slow")
class LauncherTest {
    private static final int SECONDS_MAX = 120;
    private static final String MAKES = "-XX:AOTCacheOutput=";
    private static final String MAKE =
            "for word in $*; do case $word in " + MAKES + "*) echo >${word#*=};; esac; done;";
    private static final int OTHER_USER = 65534;
    private static final String SAY = "printf '%s\\n' \"$@\"";

    @TempDir Path dir;

    private String mountTimeout = "" + SECONDS_MAX;
    private String javaOptions = "";
    private Map<String, String> variables = Map.of();
    private Path crashes;

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(dir.resolve("share"));
        for (String script : List.of("jpmxcfs", "jpmxcfs-ask.pl", "jpmxcfs-train.sh")) {
            Files.copy(
                    Path.of("../bin", script),
                    dir.resolve("share").resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createFile(dir.resolve("share/jpmxcfs.jar"));
        Files.writeString(dir.resolve("share/build-id"), "one\n");
        Files.writeString(dir.resolve("share/version"), "1.0.0+x\n");
        Files.createDirectories(dir.resolve("java/bin"));
        crashes = Files.createDirectories(dir.resolve("tmp"));
        Files.writeString(dir.resolve("java/release"), "JAVA_VERSION=\"25.0.3\"\n");
        setFreeMebibytes(512);
    }

    /** After a mount, a background job of the launcher still writes to the test directory. */
    @AfterEach
    void awaitBackgroundWork() {
        assertTrue(Polling.await(Duration.ofSeconds(SECONDS_MAX), () -> !isLauncherRunning()));
    }

    @Test
    void shouldRunTheJarBesideItWhenCalledThroughALink() throws Exception {
        // given
        java(SAY);
        Files.createDirectory(dir.resolve("bin"));
        Path link = dir.resolve("bin/jpmxcfs");
        Files.createSymbolicLink(link, Path.of("../share/jpmxcfs"));

        // when
        CommandRun run = launch(link, "status", "/a b");

        // then
        List<String> arguments = run.out().lines().toList();
        assertTrue(arguments.contains("-Djpmxcfs.version=1.0.0+x"), run::toString);
        assertTrue(arguments.contains("-Djdk.lang.Process.launchMechanism=FORK"), run::toString);
        int jar = arguments.indexOf("-jar");
        assertEquals(
                List.of(dir.resolve("share/jpmxcfs.jar").toString(), "status", "/a b"),
                arguments.subList(jar + 1, arguments.size()));
        assertEquals(0, run.status());
    }

    @Test
    @NeedsRoot
    void shouldPassEachByteBetweenTheDaemonAndTheUserWithoutJava() throws Exception {
        // given
        String word = "a \"b\"\n\\c";
        String text = "grüße\0\n".repeat(10_000) + "x";
        List<Request.Run> asked = new CopyOnWriteArrayList<>();

        // when
        CommandRun run =
                launchBeside(
                        request -> {
                            asked.add(request);
                            return output(2, text, "no", false);
                        },
                        "show",
                        word);

        // then
        assertEquals(new CommandRun(2, text, "no"), run);
        List<String> words = List.of("show", word, dir.toString());
        String here = Path.of("").toRealPath().toString();
        assertEquals(List.of(new Request.Run(words, here, 0, false, false, "one")), asked);
    }

    @Test
    @NeedsRoot
    void shouldStartJavaOnAMachineWithOnlyPerlBase() throws Exception {
        Files.writeString(Files.createDirectory(dir.resolve("MIME")).resolve("Base64.pm"), "die");
        variables = Map.of("PERL5LIB", dir.toString());

        CommandRun run = launchBeside(request -> output(0, "answered", "", false), "diff");

        assertEquals(new CommandRun(0, "started\n", ""), run);
    }

    @Test
    @NeedsRoot
    void shouldStartJavaIfTheDaemonRefuses() throws Exception {
        CommandRun run =
                launchBeside(
                        request -> {
                            throw new RefusedException("too large", "");
                        },
                        "diff");

        assertEquals(new CommandRun(0, "started\n", ""), run);
    }

    @Test
    @NeedsRoot
    void shouldStartJavaIfTheDaemonIsStuck() throws Exception {
        Semaphore goOn = new Semaphore(0);

        CommandRun run =
                launchBeside(
                        request -> {
                            goOn.acquireUninterruptibly();
                            return output(0, "late", "", false);
                        },
                        "health");
        goOn.release();

        assertEquals(new CommandRun(0, "started\n", ""), run);
    }

    @Test
    @NeedsRoot
    void shouldStartJavaAndLeaveNoProcessIfOnlyTheMountIsStuck() throws Exception {
        // given a file whose reader waits until somebody writes
        assertEquals(0, new ProcessBuilder("mkfifo", dir + "/.jpmxcfs").start().waitFor());

        // when
        CommandRun run = launchBeside(request -> output(0, "OK", "", true), "health");

        // then; and no process of the launcher is left after each test
        assertEquals(new CommandRun(0, "started\n", ""), run);
    }

    private static Request.Output output(int status, String out, String err, boolean hasMount) {
        return new Request.Output(
                status,
                out.getBytes(StandardCharsets.UTF_8),
                err.getBytes(StandardCharsets.UTF_8),
                "",
                hasMount);
    }

    /**
     * Runs a command about the test's directory, for which this handler is the daemon. Only root
     * may ask it.
     */
    private CommandRun launchBeside(
            Handlers.Handler<Request.Run, Request.Output> daemon, String... words)
            throws Exception {
        java("echo started");
        Handlers handlers = new Handlers();
        Request.Run probe = new Request.Run(List.of(), "", 0, false, false, "");
        handlers.answer(
                Request.Run.class,
                request ->
                        request.equals(probe) ? output(0, "", "", false) : daemon.handle(request));
        try (ControlServer server = new ControlServer(DaemonSockets.of(dir), handlers)) {
            server.start(true);
            ControlClient.ask(dir, probe); // loads classes, for which the launcher would not wait
            return launch(
                    Stream.concat(Stream.of(words), Stream.of(dir.toString()))
                            .toArray(String[]::new));
        }
    }

    @Test
    void shouldMountWithTheOptionsOfTheOriginalUnderItsName() throws Exception {
        // given
        java("echo \"mounted $*\"");
        Path link = dir.resolve("pmxcfs");
        Files.createSymbolicLink(link, Path.of("share/jpmxcfs"));

        // when
        CommandRun run = launch(link, "-l", "-d");

        // then
        assertTrue(run.out().endsWith(" mount --detached /etc/pve -l -d\n"), run::toString);
        assertTrue(run.out().contains(" -Djpmxcfs.name=pmxcfs "), run::toString);
        assertEquals("", run.err());
    }

    @Test
    void shouldReturnWhenTheDaemonSaysItIsMountedAndLeaveItRunning() throws Exception {
        // given
        Path pid = dir.resolve("pid");
        String makesNoArchive = "case $* in *" + MAKES + "*) exit 1;; esac;";
        java(makesNoArchive + "echo $$ >" + pid + "; echo 'mounted on /mnt/pve'; exec sleep 60");

        // when
        CommandRun run = launch("mount", "/mnt/pve");

        // then
        ProcessHandle daemon = daemon(pid).orElseThrow();
        assertEquals("jpmxcfs: mounted on /mnt/pve\n", run.out());
        assertEquals(0, run.status());
        assertTrue(daemon.isAlive());
        daemon.destroyForcibly();
    }

    @Test
    void shouldShowTheReasonWhenTheDaemonCannotStart() throws Exception {
        // given
        java("echo 'jpmxcfs: group www-data is missing' >&2; exit 1");

        // when
        CommandRun run = launch("mount");

        // then
        assertEquals(new CommandRun(1, "", "jpmxcfs: group www-data is missing\n"), run);
    }

    @Test
    void shouldTellTheSignalWhenTheDaemonIsKilledWhileItStarts() throws Exception {
        // given: the launcher waits already, since Bash can miss the status of an earlier end
        java("while grep -q '^State:.[RD]' /proc/$PPID/status; do :; done; kill -9 $$");

        // when
        CommandRun run = launch("mount");

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("killed by signal 9"), run.err());
    }

    @Test
    void shouldStopTheDaemonWhenItDoesNotMountInTime() throws Exception {
        // given
        Path pid = dir.resolve("pid");
        java("echo $$ >" + pid + "; exec sleep 60");
        mountTimeout = "2";

        // when
        CommandRun run = launch("mount");

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("not mounted after 2 s"), run.err());
        daemon(pid).ifPresent(Workplace::awaitEnd);
    }

    @Test
    void shouldWaitForADaemonWhileItsReplayAdvances() throws Exception {
        // given
        java(
                "case $* in *"
                        + MAKES
                        + "*) exit 1;; esac;"
                        + "for n in 1 2 3 4 5 6; do echo \"jpmxcfs: reading the journal: $n entries\"; sleep 1; done;"
                        + "echo 'mounted on /mnt/pve'");
        mountTimeout = "5";

        // when
        CommandRun run = launch("mount");

        // then
        assertEquals(0, run.status(), run::toString);
        assertTrue(run.err().contains("reading the journal: 6 entries"), run::toString);
    }

    @Test
    void shouldStopADaemonWhoseReplayHangsWhateverElseItPrints() throws Exception {
        // given
        java(
                "echo 'jpmxcfs: reading the journal: 1 entries'; while echo warning; do sleep 0.2; done");
        mountTimeout = "2";

        // when
        CommandRun run = launch("mount");

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("not mounted after 2 s without progress"), run::toString);
    }

    @Test
    void shouldUseTheSecondCompilerOnlyToReadTheWholeJournal() throws Exception {
        java("case $* in *TieredStopAtLevel=1*) echo first;; *) echo second;; esac");

        assertEquals("second\n", launch("journal", "verify").out());
        assertEquals("second\n", launch("journal", "repair").out());
        assertEquals("first\n", launch("journal", "stat").out());
        assertEquals("first\n", launch("journal").out());
    }

    @ParameterizedTest
    @CsvSource({
        ":/etc/localtime, unset",
        "'', UTC",
        ":/usr/share/zoneinfo/Asia/Tokyo, Asia/Tokyo",
        "GMT+5, GMT+5"
    })
    void shouldGiveJavaAZoneThatItUnderstands(String given, String passed) throws Exception {
        java("echo ${TZ-unset}");
        variables = Map.of("TZ", given);

        assertEquals(passed + "\n", launch("journal", "stat").out());
    }

    @Test
    void shouldTellJavaTheOffsetsOfDateUnlessItsZoneWasChosen() throws Exception {
        java(SAY + " | sed -n 's/^-Djpmxcfs.offsets=//p'");
        variables = Map.of("TZ", "GMT+5");

        String offsets = launch("journal", "stat").out();
        assertTrue(offsets.matches("([0-9]+-0500,){3}\n"), offsets);
        javaOptions = "-Duser.timezone=UTC";
        assertEquals("", launch("journal", "stat").out());
    }

    @Test
    void shouldLimitTheCompilerThreadsUnlessTheUserChoosesTheirNumber() throws Exception {
        // given the Java of this test on 256 processors, which prints its number of such threads
        java(
                """
                '%s/bin/java' -XX:ActiveProcessorCount=256 $(%s | grep '^-XX:') -XX:+PrintFlagsFinal -version |
                    sed -n 's/.* CICompilerCount *= \\([0-9]*\\).*/\\1/p'
                """
                        .formatted(System.getProperty("java.home"), SAY));

        // then
        assertEquals("2\n", launch("mount", "-f").out());
        assertEquals("2\n", launch("journal", "stat").out());
        javaOptions = "-XX:CICompilerCount=4";
        assertEquals("4\n", launch("mount", "-f").out());
    }

    @Test
    void shouldStayInTheForegroundWhenAsked() throws Exception {
        // given
        java("echo \"$@\"; exit 3");

        // when
        CommandRun run = launch("mount", "-lf", "/mnt/pve");

        // then
        assertEquals(3, run.status());
        assertFalse(run.out().contains("--detached"), run.out());
    }

    @Test
    void shouldKeepTheNewestReportsOfCrashesOnly() throws Exception {
        // given
        java("echo 'mounted on /mnt/pve'");
        for (int i = 1; i <= 7; i++) {
            Path report = Files.createFile(dir.resolve("tmp/jpmxcfs-crash-" + i + ".log"));
            Files.setLastModifiedTime(report, FileTime.fromMillis(i * 10_000L));
        }

        // when
        launch("mount");

        // then
        try (Stream<Path> left = Files.list(dir.resolve("tmp"))) {
            assertEquals(5, left.filter(file -> file.toString().endsWith(".log")).count());
        }
        assertTrue(Files.exists(dir.resolve("tmp/jpmxcfs-crash-3.log")));
    }

    /** Java writes memory into them, and lets everybody read them. */
    @Test
    void shouldLetOnlyItsOwnerReadReportsOfCrashes() throws Exception {
        java("echo 'mounted on /mnt/pve'");
        crashes = dir.resolve("crashes");

        launch("mount");

        assertEquals(
                "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(crashes)));
    }

    @Test
    void shouldLetOnlyItsOwnerReadTheSettingsAndTheirCopy() throws Exception {
        Path settings = Files.writeString(dir.resolve("settings"), "PASSWORD=a\n");
        Files.setPosixFilePermissions(settings, PosixFilePermissions.fromString("rw-r--r--"));
        Path copy = dir.resolve("copy");

        launch("--copy-settings", settings.toString(), copy.toString());

        for (Path file : List.of(settings, copy)) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @Test
    void shouldPassOverAJavaThatIsTooOld() throws Exception {
        // given
        java("echo this one is too old");
        Files.writeString(dir.resolve("java/release"), "JAVA_VERSION=\"21.0.8\"\n");

        // when
        CommandRun run = launch("history");

        // then: the machine's own Java runs instead, and can make nothing of an empty jar
        assertFalse(run.out().contains("too old"), run.out());
        assertEquals(1, run.status());
    }

    /** Only root's mount namespace can hide the machine's own Java. */
    @Test
    @NeedsRoot
    void shouldFallBackOnTheJavaThatHasInstalledACopy() throws Exception {
        // given
        java(SAY);
        Files.createSymbolicLink(dir.resolve("path/java"), dir.resolve("path/df"));
        String launch =
                "unshare --mount sh -c 'mount -t tmpfs none /usr/lib/jvm 2>/dev/null;"
                        + " exec env -i PATH=%s/path:/usr/bin JPMXCFS_CRASH_DIR=%s %1$s/share/jpmxcfs undo'"
                                .formatted(dir, crashes);

        // when
        String without = bash(launch);
        Files.createSymbolicLink(dir.resolve("share/java"), dir.resolve("java"));
        String linked = bash(launch);

        // then
        assertTrue(without.matches("jpmxcfs: no Java 25 .*openjdk-25-jre-headless.*"), without);
        assertTrue(linked.endsWith("\nundo"), linked);
    }

    @Test
    void shouldUseTheArchiveOfClassesOfThisBuildWhateverTheDatesAre() throws Exception {
        // given
        java(MAKE + SAY);
        launch("--make-class-archive");
        Path archive = dir.resolve("share/classes-25.aot");
        Files.setLastModifiedTime(archive, FileTime.from(Instant.EPOCH));

        // when
        CommandRun same = launch("history");
        Files.writeString(dir.resolve("share/build-id"), "another\n");
        CommandRun other = launch("history");

        // then
        String uses = "-XX:AOTCache=" + archive;
        assertTrue(same.out().contains(uses), same.out());
        assertFalse(other.out().contains(uses), other.out());
    }

    @Test
    void shouldPreferTheArchiveOfAnUndoForThatCommandAlone() throws Exception {
        // given
        java(MAKE + SAY);
        launch("--make-class-archive", "--local");
        CommandRun without = launch("undo");
        for (String ending : List.of(".aot", ".aot.key", ".aot.sum")) {
            Files.copy(
                    dir.resolve("share/classes-25" + ending),
                    dir.resolve("share/classes-25-undo" + ending));
        }

        // when
        CommandRun undo = launch("undo");
        CommandRun other = launch("query");

        // then
        assertTrue(without.out().contains("classes-25.aot"), without.out());
        assertTrue(undo.out().contains("classes-25-undo.aot"), undo.out());
        assertTrue(other.out().contains("classes-25.aot"), other.out());
    }

    /** With such code, Java dies of SIGILL after a move to an older processor. */
    @Test
    void shouldNeitherStoreNorLoadMachineCodeInTheArchiveOfClasses() throws Exception {
        // given
        Path calls = dir.resolve("calls");
        java(MAKE + "echo \"$*\" >>" + calls);

        // when
        launch("--make-class-archive", "--local");
        launch("mount", "--local", "--foreground");
        launch("history");

        // then
        List<String> lines = Files.readAllLines(calls);
        assertTrue(lines.get(0).contains("-XX:AOTCacheOutput="), lines::toString);
        assertTrue(lines.get(lines.size() - 1).contains("-XX:AOTCache="), lines::toString);
        for (String line : lines) {
            assertTrue(line.contains(" -XX:-AOTAdapterCaching -XX:-AOTStubCaching "), line);
        }
    }

    @Test
    void shouldBeginCommandsWithASmallHeapThatCanGrowOnALargeHost() throws Exception {
        // given
        realJava();

        for (String command : List.of("history", "undo", "audit")) {
            // when
            String flags = launch(command).out();

            // then
            assertTrue(mebibytes("InitialHeapSize", flags) <= 256, command);
            assertTrue(mebibytes("MaxNewSize", flags) <= 32, command);
            assertTrue(mebibytes("MaxHeapSize", flags) >= 16 << 10, command);
        }
    }

    @Test
    void shouldRunACommandWithASmallLimitOfTheHeap() throws Exception {
        realJava();
        javaOptions = "-Xmx24m";

        CommandRun run = launch("history");

        assertEquals(0, run.status(), run::toString);
        assertEquals(24, mebibytes("MaxHeapSize", run.out()));
    }

    /** The real Java on a host with 128 GiB, which only prints its settings. */
    private void realJava() throws IOException {
        java(
                "exec "
                        + System.getProperty("java.home")
                        + "/bin/java -XX:MaxRAM=128g -XX:+PrintFlagsFinal $(printf '%s\\n' \"$@\" | grep ^-X) -version");
    }

    private static long mebibytes(String flag, String flags) {
        Matcher value = Pattern.compile(" " + flag + " += (\\d+)").matcher(flags);
        assertTrue(value.find(), flag);
        return Long.parseLong(value.group(1)) >> 20;
    }

    @Test
    void shouldHaveAnArchiveOfClassesForMembersOfAClusterAlone() throws Exception {
        // given
        java(MAKE + SAY);
        String data = "--data-dir=" + dir.resolve("data");
        Files.createDirectories(dir.resolve("data/cluster"));
        launch("--make-class-archive", data);

        // when
        CommandRun member = launch("mount", "--foreground", data);
        CommandRun alone = launch("mount", "--foreground", data, "--local");

        // then
        String uses = "-XX:AOTCache=" + dir.resolve("share/classes-25-netty.aot");
        assertTrue(member.out().contains(uses), member.out());
        assertFalse(alone.out().contains("-XX:AOTCache="), alone.out());
    }

    @Test
    void shouldStartAMemberWithTheArchiveOfANodeAloneUntilItHasItsOwn() throws Exception {
        // given
        java(MAKE + SAY);
        String data = "--data-dir=" + dir.resolve("data");
        Files.createDirectories(dir.resolve("data/cluster"));
        launch("--make-class-archive", "--local");

        // when
        CommandRun first = launch("mount", "--foreground", data);
        launch("--make-class-archive", data);
        CommandRun second = launch("mount", "--foreground", data);

        // then
        String uses = "-XX:AOTCache=" + dir.resolve("share/classes-25");
        assertTrue(first.out().contains(uses + ".aot"), first.out());
        assertTrue(second.out().contains(uses + "-netty.aot"), second.out());
    }

    @Test
    void shouldNotMeetTheClusterOfThisMachineWhileItMakesTheArchiveOfClasses() throws Exception {
        // given
        Path said = dir.resolve("said");
        java(MAKE + SAY + " >" + said);

        // when
        launch("--make-class-archive", "--local");

        // then
        List<String> arguments = Files.readAllLines(said);
        assertTrue(arguments.contains("--engine=local"), arguments::toString);
        String conf = "--corosync-conf=" + dir.resolve("tmp");
        assertTrue(arguments.stream().anyMatch(it -> it.startsWith(conf)), arguments::toString);
    }

    @Test
    void shouldStartWithoutADamagedArchiveOfClassesAndReplaceIt() throws Exception {
        // given
        java(MAKE + SAY);
        launch("--make-class-archive", "--local");
        Path archive = dir.resolve("share/classes-25.aot");
        Files.write(archive, new byte[] {0});

        // when
        CommandRun damaged = launch("mount", "--foreground", "--local");
        launch("--make-class-archive", "--local");
        CommandRun replaced = launch("mount", "--foreground", "--local");

        // then
        assertFalse(damaged.out().contains("-XX:AOTCache="), damaged::toString);
        assertTrue(damaged.err().contains(archive + " was damaged"), damaged::toString);
        assertTrue(replaced.out().contains("-XX:AOTCache=" + archive), replaced::toString);
        assertEquals("", replaced.err());
    }

    @Test
    @NeedsRoot
    void shouldReplaceADamagedArchiveOfClassesBehindTheStartOfADaemon() throws Exception {
        // given
        Prerequisites.requireFuse(); // archives are made with a mount
        java(MAKE + "echo 'mounted on /mnt/pve'");
        launch("--make-class-archive", "--local");
        Path archive = dir.resolve("share/classes-25.aot");
        Files.write(archive, new byte[] {0});

        // when
        launch("mount", "--local");

        // then
        awaitFile(dir.resolve("share/classes-25.aot.key"));
        assertEquals("\n", Files.readString(archive));
    }

    @Test
    void shouldDeleteUselessArchivesButMakeNoneOnANearlyFullDisk() throws Exception {
        // given
        java(MAKE);
        launch("--make-class-archive", "--local");
        Files.createFile(dir.resolve("share/classes-21-netty.jsa"));
        Files.writeString(dir.resolve("share/classes-25-undo.aot.key"), "one\nan older Java");
        Files.write(dir.resolve("share/classes-25.aot"), new byte[] {0});
        setFreeMebibytes(511);

        // when
        CommandRun run = launch("--make-class-archive", "--local");

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("less than 512 MiB free"), run::toString);
        assertEquals(List.of(), archiveFiles());
    }

    @ParameterizedTest
    @CsvSource({
        "mount --foreground -l, 512, -Xss1m, true",
        "observe, 512, -Xss1m, true",
        "observe, 511, -Xss1m, false",
        "observe, 512, -Xshare:off, false"
    })
    @NeedsRoot
    void shouldHaveAUnitMakeAMissingArchiveLaterIfThatCanSucceed(
            String command, int freeMebibytes, String options, boolean isScheduled)
            throws Exception {
        // given: only the archives of the history process and of undo are missing
        Prerequisites.requireFuse();
        java(MAKE);
        launch("--make-class-archive");
        launch("--make-class-archive", "--local");
        Files.delete(dir.resolve("share/classes-25-history.aot.failed"));
        Path scheduled = dir.resolve("scheduled");
        Path lock = dir.resolve("daemon.lock");
        standIn(
                "systemd-run",
                "ls -l /proc/$$/fd/ >%1$s.new; mv %1$s.new %1$s".formatted(scheduled));
        setFreeMebibytes(freeMebibytes);
        javaOptions = options;
        variables =
                Map.of(
                        "NOTIFY_SOCKET",
                        dir.resolve("notify").toString(),
                        "JPMXCFS_GUARD_LOCK",
                        lock.toString());

        // when
        launch(command.split(" "));

        // then
        if (isScheduled) {
            awaitFile(scheduled);
            assertFalse(Files.readString(scheduled).contains(lock.toString()), "the guard's lock");
        }
        awaitBackgroundWork();
        assertEquals(isScheduled, Files.exists(scheduled));
    }

    /** The checksum may wait for a busy disk, and the guard would end the mount meanwhile. */
    @Test
    void shouldLockForTheGuardBeforeTheChecksumAndKeepTheArchiveIfThatIsKilled() throws Exception {
        // given
        java(MAKE + SAY);
        launch("--make-class-archive", "--local");
        Path lock = dir.resolve("daemon.lock");
        Path locked = dir.resolve("locked");
        standIn("cksum", "flock --nonblock %s true || touch %s; exit 137".formatted(lock, locked));
        variables = Map.of("NOTIFY_SOCKET", "/nowhere", "JPMXCFS_GUARD_LOCK", lock.toString());

        // when
        CommandRun run = launch("mount", "--foreground", "--local");

        // then
        assertTrue(Files.exists(locked));
        assertFalse(run.out().contains("-XX:AOTCache="), run::toString);
        assertTrue(Files.exists(dir.resolve("share/classes-25.aot")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JPMXCFS_JAVA_OPTS",
                "JAVA_TOOL_OPTIONS",
                "JDK_JAVA_OPTIONS",
                "_JAVA_OPTIONS"
            })
    void shouldUseNoArchiveBesideAnOptionThatJavaRejectsWithOne(String variable) throws Exception {
        java(MAKE + SAY);
        launch("--make-class-archive", "--local");
        variables = Map.of(variable, "-Xshare:off");

        CommandRun run = launch("mount", "--foreground", "--local");

        assertTrue(run.out().contains("--foreground"), run::toString);
        boolean isArgument = variable.equals("JPMXCFS_JAVA_OPTS"); // Java reads the others itself
        assertEquals(isArgument, run.out().contains("-Xshare:off"), run::toString);
        assertFalse(run.out().contains("-XX:AOTCache="), run::toString);
    }

    @Test
    void shouldLetNoCommandReportACrashInItsWorkingDirectory() throws Exception {
        // given
        java(SAY);
        Path wanted = dir.resolve("crashes");

        // when
        crashes = wanted;
        CommandRun usual = launch("undo");
        crashes = dir.resolve("share/version/crashes");
        CommandRun withoutDirectory = launch("undo");

        // then
        assertTrue(
                usual.out().contains("-XX:ErrorFile=" + wanted + "/jpmxcfs-crash-command-"),
                usual::toString);
        assertEquals(
                PosixFilePermissions.fromString("rwx------"),
                Files.getPosixFilePermissions(wanted));
        assertTrue(
                withoutDirectory.out().contains("-XX:ErrorFile=/dev/null\n"),
                withoutDirectory::toString);
    }

    @Test
    void shouldSayInOneLineThatNoArchiveOfClassesCanBeMadeAndLeaveNothing() throws Exception {
        // given: Java leaves the file in which it has recorded the training
        java(MAKE.replace("${word#*=}", "${word#*=}.config") + "exit 1");

        // when
        CommandRun run = launch("--make-class-archive", "--local");

        // then
        assertEquals(1, run.status());
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(run.err().contains("all works without"), run.err());
        assertEquals(List.of("classes-25.aot.failed"), archiveFiles());
        try (Stream<Path> left = Files.list(dir.resolve("tmp"))) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    @NeedsRoot
    void shouldTryOnlyOnceForEachBuildToMakeTheArchiveOfClasses() throws Exception {
        // given
        Prerequisites.requireFuse(); // archives are made with a mount
        Path tries = dir.resolve("tries");
        java(
                "case $* in *"
                        + MAKES
                        + "*) echo >>"
                        + tries
                        + "; exit 1;; esac;"
                        + "echo 'mounted on /mnt/pve'");

        // when
        launch("mount");
        Path failed = dir.resolve("share/classes-25.aot.failed");
        awaitFile(failed);
        launch("mount");
        Files.writeString(dir.resolve("share/build-id"), "another\n");
        CommandRun forced = launch("--make-class-archive");

        // then
        assertEquals(1, forced.status());
        assertEquals(2, Files.readAllLines(tries).size());
    }

    @Test
    void shouldRefuseASystemThatIsNotLinux() throws Exception {
        String mac = "uname() { echo Darwin; }; export -f uname; OSTYPE=darwin24 ";

        String said = bash(mac + dir.resolve("share/jpmxcfs") + " mount; echo $?");

        assertTrue(said.matches("jpmxcfs: .* needs Linux, and this system is Darwin; .*\n1"), said);
    }

    @Test
    void shouldAdviseALinkIfItWasCopiedAlone() throws Exception {
        Files.delete(dir.resolve("share/jpmxcfs.jar"));

        CommandRun run = launch("undo");

        assertEquals(1, run.status());
        assertTrue(run.err().contains("replace this copy with a link"), run::toString);
    }

    @Test
    void shouldRunWhenItIsStartedWithSh() throws Exception {
        java(SAY);

        CommandRun run = launch(Path.of("sh"), dir.resolve("share/jpmxcfs").toString(), "undo");

        assertTrue(run.out().endsWith("\nundo\n"), run::toString);
    }

    @Test
    void shouldRunInACheckoutThatAsksForWindowsLineEnds() throws Exception {
        // given
        Prerequisites.requireProgram("git", "git");
        java(SAY);
        Files.copy(Path.of("../../.gitattributes"), dir.resolve("share/.gitattributes"));
        String checkOut =
                "unset ${!GIT_*}; cd %s/share && git init -q && git add . && git -c core.autocrlf=true checkout-index -a --prefix=../clone/";
        bash(checkOut.formatted(dir));

        // when
        CommandRun run = launch(dir.resolve("clone/jpmxcfs"), "undo");

        // then
        assertTrue(run.out().endsWith("\nundo\n"), run::toString);
    }

    @Test
    void shouldCommitNoWindowsLineEnds() throws Exception {
        Prerequisites.requireProgram("git", "git");
        Path clone = Files.createDirectory(dir.resolve("edited"));
        Files.copy(Path.of("../../.gitattributes"), clone.resolve(".gitattributes"));
        Files.writeString(clone.resolve("script"), "a\r\n");

        String add =
                "unset ${!GIT_*}; cd %s && git init -q && git -c core.safecrlf=false add . && git ls-files --eol script";

        assertTrue(bash(add.formatted(clone)).startsWith("i/lf"));
    }

    @Test
    void shouldAskForAJdkAndMavenOnlyToBuildOrTest() throws Exception {
        String withJre =
                "unset JPMXCFS_BUILT; find_java() { [[ $1 == java ]]; }; command() { false; };"
                        + " has_java_package() { true; };"
                        + " install_packages() { echo \"${@##*|}\"; exit; };";
        String tools = "openjdk-25-jdk-headless maven";

        assertEquals("", bash(withJre + "build_is_old() { false; }; prepare status"));
        assertEquals(tools, bash(withJre + "build_is_old() { false; }; prepare test"));
        assertEquals(tools, bash(withJre + "build_is_old() { true; }; prepare status"));
    }

    @Test
    void shouldSayInOneLineWhatToInstallWhereAptHasNoJava25() throws Exception {
        String said =
                bash(
                        "find_java() { false; }; has_java_package() { false; };"
                                + " die() { echo \"$1\"; exit; }; prepare test");

        assertTrue(said.matches("no JDK 25 or newer was found: install .*JAVA_HOME"), said);
    }

    /** Else the owner could not build any more. */
    @Test
    @NeedsRoot
    void shouldGiveWhatRootHasBuiltToTheOwnerOfTheCheckout() throws Exception {
        // given
        java(SAY);
        Path checkout = checkout();
        for (Path file : filesBelow(checkout)) {
            Files.setAttribute(file, "unix:uid", OTHER_USER);
        }

        // when
        CommandRun run = launch(checkout.resolve("fuse/bin/jpmxcfs"), "history");

        // then
        assertTrue(run.out().endsWith("history\n"), run::toString);
        assertTrue(Files.exists(checkout.resolve("fuse/target/jpmxcfs/built")));
        for (Path file : filesBelow(checkout)) {
            assertEquals(OTHER_USER, Files.getAttribute(file, "unix:uid"), file::toString);
        }
    }

    @Test
    void shouldRunTheWholeSuiteOrANamedTestWhereItIsAsked() throws Exception {
        assertEquals("short: -pl log -am", chosenTests("-pl log -am"));
        assertEquals("whole: -pl log -Pall -am", chosenTests("-pl log --all -am"));
        assertEquals("whole: -Plong", chosenTests("-Plong"));
        assertEquals("whole: -Plong", chosenTests("--long"));
        assertEquals("whole: -Plong -Dsubject=raft", chosenTests("--long=raft"));
        assertTrue(chosenTests("--long raft").endsWith("-Plong -Dsubject=raft"));
        assertTrue(chosenTests("--long=rafts").matches(".*'rafts': give one of storage, .*bench"));
        assertTrue(chosenTests("-pl log,fuse -am").contains(" -pl log,fuse/app,fuse/base,"));
        assertEquals("whole: -pl fuse/mount -am -Pall", chosenTests("-pl fuse/mount -am --all"));
        String inAnyModule =
                " -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false";
        assertEquals(
                "whole: -Dtest=none -Dit.test=MountIT" + inAnyModule,
                chosenTests("-Dit.test=MountIT"));
        assertEquals(
                "short: -Dtest=OverloadTest -Dit.test=none" + inAnyModule,
                chosenTests("-Dtest=OverloadTest"));
    }

    @Test
    void shouldFailIfNoTestHasTheGivenName() throws Exception {
        String script =
                "root=%s tests=short; run_maven() { echo '[INFO] BUILD SUCCESS'; };".formatted(dir)
                        + " die() { echo \"$2: $1\"; exit; }; run_tests -Dtest=Typo";

        String said = bash(script);

        assertTrue(said.contains("\n2: no test has that name"), said);
    }

    @Test
    void shouldDownloadMavenOnlyForAnOlderOne() throws Exception {
        String script =
                "mvn() { [[ $* == *--version ]] && echo 'Apache Maven %s' || echo download; };"
                        + " cd /; PATH=/bin; provide_maven; echo $PATH";

        assertEquals("/bin", bash(script.formatted("3.10.0")));
        assertEquals("/bin", bash(script.formatted("4.0.0")));
        for (String older : List.of("3.8.7", "3.9.9")) {
            String said = bash(script.formatted(older));
            assertTrue(said.matches("download\n/+target/apache-maven-3\\.10.*/bin:/bin"), said);
        }
    }

    @Test
    void shouldListTheSlowestClassesFirst() throws Exception {
        // given
        String output =
                """
                [INFO] Tests run: 2, Skipped: 0, Time elapsed: 9.512 s -- in org.a.DriftTest
                [INFO] Tests run: 1, Skipped: 0, Time elapsed: 0.204 s -- in org.a.PluralTest
                [ERROR] Tests run: 3, Time elapsed: 104.1 s <<< FAILURE! -- in org.a.it.MountIT
                [INFO] Tests run: 6, Failures: 1, Errors: 0, Skipped: 0
                """;
        Path log = Files.writeString(dir.resolve("test.log"), output);

        // when
        String slowest = bash("list_slowest " + log);

        // then
        assertEquals("104 s  MountIT\n     9 s  DriftTest", slowest);
    }

    private static String chosenTests(String arguments) throws Exception {
        return bash(
                "root=../..; die() { echo \"$1\"; exit; }; choose_tests %s;".formatted(arguments)
                        + " echo \"$tests: ${for_maven[*]}\"");
    }

    @Test
    void shouldInstallForTestsOnlyWhatTheirTierNeeds() throws Exception {
        assertTrue(missingForTests("").contains("git"));
        assertFalse(missingForTests("").contains("chromium"));
        assertFalse(missingForTests("--all -DskipITs").contains("chromium"));
        assertTrue(missingForTests("--all").contains("chromium"));
    }

    @Test
    void shouldGoOnWithoutTheToolsOfTestsIfItCannotInstallThem() throws Exception {
        String lacking = "tests=short; has_library() { false; }; install_packages() { exit 1; };";
        String install = "install_for_tests -pl transport && echo testing";

        assertEquals("testing", bash(lacking + "can_install() { false; };" + install));
        assertEquals(
                "jpmxcfs: going on without these packages\ntesting",
                bash(lacking + "can_install() { true; };" + install));
    }

    @Test
    void shouldListEachSkippedClassOnceWithItsReason() throws Exception {
        // given
        String output =
                """
                [SKIPPED] MountIT: needs root
                [SKIPPED] DriftTest: needs the package git
                [SKIPPED] FlushTest: needs root
                [SKIPPED] FlushTest: needs root
                [WARNING] Tests run: 9, Failures: 0, Errors: 0, Skipped: 3
                """;
        Path log = Files.writeString(dir.resolve("test.log"), output);

        // when
        String summary = bash("summarize_tests " + log + " 0 1");

        // then
        assertEquals(
                """
                jpmxcfs: skipped some or all tests of these classes:
                  needs root: FlushTest, MountIT
                  needs the package git: DriftTest
                jpmxcfs: 6 tests passed in 0 s; others were skipped, see above\
                """,
                summary.replaceFirst("in \\d+ s", "in 0 s"));
    }

    @Test
    void shouldShowTheStacksAndTheNameOfATestThatHangs() throws Exception {
        // given
        String hang = "[ERROR] DriftTest.shouldEnd: hangs for 360 s, so its JVM is ended";
        String report =
                hang + "\n\"main\" prio=5 Id=1 TIMED_WAITING\n\tat org.a.DriftTest.shouldEnd";
        Path output =
                Files.writeString(dir.resolve("output"), report + "\nlogged\n\tat org.a.Other\n");
        Path log = dir.resolve("test.log");

        // when
        String shown = bash("show_tests " + log + " <" + output);
        String summary = bash("summarize_tests " + log + " 1 1 || echo failed");

        // then
        assertEquals(report, shown);
        assertTrue(summary.contains("\n  DriftTest.shouldEnd: hangs"), summary);
        assertTrue(summary.endsWith("failed"), summary);
    }

    /** The packages that a machine without any would get. */
    private static String missingForTests(String arguments) throws Exception {
        return bash(
                "missing=(); command() { false; }; choose_tests %s; find_missing_for_tests %1$s;"
                                .formatted(arguments)
                        + " echo \"${missing[@]##*|}\"");
    }

    /** What a script says that has the functions of a checkout. */
    private static String bash(String script) throws Exception {
        Process shell =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "source ../bin/prepare.sh; source ../bin/run-tests.sh; " + script)
                        .redirectErrorStream(true)
                        .start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    /** A checkout in which a script stands for Maven. */
    private Path checkout() throws IOException {
        Path checkout = dir.resolve("checkout");
        for (String module : List.of("log", "materializer", "transport", "fuse/app")) {
            Files.createDirectories(checkout.resolve(module + "/src/main"));
            Files.createFile(checkout.resolve(module + "/pom.xml"));
        }
        Files.createFile(checkout.resolve("pom.xml"));
        Files.createFile(checkout.resolve("fuse/pom.xml"));
        Files.createDirectories(checkout.resolve("fuse/src/build"));
        Path bin = Files.createDirectory(checkout.resolve("fuse/bin"));
        for (String script : List.of("jpmxcfs", "jpmxcfs-train.sh", "prepare.sh")) {
            Files.copy(
                    Path.of("../bin", script),
                    bin.resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Path maven = dir.resolve("path/mvn");
        Files.writeString(
                maven,
                "#!/bin/sh\nmkdir -p log/target fuse/app/target && echo >fuse/target/jpmxcfs/jpmxcfs.jar\n");
        assertTrue(maven.toFile().setExecutable(true));
        return checkout;
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList();
        }
    }

    private boolean isLauncherRunning() {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .anyMatch(line -> line.contains(dir.resolve("share/jpmxcfs") + " "));
    }

    private static void awaitFile(Path file) {
        assertTrue(
                Polling.await(Duration.ofSeconds(SECONDS_MAX), () -> Files.exists(file)),
                "not made: " + file);
    }

    /** Lets the launcher see this much free space on each disk. */
    private void setFreeMebibytes(int free) throws IOException {
        standIn("df", "echo Avail; echo " + free);
    }

    /** Lets the launcher find a script in the place of a program. */
    private void standIn(String program, String script) throws IOException {
        Path file = Files.createDirectories(dir.resolve("path")).resolve(program);
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    /** The names of the archives of classes, and of the files that belong to them. */
    private List<String> archiveFiles() throws IOException {
        return filesBelow(dir.resolve("share")).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("classes-\\d.*"))
                .sorted()
                .toList();
    }

    private void java(String script) throws IOException {
        Path java = dir.resolve("java/bin/java");
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        assertTrue(java.toFile().setExecutable(true));
    }

    private CommandRun launch(String... arguments) throws Exception {
        return launch(dir.resolve("share/jpmxcfs"), arguments);
    }

    private CommandRun launch(Path launcher, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
        String path = dir.resolve("path") + ":" + System.getenv("PATH");
        builder.environment().put("PATH", path);
        builder.environment().remove("TZ"); // with it, the launcher asks no daemon
        builder.environment().put("JAVA_HOME", dir.resolve("java").toString());
        builder.environment().put("JPMXCFS_JAVA_OPTS", javaOptions);
        builder.environment().put("JPMXCFS_MOUNT_TIMEOUT", mountTimeout);
        builder.environment().put("TMPDIR", dir.resolve("tmp").toString());
        builder.environment().put("JPMXCFS_CRASH_DIR", crashes.toString());
        builder.environment().putAll(variables);
        Process process = builder.start();
        assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), "the launcher hangs");
        return new CommandRun(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private static Optional<ProcessHandle> daemon(Path pid) throws IOException {
        String number = Files.readString(pid, StandardCharsets.US_ASCII).strip();
        return ProcessHandle.of(Long.parseLong(number));
    }
}
