package org.jpmxcfs.fuse.proxmox.settings;

import static org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease.NEWEST_KNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxmoxReleaseTest {
    @TempDir private Path directory;

    @Test
    void shouldHintAtANewerRelease() throws IOException {
        String minor = NEWEST_KNOWN.major() + "." + (NEWEST_KNOWN.minor() + 10);
        String major = (NEWEST_KNOWN.major() + 1) + ".0";

        assertTrue(hintFor(minor).orElseThrow().startsWith("Proxmox VE " + minor + " is newer"));
        assertTrue(hintFor(major).orElseThrow().startsWith("Proxmox VE " + major + " is newer"));
    }

    @Test
    void shouldSayNothingOfAKnownReleaseOrWithoutProxmox() throws IOException {
        assertEquals(Optional.empty(), hintFor(NEWEST_KNOWN.toString()));
        assertEquals(Optional.empty(), hintFor("8.14"));
        assertEquals(Optional.empty(), hintFor("unknown"));
        assertEquals(Optional.empty(), ProxmoxRelease.hint(directory.resolve("missing.pm")));
    }

    private Optional<String> hintFor(String release) throws IOException {
        String text = "sub release {\n    return '%s';\n}\n".formatted(release);
        return ProxmoxRelease.hint(Files.writeString(directory.resolve("pvecfg.pm"), text));
    }
}
