package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTest {
    private static final Token TOKEN =
            new Token(
                    "node4",
                    "fd00::1",
                    5410,
                    filled(32, 1),
                    filled(Invitations.SECRET_BYTES, -1),
                    null,
                    null);

    @Test
    void shouldComeBackFromOneWord() throws Exception {
        // when
        String text = TOKEN.toText();
        Token read = Token.parse(text + "\n");

        // then
        assertTrue(text.matches("[A-Za-z0-9_-]{100,400}"), text);
        assertEquals("node4", read.node());
        assertEquals("fd00::1", read.address());
        assertEquals(5410, read.port());
        assertArrayEquals(TOKEN.authority(), read.authority());
        assertArrayEquals(TOKEN.secret(), read.secret());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%s\r\n", "\ufeff%s \n", "\u00ef\u00bb\u00bf%s", "> %s\n", "\u201c%s\u201d"})
    void shouldComeBackAsMailAndEditorsLeaveIt(String form) throws Exception {
        // given
        String text = TOKEN.toText();
        String wrapped = text.substring(0, 70) + "\r\n> " + text.substring(70);

        // when, then
        assertEquals(text, Token.parse(form.formatted(text)).toText());
        assertEquals(text, Token.parse(form.formatted(wrapped)).toText());
    }

    @Test
    void shouldRefuseATokenWithAMalformedField() throws Exception {
        // given
        byte[] authority = TOKEN.authority();
        byte[] secret = TOKEN.secret();

        // when, then
        assertEquals(
                65_535,
                Token.parse(new Token("a", "b", 65_535, authority, secret, null, null).toText())
                        .port());
        for (Token token :
                List.of(
                        new Token("../a", "b", 1, authority, secret, null, null),
                        new Token("a", "b\n}", 1, authority, secret, null, null),
                        new Token("a", "b", 0, authority, secret, null, null),
                        new Token("a", "b", 65_536, authority, secret, null, null),
                        new Token("a", "b", 1, new byte[31], secret, null, null),
                        new Token("a", "b", 1, authority, new byte[23], null, null))) {
            assertThrows(UserException.class, () -> Token.parse(token.toText()));
        }
    }

    @Test
    @Tag("slow")
    void shouldRefuseAnythingElseInOneLine() {
        // given
        long seed = TestSeed.get();
        Random random = new Random(seed);
        String text = TOKEN.toText();

        for (int i = 0; i < 5_000; i++) {
            // when
            char[] changed = text.toCharArray();
            int length = i == 0 ? 0 : random.nextInt(changed.length);
            changed[random.nextInt(changed.length)] = (char) random.nextInt(128);

            // then
            UserException cut =
                    assertThrows(
                            UserException.class,
                            () -> Token.parse(text.substring(0, length)),
                            "seed " + seed);
            assertEquals(1, cut.getMessage().lines().count());
            try {
                Token.parse(new String(changed));
            } catch (UserException refused) {
                assertEquals(1, refused.getMessage().lines().count(), "seed " + seed);
            }
        }
    }

    private static byte[] filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}
