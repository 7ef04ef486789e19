package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the kernel is answered and notified of while other nodes change the tree. */
class KernelMountTest {
    private static final long LONG = 2_000; // ms, after which no client counts as recent

    private static FakeKernel kernel(ChangeScope changes) throws IOException {
        FakeKernel kernel = new FakeKernel(changes);
        kernel.change(new Mutation.Create(Location.of("old")));
        write(kernel, "first");
        kernel.pass(LONG);
        return kernel;
    }

    private static void write(FakeKernel kernel, String text) {
        kernel.change(new Mutation.Write(Location.of("old"), 0, text.getBytes()));
    }

    private static void rename(FakeKernel kernel, String from, String to) {
        kernel.change(new Mutation.Rename(Location.of(from), Location.of(to)));
    }

    @Test
    void shouldShowAChangeToAClientThatHasTheFileOpen() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long file = kernel.lookUp("old");
            long reader = kernel.open(file);

            // when
            write(kernel, "other");

            // then
            assertEquals("other", kernel.read(file, reader));
            assertEquals(Set.of(file), kernel.invalidated());
        }
    }

    /** From Linux 7.2 on, this spares a request for each change in the directory. */
    @Test
    void shouldLetTheKernelKeepTheAttributesOfABusyDirectoryUntilTheyChange() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            kernel.change(new Mutation.MakeDirectory(Location.of("dir")));
            long directory = kernel.lookUp("dir");

            // when
            kernel.change(new Mutation.Create(Location.of("dir/file")));

            // then
            assertEquals(Reply.FOREVER, kernel.statusSeconds("dir"));
            assertEquals(Set.of(), kernel.invalidated());
            kernel.changeModes();
            assertEquals(Set.of(directory), kernel.invalidated());
        }
    }

    /** This spares {@code ls -l} a request for each name. */
    @Test
    void shouldListNodesWithTheirNamesAndInvalidateThem() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.OWN)) {
            // when
            long listed = kernel.firstListed();
            write(kernel, "other");

            // then
            assertEquals(Set.of(listed), kernel.invalidated());
            assertEquals(kernel.lookUp("old"), listed);
        }
    }

    @Test
    void shouldLetTheKernelKeepTheAttributesOfAFileThatItHasJustCreated() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.OWN)) {
            kernel.create("new");

            assertEquals(Reply.FOREVER, kernel.statusSeconds("new"));
        }
    }

    @Test
    void shouldGetANewIdUnderAnotherName() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long old = kernel.lookUp("old");
            rename(kernel, "old", "new");

            // when
            long renamed = kernel.lookUp("new");

            // then
            assertNotEquals(old, renamed);
            assertEquals(renamed, kernel.lookUp("new"));
            assertEquals("first", kernel.read(renamed, kernel.open(renamed)));
            rename(kernel, "new", "old");
            assertEquals(old, kernel.lookUp("old"));
            kernel.invalidated();
            kernel.pass(LONG);
            kernel.getAttributes(old);
            kernel.getAttributes(renamed);
            write(kernel, "other");
            assertEquals(Set.of(old, renamed), kernel.invalidated());
        }
    }

    @Test
    void shouldFindFilesInADirectoryWithANewId() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            kernel.change(new Mutation.MakeDirectory(Location.of("dir")));
            long directory = kernel.lookUp("dir");
            rename(kernel, "dir", "moved");
            kernel.change(new Mutation.Create(Location.of("moved/file")));

            // when
            long moved = kernel.lookUp("moved");

            // then
            assertNotEquals(directory, moved);
            assertEquals(kernel.lookUp(directory, "file"), kernel.lookUp(moved, "file"));
            assertTrue(kernel.lookUp(moved, "file") > 0);
        }
    }

    @Test
    void shouldKeepANodeUntilTheKernelForgetsIt() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long old = kernel.lookUp("old");
            rename(kernel, "old", "new");
            long renamed = kernel.lookUp("new");
            kernel.lookUp("new");
            kernel.invalidated();

            // when
            kernel.forget(old, 1);
            kernel.forget(renamed, 1);

            // then
            assertEquals(-Errnos.ESTALE, kernel.getAttributes(old));
            assertEquals(renamed, kernel.lookUp("new"));
            kernel.changeModes();
            assertEquals(Set.of(renamed), kernel.invalidated());
            assertEquals(renamed, kernel.lookUp("new"));
            kernel.forget(renamed, 3);
            assertEquals(-Errnos.ESTALE, kernel.getAttributes(renamed));
            kernel.changeModes();
            assertEquals(Set.of(), kernel.invalidated());
            assertEquals(old, kernel.lookUp("new"));
        }
    }

    @Test
    void shouldKeepItsIdWhenTheKernelMovesIt() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long file = kernel.lookUp("old");

            // when
            int result = kernel.rename("old", "new");

            // then
            assertEquals(0, result);
            assertEquals(file, kernel.lookUp("new"));
            rename(kernel, "new", "old");
            assertNotEquals(file, kernel.lookUp("old"));
        }
    }

    /** Otherwise the file would begin with one text and end with the other. */
    @Test
    void shouldTruncateAFileThatAnotherNodeHasCreatedFirst() throws IOException {
        for (ChangeScope changes : new ChangeScope[] {ChangeScope.SHARED, ChangeScope.OWN}) {
            try (FakeKernel kernel = kernel(changes)) {
                assertEquals(0, kernel.create("old"));

                long file = kernel.lookUp("old");
                assertEquals("", kernel.read(file, kernel.open(file)));
            }
        }
    }

    /** The target could appear between a check and the rename. */
    @Test
    void shouldRefuseToRenameWithoutReplacingWhereOtherNodesCreateFiles() throws IOException {
        try (FakeKernel cluster = kernel(ChangeScope.SHARED)) {
            assertEquals(-Errnos.EINVAL, cluster.renameWithoutReplacing("old", "new"));
        }
        try (FakeKernel alone = kernel(ChangeScope.OWN)) {
            assertEquals(0, alone.renameWithoutReplacing("old", "new"));
            alone.change(new Mutation.Create(Location.of("old")));
            assertEquals(-Errnos.EEXIST, alone.renameWithoutReplacing("new", "old"));
        }
    }

    @Test
    void shouldServeAFileThatWasReplacedAfterItWasOpened() throws IOException {
        for (long sinceOpened : new long[] {0, LONG}) {
            try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
                // given
                kernel.change(new Mutation.Create(Location.of("new")));
                long old = kernel.lookUp("old");
                long reader = kernel.open(old);
                kernel.pass(sinceOpened);

                // when
                rename(kernel, "new", "old");

                // then
                assertEquals(0, kernel.getAttributes(old));
                assertEquals("first", kernel.read(old, reader));
            }
        }
    }

    @Test
    void shouldServeAnOpenFileWhoseRemovalIsReportedLate() throws Exception {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            long old = kernel.lookUp("old");
            long reader = kernel.open(old);

            Thread removing = kernel.changeAndStall(new Mutation.Delete(Location.of("old")), 300);
            String read = kernel.read(old, reader);
            removing.join();

            assertEquals("first", read);
        }
    }

    @Test
    void shouldServeAnOpenFileThatATransferReplaces() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            long old = kernel.lookUp("old");
            long reader = kernel.open(old);

            transfer(kernel, new Transfer.Dropped(new long[] {old}), file(old + 7, "old", "next"));

            assertEquals("first", kernel.read(old, reader));
            assertEquals("next", read(kernel, "old"));
        }
    }

    /** Trees that have diverged give one inode to different files. */
    @Test
    void shouldNotServeAnotherFileThatGetsTheInodeOfAnOpenOne() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            long old = kernel.lookUp("old");
            long reader = kernel.open(old);

            transfer(kernel, file(old, "empty", ""), file(old + 7, "old", "next"));

            assertEquals("first", kernel.read(old, reader));
            assertEquals("", read(kernel, "empty"));
            rename(kernel, "empty", "old");
            assertEquals("", read(kernel, "old"));
            kernel.change(new Mutation.Delete(Location.of("old")));
            assertEquals("first", kernel.read(old, reader));
        }
    }

    @Test
    void shouldNotServeAnotherFileToAClientThatOpensDuringATransfer() throws Exception {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long old = kernel.lookUp("old");
            Transfer[] rows = {file(old, "empty", ""), file(old + 7, "old", "next")};
            CompletableFuture<Void> reported = kernel.stallAfterDisplacement(200);
            CompletableFuture<Void> transfer =
                    CompletableFuture.runAsync(() -> transfer(kernel, rows));
            reported.get();

            // when
            long node = kernel.lookUp("old");
            long reader = kernel.open(node);
            transfer.get();

            // then
            assertEquals("next", kernel.read(node, reader));
        }
    }

    private static String read(FakeKernel kernel, String name) {
        long node = kernel.lookUp(name);
        return kernel.read(node, kernel.open(node));
    }

    private static Transfer.Row file(long inode, String name, String text) {
        return new Transfer.Row(inode, 0, inode, 2, 0, false, name, text.getBytes());
    }

    private static void transfer(FakeKernel kernel, Transfer... parts) {
        kernel.change(new Transfer.Begun(Transfer.Source.NODE, 2, 20, "synchronisation"));
        for (Transfer part : parts) {
            kernel.change(part);
        }
        kernel.change(new Transfer.Committed(RemovedContent.ofSize(32))); // any tree matches it
    }

    @Test
    void shouldEvictAFileThatLostItsNameUnlessItIsInUse() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long file = kernel.lookUp("old");
            long reader = kernel.open(file);
            kernel.pass(LONG);
            rename(kernel, "old", "new");
            assertEquals(Set.of(), kernel.evicted());
            kernel.release(file, reader);
            rename(kernel, "new", "old");
            kernel.pass(LONG);
            assertEquals(file, kernel.lookUp("old"));
            kernel.pass(LONG);

            // when
            rename(kernel, "old", "new");

            // then
            assertEquals(Set.of(file), kernel.evicted());
            assertEquals(-Errnos.ESTALE, kernel.open(file));
            rename(kernel, "new", "old");
            assertNotEquals(file, kernel.lookUp("old"));
        }
    }

    /**
     * On a busy machine that takes longer than the tenth of a second after which files are kept.
     */
    @Test
    void shouldKeepARemovedFileForAClientThatHasJustLookedItUp() throws IOException {
        assertEquals("first", readAfterRemoval(900));
        assertEquals("gone", readAfterRemoval(1_100));
    }

    @Test
    void shouldSetAttributesOfARemovedFileThatIsOpen() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.OWN)) {
            long node = openAndRemove(kernel, "held")[0];

            assertEquals(1234, kernel.setAttributes(node, 1234));
        }
    }

    private static String readAfterRemoval(long millisAfterLookup) throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.OWN)) {
            long file = kernel.lookUp("old");
            kernel.pass(millisAfterLookup);
            kernel.change(new Mutation.Delete(Location.of("old")));
            long handle = kernel.open(file);
            return handle == -Errnos.ESTALE ? "gone" : kernel.read(file, handle);
        }
    }

    /**
     * Opens a new file of the largest size, which another node removes. Returns node and handle.
     */
    private static long[] openAndRemove(FakeKernel kernel, String name) {
        kernel.change(new Mutation.Create(Location.of(name)));
        kernel.change(new Mutation.Truncate(Location.of(name), Limits.FILE_BYTES_MAX));
        long node = kernel.lookUp(name);
        long handle = kernel.open(node);
        kernel.change(new Mutation.Delete(Location.of(name)));
        return new long[] {node, handle};
    }

    @Test
    void shouldDiscardTheOldestRemovedFileOnlyIfTooManyBytesAreInUse() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            int count = KernelCache.REMOVED_BYTES_MAX / Limits.FILE_BYTES_MAX;
            long old = kernel.lookUp("old");
            long reader = kernel.open(old);
            kernel.change(new Mutation.Delete(Location.of("old")));

            // when, then
            for (int i = 0; i < count; i++) {
                long[] file = openAndRemove(kernel, "closed" + i);
                kernel.release(file[0], file[1]);
                kernel.forget(file[0], 1);
            }
            assertEquals("first", kernel.read(old, reader));
            for (int i = 0; i < count; i++) {
                long[] file = openAndRemove(kernel, "held" + i);
                assertEquals("\0".repeat(100), kernel.read(file[0], file[1]));
            }
            assertEquals("", kernel.read(old, reader));
        }
    }

    @Test
    void shouldReadAListingAgainThatOtherOpenDirectoriesHaveEvicted() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            int names = 2000;
            for (int i = 0; i < names; i++) {
                kernel.change(new Mutation.Create(Location.of("file" + i)));
            }
            long first = kernel.beginListing();
            long afterLastFile = kernel.lookUp("file" + (names - 1)) + 1;
            kernel.change(new Mutation.Create(Location.of("later")));
            assertFalse(kernel.listFrom(first, afterLastFile).contains("later"));

            // when
            int listingBytes = names * DirectoryRequests.ENTRY_BYTES;
            for (int i = 0; i <= DirectoryRequests.LISTING_BYTES_MAX / listingBytes; i++) {
                kernel.beginListing();
            }

            // then
            assertTrue(kernel.listFrom(first, afterLastFile).contains("later"));
        }
    }

    @Test
    @Tag("slow")
    void shouldLeaveDescriptorsToRootWhenAnotherUserHasTooMany() throws IOException {
        try (FakeKernel kernel = kernel(ChangeScope.SHARED)) {
            // given
            long file = kernel.lookUp("old");
            kernel.actAs(33);
            for (int i = 0; i < FileRequests.OPEN_COUNT_MAX; i++) {
                kernel.open(file);
            }

            // when, then
            assertEquals(-Errnos.ENFILE, kernel.open(file));
            kernel.actAs(0);
            for (int i = 0; i < FileRequests.OPEN_COUNT_MAX; i++) {
                assertNotEquals(-Errnos.ENFILE, kernel.open(file));
            }
            assertEquals(-Errnos.ENFILE, kernel.open(file));
        }
    }
}
