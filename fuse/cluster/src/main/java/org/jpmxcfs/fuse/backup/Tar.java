package org.jpmxcfs.fuse.backup;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Regular files in the tar format, each with its whole name in a record of pax (POSIX.1-2001). */
final class Tar {
    private static final int BLOCK_BYTES = 512;
    private static final int NAME_BYTES = 100;
    private static final int MODE = 100; // offsets in a header
    private static final int OWNER = 108;
    private static final int GROUP = 116;
    private static final int SIZE = 124;
    private static final int TIME = 136;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;
    private static final byte FILE = '0';
    private static final byte ATTRIBUTES = 'x';
    private static final long BYTES_MAX = (1L << 33) - 1; // 11 octal digits
    private static final Pattern OCTAL = Pattern.compile("[0-7]+");

    private Tar() {}

    /** What follows a content, so that the next header begins a block. */
    private static int paddingBytes(long bytes) {
        return (int) (-bytes & (BLOCK_BYTES - 1));
    }

    static final class Writer implements AutoCloseable {
        private final OutputStream target;
        private final long timeSeconds;

        /** The time of all files is in seconds since 1970. */
        Writer(OutputStream target, long timeSeconds) {
            this.target = target;
            this.timeSeconds = timeSeconds;
        }

        /** Adds a file; the content has {@code file.bytes()} bytes. */
        void add(Manifest.StoredFile file, InputStream content) throws IOException {
            if (file.bytes() > BYTES_MAX) {
                throw new IOException(file.name() + " is larger than 8 GiB");
            }
            ByteArrayOutputStream attributes = new ByteArrayOutputStream();
            attributes.write(attribute("uid", "" + file.owner())); // a header has 7 digits
            attributes.write(attribute("gid", "" + file.group()));
            attributes.write(
                    attribute("path", file.name())); // last: older readers take all after it
            writeHeader("pax", file.mode(), attributes.size(), ATTRIBUTES);
            attributes.writeTo(target);
            target.write(new byte[paddingBytes(attributes.size())]);
            writeHeader(file.name(), file.mode(), file.bytes(), FILE);
            if (content.transferTo(target) != file.bytes()) {
                throw new IOException(file.name() + " has changed while it was read");
            }
            target.write(new byte[paddingBytes(file.bytes())]);
        }

        /** A record of pax: its own length in decimal, a blank, {@code key=value}, a line feed. */
        private static byte[] attribute(String key, String value) {
            String rest = " " + key + "=" + value + "\n";
            int bytes = rest.getBytes(StandardCharsets.UTF_8).length;
            int length = bytes + Integer.toString(bytes).length();
            length = bytes + Integer.toString(length).length();
            return (length + rest).getBytes(StandardCharsets.UTF_8);
        }

        private void writeHeader(String name, int mode, long bytes, byte type) throws IOException {
            byte[] header = new byte[BLOCK_BYTES];
            put(header, 0, name);
            put(header, MODE, octal(7, mode));
            put(header, OWNER, octal(7, 0));
            put(header, GROUP, octal(7, 0));
            put(header, SIZE, octal(11, bytes));
            put(header, TIME, octal(11, timeSeconds));
            put(header, CHECKSUM, " ".repeat(8)); // as it counts in the sum
            header[TYPE] = type;
            put(header, MAGIC, "ustar\00000");
            int sum = 0;
            for (byte one : header) {
                sum += one & 0xff;
            }
            put(header, CHECKSUM, octal(6, sum) + "\0");
            target.write(header);
        }

        private static String octal(int digits, long value) {
            return String.format(Locale.ROOT, "%0" + digits + "o", value);
        }

        private static void put(byte[] header, int at, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            System.arraycopy(bytes, 0, header, at, Math.min(bytes.length, NAME_BYTES));
        }

        /** Ends the archive; the stream stays open. */
        @Override
        public void close() throws IOException {
            target.write(new byte[2 * BLOCK_BYTES]);
        }
    }

    /** Reads files; refuses links and devices. */
    static final class Reader {
        private final InputStream source;

        /** The name has at most 100 bytes; the manifest has all of it. */
        record Header(String name, long bytes) {}

        Reader(InputStream source) {
            this.source = source;
        }

        /** The next file, whose content must be copied next; empty at the end of the archive. */
        Optional<Header> next() throws IOException {
            return next(true);
        }

        private Optional<Header> next(boolean mayHaveAttributes) throws IOException {
            byte[] header = source.readNBytes(BLOCK_BYTES);
            if (header.length < BLOCK_BYTES) {
                throw new EOFException("its end is missing");
            }
            String name = text(header, 0, NAME_BYTES);
            if (name.isEmpty()) {
                return Optional.empty();
            }
            String size = text(header, SIZE, TIME).strip();
            if (!OCTAL.matcher(size).matches()) {
                throw new IOException("the header of a file is damaged");
            }
            long bytes = Long.parseLong(size, 8);
            if (header[TYPE] == ATTRIBUTES && mayHaveAttributes) {
                source.skipNBytes(bytes + paddingBytes(bytes));
                return next(false);
            }
            if (header[TYPE] != FILE) {
                throw new IOException(name + " is not a regular file");
            }
            return Optional.of(new Header(name, bytes));
        }

        private static String text(byte[] header, int from, int to) {
            return new String(header, from, to - from, StandardCharsets.UTF_8).split("\0", 2)[0];
        }

        void copy(Header file, OutputStream target) throws IOException {
            byte[] buffer = new byte[1 << 16];
            for (long left = file.bytes(); left > 0; ) {
                int count = source.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (count < 0) {
                    throw new EOFException(file.name() + " is cut off");
                }
                target.write(buffer, 0, count);
                left -= count;
            }
            source.skipNBytes(paddingBytes(file.bytes()));
        }

        /** Reads what follows the last file, so that the source can check its own end. */
        void skipRest() throws IOException {
            source.transferTo(OutputStream.nullOutputStream());
        }
    }
}
