package org.jpmxcfs.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Writes the journal of a large and busy cluster, as of a whole year. The first start of a daemon
 * makes the database of it, and its index in the background.
 */
@Command(
        name = "long-history",
        description = "Write a data directory with a long history, to measure with it.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Example:",
            "  bench/run long-history /var/tmp/year",
            "  jpmxcfs mount /mnt --data-dir=/var/tmp/year --local --foreground"
        })
public final class LongHistory implements Callable<Integer> {
    public static final int FIRST_GUEST = 100;

    private static final int NODES = 16;
    private static final int USERS = 10;
    private static final int SERVICE = 900; // its process id

    /** Steps of a program that replaces a file: create, write, rename. */
    private static final int STEPS = 3;

    /** One replaced file in this many is the status of an HA service. */
    private static final int STATUS_EVERY = 3;

    /** The segments that a daemon makes in a year. */
    private static final int SEGMENTS = 730;

    private static final long SEGMENT_BYTES = 64 << 20;
    private static final int SYNC_MILLIS = 60_000;

    /** What each change of a guest replaces, which does not compress: 1,200 characters. */
    private static final int RANDOM_BYTES = 900;

    /** A usual guest. Its arguments are its number, its id, and the settings that change. */
    private static final String GUEST =
            """
            agent: 1
            boot: order=scsi0;net0
            cores: %3$d
            cpu: x86-64-v2-AES
            ide2: none,media=cdrom
            memory: %4$d
            name: guest-%1$d
            net0: virtio=BC:24:11:00:%7$s,bridge=vmbr0,firewall=1,tag=%5$d
            numa: 0
            onboot: 1
            ostype: l26
            scsi0: ceph:vm-%2$d-disk-0,iothread=1,size=32G
            scsi1: ceph:vm-%2$d-disk-1,iothread=1,size=%6$dG
            scsihw: virtio-scsi-single
            smbios1: uuid=5c1a0f3e-7d42-4b8a-9e61-%2$012d
            sockets: 1
            vmgenid: 0b9d6c74-21ef-4a35-8c07-%2$012d
            """;

    @Parameters(paramLabel = "DIR", description = "The data directory; must not exist.")
    private Path directory;

    @Option(names = "--entries", description = "Entries of the journal (default: 10000000).")
    private long entries = 10_000_000;

    @Option(names = "--guests", description = "Guests (default: 10000).")
    private int guests = 10_000;

    @Option(
            names = "--settings",
            description = "Change one of four usual settings of a guest, in place of a random key.")
    private boolean isBySettings;

    private int[][] settings; // of each guest, those that change
    private final Random random = new Random(20_251_122);
    private ChronicleJournal journal;
    private long timeMillis;

    public static void main(String[] args) {
        System.exit(new CommandLine(new LongHistory()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        Files.createDirectory(directory);
        settings = new int[guests][4];
        Path base = directory.resolve("base.db");
        long length = Duration.ofDays(365).toMillis();
        long start = System.currentTimeMillis() - length;
        timeMillis = start;
        JournalConfig config =
                JournalConfig.of(directory.resolve("journal"), "bench")
                        .withBatchMillis(SYNC_MILLIS)
                        .withSegments(length / SEGMENTS, SEGMENT_BYTES);
        try (ChronicleJournal open =
                ChronicleJournal.open(config, () -> Instant.ofEpochMilli(timeMillis))) {
            journal = open;
            try (SqliteStore emptyTree = SqliteStore.open(base)) {
                emptyTree.setJournal(open.id());
            }
            makeTree();
            for (int i = 0; journal.lastIndex() + STEPS <= entries; i++) {
                timeMillis = start + (long) ((double) length * journal.lastIndex() / entries);
                change(i);
            }
        }
        return 0;
    }

    private void makeTree() throws IOException {
        append(Author.UNKNOWN, new Mutation.MakeDirectory(Location.of("nodes")));
        append(Author.UNKNOWN, new Mutation.MakeDirectory(Location.of("ha")));
        for (int i = 1; i <= NODES; i++) {
            String node = "nodes/n" + i;
            append(Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(node)));
            append(Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(node + "/qemu-server")));
        }
        for (int i = 0; i < guests; i++) {
            replace(guest(i), config(i), user());
        }
    }

    private void change(int number) throws IOException {
        if (number % STATUS_EVERY == 0) {
            int node = number / STATUS_EVERY % (NODES + 1);
            String file = node == 0 ? "ha/manager_status" : "nodes/n" + node + "/lrm_status";
            byte[] status =
                    "{\"state\":\"active\",\"timestamp\":%d}"
                            .formatted(timeMillis / 1000)
                            .getBytes(StandardCharsets.US_ASCII);
            replace(file, status, new Author(0, Author.NO_LOGIN, SERVICE, "pve-ha-lrm"));
        } else {
            int guest = random.nextInt(guests);
            replace(guest(guest), config(guest), user());
        }
    }

    private void replace(String file, byte[] content, Author by) throws IOException {
        Location temporary = Location.of(file + ".tmp." + by.pid());
        append(by, new Mutation.Create(temporary));
        append(by, new Mutation.Write(temporary, 0, content));
        append(by, new Mutation.Rename(temporary, Location.of(file)));
    }

    private void append(Author by, Mutation mutation) throws IOException {
        journal.append(new Entry(journal.lastIndex() + 1, 0, 0, 0, timeMillis, by, mutation));
    }

    private static String guest(int number) {
        return "nodes/n%d/qemu-server/%d.conf".formatted(number % NODES + 1, FIRST_GUEST + number);
    }

    private byte[] config(int guest) {
        if (isBySettings) {
            int[] own = settings[guest];
            own[random.nextInt(own.length)]++;
            String mac = "%02X:%02X".formatted(guest >> 8 & 0xff, guest & 0xff);
            return GUEST.formatted(
                            guest,
                            FIRST_GUEST + guest,
                            1 + own[0],
                            1_024 * (1 + own[1]),
                            1 + own[2],
                            8 + own[3],
                            mac)
                    .getBytes(StandardCharsets.US_ASCII);
        }
        byte[] key = new byte[RANDOM_BYTES];
        random.nextBytes(key);
        return "cores: %d\nmemory: 4096\nname: guest-%d\nsshkeys: %s\n"
                .formatted(1 + random.nextInt(8), guest, Base64.getEncoder().encodeToString(key))
                .getBytes(StandardCharsets.US_ASCII);
    }

    private Author user() {
        int user = random.nextInt(USERS);
        return new Author(0, Author.NO_LOGIN, 1_000 + user, "pvedaemon")
                .workingFor("user" + user + "@pve", "");
    }
}
