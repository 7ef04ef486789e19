package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.status.MemberList.Member;

/** The members with an address in pmxcfs's {@code .members}, a computed file as its log is. */
final class PeerMembers {
    private static final Pattern LINE =
            Pattern.compile(
                    "\"([^\"]+)\": \\{ \"id\": ([0-9]{1,9}), \"online\": ([01]), \"ip\": \"([^\"]+)\"");

    private final Path file;
    private volatile List<Member> last = List.of();

    PeerMembers(Path mountPoint) {
        file = mountPoint.resolve(".members");
    }

    /** The present members; while pmxcfs is not running, those of the last call. */
    List<Member> read() {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            last =
                    LINE.matcher(text)
                            .results()
                            .map(
                                    line ->
                                            new Member(
                                                    line.group(1),
                                                    Integer.parseInt(line.group(2)),
                                                    line.group(3).equals("1"),
                                                    line.group(4)))
                            .toList();
            return last;
        } catch (IOException notRunning) {
            return last;
        }
    }
}
