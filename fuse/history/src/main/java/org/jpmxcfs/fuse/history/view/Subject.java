package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.NotThereException;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/** What a command is about: a path, a guest, or other objects. */
public sealed interface Subject {

    /** Its present or last path in the tree; empty for the whole tree. */
    String path();

    /** The file or directory that defines it. */
    default String file() {
        return path();
    }

    /** The word for a command that a message advises; it has no other meaning. */
    default String argument() {
        return ShellWord.ofTree(path());
    }

    /** For messages, such as {@code storage nas}. */
    String label();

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
        public String label() {
            return "the path " + Printable.path(path);
        }

        /** Ends with a slash if it may also be a name. */
        @Override
        public String argument() {
            return ShellWord.ofTree(path.matches("[^/. ]+") ? path + "/" : path);
        }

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
     * An object that is no guest, with the objects that it {@linkplain #ownersOf owns}.
     *
     * @param ids their rows in the view
     * @param files that define them
     */
    record OfObjects(ObjectKey key, List<Long> ids, SortedSet<String> files) implements Subject {
        /** No file has it, unless the object has no name. It stands for nothing else. */
        @Override
        public String path() {
            return key.name().isEmpty() ? file() : Names.ofText(key.toString());
        }

        @Override
        public String label() {
            return Printable.line(key.toString());
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            throw new RefusedException(
                    "%s is a part of %s, and no file of its own"
                            .formatted(label(), Printable.path(file())),
                    "'jpmxcfs blame %s --at=%d' shows its settings, and 'jpmxcfs show %s --at=%2$d' the whole file"
                            .formatted(argument(), index, ShellWord.ofTree(file())));
        }

        @Override
        public boolean includes(String file) {
            return files.contains(file);
        }

        @Override
        public String file() {
            return files.first();
        }

        public boolean owns(ObjectKey other) {
            return ownersOf(other).contains(key);
        }

        /**
         * An object, and then those that include it. A user, token or group has its permissions, as
         * their path has. A user has its tokens, and a node or VNet its firewall.
         */
        static List<ObjectKey> ownersOf(ObjectKey key) {
            List<ObjectKey> owners = new ArrayList<>(List.of(key.withSection("")));
            String name = key.name();
            String last = name.substring(name.indexOf(' ') + 1);
            switch (key.kind()) {
                case PERMISSION -> {
                    owners.add(new ObjectKey(ObjectKind.PERMISSION, name.split(" ", 2)[0]));
                    ObjectKind holder = last.contains("!") ? ObjectKind.TOKEN : ObjectKind.USER;
                    owners.addAll(
                            ownersOf(
                                    last.startsWith("@")
                                            ? new ObjectKey(ObjectKind.GROUP, last.substring(1))
                                            : new ObjectKey(holder, last)));
                }
                case TOKEN -> owners.add(new ObjectKey(ObjectKind.USER, name.split("!", 2)[0]));
                case NODE_FIREWALL -> owners.add(new ObjectKey(ObjectKind.NODE, name));
                case VNET_FIREWALL -> owners.add(new ObjectKey(ObjectKind.VNET, name));
                case SECTION -> owners.add(new ObjectKey(ObjectKind.SECTION, last));
                default -> {}
            }
            return owners;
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
        public String label() {
            return Printable.line(guest.toString());
        }

        /**
         * With the moment of the advice, its id is certain. Its path would lack the other parts.
         */
        @Override
        public String argument() {
            return guest.key().kind().label() + ":" + guest.path().id();
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            return guest.fileAt(past, index, progress)
                    .orElseThrow(() ->
                            new NotThereException(
                                    "%s did not exist after entry %d; 'jpmxcfs history %d' shows when it did"
                                            .formatted(label(), index, guest.path().id())));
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
