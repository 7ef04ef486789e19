package org.jpmxcfs.log.util;

/**
 * A request that was not carried out. The reason and the remedy are kept separately, so that
 * programs need not parse the message.
 */
public class RefusedException extends UserException {
    private static final long serialVersionUID = 1L;

    private final String reason;
    private final String remedy;

    /**
     * A refusal whose message is both parts in one line.
     *
     * @param reason the one cause
     * @param remedy what to do; empty if the reason says it
     */
    public RefusedException(String reason, String remedy) {
        super(remedy.isEmpty() ? reason : reason + "; " + remedy);
        this.reason = reason;
        this.remedy = remedy;
    }

    public String reason() {
        return reason;
    }

    public String remedy() {
        return remedy;
    }

    /** A refusal with another reason and the same remedy. */
    public RefusedException withReason(String other) {
        return new RefusedException(other, remedy);
    }
}
