package org.jpmxcfs.log.audit;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jpmxcfs.log.util.Sha256;

/**
 * Some consecutive entries in the chain.
 *
 * @param firstIndex of its first entry; negative in a block that records a replaced state: the
 *     number of the segment with which the journal restarted
 * @param lastIndex of its last entry, or of the last one in a replaced state; lower than {@code
 *     firstIndex} in a block that records a loss: the entries in between were missing when the
 *     journal was opened
 * @param secret from which the salts of its contents derive; zeros once a content was removed
 * @param hash of its last entry
 */
record ChainBlock(long firstIndex, long lastIndex, byte[] secret, byte[] hash) {
    static final int SECRET_BYTES = 16;
    static final int BYTES = 2 * Long.BYTES + SECRET_BYTES + Sha256.BYTES;

    /** A check names the block that was changed, not the entry. */
    static final int ENTRIES_MAX = 4 << 10;

    private static final byte[] ERASED = new byte[SECRET_BYTES];

    /** A block that records the loss of entries that the chain covers. */
    static ChainBlock ofLoss(long nextIndex, long lastIndex, byte[] hash) {
        return new ChainBlock(lastIndex + 1, nextIndex - 1, ERASED, hash);
    }

    /** A block that records that the journal continues the state of another node. */
    static ChainBlock ofReplacedState(long segment, long lastIndex, byte[] hash) {
        return new ChainBlock(-segment, lastIndex, ERASED, hash);
    }

    boolean isReplacedState() {
        return firstIndex < 0;
    }

    boolean isLoss() {
        return lastIndex < firstIndex;
    }

    /** Whether a chain can have such a block. Its indexes have no checksum. */
    boolean isPossible() {
        return isReplacedState() || lastIndex - firstIndex < ENTRIES_MAX;
    }

    boolean isErased() {
        return Arrays.equals(secret, ERASED);
    }

    ChainBlock erased() {
        return new ChainBlock(firstIndex, lastIndex, ERASED, hash);
    }

    void encode(ByteBuffer target) {
        target.putLong(firstIndex).putLong(lastIndex).put(secret).put(hash);
    }

    static ChainBlock decode(ByteBuffer source) {
        long firstIndex = source.getLong();
        long lastIndex = source.getLong();
        byte[] secret = new byte[SECRET_BYTES];
        byte[] hash = new byte[Sha256.BYTES];
        source.get(secret).get(hash);
        return new ChainBlock(firstIndex, lastIndex, secret, hash);
    }
}
