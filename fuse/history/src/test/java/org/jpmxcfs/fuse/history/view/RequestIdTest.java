package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

class RequestIdTest {
    /** A hash of the rest would let a short password be guessed. */
    @Test
    void shouldHashOnlyTheHarmlessPartOfARequest() {
        assertEquals(idOf("-description a"), idOf("-description b"));
        assertNotEquals(idOf("-cores 1"), idOf("-cores 2"));
    }

    private static RequestId idOf(String parameters) {
        return RequestId.of(ClusterStory.worker("a@pve", "update VM 100: " + parameters));
    }
}
