package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;

/** What a change did was changed again. The message says what, without a value or a remedy. */
public final class ConflictException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Optional<ObjectKey> object;
    private final transient Optional<String> setting;

    /** A conflict in a file without objects. */
    ConflictException(String message) {
        this(message, Optional.empty(), Optional.empty());
    }

    /** A conflict about a whole object. */
    ConflictException(ObjectKey object, String what) {
        this(object + " " + what, Optional.of(object), Optional.empty());
    }

    /** A conflict with the later changes of one setting. */
    ConflictException(ObjectKey object, String setting, String what) {
        this(object + " " + what, Optional.of(object), Optional.of(setting));
    }

    private ConflictException(
            String message, Optional<ObjectKey> object, Optional<String> setting) {
        super(message);
        this.object = object;
        this.setting = setting;
    }

    /** A conflict with a later creation or removal only: no edit has a setting without a name. */
    static ConflictException ofExistence(ObjectKey object, String what) {
        return new ConflictException(object, "", what);
    }

    static ConflictException ofSetting(ObjectKey object, String setting) {
        return new ConflictException(
                object.describe(setting) + " was changed again",
                Optional.of(object),
                Optional.of(setting));
    }

    public Optional<ObjectKey> object() {
        return object;
    }

    public Optional<String> setting() {
        return setting;
    }
}
