package org.jpmxcfs.fuse.historyprocess;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebUiTest {
    private static final String HASH = Secret.hash("code");

    @AutoClose private StoppedNode node;
    private WebUi web;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        node = StoppedNode.open(new DataDirectory(directory), _ -> {});
    }

    @AfterEach
    void stop() {
        web.server().close();
    }

    @Test
    void shouldNeitherServeBeyondLoopbackWithoutACertificateNorGiveALink() throws IOException {
        start(new InetSocketAddress(FreePort.next()));

        RefusedException refused =
                assertThrows(RefusedException.class, () -> web.allowLogin(HASH, Author.UNKNOWN));

        assertTrue(refused.reason().contains("needs a certificate"), refused::reason);
    }

    @Test
    @Tag("slow")
    void shouldServeBeyondLoopbackWithTlsAndSecureCookies() throws Exception {
        // given
        ClusterAuthority authority = new ClusterAuthority(node.files());
        authority.create("home");
        String token =
                new AccessTokens(node.files(), InstantSource.system())
                        .add("program", true, Optional.empty(), new SecureRandom());
        int port = FreePort.next();

        // when
        start(new InetSocketAddress(port));

        // then
        assertTrue(web.allowLogin(HASH, Author.UNKNOWN).url().startsWith("https://"));
        assertThrows(RefusedException.class, () -> web.allowLogin("code", Author.UNKNOWN));
        try (Socket client =
                trusting(authority)
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), port)) {
            String logout =
                    "DELETE /api/v1/session HTTP/1.0\r\nAuthorization: Bearer "
                            + token
                            + "\r\n\r\n";
            client.getOutputStream().write(logout.getBytes(StandardCharsets.US_ASCII));
            String answer =
                    new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.contains("; Secure\r\n"), answer);
        }
    }

    private static SSLContext trusting(ClusterAuthority authority) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("cluster", authority.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Only the tree and its files are needed to start, and to check a token. */
    private void start(InetSocketAddress address) {
        web =
                new WebUi(
                        address,
                        new ApiContext(
                                "node1",
                                null,
                                node::tree,
                                null,
                                null,
                                node.files(),
                                null,
                                null,
                                null,
                                () -> ChangeTimes.NONE,
                                null,
                                null));
        web.server().start();
    }
}
