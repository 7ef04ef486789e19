package org.jpmxcfs.fuse.history.undo.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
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

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "firewall/cluster.fw; [IPSET a1]|::3/128|::1|; [IPSET a1]|::1|; [IPSET a1]|::2|::1|; [IPSET a1]|::2|::1|::3/128|",
                "firewall/100.fw; [RULES]|in DROP -p udp -i net0|; [RULES]|; [RULES]|#|; [RULES]|in DROP -p udp -i net0|#|",
                "notifications.cfg; matcher: m|>target a|; matcher: m|>target a|>target b|; matcher: m|>target c|>target b|>target a|; matcher: m|>target c|>target a|",
            })
    void shouldKeepLaterItemsAndTheSpellingOfWhatComesBack(
            String path, String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(expected, reversed(path, before, after, present));
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a|;   -;    b|;    notes was created again",
                "a|;   b|;   -;     notes was removed",
                "-;    a|;   b|;    notes was changed since it was created",
                "a|;   b|;   b|\0|; notes was changed again, and cannot be merged because it is not a text file",
                "a\0|; b|;   b|c|;  notes was changed again, and cannot be merged because it is not a text file",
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
                "dir: a|>path /a|; dir: a|>path /b|;   dir: b|;            storage a was removed",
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
        assertEquals(message.contains(" of "), !conflict.setting().orElse("").isEmpty());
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
                        "storage.cfg: comments and lines that Proxmox cannot read are not reverted"),
                reversal.notes());
    }

    /** Each digit is a rule for that port; the order of rules matters. */
    @ParameterizedTest(name = "{0}, {1}, {2}")
    @CsvSource({
        "123, 13, 1345, 12345",
        "1234, 2134, 21345, 12345",
        "12, 312, 12, 12",
        "123, 23, 423, 4123", // the top one deleted, later a new one on top
        "123, 153, 156, 126", // edited, later its neighbour too
        "123, 153, 513, 213", // edited, later moved
        "12, 312, 132, 12", // added, later moved
        "123, 13, 14, 124", // deleted, later its neighbour edited
        "123, 13, 1, 12", // deleted, later its neighbour too
        "1234, 2341, 52341, 51234", // moved down, later a new one on top
        "1, '', 2, 21"
    })
    void shouldKeepTheOrderOfRules(String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(
                rules(expected),
                reversed("firewall/cluster.fw", rules(before), rules(after), rules(present)));
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "1, 21, 232, which of two equal rules was the added one",
        "1234, 124, 3124, deleted and added again elsewhere",
        "1234, 2341, 234, moved and then deleted",
        "1234, 2341, 2345, moved and then edited",
        "12, 312, 412, added and then edited",
        "12, 312, 5412, added and then edited below a new one",
        "123, 143, 13, edited and then deleted",
        "123, 13, 143, another rule in its place",
        "123, 13, 31, its neighbours swapped"
    })
    void shouldNotGuessThePlaceOfARuleNorDuplicateIt(
            String before, String after, String present, String what) {
        ConflictException conflict =
                refusal("firewall/cluster.fw", rules(before), rules(after), rules(present));

        assertEquals(Optional.of("rules"), conflict.setting(), what);
    }

    @Test
    void shouldNotOrderRulesThatBothSidesOfAMergeHavePutOnTop() {
        assertEquals(List.of("a rule of firewall"), merge("1", "21", "31").conflicts());
        assertEquals(rules("34"), ShortForm.of(merge("12", "32", "14").withOurs().content()));
    }

    private static SettingMerge merge(String base, String ours, String theirs) {
        String path = "firewall/cluster.fw";
        Versions all = ShortForm.versions(path, rules(base), rules(ours), rules(theirs));
        return SettingMerge.of(
                ObjectFile.read(path, all.before()).orElseThrow(),
                ObjectFile.read(path, all.after()).orElseThrow(),
                ObjectFile.read(path, all.present()).orElseThrow());
    }

    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(
            delimiter = ';',
            value = {
                "priv/shadow.cfg; a@pve:1:|b@pve:2:|; a@pve:1:|; a@pve:1:|c@pve:3:|; a@pve:1:|c@pve:3:|b@pve:2:|",
                "priv/shadow.cfg; -; a@pve:1:|; a@pve:1:|b@pve:2:|; b@pve:2:|",
                "priv/tfa.cfg; -; {}; {\"users\":{\"a\":1}}; {\"users\":{\"a\":1}}",
                "priv/tfa.cfg; {\"users\":{\"a\":{\"x\":1,\"y\":2},\"b\":2}}; {\"users\":{\"a\":{\"y\":2,\"x\":1}}}; {\"users\":{\"a\":3}}; {\"users\":{\"a\":3,\"b\":2}}",
                "priv/token.cfg; a@pve!t 1|; a@pve!t 1|a@pve!u 2|; a@pve!v 3|a@pve!u 2|a@pve!t 1|; a@pve!v 3|a@pve!t 1|",
                "priv/notifications.cfg; gotify: a|>token 1|; |; gotify: b|>token 2|; gotify: b|>token 2||gotify: a|>token 1||",
            })
    void shouldMergeSecretsByOwner(
            String path, String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(expected, reversed(path, before, after, present));
    }

    @Test
    void shouldNameNoSecretInAConflict() {
        assertEquals(
                "notes was changed again in the same lines (password=**********)",
                refusal("notes", "password=a|", "password=b|", "password=c|").getMessage());
        assertEquals(
                "notes was changed again in the same lines (**********)",
                refusal("notes", "Password:|a|", "Password:|b|", "Password:|c|").getMessage());
    }

    @Test
    void shouldNameTheOwnerOfASecretThatWasChangedAgain() {
        assertEquals(
                "the secret of a@pve in priv/shadow.cfg was changed again",
                refusal("priv/shadow.cfg", "a@pve:1:|", "a@pve:2:|", "a@pve:3:|").getMessage());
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
