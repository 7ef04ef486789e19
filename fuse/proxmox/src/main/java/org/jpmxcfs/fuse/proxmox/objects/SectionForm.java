package org.jpmxcfs.fuse.proxmox.objects;

import static org.jpmxcfs.fuse.proxmox.SectionFile.BYTE_ORDER_MARK;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/** A {@link SectionFile}: each section is an object, and its type is a setting. */
final class SectionForm extends BlockForm {
    private final String path;
    private final ObjectKind kind;
    private final String prefix; // of the names of its objects

    SectionForm(String path, ObjectKind kind) {
        this.path = path;
        this.kind = kind;
        this.prefix = kind == ObjectKind.SECTION ? ProxmoxText.decode(path) + " " : "";
    }

    /**
     * An unknown file has objects only if it plainly consists of sections with properties. No file
     * with a private key has any, because the lines of the key would become names of properties.
     */
    @Override
    public ParsedLines read(List<String> lines) {
        ParsedLines parsed = super.read(lines);
        parsed.isOnlyLines |= kind == ObjectKind.SECTION && !isPlain(parsed);
        parsed.isOnlyLines |= SecretSettings.hasKeyOfLines(String.join("\n", lines));
        return parsed;
    }

    private static boolean isPlain(ParsedLines parsed) {
        return parsed.otherLines.stream().allMatch(line -> line.strip().startsWith("#"))
                && (parsed.objects.isEmpty()
                        || parsed.objects.values().stream()
                                .anyMatch(
                                        it -> !Set.of(ConfigObject.TYPE).containsAll(it.keySet())));
    }

    @Override
    Optional<ObjectKey> headless() {
        return Optional.empty();
    }

    @Override
    Optional<ConfigObject> readHeader(String line) {
        int start = line.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0;
        return SectionFile.headerIn(path, line.substring(start))
                .map(header ->
                        new ConfigObject(
                                new ObjectKey(kind, prefix + ProxmoxText.decode(header.value())),
                                header.name().isEmpty()
                                        ? Map.of()
                                        : Map.of(ConfigObject.TYPE, header.name())));
    }

    @Override
    String writeHeader(ConfigObject object) {
        String type =
                object.setting(ConfigObject.TYPE)
                        .filter(_ -> SectionFile.hasTypes(path))
                        .map(name -> name + ": ")
                        .orElse("");
        return Names.ofText(type + object.key().name().substring(prefix.length()));
    }

    @Override
    boolean isInHeader(ObjectKey key, String setting) {
        return setting.equals(ConfigObject.TYPE) && SectionFile.hasTypes(path);
    }

    @Override
    Optional<Setting> readSetting(ObjectKey key, String line) {
        return SectionFile.propertyIn(line)
                .map(one ->
                        new Setting(
                                ProxmoxText.decode(one.name()), ProxmoxText.decode(one.value())));
    }

    @Override
    String writeSetting(ObjectKey key, Setting setting) {
        return Names.ofText("\t" + setting.name() + " " + setting.value()).stripTrailing();
    }

    /** Each plugin of Proxmox decides which of its properties may be there several times. */
    @Override
    boolean isContinued(ObjectKey key, String setting) {
        return true;
    }
}
