package org.jpmxcfs.fuse.proxmox;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.OptionsFile.Option;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Change;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;

/**
 * What the settings of a guest say about it, with those of its snapshots.
 *
 * @param text its file, in the form of {@link Names}
 * @param options what {@link OptionsFile#GUEST} has read in the text
 */
public record GuestDefinition(String text, List<Option> options) {
    /** The name that Proxmox gives a volume, up to the id of its guest. */
    private static final String OWNED = "^[^:]*+:.*\\b(?:vm|base|subvol|basevol)-";

    private static final Predicate<String> IS_OWNED = Pattern.compile(OWNED + "\\d").asPredicate();
    private static final Pattern UUID = Pattern.compile("\\buuid=([0-9A-Fa-f-]{36})");

    public GuestDefinition(String text) {
        this(text, OptionsFile.GUEST.read(text, Diagnostic.DISCARD));
    }

    public static GuestDefinition of(byte[] content) {
        return new GuestDefinition(Names.ofBytes(content));
    }

    /** The settings that are in effect: without snapshots and pending changes. */
    public Map<String, String> active() {
        Map<String, String> active = new LinkedHashMap<>();
        options.stream()
                .takeWhile(option -> option.section().isEmpty())
                .forEach(option -> active.put(option.field().name(), option.field().value()));
        return active;
    }

    /** Its name; empty if it has none. */
    public String name() {
        Map<String, String> active = active();
        return active.getOrDefault("name", active.getOrDefault("hostname", ""));
    }

    /** What holds the guest locked, such as {@code migrate}; empty if nothing does. */
    public Optional<String> lock() {
        return Optional.ofNullable(active().get("lock"));
    }

    public Optional<String> uid() {
        return new GuestIdentity(this).uid();
    }

    /**
     * Whether they share the uid, the UUID or, if one has no UUID, the address of a network card. A
     * copy has the same; two copies of an older guest get different uids.
     */
    public boolean hasSameIdentity(GuestDefinition other) {
        if (uid().isPresent() && uid().equals(other.uid())) {
            return true;
        }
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
        return found("smbios1"::equals, UUID);
    }

    /** The MAC addresses of its network cards, in lower case. */
    public Set<String> networkCards() {
        return found(Device.NET::matches, Device.MAC);
    }

    private Set<String> found(Predicate<String> isSetting, Pattern identity) {
        return settings()
                .filter(setting -> isSetting.test(setting.name()))
                .map(setting -> identity.matcher(setting.value()))
                .filter(Matcher::find)
                .map(match -> match.group(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /**
     * The volumes that are its own, such as {@code local-lvm:vm-100-disk-0}: those that Proxmox has
     * named after a guest, and all disks without {@code shared=1}.
     */
    public Set<String> disks() {
        Stream<String> unshared =
                settings()
                        .flatMap(it -> Disk.of(it.name(), Optional.of(it.value())).stream())
                        .filter(disk -> !PropertyString.has(disk.value(), "shared", true))
                        .map(Disk::volume);
        return Stream.concat(volumes().filter(IS_OWNED), unshared).collect(Collectors.toSet());
    }

    /** The disks whose names contain this id of a guest. */
    public List<String> disksNamedAfter(long id) {
        return volumes().filter(Pattern.compile(OWNED + id + "-").asPredicate()).toList();
    }

    public Set<String> storages() {
        return volumes().map(Disk::storageOf).collect(Collectors.toSet());
    }

    private Stream<String> volumes() {
        return settings().flatMap(Disk::volumesIn).map(Field::value).distinct();
    }

    private Stream<Field> settings() {
        return options.stream().map(Option::field);
    }

    /** The same configuration, with other names of its storages. */
    public GuestDefinition withStorages(Map<String, String> names) throws UserException {
        Change change = Change.renamed(Target.STORAGE, names);
        return of(References.change(Reference.GUESTS, Optional.of(Names.toBytes(text)), change));
    }
}
