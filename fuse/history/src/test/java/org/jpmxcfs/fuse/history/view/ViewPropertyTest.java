package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SampleFiles;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random histories: the view is compared with the files that the journal gives at each entry. */
class ViewPropertyTest {
    private static final int ACTIONS = 120;
    private static final List<String> NODES = List.of("node1", "node2", "node3");

    @TempDir Path dir;

    private Random random;
    private ClusterStory story;
    private int lives; // of guests, as far as the view can know them
    private boolean isByHand = true;
    private final Set<String> createdGuests = new HashSet<>();

    /** {@code -Dview.histories=N} asks for more. */
    static IntStream histories() {
        return IntStream.rangeClosed(1, Integer.getInteger("view.histories", 3));
    }

    @ParameterizedTest
    @MethodSource("histories")
    @Tag("slow")
    void shouldSayWhatTheFilesSayAtEachEntry(int history) throws IOException {
        random = new Random(TestSeed.get() + history);
        try (ClusterStory written = new ClusterStory(dir)) {
            story = written;
            for (int i = 0; i < ACTIONS; i++) {
                act();
                if (random.nextInt(10) == 0) {
                    story.view().close(); // a restart
                }
            }
            try (OpenPast past = OpenPast.of(story.data);
                    HistoryView view = story.view();
                    HistoryView atOnce = HistoryView.temporary(story.data, ProgressListener.NONE)) {
                List<Change> changes = all(view);
                assertTrue(changes.size() > ACTIONS / 4, "changes: " + changes.size());
                assertEquals(all(atOnce), changes);
                assertEquals(
                        lives, view.guests().withId(103).size() + view.guests().withId(200).size());
                assertChangesAreDifferences(past, changes);
                assertSettingsAtEachEntry(past);
            }
        }
    }

    private void act() throws IOException {
        story.after(random.nextBoolean() ? 0 : random.nextInt(5_000));
        int author = random.nextInt(8);
        isByHand = author == 0 || (author > 5 && isByHand);
        switch (author) {
            case 0 -> story.by(ClusterStory.VIM);
            case 1, 4 -> story.by(ClusterStory.worker("", ""));
            case 5 -> story.name(Math.max(1, story.lastIndex() - 40), story.lastIndex(), "ben@pve");
            case 2 -> story.by(story.task("ann@pve", "qmsnapshot 103"));
            case 3 -> story.by(Author.UNKNOWN);
            default -> story.save("ha/manager_status", "{}"); // the same author goes on
        }
        String sample = pick(List.copyOf(SampleFiles.TEXTS.keySet()));
        String path = presentPath(sample).orElse(sample);
        if (!story.files().containsKey(path)) {
            story.saveAs(ClusterStory.VIM.pid(), path, SampleFiles.TEXTS.get(sample));
            // A copy by hand continues a guest, also if it joins the change that has created one.
            if (GuestPath.parse(path) != null && (createdGuests.add(sample) || !isByHand)) {
                lives++;
                story.after(10_000);
            }
            return;
        }
        ObjectFile file = SampleFiles.read(path, story.files().get(path));
        String text = SampleFiles.text(SampleFiles.edit(file, SampleFiles.read(sample), random));
        String elsewhere = path.replaceFirst("node\\d", pick(NODES));
        switch (random.nextInt(10)) {
            case 0 -> story.delete(path);
            case 1 -> story.write(path, text);
            case 2 -> story.rewrite(path, text);
            case 3 -> story.move(path, elsewhere);
            case 4 -> story.cutOff().save(path, text).move(path, elsewhere).takeOver();
            default -> story.save(path, text);
        }
    }

    private Optional<String> presentPath(String sample) {
        return NODES.stream()
                .map(node -> sample.replaceFirst("node\\d", node))
                .filter(story.files()::containsKey)
                .findFirst();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<Change> all(HistoryView view) throws IOException {
        ChangeQuery query =
                new ChangeQuery(
                        Subject.OfPath.EVERYTHING,
                        ChangeFilter.ALL,
                        Optional.empty(),
                        Optional.empty(),
                        true);
        return view.newest(query, Integer.MAX_VALUE);
    }

    private static void assertChangesAreDifferences(OpenPast past, List<Change> changes)
            throws IOException {
        for (Change change : changes) {
            for (ChangedFile file : change.files()) {
                List<ObjectChange> expected =
                        ObjectChange.between(
                                objects(past, file.pathBefore(), file.indexBefore()),
                                objects(past, file.pathAfter(), file.indexAfter()));
                assertEquals(sorted(expected), sorted(file.objects()), change::toString);
            }
        }
    }

    private static Set<String> sorted(List<ObjectChange> changes) {
        TreeSet<String> all = new TreeSet<>();
        for (ObjectChange change : changes) {
            all.add(change.key() + " " + change.effect());
            change.settings().forEach(setting -> all.add(change.key() + " " + setting));
        }
        return all;
    }

    private static Map<ObjectKey, ConfigObject> objects(
            OpenPast past, Optional<String> path, long index) throws IOException {
        try (PastState state = past.at(index, ProgressListener.NONE)) {
            return path.map(name -> objects(state, name)).orElse(Map.of());
        }
    }

    private static Map<ObjectKey, ConfigObject> objects(PastState state, String path) {
        Map<ObjectKey, ConfigObject> objects = new HashMap<>();
        ObjectFile.read(path, state.content(path))
                .ifPresent(file -> objects.putAll(file.objects()));
        GuestPath guest = GuestPath.parse(path);
        if (guest != null) {
            ObjectKey key = ObjectFile.keyOf(guest).withSection(GuestLife.LOCATION);
            objects.put(key, new ConfigObject(key, Map.of(GuestLife.NODE, guest.node())));
        }
        return objects;
    }

    private void assertSettingsAtEachEntry(OpenPast past) throws IOException {
        try (PastState state = past.at(0, ProgressListener.NONE);
                HistoryView view = story.view()) {
            for (long index = 1; index <= story.lastIndex(); index++) {
                state.replayer().to(index, ProgressListener.NONE);
                Map<String, String> expected = new TreeMap<>();
                for (Attributes node : state.tree().entries()) {
                    for (ConfigObject object :
                            objects(state, state.tree().pathOf(node.inode())).values()) {
                        expected.putAll(asQueried(object));
                    }
                }
                assertEquals(expected, settings(view, index), "entry " + index);
            }
        }
    }

    /** The views of query have a row for each name among the raw lines of a container. */
    private static Map<String, String> asQueried(ConfigObject object) {
        Map<String, String> rows = new TreeMap<>();
        object.settings().forEach((name, value) -> rows.put(object.key() + " " + name, value));
        rows.remove(object.key() + " lxc.*");
        for (String line : object.setting("lxc.*").orElse("").lines().toList()) {
            String[] parts = line.split(": ?", 2);
            rows.merge(
                    object.key() + " " + parts[0], parts[1], (first, next) -> first + "\n" + next);
        }
        return rows;
    }

    /** Asks as {@code jpmxcfs query --at} does. */
    private static Map<String, String> settings(HistoryView view, long index) throws IOException {
        List<List<String>> rows =
                ClusterStory.query(
                        view,
                        "SELECT trim(trim(kind || ' ' || object) || ' ' || section) || ' ' || setting, value FROM settings",
                        OptionalLong.of(index));
        Map<String, String> settings = new TreeMap<>();
        rows.forEach(row -> settings.put(row.get(0), row.get(1)));
        assertEquals(rows.size(), settings.size(), "a setting has two values");
        return settings;
    }
}
