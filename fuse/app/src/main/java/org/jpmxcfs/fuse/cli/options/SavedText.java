package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;

/** A file with a password or a token, in UTF-8. */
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

    /** Reads all of it; refuses other encodings, as a wrong character would be noticed late. */
    public static String of(Path file) throws IOException {
        String text = unchecked(file);
        requireNoZeros(file, text);
        return text;
    }

    /** Reads it without {@link #requireNoZeros}. A byte order mark is no part of the text. */
    static String unchecked(Path file) throws IOException {
        // Not /dev/stdin: ssh gives a command a socket, which cannot be opened by a path.
        byte[] bytes =
                file.equals(STANDARD_INPUT)
                        ? System.in.readNBytes(BYTES_MAX)
                        : Files.readAllBytes(file);
        return Names.toExactText(Names.ofBytes(bytes))
                .orElseThrow(() -> notUtf8(file))
                .replaceFirst("^\ufeff", "");
    }

    /** UTF-16 without a byte order mark can be valid UTF-8, but it has zero bytes. */
    static void requireNoZeros(Path file, String text) throws UserException {
        if (text.indexOf('\0') >= 0) {
            throw notUtf8(file);
        }
    }

    private static UserException notUtf8(Path file) {
        return new UserException(
                "%s is not text in UTF-8, but maybe in UTF-16 or Latin-1: save it as UTF-8"
                        .formatted(file.equals(STANDARD_INPUT) ? "standard input" : file));
    }
}
