package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.ArchiveCheck;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DataReport;
import org.jpmxcfs.fuse.data.DatabaseFingerprint;
import org.jpmxcfs.fuse.data.DatabaseVerdict;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StartFacts;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Predicts what a start without options does with a data directory, and changes nothing in it.
 *
 * @param findings what is wrong with the journal and its archive
 * @param readable the entries of the journal between its gaps
 * @param outcome what the directory's files allow, regardless of {@code corosync.conf}: the served
 *     tree and what to run, or the refusal
 * @param canServe whether they allow a start without a repair
 */
public record NextStart(
        StartDecision decision,
        List<String> findings,
        List<EntryRange> readable,
        String outcome,
        boolean canServe) {

    /** The prediction for a machine without a {@code corosync.conf}. */
    public static NextStart ofFiles(
            DataDirectory data, Examination.Depth depth, ProgressListener progress)
            throws IOException {
        return predict(data, "", Conf.NONE, depth, progress);
    }

    /**
     * Looks at copies of the files, since SQLite changes what lies beside a database when it is
     * read.
     */
    public static NextStart predict(
            DataDirectory data,
            String nodeName,
            Conf host,
            Examination.Depth depth,
            ProgressListener progress)
            throws IOException {
        NodeRecord node = NodeRecord.of(data);
        Path directory = Files.createTempDirectory("jpmxcfs-check");
        DataDirectory copy = new DataDirectory(directory);
        UnaryOperator<String> original = text -> text.replace(copy.toString(), data.toString());
        try {
            copy(data, node, copy);
            Optional<MarkFile> marks = marksOf(node, copy);
            Examination examination =
                    Recovery.withDefaults(copy, told -> {}, progress).examination();
            StartFacts.Stored stored = examination.examine(marks, depth);
            Optional<String> cluster =
                    marks.isPresent()
                            ? Optional.of(ClusterFiles.in(copy).load().clusterName())
                            : Optional.empty();
            StartDecision decision =
                    node.state().equals(new NodeState.Member(true))
                            ? StartDecision.refused(StoredMember.servedAlone(data))
                            : StartDecision.of(
                                    new StartFacts(
                                            nodeName,
                                            Engine.AUTO,
                                            stored,
                                            examination.storedConf(),
                                            host,
                                            cluster));
            DataReport report = examination.report();
            Optional<String> ofArchive =
                    depth == Examination.Depth.START ? Optional.empty() : firstFaultOfArchive(data);
            return new NextStart(
                    new StartDecision(
                            decision.tree(),
                            decision.mode(),
                            original.apply(decision.summary()),
                            decision.warnings()),
                    Stream.concat(report.findings().stream().map(original), ofArchive.stream())
                            .toList(),
                    report.readable(),
                    original.apply(outcome(report, depth, ofArchive.isPresent())),
                    report.refusal().isEmpty());
        } catch (JournalException e) {
            String reason = original.apply(e.getMessage());
            return new NextStart(
                    StartDecision.refused(reason),
                    List.of(reason),
                    List.of(),
                    "a start is refused: " + reason,
                    false);
        } finally {
            FileTree.delete(directory);
        }
    }

    /**
     * Exports the journal's tree if a crash or a failed write has left a database that the next
     * start would rebuild. Returns its last entry; empty if nothing was written.
     */
    public static Optional<Long> exportIfRebuilt(
            DataDirectory data, Path target, ProgressListener progress) throws IOException {
        if (!DatabaseFingerprint.isLeftOpen(data)
                || DataDirLock.mountPoint(data).isPresent()
                || !ReadOnlyJournal.isIn(data.journal())) {
            return Optional.empty();
        }
        NodeRecord node = NodeRecord.of(data);
        DataDirectory copy = new DataDirectory(Files.createTempDirectory("jpmxcfs-check"));
        try {
            copy(data, node, copy);
            StartFacts.Stored stored =
                    Recovery.withDefaults(copy, told -> {}, progress)
                            .examination()
                            .examine(marksOf(node, copy), Examination.Depth.START);
            if (stored.database() != DatabaseVerdict.DAMAGED
                    || stored.journal() != StartFacts.Journal.WHOLE) {
                return Optional.empty();
            }
            Backups.exportTo(copy.rebuilt(), target);
            return Optional.of(DatabasePosition.indexOf(copy.rebuilt()));
        } finally {
            FileTree.delete(copy.path());
        }
    }

    private static Optional<MarkFile> marksOf(NodeRecord node, DataDirectory copy)
            throws IOException {
        return node.state().equals(new NodeState.Member(false))
                ? Optional.of(MarkFile.open(copy.mark()))
                : Optional.empty();
    }

    /** Reads the whole archive. Its damage never affects a start. */
    public static Optional<String> firstFaultOfArchive(DataDirectory data) {
        try {
            if (!data.archive().exists() || !StoredHistory.isIn(data)) {
                return Optional.empty();
            }
            try (StoredHistory stored = StoredHistory.open(data)) {
                return stored.archiveCheck().faults(record -> {}).stream()
                        .findFirst()
                        .map(ArchiveCheck.Fault::sentence);
            }
        } catch (IOException e) {
            return Optional.of(
                    "the archive of the history cannot be checked: " + FailureText.of(e));
        }
    }

    /** Stands for a prediction that has failed. */
    public static NextStart unknown(List<String> findings, String reason) {
        return new NextStart(
                StartDecision.refused(reason),
                findings,
                List.of(),
                "the next start cannot be predicted: " + reason,
                false);
    }

    /** The findings and the outcome in one line. */
    public String text() {
        return Stream.concat(
                        findings.stream().filter(finding -> !outcome.contains(finding)),
                        Stream.of(outcome))
                .collect(Collectors.joining("; "));
    }

    private static String outcome(
            DataReport report, Examination.Depth depth, boolean isArchiveDamaged) {
        if (report.refusal().isPresent()) {
            return "a start is refused: " + report.refusal().get();
        }
        String served = "the data directory yields " + report.served();
        boolean isWhole = depth == Examination.Depth.WHOLE;
        if (report.openGap().isPresent() && isWhole) {
            return served + "; the history cannot be repaired: " + report.remedyOfGap();
        }
        boolean needsRepair = isWhole ? !report.repairs().isEmpty() : report.openGap().isPresent();
        return needsRepair || isArchiveDamaged
                ? served + "; with the daemon stopped, run " + report.repairCommand()
                : served;
    }

    /** Copies the database, and links the other files. */
    static void copy(DataDirectory data, NodeRecord node, DataDirectory copy) throws IOException {
        boolean isServed = DataDirLock.mountPoint(data).isPresent();
        if (isServed) {
            Backups.copyWhole(data.database(), copy.database()); // the daemon writes it
        }
        List<Path> files = new ArrayList<>(data.treeFiles());
        files.add(data.cluster());
        for (Path file : files) {
            Optional<Path> source = node.source(data, file);
            Path target = copy.path().resolve(file.getFileName());
            boolean isDatabase = file.toString().startsWith(data.database().toString());
            // The records of a running daemon may already be ahead of the copy.
            boolean isRecord = file.equals(data.fingerprint()) || file.equals(data.reached());
            if (source.isEmpty() || (isServed && (isDatabase || isRecord))) {
                continue;
            }
            if (isDatabase || file.equals(data.fingerprint())) {
                Backups.copyReadable(source.get(), target);
                Files.setLastModifiedTime(target, Files.getLastModifiedTime(source.get()));
            } else {
                Files.createSymbolicLink(target, source.get().toAbsolutePath());
            }
        }
    }
}
