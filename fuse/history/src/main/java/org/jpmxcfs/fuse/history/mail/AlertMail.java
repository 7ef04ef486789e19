package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.history.service.SentPosition;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.fuse.past.EntryCursor;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mails root about marked changes of the whole cluster, and about gaps.
 *
 * <p>The first mail goes at once. For a minute after each mail, changes wait in the view, and the
 * next mail has all of them. The position advances only once sendmail has taken a mail, so a stop
 * loses nothing, and repeats at most that mail.
 */
public final class AlertMail implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AlertMail.class);
    private static final String UNREADABLE = "a part cannot be read; see 'jpmxcfs journal verify'";
    private static final String FAILING = "alerts cannot be sent, which is tried again: ";
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration BETWEEN_MAILS = Duration.ofMinutes(1);

    /** A stop does not wait for a view that is being built. */
    private static final Duration READ_WITHIN = Duration.ofSeconds(10);

    /**
     * The node that sends the alerts.
     *
     * @param appliedIndex all entries up to it are final
     * @param hasLastingChangeAfter whether more than locks and the status of HA services has
     *     changed after an entry
     * @param startIndex the entry to begin after if the node has never had alerts
     */
    public record Source(
            String nodeName,
            HistoryService history,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter,
            long startIndex) {}

    private final Set<ChangeMark> wanted;
    private final Source source;
    private final Subscription subscription;
    private final Clock clock;
    private final Sendmail sendmail;
    private final SentPosition position;
    private final BackgroundTask task =
            new BackgroundTask(
                    "alert",
                    BETWEEN_MAILS.toNanos(),
                    this::look,
                    (reason, _) -> LOG.warn("{}{}", FAILING, reason));
    private volatile boolean isPending = true;
    private volatile String obstacle = ""; // why changes wait

    /** Continues after the last change that was examined. Close it before the history. */
    public AlertMail(
            Set<ChangeMark> wanted,
            Source source,
            Subscription subscription,
            Clock clock,
            Sendmail sendmail)
            throws IOException {
        this.wanted = Set.copyOf(wanted);
        this.source = source;
        this.subscription = subscription;
        this.clock = clock;
        this.sendmail = sendmail;
        DataDirectory data = source.history().data();
        this.position = new SentPosition(data, data.alertPosition(), source.startIndex());
    }

    public void start() {
        task.start();
    }

    public NodeStatus.Alert status() {
        String failure = task.trouble();
        return new NodeStatus.Alert(
                wanted.stream().sorted().map(ChangeMark::label).toList(),
                isPending,
                failure.isEmpty() ? obstacle : FAILING + failure);
    }

    /** Does what is due in the calling thread, as the thread of {@link #start} does. */
    void attempt() {
        task.attempt();
    }

    private long look() throws IOException {
        sendmail.requireInstalled();
        isPending = position.isBehind(source.hasLastingChangeAfter());
        if (!position.isLookDue(isPending || !obstacle.isEmpty())) {
            return LOOK_NANOS;
        }
        long lastIndex = source.appliedIndex().getAsLong();
        // The clock may have been set back since the last mail.
        if (Math.abs(clock.millis() - position.mailedMillis()) < BETWEEN_MAILS.toMillis()) {
            subscription.observe(lastIndex);
            return LOOK_NANOS;
        }
        try {
            sendUpTo(lastIndex);
            obstacle = "";
        } catch (HistoryUnavailableException unavailable) {
            obstacle = "alerts are sent once the history answers: " + unavailable.getMessage();
        }
        return LOOK_NANOS;
    }

    private void sendUpTo(long lastIndex) throws IOException {
        AlertText text = new AlertText(source.nodeName(), wanted, clock.getZone());
        Position reached = position.get();
        Position from;
        do {
            from = reached;
            reached = examine(from, lastIndex, text);
        } while (!reached.equals(from) && !task.isStopped());
        addLogGaps(position.get().index(), reached.index(), text);
        if (text.isEmpty()) {
            position.advance(reached);
            return;
        }
        sendmail.send(text.subject(), text.lines());
        LOG.info("an alert is sent: {}", text.subject());
        position.advance(reached, clock.millis());
    }

    /** The view has no lines of the cluster log, so its gaps are read from the journal. */
    private void addLogGaps(long afterIndex, long lastIndex, AlertText text) {
        if (lastIndex <= afterIndex || !source.hasLastingChangeAfter().test(afterIndex)) {
            return;
        }
        try (StoredHistory stored = StoredHistory.open(source.history().data());
                EntryCursor cursor = stored.entriesAfter(afterIndex, lastIndex, null)) {
            for (Optional<EntryCursor.Item> item = cursor.next();
                    item.isPresent();
                    item = cursor.next()) {
                if (item.get() instanceof EntryCursor.Kept kept
                        && kept.entry().mutation() instanceof LogMessage line
                        && line.tag().equals(LogLine.GAP_TAG)) {
                    text.addLogGap(kept.entry().timeMillis(), Names.toText(line.text()));
                } else if (item.get() instanceof EntryCursor.Missing missing
                        && missing.cause() == EntryCursor.Cause.DAMAGED) {
                    text.addLogGap(clock.millis(), UNREADABLE);
                }
            }
        } catch (IOException e) { // a failure must block no later alert
            text.addLogGap(clock.millis(), UNREADABLE);
            LOG.warn("the cluster log was not searched for gaps", e);
        }
    }

    /** Adds one batch to a text, and returns the position after it. */
    private Position examine(Position from, long lastIndex, AlertText text) throws IOException {
        return source.history()
                .read(
                        READ_WITHIN,
                        history -> {
                            Subscription.Batch batch = subscription.poll(history, from, lastIndex);
                            text.add(batch, history);
                            return batch.next();
                        });
    }

    @Override
    public void close() {
        task.close();
    }
}
