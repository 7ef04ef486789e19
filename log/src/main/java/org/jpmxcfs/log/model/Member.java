package org.jpmxcfs.log.model;

/**
 * One node of a cluster, as the members of a term agree on it.
 *
 * @param id node id, unsigned 32 bit, never 0
 * @param name node name, one of those in its certificate
 * @param address host name or numeric address on which it listens for its peers
 * @param voter whether it counts for a majority; other members are still catching up (Ongaro 2014,
 *     4.2.1), or are standbys
 * @param kind what it is there for; a node if null, as in files of older versions
 */
public record Member(int id, String name, String address, int port, boolean voter, Kind kind) {
    /** What a member is there for. All of them store every change. */
    public enum Kind implements Coded {
        /** Serves a mount to Proxmox, and votes. */
        NODE(0),
        /** Votes, so that two nodes survive the loss of one. Leads only until a node can. */
        WITNESS(1),
        /** Never votes, so that no change waits for it. */
        STANDBY(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    public Member {
        kind = kind == null ? Kind.NODE : kind;
        if (id == 0) {
            throw new IllegalArgumentException("node id 0 is that of a node without a cluster");
        }
        if (name.length() > Limits.LOG_NAME_BYTES_MAX
                || address.length() > Limits.ADDRESS_BYTES_MAX) {
            throw new IllegalArgumentException("name or address of node " + id + " is too long");
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
        }
        if (voter && kind == Kind.STANDBY) {
            throw new IllegalArgumentException("standby " + id + " has a vote");
        }
    }

    public Member(int id, String name, String address, int port, boolean voter) {
        this(id, name, address, port, voter, Kind.NODE);
    }

    public Member withName(String newName) {
        return new Member(id, newName, address, port, voter, kind);
    }

    /** The same member with a vote or without; a standby never has one. */
    public Member withVote(boolean vote) {
        return new Member(id, name, address, port, vote && kind != Kind.STANDBY, kind);
    }
}
