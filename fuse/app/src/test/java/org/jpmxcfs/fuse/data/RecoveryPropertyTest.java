package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random lives of a node, random damage, and what a start and the commands make of it.
 *
 * <p>{@code -Drecovery.seeds=N} sets the number of seeds, and {@code -Drecovery.first=N} the first.
 * The report has the transcripts of the first failures of each property, as many as {@code
 * -Drecovery.transcripts=N} says.
 */
@Tag("slow")
class RecoveryPropertyTest {
    private static final int SEED_COUNT = Integer.getInteger("recovery.seeds", 60);
    private static final int TRANSCRIPTS_MAX = Integer.getInteger("recovery.transcripts", 3);

    @TempDir(factory = InMemory.class)
    Path temp;

    /** A seed syncs some hundred times. A small file system would count as a full disk. */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            return memory.toFile().getUsableSpace() > (2L << 30)
                    ? Files.createTempDirectory(memory, "recovery")
                    : Files.createTempDirectory("recovery");
        }
    }

    private record Failure(long seed, String transcript) {}

    @Test
    void shouldRecoverFromAnyDamageAndSayWhatIsLost() throws IOException {
        judgeSeeds(SEED_COUNT, Optional.empty(), RecoveryCase::run);
    }

    /** The database has had no checkpoint since the backup, so it looks as after a power cut. */
    @Test
    void shouldKeepAllChangesWhereABackupOnlyTakesBackTheWriteAheadLog() throws IOException {
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        RecoveryCase observer = new RecoveryCase(46_687, temp.resolve("case"), origins);

        assertFalse(observer.run().containsValue(false), observer::transcript);
        assertTrue(observer.transcript().contains("serves tree 129 of 129"), observer::transcript);
    }

    @Test
    void shouldAnswerWithWhatWasServedOrRefuse() throws IOException {
        judgeSeeds(Math.ceilDiv(SEED_COUNT, 5), Optional.empty(), RecoveryCase::runRepairs);
    }

    /**
     * The archive has replaced changes; a lost file is overwritten; half a bridge is put back;
     * retention moves the base into a bridge.
     */
    @ParameterizedTest
    @ValueSource(longs = {13, 15, 41, 10_119})
    void shouldAnswerRightAfterTheRepairsThatOnceFailed(long seed) throws IOException {
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        RecoveryCase node = new RecoveryCase(seed, temp.resolve("case"), origins);

        assertFalse(node.runRepairs().containsValue(false), node::transcript);
    }

    @Test
    @NeedsRoot
    void shouldRepairLiveOnceTheDiskWorksAgain() throws IOException {
        DiskFailure.requireTracing();

        judgeSeeds(Math.ceilDiv(SEED_COUNT, 20), Optional.empty(), RecoveryCase::runFailingRepair);
    }

    /** The view cannot be discarded; one read of the new base fails. */
    @ParameterizedTest
    @ValueSource(longs = {26, 1_008})
    @NeedsRoot
    void shouldLetTheArchiveServeAfterTheDiskHasFailed(long seed) throws IOException {
        DiskFailure.requireTracing();
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        RecoveryCase node = new RecoveryCase(seed, temp.resolve("case"), origins);

        assertFalse(node.runFailingRepair().containsValue(false), node::transcript);
    }

    @Test
    void shouldRepairLiveDuringASnapshot() throws IOException {
        judgeSeeds(Math.ceilDiv(SEED_COUNT, 5), Optional.empty(), RecoveryCase::runSnapshot);
    }

    @Test
    void shouldDamageNothingOfALaggingMemberWithoutAnEndedSegment() throws IOException {
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        RecoveryCase member = new RecoveryCase(391_514, temp.resolve("case"), origins);

        assertEquals(
                Map.of(RecoveryProperty.NO_UNCHECKED_EXCEPTION, true),
                member.runSnapshot(),
                member::transcript);
    }

    /** On btrfs, the journal also has the appender of ZFS. */
    @Test
    @NeedsRoot
    void shouldKeepTheMountWhenOneFileIsDamaged() throws IOException {
        try (RottenDisk disk = RottenDisk.in(temp)) {
            judgeSeeds(Math.ceilDiv(2 * SEED_COUNT, 5), Optional.of(disk), RecoveryCase::run);
        }
    }

    /** Damage after a member's outline, in its {@code node.json}, and in its oldest segment. */
    @Test
    @NeedsRoot
    void shouldRecoverTheMembersThatOnceFailed() throws IOException {
        try (RottenDisk disk = RottenDisk.in(temp)) {
            NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
            for (long seed : List.of(1_136L, 1_082L, 1_397L, 2_114L)) {
                Path directory = disk.path().resolve(Long.toString(seed));
                RecoveryCase member = new RecoveryCase(seed, directory, origins, Optional.of(disk));

                assertFalse(member.run().containsValue(false), member::transcript);
            }
        }
    }

    private void judgeSeeds(
            int count,
            Optional<RottenDisk> disk,
            Function<RecoveryCase, Map<RecoveryProperty, Boolean>> story)
            throws IOException {
        // given
        long first = Long.getLong("recovery.first", TestSeed.get() % 1_000_000);
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        Map<RecoveryProperty, Integer> judgedCounts = new EnumMap<>(RecoveryProperty.class);
        Map<RecoveryProperty, List<Failure>> failures = new EnumMap<>(RecoveryProperty.class);

        // when
        for (long seed = first; seed < first + count; seed++) {
            Path directory = disk.map(RottenDisk::path).orElse(temp).resolve(Long.toString(seed));
            RecoveryCase one = new RecoveryCase(seed, directory, origins, disk);
            for (Map.Entry<RecoveryProperty, Boolean> result : story.apply(one).entrySet()) {
                judgedCounts.merge(result.getKey(), 1, Integer::sum);
                if (!result.getValue()) {
                    failures.computeIfAbsent(result.getKey(), _ -> new ArrayList<>())
                            .add(new Failure(seed, one.transcript()));
                }
            }
            FileTree.delete(directory);
        }

        // then
        System.out.println("seeds to which each property applied: " + judgedCounts);
        assertFalse(judgedCounts.isEmpty());
        assertTrue(failures.isEmpty(), () -> report(failures, judgedCounts));
    }

    /**
     * With the first seed, the start of a member finds only the later of two gaps. With the second,
     * a bridge would end one entry after the member's outline.
     */
    @ParameterizedTest
    @ValueSource(longs = {500_120, 689_465})
    void shouldRecoverAMemberWhoseGapsNoBridgeCloses(long seed) throws IOException {
        // given
        NodeLife.Origins origins = NodeLife.Origins.in(temp.resolve("origins"));
        RecoveryCase member = new RecoveryCase(seed, temp.resolve("case"), origins);

        // when
        Map<RecoveryProperty, Boolean> results = member.run();

        // then
        assertTrue(member.transcript().contains("cannot be read"), member::transcript);
        assertFalse(results.containsValue(false), member::transcript);
    }

    private static String report(
            Map<RecoveryProperty, List<Failure>> failures,
            Map<RecoveryProperty, Integer> judgedCounts) {
        StringBuilder summary =
                new StringBuilder("repeat a seed with -Drecovery.seeds=1 -Drecovery.first=SEED\n");
        StringBuilder details = new StringBuilder();
        failures.forEach((property, failed) -> {
            summary.append(
                    "%s fails for %d of %d seeds: %s%n"
                            .formatted(
                                    property,
                                    failed.size(),
                                    judgedCounts.get(property),
                                    failed.stream().map(Failure::seed).toList()));
            for (Failure one : failed.stream().limit(TRANSCRIPTS_MAX).toList()) {
                details.append(
                        "%n=== %s, seed %d%n%s"
                                .formatted(property, one.seed(), one.transcript().indent(2)));
            }
        });
        return summary.append(details).toString();
    }
}
