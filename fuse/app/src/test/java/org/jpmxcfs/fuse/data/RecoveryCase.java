package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.NodeLife.Role;
import org.jpmxcfs.fuse.data.RandomDamage.Action;
import org.jpmxcfs.fuse.data.RandomDamage.Target;
import org.jpmxcfs.fuse.data.RecoveryAttempt.Start;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.MemberMarks;

/**
 * One seed: a life, its damage, and the judgement of each {@link RecoveryProperty} that applies.
 */
final class RecoveryCase {
    private static final List<Role> ROLES = List.of(Role.values());
    private static final Pattern NO_LOSS = Pattern.compile("(?i)nothing is lost");
    private static final Pattern ENTRY = Pattern.compile("(?i)the tree as of entry (\\d+)");
    private static final Pattern BRIDGE = Pattern.compile("replace entries \\d+ to (\\d+)");
    private static final Pattern LOSS = Pattern.compile("(?i)entries (\\d+) to (\\d+) are lost");

    private static final Duration UNLIMITED = Duration.ofDays(10_000);
    private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

    private final Path directory;
    private final Path damaged;
    private final NodeLife.Origins origins;
    private final Optional<RottenDisk> disk;
    private final Random random;
    private final NodeLife life;
    private final List<NodeLife> lives = new ArrayList<>(); // also the other node's, once needed
    private final RandomDamage damage;
    private final List<String> transcript = new ArrayList<>();
    private final Map<RecoveryProperty, Boolean> results = new EnumMap<>(RecoveryProperty.class);

    RecoveryCase(long seed, Path directory, NodeLife.Origins origins) throws IOException {
        this(seed, directory, origins, Optional.empty());
    }

    /** On a disk whose blocks can rot, only one file is damaged, for which more is promised. */
    RecoveryCase(long seed, Path directory, NodeLife.Origins origins, Optional<RottenDisk> disk)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.origins = origins;
        damaged = directory.resolve("damaged");
        random = new Random(new SplittableRandom(seed).nextLong()); // adjacent seeds begin alike
        life =
                new NodeLife(
                        directory.resolve("own"),
                        ROLES.get(Math.floorMod(seed, ROLES.size())),
                        random);
        lives.add(life);
        damage = new RandomDamage(damaged, life, this::otherLife, random, transcript::add);
    }

    private NodeLife otherLife() throws IOException {
        if (lives.size() == 1) {
            lives.add(new NodeLife(directory.resolve("other"), life.role(), random));
            lives.get(1).live(origins, random.nextInt(2, 9));
        }
        return lives.get(1);
    }

    @FunctionalInterface
    private interface Story {
        void run() throws IOException;
    }

    /** Damages a stopped node. Returns whether each property that applies has held. */
    Map<RecoveryProperty, Boolean> run() {
        return resultsOf(this::damageAndRecover);
    }

    /** The same for damage in the past, and a random order of what may follow it. */
    Map<RecoveryProperty, Boolean> runRepairs() {
        return resultsOf(this::repairInAnyOrder);
    }

    /** The same for a live repair during which the disk fails. */
    Map<RecoveryProperty, Boolean> runFailingRepair() {
        return resultsOf(this::repairOnFailingDisk);
    }

    /** The same for a live repair while a member installs a snapshot; other roles have none. */
    Map<RecoveryProperty, Boolean> runSnapshot() {
        return life.role() == Role.MEMBER ? resultsOf(this::repairDuringSnapshot) : Map.of();
    }

    private void damageAndRecover() throws IOException {
        life.live(origins, random.nextInt(4, 16));
        DirectoryCopy.EXACT.copy(life.data().path(), damaged);
        HistoryLayout layout = HistoryLayout.of(life);
        transcript.add(layout.toString());
        if (disk.isPresent()) {
            damage.inflictOne();
        } else {
            damage.inflict();
        }
        if (damage.isWithin(Target.MEMBERSHIP) && !damage.harms().isEmpty()) {
            judgeMembership();
            return;
        }
        Start first = judgeStarts(layout);
        if (disk.isPresent()) {
            judgeOneDamagedFile(first, layout);
        }
        judgeInspection(first);
        judgeRepair(first, layout);
    }

    private Map<RecoveryProperty, Boolean> resultsOf(Story story) {
        try {
            story.run();
            expect(RecoveryProperty.NO_UNCHECKED_EXCEPTION, true);
        } catch (IOException | RuntimeException | AssertionError | InternalError e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            trace.toString()
                    .lines()
                    .filter(line -> !line.matches("\tat (org.junit|java.base).*"))
                    .forEach(transcript::add);
            expect(RecoveryProperty.NO_UNCHECKED_EXCEPTION, isLostContent(e));
        }
        return results;
    }

    /** A read may fail with EIO if the content is damaged, and so is what could restore it. */
    private boolean isLostContent(Throwable failure) {
        return failure instanceof TreeImage.UnreadableException
                && damage.has(Action.FLIP, Target.DATABASE)
                && !damage.isWithin(
                        Target.DATABASE, Target.WAL, Target.WRITTEN, Target.REACHED, Target.INDEX);
    }

    /** The lives, the damage and all messages. */
    String transcript() {
        return Stream.concat(lives.stream().map(NodeLife::toString), transcript.stream())
                .collect(Collectors.joining("\n"));
    }

    private void expect(RecoveryProperty property, boolean holds) {
        results.merge(property, holds, Boolean::logicalAnd);
        if (!holds) {
            transcript.add("VIOLATED: " + property);
        }
    }

    private RecoveryAttempt attempt(String name) throws IOException {
        Path copy = DirectoryCopy.EXACT.copy(damaged, directory.resolve(name));
        if (disk.isPresent()) {
            damage.rotIn(copy, disk.get());
        }
        return new RecoveryAttempt(copy, life, transcript::add);
    }

    // --- starts ---------------------------------------------------------------------------------

    private Start judgeStarts(HistoryLayout layout) throws IOException {
        RecoveryAttempt node = attempt("started");
        Start first = judged(node.start());
        if (damage.isWithin(Target.WRITTEN, Target.REACHED, Target.INDEX, Target.BASE, Target.WAL)
                && !damage.has(Action.OVERLAY, Target.WAL)) {
            expect(RecoveryProperty.LAGGING_DATABASE_LOSES_NOTHING, isNewest(first));
        }
        if (damage.isOnly(Action.OVERLAY, Target.DIRECTORY) && life.role() != Role.MEMBER) {
            judgeBackup(damage.harms().getFirst().source().orElseThrow(), first);
        }
        if (damage.isOnly(Action.REFRESH, Target.DIRECTORY)) {
            Map<Long, TreeImage> past = node.pastTrees(layout.samples());
            expect(
                    RecoveryProperty.STALE_SEGMENTS_COST_NOTHING,
                    isNewest(first)
                            && layout.samples().stream().allMatch(index -> isRight(past, index)));
        }
        // A journal that continues the database of pmxcfs lacks the files which that had.
        if (damage.isOnly(Action.REMOVE, Target.ALL_DATABASES)
                && layout.baseIndex() == 0
                && (life.role() == Role.OBSERVER || life.treeAt(0).equals(TreeImage.EMPTY))) {
            expect(RecoveryProperty.WHOLE_JOURNAL_SUFFICES, isNewest(first) || first.hasRejoined());
        }
        expect(
                RecoveryProperty.SECOND_START_SERVES_THE_SAME,
                node.start().tree().equals(first.tree()));
        if (!first.isRefused()) {
            node.removeDatabase();
            Start rebuilt = node.start();
            boolean isSame =
                    life.role() == Role.OBSERVER
                            ? isNewest(rebuilt)
                            : rebuilt.tree().equals(first.tree());
            expect(
                    RecoveryProperty.REBUILD_SERVES_THE_SAME,
                    isSame
                            || rebuilt.isRefused()
                            || rebuilt.hasRejoined()
                            || rebuilt.fetchesTheRest());
        }
        return first;
    }

    /** A start waits for the administrator only where it would give up acknowledged changes. */
    private void judgeOneDamagedFile(Start start, HistoryLayout layout) throws IOException {
        RandomDamage.Harm harm = damage.harms().getFirst();
        boolean isSegment = harm.target() == Target.SEGMENT;
        boolean isMember = life.role() == Role.MEMBER;
        if (start.isRefused()) {
            boolean isOfTwo =
                    isMember && MarkFile.open(life.data().mark()).mark().members().size() < 3;
            boolean hasOnlyCopy =
                    !isMember && isSegment && layout.mayHaveNewest(harm, life.writtenIndex());
            // Without a file, the journal only looks like an older copy, whose votes may be lost.
            boolean isUnmarked =
                    isMember
                            && isSegment
                            && harm.action() != Action.ROT
                            && harm.action() != Action.FLIP;
            expect(
                    RecoveryProperty.ONE_DAMAGED_FILE_KEEPS_THE_MOUNT,
                    (isOfTwo && isSegment) || hasOnlyCopy || isUnmarked);
            if (harm.action() == Action.ROT) {
                expect(
                        RecoveryProperty.REFUSAL_NAMES_THE_FILE,
                        start.text().contains("/journal/2"));
            }
            return;
        }
        expect(RecoveryProperty.ONE_DAMAGED_FILE_KEEPS_THE_MOUNT, true);
        if (!isSegment || (!isMember && harm.action() == Action.ROT)) {
            // If a block has taken all entries after the database's, waiting would save nothing.
            boolean isAdmitted =
                    isSegment
                            && layout.mayHaveNewest(harm, life.writtenIndex())
                            && start.text()
                                    .contains("it is not known whether later changes existed");
            expect(
                    RecoveryProperty.ONE_DAMAGED_FILE_KEEPS_THE_TREE,
                    isNewest(start) || mayBeEdited() || isAdmitted);
        } else if (isMember && harm.action() == Action.ROT && !isNewest(start)) {
            expect(
                    RecoveryProperty.MEMBER_DOUBTS_WHAT_IT_HAS_LOST,
                    start.hasRejoined() || start.fetchesTheRest());
        }
    }

    private void judgeMembership() throws IOException {
        Start start = attempt("started").start();
        if (start.isRefused()) {
            String path = damage.harms().getFirst().path();
            expect(RecoveryProperty.REFUSAL_NAMES_THE_FILE, start.text().contains(path));
        }
    }

    /** A backup cannot be told from a lagging database unless that was written since. */
    private void judgeBackup(NodeLife.Backup backup, Start start) {
        long index = start.tree().map(backup.of()::indexOf).orElse(-1L);
        boolean isEvident =
                !backup.of().equals(life) || life.writtenIndex() > backup.databaseIndex();
        boolean isKept =
                index > backup.lastIndex()
                        || (start.isRefused() && start.text().contains("journal repair"));
        expect(
                RecoveryProperty.UNPACKED_BACKUP_IS_SERVED,
                (index >= backup.databaseIndex() && index <= backup.lastIndex())
                        || (isKept && !isEvident));
    }

    /** Judges the tree and the notices of the first start after the damage. */
    private Start judged(Start start) throws IOException {
        if (!start.isRefused() && !start.hasRejoined() && !mayBeEdited() && !isAllGone()) {
            expect(
                    RecoveryProperty.SERVED_TREE_EXISTED,
                    lives.stream().anyMatch(one -> one.indexOf(start.tree().orElseThrow()) >= 0));
        }
        if (start.isRebuild()) {
            expect(RecoveryProperty.REBUILD_NAMES_ITS_ENTRY, ENTRY.matcher(start.text()).find());
        }
        judgeStatements(start.text(), start, RecoveryProperty.NAMED_ENTRY_IS_SERVED);
        return start;
    }

    /** A flipped bit counts as an edit if the database does not have its recorded time. */
    private boolean mayBeEdited() {
        return damage.has(Action.FLIP, Target.DATABASE)
                && (damage.isMixed() || damage.has(Action.FLIP, Target.WRITTEN));
    }

    /** Without a database and a journal, the node is a new one. */
    private boolean isAllGone() throws IOException {
        return Target.DATABASE.in(damaged).isEmpty() && Target.SEGMENT.in(damaged).isEmpty();
    }

    private boolean isNewest(Start start) {
        return start.tree().equals(Optional.of(life.treeAt(life.lastIndex())));
    }

    private boolean isRight(Map<Long, TreeImage> past, long index) {
        return life.treeAt(index).equals(past.get(index));
    }

    // --- statements -----------------------------------------------------------------------------

    private void judgeStatements(String text, Start start, RecoveryProperty ofEntry)
            throws IOException {
        if (start.isRefused()) {
            return;
        }
        RecoveryAttempt.Served served = start.served().orElseThrow();
        if (NO_LOSS.matcher(text).find() && hasEvidence()) {
            expect(RecoveryProperty.NOTHING_IS_LOST_IS_TRUE, isNewest(start));
        }
        for (MatchResult entry : ENTRY.matcher(text).results().toList()) {
            long index = Long.parseLong(entry.group(1));
            expect(
                    ofEntry,
                    index == served.openedIndex()
                            || lives.stream().anyMatch(one -> one.indexOf(served.tree()) == index));
        }
        for (MatchResult loss : LOSS.matcher(text).results().toList()) {
            long first = Long.parseLong(loss.group(1));
            long last = Long.parseLong(loss.group(2));
            expect(
                    RecoveryProperty.NAMED_LOSS_IS_TRUE,
                    first <= last
                            && lives.stream()
                                    .filter(one ->
                                            one.equals(life) || one.indexOf(served.tree()) >= 0)
                                    .anyMatch(one ->
                                            one.indexOf(served.tree()) < first
                                                    && last <= one.lastIndex()));
        }
    }

    /** Whether the damage has left a record of how far the database had come. */
    private boolean hasEvidence() throws IOException {
        Path written = new DataDirectory(damaged).fingerprint();
        return (Files.exists(written) && Files.mismatch(written, life.data().fingerprint()) < 0)
                || !Collections.disjoint(
                        Target.REACHED.in(damaged), Target.REACHED.in(life.data().path()));
    }

    // --- commands -------------------------------------------------------------------------------

    private void judgeInspection(Start first) throws IOException {
        RecoveryAttempt node = attempt("inspected");
        Optional<String> next = node.nextStart();
        boolean isPredicted =
                next.isPresent() && next.get().startsWith("refused: ") == first.isRefused();
        expect(RecoveryProperty.CHECK_PREDICTS_REFUSAL, isPredicted);
        if (isPredicted) {
            judgeStatements(next.get(), first, RecoveryProperty.CHECK_PREDICTS_ENTRY);
            // The check reads a copy, in which a bad block of the log only ends that log.
            if (first.isRebuild() && !damage.has(Action.ROT, Target.WAL)) {
                expect(RecoveryProperty.CHECK_PREDICTS_ENTRY, ENTRY.matcher(next.get()).find());
            }
        }
        node.run("journal", "verify");
        expect(
                RecoveryProperty.CHECK_AND_VERIFY_CHANGE_NOTHING,
                node.start().tree().equals(first.tree()));
    }

    private void judgeRepair(Start first, HistoryLayout layout) throws IOException {
        RecoveryAttempt node = attempt("repaired");
        if (damage.isMixed()) { // its history may be that of a journal which does not count
            node.run("journal", "repair", "--yes");
        } else {
            Map<Long, TreeImage> before = node.pastTrees(layout.samples());
            String plan = node.run("journal", "repair", "--yes");
            // A bridge needs room for its transfer, which may take it past the next checkpoint.
            long bridgeEnd =
                    BRIDGE.matcher(plan)
                            .results()
                            .mapToLong(bridge -> Long.parseLong(bridge.group(1)))
                            .max()
                            .orElse(0);
            if (life.role() == Role.MEMBER && hasRoomLater(plan, first, layout)) {
                judgeLaterRepair();
            } else {
                judgeHistory(before, node.pastTrees(layout.samples()), first, layout, bridgeEnd);
            }
        }
        Start repaired = judged(node.start());
        if (first.hasRejoined()) {
            expect(RecoveryProperty.REPAIR_KEEPS_THE_TREE, !repaired.isRefused());
        } else if (!first.isRefused()) {
            expect(RecoveryProperty.REPAIR_KEEPS_THE_TREE, repaired.tree().equals(first.tree()));
        } else if (first.text().contains("journal repair")) {
            expect(RecoveryProperty.ADVISED_REPAIR_HELPS, !repaired.isRefused());
        }
    }

    private boolean hasRoomLater(String plan, Start first, HistoryLayout layout) {
        return plan.contains("found:")
                && !plan.contains("plan:")
                && isNewest(first)
                && damage.isWithin(Target.SEGMENT, Target.WRITTEN, Target.REACHED)
                && layout.checkpointAfter(damage)
                        .filter(index -> index <= layout.bridgeEndMax())
                        .isPresent();
    }

    /** A bridge needs room for its transfer before a member's outline, as the advice says. */
    private void judgeLaterRepair() throws IOException {
        RecoveryAttempt node = attempt("later");
        node.recordMoreChanges();
        node.run("journal", "repair", "--yes");
        expect(
                RecoveryProperty.ADVISED_REPAIR_HELPS,
                node.run("journal", "verify").contains("intact"));
    }

    /** The damaged entries are known only by their segments. */
    private void judgeHistory(
            Map<Long, TreeImage> before,
            Map<Long, TreeImage> after,
            Start first,
            HistoryLayout layout,
            long bridgeEnd) {
        long lastBefore = layout.lastBefore(damage);
        List<Long> earlier =
                layout.samples().stream()
                        .takeWhile(index -> index <= lastBefore && isRight(before, index))
                        .toList();
        if (!earlier.isEmpty()) {
            expect(
                    RecoveryProperty.REPAIR_KEEPS_EARLIER_HISTORY,
                    earlier.stream().allMatch(index -> isRight(after, index)));
        }
        Optional<Long> checkpoint =
                layout.checkpointAfter(damage).filter(index -> index <= layout.bridgeEndMax());
        if (checkpoint.isEmpty()
                || !isNewest(first)
                || !damage.isWithin(Target.SEGMENT, Target.WRITTEN, Target.REACHED)) {
            return;
        }
        long firstKept = Math.max(checkpoint.get(), bridgeEnd);
        // Before the next known tree, the sizes and the existence of placeholders are inferred.
        long firstExact =
                Optional.ofNullable(layout.checkpoints().ceiling(firstKept))
                        .orElse(layout.lastIndex());
        for (long index : layout.samples().tailSet(firstKept)) {
            TreeImage whole = life.treeAt(index);
            Optional<TreeImage> read = Optional.ofNullable(after.get(index));
            expect(
                    RecoveryProperty.REPAIR_KEEPS_LATER_HISTORY,
                    read.filter(tree ->
                                    index < firstExact
                                            ? tree.hasOnlyContentsOf(whole)
                                            : tree.standsFor(whole))
                            .isPresent());
        }
    }

    // --- the past, against what the node has served ---------------------------------------------

    private void repairInAnyOrder() throws IOException {
        life.live(origins, random.nextInt(4, 12));
        DirectoryCopy.EXACT.copy(life.data().path(), damaged);
        if (random.nextInt(6) == 0) {
            damage.copySlowly();
            judgeSlowCopy(new RecoveryAttempt(damaged, life, transcript::add));
            return;
        }
        RecoveryAttempt node = new RecoveryAttempt(damaged, life, transcript::add);
        boolean isArchived = archiveAtRandom(node);
        Map<Long, List<TreeImage>> before = node.answers();
        String segment = anyEndedSegment();
        Path intact =
                DirectoryCopy.EXACT.copy(damaged.resolve(segment), directory.resolve("intact"));
        if (random.nextBoolean()) {
            damage.spoilSegment(segment);
        } else {
            node.whileRunning(
                    UNLIMITED,
                    (_, _, retention) -> {
                        damage.spoilSegment(segment);
                        repairLive(retention);
                    });
        }
        boolean hasDeleted = false;
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            judgeAnswers(node.answers());
            switch (random.nextInt(7)) {
                case 0 -> node.whileRunning(UNLIMITED, (_, _, retention) -> repairLive(retention));
                case 1 -> node.run("journal", "repair", "--yes");
                case 2 -> node.start();
                case 3 -> {
                    hasDeleted = true;
                    node.whileRunning(
                            Duration.ofMinutes(random.nextInt(1, 12)),
                            (_, _, retention) -> transcript.add("retention: " + retention.drop()));
                }
                default -> putBack(intact, segment);
            }
        }
        judgeAnswers(node.answers());
        judgeRebuild();
        if (isArchived && !hasDeleted && life.role() != Role.MEMBER) {
            judgeArchive(node, before);
        }
    }

    /** Runs the node, and returns whether it has archived its entries. */
    private boolean archiveAtRandom(RecoveryAttempt node) throws IOException {
        boolean isArchived = random.nextBoolean();
        node.whileRunning(
                UNLIMITED,
                (_, archive, _) -> {
                    while (isArchived && archive.advance(() -> false)) {
                        transcript.add("archived up to " + archive.lastIndex());
                    }
                });
        return isArchived;
    }

    private String anyEndedSegment() throws IOException {
        List<String> segments = Target.SEGMENT.in(damaged);
        return segments.get(random.nextInt(segments.size() - 1));
    }

    private void repairLive(Retention retention) {
        transcript.add("live repair");
        new DataDirectory(damaged).markDamage();
        retention.repairJournal();
    }

    private void putBack(Path intact, String segment) throws IOException {
        transcript.add("put back " + segment);
        DirectoryCopy.CP.copy(intact, damaged.resolve(segment));
    }

    private void judgeAnswers(Map<Long, List<TreeImage>> answers) {
        answers.forEach((index, trees) -> {
            TreeImage served = life.treeAt(index);
            for (TreeImage tree : trees) {
                boolean isRight = tree.answersAs(served);
                if (!isRight) {
                    transcript.add(
                            "entry %d, answer %d: %s"
                                    .formatted(
                                            index, trees.indexOf(tree), tree.differenceTo(served)));
                }
                expect(RecoveryProperty.PAST_IS_RIGHT_OR_REFUSED, isRight);
            }
        });
    }

    private void judgeRebuild() throws IOException {
        RecoveryAttempt node = attempt("rebuilt");
        node.removeDatabase();
        Start rebuilt = node.start();
        expect(
                RecoveryProperty.REBUILD_IS_RIGHT_OR_NAMES_LOSS,
                isNewest(rebuilt)
                        || rebuilt.isRefused()
                        || rebuilt.hasRejoined()
                        || rebuilt.fetchesTheRest()
                        || LOSS.matcher(rebuilt.text()).find());
    }

    private void judgeArchive(RecoveryAttempt node, Map<Long, List<TreeImage>> before)
            throws IOException {
        node.run("journal", "repair", "--yes");
        // An archive that ends within a bridge cannot be compared with the journal.
        if (node.run("journal", "verify").contains("intact") && !node.endsWithBridge()) {
            Map<Long, List<TreeImage>> after = node.answers();
            transcript.add("answers for " + after.keySet());
            expect(RecoveryProperty.ARCHIVE_SERVES_REPAIRED_ENTRIES, before.equals(after));
        }
    }

    private void judgeSlowCopy(RecoveryAttempt node) throws IOException {
        Start start = node.start();
        if (!start.isRefused() && !start.hasRejoined()) {
            long index = life.indexOf(start.tree().orElseThrow());
            expect(RecoveryProperty.SERVED_TREE_EXISTED, index >= 0);
            Map<Long, List<TreeImage>> answers = node.answers();
            // An import and a new journal give the numbers to other entries.
            boolean isRenumbered =
                    start.text().matches(".*(recorded as entries|new journal|no journal).*");
            answers.keySet().removeIf(entry -> entry > index || isRenumbered);
            judgeAnswers(answers);
        }
    }

    // --- a live repair that is disturbed --------------------------------------------------------

    /** The same damage is repaired twice: undisturbed, and with a failure and a second attempt. */
    private void repairOnFailingDisk() throws IOException {
        life.live(origins, random.nextInt(4, 12));
        DirectoryCopy.EXACT.copy(life.data().path(), damaged);
        DataDirectory data = new DataDirectory(damaged);
        RecoveryAttempt node = new RecoveryAttempt(damaged, life, transcript::add);
        archiveAtRandom(node);
        node.run("history", "-n1"); // builds the view
        String segment = anyEndedSegment();
        Path intact = DirectoryCopy.EXACT.copy(damaged, directory.resolve("intact"));
        Path spoiled = directory.resolve("spoiled");
        DiskFailure failure = anyOf(List.of(DiskFailure.values()));
        List<DiskFailure.Call> calls = new ArrayList<>();
        node.whileRunning(
                UNLIMITED,
                (_, _, retention) -> {
                    damage.spoilSegment(segment);
                    DirectoryCopy.EXACT.copy(damaged.resolve(segment), spoiled);
                    data.markDamage();
                    calls.addAll(failure.callsOf(retention::repairJournal, damaged));
                });
        if (calls.isEmpty()) {
            return;
        }
        Map<Long, List<TreeImage>> answers = node.answers();
        String listed = node.run("history", "-n999");
        Optional<String> loss = reportedLoss();

        AtomicBoolean isHalfDone = new AtomicBoolean();
        FileTree.delete(damaged);
        DirectoryCopy.EXACT.copy(intact, damaged);
        node.whileRunning(
                UNLIMITED,
                (_, _, retention) -> {
                    putBack(spoiled, segment);
                    data.markDamage();
                    failure
                            .inject(retention::repairJournal, damaged, calls, anyIndexIn(calls))
                            .stream()
                            .limit(3)
                            .forEach(transcript::add);
                    transcript.add("after the failure: " + retention.loss());
                    judgeAnswers(node.answers());
                    judgeRebuild();
                    boolean hasBegun =
                            !JournalFiles.keptIn(data.journal()).isEmpty()
                                    || !Target.INDEX
                                            .in(damaged)
                                            .containsAll(Target.INDEX.in(intact));
                    isHalfDone.set(hasBegun && !node.run("journal", "verify").contains("intact"));
                    node.pause(RETRY_AFTER);
                    retention.repairJournal();
                });
        // Without the index or the replaced entries, the second plan may need a longer bridge.
        if (isHalfDone.get()) {
            judgeAnswers(node.answers());
        } else {
            expect(
                    RecoveryProperty.FAILED_REPAIR_COSTS_NOTHING,
                    node.answers().equals(answers) && node.run("history", "-n999").equals(listed));
        }
        expect(
                RecoveryProperty.FAILED_REPAIR_IS_REPORTED,
                reportedLoss().equals(loss)
                        || reportedLoss().filter(text -> text.contains("has a gap")).isPresent()
                        || (isHalfDone.get() && Files.exists(data.damageMark())));
    }

    /** Each kind of call on each file is equally likely, since few of them make up most calls. */
    private int anyIndexIn(List<DiskFailure.Call> calls) {
        DiskFailure.Call chosen = anyOf(calls.stream().distinct().toList());
        return anyOf(
                IntStream.range(0, calls.size())
                        .filter(i -> calls.get(i).equals(chosen))
                        .boxed()
                        .toList());
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Optional<String> reportedLoss() {
        return LossNote.in(new DataDirectory(damaged))
                .warning()
                .map(text -> text.replaceFirst(".*repaired; (.*), and the rewritten.*", "$1"));
    }

    /** An early backup stands for a member that lags, and the end of the life for its leader. */
    private void repairDuringSnapshot() throws IOException {
        life.live(origins, random.nextInt(8, 16));
        NodeLife.Backup lagging = life.backups().getFirst();
        if (lagging.lastIndex() == life.lastIndex()) {
            return;
        }
        DirectoryCopy.EXACT.copy(lagging.path(), damaged);
        RecoveryAttempt node = new RecoveryAttempt(damaged, life, transcript::add);
        archiveAtRandom(node);
        if (Target.SEGMENT.in(damaged).size() == 1) {
            return; // no segment has ended, so there is none to damage
        }
        String segment = anyEndedSegment();
        node.whileRunning(
                UNLIMITED,
                (open, archive, _) -> {
                    Deque<Story> steps = stepsOfSnapshot(open, archive);
                    damage.spoilSegment(segment);
                    run(steps, random.nextBoolean() ? 0 : random.nextInt(steps.size() + 1));
                    // A repair asks its peers between its plan and its first change.
                    JournalPeers peers =
                            new JournalPeers(
                                    open.peers().keptFrom(),
                                    index -> {
                                        run(steps, random.nextInt(steps.size() + 1));
                                        return open.peers().withholdUpTo().test(index);
                                    });
                    try (Retention disturbed =
                            open.retention(
                                    new History(UNLIMITED, 1 << 30), archive, node::now, peers)) {
                        repairLive(disturbed);
                        transcript.add("after the first attempt: " + disturbed.loss());
                        run(steps, steps.size());
                        node.pause(RETRY_AFTER);
                        disturbed.repairJournal();
                        transcript.add("after the second attempt: " + disturbed.loss());
                        archive.advance(() -> false);
                        expect(
                                RecoveryProperty.REPAIR_KEEPS_A_SNAPSHOT,
                                disturbed.loss().isEmpty() && archive.trouble().isEmpty());
                    }
                });
        judgeAnswers(node.answers());
        judgeRebuild();
        expect(RecoveryProperty.REPAIR_KEEPS_A_SNAPSHOT, isNewest(node.start()));
    }

    /** What a member does with a snapshot of the newest tree. */
    private Deque<Story> stepsOfSnapshot(OpenStorage member, Archive archive) throws IOException {
        Path snapshot = damaged.resolve("snapshot");
        new RecoveryAttempt(life.data().path(), life, transcript::add)
                .whileRunning(UNLIMITED, (leader, _, _) -> leader.materializer().copyTo(snapshot));
        MarkFile marks = member.marks().orElseThrow();
        member.materializer().beforeInstall(archive.filling()::catchUp);
        return new ArrayDeque<>(
                List.of(
                        () -> {
                            MemberMarks.beginInstall(marks, life.lastIndex());
                            member.materializer().install(snapshot, life.lastIndex());
                        },
                        () -> member.materializer().copyTo(member.data().base()),
                        () -> marks.settle(member.journal(), life.lastIndex())));
    }

    private void run(Deque<Story> steps, int count) {
        transcript.add("steps of the snapshot: " + count);
        for (int i = 0; i < count; i++) {
            assertDoesNotThrow(steps.remove()::run);
        }
    }
}
