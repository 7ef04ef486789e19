package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.archive.CheckNote;
import org.jpmxcfs.fuse.audit.KnownHashes;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.audit.Redactions;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.SavedText;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.redaction.SoughtLines;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.GuestPath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "redact",
        description = {
            "Remove a password that was written by mistake from the history of a file, on all nodes"
                    + " of the cluster.",
            "Change the file first, then give the password or the change that added"
                    + " it. Every past version with the password loses its content; time,"
                    + " author and size stay. The password is also removed from copies of the"
                    + " file in the tree, recorded requests and lines of the cluster log."
                    + " Proxmox's own logs, backups and nodes of pmxcfs keep it."
        },
        footer = {
            "  jpmxcfs history redact storage.cfg --text-file=-",
            "  jpmxcfs history redact storage.cfg --at=kqzmtwbr"
        })
public final class HistoryRedactCommand extends PrintingCommand {
    private static final Duration DONE_WITHIN = Duration.ofSeconds(60);

    /** Where copies may be that a redaction does not reach. */
    private static final List<String> ELSEWHERE =
            List.of(
                    "Proxmox's cluster log, which the nodes hold in memory",
                    "the system log (journalctl), log servers, and mails that were sent",
                    "Proxmox's logs of tasks and requests: /var/log/pve/tasks, /var/log/pveproxy",
                    "backups of guests, archives of 'jpmxcfs node backup', and exports to git",
                    "the database of pmxcfs, copies of config.db, and free space of the disk");

    @Parameters(paramLabel = "PATH", description = TreePath.FORMS + ".")
    private String path;

    @Option(
            names = "--at",
            paramLabel = "CHANGE|TIME",
            description =
                    "The change that added the password. Redacts each version with a line"
                            + " that it added and that is gone now.")
    private Moment at;

    @Option(
            names = "--text-file",
            paramLabel = "FILE",
            description =
                    "File whose first line is the password; - asks for it, or reads standard input."
                            + " The password is no argument, because 'ps' would show it.")
    private String textFile;

    @Option(names = "--dry-run", description = "Only show what would be removed.")
    private boolean isDryRun;

    @Mixin private TreeMountOption mountOption;
    @Mixin private YesOption yes;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        if ((at == null) == (textFile == null)) {
            throw misuse("give either --text-file or --at");
        }
        String text = textFile == null ? "" : text();
        TreePath treePath = TreePath.of(path);
        LiveMount mount = mountOption.findFor(treePath);
        if (at != null) {
            at = NodeHistory.resolve(mount.data(), reading(), at);
        }
        RedactionSearch.Found found;
        String name;
        try (OpenPast past = OpenPast.of(mount.data());
                ProgressLine progress = reading()) {
            name = knownPath(past, treePath.name());
            if (at != null && at.asIndex().isPresent()) {
                SoughtLines.requireChangeOf(past, name, at.asIndex().getAsLong());
            }
            RedactionSearch.Sought sought =
                    at == null
                            ? RedactionSearch.Sought.text(Names.ofText(text))
                            : SoughtLines.linesOf(past, name, past.indexAt(at));
            String user = new AuthorText().user(Processes.self());
            String node = mount.status().daemon().node();
            found = RedactionSearch.of(past, name, sought, user, node, progress);
        }
        if (!json.isWanted()) {
            printVersions(found, mount, out);
        } else if (!isDryRun && yes.willAsk()) {
            printVersions(found, mount, err);
        }
        boolean isDone = false;
        List<String> ofPmxcfs = KnownHashes.missing(mount.status().order(), mount.data());
        if (!isDryRun) {
            yes.ask("This cannot be undone. Remove the contents?");
            new Redactions(mount.files()).add(found.redaction());
            try (ProgressLine progress = ProgressLine.on(err, "rewriting the journal")) {
                long startNanos = System.nanoTime();
                isDone =
                        Polling.await(
                                DONE_WITHIN,
                                () -> {
                                    progress.advance(
                                            System.nanoTime() - startNanos, DONE_WITHIN.toNanos());
                                    return RedactedEntries.of(mount.data()).has(found.redaction());
                                });
            }
        }
        print(name, found, isDone, mount, ofPmxcfs);
    }

    /** A guest that was never at a path is sought on all nodes: {@code qemu-server/} is a link. */
    private static String knownPath(OpenPast past, String path) throws IOException {
        GuestPath guest = GuestPath.parse(path);
        if (guest == null || !past.changesOf(path).isEmpty()) {
            return path;
        }
        try (PastState now = past.at(past.timeline().lastIndex(), ProgressListener.NONE)) {
            GuestPath present = now.guests().get(guest.id());
            if (present != null && present.type() == guest.type()) {
                return present.toString();
            }
            for (Attributes node : now.list("nodes")) {
                String former = new GuestPath(guest.id(), node.name(), guest.type()).toString();
                if (!past.changesOf(former).isEmpty()) {
                    return former;
                }
            }
        }
        return path;
    }

    /** A view that cannot be built, as on a full disk, must not prevent a redaction. */
    private String affectedChanges(RedactionSearch.Found found, LiveMount mount) {
        try {
            long count =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> history.countChangesAt(found.entries()));
            return Plural.of(count, "change");
        } catch (IOException withoutView) {
            return "an unknown number of changes";
        }
    }

    private void printVersions(RedactionSearch.Found found, LiveMount mount, PrintWriter people) {
        if (!found.versions().isEmpty()) {
            people.printf(
                    "The history will no longer describe, search or undo %s.%n",
                    affectedChanges(found, mount));
            people.println("These versions lose their content:");
        }
        for (RedactionSearch.Version version : found.versions()) {
            people.println(
                    "  %s  entry %d  %s"
                            .formatted(
                                    Facts.timeOfMillis(version.timeMillis()),
                                    version.index(),
                                    Printable.path(version.path())));
        }
        if (!found.lines().isEmpty()) {
            people.println("These requests and log lines are truncated:");
        }
        for (RedactionSearch.Line line : found.lines()) {
            people.println(
                    "  %s  entry %d  %s..."
                            .formatted(
                                    Facts.timeOfMillis(line.timeMillis()),
                                    line.index(),
                                    ProxmoxText.printable(
                                            Disclosure.WITHOUT_SECRETS.ofRequest(line.kept()))));
        }
        people.flush();
    }

    private String text() throws IOException {
        String text = SavedText.typedOrRead(Path.of(textFile), "Text to remove: ");
        return text.lines().findFirst().orElse("");
    }

    /**
     * What is removed, or would be.
     *
     * @param texts the number of requests and log lines
     * @param copies other files that lose it
     * @param holders other files that keep it
     * @param names paths and users that keep it in their names
     */
    private record Answer(
            String path,
            long firstIndex,
            long lastIndex,
            int versions,
            int texts,
            boolean dryRun,
            boolean done,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> copies,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> holders,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> names) {}

    private void print(
            String name,
            RedactionSearch.Found found,
            boolean isDone,
            LiveMount mount,
            List<String> ofPmxcfs)
            throws IOException {
        List<String> elsewhere = new ArrayList<>(ELSEWHERE);
        mount.data().keptCopies().forEach(copy -> elsewhere.add(copy.toString()));
        new CheckNote(mount.data().archive())
                .damagedFiles()
                .forEach(file -> elsewhere.add(file + " (damaged, and not searched)"));
        Answer answer =
                new Answer(
                        Names.toText(name),
                        found.firstIndex(),
                        found.lastIndex(),
                        found.versionCount(),
                        found.lines().size(),
                        isDryRun,
                        isDone,
                        found.copies().stream().map(Names::toText).toList(),
                        found.holders().stream().map(Names::toText).toList(),
                        found.names().stream().map(Names::toText).toList());
        String repeatOn =
                found.redaction().places().isEmpty()
                        ? "each node that has a part of the history which this node lacks"
                        : "each node whose history has a gap at the listed versions";
        if (json.isWanted()) {
            ObjectNode facts = StatusJson.tree(answer);
            elsewhere.forEach(facts.putArray("notReached")::add);
            facts.putArray("repeatOn").add(repeatOn);
            out.println(facts);
            return;
        }
        Facts.print(answer, false, out);
        if (!found.holders().isEmpty()) {
            out.println(
                    "The files listed as holders still contain it: change or delete them, then redact them, too.");
        }
        if (!found.names().isEmpty()) {
            out.println(
                    "The listed names contain it, too, and cannot be removed from the history.");
        }
        if (isDryRun) {
            return;
        }
        if (!isDone) {
            out.println(
                    "The redaction continues in the background; 'jpmxcfs history PATH' shows when it is done.");
        }
        out.println(
                mount.isObserved()
                        ? "Other observers of this cluster do the same."
                        : "The other nodes do the same as soon as they are up.");
        out.println("Some nodes cannot find all of it by themselves. Repeat the command on:");
        out.println("  " + repeatOn);
        out.println("Change the password. These are out of reach, and may still have it:");
        elsewhere.forEach(place -> out.println("  " + place));
        if (!ofPmxcfs.isEmpty()) {
            out.println(
                    String.join(", ", ofPmxcfs)
                            + ": not known to run jpmxcfs, so nothing is removed there");
        }
    }
}
