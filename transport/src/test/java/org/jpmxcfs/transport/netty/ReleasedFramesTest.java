package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Frames recorded from a released version: members of both versions understand each other. */
class ReleasedFramesTest {
    private static final String CLUSTER = "6eccb66c-6179-4caa-b17c-eb8a7c7ab2f7";
    private static final Mutation MUTATION = new Mutation.TermOpened();
    private static final Author AUTHOR =
            new Author(0, 1000, 4711, "qm").workingFor("alice@pve", "qmstart");

    /** A line of the recording. */
    record Recorded(String kind, String hex) {}

    static List<Recorded> recorded() throws Exception {
        return Files.readAllLines(Path.of("src/test/resources/released/frames.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" "))
                .map(words -> new Recorded(words[0], words[1]))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void shouldWriteWhatReleasedVersionsRead(Recorded recorded) {
        assertEquals(recorded.hex(), hex(frame(recorded.kind())));
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void shouldReadWhatReleasedVersionsWrite(Recorded recorded) throws Exception {
        byte[] bytes = HexFormat.of().parseHex(recorded.hex());
        ByteBuffer withoutLength = ByteBuffer.wrap(bytes).position(FrameCodec.LENGTH_BYTES);

        assertEquals(recorded.hex(), hex(FrameCodec.decode(withoutLength)));
    }

    private static Frame frame(String kind) {
        return switch (kind) {
            case "Hello" -> new Frame.Hello(CLUSTER, 2, "node2", 11, 5410, 0);
            case "Welcome" -> new Frame.Welcome(CLUSTER, 2, "node2", 11);
            case "Refused" -> new Frame.Refused("no member");
            case "Ping" -> new Frame.Ping(5);
            case "Pong" -> new Frame.Pong(5);
            case "Value" -> new Frame.Value("r", new byte[] {1, 2});
            case "Enrol" -> new Frame.Enrol(new byte[] {3});
            case "Enrolled" -> new Frame.Enrolled(new byte[] {4});
            default -> new Frame.Carried(message(kind));
        };
    }

    private static Message message(String kind) {
        return switch (kind) {
            case "VoteRequest" -> new Message.VoteRequest(4, 7, 3, true, false);
            case "VoteReply" -> new Message.VoteReply(4, true, false, true);
            case "Append" -> {
                Entry entry = new Entry(7, 3, 1, 99, 9, AUTHOR, MUTATION);
                yield new Message.Append(4, 6, 3, 5, 7, 42, 6, List.of(entry));
            }
            case "AppendReply" -> new Message.AppendReply(4, true, 6, 7, 3, 42, false, 5);
            case "Heartbeat" -> new Message.Heartbeat(4, 7, 6, 42);
            case "HeartbeatReply" -> new Message.HeartbeatReply(4, 7, 42, true);
            case "SnapshotChunk" -> {
                List<Member> members = List.of(new Member(2, "node2", "10.0.0.2", 5410, true));
                SnapshotMetadata mark = new SnapshotMetadata(7, 3, members);
                yield new Message.SnapshotChunk(4, mark, 9, new byte[] {5}, 6, new byte[] {7, 8});
            }
            case "SnapshotReply" -> new Message.SnapshotReply(4, 7, 8, true, 42);
            case "Forward" ->
                    new Message.Forward(4, List.of(new ClientRequest(9, 10, AUTHOR, MUTATION)));
            case "CampaignNow" -> new Message.CampaignNow(4);
            case "Committed" -> new Message.Committed(4, 7);
            default -> throw new AssertionError("no message of kind " + kind);
        };
    }

    private static String hex(Frame frame) {
        return HexFormat.of().formatHex(RawLink.bytes(frame));
    }
}
