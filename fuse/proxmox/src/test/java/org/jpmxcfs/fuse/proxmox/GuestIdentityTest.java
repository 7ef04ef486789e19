package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuestIdentityTest {
    private static final String IDENTITY = "rtime=1,uid=aaaaabbbbbcccccddddd";

    /** What Proxmox adds is in braces, with @ for the identity. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{meta: @\n}",
                "#text\n{meta: @\n}name: a\n",
                "memory: 1\n{meta: @\n}swap: 1\nlxc.cap.drop: x\n",
                "meta: ctime=1{,@},zone=new\n",
                "{meta: @\n}\n[old]\ncores: 1\n\n[new]\ncores: 1\n{meta: @\n}snaptime: 1\n",
                "{meta: @\n}\n[PENDING]\ncores: 1\n{meta: uid=eeeeefffffggggghhhhh\n}",
                "{meta: @\n\n[pve:pending]\nmeta: uid=eeeeefffffggggghhhhh\n}"
            })
    void shouldBeNoSettingAndReturnToItsPlace(String file) {
        String plain = file.replaceAll("\\{[^}]*}", "");
        String saved = file.replaceAll("[{}]", "").replace("@", IDENTITY);
        GuestIdentity identity = GuestIdentity.in(Names.toBytes(saved));

        assertEquals(Optional.of("aaaaabbbbbcccccddddd"), identity.uid());
        assertEquals(saved, identity.writtenInto(plain));
        assertEquals(read(plain).objects(), read(saved).objects());
        assertEquals(List.of(), read(saved).otherLines());
        String removed = GuestIdentity.NONE.writtenInto(saved);
        assertEquals(plain.strip(), removed.replace("[pve:pending]", "").strip());
    }

    private static ObjectFile read(String text) {
        return ObjectFile.read("nodes/a/lxc/100.conf", Optional.of(Names.toBytes(text)))
                .orElseThrow();
    }
}
