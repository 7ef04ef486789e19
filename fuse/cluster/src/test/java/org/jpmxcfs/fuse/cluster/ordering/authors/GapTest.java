package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.ALICE;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.BOB;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.Node;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GapTest {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";
    private static final String MOVED = "nodes/node2/qemu-server/100.conf";

    private ReportingNodes cluster;
    private Node one;
    private Node two;
    private Node three;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new ReportingNodes(directory);
        one = cluster.all.get(0);
        two = cluster.all.get(1);
        three = cluster.all.get(2);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void shouldTakeOverTheFilesOfEachAuthorInTheirOrder() throws Exception {
        // given
        one.save(ALICE, "storage.cfg", "a");
        one.save(ALICE, "old.cfg", "a");
        three.isConnected = false;
        two.save(BOB, "storage.cfg", "b");
        one.save(ALICE, "user.cfg", "a");
        one.save(ALICE, "user.cfg", "aa");
        one.change(ALICE, new Mutation.Delete(Location.of("old.cfg")));

        // when
        List<Gap.Part> parts = takeOver();

        // then
        assertEquals(List.of(BOB, ALICE), parts.stream().map(Gap.Part::by).toList());
        assertEquals(List.of("storage.cfg"), parts.get(0).paths());
        assertEquals(List.of("user.cfg", "old.cfg"), parts.get(1).paths());
        assertTrue(TreeDifference.of(three.tree(), one.tree()).isEmpty());
    }

    @Test
    void shouldNameNobodyIfAStepOfTheFileIsNotClaimed() throws Exception {
        three.isConnected = false;
        two.save(Author.UNKNOWN, "user.cfg", "a");
        one.save(ALICE, "user.cfg", "ab");

        assertFalse(new Gap(three.tree(), one.tree()).isExplainedBy(reports()));
        assertEquals(List.of(), takeOver());
    }

    @Test
    void shouldListAllUsersOfAGuestThatOneEditsAndAnotherMoves() throws Exception {
        // given
        for (String path :
                List.of("", "/node1", "/node1/qemu-server", "/node2", "/node2/qemu-server")) {
            one.change(ALICE, new Mutation.MakeDirectory(Location.of("nodes" + path)));
        }
        one.save(ALICE, GUEST, "cores: 1\n");
        three.isConnected = false;
        one.change(ALICE, new Mutation.Rename(Location.of(GUEST), Location.of(MOVED)));
        two.save(BOB, MOVED, "cores: 2\n");

        // when
        List<Gap.Part> parts = takeOver();

        // then
        assertEquals(1, parts.size());
        assertEquals(Author.UNKNOWN, parts.getFirst().by());
        assertEquals(List.of("alice@pve", "bob@pve"), parts.getFirst().names());
        assertTrue(TreeDifference.of(three.tree(), one.tree()).isEmpty());
    }

    @Test
    void shouldWaitForTheUserOfAWorker() throws Exception {
        three.isConnected = false;
        one.save(WORKER, "user.cfg", "a");
        Gap gap = new Gap(three.tree(), one.tree());
        assertFalse(gap.isExplainedBy(reports()));

        one.logRequest(1, one.stored.lastIndex(), ALICE);

        assertTrue(gap.isExplainedBy(reports()));
        assertEquals(ALICE, gap.parts(reports()).getFirst().by());
    }

    @Test
    void shouldLeaveAFileInANewDirectoryToTheLastTransfer() throws Exception {
        three.isConnected = false;
        one.change(ALICE, new Mutation.MakeDirectory(Location.of("sdn")));
        one.save(ALICE, "sdn/zones.cfg", "a");
        long before = three.stored.lastIndex();

        assertEquals(1, takeOver().size());

        assertEquals(before, three.stored.lastIndex());
    }

    private Map<Integer, AuthorReport> reports() throws MalformedException {
        return Map.of(1, one.report(), 2, two.report());
    }

    private List<Gap.Part> takeOver() throws Exception {
        List<Gap.Part> parts = new Gap(three.tree(), one.tree()).parts(reports());
        for (Gap.Part part : parts) {
            for (Transfer next : PartialTransfer.of(part, three.tree(), one.tree(), "test")) {
                three.append(part.last().node(), part.by(), next);
            }
        }
        return parts;
    }
}
