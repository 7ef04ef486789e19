package org.jpmxcfs.fuse.history.view;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.log.model.Author;

/**
 * Whether a step continues a recent change: the table of {@code docs/internals/history.md}. The
 * first rule that applies decides.
 *
 * <p>Example: {@code qmdestroy 103} saves the guest with a lock, edits {@code user.cfg} a minute
 * later, and deletes the guest. The last two steps continue the first by {@link #SAME_TASK}. Where
 * authors are unknown, only the deletion does, by {@link #LOCKED_GUEST}.
 */
enum GroupingRule {
    OTHER_NODE(false, facts -> !facts.isSameNode()),

    EXPIRED(false, facts -> facts.pauseSeconds() > TimeUnit.DAYS.toSeconds(1)),

    /** Keeps the promise that a change has one version of each file before it, and one after it. */
    INTERLEAVED(false, facts -> facts.has(Contact.INTERLEAVED)),

    /** Earlier releases show no credentials, and all releases must give a change the same name. */
    CREDENTIAL(false, facts -> facts.has(Contact.CREDENTIAL_AND_OTHER)),
    /** The tab undoes by several requests, which any worker or task of the API may serve. */
    SAME_UNDO(
            true,
            facts ->
                    facts.isSameRequest()
                            && UndoRange.of(facts.first()).isPresent()
                            && Programs.isOfProxmox(facts.first())),

    /**
     * A script's requests follow each other too fast for the access log to tell their saves apart.
     */
    SAME_LOCK(true, facts -> facts.has(Contact.SAME_LOCK) && facts.mayBeTask()),

    SAME_TASK(
            true,
            facts ->
                    facts.isSameRequest()
                            && facts.isSameProcess()
                            && (facts.hasTask() || facts.first().isTask())),

    /** Two processes with the title of a task are two tasks; others are the children of one. */
    CHILD_OF_TASK(
            true,
            facts ->
                    facts.isSameRequest()
                            && facts.isSoon()
                            && facts.hasTask()
                            && !(facts.first().isTask() && facts.next().isTask())),

    LOGGED_REQUEST(
            true,
            facts ->
                    facts.isSameRequest()
                            && facts.isSameProcess()
                            && facts.firstRequest().isLogged()),

    /** A worker of the API serves many users in turn, so its request must be known. */
    SAME_REQUEST(
            true,
            facts ->
                    facts.isSameRequest()
                            && facts.isSoon()
                            && facts.isSameProcess()
                            && (facts.hasRequest() || Programs.isCommand(facts.first()))),

    /** A task may be begun by a worker, and finished by another process. */
    LOCKED_GUEST(
            true,
            facts -> facts.mayBeSameAction() && facts.has(Contact.LOCKED) && facts.mayBeTask()),
    /** A change shows only its result, so a value that came and went would be hidden. */
    NEXT_SAVE(false, facts -> facts.has(Contact.NEXT_SAVE)),
    /** A script may append to a file for ever. */
    TOO_LONG(false, facts -> facts.ageSeconds() > GroupingRule.SAVE_SECONDS_MAX),

    /** An editor renames the file, and then creates it again. */
    REWRITE(
            true,
            facts ->
                    facts.mayBeSameAction()
                            && facts.isSoon()
                            && facts.has(Contact.MOVED_AWAY)
                            && !facts.mixesProxmoxAndOthers()),

    /** A shell empties a file in one process, and fills it in another. */
    SAME_SAVE(true, facts -> facts.isSameManualEdit() && facts.has(Contact.SAME_FILE)),

    /** {@code sed -i.bak} writes a temporary file, and then renames the old version. */
    BACKUP(
            true,
            facts ->
                    facts.isSameManualEdit() && facts.isSameProcess() && facts.has(Contact.BACKUP)),

    UNRELATED(false, _ -> true);

    private static final long SAVE_SECONDS_MAX = 5;

    /** How the files of a step relate to those of a change. */
    enum Contact {
        /** Another change has touched a file of both since, or the guest at a path is another. */
        INTERLEAVED,
        /** Just one of the two touches nothing but credentials. */
        CREDENTIAL_AND_OTHER,
        /** The change has left a guest with the lock of a task. */
        LOCKED,
        /** One process has saved in both, and has held one cluster lock meanwhile. */
        SAME_LOCK,
        /** The change has renamed a file, and left its path empty. */
        MOVED_AWAY,
        /** Both touch one file, and the step destroys no guest by it. */
        SAME_FILE,
        /** The step discards what the change has written, or its process wrote the file before. */
        NEXT_SAVE,
        /** The change has written one plain file; the step gives a file beside it a longer name. */
        BACKUP
    }

    /**
     * A change and a step.
     *
     * @param first the author of the change, with a request only if that is a task
     * @param pauseSeconds since the change's last step; not negative
     * @param ageSeconds since the change's first step
     */
    record Facts(
            Author first,
            RequestId firstRequest,
            Author next,
            RequestId nextRequest,
            boolean isSameNode,
            long pauseSeconds,
            long ageSeconds,
            Set<Contact> contacts) {
        boolean has(Contact contact) {
            return contacts.contains(contact);
        }

        boolean isSoon() {
            return pauseSeconds <= HistoryView.PAUSE_SECONDS_MAX;
        }

        boolean hasRequest() {
            return !firstRequest.equals(RequestId.NONE);
        }

        boolean hasTask() {
            return !first.apiRequest().isEmpty();
        }

        boolean isSameProcess() {
            return first.pid() != 0 && first.pid() == next.pid();
        }

        /** Also if neither has a user or a request. */
        boolean isSameRequest() {
            return first.apiUser().equals(next.apiUser()) && firstRequest.equals(nextRequest);
        }

        /** Whether nothing that is known of the two authors tells them apart. */
        boolean mayBeSameAction() {
            return (first.apiUser().isEmpty() || first.apiUser().equals(next.apiUser()))
                    && (!first.isKnown() || first.person() == next.person())
                    && (!hasTask() || isSameRequest());
        }

        boolean mixesProxmoxAndOthers() {
            return first.isKnown()
                    && next.isKnown()
                    && Programs.isAnyOfProxmox(first) != Programs.isAnyOfProxmox(next);
        }

        boolean mayBeTask() {
            return Stream.of(first, next)
                    .anyMatch(by -> !by.isKnown() || Programs.isAnyOfProxmox(by));
        }

        boolean isSameManualEdit() {
            return isSoon()
                    && isSameRequest()
                    && first.person() == next.person()
                    && Stream.of(first, next)
                            .noneMatch(
                                    by -> Programs.isOfProxmox(by) || Programs.isThisProgram(by));
        }
    }

    private final boolean continues;

    @SuppressWarnings("ImmutableEnumChecker") // the conditions have no state
    private final Predicate<Facts> condition;

    GroupingRule(boolean continues, Predicate<Facts> condition) {
        this.continues = continues;
        this.condition = condition;
    }

    static GroupingRule of(Facts facts) {
        return Stream.of(values())
                .filter(rule -> rule.condition.test(facts))
                .findFirst()
                .orElseThrow();
    }

    boolean continues() {
        return continues;
    }
}
