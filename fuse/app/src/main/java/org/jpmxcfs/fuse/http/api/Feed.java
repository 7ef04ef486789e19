package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.LogLineJson;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.http.EventStream;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends changes of the tree and new lines of the cluster log to watching clients. Its thread works
 * only while there are any.
 */
final class Feed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A client that comes meanwhile waits as long for what it has missed. */
    private static final Duration AWAIT_MAX = Duration.ofMillis(500);

    private static final long LOG_LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final int WATCHERS_MAX = 64;
    private static final int CHANGES_MAX = 1_000;
    private static final int LINES = 50;

    private final ApiContext context;

    private final Authenticator authenticator;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final BackgroundTask task =
            new BackgroundTask(
                    "web-feed",
                    LOG_LOOK_NANOS,
                    this::look,
                    (reason, failure) -> LOG.warn("open pages miss news: {}", reason, failure));

    // Used by the thread only.
    private long loggedNanos;
    private long pingedNanos;

    Feed(ApiContext context, Authenticator authenticator) {

        this.context = context;

        this.authenticator = authenticator;
        task.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** A watching client. Once it is added, only the thread of the feed uses it. */
    private static final class Watcher {
        private final ApiRequest request;
        private final Predicate<String> files;
        private final Selection wanted;
        private EventStream stream;
        private long last; // changes up to this entry were sent, or not requested
        private boolean hasPassedNext; // the entry after that one has seemed ephemeral so far
        private List<LogLine> log; // the newest lines that were sent, or not requested

        Watcher(
                ApiRequest request,
                String path,
                Predicate<String> files,
                long last,
                List<LogLine> log) {
            this.request = request;
            this.files = files;
            this.wanted = new Selection(by -> true, files.and(it -> TreePaths.isWithin(it, path)));
            this.last = last;
            this.log = log;
        }

        long seen() {
            return hasPassedNext ? last + 1 : last;
        }

        /** A selection has the locks and the status of HA services either all, or not at all. */
        boolean wantsEphemeral() {
            return files.test(TreePaths.LOCKS);
        }

        void continueAfter(long index) {
            last = index;
            hasPassedNext = false;
        }
    }

    /** The steps after {@code from}, which is later than requested if there were too many. */
    private record Steps(List<PathChange> steps, long from, NodeNames nodes) {
        static Steps between(LiveHistory history, long after, long last) throws IOException {
            LiveHistory.News news = history.after(after, CHANGES_MAX);
            return new Steps(
                    news.changes().stream()
                            .filter(step ->
                                    step.index() <= last && !ChangeFilter.isUnfinished(step))
                            .toList(),
                    news.from(),
                    history.nodes());
        }
    }

    boolean isFull() {
        return watchers.size() >= WATCHERS_MAX;
    }

    /**
     * Answers with the changes below a path after entry {@code since}; empty for new ones only. The
     * start is fixed here, so that a client misses nothing that happens after it has the headers.
     */
    WebResponse watch(
            ApiRequest request, String path, Predicate<String> files, OptionalLong since) {
        long last = since.orElseGet(context::appliedIndex);
        Watcher watcher = new Watcher(request, path, files, last, context.log().apply(LINES));
        return WebResponse.events(stream -> add(watcher, stream));
    }

    private void add(Watcher watcher, EventStream stream) {
        if (isFull()) {
            stream.close();
            return;
        }
        watcher.stream = stream;
        watchers.add(watcher);
        stream.onClose(() -> watchers.remove(watcher));
        stream.ping(); // so that the headers are sent before the first change
        task.wake();
    }

    private long look() {
        // Copied first: a client that is added later may be ahead of what is read below.
        List<Watcher> present = List.copyOf(watchers);
        if (present.isEmpty()) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        tellChanges(present);
        long now = System.nanoTime();
        if (now - loggedNanos >= LOG_LOOK_NANOS) {
            loggedNanos = now;
            tellLog(present);
        }
        if (now - pingedNanos >= PING_NANOS) {
            pingedNanos = now;
            admitted(present).forEach(watcher -> watcher.stream.ping());
        }
        return LOOK_NANOS;
    }

    private void tellChanges(List<Watcher> present) {
        long oldest = present.stream().mapToLong(one -> one.last).min().orElseThrow();
        long seen = present.stream().mapToLong(Watcher::seen).min().orElseThrow();
        long now = context.applied().awaitAfter(seen, AWAIT_MAX);
        if (passEphemeral(present, oldest, now)) {
            return;
        }
        List<Watcher> behind = admitted(present.stream().filter(one -> one.last != now).toList());
        if (behind.isEmpty()) {
            return;
        }
        try {

            Steps news =
                    context.history()
                            .read(
                                    ProgressListener.NONE,
                                    history ->
                                            history.readSteps(steps ->
                                                    Steps.between(
                                                            steps, Math.min(oldest, now), now)));
            Iterator<ObjectNode> json =
                    StepJson.of(context.history(), news.steps(), news.nodes()).iterator();
            Map<PathChange, String> texts = new LinkedHashMap<>();
            news.steps().forEach(step -> texts.put(step, json.next().toString()));
            behind.forEach(watcher -> tell(watcher, news.from(), texts, now));
        } catch (HistoryUnavailableException busy) {
            LOG.debug("open pages get their changes later", busy);
        } catch (IOException | RuntimeException unreadable) {
            LOG.warn("open pages miss changes: {}", unreadable.toString(), unreadable);
            behind.forEach(watcher -> gap(watcher, now));
        }
    }

    /**
     * Passes over what HA writes every few seconds without opening the journal, if nobody wants it.
     * The daemon shows an entry before it has judged it, so the newest one is asked for again.
     */
    private boolean passEphemeral(List<Watcher> present, long oldest, long now) {
        if (oldest == now
                || present.stream().anyMatch(one -> one.wantsEphemeral() || one.last > now)
                || context.hasLastingChangeAfter().test(oldest)) {
            return false;
        }
        for (Watcher watcher : present) {
            if (watcher.last < now) {
                watcher.last = now - 1;
                watcher.hasPassedNext = true;
            }
        }
        return true;
    }

    /** Those whose token or session is still valid; the others are disconnected. */
    private List<Watcher> admitted(List<Watcher> some) {
        List<Watcher> admitted =
                some.stream()
                        .filter(one -> authenticator.find(one.request.web()).isPresent())
                        .toList();
        some.stream().filter(one -> !admitted.contains(one)).forEach(one -> one.stream.close());
        return admitted;
    }

    private static void tell(Watcher watcher, long from, Map<PathChange, String> texts, long now) {
        if (watcher.last > now) {
            gap(watcher, now); // it has watched another journal
        } else if (watcher.last < from) {
            gap(watcher, from);
        }
        texts.forEach((change, text) -> {
            if (change.index() > watcher.last
                    && watcher.request.maySee(change)
                    && watcher.wanted.includes(change)) {
                watcher.stream.send("change", Long.toString(change.index()), text);
            }
        });
        watcher.continueAfter(now);
    }

    private static void gap(Watcher watcher, long to) {
        long from = Math.min(watcher.last, to) + 1;
        long end = Math.max(watcher.last, to);
        String lost = "{\"from\":" + from + ",\"to\":" + end + "}";
        watcher.stream.send("gap", Long.toString(to), lost);
        watcher.continueAfter(to);
    }

    private void tellLog(List<Watcher> present) {
        List<LogLine> newest = context.log().apply(LINES);
        List<Watcher> behind = present.stream().filter(one -> !one.log.equals(newest)).toList();
        Map<LogLine, String> texts = new LinkedHashMap<>();
        for (Watcher watcher : admitted(behind)) {
            for (int i = newest.size() - 1; i >= 0; i--) { // oldest first
                if (!watcher.log.contains(newest.get(i))) {
                    texts.computeIfAbsent(
                            newest.get(i), line -> LogLineJson.withoutClient(line).toString());
                    watcher.stream.send("log", null, texts.get(newest.get(i)));
                }
            }
            watcher.log = newest;
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
