package org.jpmxcfs.bench.disturbance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * One action of the {@link ClusterOperator}, or one accident. It begins and ends with a whole
 * cluster.
 *
 * @param index its position among the steps of its seed, from 1
 * @param isAnotherDown whether a further member is dead meanwhile
 * @param ranks the members in the order of their {@link Role}: 0 is the leader at the start of the
 *     step, and the followers come after it by their numbers
 */
record OperatorStep(
        int index, Kind kind, Manner manner, boolean isAnotherDown, List<Integer> ranks) {
    private static final int STEPS_OF_A_SEED = 3;
    private static final int USUAL_NODES = 3;
    private static final int MORE_NODES_EVERY = 4; // seeds

    /** What happens to the target. A target that was removed joins again afterwards. */
    enum Kind {
        REMOVE("cluster remove"),
        DELNODE("an edit of corosync.conf removes it"),
        NODE_REMOVE("node remove"),
        REPLACE("a new machine replaces it"),
        EMPTY("its data directory is emptied"),
        CLONE("a clone of it boots at another address"),
        ABSENCE("it is off until the entries that it lacks are deleted"),
        BIT_FLIP("it is off, and a bit flips in the leader's entries that it lacks"),
        NAMES("host names stop resolving, and it is cut off for 8 s"),
        LEAVE("cluster leave is typed before its removal"),
        WRONG_ADDRESSES("host names resolve to a wrong address, and it is cut off for 8 s"),
        SEPARATE("node separate");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        boolean removes() {
            return switch (this) {
                case REMOVE, DELNODE, NODE_REMOVE, REPLACE, EMPTY, SEPARATE, LEAVE -> true;
                case CLONE, ABSENCE, BIT_FLIP, NAMES, WRONG_ADDRESSES -> false;
            };
        }

        /** Whether the target stops permanently, so that the majority can spare no other member. */
        boolean destroys() {
            return this == REPLACE || this == EMPTY;
        }
    }

    /** How the commands that remove and add members are run. */
    enum Manner {
        PLAIN(""),
        INTERRUPTED("; commands are interrupted and repeated"),
        TWO_AT_ONCE("; another member is removed and added at the same time");

        private final String text;

        Manner(String text) {
            this.text = text;
        }
    }

    /** The part of a member in a step. Among three members, the last two are the same one. */
    enum Role {
        TARGET,
        /** Stays a member and runs; the operator works there. */
        CONSOLE,
        DOWN,
        SECOND_TARGET
    }

    static int nodeCountOf(long seed) {
        return USUAL_NODES + (seed % MORE_NODES_EVERY == 0 ? 1 : 0);
    }

    static List<OperatorStep> of(long seed) {
        // The first numbers of Random are nearly the same for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        return IntStream.rangeClosed(1, STEPS_OF_A_SEED)
                .mapToObj(index -> draw(index, nodeCountOf(seed), random))
                .toList();
    }

    private static OperatorStep draw(int index, int nodeCount, Random random) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        Manner manner = Manner.values()[random.nextInt(Manner.values().length)];
        boolean isAnotherDown = random.nextBoolean();
        List<Integer> ranks = new ArrayList<>(IntStream.range(0, nodeCount).boxed().toList());
        Collections.shuffle(ranks, random);
        return new OperatorStep(
                index,
                kind,
                kind.removes() ? manner : Manner.PLAIN,
                isAnotherDown && !kind.destroys(),
                List.copyOf(ranks));
    }

    int rankOf(Role role) {
        return switch (role) {
            case TARGET -> ranks.get(0);
            case CONSOLE -> ranks.get(1);
            case DOWN -> ranks.get(2);
            case SECOND_TARGET -> ranks.getLast();
        };
    }

    String describe() {
        return "%2d. %s: %s%s%s"
                .formatted(
                        index,
                        rankOf(Role.TARGET) == 0 ? "the leader" : "a follower",
                        kind.text,
                        isAnotherDown ? "; another member is down" : "",
                        manner.text);
    }
}
