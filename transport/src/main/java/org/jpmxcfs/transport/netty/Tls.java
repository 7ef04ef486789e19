package org.jpmxcfs.transport.netty;

import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/**
 * TLS 1.3 for both sides, by the JDK's provider. A separate thread computes handshakes, so that
 * many new connections do not delay heartbeats.
 */
final class Tls implements AutoCloseable {
    static final String PROTOCOL = "TLSv1.3";

    /** The protocol inside TLS. */
    private static final String WITH_SYNCS = "jpmxcfs/10";

    /** The protocol of the last release, which cannot be asked for a sync. */
    private static final String WITHOUT_SYNCS = "jpmxcfs/9";

    /** Nodes agree on the first common one in the handshake (ALPN, RFC 7301). */
    private static final List<String> LINK_PROTOCOLS = List.of(WITH_SYNCS, WITHOUT_SYNCS);

    private static final int WAITING_MAX = 1024;
    private static final long CLOSE_MILLIS_MAX = 200;

    private final LinkIdentity identity;
    final ChainTrust trust;
    final ExecutorService handshakes = DaemonThreads.pool("links-tls", 1, WAITING_MAX);

    /**
     * Made for the first connection: it takes a tenth of a start, for which clients of the only
     * member of a cluster would wait. Loop thread.
     */
    private SSLContext context;

    Tls(LinkIdentity identity) {
        this.identity = identity;
        trust = ChainTrust.in(identity.authority());
    }

    /**
     * The computations of one connection's handshake. Those of a closed connection are skipped:
     * otherwise each new handshake on a busy machine would expire behind dead ones.
     */
    final class Handshake implements Executor {
        private final AtomicInteger pendingCount = new AtomicInteger();
        private volatile boolean hasBegun;
        private volatile boolean isCancelled;

        @Override
        public void execute(Runnable task) {
            handshakes.execute(() -> {
                try {
                    if (!isCancelled) {
                        task.run();
                    }
                } finally {
                    pendingCount.decrementAndGet();
                }
            });
            pendingCount.incrementAndGet();
            hasBegun = true;
        }

        /** Whether the peer has sent something to compute. */
        boolean hasBegun() {
            return hasBegun;
        }

        /** Whether it waits for this node, and not for the peer. */
        boolean isPending() {
            return pendingCount.get() > 0;
        }

        void cancel() {
            isCancelled = true;
        }
    }

    /** One side of a new connection. SslContextBuilder would load the provider of BouncyCastle. */
    SslHandler handler(boolean isDialled, Handshake handshake) throws IOException {
        if (context == null) {
            context = context(identity, trust);
        }
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isDialled);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        if (isDialled) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(LINK_PROTOCOLS.toArray(String[]::new));
            engine.setSSLParameters(parameters);
        } else {
            engine.setWantClientAuth(true);
            // Without a common one the handshake goes on, and the answer to the greeting says so.
            engine.setHandshakeApplicationProtocolSelector((any, offered) ->
                    LINK_PROTOCOLS.stream().filter(offered::contains).findFirst().orElse(""));
        }
        SslHandler handler = new SslHandler(engine, handshake);
        handler.setHandshakeTimeoutMillis(0); // the whole handshake has a limit elsewhere
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS_MAX);
        return handler;
    }

    /**
     * A context that shows {@code proof}, null for none.
     *
     * @throws IOException if it cannot be made, in one line
     */
    static SSLContext context(LinkIdentity proof, ChainTrust trust) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            KeyManager[] keys = proof == null ? null : keysOf(proof);
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private static KeyManager[] keysOf(LinkIdentity identity)
            throws GeneralSecurityException, IOException {
        X509Certificate[] chain = {identity.certificate(), identity.authority()};
        char[] password = {};
        // It never leaves the memory. The default type would stretch the empty password twice, in
        // 10,000 rounds: a quarter of the CPU of a member's start.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, password);
        store.setKeyEntry("node", identity.key(), password, chain);
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        return keys.getKeyManagers();
    }

    static Optional<X509Certificate> certificate(SslHandler handler) {
        try {
            return Optional.of(
                    (X509Certificate) handler.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException stranger) {
            return Optional.empty();
        }
    }

    static boolean hasCommonProtocol(SslHandler handler) {
        return LINK_PROTOCOLS.contains(String.valueOf(handler.engine().getApplicationProtocol()));
    }

    static boolean knowsSyncs(SslHandler handler) {
        return WITH_SYNCS.equals(handler.engine().getApplicationProtocol());
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
    }
}
