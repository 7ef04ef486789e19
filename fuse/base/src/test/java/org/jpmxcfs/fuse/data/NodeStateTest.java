package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.NodeState.Configured;
import org.jpmxcfs.fuse.data.NodeState.Joining;
import org.jpmxcfs.fuse.data.NodeState.Member;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NodeStateTest {
    private static final Configured CONFIGURED = new Configured();
    private static final Member MEMBER = new Member(false);
    private static final Member SERVED_ALONE = new Member(true);

    private static final Map<String, String> CONTENTS =
            Map.of("adopting", "{\"from\":\"before-join.2026\"}", "renaming", "a b\n");

    @TempDir private Path dir;

    /** All files that can be there together, also after a crash between two steps. */
    static Stream<Arguments> combinations() {
        return Stream.of(
                found("a new node, or one as pmxcfs leaves it", CONFIGURED),
                found("'pvecm add' deleted config.db", new Joining(7), "joining"),
                found("a member", MEMBER, "cluster/"),
                found("a member started with --local", SERVED_ALONE, "cluster/served-alone"),

                // a change of the engine, to the own one or to Corosync
                found("killed before it became a member", CONFIGURED, "engine-changed"),
                found("changed to the own engine", MEMBER, "engine-changed", "cluster/"),
                found("killed before it left", MEMBER, "engine-changed", "cluster/"),
                found("changed to Corosync", CONFIGURED, "engine-changed", "cluster.2026/"),
                found("'pvecm add' after it", new Joining(7), "engine-changed", "joining"),
                found("--local after it", SERVED_ALONE, "engine-changed", "cluster/served-alone"),

                // a cluster is founded or joined
                found("killed before it became a member", CONFIGURED, "cluster.new/"),
                found("its tree is aside", CONFIGURED, "adopting", "before-join.2026/"),
                found("guests are to come", MEMBER, "adopting", "before-join.2026/", "cluster/"),
                found("before Corosync's tree had come", MEMBER, "joining", "cluster/"),

                // a cluster is left
                found("left", CONFIGURED, "cluster.2026/served-alone"),
                found("before its tree had come", CONFIGURED, "adopting", "empty-tree.2026/"),
                found("back to what it waited for", new Joining(7), "joining", "cluster.2026/"),

                // a renaming does not change whose order counts
                found("renamed alone", CONFIGURED, "renaming"),
                found("renamed in a cluster", MEMBER, "renaming", "cluster/"));
    }

    private static Arguments found(String after, NodeState state, String... files) {
        return arguments(after, state, List.of(files));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("combinations")
    void shouldFollowFromTheFiles(String after, NodeState state, List<String> files)
            throws IOException {
        for (String name : files) {
            Path file = dir.resolve(name);
            if (name.endsWith("/")) {
                Files.createDirectories(file);
            } else {
                Files.createDirectories(file.getParent());
                Files.writeString(file, CONTENTS.getOrDefault(name, "7\n"));
            }
        }
        DataDirectory data = new DataDirectory(dir);
        assertEquals(state, NodeState.of(data));

        // when the directory is locked, and again after a kill between the deletions of old files
        DataDirLock.take(data).close();
        assertEquals(state, NodeState.of(data));
        DataDirLock.take(data).close();

        // then
        assertEquals(state, NodeState.of(data));
        NodeRecord record = NodeRecord.of(data);
        assertEquals(files.contains("engine-changed"), record.hasChangedEngine());
        assertEquals(files.contains("renaming") ? "a b" : null, record.renaming());
        assertEquals(state instanceof Joining, Files.exists(data.joining()));
        for (Path old : List.of(data.engineChanged(), data.renaming(), data.adopting())) {
            assertFalse(Files.exists(old), old::toString);
        }
        assertEquals(
                state.equals(CONFIGURED) && !record.hasChangedEngine() && record.renaming() == null,
                Files.notExists(data.node()));
    }

    @Test
    void shouldFollowTheNameThatAnAdministratorGivesToItsMembership() throws IOException {
        // given
        DataDirectory data = new DataDirectory(dir);
        Files.createDirectory(data.cluster());
        DataDirLock.take(data).close();
        assertEquals(MEMBER, NodeState.of(data));

        // when
        Path kept = Files.move(data.cluster(), dir.resolve("cluster.damaged"));

        // then
        assertEquals(CONFIGURED, NodeState.of(data));
        DataDirLock.take(data).close();
        Files.move(kept, data.cluster());
        assertEquals(MEMBER, NodeState.of(data));
    }

    @Test
    void shouldWaitForATreeAlsoWithADamagedNote() throws IOException {
        Files.write(dir.resolve("joining"), new byte[0]);
        assertEquals(new Joining(0), NodeState.of(new DataDirectory(dir)));
    }

    /** As the first start after an upgrade finds it on a full disk. */
    @Test
    void shouldGoByTheFilesOfAnEarlierVersionUntilItsRecordCanBeWritten() throws IOException {
        Files.createDirectories(dir.resolve("cluster"));
        Path obstacle = Files.createDirectory(dir.resolve("node.json.new"));
        DataDirectory data = new DataDirectory(dir);
        DataDirLock.take(data).close();
        assertEquals(MEMBER, NodeState.of(data));
        assertFalse(Files.exists(data.node()));

        Files.delete(obstacle);
        DataDirLock.take(data).close();
        assertTrue(Files.exists(data.node()));
    }

    @Test
    void shouldRefuseARecordOfANewerVersion() throws IOException {
        Files.writeString(dir.resolve("node.json"), "{\"version\":9,\"state\":{\"is\":\"x\"}}");
        UserException refused =
                assertThrows(UserException.class, () -> DataDirLock.take(new DataDirectory(dir)));
        assertTrue(
                refused.getMessage().contains("use the jpmxcfs version that wrote this file"),
                refused::toString);
    }
}
