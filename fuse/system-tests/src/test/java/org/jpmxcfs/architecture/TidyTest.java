package org.jpmxcfs.architecture;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Rules for sources that neither the compiler nor the formatter knows; each failure says the
 * remedy.
 */
class TidyTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern LEFT_OVER =
            Pattern.compile("(?i)\\b(todo|fixme|xxx)\\b|UnsupportedOperationException");

    @Test
    void shouldLeaveNothingForLater() {
        assertNone(
                "do it or leave it out",
                file -> lines(file).stream().anyMatch(line -> LEFT_OVER.matcher(line).find()));
    }

    @Test
    void shouldGiveEachSimpleClassNameOnce() {
        Map<String, List<Path>> sharing =
                sources().stream()
                        .filter(file -> !file.endsWith("package-info.java"))
                        .collect(groupingBy(file -> file.getFileName().toString()));
        sharing.values().removeIf(files -> files.size() == 1);
        assertEquals(Map.of(), sharing, "rename all but one: a name stands for one thing");
    }

    private static void assertNone(String remedy, Predicate<Path> isOffender) {
        List<Path> sources = sources();
        assertFalse(sources.isEmpty(), "no sources found below " + ROOT.toAbsolutePath());
        List<Path> offenders = sources.stream().filter(isOffender).toList();
        assertEquals(List.of(), offenders, remedy);
    }

    private static List<Path> sources() {
        return sourcesIn(ROOT);
    }

    /** Enters no build directory: system tests leave files there that only root can read. */
    private static List<Path> sourcesIn(Path path) {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            String name = path.toString();
            return name.endsWith(".java") && name.contains("/src/main/")
                    ? List.of(path)
                    : List.of();
        }
        try (Stream<Path> children = Files.list(path)) {
            return children.filter(child -> !child.endsWith("target"))
                    .flatMap(child -> sourcesIn(child).stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
