package org.jpmxcfs.log.model;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * File names are byte strings: the kernel allows any byte but NUL and slash. Throughout the project
 * a name or path is a {@code String} with one char (0 to 255) for each byte, which keeps every byte
 * and costs one byte of memory a char. This class converts that form to bytes and to text.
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

    /**
     * The name as text for people, with U+FFFD for bytes that are not UTF-8. Such a text no longer
     * identifies the name: do not store it, compare it or make a path of it.
     */
    public static String toText(String name) {
        return new String(toBytes(name), StandardCharsets.UTF_8);
    }

    /** The text from which {@link #ofText} makes this name; empty if the name is not UTF-8. */
    public static Optional<String> toExactText(String name) {
        if (isAscii(name)) {
            return Optional.of(name); // as nearly all are, and it saves two copies
        }
        return Optional.of(toText(name)).filter(text -> ofText(text).equals(name));
    }

    public static boolean isUtf8(String name) {
        return toExactText(name).isPresent();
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
        String bytes = ofBytes(content);
        return bytes.indexOf('\0') < 0 && isUtf8(bytes);
    }
}
