package org.jpmxcfs.fuse.proxmox;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** The files that hold the secrets of several owners, with an entry for each. */
public enum SecretFile {
    PASSWORDS("priv/shadow.cfg", "([^\\s:]++):.*+", "\n"),
    TOKENS("priv/token.cfg", "(\\S++) .*+", "\n"),
    NOTIFICATION_TARGETS("priv/notifications.cfg", SecretFile.SECTION, "\n\n"),
    ACME_PLUGINS("priv/acme/plugins.cfg", SecretFile.SECTION, "\n\n"),
    /** JSON, whose order Proxmox shuffles at each save. */
    SECOND_FACTORS("priv/tfa.cfg", "", "");

    private static final String SECTION = "[\\w-]++: *+(\\S++).*+(?:\n[ \t]++\\S.*+)*+";

    private static final String USERS = "users";
    private static final JsonMapper JSON =
            JsonDefaults.builder()
                    .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private final String path;
    private final Pattern entry; // its group is the owner
    private final String entryEnd;

    SecretFile(String path, String entry, String entryEnd) {
        this.path = path;
        this.entry = Pattern.compile("\\G\\s*+(" + entry + ")", Pattern.UNIX_LINES);
        this.entryEnd = entryEnd;
    }

    public String path() {
        return path;
    }

    public static Optional<SecretFile> at(String path) {
        return Stream.of(values()).filter(file -> file.path.equals(path)).findFirst();
    }

    /**
     * The text of each entry by its user, token, target or plugin. A missing file has none.
     *
     * @return empty if the file has anything else, or an owner twice
     */
    public Optional<Map<String, String>> entries(Optional<byte[]> content) {
        if (content.filter(RemovedContent::isIn).isPresent()) {
            return Optional.empty();
        } else if (this == SECOND_FACTORS) {
            return content.isEmpty() ? Optional.of(Map.of()) : usersIn(content.get());
        }
        String text = content.map(Names::ofBytes).orElse("");
        Map<String, String> entries = new LinkedHashMap<>();
        int end = 0;
        for (Matcher next = entry.matcher(text); next.find(); end = next.end()) {
            if (entries.put(next.group(2), next.group(1)) != null) {
                return Optional.empty();
            }
        }
        return text.substring(end).isBlank() ? Optional.of(entries) : Optional.empty();
    }

    private static Optional<Map<String, String>> usersIn(byte[] json) {
        try {
            JsonNode root = JSON.readTree(json);
            Map<String, String> entries = new LinkedHashMap<>();
            for (Map.Entry<String, JsonNode> user : root.path(USERS).properties()) {
                entries.put(user.getKey(), JSON.writeValueAsString(user.getValue()));
            }
            boolean hasOnlyUsers = root.isObject() && root.size() == (root.has(USERS) ? 1 : 0);
            return hasOnlyUsers ? Optional.of(entries) : Optional.empty();
        } catch (JacksonException olderFormat) {
            return Optional.empty();
        }
    }

    /** The content of a file with these entries. */
    public byte[] contentOf(Map<String, String> entries) {
        if (this == SECOND_FACTORS) {
            ObjectNode root = JSON.createObjectNode();
            ObjectNode users = root.putObject(USERS);
            entries.forEach((user, json) -> users.putRawValue(user, new RawValue(json)));
            return root.toString().getBytes(StandardCharsets.UTF_8);
        }
        return Names.toBytes(
                entries.values().stream()
                        .map(text -> text + entryEnd)
                        .collect(Collectors.joining()));
    }
}
