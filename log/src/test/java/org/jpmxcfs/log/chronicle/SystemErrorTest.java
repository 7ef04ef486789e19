package org.jpmxcfs.log.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemErrorTest {
    private static final Path FULL = Path.of("/dev/full");

    @TempDir private Path directory;

    @Test
    void shouldRecogniseOnlyTheErrorThatOccurred() {
        IOException full = assertThrows(IOException.class, () -> Files.write(FULL, new byte[1]));
        IOException other = assertThrows(IOException.class, () -> Files.readAllBytes(directory));

        assertTrue(SystemError.isDiskFull(full));
        assertFalse(SystemError.ENOTCONN.isReasonOf(full));
        assertFalse(SystemError.isDiskFull(other));
        assertFalse(SystemError.isDiskFull(new IOException()));
    }

    @Test
    @NeedsRoot
    @LongTest(Subject.STORAGE)
    void shouldRecogniseAnErrorInAnotherLanguage() throws Exception {
        // given
        Prerequisites.requireSysAdmin();
        Path messages = Files.createDirectories(directory.resolve("de/LC_MESSAGES"));
        Files.write(messages.resolve("libc.mo"), catalog("No space left on device", "Kein Platz"));
        ProcessBuilder builder =
                new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount --bind \"$0\" /usr/share/locale && exec \"$@\"",
                        directory.toString(),
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName());
        builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));

        // when
        Process writer = builder.redirectErrorStream(true).start();
        String said = new String(writer.getInputStream().readAllBytes(), UTF_8);

        // then
        assumeTrue(said.contains("Kein Platz"), "needs a C library that translates");
        assertTrue(said.contains("Kein Platz: true"), said);
    }

    /** A message catalog of gettext with one translation. */
    private static byte[] catalog(String original, String translation) {
        byte[] texts = (original + '\0' + translation + '\0').getBytes(UTF_8);
        int textsAt = 44;
        ByteBuffer file = ByteBuffer.allocate(textsAt + texts.length);
        file.putInt(0x950412de).putInt(0).putInt(1); // magic, revision, count
        file.putInt(28).putInt(36).putInt(0).putInt(textsAt); // two tables, and none of hashes
        file.putInt(original.length()).putInt(textsAt);
        file.putInt(translation.length()).putInt(textsAt + original.length() + 1);
        return file.put(texts).array();
    }

    /** Prints the error of a full disk, and whether it is recognised. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            try {
                Files.write(FULL, new byte[1]);
            } catch (IOException e) {
                System.out.println(e.getMessage() + ": " + SystemError.isDiskFull(e));
            }
        }
    }
}
