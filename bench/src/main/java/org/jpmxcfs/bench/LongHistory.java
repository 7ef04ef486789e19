package org.jpmxcfs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.ha.HaRounds;
import org.jpmxcfs.bench.ha.NightlyBackups;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Writes the data directory of a cluster with HA and edits of guests: base, compressed journal and
 * the history's index. The first start of a daemon makes the database of it.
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

    private static final int USERS = 10;

    /** Unless the changes are given. Each takes three entries, and HA takes the rest. */
    public static final double ENTRIES_A_CHANGE = 4.5;

    /** Entries of one round or change follow each other within this time. */
    private static final int PAUSE_MILLIS_MAX = 6;

    private static final int BACKUP_MILLIS = 30_000;

    private static final long SEGMENT_MILLIS = Duration.ofHours(12).toMillis();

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

    @Option(
            names = "--changes",
            description = "Changes of guests, evenly spread (default: two thirds of the entries).")
    private Long changes;

    @Option(names = "--days", description = "Days that the entries span (default: 365).")
    private double days = 365;

    @Option(names = "--nodes", description = "Nodes (default: 16).")
    private int nodes = 16;

    @Option(names = "--ha-guests", description = "Guests that HA manages (default: 30).")
    private int haGuests = 30;

    @Option(
            names = "--observer",
            description = "Write the entries of an observer, not those of a Raft member.")
    private boolean isObserver;

    @Option(
            names = "--backups",
            description =
                    "Back up all guests each night, which adds to the entries; needs --settings.")
    private boolean hasBackups;

    private final HaRounds.Appender appender = this::append;
    private long[] requestIds; // the last one of each node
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
        requestIds = new long[nodes + 1];
        Path base = directory.resolve("base.db");
        long length = (long) (days * Duration.ofDays(1).toMillis());
        long start = System.currentTimeMillis() - length;
        timeMillis = start;
        JournalConfig config =
                JournalConfig.of(directory.resolve("journal"), "bench")
                        .withBatchMillis(SYNC_MILLIS)
                        .withSegments(SEGMENT_MILLIS, SEGMENT_BYTES);
        try (ChronicleJournal open =
                ChronicleJournal.open(config, () -> Instant.ofEpochMilli(timeMillis))) {
            journal = open;
            try (SqliteStore emptyTree = SqliteStore.open(base)) {
                emptyTree.setJournal(open.id());
            }
            write(start, length, new HistoryIndexer(config.directory(), base));
        }
        return 0;
    }

    private void write(long startMillis, long lengthMillis, HistoryIndexer indexer)
            throws IOException {
        HaRounds ha = new HaRounds(nodes, haGuests, isObserver, appender);
        ha.begin();
        List<Integer> order = makeGuests();
        double changeCount = changes == null ? entries / ENTRIES_A_CHANGE : changes;
        long first = journal.lastIndex();
        long changed = 0;
        NightlyBackups backups = new NightlyBackups(nodes, appender);
        long nightCount = 0;
        long ofBackups = 0; // entries
        while (journal.lastIndex() - ofBackups < entries) {
            double share = (double) (journal.lastIndex() - ofBackups - first) / (entries - first);
            timeMillis = Math.max(timeMillis, startMillis + (long) (share * lengthMillis));
            if (hasBackups && nightCount + 0.1 < share * days) {
                long before = journal.lastIndex();
                backUp(backups, ha);
                ofBackups += journal.lastIndex() - before;
                nightCount++;
            } else if (changed < share * changeCount) {
                change(order.get((int) (changed++ % guests)));
            } else {
                ha.next(timeMillis / 1000);
            }
            while (indexer.isDue(journal.lastIndex())
                    && indexer.advance(journal.snapshot(journal.lastIndex()), journal.id())) {
                compress();
            }
        }
        compress();
    }

    /** The nodes work side by side, and HA writes between any two saves. */
    private void backUp(NightlyBackups backups, HaRounds ha) throws IOException {
        for (int node = 1; node <= nodes; node++) {
            backups.start(node, timeMillis / 1000);
        }
        for (int first = 0; first < guests; first += nodes) {
            for (boolean isLocked : List.of(true, false)) {
                for (int guest = first; guest < Math.min(guests, first + nodes); guest++) {
                    backups.save(nodeOf(guest), pathOf(guest), presentConfig(guest), isLocked);
                    ha.renewLock(nodeOf(guest), timeMillis / 1000);
                }
                timeMillis += BACKUP_MILLIS;
            }
        }
        for (int node = 1; node <= nodes; node++) {
            backups.end(node);
        }
    }

    private int nodeOf(int guest) {
        return guest % nodes + 1;
    }

    private String pathOf(int guest) {
        return "nodes/n%d/qemu-server/%d.conf".formatted(nodeOf(guest), FIRST_GUEST + guest);
    }

    private void compress() throws IOException {
        while (journal.compressNext(nanos -> true)) {}
    }

    /** Returns their numbers in the order in which they take turns to change. */
    private List<Integer> makeGuests() throws IOException {
        for (int node = 1; node <= nodes; node++) {
            append(
                    node,
                    Author.UNKNOWN,
                    new Mutation.MakeDirectory(Location.of("nodes/n" + node + "/qemu-server")));
        }
        List<Integer> order = new ArrayList<>();
        for (int guest = 0; guest < guests; guest++) {
            change(guest);
            order.add(guest);
        }
        Collections.shuffle(order, random);
        return order;
    }

    private void change(int guest) throws IOException {
        appender.save(nodeOf(guest), user(), pathOf(guest), config(guest));
    }

    private void append(int node, Author by, Mutation mutation) throws IOException {
        timeMillis += random.nextInt(PAUSE_MILLIS_MAX);
        long requestId = isObserver ? 0 : ++requestIds[node];
        journal.append(
                new Entry(journal.lastIndex() + 1, 0, node, requestId, timeMillis, by, mutation));
    }

    private String config(int guest) {
        if (isBySettings) {
            settings[guest][random.nextInt(settings[guest].length)]++;
            return presentConfig(guest);
        }
        byte[] key = new byte[RANDOM_BYTES];
        random.nextBytes(key);
        return "cores: %d\nmemory: 4096\nname: guest-%d\nsshkeys: %s\n"
                .formatted(1 + random.nextInt(8), guest, Base64.getEncoder().encodeToString(key));
    }

    private String presentConfig(int guest) {
        int[] own = settings[guest];
        String mac = "%02X:%02X".formatted(guest >> 8 & 0xff, guest & 0xff);
        return GUEST.formatted(
                guest,
                FIRST_GUEST + guest,
                1 + own[0],
                1_024 * (1 + own[1]),
                1 + own[2],
                8 + own[3],
                mac);
    }

    private Author user() {
        int user = random.nextInt(USERS);
        return new Author(0, Author.NO_LOGIN, 1_000 + user, "pvedaemon")
                .workingFor("user" + user + "@pve", "");
    }
}
