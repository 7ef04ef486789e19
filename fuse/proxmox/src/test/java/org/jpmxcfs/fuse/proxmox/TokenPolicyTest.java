package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenPolicyTest {
    private static final Instant NOW = Instant.ofEpochSecond(100_000);

    /** A token is given as {@code EXPIRY:PRIVSEP}. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    require-expiry=1;               ;    0:1; it never expires
                    require-expiry=0;               ;    0:1;
                    require-expiry=1;            0:1;    0:0;
                    max-lifetime=9000;              ;    0:1; it never expires
                    max-lifetime=9000;              ; 109000:1;
                    max-lifetime=9000;              ; 119000:1; it expires later than max-lifetime allows
                    disallow-expiry-extension=1; 5:1;    6:1; its lifetime is extended
                    disallow-expiry-extension=1; 5:1;    0:1; its lifetime is extended
                    disallow-expiry-extension=1; 0:1;    6:1;
                    disallow-expiry-extension=1;    ;    0:1;
                    require-privilege-separation=1; 0:1; 0:0; it has no privilege separation
                    require-privilege-separation=1; 0:0; 5:0;
                    require-privilege-separation=on,require-expiry=1; ; :; it never expires, and it has no privilege separation
                    """)
    void shouldNameWhatProxmoxWouldRefuse(
            String options, String before, String after, String reason) {
        assertEquals(
                reason == null
                        ? List.of()
                        : List.of("token root@pam!ci violates token-policy: " + reason),
                new TokenPolicy(options).violatedBy(users(before), users(after), NOW));
    }

    @Test
    void shouldGiveAHintForAnOlderToken() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        files.put("datacenter.cfg", Names.toBytes("token-policy: require-expiry=1\n"));
        files.put("user.cfg", users("0:1").orElseThrow());

        assertEquals(
                List.of(
                        "hint: user.cfg, token root@pam!ci: violates token-policy: it never expires"),
                ConfigCheck.of(files, "a").stream().map(it -> it.finding().line()).toList());
    }

    private static Optional<byte[]> users(String token) {
        return Optional.ofNullable(token)
                .map(it -> Names.toBytes("token:root@pam!ci:" + it + "::\n"));
    }
}
