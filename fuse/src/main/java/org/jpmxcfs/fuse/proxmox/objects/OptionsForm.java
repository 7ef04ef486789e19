package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/**
 * The file of a guest, a node or the datacenter: lines {@code name: value}, and comments that are
 * the description. Only a guest has sections.
 */
final class OptionsForm extends BlockForm {
    private static final Pattern HEADER = Pattern.compile("\\[([^\\]]+)\\]\\s*");
    private static final Pattern OPTION =
            Pattern.compile("(lxc\\.[\\w.-]+(?=\\s*=)|[a-z][\\w.-]*(?=:))(?::|\\s*=)");
    private static final String SPECIAL = "special:";

    private final ObjectKey object;

    OptionsForm(ObjectKey object) {
        this.object = object;
    }

    @Override
    Optional<ObjectKey> headless() {
        return Optional.of(object);
    }

    @Override
    Optional<ConfigObject> readHeader(String line) {
        Matcher header = line.startsWith("[") ? HEADER.matcher(line) : null;
        if (header == null || !object.kind().isGuest() || !header.matches()) {
            return Optional.empty();
        }
        String name = Names.toText(header.group(1));
        String section = name.startsWith(SPECIAL) ? name : ObjectKey.SNAPSHOT + name;
        boolean isPending = name.equalsIgnoreCase(pendingHeader());
        ObjectKey key = object.withSection(isPending ? ObjectKey.PENDING : section);
        return Optional.of(new ConfigObject(key, Map.of()));
    }

    @Override
    String writeHeader(ConfigObject part) {
        ObjectKey key = part.key();
        String name = key.section().substring(key.isSnapshot() ? ObjectKey.SNAPSHOT.length() : 0);
        boolean isPending = key.section().equals(ObjectKey.PENDING);
        return "[" + (isPending ? pendingHeader() : Names.ofText(name)) + "]";
    }

    private String pendingHeader() {
        return object.kind() == ObjectKind.VM ? "PENDING" : "pve:pending";
    }

    @Override
    boolean isInHeader(ObjectKey key, String setting) {
        return false;
    }

    @Override
    Optional<Setting> readSetting(ObjectKey key, String line) {
        if (line.startsWith("#")) {
            String text = line.substring(1, line.length() - (line.endsWith("\r") ? 1 : 0));
            return Optional.of(new Setting(ConfigObject.DESCRIPTION, Escapes.decode(text)));
        }
        Matcher option = OPTION.matcher(line);
        if (!option.lookingAt()) {
            return Optional.empty();
        }
        String name = option.group(1);
        String value = line.substring(option.end()).strip();
        boolean isEscaped = name.equals(ConfigObject.DESCRIPTION);
        return Optional.of(
                new Setting(name, isEscaped ? Escapes.decode(value) : Names.toText(value)));
    }

    @Override
    String writeSetting(ObjectKey key, Setting setting) {
        return setting.name().equals(ConfigObject.DESCRIPTION)
                ? "#" + Escapes.encode(setting.value())
                : Names.ofText(setting.name() + ": " + setting.value());
    }

    @Override
    boolean isContinued(ObjectKey key, String setting) {
        return setting.equals(ConfigObject.DESCRIPTION)
                || ValueForm.of(key.kind(), setting) == ValueForm.LINES;
    }

    @Override
    boolean isBefore(String setting, String other) {
        return rank(setting) == rank(other)
                ? !setting.startsWith("lxc.") && setting.compareTo(other) < 0
                : rank(setting) < rank(other);
    }

    private static int rank(String setting) {
        if (setting.equals(ConfigObject.DESCRIPTION)) {
            return 0;
        }
        return setting.startsWith("lxc.") ? 2 : 1;
    }
}
