package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.transport.raft.core.Source;
import org.jpmxcfs.transport.raft.core.Weight;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads batches of entries from the journal when the replica no longer has them in memory, and
 * remembers the last damage that it met, for the node's status.
 *
 * <p>Any thread may call it: reads run on the read thread, while other threads reset or query what
 * it remembers. No journal reader stays open between batches, because an open reader would keep its
 * segment from being deleted.
 */
final class BatchReader {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    private record Damage(long index, String text) {}

    private final Journal journal;

    /**
     * Where each recent batch ended, by the index of the next entry. Without this hint, each batch
     * would scan its segment from the start.
     */
    private final Map<Long, RecordPosition> positions = new ConcurrentHashMap<>();

    private volatile Optional<Damage> damage = Optional.empty();

    BatchReader(Journal journal) {
        this.journal = journal;
    }

    /** See {@link Source#entries}. The batch ends before an entry that cannot be read. */
    List<Entry> read(long fromIndex, int bytesMax, int countMax) {
        List<Entry> entries = new ArrayList<>();
        try (JournalReader reader = open(fromIndex)) {
            long bytes = 0;
            while (entries.size() < countMax) {
                Entry entry = reader.next();
                bytes += entry == null ? 0 : Weight.of(entry);
                if (entry == null || (!entries.isEmpty() && bytes > bytesMax)) {
                    break;
                }
                entries.add(entry);
            }
            remember(fromIndex + entries.size(), reader.position());
        } catch (IOException e) {
            if (entries.isEmpty()) {
                report(fromIndex, e);
            }
        }
        return entries;
    }

    private JournalReader open(long index) throws JournalException {
        if (index < journal.firstIndex()) {
            throw new JournalException(
                    JournalException.Reason.DAMAGED,
                    "entry %d cannot be read: its segment is missing; run 'jpmxcfs journal verify'"
                            .formatted(index));
        }
        return journal.reader(index, positions.remove(index));
    }

    private void remember(long nextIndex, RecordPosition position) {
        if (positions.size() > Limits.MEMBERS_MAX) { // those of finished transfers accumulate
            positions.clear();
        }
        if (position != null) {
            positions.put(nextIndex, position);
        }
    }

    /** Must be called when entries may be replaced. */
    void forgetPositions() {
        positions.clear();
    }

    /** Forgets damage up to this index, because no member will be sent those entries any more. */
    void forgetDamageUpTo(long index) {
        damage = damage.filter(found -> found.index() > index);
    }

    private void report(long index, IOException cause) {
        String text =
                "a member that is behind gets a snapshot instead of damaged entries: "
                        + cause.getMessage();
        Optional<Damage> found = Optional.of(new Damage(index, text));
        if (!found.equals(damage)) {
            LOG.warn(text);
        }
        damage = found;
    }

    /** The newest damage, until the journal no longer has that entry. Any thread. */
    Optional<String> damage() {
        return damage.filter(found -> found.index() >= journal.firstIndex()).map(Damage::text);
    }
}
