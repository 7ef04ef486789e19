package org.jpmxcfs.fuse.cli.options;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.TimeText;
import picocli.CommandLine.Model.CommandSpec;

/** Reads {@code --until} in the light of {@code --since}. */
public final class PeriodEnd {
    private PeriodEnd() {}

    /**
     * At noon, the last 17:00 precedes the last 9:00, so a period from 9:00 ends at the next one.
     *
     * @param since null if it is not given, as {@code until} and the result
     * @param notes gets a sentence if the period is empty
     */
    public static Moment of(CommandSpec spec, Moment since, Moment until, Consumer<String> notes) {
        if (since == null || until == null || until.isNow()) {
            return until;
        }
        if (since.asTime().isPresent() && until.asTime().isPresent()) {
            Instant start = since.asTime().get();
            String text = spec.findOption("--until").stringValues().getFirst();
            Instant end =
                    new TimeText(InstantSource.system(), ZoneId.systemDefault())
                            .parseEnd(text, start);
            if (!end.isAfter(start)) {
                notes.accept(emptyPeriod(Facts.time(start), Facts.time(end)));
            }
            return Moment.at(end);
        }
        long first = since.asIndex().orElse(-1);
        long last = until.asIndex().orElse(Long.MAX_VALUE);
        if (last <= first) {
            notes.accept(emptyPeriod("entry " + first, "entry " + last));
        }
        return until;
    }

    private static String emptyPeriod(String start, String end) {
        return "the period does not end after its beginning: --since is %s, and --until is %s"
                .formatted(start, end);
    }
}
