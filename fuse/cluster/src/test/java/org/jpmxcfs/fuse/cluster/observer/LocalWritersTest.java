package org.jpmxcfs.fuse.cluster.observer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cluster.observer.LocalWriters.Writer;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;

class LocalWritersTest {
    private static final Writer ANNA = new Writer(new Author(0, 1000, 11, "vim"), Optional.empty());
    private static final Writer BERT =
            new Writer(new Author(0, 1001, 12, "nano"), Optional.empty());

    private final LocalWriters writers =
            new LocalWriters(Path.of("/nowhere"), () -> null, () -> null);

    /** Of a change that appears from now on, and has not waited long however slow the test is. */
    private static Arrival fromNowOn() {
        return new Arrival(System.nanoTime(), System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    }

    @Test
    void shouldNotGiveTheEventOfOneChangeToTheNext() {
        Arrival both = fromNowOn();
        writers.add(ANNA.by().pid(), ANNA, "file", 1);

        assertEquals(Optional.of(ANNA), writers.take("file", both));
        assertEquals(Optional.empty(), writers.take("file", both));
    }

    @Test
    void shouldGiveAMergedEventToAllChangesOnceNoOtherComes() {
        Arrival old = new Arrival(System.nanoTime(), System.nanoTime() - TimeUnit.HOURS.toNanos(1));
        writers.add(ANNA.by().pid(), ANNA, "file", 1);

        assertEquals(Optional.of(ANNA), writers.take("file", old));
        assertEquals(Optional.of(ANNA), writers.take("file", old));
    }

    @Test
    void shouldNameNobodyIfTwoProcessesFitOrEventsWereLost() {
        Arrival first = fromNowOn();
        writers.add(ANNA.by().pid(), ANNA, "file", 1);
        writers.add(BERT.by().pid(), BERT, "file", 1);
        assertEquals(Optional.empty(), writers.take("file", first));

        Arrival second = fromNowOn();
        writers.add(BERT.by().pid(), BERT, "file", 1);
        assertEquals(Optional.of(BERT), writers.take("file", second));

        Arrival third = fromNowOn();
        writers.add(BERT.by().pid(), BERT, "file", 1);
        writers.overflowed();
        assertEquals(Optional.empty(), writers.take("file", third));
    }

    @Test
    void shouldGiveTheMakerOfADirectoryOnlyItsOwnTemporaryFiles() {
        Arrival beforeTheWatch = fromNowOn();
        writers.watchNew("new", ANNA);
        String own = "new/file.tmp." + ANNA.by().pid();

        assertEquals(Optional.of(ANNA), writers.ofFirstSave(own, beforeTheWatch));
        assertEquals(
                Optional.empty(),
                writers.ofFirstSave("new/file.tmp." + BERT.by().pid(), beforeTheWatch));
        assertEquals(Optional.empty(), writers.ofFirstSave(own, fromNowOn()));
    }

    @Test
    void shouldRememberAProcessThatEndsBeforeItsLastEventIsRead() {
        Arrival arrival = fromNowOn();
        writers.add(ANNA.by().pid(), ANNA, "first", 1);
        writers.add(ANNA.by().pid(), new Writer(Author.UNKNOWN, Optional.empty()), "last", 1);

        assertEquals(Optional.of(ANNA), writers.take("last", arrival));
    }
}
