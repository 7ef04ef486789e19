package org.jpmxcfs.log.audit;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.Sha256;

/** Computes the hashes of the chain. One thread. */
final class EntryHash {
    private static final int BUFFER_BYTES = 64 << 10;

    private final MessageDigest sha256 = Sha256.begin();
    private ByteBuffer encoded = ByteBuffer.allocate(BUFFER_BYTES);

    byte[] salt(byte[] secret, long index) {
        sha256.update(secret);
        return sha256.digest(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    }

    byte[] contentDigest(byte[] salt, Entry entry) {
        sha256.update(salt);
        return sha256.digest(RemovedContent.contentOf(entry));
    }

    byte[] next(byte[] previous, Entry entry, byte[] contentDigest) {
        encode(entry);
        sha256.update(previous);
        sha256.update(
                encoded.array(), 0, encoded.position() - RemovedContent.contentOf(entry).length);
        return sha256.digest(contentDigest);
    }

    /** Ties an entry that has lost a text, as it is now, to the hash before it. */
    byte[] seal(byte[] previous, Entry entry) {
        return next(previous, entry, contentDigest(new byte[0], entry));
    }

    private void encode(Entry entry) {
        try {
            EntryCodec.encode(entry, encoded.clear());
        } catch (BufferOverflowException large) {
            encoded = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);
            EntryCodec.encode(entry, encoded);
        }
    }
}
