package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.ArchiveCheck;
import org.jpmxcfs.fuse.archive.BridgedPeriod;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.EntryText;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.cluster.stopped.NextStart;
import org.jpmxcfs.fuse.cluster.stopped.ReplayCheck;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DataReport;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.past.Refusals;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.status.Quantity;
import org.jpmxcfs.fuse.status.Unit;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.raft.node.MarkFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "journal",
        description = "Inspect the journal; works while the daemon runs.",
        footer = "  jpmxcfs journal tail -f")
public final class JournalCommand extends CommandGroup {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(50);
    private static final int FLUSH_EVERY_ENTRIES = 256;

    @Command(
            name = "tail",
            description = "Print the newest entries, oldest first.",
            footer = {
                "  jpmxcfs journal tail -f -n 0",
                "  jpmxcfs journal tail --from=1000 --json"
            })
    void tail(
            @Mixin NodeDirOption dataDir,
            @Mixin JsonOption json,
            @Option(
                            names = {"-f", "--follow"},
                            description = "Follow new entries, until interrupted.")
                    boolean follow,
            @Option(
                            names = {"-n", "--lines"},
                            paramLabel = "N",
                            defaultValue = "10",
                            description =
                                    "How many entries to begin with (default: ${DEFAULT-VALUE}).")
                    int count,
            @Option(
                            names = "--from",
                            paramLabel = "INDEX",
                            description = "Begin with this entry instead of the newest N.")
                    Long from)
            throws IOException {
        DataDirectory data = dataDir.withJournal();
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            long newest = journal.lastIndex() + 1 - Math.max(0, count);
            long first = from == null ? Math.max(journal.firstIndex(), newest) : from;
            print(journal, data, first, follow, json);
        }
    }

    /** Prints entries, with {@code follows} until the output is closed, as by {@code | head}. */
    private void print(
            ReadOnlyJournal journal,
            DataDirectory data,
            long first,
            boolean follows,
            JsonOption json)
            throws IOException {
        long last = journal.lastIndex();
        if (first < journal.firstIndex() || first > last + 1) {
            throw new UserException(
                    "entry %d is not in the journal: it holds entries %d to %d; give --from within that range"
                            .formatted(first, journal.firstIndex(), last));
        }
        EntryText text = new EntryText(ZoneId.systemDefault());
        if (!json.isWanted() && (follows || first <= last)) {
            out().println(EntryText.HEADING);
        }
        try (Refusals refusals = new Refusals(data, first);
                JournalReader reader = journal.reader(first)) {
            long index = first;
            while (follows || index <= last) {
                Entry entry = reader.next();
                if (entry != null) {
                    Refusal refusal = refusals.of(entry).orElse(null);
                    out().println(
                                    json.isWanted()
                                            ? text.json(entry, refusal)
                                            : text.line(entry, refusal));
                    index++;
                } else if (!follows) {
                    break;
                }
                if ((entry == null || index % FLUSH_EVERY_ENTRIES == 0) && out().checkError()) {
                    return;
                }
                if (entry == null && !Terminal.pause(out(), LOOK_AGAIN_AFTER)) {
                    return;
                }
            }
        }
        out().flush();
    }

    @Command(
            name = "stat",
            description =
                    "Show the size of the journal, the range of its entries, and its last term.",
            footer = "  jpmxcfs journal stat --data-dir /tmp/pve-data")
    void stat(@Mixin NodeDirOption dataDir, @Mixin JsonOption json) throws IOException {
        DataDirectory data = dataDir.withJournal();
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            JournalStat stat = journal.stat();
            ObjectNode facts =
                    Facts.object()
                            .put("directory", stat.directory().toString())
                            .put("journalId", journal.id().toString())
                            .put("entries", stat.lastIndex() - stat.firstIndex() + 1)
                            .put("firstIndex", stat.firstIndex())
                            .put("lastIndex", stat.lastIndex())
                            .put("lastTerm", lastTerm(journal, stat, data))
                            .put("segments", stat.segments().size())
                            .set("diskBytes", new Quantity(stat.diskBytes(), Unit.BYTES));
            oldestTime(journal).ifPresent(time -> facts.put("oldestEntry", Facts.jsonTime(time)));
            journal.timeUpTo(stat.lastIndex())
                    .ifPresent(time -> facts.put("newestEntry", Facts.jsonTime(time)));
            Facts.print(facts, json.isWanted(), out());
        }
    }

    /** After a snapshot the journal of a member is empty, and its mark has the term. */
    private static long lastTerm(ReadOnlyJournal journal, JournalStat stat, DataDirectory data)
            throws IOException {
        if (stat.lastIndex() >= stat.firstIndex()) {
            return journal.entry(stat.lastIndex(), null).term();
        }
        return Files.exists(data.mark()) ? MarkFile.open(data.mark()).mark().term() : 0;
    }

    /** The time of the first entry that has a time. */
    private static Optional<Instant> oldestTime(ReadOnlyJournal journal) throws IOException {
        try (JournalReader reader = journal.reader(journal.firstIndex())) {
            return reader.nextTime();
        }
    }

    @Command(
            name = "verify",
            description = {
                "Check every entry; exit status 1 if one is damaged.",
                "The status is also 1 if a replay ends in another tree than config.db holds."
            },
            footer = "  jpmxcfs journal verify && echo intact")
    void verify(@Mixin NodeDirOption dataDir, @Mixin JsonOption json) throws IOException {
        DataDirectory data = dataDir.withOwnJournal();
        NextStart next;
        try (ProgressLine progress = ProgressLine.on(err(), "reading the journal")) {
            next = NextStart.ofFiles(data, Examination.Depth.WHOLE, progress);
        } catch (IOException e) {
            // The verdict needs temporary space and the node's other files; the checksums do not.
            next = NextStart.unknown(firstDamage(data).stream().toList(), FailureText.of(e));
        }
        data.noteFindings(next.findings());
        // No repair removes such a difference, so it is not noted as damage.
        Optional<String> difference =
                next.findings().isEmpty() ? differenceOfReplay(data) : Optional.empty();
        List<String> findings = difference.map(List::of).orElse(next.findings());
        boolean isIntact = findings.isEmpty();
        String verdict = isIntact ? "intact" : difference.orElse(next.outcome());
        if (json.isWanted()) {
            out().println(
                            Facts.object()
                                    .put("directory", data.journal().toString())
                                    .put("intact", isIntact)
                                    .put("damage", isIntact ? null : String.join("; ", findings))
                                    .put("verdict", verdict));
        } else if (isIntact) {
            out().println(data.journal() + ": " + verdict);
        } else {
            next.readable().forEach(range -> out().println("readable: " + range.text()));
        }
        if (!isIntact) {
            out().flush();
            throw new UserException(difference.orElse(next.text()));
        }
    }

    private Optional<String> differenceOfReplay(DataDirectory data) {
        try (ProgressLine progress = ProgressLine.on(err(), "replaying the journal")) {
            return ReplayCheck.WHOLE.difference(data, progress);
        }
    }

    @Command(
            name = "repair",
            description = {
                "Repair a damaged journal, and keep all history that can be read.",
                "Stop the service first. Damage in the past becomes a gap in the history. Only if no database covers the damage does the journal end there. It shows its plan, and asks. Damaged files are kept under dated names."
            },
            footer = "  jpmxcfs journal verify || jpmxcfs journal repair")
    void repair(@Mixin DataDirOption dataDir, @Mixin YesOption yes, @Mixin JsonOption json)
            throws IOException {
        DataDirOption.requireJournal(dataDir.directory());
        dataDir.locked(data -> repair(data, yes, json));
    }

    private record Repaired(boolean repaired, String damage, List<String> kept) {}

    private void repair(DataDirectory data, YesOption yes, JsonOption json) throws IOException {
        PrintWriter text = json.text();
        try (ProgressLine progress = ProgressLine.on(err(), "reading the journal")) {
            Recovery recovery = Recovery.withDefaults(data, text::println, progress);
            List<Path> kept =
                    new ArrayList<>(
                            recovery.repairJournal(plan -> {
                                progress.clear();
                                showAndAsk(plan, yes, text);
                            }));
            DataReport done = recovery.examination().report();
            List<String> findings = new ArrayList<>(done.findings());
            progress.clear();
            List<String> ofArchive = repairArchive(data, yes, text, kept);
            findings.addAll(ofArchive);
            kept.forEach(file -> text.println("backed up an original file as " + file));
            if (done.openGap().isPresent()) {
                throw new UserException(
                        "the history cannot be repaired (%s): %s"
                                .formatted(done.openGap().get(), done.remedyOfGap()));
            }
            boolean isRepaired = !done.repairs().isEmpty() || !ofArchive.isEmpty();
            if (isRepaired) {
                requireIntact(data);
            }
            data.noteFindings(List.of());
            leaveToArchive(data, progress);
            boolean isIntact = findings.isEmpty();
            text.println(
                    data.journal()
                            + ": "
                            + (isRepaired
                                    ? "repaired"
                                    : isIntact
                                            ? differenceOfReplay(data)
                                                    .map(line -> "unchanged; " + line)
                                                    .orElse("intact, nothing to repair")
                                            : "unchanged; the next start needs no repair"));
            json.print(
                    new Repaired(
                            isRepaired,
                            isIntact ? null : String.join("; ", findings),
                            kept.stream().map(Path::toString).toList()));
        }
    }

    /** Also for a bridge of an earlier repair. */
    private static void leaveToArchive(DataDirectory data, ProgressLine progress)
            throws IOException {
        if (!data.archive().exists() || !StoredHistory.isIn(data)) {
            return;
        }
        try (StoredHistory stored = StoredHistory.open(data)) {
            BridgedPeriod period =
                    new BridgedPeriod(
                            data.archive(),
                            data.base(),
                            data.view(),
                            stored.finalEntries(),
                            stored.journal().id());
            period.leaveToArchive(Long.MAX_VALUE, progress);
        } finally {
            progress.clear();
        }
    }

    /** Returns the faults that it has found, and adds the former files to {@code kept}. */
    private static List<String> repairArchive(
            DataDirectory data, YesOption yes, PrintWriter text, List<Path> kept)
            throws IOException {
        if (!data.archive().exists() || !StoredHistory.isIn(data)) {
            return List.of();
        }
        try (StoredHistory stored = StoredHistory.open(data)) {
            ArchiveCheck archive = stored.archiveCheck();
            List<String> faults =
                    archive.faults(record -> {}).stream()
                            .map(ArchiveCheck.Fault::sentence)
                            .toList();
            if (!faults.isEmpty()) {
                faults.forEach(fault -> text.println("found: " + fault));
                text.println(
                        "plan: give up the damaged part of the archive, and keep all earlier and later changes; if a backup has the file, put that back instead");
                text.flush();
                yes.ask("Repair the archive?");
                kept.addAll(archive.repair(Instant.now()));
            }
            return faults;
        }
    }

    private static void showAndAsk(DataReport plan, YesOption yes, PrintWriter text)
            throws UserException {
        if (plan.findings().isEmpty()) {
            return;
        }
        if (!plan.canServe()) {
            throw new UserException("the data cannot be repaired: " + plan.refusal().orElseThrow());
        }
        plan.findings().forEach(finding -> text.println("found: " + finding));
        plan.repairs().forEach(step -> text.println("plan: " + step));
        text.println("result: " + plan.served());
        text.flush();
        if (!plan.repairs().isEmpty()) {
            yes.ask("Repair the journal?");
        }
    }

    /** Reads the repaired journal back. */
    private static void requireIntact(DataDirectory data) throws IOException {
        Optional<String> left = firstDamage(data);
        if (left.isPresent()) {
            throw new UserException(
                    "some damage remains after the repair (%s): run 'jpmxcfs journal verify'"
                            .formatted(left.get()));
        }
    }

    private static Optional<String> firstDamage(DataDirectory data) throws IOException {
        return ChronicleJournal.summarize(JournalConfig.of(data.journal(), BootId.read()))
                .damage()
                .map(Damage::sentence)
                .or(() -> NextStart.firstFaultOfArchive(data));
    }
}
