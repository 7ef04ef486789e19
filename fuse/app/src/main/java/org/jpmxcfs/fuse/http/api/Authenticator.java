package org.jpmxcfs.fuse.http.api;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.FailedAttempts;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.fuse.http.access.WebUser;
import org.jpmxcfs.log.model.Author;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates requests by session or token. */
public final class Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

    /** How programs authenticate, for answers with status 401 (RFC 6750). */
    public static final String CHALLENGE = "Bearer realm=\"jpmxcfs\"";

    private static final Duration SESSION_VALID = Duration.ofHours(12);
    private static final int SESSIONS_MAX = 256;
    private static final String BEARER = "Bearer ";

    /** Stands for all clients together. */
    private static final InetAddress ANYBODY = new InetSocketAddress(0).getAddress();

    private final SecureRandom random = new SecureRandom();
    private final OpenSecrets<Author> codes;
    private final OpenSecrets<Session> sessions;
    private final AccessTokens tokens;
    private final FailedAttempts attempts;
    private final String cookie;
    private final String cookieEnd;

    /**
     * A session in a browser. Only pages of this server can read the token, and send it with each
     * change.
     */
    public record Session(WebUser caller, String csrfToken, Instant expires) {}

    /** A new session, and the cookie for it. */
    public record Login(String cookie, Session session) {}

    /** An authenticated user; the session is null for a program with a token. */
    public record Admission(WebUser caller, Session session) {}

    public Authenticator(OpenSecrets<Author> codes, AccessTokens tokens, boolean isSecure) {
        this(codes, tokens, isSecure, System::nanoTime);
    }

    Authenticator(
            OpenSecrets<Author> codes,
            AccessTokens tokens,
            boolean isSecure,
            LongSupplier nanoClock) {
        this.sessions = new OpenSecrets<>(SESSIONS_MAX, SESSION_VALID, nanoClock);
        this.attempts = new FailedAttempts(nanoClock);
        this.codes = codes;
        this.tokens = tokens;
        // Browsers send cookies to all ports of a host, where several servers may be reached
        // through tunnels.
        this.cookie = "jpmxcfs-" + Secret.next(random).substring(0, 8) + "=";
        this.cookieEnd = "; Path=/; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "");
    }

    /**
     * Whether too many logins and tokens of this client's address were invalid. Valid credentials
     * are accepted all the same, because many clients may share an address, for example that of a
     * proxy.
     */
    public boolean hasFailedOften(WebRequest request) {
        return attempts.isTooMany(request.client());
    }

    /** Authenticates a request; empty if it has no valid credentials. */
    public Optional<Admission> admit(WebRequest request) {
        Optional<Admission> admitted = find(request);
        if (token(request).isPresent() && admitted.isEmpty()) {
            attempts.failed(request.client());
        }
        return admitted;
    }

    /** Does the same, without counting a failure. */
    Optional<Admission> find(WebRequest request) {
        Optional<WebUser> program = token(request).flatMap(tokens::callerOf);
        if (program.isPresent()) {
            return Optional.of(new Admission(program.get(), null));
        }
        return secret(request)
                .flatMap(sessions::find)
                .map(session -> new Admission(session.caller(), session));
    }

    static Optional<String> token(WebRequest request) {
        String shown = request.header("authorization");
        return shown.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(shown.substring(BEARER.length()).strip())
                : Optional.empty();
    }

    /** Opens a session in exchange for an unused login code. It replaces that of the browser. */
    public Optional<Login> login(WebRequest request, String code) {
        String from = request.client().getHostAddress();
        Optional<Author> asker = codes.remove(code);
        if (asker.isEmpty()) {
            attempts.failed(request.client());
            if (!attempts.isTooMany(ANYBODY)) { // the log would drop more important lines
                attempts.failed(ANYBODY);
                LOG.warn("web UI:  a login from {} failed", from);
            }
            return Optional.empty();
        }
        LOG.info("web UI:  root has logged in from {}", from);
        logout(request);
        String secret = Secret.next(random);
        Session session =
                new Session(
                        WebUser.loggedIn(asker.get()),
                        Secret.next(random),
                        Instant.now().plus(SESSION_VALID));
        sessions.add(Secret.hash(secret), session);
        String kept = cookie + secret + "; Max-Age=" + SESSION_VALID.toSeconds() + cookieEnd;
        return Optional.of(new Login(kept, session));
    }

    public void logout(WebRequest request) {
        secret(request).ifPresent(sessions::remove);
    }

    public String noCookie() {
        return cookie + "; Max-Age=0" + cookieEnd;
    }

    private Optional<String> secret(WebRequest request) {
        for (String part : request.header("cookie").split(";")) {
            if (part.strip().startsWith(cookie)) {
                return Optional.of(part.strip().substring(cookie.length()));
            }
        }
        return Optional.empty();
    }
}
