package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.audit.KnownHashes;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.TextTable;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trial;
import org.jpmxcfs.fuse.trial.TrialChange;
import org.jpmxcfs.fuse.trial.TrialFiles;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "try",
        description = {
            "Undo the next changes, unless they are confirmed in time.",
            "Edit files as usual, with any program, on any node; then run 'jpmxcfs"
                    + " confirm'. Otherwise the covered files are reverted, whoever has edited"
                    + " them. Guests' configurations, keys, locks, runtime state and the members"
                    + " of the cluster are never reverted."
        },
        footer = {
            "  jpmxcfs try",
            "  jpmxcfs try --for=30m firewall corosync.conf",
            "  jpmxcfs try --cancel"
        })
public final class TryCommand extends PrintingCommand {
    @Parameters(
            paramLabel = "PATH",
            description =
                    "Files and directories of the tree that are undone (default: firewall, sdn,"
                            + " storage.cfg, datacenter.cfg and corosync.conf). 'firewall' includes"
                            + " nodes/*/host.fw.")
    private List<String> paths = List.of();

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "How long to wait for the confirmation (default: ${DEFAULT-VALUE}).")
    private Duration length;

    @Option(
            names = "--status",
            description = "Show what the pending trial will revert, or how the last one ended.")
    private boolean isStatus;

    @Option(names = "--cancel", description = "Undo the changes now.")
    private boolean isCancel;

    @Mixin private TreeMountOption mountOption;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        if ((isStatus || isCancel) && !paths.isEmpty()) {
            throw misuse("give only one of --status, --cancel and PATH");
        }
        if (isStatus || isCancel) {
            requireAlone(isStatus ? "--status" : "--cancel", "--mount", "--json");
        }
        LiveMount mount = mountOption.find();
        Trials trials = trials(mount);
        if (isStatus) {
            showStatus(mount, trials);
        } else if (isCancel) {
            cancel(mount, trials);
        } else {
            begin(mount, trials);
        }
    }

    static Trials trials(LiveMount mount) throws UserException {
        return new Trials(mount.files(), () -> OpenPast.of(mount.data()), InstantSource.system());
    }

    private void begin(LiveMount mount, Trials trials) throws IOException {
        List<String> named = new ArrayList<>();
        for (String path : paths) {
            // Each node has a storage of this name, and a trial must not depend on the history.
            if (path.equals("local")) {
                throw new RefusedException(
                        "local has several meanings",
                        "give storage.cfg for the storage local, or local/ for this node's directory");
            }
            named.add(TreePath.of(path).name());
        }
        List<String> covered = named.isEmpty() ? trials.usualPaths() : trials.pathsFor(named);
        Trial trial = begin(mount, trials, length, covered, err);
        print(trial, List.of(beginningText(trial)));
    }

    /** Begins a trial on behalf of this process, and names members that take no part in it. */
    static Trial begin(
            LiveMount mount, Trials trials, Duration length, List<String> paths, PrintWriter err)
            throws IOException {
        List<String> ofPmxcfs = KnownHashes.missing(mount.status().order(), mount.data());
        Trial trial = trials.begin(Processes.self(), mount.status().daemon().node(), length, paths);
        if (!ofPmxcfs.isEmpty()) {
            err.println(
                    "jpmxcfs: %s: not known to run jpmxcfs; if a new corosync.conf cuts it off, copy the previous one to it"
                            .formatted(String.join(", ", ofPmxcfs)));
        }
        return trial;
    }

    static String beginningText(Trial trial) {
        Instant end = Instant.ofEpochMilli(trial.startMillis()).plusSeconds(trial.seconds());
        return "all edits of %s will be reverted at %s; keep them with 'jpmxcfs confirm'"
                .formatted(String.join(", ", trial.paths()), Facts.time(end));
    }

    private void print(Trial trial, List<String> lines) {
        if (json.isWanted()) {
            out.println(StatusJson.tree(trial));
        } else {
            lines.forEach(out::println);
        }
    }

    static String confirmedText(Trial trial) {
        return "the trial of %s is confirmed: all changes are kept".formatted(trial.user());
    }

    private void cancel(LiveMount mount, Trials trials) throws IOException {
        Trial undone = trials.cancel();
        print(undone, undone.outcomeLines());
        try {
            for (String line : undone.outcomeLines()) {
                mount.ask(Request.AddLogLine.warning(line));
            }
        } catch (UserException e) {
            note("the end of the trial is not in the cluster log: " + e.getMessage());
        }
    }

    private void showStatus(LiveMount mount, Trials trials) throws IOException {
        Optional<TrialFiles.Found> last = trials.records().find();
        NodeStatus.Trial pending = mount.status().trial();
        if (pending != null) {
            showPending(pending, preview(mount, trials));
        } else if (json.isWanted()) {
            out.println(last.isPresent() ? StatusJson.tree(last.get()) : "{}");
        } else {
            if (last.map(found -> found.stage().isLast()).orElse(true)) {
                out.println("no trial is pending");
            }
            last.map(TryCommand::lines).orElse(List.of()).forEach(out::println);
        }
    }

    private Optional<List<TrialChange>> preview(LiveMount mount, Trials trials) {
        try (OpenPast past = OpenPast.of(mount.data())) {
            return Optional.of(trials.preview(past));
        } catch (IOException e) {
            note("the authors of the changes are unknown: " + FailureText.of(e));
            return Optional.empty();
        }
    }

    private void showPending(NodeStatus.Trial pending, Optional<List<TrialChange>> preview) {
        if (json.isWanted()) {
            ObjectNode shown = StatusJson.tree(pending);
            preview.ifPresent(files ->
                    shown.putArray("files").addAll(files.stream().map(StatusJson::tree).toList()));
            out.println(shown);
            return;
        }
        out.printf(
                "the trial of %s on %s ends in %s; keep the changes with 'jpmxcfs confirm'%n",
                pending.user(), pending.node(), DurationText.format(pending.secondsLeft()));
        out.println("it covers " + String.join(", ", pending.paths()));
        if (preview.isEmpty()) {
            pending.changed().forEach(path -> out.println("changed: " + Printable.line(path)));
        } else if (preview.get().isEmpty()) {
            out.println("nothing has changed yet");
        } else {
            printFiles(preview.get());
        }
    }

    private void printFiles(List<TrialChange> files) {
        TextTable table = new TextTable("FILE", "CHANGED BY", "AT THE END");
        for (TrialChange file : files) {
            table.add(
                    List.of(
                            Printable.line(file.path()),
                            file.changedBy().isEmpty() ? "-" : String.join(", ", file.changedBy()),
                            file.reverted() ? "will be reverted" : "will stay: " + file.reason()));
        }
        table.print(out);
    }

    private static List<String> lines(TrialFiles.Found last) {
        return switch (last.stage()) {
            case PENDING -> List.of(beginningText(last.trial()));
            case UNDOING -> List.of("the changes are being reverted");
            case UNDONE -> last.trial().outcomeLines();
            case CONFIRMED -> List.of(confirmedText(last.trial()));
        };
    }
}
