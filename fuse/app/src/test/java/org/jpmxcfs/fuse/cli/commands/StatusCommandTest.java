package org.jpmxcfs.fuse.cli.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class StatusCommandTest {
    private final LiveMount.All mounts = new LiveMount.All();

    /** As {@code jpmxcfs status --json | jq .quorate}. */
    @Test
    void shouldShowTheFieldsOfTheMainMountBesideTheListOfAll() throws Exception {
        // given
        mount("/mnt/pve", "node2");
        mount("/etc/pve", "node1");

        // when
        ObjectNode all = StatusCommand.tree(mounts);

        // then
        JsonNode main = all.get("mounts").get(1);
        assertEquals("node1", main.get("node").asString());
        assertEquals("node2", all.get("mounts").get(0).get("node").asString());
        main.properties().forEach(field -> assertEquals(field.getValue(), all.get(field.getKey())));
    }

    @Test
    void shouldShowOnlyTheListIfNoMountIsTheMainOne() throws Exception {
        mount("/mnt/a", "node1");
        mount("/mnt/b", "node2");

        ObjectNode all = StatusCommand.tree(mounts);

        assertEquals(2, all.get("mounts").size());
        assertFalse(all.has("node"));
    }

    @Test
    void shouldSayHowFarBackChangesAndRuntimeStateEachReach() throws Exception {
        String json = "{\"node\":\"node1\",\"journal\":{\"ageSeconds\":7,\"historySeconds\":50}}";
        NodeStatus status =
                StatusJson.read(json.getBytes(StandardCharsets.UTF_8), NodeStatus.class);
        StringWriter text = new StringWriter();

        StatusCommand.show(status, /* asJson= */ false, new PrintWriter(text));

        String shown = text.toString().replaceAll(" +", " ");
        assertTrue(shown.contains("changes reach back 50 s"), shown);
        assertTrue(shown.contains("runtime state reaches back 7 s"), shown);
    }

    private void mount(String point, String node) throws Exception {
        String json =
                "{'node':'%s','mountPoint':'%s','quorate':true,'tree':{'entries':7}}"
                        .formatted(node, point)
                        .replace('\'', '"');
        NodeStatus status =
                StatusJson.read(json.getBytes(StandardCharsets.UTF_8), NodeStatus.class);
        mounts.live().add(new LiveMount(Path.of(point), status));
    }
}
