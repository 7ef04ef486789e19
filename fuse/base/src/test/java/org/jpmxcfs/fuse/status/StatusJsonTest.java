package org.jpmxcfs.fuse.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes and the accepted input, which all versions of the program have in common. */
class StatusJsonTest {
    private enum Colour {
        RED;

        @Override
        public String toString() {
            return "for people";
        }
    }

    private record Sample(String text, long count, Colour colour) {}

    @Test
    void shouldWriteComponentsInOrderAndEscapeSurrogatesButNotSlashes() {
        Sample sample = new Sample("/" + Character.toString(0x1F600), 1, Colour.RED);

        assertEquals(
                "{\"text\":\"/\\uD83D\\uDE00\",\"count\":1,\"colour\":\"RED\"}",
                Names.ofBytes(StatusJson.bytes(sample)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"count\":null}", "{\"newer\":1}", "{} trailing"})
    void shouldReadWhatLacksOrAddsSomething(String json) throws IOException {
        assertEquals(new Sample(null, 0, null), StatusJson.read(Names.toBytes(json), Sample.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{\"count\":[]}", "\0\0{\0"})
    void shouldReportMalformedInputByACheckedException(String json) {
        assertThrows(
                MalformedJsonException.class,
                () -> StatusJson.read(Names.toBytes(json), Sample.class));
    }

    @Test
    void shouldReadAndWriteADepthOfAThousand() throws IOException {
        String json = "[".repeat(1_000) + "]".repeat(1_000);

        assertEquals(json, StatusJson.text(StatusJson.parse(json)));
        assertThrows(MalformedJsonException.class, () -> StatusJson.parse("[" + json + "]"));
    }

    @Test
    void shouldReadAFlagInAStringWithWhiteSpace() throws IOException {
        assertTrue(StatusJson.flag(StatusJson.parse("\" true \""), false));
        assertFalse(StatusJson.flag(StatusJson.parse("\" false \""), true));
    }
}
