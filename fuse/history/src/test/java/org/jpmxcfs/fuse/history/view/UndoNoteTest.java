package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoNote.Intent;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class UndoNoteTest {
    private static final Author UNDO = new Author(0, 0, 7, "jpmxcfs", "root", "undo 5");
    private static final String VM = ClusterStory.vm("a", 100);
    private static final String POOLS = "pool:a::%s::;pool:b::%s::";

    /** A semicolon ends a line. The saves, divided by a slash, are all the undo's, or none is. */
    @ParameterizedTest
    @CsvSource({
        // killed before its request, as while it waits for a lock
        "false, pvesh, cores: 4, cores: 2, cores: 2, false",
        "false, '', cores: 4, cores: 2, cores: 8, false",
        "false, '', cores: 4, cores: 2, cores: 2, true",
        // during its request
        "true, pvesh, cores: 4, cores: 2, cores: 4;[PENDING];cores: 2/cores: 2, true",
        "true, '', cores: 4, cores: 2, cores: 4;[PENDING];cores: 2/cores: 2;vmgenid: 1, true",
        "true, pvesh, cores: 4;kvm: 0, cores: 4, cores: 4;kvm: 0;[PENDING];delete: kvm/cores: 4, true",
        "true, pvesh, cores: 4;[PENDING];cores: 8, cores: 4, cores: 4;[PENDING];cores: 4/cores: 4, true",
        "true, pvesh, cores: 4, cores: 2, cores: 4;[PENDING];cores: 8/cores: 8, false",
        "true, pvesh, cores: 4;kvm: 0, cores: 4, cores: 4;kvm: 0;[PENDING];kvm: 1/cores: 4;kvm: 1, false",
        "true, '', cores: 4, cores: 2, cores: 4;kvm: 0, false",
        "true, qm, cores: 4, cores: 2, cores: 2, false"
    })
    void shouldClaimOnlyTheEditsOfAGuestThatItExpects(
            boolean isRequested,
            String program,
            String present,
            String wanted,
            String saves,
            boolean isClaimed,
            @TempDir Path directory)
            throws IOException {
        assertEquals(
                List.of(isClaimed),
                claimed(
                        directory,
                        new Intent(VM, bytes(present), bytes(wanted)),
                        isRequested,
                        program,
                        saves));
    }

    @ParameterizedTest
    @CsvSource({"'', 100, true", "'', '', true", "'100,101', '', false"})
    void shouldClaimEachOfSeveralRequestsButNoOtherEdit(
            String first, String second, boolean isClaimed, @TempDir Path directory)
            throws IOException {
        Intent move =
                new Intent(
                        "user.cfg",
                        bytes(POOLS.formatted(100, "")),
                        bytes(POOLS.formatted("", 100)));

        assertEquals(
                List.of(isClaimed),
                claimed(directory, move, true, "pvesh", POOLS.formatted(first, second)));
    }

    /** Whether the changes that another process makes after the note are undos, each value once. */
    private static List<Boolean> claimed(
            Path directory, Intent intent, boolean isRequested, String program, String saves)
            throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            story.later(ClusterStory.VIM)
                    .save(intent.path(), Names.ofBytes(intent.present().orElseThrow()));
            UndoNote note =
                    UndoNote.of(
                            UNDO,
                            new UndoneChanges(List.of(new ChangeName(1)), 1, null),
                            List.of(intent),
                            Optional.of(intent).filter(_ -> isRequested));
            story.later(UNDO.withoutApiUser())
                    .save("priv/jpmxcfs/undo/1-a", Names.ofBytes(StatusJson.bytes(note)));
            long start = story.lastIndex();
            story.later(program.isEmpty() ? Author.UNKNOWN : new Author(0, 1_000, 8, program));
            for (String save : saves.split("/", -1)) {
                story.save(intent.path(), Names.ofBytes(bytes(save).orElseThrow()));
            }
            try (HistoryView view = story.view()) {
                return view
                        .newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 9)
                        .stream()
                        .filter(change -> change.head().number() > start)
                        .map(change -> change.head().undo().isPresent())
                        .distinct()
                        .toList();
            }
        }
    }

    private static Optional<byte[]> bytes(String lines) {
        return Optional.of(Names.toBytes(lines.replace(';', '\n') + '\n'));
    }
}
