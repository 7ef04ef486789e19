package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Merges edited files with those of the tree. A content is null where there is no file.
 *
 * <p>A guest is followed by its id to whichever node it is on. An edit for a guest that was
 * destroyed since the last pull is a conflict, also if another one has its id now.
 */
final class EditMerge {
    private final Git git;
    private final GitPull.Guests guests;
    private final OptionalLong pulledIndex;
    private final Collection<String> committedPaths;

    /** One side of a merge. */
    @FunctionalInterface
    interface Side {
        byte[] content(String path) throws IOException;
    }

    /** What a path gets, and the versions that this is made of, from wherever they were. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Outcome(FileMerge merge, byte[] base, byte[] ours, byte[] theirs) {
        static final Outcome NO_FILE = new Outcome(FileMerge.clean(null), null, null, null);
    }

    /** What one side has of a guest or another file. Without a content it has no path. */
    @SuppressWarnings("ArrayRecordComponent") // compared by isSame
    private record Version(Optional<String> path, byte[] content) {
        static final Version NONE = new Version(Optional.empty(), null);

        boolean isSame(Version other) {
            return path.equals(other.path) && Arrays.equals(content, other.content);
        }

        Optional<String> uid() {
            return Optional.ofNullable(content).flatMap(it -> GuestIdentity.in(it).uid());
        }

        Version withIdentityOf(Version other) {
            return content == null || other.content == null
                    ? this
                    : new Version(path, GuestIdentity.in(other.content).writtenInto(content));
        }
    }

    /**
     * Prepares the merges of one pull.
     *
     * @param pulledIndex the last entry of the previous pull; empty if this history lacks it
     * @param committedPaths the files of the branch and of the tree
     */
    EditMerge(
            Git git,
            GitPull.Guests guests,
            OptionalLong pulledIndex,
            Collection<String> committedPaths) {
        this.git = git;
        this.guests = guests;
        this.pulledIndex = pulledIndex;
        this.committedPaths = committedPaths;
    }

    /** The outcomes for some paths, and for the other paths of their guests. */
    SortedMap<String, Outcome> of(Set<String> edited, Side base, Side ours, Side theirs)
            throws IOException {
        Map<String, Set<String>> groups = new HashMap<>();
        for (String path : edited) {
            groups.computeIfAbsent(groupOf(path), _ -> new TreeSet<>()).add(path);
        }
        for (String path : committedPaths) {
            Optional.ofNullable(groups.get(groupOf(path))).ifPresent(group -> group.add(path));
        }
        SortedMap<String, Outcome> outcomes = new TreeMap<>();
        for (Set<String> paths : groups.values()) {
            merge(paths, List.of(base, ours, theirs), outcomes);
        }
        return outcomes;
    }

    /** The same text for all paths of one guest; no path begins like it. */
    private static String groupOf(String path) {
        GuestPath guest = GuestPath.parse(path);
        return guest == null ? path : "/" + ObjectFile.keyOf(guest);
    }

    private void merge(Set<String> paths, List<Side> sides, Map<String, Outcome> outcomes)
            throws IOException {
        List<Version> versions = new ArrayList<>();
        for (Side side : sides) {
            List<Version> found = versionsIn(side, paths);
            if (found.size() > 1) { // a copy on a second node, which 'apply' reports
                for (String path : paths) {
                    merge(Set.of(path), sides, outcomes);
                }
                return;
            }
            versions.add(found.isEmpty() ? Version.NONE : found.getFirst());
        }
        Version base = versions.get(0);
        Version ours = versions.get(1);
        Version theirs = versions.get(2);
        Optional<String> preferred = theirs.path.equals(base.path) ? ours.path : theirs.path;
        String path = preferred.or(ours::path).or(theirs::path).orElse(Collections.min(paths));
        paths.forEach(other -> outcomes.put(other, Outcome.NO_FILE));
        FileMerge merge = merge(path, base, ours, theirs);
        outcomes.put(path, new Outcome(merge, base.content, ours.content, theirs.content));
    }

    private static List<Version> versionsIn(Side side, Set<String> paths) throws IOException {
        List<Version> found = new ArrayList<>();
        for (String path : paths) {
            byte[] content = side.content(path);
            if (content != null) {
                found.add(new Version(Optional.of(path), content));
            }
        }
        return found;
    }

    /** Only the tree decides about the identity of a guest: another one on our side is no edit. */
    private FileMerge merge(String path, Version base, Version ours, Version theirs)
            throws IOException {
        if (GuestPath.parse(path) == null) {
            return merge(path, base, ours, theirs, true);
        }
        Version common = base.withIdentityOf(theirs);
        boolean isFollowed =
                (base.uid().isPresent() && theirs.uid().isPresent())
                        ? base.uid().equals(theirs.uid())
                        : base.content == null || pulledIndex.isPresent() || theirs.isSame(common);
        return merge(path, common, ours.withIdentityOf(theirs), theirs, isFollowed);
    }

    /**
     * Merges versions with one identity.
     *
     * @param isFollowed whether it is known which guest the tree has
     */
    private FileMerge merge(
            String path, Version base, Version ours, Version theirs, boolean isFollowed)
            throws IOException {
        if (ours.isSame(base) || ours.isSame(theirs)) {
            return FileMerge.clean(theirs.content);
        }
        boolean isGuest = GuestPath.parse(path) != null;
        if (isGuest && base.content == null && theirs.content == null) {
            return FileMerge.clean(ours.content); // a new guest may take a free id
        }
        OptionalLong destroyed = destroyedGuest(path, base, ours, theirs);
        if (isGuest && destroyed.isPresent() && ours.content == null) {
            return FileMerge.clean(theirs.content); // the guest that we deleted is gone
        }
        Optional<String> obstacle = Optional.empty();
        if (destroyed.isPresent()) {
            obstacle = Optional.of("guest " + destroyed.getAsLong() + " was destroyed meanwhile");
        } else if (!isFollowed) {
            obstacle = Optional.of("this history cannot tell whether it is still the same guest");
        } else if (ours.content != null
                && theirs.content != null
                && Set.copyOf(List.of(base.path, ours.path, theirs.path)).size() == 3) {
            obstacle = Optional.of("the tree has the guest on another node");
        }
        return obstacle.isPresent()
                ? FileMerge.conflict(ours.content, theirs.content, obstacle.get())
                : FileMerge.of(git, path, base.content, ours.content, theirs.content);
    }

    /**
     * A guest that our edit is about, as its firewall may be, and that has ended since the pull.
     */
    private OptionalLong destroyedGuest(String path, Version base, Version ours, Version theirs)
            throws IOException {
        if (pulledIndex.isPresent()) {
            for (long id : editedGuests(path, base, ours, theirs)) {
                for (GuestLife life : guests.withId(id)) {
                    if (life.endIndex().orElse(0) > pulledIndex.getAsLong()) {
                        return OptionalLong.of(id);
                    }
                }
            }
        }
        return OptionalLong.empty();
    }

    private static Set<Long> editedGuests(String path, Version base, Version ours, Version theirs) {
        GuestPath guest = GuestPath.parse(path);
        if (guest != null) {
            return Set.of(guest.id());
        }
        Set<Long> ids = guestsThatDiffer(path, base, ours);
        ids.retainAll(guestsThatDiffer(path, theirs, ours));
        return ids;
    }

    private static Set<Long> guestsThatDiffer(String path, Version one, Version other) {
        Optional<ObjectFile> before = ObjectFile.read(path, Optional.ofNullable(one.content));
        Optional<ObjectFile> after = ObjectFile.read(path, Optional.ofNullable(other.content));
        Set<Long> ids = new TreeSet<>();
        if (before.isPresent() && after.isPresent()) {
            for (ObjectChange change : before.get().changesTo(after.get())) {
                change.key().guest().ifPresent(ids::add);
            }
        }
        return ids;
    }
}
