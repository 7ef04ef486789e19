package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MemberCopyTest {
    private TestMembers members;
    private Path machine;
    private Path elsewhere;
    private DataDirectory original;
    private DataDirectory copy;

    @BeforeEach
    void copyAStoppedMember(@TempDir Path directory) throws Exception {
        members = new TestMembers(directory);
        machine = runAndStop(members.found());
        elsewhere = members.machine("node1");
        original = TestMembers.data(machine);
        copy = TestMembers.data(elsewhere);
        Files.createDirectories(copy.path().getParent());
        FileTree.copy(original.path(), copy.path());
    }

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldRefuseACopyOfTheMachinesMemberWhileThatIsStopped() {
        String text = assertThrows(UserException.class, () -> check(copy, original)).getMessage();

        assertTrue(text.contains("is a copy of " + original), text);
        assertDoesNotThrow(() -> check(original, original));
    }

    @Test
    void shouldRefuseACopyOfAnyMemberThatRuns() throws Exception {
        members.start(machine, "node1");
        DataDirectory none = TestMembers.data(members.machine("empty"));

        String text = assertThrows(UserException.class, () -> check(copy, none)).getMessage();

        assertTrue(text.contains("is another jpmxcfs running as member node1?"), text);
    }

    @Test
    void shouldAcceptAMemberThatHasRunSinceItWasMoved() throws Exception {
        runAndStop(members.start(elsewhere, "node1"));

        assertDoesNotThrow(() -> check(copy, original));
    }

    @Test
    void shouldAcceptAMemberBesideThatOfAnotherCluster() throws Exception {
        DataDirectory other = TestMembers.data(runAndStop(members.found()));

        assertDoesNotThrow(() -> check(copy, other));
    }

    private Path runAndStop(Running member) throws Exception {
        Until.holds("it has quorum", member::isQuorate);
        members.stop(member);
        return member.machine;
    }

    private static void check(DataDirectory data, DataDirectory ofMachine) throws IOException {
        MemberCopy.refuse(StoredMember.of(data, "node1").orElseThrow(), data, ofMachine);
    }
}
