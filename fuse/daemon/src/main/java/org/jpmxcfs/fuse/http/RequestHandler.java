package org.jpmxcfs.fuse.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of a connection, or of one of its streams. The {@code FlowControlHandler}
 * before it keeps further requests until this one is answered.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final Pages pages;
    private final Executor executor;
    private final WebConnections connections;
    private boolean isInProgress; // as its connection counts requests
    private boolean isOver; // further requests are ignored

    RequestHandler(Pages pages, Executor executor, WebConnections connections) {
        this.pages = pages;
        this.executor = executor;
        this.connections = connections;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isOver) {
            return;
        }
        context.channel().config().setAutoRead(false);
        connections.asked(connection(context));
        isInProgress = true;
        boolean isHead = request.method().equals(HttpMethod.HEAD);
        if (!request.decoderResult().isSuccess()) {
            WebResponse refusal = refusal(request.decoderResult().cause());
            send(context, refusal.with("connection", "close"), isHead);
            return;
        }
        try {
            WebRequest asked = request(context, request);
            executor.execute(() -> {
                WebResponse answer = answer(asked);
                context.executor().execute(() -> send(context, answer, isHead));
            });
        } catch (IllegalArgumentException notDecoded) {
            WebResponse refusal = WebResponse.text(400, "the path cannot be decoded");
            send(context, refusal.with("connection", "close"), isHead);
        } catch (RejectedExecutionException full) {
            WebResponse later = WebResponse.text(503, "too many requests at once; try it again");
            send(context, later.with("retry-after", "1"), isHead);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(context, 0);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("connection ended: {}", cause.toString());
        context.close();
    }

    /** The request is no longer in progress; the client still has to take the answer. */
    private void finish(ChannelHandlerContext context, int answerBytes) {
        if (isInProgress) {
            isInProgress = false;
            connections.answered(connection(context), answerBytes);
        }
    }

    private WebResponse answer(WebRequest request) {
        try {
            WebResponse answer = pages.answer(request);
            return isKnown(request, answer) ? answer.notModified() : answer;
        } catch (IOException | RuntimeException broken) {
            LOG.warn("{} {} failed", request.method(), request.path(), broken);
            return WebResponse.text(500, "the request failed: " + FailureText.of(broken));
        }
    }

    /** Whether the client has the content already (RFC 9110, 13.1.2). */
    private static boolean isKnown(WebRequest request, WebResponse answer) {
        String tag = answer.headers().get("etag");
        if (tag == null || answer.status() != 200 || !request.isReading()) {
            return false;
        }
        // A proxy that compresses contents marks their tags as weak.
        return Stream.of(request.header("if-none-match").split(","))
                .map(known -> known.strip().replaceFirst("^W/", ""))
                .anyMatch(known -> known.equals("*") || known.equals(tag));
    }

    private void send(ChannelHandlerContext context, WebResponse answer, boolean isHead) {
        if (!context.channel().isActive()) {
            return;
        }
        if (answer.events() != null && !isHead) {
            stream(context, answer);
            return;
        }
        HttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(answer.status()),
                        isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        answer.headers().forEach((name, value) -> response.headers().set(name, value));
        if (answer.status() != 204 && answer.status() != 304 && answer.events() == null) {
            HttpUtil.setContentLength(response, answer.body().length);
        }
        finish(context, answer.body().length);
        context.writeAndFlush(response)
                .addListener(sent -> context.channel().config().setAutoRead(true));
    }

    /**
     * From here on only events are sent. Reading continues, so that a closed connection is noticed.
     */
    private void stream(ChannelHandlerContext context, WebResponse answer) {
        isOver = true;
        HttpResponse response =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        answer.headers().forEach((name, value) -> response.headers().set(name, value));
        response.headers().set(HttpHeaderNames.CONNECTION, "close");
        context.writeAndFlush(response)
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(sent -> answer.events().accept(new EventStream(context.channel())));
        context.channel().config().setAutoRead(true);
    }

    private static WebResponse refusal(Throwable cause) {
        if (cause instanceof TooLongHttpHeaderException) {
            return WebResponse.text(431, "the headers are too long");
        }
        return cause instanceof TooLongHttpLineException
                ? WebResponse.text(414, "the path is too long")
                : WebResponse.text(400, "malformed request");
    }

    private static WebRequest request(ChannelHandlerContext context, FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(target(request.uri()));
        return new WebRequest(
                request.method().name(),
                withoutEndingSlash(uri.path()),
                uri.parameters(),
                headers(request),
                ByteBufUtil.getBytes(request.content()),
                ((InetSocketAddress) connection(context).remoteAddress()).getAddress());
    }

    /** The path and query of a request, which may name the whole URL (RFC 9112, 3.2.2). */
    private static String target(String uri) {
        int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
        if (scheme < 0) {
            return uri;
        }
        int path = uri.indexOf('/', scheme + "://".length());
        return path < 0 ? "/" : uri.substring(path);
    }

    private static String withoutEndingSlash(String path) {
        int end = path.length();
        while (end > 0 && path.charAt(end - 1) == '/') {
            end--;
        }
        return end == 0 ? "/" : path.substring(0, end);
    }

    /** A header on several lines is one list (RFC 9110, 5.3). */
    private static Map<String, String> headers(FullHttpRequest request) {
        Map<String, String> headers = new HashMap<>();
        for (Map.Entry<String, String> header : request.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            String separator = name.equals("cookie") ? "; " : ", ";
            headers.merge(name, header.getValue(), (first, next) -> first + separator + next);
        }
        return headers;
    }

    /** The connection itself, even if this channel is one of its streams. */
    private static Channel connection(ChannelHandlerContext context) {
        Channel channel = context.channel();
        return channel.parent() instanceof io.netty.channel.socket.SocketChannel
                ? channel.parent()
                : channel;
    }
}
