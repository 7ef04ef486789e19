package org.jpmxcfs.fuse.history.change;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SecretFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A file without objects that has an entry for each user, token, key, node or request. The history
 * keeps the names of the entries that changed, and never their values.
 */
public enum EntryFile {
    PASSWORDS(SecretFile.PASSWORDS.path(), ObjectKind.USER),
    TOKENS(SecretFile.TOKENS.path(), ObjectKind.TOKEN),
    SECOND_FACTORS(SecretFile.SECOND_FACTORS.path(), ObjectKind.USER),
    NOTIFICATION_TARGETS(SecretFile.NOTIFICATION_TARGETS.path(), ObjectKind.NOTIFICATION),
    SSH_KEYS("priv/authorized_keys", ObjectKind.FILE),
    MEMBERS(CorosyncConf.PATH, ObjectKind.NODE),
    /** Each entry is an {@link HaRequest}, which names its own object. */
    HA_REQUESTS(HaQueue.PATH, ObjectKind.HA_RESOURCE);

    static final String SECOND_FACTOR = "second factor";

    private static final Pattern PASSWORD = Pattern.compile("(?m)^([^\\s:#]+):([^\\s:]+):");
    private static final Pattern TOKEN = Pattern.compile("(?m)^([^\\s#]+@\\S+!\\S+) (\\S+)$");

    private static final JsonMapper JSON = JsonDefaults.builder().build();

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
            case SECOND_FACTORS -> secondFactors(content);
            case NOTIFICATION_TARGETS ->
                    SecretFile.NOTIFICATION_TARGETS.entries(Optional.of(content));
            case SSH_KEYS -> Optional.of(sshKeys(content));
            case MEMBERS -> members(content);
            case HA_REQUESTS -> Optional.of(requests(content));
        };
    }

    /** A content in a fixed order, where Proxmox shuffles the entries at each save. */
    public String sorted(byte[] content) {
        String text = Names.ofBytes(content);
        return switch (this) {
            case PASSWORDS, TOKENS ->
                    Stream.of(text.split("\n", -1)).sorted().collect(Collectors.joining("\n"));
            case SECOND_FACTORS -> sortedJson(text);
            case NOTIFICATION_TARGETS, SSH_KEYS, MEMBERS, HA_REQUESTS -> text;
        };
    }

    private static String sortedJson(String text) {
        try {
            return JSON.writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .writeValueAsString(JSON.readValue(text, Object.class));
        } catch (JacksonException olderFormat) {
            return text;
        }
    }

    private static Map<String, String> lines(Pattern form, byte[] content) {
        Map<String, String> entries = new LinkedHashMap<>();
        form.matcher(ProxmoxText.decode(Names.ofBytes(content)))
                .results()
                .forEach(line -> entries.put(line.group(1), line.group(2)));
        return entries;
    }

    /** Named {@code USER ID}. Each login may advance a counter, which is no change. */
    private static Optional<Map<String, String>> secondFactors(byte[] content) {
        Map<String, String> factors = new LinkedHashMap<>();
        try {
            for (Map.Entry<String, JsonNode> user :
                    StatusJson.parse(content).path("users").properties()) {
                List<JsonNode> own = new ArrayList<>(user.getValue().findParents("id"));
                user.getValue().optional("recovery").filter(JsonNode::isObject).ifPresent(own::add);
                for (JsonNode factor : own) {
                    factors.put(user.getKey() + " " + idOf(factor), stateOf(factor));
                }
            }
            return Optional.of(factors);
        } catch (IOException olderFormat) {
            return Optional.empty();
        }
    }

    private static String idOf(JsonNode factor) {
        return factor.hasNonNull("id") ? factor.get("id").asString("") : "recovery";
    }

    private static String stateOf(JsonNode factor) {
        String created = factor.optional("created").map(StatusJson::text).orElse("");
        return created + " " + StatusJson.flag(factor.path("enable"), true);
    }

    /** A line without a key is named by its digest. The value changes with a key's options. */
    private static Map<String, String> sshKeys(byte[] content) {
        Map<String, String> digests = new LinkedHashMap<>();
        for (String line : Names.ofBytes(content).lines().map(String::strip).distinct().toList()) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                String digest = HexFormat.of().formatHex(Sha256.of(Names.toBytes(line)));
                digests.merge(
                        SshKey.inLine(ProxmoxText.decode(line))
                                .map(SshKey::entryName)
                                .orElse(digest),
                        digest,
                        String::concat);
            }
        }
        return digests;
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

    private static Map<String, String> requests(byte[] content) {
        Map<String, String> names = new LinkedHashMap<>();
        Names.ofBytes(content)
                .lines()
                .forEach(line -> names.put(HaRequest.of(line).toString(), ""));
        return names;
    }

    /** The object that an entry is about. Only the realm {@code pve} has its passwords here. */
    public ObjectKey keyOf(String entry) {
        return switch (this) {
            case PASSWORDS -> new ObjectKey(kind, entry + "@pve");
            case SECOND_FACTORS -> new ObjectKey(kind, entry.split(" ", 2)[0]);
            case SSH_KEYS -> new ObjectKey(kind, path);
            case TOKENS, NOTIFICATION_TARGETS, MEMBERS -> new ObjectKey(kind, entry);
            case HA_REQUESTS -> HaRequest.of(entry).object();
        };
    }

    public boolean hasSecrets() {
        return this != MEMBERS && this != HA_REQUESTS;
    }

    /** What an entry with a secret is to its object, such as {@code password}. */
    public String nounOf(String entry) {
        return eventOf(entry, Effect.ADDED) instanceof Event.SecretChanged secret
                ? secret.noun() + secret.key().map(key -> " " + key).orElse("")
                : "password";
    }

    Event eventOf(String entry, Effect effect) {
        return switch (this) {
            case PASSWORDS -> new Event.PasswordChanged(effect);
            case TOKENS, NOTIFICATION_TARGETS -> new Event.SecretChanged(FileEvents.SECRET, effect);
            case SECOND_FACTORS -> new Event.SecretChanged(SECOND_FACTOR, effect);
            case SSH_KEYS -> new Event.SecretChanged("SSH key", effect, SshKey.ofEntry(entry));
            case MEMBERS ->
                    effect == Effect.REMOVED ? new Event.NodeLeft() : new Event.NodeJoined();
            case HA_REQUESTS -> new Event.HaRequested(HaRequest.of(entry));
        };
    }
}
