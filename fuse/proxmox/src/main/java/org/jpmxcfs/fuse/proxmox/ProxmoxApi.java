package org.jpmxcfs.fuse.proxmox;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import tools.jackson.databind.JsonNode;

/**
 * Proxmox's API on this node, through its tool {@code pvesh}, which forwards a request to the node
 * of the guest. An instance serves one command: it keeps what it has learned. One thread.
 */
public final class ProxmoxApi {
    private static final Path MOUNT_POINT = Path.of("/etc/pve");

    /** Runs a program as a transient service. What it leaves running, such as a helper, stays. */
    private static final List<String> AS_SERVICE =
            List.of(
                    "systemd-run",
                    "--wait",
                    "--pipe",
                    "--quiet",
                    "--collect",
                    "--description=pvesh for jpmxcfs", // the arguments may hold secrets
                    "--setenv=LC_ALL=C.UTF-8", // pvesh decodes its arguments by the locale
                    "--property=KillMode=process",
                    "--");

    private final Path pvesh;
    private final boolean runsAsService;
    private final Map<List<String>, Optional<JsonNode>> answers = new HashMap<>();

    public ProxmoxApi(Path pvesh) {
        this(pvesh, false);
    }

    private ProxmoxApi(Path pvesh, boolean runsAsService) {
        this.pvesh = pvesh;
        this.runsAsService = runsAsService;
    }

    /**
     * The same for a caller inside a unit of systemd. Its sandbox would forbid a hotplug, so
     * systemd starts each {@code pvesh} outside it.
     */
    public ProxmoxApi outsideSandbox() {
        return new ProxmoxApi(pvesh, true);
    }

    /** The API that works on the tree at a mount point; empty without Proxmox's tools. */
    public static Optional<ProxmoxApi> of(Path mountPoint) {
        if (!mountPoint.equals(MOUNT_POINT)) {
            return Optional.empty();
        }
        String searched = System.getenv().getOrDefault("PATH", "") + ":/usr/bin";
        return Stream.of(searched.split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, "pvesh"))
                .filter(program -> program.isAbsolute() && Files.isExecutable(program))
                .findFirst()
                .map(ProxmoxApi::new);
    }

    /** Discards what it has learned, so that the next question gets a new answer. */
    public void forget() {
        answers.clear();
    }

    /** Whether a guest runs; empty if its node does not answer. */
    public Optional<Boolean> isRunning(GuestPath guest) {
        return get(route(guest) + "/status/current")
                .map(status -> !status.path("status").asString("").equals("stopped"));
    }

    /** Whether a guest is known to run, and to have been started at or after a time. */
    public boolean runsSince(GuestPath guest, Instant time) {
        long ageSeconds = Duration.between(time, Instant.now()).toSeconds();
        return isRunning(guest).orElse(false)
                && get(route(guest) + "/status/current")
                        .filter(status -> status.path("uptime").asLong(0) <= ageSeconds)
                        .isPresent();
    }

    /** Whether the cluster is known to have no node of this name. */
    public boolean lacksNode(String node) {
        List<JsonNode> nodes = nodes();
        return !nodes.isEmpty()
                && nodes.stream().noneMatch(it -> it.path("name").asString("").equals(node));
    }

    /** Whether a storage answers on a node and lacks the volume, or this node lacks the path. */
    public boolean isDestroyed(String node, String volume) {
        if (volume.startsWith("/")) {
            // A sandbox may hide it.
            return !runsAsService
                    && isAscii(volume)
                    && Files.notExists(Path.of(volume))
                    && isLocal(node);
        }
        String storage = volume.substring(0, volume.indexOf(':'));
        return get("/nodes/%s/storage/%s/content".formatted(node, storage))
                .filter(JsonNode::isArray)
                .map(content -> content.findValues("volid"))
                .map(ids -> ids.stream().noneMatch(id -> id.asString("").equals(volume)))
                .orElse(false);
    }

    /** False only if a guest has had no task since a time, and has not restarted by itself. */
    public boolean mayHaveStarted(GuestPath guest, Instant since) {
        String tasks = "/nodes/%s/tasks".formatted(guest.node());
        long second = since.getEpochSecond();
        // The list is rotated, so it must still have a task from before that time.
        return isRunning(guest).isEmpty()
                || runsSince(guest, since)
                || get(tasks, "--source=all", "--vmid=" + guest.id(), "--since=" + second)
                        .filter(it -> it.isArray() && it.isEmpty())
                        .isEmpty()
                || get(tasks, "--source=all", "--limit=1", "--until=" + second)
                        .filter(it -> it.has(0))
                        .isEmpty();
    }

    /**
     * Whether a request would arrive with other values. {@code pvesh} forwards it to the node of a
     * guest in the C locale, which garbles text that is not ASCII.
     */
    public boolean wouldGarble(GuestPath guest, ProxmoxRequest request) {
        return !request.parameters().values().stream().allMatch(ProxmoxApi::isAscii)
                && !isLocal(guest.node());
    }

    /** Whether {@code pvesh} passes a value unchanged to any node. */
    public static boolean isAscii(String value) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(value);
    }

    private boolean isLocal(String node) {
        return nodes().stream()
                .anyMatch(it ->
                        StatusJson.flag(it.path("local"), false)
                                && it.path("name").asString("").equals(node));
    }

    private List<JsonNode> nodes() {
        return get("/cluster/status").map(status -> status.findParents("local")).orElse(List.of());
    }

    /**
     * Sends a request. Locks, checks, hotplug and pending changes are Proxmox's job.
     *
     * @throws UserException with Proxmox's reason
     */
    public void send(ProxmoxRequest request) throws IOException {
        run(request.arguments());
    }

    /** The digest by which Proxmox recognizes a version of a file. */
    public static String digest(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-1", e);
        }
    }

    /** The route below which the API has a guest. */
    public static String route(GuestPath guest) {
        return "/nodes/%s/%s/%d".formatted(guest.node(), guest.type().label(), guest.id());
    }

    private Optional<JsonNode> get(String route, String... options) {
        List<String> arguments = new ArrayList<>(List.of("get", route, "--output-format=json"));
        arguments.addAll(List.of(options));
        return answers.computeIfAbsent(arguments, this::ask);
    }

    private Optional<JsonNode> ask(List<String> arguments) {
        try {
            List<String> lines = run(arguments);
            // Warnings come first.
            return lines.isEmpty()
                    ? Optional.empty()
                    : Optional.of(StatusJson.parse(lines.getLast()));
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private List<String> run(List<String> arguments) throws IOException {
        ProgramRun run = ProgramRun.of(command(arguments));
        List<String> lines = ProxmoxText.decode(run.text()).lines().toList();
        if (run.status() != 0) {
            throw new UserException("Proxmox refuses: " + Printable.line(reason(lines)));
        }
        return lines;
    }

    private List<String> command(List<String> arguments) {
        Stream<String> words = Stream.concat(Stream.of(pvesh.toString()), arguments.stream());
        if (!runsAsService) {
            return words.toList();
        }
        // systemd expands variables in the arguments of a service.
        return Stream.concat(AS_SERVICE.stream(), words.map(word -> word.replace("$", "$$")))
                .toList();
    }

    /** The output without the echo of the request, and without the usage that may follow. */
    private static String reason(List<String> lines) {
        return String.join(
                " ",
                lines.stream()
                        .takeWhile(line -> !line.startsWith("pvesh "))
                        .filter(line -> !line.startsWith("update VM ") && !line.isBlank())
                        .map(String::strip)
                        .toList());
    }
}
