package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The commands that look back, on a guest that was changed twice, moved and deleted. */
class HistoryCommandTest {
    private static final String ON_A = "nodes/a/qemu-server/100.conf";
    private static final String ON_B = "nodes/b/qemu-server/100.conf";
    private static final long START_MILLIS = 1_732_287_600_000L; // 2024-11-22 15:00 UTC

    private static final Author EDITOR = new Author(0, 987_654, 4_711, "vim");

    @TempDir Path dir;

    private final List<Mutation> mutations = new ArrayList<>();

    @BeforeEach
    void writeJournal() throws Exception {
        for (String path : List.of("nodes", "nodes/a", "nodes/b", "priv")) {
            mutations.add(new Mutation.MakeDirectory(Location.of(path)));
        }
        mutations.add(new Mutation.MakeDirectory(Location.of("nodes/a/qemu-server")));
        mutations.add(new Mutation.MakeDirectory(Location.of("nodes/b/qemu-server")));
        mutations.add(new Mutation.Create(Location.of(ON_A))); // 7
        mutations.add(write(ON_A, "cores: 1\nmemory: 512\n")); // 8
        mutations.add(write(ON_A, "cores: 2\nmemory: 512\n")); // 9
        mutations.add(new Mutation.Rename(Location.of(ON_A), Location.of(ON_B))); // 10
        mutations.add(new Mutation.Delete(Location.of(ON_B))); // 11
        mutations.add(new Mutation.Delete(Location.of(ON_B))); // 12, refused
        mutations.add(new Mutation.LogMessage(6, 1, "a", "root", "t", "text")); // 13
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int i = 1; i <= mutations.size(); i++) {
                journal.append(entry(i, mutations.get(i - 1)));
            }
        }
    }

    private ChronicleJournal openAsMember() throws IOException {
        Files.createDirectory(dir.resolve("cluster"));
        MarkFile.join(dir.resolve("cluster/mark.json"));
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        return ChronicleJournal.open(config, InstantSource.system());
    }

    private static Entry entry(long index, Mutation mutation) {
        Author by = index == 8 ? EDITOR : Author.UNKNOWN;
        return new Entry(index, 0, 0, 0, START_MILLIS + index * 60_000, by, mutation);
    }

    @Test
    @Tag("slow")
    void shouldLeaveOutWhatAMembersClusterMayStillTakeBack() throws Exception {
        // given
        try (ChronicleJournal journal = openAsMember()) {
            journal.saveCommitted(9);
        }

        // when
        CommandRun member = run("history", ON_A);
        Files.createFile(dir.resolve("cluster/served-alone"));
        CommandRun alone = run("history", ON_A);

        // then
        assertEquals(4, member.out().lines().count(), member::out);
        assertTrue(member.out().contains("  9  "), member::out);
        assertEquals(6, alone.out().lines().count(), alone::out);
    }

    @Test
    void shouldShowAChangeThatAMemberRecordsAsFinalAMomentLater() throws Exception {
        // given
        try (ChronicleJournal journal = openAsMember()) {
            journal.saveCommitted(9);
            FutureTask<CommandRun> history = new FutureTask<>(() -> run("history", ON_A));
            Thread command = new Thread(history);
            command.start();
            Until.holds(
                    "the command waits or has ended",
                    () ->
                            history.isDone()
                                    || LockSupport.getBlocker(command) instanceof Polling.Look);

            // when
            journal.saveCommitted(journal.lastIndex());

            // then
            assertEquals(6, history.get().out().lines().count(), history.get()::out);
        }
    }

    @Test
    void shouldFindAGuestByItsIdAndByAFormerName() throws Exception {
        // given
        String guest = "nodes/a/qemu-server/101.conf";
        List<Mutation> more =
                List.of(
                        new Mutation.Create(Location.of(guest)), // 14
                        write(guest, "name: shop\n"), // 15
                        write(guest, "name: mail\n")); // 16
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int i = 0; i < more.size(); i++) {
                journal.append(entry(mutations.size() + 1 + i, more.get(i)));
            }
        }

        // when
        CommandRun byPath = run("history", guest);
        CommandRun unknown = run("history", "nobody");

        // then
        assertTrue(byPath.out().contains(" 16  "), byPath::out);
        for (String name : List.of("shop", "mail", "101")) {
            CommandRun found = run("history", name);
            assertEquals(byPath.out(), found.out(), name);
            assertEquals(
                    "jpmxcfs: " + name + " is " + guest + "\n",
                    run("history", name, "--steps").err());
        }
        assertEquals(1, unknown.status());
    }

    @Test
    @Tag("slow")
    void shouldGiveTheHistoryToThePagerOnATerminal() throws Exception {
        // given
        String command = "\"$JAVA\" $OPENS %s history %s --steps --data-dir=\"$DATA\"";
        ProcessBuilder terminal =
                new ProcessBuilder(
                        "script",
                        "-qec",
                        command.formatted(Main.class.getName(), ON_A),
                        "/dev/null");
        Map<String, String> environment = terminal.environment();
        environment.put("SHELL", "/bin/sh");
        environment.put("JAVA", System.getProperty("java.home") + "/bin/java");
        environment.put(
                "OPENS",
                String.join(" ", ManagementFactory.getRuntimeMXBean().getInputArguments()));
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        environment.put("DATA", dir.toString());
        environment.put("PAGER", "sed s/^/paged:/");

        // when
        Process process = terminal.redirectErrorStream(true).start();
        String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        // then
        assertEquals(0, process.waitFor(), shown);
        assertTrue(shown.contains("paged:STEP"), shown);
    }

    private static Mutation write(String path, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return new Mutation.Write(Location.of(path), 0, bytes);
    }

    @Test
    void shouldTellTheWholeHistoryUnderEitherName() {
        // when
        CommandRun byOld = run("history", ON_A, "--steps");
        CommandRun byNew = run("history", ON_B, "--steps");

        // then
        assertEquals(byOld, byNew);
        List<String> lines = byOld.out().lines().toList();
        assertEquals(6, lines.size(), byOld::out);
        assertTrue(lines.get(0).matches("STEP +TIME +BY +NODE +KIND +BYTES +PATH"), lines.get(0));
        assertTrue(
                lines.get(4).endsWith("a     rename     21  nodes/{a => b}/qemu-server/100.conf"),
                lines.get(4));
        assertTrue(lines.get(5).endsWith("a     delete      -  " + ON_B), lines.get(5));
    }

    @Test
    void shouldTellOfTheWholeTreeWhenNotToldOfWhat() {
        assertEquals(run("history", "/"), run("history"));
        assertEquals(run("diff", "/", "--from=8"), run("diff", "--from=8"));
    }

    @Test
    void shouldGatherWhatSomebodyDidInOneGo() throws Exception {
        // given: an editor that replaces a file while another file is written
        List<Mutation> saving =
                List.of(
                        new Mutation.Create(Location.of("storage.cfg")), // 14
                        write("storage.cfg", "dir: a\n"),
                        new Mutation.Create(Location.of("storage.cfg.new")), // 16, a minute later
                        new Mutation.Create(Location.of("other.cfg")),
                        write("storage.cfg.new", "nfs: a\n"),
                        new Mutation.Rename(
                                Location.of("storage.cfg.new"), Location.of("storage.cfg")),
                        write("other.cfg", "x")); // 20
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int i = 0; i < saving.size(); i++) {
                long millis = START_MILLIS + (i < 2 ? 20 : 21) * 60_000L + i;
                journal.append(new Entry(14 + i, 0, 0, 0, millis, saving.get(i)));
            }
        }

        // when
        List<String> lines = withoutNames(run("history", "storage.cfg"));
        CommandRun newest = run("history", "-n", "2");
        CommandRun asJson = run("history", "--oneline", "--json");

        // then
        assertEquals(3, lines.size(), lines::toString);
        assertEquals("    15  2024-11-22  a   storage a  created (dir)", lines.get(1));
        String replaced = "    19  2024-11-22  a   storage a  type dir -> nfs";
        assertEquals(replaced, lines.get(2));
        List<String> ofAll = withoutNames(newest);
        assertEquals(3, ofAll.size(), newest::out);
        assertEquals("    19  2024-11-22  a   storage a       type dir -> nfs", ofAll.get(1));
        assertEquals("    20  2024-11-22  a   file other.cfg  created", ofAll.get(2));
        List<String> objects = asJson.out().lines().toList();
        JsonNode last = StatusJson.parse(objects.get(objects.size() - 1));
        assertEquals(20, last.get("index").asInt());
        assertEquals(17, last.get("firstIndex").asInt());
    }

    private static List<String> withoutNames(CommandRun history) {
        return history.out().lines().map(line -> line.replaceFirst(" [a-z]{8} ", "")).toList();
    }

    @Test
    void shouldShowALongEditAsOne() throws Exception {
        // given
        long startMillis = START_MILLIS + 20 * 60_000;
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            Mutation create = new Mutation.Create(Location.of("long"));
            journal.append(new Entry(14, 0, 0, 0, startMillis, create));
            for (int i = 1; i <= 3_000; i++) {
                Mutation append = new Mutation.Write(Location.of("long"), i - 1, new byte[] {'x'});
                journal.append(new Entry(14 + i, 0, 0, 0, startMillis + i, append));
            }
        }

        // when
        CommandRun newest = run("history", "-n", "1");

        // then
        assertEquals(2, newest.out().lines().count(), newest::out);
        assertTrue(newest.out().endsWith("  file long  created\n"), newest::out);
    }

    @Test
    void shouldShowAnAtomicWriteAsOneChange() throws Exception {
        // given: two tools at the same time
        List<Mutation> writes =
                List.of(
                        new Mutation.Create(Location.of("storage.cfg.tmp.7")), // 14
                        write("storage.cfg.tmp.7", "dir: a\n"),
                        new Mutation.Create(Location.of(ON_A + ".tmp.8")), // 16
                        new Mutation.Rename(
                                Location.of("storage.cfg.tmp.7"), Location.of("storage.cfg")),
                        write(ON_A + ".tmp.8", "cores: 4\n"),
                        new Mutation.Rename(Location.of(ON_A + ".tmp.8"), Location.of(ON_A))); // 19
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int i = 0; i < writes.size(); i++) {
                journal.append(entry(14 + i, writes.get(i)));
            }
        }

        // when
        String history = run("history", "--since=13", "--json").out();
        StringWriter seen = new StringWriter();
        watchUntil(() -> seen.toString().contains("storage.cfg"), seen, "storage.cfg", "--json");
        CommandRun diff = run("diff", ".", "--from=16", "--to=17", "--stat");
        CommandRun newest = run("diff", "nodes");

        // then
        List<String> lines = history.lines().toList();
        assertEquals(2, lines.size(), history);
        JsonNode first = StatusJson.parse(lines.get(0));
        assertEquals("create", first.get("kind").asString());
        assertEquals("storage.cfg", first.get("path").asString());
        assertEquals(17, first.get("index").asInt());
        assertEquals(14, first.get("firstIndex").asInt());
        assertTrue(first.get("bytesBefore").isNull());
        assertEquals(7, first.get("bytesAfter").asInt());
        assertEquals(lines.get(0) + "\n", seen.toString());
        assertEquals("ADDED  REMOVED  FILE\n    1        0  storage.cfg\n", diff.out());
        assertEquals(
                "--- /dev/null\n+++ b/" + ON_A + "\n@@ -0,0 +1,1 @@\n+cores: 4\n", newest.out());
    }

    @Test
    void shouldPrintHistoryAsJson() throws Exception {
        // when
        CommandRun run = run("history", ON_A, "--json", "-n", "2", "--since=2024-11-22T15:10:00Z");

        // then
        List<String> lines = run.out().lines().toList();
        assertEquals(2, lines.size(), run::toString);
        JsonNode move = StatusJson.parse(lines.get(0));
        assertEquals(10, move.get("index").asLong());
        assertEquals("rename", move.get("kind").asString());
        assertEquals(ON_A, move.get("path").asString());
        assertEquals(ON_B, move.get("to").asString());
        assertEquals("a", move.get("nodeName").asString());
        assertEquals(21, move.get("bytesBefore").asInt());
        assertTrue(StatusJson.parse(lines.get(1)).get("bytesAfter").isNull());
    }

    @Test
    void shouldTellOnlyWhatAUserOrAProgramChangedInATime() {
        String edit = run("history", "--by=vim").out();

        assertEquals(2, edit.lines().count(), edit);
        assertTrue(edit.contains("  987654 (vim)  "), edit);
        assertEquals(edit, run("history", "--by=987654", "-n", "1").out());
        assertEquals(edit, run("history", "--since=7", "--until=8").out());
        assertEquals(edit, run("history", ON_A, "--since=7", "--until=2024-11-22T15:08:30Z").out());
        assertEquals(
                "jpmxcfs: no such change; the history knows no user or program 'emacs'; changes without a known user are not searched\n",
                run("history", "--by=emacs").err());
    }

    @Test
    void shouldFindTheNewestChangesAlsoIfTheClocksOfNodesDiffer() throws Exception {
        // given a change by a node whose clock is half an hour ahead, and later ones
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            long aheadMillis = START_MILLIS + 44 * 60_000;
            Mutation ahead = new Mutation.Create(Location.of("ahead"));
            journal.append(new Entry(14, 0, 0, 0, aheadMillis, ahead));
            journal.append(entry(15, new Mutation.Create(Location.of("later"))));
            journal.append(entry(16, new Mutation.Create(Location.of("latest"))));
        }

        // when
        String found = run("history", "--since=2024-11-22T15:30:00Z", "-n", "1").out();

        // then
        assertEquals(2, found.lines().count(), found);
        assertTrue(found.endsWith("  file ahead  created\n"), found);
    }

    @Test
    void shouldShowAFileAtAnIndexATimeAndUnderItsLaterName() {
        // when
        CommandRun byIndex = run("show", ON_A, "--at=8");
        CommandRun byTime = run("show", ON_A, "--at", "2024-11-22T15:09:30Z");
        CommandRun byLaterName = run("show", ON_B, "--at=8");

        // then
        assertEquals(new CommandRun(0, "cores: 1\nmemory: 512\n", ""), byIndex);
        assertEquals(new CommandRun(0, "cores: 2\nmemory: 512\n", ""), byTime);
        assertEquals(byIndex, byLaterName);
    }

    @Test
    void shouldShowTheNamesInADirectory() {
        assertEquals(new CommandRun(0, "nodes/\npriv/\n", ""), run("show", ".", "--at=4"));
    }

    @Test
    void shouldSayWhenAFileWasNotThere() {
        // when
        CommandRun run = run("show", ON_A, "--at=3");

        // then
        assertEquals(
                "jpmxcfs: "
                        + ON_A
                        + " was not there after entry 3; 'jpmxcfs history PATH' shows when it"
                        + " was\n",
                run.err());
    }

    @Test
    void shouldShowWhatChangedAcrossAMove() {
        // when
        CommandRun run = run("diff", ON_B, "--from=8", "--to=10");

        // then
        assertEquals(
                """
                --- a/nodes/a/qemu-server/100.conf
                +++ b/nodes/b/qemu-server/100.conf
                @@ -1,2 +1,2 @@
                -cores: 1
                +cores: 2
                 memory: 512
                """,
                run.out());
    }

    @Test
    void shouldShowWhatTheNewestChangeDidWhenNotToldWhichOne() {
        // when
        CommandRun run = run("diff", ON_A);

        // then
        assertTrue(run.out().startsWith("--- a/" + ON_B + "\n+++ /dev/null\n"), run::toString);
    }

    @Test
    void shouldShowWhatChangedBelowADirectory() {
        // when
        CommandRun run = run("diff", "nodes", "--from=8", "--to=10");

        // then
        assertTrue(run.out().contains("--- a/" + ON_A + "\n+++ /dev/null\n"), run::toString);
        assertTrue(run.out().contains("--- /dev/null\n+++ b/" + ON_B + "\n"), run::toString);
    }

    @Test
    void shouldCountWhatChangedInEachFile() {
        // when
        CommandRun run = run("diff", ".", "--from=8", "--to=9", "--stat");

        // then
        String table = "ADDED  REMOVED  FILE\n    1        1  " + ON_A + "\n";
        assertEquals(new CommandRun(0, table, ""), run);
    }

    @Test
    void shouldCountAMigratedGuestAsOneFile() {
        assertEquals(
                "ADDED  REMOVED  FILE\n    1        1  nodes/{a => b}/qemu-server/100.conf\n",
                run("diff", ".", "--from=8", "--to=10", "--stat").out());
    }

    @Test
    void shouldMarkWhatWasRefusedInTheJournal() {
        // when
        List<String> lines = run("journal", "tail", "--from=11").out().lines().toList();

        // then
        assertTrue(lines.get(1).endsWith("delete    " + ON_B), lines::toString);
        assertTrue(lines.get(2).endsWith(ON_B + "  (refused: not found)"), lines::toString);
    }

    @Test
    void shouldReplayIntoFilesWithTheirModesAndTimes() throws Exception {
        // when
        Path into = dir.resolve("then");
        CommandRun run = run("replay", "--to=9", "--into=" + into);

        // then
        assertEquals(new CommandRun(0, into + ": written, with the tree as of entry 9\n", ""), run);
        Path file = into.resolve(ON_A);
        assertEquals("cores: 2\nmemory: 512\n", Files.readString(file));
        assertEquals(START_MILLIS + 9 * 60_000, Files.getLastModifiedTime(file).toMillis());
        assertEquals("rw-r-----", permissions(file));
        assertEquals("rwx------", permissions(into.resolve("priv")));
        CommandRun again = run("replay", "--to=9", "--into=" + into);
        assertEquals(
                "jpmxcfs: " + into + " is not an empty directory; name a new or empty one\n",
                again.err());
    }

    @Test
    void shouldReplayIntoADatabaseThatChecksAsClean() throws Exception {
        // when
        Path into = dir.resolve("config.db");
        CommandRun run = run("replay", "--to=2024-11-22T15:09:00Z", "--into=" + into);

        // then
        assertEquals(new CommandRun(0, into + ": written, with the tree as of entry 9\n", ""), run);
        CommandRun check = CommandRun.of("db", "check", "--data-dir", dir.toString());
        assertEquals(0, check.status(), check::toString);
    }

    @Test
    void shouldRestoreTheWholeTreeIntoADatabaseWithThePastContent() throws Exception {
        // when
        Path into = dir.resolve("then.db");
        CommandRun run = run("restore", "/", "--at=9", "--into=" + into);

        // then
        assertEquals(0, run.status());
        assertEquals(into + ": written, as of entry 9\n", run.out());
        assertTrue(run.err().contains("the copy may be incomplete"), "this journal has no base");
        assertEquals(into + ": intact\n", CommandRun.of("db", "check", into.toString()).out());
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + into);
                Statement query = database.createStatement();
                ResultSet row =
                        query.executeQuery("SELECT data FROM tree WHERE name = '100.conf'")) {
            assertEquals("cores: 2\nmemory: 512\n", row.getString(1));
        }
    }

    @Test
    void shouldRestoreIntoADirectoryNamedLikeADatabaseIfItExistsOrForOnePath() throws Exception {
        // given
        Path existing = Files.createDirectory(dir.resolve("tree.db"));
        Path missing = dir.resolve("file.db");

        // when
        run("restore", "/", "--at=9", "--into=" + existing);
        run("restore", ON_A, "--at=9", "--into=" + missing);

        // then
        assertEquals("cores: 2\nmemory: 512\n", Files.readString(existing.resolve(ON_A)));
        assertEquals("cores: 2\nmemory: 512\n", Files.readString(missing.resolve(ON_A)));
    }

    @Test
    void shouldSuggestPathsThatEndWithAnUnknownOne() {
        String end = "a/qemu-server";

        for (String command : List.of("history", "blame", "diff", "show --at=now")) {
            String refusal = run((command + " " + end).split(" ")).err();

            assertTrue(refusal.endsWith("the whole path: nodes/" + end + "\n"), command + refusal);
        }
    }

    @Test
    void shouldRefuseWhatCanNotBeHad() {
        assertEquals(
                "jpmxcfs: entry 99 is outside the retained history (0 to 13)\n",
                run("show", ON_A, "--at=99").err());
        String tooOld = run("diff", ON_A, "--from=2020-01-01").err();
        assertTrue(
                tooOld.matches(".*begins at [\\d: -]{19}: give a later time, or 0 .*\n"), tooOld);
        assertEquals(0, run("diff", ON_A, "--from=0").status());
        assertTrue(
                run("history", "nothing")
                        .err()
                        .contains("has no such guest, path, object or change"));
        assertTrue(run("history", "/nothing").err().contains("is not below a mount"));
        assertTrue(run("diff", ON_A, "--from=9", "--to=8").err().contains("swap the two"));
        CommandRun noTime = run("show", ON_A, "--at=soon");
        assertEquals(2, noTime.status());
        assertTrue(noTime.err().contains("'soon' is not a time"), noTime::err);
        assertEquals(1, noTime.err().lines().count(), noTime::err);
        CommandRun future = run("show", ON_A, "--at=2099-01-01");
        assertEquals(2, future.status());
        assertTrue(future.err().contains("'2099-01-01' is in the future: it is "), future::err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodes/b", "/etc/pve/nodes/b", "./nodes/b/", "nodes/[b-c]"})
    void shouldWatchWhatHappensFromAnIndexOn(String pattern) throws Exception {
        // when
        StringWriter seen = new StringWriter();
        watchUntil(() -> seen.toString().lines().count() == 2, seen, pattern, "--json");

        // then
        List<String> lines = seen.toString().lines().toList();
        assertEquals(2, lines.size(), seen::toString);
        JsonNode first = StatusJson.parse(lines.get(0));
        assertEquals(10, first.get("index").asInt());
        assertEquals("a", first.get("nodeName").asString()); // known only from entry 13 on
        assertEquals("delete", StatusJson.parse(lines.get(1)).get("kind").asString());
    }

    @Test
    @Tag("slow")
    void shouldWatchInTheWordsOfTheHistory() throws Exception {
        StringWriter seen = new StringWriter();
        watchUntil(() -> seen.toString().lines().count() > 2, seen, "nodes");

        assertTrue(
                seen.toString().matches("(?s)CHANGE +ID +TIME +BY +OBJECT +WHAT\n.*"),
                seen::toString);
        assertTrue(seen.toString().matches("(?s).* vm 100 +file moved a -> b\n.*"), seen::toString);
    }

    @Test
    void shouldSayThatItWatchesOnlyPaths() throws Exception {
        StringWriter seen = new StringWriter();
        watchUntil(() -> seen.toString().endsWith("\n"), seen, "100");

        assertTrue(seen.toString().contains("'jpmxcfs watch " + ON_B + "'"), seen::toString);
    }

    @Test
    void shouldRunACommandForEachChangeAndGoOnWhenItFails() throws Exception {
        // given
        Path ran = dir.resolve("ran");
        String command = "echo $JPMXCFS_INDEX $JPMXCFS_KIND $JPMXCFS_PROGRAM >>" + ran;

        // when
        StringWriter seen = new StringWriter();
        watchUntil(
                () -> seen.toString().lines().count() == 4,
                seen,
                ON_A,
                "--exec=" + command + ";false");

        // then
        assertEquals("7 create\n8 write vim\n9 write\n10 rename\n", Files.readString(ran));
        assertTrue(
                seen.toString()
                        .startsWith(
                                "jpmxcfs: the command exited with status 1 at entry 7 (create "
                                        + ON_A),
                seen::toString);
    }

    @Test
    void shouldRunACommandOnceForABatch() throws Exception {
        // given
        Path ran = dir.resolve("ran");

        // when
        String command = "echo $JPMXCFS_COUNT >" + ran + "; cat >>" + ran + "; false";
        StringWriter seen = new StringWriter();
        watchUntil(() -> !seen.toString().isEmpty(), seen, ON_A, "--batch", "--exec=" + command);

        // then
        List<String> lines = Files.readAllLines(ran);
        assertEquals(5, lines.size(), lines::toString);
        assertEquals("4", lines.get(0));
        assertEquals(10, StatusJson.parse(lines.get(4)).get("index").asInt());
    }

    /** Watches from entry 7 on, until that has been seen. */
    private void watchUntil(BooleanSupplier isSeen, StringWriter seen, String... options)
            throws InterruptedException {
        String[] command =
                Stream.concat(
                                Stream.of("watch", "--from=7", "--data-dir=" + dir),
                                Stream.of(options))
                        .toArray(String[]::new);
        PrintWriter out = new PrintWriter(seen);
        Thread watching = new Thread(() -> Main.commandLine(out, out).execute(command), "watch");
        watching.setDaemon(true);
        watching.start();
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        while (!isSeen.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(1_000_000);
        }
        watching.interrupt();
        watching.join(600_000);
        assertFalse(watching.isAlive());
    }

    private CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + dir))
                        .toArray(String[]::new));
    }

    private static String permissions(Path file) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
