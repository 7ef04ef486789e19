package org.jpmxcfs.transport.corosync.sync;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A call of a method without a result, as a value. */
record Call(String name, List<Object> arguments) {
    static Call of(String name, Object... arguments) {
        return new Call(name, List.of(arguments));
    }

    /** The calls that these effects make. */
    static <E> List<Call> allOf(Class<E> type, List<Consumer<? super E>> effects) {
        List<Call> calls = new ArrayList<>();
        Object recorder =
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            Object[] given = arguments == null ? new Object[0] : arguments;
                            if (method.isDefault()) {
                                return InvocationHandler.invokeDefault(proxy, method, given);
                            }
                            calls.add(of(method.getName(), given));
                            return null;
                        });
        effects.forEach(effect -> effect.accept(type.cast(recorder)));
        return calls;
    }

    boolean is(String method) {
        return name.equals(method);
    }
}
