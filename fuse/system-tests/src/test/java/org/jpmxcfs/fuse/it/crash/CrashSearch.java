package org.jpmxcfs.fuse.it.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.it.crash.TracedDisk.Crash;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.TestSeed;

/**
 * Runs procedures, and checks the recovery from the states that a crash in them leaves. Some
 * recoveries are traced too, which gives the states of a second crash.
 *
 * <p>A <em>point</em> is a kind of crash before a call on a file, without the numbers in the file's
 * name. Many states have the same point, such as those within one commit of SQLite.
 */
public final class CrashSearch implements AutoCloseable {
    private static final int FAILURES_MAX = 3;

    /** Of the new points of a recovery, so that second crashes follow many first ones. */
    private static final int SECOND_CRASH_ONE_IN = 20;

    /** Files that each start recreates: those of Chronicle, SQLite's index, and locks. */
    private static final Pattern SCRATCH_FILE =
            Pattern.compile("/[.]queue|-shm$|lockfile$|[.]in-use$|[.]readers$");

    /** Which states a search checks. */
    public enum Reach {
        /** One state in forty, but at most five, and at most five of a second crash. */
        SAMPLE(false, 40, 5, 1),
        /** One state in forty, and the first state of each point. */
        EACH_POINT(true, 40, Integer.MAX_VALUE, 5),
        /** All states of a first crash, and a larger sample of second crashes. */
        ALL(false, 1, Integer.MAX_VALUE, 15);

        private final boolean triesEachPoint;
        private final int firstCrashOneIn;
        private final int stateCountMax;
        private final int tracedRecoveryCount;

        Reach(
                boolean triesEachPoint,
                int firstCrashOneIn,
                int stateCountMax,
                int tracedRecoveryCount) {
            this.triesEachPoint = triesEachPoint;
            this.firstCrashOneIn = firstCrashOneIn;
            this.stateCountMax = stateCountMax;
            this.tracedRecoveryCount = tracedRecoveryCount;
        }
    }

    private final CrashMachine machine;
    private final Path failedStates;
    private final Random random = TestSeed.random();
    private final Set<String> interruptedPoints = new HashSet<>();

    public CrashSearch(Class<?> test) throws IOException {
        failedStates = Workplace.fresh(Workplace.nameOf(test) + ".failed");
        machine = new CrashMachine(Workplace.fresh(test));
    }

    /** Fails the test unless the node recovers from each chosen state. */
    public void run(Procedure procedure, Reach reach) throws Exception {
        machine.prepare(procedure);
        long logPosition = machine.programs().logPosition();
        CrashMachine.Recording recording = machine.record(procedure);
        List<CrashState> states = recording.states();
        assertFalse(states.isEmpty(), "the tracer has seen no call");
        RecoveryCheck check = new RecoveryCheck(machine, procedure, logPosition);

        List<String> failures = new ArrayList<>();
        if (procedure.isDurable()) {
            // A repeated command would hide a missing sync.
            CrashState end = recording.end().withoutPower(Crash.POWER_FAILURE_WITH_OLD_NAMES);
            check(check, end, CrashMachine::start, Optional.empty(), "", failures);
        }
        Procedure.Step recovery = procedure.recovery();
        List<CrashState> chosen = choose(states, reach);
        System.out.printf("%s: chose %d of %d states%n", procedure, chosen.size(), states.size());
        int secondCount = 0;
        for (int i = 0; i < chosen.size() && failures.size() < FAILURES_MAX; i++) {
            CrashState first = chosen.get(i);
            Optional<CrashRecorder.Choice> choice =
                    i < reach.tracedRecoveryCount
                            ? Optional.of(secondCrashes(first))
                            : Optional.empty();
            List<CrashState> seconds = check(check, first, recovery, choice, "", failures);
            for (CrashState second : shuffleAndLimit(seconds, reach)) {
                if (failures.size() < FAILURES_MAX) {
                    secondCount++;
                    check(check, second, recovery, Optional.empty(), first + ", then ", failures);
                }
            }
        }

        System.out.printf("%s: also checked %d states of a second crash%n", procedure, secondCount);
        assertEquals("", String.join("\n\n", failures));
    }

    /** The order is random, so that second crashes follow first ones from the whole procedure. */
    private List<CrashState> choose(List<CrashState> states, Reach reach) {
        List<CrashState> chosen = new ArrayList<>();
        Set<String> points = new HashSet<>();
        int position = random.nextInt(reach.firstCrashOneIn);
        for (CrashState state : states) {
            boolean isInSample = position++ % reach.firstCrashOneIn == 0;
            boolean isNewPoint = points.add(point(state.crash(), state.moment()));
            if (isInSample || (isNewPoint && reach.triesEachPoint)) {
                chosen.add(state);
            }
        }
        return shuffleAndLimit(chosen, reach);
    }

    private List<CrashState> shuffleAndLimit(List<CrashState> states, Reach reach) {
        List<CrashState> shuffled = new ArrayList<>(states);
        Collections.shuffle(shuffled, random);
        return shuffled.stream().limit(reach.stateCountMax).toList();
    }

    /**
     * All pairs of crashes would take weeks. So a recovery is interrupted only at a point that no
     * earlier one has passed with the same set of files. Its writes are not traced.
     */
    private CrashRecorder.Choice secondCrashes(CrashState first) {
        return (moment, disk) -> {
            Set<String> files = new TreeSet<>();
            for (String name : disk.names().keySet()) {
                if (!SCRATCH_FILE.matcher(name).find()) {
                    files.add(CrashState.withoutNumbers(name));
                }
            }
            return interruptedPoints.add(point(first.crash(), moment) + files)
                    && random.nextInt(SECOND_CRASH_ONE_IN) == 0;
        };
    }

    private static String point(Crash crash, String moment) {
        String kind = crash == Crash.KILL ? "kill" : "power failure";
        return kind + CrashState.withoutNumbers(moment);
    }

    /** Returns the states of a second crash, or none after a failure. */
    private List<CrashState> check(
            RecoveryCheck check,
            CrashState state,
            Procedure.Step recovery,
            Optional<CrashRecorder.Choice> secondCrashes,
            String earlierCrash,
            List<String> failures)
            throws Exception {
        long logPosition = machine.programs().logPosition();
        try {
            return check.run(state, recovery, secondCrashes);
        } catch (AssertionError | IOException e) {
            Path copy = Files.createTempDirectory(failedStates, "state");
            state.disk().visible().writeTo(copy);
            failures.add(
                    "%s%s: %s%nits files are in %s%n%s"
                            .formatted(
                                    earlierCrash,
                                    state,
                                    e,
                                    copy,
                                    machine.programs().messagesSince(logPosition)));
            machine.killAll();
            return List.of();
        }
    }

    @Override
    public void close() throws IOException {
        machine.close();
    }
}
