package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Direction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirewallRuleTest {
    @ParameterizedTest
    @CsvSource({"5410, true", "'22,5400:5420', true", "22, false", "'1:5409,5411:6000', false"})
    void shouldApplyOnlyToItsPorts(String ports, boolean applies) {
        FirewallFile names = FirewallFile.of("", Optional.empty());
        InetAddress host = InetAddress.getLoopbackAddress();

        FirewallRule rule = FirewallRule.parse("IN ACCEPT -p tcp -dport " + ports, names, false);

        assertEquals(
                applies, rule.appliesTo(new Connection(Direction.IN, host, host, 5410), names));
    }
}
