package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.stream.Stream;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.transport.raft.core.Arbiter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a leader orders while entries of its log are not applied yet. */
class PipelinedArbiterTest {
    private static final Location INODE = Location.of(7);
    private static final Location PATH = Location.of("file");
    private static final Location OTHER = Location.of("other");
    private static final int SIZE = 3;
    private static final byte[] DATA = {1};
    private static final Mutation APPEND = new Mutation.Write(INODE, Mutation.Write.AT_END, DATA);
    private static final Mutation APPENDED = new Mutation.Write(PATH, SIZE, DATA);

    private long appliedIndex = 10;
    private long lastIndex = 10;
    private long termStartIndex = 1;
    private final Arbiter arbiter =
            new PipelinedArbiter(
                    new OneFile(),
                    () -> appliedIndex,
                    () -> lastIndex,
                    index -> index < termStartIndex ? 1 : 2);

    private static final class OneFile implements Arbiter {
        @Override
        public Mutation decide(Mutation request) {
            return request.equals(APPEND)
                    ? APPENDED
                    : request.relocated(at -> at.equals(INODE) ? PATH : at);
        }

        @Override
        public long newestRequestId(int nodeId) {
            return 0;
        }
    }

    private Mutation order(Mutation request) {
        Mutation decided = arbiter.decide(request);
        lastIndex++;
        return decided;
    }

    private static void assertRefused(Mutation decided) {
        assertEquals(Location.of(""), assertInstanceOf(Mutation.SetMtime.class, decided).at());
    }

    static Stream<Mutation> changesOfTheSize() {
        return Stream.of(
                APPEND,
                new Mutation.Write(PATH, 0, DATA),
                new Mutation.Truncate(INODE, 0),
                new Mutation.Truncate(Location.of(99), 0),
                new Mutation.Rename(OTHER, PATH),
                new Mutation.Rename(PATH, OTHER),
                new Mutation.Delete(PATH),
                new Transfer.Committed(new byte[32]));
    }

    @ParameterizedTest
    @MethodSource("changesOfTheSize")
    void shouldRefuseAnAppendUntilAnEarlierChangeOfItsFileIsApplied(Mutation earlier) {
        order(earlier);

        assertRefused(order(APPEND));
        appliedIndex++;
        assertEquals(APPENDED, order(APPEND));
    }

    @Test
    void shouldRefuseAnAppendUntilTheEntriesOfEarlierLeadersAreApplied() {
        lastIndex += 2;
        termStartIndex = lastIndex;

        assertRefused(order(APPEND));
        appliedIndex = termStartIndex;
        assertEquals(APPENDED, order(APPEND));
    }

    @Test
    void shouldOrderAnAppendBehindChangesOfOtherFiles() {
        order(new Mutation.Write(OTHER, 0, DATA));
        order(new Mutation.Delete(OTHER));

        assertEquals(APPENDED, order(APPEND));
    }

    @Test
    void shouldRememberAnUnappliedChangeAmongManyOthers() {
        order(APPEND);
        for (int i = 0; i < 5000; i++) {
            order(new Mutation.Truncate(Location.of("other" + i), 0));
        }

        assertRefused(order(APPEND));
    }

    @Test
    void shouldNotTruncateTheFileThatIsAboutToReplaceAnOpenOne() {
        Mutation truncate = new Mutation.Truncate(INODE, 0);
        assertEquals(new Mutation.Truncate(PATH, 0), order(truncate));

        order(new Mutation.Rename(OTHER, PATH));

        assertEquals(truncate, order(truncate));
    }
}
