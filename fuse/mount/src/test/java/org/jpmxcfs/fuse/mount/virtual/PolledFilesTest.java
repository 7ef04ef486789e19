package org.jpmxcfs.fuse.mount.virtual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The files that every client asks for all the time keep their text, but never a stale one. */
@Tag("slow")
class PolledFilesTest {
    private final Tree tree =
            new TreeLoader().load(inode -> new byte[0], new LockTable(() -> 0), 1 << 20);
    private final StatusEntries entries = new StatusEntries("node1", () -> 0);
    private final AtomicLong members = new AtomicLong();
    private final VersionFile version =
            new VersionFile(1, members::get, () -> tree, entries, List.of("multipath.cfg"));
    private final GuestsFile guests = new GuestsFile(tree::guests);
    private long index;

    @Test
    void shouldKeepTheTextWhileItsSourcesAreUnchanged() {
        // given
        apply(new Mutation.Create(Location.of("storage.cfg")));
        byte[] versionText = version.content();
        byte[] guestsText = guests.content();

        // when
        apply(new Mutation.Create(Location.of("unwatched")));

        // then
        assertSame(versionText, version.content());
        assertSame(guestsText, guests.content());
    }

    @Test
    void shouldShowEveryChangeAtOnce() throws IOException {
        long before = json(version).get("storage.cfg").asLong();

        apply(new Mutation.Create(Location.of("storage.cfg")));
        assertEquals(before + 1, json(version).get("storage.cfg").asLong());
        apply(new Mutation.Delete(Location.of("storage.cfg")));
        assertEquals(before + 2, json(version).get("storage.cfg").asLong());

        members.set(7);
        assertEquals(7, json(version).get("clinfo").asLong());

        entries.set("key", new byte[] {1});
        assertEquals(0, json(version).at("/kvstore/node1/key").asLong(-1));
        entries.set("key", new byte[] {2});
        assertEquals(1, json(version).at("/kvstore/node1/key").asLong(-1));
        entries.receive("node2", "key", new byte[] {1});
        assertEquals(0, json(version).at("/kvstore/node2/key").asLong(-1));
        entries.set("key", new byte[0]);
        assertTrue(json(version).at("/kvstore/node1/key").isMissingNode());
        entries.forget("node2");
        assertTrue(json(version).at("/kvstore/node2").isMissingNode());
    }

    @Test
    void shouldNumberAFileThatOnlyNewerToolsKnow() throws IOException {
        long missing = json(version).get("multipath.cfg").asLong();
        apply(new Mutation.Create(Location.of("multipath.cfg")));
        long empty = json(version).get("multipath.cfg").asLong();
        apply(new Mutation.Write(Location.of("multipath.cfg"), 0, new byte[] {1}));
        long written = json(version).get("multipath.cfg").asLong();
        apply(new Mutation.Delete(Location.of("multipath.cfg")));

        assertEquals(3, Set.of(missing, empty, written).size());
        assertTrue(missing > 0); // clients take 0 for a file that is never cached
        assertEquals(missing, json(version).get("multipath.cfg").asLong());
    }

    @Test
    void shouldShowGuestsAsTheyComeAndGo() throws IOException {
        // given
        String directory = "nodes/node1/lxc";
        for (String path : List.of("nodes", "nodes/node1", directory)) {
            apply(new Mutation.MakeDirectory(Location.of(path)));
        }
        long before = json(version).get("vmlist").asLong();
        assertTrue(json(guests).at("/ids/100").isMissingNode());

        // when, then
        apply(new Mutation.Create(Location.of(directory + "/100.conf")));
        assertEquals("lxc", json(guests).at("/ids/100/type").asString());
        assertTrue(json(version).get("vmlist").asLong() > before);

        apply(new Mutation.Create(Location.of(directory + "/1000.conf")));
        apply(new Mutation.Write(Location.of(directory + "/100.conf"), 0, new byte[1]));
        long listed = tree.guests().version();
        assertEquals(
                """
                {
                "version": %d,
                "ids": {
                "100": { "node": "node1", "type": "lxc", "version": %d },
                "1000": { "node": "node1", "type": "lxc", "version": %d }}

                }
                """
                        .formatted(listed, listed, listed - 1),
                new String(guests.content(), StandardCharsets.US_ASCII));

        apply(new Mutation.Delete(Location.of(directory + "/100.conf")));
        assertTrue(json(guests).at("/ids/100").isMissingNode());
        apply(new Mutation.Delete(Location.of(directory + "/1000.conf")));
        assertTrue(json(guests).path("ids").isMissingNode());
    }

    @Test
    void shouldShowMembersOfEachVersion() throws IOException {
        MembersFile file =
                new MembersFile(() -> new MemberList("n", members.get(), "c", 1, true, List.of()));
        assertSame(file.content(), file.content());
        members.set(8);
        assertEquals(8, json(file).get("version").asLong());
    }

    private void apply(Mutation mutation) {
        index++;
        assertTrue(tree.apply(new Entry(index, 0, 0, 0, 1000, mutation)).isDone());
    }

    private static JsonNode json(VirtualFile file) throws IOException {
        return StatusJson.parse(new String(file.content(), StandardCharsets.UTF_8));
    }
}
