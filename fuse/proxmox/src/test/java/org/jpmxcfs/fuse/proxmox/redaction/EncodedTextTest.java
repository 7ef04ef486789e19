package org.jpmxcfs.fuse.proxmox.redaction;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodedTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pa:ss word",
                "pa%3Ass%20word",
                "pa\\u003ass word",
                "cGE6c3Mgd29yZA==",
                "eHBhOnNzIHdvcmQ=",
                "eHhwYTpzcyB3b3Jk"
            })
    void shouldFindAPasswordInEachStoredForm(String form) {
        assertTrue(new EncodedText("pa:ss word").isIn("note: " + form + "\n"));
        assertFalse(new EncodedText("pa;ss word").isIn("note: " + form + "\n"));
    }
}
