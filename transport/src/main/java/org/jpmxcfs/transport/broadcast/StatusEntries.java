package org.jpmxcfs.transport.broadcast;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.model.Names;

/**
 * The status entries of all nodes: key-value pairs that each node sets for itself and every node
 * can read. SPEC, section "Cluster". Keys and node names are in the form of {@link Names}. Two
 * kinds of keys are special, and cannot be read back by key: {@code nodeip} is the node's address,
 * {@code rrd/KEY} a sample. Safe to use from any thread.
 */
public final class StatusEntries {
    /** Largest value, in bytes: 32 KiB, as in pmxcfs. */
    public static final int VALUE_BYTES_MAX = 32 << 10;

    /** Begins the keys by which nodes of this program speak with each other. */
    public static final String OWN_PREFIX = "jpmxcfs-";

    /** Longest key, in bytes: what fits a field of 256 with its NUL. */
    public static final int KEY_BYTES_MAX = 255;

    /** Most entries of one node. */
    public static final int KEYS_MAX = 4096;

    private static final String ADDRESS_KEY = "nodeip";
    private static final String SAMPLE_PREFIX = "rrd/";
    private static final int ADDRESS_BYTES_MAX = 255;
    private static final int SAMPLE_BYTES_MAX = 4095;
    private static final int SAMPLES_MAX = 64 << 10;
    private static final long SAMPLE_SECONDS_MAX = 300;

    /** The text of all samples is made again after that time, since many clients ask for it. */
    private static final long SAMPLES_TEXT_SECONDS = 2;

    private final String localNode;
    private final LongSupplier clockSeconds;
    private final ConcurrentMap<String, ConcurrentMap<String, Value>> nodes =
            new ConcurrentHashMap<>();
    private final ConcurrentMap<String, String> addresses = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    // Sorted, so that the text is the same on every node.
    private final Map<String, Sample> samples = new ConcurrentSkipListMap<>();
    private volatile BiConsumer<String, byte[]> publisher = (key, value) -> {};
    private volatile BiConsumer<String, String> archive = (key, columns) -> {};
    private volatile SamplesText samplesText = new SamplesText("", Long.MIN_VALUE);

    // The array is never changed once it is in here.
    private record Value(byte[] bytes, long version) {}

    private record Sample(String columns, long takenAtSeconds) {}

    private record SamplesText(String text, long endSeconds) {}

    /**
     * No entries yet.
     *
     * @param clockSeconds time in seconds that only moves forward, for the age of samples
     */
    public StatusEntries(String localNode, LongSupplier clockSeconds) {
        this.localNode = localNode;
        this.clockSeconds = clockSeconds;
        nodes.put(localNode, new ConcurrentHashMap<>());
    }

    /**
     * Passes each sample that comes in, of any node, to {@code next}, which must not wait: its key
     * without the prefix, and its columns joined by colons.
     */
    public void archiveTo(BiConsumer<String, String> next) {
        archive = next;
    }

    /**
     * Passes the entries of this node to {@code send}, now and whenever one is set, and to no
     * earlier receiver any more. A removed entry has an empty value. The receiver must not wait.
     */
    public void publishTo(BiConsumer<String, byte[]> send) {
        publisher = send;
        nodes.get(localNode).forEach((key, value) -> send.accept(key, value.bytes.clone()));
    }

    /**
     * Sets an entry of this node and lets the other nodes know.
     *
     * @param value the new value, copied; empty removes the entry
     * @return why not; empty when it is set
     */
    public Optional<StatusRefusal> set(String key, byte[] value) {
        Optional<StatusRefusal> refusal = put(localNode, key, value.clone());
        if (refusal.isEmpty()) {
            publisher.accept(key, value.clone());
        }
        return refusal;
    }

    /** Whether a key is that of a sample, which its receiver takes for a new measurement. */
    public static boolean isSample(String key) {
        return key.startsWith(SAMPLE_PREFIX);
    }

    /** Takes over an entry that another node has set. Checked as strictly as one of this node. */
    public Optional<StatusRefusal> receive(String node, String key, byte[] value) {
        return put(node, key, value.clone());
    }

    /** Drops the entries of a node that restarted or left. Its address and samples stay. */
    public void forget(String node) {
        if (!node.equals(localNode)) {
            nodes.remove(node);
            version.incrementAndGet();
        }
    }

    /** Gives another node a new name; its entries and its address stay. */
    public void rename(String node, String next) {
        ConcurrentMap<String, Value> entries = nodes.remove(node);
        if (entries != null) {
            nodes.put(next, entries);
        }
        String address = addresses.remove(node);
        if (address != null) {
            addresses.put(next, address);
        }
        version.incrementAndGet();
    }

    /**
     * Counts the changes of {@link #versions}. What is read after this version is at least as new.
     */
    public long version() {
        return version.get();
    }

    /**
     * The value of an entry, as a copy.
     *
     * @param node whose entry; empty is this node
     */
    public Optional<byte[]> get(String node, String key) {
        Map<String, Value> entries = nodes.get(node.isEmpty() ? localNode : node);
        Value value = entries == null ? null : entries.get(key);
        return value == null ? Optional.empty() : Optional.of(value.bytes.clone());
    }

    /**
     * For each node with entries, and always for this one, the version of each key: 0 at first, 1
     * more each time the value is replaced. For {@code .version}, so without keys that begin with
     * {@link #OWN_PREFIX}.
     */
    public Map<String, Map<String, Long>> versions() {
        Map<String, Map<String, Long>> versions = new TreeMap<>();
        nodes.forEach((node, entries) -> {
            Map<String, Long> keys = new TreeMap<>();
            entries.forEach((key, value) -> keys.put(key, value.version));
            keys.keySet().removeIf(key -> key.startsWith(OWN_PREFIX));
            if (!keys.isEmpty() || entries.isEmpty() || node.equals(localNode)) {
                versions.put(node, keys);
            }
        });
        return versions;
    }

    public Set<String> nodes() {
        return Set.copyOf(nodes.keySet());
    }

    public Optional<String> address(String node) {
        return Optional.ofNullable(addresses.get(node));
    }

    /** The text of {@code .rrd}: a line {@code KEY:COLUMNS} for each sample of the last 300 s. */
    public String samplesText() {
        long now = clockSeconds.getAsLong();
        SamplesText last = samplesText;
        if (now < last.endSeconds) {
            return last.text;
        }
        dropOldSamples(now);
        StringBuilder text = new StringBuilder();
        samples.forEach(
                (key, sample) -> text.append(key).append(':').append(sample.columns).append('\n'));
        samplesText = new SamplesText(text.toString(), now + SAMPLES_TEXT_SECONDS);
        return text.toString();
    }

    private void dropOldSamples(long nowSeconds) {
        samples.values()
                .removeIf(sample -> nowSeconds - sample.takenAtSeconds > SAMPLE_SECONDS_MAX);
    }

    private Optional<StatusRefusal> put(String node, String key, byte[] value) {
        if (value.length > VALUE_BYTES_MAX) {
            return Optional.of(StatusRefusal.TOO_LARGE);
        }
        if (key.isEmpty() || key.length() > KEY_BYTES_MAX) {
            return Optional.of(StatusRefusal.INVALID);
        }
        if (isSample(key)) {
            return putSample(key.substring(SAMPLE_PREFIX.length()), value);
        }
        return key.equals(ADDRESS_KEY) ? putAddress(node, value) : putEntry(node, key, value);
    }

    private Optional<StatusRefusal> putEntry(String node, String key, byte[] value) {
        Map<String, Value> entries = nodes.computeIfAbsent(node, n -> new ConcurrentHashMap<>());
        if (value.length == 0) {
            entries.remove(key);
            version.incrementAndGet();
            return Optional.empty();
        }
        if (entries.size() >= KEYS_MAX && !entries.containsKey(key)) {
            return Optional.of(StatusRefusal.TOO_MANY);
        }
        entries.merge(key, new Value(value, 0), (old, fresh) -> new Value(value, old.version + 1));
        version.incrementAndGet();
        return Optional.empty();
    }

    private Optional<StatusRefusal> putAddress(String node, byte[] value) {
        Optional<String> address = line(value, ADDRESS_BYTES_MAX);
        if (address.isEmpty()) {
            return Optional.of(StatusRefusal.INVALID);
        }
        addresses.put(node, address.get());
        return Optional.empty();
    }

    private Optional<StatusRefusal> putSample(String key, byte[] value) {
        Optional<String> columns = line(value, SAMPLE_BYTES_MAX);
        if (columns.isEmpty() || line(Names.toBytes(key + '\0'), KEY_BYTES_MAX).isEmpty()) {
            return Optional.of(StatusRefusal.INVALID);
        }
        long now = clockSeconds.getAsLong();
        // Counting walks through all keys, so it is left to the rare new ones.
        if (!samples.containsKey(key) && samples.size() >= SAMPLES_MAX) {
            dropOldSamples(now);
            if (samples.size() >= SAMPLES_MAX) {
                return Optional.of(StatusRefusal.TOO_MANY);
            }
        }
        samples.put(key, new Sample(columns.get(), now));
        archive.accept(key, columns.get());
        return Optional.empty();
    }

    /**
     * The text before the final NUL; empty when there is no NUL, no text or a control character.
     */
    private static Optional<String> line(byte[] value, int bytesMax) {
        int length = value.length - 1;
        if (length < 1 || length >= bytesMax || value[length] != 0) {
            return Optional.empty();
        }
        String text = Names.ofBytes(value).substring(0, length);
        return text.chars().anyMatch(c -> c < ' ') ? Optional.empty() : Optional.of(text);
    }
}
