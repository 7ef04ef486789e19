package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The protocols of a server with TLS. */
@Tag("slow")
class TlsTest {
    private static final byte ALERT = 21;
    private static final byte PROTOCOL_VERSION = 70;

    private final SecureRandom random = new SecureRandom();
    private final Authority authority = Authority.create("home", random, InstantSource.system());
    private volatile TlsIdentity.Source source = issue(1);
    private HttpServer server;
    private int port;

    private TlsIdentity.Source issue(long version) {
        return issue(version, Keys.generate(random));
    }

    private TlsIdentity.Source issue(long version, KeyPair keys) {
        String certificate =
                Pem.of(authority.issue("localhost", keys.getPublic(), 10, InstantSource.system()));
        return new TlsIdentity.Source(
                version, bytes(certificate), bytes(Pem.of(keys.getPrivate())), "test");
    }

    @BeforeEach
    void start() throws Exception {
        port = FreePort.next();
        server =
                HttpServer.start(
                        "tls-test",
                        new InetSocketAddress("127.0.0.1", port),
                        new HttpServer.Limits(10, 1_000, Duration.ofSeconds(20)),
                        request -> WebResponse.text(200, request.path()),
                        Runnable::run,
                        new TlsIdentity(() -> source));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.2, HTTP_1_1",
        "TLSv1.2, HTTP_2",
        "TLSv1.3, HTTP_1_1",
        "TLSv1.3, HTTP_2",
    })
    void shouldUseTheProtocolThatTheClientChooses(String tls, HttpClient.Version http)
            throws Exception {
        HttpResponse<String> answer = get(tls, http);

        assertEquals("/a\n", answer.body());
        assertEquals(http, answer.version());
        assertEquals(tls, answer.sslSession().orElseThrow().getProtocol());
        assertTrue(answer.headers().firstValue("date").isPresent());
    }

    @Test
    void shouldUseARenewedCertificateFromTheNextConnectionOn() throws Exception {
        // given
        HttpResponse<String> before = get("TLSv1.3", HttpClient.Version.HTTP_2);
        source = issue(2);

        // when
        HttpResponse<String> after = get("TLSv1.3", HttpClient.Version.HTTP_2);

        // then
        assertEquals(Pem.certificate("", text(source.chain())), certificate(after));
        assertEquals(false, certificate(before).equals(certificate(after)));
    }

    /** A browser does so when its page no longer needs the answer. */
    @Test
    void shouldNotCountARequestThatItsClientHasGivenUp() throws Exception {
        // given a server for one connection
        int small = FreePort.next();
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answered = new CountDownLatch(1);
        ExecutorService threads = Executors.newCachedThreadPool();
        HttpServer busy =
                HttpServer.start(
                        "tls-test",
                        new InetSocketAddress("127.0.0.1", small),
                        new HttpServer.Limits(1, 1_000, Duration.ofSeconds(20)),
                        request -> {
                            asked.countDown();
                            awaitUnchecked(answered);
                            return WebResponse.text(200, "late");
                        },
                        threads,
                        new TlsIdentity(() -> source));
        try {
            HttpRequest request = request(small);
            CompletableFuture<?> given =
                    client("TLSv1.3", HttpClient.Version.HTTP_2)
                            .sendAsync(request, BodyHandlers.ofString());
            awaitUnchecked(asked);

            // when
            given.cancel(true);
            answered.countDown();

            // then
            HttpClient other = client("TLSv1.3", HttpClient.Version.HTTP_2);
            Until.holds(
                    "another client is answered",
                    () -> {
                        try {
                            return other.send(request, BodyHandlers.ofString()).statusCode() == 200;
                        } catch (IOException refused) {
                            return false;
                        }
                    });
        } finally {
            busy.close();
            threads.shutdownNow();
        }
    }

    private static void awaitUnchecked(CountDownLatch latch) {
        try {
            assertTrue(latch.await(10, TimeUnit.MINUTES));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @CsvSource({"TLS 1.0, 0301", "TLS 1.1, 0302"})
    void shouldRefuseOldVersions(String name, String version) throws Exception {
        // given: a hello without extensions, so that its version is the newest that is offered
        String hello = version + "00".repeat(32) + "00" + "0004c009c013" + "0100";
        String handshake = "01" + "%06x".formatted(hello.length() / 2) + hello;
        String message = "16" + version + "%04x".formatted(handshake.length() / 2) + handshake;

        try (Socket socket = new Socket("127.0.0.1", port)) {
            // when
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(HexFormat.of().parseHex(message));
            InputStream in = socket.getInputStream();
            byte[] answer = in.readNBytes(7);

            // then
            assertEquals(ALERT, answer[0], name);
            assertEquals(PROTOCOL_VERSION, answer[6], name);
        }
    }

    @Test
    void shouldRefuseACipherWithoutAuthenticatedEncryption() throws Exception {
        KeyPairGenerator likeProxmox = KeyPairGenerator.getInstance("RSA");
        likeProxmox.initialize(2_048);
        source = issue(2, likeProxmox.generateKeyPair());

        shakeHands("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");

        assertThrows(IOException.class, () -> shakeHands("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA"));
    }

    private void shakeHands(String cipher) throws Exception {
        SSLContext context = client("TLSv1.2", HttpClient.Version.HTTP_1_1).sslContext();
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSSLParameters(
                    new SSLParameters(new String[] {cipher}, new String[] {"TLSv1.2"}));
            socket.startHandshake();
        }
    }

    private HttpResponse<String> get(String tls, HttpClient.Version version) throws Exception {
        return client(tls, version).send(request(port), BodyHandlers.ofString());
    }

    private static HttpRequest request(int port) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/a"))
                .timeout(Duration.ofMinutes(10))
                .build();
    }

    private HttpClient client(String tls, HttpClient.Version version) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), random);
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {tls});
        return HttpClient.newBuilder()
                .version(version)
                .sslContext(context)
                .sslParameters(parameters)
                .build();
    }

    private static java.security.cert.Certificate certificate(HttpResponse<String> answer)
            throws Exception {
        return answer.sslSession().orElseThrow().getPeerCertificates()[0];
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
