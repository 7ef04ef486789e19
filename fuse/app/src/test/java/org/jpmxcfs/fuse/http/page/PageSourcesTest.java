package org.jpmxcfs.fuse.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the sources of the page for anything that the server's content security policy would
 * block.
 */
class PageSourcesTest {
    private static final Path FOLDER =
            Path.of("src/main/resources/org/jpmxcfs/fuse/http/page").toAbsolutePath();
    private static final String LIST = "files.txt";
    private static final int LINES_MAX = 400;

    /** The address in an import, a link or a picture. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:from|import|href=|src=) ?['\"]([^'\"#$]+\\.(?:js|css|svg))['\"]");

    private static final Pattern REFUSED =
            Pattern.compile(
                    "<script>|<style|\\sstyle=|\\son[a-z]+=[\"']|\\beval\\(|https?://(?!www\\.w3\\.org/)");

    @Test
    void shouldListExactlyTheExistingFiles() throws IOException {
        // given
        Map<String, String> listed = listed();
        // when
        TreeSet<String> own = new TreeSet<>();
        listed.forEach(
                (name, resource) -> own.addAll(resource.isEmpty() ? List.of(name) : List.of()));
        List<String> missing =
                listed.values().stream()
                        .filter(resource -> !resource.isEmpty())
                        .filter(resource ->
                                getClass().getClassLoader().getResource(resource) == null)
                        .toList();
        // then
        assertEquals(sources().keySet(), own);
        assertEquals(List.of(), missing, "the versions in pom.xml and files.txt differ");
    }

    @Test
    void shouldReferOnlyToServedFiles() throws IOException {
        // given
        Map<String, String> listed = listed();
        // when
        TreeSet<String> unserved = new TreeSet<>();
        sources().forEach((name, text) -> unserved.addAll(references(name, text)));
        boolean hasSome = !unserved.isEmpty();
        unserved.removeAll(listed.keySet());
        // then
        assertTrue(hasSome);
        assertEquals(new TreeSet<>(), unserved);
    }

    @Test
    void shouldComplyWithTheContentSecurityPolicy() throws IOException {
        for (Map.Entry<String, String> source : sources().entrySet()) {
            List<String> refused =
                    REFUSED.matcher(source.getValue()).results().map(MatchResult::group).toList();
            assertEquals(List.of(), refused, source.getKey());
        }
    }

    @Test
    void shouldKeepFilesShort() throws IOException {
        sources().forEach((name, text) -> assertFalse(text.lines().count() > LINES_MAX, name));
    }

    private static List<String> references(String name, String text) {
        return REFERENCE
                .matcher(text)
                .results()
                .map(found -> URI.create("/" + name).resolve(found.group(1)).getPath().substring(1))
                .toList();
    }

    private static Map<String, String> listed() throws IOException {
        Map<String, String> listed = new TreeMap<>();
        for (String line : Files.readAllLines(FOLDER.resolve(LIST))) {
            String[] words = line.split(" +");
            listed.put(words[0], words.length > 1 ? words[1] : "");
        }
        return listed;
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.walk(FOLDER)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.put(
                        FOLDER.relativize(file).toString(),
                        Files.readString(file, StandardCharsets.UTF_8));
            }
        }
        sources.remove(LIST);
        assertFalse(sources.isEmpty());
        return sources;
    }
}
