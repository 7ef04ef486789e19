package org.jpmxcfs.fuse.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import org.jpmxcfs.fuse.mount.libfuse2.FuseMount;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.virtual.VirtualFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A mount whose writes wait, as they do in a cluster that has lost a node. */
@Timeout(600)
class WaitingChangesIT {
    private static final String WRITERS =
            "cd %s && for i in $(seq %d); do echo text >> $i & done; wait; cat * | sort | uniq -c";
    private static final String LARGE_WRITERS =
            "cd %s && for i in $(seq %d); do dd if=/dev/zero of=$i bs=64K count=1 conv=notrunc status=none 2>&1 & done; wait";

    private final Tree tree =
            new TreeLoader()
                    .load(inode -> new byte[0], new LockTable(System::nanoTime), Long.MAX_VALUE);
    private Path place;

    @BeforeEach
    void prepare() throws IOException {
        place = Workplace.fresh(getClass());
    }

    @AfterEach
    void clear() throws IOException {
        Workplace.clear(place);
    }

    @ParameterizedTest
    @CsvSource({"KERNEL, 9", "KERNEL, 100", "LIBFUSE, 9", "LIBFUSE, 100"})
    void shouldAnswerReadsWhileChangesWait(Binding binding, int count) throws Exception {
        // given
        CountDownLatch waiting = new CountDownLatch(count);
        CountDownLatch majority = new CountDownLatch(1);
        for (int i = 1; i <= count; i++) {
            apply(new Mutation.Create(Location.of("" + i)));
        }
        Path mountPoint = Files.createDirectory(place.resolve("mnt"));
        Mount mount = mount(binding, mountPoint, new Order(waiting, majority));
        try {
            CompletableFuture<String> written =
                    CompletableFuture.supplyAsync(
                            () -> bash(WRITERS.formatted(ShellWord.of(mountPoint), count)));
            waiting.await();

            // when
            String read = bash("timeout 20 cat %s/.computed".formatted(ShellWord.of(mountPoint)));

            // then
            assertEquals("computed", read);
            majority.countDown();
            assertEquals(count + " text", written.get(10, TimeUnit.MINUTES));
        } finally {
            majority.countDown();
            mount.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KERNEL", "LIBFUSE"})
    void shouldKeepLargeWritesOutOfTheEngineUntilItHasRoom(Binding binding) throws Exception {
        // given: more than 4 MiB, in writes that neither binding splits
        int count = 72;
        CountDownLatch waiting = new CountDownLatch(count + 1);
        CountDownLatch majority = new CountDownLatch(1);
        for (int i = 0; i <= count; i++) {
            apply(new Mutation.Create(Location.of("" + i)));
        }
        Path mountPoint = Files.createDirectory(place.resolve("mnt"));
        Mount mount = mount(binding, mountPoint, new Order(waiting, majority));
        try {
            CompletableFuture<String> large =
                    CompletableFuture.supplyAsync(
                            () -> bash(LARGE_WRITERS.formatted(ShellWord.of(mountPoint), count)));
            Until.holds("all writes wait", () -> waitingWriteCount() == count);

            // when
            CompletableFuture<String> small =
                    CompletableFuture.supplyAsync(
                            () -> bash("echo text >> %s/0".formatted(ShellWord.of(mountPoint))),
                            task -> new Thread(task).start());
            Until.holds("the small write waits, too", () -> waitingWriteCount() == count + 1);

            // then
            Until.holds("64 large ones and it are in the engine", () -> waiting.getCount() <= 8);
            assertEquals(8, waiting.getCount());
            majority.countDown();
            assertEquals("", small.get() + large.get());
            assertEquals(count * (64L << 10) + "text\n".length(), tree.totalBytes());
        } finally {
            majority.countDown();
            mount.close();
        }
    }

    private static long waitingWriteCount() {
        return Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .filter(stack -> stack.contains("TreeOperations.admit"))
                .count();
    }

    private static String bash(String script) {
        return CommandRun.of("bash", "-c", script).out().strip();
    }

    private Mount mount(Binding binding, Path mountPoint, Sequencer order) throws IOException {
        TreeOperations operations =
                new TreeOperations(
                        () -> tree,
                        order,
                        Authors.NONE,
                        new VirtualFiles(List.of(new Computed())),
                        "node1",
                        0,
                        ChmodPolicy.STRICT);
        if (binding == Binding.LIBFUSE) {
            return FuseMount.mount(mountPoint, operations, true, 0, ChangeScope.SHARED);
        }
        return new KernelMounting(
                        operations,
                        order,
                        0,
                        ChangeScope.SHARED,
                        tree.listeners(),
                        Optional.empty(),
                        Optional.empty())
                .mount(mountPoint);
    }

    private synchronized Outcome apply(Mutation mutation) {
        long index = tree.appliedIndex() + 1;
        return tree.apply(new Entry(index, 1, 1, 0, System.currentTimeMillis(), mutation));
    }

    private static final class Computed implements VirtualFile {
        @Override
        public String name() {
            return ".computed";
        }

        @Override
        public byte[] content() {
            return "computed\n".getBytes();
        }
    }

    /** Orders changes once there is a majority. */
    private final class Order implements Sequencer {
        private final CountDownLatch waiting;
        private final CountDownLatch majority;

        Order(CountDownLatch waiting, CountDownLatch majority) {
            this.waiting = waiting;
            this.majority = majority;
        }

        @Override
        public Outcome submit(Mutation mutation, Author by) {
            waiting.countDown();
            try {
                majority.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            synchronized (WaitingChangesIT.this) {
                return apply(TreeState.decide(tree, mutation));
            }
        }

        @Override
        public boolean isWaiting() {
            return true;
        }
    }
}
