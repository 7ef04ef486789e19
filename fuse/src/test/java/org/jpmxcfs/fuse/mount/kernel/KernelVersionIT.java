package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.it.Workplace;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.kernel.protocol.Notice;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.junit.jupiter.api.Test;

/** What is known of kernels by their version, compared with the running one. */
class KernelVersionIT {
    private static final String NAME = "name";

    private final RequestContext context = new RequestContext(0);

    /** If it did not, the kernel would cache the answer that the change has outdated. */
    @Test
    void shouldRelyOnlyOnKernelsWhereANoticeAwaitsALookup() throws Exception {
        Path place = Workplace.fresh(getClass());
        try (FuseDevice device = FuseDevice.open()) {
            // given
            assertNull(device.mount(place, 0, "user_id=0,group_id=0"));
            Process client = new ProcessBuilder("stat", place.resolve(NAME).toString()).start();
            serveUntilLookup(device);

            // when
            CountDownLatch begun = new CountDownLatch(1);
            CompletableFuture<Boolean> notice =
                    CompletableFuture.supplyAsync(() -> sendNotice(device, begun));
            begun.await();
            boolean isAwaited = isLate(notice);

            // then
            context.reply.putNoEntry(Reply.FOREVER);
            device.send(context.out, context.reply.finish(context.request.unique()));
            assertTrue(client.waitFor() != 0, "the name is missing");
            notice.join();
            System.out.println("KernelVersionIT: a notice awaits a lookup: " + isAwaited);
            assertTrue(isAwaited || !KernelVersion.RUNNING.awaitsLookups());
        } finally {
            MountPoints.detach(place);
        }
    }

    private void serveUntilLookup(FuseDevice device) throws IOException {
        FuseRequest request = context.request;
        while (true) {
            int count = device.receive(context.in);
            if (count < 0) {
                throw new IOException("unmounted");
            }
            if (count == 0 || request.decode(count) != FuseRequest.Verdict.REQUEST) {
                continue;
            }
            context.reply.begin();
            // Commands of other tests look for a status file in all mounts of this machine.
            if (request.opcode() == Opcode.LOOKUP && request.name().equals(NAME)) {
                return;
            }
            if (request.opcode() == Opcode.INIT) {
                Negotiation.with(request).put(context.reply);
                device.send(context.out, context.reply.finish(request.unique()));
            } else {
                device.send(context.out, context.reply.refuse(request.unique(), Errnos.ENOSYS));
            }
        }
    }

    private static boolean sendNotice(FuseDevice device, CountDownLatch begun) {
        NativeBuffer message = NativeBuffer.allocate(Notice.BYTES_MAX);
        Notice notice = new Notice(message.bytes());
        int size = notice.nameChanged(TreeOperations.ROOT, NAME, true);
        begun.countDown();
        return device.notify(message, size);
    }

    private static boolean isLate(CompletableFuture<Boolean> notice) throws Exception {
        try {
            notice.get(1, TimeUnit.SECONDS);
            return false;
        } catch (TimeoutException e) {
            return true;
        }
    }
}
