package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.log.util.Polling;

/**
 * The repository of a {@code git fast-import} that reads from a pipe of this process.
 *
 * <p>Git refuses a second export unless it begins with the very same commits. It does not if
 * another version made the first one, or the oldest history was deleted since. So an export asks
 * the repository where to continue.
 */
public final class ImportingRepository {
    /** Git opens this file in the repository before it reads its input. */
    private static final Pattern NEW_PACK = Pattern.compile("(/.*)/objects/pack/tmp_pack_\\w+");

    private static final Duration OPENS_WITHIN = Duration.ofSeconds(5);

    private final Git git;

    private ImportingRepository(Path gitDirectory) {
        git = new Git(gitDirectory).with("GIT_DIR", gitDirectory.toString());
    }

    /** The repository that reads the standard output of a process; empty if there is none. */
    public static Optional<ImportingRepository> behind(ProcessHandle writer) {
        Optional<String> pipe =
                target(descriptors(writer).resolve("1")).filter(name -> name.startsWith("pipe:"));
        if (pipe.isEmpty()) {
            return Optional.empty();
        }
        return ProcessHandle.allProcesses()
                .filter(reader -> target(descriptors(reader).resolve("0")).equals(pipe))
                .filter(ImportingRepository::isImport)
                .filter(reader -> Polling.await(OPENS_WITHIN, () -> of(reader).isPresent()))
                .findFirst()
                .flatMap(ImportingRepository::of);
    }

    private static boolean isImport(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return info.command().orElse("").endsWith("/git")
                && List.of(info.arguments().orElse(new String[0])).contains("fast-import");
    }

    private static Optional<ImportingRepository> of(ProcessHandle importer) {
        List<String> open = new ArrayList<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors(importer))) {
            links.forEach(link -> target(link).ifPresent(open::add));
        } catch (IOException | DirectoryIteratorException ended) {
            return Optional.empty();
        }
        return open.stream()
                .map(NEW_PACK::matcher)
                .filter(Matcher::matches)
                .findFirst()
                .map(pack -> new ImportingRepository(Path.of(pack.group(1))));
    }

    private static Path descriptors(ProcessHandle process) {
        return Path.of("/proc", Long.toString(process.pid()), "fd");
    }

    private static Optional<String> target(Path link) {
        try {
            return Optional.of(Files.readSymbolicLink(link).toString());
        } catch (IOException closedOrForeign) {
            return Optional.empty();
        }
    }

    /** The last entry of the export in the repository; empty if it has none of this journal. */
    public OptionalLong reached(OpenPast past) throws IOException {
        Optional<String> tip = git.text("log", "-1", "--format=%at%n%B", GitStream.MAIN, "--");
        Optional<TreeTrailers> trailers = tip.flatMap(TreeTrailers::of);
        if (trailers.isEmpty()) {
            return OptionalLong.empty();
        }
        long index = trailers.get().index();
        long seconds = Long.parseLong(tip.get().split("\n", 2)[0]);
        return FastExport.canContinue(past, index, seconds)
                ? OptionalLong.of(index)
                : OptionalLong.empty();
    }

    /** The secret files in its newest commit. */
    public List<String> secrets() throws IOException {
        String anyWord = String.join("|", SecretSettings.KEY_WORDS);
        List<String> withKeys =
                Git.pathsIn(git.ask("grep", "-z", "-l", "-E", anyWord, GitStream.MAIN));
        List<String> secrets = new ArrayList<>();
        for (String path :
                Git.pathsIn(git.ask("ls-tree", "-r", "-z", "--name-only", GitStream.MAIN))) {
            boolean mayBeKey = withKeys.contains(GitStream.MAIN + ':' + path);
            if (Secrets.isSecretFile(path, mayBeKey ? git.content(GitStream.MAIN, path) : null)) {
                secrets.add(path);
            }
        }
        return secrets;
    }

    /** Closes it to other users, as a checkout is. */
    public void closeToOthers(Consumer<String> notes) throws IOException {
        RepositoryAccess.closeToOthers(git.directory(), notes);
    }
}
