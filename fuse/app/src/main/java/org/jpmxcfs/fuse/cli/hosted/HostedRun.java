package org.jpmxcfs.fuse.cli.hosted;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.historyprocess.NodeView;
import org.jpmxcfs.fuse.proxmox.check.IncrementalCheck;
import org.jpmxcfs.log.util.UserException;

/**
 * One run of a command inside the history process. It stands for what a process would have of its
 * own: the working directory, the terminal and the output. Only the thread that runs the command
 * sees it.
 */
public final class HostedRun {
    private static final ScopedValue<HostedRun> CURRENT = ScopedValue.newInstance();
    private static final int OUTPUT_BYTES_MAX = 2 << 20;

    private final Request.Run request;
    private final NodeView node;
    private final long deadlineNanos;
    private final Captured out = new Captured();
    private final Captured err = new Captured();
    private boolean hasCaughtUp;
    private String pager = "";
    private String obstacle = ""; // kept, since the command may catch the exception

    /** Ends a command that needs a process of its own. */
    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Declined(String reason) {
            super(reason, null, false, false);
        }
    }

    HostedRun(Request.Run request, NodeView node, long deadlineNanos) {
        this.request = request;
        this.node = node;
        this.deadlineNanos = deadlineNanos;
    }

    /** Calls a command, for which this is the {@linkplain #current current} run. */
    int call(Callable<Integer> command) throws Exception {
        return ScopedValue.where(CURRENT, this).call(command::call);
    }

    /** Empty for a command in a process of its own. */
    public static Optional<HostedRun> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** The working directory of whoever gave the command, wherever that runs. */
    public static Path workingDirectory() {
        return Path.of(current().map(run -> run.request.directory()).orElse("")).toAbsolutePath();
    }

    /** The width of the terminal that gets the output; 0 if something else does. */
    public int columns() {
        return request.columns();
    }

    /** Whether that terminal shows colours, and the user wants them. */
    public boolean hasColours() {
        return request.colours();
    }

    /** Whether systemd's journal gets the errors. */
    public boolean hasJournal() {
        return request.journal();
    }

    public OutputStream out() {
        return out;
    }

    OutputStream err() {
        return err;
    }

    /** Lets the client pipe the output into this line of the shell. */
    public void pageWith(String shellCommand) {
        pager = shellCommand;
    }

    /** Ends the run if its client no longer waits for it. */
    public void requireTime() {
        if (System.nanoTime() - deadlineNanos > 0) {
            throw decline("it takes too long");
        }
    }

    /** Ends the run unless this is where the daemon has its tree. */
    public void requireOwn(Path mountPoint) {
        if (!mountPoint.equals(node.place())) {
            throw decline("it is about the mount " + mountPoint);
        }
    }

    /** Ends the run unless this is the daemon's data directory. */
    public void requireOwn(DataDirectory data) {
        if (!data.equals(node.data())) {
            throw decline("it is about the data in " + data);
        }
    }

    public <R extends Record> R ask(Request<R> question) throws IOException {
        return node.handlers().ask(question);
    }

    /** The present tree, for reading. */
    public SharedFiles files() {
        return caughtUp().files().get();
    }

    /** A check of the present tree, which has parsed only the files that changed since the last. */
    public IncrementalCheck check() {
        return caughtUp().findings().snapshot();
    }

    public HistoryService history() {
        return caughtUp().history();
    }

    /** An observer's copy of the tree can lack the edit that came just before the command. */
    private NodeView caughtUp() {
        if (!hasCaughtUp && !node.catchUp().getAsBoolean()) {
            throw decline("the observer is behind pmxcfs");
        }
        hasCaughtUp = true;
        return node;
    }

    /**
     * Whether a process of its own would fail in the same way. That is certain only once the
     * command has found this node, since a unit's sandbox may hide mounts and files. A process of
     * its own also reads the history if this one cannot, and words the errors of the system.
     */
    boolean isFinal(Throwable failure) {
        return hasCaughtUp
                && failure instanceof UserException
                && !(failure instanceof HistoryUnavailableException)
                && (failure.getCause() == null || isFinal(failure.getCause()));
    }

    private Declined decline(String reason) {
        obstacle = reason;
        return new Declined(reason);
    }

    /** Why the command needs a process of its own; empty if it does not. */
    String obstacle() {
        return obstacle;
    }

    Request.Output output(int exitStatus) {
        return new Request.Output(
                exitStatus,
                out.bytes.toByteArray(),
                err.bytes.toByteArray(),
                pager,
                node.hasMount());
    }

    private final class Captured extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] more, int offset, int length) {
            if (bytes.size() + length > OUTPUT_BYTES_MAX) {
                throw decline("it prints more than %d MiB".formatted(OUTPUT_BYTES_MAX >> 20));
            }
            requireTime();
            bytes.write(more, offset, length);
        }
    }
}
