package org.jpmxcfs.fuse.history.view;

import java.util.List;
import java.util.Locale;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats what the view says as JSON, for commands and programs alike. */
public final class ChangeJson {
    private static final AuthorText AUTHORS = new AuthorText();

    private ChangeJson() {}

    public static ObjectNode of(Change change, List<ChangeWords.Line> lines) {
        ObjectNode json = of(change.head());
        putSummary(json, lines);
        ArrayNode files = json.putArray("files");
        for (ChangedFile file : change.files()) {
            ObjectNode one =
                    files.addObject()
                            .put("pathBefore", file.pathBefore().map(Names::toText).orElse(null))
                            .put("pathAfter", file.pathAfter().map(Names::toText).orElse(null))
                            .put("indexBefore", file.indexBefore())
                            .put("indexAfter", file.indexAfter());
            ArrayNode objects = one.putArray("objects");
            file.objects().forEach(object -> objects.add(of(object)));
        }
        return json;
    }

    /** Adds the words of a change. */
    public static void putSummary(ObjectNode change, List<ChangeWords.Line> lines) {
        ArrayNode summary = change.putArray("summary");
        lines.forEach(
                line -> summary.addObject().put("object", line.object()).put("what", line.what()));
    }

    public static ObjectNode of(Blame blame) {
        ObjectNode json =
                of(blame.key()).put("setting", blame.setting()).put("value", blame.value());
        json.set("change", blame.setBy().map(ChangeJson::of).orElse(null));
        blame.appliedBy().ifPresent(head -> json.set("appliedBy", of(head)));
        return json;
    }

    /** A setting that is gone has no value, so that no program takes it for a present one. */
    public static ObjectNode ofRemoved(Blame blame) {
        return of(blame).putNull("value").put("removed", true).put("lastValue", blame.value());
    }

    public static ObjectNode of(ChangeHead head) {
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("index", head.number())
                        .put("firstIndex", head.firstIndex())
                        .put("timeMillis", head.timeMillis())
                        .put("node", Integer.toUnsignedLong(head.origin()))
                        .put("nodeName", head.node());
        head.name().ifPresent(name -> json.put("changeName", name.toString()));
        AUTHORS.put(json, head.by());
        json.put("origin", head.madeBy().label());
        head.takeover().ifPresent(why -> json.put("takeover", why));
        return json;
    }

    private static ObjectNode of(ObjectChange change) {
        ObjectNode json =
                of(change.key()).put("effect", change.effect().name().toLowerCase(Locale.ROOT));
        ArrayNode settings = json.putArray("settings");
        for (SettingChange setting : change.settings()) {
            settings.addObject()
                    .put("name", setting.name())
                    .put("before", setting.before().orElse(null))
                    .put("after", setting.after().orElse(null));
        }
        return json;
    }

    private static ObjectNode of(ObjectKey key) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("kind", key.kind().label())
                .put("name", key.name())
                .put("section", key.section());
    }
}
