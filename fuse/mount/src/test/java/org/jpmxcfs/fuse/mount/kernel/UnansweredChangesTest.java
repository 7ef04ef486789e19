package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnansweredChangesTest {
    private static final long REPEATED = Long.MIN_VALUE;

    @TempDir Path directory;
    private UnansweredChanges changes;

    @BeforeEach
    void create() throws IOException {
        changes = afterKill();
    }

    /** The notes of the next process, if the present one is killed now. */
    private UnansweredChanges afterKill() throws IOException {
        return UnansweredChanges.in(directory.resolve("unanswered"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKnowWhetherAChangeWasMadeOnceThatIsDecided(boolean isMade) throws IOException {
        // given
        changes.received(10);
        changes.begins(5);

        // when
        changes = afterKill();
        assertEquals(Set.of(5L), changes.undecided());
        assertTrue(changes.isInDoubt(10 | REPEATED));
        assertFalse(changes.isInDoubt(12 | REPEATED));
        changes.decide(Set.of(isMade ? 5L : 4L));

        // then
        assertFalse(changes.isInDoubt(10 | REPEATED));
        assertEquals(isMade, changes.received(10 | REPEATED));
        changes.answered(10 | REPEATED);
        assertEquals(Set.of(), afterKill().undecided());
    }

    @Test
    void shouldEraseWhatIsRefusedOrAnswered() throws IOException {
        changes.received(10);
        changes.begins(5);
        changes.refused();
        assertEquals(Set.of(), afterKill().undecided());

        changes = afterKill();
        changes.received(10);
        changes.begins(5);
        changes.answered(10);
        assertEquals(Set.of(), afterKill().undecided());
    }

    @Test
    void shouldKeepAChangeWhoseAnswerWaitsWhileItsThreadGoesOn() throws IOException {
        changes.received(10);
        changes.begins(5);
        changes.answerWaits();
        changes.received(12);
        changes.begins(6);
        changes.received(14);
        changes.answerWaits();
        assertEquals(Set.of(5L), afterKill().undecided());
    }

    @Test
    void shouldKnowARepeatedRequestThroughSeveralKills() throws IOException {
        changes.received(10);
        changes.begins(5);
        changes = afterKill();
        changes.decide(Set.of(5L));
        for (int kills = 0; kills < 3; kills++) {
            changes = afterKill();
            changes.decide(Set.of());
        }

        assertTrue(changes.received(10 | REPEATED));
        assertFalse(changes.received(12 | REPEATED));
    }

    @Test
    void shouldNoteTheNumberOfAChangeInAClusterForItsRequestOnly() throws IOException {
        changes.received(10);
        LongConsumer first = changes.submits();
        first.accept(7);
        assertEquals(Set.of(7L), afterKill().undecided());

        changes = afterKill();
        changes.received(12);
        LongConsumer late = changes.submits();
        changes.received(14);
        late.accept(8);
        assertEquals(Set.of(7L), afterKill().undecided());
    }
}
