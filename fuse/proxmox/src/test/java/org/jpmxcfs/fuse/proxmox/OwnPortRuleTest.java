package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;

class OwnPortRuleTest {
    private static final String OWN =
            "IN ACCEPT -source 10.0.0.0/24 -p tcp -dport 5410 -log nolog\n";

    @Test
    void shouldMissOnlyARuleOfItsOwnForm() {
        assertTrue(OwnPortRule.isLost(rules(OWN), rules("|" + OWN)));
        assertTrue(OwnPortRule.isLost(rules(OWN), Optional.empty()));
        assertFalse(OwnPortRule.isLost(rules(OWN + "IN DROP\n"), rules(OWN)));
    }

    private static Optional<byte[]> rules(String lines) {
        return Optional.of(Names.toBytes("[RULES]\n" + lines));
    }
}
