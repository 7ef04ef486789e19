package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.NodeLinks;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.service.BeyondHistoryException;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.history.service.LongerPathsException;
import org.jpmxcfs.fuse.history.service.UncertainMomentException;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The parts of a node that the web interface uses. {@code log} returns the newest lines first, at
 * most so many. A lasting change is any but those of locks and of the status of HA services.
 */
public record ApiContext(
        String nodeName,
        DataDirectory data,
        Supplier<Tree> tree,
        AppliedIndex applied,
        LongPredicate hasLastingChangeAfter,
        SequencedFiles files,
        IntFunction<List<LogLine>> log,
        Handlers handlers,
        Supplier<byte[]> findings,
        Supplier<ChangeTimes> changes,
        HistoryService history,
        Supplier<Optional<ProxmoxApi>> proxmox) {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(30);
    private static final String SYSTEM_MOUNT = "/etc/pve";

    /** Tells how far the node has got, without loading its tree. */
    @FunctionalInterface
    public interface AppliedIndex {
        /** The newest applied entry, once that is after {@code index} or the limit has passed. */
        long awaitAfter(long index, Duration limit);
    }

    long appliedIndex() {
        return applied.awaitAfter(0, Duration.ZERO);
    }

    /**
     * The path in the tree that a typed path names, as for the commands. A path that is not below
     * the mount is from the root of the tree, with or without a slash at its beginning.
     */
    String treePath(String typed) {
        String path = TreePaths.normalized(typed);
        List<String> mounts =
                typed.startsWith("/")
                        ? List.of(status().daemon().mountPoint(), SYSTEM_MOUNT)
                        : List.of();
        int start =
                mounts.stream()
                        .map(TreePaths::normalized)
                        .filter(mount -> !mount.isEmpty() && TreePaths.isWithin(path, mount))
                        .mapToInt(String::length)
                        .max()
                        .orElse(0);
        return NodeLinks.follow(nodeName, path.substring(start));
    }

    /** Asks the history. What is out of its reach is not found. */
    <T> T read(HistoryService.Query<T> query) throws IOException {
        try {
            return history.read(ANSWER_WITHIN, query);
        } catch (HistoryUnavailableException unavailable) {
            throw Problem.of(503, unavailable.getMessage());
        } catch (BeyondHistoryException mistaken) {
            throw Problem.of(400, mistaken.getMessage());
        } catch (UncertainMomentException uncertain) {
            throw Problem.of(409, uncertain.getMessage());
        } catch (LongerPathsException unknown) {
            throw Problem.of(
                    404,
                    unknown.messageFor(path -> !TreePaths.isSecret(path))
                            .orElse("the history has no such file or directory"));
        } catch (UserException outOfReach) {
            throw Problem.of(404, outOfReach.getMessage());
        }
    }

    /** Makes a plan that writes the past back. */
    @FunctionalInterface
    interface Planning<T> {
        T of(HistoryReader history, RestorationTarget target) throws IOException;
    }

    /** Plans on the present tree, with one round trip to the daemon for all its files. */
    <T> T plan(Author by, Planning<T> planning) throws IOException {
        Optional<ProxmoxApi> api = proxmox.get();
        return read(reader ->
                files.by(by)
                        .readInOneLook(
                                now -> planning.of(reader, new RestorationTarget(now, api))));
    }

    Trials trials(Author by) {
        return new Trials(
                files.by(by), () -> OpenPast.upTo(data, appliedIndex()), InstantSource.system());
    }

    NodeStatus status() {
        try {
            return handlers.ask(new Request.Status());
        } catch (IOException impossible) { // it is in memory
            throw new UncheckedIOException(impossible);
        }
    }
}
