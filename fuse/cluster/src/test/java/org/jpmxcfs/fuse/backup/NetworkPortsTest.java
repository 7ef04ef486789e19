package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkPortsTest {
    @Test
    void shouldFindPortsThatTheMachineLacks(@TempDir Path root) throws Exception {
        // given
        Files.createDirectories(root.resolve("etc/network"));
        Files.createDirectories(root.resolve("sys/class/net/enp3s0"));
        Files.writeString(
                root.resolve("etc/network/interfaces"),
                """
                auto lo
                iface lo inet loopback
                iface nic0 inet manual
                auto vmbr0
                iface vmbr0 inet static
                \tbridge-ports nic0 enp3s0.5
                \tbond-slaves none
                """);

        // then
        assertEquals(List.of("nic0"), NetworkPorts.missing(root));
        assertEquals(List.of(), NetworkPorts.missing(root.resolve("etc")));
    }

    @Test
    void shouldCountAPortThatALinkFileNamesAtTheNextBoot(@TempDir Path root) throws Exception {
        // given
        Path links = Files.createDirectories(root.resolve("usr/local/lib/systemd/network"));
        String link = "[Match]\nMACAddress=02:00:00:00:00:0%s\nType=ether\n\n[Link]\nName=%s\n";
        Files.writeString(links.resolve("50-pmx-nic0.link"), link.formatted("A", "nic0"));
        Files.writeString(links.resolve("50-pmx-nic1.link"), link.formatted("B", "nic1"));
        Path card = Files.createDirectories(root.resolve("sys/class/net/enp3s0"));
        Files.writeString(card.resolve("address"), "02:00:00:00:00:0a\n");
        Path network = Files.createDirectories(root.resolve("etc/network"));
        Files.writeString(network.resolve("interfaces"), "\tbond-slaves nic0 nic1\n");

        // then
        assertEquals(List.of("nic1"), NetworkPorts.missing(root));
    }
}
