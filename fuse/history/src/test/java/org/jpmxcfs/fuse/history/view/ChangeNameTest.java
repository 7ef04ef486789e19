package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeNameTest {
    private static final String OPTIONS = "datacenter.cfg";

    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"", "12345678", "tomorrow", "kqzmtwb", "kqzmtwbrr", "KQZMTWBR"})
    void shouldReadNoOtherTextAsAName(String text) {
        assertEquals(Optional.empty(), ChangeName.parse(text));
    }

    @Test
    void shouldNotGiveAVersionThatIsUsedAgainTheSameName() throws IOException {
        try (ClusterStory one = new ClusterStory(dir.resolve("one"));
                ClusterStory other = new ClusterStory(dir.resolve("other"))) {
            one.save(OPTIONS, "keyboard: de\n").after(5_000).save(OPTIONS, "keyboard: fr\n");
            other.save(OPTIONS, "keyboard: de\n").after(9_000).save(OPTIONS, "keyboard: it\n");

            assertEquals(names(one).get(0), names(other).get(0));
            assertNotEquals(names(one).get(1), names(other).get(1));
        }
    }

    @Test
    void shouldNotTakeAStateTransferForTheChangeThatItBrought() throws IOException {
        try (ClusterStory writer = new ClusterStory(dir.resolve("writer"));
                ClusterStory absent = new ClusterStory(dir.resolve("absent"))) {
            writer.save(OPTIONS, "keyboard: de\n");
            absent.cutOff().save(OPTIONS, "keyboard: de\n").takeOver();
            ChangeName missed = names(writer).getFirst();

            try (HistoryView view = absent.view()) {
                assertThrows(UserException.class, () -> view.numberOf(missed));
            }
        }
    }

    @Test
    void shouldKeepBothNamesValidWhenTwoChangesBecomeOne() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.by(worker("", "")).save("priv/shadow.cfg", "ann:x:\n");
            long last = story.save("user.cfg", "user:ann@pve:1:0::::::\n").lastIndex();
            List<ChangeName> before = names(story);

            story.name(1, last, "root@pam");

            try (HistoryView view = story.view()) {
                assertEquals(last, view.numberOf(before.get(before.size() - 2)));
                assertEquals(last, view.numberOf(before.getLast()));
            }
        }
    }

    @Test
    void shouldRebuildAViewThatHasNoNames() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            List<ChangeName> names = names(story.save(OPTIONS, "keyboard: de\n"));
            try (DerivedDatabase older = DerivedDatabase.toWrite(story.data.view())) {
                older.runOnce("DROP TABLE steps");
                older.runOnce("CREATE TABLE steps (entry INTEGER PRIMARY KEY, change INTEGER)");
                older.runOnce("PRAGMA user_version=6");
            }

            assertEquals(1, names.size());
            assertEquals(names, names(story));
        }
    }

    private static List<ChangeName> names(ClusterStory story) throws IOException {
        try (HistoryView view = story.view()) {
            return view
                    .newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 10)
                    .stream()
                    .map(change -> change.head().name().orElseThrow())
                    .toList();
        }
    }
}
