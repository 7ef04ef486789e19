package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Types the {@code console} blocks of each page on fresh machines, and compares the output with the
 * page. CONTRIBUTING.md, "The manual", says how to write them.
 */
class ManualIT {
    private static final boolean IS_UPDATE = Boolean.getBoolean("manual.update");
    private static final Duration SETTLING = Duration.ofSeconds(IS_UPDATE ? 4 : 60);

    /** Commands that only look, and may be repeated until a change has reached this node. */
    private static final Pattern LOOKING =
            Pattern.compile(
                    "(cat|curl|ls|jpmxcfs (status|health|history|diff|show|blame|query|log|cluster"
                            + " status|audit verify))\\b(?! redact)[^>;&]*");

    private static final Pattern INVITATION = Pattern.compile("(?m)^\\S{60,}$");

    private static final String JOIN = "jpmxcfs cluster join";

    private static final boolean HAS_PEER = System.getenv("JPMXCFS_PEER") != null;

    private final ChangeNames names = new ChangeNames();
    private String token = "";
    private boolean isMountForObserver; // see observed-node.sh
    private boolean isOrdinaryUser;

    @Test
    @Tag("short")
    void shouldPrintWhatTheReadmeShowsToAnOrdinaryUser() throws IOException {
        isOrdinaryUser = true;
        typeAndCompare(Pages.README, Example.allOf(Pages.README), Likeness.ONE_MACHINE);
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldPrintWhatTheTourShowsToAnOrdinaryUser() throws IOException {
        isOrdinaryUser = true;
        typeAndCompare(Pages.TOUR, Example.allOf(Pages.TOUR), Likeness.ONE_MACHINE);
    }

    @ParameterizedTest
    @MethodSource("pagesWithExamples")
    void shouldPrintWhatThePageShows(Path page) throws IOException {
        List<Example> examples = Example.allOf(page);
        boolean isCluster = examples.stream().map(Example::machine).distinct().count() > 1;
        typeAndCompare(page, examples, isCluster ? Likeness.CLUSTER : Likeness.ONE_MACHINE);
    }

    private void typeAndCompare(Path page, List<Example> examples, Likeness likeness)
            throws IOException {
        assertFalse(examples.isEmpty(), page + " has no example");
        if (examples.stream().anyMatch(example -> example.command().startsWith("pvecm "))) {
            Prerequisites.requireProgram("corosync", "corosync");
        }
        List<String> lines = Files.readAllLines(page);
        isMountForObserver = Pages.isForObserver(page) && !HAS_PEER;
        Path preparation = Pages.preparation(page);

        try (Machines machines = new Machines(Workplace.fresh(ManualIT.class), preparation)) {
            if (isOrdinaryUser) {
                machines.logInAsUser(Example.FIRST_MACHINE);
            }
            int shift = 0;
            for (Example example : examples) {
                CommandRun run = type(machines, example, likeness);
                names.learn(String.join("\n", example.output()), run.out());
                if (isAsShown(run, example, likeness)) {
                    continue;
                }
                boolean isSilent =
                        run.out().isBlank() || example.output().equals(Example.ANY_OUTPUT);
                if (!IS_UPDATE || (isSilent && run.status() != 0)) {
                    fail(describe(page, example, run, likeness));
                }
                int start = example.outputStart() + shift;
                List<String> printed = folded(names.toShown(run.out()));
                lines.subList(start, start + example.output().size()).clear();
                lines.addAll(start, printed);
                shift += printed.size() - example.output().size();
                Files.write(page, lines);
            }
        }
    }

    static List<Path> pagesWithExamples() throws IOException {
        List<Path> pages = new ArrayList<>();
        Pattern wanted = Pattern.compile(System.getProperty("manual.page", ""));
        for (Path page : Pages.manual()) {
            if (wanted.matcher(page.toString()).find() && !Example.allOf(page).isEmpty()) {
                pages.add(page);
            }
        }
        return pages;
    }

    private CommandRun type(Machines machines, Example example, Likeness likeness)
            throws IOException {
        String quoted = "'" + example.command().replace("'", "'\\''") + "'";
        machines.type(example.machine(), "before " + quoted).requireSuccess();
        String command =
                names.toTyped(example.command()).replace(JOIN, "echo " + token + " | " + JOIN);
        AtomicReference<CommandRun> run = new AtomicReference<>();
        long deadline = System.nanoTime() + SETTLING.toNanos();
        Until.holds(
                command,
                () -> {
                    run.set(normalized(machines.type(example.machine(), command)));
                    return isAsShown(run.get(), example, likeness)
                            || !LOOKING.matcher(command).matches()
                            || System.nanoTime() - deadline > 0;
                });
        Matcher invitation = INVITATION.matcher(run.get().out());
        if (command.contains("cluster invite") && invitation.find()) {
            token = invitation.group();
        }
        return run.get();
    }

    private CommandRun normalized(CommandRun run) {
        if (isOrdinaryUser) { // the pages show root as the author
            return new CommandRun(run.status(), run.out().replaceAll("(?<!/)alice", "root"), "");
        }
        if (!isMountForObserver) {
            return run;
        }
        String out =
                run.out()
                        .replace("OK: serving", "OK: recording")
                        .replace("/var/lib/pve-cluster", "/var/lib/jpmxcfs/observed");
        return new CommandRun(run.status(), out, "");
    }

    /** A command that fails says why, so its exit status counts only if the page shows nothing. */
    private static boolean isAsShown(CommandRun run, Example example, Likeness likeness) {
        String shown = String.join("\n", example.output());
        boolean isSilent = shown.replace("...", "").isBlank();
        return likeness.holds(shown, run.out()) && (run.status() == 0 || !isSilent);
    }

    /** The summary of a test run has only the first line, so that line names a difference. */
    private static String describe(Path page, Example example, CommandRun run, Likeness likeness) {
        return "%s:%d: %s%s%n--- the page shows:%n%s%n--- it printed, with exit status %d:%n%s"
                .formatted(
                        page,
                        example.outputStart(),
                        example.command(),
                        likeness.firstUnknownLine(example.output(), run.out())
                                .map(" printed: "::concat)
                                .orElse(""),
                        String.join("\n", example.output()),
                        run.status(),
                        run.out());
    }

    /** The lines of an output, broken at blanks to the width of a page. */
    private static List<String> folded(String output) {
        List<String> lines = new ArrayList<>();
        for (String line : output.stripTrailing().lines().toList()) {
            String rest = line.stripTrailing();
            while (rest.length() > Pages.WIDTH) {
                int blank = rest.lastIndexOf(' ', Pages.WIDTH);
                boolean isOneWord = blank < Pages.WIDTH / 3;
                lines.add(isOneWord ? rest.substring(0, 60) + "..." : rest.substring(0, blank));
                rest = isOneWord ? "" : "    " + rest.substring(blank + 1);
            }
            if (!rest.isEmpty() || line.isBlank()) {
                lines.add(rest);
            }
        }
        return lines;
    }
}
