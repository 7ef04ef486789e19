package org.jpmxcfs.fuse.it.manual;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a command printed what a page shows. White space does not count, so a page may
 * break long lines, and {@code ...} stands for any text.
 */
enum Likeness {
    /**
     * Ignores what differs between runs: times, durations, sizes, hashes, tokens, versions, names
     * and numbers of changes, and the leader of a demo.
     */
    ONE_MACHINE(""),
    /**
     * Ignores the leader and all numbers too: a busy machine causes elections and retries, which
     * decide which entry gets which index.
     */
    CLUSTER("|leader node\\d role (leader|follower)|(leader|follower)(?= yes)|\\d+(,\\d{3})*");

    private static final String VOLATILE =
            "(?=[\\w-]*[A-Z])[\\w-]{22,}"
                    + "|\\b[0-9a-f]{8}-[0-9a-f-]{27}" // before durations: it may begin like one
                    + "|\\d+\\.\\d+\\.\\d+[+~-][\\w.]+"
                    + "|\\b(\\d{4}-)?\\d\\d-\\d\\d(T[\\d:.]+(Z|[+-][\\d:]+)?)?"
                    + "|\\b\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?\\b"
                    + "|\\b(\\d[\\d,.]* ?([nµm]?s|min|h|d|B|bytes?|[kKMGT]i?B|%)(?!\\w) ?)+"
                    + ("|(\\b\\d+ \\(?)?" + ChangeNames.PATTERN)
                    + "|(undo of |--at=(entry:)?|[Ee]ntries (up|1) to |as of entry |--known=)\\d+"
                    + "|node\\d is the leader"
                    + "|\\b(pid|process|process id) \\d+|\\[\\d+]"
                    + "|\\b(?=[a-f]*\\d)[0-9a-f]{7,}\\b";

    private final Pattern ignored;

    Likeness(String further) {
        ignored = Pattern.compile(VOLATILE + further);
    }

    boolean holds(String shown, String printed) {
        String pattern =
                Stream.of(shown.split(Pattern.quote("..."), -1))
                        .map(part -> Pattern.quote(essence(part)))
                        .collect(Collectors.joining(".*"));
        return essence(printed).matches(pattern);
    }

    /** The first printed line that is like no line of the page. */
    Optional<String> firstUnknownLine(List<String> shown, String printed) {
        return printed.lines()
                .filter(line -> shown.stream().noneMatch(known -> holds(known, line)))
                .findFirst();
    }

    private String essence(String text) {
        return ignored.matcher(text.replaceAll("\\s+", " ")).replaceAll("#").replace(" ", "");
    }
}
