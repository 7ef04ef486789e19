package org.jpmxcfs.fuse.history.git;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Histories that the real git takes in. */
@Tag("slow")
class FastExportTest {
    private static final String ON_A = "nodes/a/qemu-server/100.conf";
    private static final String ON_B = "nodes/b/qemu-server/100.conf";
    private static final String ODD = "od\"d \\ n\u00e4me";
    private static final long START_MILLIS = 1_790_000_000_000L;
    private static final Author EDITOR = new Author(0, 987_654, 4_711, "vim");
    private static final long LATER = START_MILLIS + 86_400_000;

    @TempDir private Path directory;
    private final List<Entry> entries = new ArrayList<>();
    private long millis = START_MILLIS;

    @BeforeEach
    void writeJournal() throws IOException {
        for (String path : List.of("nodes", "nodes/a", "nodes/b", "priv")) {
            add(1, new Mutation.MakeDirectory(Location.of(path)));
        }
        add(1, new Mutation.MakeDirectory(Location.of("nodes/a/qemu-server")));
        add(1, new Mutation.MakeDirectory(Location.of("nodes/b/qemu-server")));
        add(60_000, new Mutation.Create(Location.of(ON_A))); // 7
        add(10, write(ON_A, "cores: 1\nmemory: 512\nname: a\n"));
        add(60_000, new Mutation.Create(Location.of(ON_A + ".tmp"))); // 9
        add(10, write(ON_A + ".tmp", "cores: 2\nmemory: 512\nname: a\n"));
        add(10, new Mutation.Rename(Location.of(ON_A + ".tmp"), Location.of(ON_A)));
        add(60_000, new Mutation.Create(Location.of("priv/secret"))); // 12
        add(10, write("priv/secret", "hidden"));
        add(60_000, new Mutation.Rename(Location.of(ON_A), Location.of(ON_B))); // 14
        add(60_000, new Mutation.Create(Location.of(Names.ofText(ODD)))); // 15
        add(60_000, new Mutation.Create(Location.of("gone"))); // 16
        add(60_000, new Mutation.Delete(Location.of("gone"))); // 17
        append(entries);
    }

    @Test
    void shouldExportTheHistoryToGit() throws Exception {
        // when
        Path repository = repository("at-once");
        FastExport.Exported exported = take(repository, OptionalLong.empty(), TreePaths::isSecret);

        // then
        assertEquals(new FastExport.Exported(17, 6), exported);
        git(repository, "fsck", "--strict");
        assertEquals(
                "vm 100 a: file moved a -> b\nvm 100 a: cores 1 -> 2\nvm 100 a: created on a\n",
                git(repository, "log", "--follow", "--format=%s", "main", "--", ON_B));
        assertEquals("cores: 1\nmemory: 512\nname: a\n", git(repository, "show", "main~5:" + ON_A));
        assertEquals(
                "nodes/b/qemu-server/100.conf\n\"od\\\"d \\\\ n\\303\\244me\"\n",
                git(repository, "ls-tree", "-r", "--name-only", "main~2"));
        assertEquals(
                "Program: vim\nEntries: 9-11",
                git(repository, "log", "-1", "--format=%(trailers)", "main~4").strip());
        assertEquals(
                "987654 <987654@0>\n",
                git(repository, "log", "-1", "--format=%an <%ae>", "main~4"));
        assertTrue(
                git(repository, "log", "-1", "--format=%an %at", "main").startsWith("0 1790000"));
        assertEquals("", git(repository, "log", "--all", "-S", "hidden", "--format=%h"));
    }

    @Test
    void shouldGiveTheSameCommitsInSeveralExports() throws Exception {
        // given
        Path atOnce = repository("at-once");
        take(atOnce, OptionalLong.empty(), name -> false);

        // when
        Path bitByBit = repository("bit-by-bit");
        Path other = directory.resolve("shorter");
        OptionalLong since = OptionalLong.empty();
        for (int count : List.of(8, 11, 13, 17)) {
            append(other, entries.subList(0, count));
            FastExport.Exported exported = take(other, bitByBit, since, name -> false, LATER);
            assertEquals(count, exported.index());
            since = OptionalLong.of(exported.index());
        }

        // then
        assertEquals(
                git(atOnce, "rev-list", "main"),
                git(bitByBit, "rev-list", "main"),
                "ids of the commits");
        assertEquals("hidden", git(bitByBit, "show", "main:priv/secret"));
    }

    @Test
    void shouldLeaveUnfinishedChangesForTheNextExport() throws Exception {
        // given
        Path repository = repository("early");
        long now = entries.get(16).timeMillis() + 2_000;

        // when
        FastExport.Exported early =
                take(directory, repository, OptionalLong.empty(), name -> false, now);
        FastExport.Exported late =
                take(directory, repository, OptionalLong.of(16), name -> false, now + 1);

        // then
        assertEquals(16, early.index());
        assertEquals(new FastExport.Exported(17, 1), late);
    }

    @Test
    void shouldCommitAnAtomicWriteOnceWithoutItsTemporaryFile() throws Exception {
        // given: a tool and an editor that write at the same time
        Author tool = new Author(0, 987_654, 7, "qm");
        String edited = "nodes/b/qemu-server/sedX1";
        for (int i = 0; i < 40; i++) { // 18 to 137
            add(70, EDITOR, new Mutation.Create(Location.of("sed" + i)));
            add(70, tool, write(ON_B, "cores: " + i % 10));
            add(70, EDITOR, move("sed" + i, "storage.cfg"));
        }
        add(60_000, tool, new Mutation.Create(Location.of("storage.cfg.tmp.7"))); // 138
        add(1, EDITOR, new Mutation.Create(Location.of(edited)));
        add(1, tool, write("storage.cfg.tmp.7", "dir: a\n"));
        add(1, EDITOR, write(edited, "cores: 3\n"));
        add(1, tool, move("storage.cfg.tmp.7", "storage.cfg")); // 142
        add(1, EDITOR, move(edited, ON_B));
        append(entries);

        // when
        Path repository = repository("at-once");
        FastExport.Exported exported = take(repository, OptionalLong.empty(), name -> false);

        // then
        assertEquals(143, exported.index());
        assertEquals(7 + 2 + 2, exported.commitCount());
        assertEquals(
                "vm 100 a: cores 9 -> 3, memory 512 -> default, name removed (was a)\n\nProgram: vim\nEntries: 139-143",
                git(repository, "log", "-1", "--format=%B", "main").strip());
        assertEquals(
                "storage a: created (dir)\nfile storage.cfg: created\nvm 100 a: cores 2 -> 9\n",
                git(repository, "log", "-3", "--format=%s", "main~1"));
        String files = git(repository, "log", "--format=", "--name-only", "main");
        assertTrue(files.contains("storage.cfg"), files);
        assertFalse(files.contains("tmp") || files.contains("sed"), files);
    }

    @Test
    void shouldNameTheUserOfTheApiAndTheRequest() throws Exception {
        // given
        Author worker = new Author(0, Author.NO_LOGIN, 7, "pvedaemon worke");
        add(60_000, worker.workingFor("bob@pve!ci", ""), write(ON_B, "cores: 8\n"));
        add(
                1,
                worker.workingFor("alice@pve", "update VM 100: -cores 9 -args hunter2"),
                write(ON_B, "cores: 9"));
        append(entries);

        // when
        Path repository = repository("users");
        take(repository, OptionalLong.empty(), name -> false);

        // then
        assertEquals(
                "alice@pve <alice@pve>\nbob@pve!ci <bob@pve!ci>\n",
                git(repository, "log", "-2", "--format=%an <%ae>", "main"));
        assertEquals(
                "update VM 100: -cores 9 -args **********",
                git(repository, "log", "-1", "--format=%(trailers:key=Request,valueonly)", "main")
                        .strip());
    }

    @Test
    void shouldPutNoValueThatIsNotHarmlessIntoASubject() throws Exception {
        add(60_000, EDITOR, write(ON_B, "args: -x hunter2\ncores: 2\nmemory: 512\nname: a\n"));
        append(entries);

        Path repository = repository("subjects");
        take(repository, OptionalLong.empty(), name -> false);

        String subject = git(repository, "log", "-1", "--format=%s", "main");
        assertTrue(subject.contains("args") && !subject.contains("hunter2"), subject);
    }

    /** The clock of another node is behind, so the first commit cannot wait for the rename. */
    @Test
    void shouldDeleteATemporaryFileThatWasCommittedTooEarly() throws Exception {
        // given
        Author tool = new Author(0, 987_654, 7, "qm");
        add(60_000, EDITOR, new Mutation.Create(Location.of("x.new")));
        add(-10, tool, write(ON_B, "cores: 9\n"));
        add(15, EDITOR, move("x.new", "x"));
        append(entries);

        // when
        Path repository = repository("too-early");
        take(repository, OptionalLong.empty(), name -> false);

        // then
        List<String> files =
                git(repository, "ls-tree", "-r", "--name-only", "main").lines().toList();
        assertTrue(files.contains("x"), files::toString);
        assertFalse(files.contains("x.new"), files::toString);
    }

    @Test
    void shouldNotWaitForAChangeThatIsDatedYearsAhead() throws Exception {
        // given
        long now = millis + 60_000;
        add(10 * 365 * 86_400_000L, EDITOR, write(ON_B, "cores: 9\n"));
        append(entries);

        // when
        FastExport.Exported exported =
                take(directory, repository("ahead"), OptionalLong.empty(), name -> false, now);

        // then
        assertEquals(18, exported.index());
    }

    /** A commit with the bytes in their place would look like a change of the file. */
    @Test
    void shouldLeaveOutContentsThatWereRemovedFromTheHistory() throws Exception {
        // given
        add(60_000, new Mutation.Create(Location.of("storage.cfg")));
        add(10, new Mutation.Write(Location.of("storage.cfg"), 0, RemovedContent.ofSize(9)));
        add(60_000, new Mutation.Truncate(Location.of("storage.cfg"), 0));
        add(10, write("storage.cfg", "dir: a\n"));
        add(60_000, new Mutation.Write(Location.of(ON_B), 0, RemovedContent.ofSize(9)));
        append(entries);

        // when
        Path repository = repository("removed");
        take(repository, OptionalLong.empty(), name -> false);

        // then
        assertEquals(
                "file storage.cfg: changed\n",
                git(repository, "log", "--format=%s", "main", "--", "storage.cfg"));
        assertEquals("dir: a\n", git(repository, "show", "main:storage.cfg"));
        assertEquals("cores: 2\nmemory: 512\nname: a\n", git(repository, "show", "main:" + ON_B));
    }

    @Test
    void shouldKeepSecretFilesAndSettingsOutOfGit() throws IOException {
        ExportScope scope = ExportScope.ofCheckout(List.of());

        assertTrue(scope.excludes("priv/secret"));
        assertTrue(scope.excludes("nodes/a/pve-ssl.key"));
        assertFalse(scope.excludes(ON_A));
        assertEquals(
                "cipassword: **********\n",
                Names.ofBytes(scope.exported(Names.toBytes("cipassword: a\n"))));
    }

    @Test
    void shouldRefuseToContinueAfterTheEnd() {
        assertThrows(
                UserException.class,
                () -> take(directory, OptionalLong.of(18), TreePaths::isSecret));
    }

    private void add(long afterMillis, Mutation mutation) {
        int index = entries.size() + 1;
        add(afterMillis, index >= 9 && index <= 11 ? EDITOR : Author.UNKNOWN, mutation);
    }

    private void add(long afterMillis, Author by, Mutation mutation) {
        millis += afterMillis;
        entries.add(new Entry(entries.size() + 1, 0, 0, 0, millis, by, mutation));
    }

    private static Mutation move(String from, String to) {
        return new Mutation.Rename(Location.of(from), Location.of(to));
    }

    private static Mutation write(String path, String text) {
        return new Mutation.Write(Location.of(path), 0, text.getBytes(StandardCharsets.US_ASCII));
    }

    private void append(List<Entry> all) throws IOException {
        append(directory, all);
    }

    private static void append(Path data, List<Entry> all) throws IOException {
        JournalConfig config = JournalConfig.of(new DataDirectory(data).journal(), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (Entry entry : all.subList((int) journal.lastIndex(), all.size())) {
                journal.append(entry);
            }
        }
    }

    private FastExport.Exported take(
            Path repository, OptionalLong since, Predicate<String> excluded) throws Exception {
        return take(directory, repository, since, excluded, LATER);
    }

    private static FastExport.Exported take(
            Path data,
            Path repository,
            OptionalLong since,
            Predicate<String> excluded,
            long nowMillis)
            throws Exception {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        FastExport.Exported exported;
        try (OpenPast past = OpenPast.of(new DataDirectory(data))) {
            exported =
                    new FastExport(
                                    past.timeline(),
                                    new ExportScope(excluded, true, List.of()),
                                    new GitStream(stream))
                            .write(since, nowMillis, ProgressListener.NONE);
        }
        Path file = Files.write(repository.resolve("stream"), stream.toByteArray());
        run(repository, file, List.of("git", "fast-import", "--quiet"));
        return exported;
    }

    private Path repository(String name) throws Exception {
        Path repository = Files.createDirectory(directory.resolve(name));
        git(repository, "init", "--quiet", "--bare");
        return repository;
    }

    private static String git(Path repository, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("git"));
        Collections.addAll(command, arguments);
        return run(repository, Path.of("/dev/null"), command);
    }

    private static String run(Path repository, Path input, List<String> command) throws Exception {
        Prerequisites.requireProgram("git", "git");
        Process process =
                new ProcessBuilder(command)
                        .directory(repository.toFile())
                        .redirectInput(input.toFile())
                        .redirectErrorStream(true)
                        .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> command + ": " + out);
        return out;
    }
}
