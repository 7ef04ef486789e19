package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.HiddenFilesPlan;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.sqlite.RowRepair;

/**
 * One run of {@code db repair}. A database that no node has served is rewritten. A node that has
 * served one gets its hidden files as changes of its journal.
 */
final class DbRepair {
    private final YesOption yes;
    private final PrintWriter text;
    private final List<Moved> moved = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();

    /** What a repair has done, with the names of its backups. */
    record Report(String database, boolean repaired, List<Moved> moved, List<String> kept) {}

    record Moved(String from, String to) {}

    DbRepair(YesOption yes, PrintWriter text) {
        this.yes = yes;
        this.text = text;
    }

    /** Repairs a file, which may be the database of a node. */
    Report ofFile(Path file) throws IOException {
        Path real = file.toRealPath();
        for (Path name : List.of(file, real)) {
            DataDirectory data = new DataDirectory(name.getParent());
            if (name.equals(data.database()) && isOfNode(data)) {
                return ofNode(data);
            }
        }
        rewrite(real);
        return report(file);
    }

    /** A tree that a join has put aside has a journal too, but lies inside a data directory. */
    private static boolean isOfNode(DataDirectory data) {
        return Files.exists(data.lockFile())
                || (Files.exists(data.journal())
                        && Files.notExists(
                                new DataDirectory(data.path().resolve("..")).lockFile()));
    }

    Report ofNode(DataDirectory data) throws IOException {
        DataDirOption.requireDatabase(data);
        if (Files.exists(data.observerMark())) {
            throw new UserException(
                    "%s belongs to an observer, which only follows pmxcfs; name the data directory of pmxcfs with --data-dir"
                            .formatted(data));
        }
        Optional<LiveMount> inCluster = runningInCluster(data);
        if (inCluster.isPresent()) {
            List<HiddenFilesCopy> copies = HiddenFilesCopy.in(data.path());
            restore(copies, inCluster.get().files());
            LiveMount.flush(data);
            markRepaired(copies);
        } else {
            DataDirLock held = DataDirLock.take(data);
            try (held) {
                repairStopped(data);
            }
        }
        return report(data.database());
    }

    /** All nodes of a cluster need the files, so there they are written through the mount. */
    private static Optional<LiveMount> runningInCluster(DataDirectory data) throws IOException {
        Optional<Path> point = DataDirLock.mountPoint(data);
        if (point.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(LiveMount.at(point.get()))
                .filter(mount -> mount.status().order().inCluster().isPresent());
    }

    private void repairStopped(DataDirectory data) throws IOException {
        if (NodeState.isMember(data)) {
            throw new UserException(
                    "%s: this node is a member of a cluster, whose tree only a running node can change; start it, and run this again"
                            .formatted(data));
        }
        if (!isContinuedByJournal(data)) {
            rewrite(data.database());
            if (HiddenFilesCopy.in(data.path()).isEmpty()) {
                return;
            }
        }
        List<HiddenFilesCopy> copies;
        try (StoppedNode node = StoppedNode.open(data, text::println)) {
            copies = HiddenFilesCopy.in(data.path()); // the opening may have made one
            restore(copies, node.files());
        }
        markRepaired(copies);
    }

    /** A rewrite would count as an edit, and supersede the changes that only the journal has. */
    private static boolean isContinuedByJournal(DataDirectory data) throws IOException {
        if (!ReadOnlyJournal.isIn(data.journal())) {
            return false;
        }
        StartDecision start = Recovery.withDefaults(data, _ -> {}).decide(Optional.empty());
        return start.mode() != StartDecision.Mode.REFUSED
                && start.tree() != StartDecision.Tree.CHANGED_DATABASE;
    }

    private void rewrite(Path database) throws IOException {
        if (LiveDatabase.isOpenForWriting(database)) {
            throw new UserException(
                    database
                            + " is open in another program; stop that program, and run this again");
        }
        try (RowRepair repair = new RowRepair(database)) {
            if (isApproved(repair.prepare())) {
                noteKept(repair.commit(Instant.now()));
            }
        }
    }

    private void restore(List<HiddenFilesCopy> copies, SharedFiles tree) throws IOException {
        HiddenFilesPlan plan = new HiddenFilesPlan(copies, tree);
        if (isApproved(plan.moves())) {
            plan.carryOut();
        }
    }

    /** Shows a plan and asks; false if the plan is empty. */
    private boolean isApproved(List<RowRepair.Move> moves) throws UserException {
        if (moves.isEmpty()) {
            return false;
        }
        text.println("the repair puts into the tree:");
        for (RowRepair.Move move : moves) {
            Moved one = new Moved(Printable.name(move.from()), Printable.name(move.to()));
            text.println(
                    "  " + one.to() + (one.to().equals(one.from()) ? "" : ", from " + one.from()));
            moved.add(one);
        }
        text.flush();
        yes.ask("Repair?");
        return true;
    }

    private void markRepaired(List<HiddenFilesCopy> copies) throws IOException {
        for (HiddenFilesCopy copy : copies) {
            noteKept(copy.markRepaired());
        }
    }

    private void noteKept(Path backup) {
        text.println("backed up the original rows as " + backup);
        kept.add(backup.toString());
    }

    private Report report(Path database) {
        boolean isRepaired = !kept.isEmpty();
        text.println(database + (isRepaired ? ": repaired" : ": no file is hidden"));
        return new Report(database.toString(), isRepaired, moved, kept);
    }
}
