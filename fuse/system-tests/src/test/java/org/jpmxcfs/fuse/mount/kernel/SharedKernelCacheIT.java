package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The same on a member of a cluster, where a client may wait for the other nodes. */
class SharedKernelCacheIT extends KernelCacheIT {
    @Override
    ChangeScope changes() {
        return ChangeScope.SHARED;
    }

    /** Where both names lead to one node, the kernel says by itself that it is done. */
    @ParameterizedTest
    @CsvSource({"dir, file", "'', empty"})
    void shouldRefuseARenameThatAnotherNodeMadeFirst(String directory, String name) {
        // given
        change(new Mutation.MakeDirectory(Location.of("empty")));
        String path = directory.isEmpty() ? name : directory + "/" + name;
        String moved = path + "-moved";
        String inode = client("stat -c %i " + path);
        Mutation faster = new Mutation.Rename(Location.of(path), Location.of(moved));
        served.changeBeforeLookup(directory, name + "-moved", faster);

        // when
        String rename = "perl -e 'print rename($ARGV[0], $ARGV[1]) ? 0 : $! + 0' ";
        String answer = client(rename + path + " " + moved);

        // then
        assertEquals("2", answer, "ENOENT");
        assertEquals(inode, client("stat -c %i " + moved));
    }

    /**
     * The kernel caches the names of files that were created through the mount, and also of locks.
     */
    @Test
    void shouldSeeAtOnceThatAnotherNodeRemovedANewFile() {
        // given
        client("mkdir -p priv/lock/mine dir/sub; echo mine >dir/made; stat priv/lock/mine dir/*");
        change(new Mutation.Create(Location.of("dir/next")));

        // when
        change(new Mutation.Delete(Location.of("priv/lock/mine")));
        change(new Mutation.Delete(Location.of("dir/sub")));
        change(new Mutation.Rename(Location.of("dir/next"), Location.of("dir/made")));

        // then
        String names = "priv/lock/mine dir/sub dir/made";
        assertEquals("dir/made 0", client("stat -c '%n %s' " + names + " 2>/dev/null"));
        assertEquals("again", client("mkdir priv/lock/mine dir/sub && echo again"));
    }

    /** If the answer were ESTALE, the kernel would create the file again. */
    @Test
    void shouldCreateAFileOnceEvenIfAnotherNodeRemovesIt() {
        // given
        served.changeBeforeOpen(new Mutation.Delete(Location.of("dir/once")));

        // when
        String answer = client("set -C; echo text >dir/once && echo made");

        // then
        assertEquals("made", answer);
        assertEquals("file", client("ls dir"));
        assertEquals("gone", client("stat dir/once 2>/dev/null || echo gone"));
    }

    @Test
    void shouldKeepAnOpenFileThatAnotherNodeRenames() throws IOException {
        // given
        change(new Mutation.MakeDirectory(Location.of("empty")));
        String script =
                "exec 3<dir/file 4>>dir/file; cd empty; echo ready; read; cat <&3; echo , mine >&4; echo new >new";
        Process held = startClient(script);
        assertEquals('r', held.getInputStream().read());

        // when
        change(new Mutation.Rename(Location.of("dir/file"), Location.of("dir/next")));
        change(new Mutation.Rename(Location.of("empty"), Location.of("other")));
        assertEquals("one", client("cat dir/next; ls other"));
        change(new Mutation.Write(Location.of("dir/next"), 0, "two".getBytes()));
        served.awaitTold();
        held.getOutputStream().write('\n');
        held.getOutputStream().flush();

        // then
        assertEquals("eady\ntwo", new String(held.getInputStream().readAllBytes()));
        assertEquals("two, mine\nnew", client("cat dir/next other/new"));
    }

    @Test
    void shouldShowEarlierChangesAfterAChangeEvenInALockedDirectory() throws Exception {
        // given
        change(new Mutation.MakeDirectory(Location.of("else")));
        look("stat dir/file dir/moved");
        CountDownLatch held = served.hold("waiting");
        CompletableFuture<String> waiting =
                CompletableFuture.supplyAsync(() -> client("mkdir dir/waiting && echo made"));
        served.awaitHeld();

        // when
        change(new Mutation.Rename(Location.of("dir/file"), Location.of("dir/moved")));
        CompletableFuture<String> seen =
                CompletableFuture.supplyAsync(
                        () -> client("mkdir else/done; stat -c %n dir/file dir/moved 2>/dev/null"));

        // then
        try {
            // The kernel looks up unknown names as soon as no client holds the directory.
            seen.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException asking) {
            // as it should be
        }
        held.countDown();
        assertEquals("dir/moved", seen.get(10, TimeUnit.MINUTES));
        assertEquals("made", waiting.get(10, TimeUnit.MINUTES));
    }
}
