package org.jpmxcfs.log.audit;

import java.lang.ref.WeakReference;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.Sha256;

/**
 * Computes the hashes of the chain. One thread.
 *
 * <p>A content enters the chain only by its salted digest, so it can be removed later. A chain may
 * treat requests and log lines as part of the content. Their removal then leaves all hashes
 * computable.
 */
final class EntryHash {
    private static final int BUFFER_BYTES = 64 << 10;

    private final MessageDigest sha256 = Sha256.begin();
    private final ByteBuffer smallBuffer = ByteBuffer.allocate(BUFFER_BYTES);

    /** Weak, so that one large entry does not cost a mebibyte for the rest of the run. */
    private WeakReference<ByteBuffer> largeBuffer = new WeakReference<>(null);

    private final boolean saltsTexts;

    EntryHash(boolean saltsTexts) {
        this.saltsTexts = saltsTexts;
    }

    boolean saltsTexts() {
        return saltsTexts;
    }

    byte[] salt(byte[] secret, long index) {
        sha256.update(secret);
        return sha256.digest(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    }

    byte[] contentDigest(byte[] salt, Entry entry) {
        sha256.update(salt);
        if (saltsTexts) { // next() covers their lengths
            sha256.update(Names.toBytes(entry.by().apiRequest()));
            if (entry.mutation() instanceof LogMessage line) {
                sha256.update(Names.toBytes(line.text()));
            }
        }
        return sha256.digest(RemovedContent.contentOf(entry));
    }

    byte[] next(byte[] previous, Entry entry, byte[] contentDigest) {
        ByteBuffer encoded = encode(saltsTexts ? withBlankTexts(entry) : entry);
        sha256.update(previous);
        sha256.update(
                encoded.array(), 0, encoded.position() - RemovedContent.contentOf(entry).length);
        return sha256.digest(contentDigest);
    }

    private static Entry withBlankTexts(Entry entry) {
        Author by = entry.by();
        Mutation mutation = entry.mutation();
        if (mutation instanceof LogMessage line) {
            String blank = " ".repeat(line.text().length());
            mutation =
                    new LogMessage(
                            line.priority(),
                            line.pid(),
                            line.node(),
                            line.user(),
                            line.tag(),
                            blank);
        }
        return new Entry(
                entry.index(),
                entry.term(),
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                by.apiRequest().isEmpty()
                        ? by
                        : by.workingFor(by.apiUser(), " ".repeat(by.apiRequest().length())),
                mutation);
    }

    /** Ties an entry that has lost a text, as it is now, to the hash before it. */
    byte[] seal(byte[] previous, Entry entry) {
        return next(previous, entry, contentDigest(new byte[0], entry));
    }

    /** Returns a buffer with the entry before its position, valid until the next call. */
    private ByteBuffer encode(Entry entry) {
        try {
            EntryCodec.encode(entry, smallBuffer.clear());
            return smallBuffer;
        } catch (BufferOverflowException large) {
            ByteBuffer buffer = largeBuffer.get();
            if (buffer == null) {
                buffer = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);
                largeBuffer = new WeakReference<>(buffer);
            }
            EntryCodec.encode(entry, buffer.clear());
            return buffer;
        }
    }
}
