package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest.Verdict;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;

/** The kernel's requests. An input is a series of them, for a mount with a few files. */
public final class FuseTarget implements FuzzTarget {
    private static final int REQUESTS_MAX = 16;
    private static final int OPCODE_AT = 4;
    private static final int UNIQUE_AT = 8;
    private static final int NODE_AT = 16;
    private static final int ERROR_AT = 4;
    private static final int O_APPEND = 02000;
    private static final int READ_BACK_BYTES_MAX = 4096;

    /** Each recorded request as it is, and for a file of this mount. */
    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        try (InputStream in = getClass().getResourceAsStream("/fuse-protocol/linux-6.18.txt");
                FakeKernel kernel = new FakeKernel(ChangeScope.OWN)) {
            long file = populate(kernel);
            for (String line : Names.ofBytes(in.readAllBytes()).lines().toList()) {
                byte[] recorded = HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1));
                if (new FuseRequest(view(recorded)).decode(recorded.length) == Verdict.REQUEST) {
                    seeds.add(recorded);
                    seeds.add(view(recorded.clone()).putLong(NODE_AT, file).array());
                }
            }
        }
        return seeds;
    }

    /** Returns the id of the node of a file. */
    private static long populate(FakeKernel kernel) {
        kernel.change(new Mutation.MakeDirectory(Location.of("d")));
        kernel.change(new Mutation.Create(Location.of("d/f")));
        kernel.change(new Mutation.Create(Location.of("m")));
        kernel.change(new Mutation.Write(Location.of("m"), 0, Names.toBytes("text")));
        kernel.lookUp(kernel.lookUp("d"), "f");
        kernel.lookUp(".computed");
        return kernel.lookUp("m");
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        boolean isAccepted = false;
        try (FakeKernel kernel = new FakeKernel(ChangeScope.OWN)) {
            populate(kernel);
            ByteBuffer rest = view(input);
            for (int i = 1;
                    i <= REQUESTS_MAX && rest.remaining() >= FuseRequest.HEADER_BYTES;
                    i++) {
                int length = Math.max(FuseRequest.HEADER_BYTES, rest.getInt(rest.position()));
                byte[] message = new byte[Math.min(length, rest.remaining())];
                rest.get(message);
                view(message).putInt(0, message.length).putLong(UNIQUE_AT, 2L * i);
                isAccepted |= send(kernel, message);
            }
        }
        return isAccepted;
    }

    private static boolean send(FakeKernel kernel, byte[] message) {
        FuseRequest request = new FuseRequest(view(message));
        boolean isRequest = request.decode(message.length) == Verdict.REQUEST;
        Optional<ByteBuffer> answer = kernel.exchange(message);
        if (!isRequest || request.opcode() != Opcode.READ) { // a socket takes no large answer
            assertEquals(isRequest && request.opcode().isUnanswered(), answer.isEmpty());
        }
        if (answer.isPresent()) {
            assertEquals(request.unique(), answer.get().getLong(UNIQUE_AT));
            int error = answer.get().getInt(ERROR_AT);
            assertNotEquals(-Errnos.EIO, error, "the answer to an exception");
            if (error == 0 && request.opcode() == Opcode.WRITE) {
                readBack(kernel, request, message);
            }
        }
        // No answer would show an exception of its handler.
        if (isRequest && request.opcode() == Opcode.BATCH_FORGET) {
            for (int i = 0; i < request.forgetCount(); i++) {
                request.forgetNode(i);
                request.forgotten(i);
            }
        }
        if (isRequest && request.opcode() == Opcode.INIT) {
            Negotiation.with(request).put(new Reply(ByteBuffer.allocate(1 << 10), 0), 4096);
        }
        return isRequest;
    }

    /** The argument of a read has the form of that of a write. */
    private static void readBack(FakeKernel kernel, FuseRequest write, byte[] message) {
        if ((write.descriptorFlags() & O_APPEND) == 0 && write.size() <= READ_BACK_BYTES_MAX) {
            byte[] read = message.clone();
            view(read).putInt(OPCODE_AT, Opcode.READ.number);
            ByteBuffer answer = kernel.exchange(read).orElseThrow();
            assertEquals(ByteBuffer.wrap(write.data()), answer.position(Reply.HEADER_BYTES));
        }
    }

    private static ByteBuffer view(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }
}
