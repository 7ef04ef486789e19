package org.jpmxcfs.materializer.tree;

import java.util.zip.CRC32C;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.log.model.Transfer;

/**
 * A checksum over all entries and their outcomes, cheap enough to update at each entry. Nodes that
 * have applied the same entries with the same outcomes have equal checksums. It detects divergence,
 * not forgery.
 */
final class RollingChecksum {
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private final CRC32C crc = new CRC32C();
    private long value;

    RollingChecksum(long value) {
        this.value = value;
    }

    long value() {
        return value;
    }

    /**
     * Reseeds the checksum at a {@link ChecksumRestart}. No redaction changes the values of the
     * seed, and trees of different shapes still get different checksums.
     */
    void restart(long index, long treeVersion, int nodeCount, long totalBytes) {
        value = index;
        mix(treeVersion).mix(nodeCount).mix(totalBytes);
    }

    /**
     * Includes an entry and its outcome. {@code TermOpened} without a term is where nodes with
     * journals of their own begin a common one: the checksum begins there, too.
     */
    void add(Entry entry, Outcome outcome) {
        if (entry.term() == 0 && entry.mutation() instanceof Mutation.TermOpened) {
            value = entry.index();
            return;
        }
        byte[] content = RemovedContent.contentOf(entry);
        // A single character of that kind ends text files of DOS.
        boolean isRemoved =
                (content.length > 1 && RemovedContent.isAll(content))
                        || (entry.mutation() instanceof Mutation.LogMessage line
                                && RemovedText.isIn(line.text()));
        if (value == Tree.UNKNOWN_CHECKSUM || isRemoved) {
            value = Tree.UNKNOWN_CHECKSUM;
            return;
        }
        mix(entry.index());
        mix(entry.term());
        mix(entry.origin());
        mix(entry.requestId());
        mix(entry.timeMillis());
        mix(entry.mutation());
        mix(outcome.isDone() ? -1 : outcome.refusal().code());
        mix(outcome.count());
    }

    // Members of earlier versions compute the same, so the order of the fields never changes.
    private void mix(Mutation mutation) {
        int kind = mutation.kind().code();
        if (mutation instanceof Mutation.Rename rename) {
            mix(kind, rename.from());
            mix(kind, rename.to());
        } else if (mutation.at() != null) {
            mix(kind, mutation.at());
        } else {
            mix(kind);
        }
        mixFields(mutation);
    }

    /** Mixes what follows the locations. The result makes the switch exhaustive. */
    private RollingChecksum mixFields(Mutation mutation) {
        return switch (mutation.kind()) {
            case CREATE, MAKE_DIRECTORY, RENAME, DELETE, TERM_OPENED, VERIFICATION_ASKED -> this;
            case WRITE -> {
                Mutation.Write write = (Mutation.Write) mutation;
                yield mix(write.offset()).mix(write.data());
            }
            case TRUNCATE -> mix(((Mutation.Truncate) mutation).size());
            case SET_MTIME -> mix(((Mutation.SetMtime) mutation).mtime());
            case UNLOCK -> mix(((Mutation.Unlock) mutation).checksum());
            case LOG_MESSAGE -> {
                Mutation.LogMessage message = (Mutation.LogMessage) mutation;
                mix(message.priority()).mix(message.pid()).mix(message.node());
                yield mix(message.user()).mix(message.tag()).mix(message.text());
            }
            case MEMBERS_CHANGED -> {
                ((Mutation.MembersChanged) mutation).members().forEach(this::mix);
                yield this;
            }
            case TRANSFER_BEGUN -> {
                Transfer.Begun begun = (Transfer.Begun) mutation;
                mix(begun.source().code()).mix(begun.node());
                yield mix(begun.version()).mix(begun.reason());
            }
            case COMMON_VERSION -> mix(((Transfer.CommonVersion) mutation).version());
            case ROW -> {
                Transfer.Row row = (Transfer.Row) mutation;
                mix(row.inode()).mix(row.parent()).mix(row.version());
                mix(row.writer()).mix(row.mtime()).mix(row.directory() ? 1 : 0);
                yield mix(row.name()).mix(row.data());
            }
            case DROPPED -> {
                long[] inodes = ((Transfer.Dropped) mutation).inodes();
                for (long inode : inodes) {
                    mix(inode);
                }
                yield mix(inodes.length);
            }
            case TRANSFER_COMMITTED -> mix(((Transfer.Committed) mutation).digest());
        };
    }

    private void mix(Member member) {
        mix(member.id());
        mix(member.name());
        mix(member.address());
        mix(member.port());
        mix(MutationCodec.duty(member));
    }

    private void mix(int kind, Location location) {
        mix(kind);
        mix(location.base());
        mix(location.path());
    }

    // String.hashCode is specified, so it is the same on every node.
    private RollingChecksum mix(String text) {
        mix(text.length());
        return mix(text.hashCode());
    }

    private RollingChecksum mix(byte[] bytes) {
        crc.reset();
        crc.update(bytes, 0, bytes.length);
        mix(bytes.length);
        return mix(crc.getValue());
    }

    private RollingChecksum mix(long input) {
        long mixed = (value ^ input) * MULTIPLIER;
        value = mixed ^ (mixed >>> 32);
        return this;
    }
}
