package org.jpmxcfs.fuse.cluster.rename;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member of a cluster of the program's own engine gets another name. */
@Tag("slow")
class RenamedMemberTest {
    private static final Set<String> CHANGES = Set.of("replace", "move", "delete");

    @TempDir Path dir;
    private TestMembers members;

    /** The command was killed. */
    private static final class KilledException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    @BeforeEach
    void prepare() {
        members = new TestMembers(dir);
    }

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldStayAMemberWhereverTheCommandWasKilled() throws Exception {
        // given two members that need each other for a majority, and one that is away
        Running other = members.found();
        Running renamed = members.join("node2", other);
        Running away = members.join("node3", other);
        for (String path : List.of("nodes", "nodes/node2", "nodes/node2/qemu-server")) {
            other.files.makeDirectory(path);
        }
        other.files.replace("nodes/node2/qemu-server/100.conf", "memory: 1\n".getBytes());
        other.files.replace("storage.cfg", "dir: local\n\tnodes node2\n".getBytes());
        members.stop(away);

        // when the command is killed after each of its changes
        int kills = 0;
        while (!changeOnce(renamed)) {
            kills++;
            other.files.replace("majority", new byte[kills]);
        }

        // then all was changed, and the member keeps its name while it runs
        other.files.replace("majority", "all".getBytes()); // then it has all earlier changes
        assertTrue(kills >= 3, kills + " kills");
        assertEquals("memory: 1\n", text(other, "nodes/berlin/qemu-server/100.conf"));
        assertEquals("dir: local\n\tnodes berlin\n", text(other, "storage.cfg"));
        assertEquals(Set.of("node1", "node2", "node3"), listed(other));

        // when its machine restarts before it has the new name
        members.stop(renamed);
        CommandRun stopped =
                CommandRun.of(
                        "node",
                        "rename",
                        "node2",
                        "berlin",
                        "--yes",
                        "--root=" + renamed.machine,
                        "--data-dir=" + TestMembers.data(renamed.machine));
        Running restarted = members.start(renamed.machine, "node2");

        // then
        assertEquals(1, stopped.status(), stopped::toString);
        assertTrue(
                stopped.err().contains("whose tree is changed while this node runs: start it"),
                stopped::toString);
        other.files.replace("majority", "restarted".getBytes());
        Until.holds(
                "what is left to do is reported",
                () ->
                        trouble(other)
                                .contains(
                                        "still runs as node2: run 'jpmxcfs node rename node2 berlin'"));
        assertEquals(Set.of("node1", "node2", "node3"), listed(other));

        // then the command can finish, although it has heard nothing of the member that is away
        NodeRename rename =
                new NodeRename(
                        "node2",
                        "berlin",
                        renamed.machine,
                        TestMembers.data(renamed.machine),
                        line -> {});
        assertEquals(
                List.of(),
                rename.plan(restarted.files, restarted.member.status().members()).obstacles());

        // when it starts with the new name
        members.stop(restarted);
        Running berlin = members.start(renamed.machine, "berlin");

        // then
        awaitNames(other);
        awaitNames(berlin);
        other.files.replace("majority", "renamed".getBytes());

        // when its machine has the old name again
        members.stop(berlin);
        UserException refused =
                assertThrows(UserException.class, () -> members.start(renamed.machine, "node2"));

        // then
        assertTrue(refused.getMessage().contains("start it with --node=berlin"), refused::toString);
        members.start(renamed.machine, "berlin");

        // when only a member is there that knows the old name
        members.stop(other);
        Running returned = members.start(away.machine, "node3");

        // then both have a majority
        returned.files.replace("majority", "returned".getBytes());
        awaitNames(returned);
    }

    /** Returns whether the tree was changed in all; otherwise it was killed after one change. */
    private static boolean changeOnce(Running member) throws IOException {
        AtomicInteger changes = new AtomicInteger();
        SharedFiles killed =
                (SharedFiles)
                        Proxy.newProxyInstance(
                                SharedFiles.class.getClassLoader(),
                                new Class<?>[] {SharedFiles.class},
                                (proxy, method, arguments) -> {
                                    // A lock that is left would only delay the next attempt.
                                    boolean isChange =
                                            CHANGES.contains(method.getName())
                                                    && !arguments[0].toString().contains("/lock/");
                                    if (isChange && changes.getAndIncrement() > 0) {
                                        throw new KilledException();
                                    }
                                    try {
                                        return method.invoke(member.files, arguments);
                                    } catch (InvocationTargetException e) {
                                        throw e.getCause();
                                    }
                                });
        try {
            new NodeRename(
                            "node2",
                            "berlin",
                            member.machine,
                            TestMembers.data(member.machine),
                            line -> {})
                    .changeSharedTree(killed);
            return true;
        } catch (KilledException e) {
            return false;
        }
    }

    private static void awaitNames(Running member) {
        Set<String> expected = Set.of("node1", "berlin", "node3");
        Until.holds(
                member.name + " has the new name in status and .members",
                () ->
                        expected.equals(listed(member))
                                && expected.equals(inStatus(member))
                                && trouble(member).isEmpty());
    }

    /** The names in {@code .members}. */
    private static Set<String> listed(Running member) {
        return Set.copyOf(
                member.member.membership().members().stream()
                        .map(MemberList.Member::name)
                        .toList());
    }

    private static Set<String> inStatus(Running member) {
        return Set.copyOf(
                member.member.status().members().stream().map(OrderStatus.Member::name).toList());
    }

    private static String trouble(Running member) {
        return member.member.status().cluster().trouble();
    }

    private static String text(Running member, String path) throws IOException {
        return new String(member.files.read(path).orElseThrow());
    }
}
