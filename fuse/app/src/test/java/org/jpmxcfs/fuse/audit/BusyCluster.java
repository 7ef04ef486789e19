package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/**
 * A node whose journal mixes the changes of people with HA's status, locks, logins, refused and
 * repeated requests, and transfers. The same seed and start give the same entries.
 */
final class BusyCluster implements AutoCloseable {
    static final String STORAGES = "storage.cfg";
    static final int FIRST_GUEST = 100;
    static final int GUEST_COUNT = 4;

    private static final int NODE_COUNT = 3;
    private static final Author HA = new Author(0, Author.NO_LOGIN, 700, "pve-ha-lrm");
    private static final Author VIM = new Author(0, 0, 4_711, "vim");
    private static final Author WORKER = new Author(0, Author.NO_LOGIN, 900, "pvedaemon worke");

    private final Path directory;
    private final Random random;
    private final InstantSource clock;
    private final long[] requestIds = new long[NODE_COUNT + 1];
    private final List<Entry> recent = new ArrayList<>();
    private final List<String> passwords = new ArrayList<>(); // replaced, and not redacted yet
    private final NavigableMap<Long, Map<String, String>> served = new TreeMap<>();
    private StoredNode node;
    private long timeMillis;
    private int redactionCount;
    private boolean isInterrupted; // HA is writing between the steps of somebody else

    /** The history begins so long before the present that no change of it is still open. */
    static Instant start() {
        return Instant.ofEpochSecond(Instant.now().getEpochSecond() - TimeUnit.HOURS.toSeconds(12));
    }

    BusyCluster(Path directory, long seed, Instant start) throws IOException {
        this(directory, seed, start, /* hasOwnClock= */ false);
    }

    /** A stopped node. */
    BusyCluster(Path directory) {
        this.directory = directory;
        this.random = new Random(1);
        this.clock = InstantSource.system();
        this.timeMillis = clock.millis();
    }

    /** A copy of a stopped node, which continues with the passwords and requests of that one. */
    BusyCluster(Path directory, BusyCluster original) {
        this(directory);
        this.timeMillis = original.timeMillis;
        this.redactionCount = original.redactionCount;
        System.arraycopy(original.requestIds, 0, requestIds, 0, requestIds.length);
        passwords.addAll(original.passwords);
    }

    /** With a clock of its own, its segments have the times of their entries. */
    BusyCluster(Path directory, long seed, Instant start, boolean hasOwnClock) throws IOException {
        this.clock = hasOwnClock ? () -> Instant.ofEpochMilli(timeMillis) : InstantSource.system();
        this.directory = directory;
        this.random = new Random(seed);
        this.timeMillis = start.toEpochMilli();
        this.node = StoredNode.open(directory, clock);
        for (String path : List.of("priv", "priv/lock", "ha", "nodes")) {
            append(1, VIM, new Mutation.MakeDirectory(Location.of(path)));
        }
        for (int id = 1; id <= NODE_COUNT; id++) {
            for (String path :
                    List.of("nodes/n" + id, "nodes/n" + id + "/qemu-server", agentLock(id))) {
                append(id, HA, new Mutation.MakeDirectory(Location.of(path)));
            }
        }
        save(1, VIM, STORAGES, "dir: local\n\tpath /var/lib/vz\n");
    }

    StoredNode node() {
        return node;
    }

    DataDirectory data() {
        return new DataDirectory(directory);
    }

    /** Stops the node, lets a task change its files, and starts it again. */
    void restart(Runnable meanwhile) throws IOException {
        close();
        meanwhile.run();
        open();
    }

    void open() throws IOException {
        node = StoredNode.open(directory, clock);
    }

    void pause(Duration time) {
        timeMillis += time.toMillis();
    }

    // --- what happens ---------------------------------------------------------------------------

    /** Some rounds of HA, and then one random action. */
    void step() throws IOException {
        for (int rounds = random.nextInt(4); rounds > 0; rounds--) {
            runHa();
        }
        timeMillis += random.nextBoolean() ? random.nextInt(500) : random.nextInt(20_000);
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> editGuest();
            case 3 -> editGuestByHand();
            case 4 -> moveGuest();
            case 5 -> grant();
            case 6 -> usePassword();
            case 7 -> repeatRequest();
            case 8 -> append(anyNode(), VIM, new Mutation.Delete(Location.of(anyGuest())));
            case 9 -> transfer();
            case 10 -> exchangeWithStatusFile();
            case 11 -> replaceNodeDirectory();
            case 12 -> log("pvedaemon", "starting task UPID:n1:0000001F:1:1:qmstop:100:ann@pve:");
            default -> append(1, Author.UNKNOWN, new Mutation.TermOpened());
        }
    }

    void runHa() {
        int id = anyNode();
        timeMillis += 100;
        append(id, HA, new Mutation.SetMtime(Location.of(agentLock(id)), timeMillis / 1_000));
        append(id, HA, new Mutation.SetMtime(Location.of(agentLock(anyNode())), 0));
        save(id, HA, "nodes/n" + id + "/lrm_status", "{\"uid\":" + random.nextLong() + "}");
        save(1, HA, "ha/manager_status", "{\"uid\":" + random.nextLong() + "}");
        if (random.nextInt(3) == 0) {
            log("login", "successful auth for user 'monitor@pve'");
        }
    }

    /** A user asks HA for something, and the manager takes the request. */
    void requestOfHa(String line) {
        save(1, WORKER.workingFor("ann@pve", ""), HaQueue.PATH, line + "\n");
        save(1, HA, HaQueue.PATH, "");
    }

    void editGuest() {
        long first = node.lastIndex() + 1;
        String text =
                "memory: %d\nname: g%d\n"
                        .formatted(512 * (1 + random.nextInt(64)), random.nextInt(3));
        int origin = anyNode();
        save(origin, WORKER, anyGuest(), text);
        long last = node.lastIndex();
        interrupt();
        Author user = WORKER.workingFor("user" + random.nextInt(3) + "@pve", "PUT /config");
        append(origin, user, new LateAuthor(first, last, origin, user).message("n" + origin));
    }

    private void editGuestByHand() {
        Location at = Location.of(anyGuest());
        int size = tree().find(at) == null ? 0 : tree().find(at).size();
        append(
                anyNode(),
                VIM,
                new Mutation.Write(at, size, bytes("cores: " + random.nextInt(9) + "\n")));
    }

    private void moveGuest() {
        String from = anyGuest();
        String to = from.replaceFirst("n[0-9]", "n" + anyNode());
        append(anyNode(), HA, new Mutation.Rename(Location.of(from), Location.of(to)));
    }

    /** Only the lock shows that Proxmox has saved the file. */
    private void grant() {
        int origin = anyNode();
        Location lock = Location.of("priv/lock/file-user_cfg");
        append(origin, Author.UNKNOWN, new Mutation.MakeDirectory(lock));
        interrupt();
        save(
                origin,
                Author.UNKNOWN,
                "user.cfg",
                "acl:1:/vms/%d:ann@pve:PVEVMUser:\n".formatted(random.nextInt(999)));
        append(origin, Author.UNKNOWN, new Mutation.Delete(lock));
    }

    /** Sets a password, which is also in the request and in the log, and replaces it. */
    String usePassword() {
        String password = setPassword();
        replacePassword(password);
        return password;
    }

    String setPassword() {
        String password = "secret" + Long.toUnsignedString(random.nextLong());
        String request = "update VM 100: -description " + password;
        log("pvedaemon", request);
        save(
                1,
                WORKER.workingFor("ann@pve", request),
                STORAGES,
                "dir: local\n\tpath /" + password + "\n");
        timeMillis += 3_000;
        return password;
    }

    /** As a worker of Proxmox serves a request: it logs the request, and saves a file. */
    void serve(String request, String path, String text) {
        log("pvedaemon", request);
        save(1, WORKER.workingFor("ann@pve", request), path, text);
    }

    void replacePassword(String password) {
        save(1, VIM, STORAGES, "dir: local\n\tpath /var/lib/vz\n");
        timeMillis += TextRemoval.APART_MILLIS_MAX / 2;
        passwords.add(password);
    }

    private void repeatRequest() {
        Entry first = recent.get(recent.size() - 1 - random.nextInt(Math.min(30, recent.size())));
        boolean hasPassword = first.by().apiRequest().contains("secret");
        if (first.requestId() != 0 && !hasPassword) {
            store(first.origin(), first.requestId(), first.by(), first.mutation());
        }
    }

    /** Takes the tree of another node, which has further changes. Some transfers break off. */
    private void transfer() throws IOException {
        List<Transfer> parts = new ArrayList<>();
        try (OpenPast past = OpenPast.of(data());
                PastState theirs = past.at(node.lastIndex(), ProgressListener.NONE)) {
            Location guest = Location.of(anyGuest());
            List<Mutation> unseen =
                    List.of(
                            new Mutation.Create(guest),
                            new Mutation.Write(
                                    guest, 0, bytes("onboot: " + random.nextInt(99) + "\n")),
                            new Mutation.Delete(Location.of("ha/manager_status")),
                            new Mutation.Truncate(Location.of("nodes/n2/lrm_status"), 2));
            for (Mutation mutation : unseen) {
                theirs.replayer()
                        .apply(new Entry(theirs.index() + 1, 0, 2, 0, timeMillis, mutation));
            }
            Transfer.Begun begun =
                    new Transfer.Begun(Transfer.Source.NODE, 2, theirs.tree().version(), "");
            TreeDifference.of(tree(), theirs.tree()).forEachPart(begun, parts::add);
        }
        int count = random.nextInt(4) == 0 ? random.nextInt(parts.size()) : parts.size();
        parts.subList(0, count).forEach(part -> store(0, 0, Author.UNKNOWN, part));
        append(1, Author.UNKNOWN, new Mutation.TermOpened());
    }

    private void exchangeWithStatusFile() {
        Location status = Location.of("nodes/n" + anyNode() + "/lrm_status");
        Location copy = Location.of("status-copy");
        // Without pauses, git's commit would begin with steps that the archive omits.
        timeMillis += 3_000;
        append(
                1,
                VIM,
                random.nextBoolean()
                        ? new Mutation.Rename(status, copy)
                        : new Mutation.Rename(copy, status));
        timeMillis += 3_000;
    }

    /** A directory can only be removed after its status file. */
    private void replaceNodeDirectory() {
        Location gone = Location.of("nodes/gone");
        append(1, VIM, new Mutation.MakeDirectory(gone));
        save(1, HA, "nodes/gone/lrm_status", "{}");
        append(1, VIM, new Mutation.Delete(gone));
        append(1, VIM, new Mutation.Delete(Location.of("nodes/gone/lrm_status")));
        append(1, VIM, new Mutation.Delete(gone));
    }

    private void log(String tag, String text) {
        append(
                1,
                Author.UNKNOWN,
                new Mutation.LogMessage(6, WORKER.pid(), "n1", "root@pam", tag, text));
    }

    private void save(int origin, Author by, String path, String text) {
        Location temporary = Location.of(path + ".tmp." + (by.isKnown() ? by.pid() : 77));
        append(origin, by, new Mutation.Create(temporary));
        interrupt();
        append(origin, by, new Mutation.Write(temporary, 0, bytes(text)));
        interrupt();
        append(origin, by, new Mutation.Rename(temporary, Location.of(path)));
    }

    private void interrupt() {
        if (!isInterrupted && random.nextInt(6) == 0) {
            isInterrupted = true;
            int id = anyNode();
            append(id, HA, new Mutation.SetMtime(Location.of(agentLock(id)), timeMillis / 1_000));
            isInterrupted = false;
        }
    }

    private Outcome append(int origin, Author by, Mutation mutation) {
        return store(origin, ++requestIds[origin], by, mutation);
    }

    private Outcome store(int origin, long requestId, Author by, Mutation mutation) {
        Entry entry =
                new Entry(node.lastIndex() + 1, 1, origin, requestId, ++timeMillis, by, mutation);
        try {
            node.journal.append(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        recent.add(entry);
        Outcome outcome = node.materializer.apply(entry);
        Map<String, String> guests = guestsOf(tree());
        if (!guests.equals(servedAt(entry.index()))) {
            served.put(entry.index(), guests);
        }
        return outcome;
    }

    /** The files of the guests that the node has served after an entry, by their paths. */
    Map<String, String> servedAt(long index) {
        Map.Entry<Long, Map<String, String>> noted = served.floorEntry(index);
        return noted == null ? Map.of() : noted.getValue();
    }

    static Map<String, String> guestsOf(Tree tree) {
        Map<String, String> files = new TreeMap<>();
        for (int id = FIRST_GUEST; id < FIRST_GUEST + GUEST_COUNT; id++) {
            if (tree.guests().get(id) != null) {
                String path = tree.guests().get(id).path().toString();
                files.put(
                        path,
                        new String(
                                PastState.content(tree, path).orElseThrow(),
                                StandardCharsets.US_ASCII));
            }
        }
        return files;
    }

    private Tree tree() {
        return node.materializer.tree();
    }

    private int anyNode() {
        return 1 + random.nextInt(NODE_COUNT);
    }

    /** The path of a guest, which may not exist. */
    private String anyGuest() {
        int id = FIRST_GUEST + random.nextInt(GUEST_COUNT);
        return tree().guests().get(id) == null
                ? "nodes/n1/qemu-server/" + id + ".conf"
                : tree().guests().get(id).path().toString();
    }

    private static String agentLock(int id) {
        return "priv/lock/ha_agent_n" + id + "_lock";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    // --- what the daemon does -------------------------------------------------------------------

    /** Redacts the oldest password that is left, and returns it; empty if there is none. */
    String redactPassword() throws IOException {
        if (passwords.isEmpty()) {
            return "";
        }
        String password = passwords.removeFirst();
        requestRedaction(password);
        carryOutRedactions();
        return password;
    }

    void requestRedaction(String password) throws IOException {
        request(search(password, "n1"));
    }

    /** The request that this node makes under a name. Its daemon takes itself for n1. */
    Redaction search(String password, String nodeName) throws IOException {
        Redaction found;
        try (OpenPast past = OpenPast.of(data())) {
            RedactionSearch.Sought text = RedactionSearch.Sought.text(password);
            found =
                    RedactionSearch.of(past, STORAGES, text, "ann", nodeName, ProgressListener.NONE)
                            .redaction();
        }
        // Without a random ID and the present time, so that both nodes of a comparison agree.
        return new Redaction(
                found.format(),
                "r" + ++redactionCount + (nodeName.equals("n1") ? "" : nodeName),
                found.path(),
                found.user(),
                found.node(),
                timeMillis,
                found.fromMillis(),
                found.toMillis(),
                found.fromVersion(),
                found.toVersion(),
                found.writes(),
                found.files(),
                found.texts(),
                found.places());
    }

    void request(Redaction redaction) throws IOException {
        String path = "priv/jpmxcfs/redacted/redaction-" + redaction.id();
        files().makeDirectoriesAbove(path);
        save(1, VIM, path, new String(StatusJson.bytes(redaction), StandardCharsets.US_ASCII));
    }

    void carryOutRedactions() throws IOException {
        AuditTrail trail = trail();
        assertTrue(
                Polling.await(
                        CommandRun.LIMIT,
                        () -> {
                            node.journal.sync(node.lastIndex());
                            return trail.redact();
                        }));
    }

    AuditTrail trail() {
        AuditTrail trail =
                new AuditTrail(
                        data(),
                        directory.resolve("replaced"),
                        "n1",
                        node.journal,
                        node.materializer,
                        node.archive,
                        Disclosure.HARMLESS::shownLength,
                        RedactionSearch::complete);
        trail.use(
                new AuditTrail.Node() {
                    @Override
                    public StatusEntries entries() {
                        throw new UnsupportedOperationException("it has no other nodes");
                    }

                    @Override
                    public SharedFiles files() {
                        return BusyCluster.this.files();
                    }

                    @Override
                    public void log(String line) {
                        BusyCluster.this.log("cluster", line);
                    }
                });
        return trail;
    }

    private SharedFiles files() {
        return new SequencedFiles(this::tree, (mutation, _) -> append(1, VIM, mutation));
    }

    @Override
    public void close() throws IOException {
        StoredNode open = node;
        try (open) {
            node = null;
        }
    }
}
