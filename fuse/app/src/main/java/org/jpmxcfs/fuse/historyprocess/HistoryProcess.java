package org.jpmxcfs.fuse.historyprocess;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Link;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of a history process: it begins, reports and stops when its daemon asks. */
public final class HistoryProcess {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryProcess.class);

    /** The launcher moves the pipe here, because Java itself may print to standard output. */
    private static final String PIPE_TO_DAEMON = "/proc/self/fd/3";

    /** Many times what the largest entry takes. The view waits between two transactions. */
    private static final Duration BUSY_MAX = Duration.ofMinutes(10);

    private final NodeView.Host host;
    private final Handlers handlers = new Handlers();
    private final LoopDetector loops = new LoopDetector(BUSY_MAX, Duration.ofSeconds(30));
    private final Link link;

    private HistoryProcess(NodeView.Host host) throws IOException {
        this.host = host;
        this.link =
                new Link(
                        "the daemon",
                        new FileInputStream(FileDescriptor.in),
                        new FileOutputStream(PIPE_TO_DAEMON),
                        handlers);
    }

    /**
     * Serves the daemon that has started this process, until that closes the link.
     *
     * @param host runs the commands that only read
     */
    public static void serve(NodeView.Host host) throws IOException {
        HistoryProcess process = new HistoryProcess(host);
        process.handlers.answer(LinkRequests.Begin.class, process::begin);
        process.link.receive();
    }

    private LinkRequests.Report begin(LinkRequests.Begin settings) throws IOException {
        if (settings.usesSystemLog()) {
            LogSetup.useSystemLog();
        }
        LogSetup.setDebug(false);
        try {
            HistoryServices services =
                    new HistoryServices(settings, new DaemonClient(link), handlers, host);
            services.start();
            handlers.carryOut(LinkRequests.Stop.class, _ -> services.close());
            handlers.answer(LinkRequests.AskReport.class, request -> report(services, request));
            return services.report(false);
        } catch (IOException e) {
            LOG.error("the history process cannot start: {}", FailureText.of(e));
            throw e;
        }
    }

    private LinkRequests.Report report(HistoryServices services, LinkRequests.AskReport request) {
        LogSetup.setDebug(request.isDebug());
        loops.findLoop().ifPresent(HistoryProcess::halt);
        return services.report(request.isForUser());
    }

    private static void halt(ThreadInfo thread) {
        LOG.error(
                "the thread {} has computed for {} minutes without a pause; please report it: {}",
                thread.getThreadName(),
                BUSY_MAX.toMinutes(),
                List.of(thread.getStackTrace()));
        Runtime.getRuntime().halt(1);
    }
}
