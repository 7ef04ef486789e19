package org.jpmxcfs.fuse.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate and key of a server, for TLS 1.2 and 1.3. A renewed certificate is used from the
 * next connection on.
 */
public final class TlsIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(TlsIdentity.class);
    private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};
    private static final long HANDSHAKE_SECONDS_MAX = 10;

    private final Supplier<Source> source;
    private Source used; // used by the event loop only, after the constructor
    private SslContext context;

    /**
     * Key and certificate as text (RFC 7468).
     *
     * @param version changes with the texts
     * @param chain the certificate, followed by those of its issuers
     * @param key not encrypted
     */
    public record Source(long version, byte[] chain, byte[] key, String origin) {}

    /** Fails with the reason if the present identity is unusable. */
    public TlsIdentity(Supplier<Source> source) throws IOException {
        this.source = source;
        used = source.get();
        context = context(used);
    }

    SslHandler handler(Channel connection) {
        renew();
        SslHandler handler = context.newHandler(connection.alloc());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
        return handler;
    }

    private void renew() {
        Source now = source.get();
        if (now == null || now.version() == used.version()) {
            return;
        }
        used = now;
        try {
            context = context(now);
        } catch (IOException damaged) {
            LOG.warn("{}; keeping the previous certificate", damaged.getMessage());
        }
    }

    private static SslContext context(Source source) throws IOException {
        try {
            return SslContextBuilder.forServer(
                            new ByteArrayInputStream(source.chain()),
                            new ByteArrayInputStream(source.key()))
                    .sslProvider(SslProvider.JDK)
                    .protocols(VERSIONS)
                    .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(
                            new ApplicationProtocolConfig(
                                    Protocol.ALPN,
                                    SelectorFailureBehavior.NO_ADVERTISE,
                                    SelectedListenerFailureBehavior.ACCEPT,
                                    ApplicationProtocolNames.HTTP_2,
                                    ApplicationProtocolNames.HTTP_1_1))
                    .build();
        } catch (IOException | IllegalArgumentException unusable) {
            throw new IOException(
                    source.origin() + " cannot be used for TLS: " + unusable.getMessage(),
                    unusable);
        }
    }
}
