package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetriedServerTest {
    private static final String URL = "http://127.0.0.1:5411";

    private final List<String> warnings = new ArrayList<>();

    @Test
    void shouldNameTheServerThatHasNotStartedYet() {
        try (RetriedServer server = server(() -> () -> {})) {
            assertEquals(URL + ": not started yet", server.status().trouble());
        }
    }

    @Test
    void shouldSayWhyItIsNotServedAndThatItIsRetried() {
        RetriedServer.Start taken =
                () -> {
                    throw new IOException("port 5411 is taken");
                };
        try (RetriedServer server = server(taken)) {
            server.start();

            assertFalse(server.isServing());
            assertEquals(List.of("port 5411 is taken (retried every 10 s)"), warnings);
            assertEquals(warnings.get(0), server.status().trouble());
        }
    }

    private RetriedServer server(RetriedServer.Start start) {
        return new RetriedServer("test-start", URL, start, warnings::add);
    }
}
