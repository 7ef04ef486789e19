package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jpmxcfs.fuse.history.view.ClusterStory;

/** Writes a random history of a few guests, and knows its changes without asking the view. */
final class RandomGuests {
    private static final List<String> USERS = List.of("ann@pve", "ben@pve", "ci@pve!deploy");
    private static final int FIRST_ID = 100;
    private static final int ID_COUNT = 3; // few, so that later guests get the ids of earlier ones

    /**
     * A change as people see it.
     *
     * @param guest such as {@code vm 100 web7}; each guest has a name of its own
     */
    record Row(long number, String author, String guest) {}

    private record Guest(int id, String name, String node) {
        String path() {
            return ClusterStory.vm(node, id);
        }

        String firewall() {
            return "firewall/%d.fw".formatted(id);
        }
    }

    private final ClusterStory story;
    private final Random random;
    private final Map<Integer, Guest> present = new HashMap<>();
    private final List<Row> rows = new ArrayList<>();

    RandomGuests(ClusterStory story, Random random) {
        this.story = story;
        this.random = random;
    }

    List<Row> rows() {
        return List.copyOf(rows);
    }

    void act() throws IOException {
        int id = FIRST_ID + random.nextInt(ID_COUNT);
        String user = USERS.get(random.nextInt(USERS.size()));
        Guest guest = present.get(id);
        if (guest == null) {
            create(id, user);
            return;
        }
        switch (random.nextInt(5)) {
            case 0 -> destroy(guest, user);
            case 1 -> migrate(guest, user);
            case 2 -> {
                story.later(ClusterStory.VIM).rewrite(guest.path(), settings(guest));
                // The deletion of the editor's backup is no step of the change.
                add(story.lastIndex() - 1, "root (vim)", guest);
            }
            case 3 -> {
                long first = story.lastIndex() + 1;
                story.later(ClusterStory.worker("", "")).save(guest.path(), settings(guest));
                add(story.lastIndex(), user, guest);
                story.name(first, story.lastIndex(), user);
            }
            default -> save(guest, user, "");
        }
    }

    /** Gives a new guest a version with a text, which the next one lacks. Returns that version. */
    Row saveOnce(String text) throws IOException {
        Guest guest = create(FIRST_ID + ID_COUNT, USERS.get(0));
        save(guest, USERS.get(1), "description: " + text + "\n");
        Row row = rows.get(rows.size() - 1);
        save(guest, USERS.get(0), "");
        return row;
    }

    private Guest create(int id, String user) throws IOException {
        Guest guest = new Guest(id, "web" + rows.size(), "node1");
        story.later(story.task(user, "qmcreate " + id)).save(guest.path(), "lock: create\n");
        story.after(20_000)
                .save(guest.firewall(), "[OPTIONS]\nenable: 1\n")
                .save(guest.path(), settings(guest));
        present.put(id, guest);
        add(story.lastIndex(), user, guest);
        return guest;
    }

    private void save(Guest guest, String user, String more) throws IOException {
        story.later(ClusterStory.worker(user, "update VM " + guest.id()))
                .save(guest.path(), more + settings(guest));
        add(story.lastIndex(), user, guest);
    }

    private void migrate(Guest guest, String user) throws IOException {
        Guest moved =
                new Guest(
                        guest.id(), guest.name(), guest.node().equals("node1") ? "node2" : "node1");
        story.later(story.task(user, "qmigrate " + guest.id())).move(guest.path(), moved.path());
        present.put(guest.id(), moved);
        add(story.lastIndex(), user, guest);
    }

    private void destroy(Guest guest, String user) throws IOException {
        story.later(story.task(user, "qmdestroy " + guest.id()))
                .save(guest.path(), "lock: destroyed\n");
        story.after(30_000).delete(guest.firewall()).delete(guest.path());
        present.remove(guest.id());
        add(story.lastIndex(), user, guest);
    }

    private String settings(Guest guest) {
        return "memory: %d\nname: %s\n".formatted(512 + rows.size(), guest.name());
    }

    private void add(long number, String author, Guest guest) {
        rows.add(new Row(number, author, "vm %d %s".formatted(guest.id(), guest.name())));
    }
}
