package org.jpmxcfs.fuse.history.change;

import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.log.util.Sha256;

/**
 * What identifies a public key of SSH to people.
 *
 * @param fingerprint as {@code ssh-keygen -l} prints it
 * @param comment free text, usually user and host; may be empty
 */
public record SshKey(String fingerprint, String comment) {
    private static final String SHA256 = "SHA256:";

    /** The options before the type may have quoted blanks, and so text that looks like a key. */
    private static final Pattern LINE =
            Pattern.compile(
                    "(?:(?:[^\\s\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\")++\\s++)??"
                            + "(?:ssh|ecdsa|sk)-\\S++\\s++(AAAA[A-Za-z0-9+/]++={0,2})(?:\\s++(.*))?");

    /** The key in a line of {@code authorized_keys}; empty if there is none. */
    public static Optional<SshKey> inLine(String line) {
        Matcher parts = LINE.matcher(line.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        byte[] key;
        try {
            key = Base64.getDecoder().decode(parts.group(1));
        } catch (IllegalArgumentException cutOff) {
            return Optional.empty();
        }
        return Optional.of(
                new SshKey(
                        SHA256
                                + Base64.getEncoder()
                                        .withoutPadding()
                                        .encodeToString(Sha256.of(key)),
                        Optional.ofNullable(parts.group(2))
                                .map(SecretSettings::masked)
                                .map(ValueText.ROW::cut)
                                .orElse("")));
    }

    /** Reads the form of {@link #entryName}; empty for the name of another entry. */
    static Optional<SshKey> ofEntry(String name) {
        String[] parts = name.split(" ", 2);
        return name.startsWith(SHA256)
                ? Optional.of(new SshKey(parts[0], parts.length > 1 ? parts[1] : ""))
                : Optional.empty();
    }

    /** Its name as an entry of {@link EntryFile#SSH_KEYS}. */
    String entryName() {
        return (fingerprint + " " + comment).strip();
    }

    @Override
    public String toString() {
        return comment.isEmpty() ? fingerprint : comment + " (" + fingerprint + ")";
    }
}
