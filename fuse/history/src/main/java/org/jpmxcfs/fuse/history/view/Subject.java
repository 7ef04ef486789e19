package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.NotThereException;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/** What a command is about: a path, a guest, or other objects. {@link GuestFinder} finds it. */
public sealed interface Subject {

    /** Its present or last path in the tree; empty for the whole tree. */
    String path();

    /** What it was after an entry; fails if it was not there. */
    PathVersion at(OpenPast past, long index, ProgressListener progress) throws IOException;

    /** Whether a file may have settings of it. */
    boolean includes(String file);

    /** Whether an entry that changed its path may be about it, and not about another guest. */
    default boolean mayHave(long index) {
        return true;
    }

    /** A file, also under its former names, or all below a directory. */
    record OfPath(String path) implements Subject {
        public static final Subject EVERYTHING = new OfPath("");

        @Override
        public boolean includes(String file) {
            return TreePaths.isWithin(file, path);
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            return new PastFiles(past.timeline(), progress)
                    .underAnyName(path, index)
                    .orElseThrow(() -> PastState.notThere(path, index));
        }
    }

    /**
     * The objects with a name. A user or group has its permissions, and a user its tokens.
     *
     * @param ids their rows in the view
     * @param files that define them
     */
    record OfObjects(String name, List<Long> ids, Set<String> files) implements Subject {
        /** No file has it. */
        @Override
        public String path() {
            return name;
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            throw PastState.notThere(name, index);
        }

        @Override
        public boolean includes(String file) {
            return files.contains(file);
        }

        public boolean owns(ObjectKey key) {
            return isCalled(key, name);
        }

        /** A permission is named by its path and its holder; a token begins with its user. */
        static boolean isCalled(ObjectKey key, String word) {
            return key.withSection("").toString().equals(word)
                    || key.name().equals(word)
                    || Stream.of(key.name().split(" ", -1))
                            .anyMatch(part ->
                                    part.equals(word)
                                            || part.equals("@" + word)
                                            || part.startsWith(word + "!"));
        }
    }

    /**
     * One guest: its configuration, its firewall, its HA resource and its permissions. The last
     * three name only an id, so they are this guest's while it {@linkplain GuestLife#existsAt
     * exists}.
     */
    record OfGuest(GuestLife guest) implements Subject {
        /** The files that have a part of a guest beside other objects; see {@link #owns}. */
        public static final List<String> SHARED_FILES =
                List.of(ObjectKind.HA_RESOURCE.sectionFile().orElseThrow(), UserFile.PATH);

        /** The path of its firewall, which need not exist. */
        public String firewall() {
            return "firewall/" + guest.path().id() + ".fw";
        }

        /** Whether a whole file is its own: its configuration on any node, or its firewall. */
        public boolean ownsFile(String file) {
            GuestPath other = GuestPath.parse(file);
            return other == null ? file.equals(firewall()) : other.id() == guest.path().id();
        }

        /** Whether an object, or a section of one, is one of its four parts. */
        public boolean owns(ObjectKey key) {
            return switch (key.kind()) {
                case VM, CONTAINER, GUEST_FIREWALL, HA_RESOURCE, PERMISSION ->
                        key.guest().equals(OptionalLong.of(guest.path().id()));
                default -> false;
            };
        }

        @Override
        public String path() {
            return guest.path().toString();
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            return guest.fileAt(past, index, progress)
                    .orElseThrow(() ->
                            new NotThereException(
                                    "%s did not exist after entry %d; 'jpmxcfs history %d' shows when it did"
                                            .formatted(
                                                    Printable.line(guest.toString()),
                                                    index,
                                                    guest.path().id())));
        }

        @Override
        public boolean includes(String file) {
            return ownsFile(file) || SHARED_FILES.contains(file);
        }

        @Override
        public boolean mayHave(long index) {
            return guest.existsAt(index) || guest.existsAt(index - 1);
        }
    }
}
