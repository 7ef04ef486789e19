package org.jpmxcfs.fuse.machine.libc;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A range of this process's address space, as {@code /proc/self/smaps} lists it.
 *
 * @param permissions such as {@code rw-p}
 * @param name the real path of a file, a name in brackets, or empty for other anonymous memory
 * @param hugeBytes how much of the range is in anonymous huge pages
 */
record MemoryMapping(long start, long end, String permissions, String name, long hugeBytes) {
    private static final Path LIST = Path.of("/proc/self/smaps");
    private static final Pattern SEPARATOR = Pattern.compile(" +");
    private static final String HUGE_FIELD = "AnonHugePages:";

    static List<MemoryMapping> readAll() throws IOException {
        List<MemoryMapping> mappings = new ArrayList<>();
        // A file's name may be any bytes, and this reader replaces those that are not UTF-8.
        try (BufferedReader in =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(LIST), StandardCharsets.UTF_8))) {
            String header = "";
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith(HUGE_FIELD)) {
                    mappings.add(parse(header, line));
                    header = "";
                } else if (header.isEmpty() && !Character.isUpperCase(line.charAt(0))) {
                    header = line; // a field begins with a capital letter, an address never does
                }
            }
        }
        return mappings;
    }

    private static MemoryMapping parse(String header, String hugeField) {
        String[] fields = SEPARATOR.split(header, 6);
        int dash = header.indexOf('-');
        return new MemoryMapping(
                Long.parseUnsignedLong(fields[0].substring(0, dash), 16),
                Long.parseUnsignedLong(fields[0].substring(dash + 1), 16),
                fields[1],
                fields.length > 5 ? fields[5] : "",
                Long.parseLong(SEPARATOR.split(hugeField, 3)[1]) << 10);
    }

    boolean isShared() {
        return permissions.endsWith("s");
    }

    /** The launcher allows malloc no other arena. */
    boolean isOfMalloc() {
        return name.equals("[heap]");
    }

    /** Whether this is writable memory without a name, as are Java's heap, code and classes. */
    boolean isAnonymous() {
        return name.isEmpty() && permissions.startsWith("rw");
    }
}
