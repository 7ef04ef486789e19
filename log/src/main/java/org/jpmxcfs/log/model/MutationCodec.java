package org.jpmxcfs.log.model;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary form of a mutation, little-endian: version (1 byte), kind (1 byte), then the fields in
 * the order of the record. A location is base (8), length (2), path; other texts are length (2) and
 * bytes; file bytes are length (4) and bytes. Members are count (1), then of each id (4), name,
 * address, port (2), and in one byte the vote (1) and twice the number of {@link Member.Kind}.
 * Inodes are count (4) and 8 bytes each.
 *
 * <p>Encoding makes no garbage. Decoding is total: any bytes give a mutation or a {@link
 * MalformedException}, and never an array larger than the bytes that are there.
 */
public final class MutationCodec {
    /**
     * Newest version of the form; newer ones are refused. Each kind is written in the version that
     * it came with, so that a journal without newer kinds can be read by older programs.
     */
    public static final int VERSION = 4;

    public static final int VERSION_WITH_WITNESSES = 4;

    private static final byte MEMBERS_OF_KINDS_CHANGED = 18; // not only nodes

    // Types of rows, as in the database of pmxcfs.
    private static final byte DIRECTORY = 4;
    private static final byte FILE = 8;

    private static final MutationKind[] KINDS = MutationKind.values();

    private MutationCodec() {}

    // --- encoding -------------------------------------------------------------------------------

    /** Writes it at the position of {@code target}, whose byte order becomes little-endian. */
    public static void encode(Mutation mutation, ByteBuffer target) {
        target.order(ByteOrder.LITTLE_ENDIAN).put(versionOf(mutation)).put(codeOf(mutation));
        if (mutation.at() != null) {
            put(mutation.at(), target);
        }
        putFields(mutation, target);
    }

    /**
     * Writes what follows the location. It returns the target, so that the switch is exhaustive.
     */
    private static ByteBuffer putFields(Mutation mutation, ByteBuffer target) {
        return switch (mutation.kind()) {
            case CREATE, MAKE_DIRECTORY, DELETE, TERM_OPENED, VERIFICATION_ASKED -> target;
            case WRITE -> {
                Mutation.Write write = (Mutation.Write) mutation;
                yield putFile(write.data(), target.putLong(write.offset()));
            }
            case TRUNCATE -> target.putLong(((Mutation.Truncate) mutation).size());
            case RENAME -> {
                Mutation.Rename rename = (Mutation.Rename) mutation;
                put(rename.from(), target);
                yield put(rename.to(), target);
            }
            case SET_MTIME -> target.putInt((int) ((Mutation.SetMtime) mutation).mtime());
            case UNLOCK -> target.put(((Mutation.Unlock) mutation).checksum());
            case LOG_MESSAGE -> {
                Mutation.LogMessage message = (Mutation.LogMessage) mutation;
                target.put((byte) message.priority()).putInt(message.pid());
                put(message.node(), target);
                put(message.user(), target);
                put(message.tag(), target);
                yield put(message.text(), target);
            }
            case MEMBERS_CHANGED -> {
                encodeMembers(((Mutation.MembersChanged) mutation).members(), target);
                yield target;
            }
            case TRANSFER_BEGUN -> {
                Transfer.Begun begun = (Transfer.Begun) mutation;
                target.put((byte) begun.source().code());
                target.putInt(begun.node()).putLong(begun.version());
                yield put(begun.reason(), target);
            }
            case COMMON_VERSION -> target.putLong(((Transfer.CommonVersion) mutation).version());
            case ROW -> {
                Transfer.Row row = (Transfer.Row) mutation;
                target.putLong(row.inode()).putLong(row.parent()).putLong(row.version());
                target.putInt(row.writer()).putInt((int) row.mtime());
                target.put(row.directory() ? DIRECTORY : FILE);
                put(row.name(), target);
                yield putFile(row.data(), target);
            }
            case DROPPED -> {
                long[] inodes = ((Transfer.Dropped) mutation).inodes();
                target.putInt(inodes.length);
                for (long inode : inodes) {
                    target.putLong(inode);
                }
                yield target;
            }
            case TRANSFER_COMMITTED -> target.put(((Transfer.Committed) mutation).digest());
        };
    }

    public static void encodeMembers(List<Member> members, ByteBuffer target) {
        target.order(ByteOrder.LITTLE_ENDIAN).put((byte) members.size());
        for (Member member : members) {
            target.putInt(member.id());
            put(member.name(), target);
            put(member.address(), target);
            target.putShort((short) member.port()).put(duty(member));
        }
    }

    private static ByteBuffer putFile(byte[] data, ByteBuffer target) {
        if (data.length > Limits.FILE_BYTES_MAX) {
            throw new IllegalArgumentException("write of " + data.length + " bytes");
        }
        return target.putInt(data.length).put(data);
    }

    private static ByteBuffer put(Location location, ByteBuffer target) {
        target.putLong(location.base());
        return put(location.path(), target);
    }

    private static ByteBuffer put(String text, ByteBuffer target) {
        target.putShort((short) text.length());
        putBytes(text, target);
        return target;
    }

    /** Writes a text without its length; {@code getBytes} would make an array for every name. */
    static void putBytes(String text, ByteBuffer target) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > 0xFF) {
                throw new IllegalArgumentException("text is not in the form of Names: " + text);
            }
            target.put((byte) c);
        }
    }

    // --- decoding -------------------------------------------------------------------------------

    /** Decodes the bytes from position to limit. */
    public static Mutation decode(ByteBuffer source) throws MalformedException {
        source.order(ByteOrder.LITTLE_ENDIAN);
        try {
            int version = source.get();
            if (version < 1 || version > VERSION) {
                throw new MalformedException(
                        "mutation of version " + version + "; this program reads 1 to " + VERSION);
            }
            byte code = source.get();
            Mutation mutation = decodeKind(kindOf(code), source);
            if (code != codeOf(mutation)) {
                throw new MalformedException("members of kinds that do not fit " + code);
            }
            if (version != versionOf(mutation)) {
                throw new MalformedException(
                        "the mutation is marked as version %d, but mutations of its kind have version %d"
                                .formatted(version, versionOf(mutation)));
            }
            if (source.hasRemaining()) {
                throw new MalformedException(source.remaining() + " bytes follow the mutation");
            }
            return mutation;
        } catch (BufferUnderflowException e) {
            throw new MalformedException("mutation ends too early", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("mutation with a wrong field: " + e.getMessage(), e);
        }
    }

    private static MutationKind kindOf(byte code) throws MalformedException {
        if (code == MEMBERS_OF_KINDS_CHANGED) {
            return MutationKind.MEMBERS_CHANGED;
        }
        return Coded.find(KINDS, code)
                .orElseThrow(() -> new MalformedException("mutation of unknown kind " + code));
    }

    private static byte codeOf(Mutation mutation) {
        return hasOtherMembersThanNodes(mutation)
                ? MEMBERS_OF_KINDS_CHANGED
                : (byte) mutation.kind().code();
    }

    private static byte versionOf(Mutation mutation) {
        return (byte)
                (hasOtherMembersThanNodes(mutation)
                        ? VERSION_WITH_WITNESSES
                        : mutation.kind().version());
    }

    private static Mutation decodeKind(MutationKind kind, ByteBuffer source)
            throws MalformedException {
        return switch (kind) {
            case CREATE -> new Mutation.Create(location(source));
            case MAKE_DIRECTORY -> new Mutation.MakeDirectory(location(source));
            case WRITE -> new Mutation.Write(location(source), source.getLong(), fileBytes(source));
            case TRUNCATE -> new Mutation.Truncate(location(source), source.getLong());
            case RENAME -> new Mutation.Rename(location(source), location(source));
            case DELETE -> new Mutation.Delete(location(source));
            case SET_MTIME ->
                    new Mutation.SetMtime(
                            location(source), Integer.toUnsignedLong(source.getInt()));
            case UNLOCK ->
                    new Mutation.Unlock(location(source), bytes(source, Limits.CHECKSUM_BYTES));
            case LOG_MESSAGE ->
                    new Mutation.LogMessage(
                            Byte.toUnsignedInt(source.get()),
                            source.getInt(),
                            text(source),
                            text(source),
                            text(source),
                            text(source));
            case TERM_OPENED -> new Mutation.TermOpened();
            case MEMBERS_CHANGED -> new Mutation.MembersChanged(decodeMembers(source));
            case VERIFICATION_ASKED -> new Mutation.VerificationAsked();
            case TRANSFER_BEGUN ->
                    new Transfer.Begun(
                            source(source.get()), source.getInt(), source.getLong(), text(source));
            case ROW ->
                    new Transfer.Row(
                            source.getLong(),
                            source.getLong(),
                            source.getLong(),
                            source.getInt(),
                            Integer.toUnsignedLong(source.getInt()),
                            isDirectory(source.get()),
                            text(source),
                            fileBytes(source));
            case DROPPED -> new Transfer.Dropped(inodes(source));
            case TRANSFER_COMMITTED -> new Transfer.Committed(bytes(source, Limits.CHECKSUM_BYTES));
            case COMMON_VERSION -> new Transfer.CommonVersion(source.getLong());
        };
    }

    private static Transfer.Source source(byte code) throws MalformedException {
        return Coded.find(Transfer.Source.values(), code)
                .orElseThrow(() -> new MalformedException("transfer from unknown source " + code));
    }

    private static boolean isDirectory(byte type) throws MalformedException {
        if (type != DIRECTORY && type != FILE) {
            throw new MalformedException("row of type " + type);
        }
        return type == DIRECTORY;
    }

    private static long[] inodes(ByteBuffer source) throws MalformedException {
        int count = source.getInt();
        if (count < 0 || count > source.remaining() / Long.BYTES) {
            throw new MalformedException(
                    count + " inodes, but only " + source.remaining() + " bytes are there");
        }
        long[] inodes = new long[count];
        source.asLongBuffer().get(inodes);
        source.position(source.position() + count * Long.BYTES);
        return inodes;
    }

    /** Older programs can read a list of nodes only. */
    private static boolean hasOtherMembersThanNodes(Mutation mutation) {
        return mutation instanceof Mutation.MembersChanged changed
                && changed.members().stream().anyMatch(member -> member.kind() != Member.Kind.NODE);
    }

    /** Vote and kind of a member in one byte: 0 or 1 for a node. */
    public static byte duty(Member member) {
        return (byte) (member.kind().code() << 1 | (member.voter() ? 1 : 0));
    }

    /** Reads the output of {@link #encodeMembers}. */
    public static List<Member> decodeMembers(ByteBuffer source) throws MalformedException {
        int count = Byte.toUnsignedInt(source.get());
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int id = source.getInt();
            String name = text(source);
            String address = text(source);
            int port = Short.toUnsignedInt(source.getShort());
            int duty = source.get();
            Member.Kind kind =
                    Coded.find(Member.Kind.values(), duty >> 1)
                            .orElseThrow(() -> new MalformedException("member with vote " + duty));
            members.add(new Member(id, name, address, port, (duty & 1) == 1, kind));
        }
        return members;
    }

    private static Location location(ByteBuffer source) throws MalformedException {
        return new Location(source.getLong(), text(source));
    }

    private static String text(ByteBuffer source) throws MalformedException {
        return Names.ofBytes(bytes(source, Short.toUnsignedInt(source.getShort())));
    }

    private static byte[] fileBytes(ByteBuffer source) throws MalformedException {
        int length = source.getInt();
        if (length < 0 || length > Limits.FILE_BYTES_MAX) {
            throw new MalformedException("write of " + length + " bytes");
        }
        return bytes(source, length);
    }

    /** Checks the length against the remaining bytes before it allocates the array. */
    static byte[] bytes(ByteBuffer source, int length) throws MalformedException {
        if (length > source.remaining()) {
            throw new MalformedException(
                    "field of " + length + " bytes, but only " + source.remaining() + " are there");
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }
}
