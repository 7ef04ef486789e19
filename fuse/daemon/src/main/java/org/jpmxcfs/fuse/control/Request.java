package org.jpmxcfs.fuse.control;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ViewProgress;

/**
 * What a daemon can be asked. The names of requests and of their components are a format: commands
 * and daemons of different versions meet during an upgrade.
 *
 * @param <R> the result
 */
public interface Request<R extends Record> {
    /** A daemon that takes longer for a simple request is slow or hung. */
    Duration ANSWER_WITHIN = Duration.ofSeconds(5);

    /** How long a client waits for the reply. */
    default Duration answerWithin() {
        return ANSWER_WITHIN;
    }

    /** The result of a request that only has an effect. */
    record Done() {}

    /** Asks for the state of the node. */
    @JsonTypeName("status")
    record Status() implements Request<NodeStatus> {}

    /** Asks whether the node is well. */
    @JsonTypeName("health")
    record CheckHealth() implements Request<Health> {
        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(30); // it waits some seconds for the history process
        }
    }

    /**
     * Runs a command that only reads. After a refusal the client runs it in a process of its own.
     *
     * @param words the arguments of {@code jpmxcfs}
     * @param directory the working directory of the client
     * @param columns the width of the terminal that gets the output; 0 for none
     * @param journal whether systemd's journal reads the client's standard error
     * @param build the content of the file {@code build-id} of the client's installation
     */
    @JsonTypeName("run")
    record Run(
            List<String> words,
            String directory,
            int columns,
            boolean colours,
            boolean journal,
            String build)
            implements Request<Output> {}

    /**
     * What a command has printed, in Base64 on the wire.
     *
     * @param pager a line of the shell that shows the output; empty to print it
     * @param hasMount whether the daemon has a mount. It cannot ask that itself, so the client
     *     does.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Output(int exitStatus, byte[] out, byte[] err, String pager, boolean hasMount) {}

    /** Writes the newest changes to the database. */
    @JsonTypeName("flush")
    record Flush() implements Request<Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ofMinutes(10); // a large tree on a slow disk
        }
    }

    /** Brings the view of objects and settings on; it is asked again until that is up to date. */
    @JsonTypeName("update-view")
    record UpdateView() implements Request<ViewProgress> {
        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(15);
        }
    }

    /** Shows the tree read-only in a further directory, for members of a group. */
    @JsonTypeName("mount-read-only")
    record MountReadOnly(String mountPoint, String group) implements Request<Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ofMinutes(1);
        }
    }

    /** Lets the code with this hash log in to the web UI once, as the user of a process. */
    @JsonTypeName("allow-login")
    record AllowLogin(String codeHash, int processId) implements Request<WebAddress> {}

    /** Adds a line to the cluster log, as the user of a process. */
    @JsonTypeName("add-log-line")
    record AddLogLine(int priority, String text, int processId) implements Request<Done> {
        private static final int PRIORITY_WARNING = 4;

        /** A warning of this process. */
        public static AddLogLine warning(String text) {
            return new AddLogLine(PRIORITY_WARNING, text, (int) ProcessHandle.current().pid());
        }

        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(30); // it is ordered like a change
        }
    }

    /** Where the web UI is served. */
    record WebAddress(String url) {}

    /** Begins a comparison of the trees of all members; the status shows its result. */
    @JsonTypeName("verify")
    record Verify() implements Request<Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(30); // it is ordered like a change
        }
    }

    /** Hands the leadership of a Raft cluster to another member. */
    @JsonTypeName("move-leader")
    record MoveLeader() implements Request<Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ofSeconds(15);
        }
    }

    /**
     * Lets the members try other addresses, in addition to those of corosync.conf.
     *
     * @param addresses by the name of the member; none to end the attempt
     */
    @JsonTypeName("connect")
    record Connect(Map<String, String> addresses) implements Request<Done> {}

    /** Asks who is not reached at the addresses of a {@link Connect} so far. */
    @JsonTypeName("check-addresses")
    record CheckAddresses(Map<String, String> addresses) implements Request<Unreached> {}

    /** One line for each address at which a member does not reach another. */
    record Unreached(List<String> lines) {}
}
