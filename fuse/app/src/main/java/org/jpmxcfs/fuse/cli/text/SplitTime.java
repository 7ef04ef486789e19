package org.jpmxcfs.fuse.cli.text;

import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.past.TimeText;

/** Finds a time that the shell has split into words, as in {@code --since=today 9:00}. */
final class SplitTime {
    private static final List<String> OPTIONS =
            List.of("--at", "--since", "--until", "--from", "--to");

    private SplitTime() {}

    /** What to write instead; empty if a command line has no such time. */
    static Optional<String> remedy(List<String> words) {
        TimeText times = new TimeText(InstantSource.system(), ZoneId.systemDefault());
        for (int first = 0; first < words.size(); first++) {
            String option = words.get(first).split("=", 2)[0];
            int valueEnd = first + (option.equals(words.get(first)) ? 2 : 1);
            for (int end = words.size(); OPTIONS.contains(option) && end > valueEnd; end--) {
                String time =
                        String.join(" ", words.subList(first, end)).substring(option.length() + 1);
                if (times.isTime(time)) {
                    return Optional.of(
                            "a time with spaces needs quotes: write %s='%s'"
                                    .formatted(option, time));
                }
            }
        }
        return Optional.empty();
    }
}
