package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.rename.NodeRename;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** A renaming that was killed when the node ran already under its new name. */
@LongTest(Subject.SERVICE)
class NodeRenameIT {
    @Test
    void shouldFinishOnceWhatWasKilledBeforeTheOtherServicesWereRestarted() throws IOException {
        try (Daemon daemon = Daemon.of(NodeRenameIT.class)) { // it is node1
            // given
            Path machine = Files.createDirectories(daemon.beside("machine"));
            DataDirectory data = new DataDirectory(daemon.data());
            new NodeRename("old", "node1", machine, data, line -> {}).changeMachine();
            daemon.start();

            // when
            CommandRun other = rename("older", daemon, machine);
            CommandRun finished = rename("old", daemon, machine);
            CommandRun again = rename("old", daemon, machine);

            // then
            assertTrue(other.err().contains("nothing has the name older"), other::toString);
            finished.requireSuccess();
            String line = "Proxmox's services: restart as node1";
            assertTrue(finished.out().contains(line), finished::toString);
            assertEquals(1, again.status(), again::toString);
            assertTrue(again.err().contains("nothing has the name old:"), again::toString);
        }
    }

    private static CommandRun rename(String from, Daemon daemon, Path machine) {
        return InProcess.run(
                "node",
                "rename",
                from,
                "node1",
                "--yes",
                "--root=" + machine,
                "--data-dir=" + daemon.data());
    }
}
