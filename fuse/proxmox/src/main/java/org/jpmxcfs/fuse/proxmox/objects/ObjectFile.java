package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;

/**
 * One version of a file of Proxmox, as objects with settings. It is immutable.
 *
 * <p>An edit returns another version, in which all lines that it does not concern are the same byte
 * for byte. It reads its result back, and throws {@link IllegalArgumentException} if the file
 * cannot hold what was asked for, such as a line feed in the name of a guest.
 */
public final class ObjectFile {
    private static final Pattern OF_NODE = Pattern.compile("nodes/([^/]+)/(config|host\\.fw)");
    private static final Pattern OF_VNET = Pattern.compile("sdn/firewall/([^/]+)\\.fw");

    private final FileForm form;
    private final Optional<String> text; // in the form of Names; empty if there is no such file
    private final Map<ObjectKey, ConfigObject> objects;
    private final List<String> otherLines;
    private final boolean isOnlyLines;
    private final List<String> model; // see spelledLike

    private ObjectFile(ObjectFile parsed, List<String> model) {
        this.model = model;
        form = parsed.form;
        text = parsed.text;
        objects = parsed.objects;
        otherLines = parsed.otherLines;
        isOnlyLines = parsed.isOnlyLines;
    }

    private ObjectFile(FileForm form, Optional<String> text, List<String> model) {
        this.model = model;
        this.form = form;
        this.text = text;
        FileForm.ParsedLines parsed =
                text.isPresent() ? form.read(lines()) : new FileForm.ParsedLines();
        objects = parsed.normalized;
        parsed.objects.forEach((key, settings) -> {
            if (!settings.isEmpty() || !key.isImplicit()) {
                objects.put(key, normalized(key, settings));
            }
        });
        otherLines = parsed.otherLines;
        isOnlyLines = parsed.isOnlyLines || parsed.isTooLarge;
    }

    /**
     * Reads a file.
     *
     * @param content empty if the file does not exist; it then has no objects
     * @return empty for a file that is only lines: one of another kind, one that is no text, one
     *     whose content was removed from the history, one that defines an object twice, and one
     *     with too many lines or objects
     */
    public static Optional<ObjectFile> read(String path, Optional<byte[]> content) {
        Optional<FileForm> form = formOf(path);
        if (form.isEmpty() || content.filter(RemovedContent::isIn).isPresent()) {
            return Optional.empty();
        }
        Optional<String> text = content.map(Names::ofBytes);
        if (text.filter(bytes -> bytes.indexOf('\0') >= 0 || hasTooManyLines(bytes)).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                        RecentFiles.find(
                                path, text, () -> new ObjectFile(form.get(), text, List.of())))
                .filter(file -> !file.isOnlyLines);
    }

    private static boolean hasTooManyLines(String text) {
        return text.length() > FileForm.SETTINGS_MAX
                && text.chars().filter(c -> c == '\n').count() > FileForm.SETTINGS_MAX;
    }

    /** Whether the file at a path is of a known kind that has objects. */
    public static boolean hasObjects(String path) {
        return knownFormOf(path).isPresent();
    }

    /** The same, or whether it is an unknown file that has objects if it consists of sections. */
    public static boolean mayHaveObjects(String path) {
        return formOf(path).isPresent();
    }

    /** The key of the guest whose configuration has a path. */
    public static ObjectKey keyOf(GuestPath guest) {
        ObjectKind kind = guest.type() == GuestType.QEMU ? ObjectKind.VM : ObjectKind.CONTAINER;
        return new ObjectKey(kind, Long.toString(guest.id()));
    }

    private static Optional<FileForm> formOf(String path) {
        Optional<FileForm> known = knownFormOf(path);
        return known.isEmpty() && path.endsWith(".cfg") && !TreePaths.isSecret(path)
                ? Optional.of(new SectionForm(path, ObjectKind.SECTION))
                : known;
    }

    private static Optional<FileForm> knownFormOf(String path) {
        GuestPath guest = GuestPath.parse(path);
        if (guest != null) {
            return Optional.of(new OptionsForm(keyOf(guest)));
        }
        Matcher firewall = FirewallFile.OF_GUEST.matcher(path);
        if (firewall.matches()) {
            ObjectKey key = new ObjectKey(ObjectKind.GUEST_FIREWALL, firewall.group(1));
            return Optional.of(new FirewallForm(key));
        }
        Matcher ofVnet = OF_VNET.matcher(path);
        if (ofVnet.matches()) {
            String vnet = ProxmoxText.decode(ofVnet.group(1));
            return Optional.of(new FirewallForm(new ObjectKey(ObjectKind.VNET_FIREWALL, vnet)));
        }
        Matcher ofNode = OF_NODE.matcher(path);
        if (ofNode.matches()) {
            String node = ProxmoxText.decode(ofNode.group(1));
            return Optional.of(
                    ofNode.group(2).equals("config")
                            ? new OptionsForm(new ObjectKey(ObjectKind.NODE, node))
                            : new FirewallForm(new ObjectKey(ObjectKind.NODE_FIREWALL, node)));
        }
        return switch (path) {
            case "user.cfg" -> Optional.of(new AccessForm());
            case "datacenter.cfg" ->
                    Optional.of(new OptionsForm(new ObjectKey(ObjectKind.DATACENTER, "")));
            case FirewallFile.OF_CLUSTER ->
                    Optional.of(new FirewallForm(new ObjectKey(ObjectKind.CLUSTER_FIREWALL, "")));
            default -> ObjectKind.ofSectionFile(path).map(kind -> new SectionForm(path, kind));
        };
    }

    /** Its objects and their sections, in the order of the file. */
    public Map<ObjectKey, ConfigObject> objects() {
        return Collections.unmodifiableMap(objects);
    }

    public Optional<ConfigObject> find(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    /** The lines that are neither blank nor part of an object: comments, and faulty lines. */
    public List<String> otherLines() {
        return otherLines.stream().map(ProxmoxText::decode).toList();
    }

    Optional<String> text() {
        return text;
    }

    /** Its bytes; empty if the file does not exist. */
    public Optional<byte[]> content() {
        return text.map(Names::toBytes);
    }

    /** What differs in a later version. A guest is the same object on whichever node it is. */
    public List<ObjectChange> changesTo(ObjectFile later) {
        return ObjectChange.between(objects, later.objects);
    }

    /** What differs between two contents of a file; nothing if one cannot be read as objects. */
    public static List<ObjectChange> changes(
            String path, Optional<byte[]> before, Optional<byte[]> after) {
        return read(path, before)
                .flatMap(earlier -> read(path, after).map(earlier::changesTo))
                .orElse(List.of());
    }

    /** This file, whose edits write a value in the spelling that another version has for it. */
    public ObjectFile spelledLike(ObjectFile other) {
        return new ObjectFile(this, other.lines());
    }

    /**
     * This file with a setting set, or removed if the value is empty. The object must be there, or
     * be {@link ObjectKey#isImplicit implicit}.
     */
    public ObjectFile with(ObjectKey key, String setting, Optional<String> value) {
        if (!objects.containsKey(key) && !key.isImplicit()) {
            throw new IllegalArgumentException("there is no " + key);
        }
        Map<String, String> settings = new LinkedHashMap<>(settingsOf(key));
        value.ifPresentOrElse(next -> settings.put(setting, next), () -> settings.remove(setting));
        return with(new ConfigObject(key, settings));
    }

    /** This file with an object that has exactly these settings. It is added if it is missing. */
    public ObjectFile with(ConfigObject object) {
        ObjectKey key = object.key();
        Map<ObjectKey, ConfigObject> expected = new LinkedHashMap<>(objects);
        expected.put(key, normalized(key, object.settings()));
        if (key.isImplicit() && object.settings().isEmpty()) {
            expected.remove(key);
        }
        return edited(
                key,
                expected,
                lines -> {
                    if (!objects.containsKey(key) && !key.isImplicit()) {
                        form.add(lines, model, object);
                    }
                    for (ObjectChange change : ObjectChange.between(objects, expected)) {
                        for (SettingChange setting : change.settings()) {
                            form.set(lines, model, key, setting.name(), setting.after());
                        }
                    }
                });
    }

    /** This file without an object or a section. Without its guest, a file does not exist. */
    public ObjectFile without(ObjectKey key) {
        if (key.isImplicit()) {
            return with(new ConfigObject(key, Map.of()));
        }
        if (key.kind().isGuest() && key.section().isEmpty() && objects.containsKey(key)) {
            return new ObjectFile(form, Optional.empty(), model);
        }
        Map<ObjectKey, ConfigObject> expected = new LinkedHashMap<>(objects);
        expected.remove(key);
        return edited(key, expected, lines -> form.remove(lines, key));
    }

    private ObjectFile edited(
            ObjectKey key, Map<ObjectKey, ConfigObject> expected, Consumer<List<String>> edit) {
        if (expected.equals(objects)) {
            return this;
        }
        List<String> lines = lines();
        edit.accept(lines);
        StringBuilder next = new StringBuilder();
        lines.forEach(line -> next.append(line).append('\n'));
        ObjectFile result = new ObjectFile(form, Optional.of(next.toString()), model);
        if (result.isOnlyLines || !result.objects.equals(expected)) {
            throw FileForm.cannotHold(key);
        }
        return result;
    }

    private Map<String, String> settingsOf(ObjectKey key) {
        return find(key).map(ConfigObject::settings).orElse(Map.of());
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(text.orElse("").split("\n", -1)));
        if (lines.getLast().isEmpty()) {
            lines.removeLast(); // what follows the last line feed
        }
        return lines;
    }

    static ConfigObject normalized(ObjectKey key, Map<String, String> settings) {
        Map<String, String> values = new LinkedHashMap<>(settings);
        values.replaceAll((name, value) -> Spelling.of(key, name, value));
        return new ConfigObject(key, values);
    }
}
