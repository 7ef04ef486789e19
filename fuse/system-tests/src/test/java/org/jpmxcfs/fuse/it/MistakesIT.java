package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What people do wrong beside a daemon that is at work: one line that names the thing, the reason
 * and the remedy, and nothing is changed.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MistakesIT {
    private static final int FAILED = 1;
    private static final int USED_WRONGLY = 2;
    private static final String NODE = "a-node-with-quite-a-long-name";

    @AutoClose private Daemon daemon;

    /**
     * A mistake.
     *
     * @param command what is typed; MOUNT, DATA and BESIDE stand for the places of the test
     * @param status how it ends
     * @param says what its one line has to say, in the same words
     */
    record Mistake(String command, int status, String... says) {
        @Override
        public String toString() {
            return command;
        }
    }

    static Stream<Mistake> mistakes() {
        return Stream.of(
                // Where a copy goes.
                mistake("db backup /nodir/x.db", "no directory /nodir", "mkdir -p /nodir"),
                mistake("db export /nodir/x.db", "no directory /nodir", "on a share, mount that"),
                mistake("db backup BESIDE", "BESIDE is a directory", "name a file"),
                mistake(
                        "db backup MOUNT/x.db",
                        "is inside the mount MOUNT",
                        "name a place outside"),
                mistake("db backup BESIDE/letter", "BESIDE/letter exists", "name another file"),
                mistake("db export BESIDE/letter", "BESIDE/letter exists", "name another file"),
                mistake("db check BESIDE/none", "BESIDE/none is not a file", "backup"),
                mistake("db check BESIDE/letter", "BESIDE/letter", "not an SQLite database"),
                mistake("replay --to=1 --into=MOUNT", "is inside the mount MOUNT", "outside"),
                mistake("replay --to=1 --into=MOUNT/then", "is inside the mount MOUNT", "outside"),
                mistake("replay --to=1 --into=MOUNT/x.db", "is inside the mount MOUNT", "outside"),
                mistake("replay --to=1 --into=/nodir/x.db", "no directory /nodir", "mkdir -p"),
                mistake("replay --to=1 --into=DATA", "DATA is not an empty", "name a new"),
                mistake("replay --to=1 --into=DATA/config.db", "database of a running daemon"),
                mistake("restore / --at=1 --into=DATA/config.db", "database of a running daemon"),
                // What was never there.
                mistake("log MOUNT", "MOUNT is not a guest", "--mount=QUOTED_MOUNT"),
                mistake("diff nothing", "nothing: the history has no such file", "history ."),
                mistake("history nothing", "has no such guest, path, object", "jpmxcfs history"),
                mistake(
                        "show storage.cfg --at=99999",
                        "entry 99999",
                        "is outside the retained history"),
                mistake("journal tail --from=99999", "entry 99999 is not in the journal", "--from"),
                // What cannot be read.
                wrongUse("log --priority=loud", "emerg, alert", "'loud'", "log --help"),
                wrongUse(
                        "log --grep=(",
                        "'(' is no pattern: Unclosed group near index 1",
                        "log --help"),
                wrongUse("log -n many", "'many' is not a whole number", "log --help"),
                mistake("mount MOUNT/in --read-only", "MOUNT/in is inside the mount MOUNT"),
                wrongUse("log --since=soon", "'soon' is not a time", "yesterday 9:00"),
                wrongUse("cluster join a --token-file=b", "give either TOKEN or --token-file=FILE"),
                mistake("cluster join --token-file=/nodir/token", "/nodir/token does not exist"),
                mistake("cluster join --token-file=/dev/null", "/dev/null holds no token", "--out"),
                mistake("cluster create home --listen=here", "'here' is no IP", "--listen=IP"),
                mistake("cluster create home --listen=::1:99999", "'::1:99999' is no IP", "=IP"),
                mistake("cluster create home --listen=1.2.3.4:80", "1.2.3.4:80' is no IP", "=IP"));
    }

    private static Mistake mistake(String command, String... says) {
        return new Mistake(command, FAILED, says);
    }

    private static Mistake wrongUse(String command, String... says) {
        return new Mistake(command, USED_WRONGLY, says);
    }

    @BeforeAll
    void start() throws IOException {
        daemon = Daemon.member(Workplace.fresh(MistakesIT.class), List.of(), NODE);
        daemon.start("--local", "--no-ipc");
        Files.writeString(daemon.mount("storage.cfg"), "dir: local\n");
        Files.writeString(daemon.beside("letter"), "Dear Anna,\n");
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void shouldAnswerWithOneLineAndChangeNothing(Mistake mistake) throws IOException {
        // given
        String before = state();
        String[] words =
                Stream.of(mistake.command().split(" ")).map(this::placed).toArray(String[]::new);
        boolean isOfCluster = words[0].equals("cluster");
        Path data = isOfCluster ? daemon.beside("unused") : daemon.data();

        // when
        CommandRun run =
                InProcess.run(
                        Stream.concat(Stream.of(words), Stream.of("--data-dir=" + data))
                                .toArray(String[]::new));

        // then
        assertOneLine(mistake.status(), run, mistake.says());
        assertEquals(before, state());
        assertFalse(Files.exists(Path.of("/nodir")));
    }

    @Test
    void shouldPointToTheHistoryIfUndoIsGivenNoChangeOrGuest() {
        String mount = "--mount=" + daemon.mount();

        CommandRun byName = InProcess.run("undo", "web", mount);
        CommandRun byId = InProcess.run("undo", "99999", mount);

        assertOneLine(
                USED_WRONGLY, byName, "'web' is not a change, guest or file", "jpmxcfs history");
        assertOneLine(FAILED, byId, "no change 99999", "jpmxcfs history");
    }

    /** The launcher adds words of its own, which must not be taken for what is missing. */
    @Test
    void shouldNameTheOptionOfMountThatLacksItsValue() {
        CommandRun run = daemon.run("mount", daemon.mount() + "", "--node");
        assertOneLine(USED_WRONGLY, run, "'--node' (NAME)", "mount --help");
    }

    @Test
    void shouldRefuseDataDirectoriesThatCannotBe() throws IOException {
        // given
        String before = state();
        Path other = Files.createDirectories(daemon.beside("other"));
        Path small = Files.createDirectories(daemon.beside("small"));
        CommandRun.of("mount", "-t", "tmpfs", "-o", "size=64k", "none", small + "")
                .requireSuccess();

        // when
        CommandRun inside = mount(other, other.resolve("data"));
        CommandRun same = mount(other, other);
        CommandRun inAnother = mount(other, daemon.mount("data"));
        CommandRun inUse = mount(other, daemon.data());
        CommandRun twice = mount(daemon.mount(), daemon.beside("unused"));
        CommandRun full = mount(other, small.resolve("data"));
        CommandRun.of("umount", small + "").requireSuccess();

        // then
        assertOneLine(FAILED, inside, "cannot be inside the mount " + other, "--data-dir");
        assertOneLine(FAILED, same, "cannot be inside the mount " + other, "--data-dir");
        assertOneLine(FAILED, inAnother, "cannot be inside the mount MOUNT", "--data-dir");
        assertOneLine(
                FAILED, inUse, "mounted on MOUNT", "jpmxcfs umount QUOTED_MOUNT", "--data-dir");
        assertOneLine(FAILED, twice, "MOUNT: jpmxcfs is mounted here already", "jpmxcfs umount");
        assertOneLine(FAILED, full, "no space left", small + "", "free some");
        try (Stream<Path> left = Files.list(other)) {
            assertEquals(List.of(), left.toList());
        }
        assertEquals(before, state());
    }

    @Test
    void shouldSayHowToFindTheUsersOfABusyMount() throws Exception {
        Process user =
                new ProcessBuilder("sleep", "600").directory(daemon.mount().toFile()).start();
        try {
            CommandRun busy = daemon.run("umount", daemon.mount() + "");

            assertOneLine(FAILED, busy, "is in use", "'fuser -vm " + daemon.mount(), "--lazy");
        } finally {
            user.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldGoOnServingWhenAnotherViewOfTheMountIsTakenAway() throws IOException {
        // given
        Path view = Files.createDirectory(daemon.beside("view"));
        CommandRun.of("mount", "--bind", daemon.mount() + "", view + "").requireSuccess();
        ProcessHandle process = daemon.process();

        // when
        CommandRun umount = daemon.run("umount", view + "");

        // then
        assertEquals(0, umount.status(), umount::toString);
        assertFalse(Workplace.mounts().contains(view));
        assertEquals(process, daemon.process());
    }

    @Test
    void shouldBeginNoTrialThatCoversNothing() throws IOException {
        String before = state();
        String mount = "--mount=" + daemon.mount();

        assertOneLine(FAILED, InProcess.run("try", "30m", mount), "30m is no file", "--for=30m");
        assertOneLine(FAILED, InProcess.run("try", ".members", mount), "no trial was begun");
        assertOneLine(FAILED, InProcess.run("try", "local", mount), "give storage.cfg");

        assertEquals(before, state());
    }

    @Test
    void shouldSayHowToFindTheMount() {
        for (String command : List.of("status", "health", "cluster status")) {
            String[] words =
                    Stream.concat(
                                    Stream.of(command.split(" ")),
                                    Stream.of(daemon.beside("other").toString()))
                            .toArray(String[]::new);
            CommandRun run = InProcess.run(words);
            String all = run.out() + run.err();
            assertTrue(run.status() > 0, run::toString);
            assertTrue(
                    all.contains("is not mounted here; 'jpmxcfs status' lists the mounts"),
                    run::toString);
        }
    }

    @Test
    void shouldShowTheStatusAnewAndItsTimesAsText() throws Exception {
        // given
        Path out = daemon.beside("watched");
        Process watching =
                new ProcessBuilder(
                                Daemon.launcher() + "",
                                "status",
                                daemon.mount() + "",
                                "--json",
                                "--watch")
                        .redirectOutput(out.toFile())
                        .start();
        try {

            // when, then
            Until.holds("shown twice", () -> count(out, "\"startTime\"") >= 2);
            String time = "\"startTime\" : \"\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z\"";
            assertEquals(count(out, "\"startTime\""), count(out, time));
        } finally {
            watching.destroyForcibly();
            watching.waitFor();
        }
    }

    private static long count(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(Files.readString(file)).results().count();
    }

    /** Whoever may not read the database is told so once. */
    @Test
    void shouldTellOthersThanRootOnce() {
        // Bind mounts give another user access, also to a checkout below /root, /opt or /srv.
        String command =
                "cd /dev && mount -t tmpfs none shm && mkdir shm/app shm/data"
                        + " && mount --bind \"$1\" shm/app && mount --bind \"$2\" shm/data"
                        + " && exec setpriv --reuid=65534 --clear-groups"
                        + " /dev/shm/app/bin/jpmxcfs log --data-dir=/dev/shm/data";
        String application = Daemon.launcher().getParent().getParent() + "";
        CommandRun run =
                CommandRun.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        command,
                        "sh",
                        application,
                        daemon.data() + "");
        assertOneLine(FAILED, run, "/dev/shm/data/config.db: permission denied", "run it as root");
    }

    @Test
    void shouldSayWhenThereIsNothingToShow() {
        assertNothing("nothing differs", "diff", "storage.cfg", "--from=1", "--to=1");
        assertNothing("no change since then", "history", "storage.cfg", "--since=now");
        assertNothing("has no line of that kind", "log", "--priority=emerg");
    }

    private void assertNothing(String says, String... words) {
        CommandRun run =
                InProcess.run(
                        Stream.concat(Stream.of(words), Stream.of("--data-dir=" + daemon.data()))
                                .toArray(String[]::new));
        assertEquals("", run.out());
        assertOneLine(0, run, says);
    }

    /** However long the name of a node is, each column begins where its title does. */
    @Test
    void shouldKeepColumnsBelowTheirTitles() {
        CommandRun run =
                InProcess.run("history", "storage.cfg", "--steps", "--data-dir=" + daemon.data());
        List<String> lines = run.out().lines().toList();
        int kind = lines.get(0).indexOf("KIND");
        int path = lines.get(0).indexOf("PATH");
        assertTrue(lines.get(1).substring(kind).startsWith("create "), run::out);
        assertEquals("storage.cfg", lines.get(1).substring(path));
        assertTrue(lines.get(1).contains(" " + NODE + " "), run::out);
    }

    private CommandRun mount(Path point, Path data) {
        return InProcess.run(
                "mount",
                point + "",
                "--data-dir=" + data,
                "--run-dir=" + daemon.beside("run"),
                "--local",
                "--no-ipc",
                "--node=" + NODE);
    }

    private void assertOneLine(int status, CommandRun run, String... says) {
        assertEquals(status, run.status(), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
        assertTrue(run.err().startsWith("jpmxcfs: "), run::err);
        for (String text : says) {
            assertTrue(run.err().contains(placed(text)), () -> placed(text) + " in " + run.err());
        }
    }

    private String placed(String text) {
        return text.replace("QUOTED_MOUNT", ShellWord.of(daemon.mount()))
                .replace("MOUNT", daemon.mount() + "")
                .replace("DATA", daemon.data() + "")
                .replace("BESIDE", daemon.beside("") + "");
    }

    private String state() throws IOException {
        return daemon.status().tree().toString();
    }
}
