package org.jpmxcfs.transport.raft.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.transport.raft.core.LogOutline;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/**
 * The file {@code mark.json} of a member: the position after which its journal begins, and
 * everything else that a start needs and neither the journal nor the state contains. Each change
 * replaces the file atomically and is synced when its method returns. Safe for use by several
 * threads.
 */
public final class MarkFile {
    private static final int VERSION = 1;

    private static final SnapshotMetadata NO_ENTRIES = new SnapshotMetadata(0, 0, List.of());

    private static final JsonMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults()
                    .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .annotationIntrospector(new RequiredPrimitives())
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .build();

    /** A missing number or flag is damage: a default could repeat a request or trust a newcomer. */
    private static final class RequiredPrimitives extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
            return member.getRawType().isPrimitive();
        }
    }

    /**
     * What the file holds.
     *
     * @param mark what the journal begins after
     * @param installing the snapshot that is being put in place of the state; null for none
     * @param newcomer whether this node has not caught up with a leader since it joined
     * @param nextRequestId higher than the number of any request made so far
     * @param outline of the journal after the mark; null for none, as in files of older versions
     */
    private record Content(
            int version,
            SnapshotMetadata mark,
            SnapshotMetadata installing,
            boolean newcomer,
            long nextRequestId,
            @JsonInclude(JsonInclude.Include.NON_NULL) LogOutline outline) {
        Content with(SnapshotMetadata newMark, SnapshotMetadata newInstalling) {
            return new Content(version, newMark, newInstalling, newcomer, nextRequestId, outline);
        }

        Content with(LogOutline newOutline) {
            return new Content(version, mark, installing, newcomer, nextRequestId, newOutline);
        }

        Content with(boolean isNewcomer, long newNextRequestId) {
            return new Content(version, mark, installing, isNewcomer, newNextRequestId, outline);
        }
    }

    private final ReservedFile file; // a full disk is freed only after the mark has moved
    private Content content; // guarded by this

    private MarkFile(Path file, Content content) {
        this.file = new ReservedFile(file);
        this.content = content;
    }

    /**
     * The file of a node that founds a cluster, alone at first.
     *
     * @param mark the last entry that it has without a cluster, and itself as the only member
     */
    public static MarkFile found(Path file, SnapshotMetadata mark) throws IOException {
        return create(file, new Content(VERSION, mark, null, false, 0, null));
    }

    /** The file of a node that joins a cluster: it has nothing, and counts for nothing yet. */
    public static MarkFile join(Path file) throws IOException {
        return create(file, new Content(VERSION, NO_ENTRIES, null, true, 0, null));
    }

    private static MarkFile create(Path file, Content content) throws IOException {
        MarkFile created = new MarkFile(file, content);
        created.save(content);
        return created;
    }

    /**
     * Reads the file.
     *
     * @throws IOException when it is missing or not of this form; the message says how to go on
     */
    public static MarkFile open(Path file) throws IOException {
        try {
            Content content = MAPPER.readValue(Files.readAllBytes(file), Content.class);
            if (content.version() != VERSION || content.mark() == null) {
                throw new IOException(
                        "the file is incomplete, or its format version "
                                + content.version()
                                + " is not supported");
            }
            return new MarkFile(file, content);
        } catch (IOException | JacksonException e) {
            throw new IOException(
                    "%s cannot be read (%s); restore it from a backup that matches the current journal exactly, or remove this node from the cluster, rename %s, and let it join again with --replace"
                            .formatted(file, firstLine(e), file.getParent()),
                    e);
        }
    }

    public synchronized SnapshotMetadata mark() {
        return content.mark();
    }

    /** The snapshot whose installation was begun and is not known to have ended. */
    public synchronized Optional<SnapshotMetadata> installing() {
        return Optional.ofNullable(content.installing());
    }

    /** What is known of the entries after the mark without reading them. */
    synchronized Optional<LogOutline> outline() {
        return Optional.ofNullable(content.outline())
                .filter(outline -> outline.index() > content.mark().index());
    }

    /** Replaces the outline; one that ends before the mark is void. */
    synchronized void saveOutline(LogOutline outline) throws IOException {
        if (outline.index() > content.mark().index()) {
            save(content.with(outline));
        }
    }

    /** Whether this node joined and has not caught up with a leader since. */
    public synchronized boolean isNewcomer() {
        return content.newcomer();
    }

    /**
     * Reconciles journal and state at a start, however the last run ended. To be called before the
     * state is opened.
     *
     * <p>A snapshot replaces the state in three steps, and a crash may come between any two: its
     * installation is recorded here, the state is replaced, then the journal restarts, the mark
     * moves and the record goes. The index of the state shows whether it was replaced: a snapshot
     * always has a later entry than the state before.
     *
     * @param stateIndex last entry that the stored state holds
     * @return last entry that is known to be committed: up to it they may be applied at once
     * @throws IOException when journal and mark do not belong together, in one line with a remedy,
     *     or cannot be written
     */
    public synchronized long settle(Journal journal, long stateIndex) throws IOException {
        SnapshotMetadata snapshot = content.installing();
        if (snapshot != null && stateIndex >= snapshot.index()) {
            journal.restartAt(snapshot.index() + 1);
            restartAt(snapshot);
        } else {
            abandonInstall();
        }
        moveBehindLostEntries(journal.firstIndex() - 1, stateIndex);
        long markIndex = content.mark().index();
        boolean reachesMark =
                journal.firstIndex() <= markIndex + 1 && markIndex <= journal.lastIndex();
        if (!reachesMark || stateIndex > journal.lastIndex()) {
            throw new JournalException(
                    JournalException.Reason.DAMAGED,
                    "the journal holds entries %d to %d, but this member's Raft log begins after entry %d and its tree is at entry %d: files were lost or restored from an older copy; remove this node from the cluster and let it join again"
                            .formatted(
                                    journal.firstIndex(),
                                    journal.lastIndex(),
                                    markIndex,
                                    stateIndex));
        }
        long known = Math.max(journal.committedIndex(), markIndex);
        return Math.max(stateIndex, Math.min(journal.lastIndex(), known));
    }

    /**
     * A node whose files are deleted while it runs writes them again, and its journal then begins
     * after the entries that are lost. It may end before it has moved the mark.
     */
    private void moveBehindLostEntries(long lostIndex, long stateIndex) throws IOException {
        if (lostIndex <= stateIndex && lostIndex <= outlinedIndex()) {
            giveUpTo(lostIndex);
        }
    }

    /** The last entry that a start need not read, since mark or outline stand for it. */
    public synchronized long outlinedIndex() {
        return outline().map(LogOutline::index).orElse(content.mark().index());
    }

    /**
     * Ensures that no member is sent the entries up to this one, at most {@link #outlinedIndex}.
     */
    public synchronized void giveUpTo(long index) throws IOException {
        Invariants.check(
                index <= outlinedIndex(),
                "entry %d follows the outline, which ends at %d",
                index,
                outlinedIndex());
        if (index > content.mark().index()) {
            moveTo(content.outline().markAt(index));
        }
    }

    synchronized void beginInstall(SnapshotMetadata mark) throws IOException {
        save(content.with(content.mark(), mark));
    }

    synchronized void abandonInstall() throws IOException {
        if (content.installing() != null) {
            save(content.with(content.mark(), null));
        }
    }

    /** The journal restarts after this mark, and the state is as of it. */
    synchronized void restartAt(SnapshotMetadata mark) throws IOException {
        save(content.with(mark, null).with(null));
    }

    /** Entries up to this mark are about to go. One that is behind the present mark is void. */
    synchronized void moveTo(SnapshotMetadata mark) throws IOException {
        if (mark.index() > content.mark().index()) {
            save(content.with(mark, content.installing()));
        }
    }

    /**
     * Gives journal and state up: this node takes part as one that has just joined, and the leader
     * sends it a snapshot. Its ballot must stay, so that no vote is given twice. The journal may be
     * cleared after this, not before: from then on a start knows that neither counts.
     */
    public synchronized void rejoin() throws IOException {
        save(content.with(NO_ENTRIES, null).with(null).with(true, content.nextRequestId()));
    }

    /**
     * Whether a state was given up and no snapshot has taken its place: no member's mark is without
     * members once it has had its first snapshot, and before that it has no state.
     *
     * @param stateIndex last entry that the stored state holds
     */
    public synchronized boolean isGivenUp(long stateIndex) {
        return content.mark().members().isEmpty() && stateIndex > 0;
    }

    synchronized void recordTrust() throws IOException {
        if (content.newcomer()) {
            save(content.with(false, content.nextRequestId()));
        }
    }

    /**
     * Reserves {@link RequestRanges request numbers}. They are higher than all earlier ones, even
     * if the clock was set back. They are also higher than those of an earlier member with the same
     * node id, whose file is lost, if the clock was not set back.
     *
     * @param micros microseconds since 1970
     * @return the first number
     */
    synchronized long reserveRequestIds(long micros) throws IOException {
        long first = Math.max(Math.max(1, micros), content.nextRequestId());
        save(content.with(content.newcomer(), first + RequestRanges.RESERVED_COUNT));
        return first;
    }

    /** The number after the last one that was reserved. */
    synchronized long nextRequestId() {
        return content.nextRequestId();
    }

    public synchronized void copyTo(Path copy) throws IOException {
        DurableFiles.create(copy, MAPPER.writeValueAsBytes(content));
    }

    private void save(Content next) throws IOException {
        file.replace(MAPPER.writeValueAsBytes(next));
        content = next;
    }

    private static String firstLine(Exception e) {
        String message = String.valueOf(e.getMessage());
        return message.lines().findFirst().orElse(message);
    }
}
