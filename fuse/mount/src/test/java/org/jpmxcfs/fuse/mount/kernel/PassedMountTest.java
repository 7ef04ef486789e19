package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.junit.jupiter.api.Test;

class PassedMountTest {
    private static final PassedMount MOUNT =
            new PassedMount(
                    "/etc/pve",
                    "29",
                    new Negotiation(45, 0x18_4044_7029L),
                    NameCaching.PRESENT,
                    false,
                    false,
                    List.of(
                            new PassedMount.Node(1, 1, 0, 1, 0, null, null),
                            new PassedMount.Node(
                                    7,
                                    7,
                                    0,
                                    2,
                                    1,
                                    new Name(1, "f\u00fc"),
                                    new RemovedNode(7, false, 99, new byte[] {'x'}))),
                    List.of(new byte[] {'a'}));

    /** A process of one version reads what another version has written, or refuses it. */
    private static final String FORM =
            """
            {"point":"/etc/pve","mountId":"29","agreed":{"minor":45,"flags":104157442089},\
            "names":"PRESENT","isMember":false,"isKilled":false,"nodes":[\
            {"id":1,"inode":1,"nameKey":0,"lookups":1,"opens":0,\
            "name":null,"left":null},\
            {"id":7,"inode":7,"nameKey":0,"lookups":2,"opens":1,\
            "name":{"directory":1,"name":"f\u00fc"},\
            "left":{"inode":7,"isDirectory":false,"mtime":99,"content":"eA=="}}],\
            "answers":["YQ=="]}\
            """;

    @Test
    void shouldKeepItsForm() throws IOException {
        assertEquals(FORM, new String(MOUNT.toBytes(), StandardCharsets.UTF_8));
        assertEquals(FORM, new String(PassedMount.of(MOUNT.toBytes()).toBytes(), "UTF-8"));
    }

    @Test
    void shouldRefuseANodeThatIsCutOff() {
        byte[] part = Arrays.copyOf(MOUNT.nodes().get(1).toBytes(), 20);

        assertThrows(IOException.class, () -> PassedMount.Node.of(part));
    }

    @Test
    void shouldRefuseAnotherFormAndWhatIsCutOff() throws IOException {
        byte[] bytes = MOUNT.toBytes();
        for (int size = 0; size < bytes.length; size++) {
            byte[] part = Arrays.copyOf(bytes, size);
            assertThrows(IOException.class, () -> PassedMount.of(part));
        }
        for (String other :
                List.of(
                        "jpm\1\0\b/etc/pve", // before it was JSON
                        FORM.replace("PRESENT", "ALL"), // the kernel has cached missing names
                        FORM.replace("\"opens\"", "\"opened\""),
                        FORM.replace(",\"opens\":1", ""))) {
            IOException refusal =
                    assertThrows(IOException.class, () -> PassedMount.of(other.getBytes()));
            assertTrue(
                    refusal.getMessage().matches("\\p{Print}+ version of jpmxcfs"),
                    refusal.getMessage());
        }
    }
}
