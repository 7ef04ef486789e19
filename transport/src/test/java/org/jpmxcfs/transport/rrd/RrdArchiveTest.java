package org.jpmxcfs.transport.rrd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.Polling;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of an archive as rrdtool sees them. */
@Tag("slow")
class RrdArchiveTest {
    private static final String RRDTOOL = "/usr/bin/rrdtool";
    private static final String RRDCACHED = "/usr/bin/rrdcached";
    private static final String STORAGE = "pve-storage-9.0/n1/local";

    private final long now = Clock.systemUTC().instant().getEpochSecond();

    @TempDir Path directory;

    @BeforeEach
    void requireTools() {
        Prerequisites.requireLibrary("librrd.so.8", "librrd8");
        Prerequisites.requireProgram(RRDTOOL, "rrdtool");
    }

    @Test
    void shouldWriteFilesItselfWithoutRrdcached() throws Exception {
        // when
        writeSamples();
        // then
        assertReadable();
    }

    @Test
    void shouldWriteTheFilesOfProxmox8UntilItIsUpgraded() throws Exception {
        // given
        Iterator<Boolean> isRelease8 = List.of(true, true, true, false).iterator();
        String values = now + ":1:2:3:4:5:6:7:8:9:10:11:12:13";
        // when
        try (RrdArchive archive =
                new RrdArchive(directory, directory.resolve("s"), atMidday(), isRelease8::next)) {
            archive.sampled("pve-node-9.0/n1", "1:x:" + values);
            archive.sampled("pve2.3-vm/100", "1:name:running:0:" + values);
            sample(archive, now - 1);
            sample(archive, now);
            awaitLastUpdate(now);
        }
        // then
        String node = rrdtool("info", "pve2-node/n1");
        assertTrue(node.contains("ds[netout].last_ds = \"12\""), node);
        assertFalse(node.contains("memavailable"), node);
        assertTrue(node.contains("rra[9].rows = 70"), node);
        String guest = rrdtool("info", "pve2-vm/100");
        assertTrue(guest.contains("ds[diskwrite].last_ds = \"10\""), guest);
        assertFalse(guest.contains("memhost"), guest);
        assertEquals(now - 1, lastUpdate("pve2-storage/n1/local"));
    }

    @Test
    void shouldWriteFilesByRrdcached() throws Exception {
        // given
        Prerequisites.requireProgram(RRDCACHED, "rrdcached");
        Process daemon = startRrdcached();
        try {
            // when
            writeSamples("--daemon", "unix:" + directory.resolve("s"));
            // then
            assertTrue(lastUpdate("pve-node-9.0/n1") < now - 300, "rrdcached holds them back");
        } finally {
            stop(daemon);
        }
        assertReadable();
    }

    @Test
    void shouldCreateFilesItselfWhenRrdcachedMayOnlyUpdateThem() throws Exception {
        // given
        Prerequisites.requireProgram(RRDCACHED, "rrdcached");
        Process daemon = startRrdcached("-P", "UPDATE,FLUSH");
        try {
            // when
            writeSamples("--daemon", "unix:" + directory.resolve("s"));
            // then
            assertTrue(lastUpdate("pve-node-9.0/n1") < now - 300, "rrdcached holds them back");
        } finally {
            stop(daemon);
        }
        assertReadable();
    }

    @Test
    void shouldFollowRrdcachedWhenItIsRestartedAndWhenItEnds() throws Exception {
        // given
        Prerequisites.requireProgram(RRDCACHED, "rrdcached");
        Process daemon = startRrdcached();
        try (RrdArchive archive = archive(atMidday())) {
            String[] options = {"--daemon", "unix:" + directory.resolve("s")};
            sample(archive, now - 3);
            awaitLastUpdate(now - 3, options);
            stop(daemon);
            daemon = startRrdcached();
            // when
            sample(archive, now - 2);
            // then
            awaitLastUpdate(now - 2, options);
            stop(daemon);
            sample(archive, now - 1);
            awaitLastUpdate(now - 1);
        } finally {
            stop(daemon);
        }
    }

    @Test
    void shouldWriteFilesItselfWhenRrdcachedIsSilent() throws Exception {
        // given: it has the connection and does not answer
        try (ServerSocketChannel silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            silent.bind(UnixDomainSocketAddress.of(directory.resolve("s")));
            // when
            writeSamples();
        }
        // then
        assertReadable();
    }

    @Test
    void shouldKeepSampleThatComesWhileTheFileIsRead() throws Exception {
        // given: a reader that holds librrd's lock until 0.2 s after its input is closed
        String script =
                """
                open(my $file, '<', $ARGV[0]) or die;
                fcntl($file, 7, my $lock = pack('s x30', 0)) or die;
                syswrite(STDOUT, "held\\n");
                <STDIN>;
                select(undef, undef, undef, 0.2);
                """;
        try (RrdArchive archive = archive(atMidday())) {
            sample(archive, now - 1);
            awaitLastUpdate(now - 1);
            Process reader =
                    new ProcessBuilder("perl", "-e", script, directory.resolve(STORAGE).toString())
                            .start();
            assertEquals("held", reader.inputReader().readLine());
            // when
            sample(archive, now);
            reader.getOutputStream().close();
            // then
            awaitLastUpdate(now);
        }
    }

    /** 2026-03-29 is 23 hours long in Berlin, so midnight is not the clock's time rounded down. */
    @Test
    void shouldBeginFileAtLocalMidnight() throws Exception {
        // given
        long midnight = Instant.parse("2026-03-28T23:00:00Z").getEpochSecond();
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        // when
        try (RrdArchive archive =
                archive(Clock.fixed(Instant.parse("2026-03-29T10:00:00Z"), berlin))) {
            sample(archive, midnight - 1); // older than the file, so it is refused
            // then
            awaitLastUpdate(midnight);
        }
        assertEquals(
                "rwxr-x---",
                PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(directory.resolve("pve-storage-9.0/n1"))));
    }

    @Test
    void shouldWriteNothingWhenKeyOrSampleIsUnknown() throws IOException {
        // when
        try (RrdArchive archive = archive(atMidday())) {
            archive.sampled("pve2-node/../x", "1:2:3:4");
            archive.sampled("pve2-node/x", "1:2:bad:4");
        }
        // then
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
    }

    /** A file begins at local midnight, and the samples of the tests are some minutes old. */
    private static Clock atMidday() {
        return Clock.system(ZoneOffset.ofHours(12 - LocalTime.now(ZoneOffset.UTC).getHour()));
    }

    private RrdArchive archive(Clock clock) {
        return new RrdArchive(directory, directory.resolve("s"), clock, () -> false);
    }

    private static void sample(RrdArchive archive, long time) {
        archive.sampled("pve2-storage/n1/local", time + ":1000:500");
    }

    private void writeSamples(String... options) throws Exception {
        try (RrdArchive archive = archive(atMidday())) {
            for (long time = now - 300; time <= now; time += 60) {
                archive.sampled("pve2-node/n1", "1:x:" + time + ":0.5:2:3:4:5:6:7:8:9:10:11:12");
                archive.sampled(
                        "pve-vm-9.9/100",
                        "1:name:running:0:"
                                + time
                                + ":1:2:3:4:5:6:7:8:9:10:11:12:13:14:15:16:17:18");
                sample(archive, time);
            }
            awaitLastUpdate(now, options);
        }
    }

    private void assertReadable() throws Exception {
        String node = rrdtool("info", "pve-node-9.0/n1");
        assertTrue(node.contains("step = 60"), node);
        assertTrue(node.contains("ds[loadavg].type = \"GAUGE\""), node);
        assertTrue(node.contains("ds[netout].type = \"DERIVE\""), node);
        assertTrue(node.contains("ds[pressurememoryfull].minimal_heartbeat = 120"), node);
        assertTrue(node.contains("rra[7].cf = \"MAX\""), node);
        assertTrue(node.contains("rra[7].rows = 570"), node);
        assertTrue(node.contains("rra[7].pdp_per_row = 10080"), node);
        assertFalse(node.contains("rra[8]"), node);
        assertTrue(node.contains("ds[loadavg].last_ds = \"0.5\""), node);
        assertTrue(node.contains("ds[memavailable].last_ds = \"U\""), node);
        String guest = rrdtool("info", "pve-vm-9.0/100");
        assertTrue(guest.contains("ds[pressurememoryfull].last_ds = \"17\""), guest);
        String storage =
                rrdtool(
                        "fetch",
                        STORAGE,
                        "AVERAGE",
                        "-s",
                        "end-240",
                        "-e",
                        Long.toString(now - 60));
        assertTrue(storage.contains(" 1.0000000000e+03 5.0000000000e+02"), storage);
    }

    private void awaitLastUpdate(long time, String... options) throws Exception {
        long last =
                Polling.until(
                        Duration.ofMinutes(1),
                        () -> lastUpdate(STORAGE, options),
                        seen -> seen == time);
        assertEquals(time, last);
    }

    /** With the socket of rrdcached as an option, it writes the file first. */
    private long lastUpdate(String file, String... options) throws Exception {
        if (!Files.exists(directory.resolve(file))) {
            return 0;
        }
        String lines = rrdtool("lastupdate", file, options).strip();
        return Long.parseLong(lines.substring(lines.lastIndexOf('\n') + 1, lines.lastIndexOf(':')));
    }

    private String rrdtool(String command, String file, String... more) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(RRDTOOL, command, directory.resolve(file).toString());
        builder.command().addAll(List.of(more));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        if (output.contains("could not lock RRD")) {
            return rrdtool(command, file, more); // rrdtool fails while the archive writes the file
        }
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    private Process startRrdcached(String... socketOptions) throws Exception {
        Path socket = directory.resolve("s");
        Files.deleteIfExists(socket);
        ProcessBuilder builder =
                new ProcessBuilder(
                        RRDCACHED,
                        "-g",
                        "-B",
                        "-R",
                        "-F",
                        "-b",
                        directory.toString(),
                        "-l",
                        "unix:" + socket,
                        "-p",
                        directory.resolve("pid").toString());
        builder.command().addAll(1, List.of(socketOptions)); // they hold for later sockets
        Process daemon = builder.inheritIO().start();
        assertTrue(Polling.await(Duration.ofMinutes(1), () -> isListening(socket)));
        return daemon;
    }

    private static boolean isListening(Path socket) {
        try (SocketChannel connection = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return connection.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** It writes what it holds back before it ends. */
    private static void stop(Process daemon) throws InterruptedException {
        daemon.destroy();
        assertTrue(daemon.waitFor(10, TimeUnit.MINUTES));
    }
}
