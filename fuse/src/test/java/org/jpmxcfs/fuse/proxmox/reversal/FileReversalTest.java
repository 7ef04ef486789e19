package org.jpmxcfs.fuse.proxmox.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file before a change, after it and at present, each in {@link ShortForm}. */
class FileReversalTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "undone already;        a|;       b|;       a|;         a|",
                "a later line above;    a|b|c|;   a|b|C|;   0|a|b|C|;   0|a|b|c|",
                "a later line below;    a|b|c|;   b|c|;     b|c|d|;     a|b|c|d|",
                "partly undone by hand; a|b|c|;   A|b|C|;   a|b|C|;     a|b|c|",
                "no last line end;      a|b|c;    A|b|c;    A|b|cd;     a|b|cd",
            })
    void shouldMergeLines(String what, String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(expected, reversed("notes", before, after, present), what);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a|;   -;    b|;    notes exists again",
                "a|;   b|;   -;     notes no longer exists",
                "-;    a|;   b|;    notes was changed since it was created",
                "a|;   b|;   b|\0|; notes is no text, and was changed again",
                "a\0|; b|;   b|c|;  notes is no text, and was changed again",
                "a|b|; A|b|; A|B|;  notes was changed again in the same lines (B)",
                "a|b|; a|B|; A|B|;  notes was changed again in the same lines (A)",
                "a|b|; a|B|; a|;    notes was changed again in the same lines (B)",
            })
    void shouldRefuseLinesThatDoNotMerge(
            String before, String after, String present, String message) {
        assertEquals(message, refusal("notes", before, after, present).getMessage());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "one of two new ones;  -;       dir: a|; dir: a||dir: b|; dir: b|",
                "a file that is left without objects; -; dir: a||dir: b|; dir: b|; -",
                "one that has a comment; -;     dir: a|; # mine|dir: a|;  # mine|",
                "one that was empty before; |;  dir: a||dir: b|; dir: b|; ''",
                "a removed one;        dir: a|>path /a|; |; dir: b|;      dir: b||dir: a|>path /a|",
                "only a comment;       dir: a|>path /a|; # x|dir: a|>path /a|; # x|dir: a|>path /b|; dir: a|>path /b|",
                "an added item;        dir: a|>content iso|; dir: a|>content iso,images|; dir: a|>content backup,images,iso|; dir: a|>content backup,iso|",
                "a removed item;       dir: a|>nodes m,n|; dir: a|>nodes m|; dir: a|>nodes m,o|; dir: a|>nodes m,n,o|",
                "the last item;        dir: a|; dir: a|>content iso,images|; dir: a|>content iso|; dir: a|",
            })
    void shouldTakeBackAChangeOfStorages(
            String what, String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(expected, reversed("storage.cfg", before, after, present), what);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "|;                dir: a|;            dir: a|>shared 1|;  storage a was changed since it was created",
                "dir: a|>path /a|; dir: a|>path /b|;   dir: b|;            storage a no longer exists",
                "dir: a|>path /a|; dir: a|>path /b|;   dir: a|>path /c|;   path of storage a was changed again",
                // Without a list, a storage is on all nodes.
                "dir: a|;          dir: a|>nodes m|;   dir: a|>nodes m,n|; nodes of storage a was changed again",
                "dir: a|>nodes m|; dir: a|;            dir: a|>nodes n|;   nodes of storage a was changed again",
                "dir: a|>nodes m,n|; dir: a|>nodes m|; dir: a|;            nodes of storage a was changed again",
            })
    void shouldRefuseAChangeOfStoragesThatWasChangedAgain(
            String before, String after, String present, String message) {
        ConflictException conflict = refusal("storage.cfg", before, after, present);

        assertEquals(message, conflict.getMessage());
        assertEquals("storage a", conflict.object().orElseThrow().toString());
        assertEquals(message.contains(" of "), conflict.setting().isPresent());
    }

    @Test
    void shouldSayThatCommentsStayBesideASettingThatComesBack() throws ConflictException {
        Reversal reversal =
                FileReversal.of(
                        ShortForm.versions(
                                "storage.cfg",
                                "dir: a|>path /a|",
                                "# x|dir: a|>path /b|",
                                "# y|dir: a|>path /b|"));

        assertEquals("# y|dir: a|>path /a|", ShortForm.of(reversal.content()));
        assertEquals(
                List.of(
                        "storage.cfg: comments and lines that Proxmox cannot read stay as they are now"),
                reversal.notes());
    }

    /** Each digit is a rule for that port; the order of rules matters. */
    @ParameterizedTest(name = "{0}, {1}, {2}")
    @CsvSource({
        "123, 13, 1345, 12345",
        "1234, 2134, 21345, 12345",
        "12, 312, 12, 12",
        "12, 312, 3123, 123"
    })
    void shouldKeepTheOrderOfRules(String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(
                rules(expected),
                reversed("firewall/cluster.fw", rules(before), rules(after), rules(present)));
    }

    @Test
    void shouldNotGuessWhichOfTwoEqualRulesWasTheAddedOne() {
        ConflictException conflict =
                refusal("firewall/cluster.fw", rules("1"), rules("21"), rules("232"));

        assertEquals(Optional.of("rules"), conflict.setting());
    }

    private static String rules(String ports) {
        return "[RULES]|" + ports.replaceAll("\\d", "IN ACCEPT -dport $0|");
    }

    private static String reversed(String path, String before, String after, String present)
            throws ConflictException {
        return ShortForm.of(
                FileReversal.of(ShortForm.versions(path, before, after, present)).content());
    }

    private static ConflictException refusal(
            String path, String before, String after, String present) {
        return assertThrows(ConflictException.class, () -> reversed(path, before, after, present));
    }
}
