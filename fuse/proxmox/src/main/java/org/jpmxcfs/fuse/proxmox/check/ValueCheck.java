package org.jpmxcfs.fuse.proxmox.check;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.Diagnostic;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** Finds numbers and booleans of known settings that Proxmox cannot parse. It checks no ranges. */
public final class ValueCheck {
    /** Proxmox reads these kinds with parsers whose rules may differ. */
    private static final Set<ObjectKind> UNCHECKED =
            Set.of(ObjectKind.NOTIFICATION, ObjectKind.FABRIC, ObjectKind.MULTIPATH);

    /** A newer Proxmox may turn any setting into a property string, as it did with memory. */
    private static final Pattern PROPERTY_STRING = Pattern.compile("([^\\s,=]++,)?[\\w-]++=\\S++");

    private static final Pattern VM_MEMORY = Pattern.compile("(current=)?\\+?\\d++,?");
    private static final Pattern GUEST_INTEGER = Pattern.compile("\\d++");
    private static final Pattern GUEST_DECIMAL = Pattern.compile("\\d++(\\.\\d++)?");
    private static final Pattern INTEGER = Pattern.compile("[+-]?\\d++");
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

    /** In a section, a name without a value means true, and words such as "yes" are invalid. */
    private static final Set<String> SECTION_BOOLEANS = Set.of("", "0", "1");

    private ValueCheck() {}

    /** What the value of a setting has to be, such as "a number"; empty unless it is invalid. */
    public static Optional<String> unmetRule(ObjectKind kind, String setting, String value) {
        SettingRow row = KnownSettings.of(kind, setting);
        String rule;
        boolean isMet;
        if (row.form() == ValueForm.BOOLEAN) {
            rule = "0 or 1";
            isMet =
                    kind.isSection()
                            ? SECTION_BOOLEANS.contains(value)
                            : PropertyString.booleanOf(value).isPresent();
        } else if (kind == ObjectKind.VM && setting.equals("memory")) {
            rule = "a whole number of MiB";
            isMet = VM_MEMORY.matcher(value).matches();
        } else if (row.is(Trait.INTEGER)) {
            rule = "a whole number";
            isMet = (kind.isGuest() ? GUEST_INTEGER : INTEGER).matcher(value).matches();
        } else if (row.is(Trait.DECIMAL)) {
            rule = "a number";
            isMet = (kind.isGuest() ? GUEST_DECIMAL : DECIMAL).matcher(value).matches();
        } else {
            return Optional.empty();
        }
        return isMet || UNCHECKED.contains(kind) || PROPERTY_STRING.matcher(value).matches()
                ? Optional.empty()
                : Optional.of(rule);
    }

    /** Reads the file of a guest or the datacenter, and also reports its invalid values. */
    static List<OptionsFile.Option> readOptions(
            ObjectKind kind, String text, Consumer<Diagnostic> out) {
        List<OptionsFile.Option> options =
                (kind.isGuest() ? OptionsFile.GUEST : OptionsFile.HOST).read(text, out);
        for (OptionsFile.Option option : options) {
            // Special sections have their own schemas.
            if (!option.section().contains(":")
                    || option.section().equalsIgnoreCase("pve:pending")) {
                check(kind, option.line(), option.field(), out);
            }
        }
        return options;
    }

    /** The same for a file in sections. */
    static SectionFile readSections(String path, String text, Consumer<Diagnostic> out) {
        SectionFile file = SectionFile.of(path, text, out);
        ObjectKind kind = ObjectKind.ofSectionFile(path).orElseThrow();
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            int number = i + 1;
            SectionFile.propertyIn(lines[i]).ifPresent(field -> check(kind, number, field, out));
        }
        return file;
    }

    private static void check(ObjectKind kind, int line, Field setting, Consumer<Diagnostic> out) {
        Optional<String> rule = unmetRule(kind, setting.name(), setting.value());
        if (rule.isPresent()) {
            String message =
                    "Proxmox cannot parse %s: write %s, and nothing after it"
                            .formatted(setting.name(), rule.get());
            out.accept(new Diagnostic(line, Diagnostic.Kind.INVALID_VALUE, message));
        }
    }
}
