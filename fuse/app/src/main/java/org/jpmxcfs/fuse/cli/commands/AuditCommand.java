package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;
import org.jpmxcfs.fuse.audit.KnownHashes;
import org.jpmxcfs.fuse.audit.KnownHashes.Known;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.stopped.NextStart;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.audit.ChainBeginning;
import org.jpmxcfs.log.audit.ChainCheck;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "audit",
        description = "Check that the history has not been altered.",
        subcommands = AuditCommand.Verify.class,
        footer = "  jpmxcfs audit verify")
public final class AuditCommand {
    @Command(
            name = "verify",
            description = {
                "Compare each entry of the journal and its archive with the hash chain; exit status"
                        + " 1 at the first mismatch.",
                "It also compares the hashes that other nodes have kept for this one."
                        + " Root on this node can forge those, so for a proof, check copies of"
                        + " several nodes' data directories on another machine."
            },
            footer = {
                "  jpmxcfs audit verify",
                "  jpmxcfs audit verify /audit/pve1 /audit/pve2 /audit/pve3"
            })
    static final class Verify extends PrintingCommand {
        @Parameters(
                paramLabel = "DIR",
                description =
                        "Copies of data directories to check instead, which are also compared with"
                                + " each other.")
        private List<Path> directories = List.of();

        @Option(
                names = "--known",
                paramLabel = "INDEX:HASH",
                description =
                        "Compare with a hash that was kept elsewhere, such as on a log server; may be"
                                + " repeated.")
        private List<String> noted = List.of();

        @Mixin private NodeDirOption dataDir;
        @Mixin private JsonOption json;

        @Override
        protected void run() throws IOException {
            List<DataDirectory> all = new ArrayList<>();
            for (Path directory : directories) {
                all.add(new DataDirectory(directory.toAbsolutePath().normalize()));
            }
            if (all.isEmpty()) {
                all.add(dataDir.find());
            }
            List<Known> known = new ArrayList<>();
            for (DataDirectory data : all) {
                DataDirOption.requireJournal(data);
                known.addAll(KnownHashes.of(data).all());
            }
            String fault = null;
            for (DataDirectory data : all) {
                Optional<String> found = verify(data, known);
                fault = fault == null ? found.orElse(null) : fault;
            }
            if (fault != null) {
                throw new UserException(fault);
            }
        }

        /** Checks a data directory and prints the result. Returns the first fault. */
        private Optional<String> verify(DataDirectory data, List<Known> known) throws IOException {
            ChainCheck.Result result = check(data, known);
            if (result.fault().isPresent()) {
                // A content may have been removed meanwhile.
                result = check(data, known);
            }
            Optional<String> fault = result.fault();
            if (fault.isEmpty()) {
                // This also reads what is no entry: votes, and marks of the writer.
                fault =
                        ChronicleJournal.summarize(JournalConfig.of(data.journal(), BootId.read()))
                                .damage()
                                .map(Damage::sentence);
            }
            Optional<ChainCheck.Result> archived = checkArchive(data, known);
            if (archived.flatMap(ChainCheck.Result::fault).isPresent()) {
                archived = checkArchive(data, known);
            }
            if (fault.isEmpty()) {
                fault =
                        archived.flatMap(ChainCheck.Result::fault)
                                .map(line ->
                                        "in the archive, which numbers its entries itself: " + line)
                                .or(() -> NextStart.firstFaultOfArchive(data));
            }
            Answer answer = answer(data, result, archived, fault, known);
            if (json.isWanted()) {
                out.println(StatusJson.tree(answer));
            } else {
                printVerdict(answer);
                explain(result, answer);
                if (answer.intact && answer.archive != null) {
                    explain(answer.archive);
                }
            }
            out.flush(); // before the error
            return fault.map(line -> data + ": " + line);
        }

        private ChainCheck.Result check(DataDirectory data, List<Known> known) throws IOException {
            try (ChainCheck check = new ChainCheck(data.journal());
                    StoredHistory stored = StoredHistory.open(data);
                    ProgressLine progress = ProgressLine.on(err, "checking the journal")) {
                ReadOnlyJournal journal = stored.journal();
                EntrySource entries = stored.finalEntries();
                long count = entries.lastIndex() - entries.firstIndex() + 1;
                long dropped = DatabasePosition.indexOf(data.base());
                List<ChainHead> heads = heads(known, journal, false);
                return check.run(
                        journal.id(),
                        entries,
                        dropped,
                        heads,
                        done -> progress.advance(done, count));
            }
        }

        /** Empty if there is no archive. */
        private Optional<ChainCheck.Result> checkArchive(DataDirectory data, List<Known> known)
                throws IOException {
            if (!data.archive().exists()) {
                if (noted.stream().anyMatch(Verify::isOfArchive)) {
                    throw new UserException(
                            data
                                    + " has no archive, although --known names a hash of one: it was deleted or moved");
                }
                return Optional.empty();
            }
            Path directory = data.archive().records();
            try (ChainCheck check = new ChainCheck(directory);
                    ReadOnlyJournal records = ReadOnlyJournal.open(directory);
                    ProgressLine progress = ProgressLine.on(err, "checking the archive")) {
                EntrySource all = records.snapshot();
                long count = all.lastIndex() - all.firstIndex() + 1;
                // ArchiveCheck notices records that are missing after the archive's base.
                return Optional.of(
                        check.run(
                                records.id(),
                                all,
                                all.firstIndex() - 1,
                                heads(known, records, true),
                                done -> progress.advance(done, count)));
            }
        }

        /** The hashes that other nodes remember, and those of {@code --known} for this chain. */
        private List<ChainHead> heads(
                List<Known> known, ReadOnlyJournal journal, boolean isArchive) {
            List<ChainHead> heads = new ArrayList<>(known.stream().map(Known::head).toList());
            for (String text : noted) {
                if (!text.matches("(" + KnownHashes.ARCHIVE_PREFIX + ")?\\d{1,18}:[0-9a-f]{64}")) {
                    throw misuse(
                            "--known: '" + text + "' is not INDEX:HASH, as this command prints it");
                }
                if (isOfArchive(text) == isArchive) {
                    String hash = text.substring(text.lastIndexOf(':') + 1);
                    heads.add(new ChainHead(journal.id(), indexOf(text), hash));
                }
            }
            return heads;
        }

        private static boolean isOfArchive(String noted) {
            return noted.startsWith(KnownHashes.ARCHIVE_PREFIX);
        }

        private static long indexOf(String noted) {
            return Long.parseLong(noted.split(":")[isOfArchive(noted) ? 1 : 0]);
        }

        /**
         * The earlier journals of the same node that other nodes remember. A new one begins when
         * the node joins a cluster, and after the old one was deleted.
         */
        private static List<String> earlierJournals(ChainCheck.Result result, List<Known> known) {
            Optional<UUID> journal = result.head().map(ChainHead::journal);
            Set<String> names = new HashSet<>();
            Map<UUID, Known> newest = new HashMap<>();
            for (Known reported : known) {
                if (journal.filter(reported.head().journal()::equals).isPresent()) {
                    names.add(reported.of());
                } else {
                    newest.merge(
                            reported.head().journal(),
                            reported,
                            BinaryOperator.maxBy(Comparator.comparingLong(Known::timeMillis)));
                }
            }
            return newest.values().stream()
                    .filter(reported -> names.contains(reported.of()))
                    .sorted(Comparator.comparingLong(Known::timeMillis))
                    .map(Verify::earlierJournal)
                    .toList();
        }

        private static String earlierJournal(Known last) {
            String time = Facts.timeOfMillis(last.timeMillis());
            return "%s had another journal, of which %s has the last hash: entry %d, on %s; the system log says why a new one began"
                    .formatted(last.of(), last.by(), last.head().index(), time);
        }

        /** The other nodes that know a hash of this journal which fits. */
        private static List<String> witnesses(ChainCheck.Result result, List<Known> known) {
            Optional<UUID> journal = result.head().map(ChainHead::journal);
            return known.stream()
                    .filter(reported ->
                            journal.filter(reported.head().journal()::equals).isPresent()
                                    && reported.head().index() >= result.firstIndex()
                                    && reported.head().index() <= result.knownIndex())
                    .map(Known::by)
                    .distinct()
                    .toList();
        }

        @JsonInclude
        private record Answer(
                String directory,
                boolean intact,
                String fault,
                long firstIndex,
                long lastIndex,
                long newerEntries,
                long removedContents,
                List<Long> removedTextIndexes,
                long knownElsewhereIndex,
                Long replacedStateIndex,
                Long beforeChainIndex,
                @JsonInclude(JsonInclude.Include.NON_NULL) String journalId,
                @JsonInclude(JsonInclude.Include.NON_NULL) Long hashIndex,
                @JsonInclude(JsonInclude.Include.NON_NULL) String hash,
                List<String> nodesThatAgree,
                List<String> earlierJournals,
                List<Long> knownTooOld,
                @JsonInclude(JsonInclude.Include.NON_NULL) ArchiveAnswer archive) {}

        /**
         * The result for the archive.
         *
         * @param confirmedRecords those that a hash which was kept elsewhere confirms
         * @param known its newest hash, as {@code --known} takes it
         */
        private record ArchiveAnswer(
                long records,
                long redactedRecords,
                long confirmedRecords,
                List<String> nodesThatAgree,
                String known) {
            static ArchiveAnswer of(ChainCheck.Result result, List<Known> known) {
                return new ArchiveAnswer(
                        result.lastIndex() - result.firstIndex() + 1,
                        result.removedCount(),
                        Math.max(0, result.knownIndex() - result.firstIndex() + 1),
                        witnesses(result, known),
                        result.head()
                                .map(head ->
                                        KnownHashes.ARCHIVE_PREFIX
                                                + head.index()
                                                + ':'
                                                + head.hash())
                                .orElse(null));
            }
        }

        private Answer answer(
                DataDirectory data,
                ChainCheck.Result result,
                Optional<ChainCheck.Result> archived,
                Optional<String> fault,
                List<Known> known) {
            long first = result.firstIndex();
            Optional<ChainHead> head = result.head();
            return new Answer(
                    data.toString(),
                    fault.isEmpty(),
                    fault.orElse(null),
                    first,
                    result.lastIndex(),
                    result.newerCount(),
                    result.removedCount(),
                    result.removedTextIndexes(),
                    result.knownIndex(),
                    result.replacedIndex().orElse(null),
                    result.beginning().map(ChainBeginning::lastIndex).orElse(null),
                    head.map(newest -> newest.journal().toString()).orElse(null),
                    head.map(ChainHead::index).orElse(null),
                    head.map(ChainHead::hash).orElse(null),
                    witnesses(result, known),
                    earlierJournals(result, known),
                    noted.stream()
                            .filter(text -> !isOfArchive(text))
                            .map(Verify::indexOf)
                            .filter(index -> index < first)
                            .toList(),
                    archived.map(found -> ArchiveAnswer.of(found, known)).orElse(null));
        }

        private void printVerdict(Answer answer) {
            if (!answer.intact) {
                // The error at the end names only the first fault of all directories.
                String reason = directories.size() > 1 ? ": " + answer.fault : "";
                out.printf("%s: the verification FAILED%s%n", answer.directory, reason);
            } else if (answer.lastIndex < answer.firstIndex) {
                out.printf("%s: the hash chain has no entries yet%n", answer.directory);
            } else {
                out.printf(
                        "%s: the history is intact, entries %d to %d%n",
                        answer.directory, answer.firstIndex, answer.lastIndex);
            }
            if (answer.newerEntries > 0) {
                out.printf(
                        "Not in the hash chain yet: %s.%n",
                        Plural.of(answer.newerEntries, "newer entry"));
            }
            if (answer.removedContents > 0) {
                out.printf(
                        "Redacted: the content of %s.%n",
                        Plural.of(answer.removedContents, "entry"));
            }
            if (!answer.removedTextIndexes.isEmpty()) {
                out.printf(
                        "Redacted: a part of the request or log line of %s, the last in entry %d. Later hashes do not confirm the entries up to there.%n",
                        Plural.of(answer.removedTextIndexes.size(), "entry"),
                        Collections.max(answer.removedTextIndexes));
            }
            if (answer.replacedStateIndex != null) {
                out.printf(
                        "This node copied its tree from another node, as of entry %d: check on that node that this one has rejoined the cluster.%n",
                        answer.replacedStateIndex);
            }
            answer.earlierJournals.forEach(line -> out.println(line + "."));
            for (long index : answer.knownTooOld) {
                out.printf(
                        "--known: entry %d is older than the verified entries, and was not compared.%n",
                        index);
            }
        }

        private void explain(ArchiveAnswer archive) {
            String nodes = String.join(", ", archive.nodesThatAgree);
            out.printf(
                    "The archive is intact: %s, %d redacted, %d confirmed by a hash kept elsewhere%s.%n",
                    Plural.of(archive.records, "record"),
                    archive.redactedRecords,
                    archive.confirmedRecords,
                    nodes.isEmpty() ? "" : " (" + nodes + ")");
            out.printf("Keep this elsewhere, too: --known=%s%n", archive.known);
        }

        private void explain(ChainCheck.Result result, Answer answer) {
            if (answer.intact && answer.lastIndex >= answer.firstIndex) {
                ChainBeginning begun = result.beginning().orElse(null);
                out.println(
                        begun == null
                                ? "No entry was altered after it entered the hash chain. When that began is not recorded."
                                : "The hash chain began at %2$s. Entries up to %1$d have not been altered since that time. Later entries have not been altered since they were written."
                                        .formatted(
                                                begun.lastIndex(),
                                                Facts.timeOfMillis(begun.timeMillis())));
            }
            if (!answer.intact && !noted.isEmpty() && result.beginning().isPresent()) {
                out.printf(
                        "This hash chain began at %s. A hash for --known from before then is of an earlier journal, such as one that 'jpmxcfs db import' has replaced.%n",
                        Facts.timeOfMillis(result.beginning().get().timeMillis()));
            }
            if (answer.intact && answer.knownElsewhereIndex == 0) {
                out.println(
                        "No hash kept elsewhere confirms this: root on this machine could have rewritten"
                                + " both history and hash chain.");
            }
            if (answer.knownElsewhereIndex > 0) {
                String nodes = String.join(", ", answer.nodesThatAgree);
                String after =
                        answer.removedTextIndexes.stream()
                                .filter(index -> index <= answer.knownElsewhereIndex)
                                .max(Long::compare)
                                .map(index -> "after " + index + " ")
                                .orElse("");
                out.printf(
                        "A hash kept elsewhere confirms the entries %sup to %d%s.%n",
                        after,
                        answer.knownElsewhereIndex,
                        nodes.isEmpty() ? "" : " (" + nodes + ")");
            }
            if (answer.hash != null) {
                out.printf(
                        "Keep this elsewhere for the next check%s: --known=%d:%s%n",
                        answer.removedTextIndexes.isEmpty()
                                ? ""
                                : ", and keep the hash from before the redaction too",
                        answer.hashIndex,
                        answer.hash);
            }
        }
    }
}
