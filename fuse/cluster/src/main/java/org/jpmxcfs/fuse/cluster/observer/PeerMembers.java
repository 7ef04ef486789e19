package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.status.MemberList.Member;

/** The members with an address in pmxcfs's {@code .members}, a computed file as its log is. */
final class PeerMembers {
    private static final Pattern LINE =
            Pattern.compile(
                    "\"([^\"]+)\": \\{ \"id\": ([0-9]{1,9}), \"online\": ([01]), \"ip\": \"([^\"]+)\"");

    private final PmxcfsCalls pmxcfs;
    private final Path file;
    private volatile List<Member> last = List.of();

    PeerMembers(PmxcfsCalls pmxcfs) {
        this.pmxcfs = pmxcfs;
        file = pmxcfs.mountPoint().resolve(".members");
    }

    /** The present members; while pmxcfs does not answer, those of the last call. */
    List<Member> read() {
        try {
            String text = pmxcfs.brief(() -> Files.readString(file, StandardCharsets.ISO_8859_1));
            last =
                    LINE.matcher(text)
                            .results()
                            .map(line ->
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
