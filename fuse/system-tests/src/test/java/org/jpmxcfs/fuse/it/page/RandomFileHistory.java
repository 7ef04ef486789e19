package org.jpmxcfs.fuse.it.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Changes a few files and guests of a node at random, in the ways of several programs. */
final class RandomFileHistory {
    /** The first three are older than the history. None of them has a secret. */
    private static final List<String> FILES =
            List.of(
                    "größe-日本語-😀.txt",
                    "name with spaces",
                    "ordner mit ä/datei ö",
                    "notes.txt",
                    "work/a.txt",
                    "work/deep/b.txt");

    private static final List<String> DIRECTORIES = List.of("ordner mit ä", "work", "work/deep");

    /** The first one is older than the history. */
    private static final List<Integer> GUESTS = List.of(102, 700);

    private static final List<String> NODES = List.of("pve1", "pve2");
    private static final List<String> WORDS =
            List.of("plain", "Größe", "日本語", "😀", "<b>&amp;", " \t");

    /** Each script saves the text $2 as the file $1. */
    private static final List<String> SAVES =
            List.of(
                    "printf %s \"$2\" >\"$1\"",
                    "printf %s \"$2\" | tee \"$1\"",
                    "printf %s \"$2\" >\"$1.tmp.$$\"; mv \"$1.tmp.$$\" \"$1\"",
                    "perl -e '($file, $text) = @ARGV; open F, \">\", \"$file.tmp.$$\" or die; print F $text;"
                            + " close F; rename \"$file.tmp.$$\", $file or die' \"$1\" \"$2\"");

    private final VisitedNode node;
    private final Random random;
    private final Set<String> paths = new LinkedHashSet<>();
    private final List<Instant> times = new ArrayList<>();
    private int count;

    RandomFileHistory(VisitedNode node, Random random) {
        this.node = node;
        this.random = random;
    }

    /** The files that it has written, moved or deleted. */
    List<String> files() {
        return List.copyOf(paths);
    }

    /** The directories that it may have removed. */
    List<String> directories() {
        return DIRECTORIES;
    }

    /** A time after each step. */
    List<Instant> times() {
        return times;
    }

    void step() throws IOException {
        count++;
        if (random.nextInt(5) < 2) {
            changeGuest(pick(GUESTS));
        } else {
            changeFile(pick(FILES));
        }
        times.add(Instant.now());
    }

    private void changeFile(String path) throws IOException {
        paths.add(path);
        switch (exists(path) ? random.nextInt(10) : -1) {
            case 0 -> node.shell("rm \"$1\"", path);
            case 1 -> move(path, pick(FILES));
            case 2, 3 -> node.shell("printf %s \"$2\" >>\"$1\"", path, text());
            case 4 -> node.shell("rm -rf \"$1\"", pick(DIRECTORIES));
            case 5 -> node.shell("sed -i \"1i $2\" \"$1\"", path, "step " + count);
            default -> save(path, text());
        }
    }

    private void changeGuest(int id) throws IOException {
        List<String> places = NODES.stream().map(name -> VisitedNode.guest(name, id)).toList();
        String path = places.stream().filter(this::exists).findAny().orElse(pick(places));
        paths.add(path);
        switch (exists(path) ? random.nextInt(7) : -1) {
            case -1 -> save(path, PageCases.configuration("guest-" + count, 512));
            case 0, 1 -> node.shell("rm \"$1\"", path);
            case 2, 3 -> move(path, places.get(1 - places.indexOf(path)));
            default -> {
                String old = Files.readString(node.path(path));
                save(path, old.replaceFirst("memory: \\d+", "memory: " + (1024 + count)));
            }
        }
    }

    private void save(String path, String text) throws IOException {
        Files.createDirectories(node.path(path).getParent());
        node.shell(pick(SAVES), path, text);
    }

    private void move(String from, String to) throws IOException {
        paths.add(to);
        Files.createDirectories(node.path(to).getParent());
        Files.move(node.path(from), node.path(to), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Up to three lines. The first may be blank, and the last may lack its end. */
    private String text() {
        String end = pick(List.of("\n", "\r\n"));
        StringBuilder text = new StringBuilder(pick(List.of("", "", end, "\uFEFF")));
        for (int lines = random.nextInt(4); lines > 0; lines--) {
            text.append(pick(WORDS)).append(' ').append(count);
            text.append(lines > 1 || random.nextBoolean() ? end : "");
        }
        return text.toString();
    }

    private boolean exists(String path) {
        return Files.exists(node.path(path));
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
