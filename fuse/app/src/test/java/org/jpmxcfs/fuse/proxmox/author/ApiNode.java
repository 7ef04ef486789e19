package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.status.MemberList.Member;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.ProgressListener;
import tools.jackson.databind.JsonNode;

/** A node with an access log, whose clock and changes a test decides. */
final class ApiNode implements AutoCloseable {
    static final long LOOK_MILLIS = 100;

    final int id;
    final Path accessLog;
    final ClaimLedger ledger;
    boolean isObserver; // which learns of a change when the worker has gone on
    long noticeLagMillis; // of an observer: how long ago each change was made
    private final StoredNode node;
    private final RequestUsers users;
    private long nowMillis;

    ApiNode(Path directory, long startMillis) throws IOException {
        this(1, directory, startMillis);
    }

    ApiNode(int id, Path directory, long startMillis) throws IOException {
        this.id = id;
        nowMillis = startMillis;
        accessLog = directory.resolve("access.log");
        node = StoredNode.open(directory.resolve("data"));
        ledger =
                new ClaimLedger(
                        "node" + id,
                        node.materializer,
                        () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
        users =
                new RequestUsers(
                        accessLog,
                        "node" + id,
                        node.materializer::tree,
                        () ->
                                List.of(
                                        new Member("node1", 1, true, "10.0.0.1"),
                                        new Member("node2", 2, true, "10.0.0.2")),
                        () -> Instant.ofEpochMilli(nowMillis),
                        (line, by) -> append(id, by, line));
    }

    long nowMillis() {
        return nowMillis;
    }

    long lastIndex() {
        return node.lastIndex();
    }

    boolean has(Location file) {
        return node.materializer.tree().find(file) != null;
    }

    /** Lets time pass, in which the daemon looks for users. */
    void pass(long millis) throws IOException {
        for (long left = millis; left > 0; left -= LOOK_MILLIS) {
            nowMillis += Math.min(left, LOOK_MILLIS);
            if (isObserver && noticeLagMillis == 0) {
                users.caughtUp(users.mark());
            }
            users.look();
        }
    }

    void log(String line) throws IOException {
        Files.writeString(
                accessLog, line + '\n', StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Logs the end of a request such as {@code PUT /access/acl}. */
    void log(String user, String route, int status) throws IOException {
        log(
                String.format(
                        Locale.ROOT,
                        "10.0.0.9 - %s [%td/%<tm/%<tY:%<tT +0000] \"%s HTTP/1.1\" %d 13",
                        user,
                        Instant.ofEpochMilli(nowMillis).atZone(ZoneOffset.UTC),
                        route.replace(" ", " /api2/json"),
                        status));
    }

    /** Saves a file as Proxmox does. */
    void save(int origin, Author by, String path, String text) {
        saveAs(node.materializer.tree().version(), origin, by, path, text);
    }

    /** The same with this process id in the name of the temporary file. */
    void saveAs(long pid, int origin, Author by, String path, String text) {
        Location temporary = Location.of(path + ".tmp." + pid);
        change(origin, by, new Mutation.Create(temporary));
        change(origin, by, new Mutation.Write(temporary, 0, text.getBytes(StandardCharsets.UTF_8)));
        change(origin, by, new Mutation.Rename(temporary, Location.of(path)));
    }

    void change(int origin, Author by, Mutation mutation) {
        long before = node.lastIndex();
        append(origin, by, mutation);
        if (origin == id && by.isApiWorker()) {
            // A mount names a rename by its target.
            Location at = mutation instanceof Mutation.Rename rename ? rename.to() : mutation.at();
            if (isObserver) {
                users.observed(by, mutation, at.path(), (nowMillis - noticeLagMillis) / 1000);
            } else {
                users.changed(by, mutation, at.path(), before);
            }
        }
    }

    void append(int origin, Author by, Mutation mutation) {
        Entry entry = new Entry(node.lastIndex() + 1, 0, origin, 0, nowMillis, by, mutation);
        try {
            node.journal.append(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertTrue(ledger.apply(entry).isDone(), mutation::toString);
    }

    /** The changes after an entry that the history lists, the oldest first. */
    List<Change> changesAfter(long index) throws IOException {
        try (HistoryView view = HistoryView.ofStopped(node.data(), ProgressListener.NONE)) {
            ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
            return view.newest(all, 1_000).stream()
                    .filter(change -> change.head().number() > index)
                    .toList();
        }
    }

    /** The user and the words of each change that {@code history} lists. */
    List<String> rows(String... selection) throws IOException {
        List<String> rows = new ArrayList<>();
        Stream<String> all = Stream.concat(Stream.of("--json", "--objects"), Stream.of(selection));
        for (String line : history(all.toArray(String[]::new))) {
            JsonNode change = StatusJson.parse(line);
            rows.add(
                    change.path("summary")
                            .valueStream()
                            .map(it ->
                                    it.path("object").asString()
                                            + ": "
                                            + it.path("what").asString())
                            .collect(
                                    Collectors.joining(
                                            "; ", change.at("/by/user").asString() + " ", "")));
        }
        return rows;
    }

    List<String> history(String... arguments) {
        List<String> all =
                new ArrayList<>(List.of("history", "--data-dir", node.data().toString()));
        all.addAll(List.of(arguments));
        return CommandRun.of(all.toArray(String[]::new)).out().lines().toList();
    }

    @Override
    public void close() throws IOException {
        try (node) {
            users.close();
        }
    }
}
