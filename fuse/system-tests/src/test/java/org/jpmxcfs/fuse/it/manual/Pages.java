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
    private static final Path DOCS = README.resolveSibling("docs");
    static final Path TOUR = DOCS.resolve("tour.md");

    private Pages() {}

    /** The script that prepares the machines for a page. It need not exist. */
    static Path preparation(Path page) {
        Path name = page.startsWith(DOCS) ? DOCS.relativize(page) : page.getFileName();
        return Machines.SCRIPTS.resolve(name.toString().replace(".md", ".sh"));
    }

    /** Whether a page's examples run beside pmxcfs, on an observer. */
    static boolean isForObserver(Path page) throws IOException {
        Path preparation = preparation(page);
        return Files.exists(preparation)
                && Files.readString(preparation).contains("/observed-node.sh");
    }

    /** All pages below {@code docs}. */
    static List<Path> manual() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
    }
}
