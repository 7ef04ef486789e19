package org.jpmxcfs.bench.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import org.jpmxcfs.bench.jmh.Cost;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.StatusJson;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/** The results of one build in JMH's JSON format, with an element for each stage and round. */
final class Measurements {
    private static final JsonMapper JSON = JsonDefaults.builder().build();

    private final ArrayNode results = JSON.createArrayNode();

    /** Adds the results in a file of JMH, whose times must be microseconds. */
    void read(Path file) throws IOException {
        StatusJson.parse(Files.readAllBytes(file)).forEach(results::add);
    }

    void write(Path file) throws IOException {
        Files.write(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(results));
    }

    /** The time of one operation in each round; empty if the build lacks the benchmark. */
    List<Double> micros(Stage stage) {
        return rounds(stage).stream()
                .map(round -> round.required("primaryMetric").required("score").asDouble())
                .map(score -> score / stage.iterationSize())
                .toList();
    }

    /**
     * The least cost of one operation in any round; empty if the stage does not count it. A busy
     * machine adds the work of timers to some rounds, while a fault shows in all.
     */
    OptionalDouble cost(Stage stage, Cost cost) {
        return rounds(stage).stream()
                .map(round -> round.path("secondaryMetrics").path(cost.key()))
                .filter(metric -> !metric.isMissingNode())
                .mapToDouble(metric -> metric.required("score").asDouble())
                .min();
    }

    private List<JsonNode> rounds(Stage stage) {
        return results.valueStream()
                .filter(result -> result.required("benchmark").asString().equals(stage.benchmark()))
                .toList();
    }
}
