package org.jpmxcfs.fuse.history.view;

import org.jpmxcfs.log.model.Coded;

/** What is at a path, before or after a step. */
enum PathState implements Coded {
    NOTHING(0),
    FILE(1),
    DIRECTORY(2),
    /** Nothing, because the file was renamed. An editor is about to write it anew. */
    MOVED_AWAY(3);

    private final int code;

    PathState(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }

    boolean exists() {
        return this == FILE || this == DIRECTORY;
    }

    static PathState ofCode(long code) {
        for (PathState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        throw new IllegalArgumentException("no state of a path has the code " + code);
    }
}
