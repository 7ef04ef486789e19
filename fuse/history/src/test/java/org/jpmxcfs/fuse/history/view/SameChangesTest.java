package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes that learn the same authors at other times show the same changes, with the same names. */
@Tag("slow")
class SameChangesTest {
    private static final int ACTION_COUNT = 80;
    private static final Instant START = Instant.parse("2024-11-22T15:00:00Z");
    private static final Author QM = new Author(0, 0, 800, "qm");
    private static final List<String> FILES = List.of(vm("node1", 100), vm("node1", 101));

    @TempDir Path dir;

    /** {@code -Dview.histories=N} asks for more. */
    static IntStream histories() {
        return IntStream.rangeClosed(1, Integer.getInteger("view.histories", 2));
    }

    @ParameterizedTest
    @MethodSource("histories")
    void shouldGroupAlikeWheneverAuthorsArrive(int history) throws IOException {
        assertGroupedAlike(TestSeed.get() + history);
    }

    @Test
    void shouldGroupAlikeIfAnOlderChangeTouchedAFileLast() throws IOException {
        assertGroupedAlike(123161065516619L);
    }

    @Test
    void shouldGroupAlikeIfAChangeHasPassedToAnotherProcess() throws IOException {
        assertGroupedAlike(123161065516625L);
    }

    private void assertGroupedAlike(long seed) throws IOException {
        List<String> onOrigin = play(seed, true);
        List<String> elsewhere = play(seed, false);

        assertTrue(onOrigin.size() > ACTION_COUNT / 4, onOrigin::toString);
        assertEquals(String.join("\n", onOrigin), String.join("\n", elsewhere));
    }

    @Test
    void shouldDivideWhatOnlyUnknownAuthorsHadJoined() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.save(FILES.getFirst(), "cores: 1\n").later(Author.UNKNOWN);
            long locked = story.save(FILES.getFirst(), "cores: 2\nlock: clone\n").lastIndex();
            long unlocked = story.save(FILES.getFirst(), "cores: 3\n").lastIndex();
            int countBefore = changes(story).size();

            add(story, report(locked, locked, story.task("ann@pve", "qmclone 100")));
            add(story, report(unlocked, unlocked, QM));

            List<Change> changes = changes(story);
            assertEquals(countBefore + 1, changes.size());
            assertEquals("ann@pve", changes.get(countBefore - 1).head().author());
            assertEquals(QM, changes.get(countBefore).head().by());
        }
    }

    @Test
    void shouldNameAChangeThatHasLeftTheWindow() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            long saved = story.by(Author.UNKNOWN).save("user.cfg", "group:ops:::\n").lastIndex();
            for (int i = 0; i < 6; i++) {
                story.later(QM).save("storage.cfg", "#" + i + "x".repeat(1_000_000));
            }

            add(story, report(saved, saved, QM));

            assertEquals(QM, changes(story).getFirst().head().by());
        }
    }

    @Test
    void shouldCountTheTimeThatACopyKeepsToItsSave() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.onNode(1).write("user.cfg", "group:ops:::\n");
            long last = story.add(new Mutation.SetMtime(Location.of("user.cfg"), 1)).lastIndex();

            assertEquals(
                    List.of(last),
                    changes(story).stream().map(one -> one.head().number()).toList());
        }
    }

    /** The seed decides what happens; only the origin knows the processes at once. */
    private List<String> play(long seed, boolean isOrigin) throws IOException {
        Random cluster = new Random(seed);
        Random node = new Random(isOrigin ? seed : ~seed);
        try (ClusterStory story = new ClusterStory(dir.resolve(Boolean.toString(isOrigin)))) {
            story.onNode(1);
            List<Author> authors =
                    List.of(
                            ClusterStory.VIM,
                            QM,
                            ClusterStory.worker("", ""),
                            ClusterStory.worker("", ""),
                            ClusterStory.worker("ann@pve", "update VM 100: -description secret"),
                            story.task("ann@pve", "qmsnapshot 100"),
                            story.task("bob@pve", "qmclone 101"));
            Deque<LateAuthor> pending = new ArrayDeque<>();
            Instant second = START;
            for (int i = 0; i < ACTION_COUNT; i++) {
                second = second.plusSeconds(cluster.nextInt(4));
                Author by = authors.get(cluster.nextInt(authors.size()));
                story.at(second.plusMillis(node.nextInt(900))).by(isOrigin ? by : Author.UNKNOWN);
                long first = story.lastIndex() + 1;
                for (int saves = 1 + cluster.nextInt(2); saves > 0; saves--) {
                    act(story, cluster, by.pid());
                }
                long last = story.lastIndex();
                for (long index = first; index <= last && !isOrigin; index++) {
                    pending.add(report(index, index, by));
                }
                if (by.awaitsUser() && cluster.nextInt(4) > 0) {
                    pending.add(new LateAuthor(first, last, 0, by.workingFor("eve@pve", "PUT /x")));
                }
                while (!pending.isEmpty() && (isOrigin || node.nextInt(8) > 0)) {
                    add(story, pending.remove());
                }
                if (!isOrigin && node.nextInt(4) == 0) {
                    story.view().close(); // it is recorded as far as it is known
                }
            }
            while (!pending.isEmpty()) {
                add(story, pending.remove());
            }
            return shown(story);
        }
    }

    private static void act(ClusterStory story, Random random, int pid) throws IOException {
        String path = FILES.get(random.nextInt(FILES.size()));
        String text =
                "cores: %d\n%s"
                        .formatted(random.nextInt(3), random.nextBoolean() ? "lock: clone\n" : "");
        switch (random.nextInt(story.files().containsKey(path) ? 7 : 4)) {
            case 0 -> story.saveAs(pid, "user.cfg", "group:g%d:::\n".formatted(random.nextInt(3)));
            case 1 -> story.write(path, text);
            case 4 -> story.rewrite(path, text);
            case 5 -> story.delete(path);
            default -> story.saveAs(pid, path, text);
        }
    }

    private static LateAuthor report(long first, long last, Author by) {
        Author told = by.workingFor(by.apiUser(), Disclosure.HARMLESS.ofRequest(by.apiRequest()));
        return new LateAuthor(first, last, 0, told, LateAuthor.Source.REPORT);
    }

    private static void add(ClusterStory story, LateAuthor late) throws IOException {
        story.by(late.by()).add(late.message("node1"));
    }

    private static List<Change> changes(ClusterStory story) throws IOException {
        try (HistoryView view = story.view()) {
            return view.newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 1_000);
        }
    }

    /** The changes and the blame, without their numbers. */
    private static List<String> shown(ClusterStory story) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Change change : changes(story)) {
            lines.add(change.head().label() + " " + change.head().by() + ChangeWords.of(change));
        }
        try (HistoryView view = story.view()) {
            String blame = "SELECT object, setting, value, time, user FROM settings ORDER BY 1, 2";
            ClusterStory.query(view, blame, OptionalLong.empty())
                    .forEach(row -> lines.add(row.toString()));
        }
        return lines;
    }
}
