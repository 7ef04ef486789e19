package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.ProgressListener;

/** A node on which users of Proxmox's API make changes, and on which root undoes them. */
final class UndoBench implements AutoCloseable {
    /** What one process does to the files. */
    @FunctionalInterface
    interface Work {
        void on(SharedFiles files) throws IOException;
    }

    /** A question to the planner. */
    @FunctionalInterface
    interface Planning<T> {
        T with(UndoPlanner undo) throws IOException;
    }

    private final StoredNode node;
    private final Path pvesh;
    private Optional<ProxmoxApi> api = Optional.empty();
    private Optional<ProxmoxRelease> release = Optional.empty();
    private int pid = 1_000;

    UndoBench(Path directory) throws IOException {
        node = StoredNode.open(directory);
        pvesh = directory.resolve("pvesh");
        for (String name : List.of("a", "b")) {
            files().makeDirectoriesAbove("nodes/" + name + "/qemu-server/x");
        }
        for (String name : List.of("firewall", "ha", TreePaths.LOCKS)) {
            files().makeDirectoriesAbove(name + "/x");
        }
    }

    SharedFiles files() {
        return node.files();
    }

    /** Runs a task of a user, and returns the number of its change. */
    long task(String user, String task, Work work) throws IOException {
        work.on(node.filesBy(new Author(0, Author.NO_LOGIN, ++pid, "task UPID:a:000", user, task)));
        return node.lastIndex();
    }

    long save(String path, String text) throws IOException {
        return save("anna@pve", path, text);
    }

    long save(String user, String path, String text) throws IOException {
        return task(user, "edit", files -> files.replace(path, Names.toBytes(text)));
    }

    long save(Author by, String path, String text) throws IOException {
        node.filesBy(by).replace(path, Names.toBytes(text));
        return node.lastIndex();
    }

    /** Without an author, and in a way that both Proxmox and scripts use. */
    long saveOfUnknownOrigin(String path, String text) throws IOException {
        return saveAsProxmoxDoes(Author.UNKNOWN, path, text);
    }

    long saveAsProxmoxDoes(Author by, String path, String text) throws IOException {
        SharedFiles files = node.filesBy(by);
        String temporary = path + ".tmp." + ++pid;
        files.replace(temporary, Names.toBytes(text));
        files.move(temporary, path);
        return node.lastIndex();
    }

    /** A gap in which some work was done; returns the entry that ends it. */
    long miss(Work unrecorded) throws IOException {
        return miss(unrecorded, InstantSource.system());
    }

    /** The same for a gap that ends at the time of a clock. */
    long miss(Work unrecorded, InstantSource end) throws IOException {
        node.miss(unrecorded::on, end);
        return node.lastIndex();
    }

    /** The join of a cluster that has these files; returns the entry that ends it. */
    long join(Work ofCluster) throws IOException {
        node.join(ofCluster::on);
        return node.lastIndex();
    }

    long withoutAuthor(Work work) throws IOException {
        work.on(node.filesBy(Author.UNKNOWN));
        return node.lastIndex();
    }

    /** What a program other than Proxmox does. */
    long byHand(Work work) throws IOException {
        work.on(node.filesBy(new Author(0, 0, ++pid, "sed")));
        return node.lastIndex();
    }

    long edit(String path, String text) throws IOException {
        return byHand(files -> files.replace(path, Names.toBytes(text)));
    }

    /** As a node of pmxcfs does it. */
    void saveWithoutAuthor(String path) throws IOException {
        node.filesBy(Author.UNKNOWN).replace(path, new byte[1]);
    }

    /** From now on, a script stands in for Proxmox's API and gives this answer to all questions. */
    void answerByApi(String json) throws IOException {
        answerByScript("echo '" + json + "'");
    }

    /** The same with a shell script, which gets the arguments of {@code pvesh}. */
    void answerByScript(String script) throws IOException {
        Files.writeString(pvesh, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(pvesh, PosixFilePermissions.fromString("rwx------"));
        api = Optional.of(new ProxmoxApi(pvesh));
    }

    void install(ProxmoxRelease installed) {
        release = Optional.of(installed);
    }

    /** Who has set each setting of a file. */
    Map<String, String> blame(String path) throws IOException {
        Subject subject = new Subject.OfPath(path);
        Map<String, String> authors = new TreeMap<>();
        try (HistoryView view = view()) {
            for (Blame line : view.blame(subject, node.lastIndex())) {
                authors.put(line.label(subject), line.setBy().orElseThrow().author());
            }
        }
        return authors;
    }

    String text(String path) throws IOException {
        return files().read(path).map(Names::ofBytes).orElse("(missing)");
    }

    Map<String, String> tree() throws IOException {
        return textsIn(files());
    }

    Map<String, String> treeAt(long index) throws IOException {
        try (OpenPast past = OpenPast.of(node.data());
                PastState then = past.at(index, ProgressListener.NONE)) {
            return textsIn(new SequencedFiles(then::tree, null));
        }
    }

    private static Map<String, String> textsIn(SharedFiles files) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        files.contents(List.of(""), _ -> true)
                .forEach((path, content) -> texts.put(path, Names.ofBytes(content)));
        return texts;
    }

    /** A line for each of the last hundred changes. */
    String story() throws IOException {
        return changes().stream()
                .map(change ->
                        change.head().number()
                                + " "
                                + change.head().label()
                                + " "
                                + ChangeWords.of(change))
                .collect(Collectors.joining("\n"));
    }

    UndoPlan plan(Planning<UndoPlan> planning) throws IOException {
        return plan(false, planning);
    }

    UndoPlan plan(boolean isForced, Planning<UndoPlan> planning) throws IOException {
        return plan(new UndoOptions(isForced), planning);
    }

    UndoPlan plan(UndoOptions options, Planning<UndoPlan> planning) throws IOException {
        return ask(options, planning);
    }

    private <T> T ask(UndoOptions options, Planning<T> planning) throws IOException {
        api.ifPresent(ProxmoxApi::forget);
        RestorationTarget target = new RestorationTarget(node.filesBy(root()), api, release, false);
        try (HistoryView view = view();
                OpenPast past = OpenPast.of(node.data())) {
            return planning.with(
                    new UndoPlanner(view, past, target, ProgressListener.NONE, options));
        }
    }

    /** The last hundred changes, oldest first. */
    List<Change> changes() throws IOException {
        try (HistoryView view = view()) {
            return view.newest(everything(), 100);
        }
    }

    /** What messages call a change. */
    String label(long number) throws IOException {
        try (HistoryView view = view()) {
            return view.change(number).orElseThrow().head().label();
        }
    }

    private Author root() {
        return new Author(0, Author.NO_LOGIN, pid + 1, "jpmxcfs");
    }

    UndoReport carryOut(UndoPlan plan) throws IOException {
        UndoReport report = plan.carryOut(UndoReport.of(plan), root(), Optional.empty());
        pid++;
        return report;
    }

    /** Undoes all changes after one, as {@code undo --since} does. */
    UndoReport undoAllAfter(long number) throws IOException {
        return undoAll(ChangeFilter.after(number, _ -> true));
    }

    UndoReport undoAll(ChangeFilter filter) throws IOException {
        return undoAll(wholeChanges(filter));
    }

    UndoReport undoAll(UndoSelection selection) throws IOException {
        SelectionPlan.Planner planner =
                retry -> ask(new UndoOptions(false), undo -> undo.ofAll(selection, retry));
        SelectionPlan first = planner.plan(SelectionPlan.Retry.NONE);
        UndoReport report =
                first.carryOut(UndoReport.of(first.plan()), root(), Optional.empty(), planner);
        pid++;
        return report;
    }

    /** Undoes a change, which must succeed, and returns the number of the undo. */
    long undo(long number) throws IOException {
        UndoReport report = carryOut(plan(undo -> undo.of(number)));
        assertTrue(report.done() && !report.written().isEmpty(), report.toString());
        try (HistoryView view = view()) {
            return view.newest(everything(), 1).getFirst().head().number();
        }
    }

    /** The message with which an undo is refused; it must leave all files as they are. */
    String refusal(long number) throws IOException {
        Map<String, String> before = tree();
        String message =
                assertThrows(RefusedException.class, () -> plan(undo -> undo.of(number)))
                        .getMessage();
        assertEquals(before, tree());
        return message;
    }

    /** What the undo of a change would do, a line for each object. */
    List<String> preview(long number) throws IOException {
        return PlanPreview.of(plan(undo -> undo.of(number)).files()).stream()
                .map(item -> item.object() + ": " + item.what())
                .toList();
    }

    RestorationPlan restoration(String path, long index, boolean isExact) throws IOException {
        return restoration(new Subject.OfPath(path), index, isExact).files();
    }

    Restoration restoration(Subject subject, long index, boolean isExact) throws IOException {
        try (HistoryView view = view();
                OpenPast past = OpenPast.of(node.data())) {
            RestorationTarget target =
                    new RestorationTarget(node.filesBy(root()), api, release, false);
            RestorationPlan files =
                    RestorationPlan.of(
                            past,
                            subject,
                            Moment.after(index),
                            target,
                            isExact,
                            () -> view,
                            ProgressListener.NONE);
            return Restoration.of(files, past.timeline(), index, past.timeOf(index));
        }
    }

    /** Returns why actions have failed, by path. */
    Map<String, String> carryOut(Restoration restoration) throws IOException {
        Map<String, String> troubles = new TreeMap<>();
        restoration.carryOut(
                restoration.preview(),
                root(),
                Optional.empty(),
                (action, trouble) -> trouble.ifPresent(why -> troubles.put(action.path(), why)));
        pid++;
        return troubles;
    }

    /** The guest that has an id now, or had it last. */
    Subject guest(long id) throws IOException {
        try (HistoryView view = view()) {
            return new Subject.OfGuest(
                    view.guests().find(Long.toString(id), OptionalLong.empty()).orElseThrow());
        }
    }

    Change change(long number) throws IOException {
        try (HistoryView view = view()) {
            return view.unabridged(number).orElseThrow();
        }
    }

    long lastIndex() {
        return node.lastIndex();
    }

    /** The lines that the history has for its newest change. */
    List<String> newestWords() {
        try (HistoryView view = view()) {
            return ChangeWords.of(view.newest(everything(), 1).getFirst()).stream()
                    .map(ChangeWords.Line::toString)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ChangeQuery everything() {
        return ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
    }

    /** Runs a query as a command does. */
    <T> T read(HistoryService.Query<T> query) throws IOException {
        return HistoryService.ofCommand(node.data(), Optional::empty, Optional::empty)
                .read(ProgressListener.NONE, query);
    }

    private HistoryView view() throws IOException {
        return HistoryView.ofStopped(node.data(), ProgressListener.NONE);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }

    /** The whole changes that a filter selects. */
    public static UndoSelection wholeChanges(ChangeFilter filter) {
        return new UndoSelection(filter, Subject.OfPath.EVERYTHING, Set.of());
    }
}
