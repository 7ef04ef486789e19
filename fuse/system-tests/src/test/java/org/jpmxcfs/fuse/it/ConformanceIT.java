package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The cases recorded from the original, against a mount of ours. Where the original has a defect
 * that we do not repeat, quirks.jsonl holds the sane results instead: a failed rename leaves its
 * target in place, a grown empty file is zeros, a guest stays unique after any removal, and (slow)
 * the limit of 128 MiB holds. {@code -Dconformance.slow=true} adds the two slow cases.
 */
class ConformanceIT {
    private static final Path RECORDED =
            Path.of("../mount/src/test/resources/conformance").toAbsolutePath();
    private static final String LIMIT_CASE = "data-032"; // slow, and not marked as a quirk
    private static final Duration LIMIT = Duration.ofMinutes(12);

    // Most of the time the cases wait; so two nodes share them, in parts that take about as long.
    private static final List<List<String>> PARTS =
            List.of(
                    List.of("special", "lock", "misc", "time"),
                    List.of("basic", "data", "link", "names", "perm", "rename", "vm"));

    private final boolean slow = Boolean.getBoolean("conformance.slow");
    private Path place;

    @BeforeEach
    void prepare() throws IOException {
        place = Workplace.fresh(getClass());
    }

    /** The binding that serves the mount. */
    String binding() {
        return "libfuse";
    }

    /** Recorded results that others take the place of; a file beside the recorded ones. */
    Optional<String> differences() {
        return Optional.empty();
    }

    @AfterEach
    void clear() throws IOException {
        Workplace.clear(place);
    }

    @Test
    void shouldAnswerAsTheOriginalButForItsDefects() throws IOException {
        // given
        List<CompletableFuture<Path>> parts = new ArrayList<>();

        // when
        for (List<String> topics : PARTS) {
            Daemon daemon =
                    Daemon.at(Files.createDirectory(place.resolve(topics.get(0))))
                            .with("--binding", binding());
            startWithoutClusterId(daemon);
            parts.add(CompletableFuture.supplyAsync(() -> run(daemon, topics)));
        }
        Path mine = joined(parts);

        // then
        CommandRun diff = probe("diff", golden().toString(), mine.toString(), "--skip-quirks");
        assertEquals("", diff.out());
        assertEquals(0, diff.status(), diff::toString);
        Map<String, JsonNode> sane = results(RECORDED.resolve("quirks.jsonl"));
        sane.keySet().removeIf(step -> !slow && step.startsWith(LIMIT_CASE));
        Map<String, JsonNode> ours = results(mine);
        ours.keySet().retainAll(sane.keySet());
        assertEquals(asLines(sane), asLines(ours));
    }

    /** The recorded version makes no id, and neither does {@code --local} in a cluster's tree. */
    private static void startWithoutClusterId(Daemon daemon) throws IOException {
        try (StoppedNode node = StoppedNode.open(new DataDirectory(daemon.data()), line -> {})) {
            node.files().replace("corosync.conf", new byte[0]);
        }
        daemon.start();
        Files.delete(daemon.mount("corosync.conf"));
    }

    /**
     * The results of some topics on a node, which is stopped then. Ours are fresh at every open, so
     * only the step that looks at the size of a special file waits, as for the original, until the
     * kernel forgets the last one.
     */
    private Path run(Daemon daemon, List<String> topics) {
        try (daemon) {
            Path results = daemon.beside("results.jsonl");
            List<String> arguments = new ArrayList<>(List.of(daemon.mount().toString()));
            arguments.addAll(List.of("--out", results.toString(), "--settle-read", "0.03"));
            topics.forEach(topic -> arguments.addAll(List.of("--topic", topic)));
            probe("run", arguments.toArray(String[]::new)).requireSuccess();
            daemon.umount();
            daemon.requireIntact();
            return results;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path joined(List<CompletableFuture<Path>> parts) throws IOException {
        CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).join();
        Path all = place.resolve("mine.jsonl");
        for (CompletableFuture<Path> part : parts) {
            byte[] results = Files.readAllBytes(part.join());
            Files.write(all, results, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        return all;
    }

    private CommandRun probe(String mode, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("python3", RECORDED.resolve("probe.py").toString(), mode));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--cases", RECORDED.resolve("cases.jsonl").toString()));
        if (!slow) {
            command.add("--fast");
        }
        return CommandRun.of(LIMIT, command);
    }

    /** The recorded results, with ours for the case of the limit. */
    private Path golden() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(RECORDED.resolve("golden.jsonl")));
        assertTrue(lines.removeIf(ConformanceIT::isOfLimit), LIMIT_CASE + " is recorded");
        Files.readAllLines(RECORDED.resolve("quirks.jsonl")).stream()
                .filter(ConformanceIT::isOfLimit)
                .forEach(lines::add);
        if (differences().isPresent()) {
            replace(lines, RECORDED.resolve(differences().get()));
        }
        return Files.write(place.resolve("golden.jsonl"), lines);
    }

    private static void replace(List<String> lines, Path differences) throws IOException {
        JsonMapper json = JsonDefaults.builder().build();
        for (String line : Files.readAllLines(differences)) {
            JsonNode step = json.readTree(line);
            String start =
                    "{\"case\": \"%s\", \"step\": %d,"
                            .formatted(step.get("case").asString(), step.get("step").asInt());
            assertTrue(lines.removeIf(recorded -> recorded.startsWith(start)), start);
            lines.add(line);
        }
    }

    private static boolean isOfLimit(String line) {
        return line.contains("\"case\": \"" + LIMIT_CASE + "\"");
    }

    /** Case and step with the result, in the order of the file. */
    private static Map<String, JsonNode> results(Path file) throws IOException {
        Map<String, JsonNode> results = new LinkedHashMap<>();
        JsonMapper json = JsonDefaults.builder().build();
        for (String line : Files.readAllLines(file)) {
            JsonNode step = json.readTree(line);
            String name = step.get("case").asString() + " step " + step.get("step").asInt();
            results.put(name, step.get("result"));
        }
        return results;
    }

    private static String asLines(Map<String, JsonNode> results) {
        return results.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(result -> result.getKey() + ": " + sorted(result.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** The order of a listing is open, and with it that of names in a result. */
    private static String sorted(JsonNode result) {
        if (!result.isObject()) {
            return result.toString();
        }
        return result.properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Object::toString)
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
