package org.jpmxcfs.fuse.proxmox;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Change;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;

/** The configuration of a guest, with those of its snapshots, in the form of {@link Names}. */
public record GuestDefinition(String text) {
    private static final String DISK = ":.*\\b(?:vm|base|subvol|basevol)-";
    private static final Pattern NAME = Pattern.compile("(?m)^(?:name|hostname): *(\\S+)");
    private static final String LOCK = "lock:";
    private static final Pattern UUID =
            Pattern.compile("(?m)^smbios1:.*?\\buuid=([0-9A-Fa-f-]{36})");
    private static final Pattern CARD =
            Pattern.compile("(?m)^net\\d+:.*?\\b((?:[0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2})\\b");

    public static GuestDefinition of(byte[] content) {
        return new GuestDefinition(Names.ofBytes(content));
    }

    /** Its name; empty if it has none. */
    public String name() {
        Matcher name = NAME.matcher(text);
        return name.find() ? name.group(1) : "";
    }

    /** The configuration that is in effect: without snapshots and pending changes. */
    public GuestDefinition withoutSections() {
        int end = ("\n" + text).indexOf("\n[");
        return end < 0 ? this : new GuestDefinition(text.substring(0, end));
    }

    /** What holds the guest locked, such as {@code migrate}; empty if nothing does. */
    public Optional<String> lock() {
        return text.lines()
                .takeWhile(line -> !line.startsWith("[")) // the sections of snapshots
                .filter(line -> line.startsWith(LOCK))
                .map(line -> line.substring(LOCK.length()).strip())
                .findFirst();
    }

    /**
     * Whether they share the UUID or, if one has none, the address of a network card. A copy that
     * was restored from a backup has the same.
     */
    public boolean hasSameIdentity(GuestDefinition other) {
        return uuids().isEmpty() || other.uuids().isEmpty()
                ? !Collections.disjoint(networkCards(), other.networkCards())
                : !Collections.disjoint(uuids(), other.uuids());
    }

    /** Whether both have a UUID or both have a network card, and they share no identity. */
    public boolean isAnotherThan(GuestDefinition other) {
        boolean areComparable =
                (!uuids().isEmpty() && !other.uuids().isEmpty())
                        || (!networkCards().isEmpty() && !other.networkCards().isEmpty());
        return areComparable && !hasSameIdentity(other);
    }

    public Set<String> uuids() {
        return found(UUID);
    }

    /** The MAC addresses of its network cards, in lower case. */
    public Set<String> networkCards() {
        return found(CARD);
    }

    private Set<String> found(Pattern identity) {
        return identity.matcher(text)
                .results()
                .map(line -> line.group(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /** Its disks, such as {@code local-lvm:vm-100-disk-0}. */
    public Set<String> disks() {
        return volumes()
                .filter(Pattern.compile(DISK + "\\d").asPredicate())
                .collect(Collectors.toSet());
    }

    /** The disks whose names contain this id of a guest. */
    public List<String> disksNamedAfter(long id) {
        return volumes().filter(Pattern.compile(DISK + id + "-").asPredicate()).distinct().toList();
    }

    private Stream<String> volumes() {
        return text.lines()
                .flatMap(line -> Reference.VOLUME.matcher(line).results())
                .map(volume -> volume.group(1) + ":" + volume.group(2));
    }

    public Set<String> storages() {
        return volumes().map(name -> name.split(":")[0]).collect(Collectors.toSet());
    }

    /** The same configuration, with other names of its storages. */
    public GuestDefinition withStorages(Map<String, String> names) throws UserException {
        Change change = Change.renamed(Target.STORAGE, names);
        return of(References.change(Reference.GUESTS, Optional.of(Names.toBytes(text)), change));
    }
}
