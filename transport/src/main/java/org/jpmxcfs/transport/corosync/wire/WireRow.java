package org.jpmxcfs.transport.corosync.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Sha256;

/**
 * One entry of the tree, as a synchronisation carries it. The root is inode 0 with an empty name,
 * and has the version, time and writer of the whole tree.
 *
 * @param inode unsigned 64 bit
 * @param version the tree's version when it was changed last
 * @param writer node that changed it last
 * @param mtime seconds since 1970, unsigned 32 bit
 * @param size bytes of a file; 0 for a directory
 * @param type {@link #DIRECTORY} or {@link #FILE}
 * @param name without a slash, in the form of {@link Names}
 * @param data content of a file, never changed. A file may have a size and no content at all: the
 *     original makes one when it cuts an empty file to a length
 */
public record WireRow(
        long inode,
        long parent,
        long version,
        int writer,
        long mtime,
        int size,
        byte type,
        String name,
        byte[] data) {
    public static final byte DIRECTORY = 4;

    public static final byte FILE = 8;

    private static final int FIXED_BYTES = 41;
    private static final byte[] NOTHING = {};

    public static WireRow root(long version, int writer, long mtime) {
        return new WireRow(0, 0, version, writer, mtime, 0, DIRECTORY, "", NOTHING);
    }

    /** The same file with another size and content, which is never changed from here on. */
    public WireRow with(int bytes, byte[] content) {
        return new WireRow(inode, parent, version, writer, mtime, bytes, type, name, content);
    }

    public static WireRow decode(byte[] payload) throws MalformedException {
        if (payload.length < FIXED_BYTES) {
            throw new MalformedException("row of " + payload.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        long parent = in.getLong();
        long inode = in.getLong();
        long version = in.getLong();
        int writer = in.getInt();
        long mtime = Integer.toUnsignedLong(in.getInt());
        long size = Integer.toUnsignedLong(in.getInt());
        long nameBytes = Integer.toUnsignedLong(in.getInt());
        byte type = in.get();
        if (type != DIRECTORY && type != FILE) {
            throw new MalformedException("row of unknown type " + type);
        }
        if (size + nameBytes != in.remaining()) {
            throw new MalformedException("row whose lengths do not add up");
        }
        String name = Envelope.text(in, (int) nameBytes, "name");
        byte[] data = new byte[(int) size];
        in.get(data);
        return new WireRow(inode, parent, version, writer, mtime, (int) size, type, name, data);
    }

    /**
     * The payload of an UPDATE. A size without content travels as zeros: there is no form for it.
     */
    public byte[] encode() {
        byte[] nameBytes = Names.toBytes(name);
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + nameBytes.length + 1 + size)
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(parent).putLong(inode).putLong(version).putInt(writer).putInt((int) mtime);
        out.putInt(size).putInt(nameBytes.length + 1).put(type).put(nameBytes).put((byte) 0);
        return out.put(data).array();
    }

    /** Names this state of the row in an index: SHA-256 over all but the inode, 32 bytes. */
    public byte[] digest() {
        MessageDigest sha = Sha256.begin();
        sha.update(attributes());
        sha.update(type == FILE ? data : NOTHING);
        return sha.digest();
    }

    private byte[] attributes() {
        byte[] nameBytes = Names.toBytes(name);
        ByteBuffer out = ByteBuffer.allocate(29 + nameBytes.length).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(version).putInt(writer).putInt((int) mtime).putInt(size).put(type);
        return out.putLong(parent).put(nameBytes).array();
    }

    /** This row as a part of a transfer in the journal. */
    public Transfer.Row toTransfer() {
        return new Transfer.Row(
                inode, parent, version, writer, mtime, type == DIRECTORY, name, data);
    }
}
