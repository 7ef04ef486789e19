package org.jpmxcfs.fuse.cluster.simulation;

import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.RaftSettings;

/**
 * What a run is made of.
 *
 * @param nodeCount voters at the start: 3, 5 or 7
 * @param spareCount further nodes that may join
 * @param syncsAlways whether an acknowledgement waits for the disk; else a power cut leaves doubt
 * @param lossPercent messages lost
 * @param duplicatePercent messages that arrive twice
 * @param delayMaxMillis usual delay of a message; a few take ten times as long
 * @param faultEveryMillis mean time between two faults
 * @param faultMillis how long faults happen
 * @param membersChange whether nodes join and leave
 * @param batchCountMax entries in one message
 * @param journalCountMax entries in the journal before it is cut
 * @param copiesReturn whether nodes get older copies of their disks back
 * @param ending what happens after the faults
 * @param slowLineBytes bytes a second on the line to one of the nodes; 0 for no limit
 * @param chunkBytesMax one part of a snapshot
 * @param hasObservers whether the last founder is a witness, and two standbys follow the nodes
 */
record Plan(
        int nodeCount,
        int spareCount,
        boolean syncsAlways,
        int lossPercent,
        int duplicatePercent,
        int delayMaxMillis,
        int faultEveryMillis,
        int faultMillis,
        boolean membersChange,
        int batchCountMax,
        int journalCountMax,
        boolean copiesReturn,
        Ending ending,
        int slowLineBytes,
        int chunkBytesMax,
        boolean hasObservers) {
    private static final int WHOLE = 300; // nearly every snapshot fits into one part
    private static final int STANDBYS = 2;

    /** What happens after the faults. */
    enum Ending {
        /** All nodes work again. */
        HEALED,
        /** All lose power at once, and a minority stays away for some minutes. */
        POWER_FAILURE,
        /** A majority continues from earlier disks without noticing it. */
        ROLLBACK,
        /** A majority is permanently slow, and the others may fail: see {@link Liveness}. */
        SLOW_MAJORITY,
        /** An administrator changes members and makes slips: see {@link Operator}. */
        OPERATOR
    }

    static Plan random(RandomGenerator random) {
        boolean copiesReturn = random.nextInt(3) == 0;
        boolean membersChange = !copiesReturn && random.nextInt(2) == 0;
        Plan plan =
                new Plan(
                        copiesReturn ? 2 + random.nextInt(4) : 3 + 2 * random.nextInt(3),
                        membersChange ? 2 : 0,
                        random.nextBoolean(),
                        random.nextBoolean() ? 0 : random.nextInt(20),
                        random.nextBoolean() ? 0 : random.nextInt(20),
                        1 + random.nextInt(30),
                        100 + random.nextInt(900),
                        3000 + random.nextInt(7000),
                        membersChange,
                        random.nextInt(3) == 0 ? 1 : 16,
                        random.nextBoolean() ? 30 : 100_000,
                        copiesReturn,
                        Ending.HEALED,
                        0,
                        WHOLE,
                        false);
        boolean isPlain = !membersChange && !copiesReturn;
        Ending ending =
                switch (random.nextInt(6)) {
                    case 0 -> isPlain ? Ending.POWER_FAILURE : Ending.HEALED;
                    case 1 -> isPlain ? Ending.ROLLBACK : Ending.HEALED;
                    case 2 -> Ending.SLOW_MAJORITY;
                    case 3 -> Ending.OPERATOR;
                    default -> Ending.HEALED;
                };
        boolean isSlow = plan.lossPercent == 0 && plan.duplicatePercent == 0;
        return plan.with(
                plan.syncsAlways,
                plan.journalCountMax,
                ending,
                isSlow && random.nextBoolean() ? 2000 + random.nextInt(50_000) : 0,
                random.nextBoolean() ? WHOLE : 20 + random.nextInt(50),
                random.nextInt(3) == 0);
    }

    /** A calm cluster, for scenarios that bring their own faults. */
    static Plan calm(int nodeCount) {
        return new Plan(
                nodeCount,
                2,
                true,
                0,
                0,
                2,
                0,
                0,
                false,
                16,
                100_000,
                false,
                Ending.HEALED,
                0,
                WHOLE,
                false);
    }

    /** A calm cluster that replicates entries one by one. */
    static Plan oneByOne(int nodeCount) {
        return new Plan(
                nodeCount,
                0,
                true,
                0,
                0,
                2,
                0,
                0,
                false,
                1,
                100_000,
                false,
                Ending.HEALED,
                0,
                WHOLE,
                false);
    }

    Plan withJournalCountMax(int count) {
        return with(syncsAlways, count, ending, slowLineBytes, chunkBytesMax, hasObservers);
    }

    Plan withSyncsAlways(boolean always) {
        return with(always, journalCountMax, ending, slowLineBytes, chunkBytesMax, hasObservers);
    }

    Plan withChunkBytesMax(int bytes) {
        return with(syncsAlways, journalCountMax, ending, slowLineBytes, bytes, hasObservers);
    }

    /**
     * The same with the most members. Their messages are many, so it is shorter, batches entries,
     * and has none of the endings that take minutes.
     */
    Plan largest() {
        return new Plan(
                nodeCount + Limits.MEMBERS_MAX - memberCountMax(),
                spareCount,
                syncsAlways,
                lossPercent,
                duplicatePercent,
                delayMaxMillis,
                faultEveryMillis / 3,
                faultMillis / 3,
                membersChange,
                16,
                journalCountMax,
                copiesReturn,
                Ending.HEALED,
                slowLineBytes,
                chunkBytesMax,
                hasObservers);
    }

    Plan withObservers() {
        return with(syncsAlways, journalCountMax, ending, slowLineBytes, chunkBytesMax, true);
    }

    /** The nodes, and standbys behind them. */
    int memberCountMax() {
        return nodeCount + spareCount + (hasObservers ? STANDBYS : 0);
    }

    Member.Kind kindOf(int id) {
        if (id > nodeCount + spareCount) {
            return Member.Kind.STANDBY;
        }
        return hasObservers && id == nodeCount ? Member.Kind.WITNESS : Member.Kind.NODE;
    }

    private Plan with(
            boolean always,
            int journalCount,
            Ending newEnding,
            int newSlowLineBytes,
            int newChunkBytesMax,
            boolean newHasObservers) {
        return new Plan(
                nodeCount,
                spareCount,
                always,
                lossPercent,
                duplicatePercent,
                delayMaxMillis,
                faultEveryMillis,
                faultMillis,
                membersChange,
                batchCountMax,
                journalCount,
                copiesReturn,
                newEnding,
                newSlowLineBytes,
                newChunkBytesMax,
                newHasObservers);
    }

    /** Bounds so small that a short run meets them. */
    RaftSettings settings() {
        return new RaftSettings(
                4 << 10, batchCountMax, 16 << 10, 8 << 10, 64 << 10, chunkBytesMax, 400);
    }
}
