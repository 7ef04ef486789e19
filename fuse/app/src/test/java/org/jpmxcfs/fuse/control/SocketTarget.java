package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.status.OddJson;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.tab.TabQuery;
import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.fuse.tab.TabUser;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import tools.jackson.databind.JsonNode;

/** Requests to the daemon's socket. An input is one line; no handler gets it. */
public final class SocketTarget implements FuzzTarget {
    private static final List<Request<?>> EXAMPLES = examples();

    @Override
    public List<byte[]> seeds() {
        return EXAMPLES.stream().map(WireFormat::encode).toList();
    }

    private static List<Request<?>> examples() {
        TabUser user = new TabUser("ann@pve", Map.of("/vms/100", Set.of("VM.Audit")), Set.of());
        Map<String, String> addresses = Map.of("node2", "192.0.2.2");
        return List.of(
                new Request.Status(),
                new Request.CheckHealth(),
                new Request.Flush(),
                new Request.UpdateView(),
                new Request.Verify(),
                new Request.AddLogLine(5, "maintenance", 1),
                new Request.MoveLeader(),
                new Request.Run(List.of("history", "100"), "/root", 80, true, false, "build"),
                new TabRequests.ListChanges(
                        user,
                        new TabQuery(
                                100, "node1", "ann", "net", 1, 2, 3, false, 9, "", List.of(),
                                false),
                        List.of(new Coverage.Period(1, 2, 3))),
                new TabRequests.ListBlame(user, 100),
                new TabRequests.PlanUndo(user, 100, 7, List.of("cores"), false),
                new TabRequests.ListFindings(user),
                new Request.MountReadOnly("/mnt/pve", "backup"),
                new Request.AllowLogin("hash", 4711),
                new Request.Connect(addresses),
                new Request.CheckAddresses(addresses));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        decodes(OddJson.of(input));
        return decodes(input);
    }

    private static boolean decodes(byte[] input) throws IOException {
        Request<?> request;
        try {
            request = decode(input);
        } catch (RefusedException refused) {
            byte[] reply = requireOneLine(WireFormat.encodeRefusal(refused));
            RefusedException received =
                    assertThrows(
                            RefusedException.class,
                            () -> WireFormat.decodeReply(reply, new Request.Flush()));
            assertEquals(refused.getMessage(), received.getMessage());
            return false;
        }
        byte[] written = requireOneLine(WireFormat.encode(request));
        assertEquals(request, decode(written));
        requireNoNull(StatusJson.parse(written));
        return true;
    }

    private static Request<?> decode(byte[] line) throws RefusedException {
        JsonNode json = WireFormat.parseRequest(line);
        for (Request<?> example : EXAMPLES) {
            if (WireFormat.nameOf(example.getClass()).equals(WireFormat.nameIn(json))) {
                return WireFormat.decodeRequest(json, example.getClass());
            }
        }
        throw new RefusedException("no such request", "");
    }

    private static byte[] requireOneLine(byte[] line) {
        assertEquals(line.length - 1, Names.ofBytes(line).indexOf('\n'));
        return line;
    }

    /** No handler expects one. */
    private static void requireNoNull(JsonNode json) {
        assertFalse(json.isNull());
        json.forEach(SocketTarget::requireNoNull);
    }
}
