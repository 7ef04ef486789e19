package org.jpmxcfs.log.util;

/** A request that was not carried out. Programs get its reason and its remedy apart. */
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

    /** The same remedy for another reason. */
    public RefusedException withReason(String other) {
        return new RefusedException(other, remedy);
    }
}
