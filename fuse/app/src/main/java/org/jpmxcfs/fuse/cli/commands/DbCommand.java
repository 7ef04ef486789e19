package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.backup.BackupTarget;
import org.jpmxcfs.fuse.backup.ReadableDatabase;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.stopped.NextStart;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StartFacts;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.node.MachineAccess;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseCheck;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.Finding;
import org.jpmxcfs.materializer.sqlite.SkippedFile;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "db",
        description = "Copy, replace, edit, check or repair the database config.db.",
        footer = "  jpmxcfs db export /root/backup.db")
public final class DbCommand extends CommandGroup {
    private static final Logger LOG = LoggerFactory.getLogger(DbCommand.class);
    private static final long NEWEST = -1;
    private static final String FILE_DESCRIPTION =
            "The new file, mode 0600. It replaces an export of this tree; one of another tree is"
                    + " renamed.";

    /** A file that was written; {@code index} is null where its last entry is not known. */
    private record Written(String file, Long index, long fileBytes) {}

    /** An import, with the names under which the former database and journal were kept. */
    private record Imported(String database, String source, List<String> kept) {}

    @Command(
            name = "backup",
            description = {
                "Like 'db export', but fail if the journal is damaged.",
                "The file has every change that was acknowledged before the command began."
            },
            footer = "  jpmxcfs db backup /root/backup.db")
    void backup(
            @Mixin NodeDirOption dataDir,
            // The daily timer names the file that 'health' reads.
            @Option(names = "--record", paramLabel = "FILE", hidden = true) Path recordFile,
            @Parameters(paramLabel = "FILE", description = FILE_DESCRIPTION) Path file,
            @Mixin JsonOption json)
            throws IOException {
        Instant now = Instant.now();
        Optional<BackupRecord> record =
                recordFile == null ? Optional.empty() : BackupRecord.beginExport(recordFile, now);
        DataDirectory data = dataDir.withDatabase();
        Path target = OutputFile.ofDatabase(file, data);
        Long reached = writeExport(target, copy -> write(data, copy, err())).orElse(null);
        if (record.isPresent()) {
            record.get().end(recordFile, now, null);
        }
        long bytes = Files.size(target);
        String extent = reached == null ? "" : " up to entry " + reached;
        json.text().printf("%s: written%s, %s%n", target, extent, Facts.size(bytes));
        json.print(new Written(target.toString(), reached, bytes));
    }

    /**
     * Writes the whole state to a file. Returns the last entry that it holds; empty if the state is
     * that of a database which another program wrote last.
     */
    public static Optional<Long> write(DataDirectory data, Path target, PrintWriter err)
            throws IOException {
        Optional<Long> reached = writeState(data, target, err);
        warnOfHiddenFiles(data, target, err);
        return reached;
    }

    /** A copy of the rows has the hidden ones, too; a tree from the journal lacks them. */
    private static void warnOfHiddenFiles(DataDirectory data, Path copy, PrintWriter err) {
        Path source = DataDirLock.isTakenByPmxcfs(data) ? copy : data.database();
        Optional<String> warning =
                Files.exists(data.observerMark())
                        ? hiddenBesideObserver(data)
                        : HiddenFiles.warning(
                                data, HiddenFiles.in(source, false), HiddenFiles.repairOf(data));
        warning.ifPresent(line -> err.println("jpmxcfs: " + line));
    }

    private static Optional<String> hiddenBesideObserver(DataDirectory data) {
        try {
            Optional<Path> point = DataDirLock.mountPoint(data);
            return point.isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(LiveMount.at(point.get()).status().database())
                            .map(NodeStatus.Database::hiddenFiles)
                            .filter(line -> !line.isEmpty());
        } catch (UserException silent) {
            return Optional.empty(); // the export does not depend on the daemon
        }
    }

    private static Optional<Long> writeState(DataDirectory data, Path target, PrintWriter err)
            throws IOException {
        if (!DataDirLock.isTakenByPmxcfs(data)) {
            Optional<Long> rebuilt = exportIfRebuilt(data, target, err);
            if (rebuilt.isPresent()) {
                return rebuilt;
            }
            if (!isJournalOutdated(data)) {
                return Optional.of(replayJournal(data, target, err));
            }
        }
        exportDatabase(data, target);
        return Optional.empty();
    }

    /** A prediction that fails must not prevent an export from the database. */
    private static Optional<Long> exportIfRebuilt(
            DataDirectory data, Path target, PrintWriter err) {
        try (ProgressLine progress = ProgressLine.on(err, "reading the journal")) {
            return NextStart.exportIfRebuilt(data, target, progress);
        } catch (IOException e) {
            LOG.debug("cannot check {} against the journal", data.database(), e);
            return Optional.empty();
        }
    }

    private <T> T writeExport(Path target, BackupTarget.Writer<T> writer) throws IOException {
        BackupTarget.Outcome<T> outcome =
                new BackupTarget(target, BackupTarget.Format.EXPORT).write(writer);
        outcome.notice().ifPresent(notice -> err().println("jpmxcfs: " + notice));
        return outcome.result();
    }

    /** Whether the next start would take the database as it is. */
    private static boolean isJournalOutdated(DataDirectory data) throws IOException {
        return !Files.isDirectory(data.journal())
                || (DataDirLock.mountPoint(data).isEmpty()
                        && !NodeState.isMember(data)
                        && isOfAnotherProgram(DatabaseOrigin.of(data.database())));
    }

    private static boolean isOfAnotherProgram(DatabaseOrigin origin) {
        return origin.kind() == DatabaseOrigin.Kind.PMXCFS
                || origin.kind() == DatabaseOrigin.Kind.EDITED;
    }

    private static void exportDatabase(DataDirectory data, Path target) throws IOException {
        try (ReadableDatabase database = ReadableDatabase.of(data.database())) {
            Backups.exportTo(database.path(), target);
        }
    }

    private static long replayJournal(DataDirectory data, Path target, PrintWriter err)
            throws IOException {
        try (StoredHistory stored = StoredHistory.open(DataDirOption.requireJournal(data));
                ProgressLine progress = ProgressLine.on(err, "reading the journal")) {
            return new DatabaseRebuild(
                            stored.finalEntries(), stored.journal().id(), data.database())
                    .exportTo(target, NEWEST, progress);
        }
    }

    @Command(
            name = "export",
            description = {
                "Write the tree to a database that jpmxcfs and pmxcfs can start from.",
                "Works while either of them runs, and after a crash. It has every acknowledged"
                        + " change, unless it warns that the journal is damaged."
            },
            footer = "  jpmxcfs db export /root/backup.db")
    void export(
            @Mixin NodeDirOption dataDir,
            @Parameters(paramLabel = "FILE", description = FILE_DESCRIPTION) Path file,
            @Mixin JsonOption json)
            throws IOException {
        DataDirectory data = dataDir.withDatabase();
        Path target = OutputFile.ofDatabase(file, data);
        writeExport(
                target,
                copy -> {
                    if (DataDirLock.isTakenByPmxcfs(data) || !exportWithJournal(data, copy)) {
                        exportDatabase(data, copy);
                    }
                    warnOfHiddenFiles(data, copy, err());
                    return copy;
                });
        long bytes = Files.size(target);
        json.text().println(target + ": written, " + Facts.size(bytes));
        json.print(new Written(target.toString(), null, bytes));
    }

    /**
     * Exports a node whose database lacks changes that its journal has. Returns false if the
     * database alone has to do: an export must also work where the journal is damaged.
     */
    private boolean exportWithJournal(DataDirectory data, Path target) {
        if (exportIfRebuilt(data, target, err()).isPresent()) {
            return true;
        }
        try {
            if (tryFlush(data)
                    || !ReadOnlyJournal.isIn(data.journal())
                    || !StoppedNode.isJournalAhead(data, DatabaseOrigin.of(data.database()))) {
                return false;
            }
            replayJournal(data, target, err());
            return true;
        } catch (IOException e) {
            err().println(
                            "jpmxcfs: the export may lack the newest changes, because the journal cannot be used: %s; see 'jpmxcfs journal verify'"
                                    .formatted(FailureText.of(e)));
            return false;
        }
    }

    /** Asks a running daemon to update its database; false if there is none, or it fails. */
    private boolean tryFlush(DataDirectory data) {
        if (DataDirLock.mountPoint(data).isEmpty()) {
            return false;
        }
        try {
            LiveMount.flush(data);
            return true;
        } catch (UserException failed) {
            err().println(
                            "jpmxcfs: the daemon does not update its database, so the export reads the journal; see 'jpmxcfs health'");
            return false;
        }
    }

    @Command(
            name = "import",
            description = {
                "Replace the whole tree with a backup, or with the config.db of a"
                        + " Proxmox node.",
                "Stop the service first. The present database and journal are kept under dated"
                        + " names.",
                "With --accept-edits they stay in use, so the earlier history can still"
                        + " be restored."
            },
            footer = {
                "  jpmxcfs db import /root/backup.db",
                "  jpmxcfs db import --accept-edits /var/lib/pve-cluster/config.db.edited"
            })
    void importFrom(
            @Mixin DataDirOption dataDir,
            @Parameters(paramLabel = "FILE", description = "The backup; it is not changed.")
                    Path file,
            @Option(
                            names = "--accept-edits",
                            description =
                                    "Accept the rows whoever wrote them, and record what differs as one change.")
                    boolean acceptEdits,
            @Mixin JsonOption json)
            throws IOException {
        Path source = file.toAbsolutePath().normalize();
        dataDir.locked(data -> {
            requireNoMember(data);
            List<String> kept = List.of();
            if (acceptEdits && ReadOnlyJournal.isIn(data.journal())) {
                HiddenFiles.requireNone(source, HiddenFiles.in(source, true));
                takeOver(data, source, json.text());
            } else {
                kept = replace(data, source, acceptEdits, json.text());
            }
            json.print(new Imported(data.database().toString(), source.toString(), kept));
        });
    }

    /** Returns the names under which the former files are kept. */
    private static List<String> replace(
            DataDirectory data, Path source, boolean acceptEdits, PrintWriter text)
            throws IOException {
        Instant now = Instant.now();
        List<String> kept = new ArrayList<>();
        Optional<Path> database =
                Backups.importFrom(
                        source,
                        data.database(),
                        acceptEdits,
                        now,
                        copy -> HiddenFiles.requireNone(source, HiddenFiles.in(copy, false)));
        if (database.isPresent()) {
            text.println("backed up the old database as " + database.get());
            kept.add(database.get().toString());
        }
        // The history in the old journal does not belong to this state.
        for (Path old : List.of(data.journal(), data.base())) {
            Optional<Path> copy = DatedCopy.put(old, now);
            if (copy.isPresent()) {
                text.println("backed up " + old.getFileName() + " as " + copy.get());
                kept.add(copy.get().toString());
            }
        }
        text.println(data.database() + ": imported from " + source);
        return kept;
    }

    @Command(
            name = "edit",
            description = {
                "Open a copy of the database in sqlite3, and apply your edits to the tree.",
                "Stop the service first. The edit is one change of the journal, which"
                        + " can be undone; if sqlite3 ends with an error, nothing is applied."
            },
            footer = {
                "  jpmxcfs db edit",
                "  echo \"DELETE FROM tree WHERE name = 'corosync.conf'\" | jpmxcfs db edit"
            })
    void edit(
            @Mixin DataDirOption dataDir,
            @Option(
                            names = "--editor",
                            paramLabel = "COMMAND",
                            defaultValue = "sqlite3",
                            description = "What opens the copy (default: ${DEFAULT-VALUE}).")
                    String editor)
            throws IOException {
        DataDirOption.requireJournal(dataDir.directory());
        dataDir.locked(data -> edit(data, editor));
    }

    private void edit(DataDirectory data, String editor) throws IOException {
        Path copy = data.database().resolveSibling("config.db.editing");
        try {
            requireNoMember(data);
            // Opening and closing the node writes all changes of the journal to the database.
            StoppedNode.open(data, out()::println).close();
            Backups.exportTo(data.database(), copy);
            openEditor(editor, copy);
            keepIfRefused(copy);
            takeOver(data, copy, out());
        } finally {
            Backups.discard(copy);
        }
    }

    /** Refuses an edit that hides files, and keeps it, so that the work is not lost. */
    private static void keepIfRefused(Path edited) throws IOException {
        List<SkippedFile> hidden = HiddenFiles.in(edited, true);
        if (hidden.isEmpty()) {
            return;
        }
        Path kept = DatedCopy.nameOf(edited, Instant.now());
        Backups.copyWhole(edited, kept);
        String remedy =
                "nothing was imported: delete these rows with sqlite3 or run 'jpmxcfs db repair %1$s', then run 'jpmxcfs db import --accept-edits --data-dir %2$s %1$s'"
                        .formatted(ShellWord.of(kept), ShellWord.of(edited.getParent()));
        throw new UserException(HiddenFiles.describe(kept, hidden, remedy).orElseThrow());
    }

    private static void openEditor(String editor, Path copy) throws UserException {
        int status;
        try {
            status = PrintingCommand.run(new ProcessBuilder(editor, copy.toString()).inheritIO());
        } catch (IOException e) {
            throw new UserException(
                    "%s cannot be run; install it ('apt install sqlite3'), or name another program with --editor"
                            .formatted(editor),
                    e);
        }
        if (status != 0) {
            throw new UserException(
                    editor + " exited with status " + status + ": nothing was imported");
        }
    }

    @Command(
            name = "repair",
            description = {
                "Bring back the files that duplicate, orphaned or invalid rows hide.",
                "Stop the service first, unless 'health' reports the files on a node of a cluster. Directories of one name are merged. A file whose path or guest id is taken, or that has no path, goes to priv/lost+found. It shows its plan, asks, and keeps a backup."
            },
            footer = {"  jpmxcfs db repair", "  jpmxcfs db repair /root/backup.db"})
    void repair(
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            description =
                                    "Another database, such as a backup (default: that of the node).")
                    Path file,
            @Mixin DataDirOption dataDir,
            @Mixin YesOption yes,
            @Mixin JsonOption json)
            throws IOException {
        DbRepair repair = new DbRepair(yes, json.text());
        json.print(
                file == null ? repair.ofNode(dataDir.directory()) : repair.ofFile(existing(file)));
    }

    @Command(
            name = "check",
            description = {
                "Check the database and the tree in it; exit status 1 if it is damaged or missing.",
                "Without FILE, also say what the next start does with the files that are there."
            },
            footer = {"  jpmxcfs db check", "  jpmxcfs db check /root/backup.db"})
    int check(
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            description =
                                    "Another database, such as a backup (default: that of the node).")
                    Path file,
            @Option(
                            names = "--corosync-conf",
                            paramLabel = "FILE",
                            defaultValue = MachineAccess.COROSYNC_CONF,
                            description =
                                    "The configuration of Corosync that the next start finds (default:"
                                            + " ${DEFAULT-VALUE}).")
                    Path corosyncConf,
            @Mixin NodeDirOption dataDir,
            @Mixin JsonOption json)
            throws IOException {
        Path database = file == null ? ofNode(dataDir.find()) : existing(file);
        NextStart next = file == null ? predict(dataDir.find(), corosyncConf) : null;
        String nextStart = next == null ? null : text(next);
        List<Finding> findings = new ArrayList<>();
        DatabaseOrigin.Kind origin;
        List<SkippedFile> hidden;
        try (ReadableDatabase readable = ReadableDatabase.of(database)) {
            findings.addAll(
                    file == null
                            ? findingsOfNode(readable.path())
                            : DatabaseCheck.check(readable.path()));
            origin = DatabaseOrigin.of(readable.path()).kind();
            boolean isEdited =
                    next != null
                            && origin != DatabaseOrigin.Kind.OURS
                            && Files.exists(dataDir.find().journal());
            hidden = HiddenFiles.in(readable.path(), isEdited);
        }
        boolean isRebuilt = next != null && next.decision().tree() == StartDecision.Tree.JOURNAL;
        if (SqliteStore.hasFailed(database)) {
            findings.add(
                    new Finding(
                            Finding.Severity.DAMAGE,
                            "a write to it has failed, so the disk may lack a part of it"));
        } else if (isRebuilt && !hasDamage(findings)) {
            findings.add(
                    new Finding(
                            Finding.Severity.DAMAGE,
                            "it cannot be written, or does not match the journal"));
        }
        if (!isRebuilt) {
            HiddenFiles.describe(database, hidden, HiddenFiles.repairOf(database))
                    .ifPresent(text -> findings.add(new Finding(Finding.Severity.DAMAGE, text)));
        }
        if (file == null && Files.notExists(dataDir.find().observerMark())) {
            HiddenFiles.warning(dataDir.find(), List.of(), HiddenFiles.repairOf(dataDir.find()))
                    .ifPresent(text -> findings.add(new Finding(Finding.Severity.WARNING, text)));
        }
        boolean isDamaged = hasDamage(findings);
        List<Found> found = findings.stream().map(Found::of).toList();
        if (json.isWanted()) {
            Checked checked = new Checked(database.toString(), !isDamaged, found, nextStart);
            out().println(StatusJson.tree(checked));
        } else {
            found.forEach(one -> out().println(one.severity + ": " + one.text));
            out().println(database + ": " + verdict(origin, findings, isRebuilt));
            if (nextStart != null) {
                out().println("next start: " + nextStart);
            }
        }
        return isDamaged ? 1 : 0;
    }

    private static boolean hasDamage(List<Finding> findings) {
        return findings.stream().anyMatch(one -> one.severity() == Finding.Severity.DAMAGE);
    }

    /**
     * A node's file that is no database is a finding, so that the next start is still predicted.
     */
    private static List<Finding> findingsOfNode(Path database) throws StoreException {
        if (Files.notExists(database)) {
            return List.of(new Finding(Finding.Severity.DAMAGE, database + " is missing"));
        }
        try {
            return DatabaseCheck.check(database);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            return List.of(new Finding(Finding.Severity.DAMAGE, e.fault()));
        }
    }

    private record Checked(
            String database, boolean intact, List<Found> findings, String nextStart) {}

    private record Found(String severity, String text) {
        static Found of(Finding finding) {
            return new Found(finding.severity().name().toLowerCase(Locale.ROOT), finding.text());
        }
    }

    private static Path ofNode(DataDirectory data) throws UserException {
        DataDirOption.requireAllowed(data.database());
        return Files.isDirectory(data.journal())
                ? data.database()
                : DataDirOption.requireDatabase(data).database();
    }

    private static Path existing(Path file) throws UserException {
        DataDirOption.requireAllowed(file);
        if (!Files.isRegularFile(file)) {
            throw new UserException(file + " is not a file; name a database, such as a backup");
        }
        return file.toAbsolutePath().normalize();
    }

    private NextStart predict(DataDirectory data, Path corosyncConf) throws IOException {
        try (ProgressLine progress = ProgressLine.on(err(), "reading the journal")) {
            return NextStart.predict(
                    data,
                    NodeNameOption.ofHost(),
                    StartFacts.Conf.ofHost(corosyncConf),
                    Examination.Depth.PREDICTION,
                    progress);
        }
    }

    private static String text(NextStart next) {
        StartDecision decision = next.decision();
        if (decision.mode() == StartDecision.Mode.REFUSED) {
            return "refused: " + decision.summary();
        }
        List<String> parts = new ArrayList<>(List.of(decision.summary()));
        parts.addAll(next.findings());
        boolean isNewTree =
                decision.tree() == StartDecision.Tree.EMPTY
                        || decision.tree() == StartDecision.Tree.OF_CLUSTER;
        boolean isUsual =
                decision.tree() == StartDecision.Tree.DATABASE && next.findings().isEmpty();
        if (!isNewTree && !isUsual) {
            parts.add(next.outcome());
        }
        parts.addAll(decision.warnings());
        return String.join("; ", parts);
    }

    private static String verdict(
            DatabaseOrigin.Kind origin, List<Finding> findings, boolean isRebuilt) {
        return switch (origin) {
            case MISSING -> "missing";
            case BAD_ROWS, EDITED -> isRebuilt ? "damaged" : "changed since jpmxcfs last wrote it";
            default ->
                    hasDamage(findings)
                            ? "damaged"
                            : findings.isEmpty() ? "intact" : "usable, with the warnings above";
        };
    }

    /** Takes the rows of an edited database, maybe its own, over into a stopped and locked node. */
    private static void takeOver(DataDirectory data, Path file, PrintWriter text)
            throws IOException {
        if (file.equals(data.database())) {
            Recovery.withDefaults(data, text::println).acceptEdits();
            return;
        }
        try (StoppedNode node = StoppedNode.open(data, text::println)) {
            node.importDatabase(file).forEach(line -> text.println(file + ": " + line));
        }
    }

    private static void requireNoMember(DataDirectory data) throws IOException {
        if (NodeState.isMember(data)) {
            throw new UserException(
                    "%s: this node is a member of a cluster, and must have the same tree as the others: change files through the mount, or leave the cluster first with 'jpmxcfs cluster leave --to-local'"
                            .formatted(data));
        }
    }
}
