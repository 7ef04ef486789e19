package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.EntryText;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.JournalVerdict;
import org.jpmxcfs.fuse.past.Refusals;
import org.jpmxcfs.fuse.status.Quantity;
import org.jpmxcfs.fuse.status.Unit;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "journal",
        description = "Inspect the journal; works while the daemon runs.",
        footer = "  jpmxcfs journal tail -f")
public final class JournalCommand extends CommandGroup {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(50);
    private static final int FLUSH_EVERY_ENTRIES = 256;

    @Command(
            name = "dump",
            hidden = true,
            description = {
                "Print all entries, oldest first.",
                "Another form of 'jpmxcfs journal tail --from=INDEX'."
            },
            footer = "  jpmxcfs journal dump --from 1000 --json")
    void dump(
            @Mixin NodeDirOption dataDir,
            @Mixin JsonOption json,
            @Option(
                            names = "--from",
                            paramLabel = "INDEX",
                            description = "Begin with this entry (default: the oldest).")
                    Long from)
            throws IOException {
        DataDirectory data = dataDir.withJournal();
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            print(journal, data, from == null ? journal.firstIndex() : from, false, json);
        }
    }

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
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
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
                    "entry %d is not in the journal: it holds %d to %d; give --from within that"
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
                if (entry == null) {
                    LockSupport.parkNanos(LOOK_AGAIN_AFTER.toNanos());
                }
            }
        }
        out().flush();
    }

    @Command(
            name = "stat",
            description = "Show the size of the journal and the range of its entries.",
            footer = "  jpmxcfs journal stat --data-dir /tmp/pve-data")
    void stat(@Mixin NodeDirOption dataDir, @Mixin JsonOption json) throws IOException {
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(dataDir.withJournal().journal())) {
            JournalStat stat = journal.stat();
            ObjectNode facts =
                    Facts.object()
                            .put("directory", stat.directory().toString())
                            .put("journalId", journal.id().toString())
                            .put("entries", stat.lastIndex() - stat.firstIndex() + 1)
                            .put("firstIndex", stat.firstIndex())
                            .put("lastIndex", stat.lastIndex())
                            .put("segments", stat.segments().size())
                            .set("diskBytes", new Quantity(stat.diskBytes(), Unit.BYTES));
            if (stat.lastIndex() >= stat.firstIndex()) {
                facts.put("oldestEntry", timeOf(stat.firstIndex(), journal));
                facts.put("newestEntry", timeOf(stat.lastIndex(), journal));
            }
            Facts.print(facts, json.isWanted(), out());
        }
    }

    private static String timeOf(long index, ReadOnlyJournal journal) throws IOException {
        return Facts.jsonTime(Instant.ofEpochMilli(journal.entry(index, null).timeMillis()));
    }

    @Command(
            name = "verify",
            description = "Check every entry; exit status 1 if one is damaged.",
            footer = "  jpmxcfs journal verify && echo intact")
    void verify(@Mixin NodeDirOption dataDir, @Mixin JsonOption json) throws IOException {
        DataDirectory data = dataDir.withJournal();
        JournalConfig config = JournalConfig.of(data.journal(), BootId.read());
        Optional<Damage> damage = ChronicleJournal.summarize(config).damage();
        String verdict = damage.isEmpty() ? "intact" : verdict(config, data);
        if (json.isWanted()) {
            out().println(
                            Facts.object()
                                    .put("directory", config.directory().toString())
                                    .put("intact", damage.isEmpty())
                                    .put("damage", damage.map(Damage::sentence).orElse(null))
                                    .put("verdict", verdict));
        } else if (damage.isEmpty()) {
            out().println(config.directory() + ": " + verdict);
        }
        if (damage.isPresent()) {
            throw new UserException(damage.get().sentence() + "; " + verdict);
        }
    }

    /** What the next start does; it reads only entries that the database does not cover. */
    private static String verdict(JournalConfig config, DataDirectory data)
            throws JournalException {
        long covered = coveredIndex(data);
        return ChronicleJournal.summarize(config.withCoveredIndex(covered))
                .damage()
                .map(damage -> JournalVerdict.of(damage, covered).text())
                .orElse(
                        "the database covers it and the next start continues, but the history before"
                                + " that place cannot be read");
    }

    private static long coveredIndex(DataDirectory data) {
        try {
            return DatabasePosition.indexOf(data.database());
        } catch (StoreException databaseIsOfNoHelp) {
            return 0;
        }
    }

    @Command(
            name = "repair",
            description = {
                "Keep the entries before the first damage, and drop those after it.",
                "Stop the service first. Damaged files are kept under dated names. A start repairs by"
                        + " itself what it can without losing an entry."
            },
            footer = "  jpmxcfs journal verify || jpmxcfs journal repair")
    void repair(@Mixin DataDirOption dataDir, @Mixin JsonOption json) throws IOException {
        DataDirOption.requireJournal(dataDir.directory());
        dataDir.locked(data -> json.print(repair(data, json.text())));
    }

    private record Repaired(boolean repaired, String damage, List<String> kept) {}

    private static Repaired repair(DataDirectory data, PrintWriter text) throws IOException {
        JournalConfig config = JournalConfig.of(data.journal(), BootId.read());
        Optional<Damage> damage = ChronicleJournal.summarize(config).damage();
        if (damage.isEmpty()) {
            text.println(config.directory() + ": intact, nothing to repair");
            return new Repaired(false, null, List.of());
        }
        List<String> kept =
                ChronicleJournal.repair(config, InstantSource.system()).stream()
                        .map(Path::toString)
                        .toList();
        kept.forEach(file -> text.println("kept a damaged file as " + file));
        text.println(damage.get().sentence() + "; the journal now ends there");
        return new Repaired(true, damage.get().sentence(), kept);
    }
}
