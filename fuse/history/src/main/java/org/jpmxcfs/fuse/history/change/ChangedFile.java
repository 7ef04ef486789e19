package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What a change did to one file or directory. No other change touched it in between, so its two
 * versions in the journal differ by exactly this change.
 *
 * @param pathBefore empty if it was created; in the form of {@link org.jpmxcfs.log.model.Names}
 * @param pathAfter empty if it was deleted
 * @param indexBefore the entry after which the journal has the earlier version
 * @param indexAfter the entry after which the journal has the later version
 * @param guest the guest whose configuration or firewall it is, or that its requests are for
 * @param objects with secrets masked; a secret that has changed may have two equal values. A
 *     migration is a change of the section {@link GuestLife#LOCATION}.
 * @param hasOtherLines whether more than its objects may have changed: comments, or all of a file
 *     that has no objects or could not be read
 * @param entries of an {@link EntryFile}, those that changed; their values are masked
 * @param aliases of those of its objects that have one, such as a multipath device
 */
public record ChangedFile(
        Optional<String> pathBefore,
        Optional<String> pathAfter,
        long indexBefore,
        long indexAfter,
        boolean isDirectory,
        Optional<Owner> guest,
        List<ObjectChange> objects,
        boolean hasOtherLines,
        List<SettingChange> entries,
        Map<ObjectKey, String> aliases) {

    private static final Pattern CERTIFICATE =
            Pattern.compile("pve-root-ca\\.pem|nodes/[^/]+/pve(proxy)?-ssl\\.pem");

    /**
     * A guest at the time of a change.
     *
     * @param life as in {@link GuestLife#life}
     * @param name empty if it has none
     * @param parent its newest snapshot afterwards; read only for a rollback, which may leave that
     *     setting as it is
     * @param inEffect the values that its new pending settings are to replace, with secrets masked
     * @param uid what the change did to its uid, which is no setting
     * @param uids all that it has had, also before and after the change
     */
    public record Owner(
            long life,
            String name,
            Optional<String> parent,
            Map<String, String> inEffect,
            Optional<Event.UidChanged> uid,
            Set<String> uids) {
        public Owner(long life, String name, Optional<String> parent) {
            this(life, name, parent, Map.of(), Optional.empty(), Set.of());
        }
    }

    public ChangedFile {
        objects = List.copyOf(objects);
        entries = List.copyOf(entries);
        aliases = Map.copyOf(aliases);
    }

    /** A file without entries. */
    public ChangedFile(
            Optional<String> pathBefore,
            Optional<String> pathAfter,
            long indexBefore,
            long indexAfter,
            boolean isDirectory,
            Optional<Owner> guest,
            List<ObjectChange> objects,
            boolean hasOtherLines) {
        this(
                pathBefore,
                pathAfter,
                indexBefore,
                indexAfter,
                isDirectory,
                guest,
                objects,
                hasOtherLines,
                List.of(),
                Map.of());
    }

    /** Whether it was created or deleted. */
    public ObjectChange.Effect effect() {
        return FileEvents.effect(pathBefore.isPresent(), pathAfter.isPresent());
    }

    /** Whether it is the configuration of a guest, and not only its firewall. */
    public boolean isOfGuest() {
        return guest.isPresent() && GuestPath.parse(path()) != null;
    }

    /** Whether it is the certificate of a node, or that of the cluster's authority. */
    public boolean isCertificate() {
        return CERTIFICATE.matcher(path()).matches();
    }

    /** Whether it is or was the private key of the cluster's authority. */
    public boolean isKeyOfAuthority() {
        return paths().contains("priv/pve-root-ca.key");
    }

    /** Whether it is the queue of HA. Its entries are then the requests that the change made. */
    public boolean isHaQueue() {
        return path().equals(HaQueue.PATH);
    }

    /** Its last path. */
    public String path() {
        return pathAfter.or(() -> pathBefore).orElseThrow();
    }

    /** Its path, or both of a move. */
    public List<String> paths() {
        return Stream.concat(pathBefore.stream(), pathAfter.stream()).distinct().toList();
    }

    /** Whether it is a file that Proxmox creates, without anything in it, when it looks into it. */
    public boolean isBlank() {
        boolean isEmpty =
                (ObjectFile.hasObjects(path()) || EntryFile.at(path()).isPresent())
                        && !hasOtherLines;
        return objects.isEmpty()
                && entries.isEmpty()
                && pathBefore.isEmpty()
                && (isEmpty || path().equals("vzdump.cron"));
    }

    public boolean isOf(GuestLife life) {
        return guest.filter(owner -> owner.life() == life.life()).isPresent();
    }

    ChangedFile withHarmlessValues() {
        List<ObjectChange> shown = objects.stream().map(Disclosure.HARMLESS::of).toList();
        return new ChangedFile(
                pathBefore,
                pathAfter,
                indexBefore,
                indexAfter,
                isDirectory,
                guest,
                shown,
                hasOtherLines,
                entries.stream().map(ChangedFile::withoutComment).toList(),
                aliases);
    }

    /** The comment of an SSH key is free text. */
    private static SettingChange withoutComment(SettingChange entry) {
        String name = SshKey.ofEntry(entry.name()).map(SshKey::fingerprint).orElse(entry.name());
        return new SettingChange(name, entry.form(), entry.before(), entry.after());
    }

    /** This file with other entries. */
    public ChangedFile withEntries(List<SettingChange> some) {
        return new ChangedFile(
                pathBefore,
                pathAfter,
                indexBefore,
                indexAfter,
                isDirectory,
                guest,
                objects,
                hasOtherLines,
                some,
                aliases);
    }

    /** This file with only some objects, and nothing else; empty if there are none. */
    public Optional<ChangedFile> withOnly(List<ObjectChange> some) {
        return some.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ChangedFile(
                                pathBefore,
                                pathAfter,
                                indexBefore,
                                indexAfter,
                                isDirectory,
                                guest,
                                some,
                                false,
                                List.of(),
                                aliases));
    }
}
