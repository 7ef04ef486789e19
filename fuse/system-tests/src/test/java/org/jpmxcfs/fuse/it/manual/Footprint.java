package org.jpmxcfs.fuse.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a daemon has done to its machine, read from the results of {@code footprint.sh}. Each fact
 * is a line {@code KIND SUBJECT [MODE OWNER]}. The kinds {@code running} and {@code stopped} are
 * the files at that time; {@code writes}, {@code starts}, {@code binds} and {@code connects} come
 * from system calls.
 */
final class Footprint {
    private static final Pattern CALL = Pattern.compile("(\\w+)\\((.*)\\) += (-?\\d+).*");
    private static final Pattern PATH = Pattern.compile("(?:<([^>]*)>, )?\"([^\"]*)\"");
    private static final Pattern SOCKET = Pattern.compile("sun_path=(@?)\"([^\"\\\\]*)");
    private static final Pattern WRITING = Pattern.compile("O_WRONLY|O_RDWR|O_CREAT");

    /** The test's files, the process itself, and what the C library, libqb and SQLite manage. */
    private static final Pattern IGNORED =
            Pattern.compile(
                    "/(mnt|proc|etc/pve|run/nscd|run/systemd/(userdb|resolve|machine))/.*"
                            + "|/dev/(null|tty|shm/qb-.*)|.*/config\\.db-(wal|shm|journal)");

    private final Path results;
    private final SortedSet<String> facts = new TreeSet<>();

    private Footprint(Path results) {
        this.results = results;
    }

    static SortedSet<String> read(Path results) throws IOException {
        Footprint found = new Footprint(results);
        found.addFiles("running");
        found.addFiles("stopped");
        found.addDaemon(found.lines("calls." + found.lines("pid").get(0)));
        return found.facts;
    }

    static String subject(String fact) {
        return fact.split(" ", -1)[1];
    }

    private void addFiles(String moment) throws IOException {
        List<String> before = lines("before");
        lines(moment).stream()
                .filter(file -> !before.contains(file))
                .forEach(file -> add(moment, file));
    }

    /** The process is a launcher until its last {@code execve}. */
    private void addDaemon(List<String> calls) throws IOException {
        int start = calls.size();
        while (!calls.get(start - 1).startsWith("execve")) {
            start--;
        }
        addCalls(calls.subList(0, start), false);
        addCalls(calls.subList(start, calls.size()), true);
    }

    /** Files and sockets count for all descendants, programs only if the daemon starts them. */
    private void addCalls(List<String> calls, boolean beginsAsDaemon) throws IOException {
        boolean isDaemon = beginsAsDaemon;
        for (String line : calls) {
            Matcher call = CALL.matcher(line);
            if (!call.matches()) {
                continue; // the end of the process has interrupted it
            }
            String name = call.group(1);
            String arguments = call.group(2);
            boolean isOfSocket = name.matches("bind|connect");
            // An attempt to reach a socket counts, since it would succeed on another machine.
            if (!isOfSocket && call.group(3).startsWith("-")) {
                continue;
            }
            if (isOfSocket) {
                SOCKET.matcher(arguments)
                        .results()
                        .forEach(socket -> add(name + "s", socket.group(1) + socket.group(2)));
            } else if (name.matches("clone3?|v?fork")) {
                String child = "calls." + call.group(3);
                addCalls(Files.exists(results.resolve(child)) ? lines(child) : List.of(), isDaemon);
            } else if (name.equals("execve")) {
                if (isDaemon) {
                    add("starts", program(arguments));
                }
                isDaemon = false;
            } else if (!name.startsWith("open") || WRITING.matcher(arguments).find()) {
                paths(arguments).forEach(path -> add("writes", withoutTemporarySuffix(path)));
            }
        }
    }

    /** The name of a program; for {@code sh -c}, that of its command. */
    private static String program(String arguments) {
        List<String> words = paths(arguments);
        String command =
                words.contains("-c")
                        ? words.get(words.size() - 1).replaceAll(" .*", "")
                        : words.get(0);
        return command.replaceAll(".*/", "");
    }

    private static List<String> paths(String arguments) {
        return PATH.matcher(arguments)
                .results()
                .map(path ->
                        path.group(1) == null
                                ? path.group(2)
                                : Path.of(path.group(1)).resolve(path.group(2)).toString())
                .toList();
    }

    /** A file that is renamed into place stands for its target. */
    private static String withoutTemporarySuffix(String path) {
        return path.replaceFirst("(\\.conf|\\.pid)\\.(new|\\w{6})$", "$1")
                .replaceFirst("(-9\\.0/.+)\\w{6}$", "$1");
    }

    private void add(String kind, String text) {
        String fact = kind + " " + text.replaceFirst("^/var/run/", "/run/");
        if (!IGNORED.matcher(subject(fact)).matches()) {
            facts.add(fact);
        }
    }

    private List<String> lines(String file) throws IOException {
        return Files.readAllLines(results.resolve(file));
    }
}
