package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangeWords.Line;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.materializer.history.LateAuthor;

/**
 * The search of the commands, the History tab and the web UI. It finds a row that has each word, in
 * upper or lower case: in what the row prints, or in a setting that the change wrote. It sees only
 * the change that it is given, so it cannot find what was masked or left out for a reader.
 */
public final class RowSearch {
    /**
     * The words that rows print of their own, and that no stored name or value needs to have. A
     * search for one reads every change, so a word that is missing here finds too little.
     */
    private static final String OWN_WORDS =
            """
            0 1 a added alias all and applied at attached back backup being by certificate change
            changed changes cloned cloud-init cluster configuration converted created default
            deleted destroyed detached did directory disabled drive dropped enabled exist factor
            file firewall from granted group ha hash in its job joined kept key left login migrated
            more moved never newer not nothing objects of on parent part password pending place
            privilege proxmox reassigned regenerated removal removed renamed reordered request
            resized resource restore restored retired reverted revoked rights role rolled rule saved
            sdn second secret section set since size snapshot source ssh stored taken template the
            then timeout to token tree two-factor uid undo unknown user version volume was with
            """;

    /**
     * A change and its author, as far as the reader may know them.
     *
     * @param client empty if it is unknown or hidden
     */
    public record Byline(String id, String author, String client) {}

    private final String text;
    private final List<String> words;

    public RowSearch(String text) {
        this.text = text.strip().toLowerCase(Locale.ROOT);
        this.words = Stream.of(this.text.split("\\s+", -1)).filter(it -> !it.isEmpty()).toList();
    }

    /**
     * Whether it finds the row of an object.
     *
     * @param printed the texts of the row
     */
    public boolean finds(Byline by, ChangedObject object, Stream<String> printed) {
        List<String> rest = missingIn(by, object, printed);
        return rest.isEmpty() || missing(rest, textsOf(object)).isEmpty();
    }

    /**
     * The objects of a change that it finds.
     *
     * @param withQuiet whether a routine object is found by its row, and not only by its settings
     *     or the name of its file
     */
    public List<ChangedObject> objectsIn(Change change, Byline by, boolean withQuiet) {
        return matches(change, by, withQuiet).stream()
                .flatMap(match -> withDependents(match.object))
                .toList();
    }

    /** The rows that it finds. One that does not print the words shows the settings with them. */
    public List<Line> lines(Change change, Byline by, boolean withQuiet) {
        return matches(change, by, withQuiet).stream().map(Match::line).toList();
    }

    /**
     * For each word that only a stored name or value can have, a pattern for SQL's {@code LIKE};
     * the longest first. Each pattern matches some stored text of each change that is found.
     */
    public List<String> patterns() {
        return patternsOf(words);
    }

    /** The same for the words that the rows of a change do not all have. */
    public List<String> patterns(ChangeHead head, Byline by) {
        return patternsOf(missingIn(by, Stream.of(ChangeWords.undoPrefix(head), why(head))));
    }

    /** Rows add punctuation, cut values and escape characters; files encode some characters. */
    private static List<String> patternsOf(List<String> words) {
        return words.stream()
                .map(word -> word.replaceAll("\\\\(x..|u....|.)|\\.\\.\\.|[^ -~]|:", "%"))
                .map(word -> word.replaceAll("^\\W+|\\W+$", ""))
                .filter(word -> !OWN_WORDS.contains(word))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(word -> "%" + word + "%")
                .toList();
    }

    private record Match(ChangedObject object, Line line) {}

    private List<Match> matches(Change change, Byline by, boolean withQuiet) {
        List<Match> found = new ArrayList<>();
        for (ChangedObject object : change.objects()) {
            Optional<Match> own = match(change.head(), by, object, withQuiet);
            own.ifPresent(found::add);
            if (own.filter(match -> match.object.equals(object)).isEmpty()) {
                for (ChangedObject dependent : object.dependents()) {
                    match(change.head(), by, dependent, withQuiet).ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private Optional<Match> match(
            ChangeHead head, Byline by, ChangedObject object, boolean withQuiet) {
        boolean isListed = withQuiet || !object.isRoutine();
        Line row = ChangeWords.of(head, object);
        List<String> rest =
                missingIn(
                        by, object, Stream.of(row.object(), isListed ? row.what() : "", why(head)));
        if (rest.isEmpty()) {
            boolean isNamedFile =
                    object.sections().isEmpty()
                            && !object.file().isDirectory()
                            && missing(words, Stream.of(row.object())).isEmpty();
            return isListed || isNamedFile ? Optional.of(new Match(object, row)) : Optional.empty();
        }
        if (!missing(rest, textsOf(object)).isEmpty()) {
            return Optional.empty();
        }
        List<ObjectChange> sections = new ArrayList<>();
        for (ObjectChange section : object.sections()) {
            List<SettingChange> settings =
                    section.settings().stream()
                            .filter(it -> !missing(rest, textsOf(section.key(), it)).equals(rest))
                            .toList();
            sections.add(new ObjectChange(section.key(), section.effect(), settings));
        }
        ChangedObject part =
                new ChangedObject(
                        object.key(),
                        object.file(),
                        sections,
                        object.events(),
                        List.of(),
                        object.isRoutine());
        return Optional.of(new Match(part, ChangeWords.bySetting(head, part)));
    }

    private static String why(ChangeHead head) {
        return head.takeover().orElse("");
    }

    private static Stream<ChangedObject> withDependents(ChangedObject object) {
        return Stream.concat(Stream.of(object), object.dependents().stream());
    }

    private static Stream<String> textsOf(ChangedObject object) {
        return object.sections().stream()
                .flatMap(section ->
                        section.settings().stream().flatMap(it -> textsOf(section.key(), it)));
    }

    /** A snapshot repeats all settings of its guest, so their names would find each snapshot. */
    private static Stream<String> textsOf(ObjectKey key, SettingChange setting) {
        Stream<String> values =
                Stream.concat(setting.added().stream(), setting.removed().stream())
                        .flatMap(it ->
                                Stream.of(it, ReadableValue.of(key.kind(), setting.name(), it)));
        return Stream.concat(
                Stream.of(key.section(), key.isSnapshot() ? "" : setting.name()), values);
    }

    /** A guest's uid stands for its name, and counts only as a whole. */
    private List<String> missingIn(Byline by, ChangedObject object, Stream<String> printed) {
        Set<String> uids = object.file().guest().map(ChangedFile.Owner::uids).orElse(Set.of());
        return missingIn(by, printed).stream().filter(word -> !uids.contains(word)).toList();
    }

    /** An ID counts only as a whole, since any short word is a part of some ID. */
    private List<String> missingIn(Byline by, Stream<String> printed) {
        if (LateAuthor.isClientFound(by.client, text)) {
            return List.of();
        }
        return missing(words, Stream.concat(Stream.of(by.author), printed)).stream()
                .filter(word -> !word.equals(by.id) && !LateAuthor.isClientFound(by.client, word))
                .toList();
    }

    private static List<String> missing(List<String> words, Stream<String> texts) {
        String all = texts.collect(Collectors.joining("\n")).toLowerCase(Locale.ROOT);
        return words.stream().filter(word -> !all.contains(word)).toList();
    }
}
