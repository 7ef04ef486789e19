package org.jpmxcfs.fuse.mount.virtual;

import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.MemberList.Member;

/** {@code .members}: the name of this node and, in a cluster, the members. */
public final class MembersFile implements VirtualFile {
    private final Supplier<MemberList> membership;
    private final LastText text = new LastText(this::render);

    /** Creates the file from the present membership. */
    public MembersFile(Supplier<MemberList> membership) {
        this.membership = membership;
    }

    @Override
    public String name() {
        return ".members";
    }

    @Override
    public byte[] content() {
        return text.of(membership.get().version());
    }

    private byte[] render() {
        MemberList now = membership.get();
        return PmxcfsJson.bytes(
                "{\n\"nodename\": %s,\n\"version\": %d%s\n}\n"
                        .formatted(
                                PmxcfsJson.quoted(now.nodeName()),
                                now.version(),
                                now.cluster() == null ? "" : cluster(now)));
    }

    private static String cluster(MemberList now) {
        return ",\n\"cluster\": { \"name\": %s, \"version\": %d, \"nodes\": %d, \"quorate\": %d },\n\"nodelist\": {%s}"
                .formatted(
                        PmxcfsJson.quoted(now.cluster()),
                        now.clusterVersion(),
                        now.members().size(),
                        now.isQuorate() ? 1 : 0,
                        now.members().stream()
                                .map(MembersFile::line)
                                .collect(Collectors.joining(",\n  ", "\n  ", "\n  ")));
    }

    private static String line(Member member) {
        String address = member.address();
        return "%s: { \"id\": %d, \"online\": %d%s}"
                .formatted(
                        PmxcfsJson.quoted(member.name()),
                        member.id(),
                        member.isOnline() ? 1 : 0,
                        address == null ? "" : ", \"ip\": " + PmxcfsJson.quoted(address));
    }
}
