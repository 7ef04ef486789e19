package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.log.model.Names;

/** A {@link SectionFile}: each section is an object, and its type is a setting. */
final class SectionForm extends BlockForm {
    private final ObjectKind kind;

    SectionForm(ObjectKind kind) {
        this.kind = kind;
    }

    @Override
    Optional<ObjectKey> headless() {
        return Optional.empty();
    }

    @Override
    Optional<ConfigObject> readHeader(String line) {
        return SectionFile.headerIn(line)
                .map(
                        section ->
                                new ConfigObject(
                                        new ObjectKey(kind, Names.toText(section.id())),
                                        section.type().isEmpty()
                                                ? Map.of()
                                                : Map.of(ConfigObject.TYPE, section.type())));
    }

    @Override
    String writeHeader(ConfigObject object) {
        String type = object.setting(ConfigObject.TYPE).map(name -> name + ": ").orElse("");
        return Names.ofText(type + object.key().name());
    }

    @Override
    boolean isInHeader(ObjectKey key, String setting) {
        return setting.equals(ConfigObject.TYPE);
    }

    @Override
    Optional<Setting> readSetting(ObjectKey key, String line) {
        return SectionFile.propertyIn(line)
                .map(one -> new Setting(Names.toText(one.getKey()), Names.toText(one.getValue())));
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
