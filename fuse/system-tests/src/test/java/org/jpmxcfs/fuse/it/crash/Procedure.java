package org.jpmxcfs.fuse.it.crash;

import java.util.Set;

/**
 * Something that a node or its administrator does, and what follows after a crash in it. Begin with
 * {@link #of}.
 *
 * @param preparation runs on an empty machine, and may leave nodes running; all files count as
 *     synced afterwards
 * @param steps are interrupted by a crash before each system call
 * @param recovery is what the administrator does after the crash; it leaves the nodes running
 * @param isWritable whether the node takes writes after the recovery
 * @param probe reads what must equal that of an undisturbed run, besides the tree; the nodes have
 *     stopped by then
 * @param toleratedClaims false claims in messages that do not fail the test
 */
public record Procedure(
        String name,
        Step preparation,
        Step steps,
        Step recovery,
        boolean isWritable,
        Probe probe,
        Set<String> toleratedClaims) {

    @FunctionalInterface
    public interface Step {
        Step NOTHING = machine -> {};

        void on(CrashMachine machine) throws Exception;

        default Step then(Step next) {
            return machine -> {
                on(machine);
                next.on(machine);
            };
        }
    }

    @FunctionalInterface
    public interface Probe {
        Object of(CrashMachine machine) throws Exception;
    }

    /** A procedure after whose crash the node is simply started. */
    public static Procedure of(String name, Step preparation, Step steps) {
        return new Procedure(
                name,
                preparation,
                steps,
                CrashMachine::start,
                true,
                machine -> "nothing",
                Set.of());
    }

    public Procedure recoveredBy(Step other) {
        return new Procedure(name, preparation, steps, other, isWritable, probe, toleratedClaims);
    }

    /** The same for a node that has no quorum in the end. */
    public Procedure endingReadOnly() {
        return new Procedure(name, preparation, steps, recovery, false, probe, toleratedClaims);
    }

    public Procedure comparing(Probe other) {
        return new Procedure(
                name, preparation, steps, recovery, isWritable, other, toleratedClaims);
    }

    public Procedure tolerating(String claim) {
        return new Procedure(name, preparation, steps, recovery, isWritable, probe, Set.of(claim));
    }

    @Override
    public String toString() {
        return name;
    }
}
