package org.jpmxcfs.fuse.http.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of one node. Counters and durations are recorded as things happen; everything else
 * comes from the node's status at each request. Any thread may request them.
 */
public final class NodeMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);
    private static final double NANOS_PER_SECOND = 1e9;

    /** Buckets of all durations, in seconds: each is about double the previous one. */
    private static final double[] UPPER_BOUNDS = {
        5e-6, 1e-5, 2e-5, 5e-5, 1e-4, 2e-4, 5e-4, 1e-3, 2e-3, 5e-3, 1e-2, 2e-2, 5e-2, 0.1, 0.2, 0.5,
        1, 2, 5, 10
    };

    private static final String TIMES = "jpmxcfs_submit_seconds";

    private static final Map<Class<?>, String> KINDS = new ConcurrentHashMap<>();
    private static final String DONE = "done";

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final ExpositionFormatWriter text = PrometheusTextFormatWriter.create();
    private final ExpositionFormatWriter openMetrics = OpenMetricsTextFormatWriter.create();
    private final Counter mutations;
    private final DistributionDataPoint times;
    // Looked up once, because nearly every mutation succeeds.
    private final Map<String, CounterDataPoint> done = new ConcurrentHashMap<>();

    public NodeMetrics(String nodeName, String version, Materializer materializer) {
        mutations =
                Counter.builder()
                        .name("jpmxcfs_mutations_total")
                        .help("Mutations submitted on this node, by kind and outcome.")
                        .labelNames("kind", "outcome")
                        .withoutExemplars()
                        .register(registry);
        for (Class<?> type : Mutation.class.getPermittedSubclasses()) {
            done.put(kindOf(type), mutations.labelValues(kindOf(type), DONE));
        }
        times = histogram(TIMES, "Time from submitting a mutation until its outcome is known.");
        Info.builder()
                .name("jpmxcfs_info")
                .help("Name and version of this node.")
                .labelNames("node", "version")
                .register(registry)
                .setLabelValues(nodeName, version);
        Info.builder()
                .name("jpmxcfs_build_info")
                .help("What runs: the version of this program, and of Java.")
                .labelNames("version", "java")
                .register(registry)
                .setLabelValues(version, Runtime.version().toString());
        DistributionDataPoint flushes =
                histogram(
                        "jpmxcfs_flush_seconds",
                        "Time of storing changes in the database, for each transaction.");
        materializer.onFlush(nanos -> observe(flushes, nanos));
    }

    /** Adds the values of the node's status. Call it once. */
    public void addStatus(Supplier<NodeStatus> status) {
        registry.register((MultiCollector) () -> StatusMetrics.of(status.get()));
    }

    public ChangeTimes changeTimes() {
        return registry.scrape(TIMES::equals).stream()
                .map(HistogramSnapshot.class::cast)
                .map(NodeMetrics::timesOf)
                .findFirst()
                .orElse(ChangeTimes.NONE);
    }

    private static ChangeTimes timesOf(HistogramSnapshot histogram) {
        ClassicHistogramBuckets buckets = histogram.getDataPoints().get(0).getClassicBuckets();
        return new ChangeTimes(
                buckets.stream().map(ClassicHistogramBucket::getUpperBound).toList(),
                buckets.stream().map(ClassicHistogramBucket::getCount).toList());
    }

    public record Exposition(String type, byte[] bytes) {}

    /**
     * The metrics as OpenMetrics if the header {@code Accept} allows it, else as text for
     * Prometheus.
     */
    public Exposition expose(String accepted) throws IOException {
        ExpositionFormatWriter writer = openMetrics.accepts(accepted) ? openMetrics : text;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(8192);
        writer.write(bytes, registry.scrape(), EscapingScheme.UNDERSCORE_ESCAPING);
        return new Exposition(writer.getContentType(), bytes.toByteArray());
    }

    /** Creates a histogram, whose name must end in {@code _seconds}. */
    private DistributionDataPoint histogram(String name, String help) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .classicOnly()
                .classicUpperBounds(UPPER_BOUNDS)
                .withoutExemplars()
                .register(registry);
    }

    private static void observe(DistributionDataPoint histogram, long nanos) {
        histogram.observe(nanos / NANOS_PER_SECOND);
    }

    /** Counts a change of this node, which took so long until its outcome was known. */
    public void count(Mutation mutation, Outcome outcome, long nanos) {
        try {
            observe(times, nanos);
            String kind = kindOf(mutation.getClass());
            if (outcome.isDone()) {
                done.get(kind).inc();
            } else {
                String refusal = outcome.refusal().name().toLowerCase(Locale.ROOT);
                mutations.labelValues(kind, refusal).inc();
            }
        } catch (RuntimeException e) {
            // The change is made, so the caller must get its outcome.
            LOG.warn("cannot count a change in the metrics: {}", e.toString(), e);
        }
    }

    /**
     * The label {@code kind}, such as {@code make_directory}. All parts of a transfer share one.
     */
    private static String kindOf(Class<?> mutation) {
        Class<?> kind = Transfer.class.isAssignableFrom(mutation) ? Transfer.class : mutation;
        return KINDS.computeIfAbsent(
                kind,
                type ->
                        type.getSimpleName()
                                .replaceAll("(?<=.)([A-Z])", "_$1")
                                .toLowerCase(Locale.ROOT));
    }
}
