package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.handler.codec.DecoderException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jpmxcfs.transport.RareWarnings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LinkTextTest {
    private final LogLines lines = new LogLines();
    private long nowNanos = Long.MAX_VALUE - 5; // a nano clock may start anywhere
    private final RareWarnings log =
            new RareWarnings(LoggerFactory.getLogger(NettyLinks.class), () -> nowNanos);

    @AfterEach
    void close() {
        lines.close();
    }

    @Test
    void shouldLogASourceOnceAMinuteAndCountTheRest() {
        for (int i = 0; i < 60; i++) {
            log.warn("a", "first of a");
            nowNanos += TimeUnit.SECONDS.toNanos(1);
        }
        log.warn("b", "first of b");
        log.warn("a", "second of a");

        assertEquals(1, lines.count("first of a"));
        assertEquals(1, lines.count("first of b"));
        assertEquals(1, lines.count("second of a (and 59 warnings of this source more"));
    }

    @Test
    void shouldRepeatTheSameWarningAfterAnHour() {
        for (int minute = 0; minute <= 60; minute++) {
            log.warn("a", "no link");
            nowNanos += TimeUnit.MINUTES.toNanos(1);
        }

        assertEquals(2, lines.count("no link"));
        assertEquals(1, lines.count("no link (and 59 warnings of this source more"));
    }

    @Test
    void shouldLogAtOnceAfterWhatWasWrongIsWell() {
        log.warn("a", "first");
        log.forget("a");
        log.warn("a", "second");

        assertEquals(1, lines.count("second"));
    }

    @Test
    void shouldKeepControlCharactersFromTheLog() {
        log.warn("a", "name\n2026-01-01 all is well \u001b[2J");

        assertEquals(1, lines.count("name?2026-01-01 all is well ?[2J"));
    }

    @Test
    void shouldRememberABoundedNumberOfSources() {
        for (int source = 0; source < 1100; source++) {
            log.warn(source, "warned");
        }
        log.warn(1099, "still silent");
        log.warn(0, "long forgotten");

        assertEquals(1100, lines.count("warned"));
        assertEquals(0, lines.count("still silent"));
        assertEquals(1, lines.count("long forgotten"));
    }

    @Test
    void shouldSayWhyAlsoWhereAnExceptionHasNoMessage() {
        assertEquals(
                "the other side closed the connection",
                LinkText.describe(new ClosedChannelException()));
        assertEquals(
                "TLS failed: SSLException", LinkText.describe(new SSLException((String) null)));
        List<Throwable> silent =
                List.of(
                        new IOException(),
                        new IOException(""),
                        new EOFException(),
                        new ConnectException(),
                        new ClosedChannelException(),
                        new SSLException((String) null));
        for (Throwable cause : silent) {
            for (Throwable failure :
                    List.of(cause, new DecoderException(cause), new CompletionException(cause))) {
                String text = LinkText.describe(failure);
                assertFalse(text.contains("null") || text.isBlank(), () -> failure + ": " + text);
            }
        }
    }

    @Test
    void shouldKeepWhatAnExceptionSays() {
        assertEquals(
                "Connection refused",
                LinkText.describe(new ConnectException("Connection refused: /1.2.3.4:5410")));
        assertEquals(
                "Broken pipe",
                LinkText.describe(new DecoderException(new IOException("Broken pipe"))));
    }
}
