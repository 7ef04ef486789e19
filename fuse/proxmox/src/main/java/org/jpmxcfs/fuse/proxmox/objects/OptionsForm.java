package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/** An {@link OptionsFile}: a guest with its sections, a node or the datacenter. */
final class OptionsForm extends BlockForm {
    private static final String ENVIRONMENT = "lxc.environment";

    private final ObjectKey object;
    private final OptionsFile reader;

    OptionsForm(ObjectKey object) {
        this.object = object;
        this.reader = object.kind().isGuest() ? OptionsFile.GUEST : OptionsFile.HOST;
    }

    /** The identity of a guest is no setting. */
    @Override
    public ParsedLines read(List<String> lines) {
        ParsedLines parsed = super.read(lines);
        if (object.kind().isGuest()) {
            for (Map<String, String> settings : parsed.objects.values()) {
                settings.computeIfPresent(
                        GuestIdentity.META, (_, value) -> GuestIdentity.settingsIn(value));
                settings.remove(GuestIdentity.META, "");
            }
        }
        return parsed;
    }

    @Override
    public void set(
            List<String> lines,
            List<String> model,
            ObjectKey key,
            String setting,
            Optional<String> value) {
        if (!object.kind().isGuest() || !setting.equals(GuestIdentity.META)) {
            super.set(lines, model, key, setting, value);
            return;
        }
        GuestIdentity identity = new GuestIdentity(new GuestDefinition(String.join("\n", lines)));
        super.set(lines, model, key, setting, value);
        String text = identity.writtenInto(String.join("\n", lines) + "\n");
        lines.clear();
        lines.addAll(List.of(text.split("\n", 0)));
    }

    @Override
    Optional<ObjectKey> headless() {
        return Optional.of(object);
    }

    @Override
    Optional<ConfigObject> readHeader(String line) {
        return reader.headerIn(line).map(ProxmoxText::decode).map(this::sectionNamed);
    }

    private ConfigObject sectionNamed(String name) {
        boolean isGuest = object.kind().isGuest();
        String section = isGuest && !name.contains(":") ? ObjectKey.SNAPSHOT + name : name;
        boolean isPending = isGuest && name.equalsIgnoreCase(pendingHeader());
        ObjectKey key = object.withSection(isPending ? ObjectKey.PENDING : section);
        return new ConfigObject(key, Map.of());
    }

    @Override
    String writeHeader(ConfigObject part) {
        ObjectKey key = part.key();
        if (key.isUnknownSection()) {
            return "[" + Names.ofText(key.section()) + "]";
        }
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
        return reader.descriptionIn(line)
                .map(text -> new Setting(ConfigObject.DESCRIPTION, Escapes.decode(text)))
                .or(() -> reader.settingIn(line).map(OptionsForm::settingOf));
    }

    private static Setting settingOf(Field field) {
        String name = field.name();
        if (name.equals(ConfigObject.DESCRIPTION)) {
            return new Setting(name, Escapes.decode(field.value()));
        }
        String value = ProxmoxText.decode(field.value());
        return name.startsWith(OptionsFile.RAW_PREFIX) && !name.startsWith(ENVIRONMENT)
                ? new Setting(ConfigObject.RAW_LINES, name + (value.isEmpty() ? ":" : ": " + value))
                : new Setting(name, value);
    }

    @Override
    String writeSetting(ObjectKey key, Setting setting) {
        return switch (setting.name()) {
            case ConfigObject.DESCRIPTION -> "#" + Escapes.encode(setting.value());
            case ConfigObject.RAW_LINES -> Names.ofText(setting.value());
            default -> Names.ofText(setting.name() + ": " + setting.value());
        };
    }

    @Override
    boolean isContinued(ObjectKey key, String setting) {
        return reader.mayRepeat(setting) || ValueForm.of(key.kind(), setting) == ValueForm.LINES;
    }

    @Override
    boolean isBefore(String setting, String other) {
        return rank(setting) == rank(other)
                ? !setting.startsWith(OptionsFile.RAW_PREFIX) && setting.compareTo(other) < 0
                : rank(setting) < rank(other);
    }

    private static int rank(String setting) {
        if (setting.equals(ConfigObject.DESCRIPTION)) {
            return 0;
        }
        return setting.startsWith(OptionsFile.RAW_PREFIX) ? 2 : 1;
    }
}
