package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what {@code apt purge} deletes with the names that {@link DataDirectory} knows. */
class PurgeListTest {
    /** The files of pmxcfs, and those that an administrator has written into the mount point. */
    private static final Set<String> KEPT = Set.of("config.db", ".pmxcfs.lockfile", "stray");

    @TempDir private Path directory;

    @Test
    void shouldDeleteEachFileOfTheDataDirectoryThatIsOurs() throws Exception {
        Set<String> names = namesIn(new DataDirectory(directory));
        assertTrue(names.contains("journal"), names::toString);
        names.add("config.db-failed");
        names.add("config.db.2027-01-05T150405Z");
        names.add("config.db.2027-01-05T150405Z.damaged-2");
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }

        names.removeAll(purgedNames());

        assertEquals(new TreeSet<>(KEPT), names);
    }

    private static Set<String> namesIn(DataDirectory data) throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        for (Method method : DataDirectory.class.getDeclaredMethods()) {
            if (method.getReturnType() == Path.class
                    && method.getParameterCount() == 0
                    && !method.getName().equals("path")) {
                names.add(data.path().relativize((Path) method.invoke(data)).getName(0).toString());
            }
        }
        return names;
    }

    /** Runs the script's own function for the list. */
    private Set<String> purgedNames() throws IOException {
        String postrm = Files.readString(Checkout.FUSE.resolve("src/deb/control/postrm"));
        int start = postrm.indexOf("own_files() {");
        String function = postrm.substring(start, postrm.indexOf("\n}", start) + 2);
        String listing =
                CommandRun.of("sh", "-c", function + "; data=$0; own_files", directory.toString())
                        .requireSuccess()
                        .out();
        return listing.lines()
                .map(line -> Path.of(line).getFileName().toString())
                .collect(Collectors.toSet());
    }
}
