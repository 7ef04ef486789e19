package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A request whose change a killed process has made, without an answer. */
@Timeout(600)
@Tag("slow")
class RepeatedRequestTest {
    private static final int AF_UNIX = 1;
    private static final int SOCK_SEQPACKET = 5;
    private static final long REPEATED = Long.MIN_VALUE;
    private static final int REQUEST = 10;

    @TempDir Path directory;

    /** The process in between was stopped in good order, before it had received the request. */
    @Test
    void shouldBeAnsweredByTheProcessAfterTheNext() throws Exception {
        // given
        Path notes = Files.createDirectory(directory.resolve("notes"));
        UnansweredChanges killed = UnansweredChanges.in(notes.resolve("unanswered"));
        killed.received(REQUEST);
        killed.begins(1);
        int[] ends = new int[2];
        assertEquals(0, FakeKernel.SOCKETS.socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends));
        byte[] message = removal("file");
        FakeKernel.SOCKETS.send(ends[0], message, message.length, 0);

        // when
        ServedTree next =
                new ServedTree(
                        ChangeScope.OWN,
                        Optional.of(notes),
                        KernelVersion.RUNNING,
                        settings -> settings.takeOver(ends[1], passed()));

        // then
        byte[] answer = new byte[FuseRequest.HEADER_BYTES];
        ByteBuffer fields = ByteBuffer.wrap(answer).order(ByteOrder.nativeOrder());
        Until.holds(
                "an answer after the notices",
                () ->
                        FakeKernel.SOCKETS.recv(
                                                ends[0],
                                                answer,
                                                answer.length,
                                                FakeKernel.MSG_DONTWAIT)
                                        > 0
                                && fields.getLong(8) != 0);
        assertEquals(REQUEST | REPEATED, fields.getLong(8));
        assertEquals(0, fields.getInt(4));
        next.served().pass();
        FakeKernel.SOCKETS.close(ends[0]);
    }

    private static byte[] removal(String name) {
        ByteBuffer request =
                ByteBuffer.allocate(FuseRequest.HEADER_BYTES + name.length() + 1)
                        .order(ByteOrder.nativeOrder());
        request.putInt(request.capacity()).putInt(Opcode.UNLINK.number);
        request.putLong(REQUEST | REPEATED).putLong(TreeOperations.ROOT);
        request.put(FuseRequest.HEADER_BYTES, name.getBytes());
        return request.array();
    }

    /** What the process in between has left, of a mount that is not in the table of mounts. */
    private byte[] passed() throws IOException {
        return new PassedMount(
                        directory.toString(),
                        null,
                        new Negotiation(Negotiation.MINOR_MAX, 0),
                        NameCaching.of(KernelVersion.RUNNING),
                        false,
                        false,
                        List.of(),
                        List.of())
                .toBytes();
    }
}
