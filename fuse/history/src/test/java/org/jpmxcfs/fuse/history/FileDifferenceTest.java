package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDifferenceTest {
    @TempDir Path dir;

    @Test
    void shouldSayThatAContentWasRemovedInsteadOfShowingWhatStandsForIt() {
        byte[] removed = "secret\n".getBytes();
        Arrays.fill(removed, 0, 6, RemovedContent.ofSize(1)[0]);

        FileDifference file = new FileDifference("x", removed, "x", "now\n".getBytes());

        assertEquals(
                List.of("Files a/x and b/x differ; a content was removed from the history"),
                file.unified());
        assertTrue(file.isBinary(), "it has no lines to show");
    }

    @Test
    void shouldShowChangedLinesInTheirContext() {
        // when
        List<String> diff =
                new FileDifference("f", bytes("a\nb\nc\n"), "g", bytes("a\nB\nc\n")).unified();

        // then
        assertEquals(
                List.of("--- a/f", "+++ b/g", "@@ -1,3 +1,3 @@", " a", "-b", "+B", " c"), diff);
    }

    @Test
    void shouldMarkALastLineWithoutALineFeed() {
        // when
        List<String> diff = new FileDifference("f", bytes("a"), "f", bytes("a\n")).unified();

        // then
        assertEquals(
                List.of(
                        "--- a/f",
                        "+++ b/f",
                        "@@ -1,1 +1,1 @@",
                        "-a\n\\ No newline at end of file",
                        "+a"),
                diff);
    }

    @Test
    void shouldUseDevNullForACreatedOrDeletedFile() {
        // when
        List<String> came = new FileDifference("f", null, "f", bytes("a\n")).unified();
        List<String> cameEmpty = new FileDifference("f", null, "f", bytes("")).unified();
        List<String> went = new FileDifference("f", bytes("a\n"), "f", null).unified();

        // then
        assertEquals(List.of("--- /dev/null", "+++ b/f", "@@ -0,0 +1,1 @@", "+a"), came);
        assertEquals(List.of("--- /dev/null", "+++ b/f"), cameEmpty);
        assertEquals(List.of("--- a/f", "+++ /dev/null", "@@ -1,1 +0,0 @@", "-a"), went);
    }

    @Test
    void shouldNotShowLinesOfBinaryFiles() {
        // when
        List<String> diff = new FileDifference("f", new byte[] {0, 1}, "f", bytes("a\n")).unified();

        // then
        assertEquals(List.of("Binary files a/f and b/f differ"), diff);
    }

    @Test
    void shouldBeEmptyWhenNothingDiffers() {
        assertEquals(List.of(), new FileDifference("f", bytes("a\n"), "f", bytes("a\n")).unified());
        assertEquals(List.of(), new FileDifference("f", null, "f", null).unified());
    }

    @Test
    void shouldWritePatchesThatPatchAccepts() throws Exception {
        // given
        Prerequisites.requireProgram("patch", "patch");
        long seed = TestSeed.get();
        Random random = new Random(seed);
        for (int i = 0; i < 20; i++) {
            byte[] before = randomLines(random);
            byte[] after = randomLines(random);
            Files.write(dir.resolve("f"), before);
            List<String> diff = new FileDifference("f", before, "f", after).unified();
            Files.writeString(dir.resolve("diff"), String.join("\n", diff) + "\n");

            // when
            Process patch =
                    new ProcessBuilder("patch", "-s", "-p1", "-i", "diff")
                            .directory(dir.toFile())
                            .redirectErrorStream(true)
                            .start();
            String said = new String(patch.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            // then
            assertTrue(diff.isEmpty() || patch.waitFor() == 0, "seed " + seed + ": " + said);
            byte[] patched =
                    Files.exists(dir.resolve("f"))
                            ? Files.readAllBytes(dir.resolve("f"))
                            : bytes("");
            assertEquals(text(after), text(patched), "seed " + seed);
        }
    }

    @Test
    void shouldShowTwoLargeFilesWithoutACommonLineInTime() {
        // given
        StringBuilder old = new StringBuilder("first\n");
        StringBuilder now = new StringBuilder("first\n");
        for (int i = 0; i < 100_000; i++) {
            old.append("a").append(i).append('\n');
            now.append("b").append(i).append('\n');
        }
        byte[] before = bytes(old + "last\n");
        FileDifference replaced = new FileDifference("f", before, "f", bytes(now + "last\n"));
        FileDifference created = new FileDifference("f", null, "f", before);

        // when
        List<String> lines = assertTimeout(Duration.ofMinutes(10), () -> replaced.unified());

        // then
        assertEquals("@@ -1,100002 +1,100002 @@", lines.get(2));
        assertEquals(List.of(" first", "-a0"), lines.subList(3, 5));
        assertEquals(" last", lines.get(lines.size() - 1));
        assertEquals(200_002, replaced.lines().size());
        assertEquals("@@ -0,0 +1,100002 @@", created.unified().get(2));
    }

    @Test
    void shouldBeSecretUnderEitherName() {
        assertTrue(new FileDifference("priv/a", null, "b", null).isSecret());
        assertTrue(new FileDifference("a", null, "b.key", null).isSecret());
        assertFalse(new FileDifference("a", null, "b", null).isSecret());
    }

    @Test
    void shouldShowOnlyTheChangedLinesHoweverFarApartTheyAre() {
        // given
        String between =
                IntStream.range(0, 60_000).mapToObj(i -> i + "\n").collect(Collectors.joining());
        FileDifference file =
                new FileDifference(
                        "f", bytes("a\n" + between + "y\n"), "f", bytes("b\n" + between + "z\n"));

        // when
        List<String> changed =
                file.unified().stream().filter(line -> line.matches("[-+]\\w+")).limit(5).toList();

        // then
        assertEquals(List.of("-a", "+b", "-y", "+z"), changed);
        assertEquals(60_004, file.lines().size());
    }

    private static byte[] randomLines(Random random) {
        List<String> lines = new ArrayList<>();
        for (int i = random.nextInt(30) + 1; i > 0; i--) {
            lines.add("line " + random.nextInt(10));
        }
        return bytes(String.join("\n", lines) + (random.nextBoolean() ? "\n" : ""));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
