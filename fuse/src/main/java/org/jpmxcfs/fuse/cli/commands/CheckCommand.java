package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.SortedMap;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MountPointOption;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.status.StatusJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        description = {
            "Find the lines that Proxmox ignores, dangling references, duplicates, and guests"
                    + " that HA cannot move.",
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
        List<ConfigFault> faults =
                ConfigCheck.of(ConfigCheck.read(tree), mount.status().daemon().node());
        List<Finding> findings = Findings.of(faults).findings();
        if (json.isWanted()) {
            Facts.printJson(StatusJson.tree(new Findings(findings)), out);
        } else if (findings.isEmpty()) {
            out.println("nothing was found");
        } else {
            findings.forEach(finding -> out.println(finding.line() + " [" + finding.code() + "]"));
        }
        exitStatus = findings.stream().allMatch(Finding::hint) ? 0 : 1;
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
