package org.jpmxcfs.fuse.control;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** The one handler of each request. Any thread may ask, also several at once. */
public final class Handlers {
    private static final Logger LOG = LoggerFactory.getLogger(Handlers.class);

    /** Carries out requests of one type. */
    @FunctionalInterface
    public interface Handler<Q extends Request<R>, R extends Record> {
        /**
         * Returns the result.
         *
         * @throws IOException as the refusal; a {@code RefusedException} names the remedy apart
         */
        R handle(Q request) throws IOException;
    }

    /** Carries out requests that only have an effect. */
    @FunctionalInterface
    public interface Action<Q extends Request<Request.Done>> {
        void carryOut(Q request) throws IOException;
    }

    /** Passes the line of a request to another process, and returns the line of its reply. */
    @FunctionalInterface
    public interface Relay {
        byte[] pass(byte[] request) throws IOException;
    }

    private record Typed<Q extends Request<R>, R extends Record>(
            Class<Q> type, Handler<Q, R> handler) {
        R handle(Request<?> request) throws IOException {
            return handler.handle(type.cast(request));
        }

        R handle(JsonNode json) throws IOException {
            return handler.handle(WireFormat.decodeRequest(json, type));
        }
    }

    // Both by the name of the request.
    private final Map<String, Typed<?, ?>> handlers = new ConcurrentHashMap<>();
    private final Map<String, Relay> relays = new ConcurrentHashMap<>();

    public <Q extends Request<R>, R extends Record> void answer(
            Class<Q> type, Handler<Q, R> handler) {
        if (handlers.putIfAbsent(WireFormat.nameOf(type), new Typed<>(type, handler)) != null) {
            throw new IllegalStateException(type + " has a handler already");
        }
    }

    public <Q extends Request<Request.Done>> void carryOut(Class<Q> type, Action<Q> action) {
        answer(
                type,
                request -> {
                    action.carryOut(request);
                    return new Request.Done();
                });
    }

    /** Leaves the requests with this name to another process. Their replies are not parsed. */
    public void relay(String name, Relay relay) {
        relays.put(name, relay);
    }

    /** As {@link #relay}, for those requests of a type that {@code own} has no result for. */
    public <Q extends Request<R>, R extends Record> void answerOrRelay(
            Class<Q> type, Function<Q, Optional<R>> own, Relay relay) {
        relay(
                WireFormat.nameOf(type),
                line -> {
                    Optional<R> result =
                            own.apply(
                                    WireFormat.decodeRequest(WireFormat.parseRequest(line), type));
                    return result.isPresent()
                            ? WireFormat.encodeResult(result.get())
                            : relay.pass(line);
                });
    }

    /** Runs the handler of a request in the calling thread. */
    public <R extends Record> R ask(Request<R> request) throws IOException {
        String name = WireFormat.nameOf(request.getClass());
        return WireFormat.resultType(request).cast(handlerOf(name).handle(request));
    }

    /** The reply to the line of a request: its result, or a refusal for any failure. */
    byte[] reply(byte[] request) {
        try {
            JsonNode json = WireFormat.parseRequest(request);
            String name = WireFormat.nameIn(json);
            Relay relay = relays.get(name);
            return relay == null
                    ? WireFormat.encodeResult(handlerOf(name).handle(json))
                    : relay.pass(request);
        } catch (RefusedException refused) {
            return WireFormat.encodeRefusal(refused);
        } catch (StartingException starting) {
            return WireFormat.encodeRetry(starting.getMessage());
        } catch (IOException | UncheckedIOException failed) {
            return WireFormat.encodeRefusal(new RefusedException(FailureText.of(failed), ""));
        } catch (RuntimeException defect) {
            LOG.error("a request has failed", defect);
            return WireFormat.encodeRefusal(
                    new RefusedException(
                            "internal error of the daemon: " + defect, "please report it"));
        }
    }

    private Typed<?, ?> handlerOf(String name) throws RefusedException {
        Typed<?, ?> handler = handlers.get(name);
        if (handler == null) {
            throw new RefusedException(
                    "the running daemon, version %s, does not know the request '%s'"
                            .formatted(ProgramVersion.current(), name),
                    "restart it if jpmxcfs was upgraded since its start");
        }
        return handler;
    }
}
