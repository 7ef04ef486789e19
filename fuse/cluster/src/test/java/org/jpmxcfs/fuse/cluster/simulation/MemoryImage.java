package org.jpmxcfs.fuse.cluster.simulation;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state of some objects at one moment, as a snapshot of a virtual machine's RAM holds it.
 *
 * <p>It includes what they reach of Raft's classes, arrays and mutable collections. Records are
 * taken for immutable, and everything else for the world outside the machine.
 */
final class MemoryImage {
    private static final String RAFT_PACKAGES = "org.jpmxcfs.transport.raft.";

    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Restoration> restorations = new ArrayList<>();

    private interface Restoration {
        void run() throws IllegalAccessException;
    }

    MemoryImage(Object... roots) {
        for (Object root : roots) {
            saveFields(root);
        }
    }

    /** Gives the same objects their saved state back. */
    void restore() {
        try {
            for (Restoration restoration : restorations) {
                restoration.run();
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void save(Object object) {
        if (object == null
                || object instanceof Record
                || object instanceof Enum
                || !visited.add(object)) {
            return;
        }
        if (object instanceof ArrayList
                || object instanceof ArrayDeque
                || object instanceof HashSet) {
            saveCollection((Collection<?>) object);
        } else if (object instanceof HashMap || object instanceof TreeMap) {
            saveMap((Map<?, ?>) object);
        } else if (object.getClass().isArray()) {
            saveArray(object);
        } else if (object.getClass().getName().startsWith(RAFT_PACKAGES)) {
            saveFields(object);
        }
    }

    private void saveFields(Object object) {
        for (Field field : object.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                Object value = read(field, object);
                if (!Modifier.isFinal(field.getModifiers())) {
                    restorations.add(() -> field.set(object, value));
                }
                save(value);
            }
        }
    }

    private static Object read(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private <T> void saveCollection(Collection<T> collection) {
        List<T> saved = new ArrayList<>(collection);
        restorations.add(collection::clear);
        restorations.add(() -> collection.addAll(saved));
        saved.forEach(this::save);
    }

    private <K, V> void saveMap(Map<K, V> map) {
        Map<K, V> saved = new LinkedHashMap<>(map);
        restorations.add(map::clear);
        restorations.add(() -> map.putAll(saved));
        saved.values().forEach(this::save);
    }

    /** Raft's arrays hold only numbers and records. */
    private void saveArray(Object array) {
        int length = Array.getLength(array);
        Object saved = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, saved, 0, length);
        restorations.add(() -> System.arraycopy(saved, 0, array, 0, length));
    }
}
