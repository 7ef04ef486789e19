package org.jpmxcfs.fuse.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.util.UserException;

/**
 * Serves {@link Pages} over HTTP/1.1, and over HTTP/2 if TLS is used. One thread handles all input
 * and output. The number of connections, the size of requests and their duration are limited.
 */
public final class HttpServer implements AutoCloseable {
    private static final long STOP_MILLIS_MAX = 2_000;

    private static final int LINE_BYTES_MAX = 8 << 10;
    private static final int HEADER_BYTES_MAX = 16 << 10;
    private static final int STREAMS_MAX = 100;

    private final Limits limits;
    private final Pages pages;
    private final Executor executor;
    private final TlsIdentity tls; // null to serve without TLS
    private final WebConnections connections;
    private final EventLoopGroup group;

    /** Limits for clients, which must have sent a whole request within a time. */
    public record Limits(int connectionsMax, int requestBytesMax, Duration requestWithin) {}

    private HttpServer(
            String name, Limits limits, Pages pages, Executor executor, TlsIdentity tls) {
        this.limits = limits;
        this.pages = pages;
        this.executor = executor;
        this.tls = tls;
        connections = new WebConnections(limits);
        group =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /**
     * Starts to serve; {@code name} is that of the thread, and of the option with the address. The
     * executor may reject requests. Without TLS, {@code tls} is null.
     */
    public static HttpServer start(
            String name,
            InetSocketAddress address,
            Limits limits,
            Pages pages,
            Executor executor,
            TlsIdentity tls)
            throws UserException {
        HttpServer server = new HttpServer(name, limits, pages, executor, tls);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(server.group)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel connection) {
                                        server.accept(connection);
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            server.close();
            throw new UserException(
                    "--%s: %s: %s; give another address or port"
                            .formatted(name, text(address), bound.cause().getMessage()),
                    bound.cause());
        }
        return server;
    }

    private void accept(SocketChannel connection) {
        if (!connections.opened(connection)) {
            return;
        }
        if (tls == null) {
            serveHttp1(connection.pipeline());
        } else {
            connection.pipeline().addLast(tls.handler(connection), new Negotiation());
        }
    }

    private void serveHttp1(ChannelPipeline pipeline) {
        HttpDecoderConfig config =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        pipeline.addLast(
                new WebRequestDecoder(config),
                new HttpResponseEncoder(),
                new HttpServerKeepAliveHandler());
        answerRequests(pipeline);
    }

    private void serveHttp2(ChannelPipeline pipeline) {
        Http2Settings settings =
                Http2Settings.defaultSettings()
                        .maxConcurrentStreams(STREAMS_MAX)
                        .maxHeaderListSize(HEADER_BYTES_MAX);
        pipeline.addLast(
                Http2FrameCodecBuilder.forServer().initialSettings(settings).build(),
                new Http2MultiplexHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel stream) {
                                stream.pipeline()
                                        .addLast(new Http2StreamFrameToHttpObjectCodec(true));
                                answerRequests(stream.pipeline());
                            }
                        }));
    }

    private void answerRequests(ChannelPipeline pipeline) {
        pipeline.addLast(
                new DateHeader(),
                new HttpObjectAggregator(limits.requestBytesMax(), true),
                new FlowControlHandler(),
                new RequestHandler(pages, executor, connections));
    }

    /** Adds the time to each answer, including those of Netty itself. */
    private static final class DateHeader extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object part, ChannelPromise written) {
            if (part instanceof HttpResponse answer
                    && answer.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
                answer.headers().set(HttpHeaderNames.DATE, DateFormatter.format(new Date()));
            }
            context.write(part, written);
        }
    }

    /** Selects the protocol that the client has chosen during the TLS handshake. */
    private final class Negotiation extends ApplicationProtocolNegotiationHandler {
        Negotiation() {
            super(ApplicationProtocolNames.HTTP_1_1);
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext context, String protocol) {
            if (ApplicationProtocolNames.HTTP_2.equals(protocol)) {
                serveHttp2(context.pipeline());
            } else {
                serveHttp1(context.pipeline());
            }
        }

        @Override
        protected void handshakeFailure(ChannelHandlerContext context, Throwable cause) {
            context.close(); // common on public networks, and not worth a line in the log
        }
    }

    /** Closes all connections and stops within 2 seconds. */
    @Override
    public void close() {
        group.shutdownGracefully(0, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(STOP_MILLIS_MAX);
    }

    /** An address as text, with brackets around an IPv6 address. */
    public static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /**
     * Decodes requests, and marks those as invalid that another reader could understand
     * differently. Otherwise, a proxy could pass on as one request what are two here. Examples are
     * folded headers (RFC 9112, 5.2), which some readers take for separate ones, and a body without
     * Content-Length.
     */
    private static final class WebRequestDecoder extends HttpRequestDecoder {
        private ByteBuf bytes; // the input that is being decoded
        private boolean isInHeaders;
        private boolean isFolded;

        WebRequestDecoder(HttpDecoderConfig config) {
            super(config);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf buffer, List<Object> out)
                throws Exception {
            bytes = buffer;
            if (isInHeaders) {
                isFolded |= hasFoldedLine(buffer);
            }
            int known = out.size();
            super.decode(context, buffer, out);
            for (Object read : out.subList(known, out.size())) {
                if (read instanceof HttpMessage message) {
                    headersRead(message);
                }
            }
        }

        /** Called after the first line was read, before the headers. */
        @Override
        protected HttpMessage createMessage(String[] firstLine) throws Exception {
            isInHeaders = true;
            isFolded = hasFoldedLine(bytes);
            return super.createMessage(firstLine);
        }

        private void headersRead(HttpMessage message) {
            String fault = isFolded ? "a header is folded" : fault(message);
            if (fault != null && message.decoderResult().isSuccess()) {
                message.setDecoderResult(
                        DecoderResult.failure(new IllegalArgumentException(fault)));
            }
            isInHeaders = false;
            isFolded = false;
        }

        private static String fault(HttpMessage message) {
            if (message.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)) {
                return "say the length of the body in Content-Length";
            }
            int hosts = message.headers().getAll(HttpHeaderNames.HOST).size();
            return hosts > 1 || hosts == 0 && message.protocolVersion().equals(HttpVersion.HTTP_1_1)
                    ? "one Host is needed"
                    : null;
        }

        /** Checks the beginnings of all lines received so far, up to the empty one. */
        private static boolean hasFoldedLine(ByteBuf bytes) {
            int line = bytes.readerIndex();
            while (line < bytes.writerIndex()) {
                byte first = bytes.getByte(line);
                if (first == ' ' || first == '\t') {
                    return true;
                }
                int end = bytes.indexOf(line, bytes.writerIndex(), (byte) '\n');
                if (first == '\r' || first == '\n' || end < 0) {
                    return false;
                }
                line = end + 1;
            }
            return false;
        }
    }
}
