package org.jpmxcfs.fuse.author;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jpmxcfs.fuse.machine.libc.Libc;

/** Names of this machine's users, each looked up once. Safe to use from any thread. */
public final class UserNames {
    private static final int KNOWN_MAX = 1024;

    private final ConcurrentMap<Integer, Optional<String>> known = new ConcurrentHashMap<>();

    /** The name of a user for a message, or the id if it has none. */
    public static String nameOrId(int uid) {
        return Libc.userName(uid).orElse("user " + Integer.toUnsignedString(uid));
    }

    /** The name of a user; empty if there is none with this id. */
    public Optional<String> of(int uid) {
        if (known.size() >= KNOWN_MAX) {
            known.clear();
        }
        return known.computeIfAbsent(uid, Libc::userName);
    }
}
