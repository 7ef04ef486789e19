package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.findings.RememberedOrigins;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.IncrementalCheck;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.FailureText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "check",
        description = {
            "Find errors in the configuration.",
            "These are lines that Proxmox ignores, dangling references, duplicates, and guests"
                    + " that HA cannot move. Each finding has a code, and the change that caused it.",
            "Exit status: 0 nothing was found, 1 there are findings. Hints do not count."
        },
        footer = {"  jpmxcfs check", "  jpmxcfs check --fix"})
public final class CheckCommand extends PrintingCommand implements ReadingCommand {
    private static final Duration SEARCH_TIME_MAX = Duration.ofSeconds(10);

    @Mixin private NodeMountOption mountPoint;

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
                        "changed files: %d; 'jpmxcfs restore PATH --at=%s' brings one back"
                                .formatted(fixes.size(), EntryArgument.of(last)));
            }
        }
        Optional<HostedRun> hosted = HostedRun.current();
        IncrementalCheck check =
                hosted.isPresent()
                        ? hosted.get().check()
                        : IncrementalCheck.of(tree, mount.status().daemon().node());
        List<ConfigFault> faults = check.faults();
        List<ConfigFault> counted = faults.stream().filter(it -> !it.finding().hint()).toList();
        if (json.isWanted()) {
            printJson(faults, origins(counted, check, mount));
        } else {
            print(faults);
            printOrigins(origins(counted, check, mount));
        }
        exitStatus = counted.isEmpty() ? 0 : 1;
    }

    private Map<ConfigFault, ChangeHead> origins(
            List<ConfigFault> faults, IncrementalCheck check, LiveMount mount) {
        if (faults.isEmpty() || mount.status().isPast()) {
            return Map.of();
        }
        try {
            RememberedOrigins.Found found =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> {
                                RememberedOrigins origins =
                                        new RememberedOrigins(mount.data(), history.view());
                                return history.readPast(past ->
                                        origins.of(
                                                faults,
                                                check,
                                                past.timeline(),
                                                searchLimit(),
                                                history.progress()));
                            });
            if (found.isLimited()) {
                note(
                        "the search for the origins of findings has reached its limit; 'jpmxcfs history PATH' lists all changes of a file");
            }
            return found.origins();
        } catch (IOException unreadable) {
            note("the changes that caused them are unknown: " + FailureText.of(unreadable));
            return Map.of();
        }
    }

    /** It counts processor time: the result is remembered, and must not depend on the load. */
    private static BooleanSupplier searchLimit() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long endNanos = threads.getCurrentThreadCpuTime() + SEARCH_TIME_MAX.toNanos();
        return () -> threads.getCurrentThreadCpuTime() > endNanos;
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

    private void print(List<ConfigFault> faults) {
        if (faults.isEmpty()) {
            out.println("nothing was found");
        }
        faults.forEach(
                fault -> out.println(fault.finding().line() + " [" + fault.code().code() + "]"));
        out.flush();
    }

    /** Prints a line for each change that has brought findings, oldest first, with their places. */
    private void printOrigins(Map<ConfigFault, ChangeHead> origins) {
        Map<ChangeHead, Set<String>> places =
                new TreeMap<>(Comparator.comparing(ChangeHead::number));
        origins.forEach((fault, since) ->
                places.computeIfAbsent(since, absent -> new LinkedHashSet<>()).add(fault.place()));
        AuthorText authors = new AuthorText();
        places.forEach((since, brought) ->
                out.printf(
                        "since change %s, %s, %son %s: %s%n",
                        since.label(),
                        Facts.timeOfMillis(since.timeMillis()),
                        since.by().isKnown() ? "by " + authors.forPeople(since.by()) + " " : "",
                        since.node(),
                        String.join("; ", brought)));
    }

    /** Names the findings that a change of files brings. */
    static void warn(List<ConfigFault> added, PrintWriter err) {
        added.forEach(
                fault -> err.println("jpmxcfs: with these changes, " + fault.finding().line()));
        err.flush();
    }
}
