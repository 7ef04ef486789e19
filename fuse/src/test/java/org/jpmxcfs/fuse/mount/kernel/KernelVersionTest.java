package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KernelVersionTest {
    @ParameterizedTest
    @CsvSource({
        "4.19.0-27-amd64, false, true, false, false",
        "6.1.0-56-amd64, false, true, false, false",
        "6.5.13-5-pve, false, true, false, false",
        "6.6.0, true, true, false, false",
        "6.8.12-17-pve, true, true, false, false",
        "6.12.117+deb13-amd64, true, true, true, false",
        "6.15.9, true, true, true, false",
        "6.16.0, true, true, true, true",
        "6.18.44, true, true, true, true",
        "6.19.0, true, false, true, true",
        "7.1.9, true, false, true, true",
        "7.2.13+deb14-cloud-amd64, true, true, true, true",
        "7.3.0-rc1, true, false, true, true",
        "unknown, false, false, false, false"
    })
    void shouldKnowWhatTheKernelCanDo(
            String release,
            boolean isSupported,
            boolean awaitsLookups,
            boolean canRepeatRequests,
            boolean hasEpochs) {
        KernelVersion version = KernelVersion.of(release);

        assertEquals(isSupported, version.isSupported());
        assertEquals(awaitsLookups, version.awaitsLookups());
        assertEquals(canRepeatRequests, version.canRepeatRequests());
        assertEquals(hasEpochs, version.hasEpochs());
    }
}
