package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;

/**
 * How one kind of file holds objects. Lines have no line feed, and are in the form of {@link
 * Names}; the edits change the list that they get. Names and values are text.
 */
interface FileForm {
    /** The most objects in a file. Each takes about 1 KiB of memory. */
    int OBJECTS_MAX = 50_000;

    /** The most lines in a file, and the most roles that a file grants. */
    int SETTINGS_MAX = 200_000;

    /** What was found in a file. It is incomplete if the file is too large. */
    final class ParsedLines {
        final Map<ObjectKey, Map<String, String>> objects = new LinkedHashMap<>();
        // Those that need no normalization; an entry of the same key in objects replaces it.
        final Map<ObjectKey, ConfigObject> normalized = new LinkedHashMap<>();
        final List<String> otherLines = new ArrayList<>();
        boolean isOnlyLines; // it defines an object twice, or lacks the form
        boolean isTooLarge;

        /** Notes the definition of an object, and returns its settings to be filled. */
        Map<String, String> define(ObjectKey key) {
            isOnlyLines |= objects.containsKey(key) && !key.isImplicit();
            isTooLarge |= objects.size() >= OBJECTS_MAX && !objects.containsKey(key);
            return isTooLarge
                    ? new LinkedHashMap<>()
                    : objects.computeIfAbsent(key, _ -> new LinkedHashMap<>());
        }

        /** Adds a normalized object, without a copy unless an earlier line has its key, too. */
        void add(ConfigObject object) {
            ConfigObject first = normalized.putIfAbsent(object.key(), object);
            isTooLarge |= normalized.size() > OBJECTS_MAX;
            if (first != null) {
                isOnlyLines |= !object.key().isImplicit();
                objects.computeIfAbsent(object.key(), _ -> new LinkedHashMap<>(first.settings()))
                        .putAll(object.settings());
            }
        }
    }

    /** The refusal of an edit whose result would be read as something else. */
    static IllegalArgumentException cannotHold(ObjectKey key) {
        return new IllegalArgumentException("the file cannot hold " + key + " as it is given");
    }

    ParsedLines read(List<String> lines);

    /**
     * Sets or removes a setting of an object that is there, or is implicit.
     *
     * @param model the lines of another version, whose spelling a new line takes if it has one
     */
    void set(
            List<String> lines,
            List<String> model,
            ObjectKey key,
            String setting,
            Optional<String> value);

    /** Adds an object that is neither there nor implicit, without its ordinary settings. */
    void add(List<String> lines, List<String> model, ConfigObject object);

    /** Removes an object that is there and is not implicit. */
    void remove(List<String> lines, ObjectKey key);
}
