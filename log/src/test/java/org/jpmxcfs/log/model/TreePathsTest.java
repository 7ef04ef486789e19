package org.jpmxcfs.log.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TreePathsTest {
    @ParameterizedTest
    @CsvSource({
        "priv, true",
        "priv/storage/nas.pw, true",
        "nodes/a/priv, true",
        "nodes/a/priv/x, true",
        "nodes/a/pve-ssl.key, true",
        "nodes/a/pveproxy-ssl.key, true",
        "pve-www.key, true",
        "nodes/a/pve-ssl.key.tmp.4711, true",
        "nodes/a/pve-ssl.key~, true",
        "nodes/a/.pve-ssl.key.swp, true",
        "ceph/ceph.client.crash.keyring, true",
        "'', false",
        "private, false",
        "nodes/priv, false",
        "sub/priv, false",
        "nodes/a/pve-ssl.pem, false",
        "authkey.pub, false",
        "storage.cfg, false",
        "a.keyboard, false"
    })
    void shouldKnowSecretsByTheirPaths(String path, boolean isSecret) {
        assertEquals(isSecret, TreePaths.isSecret(path));
    }

    @Test
    void shouldDropEmptyComponentsThatWouldHideAPrivatePath() {
        assertEquals("nodes/a/priv", TreePaths.normalized("/nodes//a/priv/"));
    }
}
