package org.jpmxcfs.fuse.history.view;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.RowSearch;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * Selects changes of the view. Each is narrowed to the files and settings that were asked for.
 *
 * @param filter by time, author and path
 * @param setting names of settings with commas between them, in which {@code *} stands for anything
 * @param search the words of a {@link RowSearch}
 * @param scope where the search looks
 * @param withQuiet also changes that {@link ChangeWords#of} has no words for, such as of locks
 * @param kinds of objects; empty for all
 * @param withRequests also requests to HA, which are rows of a list but no versions of a subject
 * @param withMemberships see {@link #includingMemberships}
 */
public record ChangeQuery(
        Subject subject,
        ChangeFilter filter,
        Optional<String> setting,
        Optional<String> search,
        Scope scope,
        boolean withQuiet,
        Set<ObjectKind> kinds,
        boolean withRequests,
        boolean withMemberships) {
    /** Where a search looks. */
    public enum Scope {
        /** Rows and settings. */
        VALUES,
        /** Also the addresses of clients, which only root may learn from a search. */
        VALUES_AND_CLIENTS
    }

    /** A query for objects of all kinds. */
    public ChangeQuery(
            Subject subject,
            ChangeFilter filter,
            Optional<String> setting,
            Optional<String> search,
            boolean withQuiet) {
        this(subject, filter, setting, search, Scope.VALUES, withQuiet, Set.of(), false, false);
    }

    public ChangeQuery ofKinds(Set<ObjectKind> only) {
        return new ChangeQuery(
                subject,
                filter,
                setting,
                search,
                scope,
                withQuiet,
                only,
                withRequests,
                withMemberships);
    }

    public ChangeQuery searching(Optional<String> text, Scope where) {
        return new ChangeQuery(
                subject,
                filter,
                setting,
                text,
                where,
                withQuiet,
                kinds,
                withRequests,
                withMemberships);
    }

    /** The same for the change with a number, in place of its period. */
    public ChangeQuery onlyChange(long number) {
        return withFilter(
                new ChangeFilter(
                        Optional.of(Moment.after(number - 1)),
                        Optional.of(Moment.after(number)),
                        filter.by(),
                        filter.path()));
    }

    /** The same for another subject. */
    public ChangeQuery about(Subject other) {
        return new ChangeQuery(
                other,
                filter,
                setting,
                search,
                scope,
                withQuiet,
                kinds,
                withRequests,
                withMemberships);
    }

    public ChangeQuery withFilter(ChangeFilter other) {
        return new ChangeQuery(
                subject,
                other,
                setting,
                search,
                scope,
                withQuiet,
                kinds,
                withRequests,
                withMemberships);
    }

    /** The same with the changes that have no words. */
    public ChangeQuery includingQuiet() {
        return new ChangeQuery(
                subject,
                filter,
                setting,
                search,
                scope,
                true,
                kinds,
                withRequests,
                withMemberships);
    }

    public ChangeQuery includingRequests() {
        return new ChangeQuery(
                subject, filter, setting, search, scope, withQuiet, kinds, true, withMemberships);
    }

    /**
     * The same with the edits by which a guest joined or left a backup job, a pool or an HA rule.
     * Their lists have only that guest, so they are for people to read, and not for an undo.
     */
    public ChangeQuery includingMemberships() {
        return new ChangeQuery(
                subject, filter, setting, search, scope, withQuiet, kinds, withRequests, true);
    }

    public static ChangeQuery of(Subject subject, ChangeFilter filter) {
        return new ChangeQuery(subject, filter, Optional.empty(), Optional.empty(), false);
    }

    /** The same with the changes that have no words, such as those of locks. */
    public static ChangeQuery includingQuiet(Subject subject, ChangeFilter filter) {
        return new ChangeQuery(subject, filter, Optional.empty(), Optional.empty(), true);
    }

    boolean isBySetting() {
        return setting.isPresent() || search.isPresent();
    }

    /** Whether it asks for whole files at a path, and not for objects or settings. */
    boolean isOfFiles() {
        return subject instanceof Subject.OfPath && !isBySetting() && kinds.isEmpty();
    }

    /** Whether the view covers all files that are asked for; see {@link CompleteListing}. */
    boolean isAnsweredByView() {
        return !isOfFiles() || (!withQuiet && ChangeFilter.isInView(subject.path()));
    }

    RowSearch.Byline byline(ChangeHead head) {
        String client = scope == Scope.VALUES_AND_CLIENTS ? head.client() : "";
        return new RowSearch.Byline(head.label(), head.authorWithNode(), client);
    }

    /** The words for a change that this query has found. */
    public List<ChangeWords.Line> words(Change change) {
        if (setting.isPresent()) {
            return ChangeWords.bySetting(change);
        }
        if (search.isPresent()) {
            return new RowSearch(search.get()).lines(change, byline(change.head()), withQuiet);
        }
        if (subject instanceof Subject.OfObjects && !withQuiet) {
            return ChangeWords.atLeastOne(change);
        }
        return withQuiet || !isAnsweredByView() || createsOrDeletesSubject(change)
                ? ChangeWords.withQuiet(change)
                : ChangeWords.of(change);
    }

    /**
     * A routine change is shown if its path was asked for, as of a directory or a generated key.
     */
    private boolean createsOrDeletesSubject(Change change) {
        return change.files().stream()
                .anyMatch(file ->
                        file.path().equals(subject.path())
                                && file.objects().isEmpty()
                                && file.effect() != ObjectChange.Effect.CHANGED);
    }
}
