package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.Attributes;

/**
 * Clients of a mount beside changes of another node. Once the notices are sent, the kernel has
 * nothing stale. Each version of the two files has a size of its own.
 */
final class KernelCacheRaces {
    private static final String FILE = "file";
    private static final String OTHER = "other";

    static {
        Racers.unchecked(() -> Class.forName(FakeKernel.class.getName())); // a thread of jnr-ffi
    }

    private final CachingKernel kernel = new CachingKernel();
    private final Notifier notifier = new Notifier(kernel);
    private final ServedTree tree;
    private long nanos;

    KernelCacheRaces() throws IOException {
        // Everything counts as quiet at once, so the kernel may cache as much as it ever may.
        tree =
                FakeKernel.serve(
                        ChangeScope.SHARED,
                        kernel,
                        notifier,
                        () -> nanos += KernelCache.QUIET_NANOS);
        kernel.attach(tree.served());
        change(new Mutation.Create(Location.of(FILE)));
        change(new Mutation.Create(Location.of(OTHER)));
        resize(OTHER, 100);
    }

    private void change(Mutation mutation) {
        tree.change(mutation);
    }

    private void resize(String name, long size) {
        change(new Mutation.Truncate(Location.of(name), size));
    }

    private void replace() {
        change(new Mutation.Rename(Location.of(OTHER), Location.of(FILE)));
    }

    private void look() {
        kernel.size(FILE);
    }

    private void assertNothingStale() {
        assertTrue(Polling.await(Duration.ofMillis(500), notifier::areNodesUpToDate));
        for (String name : List.of(FILE, OTHER)) {
            Attributes found = tree.tree().find(name);
            assertEquals(
                    found == null ? CachingKernel.MISSING : found.size(), kernel.size(name), name);
        }
        assertTrue(notifier.stop());
    }

    @Race(schedules = 60)
    void shouldShowAChangeDuringTheFirstLookup() throws InterruptedException {
        Racers.together(this::look, () -> resize(FILE, 1));

        assertNothingStale();
    }

    @Race(schedules = 30)
    void shouldShowAChangeDuringTheNoticeOfTheLast() throws InterruptedException {
        look();
        resize(FILE, 1);

        Racers.together(this::look, () -> resize(FILE, 2));

        assertNothingStale();
    }

    @Race(schedules = 15)
    void shouldShowAChangeWhileTheKernelForgetsTheNode() throws InterruptedException {
        look();

        Racers.together(kernel::dropCaches, this::look, this::look, () -> resize(FILE, 1));

        assertNothingStale();
    }

    @Race(schedules = 20)
    void shouldShowAFileThatIsReplacedDuringALookup() throws InterruptedException {
        Racers.together(this::look, () -> kernel.size(OTHER), this::replace);

        assertNothingStale();
    }

    @Race(schedules = 15)
    void shouldShowAFileThatIsReplacedLongAfterALookup() throws InterruptedException {
        look();
        nanos += Duration.ofMinutes(1).toNanos(); // so that it is evicted

        Racers.together(this::look, kernel::dropCaches, this::replace);

        assertNothingStale();
    }

    @Race(schedules = 15)
    void shouldShowAChangeBesideOneOfTheMount() throws InterruptedException {
        look();

        Racers.together(() -> kernel.truncate(FILE, 1), this::look, () -> resize(FILE, 2));

        assertNothingStale();
    }

    @Race(schedules = 15)
    void shouldShowARenameBesideOneOfTheMount() throws InterruptedException {
        look();
        kernel.size(OTHER);

        Racers.together(() -> kernel.rename(FILE, OTHER), this::replace);

        assertNothingStale();
    }

    /** Proxmox relies on this: it takes a lock, then reads what the last holder has written. */
    @Race(schedules = 10)
    void shouldShowEarlierChangesToTheHolderOfALock() throws InterruptedException {
        look();
        kernel.slowDownNotices();

        Racers.together(
                this::look,
                () -> {
                    resize(FILE, 1);
                    kernel.makeDirectory("lock");
                    assertEquals(1, kernel.size(FILE));
                });

        assertNothingStale();
    }
}
