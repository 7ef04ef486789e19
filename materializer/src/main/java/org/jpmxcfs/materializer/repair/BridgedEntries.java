package org.jpmxcfs.materializer.repair;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.history.Bridge;

/**
 * Presents a damaged journal as it will be after its repair, without changing any file. An index
 * within a bridge yields the bridge's substitute, and every other index is read from the journal.
 *
 * <p>{@link BridgePlanner} adds bridges while it replays, so a reader that is already open sees
 * them too. The bridges must not overlap. This class and its readers are used only by the planning
 * thread.
 */
final class BridgedEntries implements EntrySource {
    private final EntrySource damaged;
    private final long firstUnreadable;
    private final NavigableMap<Long, Bridge> byLastIndex = new TreeMap<>();

    BridgedEntries(EntrySource damaged, long firstUnreadable) {
        this.damaged = damaged;
        this.firstUnreadable = firstUnreadable;
    }

    void add(Bridge bridge) {
        byLastIndex.put(bridge.lastIndex(), bridge);
    }

    List<Bridge> bridges() {
        return List.copyOf(byLastIndex.values());
    }

    @Override
    public long firstIndex() throws JournalException {
        return Math.min(damaged.firstIndex(), firstUnreadable);
    }

    @Override
    public long lastIndex() throws JournalException {
        return damaged.lastIndex();
    }

    @Override
    public boolean holds(long index, RecordPosition position) {
        return damaged.holds(index, position);
    }

    @Override
    public JournalReader reader(long fromIndex, RecordPosition near) {
        return new JournalReader() {
            private long nextIndex = fromIndex;
            private JournalReader reader; // null unless the last entry came from the journal

            @Override
            public Entry next() throws JournalException {
                Map.Entry<Long, Bridge> ahead = byLastIndex.ceilingEntry(nextIndex);
                if (ahead != null && ahead.getValue().firstIndex() <= nextIndex) {
                    close();
                    return ahead.getValue().entry(nextIndex++);
                }
                if (reader == null) {
                    reader = damaged.reader(nextIndex, nextIndex == fromIndex ? near : null);
                }
                nextIndex++;
                return reader.next();
            }

            @Override
            public RecordPosition position() {
                return reader == null ? null : reader.position();
            }

            @Override
            public void close() {
                if (reader != null) {
                    reader.close();
                    reader = null;
                }
            }
        };
    }
}
