package org.jpmxcfs.fuse.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.FailedAttempts;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
    private final OpenSecrets<Author> codes = OpenSecrets.ofCodes();
    private long nowNanos;
    private final Authenticator authenticator = authenticator(false);

    @Test
    void shouldEndASessionAfterTwelveHoursHoweverOftenItIsUsed() {
        WebRequest browser = with("cookie", "other=1; " + logIn(authenticator).cookie());

        nowNanos += Duration.ofHours(12).toNanos() - 1;
        assertTrue(authenticator.admit(browser).isPresent());

        nowNanos++;
        assertEquals(Optional.empty(), authenticator.admit(browser));
    }

    @Test
    void shouldGiveEachSessionItsOwnSecrets() {
        Authenticator.Login first = logIn(authenticator);
        Authenticator.Login second = logIn(authenticator);

        authenticator.logout(with("cookie", first.cookie()));

        assertNotEquals(first.session().csrfToken(), second.session().csrfToken());
        assertEquals(Optional.empty(), authenticator.admit(with("cookie", first.cookie())));
        assertTrue(authenticator.admit(with("cookie", second.cookie())).isPresent());
    }

    @Test
    void shouldEndTheEarlierSessionOfABrowserOnlyAtAValidLogin() {
        WebRequest browser = with("cookie", logIn(authenticator).cookie());
        WebRequest other = with("cookie", logIn(authenticator).cookie());
        codes.add(Secret.hash("new"), Author.UNKNOWN);

        assertEquals(Optional.empty(), authenticator.login(browser, "old link"));
        assertTrue(authenticator.admit(browser).isPresent());
        Authenticator.Login second = authenticator.login(browser, "new").orElseThrow();

        assertEquals(Optional.empty(), authenticator.admit(browser));
        assertTrue(authenticator.admit(with("cookie", second.cookie())).isPresent());
        assertTrue(authenticator.admit(other).isPresent());
    }

    @Test
    void shouldActForTheUserWhoHasAskedForTheLink() {
        codes.add(Secret.hash("code"), new Author(0, 4_711, 1, "jpmxcfs"));

        Authenticator.Login login = authenticator.login(with("a", "b"), "code").orElseThrow();

        assertEquals(4_711, login.session().caller().by().loginUid());
    }

    @Test
    void shouldKeepTheCookieFromScriptsOtherSitesAndPlainHttp() {
        String flags = "; Path=/; HttpOnly; SameSite=Strict";

        assertTrue(logIn(authenticator).cookie().endsWith("; Max-Age=43200" + flags));
        assertTrue(logIn(authenticator(true)).cookie().endsWith(flags + "; Secure"));
        assertTrue(authenticator.noCookie().endsWith("=; Max-Age=0" + flags));
    }

    @Test
    void shouldCountInvalidLinksAndTokensButNoEndedSessions() {
        WebRequest stranger = with("cookie", authenticator.noCookie());

        for (int i = 0; i < FailedAttempts.FAILURES_MAX; i++) {
            assertEquals(Optional.empty(), authenticator.admit(stranger));
        }
        for (int i = 0; i < FailedAttempts.FAILURES_MAX / 2; i++) {
            assertFalse(authenticator.hasFailedOften(stranger));
            assertEquals(Optional.empty(), authenticator.admit(with("authorization", "Bearer x")));
            assertEquals(Optional.empty(), authenticator.login(stranger, "old link"));
        }

        assertTrue(authenticator.hasFailedOften(stranger));
    }

    @Test
    void shouldLogEachLoginButNoFloodOfInvalidOnes() {
        try (Logged logged = Logged.withInfoBy(Authenticator.class)) {
            for (int i = 0; i < 3 * FailedAttempts.FAILURES_MAX; i++) {
                assertEquals(Optional.empty(), authenticator.login(with("a", "b"), "old link"));
            }
            logIn(authenticator);

            assertEquals(FailedAttempts.FAILURES_MAX, logged.warnings().size());
            assertTrue(logged.messages().toString().contains("root has logged in from"));
        }
    }

    private Authenticator authenticator(boolean isSecure) {
        AccessTokens none = new AccessTokens(null, InstantSource.system());
        return new Authenticator(codes, none, isSecure, () -> nowNanos);
    }

    private Authenticator.Login logIn(Authenticator at) {
        codes.add(Secret.hash("code"), Author.UNKNOWN);
        return at.login(with("a", "b"), "code").orElseThrow();
    }

    private static WebRequest with(String header, String value) {
        InetAddress client = InetAddress.getLoopbackAddress();
        return new WebRequest("GET", "/", Map.of(), Map.of(header, value), new byte[0], client);
    }
}
