package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KernelVersionTest {
    @ParameterizedTest
    @CsvSource({
        "4.19.0-27-amd64, false, false, NONE",
        "6.1.0-56-amd64, false, false, NONE",
        "6.5.13-5-pve, false, false, NONE",
        "6.6.0, true, false, NONE",
        "6.8.12-17-pve, true, false, NONE",
        "6.9.0, true, true, NONE",
        "6.12.117+deb13-amd64, true, true, NONE",
        "6.15.9, true, true, NONE",
        "6.16.0, true, true, DIRECTORIES",
        "6.17.13-1-pve, true, true, DIRECTORIES",
        "6.18.0, true, true, PRESENT",
        "7.0.2-6-pve, true, true, PRESENT",
        "7.3.0-rc1, true, true, PRESENT",
        "unknown, false, false, NONE"
    })
    void shouldKnowWhatTheKernelCanDo(
            String release, boolean isSupported, boolean canRepeatRequests, NameCaching names) {
        KernelVersion version = KernelVersion.of(release);

        assertEquals(isSupported, version.isSupported());
        assertEquals(canRepeatRequests, version.canRepeatRequests());
        assertEquals(names, NameCaching.of(version));
    }
}
