package org.jpmxcfs.transport.netty;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.RareWarnings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one request that a node without a certificate may make to a member of a cluster. */
public final class EnrolmentClient {
    private static final Logger LOG = LoggerFactory.getLogger(EnrolmentClient.class);

    private EnrolmentClient() {}

    /**
     * Sends a request and waits for the answer.
     *
     * @param authorityFingerprint SHA-256 of the certificate of the cluster's authority, see {@link
     *     org.jpmxcfs.transport.pki.Certificates#fingerprint}; the request is sent to no other
     *     cluster
     * @param request up to {@link EnrolmentService#REQUEST_BYTES_MAX} bytes
     * @throws IOException if there is no answer; the message is one line with the reason
     */
    public static byte[] ask(
            InetSocketAddress address,
            byte[] authorityFingerprint,
            byte[] request,
            Duration timeout)
            throws IOException {
        if (request.length > EnrolmentService.REQUEST_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the join request is too large: " + request.length + " bytes");
        }
        String place = LinkText.address(address);
        if (address.isUnresolved()) {
            throw new IOException(place + ": the host name cannot be resolved");
        }
        // Before connecting: it takes time, and the member closes silent connections soon.
        ChainTrust trust = ChainTrust.byFingerprint(authorityFingerprint);
        SSLContext context = Tls.context(null, trust);
        Socket plain = SmallSegments.open().socket();
        AtomicBoolean isTimedOut = new AtomicBoolean();
        // One time limit for everything: a socket's own timeout restarts with each read.
        CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> {
                    isTimedOut.set(true); // first: closing ends the wait below
                    close(plain);
                });
        try (plain) {
            plain.connect(address);
            return exchange(plain, context, trust, request);
        } catch (IOException e) {
            String reason =
                    isTimedOut.get()
                            ? "no answer within %.1f s; is the address right, and the port open in all firewalls?"
                                    .formatted(timeout.toMillis() / 1000.0)
                            : reason(e, plain.isConnected());
            throw new IOException(place + ": " + reason, e);
        }
    }

    private static byte[] exchange(
            Socket plain, SSLContext context, ChainTrust trust, byte[] request) throws IOException {
        try (SSLSocket socket = secure(plain, context)) {
            socket.startHandshake();
            Certificate[] chain = socket.getSession().getPeerCertificates();
            trust.dateTrouble(Arrays.copyOf(chain, chain.length, X509Certificate[].class))
                    .ifPresent(LOG::warn);
            ByteBuffer question = new FrameCodec().encode(new Frame.Enrol(request));
            socket.getOutputStream().write(question.array(), 0, question.limit());
            return answer(frame(new DataInputStream(socket.getInputStream())));
        }
    }

    private static SSLSocket secure(Socket plain, SSLContext context) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        socket.setEnabledProtocols(new String[] {Tls.PROTOCOL});
        return socket;
    }

    private static Frame frame(DataInputStream in) throws IOException {
        int length = Integer.reverseBytes(in.readInt());
        if (length < FrameCodec.FRAME_BYTES_MIN || length > FrameCodec.ENROLLED_BYTES_MAX) {
            throw new IOException(
                    "the other node sent an answer with an invalid length of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        try {
            return FrameCodec.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedException e) {
            throw new IOException("the other node sent an invalid answer: " + e.getMessage(), e);
        }
    }

    private static byte[] answer(Frame frame) throws IOException {
        if (frame instanceof Frame.Enrolled enrolled) {
            return enrolled.answer();
        }
        if (frame instanceof Frame.Refused refused) {
            throw new IOException(
                    "the other node refused: "
                            + RareWarnings.oneLine(Names.toText(refused.text())));
        }
        throw new IOException("the other node sent an unexpected kind of answer");
    }

    static String reason(IOException e, boolean wasConnected) {
        Optional<String> certificate = ChainTrust.complaint(e);
        if (certificate.isPresent()) {
            return certificate.get();
        }
        if (e instanceof ConnectException) {
            return "connection refused; is jpmxcfs running there as a member, on this port?";
        }
        if (e instanceof SocketException && !wasConnected) {
            return "this host cannot be reached (%s); is the address right?"
                    .formatted(e.getMessage());
        }
        if (e instanceof EOFException || e instanceof SocketException) {
            return "the other node closed the connection without an answer; try again when 'jpmxcfs health' there says OK";
        }
        if (e instanceof SSLException) {
            return "the other side does not speak "
                    + Tls.PROTOCOL
                    + "; is this the port of jpmxcfs?";
        }
        return RareWarnings.oneLine(String.valueOf(e.getMessage()));
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
