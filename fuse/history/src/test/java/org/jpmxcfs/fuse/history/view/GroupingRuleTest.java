package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.view.GroupingRule.Contact;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of docs/internals/history.md, row by row. */
class GroupingRuleTest {
    /** An author is {@code program/pid/login/user/request}; {@code ?} is an unknown one. */
    @ParameterizedTest(name = "{5}: {0}, then {1} after {3} s")
    @CsvSource({
        // author of the change, of the step, same node, seconds between, contact, rule
        "qm/1/0//, qm/1/0//, false, 0, SAME_FILE, OTHER_NODE",
        "task UPID:/1/0/ann/qmigrate 9, task UPID:/1/0/ann/qmigrate 9, true, 86401, LOCKED, EXPIRED",
        "task UPID:/1/0/ann/qmigrate 9, task UPID:/1/0/ann/qmigrate 9, true, 0, INTERLEAVED, INTERLEAVED",
        "task UPID:/1/0/ann/qmigrate 9, task UPID:/1/0/ann/qmigrate 9, true, 86400, , SAME_TASK",
        "pvedaemon/1/0/ann/, pvedaemon/1/0//, true, 0, SAME_LOCK, SAME_LOCK",
        "?, ?, true, 0, SAME_LOCK, SAME_LOCK",
        "mv/1/0//, mv/2/0//, true, 0, SAME_LOCK, UNRELATED",
        "task UPID:/1/0//, task UPID:/1/0//, true, 600, , SAME_TASK",
        "task UPID:/1/0/ann/qmigrate 9, perl/2/0/ann/qmigrate 9, true, 1, , CHILD_OF_TASK",
        "task UPID:/1/0/ann/qmigrate 9, perl/2/0/ann/qmigrate 9, true, 3, , UNRELATED",
        "task UPID:/1/0/ann/qmsnapshot 9, task UPID:/2/0/ann/qmsnapshot 9, true, 1, SAME_FILE, UNRELATED",
        "pvedaemon/1/0/ann/update VM 9: -cores 2, pvedaemon/1/0/ann/update VM 9: -cores 2, true, 1, , SAME_REQUEST",
        "pvedaemon/1/0/ann/update VM 9: -cores 2, pvedaemon/1/0/ann/update VM 9: -cores 4, true, 1, SAME_FILE, UNRELATED",
        "pvedaemon/1/0//, pvedaemon/1/0//, true, 0, SAME_FILE, UNRELATED",
        "pveum/1/0//, pveum/1/0//, true, 1, , SAME_REQUEST",
        "pveum/1/0//, pveum/2/0//, true, 1, SAME_FILE, UNRELATED",
        "pvedaemon/1/0//, task UPID:/2/0/ann/qmclone 9, true, 30, LOCKED, LOCKED_GUEST",
        "?, ?, true, 600, LOCKED, LOCKED_GUEST",
        "task UPID:/1/0/ann/qmigrate 9, qm/2/0//, true, 4, LOCKED, UNRELATED",
        "vim/1/1000//, vim/2/1000//, true, 3, LOCKED, UNRELATED",
        "bash/1/1000//, bash/1/1000//, true, 0, NEXT_SAVE, NEXT_SAVE",
        "bash/1/1000//, bash/1/1000//, true, 6, SAME_FILE, TOO_LONG",
        "vim/1/1000//, vim/1/1000//, true, 1, MOVED_AWAY, REWRITE",
        "vim/1/1000//, vim/1/1000//, true, 3, MOVED_AWAY, UNRELATED",
        "mv/1/1000//, pvesh/2/1000//, true, 1, MOVED_AWAY, UNRELATED",
        "bash/1/1000//, cat/2/1000//, true, 1, SAME_FILE, SAME_SAVE",
        "bash/1/1000//, cat/2/1001//, true, 1, SAME_FILE, UNRELATED",
        "bash/1/1000//, bash/1/1000//, true, 1, , UNRELATED",
        "sed/1/0//, sed/1/0//, true, 0, BACKUP, BACKUP",
        "cp/1/0//, mv/2/0//, true, 0, BACKUP, UNRELATED",
    })
    void shouldDecideWhetherAStepContinuesAChange(
            String first,
            String next,
            boolean isSameNode,
            long seconds,
            Contact contact,
            GroupingRule rule) {
        OpenChange change = new OpenChange(1, 0, false, 0);
        change.attributeTo(author(first), RequestId.of(author(first)));

        GroupingRule.Facts facts =
                new GroupingRule.Facts(
                        change.by,
                        change.request,
                        author(next),
                        RequestId.of(author(next)),
                        isSameNode,
                        seconds,
                        seconds,
                        contact == null ? Set.of() : Set.of(contact));

        assertEquals(rule, GroupingRule.of(facts));
    }

    @Test
    void shouldHaveTheRulesOfTheManualInItsOrder() throws IOException {
        List<String> documented =
                Pattern.compile("(?m)^\\| `([A-Z_]+)` \\| (yes|no) \\|")
                        .matcher(Files.readString(Path.of("../../docs/internals/history.md")))
                        .results()
                        .map(row -> row.group(1) + " " + row.group(2))
                        .toList();

        assertEquals(
                Stream.of(GroupingRule.values())
                        .map(rule -> rule + (rule.continues() ? " yes" : " no"))
                        .toList(),
                documented);
    }

    private static Author author(String text) {
        if (text.equals("?")) {
            return Author.UNKNOWN;
        }
        String[] parts = text.split("/", -1);
        return new Author(
                0,
                Integer.parseInt(parts[2]),
                Integer.parseInt(parts[1]),
                parts[0],
                parts[3],
                parts[4]);
    }
}
