package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.NodeLinks;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.history.view.GuestFinder.Match;
import org.jpmxcfs.fuse.history.view.Meaning;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;

/**
 * All that a word of a command or request may stand for: a path, guests and other objects. A
 * command that reads takes the {@link #chosen} meaning, and prints the {@link #note}. A command
 * that writes takes the {@link #only} meaning. A word without a meaning is taken as a path.
 *
 * @param path the word as a path in the tree
 * @param found in the order of preference. An object may be part of another meaning, as the
 *     cluster's firewall is of the directory {@code firewall}, and then does not count.
 * @param isExact false if the word differs from the names in its letter case, or lacks a realm
 */
public record Meanings(String word, String path, List<Meaning> found, boolean isExact) {
    /** Paths that no nested pool and no path of permissions looks like. */
    private static final Pattern PLAIN_PATH = Pattern.compile("(nodes|priv)(/.*)?|.*\\..*");

    /**
     * Resolves a word.
     *
     * @param word as it was given
     * @param index the moment that the command is about; empty for the present
     */
    static Meanings of(HistoryReader history, String word, String path, OptionalLong index)
            throws IOException {
        if (isOnlyPath(word, path)) {
            return new Meanings(word, path, List.of(), true);
        }
        List<Meaning> found = new ArrayList<>();
        boolean isExact = true;
        for (Match match : Match.values()) {
            if (found.isEmpty()) {
                found.addAll(history.view().guests().meanings(word, match, index));
                isExact = match == Match.EXACT || found.isEmpty();
            }
        }
        // Only the journal has an unchanged directory without objects, and it is slower to read.
        boolean isGuest =
                isExact && found.stream().allMatch(it -> it.subject() instanceof Subject.OfGuest);
        boolean isLink = NodeLinks.isLink(word) && !path.equals(word);
        Subject.OfPath asPath = new Subject.OfPath(path);
        if (isLink
                || history.view().hasPath(path)
                || (!found.isEmpty() && !isGuest && history.knows(asPath))) {
            if (!isExact || word.contains("/") || word.contains(".")) {
                found.clear(); // a file such as ceph.conf needs no other spelling
            }
            long end = found.isEmpty() || isLink ? Meaning.NO_END : endOf(asPath, history);
            found.add(
                    isLink ? found.size() : 0, new Meaning(asPath, Names.ofText(word + "/"), end));
            isExact = true;
        }
        long moment = index.orElse(Meaning.NO_END - 1);
        found.sort(Comparator.comparing(meaning -> meaning.endIndex() <= moment));
        return new Meanings(word, path, List.copyOf(found), isExact);
    }

    /** Such a word needs no view, so that a file can be restored if the view cannot be built. */
    private static boolean isOnlyPath(String word, String path) {
        if (path.isEmpty() || word.endsWith("/")) {
            return true;
        }
        boolean isFile =
                word.endsWith(".cfg") || (word.contains("/") && PLAIN_PATH.matcher(path).matches());
        return isFile && !word.contains(" ") && GuestFinder.idOf(word).isEmpty();
    }

    private static long endOf(Subject.OfPath subject, HistoryReader history) throws IOException {
        return history.versionAt(subject.path(), history.view().lastIndex()).isPresent()
                ? Meaning.NO_END
                : history.lastEntryOf(ChangeQuery.of(subject, ChangeFilter.ALL));
    }

    /** The same without a path that has no settings of its own, such as a directory. */
    public Meanings withSettings() {
        List<Meaning> kept = new ArrayList<>(found);
        kept.removeIf(
                it -> it.subject() instanceof Subject.OfPath && !ObjectFile.mayHaveObjects(path));
        return new Meanings(word, path, List.copyOf(kept), isExact);
    }

    /** The meaning that a command takes if it only reads. */
    public Subject chosen() {
        return first(distinct());
    }

    /**
     * A sentence that names the chosen meaning and spells the others; empty if there are no others.
     *
     * @param maySee the files that the user may learn of
     */
    public Optional<String> note(Predicate<String> maySee) {
        List<String> others =
                distinct().stream()
                        .skip(1)
                        .filter(it -> maySee.test(it.subject().file()))
                        .map(it ->
                                "'%s' for %s"
                                        .formatted(
                                                Printable.path(it.spelling()),
                                                it.subject().label()))
                        .toList();
        return others.isEmpty() || !maySee.test(chosen().file())
                ? Optional.empty()
                : Optional.of(
                        "the name %s is taken for %s; give %s"
                                .formatted(
                                        Printable.line(word),
                                        chosen().label(),
                                        String.join(", or ", others)));
    }

    /**
     * The meaning that a command takes if it writes.
     *
     * @param since the entry that the command goes back to; what had ended by then does not count
     * @param command gives the advice for a meaning, such as a command line in quotes
     * @throws RefusedException if there are several meanings
     */
    public Subject only(long since, Function<Meaning, String> command) throws RefusedException {
        List<Meaning> recent = distinct().stream().filter(it -> it.endIndex() > since).toList();
        List<Meaning> possible = recent.isEmpty() ? distinct() : recent;
        if (possible.size() > 1) {
            throw new RefusedException(
                    Printable.line(word) + " has several meanings",
                    possible.stream()
                            .map(it -> command.apply(it) + " for " + it.subject().label())
                            .collect(Collectors.joining(", or ", "use ", "")));
        }
        return first(possible);
    }

    /** The meanings other than the path, without the objects that are part of another. */
    public List<Subject> others() {
        return distinct().stream()
                .map(Meaning::subject)
                .filter(it -> !(it instanceof Subject.OfPath))
                .toList();
    }

    private Subject first(List<Meaning> meanings) {
        return meanings.isEmpty() ? new Subject.OfPath(path) : meanings.getFirst().subject();
    }

    private List<Meaning> distinct() {
        return found.stream().filter(it -> !isPartOfAnother(it.subject())).toList();
    }

    private boolean isPartOfAnother(Subject part) {
        return part instanceof Subject.OfObjects objects
                && found.stream()
                        .anyMatch(other ->
                                switch (other.subject()) {
                                    case Subject.OfPath directory ->
                                            objects.files().stream().allMatch(directory::includes);
                                    case Subject.OfGuest guest -> guest.owns(objects.key());
                                    case Subject.OfObjects _ -> false;
                                });
    }
}
