package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.Client.Access;
import tools.jackson.databind.ObjectMapper;

/** Requests of Proxmox's tools. An input is one message, from a reader and then from root. */
public final class IpcTarget implements FuzzTarget {
    private static final Client ROOT = new Client(0, 1, Access.READ_WRITE);
    private static final Client READER = new Client(33, 2, Access.READ_ONLY);
    private static final String TOKEN = "ann@pve!ci secret";
    private static final int SIZE_AT = 8;
    private static final int SET_STATUS = 4;
    private static final int PROPERTY = 11;
    private static final int PROPERTIES = 13;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RecordingSequencer sequencer = new RecordingSequencer();
    private final LogOutbox outbox = Outboxes.withoutGaps(sequencer);
    private final MapView view =
            new MapView()
                    .withGuest(100, "#a\nname: db\nlock: backup\nname:\n\n[old]\nname: x\n")
                    .withGuest(101, "tags: \"\u00ff\\")
                    .with("storage.cfg", "dir: local\n")
                    .with("priv/token.cfg", TOKEN + "\n");

    @Override
    public List<byte[]> seeds() {
        return List.of(
                Messages.message(1),
                Messages.message(2),
                Messages.message(3),
                Messages.message(10),
                Messages.setStatus("kv/ceph", new byte[] {1, 2, 3}),
                Messages.setStatus("nodeip", Messages.string("10.0.0.1")),
                Messages.setStatus("rrd/pve2-vm/100", Messages.string("5:db:1700000000:1:U")),
                Messages.readConfig("storage.cfg"),
                Messages.readConfig("/priv/token.cfg"),
                Messages.log(6, "root@pam", "pvedaemon", Names.ofText("Größe\t\"1\"")),
                Messages.readLog(5, "root@pam"),
                Messages.property(100, "name"),
                Messages.verifyToken(TOKEN),
                Messages.properties(0, "name", "lock", "tags"));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException, MalformedException {
        StatusEntries status = new StatusEntries("n1", () -> 0);
        IpcService service = new IpcService("n1", view, status, outbox, Authors.NONE);
        if (input.length >= RequestReader.HEADER_BYTES) {
            ByteBuffer.wrap(input).order(ByteOrder.nativeOrder()).putInt(SIZE_AT, input.length);
        }
        byte[] forReader = service.answer(READER, input).data();
        assertFalse(Arrays.equals(Names.toBytes(TOKEN + "\n"), forReader), "a secret");

        IpcResponse answer = service.answer(ROOT, input);
        sequencer.submitted().clear();
        if (answer.errno() != null) {
            return false;
        }
        int number = RequestReader.number(input);
        if (number == SET_STATUS) {
            readBack(service, new RequestReader(input));
        } else if (number == PROPERTY || number == PROPERTIES) {
            assertTrue(JSON.readTree(answer.data()).isObject());
        }
        return true;
    }

    private static void readBack(IpcService service, RequestReader set) throws MalformedException {
        String key = set.name();
        if (!key.startsWith("rrd/") && !key.equals("nodeip")) { // these are not kept as values
            byte[] read = service.answer(READER, Messages.getStatus("n1", key)).data();
            assertArrayEquals(set.bytes(set.remaining()), read);
        }
        assertEquals(0, service.answer(READER, Messages.message(10)).error());
    }
}
