package org.jpmxcfs.fuse.history.change;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.SecretFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * A file without objects that has an entry for each user, token or node. The history keeps the
 * names of the entries that changed, and never their values.
 */
public enum EntryFile {
    PASSWORDS(SecretFile.PASSWORDS.path(), ObjectKind.USER),
    TOKENS(SecretFile.TOKENS.path(), ObjectKind.TOKEN),
    MEMBERS(CorosyncConf.PATH, ObjectKind.NODE);

    private static final Pattern PASSWORD = Pattern.compile("(?m)^([^\\s:#]+):([^\\s:]+):");
    private static final Pattern TOKEN = Pattern.compile("(?m)^([^\\s#]+@\\S+!\\S+) (\\S+)$");

    private final String path;
    private final ObjectKind kind;

    EntryFile(String path, ObjectKind kind) {
        this.path = path;
        this.kind = kind;
    }

    public static Optional<EntryFile> at(String path) {
        return Stream.of(values()).filter(file -> file.path.equals(path)).findFirst();
    }

    /** The values by name, with their secrets; empty if the content cannot be read. */
    public Optional<Map<String, String>> entries(byte[] content) {
        if (RemovedContent.isIn(content)) {
            return Optional.empty();
        }
        return switch (this) {
            case PASSWORDS -> Optional.of(lines(PASSWORD, content));
            case TOKENS -> Optional.of(lines(TOKEN, content));
            case MEMBERS -> members(content);
        };
    }

    private static Map<String, String> lines(Pattern form, byte[] content) {
        Map<String, String> entries = new LinkedHashMap<>();
        form.matcher(Names.toText(Names.ofBytes(content)))
                .results()
                .forEach(line -> entries.put(line.group(1), line.group(2)));
        return entries;
    }

    private static Optional<Map<String, String>> members(byte[] content) {
        Map<String, String> names = new LinkedHashMap<>();
        try {
            CorosyncConf.parse(content).members().forEach(member -> names.put(member.name(), ""));
            return Optional.of(names);
        } catch (CorosyncException malformed) {
            return Optional.empty();
        }
    }

    /** The object that an entry is about. Only the realm {@code pve} has its passwords here. */
    public ObjectKey keyOf(String entry) {
        return new ObjectKey(kind, this == PASSWORDS ? entry + "@pve" : entry);
    }

    Event eventOf(Effect effect) {
        return switch (this) {
            case PASSWORDS -> new Event.PasswordChanged(effect);
            case TOKENS -> new Event.SecretChanged(effect);
            case MEMBERS ->
                    effect == Effect.REMOVED ? new Event.NodeLeft() : new Event.NodeJoined();
        };
    }
}
