package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.proxmox.Reference.IfGone;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** The names in configuration files, found and changed by the table of {@link Reference}. */
public final class References {
    /** Files in which each line stands alone, beside those of guests and of the firewall. */
    private static final Set<String> LINES =
            Set.of(
                    UserFile.PATH,
                    CronJob.PATH,
                    "ha/fence.cfg",
                    "priv/authorized_keys",
                    "priv/known_hosts",
                    Reference.GUESTS);

    /** An item of a list, after what stands between it and the one before. */
    private static final Pattern ITEM = Pattern.compile("([,;\\s]*)([^,;\\s]+)");

    private static final String NOTIFICATIONS = "notifications.cfg";

    private static final Map<String, List<Reference>> ROWS =
            Reference.TABLE.stream().collect(Collectors.groupingBy(Reference::file));

    private References() {}

    /** What becomes of a name. */
    @FunctionalInterface
    public interface Change {
        /** The next name; empty if the thing is gone. */
        Optional<String> of(Target target, String name);

        /** These things are gone, now or later. */
        static Change without(Set<Named> gone) {
            return (target, name) ->
                    Optional.of(name).filter(known -> !gone.contains(new Named(target, known)));
        }

        /** Things of one kind get other names, here by their old ones. */
        static Change renamed(Target kind, Map<String, String> names) {
            return (target, name) ->
                    Optional.of(target == kind ? names.getOrDefault(name, name) : name);
        }
    }

    public record Named(Target target, String name) {}

    /** What becomes of a section of a file; empty if it is removed. */
    @FunctionalInterface
    private interface SectionEdit {
        Optional<Section> of(String path, Section section);
    }

    private static SectionEdit editBy(Change change) {
        return (path, section) -> change(path, section, change);
    }

    private static List<Reference> in(String path) {
        return ROWS.getOrDefault(
                GuestPath.parse(path) == null ? path : Reference.GUESTS, List.of());
    }

    /** The rows that apply to a section, with what they mean there. */
    private static List<Reference> in(String path, Section section) {
        if (path.equals(NOTIFICATIONS) && (isInverted(section) || section.has("mode", "any"))) {
            // Such a matcher still sends what is about other nodes.
            IfGone ifGone = isInverted(section) ? IfGone.KEEP : IfGone.REMOVE_PLACE;
            return in(path).stream().map(row -> row.with(ifGone)).toList();
        }
        return in(path);
    }

    private static boolean isInverted(Section matcher) {
        return matcher.property("invert-match")
                .filter(value -> PropertyString.booleanOf(value).orElse(true))
                .isPresent();
    }

    /** Changes the names in a file, which must be readable whole. All else keeps its form. */
    static byte[] change(String path, Optional<byte[]> content, Change change)
            throws UserException {
        return change(path, content, change, editBy(change));
    }

    private static byte[] change(
            String path, Optional<byte[]> content, Change change, SectionEdit edit)
            throws UserException {
        if (JsonReferences.PATHS.contains(path)) {
            return JsonReferences.change(path, content.orElse(new byte[0]), change);
        }
        SectionFile file = read(path, content);
        file.change(section -> edit.of(path, section));
        return file.toBytes();
    }

    /** All files of the cluster that name something, in the order of the table. */
    public static List<String> files() {
        return Stream.concat(
                        Reference.TABLE.stream().map(Reference::file).distinct(),
                        JsonReferences.PATHS.stream().sorted())
                .filter(path -> !path.equals(Reference.GUESTS))
                .toList();
    }

    /**
     * Reads a file that is to be changed. One that is not readable whole is refused, as a part of
     * it would be lost.
     */
    public static SectionFile read(String path, Optional<byte[]> content) throws UserException {
        String text = Names.ofBytes(content.orElse(new byte[0]));
        if (text.indexOf('\0') >= 0) {
            long line = text.split("\0", 2)[0].chars().filter(c -> c == '\n').count();
            throw new UserException(
                    "%s, line %d, is not in UTF-8, maybe in UTF-16: save it as UTF-8, then try this again"
                            .formatted(Printable.path(path), line + 1));
        }
        SectionFile file = partsOf(path, text);
        if (file.unknownLine() > 0) {
            throw new UserException(
                    "%s, line %d, is neither a section nor a property: correct it, then try this again"
                            .formatted(Printable.path(path), file.unknownLine()));
        }
        return file;
    }

    /** The parts of a file that stand alone: its sections, or its lines. */
    public static SectionFile partsOf(String path, String text) {
        return isOfLines(path)
                ? SectionFile.ofLines(text)
                : SectionFile.of(path, text, Diagnostic.DISCARD);
    }

    private static boolean isOfLines(String path) {
        return LINES.contains(path)
                || JsonReferences.PATHS.contains(path)
                || path.endsWith(".fw")
                || GuestPath.parse(path) != null;
    }

    /** The fields of a line, by the reader of its file. */
    private static List<Field> fieldsIn(String path, String line) {
        if (path.equals(Reference.GUESTS) || GuestPath.parse(path) != null) {
            return OptionsFile.GUEST.settingIn(line).stream().toList();
        }
        if (path.equals(UserFile.PATH)) {
            return UserFile.entryIn(line).map(References::fieldsOf).orElse(List.of());
        }
        if (path.equals(CronJob.PATH)) {
            return CronJob.in(line).map(CronJob::options).orElse(List.of());
        }
        if (isOfLines(path)) {
            return List.of(new Field(Reference.LINE, line, 0));
        }
        return SectionFile.headerIn(path, line)
                .map(header -> prefixed(Reference.HEADER, header))
                .or(() -> SectionFile.propertyIn(line))
                .stream()
                .toList();
    }

    /** The fields of a line of user.cfg, with names such as {@code pool vms}. */
    private static List<Field> fieldsOf(UserFile.Entry entry) {
        String prefix = entry.type().word() + " ";
        return entry.fields().stream().map(field -> prefixed(prefix, field)).toList();
    }

    private static Field prefixed(String prefix, Field field) {
        return new Field(prefix + field.name(), field.value(), field.start());
    }

    /** Changes the names in a section; empty if it is to be removed. */
    public static Optional<Section> change(String path, Section section, Change change) {
        List<String> lines = changedLines(path, section, change);
        if (lines.equals(section.lines())) {
            return Optional.of(section);
        }
        // Without a condition, a matcher would match everything.
        boolean isPointless =
                lines.isEmpty()
                        || (path.equals(NOTIFICATIONS)
                                && lines.stream()
                                        .noneMatch(line ->
                                                line.strip()
                                                        .matches("(?s)(match-|expression\\s).*")));
        return isPointless ? Optional.empty() : Optional.of(Section.of(lines));
    }

    private static List<String> changedLines(String path, Section section, Change change) {
        List<String> lines = section.lines();
        for (Reference row : in(path, section)) {
            List<String> next = new ArrayList<>();
            boolean isLeft = false;
            boolean isGone = false;
            for (String line : lines) {
                StringBuilder text = new StringBuilder();
                int copied = 0;
                boolean isRemoved = false;
                for (Field place : row.placesIn(fieldsIn(path, line)).toList()) {
                    Optional<String> names = inPlace(row.target(), place, change);
                    if (names.isEmpty() && row.ifGone() == IfGone.KEEP) {
                        names = Optional.of(place.value());
                    }
                    isLeft |= names.isPresent() && !place.value().isEmpty();
                    isGone |= names.isEmpty();
                    if (names.isPresent() || row.ifGone() == IfGone.EMPTY_LIST) {
                        text.append(line, copied, place.start()).append(names.orElse(""));
                    } else if (path.equals(CronJob.PATH)) {
                        text.append(line, copied, Math.max(copied, CronJob.startOf(place, line)));
                    } else {
                        isRemoved = true;
                    }
                    copied = place.end();
                }
                if (!isRemoved) {
                    next.add(text.append(line, copied, line.length()).toString());
                }
            }
            if (row.ifGone() == IfGone.REMOVE_SECTION && isGone && !isLeft) {
                return new ArrayList<>();
            }
            lines = next;
        }
        return lines;
    }

    private static Optional<String> inPlace(Target target, Field place, Change change) {
        return isExpression(place)
                ? JsonReferences.changeExpression(place.value(), change)
                : inList(target, place.value(), change);
    }

    private static boolean isExpression(Field place) {
        return place.name().equals(JsonReferences.EXPRESSION);
    }

    /** Changes a list such as {@code node1:2,node2}; empty if nothing is left of it. */
    private static Optional<String> inList(Target target, String list, Change change) {
        String next =
                ITEM.matcher(list)
                        .replaceAll(item ->
                                inItem(target, item.group(2), change)
                                        .map(name -> item.group(1) + name)
                                        .map(Matcher::quoteReplacement)
                                        .orElse(""));
        if (next.equals(list)) {
            return Optional.of(list);
        }
        String leading = list.split("[^,;\\s]", 2)[0]; // also if the first item is gone
        return ITEM.matcher(next).find()
                ? Optional.of(leading + next.replaceFirst("^[,;\\s]+", ""))
                : Optional.empty();
    }

    private static Optional<String> inItem(Target target, String item, Change change) {
        Matcher name = target.item.matcher(item);
        if (!name.matches()) {
            boolean isOfNewType = target == Target.GUEST && item.matches("(?!vm:|ct:)[a-z]+:.+");
            return isOfNewType ? Optional.of(item) : change.of(target, item);
        }
        String before = item.substring(0, name.start(1));
        String after = item.substring(name.end(1));
        return change.of(target, name.group(1)).map(next -> before + next + after);
    }

    /** What a section of a file names. */
    public static Set<Named> names(String path, Section section) {
        List<Field> fields =
                section.lines().stream().flatMap(line -> fieldsIn(path, line).stream()).toList();
        return names(in(path), fields);
    }

    /** What a setting of a guest names. */
    public static Set<Named> namesInGuest(Field setting) {
        return KnownSettings.ofGuest(setting.name()).referent().isEmpty()
                ? Set.of()
                : names(ROWS.get(Reference.GUESTS), List.of(setting));
    }

    private static Set<Named> names(List<Reference> rows, List<Field> fields) {
        Set<Named> found = new LinkedHashSet<>();
        Change noting =
                (target, name) -> {
                    found.add(new Named(target, name));
                    return Optional.of(name);
                };
        for (Reference row : rows) {
            for (Field place : row.placesIn(fields).toList()) {
                if (isExpression(place)) {
                    JsonReferences.changeExpression(place.value(), noting);
                } else {
                    SectionFile.items(place.value())
                            .forEach(it -> inItem(row.target(), it, noting));
                }
            }
        }
        return found;
    }

    /** The place in a line that lists nodes or guests; empty if there is none. */
    public static Optional<Reference> membersIn(String path, String line) {
        return in(path).stream()
                .filter(row -> row.target() == Target.NODE || row.target() == Target.GUEST)
                .filter(row -> row.placesIn(fieldsIn(path, line)).anyMatch(it -> !isExpression(it)))
                .findFirst();
    }

    /** A node gets another name. */
    public static List<FileEdit> renamed(SharedFiles tree, String from, String to)
            throws IOException {
        Change change = Change.renamed(Target.NODE, Map.of(from, to));
        return editsOfSections(tree, change, editBy(change));
    }

    /**
     * Nodes are gone, with their files and guests, and with what they alone could use. After an
     * interruption, what is found again is the rest.
     */
    public static List<FileEdit> without(SharedFiles tree, Collection<String> nodes)
            throws IOException {
        if (nodes.isEmpty()) {
            return List.of();
        }
        Set<Named> gone = new HashSet<>(addresses(tree, nodes));
        List<GuestPath> guests = new ArrayList<>();
        for (String node : nodes) {
            gone.add(new Named(Target.NODE, node));
            guests.addAll(GuestIds.on(node, tree));
        }
        for (GuestPath guest : guests) {
            gone.add(new Named(Target.GUEST, Long.toString(guest.id())));
            GuestDefinition config =
                    GuestDefinition.of(tree.read(guest.toString()).orElse(new byte[0]));
            config.networkCards().forEach(card -> gone.add(new Named(Target.CARD, card)));
        }
        Change change = Change.without(gone);
        int count;
        do { // what is removed may be named elsewhere
            count = gone.size();
            for (Map.Entry<String, Target> file : Reference.DEFINITIONS.entrySet()) {
                removed(tree, file.getKey(), change)
                        .forEach(id -> gone.add(new Named(file.getValue(), id)));
            }
        } while (gone.size() > count);
        // HA acts by itself on guests that it finds, so it forgets them first.
        Set<String> left = nodesWithout(tree, nodes);
        SectionEdit edit =
                (path, section) ->
                        change(path, section, change)
                                .filter(next -> !NodeAffinity.avoidsAll(next, left));
        List<FileEdit> edits = editsOfSections(tree, change, edit);
        edits.addAll(keptMatchers(tree, gone));
        UsedGuestIds.recording(tree, guests.stream().map(GuestPath::id).toList())
                .ifPresent(edits::add);
        // Before the guests' configurations, by which a second run would find them.
        for (GuestPath guest : guests) {
            if (tree.kind(guest.firewall()) == Kind.FILE) {
                edits.add(FileEdit.removal(guest.firewall(), "removed"));
            }
        }
        for (String node : nodes) {
            String directory = GuestPath.NODES + node;
            List<String> ids =
                    guests.stream()
                            .filter(guest -> guest.node().equals(node))
                            .map(guest -> Long.toString(guest.id()))
                            .toList();
            String with = ids.isEmpty() ? "" : ", with the guests " + String.join(", ", ids);
            for (String path : tree.pathsFrom(directory)) {
                edits.add(
                        path.equals(directory)
                                ? FileEdit.removal(path, "removed" + with)
                                : FileEdit.removal(path));
            }
        }
        return edits;
    }

    /** The nodes that remain: the members, or without a cluster those that have a directory. */
    private static Set<String> nodesWithout(SharedFiles tree, Collection<String> gone)
            throws IOException {
        Set<String> nodes = new HashSet<>();
        tree.readIfFile(CorosyncConf.PATH)
                .flatMap(content -> Conf.of(content).parsed())
                .ifPresent(conf -> conf.nodes().forEach(it -> nodes.add(Names.ofText(it.name()))));
        if (nodes.isEmpty()) {
            nodes.addAll(tree.list("nodes"));
        }
        gone.forEach(nodes::remove);
        return nodes;
    }

    /** The addresses of nodes: in {@code known_hosts} they have the same key. */
    private static List<Named> addresses(SharedFiles tree, Collection<String> nodes)
            throws IOException {
        Map<String, Set<String>> hosts = new HashMap<>(); // by key
        String text = tree.read("priv/known_hosts").map(Names::ofBytes).orElse("");
        for (String line : text.lines().toList()) {
            String[] parts = line.split(" ", 2);
            hosts.computeIfAbsent(parts[parts.length - 1], key -> new HashSet<>())
                    .addAll(List.of(parts[0].split(",")));
        }
        return hosts.values().stream()
                .filter(names -> !Collections.disjoint(names, nodes))
                .flatMap(Set::stream)
                .filter(host -> host.matches("[\\[\\]0-9.]+|.*:.*"))
                .map(host -> new Named(Target.NODE, host))
                .toList();
    }

    /** The ids of the sections that a change removes, or the numbers of lines. */
    private static List<String> removed(SharedFiles tree, String path, Change change)
            throws IOException {
        return read(path, tree.read(path)).sections().stream()
                .filter(section -> change(path, section, change).isEmpty())
                .map(Section::id)
                .toList();
    }

    /** Steps that change nothing, and name the inverted matchers that name what is gone. */
    private static List<FileEdit> keptMatchers(SharedFiles tree, Set<Named> gone)
            throws IOException {
        String text =
                "keeps the inverted matcher %s, which still sends for other nodes; edit it by hand";
        return read(NOTIFICATIONS, tree.read(NOTIFICATIONS)).sections().stream()
                .filter(References::isInverted)
                .filter(matcher -> !Collections.disjoint(names(NOTIFICATIONS, matcher), gone))
                .map(matcher -> text.formatted(ProxmoxText.printable(matcher.id())))
                .map(line -> FileEdit.of(NOTIFICATIONS, line, present -> present.orElse(null)))
                .toList();
    }

    /**
     * The files that a change of names changes.
     *
     * @param isKept the parts of files that stay as they are
     */
    public static List<FileEdit> edits(
            SharedFiles tree, Change change, BiPredicate<String, Section> isKept)
            throws IOException {
        return editsOfSections(
                tree,
                change,
                (path, section) ->
                        isKept.test(path, section)
                                ? Optional.of(section)
                                : change(path, section, change));
    }

    private static List<FileEdit> editsOfSections(
            SharedFiles tree, Change change, SectionEdit ofSection) throws IOException {
        List<FileEdit> edits = new ArrayList<>();
        for (String path : files()) {
            List<String> removed = new ArrayList<>();
            List<String> lines = new ArrayList<>();
            Set<String> changes = new TreeSet<>();
            for (Section section : read(path, tree.read(path)).sections()) {
                Optional<Section> next = ofSection.of(path, section);
                if (!next.equals(Optional.of(section))) {
                    if (next.isEmpty()) {
                        removed.add(section.id());
                    }
                    names(path, section)
                            .forEach(name -> words(name, change).ifPresent(changes::add));
                    if (!TreePaths.isSecret(path)) {
                        lines.addAll(difference(section, next));
                    }
                }
            }
            if (changes.isEmpty()) { // a pattern has matched
                changes.add("references are updated");
            }
            lines.add(
                    0,
                    Printable.line(
                            removed.isEmpty()
                                    ? String.join(", ", changes)
                                    : "without " + String.join(", ", removed)));
            FileEdit edit =
                    new FileEdit(path, lines, present -> change(path, present, change, ofSection));
            if (edit.isNeeded(tree)) {
                edits.add(edit);
            }
        }
        return edits;
    }

    /** What a change does to a name, such as "without guest 101"; empty if it stays. */
    private static Optional<String> words(Named name, Change change) {
        String thing = name.target().name().toLowerCase(Locale.ROOT) + " " + name.name();
        Optional<String> next = change.of(name.target(), name.name());
        return next.isEmpty()
                ? Optional.of("without " + thing)
                : next.filter(other -> !other.equals(name.name()))
                        .map(other -> thing + " becomes " + other);
    }

    /** The lines that go and come, below the header of their section. */
    private static List<String> difference(Section section, Optional<Section> next) {
        List<String> before = section.lines();
        List<String> after = next.map(Section::lines).orElse(List.of());
        List<String> lines = new ArrayList<>();
        if (after.contains(before.get(0))) {
            lines.add(shown("  ", before.get(0)));
        }
        before.stream()
                .filter(line -> !line.isBlank() && !after.contains(line))
                .forEach(line -> lines.add(shown("- ", line)));
        after.stream()
                .filter(line -> !before.contains(line))
                .forEach(line -> lines.add(shown("+ ", line)));
        return lines;
    }

    private static String shown(String sign, String line) {
        String masked = SecretSettings.masked(line).stripTrailing();
        return "  " + sign + Printable.line(masked.replace("\t", "    "));
    }
}
