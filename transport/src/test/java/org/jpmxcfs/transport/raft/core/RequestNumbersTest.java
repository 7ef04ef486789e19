package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No number is used twice, since the state would answer it with the outcome of the first. */
class RequestNumbersTest {
    private static final long DISTANCE = 5; // the upper half of the incarnation

    private long newestKnown;
    private final Arbiter state =
            new Arbiter() {
                @Override
                public Mutation decide(Mutation request) {
                    return request;
                }

                @Override
                public long newestRequestId(int nodeId) {
                    return newestKnown;
                }
            };
    private final RequestNumbers numbers =
            new RequestNumbers(new Identity(1, DISTANCE << Integer.SIZE, 100), state);

    /** It skips a window of 128 numbers, and the distance. */
    @ParameterizedTest(name = "the state knows {0}")
    @CsvSource({"99, 100", "100, 233", "500, 633"})
    void shouldSkipWhatAnEarlierStartMayHaveInFlightIfTheDiskIsAnOlderCopy(long known, long first) {
        newestKnown = known;

        assertEquals(List.of(first, first + 1), List.of(numbers.next(), numbers.next()));
    }

    @Test
    void shouldSkipTheRequestsOfAClone() {
        assertEquals(100, numbers.next());

        newestKnown = 5000;

        long first = newestKnown + Submissions.WINDOW + DISTANCE;
        assertEquals(List.of(first, first + 1), List.of(numbers.next(), numbers.next()));
    }
}
