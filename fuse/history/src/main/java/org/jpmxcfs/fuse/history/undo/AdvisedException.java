package org.jpmxcfs.fuse.history.undo;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.util.RefusedException;

/** A refused undo, with the commands of Proxmox that take the change back instead. */
final class AdvisedException extends RefusedException {
    private static final long serialVersionUID = 1L;

    /**
     * Commands for one node.
     *
     * @param effect such as "moves it back"
     * @param migrates whether the guest leaves that node
     */
    record Advice(List<UndoReport.Command> commands, String effect, boolean migrates) {
        String text() {
            String line =
                    commands.stream()
                            .map(UndoReport.Command::command)
                            .collect(Collectors.joining(" && "));
            return "'%s' on %s %s".formatted(line, commands.getFirst().node(), effect);
        }
    }

    private final transient Advice advice;

    AdvisedException(String reason, Advice advice) {
        this(reason, advice.text(), advice);
    }

    private AdvisedException(String reason, String remedy, Advice advice) {
        super(reason, remedy);
        this.advice = advice;
    }

    /** A refusal with a further remedy. It keeps its commands, if it has any. */
    static RefusedException extended(RefusedException refused, String further) {
        String remedy = refused.remedy().isEmpty() ? further : refused.remedy() + "; " + further;
        return refused instanceof AdvisedException advised
                ? new AdvisedException(refused.reason(), remedy, advised.advice)
                : new RefusedException(refused.reason(), remedy);
    }

    /** Each advice once. Migrations come last, since all commands are for the present nodes. */
    static List<UndoReport.Command> commandsOf(Stream<RefusedException> refusals) {
        return refusals.filter(AdvisedException.class::isInstance)
                .map(refusal -> ((AdvisedException) refusal).advice)
                .distinct()
                .sorted(Comparator.comparing(Advice::migrates))
                .flatMap(it -> it.commands.stream())
                .toList();
    }

    @Override
    public RefusedException withReason(String other) {
        return new AdvisedException(other, remedy(), advice);
    }
}
