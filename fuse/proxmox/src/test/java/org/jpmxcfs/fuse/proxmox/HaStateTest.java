package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HaStateTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"disarm":{"state":"disarmed","mode":"ignore"},"master_node":"a"} | true  | {"disarm":{"state":"disarmed","mode":"ignore"}}
                    {"disarm":{"state":"disarmed","mode":"freeze"}}                   | false | {"disarm":{"state":"disarmed","mode":"freeze"}}
                    {"disarm":{"state":"disarming","mode":"ignore"}}                  | false | {"disarm":{"state":"disarming","mode":"ignore"}}
                    {"master_node":"a"}                                               | false |
                    {"disarm":{"state":["disarmed"]}}                                 | false | {"disarm":{"state":["disarmed"]}}
                    {"disarm":                                                        | false |
                    """)
    void shouldKnowWhetherHaIsDisarmedAndKeepOnlyThatForOtherNodes(
            String state, boolean isDisarmed, String kept, @TempDir Path tree) throws IOException {
        Files.createDirectory(tree.resolve("ha"));
        Files.writeString(tree.resolve(HaState.PATH), state);
        MountedFiles files = new MountedFiles(tree);

        assertEquals(isDisarmed, HaState.isDisarmed(files));
        assertEquals(Optional.ofNullable(kept), HaState.withoutNodes(files).map(Names::ofBytes));
    }

    @ParameterizedTest(name = "the manager is on {0}, and has {1} on {2} in the state {3}")
    @CsvSource({
        "a, vm:100, b, fence, true",
        "a, ct:100, b, recovery, true",
        "a, vm:100, b, started, false",
        "a, vm:100, c, fence, false",
        "a, vm:101, b, fence, false",
        "c, vm:100, b, fence, false",
        "a, vm:100, b, not\"json, false",
    })
    void shouldSeeARecoveryOnlyByTheManagerAndFromTheFencedNode(
            String manager, String service, String node, String state, boolean isRecovering) {
        String json =
                "{\"master_node\":\"%s\",\"service_status\":{\"%s\":{\"node\":\"%s\",\"state\":\"%s\"}}}"
                        .formatted(manager, service, node, state);

        assertEquals(
                isRecovering,
                HaState.isRecovering(
                        Names.toBytes(json), "a", GuestPath.parse("nodes/b/lxc/100.conf")));
    }
}
