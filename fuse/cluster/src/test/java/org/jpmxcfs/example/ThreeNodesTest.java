package org.jpmxcfs.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example is a part of the stable API: it must keep working unchanged. */
class ThreeNodesTest {
    private static final Path SOURCE = Path.of("src/test/java/org/jpmxcfs/example/ThreeNodes.java");

    @Test
    @Tag("slow")
    void shouldReplicateIntoEachDatabaseAndContinueAfterARestart(@TempDir Path directory)
            throws Exception {
        Set<String> arguments = new LinkedHashSet<>(Set.of(directory.toString()));
        while (arguments.size() < 4) {
            arguments.add(Integer.toString(FreePort.next()));
        }

        ThreeNodes.main(arguments.toArray(String[]::new));
        ThreeNodes.main(arguments.toArray(String[]::new));

        assertEquals(" hello hello", greetingIn(directory.resolve("node1/config.db")));
        assertEquals(" hello hello", greetingIn(directory.resolve("node2/config.db")));
        assertEquals(" hello hello", greetingIn(directory.resolve("node3/config.db")));
    }

    @Test
    void shouldUseNoClassOfTheProgram() throws IOException {
        assertFalse(Files.readString(SOURCE).contains("org.jpmxcfs.fuse"));
    }

    private static String greetingIn(Path database) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement query = connection.createStatement();
                ResultSet row =
                        query.executeQuery("SELECT data FROM tree WHERE name = 'greeting'")) {
            assertTrue(row.next(), database::toString);
            return row.getString(1);
        }
    }
}
