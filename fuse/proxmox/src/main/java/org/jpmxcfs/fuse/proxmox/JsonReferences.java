package org.jpmxcfs.fuse.proxmox;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Change;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.util.UserException;

/** The files of SDN in JSON: a copy of the section files as they were applied, and addresses. */
public final class JsonReferences {
    private static final String APPLIED = "sdn/.running-config";
    public static final String ADDRESSES = "sdn/pve-ipam-state.json";
    public static final Set<String> PATHS = Set.of(APPLIED, ADDRESSES, "sdn/mac-cache.json");

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private JsonReferences() {}

    static byte[] change(String path, byte[] content, Change change) throws UserException {
        try {
            JsonNode present = MAPPER.readTree(content);
            JsonNode next = present.deepCopy();
            if (path.equals(APPLIED)) {
                changeCopies(next, change);
            } else {
                removeGone(next, change);
            }
            return next.equals(present) ? content : MAPPER.writeValueAsBytes(next);
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new UserException(
                    "%s, line %d, is not JSON: restore it with 'jpmxcfs restore', then try this again"
                            .formatted(path, line),
                    e);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Removes the addresses of guests, which have their id or that of a network card. */
    private static void removeGone(JsonNode node, Change change) {
        node.properties().removeIf(entry -> isGone(entry.getKey(), entry.getValue(), change));
        node.forEach(child -> removeGone(child, change));
    }

    private static boolean isGone(String card, JsonNode address, Change change) {
        return change.of(Target.CARD, card.toLowerCase(Locale.ROOT)).isEmpty()
                || change.of(Target.GUEST, address.path("vmid").asText()).isEmpty();
    }

    /** The field {@code zones.ids} has the sections of {@code sdn/zones.cfg}, and so on. */
    private static void changeCopies(JsonNode root, Change change) {
        for (Map.Entry<String, JsonNode> file : root.properties()) {
            if (file.getValue().path("ids") instanceof ObjectNode ids) {
                String path = "sdn/" + file.getKey() + ".cfg";
                ObjectNode present = ids.deepCopy();
                ids.removeAll();
                for (Map.Entry<String, JsonNode> entry : present.properties()) {
                    Section section = section(entry.getKey(), entry.getValue());
                    Section to = References.change(path, section, change).orElse(null);
                    if (section.equals(to)) {
                        ids.set(entry.getKey(), entry.getValue()); // whatever its form is
                    } else if (to != null) {
                        String id = to.id().equals(section.id()) ? entry.getKey() : to.id();
                        ids.set(id, fields(entry.getValue(), section, to));
                    }
                }
            }
        }
    }

    private static Section section(String id, JsonNode fields) {
        String header = fields.path("type").asText("section") + ": " + id;
        List<String> lines = new ArrayList<>(List.of(header));
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            for (String value : values(field.getValue())) {
                lines.add("\t" + field.getKey() + " " + value);
            }
        }
        return Section.of(lines);
    }

    private static List<String> values(JsonNode value) {
        List<String> values = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(item -> values.add(item.asText()));
        } else if (value.isObject()) { // a set of nodes has them as its keys
            values.add(String.join(",", (Iterable<String>) value::fieldNames));
        } else {
            values.add(value.asText());
        }
        return values;
    }

    private static ObjectNode fields(JsonNode present, Section from, Section to) {
        ObjectNode next = present.deepCopy();
        if (present.has("id")
                && present.get("id").asText().equals(from.id())) { // a fabric's node repeats its id
            next.put("id", to.id());
        }
        for (String key : from.properties().keySet()) {
            List<String> values = to.values(key);
            if (values.equals(from.values(key))) {
                continue;
            }
            if (values.isEmpty()) {
                next.remove(key);
            } else if (next.path(key).isArray()) {
                next.set(key, MAPPER.valueToTree(values));
            } else if (next.path(key).isObject()) {
                ObjectNode names = next.putObject(key);
                SectionFile.items(values.get(0)).forEach(name -> names.put(name, 1));
            } else {
                next.put(key, values.get(0));
            }
        }
        return next;
    }
}
