package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.CHANGE;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader orders no copy of a request that the tree may have forgotten. */
class LateCopyTest {
    private static final int ORIGIN = 2;
    private static final int REMEMBERED_COUNT = 256; // by the tree, for each node

    private final DrivenReplica leader =
            new DrivenReplica(members(3)).elected().acknowledgedBy(2, 3);

    @Test
    void shouldOrderTheOldestRequestOfAWindowAndNoOlderOne() {
        forward(ORIGIN, 1000);

        forward(ORIGIN, 1000 - Submissions.WINDOW);
        forward(ORIGIN, 1000 - Submissions.WINDOW + 1);

        assertEquals(List.of(1000L, 1000L - Submissions.WINDOW + 1), orderedRequests());
    }

    @Test
    void shouldJudgeEachNodeByItsOwnNumbers() {
        forward(ORIGIN, 1000);

        forward(3, 1);

        assertEquals(List.of(1000L, 1L), orderedRequests());
    }

    @Test
    void shouldForgetTheNumbersOfACloneWhenTheMemberReturns() {
        forward(ORIGIN, 1000);

        leader.receive(
                ORIGIN, new Message.HeartbeatReply(leader.term(), 0, PEER_INCARNATION + 1, false));
        forward(ORIGIN, 1);

        assertEquals(List.of(1000L, 1L), orderedRequests());
    }

    @ParameterizedTest(name = "it has overtaken {0}")
    @ValueSource(ints = {0, 1, 33, 127, 223})
    void shouldOrderACopyOnlyWhileTheTreeRemembersItsRequest(int overtakenCount) {
        // given
        long copied = 1000;
        forward(ORIGIN, copied);
        LongStream.range(copied - overtakenCount, copied).forEach(id -> forward(ORIGIN, id));

        // when a copy follows each later request
        for (long id = copied + 1; id <= copied + 2 * REMEMBERED_COUNT; id++) {
            forward(ORIGIN, id);
            forward(ORIGIN, copied);
        }

        // then
        List<Long> ordered = orderedRequests();
        Set<Long> sinceOriginal = new HashSet<>(ordered.subList(0, ordered.lastIndexOf(copied)));
        assertTrue(sinceOriginal.contains(copied), "no copy was ordered");
        assertTrue(sinceOriginal.size() <= REMEMBERED_COUNT, () -> sinceOriginal.size() + " ids");
    }

    private void forward(int origin, long id) {
        ClientRequest request = new ClientRequest(id, 0, Author.UNKNOWN, CHANGE);
        leader.receive(origin, new Message.Forward(leader.term(), List.of(request)));
    }

    private List<Long> orderedRequests() {
        return leader.journal.values().stream()
                .map(Entry::requestId)
                .filter(id -> id != 0)
                .toList();
    }
}
