package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundPathsTest {
    @ParameterizedTest
    @CsvSource({
        "priv/lock/ha_manager_lock, EPHEMERAL",
        "nodes/a/lrm_status, EPHEMERAL",
        "nodes/a/lrm_status.tmp.4711, EPHEMERAL",
        "ha/manager_status, EPHEMERAL",
        "ha/crm_commands, EPHEMERAL",
        "priv/lock, SERVICE",
        "priv/jpmxcfs/trial/due, SERVICE",
        "priv/jpmxcfs/tokens, SERVICE",
        "priv/jpmxcfs/tokens/robot, CONFIGURATION",
        "priv/jpmxcfs/invitations/b, CONFIGURATION",
        "authkey.pub.old, SERVICE",
        "sdn/.lock, SERVICE",
        "cluster-id, SERVICE",
        "virtual-guest/used-guest-ids, SERVICE",
        "virtual-guest/cpu-models.conf, CONFIGURATION",
        "storage.cfg~, EDITOR",
        "nodes/a/qemu-server/.100.conf.swp, EDITOR",
        "'#storage.cfg#', EDITOR",
        "storage.cfg, CONFIGURATION",
        "ha/resources.cfg, CONFIGURATION",
        "priv/storage/a.pw, CONFIGURATION",
        "nodes/a/lrm_status/below, CONFIGURATION",
        "nodes/a~/config, CONFIGURATION",
    })
    void shouldTellConfigurationFromWhatIsBesideIt(String path, String kind) {
        String found =
                BackgroundPaths.isEphemeral(path)
                        ? "EPHEMERAL"
                        : BackgroundPaths.isOfServices(path)
                                ? "SERVICE"
                                : BackgroundPaths.isAny(path) ? "EDITOR" : "CONFIGURATION";
        assertEquals(kind, found);
    }
}
