package org.jpmxcfs.fuse.cli.text;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.LateAuthor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats an entry of the journal, as a line for people or as JSON. Contents are left out. */
public final class EntryText {
    public static final String HEADING =
            String.format(
                    "%10s  %-23s  %-20s  %4s  %-8s  %s",
                    "INDEX", "TIME", "BY", "NODE", "KIND", "WHAT");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS");

    /** The fields that a line shows by other means. */
    private static final Set<String> NOT_NAMED = Set.of("kind", "path", "pathBase", "toBase");

    private final AuthorText authors = new AuthorText();
    private final ZoneId zone;

    public EntryText(ZoneId zone) {
        this.zone = zone;
    }

    /**
     * The JSON object of an entry, on one line; {@code refusal} is null if it changed something.
     */
    public String json(Entry entry, Refusal refusal) {
        ObjectNode object =
                Facts.object()
                        .put("index", entry.index())
                        .put("term", entry.term())
                        .put("node", Integer.toUnsignedLong(entry.origin()))
                        .put("requestId", entry.requestId())
                        .put("timeMillis", entry.timeMillis());
        authors.put(object, entry.by());
        object.setAll(fields(entry.mutation()));
        if (refusal != null) {
            object.put("refused", text(refusal));
        }
        return object.toString();
    }

    public String line(Entry entry, Refusal refusal) {
        ObjectNode mutation = fields(entry.mutation());
        String line =
                String.format(
                        "%10d  %-23s  %-20s  %4s  %-8s  %s",
                        entry.index(),
                        entry.hasTime()
                                ? TIME.format(Instant.ofEpochMilli(entry.timeMillis()).atZone(zone))
                                : "-",
                        authors.withProcess(entry.by()),
                        Integer.toUnsignedString(entry.origin()),
                        mutation.get("kind").asString(),
                        what(mutation));
        return refusal == null ? line : line + "  (refused: " + text(refusal) + ")";
    }

    /** The path, and then all other fields with their names. */
    private static String what(ObjectNode mutation) {
        StringJoiner fields = new StringJoiner(", ");
        for (Map.Entry<String, JsonNode> field : mutation.properties()) {
            String name = field.getKey();
            JsonNode value = field.getValue();
            if (name.equals("to")) {
                fields.add("to " + place(mutation, name));
            } else if (!NOT_NAMED.contains(name)) {
                fields.add(name + " " + (value.isValueNode() ? value.asString() : value));
            }
        }
        String place = mutation.has("path") ? place(mutation, "path") + "  " : "";
        return (place + fields).strip();
    }

    /** The path; an entry that is named by its inode appears as {@code #17}. */
    private static String place(ObjectNode mutation, String name) {
        String path = mutation.get(name).asString();
        JsonNode base = mutation.get(name + "Base");
        if (base == null) {
            return path.isEmpty() ? "/" : path;
        }
        return "#" + base.asString() + (path.isEmpty() ? "" : "/" + path);
    }

    private static String text(Refusal refusal) {
        return refusal.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** The fields of a mutation; both forms are made from them. */
    private static ObjectNode fields(Mutation mutation) {
        return switch (mutation.kind()) {
            case CREATE -> change("create", mutation);
            case MAKE_DIRECTORY -> change("mkdir", mutation);
            case WRITE -> writeFields((Mutation.Write) mutation);
            case TRUNCATE ->
                    change("truncate", mutation)
                            .put("bytes", ((Mutation.Truncate) mutation).size());
            case RENAME -> renameFields((Mutation.Rename) mutation);
            case DELETE -> change("delete", mutation);
            case SET_MTIME ->
                    change("mtime", mutation).put("mtime", ((Mutation.SetMtime) mutation).mtime());
            case UNLOCK -> change("unlock", mutation);
            case LOG_MESSAGE -> logFields((Mutation.LogMessage) mutation);
            case TERM_OPENED -> kind("term");
            case MEMBERS_CHANGED -> memberFields((Mutation.MembersChanged) mutation);
            case VERIFICATION_ASKED -> kind("verify");
            case TRANSFER_BEGUN -> transferFields((Transfer.Begun) mutation);
            case COMMON_VERSION ->
                    kind("parted").put("version", ((Transfer.CommonVersion) mutation).version());
            case ROW -> rowFields((Transfer.Row) mutation);
            case DROPPED -> kind("drop").put("rows", ((Transfer.Dropped) mutation).inodes().length);
            case TRANSFER_COMMITTED -> kind("takeover");
        };
    }

    private static ObjectNode writeFields(Mutation.Write write) {
        return change("write", write)
                .put("offset", write.offset())
                .put("bytes", write.data().length);
    }

    private static ObjectNode renameFields(Mutation.Rename rename) {
        return place(place(kind("rename"), "path", rename.from()), "to", rename.to());
    }

    private static ObjectNode logFields(Mutation.LogMessage message) {
        String text =
                LateAuthor.editText(
                        message.tag(), message.text(), Disclosure.WITHOUT_SECRETS::ofLogLine);
        return kind("log")
                .put("priority", message.priority())
                .put("pid", message.pid())
                .put("logNode", Names.toText(message.node()))
                .put("user", Names.toText(message.user()))
                .put("tag", Names.toText(message.tag()))
                .put("text", Names.toText(text));
    }

    private static ObjectNode memberFields(Mutation.MembersChanged changed) {
        ObjectNode object = kind("members");
        ArrayNode members = object.putArray("members");
        changed.members().forEach(member -> add(member, members));
        return object;
    }

    private static void add(Member member, ArrayNode members) {
        ObjectNode item =
                members.addObject()
                        .put("id", Integer.toUnsignedLong(member.id()))
                        .put("name", Names.toText(member.name()))
                        .put("address", Names.toText(member.address()))
                        .put("port", member.port())
                        .put("voter", member.voter());
        if (member.kind() != Member.Kind.NODE) {
            item.put("kind", member.kind().name().toLowerCase(Locale.ROOT));
        }
    }

    private static ObjectNode transferFields(Transfer.Begun begun) {
        return kind("transfer")
                .put("source", begun.source().name().toLowerCase(Locale.ROOT))
                .put("sourceNode", Integer.toUnsignedLong(begun.node()))
                .put("version", begun.version())
                .put("reason", Names.toText(begun.reason()));
    }

    private static ObjectNode rowFields(Transfer.Row row) {
        return kind("row")
                .put("inode", row.inode())
                .put("parent", row.parent())
                .put("version", row.version())
                .put("writer", Integer.toUnsignedLong(row.writer()))
                .put("mtime", row.mtime())
                .put("directory", row.directory())
                .put("name", Names.toText(row.name()))
                .put("bytes", row.data().length);
    }

    private static ObjectNode kind(String kind) {
        return Facts.object().put("kind", kind);
    }

    private static ObjectNode change(String kind, Mutation mutation) {
        return place(kind(kind), "path", mutation.at());
    }

    // A place relative to an inode carries that inode too: the path alone would read as absolute.
    private static ObjectNode place(ObjectNode object, String name, Location at) {
        object.put(name, Names.toText(at.path()));
        return at.base() == 0 ? object : object.put(name + "Base", at.base());
    }
}
