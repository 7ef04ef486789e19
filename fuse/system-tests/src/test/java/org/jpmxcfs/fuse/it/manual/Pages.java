package org.jpmxcfs.fuse.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Where the documents are. */
final class Pages {
    /** The longest line of a page: the package installs the pages, to be read in a terminal. */
    static final int WIDTH = 120;

    static final Path README = Path.of("../../README.md");
    static final Path TOUR = README.resolveSibling("docs/guide/00-tour.md");

    private Pages() {}

    /** Whether a page belongs to part I of the guide, whose reader has pmxcfs and an observer. */
    static boolean isForObserver(Path page) {
        return page.getFileName().toString().matches("(0[1-9]|1[01])-.*");
    }

    /** All pages below {@code docs}. */
    static List<Path> manual() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
            return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
    }
}
