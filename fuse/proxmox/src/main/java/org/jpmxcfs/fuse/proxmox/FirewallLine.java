package org.jpmxcfs.fuse.proxmox;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a {@link FirewallFile}, without blanks at its ends.
 *
 * @param content what stands before the comment
 * @param comment without its {@code #}; empty if there is none
 */
public record FirewallLine(String content, String comment) {
    public static final String OPTIONS = "options";
    public static final String ALIASES = "aliases";
    public static final String IPSET = "ipset";

    private static final Pattern HEADER =
            Pattern.compile(
                    "\\[(?:(options|aliases|rules)\\]|(ipset|group)\\s+(\\S+)\\]\\s*(?:#.*)?)",
                    Pattern.DOTALL);
    private static final Pattern NEW_HEADER =
            Pattern.compile("\\[([\\w-]++)(?:\\s++([^\\]#]++))?\\]\\s*(?:#.*)?", Pattern.DOTALL);
    private static final Pattern OPTION =
            Pattern.compile("([\\w-]++):\\s*+((?:\\s*+[^\\s#]++)*+)\\s*");
    private static final Pattern ALIAS = Pattern.compile("(\\S++)\\s(.*)", Pattern.DOTALL);
    private static final Pattern SINGLE_HOST =
            Pattern.compile("([\\d.]++)/32|([\\da-fA-F]*+:[\\da-fA-F:.]*+)/128");

    private static final LineCache<String> CANONICAL_RULES =
            new LineCache<>(rule -> FirewallRule.read(rule).canonical().orElse(rule));

    /**
     * The header of a section; in lower case, unless its type is unknown.
     *
     * @param name such as that of an IP set or a group; empty if it has none
     */
    public record Header(String type, String name) {
        /** Such as {@code rules} or {@code ipset admins}. */
        public String section() {
            return name.isEmpty() ? type : type + " " + name;
        }
    }

    public static FirewallLine of(String line) {
        int mark = line.indexOf('#');
        return mark < 0
                ? new FirewallLine(line.strip(), "")
                : new FirewallLine(
                        line.substring(0, mark).strip(), line.substring(mark + 1).strip());
    }

    public static Optional<Header> headerIn(String line) {
        if (!line.startsWith("[")) {
            return Optional.empty();
        }
        Matcher header = HEADER.matcher(line.toLowerCase(Locale.ROOT));
        if (!header.matches()) {
            return Optional.of(NEW_HEADER.matcher(line))
                    .filter(it ->
                            it.matches()
                                    && Typos.isNew(it.group(1), FirewallLevel.CLUSTER.sections))
                    .map(it -> new Header(it.group(1), Objects.toString(it.group(2), "")));
        }
        return Optional.of(
                header.group(1) == null
                        ? new Header(header.group(2), header.group(3))
                        : new Header(header.group(1), ""));
    }

    /** Whether a section, as {@link Header#section} has it, is of a type that is known here. */
    public static boolean isKnown(String section) {
        return FirewallLevel.CLUSTER.sections.contains(section.split(" ", 2)[0]);
    }

    /** The option in a line, with its name in lower case. */
    public static Optional<Field> optionIn(String line) {
        return Optional.of(OPTION.matcher(line))
                .filter(Matcher::matches)
                .map(it ->
                        new Field(it.group(1).toLowerCase(Locale.ROOT), it.group(2), it.start(2)));
    }

    /** The name of the alias in a line, and all that follows one blank behind it. */
    public static Optional<Field> aliasIn(String line) {
        return Optional.of(ALIAS.matcher(line))
                .filter(Matcher::matches)
                .map(alias -> new Field(alias.group(1), alias.group(2), alias.start(2)));
    }

    /** Whether it excludes its {@link #member} from an IP set. */
    public boolean isExclusion() {
        return content.startsWith("!");
    }

    /** The network or alias in the line of an IP set, without the prefix of a single host. */
    public String member() {
        String member = isExclusion() ? content.substring(1).strip() : content;
        Matcher host = SINGLE_HOST.matcher(member);
        return host.matches() ? member.substring(0, member.indexOf('/')) : member;
    }

    /** The rule in this line as Proxmox's API has it; no parameters if Proxmox cannot read it. */
    public Map<String, String> ruleParameters() {
        FirewallRule rule = FirewallRule.read(content);
        if (rule.canonical().isEmpty()) {
            return Map.of();
        }
        Map<String, String> parameters = new TreeMap<>();
        rule.conditions()
                .forEach((name, value) -> parameters.put(name.equals("i") ? "iface" : name, value));
        String[] action = rule.action().split("[()]", -1);
        parameters.put("action", action[action.length > 1 ? 1 : 0]);
        parameters.put("macro", action.length > 1 ? action[0] : "");
        parameters.put("type", rule.kind());
        parameters.put("enable", rule.isEnabled() ? "1" : "0");
        parameters.put("comment", comment);
        parameters.values().removeIf(String::isEmpty);
        return Collections.unmodifiableMap(parameters);
    }

    /**
     * The value of an option or an alias, a member or a rule, as Proxmox writes it.
     *
     * @param section as {@link Header#section} has it
     * @param name that of an option
     */
    public static String canonical(String section, String name, String value) {
        if (!isKnown(section)) {
            return value;
        }
        if (section.equals(OPTIONS)) {
            if (name.startsWith("policy_")) {
                return value.toUpperCase(Locale.ROOT);
            }
            return name.contains("log_level") ? value.toLowerCase(Locale.ROOT) : value;
        }
        FirewallLine line = of(value);
        String content =
                section.equals(ALIASES) || section.startsWith(IPSET)
                        ? (line.isExclusion() ? "!" : "") + line.member()
                        : CANONICAL_RULES.get(line.content);
        return line.comment.isEmpty() ? content : (content + " # " + line.comment).strip();
    }
}
