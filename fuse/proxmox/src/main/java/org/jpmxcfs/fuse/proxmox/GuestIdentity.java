package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.OptionsFile.Option;
import org.jpmxcfs.log.model.Names;

/**
 * The identity in a guest's file: the members {@code uid} and {@code rtime} of {@code meta}.
 *
 * <p>Proxmox VE 9.3 adds it with any save, and matches backups by it. A snapshot has a copy, and an
 * unfinished restore parks the backup's uid in the pending section. None of these is a setting.
 */
public final class GuestIdentity {
    public static final String META = "meta";

    /** That of a guest which has none yet. */
    public static final GuestIdentity NONE = in(new byte[0]);

    private static final Pattern UID = Pattern.compile("[a-z2-7]{20}");

    private final GuestDefinition file;

    public GuestIdentity(GuestDefinition file) {
        this.file = file;
    }

    public static GuestIdentity in(byte[] content) {
        return new GuestIdentity(GuestDefinition.of(content));
    }

    /** The guest's uid; empty if it has no valid one. */
    public Optional<String> uid() {
        return meta("").map(option -> PropertyString.options(option.field().value()).get("uid"))
                .filter(UID.asMatchPredicate());
    }

    /** Whether Proxmox may be about to replace the uid by that of a backup or a remote guest. */
    public boolean isProvisional() {
        return file.lock().filter(List.of("create", "migrate")::contains).isPresent()
                || parkedIn().isPresent();
    }

    /** A value of {@code meta} without the identity, sorted as Proxmox does when it adds that. */
    public static String settingsIn(String meta) {
        return joined(members(meta, false));
    }

    /**
     * A version of the guest's file with this identity in place of its own. Other lines stay as
     * they are.
     */
    public byte[] writtenInto(byte[] content) {
        return Names.toBytes(writtenInto(Names.ofBytes(content)));
    }

    /** The same for text in the form of {@link Names}. */
    public String writtenInto(String text) {
        GuestIdentity result = new GuestIdentity(new GuestDefinition(text));
        List<String> sections =
                Stream.of(Stream.of(""), result.sections(), parkedIn().stream())
                        .flatMap(names -> names)
                        .distinct()
                        .toList();
        for (String section : sections) {
            List<String> identity = members(section);
            if (!identity.equals(result.members(section))) {
                result = new GuestIdentity(new GuestDefinition(result.textWith(section, identity)));
            }
        }
        return result.file.text();
    }

    /** The same for the guest's own section only: snapshots and a parked uid stay as they are. */
    public byte[] uidWrittenInto(byte[] content) {
        return Names.toBytes(in(content).textWith("", members("")));
    }

    private String textWith(String section, List<String> identity) {
        List<String> lines = new ArrayList<>(List.of(file.text().split("\n", -1)));
        Optional<Option> old = meta(section);
        String others = old.map(option -> option.field().value()).orElse("");
        String value = joined(Stream.concat(members(others, false), identity.stream()));
        String line = META + ": " + value;
        if (old.isPresent() && value.isEmpty()) {
            lines.remove(old.get().line() - 1);
        } else if (old.isPresent()) {
            lines.set(old.get().line() - 1, line);
        } else if (section.isEmpty() || lines.contains("[" + section + "]")) {
            lines.add(placeIn(section, lines), line);
        } else {
            return "%s\n[%s]\n%s\n".formatted(file.text(), section, line);
        }
        return String.join("\n", lines);
    }

    /** The index of the line before which Proxmox would write {@code meta}. */
    private int placeIn(String section, List<String> lines) {
        int place = section.isEmpty() ? 0 : lines.indexOf("[" + section + "]") + 1;
        while (place < lines.size() && lines.get(place).startsWith("#")) {
            place++;
        }
        return options(section)
                .filter(option -> option.field().name().compareTo(META) < 0)
                .filter(option -> !option.field().name().startsWith(OptionsFile.RAW_PREFIX))
                .mapToInt(Option::line)
                .max()
                .orElse(place);
    }

    /** The name of the pending section, if it holds a uid. */
    private Optional<String> parkedIn() {
        return sections()
                .filter(name -> name.matches("(?i)(pve:)?pending") && !members(name).isEmpty())
                .findFirst();
    }

    private Stream<String> sections() {
        return file.options().stream().map(Option::section).distinct();
    }

    private Stream<Option> options(String section) {
        return file.options().stream().filter(option -> option.section().equals(section));
    }

    /** Of several lines, the last one counts. */
    private Optional<Option> meta(String section) {
        return options(section)
                .filter(option -> option.field().name().equals(META))
                .reduce((_, later) -> later);
    }

    private List<String> members(String section) {
        return meta(section).stream()
                .flatMap(option -> members(option.field().value(), true))
                .sorted()
                .toList();
    }

    private static Stream<String> members(String meta, boolean isOfIdentity) {
        return Stream.of(meta.split(","))
                .filter(member -> !member.isBlank())
                .filter(it -> (it.startsWith("uid=") || it.startsWith("rtime=")) == isOfIdentity);
    }

    private static String joined(Stream<String> members) {
        return members.sorted(
                        Comparator.comparing(it -> it.substring(0, Math.max(0, it.indexOf('=')))))
                .collect(Collectors.joining(","));
    }
}
