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
    /** What was found in a file. */
    final class Found {
        final Map<ObjectKey, Map<String, String>> objects = new LinkedHashMap<>();
        final List<String> otherLines = new ArrayList<>();
        boolean hasDuplicate;

        /** Notes the definition of an object, and returns its settings to be filled. */
        Map<String, String> define(ObjectKey key) {
            hasDuplicate |= objects.containsKey(key) && !key.isImplicit();
            return objects.computeIfAbsent(key, absent -> new LinkedHashMap<>());
        }
    }

    /** The refusal of an edit whose result would be read as something else. */
    static IllegalArgumentException cannotHold(ObjectKey key) {
        return new IllegalArgumentException("the file cannot hold " + key + " as it is given");
    }

    Found read(List<String> lines);

    /** Sets or removes a setting of an object that is there, or is implicit. */
    void set(List<String> lines, ObjectKey key, String setting, Optional<String> value);

    /** Adds an object that is neither there nor implicit, without its ordinary settings. */
    void add(List<String> lines, ConfigObject object);

    /** Removes an object that is there and is not implicit. */
    void remove(List<String> lines, ObjectKey key);
}
