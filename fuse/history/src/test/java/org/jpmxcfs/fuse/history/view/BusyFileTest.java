package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change ends, also if its file is written without a pause. */
class BusyFileTest {
    private static final String FILE = "firewall/cluster.fw";
    private static final String ON = "[OPTIONS]\nenable: 1\n\n[IPSET blocked]\n";
    private static final String OFF = ON.replace("enable: 1", "enable: 0");
    private static final Author SCRIPT = new Author(0, 0, 5_000, "python3");

    @TempDir private Path directory;
    @AutoClose private ClusterStory story;
    private long start;

    @BeforeEach
    void open() throws IOException {
        story = new ClusterStory(directory);
        start = story.save(FILE, ON).later(VIM).lastIndex();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shell", "rename", "editor", "own temporary file", "unknown author"})
    @Tag("slow")
    void shouldShowAValueThatWasSetForAMoment(String how) throws IOException {
        for (String text : List.of(OFF, ON)) {
            switch (how) {
                case "shell" -> story.write(FILE, text);
                case "rename" -> story.save(FILE, text);
                case "editor" -> story.rewrite(FILE, text);
                case "unknown author" -> story.by(Author.UNKNOWN).save(FILE, text);
                default -> story.write("firewall/next", text).move("firewall/next", FILE);
            }
            story.view().close(); // the next step is grouped by what the view has stored
        }

        assertEquals(List.of("firewall: enable 1 -> 0", "firewall: enable 0 -> 1"), changes());
    }

    @Test
    void shouldEndTheChangeOfAScriptThatAppendsForEver() throws IOException {
        int size = ON.length();
        for (int second = 0; second < 18; second++) {
            size = append(SCRIPT, size, "10.0.0.%d\n".formatted(second));
            story.after(1_000);
        }

        assertEquals(3, changes().size());
    }

    @Test
    void shouldNotGiveAnEditToTheScriptThatAppendsAfterIt() throws IOException {
        int size = append(SCRIPT, ON.length(), "10.0.0.1\n");
        story.later(VIM).write(FILE, OFF + "10.0.0.1\n");
        append(SCRIPT, size, "10.0.0.2\n");

        assertEquals(3, changes().size());
        assertEquals("firewall: enable 1 -> 0", changes().get(1));
    }

    @Test
    void shouldKeepTogetherWhatSeveralProcessesWriteInOneRedirection() throws IOException {
        story.write(FILE, OFF.substring(0, 12));
        append(SCRIPT, 12, OFF.substring(12));

        assertEquals(List.of("firewall: enable 1 -> 0"), changes());
    }

    private int append(Author by, int size, String text) throws IOException {
        byte[] data = text.getBytes(StandardCharsets.US_ASCII);
        story.by(by).add(new Mutation.Write(Location.of(FILE), size, data));
        return size + data.length;
    }

    private List<String> changes() throws IOException {
        return story.changesAfter(start).stream()
                .map(ChangeWords::inOneLine)
                .map(line -> line.replaceFirst("undo of \\w+: ", ""))
                .toList();
    }
}
