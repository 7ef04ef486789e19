package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;

/** A listing beside renames shows the directory as it was at some moment. */
final class ListingRaces {
    private final TreeDriver driver = new TreeDriver();

    ListingRaces() {
        driver.mkdirs("dir", "other");
        assertNull(driver.create("dir/b"));
        assertNull(driver.create("dir/c"));
        assertNull(driver.create("other/b"));
    }

    @Race(schedules = 200)
    void shouldShowARenamedFileUnderExactlyOneName() throws InterruptedException {
        Racers.together(
                () -> {
                    assertNull(driver.rename("dir/c", "dir/a"));
                    assertNull(driver.rename("dir/a", "dir/d"));
                },
                () -> assertListsOneOf("b c", "a b", "b d"));
    }

    @Race(schedules = 200)
    void shouldShowAReplacedFileOnce() throws InterruptedException {
        Racers.together(
                () -> {
                    assertNull(driver.rename("other/b", "dir/b"));
                    assertNull(driver.rename("dir/c", "dir/b"));
                },
                () -> assertListsOneOf("b c", "b"));
    }

    private void assertListsOneOf(String... expected) {
        long directory = driver.tree.find("dir").inode();
        for (int i = 0; i < 5; i++) {
            String names =
                    driver.tree.list(directory).stream()
                            .map(Attributes::name)
                            .sorted()
                            .collect(Collectors.joining(" "));
            assertTrue(List.of(expected).contains(names), names);
        }
    }
}
