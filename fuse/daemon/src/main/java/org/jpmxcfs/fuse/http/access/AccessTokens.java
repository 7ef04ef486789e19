package org.jpmxcfs.fuse.http.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.util.UserException;

/**
 * Tokens with which programs use the web interface of any node. The tree stores a file with a hash
 * for each, so reading the tree or a backup reveals no token.
 */
public record AccessTokens(SharedFiles files, InstantSource clock) {
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,40}");

    private static final String DIRECTORY = CredentialFile.WEB_TOKEN.directory();
    private static final int TOKENS_MAX = 1_000;

    /**
     * A token without its secret.
     *
     * @param expires when it expires, as in ISO 8601; null if never
     */
    @JsonInclude
    public record Known(String name, boolean readOnly, String expires) {}

    /** The file of a token. Other members may be older, and need each of its fields. */
    @JsonInclude
    private record Stored(String secretSha256, Boolean readOnly, String expires) {
        boolean isValidAt(Instant now) {
            return expires == null || now.isBefore(Instant.parse(expires));
        }

        boolean isReadOnly() {
            return !Boolean.FALSE.equals(readOnly);
        }
    }

    /** Creates a token, which cannot be read again. Its name must match {@link #NAME}. */
    public String add(
            String name, boolean isReadOnly, Optional<Duration> valid, SecureRandom random)
            throws IOException {
        if (files.kind(path(name)) != SharedFiles.Kind.NOTHING) {
            throw new UserException(
                    "there already is a token %s; choose another name, or remove it with 'jpmxcfs web token remove %1$s'"
                            .formatted(name));
        }
        if (files.list(DIRECTORY).size() >= TOKENS_MAX) {
            throw new UserException(TOKENS_MAX + " tokens exist; remove unused ones");
        }
        String secret = Secret.next(random);
        String end =
                valid.map(clock.instant().truncatedTo(ChronoUnit.SECONDS)::plus)
                        .map(Instant::toString)
                        .orElse(null);
        files.makeDirectoriesAbove(path(name));
        files.replace(
                path(name), StatusJson.bytes(new Stored(Secret.hash(secret), isReadOnly, end)));
        return name + '.' + secret;
    }

    /** All tokens by name, including expired ones. */
    public List<Known> list() throws IOException {
        List<Known> tokens = new ArrayList<>();
        for (String name : new TreeSet<>(files.list(DIRECTORY))) {
            find(name)
                    .map(token -> new Known(name, token.isReadOnly(), token.expires))
                    .ifPresent(tokens::add);
        }
        return tokens;
    }

    /** Revokes a token on all nodes. Returns false if there is none of this name. */
    public boolean remove(String name) throws IOException {
        return isName(name) && files.delete(path(name));
    }

    /** The user of a token; empty if it is invalid or expired. */
    public Optional<WebUser> callerOf(String token) {
        String[] parts = token.split("\\.", 2);
        if (parts.length < 2) {
            return Optional.empty();
        }
        String hash = Secret.hash(parts[1]);
        return find(parts[0])
                .filter(stored -> Secret.isSame(stored.secretSha256, hash))
                .filter(stored -> stored.isValidAt(clock.instant()))
                .map(stored -> WebUser.token(parts[0], stored.isReadOnly()));
    }

    /** A damaged file counts as missing, so it grants nothing. */
    private Optional<Stored> find(String name) {
        try {
            Optional<byte[]> file = isName(name) ? files.read(path(name)) : Optional.empty();
            if (file.isEmpty()) {
                return Optional.empty();
            }
            Stored token = StatusJson.read(file.get(), Stored.class);
            token.isValidAt(clock.instant()); // refuses a damaged time
            return Optional.of(token).filter(stored -> stored.secretSha256 != null);
        } catch (IOException | DateTimeException damaged) {
            return Optional.empty();
        }
    }

    private static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private static String path(String name) {
        return DIRECTORY + '/' + Printable.name(name);
    }
}
