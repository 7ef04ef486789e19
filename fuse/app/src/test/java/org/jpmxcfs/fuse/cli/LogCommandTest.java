package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.LogFilter;
import org.jpmxcfs.fuse.history.LogSearch;
import org.jpmxcfs.fuse.history.LogWatch;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class LogCommandTest {
    private static final int ERROR = 3;
    private static final int INFO = 6;
    private static final String STOP = "UPID:b:00000007:00000001:00000001:qmstop:100:bob@pve!ci:";

    @TempDir private Path directory;
    private StoredNode node;
    private Instant time = Instant.now().minus(10, ChronoUnit.MINUTES);

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(directory);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private void append(long requestId, LogMessage line) throws IOException {
        Entry entry = new Entry(node.lastIndex() + 1, 0, 1, requestId, time.toEpochMilli(), line);
        node.journal.append(entry);
        node.materializer.apply(entry);
    }

    private void log(int priority, String nodeName, String user, String text) throws IOException {
        append(0, new LogMessage(priority, 5, nodeName, user, "pvedaemon", Names.ofText(text)));
    }

    private void log(String text) throws IOException {
        log(INFO, "a", "root@pam", text);
    }

    private void logLogins(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            log("successful auth for user 'monitor@pve'");
        }
    }

    private CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of("log", "--data-dir=" + directory), Stream.of(words))
                        .toArray(String[]::new));
    }

    private List<String> texts(String... words) {
        CommandRun run = run(words);
        assertEquals(0, run.status(), run::toString);
        return run.out().lines().map(line -> line.split(" {2,}", 6)[5]).toList();
    }

    @Test
    void sinceLiftsTheDefaultOfFiftyLines() throws IOException {
        logLogins(203);

        assertEquals(50, texts().size());
        assertEquals(203, texts("--since=1h").size());
        assertEquals(7, texts("--since=1h", "-n", "7").size());
    }

    @Test
    @Tag("slow")
    void aSearchCoversTheJournalBeforeAndAfterTheLinesOfTheDatabase() throws IOException {
        log(ERROR, "a", "root@pam", "first");
        node.journal.endSegment();
        log(ERROR, "a", "root@pam", "second");
        logLogins(ClusterLog.LINES_MAX + 300);
        log(ERROR, "a", "root@pam", "third");
        node.materializer.flush();
        log(ERROR, "a", "root@pam", "fourth");

        List<String> all = List.of("first", "second", "third", "fourth");
        assertEquals(all, texts("--priority=err"));
        assertEquals(all, texts("--priority=err", "--since=1h"));
        assertEquals(all.subList(1, 4), texts("--priority=err", "-n", "3"));
        assertEquals(ClusterLog.LINES_MAX + 304, texts("--since=1h").size());
    }

    @Test
    @Tag("slow")
    void aSearchCoversTheArchiveAndShowsItsGaps() throws IOException {
        log(ERROR, "a", "root@pam", "archived");
        node.archiveAll();
        log(ERROR, "a", "root@pam", "lost");
        logLogins(ClusterLog.LINES_MAX);
        log(ERROR, "a", "root@pam", "in the base");
        long base = node.lastIndex();
        node.journal.endSegment();
        log(ERROR, "a", "root@pam", "in journal and archive");
        node.dropJournalUpTo(base);
        node.archiveAll();
        log(ERROR, "a", "root@pam", "in the journal");
        logLogins(ClusterLog.LINES_MAX);
        node.materializer.flush();

        List<String> kept =
                List.of("archived", "in the base", "in journal and archive", "in the journal");
        assertEquals(kept, texts("--priority=err"));
        assertEquals(kept, texts("--priority=err", "--since=1h"));
        assertEquals(kept, texts("--grep=^(archived|lost|in )"));
        assertEquals(kept.subList(1, 4), texts("--priority=err", "-n", "3"));
        assertEquals(
                "lines may be missing here: the history has a gap", texts("--since=1h").get(1));
        assertTrue(run("--priority=err").err().contains("1 gap in this period"));
    }

    @Test
    @Tag("slow")
    void theArchiveHasARepeatedRequestOnce() throws IOException {
        LogMessage retried = new LogMessage(ERROR, 5, "a", "root@pam", "qm", "retried");
        append(9, retried);
        append(9, retried);
        logLogins(ClusterLog.LINES_MAX);
        node.materializer.flush();
        node.archiveAll();

        assertEquals(List.of("retried"), texts("--priority=err"));
    }

    @Test
    void theJournalAloneHasEachLineOnceAndNoBookkeeping() throws IOException {
        LogMessage retried = new LogMessage(INFO, 5, "a", "root@pam", "qm", "retried");
        append(9, retried);
        append(9, retried);
        logAuthor();
        node.close();
        Files.delete(node.data().database());

        assertEquals(List.of("retried"), texts());
        node = StoredNode.open(directory);
    }

    private void logAuthor() throws IOException {
        Author worker = new Author(0, Author.NO_LOGIN, 5, "pvedaemon");
        append(
                0,
                new LateAuthor(1, 1, 0, worker.workingFor("bob@pve", "PUT /access/acl"))
                        .message("a"));
    }

    @Test
    void bookkeepingIsOnlyInTheJournal() throws IOException {
        log("real");
        logAuthor();
        node.materializer.flush();

        assertEquals(List.of("real"), texts());
        assertEquals(1, node.materializer.tree().clusterLog().newest(9).size());
        CommandRun tail = CommandRun.of("journal", "tail", "--data-dir=" + directory);
        assertTrue(tail.out().contains("PUT /access/acl (entries 1 to 1)"), tail::toString);
    }

    @Test
    void aLineHasTheSameUidBeforeAndAfterItIsStored() throws IOException {
        node.close();
        node = StoredNode.withoutTimedFlush(directory);
        log("first");
        node.materializer.flush();
        logAuthor();
        log("second");

        String unstored = run("--json").out();
        node.materializer.flush();

        assertTrue(unstored.contains("second"), unstored);
        assertEquals(run("--json").out(), unstored);
    }

    @Test
    void aPeriodThatBeginsBeforeTheLogGetsANote() throws IOException {
        log("old");
        time = time.plus(8, ChronoUnit.MINUTES);
        log("new");

        assertTrue(run("--since=1h").err().contains("later than --since"));
        assertEquals("", run("--since=5m").err());
        assertEquals(List.of("new"), texts("--since=5m"));
        assertEquals(List.of("old"), texts("--until=5m"));
    }

    @Test
    void filtersSelectByNodeUserAndGuest() throws IOException {
        String login = "successful auth for user 'bob@pve'";
        String stop = "task started: stop VM 100";
        String edit = "update VM 1000: -cores 100";
        log(login);
        log(INFO, "b", "bob@pve!ci", "starting task " + STOP);
        log(INFO, "a", "alice@pve", edit);

        assertEquals(List.of(stop), texts("--node=b"));
        assertEquals(List.of(login, stop), texts("--by=bob"));
        assertEquals(List.of(), texts("--by=root@pam"));
        assertEquals(List.of(login, stop, edit), texts("--by=pvedaemon"));
        assertEquals(List.of(stop), texts("100"));
        assertEquals(List.of(edit), texts("vm:1000"));
    }

    @Test
    @Tag("slow")
    void aNameSelectsOneOfTheGuestsThatHadItsId() throws IOException {
        String file = "nodes/a/qemu-server/100.conf";
        Stream.of("nodes", "nodes/a", "nodes/a/qemu-server").forEach(node::makeDirectory);
        node.write(file, "name: web\nvmgenid: 1\n");
        log("update VM 100: -cores 2");
        node.delete(file);
        node.write(file, "name: db\nvmgenid: 2\n");
        log("update VM 100: -cores 8");

        assertEquals(List.of("update VM 100: -cores 2"), texts("web"));
        assertEquals(List.of("update VM 100: -cores 8"), texts("db"));
        assertEquals(2, texts("100").size());
        CommandRun.assertRefused("no guest named mail", run("mail"));
    }

    @Test
    void aFilterThatHidesAGapSaysSo() throws IOException {
        append(0, new LogMessage(4, 5, "b", "root", LogLine.GAP_TAG, "missing here: 3 lines"));
        log("starting task " + STOP);

        assertTrue(run("100").err().contains("1 gap in this period"));
        assertEquals("", run().err());
        assertEquals(List.of("missing here: 3 lines"), texts("--by=" + LogLine.GAP_TAG));
    }

    @Test
    void aTaskIsPrintedInWordsAndFoundByThemAndByItsRawLine() throws IOException {
        String raw = "end task " + STOP + " got timeout";
        log(ERROR, "b", "bob@pve!ci", raw);
        log("another line");

        for (String pattern :
                List.of("^end task UPID:b:0+7:", "qmstop:100", "failed: stop vm 100")) {
            assertEquals(List.of("task failed: stop VM 100: got timeout"), texts("-g", pattern));
        }
        assertEquals(raw, StatusJson.parse(run("--json", "100").out()).path("msg").asString());
    }

    @Test
    void theWordsOfATaskMaskItsSecrets() throws IOException {
        log(
                ERROR,
                "b",
                "bob@pve!ci",
                "end task " + STOP + " command 'x --password hunter2' failed");

        assertFalse(run().out().contains("hunter2"));
        assertTrue(
                run("--with-private").out().contains("stop VM 100: command 'x --password hunter2"));
    }

    @Test
    @Tag("slow")
    void aFollowerKeepsItsColumnsForLongerCells() throws Exception {
        append(0, new LogMessage(INFO, 5, "a", "root", "qm", "short"));
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        PrintWriter err = new PrintWriter(new StringWriter());
        String[] words = {"log", "-f", "--data-dir=" + directory};
        Thread follower = new Thread(() -> Main.commandLine(out, err, words).execute(words));
        follower.start();
        try {
            Until.holds("the first line", () -> text.toString().contains("short"));
            append(
                    0,
                    new LogMessage(4, 1_234_567, "second", "alice@pve!ci", "pvescheduler", "long"));
            Until.holds("the next line", () -> text.toString().contains("long"));
        } finally {
            follower.interrupt();
            follower.join();
        }

        List<String> lines = text.toString().lines().toList();
        assertEquals(lines.get(0).indexOf("short"), lines.get(1).indexOf("long"), text::toString);
    }

    @Test
    void jsonHasTheFieldsOfATask() throws IOException {
        log(ERROR, "b", "bob@pve!ci", "end task " + STOP + " got timeout");

        JsonNode action = StatusJson.parse(run("--json").out()).path("action");

        assertEquals(
                "{\"type\":\"qmstop\",\"user\":\"bob@pve!ci\",\"guests\":[100],"
                        + "\"result\":\"error\",\"upid\":\""
                        + STOP
                        + "\"}",
                action.toString());
    }

    @Test
    void controlCharactersAreEscapedAndLettersAreNot() throws IOException {
        log(INFO, "a\u001b", "eve\u009b", "\u001b[2J \\u001b \u009b \\u009b \\u00e4");

        assertEquals(List.of("\\x1b[2J \\x1b \\x9b \\x9b \u00e4"), texts());
        for (String out : List.of(run().out(), run("--json").out())) {
            assertFalse(out.strip().chars().anyMatch(Character::isISOControl), out);
        }
    }

    @Test
    void jsonHasTheLettersThatAClientHasEscaped() throws IOException {
        log("update VM 100: -name M\\u00fcller");

        JsonNode line = StatusJson.parse(run("--json").out());

        assertEquals("update VM 100: -name M\u00fcller", line.path("msg").asString());
    }

    @Test
    void aGuestHasItsMovedDisks() throws IOException {
        log("move disk VM 100: move --disk scsi0 --storage nas");
        log("move volume CT 100: move --volume mp0 --storage nas");
        log("update CT 100: resize --disk rootfs --size +1G");

        assertEquals(3, texts("100").size());
    }

    @Test
    void theOptionsAndPrioritiesOfJournalctlWork() throws IOException {
        log(ERROR, "a", "root@pam", "failed");
        log("fine");

        assertEquals(List.of("failed"), texts("-p", "ERROR", "-S", "1h", "-U", "now"));
        assertEquals(List.of("fine"), texts("-p", "informational", "-g", "^fi"));
    }

    @Test
    void aTimeOfDayEndsAPeriodAfterItsStart() throws IOException {
        log("meanwhile");
        LocalTime now = LocalTime.now(ZoneId.systemDefault()).withNano(0);

        assertEquals(
                List.of("meanwhile"),
                texts("--since=" + now.minusHours(3), "--until=" + now.plusHours(5)));
    }

    @Test
    void anAnswerWithoutLinesSaysWhatMayBeMistyped() throws IOException {
        log("anything");

        assertTrue(run("--since=1h", "--until=2h").err().contains("does not end after"));
        assertTrue(run("--node=A").err().contains("of the node 'A'; they are of a"));
        assertTrue(run("--by=alicia").err().contains("user or program 'alicia'"));
        assertFalse(run("--by=root", "--node=a", "--grep=x").err().contains("of this period"));
        assertTrue(run("--until=999999").err().contains("--until sets no limit"));
        assertEquals(List.of("anything"), texts("--until=999999"));
    }

    @Test
    @Tag("slow")
    void aSearchSaysSinceWhenLoginsAreKept() throws IOException {
        log("first");
        append(0, new LogMessage(INFO, 5, "a", "root@pam", "login", "eve has logged in"));
        time = time.plus(5, ChronoUnit.MINUTES);
        logLogins(ClusterLog.LINES_MAX);
        node.archiveAll();
        long base = node.lastIndex();
        node.journal.endSegment();
        log("last");
        node.dropJournalUpTo(base);

        assertTrue(run("--grep=eve", "--json").err().contains("logins are kept only since"));
        assertEquals("", run("--since=4m", "--json").err());
        assertEquals("", run("-n", "3").err());
        assertFalse(run("--priority=err").err().contains("logins"));
    }

    @Test
    @Tag("slow")
    void aFollowerPrintsNewLinesWithoutAFlushAndMarksWhatItHasMissed() throws Exception {
        log("before");
        node.archiveAll();
        try (LogWatch watch = new LogWatch(node.data())) {
            watch.hasNews(); // the first reader has added its lock file to the directory
            assertEquals(List.of("1 before"), linesAfter(0, watch));
            node.write("file", "no line");
            assertFalse(watch.hasNews());

            log("next");
            long seen = node.lastIndex();
            assertTrue(watch.hasNews());
            assertEquals(List.of("2 next"), linesAfter(1, watch));

            log("missed");
            logLogins(ClusterLog.LINES_MAX);
            long base = node.lastIndex();
            node.journal.endSegment();
            log("after");
            node.materializer.flush();
            node.dropJournalUpTo(base);
            assertTrue(watch.hasNews());
            assertEquals(
                    "0 lines may be missing here: the history has a gap",
                    linesAfter(seen, watch).getFirst());
            assertFalse(watch.hasNews());
        }
    }

    private List<String> linesAfter(long index, LogWatch watch) throws IOException {
        List<LogLine> lines = new ArrayList<>();
        LogFilter all = new LogFilter(Optional.empty(), Optional.empty(), _ -> true, true);
        try (LogSearch search =
                new LogSearch(node.data(), all.after(index), ProgressListener.NONE)) {
            search.forEach(false, lines::addAll);
            watch.searchedUpTo(search.searchedIndex());
        }
        return lines.stream().map(line -> line.uid() + " " + line.text()).toList();
    }

    @Test
    void aPatternWithoutCapitalsIgnoresCase() throws IOException {
        log("ERROR: Backup of VM 100 failed");
        log("no error");

        assertEquals(2, texts("-g", "error").size());
        assertEquals(List.of("ERROR: Backup of VM 100 failed"), texts("-g", "ERROR"));
        assertEquals(List.of("no error"), texts("-g", "(?-i)error"));
    }

    @Test
    void aPatternMayHavePosixClasses() throws IOException {
        log("start VM 100");
        log("VM tidied");

        assertEquals(List.of("start VM 100"), texts("-g", "vm[[:space:]][[:digit:]]+"));
    }

    @Test
    void punctuationIncludesTheSymbolsOfPosix() throws IOException {
        log("a$+=<>^`|~.b");
        log("a b");

        assertEquals(List.of("a$+=<>^`|~.b"), texts("-g", "a[[:punct:]]+b"));
    }

    @Test
    void addingALineNeedsADaemon() {
        CommandRun.assertRefused("no daemon uses", run("--add=maintenance"));
    }
}
