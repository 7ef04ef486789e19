package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The thread that owns a replica or writes for it, for one start of a node. It carries out the
 * effects of a step in order, each in its time, and inputs wait meanwhile.
 */
final class SimulatedLoop {
    /** Shorter times only advance the clock of this thread, which saves the simulation an event. */
    private static final long BLOCKING_NANOS_MIN = 1_000_000;

    private record Effect(LongSupplier nanos, Runnable action) {}

    private final Simulation simulation;
    private final LongConsumer wasBlocked;
    private final Deque<Effect> effects = new ArrayDeque<>();
    private final Deque<Runnable> inputs = new ArrayDeque<>();
    private long clockNanos;
    private long blockedAtNanos;
    private boolean isBlocked;
    private boolean isPaused;
    private boolean isRunning;
    private boolean isEnded;

    /**
     * An idle thread.
     *
     * @param wasBlocked learns how long an effect has blocked it
     */
    SimulatedLoop(Simulation simulation, LongConsumer wasBlocked) {
        this.simulation = simulation;
        this.wasBlocked = wasBlocked;
    }

    /** The time for this thread: less than a millisecond ahead of the simulation's. */
    long now() {
        return Math.max(clockNanos, simulation.now());
    }

    /** Whether it takes no inputs now. */
    boolean isHanging() {
        return isBlocked || isPaused;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** When it last began to hang. */
    long blockedAtNanos() {
        return blockedAtNanos;
    }

    /** Takes an input after those that wait. */
    void execute(Runnable input) {
        inputs.addLast(input);
        run();
    }

    /** Adds an effect of the present input, which happens at the end of its duration. */
    void perform(Latency latency, Runnable action) {
        effects.addLast(new Effect(latency::draw, action));
    }

    /** Adds an effect that only passes something on to another thread, or to the network. */
    void perform(Runnable action) {
        effects.addLast(new Effect(() -> 0, action));
    }

    void pause() {
        if (!isHanging()) {
            blockedAtNanos = simulation.now();
        }
        isPaused = true;
    }

    void resume() {
        isPaused = false;
        run();
    }

    /** The process dies: nothing that is under way happens. */
    void end() {
        isEnded = true;
    }

    /** Runs an action of another thread of the process, unless that has died by then. */
    void later(long nanos, Runnable action) {
        simulation.after(
                nanos,
                () -> {
                    if (!isEnded) {
                        action.run();
                    }
                });
    }

    private void run() {
        if (isRunning) {
            return;
        }
        isRunning = true;
        while (!isEnded && !isHanging() && !(effects.isEmpty() && inputs.isEmpty())) {
            if (effects.isEmpty()) {
                inputs.removeFirst().run();
            } else {
                begin(effects.removeFirst());
            }
        }
        isRunning = false;
    }

    private void begin(Effect effect) {
        clockNanos = now() + effect.nanos().getAsLong();
        long nanos = clockNanos - simulation.now();
        if (nanos < BLOCKING_NANOS_MIN) {
            effect.action().run();
            return;
        }
        isBlocked = true;
        blockedAtNanos = simulation.now();
        later(
                nanos,
                () -> {
                    isBlocked = false;
                    wasBlocked.accept(nanos);
                    effects.addFirst(new Effect(() -> 0, effect.action()));
                    run();
                });
    }
}
