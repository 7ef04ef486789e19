package org.jpmxcfs.fuse.history.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.PathChange.Kind;
import org.junit.jupiter.api.Test;

/** Steps as programs make them through the mount, and the changes that people see. */
class EditGroupingTest {
    private static final int COUNT = 100_000;
    private static final Author ANNA = new Author(0, 1000, 4711, "vim");
    private static final Author BEN = new Author(0, 1001, 4712, "nano");

    private final Map<String, Integer> sizes = new HashMap<>(Map.of("storage.cfg", 50));
    private final List<PathChange> steps = new ArrayList<>();
    private long nowMillis = 1_000_000;
    private Author by = ANNA;

    @Test
    void shouldShowASaveByVimAsOneChange() {
        // given: a swap file, a test of the directory, a backup that is deleted again
        create(".storage.cfg.swp");
        write(".storage.cfg.swp", 4096);
        pause();
        create("4913");
        delete("4913");
        rename("storage.cfg", "storage.cfg~");
        create("storage.cfg");
        write("storage.cfg", 60);
        delete("storage.cfg~");
        delete(".storage.cfg.swp");

        assertEquals(List.of("7 write storage.cfg 50 60"), shown());
    }

    @Test
    void shouldShowAnAtomicWriteAsOneLiveStepAlthoughTheReaderLooksInBetween() {
        // given
        create("sedXa81");
        write("sedXa81", 40);
        rename("sedXa81", "storage.cfg");
        EditQueue queue = new EditQueue(change -> change.place().equals("storage.cfg"), true);

        // when
        List<PathChange> taken = new ArrayList<>();
        for (PathChange step : steps) {
            queue.add(step);
            taken.addAll(queue.take());
        }

        // then
        assertEquals(List.of(Kind.WRITE), taken.stream().map(PathChange::kind).toList());
        assertEquals(1, taken.get(0).firstIndex());
        assertEquals(List.of(), queue.take());
    }

    @Test
    void shouldShowASaveByEachOtherWayAsOneChange() {
        // bash, printf for each line
        truncate("storage.cfg", 0);
        write("storage.cfg", 10);
        write("storage.cfg", 20);
        write("storage.cfg", 30);
        pause();
        // sed -i, Python, Ansible, Proxmox's Perl
        for (String temporary : List.of("sedXa81", "tmp1b", ".ansible_tmpqstorage.cfg")) {
            create(temporary);
            write(temporary, 40);
            touch(temporary);
            rename(temporary, "storage.cfg");
            pause();
        }
        // nano with a backup
        create("storage.cfg~");
        write("storage.cfg~", 40);
        truncate("storage.cfg", 0);
        write("storage.cfg", 70);

        assertEquals(
                List.of(
                        "4 write storage.cfg 50 30",
                        "8 write storage.cfg 30 40",
                        "12 write storage.cfg 40 40",
                        "16 write storage.cfg 40 40",
                        "20 write storage.cfg 40 70"),
                shown());
    }

    @Test
    void shouldTellNewMovedAndDeletedFilesApart() {
        create("new.cfg");
        write("new.cfg", 5);
        pause();
        rename("new.cfg", "moved.cfg");
        pause();
        rename("moved.cfg", "again.cfg");
        rename("again.cfg", "last.cfg");
        pause();
        rename("last.cfg", "last.cfg.old");
        create("last.cfg");
        write("last.cfg", 6);
        pause();
        delete("last.cfg");
        create("short");
        delete("short");

        assertEquals(
                List.of(
                        "2 create new.cfg -1 5",
                        "3 rename new.cfg moved.cfg 5 5",
                        "5 rename moved.cfg last.cfg 5 5",
                        "6 create last.cfg.old -1 5",
                        "8 write last.cfg 5 6",
                        "9 delete last.cfg 6 -1"),
                shown());
    }

    @Test
    void shouldKeepTheChangesOfTwoPeopleApart() {
        write("storage.cfg", 51);
        by = BEN;
        write("storage.cfg", 52);
        by = ANNA;
        write("storage.cfg", 53);

        assertEquals(
                List.of(
                        "1 write storage.cfg 50 51",
                        "2 write storage.cfg 51 52",
                        "3 write storage.cfg 52 53"),
                shown());
    }

    @Test
    void shouldMentionAFileThatSomebodyMovesToTheNameOfABackup() {
        rename("storage.cfg", "storage.cfg~");

        assertEquals(List.of("1 rename storage.cfg storage.cfg~ 50 50"), shown());
    }

    @Test
    void shouldPassOnOldChangesBeforeTheLastStep() {
        // given two writes of each file, with those of another one in between
        List<PathChange> passed = new ArrayList<>();
        EditGrouping grouping = new EditGrouping(passed::add);
        for (int i = 1; i <= COUNT; i++) {
            grouping.add(write(2L * i - 1, "a" + i, i));
            grouping.add(write(2L * i, i == 1 ? "other" : "a" + (i - 1), i));
        }
        int passedEarly = passed.size();

        // when
        grouping.finish();

        // then
        assertTrue(passedEarly > COUNT / 2, () -> passedEarly + " passed early");
        assertEquals(COUNT + 1, passed.size());
        for (int i = 1; i < COUNT - 1; i++) {
            PathChange change = passed.get(i);
            assertEquals("a" + i, change.path());
            assertEquals(2L * i - 1, change.firstIndex());
            assertEquals(2L * i + 2, change.index());
        }
    }

    @Test
    void shouldNotJoinTwoChangesBetweenWhichTheClockWasSetBack() {
        assertEquals(
                2,
                EditGrouping.of(List.of(write(1, "a", 3_600_000), write(2, "a", 60_000))).size());
    }

    /** The changes as a list of all files shows them. */
    private List<String> shown() {
        Predicate<String> isShown = ChangeFilter.configurationIn("");
        return EditGrouping.of(steps).stream()
                .filter(one ->
                        new ChangeFilter(
                                        java.util.Optional.empty(),
                                        java.util.Optional.empty(),
                                        java.util.Optional.empty(),
                                        isShown)
                                .matches(one))
                .map(one ->
                        "%d %s %s%s %d %d"
                                .formatted(
                                        one.index(),
                                        one.kind().word(),
                                        one.path(),
                                        one.target() == null ? "" : " " + one.target(),
                                        one.sizeBefore(),
                                        one.sizeAfter()))
                .toList();
    }

    private void create(String path) {
        step(Kind.CREATE, path, null, 0);
    }

    private void write(String path, int size) {
        step(Kind.WRITE, path, null, size);
    }

    private void truncate(String path, int size) {
        step(Kind.TRUNCATE, path, null, size);
    }

    private void touch(String path) {
        step(Kind.SET_MTIME, path, null, sizes.get(path));
    }

    private void delete(String path) {
        step(Kind.DELETE, path, null, PathChange.ABSENT);
    }

    private void rename(String from, String to) {
        step(Kind.RENAME, from, to, sizes.get(from));
    }

    private void pause() {
        nowMillis += 5_000;
    }

    private void step(Kind kind, String path, String target, int size) {
        Integer replaced = target == null ? null : sizes.get(target);
        Integer before = replaced == null ? sizes.get(path) : replaced;
        sizes.remove(path);
        if (size != PathChange.ABSENT) {
            sizes.put(target == null ? path : target, size);
        }
        long index = steps.size() + 1;
        nowMillis += 3;
        steps.add(
                new PathChange(
                        index,
                        index,
                        1,
                        nowMillis,
                        by,
                        kind,
                        path,
                        target,
                        replaced != null,
                        before == null ? PathChange.ABSENT : before,
                        size,
                        null));
    }

    private static PathChange write(long index, String path, long timeMillis) {
        return new PathChange(
                index,
                index,
                1,
                timeMillis,
                Author.UNKNOWN,
                Kind.WRITE,
                path,
                null,
                false,
                1,
                1,
                null);
    }
}
