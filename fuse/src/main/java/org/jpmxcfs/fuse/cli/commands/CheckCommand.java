package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MountPointOption;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.findings.FaultOrigins;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.FailureText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        description = {
            "Find the lines that Proxmox ignores, dangling references, duplicates, and guests"
                    + " that HA cannot move. Each finding has a code, and the change that brought it.",
            "Exit status: 0 nothing was found, 1 there are findings. Hints do not count."
        },
        footer = {"  jpmxcfs check", "  jpmxcfs check --fix"})
public final class CheckCommand extends PrintingCommand implements ReadingCommand {
    @Mixin private MountPointOption mountPoint;

    @Option(
            names = "--fix",
            description =
                    "Remove references to missing nodes and guests. It first shows"
                            + " what will change, and asks.")
    private boolean isFixing;

    @Mixin private YesOption yes;
    @Mixin private JsonOption json;

    @Override
    public boolean onlyReads() {
        return !isFixing;
    }

    @Override
    protected void run() throws IOException {
        LiveMount mount = mountPoint.find();
        SharedFiles tree = mount.files();
        if (isFixing) {
            PrintWriter messages = json.isWanted() ? err : out;
            List<FileEdit> fixes = ConfigCheck.fixes(tree);
            fixes.stream().flatMap(FileEdit::text).forEach(messages::println);
            messages.flush();
            if (!fixes.isEmpty()) {
                yes.ask("Write these changes?");
                long last = mount.status().tree().appliedIndex();
                FileEdit.carryOut(fixes, tree, true, KeptFiles.none());
                messages.println(
                        "changed files: %d; 'jpmxcfs restore PATH --at=%d' brings one back"
                                .formatted(fixes.size(), last));
            }
        }
        SortedMap<String, byte[]> files = ConfigCheck.read(tree);
        List<ConfigFault> faults = ConfigCheck.of(files, mount.status().daemon().node());
        List<ConfigFault> counted = faults.stream().filter(it -> !it.finding().hint()).toList();
        Map<ConfigFault, ChangeHead> origins = origins(counted, files, mount);
        if (json.isWanted()) {
            printJson(faults, origins);
        } else {
            print(faults, origins);
        }
        exitStatus = counted.isEmpty() ? 0 : 1;
    }

    private Map<ConfigFault, ChangeHead> origins(
            List<ConfigFault> faults, SortedMap<String, byte[]> files, LiveMount mount) {
        if (faults.isEmpty() || mount.status().isPast()) {
            return Map.of();
        }
        try (ProgressLine progress = reading();
                HistoryView view = ViewAccess.open(mount.data(), progress);
                OpenPast past = OpenPast.of(mount.data())) {
            return new FaultOrigins(view, past.timeline(), files, mount.status().daemon().node())
                    .of(faults, progress);
        } catch (IOException unreadable) {
            note("since when they exist is unknown: " + FailureText.of(unreadable));
            return Map.of();
        }
    }

    private void printJson(List<ConfigFault> faults, Map<ConfigFault, ChangeHead> origins) {
        ObjectNode result = Facts.object();
        ArrayNode findings = result.putArray("findings");
        for (ConfigFault fault : faults) {
            ObjectNode finding = StatusJson.tree(fault.finding());
            if (origins.containsKey(fault)) {
                finding.set("since", ChangeJson.of(origins.get(fault)));
            }
            findings.add(finding);
        }
        Facts.printJson(result, out);
    }

    private void print(List<ConfigFault> faults, Map<ConfigFault, ChangeHead> origins) {
        if (faults.isEmpty()) {
            out.println("nothing was found");
        }
        AuthorText authors = new AuthorText();
        for (ConfigFault fault : faults) {
            out.println(fault.finding().line() + " [" + fault.code().code() + "]");
            ChangeHead since = origins.get(fault);
            if (since != null) {
                out.printf(
                        "  since change %d, %s, by %s on %s%n",
                        since.number(),
                        Facts.timeOfMillis(since.timeMillis()),
                        authors.forPeople(since.by()),
                        since.node());
            }
        }
    }

    /** Names what a change of files has brought, and returns it. */
    static List<ConfigFault> warn(
            SortedMap<String, byte[]> before, SortedMap<String, byte[]> after, PrintWriter err) {
        List<ConfigFault> added = ConfigCheck.addedBy(before, after);
        added.forEach(
                fault -> err.println("jpmxcfs: with these changes, " + fault.finding().line()));
        err.flush();
        return added;
    }
}
