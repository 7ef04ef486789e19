package org.jpmxcfs.fuse.history.change;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Author;

/**
 * The changes that an undo took back: one, or some of those in a range of numbers.
 *
 * <p>The journal has it in the request of the author, as {@code undo FIRST[-LAST][@NODE]}. Members
 * of all releases write that form; this is its only encoder and decoder. A partial undo ends in
 * {@code @[NODE]:part}. Earlier releases take that for the name of a node, and so still know that
 * it is an undo, which has allocated no volume and which {@code undo --by} does not select. So they
 * do with a restore, which ends in {@code @[NODE]:atSECONDS}.
 *
 * @param numberedBy the node whose numbers these are; empty if all members number changes alike
 * @param isPartial whether it took back only some settings of its change
 * @param restoredTo the time of the state that it wrote, if it is a restore
 */
public record UndoRange(
        long first,
        long last,
        Optional<String> numberedBy,
        boolean isPartial,
        Optional<Instant> restoredTo) {
    private static final String PART = ":part";
    private static final String RESTORE = ":at";
    private static final String TASK = "undo ";
    private static final Pattern FORM =
            Pattern.compile(
                    TASK
                            + "(\\d{1,18})(?:-(\\d{1,18}))?(?:@(.*?)(?:(%s)|%s(\\d{1,12}))?)?"
                                    .formatted(PART, RESTORE));

    public UndoRange(long first, long last, Optional<String> numberedBy, boolean isPartial) {
        this(first, last, numberedBy, isPartial, Optional.empty());
    }

    /** The range of a restore, which discards changes since a time. It keeps whole seconds. */
    public static UndoRange ofRestore(long first, long last, Instant time) {
        return new UndoRange(
                first,
                last,
                Optional.empty(),
                false,
                Optional.of(time.truncatedTo(ChronoUnit.SECONDS)));
    }

    /** This range in the numbers of one node. */
    public UndoRange withNode(Optional<String> node) {
        return new UndoRange(first, last, node, isPartial, restoredTo);
    }

    /** Empty if the author is no undo. */
    public static Optional<UndoRange> of(Author by) {
        Matcher form = FORM.matcher(by.apiRequest());
        if (!form.matches()) {
            return Optional.empty();
        }
        long first = Long.parseLong(form.group(1));
        long last = form.group(2) == null ? first : Long.parseLong(form.group(2));
        Optional<String> node = Optional.ofNullable(form.group(3)).filter(name -> !name.isEmpty());
        Optional<Instant> time =
                Optional.ofNullable(form.group(5)).map(Long::valueOf).map(Instant::ofEpochSecond);
        return Optional.of(new UndoRange(first, last, node, form.group(4) != null, time));
    }

    /** The request of an author who carries out this undo. */
    public String request() {
        String suffix =
                restoredTo
                        .map(time -> RESTORE + time.getEpochSecond())
                        .orElse(isPartial ? PART : "");
        return TASK + this + (suffix.isEmpty() || numberedBy.isPresent() ? "" : "@") + suffix;
    }

    public boolean isOfSeveral() {
        return first != last;
    }

    /** Whether it may have taken back this change as a whole. */
    public boolean contains(long number) {
        return !isPartial && first <= number && number <= last;
    }

    /** Such as {@code 15} or {@code 15-20@pve1}. */
    @Override
    public String toString() {
        return first + (isOfSeveral() ? "-" + last : "") + numberedBy.map("@"::concat).orElse("");
    }
}
