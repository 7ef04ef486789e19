package org.jpmxcfs.transport.corosync.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterMapTest {
    private final ThreeNodeCmap cmap = new ThreeNodeCmap();
    private final Corosync corosync = new Corosync(null, null, cmap, null, null);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nodelist.node.1.nodeid",
                "nodelist.node.2.name",
                "totem.config_version",
                "runtime.members.3.status"
            })
    void shouldUseNothingOfAReadingThatAnErrorHasCutShort(String key) throws Exception {
        try (ClusterMap map = new ClusterMap(corosync)) {
            cmap.errors.put(key, ResultCode.TRY_AGAIN);

            assertThrows(CorosyncCallException.class, map::refresh);

            assertEquals(ConfiguredCluster.UNKNOWN, map.cluster());
            cmap.errors.clear();
            assertTrue(map.refresh());
            assertEquals(List.of(1, 2, 3), ids(map));
        }
    }

    @Test
    void shouldTakeAValueOfAnotherTypeAsMissing() throws Exception {
        try (ClusterMap map = new ClusterMap(corosync)) {
            cmap.errors.put("totem.config_version", ResultCode.INVALID_PARAM);

            assertTrue(map.refresh());

            assertEquals(List.of(1, 2, 3), ids(map));
        }
    }

    private static List<Integer> ids(ClusterMap map) {
        return map.cluster().nodes().stream().map(ConfiguredCluster.Node::id).toList();
    }

    /** Has the ids of three nodes, and no other key. */
    private static final class ThreeNodeCmap implements LibCmap {
        private final Map<String, Integer> errors = new HashMap<>();

        @Override
        public int cmap_initialize(long[] handle) {
            return ResultCode.OK;
        }

        @Override
        public int cmap_finalize(long handle) {
            return ResultCode.OK;
        }

        @Override
        public int cmap_dispatch(long handle, int types) {
            return ResultCode.OK;
        }

        @Override
        public int cmap_get_string(long handle, String key, long[] text) {
            return errors.getOrDefault(key, ResultCode.NOT_EXIST);
        }

        @Override
        public int cmap_get_uint32(long handle, String key, int[] value) {
            value[0] = 1 + Integer.parseInt(key.replaceAll("\\D", ""));
            return errors.getOrDefault(key, value[0] <= 3 ? ResultCode.OK : ResultCode.NOT_EXIST);
        }

        @Override
        public int cmap_get_uint64(long handle, String key, long[] value) {
            return errors.getOrDefault(key, ResultCode.NOT_EXIST);
        }

        @Override
        public int cmap_track_add(
                long handle,
                String key,
                int types,
                Pointer function,
                Pointer context,
                long[] track) {
            return ResultCode.OK;
        }
    }
}
