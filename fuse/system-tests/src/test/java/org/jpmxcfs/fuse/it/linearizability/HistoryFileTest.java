package org.jpmxcfs.fuse.it.linearizability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HistoryFileTest {
    @Test
    void shouldWriteACallAsALineOfWords() {
        Call done = new Call(2, new Action.Rename("d/f", "d/g"), Answer.DONE, 150, 170);
        Call open = new Call(1, new Action.Resize("d/f", 7), Answer.UNKNOWN, 160, Call.NEVER);

        assertEquals("2 50 70 done rename d/f d/g", HistoryFile.line(done, 100));
        assertEquals("1 60 - unknown resize d/f 7", HistoryFile.line(open, 100));
    }
}
