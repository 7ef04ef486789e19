package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The form of the documents; {@link ManualIT} runs their examples. */
class PagesTest {
    private static final Path CONTRIBUTING = Pages.README.resolveSibling("CONTRIBUTING.md");
    private static final Path CONTENTS = Pages.README.resolveSibling("docs/README.md");
    private static final Pattern CODE_NAME =
            Pattern.compile("`[A-Z]\\w+(Test|IT)`|`[0-9a-f]{7,8}`");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
    private static final Pattern SCAFFOLDING = Pattern.compile("\\bPATH=|\\bsleep \\d");

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(Pages.manual());
        pages.add(Pages.README);
        pages.add(CONTRIBUTING);
        return pages;
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldFitATerminal(Path page) throws IOException {
        List<String> tooLong =
                Files.readAllLines(page).stream()
                        .filter(line -> line.length() > Pages.WIDTH)
                        .toList();

        assertEquals(List.of(), tooLong, page + ": break these lines, or make the table a list");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldLinkToFilesAndHeadingsThatExist(Path page) throws IOException {
        List<String> dead = new ArrayList<>();
        for (String link : links(page)) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            if (!Files.exists(target)
                    || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                dead.add(link);
            }
        }

        assertEquals(List.of(), dead, page.toString());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldKeepTheScaffoldingOfTestsOutOfExamples(Path page) throws IOException {
        List<String> commands =
                Example.allOf(page).stream()
                        .map(Example::command)
                        .filter(SCAFFOLDING.asPredicate())
                        .toList();

        assertEquals(List.of(), commands, page + ": move this into the preparation of the page");
    }

    @Test
    void shouldKeepTestsAndCommitsOutOfPagesForUsers() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : Pages.manual()) {
            if (!page.getParent().endsWith("internals")) {
                CODE_NAME
                        .matcher(Files.readString(page))
                        .results()
                        .forEach(name -> found.add(page + ": " + name.group()));
            }
        }

        assertEquals(List.of(), found);
    }

    @Test
    void shouldListEveryPageInTheContentsOrForContributors() throws IOException {
        List<Path> unlisted = new ArrayList<>(Pages.manual());
        assertFalse(unlisted.isEmpty());

        for (Path index : List.of(Pages.README, CONTENTS, CONTRIBUTING)) {
            links(index).forEach(link -> unlisted.remove(index.resolveSibling(link)));
        }

        assertEquals(List.of(), unlisted);
    }

    private static List<String> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page)).results().map(link -> link.group(1)).toList();
    }

    /** The anchors that GitHub makes of the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
                .map(words -> words.strip().replace(' ', '-'))
                .toList();
    }
}
