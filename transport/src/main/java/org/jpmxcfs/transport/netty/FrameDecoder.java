package org.jpmxcfs.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jpmxcfs.log.model.MalformedException;

/**
 * Splits incoming bytes into frames, and puts frames that come in pieces together. A length beyond
 * the bound is refused before memory is allocated for it. After the first malformed frame
 * everything is ignored.
 */
final class FrameDecoder extends ByteToMessageDecoder {
    private long bytesMax;
    private ByteBuf pieces; // of an unfinished frame; null without one
    private boolean broken;

    FrameDecoder(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Changes the bound, from the next frame on. */
    void allow(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    protected void decode(ChannelHandlerContext channelContext, ByteBuf in, List<Object> out)
            throws MalformedException {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            decode(in, out);
        } catch (MalformedException e) {
            broken = true;
            pieces = null;
            in.skipBytes(in.readableBytes());
            throw e;
        }
    }

    private void decode(ByteBuf in, List<Object> out) throws MalformedException {
        if (in.readableBytes() < FrameCodec.LENGTH_BYTES) {
            return;
        }
        long length = in.getUnsignedIntLE(in.readerIndex());
        requireWithinBound(length);
        if (in.readableBytes() - FrameCodec.LENGTH_BYTES < length) {
            return;
        }
        ByteBuf frame = in.skipBytes(FrameCodec.LENGTH_BYTES).readSlice((int) length);
        if (frame.getByte(0) != FrameCodec.PIECE) {
            out.add(FrameCodec.decode(frame.nioBuffer()));
        } else if (addPiece(frame.skipBytes(1)) == 0) {
            ByteBuf whole = pieces;
            pieces = null;
            out.add(FrameCodec.decode(whole.nioBuffer()));
        }
    }

    private long addPiece(ByteBuf piece) throws MalformedException {
        long missing = piece.readUnsignedIntLE();
        long total = missing + piece.readableBytes();
        if (pieces == null) {
            pieces = Unpooled.buffer(piece.readableBytes());
        }
        requireWithinBound(pieces.readableBytes() + total);
        pieces.writeBytes(piece);
        return missing;
    }

    private void requireWithinBound(long length) throws MalformedException {
        if (length < FrameCodec.FRAME_BYTES_MIN || length > bytesMax) {
            throw new MalformedException(
                    "received a network frame of " + length + " bytes; the limit is " + bytesMax);
        }
    }
}
