package org.jpmxcfs.log.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A part of a state transfer: rows that make the tree of this node equal to another one. A transfer
 * is a {@link Begun}, then any number of {@link CommonVersion}, {@link Row} and {@link Dropped},
 * then a {@link Committed}, consecutive in the journal. It takes effect at the commit. An
 * unfinished one that is followed by another entry, or by the end of the journal, has no effect.
 *
 * <p>Its entries belong to the journal of one node: they have request id 0 and are never ordered
 * for others.
 */
public sealed interface Transfer extends Mutation {
    enum Source implements Coded {
        /** Another node, which leads a synchronisation. */
        NODE(0),
        /** The database of this node, which an administrator has changed. */
        DATABASE(1);

        private final int code;

        Source(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /**
     * Begins a transfer from a node, or from a database (0), and discards an unfinished one. The
     * reason, in the form of {@link Names}, is for people.
     */
    record Begun(Source source, int node, long version, String reason) implements Transfer {
        public Begun {
            Limits.requireRange("reason length", reason.length(), Limits.LOG_TEXT_BYTES_MAX);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.TRANSFER_BEGUN;
        }
    }

    /** The last common version of the roots, unsigned: newer changes were overwritten. */
    record CommonVersion(long version) implements Transfer {
        @Override
        public MutationKind kind() {
            return MutationKind.COMMON_VERSION;
        }
    }

    /**
     * Adds a row, or replaces the one with the same inode. Inode 0 is the root, a directory without
     * a name. The data of a file belong to the row from here on and are never changed.
     */
    record Row(
            long inode,
            long parent,
            long version,
            int writer,
            long mtime,
            boolean directory,
            String name,
            byte[] data)
            implements Transfer {
        public Row {
            Limits.requireRange("mtime", mtime, Limits.U32_MAX);
            Limits.requireRange("name length", name.length(), Limits.NAME_BYTES_MAX);
            Limits.requireRange("size", data.length, directory ? 0 : Limits.FILE_BYTES_MAX);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Row r
                    && inode == r.inode
                    && parent == r.parent
                    && version == r.version
                    && writer == r.writer
                    && mtime == r.mtime
                    && directory == r.directory
                    && name.equals(r.name)
                    && Arrays.equals(data, r.data);
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(inode) + Arrays.hashCode(data);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.ROW;
        }
    }

    /** Deletes rows. Inodes without a row are ignored. */
    record Dropped(long[] inodes) implements Transfer {
        public Dropped {
            Limits.requireRange("inode count", inodes.length, Limits.DROPPED_INODES_MAX);
        }

        public static List<Dropped> of(long[] inodes) {
            List<Dropped> parts = new ArrayList<>();
            for (int at = 0; at < inodes.length; at += Limits.DROPPED_INODES_MAX) {
                int end = Math.min(inodes.length, at + Limits.DROPPED_INODES_MAX);
                parts.add(new Dropped(Arrays.copyOfRange(inodes, at, end)));
            }
            return parts;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Dropped d && Arrays.equals(inodes, d.inodes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(inodes);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.DROPPED;
        }
    }

    /** Replaces the tree in one step, if the index of the result has this SHA-256. */
    record Committed(byte[] digest) implements Transfer {
        public Committed {
            if (digest.length != Limits.CHECKSUM_BYTES) {
                throw new IllegalArgumentException("digest of " + digest.length + " bytes");
            }
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Committed c && Arrays.equals(digest, c.digest);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(digest);
        }

        @Override
        public MutationKind kind() {
            return MutationKind.TRANSFER_COMMITTED;
        }
    }
}
