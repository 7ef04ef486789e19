package org.jpmxcfs.fuse.proxmox;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.UserFile.Entry;
import org.jpmxcfs.fuse.proxmox.UserFile.EntryType;
import org.jpmxcfs.log.model.Names;

/**
 * The limits for API tokens in {@code datacenter.cfg}. Proxmox applies them only when its API
 * creates or changes a token, so a token that violates them still works.
 *
 * @param options the value of {@code token-policy}; empty if there is no policy
 */
public record TokenPolicy(String options) {
    /** A token may get the longest lifetime on a node whose clock is ahead of ours. */
    private static final long CLOCK_TOLERANCE_SECONDS = 3600;

    private static final long NEVER = Long.MAX_VALUE;

    /** The policy in a version of {@code datacenter.cfg}. */
    public static TokenPolicy in(Optional<byte[]> datacenter) {
        return new TokenPolicy(OptionsFile.HOST.valueOf("token-policy", datacenter));
    }

    /** A sentence for each token that an edit of {@code user.cfg} makes violate the policy. */
    public List<String> violatedBy(Optional<byte[]> before, Optional<byte[]> after, Instant now) {
        if (options.isEmpty()) {
            return List.of();
        }
        Map<String, Entry> earlier = tokensIn(before);
        List<String> sentences = new ArrayList<>();
        for (Entry token : tokensIn(after).values()) {
            violation(token, Optional.ofNullable(earlier.get(token.id())), now)
                    .map(text -> "token " + ProxmoxText.printable(token.id()) + " " + text)
                    .ifPresent(sentences::add);
        }
        return List.copyOf(sentences);
    }

    /** Why Proxmox would refuse to create a token, as in "violates token-policy: ...". */
    public Optional<String> violation(Entry token, Instant now) {
        return options.isEmpty() ? Optional.empty() : violation(token, Optional.empty(), now);
    }

    /** Like Proxmox, it judges only what differs from the earlier version of the token. */
    private Optional<String> violation(Entry token, Optional<Entry> earlier, Instant now) {
        List<String> reasons = new ArrayList<>();
        long expiry = expiryOf(token);
        long lifetime = number(PropertyString.options(options).getOrDefault("max-lifetime", ""));
        if (earlier.filter(it -> expiryOf(it) == expiry).isEmpty()) {
            if (expiry == NEVER && (lifetime > 0 || has("require-expiry"))) {
                reasons.add("it never expires");
            } else if (lifetime > 0
                    && expiry > now.getEpochSecond() + lifetime + CLOCK_TOLERANCE_SECONDS) {
                reasons.add("it expires later than max-lifetime allows");
            } else if (has("disallow-expiry-extension")
                    && earlier.filter(it -> expiryOf(it) < expiry).isPresent()) {
                reasons.add("its lifetime is extended");
            }
        }
        if (has("require-privilege-separation")
                && !isSeparated(token)
                && earlier.map(TokenPolicy::isSeparated).orElse(true)) {
            reasons.add("it has no privilege separation");
        }
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of("violates token-policy: " + String.join(", and ", reasons));
    }

    private boolean has(String option) {
        return PropertyString.has(options, option, true);
    }

    private static Map<String, Entry> tokensIn(Optional<byte[]> users) {
        Map<String, Entry> tokens = new LinkedHashMap<>();
        UserFile.read(users.map(Names::ofBytes).orElse("")).stream()
                .filter(entry -> entry.type() == EntryType.TOKEN)
                .forEach(token -> tokens.put(token.id(), token));
        return tokens;
    }

    private static boolean isSeparated(Entry token) {
        return !token.value("privsep").isEmpty() && !token.value("privsep").equals("0");
    }

    private static long expiryOf(Entry token) {
        long seconds = number(token.value("expire"));
        return seconds == 0 ? NEVER : seconds;
    }

    /** The value of a text; 0 if that is no number. */
    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }
}
