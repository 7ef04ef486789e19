package org.jpmxcfs.fuse.it.crash;

import java.util.List;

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
 * @param messages texts that the program must print in an undisturbed run
 * @param isDurable whether a mere start recovers from a power failure right after the steps
 * @param mayReportDamage whether a recovery may find damage that an undisturbed run repairs in time
 */
public record Procedure(
        String name,
        Step preparation,
        Step steps,
        Step recovery,
        boolean isWritable,
        Probe probe,
        List<String> messages,
        boolean isDurable,
        boolean mayReportDamage) {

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
                List.of(),
                false,
                false);
    }

    public Procedure recoveredBy(Step other) {
        return new Procedure(
                name,
                preparation,
                steps,
                other,
                isWritable,
                probe,
                messages,
                isDurable,
                mayReportDamage);
    }

    /** The same for a node that has no quorum in the end. */
    public Procedure endingReadOnly() {
        return new Procedure(
                name,
                preparation,
                steps,
                recovery,
                false,
                probe,
                messages,
                isDurable,
                mayReportDamage);
    }

    public Procedure comparing(Probe other) {
        return new Procedure(
                name,
                preparation,
                steps,
                recovery,
                isWritable,
                other,
                messages,
                isDurable,
                mayReportDamage);
    }

    /** The same for a procedure with a damage, which must state what the program says about it. */
    public Procedure saying(String... texts) {
        return new Procedure(
                name,
                preparation,
                steps,
                recovery,
                isWritable,
                probe,
                List.of(texts),
                isDurable,
                mayReportDamage);
    }

    /** The same for a command that nobody repeats once it has reported success. */
    public Procedure durable() {
        return new Procedure(
                name,
                preparation,
                steps,
                recovery,
                isWritable,
                probe,
                messages,
                true,
                mayReportDamage);
    }

    /** The same for steps that damage a file of a running daemon, which then repairs it. */
    public Procedure repairingDamage() {
        return new Procedure(
                name, preparation, steps, recovery, isWritable, probe, messages, isDurable, true);
    }

    @Override
    public String toString() {
        return name;
    }
}
