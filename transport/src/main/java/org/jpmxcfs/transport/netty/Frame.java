package org.jpmxcfs.transport.netty;

import java.util.stream.Stream;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * A unit of the protocol between nodes; {@link PeerConnection} says which one follows which. Arrays
 * are never changed. Texts are in the form of {@link org.jpmxcfs.log.model.Names}.
 */
sealed interface Frame {
    /**
     * The first frame of a node that dials.
     *
     * @param name its node name, the same as in its certificate
     * @param incarnation random number that the sender drew at its start
     * @param port port on which the sender listens, for a receiver that does not know it
     * @param path number of the {@link PeerPath} that was dialled
     */
    record Hello(String clusterId, int nodeId, String name, long incarnation, int port, int path)
            implements Frame {}

    /** Accepts the node that dialled; fields as in {@link Hello}. */
    record Welcome(String clusterId, int nodeId, String name, long incarnation) implements Frame {}

    /**
     * The last frame of a connection. It refuses the node that dialled, or a second process of a
     * member on any connection.
     */
    record Refused(String text, Kind kind) implements Frame {
        /** Older versions send 0, and ignore the code. */
        enum Kind {
            OTHER(0),
            /** Another process of this member is connected. */
            SECOND(1),
            /** The same, and the other process has answered at the member's configured address. */
            COPY(2);

            final byte code;

            Kind(int code) {
                this.code = (byte) code;
            }

            static Kind of(byte code) {
                return Stream.of(values())
                        .filter(kind -> kind.code == code)
                        .findAny()
                        .orElse(OTHER);
            }
        }

        Refused(String text) {
            this(text, Kind.OTHER);
        }
    }

    record Ping(long nanos) implements Frame {}

    /** Answers a {@link Ping} with its number. */
    record Pong(long nanos) implements Frame {}

    /** A published value of the sender; empty if it was removed. */
    record Value(String key, byte[] value) implements Frame {}

    record Carried(Message message) implements Frame {}

    /** The only request of a node without a certificate; see {@link EnrolmentService}. */
    record Enrol(byte[] request) implements Frame {}

    record Enrolled(byte[] answer) implements Frame {}
}
