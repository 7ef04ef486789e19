package org.jpmxcfs.transport.broadcast;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jpmxcfs.log.model.Names;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the status entries that other nodes send. A node is connected before this one knows all
 * names, and sends each value once, so the entries of an unknown node are kept until it has a name.
 * One thread at a time.
 */
public final class StatusReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(StatusReceiver.class);

    private final StatusEntries entries;
    private final IntFunction<String> names;
    private final Map<Integer, Map<String, byte[]>> early = new HashMap<>(); // by node id
    private final Map<Integer, String> received = new HashMap<>(); // names that have entries

    /**
     * Passes received values to {@code entries}.
     *
     * @param names name of a node by its id, as people read it; empty if unknown
     */
    public StatusReceiver(StatusEntries entries, IntFunction<String> names) {
        this.entries = entries;
        this.names = names;
    }

    /** A node has set an entry, or removed it with an empty value. */
    public void receive(int node, String key, byte[] value) {
        String name = names.apply(node);
        if (name.isEmpty()) {
            Map<String, byte[]> kept = early.computeIfAbsent(node, id -> new HashMap<>());
            if (kept.size() < StatusEntries.KEYS_MAX || kept.containsKey(key)) {
                kept.put(key, value);
            }
            return;
        }
        received.put(node, name);
        Optional<StatusRefusal> refusal = entries.receive(Names.ofText(name), key, value);
        refusal.ifPresent(why -> LOG.debug("status entry {} of {} refused: {}", key, name, why));
    }

    /** Other names may be known now, and a node may have got another one. */
    public void namesChanged() {
        received.replaceAll((node, before) -> {
            String name = names.apply(node);
            if (name.isEmpty() || name.equals(before)) {
                return before;
            }
            entries.rename(Names.ofText(before), Names.ofText(name));
            return name;
        });
        for (int node : List.copyOf(early.keySet())) {
            if (!names.apply(node).isEmpty()) {
                early.remove(node).forEach((key, value) -> receive(node, key, value));
            }
        }
    }

    /** A node has restarted: the entries that it has set before are void. */
    public void restarted(int node) {
        early.remove(node);
        String name = names.apply(node);
        if (!name.isEmpty()) {
            entries.forget(Names.ofText(name));
        }
    }
}
