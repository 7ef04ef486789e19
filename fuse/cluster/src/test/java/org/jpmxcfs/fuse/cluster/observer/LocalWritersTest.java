package org.jpmxcfs.fuse.cluster.observer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;

class LocalWritersTest {
    private static final Author ANNA = new Author(0, 1000, 11, "vim");
    private static final Author BERT = new Author(0, 1001, 12, "nano");

    private final LocalWriters writers =
            new LocalWriters(new PmxcfsCalls(Path.of("/nowhere")), () -> null);

    /** Of a change that appears from now on, and has not waited long however slow the test is. */
    private static Arrival fromNowOn() {
        return new Arrival(System.nanoTime(), System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    }

    @Test
    void shouldNotGiveTheEventOfOneChangeToTheNext() {
        Arrival both = fromNowOn();
        writers.add(ANNA.pid(), ANNA, "file", 1);

        assertEquals(Optional.of(ANNA), writers.take("file", both));
        assertEquals(Optional.empty(), writers.take("file", both));
    }

    @Test
    void shouldGiveAMergedEventToAllChangesOnceNoOtherComes() {
        Arrival old = new Arrival(System.nanoTime(), System.nanoTime() - TimeUnit.HOURS.toNanos(1));
        writers.add(ANNA.pid(), ANNA, "file", 1);

        assertEquals(Optional.of(ANNA), writers.take("file", old));
        assertEquals(Optional.of(ANNA), writers.take("file", old));
    }

    @Test
    void shouldNameNobodyIfTwoProcessesFitOrEventsWereLost() {
        Arrival first = fromNowOn();
        writers.add(ANNA.pid(), ANNA, "file", 1);
        writers.add(BERT.pid(), BERT, "file", 1);
        assertEquals(Optional.empty(), writers.take("file", first));

        Arrival second = fromNowOn();
        writers.add(BERT.pid(), BERT, "file", 1);
        assertEquals(Optional.of(BERT), writers.take("file", second));

        Arrival third = fromNowOn();
        writers.add(BERT.pid(), BERT, "file", 1);
        writers.overflowed();
        assertEquals(Optional.empty(), writers.take("file", third));
    }

    @Test
    void shouldGiveTheMakerOfADirectoryOnlyItsOwnTemporaryFiles() {
        Arrival beforeTheWatch = fromNowOn();
        writers.watchNew("new", ANNA);
        String own = "new/file.tmp." + ANNA.pid();

        assertEquals(Optional.of(ANNA), writers.ofFirstSave(own, beforeTheWatch));
        assertEquals(
                Optional.empty(),
                writers.ofFirstSave("new/file.tmp." + BERT.pid(), beforeTheWatch));
        assertEquals(Optional.empty(), writers.ofFirstSave(own, fromNowOn()));
    }

    @Test
    void shouldRememberAProcessThatEndsBeforeItsLastEventIsRead() {
        Arrival arrival = fromNowOn();
        writers.add(ANNA.pid(), ANNA, "first", 1);
        writers.add(ANNA.pid(), Author.UNKNOWN, "last", 1);

        assertEquals(Optional.of(ANNA), writers.take("last", arrival));
    }
}
