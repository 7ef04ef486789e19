package org.jpmxcfs.fuse.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class DifferenceJsonTest {
    private static final int LINES_OF_LARGEST_FILE = (1 << 20) / 64;

    private final DifferenceJson json = new DifferenceJson(false);

    @Test
    void shouldShowLinesWhoseEndingsDiffer() {
        assertEquals(
                List.of("removed a", "removed b", "added a CRLF", "added b CRLF"),
                lines(of("a\nb\n", "a\r\nb\r\n")));
        assertEquals(List.of("same a", "removed b none", "added b"), lines(of("a\nb", "a\nb\n")));
        assertEquals(List.of("removed a CRLF", "added a none"), lines(of("a\r\n", "a")));
    }

    @Test
    void shouldNotNameAnEndingThatIsTheSame() {
        assertEquals(List.of("same a", "removed b", "added c"), lines(of("a\r\nb", "a\r\nc")));
    }

    @Test
    void shouldListAllLinesOfASmallFile() {
        JsonNode file = of(numbered("a", 100), numbered("a", 101));

        assertEquals(101, file.get("lines").size());
        assertFalse(file.has("whyHidden"));
    }

    @Test
    void shouldShowOneChangedLineOfTheLargestFile() {
        String before = numbered("a", LINES_OF_LARGEST_FILE);

        JsonNode file = of(before, before.replace("a100 ", "b100 "));

        assertFalse(file.get("hidden").asBoolean());
        assertEquals(
                List.of(
                        "skipped 97",
                        "same a97",
                        "same a98",
                        "same a99",
                        "removed a100",
                        "added b100",
                        "same a101",
                        "same a102",
                        "same a103",
                        "skipped " + (LINES_OF_LARGEST_FILE - 104)),
                lines(file));
        assertEquals(101, file.at("/lines/5/after").asInt());
        assertTrue(file.get("unified").asString().contains("\n+b100 "));
    }

    @Test
    void shouldMaskTheExcerptOfALargeFile() {
        String rest = numbered("a", 5_000);

        JsonNode file = of("password made-up-1\n" + rest, "password made-up-2\n" + rest);

        assertTrue(file.get("masked").asBoolean() && !file.get("hidden").asBoolean());
        assertFalse(file.toString().contains("made-up"));
    }

    @Test
    void shouldSayWhyItHasNoLines() {
        byte[] text = "a\n".getBytes(StandardCharsets.UTF_8);

        assertWhy("Too much differs", of(numbered("a", 6_000), numbered("b", 6_000)));
        assertWhy("secret", json.of(new FileDifference("priv/f", text, "f", null)));
        assertWhy("not text", of("a\n", "\0"));
        assertWhy("removed", json.of(new FileDifference("f", RemovedContent.ofSize(9), "f", text)));
    }

    @Test
    void shouldLimitHowMuchOneAnswerCompares() {
        String before = numbered("a", LINES_OF_LARGEST_FILE);
        String after = before.replace("a100 ", "b100 ");

        assertFalse(of(before, after).get("hidden").asBoolean());
        assertFalse(of(before, after).get("hidden").asBoolean());
        assertWhy("Too much differs", of(before, after));
        assertEquals(List.of("removed a", "added b"), lines(of("a\n", "b\n")));
    }

    private static void assertWhy(String words, JsonNode file) {
        assertTrue(file.get("whyHidden").asString().contains(words), file::toString);
        assertTrue(file.get("lines").isEmpty());
    }

    private JsonNode of(String before, String after) {
        return json.of(
                new FileDifference(
                        "f",
                        before.getBytes(StandardCharsets.UTF_8),
                        "f",
                        after.getBytes(StandardCharsets.UTF_8)));
    }

    /** Lines of 64 bytes. */
    private static String numbered(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "%-63s\n".formatted(prefix + i))
                .collect(Collectors.joining());
    }

    private static List<String> lines(JsonNode file) {
        return file.get("lines").valueStream().map(DifferenceJsonTest::words).toList();
    }

    private static String words(JsonNode line) {
        JsonNode what = line.has("count") ? line.get("count") : line.get("text");
        return String.join(
                        " ",
                        line.get("kind").asString(),
                        what.asString(),
                        line.path("ending").asString(""))
                .stripTrailing();
    }
}
