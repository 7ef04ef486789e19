package org.jpmxcfs.transport.netty;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;
import org.jpmxcfs.log.model.MalformedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class LinkText {
    private static final Logger LOG = LoggerFactory.getLogger(LinkText.class);

    private LinkText() {}

    /** Host and port, without asking a name service. */
    static String address(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** Describes a failure of a connection. A bug of this program is also logged in full. */
    static String describe(Throwable failure) {
        Optional<String> certificate = ChainTrust.complaint(failure);
        if (certificate.isPresent()) {
            return certificate.get();
        }
        Throwable cause = failure;
        boolean wrapped = cause instanceof DecoderException || cause instanceof CompletionException;
        if (wrapped && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof NotSslRecordException) {
            return "the other side does not speak TLS";
        }
        if (cause instanceof SSLException) {
            return "TLS failed: " + words(cause);
        }
        if (cause instanceof ConnectException && cause.getMessage() != null) {
            return cause.getMessage().replaceFirst(": .*", ""); // what follows is the address
        }
        if (cause instanceof ClosedChannelException) {
            return "the other side closed the connection";
        }
        if (cause instanceof IOException || cause instanceof MalformedException) {
            return words(cause);
        }
        LOG.error("closing a connection to another node after an error", failure);
        return cause.toString();
    }

    private static String words(Throwable cause) {
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
