package org.jpmxcfs.bench.schema;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jpmxcfs.bench.schema.SchemaComparison.Mismatch;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.util.UserException;
import tools.jackson.databind.ObjectMapper;

/** The command {@code bench/run schema}. */
public final class SchemaMain {
    private static final Path SCRIPT = Path.of("bench/src/main/perl/schema.pl");
    private static final Path ACCEPTED = Path.of("bench/src/test/resources/schema/accepted.txt");

    private static final String HELP =
            """
            Usage: bench/run schema [--all] [--json] [DIRECTORY...]
            Lists the settings, secrets, references, cached files and requests of Proxmox VE that
            our tables lack or contradict. The exit status is 1 if there are any.
              DIRECTORY  holds Proxmox's Perl modules; without one, the installed ones are read
              --all      also those that %s accepts
              --json     one JSON object for each
            Example: bench/run schema /tmp/pve/usr/share/perl5
            """
                    .formatted(ACCEPTED);

    private SchemaMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> words = List.of(arguments);
        if (words.stream().anyMatch(word -> word.matches("(?!--all$|--json$)-.*"))) {
            System.out.print(HELP);
            System.exit(words.contains("--help") ? 0 : 2);
        }
        try {
            System.exit(run(words));
        } catch (UserException e) {
            System.err.println("bench/run: " + e.getMessage());
            System.exit(2);
        }
    }

    private static int run(List<String> words) throws IOException, InterruptedException {
        ProxmoxSchema proxmox =
                ProxmoxSchema.read(
                        SCRIPT, words.stream().filter(word -> !word.startsWith("-")).toList());
        List<Mismatch> all = SchemaComparison.of(proxmox);
        List<Mismatch> open = withoutAccepted(all, Files.readAllLines(ACCEPTED));
        ObjectMapper json = JsonDefaults.builder().build();
        for (Mismatch mismatch : sorted(words.contains("--all") ? all : open)) {
            System.out.println(
                    words.contains("--json")
                            ? json.writeValueAsString(mismatch)
                            : lineOf(mismatch));
        }
        System.err.printf(
                "Proxmox VE %s, %d settings and %d requests: %d to look into, %d accepted%n",
                proxmox.release(),
                proxmox.settings().values().stream().mapToInt(List::size).sum(),
                proxmox.requests().size(),
                open.size(),
                all.size() - open.size());
        return open.isEmpty() ? 0 : 1;
    }

    /** Each accepting line is a regular expression for a topic and a subject. */
    static List<Mismatch> withoutAccepted(List<Mismatch> all, List<String> accepting) {
        List<Pattern> patterns =
                accepting.stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .map(line -> Pattern.compile("(?:" + line + "): .*"))
                        .toList();
        return all.stream()
                .filter(one -> patterns.stream().noneMatch(it -> it.matcher(lineOf(one)).matches()))
                .toList();
    }

    static String lineOf(Mismatch mismatch) {
        String topic = mismatch.topic().name().toLowerCase(Locale.ROOT);
        return topic + " " + mismatch.subject() + ": " + mismatch.text();
    }

    private static List<Mismatch> sorted(List<Mismatch> mismatches) {
        return mismatches.stream()
                .sorted(Comparator.comparing(Mismatch::topic).thenComparing(Mismatch::subject))
                .toList();
    }
}
