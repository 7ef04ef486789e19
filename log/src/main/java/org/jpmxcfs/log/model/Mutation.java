package org.jpmxcfs.log.model;

import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** A requested change of the replicated state, see SPEC, section "Mutations". */
public sealed interface Mutation
        permits Mutation.Create,
                Mutation.MakeDirectory,
                Mutation.Write,
                Mutation.Truncate,
                Mutation.Rename,
                Mutation.Delete,
                Mutation.SetMtime,
                Mutation.Unlock,
                Mutation.LogMessage,
                Mutation.TermOpened,
                Mutation.MembersChanged,
                Mutation.VerificationAsked,
                Transfer {

    MutationKind kind();

    /** The file or directory that it changes; null unless it is exactly one. */
    default Location at() {
        return null;
    }

    /** The same mutation, which addresses its files by other locations. */
    default Mutation relocated(UnaryOperator<Location> locations) {
        return switch (this) {
            case Write write -> new Write(locations.apply(write.at), write.offset, write.data);
            case Create create -> new Create(locations.apply(create.at));
            case Rename rename ->
                    new Rename(locations.apply(rename.from), locations.apply(rename.to));
            case Truncate truncate -> new Truncate(locations.apply(truncate.at), truncate.size);
            case MakeDirectory made -> new MakeDirectory(locations.apply(made.at));
            case Delete delete -> new Delete(locations.apply(delete.at));
            case SetMtime set -> new SetMtime(locations.apply(set.at), set.mtime);
            case Unlock unlock -> new Unlock(locations.apply(unlock.at), unlock.checksum);
            case LogMessage _, TermOpened _, MembersChanged _, VerificationAsked _ -> this;
            case Transfer _ -> this; // its rows have inodes of their own
        };
    }

    record Create(Location at) implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.CREATE;
        }
    }

    record MakeDirectory(Location at) implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.MAKE_DIRECTORY;
        }
    }

    /**
     * Writes bytes into an existing file, filling a gap before them with zeros.
     *
     * @param data not copied: the tree keeps this array as the content, so it must not be reused
     */
    record Write(Location at, long offset, byte[] data) implements Mutation {
        /**
         * The offset that requests an append. The engine replaces it by the size of the file when
         * it orders the write. If it stays, every version refuses it with {@code FILE_TOO_LARGE}.
         */
        public static final long AT_END = Limits.FILE_BYTES_MAX + 1L;

        public Write {
            Limits.requireRange("offset", offset, Long.MAX_VALUE);
        }

        public boolean isAppend() {
            return offset == AT_END;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Write w
                    && at.equals(w.at)
                    && offset == w.offset
                    && Arrays.equals(data, w.data);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * at.hashCode() + Long.hashCode(offset)) + Arrays.hashCode(data);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.WRITE;
        }
    }

    /** Sets the size of an existing file, cutting it or filling it up with zeros. */
    record Truncate(Location at, long size) implements Mutation {
        public Truncate {
            Limits.requireRange("size", size, Long.MAX_VALUE);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.TRUNCATE;
        }
    }

    /** Gives a file or directory another name or parent, replacing a file or an empty directory. */
    record Rename(Location from, Location to) implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.RENAME;
        }
    }

    record Delete(Location at) implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.DELETE;
        }
    }

    /** Sets the time, in seconds, unsigned 32 bit. On a lock directory, renews the lock. */
    record SetMtime(Location at, long mtime) implements Mutation {
        public SetMtime {
            Limits.requireRange("mtime", mtime, Limits.U32_MAX);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.SET_MTIME;
        }
    }

    /** Removes a lock directory, if its state was unchanged for 120 s and has this SHA-256. */
    record Unlock(Location at, byte[] checksum) implements Mutation {
        public Unlock {
            if (checksum.length != Limits.CHECKSUM_BYTES) {
                throw new IllegalArgumentException("checksum of " + checksum.length + " bytes");
            }
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Unlock u
                    && at.equals(u.at)
                    && Arrays.equals(checksum, u.checksum);
        }

        @Override
        public int hashCode() {
            return 31 * at.hashCode() + Arrays.hashCode(checksum);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.UNLOCK;
        }
    }

    /**
     * Adds a message about a user, such as {@code root@pam}, to the cluster log. The priority is
     * that of syslog, 0 (emergency) to 7 (debug), and the process that of the node.
     */
    record LogMessage(int priority, int pid, String node, String user, String tag, String text)
            implements Mutation {
        public LogMessage {
            Limits.requireRange("priority", priority, 7);
            Limits.requireRange("node length", node.length(), Limits.LOG_NAME_BYTES_MAX);
            Limits.requireRange("user length", user.length(), Limits.LOG_NAME_BYTES_MAX);
            Limits.requireRange("tag length", tag.length(), Limits.LOG_NAME_BYTES_MAX);
            Limits.requireRange("text length", text.length(), Limits.LOG_TEXT_BYTES_MAX);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.LOG_MESSAGE;
        }
    }

    /** Starts a leader's term without any change of the tree (Ongaro 2014, 6.4). */
    record TermOpened() implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.TERM_OPENED;
        }
    }

    /**
     * Sets all members of the cluster, each id once. It takes effect once it is in a node's journal
     * (Ongaro 2014, 4.1).
     */
    record MembersChanged(List<Member> members) implements Mutation {
        public MembersChanged {
            Limits.requireRange("member count", members.size(), Limits.MEMBERS_MAX);
            members = List.copyOf(members);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.MEMBERS_CHANGED;
        }
    }

    /** Asks every node for the digest of its state as of this entry. Changes nothing. */
    record VerificationAsked() implements Mutation {
        @Override
        public MutationKind kind() {
            return MutationKind.VERIFICATION_ASKED;
        }
    }
}
