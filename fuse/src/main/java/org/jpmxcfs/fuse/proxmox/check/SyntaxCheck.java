package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.FindingCode.DEFINED_TWICE;
import static org.jpmxcfs.fuse.proxmox.check.FindingCode.IGNORED_FIREWALL_LINE;
import static org.jpmxcfs.fuse.proxmox.check.FindingCode.IGNORED_LINE;
import static org.jpmxcfs.fuse.proxmox.check.FindingCode.MISSING_EMPTY_LINE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallLevel;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds the lines that Proxmox drops when it reads a file. It says so only in its own log. */
final class SyntaxCheck {
    static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private static final String CLUSTER_RULES = "firewall/cluster.fw";
    private static final Pattern IN_SECTIONS =
            Pattern.compile(
                    "(storage|jobs|replication|domains|status|notifications"
                            + "|ha/(resources|groups|rules)|mapping/(pci|usb|directory)"
                            + "|sdn/(zones|vnets|subnets|controllers|ipams|dns|fabrics))\\.cfg");

    /** Proxmox reads these with another parser, for which a line of blanks is empty. */
    private static final Set<String> WITH_BLANK_LINES =
            Set.of("notifications.cfg", "sdn/fabrics.cfg");

    private static final Pattern HEADER = Pattern.compile("\\S+:\\s*+(\\S++)\\s*+");
    private static final Pattern HEADER_WITHOUT_TYPE = Pattern.compile("(\\S+)\\s*");
    private static final Pattern PROPERTY = Pattern.compile("(?s)\\s+(\\S+).*");
    private static final Pattern STORAGE_ID = Pattern.compile("(?i)[a-z][a-z0-9._-]*[a-z0-9]");
    private static final Pattern GUEST_SETTING =
            Pattern.compile("(?s)(lxc\\.[a-z0-9_.-]+)(?::|\\s*=).*|([a-z][a-z_-]*\\d*):.*");
    private static final Pattern DATACENTER_SETTING = Pattern.compile("(?s)\\s*([\\w-]+):.*");
    private static final Pattern USER = Pattern.compile("[^\\s:/]+@[A-Za-z][\\w.-]+");

    private final ConfigFiles files;
    private final FirewallFile cluster;
    private final List<ConfigFault> faults = new ArrayList<>();

    private record Dropped(int line, FindingCode code, String reason) {}

    private SyntaxCheck(ConfigFiles files) {
        this.files = files;
        cluster = FirewallFile.of(plain(files.text(CLUSTER_RULES)), Optional.empty());
    }

    static List<ConfigFault> of(ConfigFiles files) {
        SyntaxCheck check = new SyntaxCheck(files);
        for (String path : files.paths()) {
            check.readerOf(path).ifPresent(reader -> check.check(path, reader));
        }
        return check.faults;
    }

    private Optional<Function<String, List<Dropped>>> readerOf(String path) {
        if (GuestPath.parse(path) != null) {
            return Optional.of(SyntaxCheck::ofGuest);
        }
        if (IN_SECTIONS.matcher(path).matches()) {
            return Optional.of(text -> ofSections(path, text));
        }
        return switch (path) {
            case ConfigFiles.USERS -> Optional.of(SyntaxCheck::ofUsers);
            case "datacenter.cfg" -> Optional.of(SyntaxCheck::ofDatacenter);
            default -> FirewallLevel.of(path).map(level -> text -> ofFirewall(level, text));
        };
    }

    /** A wrong encoding is one finding, and the others are those that remain when it is mended. */
    private void check(String path, Function<String, List<Dropped>> reader) {
        String text = files.text(path);
        if (text.indexOf('\0') >= 0) {
            String reason = "Proxmox cannot read it, as it is not in UTF-8, maybe in UTF-16";
            add(path, FindingCode.UNREADABLE_FILE, reason + ": save it as UTF-8");
            return;
        }
        if (text.startsWith(BYTE_ORDER_MARK)) {
            String reason = "it begins with a byte-order mark, so Proxmox misreads its first line";
            add(path, FindingCode.BYTE_ORDER_MARK, reason + ": save it without one");
            text = text.substring(BYTE_ORDER_MARK.length());
        }
        String plain = plain(text);
        List<Dropped> dropped = reader.apply(plain);
        if (plain.length() != text.length() && !reader.apply(text).equals(dropped)) {
            String reason = "it has Windows line ends, so Proxmox ignores parts of it";
            add(path, FindingCode.WINDOWS_LINE_ENDS, reason + ": save it with Unix line ends");
        }
        List<String> lines = lines(plain);
        for (Dropped one : dropped) {
            String place = Printable.path(path) + ", line " + one.line();
            String subject = ConfigFiles.lastingName(path) + " " + lines.get(one.line() - 1);
            String reason = Printable.line(one.reason());
            faults.add(new ConfigFault(one.code(), place, reason, subject, sources(path)));
        }
    }

    private void add(String path, FindingCode code, String text) {
        String subject = ConfigFiles.lastingName(path);
        faults.add(new ConfigFault(code, Printable.path(path), text, subject, sources(path)));
    }

    private static Predicate<String> sources(String path) {
        return path.endsWith(".fw")
                ? ConfigFiles.oneOf(path, CLUSTER_RULES)
                : ConfigFiles.file(path);
    }

    private static String plain(String text) {
        int start = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0;
        return text.substring(start).replace("\r\n", "\n");
    }

    private static List<String> lines(String text) {
        return List.of(text.split("\n", -1));
    }

    private static Dropped ignored(int line, String reason) {
        return new Dropped(line, IGNORED_LINE, "Proxmox ignores it: " + reason);
    }

    private static Dropped twice(int line, String name) {
        String reason = "%s is defined twice, and Proxmox keeps only the last".formatted(name);
        return new Dropped(line, DEFINED_TWICE, reason);
    }

    private List<Dropped> ofFirewall(FirewallLevel level, String text) {
        FirewallFile file =
                level == FirewallLevel.CLUSTER
                        ? FirewallFile.of(text, Optional.empty())
                        : FirewallFile.of(text, level, cluster);
        List<Dropped> dropped = new ArrayList<>();
        file.ignored()
                .forEach(
                        (line, why) ->
                                dropped.add(
                                        new Dropped(
                                                line,
                                                IGNORED_FIREWALL_LINE,
                                                "Proxmox ignores it: " + why)));
        file.redefined().forEach((line, name) -> dropped.add(twice(line, name)));
        dropped.sort(Comparator.comparingInt(Dropped::line));
        return dropped;
    }

    /** A section reaches up to the next empty line, and comments count for nothing. */
    private static List<Dropped> ofSections(String path, String text) {
        List<Dropped> dropped = new ArrayList<>();
        boolean isOfStorages = path.equals(ConfigFiles.STORAGES);
        Pattern headers = path.startsWith("mapping/") ? HEADER_WITHOUT_TYPE : HEADER;
        Set<String> ids = new HashSet<>();
        Set<String> keys = new HashSet<>();
        boolean isInSection = false;
        int number = 0;
        for (String line : lines(text)) {
            number++;
            Matcher header = headers.matcher(line);
            Matcher property = PROPERTY.matcher(line);
            if (line.isBlank() || line.strip().startsWith("#")) {
                isInSection &= !(WITH_BLANK_LINES.contains(path) ? line.isBlank() : line.isEmpty());
            } else if (header.matches()) {
                String id = header.group(1);
                if (isInSection) {
                    String reason =
                            "Proxmox does not see the section %s: put an empty line before it";
                    dropped.add(new Dropped(number, MISSING_EMPTY_LINE, reason.formatted(id)));
                } else if (isOfStorages && !STORAGE_ID.matcher(id).matches()) {
                    dropped.add(ignored(number, "'" + id + "' is no valid id of a storage"));
                } else if (!ids.add(id)) {
                    dropped.add(twice(number, id));
                }
                isInSection = true;
                keys.clear();
            } else if (!property.matches()) {
                dropped.add(ignored(number, "it is neither a section nor an indented property"));
            } else if (!isInSection) {
                dropped.add(ignored(number, "it is in no section; an empty line ends one"));
            } else if (isOfStorages && !keys.add(property.group(1))) { // others have lists
                dropped.add(
                        ignored(number, "the section has set " + property.group(1) + " before"));
            }
        }
        return dropped;
    }

    private static List<Dropped> ofGuest(String text) {
        List<Dropped> dropped = new ArrayList<>();
        Set<String> sections = new HashSet<>();
        Set<String> keys = new HashSet<>();
        int number = 0;
        for (String raw : lines(text)) {
            number++;
            String line = raw.stripTrailing();
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("description:")) {
                continue;
            }
            Matcher setting = GUEST_SETTING.matcher(line);
            if (line.startsWith("[") && line.endsWith("]")) {
                keys.clear();
                if (!sections.add(line)) {
                    dropped.add(twice(number, line));
                }
            } else if (!setting.matches()) {
                dropped.add(ignored(number, "a setting is written 'name: value', in lower case"));
            } else if (setting.group(2) != null && !keys.add(setting.group(2))) {
                dropped.add(twice(number, setting.group(2)));
            }
        }
        return dropped;
    }

    private static List<Dropped> ofDatacenter(String text) {
        List<Dropped> dropped = new ArrayList<>();
        Set<String> keys = new HashSet<>();
        int number = 0;
        for (String line : lines(text)) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            Matcher setting = DATACENTER_SETTING.matcher(line);
            if (!setting.matches()) {
                dropped.add(ignored(number, "a setting is written 'name: value'"));
            } else if (!keys.add(setting.group(1))) {
                dropped.add(twice(number, setting.group(1)));
            }
        }
        return dropped;
    }

    private static List<Dropped> ofUsers(String text) {
        List<Dropped> dropped = new ArrayList<>();
        Set<String> users = new HashSet<>();
        int number = 0;
        for (String raw : lines(text)) {
            number++;
            String line = raw.strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] fields = (line + ":::").split("\\s*:\\s*", -1);
            String owner = fields[1].split("!", 2)[0];
            switch (fields[0]) {
                case "user" -> {
                    if (!USER.matcher(fields[1]).matches() || !fields[3].matches("\\d*")) {
                        dropped.add(ignored(number, "a user is user:NAME@REALM:ENABLED:EXPIRY:"));
                    } else if (!users.add(fields[1])) {
                        dropped.add(twice(number, fields[1]));
                    }
                }
                case "token" -> {
                    if (!users.contains(owner) && !owner.equals("root@pam")) {
                        dropped.add(ignored(number, "no line above it defines the user " + owner));
                    }
                }
                case "group", "role", "pool", "acl" -> {} // what they name is checked elsewhere
                default ->
                        dropped.add(
                                ignored(number, "it is no user, token, group, pool, role or acl"));
            }
        }
        return dropped;
    }
}
