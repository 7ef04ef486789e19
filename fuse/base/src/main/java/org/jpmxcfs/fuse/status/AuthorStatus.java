package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;

/**
 * Which other nodes of a Corosync cluster tell this one who has made their changes.
 *
 * @param trouble why this node can neither read nor publish reports; empty while it can
 */
public record AuthorStatus(List<Source> nodes, String trouble) {
    /** What is known of the observer, or the daemon of jpmxcfs, on a node. */
    public enum State {
        @JsonProperty("reporting")
        REPORTING(""),
        /** It has shut down cleanly. */
        @JsonProperty("stopped")
        STOPPED("the observer is stopped on %s, so most changes made there have no user"),
        /** It has not reported a change of its node: it was killed, hangs, or its disk is full. */
        @JsonProperty("silent")
        SILENT(
                "the observer does not report from %s, so most changes made there have no user; run 'jpmxcfs health' there"),
        /** It has never reported. */
        @JsonProperty("none")
        @JsonEnumDefaultValue
        NONE(
                "no observer of this version runs on %s, so most changes made there have no user; see 'jpmxcfs observe --help'");

        private final String remark;

        State(String remark) {
            this.remark = remark;
        }
    }

    /** Another node, by its name. */
    public record Source(String node, State state) {}

    /** Whether another node has shown no sign of an observer, or of a daemon of jpmxcfs. */
    public boolean hasNeverReported(String node) {
        return nodes.contains(new Source(node, State.NONE));
    }

    /** Why users are missing: a sentence for each reason, with the nodes that it applies to. */
    public List<String> remarks() {
        if (!trouble.isEmpty()) {
            return List.of("users are not exchanged with the other nodes: " + trouble);
        }
        List<String> remarks = new ArrayList<>();
        for (State state : List.of(State.SILENT, State.STOPPED, State.NONE)) {
            List<String> names =
                    nodes.stream().filter(one -> one.state == state).map(Source::node).toList();
            if (!names.isEmpty()) {
                remarks.add(state.remark.formatted(String.join(", ", names)));
            }
        }
        return List.copyOf(remarks);
    }
}
