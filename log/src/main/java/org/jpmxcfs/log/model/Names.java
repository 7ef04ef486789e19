package org.jpmxcfs.log.model;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * File names are byte strings: the kernel allows any byte but NUL and slash. Throughout the project
 * a name or path is a {@code String} with one char (0 to 255) for each byte, which keeps every byte
 * and costs one byte of memory a char. This class holds the only ways in and out of that form.
 */
public final class Names {
    private Names() {}

    public static String ofBytes(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static byte[] toBytes(String name) {
        return name.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The name whose UTF-8 bytes spell this text. */
    public static String ofText(String text) {
        return ofBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The name decoded as UTF-8 if possible, otherwise each byte as one Latin-1 character. */
    public static String toText(String name) {
        if (isAscii(name)) {
            return name; // as nearly all are; a decoder costs ten times as much
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(toBytes(name)))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return name;
        }
    }

    private static boolean isAscii(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** The name decoded as UTF-8, with U+FFFD for each invalid byte, as in the JSON of pmxcfs. */
    public static String toTextReplacing(String name) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(toBytes(name));
        CharBuffer out = CharBuffer.allocate(name.length());
        while (decoder.decode(in, out, true).isError()) {
            in.get();
            out.put('\uFFFD');
        }
        return out.flip().toString();
    }

    /** Whether a content is text: valid UTF-8 without a NUL. */
    public static boolean isText(byte[] content) {
        String text = toText(ofBytes(content));
        return text.indexOf('\0') < 0
                && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content);
    }
}
