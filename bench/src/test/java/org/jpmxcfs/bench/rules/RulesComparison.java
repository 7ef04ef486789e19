package org.jpmxcfs.bench.rules;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.ci.BuiltCheckout;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.rules.RandomJournal;
import org.jpmxcfs.materializer.rules.SampleJournal;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "rules",
        description = {
            "Replay random journals with the libraries of revisions and of this checkout, and"
                    + " compare outcomes, checksums and trees.",
            "The exit status is 1 if they differ, and 2 if the comparison fails. Journals and"
                    + " traces stay in target/rules/."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run rules --journals=1000 ef56f7e1 main"})
public final class RulesComparison implements Callable<Integer> {
    private static final Path RESULTS = Path.of("target/rules");
    private static final Path LOG = RESULTS.resolve("output.log");
    private static final String OWN_SUFFIX = ".own";

    @Parameters(paramLabel = "REVISION", arity = "1..*", description = "A git revision.")
    private List<String> revisions = List.of();

    @Option(
            names = "--journals",
            paramLabel = "COUNT",
            description = "How many journals; their seeds begin with 1 (default: 100).")
    private int journalCount = 100;

    public static void main(String[] args) {
        System.exit(new CommandLine(new RulesComparison()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, URISyntaxException {
        try (Scratch scratch = Scratch.make("rules")) {
            if (journalCount < 1) {
                throw new UserException("--journals must be at least 1");
            }
            FileTree.delete(RESULTS);
            Files.createDirectories(RESULTS);
            List<String> journals = new ArrayList<>();
            for (int seed = 1; seed <= journalCount; seed++) {
                Path file = RESULTS.resolve(seed + ".journal");
                RandomJournal.of(seed).write(file);
                journals.add(file.toString());
            }
            trace(new BuiltCheckout(Path.of(""), scratch.directory(), LOG), OWN_SUFFIX, journals);
            boolean isSame = true;
            for (String revision : revisions) {
                System.err.println("building " + revision);
                Path place = Files.createTempDirectory(scratch.directory(), "build");
                String suffix = "." + revision.replace('/', '-');
                trace(BuiltCheckout.librariesOf(revision, place, LOG), suffix, journals);
                isSame &= compare(revision, suffix, journals);
            }
            return isSame ? 0 : 1;
        } catch (UserException e) {
            System.err.println("bench/run rules: " + e.getMessage());
            return 2;
        }
    }

    private static void trace(BuiltCheckout checkout, String suffix, List<String> journals)
            throws IOException, InterruptedException, URISyntaxException {
        List<String> arguments = new ArrayList<>(List.of(SampleJournal.class.getName(), suffix));
        arguments.addAll(journals);
        checkout.runWithLibraries(
                List.of(placeOf(SampleJournal.class), placeOf(Logger.class)), arguments);
    }

    private static Path placeOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Prints each kind of difference with an example, and returns whether there is none. */
    private static boolean compare(String revision, String suffix, List<String> journals)
            throws IOException {
        Map<String, List<String>> examplesByKind = new TreeMap<>();
        for (String journal : journals) {
            Difference.first(
                            Files.readAllLines(Path.of(journal + suffix)),
                            Files.readAllLines(Path.of(journal + OWN_SUFFIX)))
                    .ifPresent(found ->
                            examplesByKind
                                    .computeIfAbsent(found.kind(), _ -> new ArrayList<>())
                                    .add("entry " + found.index() + " of " + journal));
        }
        int differing = examplesByKind.values().stream().mapToInt(List::size).sum();
        System.out.printf(
                "%s: %d of %s differ%n",
                revision, differing, Plural.of(journals.size(), "journal"));
        examplesByKind.forEach((kind, examples) ->
                System.out.printf(
                        "%6d  %s; such as %s%n", examples.size(), kind, examples.getFirst()));
        return examplesByKind.isEmpty();
    }

    /** The first line in which two traces differ; later ones follow from it. */
    record Difference(String index, String kind) {
        static Optional<Difference> first(List<String> theirs, List<String> own) {
            for (int i = 0; i < own.size(); i++) {
                if (!theirs.get(i).equals(own.get(i))) {
                    String[] there = words(theirs.get(i));
                    String[] here = words(own.get(i));
                    boolean isSameTree = lastTree(theirs).equals(lastTree(own));
                    String kind =
                            "%s: %s, and the last tree %s"
                                    .formatted(
                                            here[1],
                                            describe(there, here),
                                            isSameTree ? "is equal" : "differs");
                    return Optional.of(new Difference(here[0], kind));
                }
            }
            return Optional.empty();
        }

        private static String describe(String[] there, String[] here) {
            if (here[1].equals("STATE")) {
                return "another state after the same outcomes";
            }
            if (!there[2].equals(here[2])) {
                return "%s there, %s here".formatted(there[2], here[2]);
            }
            return "the same outcome with another "
                    + (there[3].equals(here[3]) ? "checksum" : "version of the tree");
        }

        private static String lastTree(List<String> trace) {
            return words(trace.getLast())[2];
        }

        private static String[] words(String line) {
            return line.split(" ", -1);
        }
    }
}
