package org.jpmxcfs.fuse.history.redaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.audit.Redaction;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Found;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches in journals whose changes are a minute apart. */
@Tag("slow")
class RedactionSearchTest {
    private static final String FILE = "storage.cfg";

    @TempDir Path dataDir;

    private ChronicleJournal journal;
    private long millis = 1_800_000_000_000L;
    private Author by = Author.UNKNOWN;

    @BeforeEach
    void open() throws IOException {
        journal =
                ChronicleJournal.open(
                        JournalConfig.of(dataDir.resolve("journal"), "boot"),
                        InstantSource.system());
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    @Test
    void shouldFindTheVersionsOfAFileThatIsReplacedAtomically() throws Exception {
        // given
        replace(FILE, "a");
        for (int i = 0; i < 300; i++) {
            replace("other", "b");
        }
        long first = replace(FILE, "a\nsecret");
        replace(FILE, "b\nsecret");
        replace(FILE, "a");
        replace(FILE, "a\nb");
        // when
        Found found = search(first);
        // then
        assertEquals(2, found.versionCount());
        assertEquals(first - 1, found.firstIndex());
        assertEquals(first + 2, found.lastIndex());
        assertTrue(found.entries().containsAll(List.of(first, first + 3, first + 6)));
        assertEquals(first + 6, Collections.max(found.entries()));
        assertEquals(
                List.of(8, 8),
                found.redaction().writes().stream().map(Redaction.Write::length).toList());
    }

    @Test
    void shouldRemoveAContentThatWasAppendedToAsAWhole() throws Exception {
        // given
        append(new Mutation.Create(Location.of(FILE)));
        append(write(FILE, 0, "a\n"));
        millis += 60_000;
        long index = append(write(FILE, 2, "secret\n"));
        millis += 60_000;
        String message = assertThrows(UserException.class, () -> search(index)).getMessage();
        assertTrue(message.contains("change the file first"), message);
        // when it is overwritten in part
        append(write(FILE, 2, "......\n"));
        // then the file still depends on that write
        message = assertThrows(UserException.class, () -> search(index)).getMessage();
        assertTrue(message.contains("rewrite it as a whole"), message);
        // and when it is written as a whole
        millis += 60_000;
        append(new Mutation.Truncate(Location.of(FILE), 0));
        append(write(FILE, 0, "a\n"));
        Found found = search(index);
        assertEquals(1, found.versionCount());
        assertEquals(2, found.firstIndex());
        assertEquals(3, found.redaction().writes().size());
    }

    @Test
    void shouldFindAPasswordByItselfAlsoWithinLinesAndInCopies() throws Exception {
        // given
        replace("unrelated", "a");
        replace(FILE, "user: x password: hunter2");
        replace("storage.cfg~", "user: x password: hunter2");
        replace("copy", "other hunter2 other");
        String message = assertThrows(UserException.class, this::searchText).getMessage();
        assertTrue(message.contains("still holds this text"), message);
        replace(FILE, "user: x");
        replace("copy", "other");
        // when
        Found found = searchText();
        // then
        assertEquals(1, found.versionCount());
        assertEquals(List.of("copy"), found.copies());
        assertEquals(List.of("storage.cfg~"), found.holders());
    }

    private Found searchText() throws Exception {
        try (OpenPast past = OpenPast.of(new DataDirectory(dataDir))) {
            return RedactionSearch.of(
                    past,
                    FILE,
                    RedactionSearch.Sought.text("hunter2"),
                    "root",
                    "node1",
                    ProgressListener.NONE);
        }
    }

    @Test
    void shouldFindACopyThatIsMuchOlderThanTheEdit() throws Exception {
        // given
        replace(FILE, "a");
        create(".storage.cfg.swp", "secret");
        long written = journal.lastIndex();
        for (int i = 0; i < 20_000; i++) {
            append(new Mutation.Create(Location.of("other")));
        }
        long index = replace(FILE, "a\nsecret");
        append(new Mutation.Delete(Location.of(".storage.cfg.swp")));
        replace(FILE, "a");
        // when
        Found found = search(index);
        // then
        assertTrue(found.redaction().isIn(journal.entry(written, null)));
        assertEquals(1, found.versionCount());
    }

    @Test
    void shouldFollowAFileThatWasMoved() throws Exception {
        long index = replace("old", "secret");
        append(new Mutation.Rename(Location.of("old"), Location.of(FILE)));
        String message = assertThrows(UserException.class, () -> search(index)).getMessage();
        assertTrue(message.contains(FILE), message);
        replace(FILE, "secret\nmore");
        replace(FILE, "more");
        assertEquals(2, search(index).versionCount());
    }

    @Test
    void shouldKeepALineThatTheFileHadUnderAnEarlierName() throws Exception {
        // given
        replace("old", "a");
        long index = replace("old", "a\nsecret");
        append(new Mutation.Rename(Location.of("old"), Location.of("newer")));
        append(new Mutation.Rename(Location.of("newer"), Location.of(FILE)));
        replace(FILE, "public");
        replace(FILE, "a");
        replace(FILE, "public");
        // when
        Found found = search(index);
        // then "a" is not removed, as it was there before the edit
        assertEquals(1, found.versionCount());
        assertEquals(index - 1, found.firstIndex());
    }

    @Test
    void shouldKeepVersionsBeforeTheEditAndThoseWhoseLinesOnlyBeginAlike() throws Exception {
        // given
        replace(FILE, "cores: 4");
        replace(FILE, "cores: 2");
        long index = replace(FILE, "cores: 4\npassword: one");
        replace(FILE, "cores: 48");
        replace(FILE, "password: one2");
        // when
        Found found = search(index);
        // then
        assertEquals(1, found.versionCount());
        assertEquals(index - 1, found.firstIndex());
        assertEquals(index - 1, found.lastIndex());
    }

    /** Editors, programs that were stopped, and administrators leave them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "storage.cfg~",
                ".storage.cfg.swp",
                "#storage.cfg#",
                "storage.cfg.tmp.4711",
                "copy-of-it",
                "priv/jpmxcfs/trial/saved.zip.0"
            })
    void shouldFindCopies(String copy) throws Exception {
        // given
        append(new Mutation.MakeDirectory(Location.of("priv")));
        append(new Mutation.MakeDirectory(Location.of("priv/jpmxcfs")));
        append(new Mutation.MakeDirectory(Location.of("priv/jpmxcfs/trial")));
        replace(FILE, "a");
        boolean isWrittenFirst = copy.endsWith(".swp");
        if (isWrittenFirst) {
            create(copy, "b0VIM\0\0secret\0a\0");
            for (int i = 0; i < 300; i++) {
                replace("other", "b");
            }
        }
        long index = replace(FILE, "a\nsecret\nc");
        if (!isWrittenFirst) {
            create(copy, copy.endsWith(".0") ? "compressed" : "a\nsecret\nc");
        }
        replace(FILE, "a\nc");

        // when it is still there
        if (copy.endsWith(".0")) {
            String message = assertThrows(UserException.class, () -> search(index)).getMessage();
            assertTrue(message.contains("pending trial"), message);
        } else {
            assertEquals(List.of(copy), search(index).holders());
        }
        millis += 60_000;
        append(new Mutation.Delete(Location.of(copy)));

        // then
        Found found = search(index);
        assertEquals(List.of(), found.holders());
        assertEquals(
                Set.of(FILE, copy),
                found.redaction().writes().stream()
                        .map(write -> write.path().replace(".tmp.12", ""))
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldFindAnEditorsCopyThatHasOnlyOneOfTheLines() throws Exception {
        replace(FILE, "a");
        long index = replace(FILE, "a\nsecret\nother");
        create(FILE + "~", "a\nsecret");
        replace(FILE, "a");

        assertEquals(List.of(FILE + "~"), search(index).holders());
    }

    @Test
    void shouldLeaveFilesWithACommonLineAlone() throws Exception {
        replace("nodes", "memory: 512\nsecret");
        long index = replace(FILE, "memory: 512\npassword");
        create("1" + FILE, "memory: 512");
        create("other", "memory: 512");
        append(new Mutation.Delete(Location.of("other")));
        replace(FILE, "memory: 1024");

        Found found = search(index);

        assertEquals(1, found.redaction().writes().size());
        assertEquals(List.of(), found.copies());
        assertEquals(List.of(), found.holders());
    }

    @Test
    void shouldFindALineThatOnlyAStepOfTheEditHad() throws Exception {
        // given
        create(FILE, "a");
        millis += 60_000;
        long first = append(write(FILE, 0, "secret"));
        append(new Mutation.Truncate(Location.of(FILE), 0));
        long last = append(write(FILE, 0, "password"));
        replace(FILE, "a");

        // when the edit is named as the history lists it
        Redaction redaction = search(last).redaction();

        // then
        assertTrue(redaction.isIn(journal.entry(first, null)));
        assertTrue(redaction.isIn(journal.entry(last, null)));
    }

    @Test
    void shouldFindAWriteThatWasRefused() throws Exception {
        // given
        long index = replace(FILE, "secret");
        replace(FILE, "a");
        millis += 60_000;
        long refused = append(write("directory/" + FILE, 0, "secret"));

        // when
        Redaction redaction = search(index).redaction();

        // then
        assertTrue(redaction.isIn(journal.entry(refused, null)));
    }

    @Test
    void shouldRemoveAContentThatWasReplacedByANodeWhoseClockIsBehind() throws Exception {
        // given
        append(new Mutation.Create(Location.of(FILE)));
        long index = append(write(FILE, 0, "secret"));
        millis -= 5_000;
        append(write(FILE, 0, "public!"));
        // when
        Redaction redaction = search(index).redaction();
        // then
        assertTrue(redaction.isIn(journal.entry(index, null)));
    }

    @Test
    void shouldRefuseWhatLooksLikeALaterWriteOfTheSameSecond() throws Exception {
        append(new Mutation.Create(Location.of(FILE)));
        long index = append(write(FILE, 0, "secret"));
        append(write(FILE, 0, "public"));
        String message = assertThrows(UserException.class, () -> search(index)).getMessage();
        assertTrue(message.contains("cannot be told apart"), message);
    }

    @Test
    void shouldAddNoWriteToARequestThatLooksLikeALaterOne() throws Exception {
        // given a request, and two writes that the asked node has not seen
        replace(FILE, "hunter2");
        replace(FILE, "a");
        Redaction request = searchText().redaction();
        create("copy", "hunter2");
        append(write("copy", 0, "public!"));

        // when
        UserException refusal =
                assertThrows(
                        UserException.class,
                        () ->
                                RedactionSearch.complete(
                                        request,
                                        new DataDirectory(dataDir),
                                        ProgressListener.NONE));

        // then
        assertTrue(refusal.getMessage().contains("cannot be told apart"), refusal::getMessage);
    }

    @Test
    void shouldRefuseATextThatWouldBeFoundEverywhere() throws UserException {
        assertEquals(Set.of("abcd"), RedactionSearch.Sought.text("abcd").texts());
        assertThrows(UserException.class, () -> RedactionSearch.Sought.text("abc"));
    }

    @Test
    void shouldMaskARequestFromItsFirstValueThatIsNotHarmless() throws Exception {
        by = request("update VM 100: -cores 2 -description my other hunter2");
        create("other", "a");

        assertEquals(List.of("update VM 100: -cores 2 -description "), keptBy(searchText()));
    }

    /** It may end with the beginning of the password. */
    @Test
    void shouldMaskTheRequestOfARemovedVersionIfItIsCutOff() throws Exception {
        String start = "update VM 100: -description ";
        by = request(start + "x".repeat(Limits.API_TEXT_BYTES_MAX - start.length() - 4) + "hunt");
        replace(FILE, "hunter2");
        by = Author.UNKNOWN;
        replace(FILE, "a");

        assertEquals(List.of(start), keptBy(searchText()));
    }

    /** The line may be stored in another form than the request had. */
    @Test
    void shouldMaskTheRequestOfARemovedVersionIfNoTextIsKnown() throws Exception {
        replace(FILE, "a");
        by = request("update VM 100: -description in another form");
        long index = replace(FILE, "a\nsecret");
        by = Author.UNKNOWN;
        replace(FILE, "a");

        assertEquals(List.of("update VM 100: -description "), keptBy(search(index)));
    }

    @Test
    void shouldMaskAValueOfARemovedLineOnlyInRequestsOfThatTime() throws Exception {
        // given
        replace(FILE, "a");
        by = request("update VM 100: -description hunter2");
        create("long-before", "a");
        millis += 3_600_000;
        by = request("update VM 101: -description hunter2");
        create("just-before", "a");
        by = Author.UNKNOWN;
        long index = replace(FILE, "a\n#hunter2");
        replace(FILE, "a");

        // then
        assertEquals(List.of("update VM 101: -description "), keptBy(search(index)));
    }

    private static Author request(String text) {
        return new Author(0, Author.NO_LOGIN, 900, "pvedaemon worke", "a@pve", text);
    }

    private static List<String> keptBy(Found found) {
        return found.lines().stream().map(RedactionSearch.Line::kept).toList();
    }

    @Test
    void shouldRefuseANumberThatIsNoChangeOfTheFile() throws IOException {
        long own = replace(FILE, "first");
        long other = replace("other.cfg", "text");
        replace(FILE, "second");

        try (OpenPast past = OpenPast.of(new DataDirectory(dataDir))) {
            SoughtLines.requireChangeOf(past, FILE, own);
            assertThrows(UserException.class, () -> SoughtLines.requireChangeOf(past, FILE, other));
        }
    }

    private Found search(long index) throws IOException {
        try (OpenPast past = OpenPast.of(new DataDirectory(dataDir))) {
            RedactionSearch.Sought lines = SoughtLines.linesOf(past, FILE, index);
            return RedactionSearch.of(past, FILE, lines, "anna", "a", ProgressListener.NONE);
        }
    }

    /** Writes a file beside its target and renames it; returns the index of the rename. */
    private long replace(String path, String text) throws IOException {
        millis += 60_000;
        Location unfinished = Location.of(path + ".tmp.12");
        append(new Mutation.Create(unfinished));
        append(write(path + ".tmp.12", 0, text));
        return append(new Mutation.Rename(unfinished, Location.of(path)));
    }

    private void create(String path, String text) throws IOException {
        millis += 60_000;
        append(new Mutation.Create(Location.of(path)));
        append(write(path, 0, text));
    }

    private static Mutation write(String path, long offset, String text) {
        return new Mutation.Write(
                Location.of(path), offset, text.getBytes(StandardCharsets.US_ASCII));
    }

    private long append(Mutation mutation) throws IOException {
        long index = journal.lastIndex() + 1;
        journal.append(new Entry(index, 0, 0, 0, millis, by, mutation));
        return index;
    }
}
