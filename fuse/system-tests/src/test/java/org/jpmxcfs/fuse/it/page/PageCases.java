package org.jpmxcfs.fuse.it.page;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.it.cluster.Browser;
import org.jpmxcfs.fuse.it.page.VisitedNode.Listed;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;

/**
 * Tests that share the node and the browser of {@link PageRulesIT}. Each one changes only files and
 * guests of its own, and begins by loading the page.
 */
abstract class PageCases {
    /** The rows of a list at first. */
    static final int PAGE = 200;

    /** More guests than a page has. They are named after their ids, and have all moved once. */
    static final int CROWD = PAGE + 5;

    static final int FIRST_OF_CROWD = 5000;

    static final String RESTORE_FIRST = ".side:first-child .restore:not([aria-disabled])";
    static final String CONFIRM = "dialog .primary";
    static final String CANCEL = "dialog footer button";

    final VisitedNode node;
    final Browser browser;
    final Requests requests;

    PageCases(VisitedNode node) {
        this.node = node;
        browser = node.browser();
        requests = new Requests(browser);
    }

    @AfterEach
    void requireNoErrors() {
        node.requireNoErrors();
    }

    /** Creates a guest on pve1 with the first memory, and saves each further one. */
    String saveGuest(int id, String name, int... memories) throws IOException {
        String path = VisitedNode.guest("pve1", id);
        for (int memory : memories) {
            node.write(path, configuration(name, memory));
        }
        return path;
    }

    static String configuration(String name, int memory) {
        return "memory: %d\nname: %s\n".formatted(memory, name);
    }

    String read(String path) throws IOException {
        return Files.readString(node.path(path));
    }

    void awaitWholeFile(String content) {
        awaitEqual(List.of(content), node::wholeFile);
    }

    /** Waits until Changes has exactly these rows, of which there must be some. */
    void awaitChanges(List<Listed> changes) {
        assertFalse(changes.isEmpty());
        awaitEqual(VisitedNode.rows(changes), node::rowsOfChanges);
    }

    static <T> void awaitEqual(T expected, Callable<T> actual) {
        AtomicReference<T> seen = new AtomicReference<>();
        Until.holds(
                () -> "%s, and not %s".formatted(expected, seen.get()),
                () -> {
                    seen.set(actual.call());
                    return Objects.equals(expected, seen.get());
                });
    }
}
