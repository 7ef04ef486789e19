package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.log.model.Names;

/**
 * A {@link FirewallFile}. Each option and each alias is a setting. All rules of a section are one
 * setting, because their order matters; so are the members of an IP set.
 */
final class FirewallForm extends BlockForm {
    static final String RULES = "rules";
    static final String MEMBERS = "members";

    private static final String OPTIONS = "options";
    private static final String ALIASES = "aliases";
    private static final String COMMENT = "comment";

    private final ObjectKey firewall;

    FirewallForm(ObjectKey firewall) {
        this.firewall = firewall;
    }

    @Override
    Optional<ObjectKey> headless() {
        return Optional.empty();
    }

    @Override
    Optional<ConfigObject> readHeader(String line) {
        int comment = line.indexOf('#');
        String text = comment < 0 ? "" : Escapes.decode(line.substring(comment + 1).strip());
        return FirewallFile.sectionIn(line)
                .map(section -> firewall.withSection(Names.toText(section)))
                .map(
                        key ->
                                new ConfigObject(
                                        key, text.isEmpty() ? Map.of() : Map.of(COMMENT, text)));
    }

    @Override
    String writeHeader(ConfigObject object) {
        String section = object.key().section();
        String header =
                object.key().isImplicit()
                        ? section.toUpperCase(Locale.ROOT)
                        : section.replaceFirst("^ipset", "IPSET");
        return Names.ofText("[" + header + "]")
                + object.setting(COMMENT).map(text -> " # " + Escapes.encode(text)).orElse("");
    }

    @Override
    boolean isInHeader(ObjectKey key, String setting) {
        return !key.isImplicit() && setting.equals(COMMENT);
    }

    @Override
    Optional<Setting> readSetting(ObjectKey key, String line) {
        String text = Names.toText(line.strip());
        if (text.startsWith("#")) {
            return Optional.empty();
        }
        if (key.section().equals(OPTIONS) || key.section().equals(ALIASES)) {
            String[] parts = text.split(key.section().equals(OPTIONS) ? ":\\s*" : "\\s+", 2);
            return parts.length == 2
                    ? Optional.of(new Setting(parts[0], parts[1]))
                    : Optional.empty();
        }
        return Optional.of(new Setting(key.section().startsWith("ipset ") ? MEMBERS : RULES, text));
    }

    @Override
    String writeSetting(ObjectKey key, Setting setting) {
        return Names.ofText(
                switch (key.section()) {
                    case OPTIONS -> setting.name() + ": " + setting.value();
                    case ALIASES -> setting.name() + " " + setting.value();
                    default -> setting.value();
                });
    }

    @Override
    boolean isContinued(ObjectKey key, String setting) {
        return ValueForm.of(key.kind(), setting) == ValueForm.LINES;
    }
}
