package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;

/**
 * What {@code service install} or {@code uninstall} will do. Each step can be repeated, so an
 * interrupted command is run again.
 *
 * @param handover present if another daemon takes {@code /etc/pve} over
 * @param steps those outside the handover; they come last, and their failure does not reverse it
 */
public record SwitchPlan(Optional<Handover> handover, List<Step> steps, Outcome outcome) {
    /** Gives the lines that report success, once the steps are done. */
    @FunctionalInterface
    public interface Outcome {
        List<String> lines() throws IOException;
    }

    /** The work of a step. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    record Step(String text, Action action) {}

    /**
     * The steps that replace one daemon by another, and those that reverse any part of them.
     *
     * @param from the name of the daemon that the rollback starts
     */
    record Handover(String from, String to, HaPause ha, List<Step> steps, List<Step> rollback) {
        String title() {
            return "%s takes over /etc/pve, which is away for some seconds; if that fails, %s serves again:"
                    .formatted(to, from);
        }
    }

    /** Whether {@code /etc/pve} will be away for some seconds. */
    public boolean isHandover() {
        return handover.isPresent();
    }

    /** One line that says what the steps achieve. */
    public String title() {
        return handover.map(Handover::title)
                .orElse("planned steps (pmxcfs is neither started nor stopped):");
    }

    /** The steps in words, in their order. */
    public List<String> texts() {
        List<String> texts = new ArrayList<>();
        handover.ifPresent(one -> {
            one.ha.stop().forEach(step -> texts.add(step.text));
            one.steps.forEach(step -> texts.add(step.text));
            one.ha.units().forEach(unit -> texts.add("start " + unit));
        });
        steps.forEach(step -> texts.add(step.text));
        return texts;
    }

    /** Carries it out; {@code progress} receives each step of a handover when it begins. */
    public void run(Consumer<String> progress) throws IOException {
        if (handover.isPresent()) {
            // Neither Ctrl-C nor a lost terminal may leave the node without /etc/pve.
            Libc.ignoreTerminalSignals();
            handOver(handover.get(), progress);
        }
        run(steps, _ -> {});
    }

    private static void handOver(Handover handover, Consumer<String> progress) throws IOException {
        handover.ha.begin();
        try {
            run(handover.ha.stop(), progress);
        } catch (IOException failed) {
            handover.ha.cancel();
            throw failed;
        }
        try {
            run(handover.steps, progress);
        } catch (IOException | RuntimeException failed) {
            throw new UserException(reason(failed) + "; " + rollBack(handover, progress), failed);
        }
        handover.ha.units().forEach(unit -> progress.accept("start " + unit));
        handover.ha.end();
    }

    /**
     * Returns the result in words. If the node is left without /etc/pve, HA stays stopped: it would
     * reset the node.
     */
    private static String rollBack(Handover handover, Consumer<String> progress) {
        String result = handover.from + " serves /etc/pve again";
        try {
            run(handover.rollback, text -> progress.accept("going back: " + text));
        } catch (IOException | RuntimeException failed) {
            result =
                    "going back failed, too: %s; remove the cause, and run this again"
                            .formatted(reason(failed));
        }
        try {
            if (MountState.read() != MountState.ABSENT) {
                handover.ha.end();
            }
            return result;
        } catch (IOException failed) {
            return result + "; " + reason(failed);
        }
    }

    private static String reason(Exception failure) {
        return failure instanceof IOException io ? FailureText.of(io) : failure.toString();
    }

    private static void run(List<Step> steps, Consumer<String> progress) throws IOException {
        for (Step step : steps) {
            progress.accept(step.text);
            step.action.run();
        }
    }
}
