package org.jpmxcfs.fuse.control;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The one handler of each request. Any thread may ask, also several at once. */
public final class Handlers {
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

    @FunctionalInterface
    private interface AnyHandler {
        Record handle(Request<?> request) throws IOException;
    }

    private final Map<Class<?>, AnyHandler> byType = new ConcurrentHashMap<>();

    public <Q extends Request<R>, R extends Record> void answer(
            Class<Q> type, Handler<Q, R> handler) {
        if (byType.putIfAbsent(type, request -> handler.handle(type.cast(request))) != null) {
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

    /** Fails if a request has no handler. Java 17 has no exhaustive switch that would tell. */
    public void requireComplete() {
        List<Class<?>> missing =
                Stream.of(Request.class.getPermittedSubclasses())
                        .filter(type -> !byType.containsKey(type))
                        .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("requests without a handler: " + missing);
        }
    }

    /** Runs the handler of a request in the calling thread. */
    public <R extends Record> R ask(Request<R> request) throws IOException {
        return WireFormat.resultType(request).cast(byType.get(request.getClass()).handle(request));
    }
}
