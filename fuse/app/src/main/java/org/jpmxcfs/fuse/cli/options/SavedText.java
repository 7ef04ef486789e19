package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;

/** A file with a password or a token, as people and Windows save it. */
public final class SavedText {
    /** Stands for standard input. */
    public static final Path STANDARD_INPUT = Path.of("-");

    private static final int BYTES_MAX = 64 << 10;

    private SavedText() {}

    /** Like {@link #of}, but asks without echo if the file is standard input on a terminal. */
    public static String typedOrRead(Path file, String prompt) throws IOException {
        if (!file.equals(STANDARD_INPUT) || !Keyboard.isStandardInput()) {
            return of(file);
        }
        Optional<char[]> typed = Keyboard.readSecret(prompt);
        if (typed.isEmpty()) {
            throw new UserException(
                    "a secret cannot be typed while the output is redirected, or in the background: pipe it into the command");
        }
        return new String(typed.get());
    }

    /** Reads a password, which is the first line. */
    public static String firstLine(Path file) throws IOException {
        return of(file).lines().findFirst().orElse("");
    }

    /** Reads all of it; refuses other encodings, as a wrong character would be noticed late. */
    public static String of(Path file) throws IOException {
        // Not /dev/stdin: ssh gives a command a socket, which cannot be opened by a path.
        byte[] bytes =
                file.equals(STANDARD_INPUT)
                        ? System.in.readNBytes(BYTES_MAX)
                        : Files.readAllBytes(file);
        try {
            return decoded(bytes);
        } catch (CharacterCodingException unknown) {
            throw new UserException(file + " is not in UTF-8: save it as UTF-8", unknown);
        }
    }

    private static String decoded(byte[] bytes) throws CharacterCodingException {
        boolean isUtf16 =
                bytes.length > 1
                        && (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff
                                || bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe);
        return (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString()
                .replaceFirst("^\ufeff", "");
    }
}
