package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIdFileTest {
    private static final String PATH = ClusterIdFile.PATH;
    private static final String ID = "abcdefghijklmnop2345";

    @TempDir Path dir;
    @AutoClose private StoppedNode node;

    @BeforeEach
    void open() throws IOException {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
    }

    @Test
    void shouldWriteAnotherIdForAnotherSeed() throws IOException {
        ensure(node.sequencer(), "one");
        String first = id();
        node.files().delete(PATH);

        ensure(node.sequencer(), "other");

        assertTrue(first.matches("[a-z2-7]{20}\n"), first);
        assertNotEquals(first, id());
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, ID + "\n"})
    void shouldNotTouchAValidId(String content) throws IOException {
        node.files().replace(PATH, Names.toBytes(content));
        long last = node.lastIndex();

        ensure(node.sequencer(), "seed");

        assertEquals(last, node.lastIndex());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "short\n", ID + "a", ID + "\n\n", "Abcdefghijklmnop2318\n"})
    void shouldReplaceAnyOtherContent(String content) throws IOException {
        node.files().replace(PATH, Names.toBytes(content));

        ensure(node.sequencer(), "seed");

        assertTrue(id().matches("[a-z2-7]{20}\n"), id());
        assertFalse(id().startsWith(ID));
    }

    @Test
    void shouldLeaveADirectory() throws IOException {
        node.files().makeDirectory(PATH);
        long last = node.lastIndex();

        ensure(node.sequencer(), "seed");

        assertEquals(last, node.lastIndex());
    }

    @Test
    void shouldWriteNothingWithoutASeed() throws IOException {
        ClusterIdFile.ensure(node::tree, node.sequencer(), Optional::empty);

        assertEquals(0, node.lastIndex());
    }

    @Test
    void shouldKeepAnIdThatThisNodeHadNotAppliedYet() throws IOException {
        Location at = Location.of(PATH);
        Sequencer lagging =
                (mutation, by) -> {
                    if (node.sequencer().submit(new Mutation.Create(at)).isDone()) {
                        node.sequencer().submit(new Mutation.Write(at, 0, Names.toBytes(ID)));
                    }
                    return node.sequencer().submit(mutation, by);
                };

        ensure(lagging, "seed");

        assertEquals(ID, id());
    }

    @Test
    void shouldKeepTheIdOfAMemberThatWritesAtTheSameTime() throws IOException {
        List<String> ofOther = new ArrayList<>();
        Sequencer overtaken =
                (mutation, by) -> {
                    if (mutation instanceof Mutation.Write) {
                        try {
                            ensure(node.sequencer(), "shared");
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                        ofOther.add(id());
                    }
                    return node.sequencer().submit(mutation, by);
                };

        ensure(overtaken, "shared");

        assertEquals(List.of(id()), ofOther);
    }

    @Test
    void shouldFinishAfterQuorumWasLostBetweenItsSteps() throws IOException {
        Sequencer failing = new Leaderless(node.sequencer(), Mutation.Create.class::isInstance);
        assertThrows(IOException.class, () -> ensure(failing, "seed"));
        assertEquals("", id());

        ensure(node.sequencer(), "seed");

        assertFalse(ClusterIdFile.isDue(node.tree()));
    }

    private void ensure(Sequencer sequencer, String seed) throws IOException {
        ClusterIdFile.ensure(node::tree, sequencer, () -> Optional.of(seed));
    }

    private String id() {
        return Names.ofBytes(node.files().read(PATH).orElseThrow());
    }
}
