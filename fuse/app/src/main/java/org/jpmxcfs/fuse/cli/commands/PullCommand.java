package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.git.GitFetch;
import org.jpmxcfs.fuse.history.git.GitPull;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "pull",
        description = {
            "Merge the changes of the tree into a git repository.",
            "They become commits with their authors. Proxmox's files are merged by setting, others by line.",
            "A missing or empty directory becomes a repository with the whole history. Secret files,"
                    + " locks and runtime state are left out, and secret settings are masked."
                    + " 'jpmxcfs apply' writes what you change there into the tree.",
            "Exit status 0: merged; 1: there are conflicts, or it failed."
        },
        footer = {
            "  jpmxcfs pull /root/pve",
            "  jpmxcfs pull /root/pve --exclude=README.md --exclude='nodes/*/lxc'",
            "  jpmxcfs pull /root/pve && jpmxcfs apply /root/pve"
        })
public final class PullCommand extends PrintingCommand {
    /** After this time, a change that one program makes in several steps is over. */
    private static final Duration FINISHED_AFTER = Duration.ofMillis(2_100);

    @Parameters(paramLabel = "DIR", description = "The repository.")
    private Path directory;

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description =
                    "From now on, leave files that match, or are below a match, out of 'pull',"
                            + " 'drift' and 'apply', in all clones; may be repeated.")
    private List<String> excluded = List.of();

    @Option(
            names = "--include",
            paramLabel = "PATTERN",
            description = "Remove a pattern that was given to --exclude; may be repeated.")
    private List<String> included = List.of();

    @Mixin private NodeDirOption dataDir;
    @Mixin private JsonOption json;
    private long commitCount;

    @Override
    protected void run() throws IOException {
        DataDirectory data = dataDir.withJournal();
        List<String> patterns = patterns(excluded);
        GitPull pull =
                GitPull.into(
                        OutputFile.ofDirectory(directory),
                        (json.isWanted() ? err : out)::println,
                        this::note);
        GitFetch fetch = pull.fetch(patterns, patterns(included));
        try (OpenPast past = OpenPast.of(data)) {
            long index = fetch(fetch, past);
            if (index == past.timeline().lastIndex()) {
                merge(pull, data, past, index);
                return;
            }
        }
        LockSupport.parkNanos(FINISHED_AFTER.toNanos());
        try (OpenPast past = OpenPast.of(data)) {
            merge(pull, data, past, fetch(fetch, past));
        }
    }

    private List<String> patterns(List<String> given) throws UserException {
        List<String> patterns = new ArrayList<>();
        for (String text : given) {
            String pattern = Names.toText(TreePath.of(text).name());
            if (!pattern.matches("\\P{Cntrl}+")) {
                throw misuse("a pattern names a part of the tree, on one line");
            }
            patterns.add(pattern);
        }
        return patterns;
    }

    /** Returns the last entry that was taken; newer changes may still continue. */
    private long fetch(GitFetch fetch, OpenPast past) throws IOException {
        GitFetch.Fetched fetched;
        try (ProgressLine progress = reading()) {
            fetched = fetch.run(past, System.currentTimeMillis(), progress);
        }
        if (fetched.hasDropped()) {
            note("what is left out or masked from now on is still in the earlier commits");
        }
        commitCount += fetched.commitCount();
        return fetched.index();
    }

    private void merge(GitPull pull, DataDirectory data, OpenPast past, long index)
            throws IOException {
        note("new commits from the history: " + commitCount);
        SortedSet<String> conflicts;
        try {
            conflicts =
                    NodeHistory.read(
                            data,
                            reading(),
                            history ->
                                    pull.merge(
                                            past, index, id -> history.view().guests().withId(id)));
        } finally {
            out.flush();
        }
        if (json.isWanted()) {
            ObjectNode result = Facts.object().put("commits", commitCount).put("index", index);
            ArrayNode paths = result.putArray("conflicts");
            conflicts.forEach(path -> paths.add(Names.toText(path)));
            Facts.printJson(result, out);
        }
        if (!conflicts.isEmpty()) {
            String listed =
                    conflicts.stream().map(Printable::path).collect(Collectors.joining(", "));
            throw new UserException(
                    "%s: both sides have changed %s: resolve the conflict there, and commit"
                            .formatted(directory, listed));
        }
    }
}
