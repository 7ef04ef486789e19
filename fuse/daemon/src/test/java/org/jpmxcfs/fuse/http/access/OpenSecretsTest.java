package org.jpmxcfs.fuse.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;

class OpenSecretsTest {
    private long nowNanos = Long.MAX_VALUE - 1; // the clock may overflow
    private final OpenSecrets<Author> codes = OpenSecrets.ofCodes(() -> nowNanos);

    @Test
    void shouldRefuseALoginLinkAfterFiveMinutes() {
        assertTrue(codes.add(Secret.hash("code"), Author.UNKNOWN));

        nowNanos += Duration.ofMinutes(5).toNanos() - 1;
        assertEquals(Optional.of(Author.UNKNOWN), codes.find("code"));

        nowNanos++;
        assertEquals(Optional.empty(), codes.find("code"));
        assertEquals(Optional.empty(), codes.remove("code"));
    }

    @Test
    void shouldAcceptALoginLinkOnceAndNotItsHash() {
        codes.add(Secret.hash("code"), Author.UNKNOWN);

        assertEquals(Optional.empty(), codes.remove(Secret.hash("code")));
        assertEquals(Optional.of(Author.UNKNOWN), codes.remove("code"));
        assertEquals(Optional.empty(), codes.remove("code"));
    }

    @Test
    void shouldRefuseAMalformedHash() {
        assertFalse(codes.add("code", Author.UNKNOWN));
    }

    @Test
    void shouldForgetOnlyTheOldestOfTooManySecrets() {
        OpenSecrets<String> two = new OpenSecrets<>(2, Duration.ofMinutes(1), () -> nowNanos);
        List<String> secrets = List.of("a", "b", "c");

        secrets.forEach(secret -> two.add(Secret.hash(secret), secret));

        assertEquals(
                List.of("b", "c"),
                secrets.stream().flatMap(secret -> two.find(secret).stream()).toList());
    }

    @Test
    void shouldMakeSecretsOf256RandomBits() {
        SecureRandom random = new SecureRandom();

        String secret = Secret.next(random);

        assertEquals(32, Base64.getUrlDecoder().decode(secret).length);
        assertNotEquals(secret, Secret.next(random));
    }

    /** Files of tokens hold this hash. The value is the first example of FIPS 180. */
    @Test
    void shouldKeepTheSha256OfASecret() {
        assertEquals(
                "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
                Secret.hash("abc"));
    }
}
