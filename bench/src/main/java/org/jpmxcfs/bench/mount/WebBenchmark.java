package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.Scratch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the effect of the page on writes, with daemons without it, with it, and in its use. */
@Command(
        name = "web",
        description = "Compare writes with and without the page, and with pages that watch.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run web --pages=10"})
public final class WebBenchmark implements Callable<Integer> {
    private static final int POLL_SECONDS = 2;

    @Option(names = "--pages", description = "Pages (default: 10).")
    private int pages = 10;

    @Mixin private BuiltProgram program;
    @Mixin private MountComparison comparison = new MountComparison(60, 20, 1_000);

    public static void main(String[] args) {
        System.exit(new CommandLine(new WebBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        String unseen = freeAddress();
        String seen = freeAddress();
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try (Scratch scratch = Scratch.make("web");
                Daemon off = program.start(scratch.directory().resolve("off"), List.of());
                Daemon on = start(scratch.directory().resolve("on"), unseen);
                Daemon watched = start(scratch.directory().resolve("watched"), seen)) {
            open(seen, token(watched.mountPoint()), clock);
            comparison.run(
                    "overwrite",
                    List.of(
                            "off=" + off.mountPoint(),
                            "on=" + on.mountPoint(),
                            "watched=" + watched.mountPoint()));
            System.out.printf(
                    "resident MiB: off %s, on %s, watched %s%n",
                    off.residentMebibytes(), on.residentMebibytes(), watched.residentMebibytes());
        } finally {
            clock.shutdownNow();
        }
        return 0;
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    private Daemon start(Path place, String address) throws IOException {
        return program.start(place, List.of("--web=" + address));
    }

    private String token(Path mountPoint) throws IOException {
        Process process =
                new ProcessBuilder(
                                program.launcher(),
                                "web",
                                "token",
                                "add",
                                "bench",
                                "--mount=" + mountPoint)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String token = new String(process.getInputStream().readAllBytes()).strip();
        if (token.isEmpty()) {
            throw new IOException("'jpmxcfs web token add' gave no token");
        }
        return token;
    }

    /** Sends the requests of open pages: each watches for changes and polls the status. */
    private void open(String address, String token, ScheduledExecutorService clock) {
        HttpClient http = HttpClient.newHttpClient();
        for (int i = 0; i < pages; i++) {
            send(http, address, token, "watch");
            for (String polled : List.of("status", "members")) {
                clock.scheduleAtFixedRate(
                        () -> send(http, address, token, polled),
                        0,
                        POLL_SECONDS,
                        TimeUnit.SECONDS);
            }
        }
    }

    private static void send(HttpClient http, String address, String token, String what) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + what))
                        .header("Authorization", "Bearer " + token)
                        .build();
        http.sendAsync(request, BodyHandlers.discarding());
    }
}
