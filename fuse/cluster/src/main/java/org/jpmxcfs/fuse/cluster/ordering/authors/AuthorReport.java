package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.AuthorCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/**
 * What a node publishes of its recent steps. {@code docs/internals/history.md} has the format.
 *
 * @param isRunning false in the last report before an orderly stop
 * @param version of the tree, up to which the node has seen all steps
 * @param claims the newest first
 */
public record AuthorReport(boolean isRunning, long version, List<Claim> claims) {
    /** Its key among the status entries. */
    public static final String KEY = ReportStore.AUTHORS_KEY;

    private static final byte FORMAT = 1;
    private static final byte SAME_AUTHOR = 0;
    private static final byte NEW_AUTHOR = 1;

    /** Exceeds the size of a claim with the longest author and address. */
    private static final int CLAIM_BYTES_MAX = 768;

    /** Marks a claim that only has the address for the next ones. No step has its fingerprints. */
    private static final Author OF_CLIENT = new Author(0, Author.NO_LOGIN, 0, "client");

    /** The same for a forwarding node. Earlier releases refuse a client that is no address. */
    private static final Author OF_FORWARDER = new Author(0, Author.NO_LOGIN, 0, "forwarder");

    /** The status entry, with as many of the newest claims as fit, and without secrets. */
    public byte[] encode() {
        ByteBuffer out =
                ByteBuffer.allocate(StatusEntries.VALUE_BYTES_MAX + CLAIM_BYTES_MAX)
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.put(FORMAT).put((byte) (isRunning ? 1 : 0)).putLong(version);
        int size = out.position();
        Claim previous = null;
        for (Claim claim : claims) {
            boolean isNew =
                    previous == null
                            || !claim.hasAuthorOf(previous)
                            || !claim.client().equals(previous.client());
            if (isNew && !claim.client().isEmpty()) {
                Author mark = LateAuthor.isForwarded(claim.client()) ? OF_FORWARDER : OF_CLIENT;
                Author address = mark.workingFor(claim.client(), "");
                encodeClaim(
                        new Claim(claim.version(), claim.seconds(), 0, 0, address, 0), true, out);
            }
            encodeClaim(claim, isNew, out);
            previous = claim;
            if (out.position() > StatusEntries.VALUE_BYTES_MAX) {
                break;
            }
            size = out.position();
        }
        return Arrays.copyOf(out.array(), size);
    }

    private static void encodeClaim(Claim claim, boolean hasNewAuthor, ByteBuffer out) {
        out.putLong(claim.version()).putInt((int) claim.seconds());
        out.putInt(claim.before()).putInt(claim.after());
        out.put(hasNewAuthor ? NEW_AUTHOR : SAME_AUTHOR);
        if (hasNewAuthor) {
            out.putLong(claim.requestEnd());
            AuthorCodec.encodeLong(withoutSecrets(claim.by()), out);
        }
    }

    private static boolean isOfClient(Claim claim) {
        Author mark = claim.by().withoutApiUser();
        return mark.equals(OF_CLIENT) || mark.equals(OF_FORWARDER);
    }

    private static Author withoutSecrets(Author by) {
        return by.workingFor(by.apiUser(), Disclosure.HARMLESS.ofRequest(by.apiRequest()));
    }

    /** Reads the status entry of any node. */
    public static AuthorReport decode(byte[] value) throws MalformedException {
        ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        try {
            require(value.length <= StatusEntries.VALUE_BYTES_MAX, "too large");
            require(in.get() == FORMAT, "unknown format");
            boolean isRunning = flag(in);
            long version = in.getLong();
            List<Claim> claims = new ArrayList<>();
            Claim last = new Claim(version, 0, 0, 0, Author.UNKNOWN, 0);
            while (in.hasRemaining()) {
                last = decodeClaim(in, last);
                if (!isOfClient(last)) {
                    claims.add(last);
                }
            }
            return new AuthorReport(isRunning, version, List.copyOf(claims));
        } catch (BufferUnderflowException e) {
            throw new MalformedException("truncated", e);
        }
    }

    private static Claim decodeClaim(ByteBuffer in, Claim newer) throws MalformedException {
        long version = in.getLong();
        require(version > 0 && version <= newer.version(), "versions out of order");
        long seconds = in.getInt() & Limits.U32_MAX;
        int before = in.getInt();
        int after = in.getInt();
        boolean isNew = flag(in);
        long requestEnd = isNew ? in.getLong() : newer.requestEnd();
        Author by = isNew ? AuthorCodec.decodeLong(in) : newer.by();
        require(by.isKnown(), "claim without an author");
        String client = isOfClient(newer) ? newer.by().apiUser() : isNew ? "" : newer.client();
        require(
                client.isEmpty() || LateAuthor.isAddress(client) || LateAuthor.isForwarded(client),
                "invalid address");
        return new Claim(version, seconds, before, after, by, requestEnd, client);
    }

    private static boolean flag(ByteBuffer in) throws MalformedException {
        byte flag = in.get();
        require(flag == 0 || flag == 1, "invalid flag");
        return flag == 1;
    }

    private static void require(boolean isValid, String fault) throws MalformedException {
        if (!isValid) {
            throw new MalformedException(fault);
        }
    }
}
