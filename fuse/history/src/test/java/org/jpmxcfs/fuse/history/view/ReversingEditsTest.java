package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The History tab undoes by ordinary requests. */
class ReversingEditsTest {
    private static final String GUEST = ClusterStory.vm("node1", 103);
    private static final String USERS = "user:bob@pve:1:0::::::\n";

    private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldCallAnEditTheUndoOfTheChangeThatItReverses() throws IOException {
        for (String values : List.of("1 1", "1 2", "1 3", "1 2", "1 1", "2 2", "2 1", "1 4")) {
            save(GUEST, "cores: " + values.replace(" ", "\nmemory: ") + "\n");
        }
        save("user.cfg", USERS);
        save("user.cfg", USERS + "acl:1:/:bob@pve:Administrator:\n");
        save("user.cfg", USERS);

        assertEquals(
                List.of(
                        "#3 vm 103: undo of #2: memory 3 -> 2",
                        "#4 vm 103: undo of #1: memory 2 -> 1",
                        "#6 vm 103: undo of part of #5: memory 2 -> 1",
                        "#10 permission / bob@pve: undo of #9: Administrator revoked"),
                undos());
    }

    @Test
    void shouldCallTheLastRequestThatBringsARuleBackAnUndo() throws IOException {
        for (String rules :
                List.of("IN DROP,OUT DROP", "IN DROP", "|OUT DROP,IN DROP", "IN DROP,OUT DROP")) {
            story.after(3_000)
                    .by(story.task("ann@pve", ""))
                    .save("firewall/cluster.fw", "[RULES]\n" + rules.replace(',', '\n') + "\n");
        }

        assertEquals(List.of("#3 firewall: undo of #1: rule enabled: OUT DROP"), undos());
    }

    @Test
    void shouldCallNothingAnUndoThatTheTabCannotHaveMade() throws IOException {
        save(GUEST, "cipassword: a\ncores: 1\nonboot: 1\n");
        save(GUEST, "cipassword: a\ncores: 1\n"); // a creation has no parts
        save(GUEST, "cipassword: b\ncores: 1\n");
        save(GUEST, "cipassword: c\ncores: 1\n");
        save(GUEST, "cipassword: c\ncores: 2\n");
        story.later(ClusterStory.VIM).edit(GUEST, "cores: 2", "cores: 1");
        story.later(story.task("ann@pve", "qmstart 103")).edit(GUEST, "cores: 1", "cores: 2");
        story.later(ClusterStory.worker("ann@pve", "")).move(GUEST, ClusterStory.vm("node2", 103));
        story.later(ClusterStory.worker("ann@pve", "")).move(ClusterStory.vm("node2", 103), GUEST);
        save(ClusterStory.vm("node1", 104), "cores: 1\n");
        story.later(ClusterStory.worker("ann@pve", "")).delete(ClusterStory.vm("node1", 104));
        save("user.cfg", USERS);
        save("user.cfg", "");

        assertEquals(List.of(), undos());
    }

    private void save(String path, String text) throws IOException {
        story.later(ClusterStory.worker("ann@pve", "")).save(path, text);
    }

    /** The words that syslog and mail have, with the changes counted from 0. */
    private List<String> undos() throws IOException {
        List<String> lines = new ArrayList<>();
        try (HistoryView view = story.view()) {
            List<Change> all =
                    view.newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 100);
            for (Change change : all) {
                String line =
                        change.head().label()
                                + " "
                                + ChangeWords.inOneLine(change.withHarmlessValues());
                for (int i = 0; i < all.size(); i++) {
                    line = line.replace(all.get(i).head().label(), "#" + i);
                }
                lines.add(line);
            }
        }
        return lines.stream().filter(line -> line.contains("undo")).toList();
    }
}
