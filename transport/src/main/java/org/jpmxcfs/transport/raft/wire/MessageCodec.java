package org.jpmxcfs.transport.raft.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.AuthorCodec;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.SnapshotMetadata;

/**
 * The binary form of a message, little-endian: CRC-32C of all that follows (4 bytes), version (1),
 * kind (1), term (8), then the fields in the order of the record. Booleans are one byte, 0 or 1;
 * entries, requests and file bytes are length (4) and bytes; lists are count (4) and items; members
 * are as in {@link MutationCodec}.
 *
 * <p>Decoding is total: any bytes give a message or a {@link MalformedException}, and never an
 * array larger than the input.
 */
public final class MessageCodec {
    /** Largest encoded message: a batch of 1 MiB with one entry beyond it, or a snapshot's part. */
    public static final int MESSAGE_BYTES_MAX = (1 << 20) + Limits.ENTRY_BYTES_MAX + (64 << 10);

    private static final byte VERSION = 4;
    private static final int LIST_COUNT_MAX = 1 << 16;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final byte VOTE_REQUEST = 1;
    private static final byte VOTE_REPLY = 2;
    private static final byte APPEND = 3;
    private static final byte APPEND_REPLY = 4;
    private static final byte HEARTBEAT = 5;
    private static final byte HEARTBEAT_REPLY = 6;
    private static final byte SNAPSHOT_CHUNK = 7;
    private static final byte SNAPSHOT_REPLY = 8;
    private static final byte FORWARD = 9;
    private static final byte CAMPAIGN_NOW = 10;
    private static final byte COMMITTED = 11;
    private static final byte APPLIED_QUERY = 12;
    private static final byte APPLIED_REPLY = 13;
    private static final byte RELAY_QUERY = 14;
    private static final byte RELAY_REPLY = 15;
    private static final byte STOPPED = 16;
    private static final byte REMINDER = 17;
    private static final byte SYNC_QUERY = 18;
    private static final byte SYNC_REPLY = 19;

    private MessageCodec() {}

    /**
     * Writes {@code message} at the position of {@code target} and advances the position; at most
     * {@link #MESSAGE_BYTES_MAX} bytes. Sets the byte order of {@code target} to little-endian.
     *
     * @throws java.nio.BufferOverflowException if it does not fit
     */
    public static void encode(Message message, ByteBuffer target) {
        target.order(ByteOrder.LITTLE_ENDIAN);
        int start = target.position();
        target.putInt(0).put(VERSION);
        encodeFields(message, target);
        target.putInt(start, crcOf(target, start + CRC_BYTES, target.position()));
    }

    private static void encodeFields(Message message, ByteBuffer out) {
        switch (message) {
            case Message.Append m -> {
                begin(APPEND, m, out).putLong(m.prevIndex()).putLong(m.prevTerm());
                out.putLong(m.committed()).putLong(m.lastIndex()).putLong(m.echo());
                putEntries(m.entries(), out.putLong(m.stored()));
            }
            case Message.AppendReply m -> {
                putTruth(m.accepted(), begin(APPEND_REPLY, m, out));
                out.putLong(m.prevIndex()).putLong(m.index()).putLong(m.indexTerm());
                putTruth(m.doubtful(), out.putLong(m.incarnation())).putLong(m.committed());
            }
            case Message.Committed m -> begin(COMMITTED, m, out).putLong(m.committed());
            case Message.Forward m -> putRequests(m.requests(), begin(FORWARD, m, out));
            case Message.Heartbeat m -> {
                begin(HEARTBEAT, m, out).putLong(m.committed()).putLong(m.lastIndex());
                out.putLong(m.echo());
            }
            case Message.HeartbeatReply m -> {
                begin(HEARTBEAT_REPLY, m, out).putLong(m.index()).putLong(m.incarnation());
                putTruth(m.doubtful(), out);
            }
            case Message.SnapshotChunk m -> {
                begin(SNAPSHOT_CHUNK, m, out).putLong(m.mark().index()).putLong(m.mark().term());
                MutationCodec.encodeMembers(m.mark().members(), out);
                out.putLong(m.totalBytes()).putInt(m.digest().length).put(m.digest());
                out.putLong(m.offset()).putInt(m.bytes().length).put(m.bytes());
            }
            case Message.SnapshotReply m -> {
                begin(SNAPSHOT_REPLY, m, out).putLong(m.markIndex()).putLong(m.receivedBytes());
                putTruth(m.installed(), out).putLong(m.incarnation());
            }
            case Message.VoteRequest m -> {
                begin(VOTE_REQUEST, m, out).putLong(m.lastIndex()).putLong(m.lastTerm());
                putTruth(m.ordered(), putTruth(m.preVote(), out));
            }
            case Message.VoteReply m -> {
                putTruth(m.preVote(), begin(VOTE_REPLY, m, out));
                putTruth(m.doubtful(), putTruth(m.granted(), out));
            }
            case Message.CampaignNow m -> begin(CAMPAIGN_NOW, m, out);
            case Message.AppliedQuery m -> begin(APPLIED_QUERY, m, out).putLong(m.index());
            case Message.AppliedReply m -> begin(APPLIED_REPLY, m, out).putLong(m.index());
            case Message.RelayQuery m ->
                    begin(RELAY_QUERY, m, out).putInt(m.node()).putLong(m.index());
            case Message.RelayReply m ->
                    begin(RELAY_REPLY, m, out).putInt(m.node()).putLong(m.index());
            case Message.Stopped m -> begin(STOPPED, m, out).putLong(m.incarnation());
            case Message.Reminder m ->
                    begin(REMINDER, m, out).putLong(m.incarnation()).putLong(m.index());
            case Message.SyncQuery m ->
                    putTruth(m.ofMajority(), begin(SYNC_QUERY, m, out).putLong(m.index()));
            case Message.SyncReply m ->
                    putTruth(m.ofMajority(), begin(SYNC_REPLY, m, out).putLong(m.index()));
        }
    }

    private static ByteBuffer begin(byte kind, Message message, ByteBuffer out) {
        return out.put(kind).putLong(message.term());
    }

    private static ByteBuffer putTruth(boolean value, ByteBuffer out) {
        return out.put((byte) (value ? 1 : 0));
    }

    private static void putEntries(List<Entry> list, ByteBuffer out) {
        out.putInt(list.size());
        for (Entry entry : list) {
            int at = openField(out);
            EntryCodec.encode(entry, out);
            closeField(at, out);
        }
    }

    private static void putRequests(List<ClientRequest> requests, ByteBuffer out) {
        out.putInt(requests.size());
        for (ClientRequest request : requests) {
            out.putLong(request.id()).putLong(request.timeMillis());
            AuthorCodec.encodeLong(request.by(), out);
            int at = openField(out);
            MutationCodec.encode(request.mutation(), out);
            closeField(at, out);
        }
    }

    /** Leaves room for the length of a field; {@link #closeField} writes it. */
    private static int openField(ByteBuffer out) {
        int at = out.position();
        out.putInt(0);
        return at;
    }

    private static void closeField(int at, ByteBuffer out) {
        out.putInt(at, out.position() - at - Integer.BYTES);
    }

    /**
     * Decodes the message that the bytes from position to limit of {@code source} contain. The byte
     * order is set to little-endian.
     *
     * @throws MalformedException if they are no message, or were corrupted
     */
    public static Message decode(ByteBuffer source) throws MalformedException {
        source.order(ByteOrder.LITTLE_ENDIAN);
        try {
            int sum = source.getInt();
            int actual = crcOf(source, source.position(), source.limit());
            if (sum != actual) {
                throw new MalformedException("message with a wrong checksum");
            }
            int version = source.get();
            if (version != VERSION) {
                throw new MalformedException(
                        "message of version " + version + "; this program reads " + VERSION);
            }
            Message message = decodeKind(source.get(), source);
            if (source.hasRemaining()) {
                throw new MalformedException(source.remaining() + " bytes follow the message");
            }
            return message;
        } catch (BufferUnderflowException e) {
            throw new MalformedException("message ends too early", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("message with a wrong field: " + e.getMessage(), e);
        }
    }

    /** CRC-32C of the bytes between two positions. */
    public static int crcOf(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().limit(to).position(from));
        return (int) crc.getValue();
    }

    private static Message decodeKind(byte kind, ByteBuffer in) throws MalformedException {
        long term = number(in);
        return switch (kind) {
            case VOTE_REQUEST ->
                    new Message.VoteRequest(term, number(in), number(in), truth(in), truth(in));
            case VOTE_REPLY -> new Message.VoteReply(term, truth(in), truth(in), truth(in));
            case APPEND ->
                    new Message.Append(
                            term,
                            number(in),
                            number(in),
                            number(in),
                            number(in),
                            in.getLong(),
                            number(in),
                            entries(in));
            case APPEND_REPLY ->
                    new Message.AppendReply(
                            term,
                            truth(in),
                            number(in),
                            number(in),
                            number(in),
                            in.getLong(),
                            truth(in),
                            number(in));
            case HEARTBEAT -> new Message.Heartbeat(term, number(in), number(in), in.getLong());
            case HEARTBEAT_REPLY ->
                    new Message.HeartbeatReply(term, number(in), in.getLong(), truth(in));
            case SNAPSHOT_CHUNK -> snapshotChunk(term, in);
            case SNAPSHOT_REPLY ->
                    new Message.SnapshotReply(
                            term, number(in), number(in), truth(in), in.getLong());
            case FORWARD -> new Message.Forward(term, requests(in));
            case CAMPAIGN_NOW -> new Message.CampaignNow(term);
            case COMMITTED -> new Message.Committed(term, number(in));
            case APPLIED_QUERY -> new Message.AppliedQuery(term, number(in));
            case APPLIED_REPLY -> new Message.AppliedReply(term, number(in));
            case RELAY_QUERY -> new Message.RelayQuery(term, in.getInt(), number(in));
            case RELAY_REPLY -> new Message.RelayReply(term, in.getInt(), number(in));
            case REMINDER -> new Message.Reminder(term, in.getLong(), number(in));
            case STOPPED -> new Message.Stopped(term, in.getLong());
            case SYNC_QUERY -> new Message.SyncQuery(term, number(in), truth(in));
            case SYNC_REPLY -> new Message.SyncReply(term, number(in), truth(in));
            default -> throw new MalformedException("message of unknown kind " + kind);
        };
    }

    private static Message snapshotChunk(long term, ByteBuffer in) throws MalformedException {
        SnapshotMetadata mark =
                new SnapshotMetadata(number(in), number(in), MutationCodec.decodeMembers(in));
        long totalBytes = number(in);
        byte[] digest = bytes(in);
        long offset = number(in);
        byte[] bytes = bytes(in);
        if (offset > totalBytes - bytes.length) {
            throw new MalformedException(
                    "part of a snapshot of " + totalBytes + " bytes at " + offset);
        }
        return new Message.SnapshotChunk(term, mark, totalBytes, digest, offset, bytes);
    }

    /** Entries of one message follow each other: the receiver relies on it. */
    private static List<Entry> entries(ByteBuffer in) throws MalformedException {
        int count = count(in);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Entry entry = EntryCodec.decode(slice(in));
            if (i > 0 && entry.index() != entries.get(i - 1).index() + 1) {
                throw new MalformedException("entry " + entry.index() + " is out of order");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static List<ClientRequest> requests(ByteBuffer in) throws MalformedException {
        int count = count(in);
        List<ClientRequest> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long id = in.getLong();
            long timeMillis = in.getLong();
            Author by = AuthorCodec.decodeLong(in);
            requests.add(new ClientRequest(id, timeMillis, by, MutationCodec.decode(slice(in))));
        }
        return requests;
    }

    private static int count(ByteBuffer in) throws MalformedException {
        int count = in.getInt();
        if (count < 0 || count > LIST_COUNT_MAX) {
            throw new MalformedException("list of " + count + " items");
        }
        return count;
    }

    private static byte[] bytes(ByteBuffer in) throws MalformedException {
        ByteBuffer slice = slice(in);
        byte[] bytes = new byte[slice.remaining()];
        slice.get(bytes);
        return bytes;
    }

    private static ByteBuffer slice(ByteBuffer in) throws MalformedException {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedException(
                    "field of " + length + " bytes, but only " + in.remaining() + " are there");
        }
        ByteBuffer slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }

    /** Terms, indexes, sizes and offsets are never negative. */
    private static long number(ByteBuffer in) throws MalformedException {
        long number = in.getLong();
        if (number < 0) {
            throw new MalformedException("message with the negative number " + number);
        }
        return number;
    }

    private static boolean truth(ByteBuffer in) throws MalformedException {
        byte value = in.get();
        if (value != 0 && value != 1) {
            throw new MalformedException("truth value " + value);
        }
        return value == 1;
    }
}
