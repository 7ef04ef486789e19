package org.jpmxcfs.fuse.tab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.change.ValueText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two different values never print as the same text, and a preview cuts nothing. */
@Tag("slow")
final class DifferentValuesTest {
    private static final int ROUNDS = 2_000;
    private static final ObjectKey VM = new ObjectKey(ObjectKind.VM, "100");
    private static final ObjectKey RULES = new ObjectKey(ObjectKind.CLUSTER_FIREWALL, "", "rules");

    /** Each is easily taken for another, or for nothing. */
    private static final List<String> PIECES =
            List.of(
                    "",
                    " ",
                    "  ",
                    "\t",
                    "\\t",
                    "\n",
                    "\\n",
                    "\r",
                    "\\x0d",
                    "\u001b",
                    "\u00a0",
                    "\\u00a0",
                    "\u200b",
                    "\u202e",
                    "\"",
                    "\"\"",
                    "\\",
                    "...",
                    ",",
                    ";",
                    "=",
                    "a",
                    "b",
                    "1",
                    "default",
                    "\ud83d\ude00",
                    "\ud83d\ude01");

    /** The words of history, mail and syslog; of a preview; of the tab. */
    private static final List<BiFunction<ObjectKey, SettingChange, String>> FACES =
            List.of(SettingWords::of, SettingWords::inFull, InterfaceWords::phrase);

    private final Random random = new Random(TestSeed.get());

    private record Values(String one, String other) {}

    /** Values that differ in one small place, anywhere in a text of any length. */
    private Values similarValues() {
        String start = filler();
        String end = filler();
        String one = pieces();
        String other = pieces();
        return one.equals(other)
                ? similarValues()
                : new Values(start + one + end, start + other + end);
    }

    private String filler() {
        return "x".repeat(List.of(0, 0, 3, 70, 159, 400, 2_100).get(random.nextInt(7)));
    }

    private String pieces() {
        return String.join(
                "",
                random.ints(random.nextInt(3), 0, PIECES.size()).mapToObj(PIECES::get).toList());
    }

    private static SettingChange change(ObjectKey key, String name, String before, String after) {
        return new SettingChange(
                name,
                ValueForm.of(key.kind(), name),
                Optional.ofNullable(before),
                Optional.ofNullable(after));
    }

    @Test
    void shouldPrintEachValueAsAnotherText() {
        for (int round = 0; round < ROUNDS; round++) {
            Values values = similarValues();
            for (ValueText text : List.of(ValueText.ROW, ValueText.WHOLE)) {
                String one = text.of(values.one);
                String[] sides = text.ofChange(values.one, values.other).split(" -> ", -1);

                assertNotEquals(one, text.of(values.other));
                assertEquals(one, Printable.line(one).strip());
                assertNotEquals(sides[0].strip(), sides[1].strip(), values.toString());
            }
        }
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldTellAChangeFromItsReverseInAllWords() {
        for (int round = 0; round < ROUNDS; round++) {
            Values values = similarValues();
            String name =
                    List.of("name", "net0", "tags", "rules", "new-option").get(random.nextInt(5));
            ObjectKey key = name.equals("rules") ? RULES : VM;
            SettingChange forth = change(key, name, values.one, values.other);
            SettingChange back = change(key, name, values.other, values.one);
            if (forth.added().isEmpty() && forth.removed().isEmpty()) {
                continue; // the same items are one value
            }
            for (BiFunction<ObjectKey, SettingChange, String> face : FACES) {
                assertNotEquals(
                        Printable.line(face.apply(key, forth)).strip(),
                        Printable.line(face.apply(key, back)).strip(),
                        values.toString());
            }
            TabChanges.Setting row = TabRows.setting(key, forth, true);
            assertNotEquals(row.before(), row.after());
            assertNotEquals(
                    Objects.requireNonNullElse(row.shownBefore(), String.valueOf(row.before())),
                    Objects.requireNonNullElse(row.shownAfter(), String.valueOf(row.after())));
        }
    }

    @Test
    void shouldTellApartTwoValuesThatAreSetOrRemoved() {
        for (int round = 0; round < ROUNDS; round++) {
            Values values = similarValues();
            for (BiFunction<ObjectKey, SettingChange, String> face : FACES) {
                assertNotEquals(
                        face.apply(VM, change(VM, "name", null, values.one)),
                        face.apply(VM, change(VM, "name", null, values.other)));
                assertNotEquals(
                        face.apply(VM, change(VM, "name", values.one, null)),
                        face.apply(VM, change(VM, "name", values.other, null)));
            }
        }
    }

    @Test
    void shouldPrintNothingThatDependsOnASecret() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            String start = filler();
            List<SettingChange> changes =
                    IntStream.range(0, 2)
                            .mapToObj(_ -> start + " -spice password=s" + random.nextLong())
                            .map(value -> change(VM, "args", start, value))
                            .map(change -> Disclosure.WITHOUT_SECRETS.of(ObjectKind.VM, change))
                            .toList();
            for (BiFunction<ObjectKey, SettingChange, String> face : FACES) {
                assertEquals(face.apply(VM, changes.get(0)), face.apply(VM, changes.get(1)));
            }
        }
    }

    @Test
    void shouldCutNothingInAPreview() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            List<String> items =
                    IntStream.range(0, 1 + random.nextInt(20))
                            .mapToObj(i -> filler() + "-" + i + "-")
                            .toList();
            String name = List.of("description", "name", "tags", "rules").get(random.nextInt(4));
            ObjectKey key = name.equals("rules") ? RULES : VM;
            String value = ValueForm.of(key.kind(), name).join(items);

            String words = SettingWords.inFull(key, change(key, name, "old", value));

            assertTrue(words.contains("old"), words);
            assertTrue(items.stream().allMatch(words::contains), words);
        }
    }

    @Test
    void shouldShowThePortOfALongRule() {
        String rule = "IN ACCEPT -source 198.51.100.0/24 -dest 192.0.2.0/24 -p tcp -dport %d # %s";
        for (String comment : List.of("web", "web ".repeat(100) + "end")) {
            SettingChange port =
                    change(
                            RULES,
                            "rules",
                            rule.formatted(8443, comment),
                            rule.formatted(9090, comment));
            for (BiFunction<ObjectKey, SettingChange, String> face : FACES) {
                String words = face.apply(RULES, port);
                assertTrue(words.matches(".* 8443 .* -> .* 9090 .*"), words);
            }
        }
    }

    @Test
    void shouldShowTheWrittenValuesWhereTheWordsOfTheTabAreEqual() {
        SettingChange level = change(RULES, "rules", "IN DROP", "IN DROP -log nolog");

        TabChanges.Setting row = TabRows.setting(RULES, level, true);

        assertEquals(
                "Rule changed: IN DROP -> IN DROP -log nolog", InterfaceWords.phrase(RULES, level));
        assertTrue(row.shownBefore() == null && row.shownAfter() == null, row.toString());
    }

    @Test
    void shouldNameTheNewOrderInAPreview() {
        SettingChange order = change(RULES, "rules", "A\nB\nC\nD", "A\nC\nB\nD");

        assertEquals("rules reordered: C, then B", SettingWords.inFull(RULES, order));
    }

    @Test
    void shouldNotTakeTheWordDefaultForTheDefault() {
        assertEquals(
                "bios removed (was default)",
                SettingWords.of(VM, change(VM, "bios", "default", null)));
    }
}
