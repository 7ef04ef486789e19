package org.jpmxcfs.fuse.data;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;

/**
 * Whose order of changes a node follows; {@code docs/internals/start-up.md} shows the steps between
 * them.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = NodeState.Configured.class, name = "configured"),
    @JsonSubTypes.Type(value = NodeState.Joining.class, name = "joining"),
    @JsonSubTypes.Type(value = NodeState.Member.class, name = "member")
})
public sealed interface NodeState {
    /** The {@code corosync.conf} of its tree says whether it serves alone or with Corosync. */
    record Configured() implements NodeState {}

    /** It waits for the tree of its Corosync cluster. Its own was as of an entry; 0 for none. */
    record Joining(long formerIndex) implements NodeState {}

    /** A member of the program's own engine, whose tree may have changed without the others. */
    record Member(boolean hasServedAlone) implements NodeState {}

    /** Reads it. The daemon may change it at the same time. */
    static NodeState of(DataDirectory data) throws IOException {
        return NodeRecord.of(data).state();
    }

    static boolean isMember(DataDirectory data) throws IOException {
        return of(data) instanceof Member;
    }
}
