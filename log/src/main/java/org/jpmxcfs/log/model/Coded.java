package org.jpmxcfs.log.model;

import java.util.Optional;

/**
 * A constant whose number is stored on disk or sent to other members. A code is part of a format:
 * never change one, and never use one again.
 */
public interface Coded {
    int code();

    /** The one of {@code constants} that has this code; empty for an unknown code. */
    static <C extends Coded> Optional<C> find(C[] constants, int code) {
        for (C constant : constants) {
            if (constant.code() == code) {
                return Optional.of(constant);
            }
        }
        return Optional.empty();
    }
}
