package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.RandomEntries;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.raft.wire.MessageCodec;

/** Raft's frames. An input is read as a stream, and as one frame without its length. */
public final class FrameTarget implements FuzzTarget {
    private static final int ENTRIES = 60;

    private final FrameCodec codec = new FrameCodec();

    @Override
    public List<byte[]> seeds() {
        List<Frame> frames =
                new ArrayList<>(
                        List.of(
                                new Frame.Hello("cluster", 1, "node1", 7, 5410, 0),
                                new Frame.Welcome("cluster", 2, "node2", 8),
                                new Frame.Refused("not a member"),
                                new Frame.Ping(1),
                                new Frame.Pong(1),
                                new Frame.Value("key", new byte[3]),
                                new Frame.Enrol(new byte[3]),
                                new Frame.Enrolled(new byte[3])));
        messages().forEach(message -> frames.add(new Frame.Carried(message)));
        return frames.stream().map(this::encode).toList();
    }

    private static List<Message> messages() {
        List<Message> messages =
                new ArrayList<>(
                        List.of(
                                new Message.VoteRequest(2, 9, 1, true, false),
                                new Message.VoteReply(2, true, true, false),
                                new Message.AppendReply(2, true, 8, 9, 2, 7, false, 8),
                                new Message.Heartbeat(2, 8, 9, 7),
                                new Message.HeartbeatReply(2, 9, 7, false),
                                new Message.SnapshotReply(2, 9, 3, false, 7),
                                new Message.Committed(2, 9),
                                new Message.CampaignNow(2)));
        RandomEntries random = new RandomEntries(new SplittableRandom(1));
        for (int index = 1; index <= ENTRIES; index++) {
            Entry entry = random.entry(index);
            ClientRequest request = new ClientRequest(index, 0, entry.by(), entry.mutation());
            List<Entry> entries = List.of(entry, random.entry(index + 1L));
            messages.add(new Message.Append(2, index - 1L, 1, 0, index, 7, 0, entries));
            messages.add(new Message.Forward(2, List.of(request)));
        }
        SnapshotMetadata mark = new SnapshotMetadata(9, 2, random.members());
        messages.add(new Message.SnapshotChunk(2, mark, 9, new byte[32], 3, new byte[3]));
        return messages;
    }

    @Override
    public boolean accepts(byte[] input) {
        received(Unpooled.wrappedBuffer(input));
        if (input.length < FrameCodec.FRAME_BYTES_MIN || input[0] == FrameCodec.PIECE) {
            return false;
        }
        ByteBuffer body = ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN);
        body.putInt(1, MessageCodec.crcOf(body, FrameCodec.FRAME_BYTES_MIN, input.length));
        ByteBuf whole = Unpooled.buffer().writeIntLE(input.length).writeBytes(input);
        List<Frame> frames = received(whole.copy());
        if (frames.isEmpty()) {
            return false;
        }
        Frame frame = frames.getFirst();
        if (!(frame instanceof Frame.Refused)) { // which has a byte that nobody reads
            assertArrayEquals(input, encode(frame));
        }
        ByteBuf pieces = Unpooled.buffer();
        while (whole.isReadable()) {
            ByteBuf piece = FrameCodec.takePiece(whole, UnpooledByteBufAllocator.DEFAULT);
            pieces.writeBytes(piece);
            piece.release();
        }
        List<Frame> joined = received(pieces);
        assertEquals(1, joined.size());
        assertArrayEquals(encode(frame), encode(joined.getFirst()));
        return true;
    }

    /** The frames of a stream, up to the first malformed one. */
    private static List<Frame> received(ByteBuf stream) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(FrameCodec.FRAME_BYTES_MAX));
        try {
            channel.writeInbound(stream);
        } catch (DecoderException e) {
            if (!(e.getCause() instanceof MalformedException)) {
                throw e;
            }
        }
        List<Frame> frames = channel.inboundMessages().stream().map(Frame.class::cast).toList();
        channel.finishAndReleaseAll();
        return frames;
    }

    private byte[] encode(Frame frame) {
        ByteBuffer encoded = codec.encode(frame);
        byte[] body = new byte[encoded.limit() - FrameCodec.LENGTH_BYTES];
        encoded.get(FrameCodec.LENGTH_BYTES, body);
        return body;
    }
}
