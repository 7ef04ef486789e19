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
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trial;
import org.jpmxcfs.fuse.trial.TrialFiles;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "try",
        description = {
            "Undo the next changes, unless they are confirmed in time.",
            "Edit files as usual, with any program, on any node; then run 'jpmxcfs"
                    + " confirm'. Guests' configurations, keys, locks and runtime state are"
                    + " never undone, nor files that another user has changed."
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
                    "Files and directories of the tree that are undone (default: firewall, nodes/*/host.fw, sdn,"
                            + " storage.cfg, datacenter.cfg and corosync.conf).")
    private List<String> paths = List.of();

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "How long to wait for the confirmation (default: ${DEFAULT-VALUE}).")
    private Duration length;

    @Option(names = "--status", description = "Show the pending trial, or how the last one ended.")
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
            cancel(trials);
        } else {
            begin(mount, trials);
        }
    }

    static Trials trials(LiveMount mount) throws UserException {
        return new Trials(mount.files(), () -> OpenPast.of(mount.data()), InstantSource.system());
    }

    private void begin(LiveMount mount, Trials trials) throws IOException {
        List<String> covered = new ArrayList<>();
        for (String path : paths) {
            covered.add(TreePath.of(path).name());
        }
        Trial trial =
                begin(
                        mount,
                        trials,
                        length,
                        covered.isEmpty() ? trials.usualPaths() : covered,
                        err);
        for (String path : covered) {
            trials.absence(path).ifPresent(this::note);
        }
        print(trial, beginningText(trial));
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
        return "changes of %s are undone at %s; keep them with 'jpmxcfs confirm'"
                .formatted(String.join(", ", trial.paths()), Facts.time(end));
    }

    private void print(Trial trial, String text) {
        out.println(json.isWanted() ? StatusJson.tree(trial) : text);
    }

    private void cancel(Trials trials) throws IOException {
        Trial undone = trials.cancel();
        print(undone, undone.outcomeText());
    }

    private void showStatus(LiveMount mount, Trials trials) throws IOException {
        Optional<TrialFiles.Found> last = trials.records().find();
        NodeStatus.Trial pending = mount.status().trial();
        if (json.isWanted()) {
            out.println(
                    pending != null
                            ? StatusJson.tree(pending)
                            : last.isPresent() ? StatusJson.tree(last.get()) : "{}");
        } else if (pending != null) {
            Facts.print(pending, false, out);
        } else {
            out.println(last.map(TryCommand::line).orElse("no trial is pending"));
        }
    }

    private static String line(TrialFiles.Found last) {
        String what =
                switch (last.stage()) {
                    case PENDING -> beginningText(last.trial());
                    case UNDOING -> "the changes are being undone";
                    case UNDONE -> last.trial().outcomeText();
                    case CONFIRMED -> "the changes of " + last.trial().user() + " were confirmed";
                };
        return last.stage().isLast() ? "no trial is pending; of the last one, " + what : what;
    }
}
