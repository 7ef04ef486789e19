package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Change;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.status.MalformedJsonException;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The names in JSON: in the expression of a matcher, and in the files of SDN, which are a copy of
 * the section files as they were applied, and addresses.
 */
public final class JsonReferences {
    /** The property of a matcher that has its conditions as a tree. */
    static final String EXPRESSION = "expression";

    private static final Pattern HOST = Pattern.compile("[\\w.-]+");
    private static final Pattern EXACT_REGEX = Pattern.compile("\\^([\\w-]+)\\$");
    private static final String APPLIED = "sdn/.running-config";
    public static final String ADDRESSES = "sdn/pve-ipam-state.json";
    public static final Set<String> PATHS = Set.of(APPLIED, ADDRESSES, "sdn/mac-cache.json");

    private JsonReferences() {}

    static byte[] change(String path, byte[] content, Change change) throws UserException {
        try {
            JsonNode present = StatusJson.parse(content);
            JsonNode next = present.deepCopy();
            if (path.equals(APPLIED)) {
                changeCopies(next, change);
            } else {
                removeGone(next, change);
            }
            return next.equals(present) ? content : StatusJson.bytes(next);
        } catch (MalformedJsonException e) {
            throw new UserException(
                    "%s, line %d, is not JSON: restore it with 'jpmxcfs restore', then try this again"
                            .formatted(path, e.line()),
                    e);
        }
    }

    /**
     * Changes the nodes in an expression. A test of nodes that are all gone becomes the constant
     * false, so that it decides as before about all other nodes, also below a negation.
     *
     * @return empty if the change leaves an expression that never matches
     */
    static Optional<String> changeExpression(String text, Change change) {
        try {
            JsonNode present = StatusJson.parse(ProxmoxText.decode(text));
            JsonNode next = present.deepCopy();
            next.findParents("match").forEach(test -> changeTest((ObjectNode) test, change));
            if (next.equals(present)) {
                return Optional.of(text);
            }
            return isFalse(next)
                    ? Optional.empty()
                    : Optional.of(Names.ofText(StatusJson.text(next)));
        } catch (MalformedJsonException notJson) {
            return Optional.of(text);
        }
    }

    private static void changeTest(ObjectNode test, Change change) {
        if (!(test.get("match") instanceof ObjectNode match)
                || !match.path("field").asString("").equals("hostname")) {
            return;
        }
        Matcher regex = EXACT_REGEX.matcher(match.path("regex").asString(""));
        boolean isGone = false;
        if (regex.matches()) {
            Optional<String> node = change.of(Target.NODE, regex.group(1));
            node.ifPresent(name -> match.put("regex", "^" + name + "$"));
            isGone = node.isEmpty();
        } else if (match.get("values") instanceof ArrayNode present && !present.isEmpty()) {
            ArrayNode next = match.putArray("values");
            for (JsonNode value : present) {
                if (value.isString() && HOST.matcher(value.asString()).matches()) {
                    change.of(Target.NODE, value.asString()).ifPresent(next::add);
                } else {
                    next.add(value);
                }
            }
            isGone = next.isEmpty();
        }
        if (isGone) {
            test.removeAll().put("constant", false);
        }
    }

    /** Whether an expression is certain not to match. */
    private static boolean isFalse(JsonNode expression) {
        if (expression.size() != 1 || !expression.isObject()) {
            return false;
        }
        String operator = expression.propertyNames().iterator().next();
        List<Boolean> areFalse = new ArrayList<>();
        expression.get(operator).forEach(operand -> areFalse.add(isFalse(operand)));
        return switch (operator) {
            case "constant" -> !StatusJson.flag(expression.get(operator), true);
            case "all-of" -> areFalse.contains(true);
            case "any-of", "one-of" -> !areFalse.contains(false);
            default -> false;
        };
    }

    /** Removes the addresses of guests, which have their id or that of a network card. */
    private static void removeGone(JsonNode node, Change change) {
        node.properties().removeIf(entry -> isGone(entry.getKey(), entry.getValue(), change));
        node.forEach(child -> removeGone(child, change));
    }

    private static boolean isGone(String card, JsonNode address, Change change) {
        return change.of(Target.CARD, card.toLowerCase(Locale.ROOT)).isEmpty()
                || change.of(Target.GUEST, text(address.path("vmid"))).isEmpty();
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
        String header =
                (fields.hasNonNull("type") ? text(fields.get("type")) : "section") + ": " + id;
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
            value.forEach(item -> values.add(text(item)));
        } else if (value.isObject()) { // a set of nodes has them as its keys
            values.add(String.join(",", value.propertyNames()));
        } else {
            values.add(text(value));
        }
        return values;
    }

    /** A value as in a section file; empty for an object or array. */
    private static String text(JsonNode value) {
        return value.isNull() ? "null" : value.asString("");
    }

    private static ObjectNode fields(JsonNode present, Section from, Section to) {
        ObjectNode next = (ObjectNode) present.deepCopy();
        if (present.has("id")
                && text(present.get("id")).equals(from.id())) { // a fabric's node repeats its id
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
                values.forEach(next.putArray(key)::add);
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
