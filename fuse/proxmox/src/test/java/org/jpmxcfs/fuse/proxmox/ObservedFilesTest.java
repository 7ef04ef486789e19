package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObservedFilesTest {
    @TempDir private Path directory;

    @Test
    void shouldNameOnlyTheFilesThatANewerVersionHasAdded() throws IOException {
        String module =
                """
                my $other = { 'no-file.cfg' => 1 };
                my $observed = {
                    'storage.cfg' => 1,
                    '/qemu-server/' => 1,
                    'later.cfg' => 1,
                    'sdn/vrfs.cfg' => 1,
                    '../outside' => 1,
                    'with a blank' => 1,
                };
                """;

        assertEquals(List.of("later.cfg", "sdn/vrfs.cfg"), unknownIn(module));
    }

    @Test
    void shouldNameNoneWhereTheListIsMissing() throws IOException {
        assertEquals(List.of(), unknownIn("package PVE::Cluster;"));
        assertEquals(List.of(), ObservedFiles.unknown(directory.resolve("missing")));
    }

    private List<String> unknownIn(String module) throws IOException {
        return ObservedFiles.unknown(Files.writeString(directory.resolve("Cluster.pm"), module));
    }
}
