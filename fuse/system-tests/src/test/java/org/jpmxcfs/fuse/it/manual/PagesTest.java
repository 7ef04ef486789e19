package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The form of the documents; {@link ManualIT} runs their examples. */
class PagesTest {
    private static final Path CONTRIBUTING = Pages.README.resolveSibling("CONTRIBUTING.md");
    private static final Pattern CODE_NAME =
            Pattern.compile("`[A-Z]\\w+(Test|IT)`|`[0-9a-f]{7,8}`");
    private static final Pattern LINK =
            Pattern.compile("(?m)(?:]\\(|^\\[\\w+]: )(?!https?:)([^)\\s]+)");
    private static final Pattern SCAFFOLDING = Pattern.compile("\\bPATH=|\\bsleep \\d");

    /** How messages and comments name a page, and perhaps its heading. */
    private static final Pattern MENTION =
            Pattern.compile("(?:'([^']+)' in )?(docs/[\\w/-]+\\.(?:md|png))");

    /** How comments name a heading of {@link #SPECIFICATION}. */
    private static final Pattern CITATION = Pattern.compile("SPEC,?(?: section)? \"([^\"]+)\"");

    private static final String SPECIFICATION = "docs/internals/mount.md";
    private static final Pattern SOURCE_NAME =
            Pattern.compile(".*\\.(java|py|p[lm]|js|sh|xml|yml|service)|[^.]+");

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(Pages.manual());
        pages.add(Pages.README);
        pages.add(CONTRIBUTING);
        pages.add(Pages.README.resolveSibling("CHANGELOG.md"));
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
        assertEquals(List.of(), dead(page, links(page)), page.toString());
    }

    @Test
    void shouldHaveEachPageAndHeadingThatAMessageOrCommentNames() throws IOException {
        // given
        Set<String> links = new TreeSet<>();
        for (Path source : sources()) {
            String text = Files.readString(source, StandardCharsets.ISO_8859_1);
            if (text.contains("docs/") || text.contains("SPEC")) {
                String joined = text.replaceAll("\n *\\* ", " ");
                MENTION.matcher(joined)
                        .results()
                        .forEach(mention -> links.add(link(mention.group(2), mention.group(1))));
                CITATION.matcher(joined)
                        .results()
                        .forEach(citation -> links.add(link(SPECIFICATION, citation.group(1))));
            }
        }

        // then
        assertTrue(links.contains("docs/emergency.md#the-cluster-died"), links::toString);
        assertTrue(links.contains(SPECIFICATION + "#locks"), links::toString);
        assertEquals(List.of(), dead(Pages.README, links));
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
    void shouldListEveryPageInTheReadmeOrForContributors() throws IOException {
        List<Path> unlisted = new ArrayList<>(Pages.manual());
        assertFalse(unlisted.isEmpty());

        for (Path index : List.of(Pages.README, CONTRIBUTING)) {
            links(index).forEach(link -> unlisted.remove(index.resolveSibling(link)));
        }

        assertEquals(List.of(), unlisted);
    }

    /** The links, relative to a page, whose file or heading does not exist. */
    private static List<String> dead(Path page, Collection<String> links) throws IOException {
        List<String> dead = new ArrayList<>();
        for (String link : links) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            if (!Files.exists(target)
                    || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                dead.add(link);
            }
        }
        return dead;
    }

    /** The programs, scripts and settings of the checkout. */
    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(
                Pages.README.getParent(),
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) {
                        return directory.endsWith("target") || directory.endsWith(".git")
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()
                                && SOURCE_NAME.matcher(file.getFileName().toString()).matches()) {
                            sources.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return sources;
    }

    /** A link to a page; to its heading unless that is null. */
    private static String link(String page, String heading) {
        return heading == null ? page : page + "#" + anchor(heading);
    }

    private static List<String> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page)).results().map(link -> link.group(1)).toList();
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(PagesTest::anchor)
                .toList();
    }

    /** The anchor that GitHub makes of a heading. */
    private static String anchor(String heading) {
        String words = heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "");
        return words.strip().replace(' ', '-');
    }
}
