package org.jpmxcfs.fuse.cluster.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.Test;

class ReplaceableSequencerTest {
    private static final Mutation CHANGE = new Mutation.Create(Location.of("f"));

    private final Engine first = new Engine(Outcome.refused(Refusal.TIMED_OUT));
    private final Engine second = new Engine(Outcome.done());
    private final ReplaceableSequencer sequencer = new ReplaceableSequencer(first);

    @Test
    void shouldPassOnWhatTheEngineAnswers() {
        assertEquals(Refusal.TIMED_OUT, sequencer.submit(CHANGE).refusal());
        assertFalse(sequencer.isQuorate());
    }

    @Test
    void shouldGiveAChangeThatTheOldEngineLeftToTheNextOne() throws Exception {
        // given
        sequencer.hold();
        first.answers.countDown();
        CompletableFuture<Outcome> outcome =
                CompletableFuture.supplyAsync(() -> sequencer.submit(CHANGE));
        assertTrue(sequencer.isQuorate(), "clients wait, and see no loss of quorum");

        // when
        sequencer.replace(second);
        assertFalse(outcome.isDone());
        sequencer.release();

        // then
        assertTrue(outcome.get(10, TimeUnit.MINUTES).isDone());
    }

    @Test
    void shouldRepeatAChangeThatWasUnderWay() throws Exception {
        // given
        first.answers = new CountDownLatch(1);
        CompletableFuture<Outcome> outcome =
                CompletableFuture.supplyAsync(() -> sequencer.submit(CHANGE));
        first.asked.await();

        // when
        sequencer.hold();
        first.answers.countDown();
        sequencer.replace(second);
        sequencer.release();

        // then
        assertTrue(outcome.get(10, TimeUnit.MINUTES).isDone());
    }

    @Test
    void shouldSayBusyAndNoErrorOfTheDiskWhenTheNextEngineTakesTenSeconds() {
        // given
        AtomicLong nanos = new AtomicLong();
        ReplaceableSequencer slow =
                new ReplaceableSequencer(new Engine(Outcome.refused(Refusal.IO_ERROR)), nanos::get);
        assertEquals(Refusal.IO_ERROR, slow.submit(CHANGE).refusal());
        slow.hold();

        // when
        nanos.set(TimeUnit.SECONDS.toNanos(10) - 1);
        assertTrue(slow.holds());
        nanos.incrementAndGet();

        // then
        assertEquals(Refusal.BUSY, slow.submit(CHANGE).refusal());
        slow.release();
        assertEquals(Refusal.IO_ERROR, slow.submit(CHANGE).refusal());
    }

    /** Answers every change alike. */
    private static final class Engine implements Sequencer {
        private final Outcome outcome;
        private final CountDownLatch asked = new CountDownLatch(1);
        private volatile CountDownLatch answers = new CountDownLatch(0);

        Engine(Outcome outcome) {
            this.outcome = outcome;
        }

        @Override
        public Outcome submit(Mutation mutation, Author by) {
            asked.countDown();
            try {
                answers.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return outcome;
        }

        @Override
        public boolean isQuorate() {
            return outcome.isDone();
        }
    }
}
