package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.mail.MailLedger.Reported;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends root a mail a day with the changes and the new findings. Of the nodes that share a ledger,
 * the first one sends it.
 *
 * <p>The day is entered in the ledger before the mail is sent, and its changes after that. So a
 * stop in between brings no second mail, and the next day's mail has the changes.
 */
public final class DailyMail implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DailyMail.class);
    private static final String FAILING = "the daily mail cannot be sent, which is tried again: ";
    private static final long LOOK_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long RETRY_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** The last changes of a period take so long to arrive from all nodes, with their users. */
    private static final Duration SETTLING = Duration.ofSeconds(15);

    /** The node that the mail reports on. */
    public interface Source {
        String nodeName();

        /** A witness has no mount, so it cannot undo anything. */
        boolean isWitness();

        /** False while the ledger cannot be written, and the tree may be outdated. */
        boolean isReady();

        HistoryService history();

        List<ConfigFault> faults() throws IOException;
    }

    private final LocalTime time;
    private final Clock clock;
    private final Source source;
    private final MailLedger ledger;
    private final Sendmail sendmail;
    private final BackgroundTask task =
            new BackgroundTask(
                    "daily-mail",
                    RETRY_NANOS,
                    this::look,
                    (reason, _) -> LOG.warn("{}{}", FAILING, reason));
    private long settledMillis; // the mail that was due then needs nothing more from this node

    public DailyMail(
            LocalTime time, Clock clock, Source source, MailLedger ledger, Sendmail sendmail) {
        this.time = time;
        this.clock = clock;
        this.source = source;
        this.ledger = ledger;
        this.sendmail = sendmail;
    }

    public void start() {
        task.startAfter(LOOK_NANOS);
    }

    public NodeStatus.Mail status() {
        String failure = task.trouble();
        return new NodeStatus.Mail(time.toString(), failure.isEmpty() ? "" : FAILING + failure);
    }

    /** Does what is due in the calling thread, as the thread of {@link #start} does. */
    void attempt() {
        task.attempt();
    }

    private long look() throws IOException {
        sendmail.requireInstalled();
        long dueMillis = lastDueMillis();
        if (dueMillis != settledMillis && source.isReady()) {
            if (needsLedger(dueMillis)) {
                ledger.exclusively(locked -> send(locked, dueMillis));
            }
            settledMillis = dueMillis;
        }
        return LOOK_NANOS;
    }

    private long lastDueMillis() {
        ZonedDateTime now = ZonedDateTime.now(clock).minus(SETTLING);
        ZonedDateTime today = now.toLocalDate().atTime(time).atZone(now.getZone());
        ZonedDateTime yesterday = now.toLocalDate().minusDays(1).atTime(time).atZone(now.getZone());
        return (today.isAfter(now) ? yesterday : today).toInstant().toEpochMilli();
    }

    /** Asked without the lock, so that an idle cluster writes nothing. */
    private boolean needsLedger(long dueMillis) throws IOException {
        Optional<Reported> stored = ledger.read();
        Reported before = usable(stored, dueMillis);
        return before.dueMillis() < dueMillis
                && (stored.isEmpty() || !digest(before, dueMillis).isEmpty());
    }

    private void send(MailLedger locked, long dueMillis) throws IOException {
        Reported before = usable(locked.read(), dueMillis);
        if (before.dueMillis() >= dueMillis) {
            return; // another node was faster
        }
        Digest digest = digest(before, dueMillis);
        if (!digest.isEmpty()) {
            locked.write(new Reported(dueMillis, before.toldMillis(), before.findings()));
            try {
                sendmail.send(digest.subject(), digest.lines());
            } catch (IOException notSent) {
                locked.write(before); // any node may try again
                throw notSent;
            }
            LOG.info("the daily mail is sent: {}", digest.subject());
        }
        locked.write(digest.reported());
    }

    /** Without a record, or with one of a clock that was ahead, a mail covers one day. */
    private Reported usable(Optional<Reported> stored, long dueMillis) {
        long startMillis = dueMillis - DAY_MILLIS;
        List<String> findings = stored.map(Reported::findings).orElse(List.of());
        return stored.filter(reported -> reported.dueMillis() < clock.millis() + DAY_MILLIS)
                .orElse(new Reported(startMillis, startMillis, findings));
    }

    private Digest digest(Reported before, long dueMillis) throws IOException {
        Digest digest =
                new Digest(
                        source.nodeName(),
                        source.isWitness(),
                        clock.getZone(),
                        before,
                        dueMillis,
                        source.faults());
        source.history().visit(ProgressListener.NONE, digest::read);
        return digest;
    }

    @Override
    public void close() {
        task.close();
    }
}
