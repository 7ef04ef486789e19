package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/**
 * The reader of files with lines {@code name: value}, whose comments are a description. Text is in
 * the form of {@link Names}.
 */
public enum OptionsFile {
    /** The file of a guest, which has sections for its snapshots and its pending changes. */
    GUEST(
            "(lxc\\.[a-z0-9_.-]++(?=:|\\s*=)|[a-z][a-z0-9_.-]*+(?=:))(?::|\\s*=)",
            "a setting is written 'name: value', in lower case"),
    /** The file of the datacenter or of a node, whose lines may be indented. */
    HOST("\\s*+([\\w.-]++):", "a setting is written 'name: value'");

    public static final String OF_DATACENTER = "datacenter.cfg";

    /** Begins the names of a container's raw settings, which may be there several times. */
    public static final String RAW_PREFIX = "lxc.";

    private static final Pattern HEADER = Pattern.compile("\\[([^\\]]++)\\]\\s*");

    private final Pattern name;
    private final String usage;

    /**
     * A line with a setting.
     *
     * @param section the name in the header above it; empty for a setting that is in effect
     */
    public record Option(int line, String section, Field field) {}

    OptionsFile(String name, String usage) {
        this.name = Pattern.compile(name);
        this.usage = usage;
    }

    /** The name of the section that a line begins. */
    public Optional<String> headerIn(String line) {
        return line.startsWith("[")
                ? Optional.of(HEADER.matcher(line))
                        .filter(Matcher::matches)
                        .map(header -> header.group(1))
                : Optional.empty();
    }

    /** The setting in a line. Like Proxmox, it takes {@code cdrom} for {@code ide2}. */
    public Optional<Field> settingIn(String line) {
        Matcher start = name.matcher(line);
        if (!start.lookingAt()) {
            return Optional.empty();
        }
        String written = start.group(1);
        String key = this == GUEST && written.equals("cdrom") ? "ide2" : written;
        return Optional.of(Field.stripped(key, line, start.end(), line.length()));
    }

    /** The line of the description that a comment is, with Proxmox's escapes. */
    public Optional<String> descriptionIn(String line) {
        return line.startsWith("#")
                ? Optional.of(line.substring(1, line.length() - (line.endsWith("\r") ? 1 : 0)))
                : Optional.empty();
    }

    /**
     * Whether each line of a setting counts, and not only the last. An unknown one may be a list.
     */
    public boolean mayRepeat(String setting) {
        ObjectKind one = this == GUEST ? ObjectKind.VM : ObjectKind.DATACENTER;
        ObjectKind other = this == GUEST ? ObjectKind.CONTAINER : ObjectKind.NODE;
        return setting.equals("description")
                || setting.startsWith(RAW_PREFIX)
                || (KnownSettings.find(one, setting).isEmpty()
                        && KnownSettings.find(other, setting).isEmpty());
    }

    /** The value of a setting that is in effect; the empty text if it is missing. */
    String valueOf(String setting, Optional<byte[]> content) {
        return read(content.map(Names::ofBytes).orElse(""), Diagnostic.DISCARD).stream()
                .filter(it -> it.section().isEmpty() && it.field().name().equals(setting))
                .map(it -> it.field().value())
                .reduce("", (_, last) -> last);
    }

    /** The settings of a file, in its order. */
    public List<Option> read(String text, Consumer<Diagnostic> diagnostics) {
        List<Option> options = new ArrayList<>();
        Set<String> sections = new HashSet<>();
        Set<String> names = new HashSet<>(); // in the section that is being read
        String section = "";
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            if (line.isBlank() || (this == HOST ? line.strip() : line).startsWith("#")) {
                continue;
            }
            Optional<String> header = headerIn(line);
            Optional<Field> setting = settingIn(line);
            if (header.isPresent()) {
                section = header.get();
                names = new HashSet<>();
                if (!sections.add(section)) {
                    diagnostics.accept(Diagnostic.definedTwice(number, "[" + section + "]"));
                }
            } else if (setting.isEmpty()) {
                diagnostics.accept(Diagnostic.ignored(number, usage));
            } else {
                String key = setting.get().name();
                options.add(new Option(number, section, setting.get()));
                if (!names.add(key) && !mayRepeat(key)) {
                    diagnostics.accept(Diagnostic.definedTwice(number, key));
                }
            }
        }
        return options;
    }
}
