package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallLevel;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/**
 * A {@link FirewallFile}. Each option and each alias is a setting. All rules of a section are one
 * setting, because their order matters. So are the members of an IP set, and the lines of an
 * unknown section.
 */
final class FirewallForm extends BlockForm {
    static final String RULES = "rules";
    static final String MEMBERS = "members";
    static final String LINES = "lines";
    static final String COMMENT = "comment";

    /** The sections that Proxmox writes first. Security groups follow. */
    private static final List<String> ORDER =
            List.of(FirewallLine.OPTIONS, FirewallLine.ALIASES, FirewallLine.IPSET, RULES);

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
        return FirewallLine.headerIn(line.strip())
                .map(header -> {
                    String comment = ProxmoxText.decode(FirewallLine.of(line).comment());
                    return new ConfigObject(
                            firewall.withSection(ProxmoxText.decode(header.section())),
                            comment.isEmpty() ? Map.of() : Map.of(COMMENT, comment));
                });
    }

    @Override
    String writeHeader(ConfigObject object) {
        String section = object.key().section();
        String header =
                object.key().isImplicit()
                        ? section.toUpperCase(Locale.ROOT)
                        : section.replaceFirst("^ipset ", "IPSET ");
        return Names.ofText("[" + header + "]")
                + object.setting(COMMENT).map(text -> " # " + Names.ofText(text)).orElse("");
    }

    /** Proxmox reads from the top, and skips a line that names an alias or IP set below it. */
    @Override
    boolean isBefore(ObjectKey key, ObjectKey other) {
        return rank(key) < rank(other);
    }

    private static int rank(ObjectKey key) {
        int rank = ORDER.indexOf(key.section().split(" ", 2)[0]);
        return rank < 0 ? ORDER.size() : rank;
    }

    @Override
    boolean isInHeader(ObjectKey key, String setting) {
        return !key.isImplicit() && setting.equals(COMMENT);
    }

    @Override
    Optional<Setting> readSetting(ObjectKey key, String line) {
        String text = ProxmoxText.decode(line.strip());
        if (text.startsWith("#") || text.startsWith("[")) {
            return Optional.empty();
        }
        if (!FirewallLine.isKnown(key.section())) {
            return Optional.of(new Setting(LINES, text));
        }
        String list = key.section().startsWith(FirewallLine.IPSET) ? MEMBERS : RULES;
        Optional<Field> field =
                switch (key.section()) {
                    case FirewallLine.OPTIONS -> FirewallLine.optionIn(text);
                    case FirewallLine.ALIASES -> FirewallLine.aliasIn(text);
                    default -> Optional.of(new Field(list, text, 0));
                };
        return field.map(found -> new Setting(found.name(), found.value()));
    }

    @Override
    String writeSetting(ObjectKey key, Setting setting) {
        return Names.ofText(
                switch (key.section()) {
                    case FirewallLine.OPTIONS -> setting.name() + ": " + setting.value();
                    case FirewallLine.ALIASES -> setting.name() + " " + setting.value();
                    default -> setting.value();
                });
    }

    @Override
    boolean isContinued(ObjectKey key, String setting) {
        return ValueForm.of(key.kind(), setting).hasLines()
                || (key.section().equals(FirewallLine.OPTIONS) && FirewallLevel.isNew(setting));
    }
}
