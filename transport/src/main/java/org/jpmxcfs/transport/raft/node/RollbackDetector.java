package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Detects that the data directory of a member is an older copy. Such a member has forgotten votes
 * and entries that others rely on, so it is doubtful, as after a power failure.
 *
 * <p>Two records outside the data directory hold the newest ballot and entry. The one in memory
 * follows each of them, at the cost of a few stores, and ends with the machine's boot. The one on
 * disk is written by an orderly stop. While the member runs, it says how much there was at least:
 * that is enough after a power failure, which the journal itself has noticed, and it stays true
 * through a kill. A member without records is doubtful, unless it never had any, as one of an older
 * version.
 *
 * <p>Owned by the writes of the replica between {@link #open} and {@link #stopped}.
 */
public final class RollbackDetector {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);
    private static final JsonMapper MAPPER = JsonMapper.builderWithJackson2Defaults().build();

    private static final int TERM = 0;
    private static final int VOTE = TERM + Long.BYTES;
    private static final int INDEX = VOTE + Long.BYTES;
    private static final int TRUSTED = INDEX + Long.BYTES;
    private static final int BYTES = TRUSTED + Long.BYTES;

    /**
     * The promises of a member.
     *
     * @param lastIndex newest entry; none reaches that of a doubtful member
     * @param whole whether it promised nothing else
     */
    private record Note(long term, int votedFor, long lastIndex, boolean whole) {
        boolean isReachedBy(Ballot ballot, long journalLastIndex) {
            boolean hasVote =
                    ballot.term() > term
                            || (ballot.term() == term
                                    && (votedFor == 0 || ballot.votedFor() == votedFor));
            return hasVote && journalLastIndex >= lastIndex;
        }
    }

    /** No journal reaches it. */
    private static final Note UNKNOWN = new Note(0, 0, Long.MAX_VALUE, false);

    private final Path memoryFile;
    private final Path onDisk;
    private final ByteBuffer inMemory;

    private RollbackDetector(Path memoryFile, Path onDisk, ByteBuffer inMemory) {
        this.memoryFile = memoryFile;
        this.onDisk = onDisk;
        this.inMemory = inMemory;
    }

    /**
     * Compares the records with the journal, and starts to write them.
     *
     * @param inMemory file of the record that ends with the machine's boot
     * @param onDisk file of the lasting record, outside the data directory
     * @param noted file in the data directory that marks the existence of records
     * @param isNewcomer whether this member has nothing yet and counts for nothing: the records are
     *     those of an earlier membership, or of a state that was given up
     */
    public static RollbackDetector open(
            Path inMemory, Path onDisk, Path noted, Journal journal, boolean isNewcomer)
            throws IOException {
        Ballot ballot = journal.ballot();
        long lastIndex = journal.lastIndex();
        Note note = isNewcomer ? null : read(inMemory, onDisk);
        boolean hasLostPower = journal.doubt() == Doubt.UNSYNCED && isOriginal(noted);
        boolean isTrusted =
                note == null
                        ? !Files.exists(noted)
                        : (note.whole() || hasLostPower) && note.isReachedBy(ballot, lastIndex);
        if (!isTrusted && note != null && note.whole()) {
            LOG.warn(
                    "the data directory of this member is an older copy: it ends at entry {} and term {}, but this member had reached entry {} and term {}. This member does not count towards quorum until the other members have stored a change without it. It is safer to remove such a member from the cluster, and let it join again",
                    lastIndex,
                    ballot.term(),
                    note.lastIndex(),
                    note.term());
        }
        ByteBuffer present = ByteBuffer.allocate(BYTES);
        present.putLong(TERM, ballot.term());
        present.putLong(VOTE, ballot.votedFor());
        present.putLong(INDEX, lastIndex);
        present.putLong(TRUSTED, isTrusted ? 1 : 0);
        boolean isSameBoot = !isNewcomer && Files.exists(inMemory);
        RollbackDetector detector = new RollbackDetector(inMemory, onDisk, map(inMemory, present));
        if (!isSameBoot || !detector.isNotedAsRunning(journal)) {
            syncIfPossible(journal);
            detector.writeToDisk(false);
        }
        if (!isOriginal(noted)) {
            Files.write(noted, new byte[0]);
            Files.write(noted, fileNumber(noted));
            DurableFiles.sync(noted);
            DurableFiles.sync(noted.toAbsolutePath().getParent());
        }
        return detector;
    }

    /** A power failure that takes the journal behind the record makes the member doubtful. */
    private static void syncIfPossible(Journal journal) throws JournalException {
        try {
            journal.sync(journal.lastIndex());
        } catch (JournalException e) {
            if (!e.isTemporary()) {
                throw e;
            }
        }
    }

    /** Whether the record on disk is that of a process that did not stop, and is still true. */
    private boolean isNotedAsRunning(Journal journal) throws IOException {
        Note note = readFromDisk(onDisk);
        return note != null
                && !note.whole()
                && (isDoubtful()
                        ? note.lastIndex() == UNKNOWN.lastIndex()
                        : note.isReachedBy(journal.ballot(), journal.lastIndex()));
    }

    /** The name for another file of this member that ends with the machine's boot. */
    Path besideMemory(String suffix) {
        return memoryFile.resolveSibling(memoryFile.getFileName() + suffix);
    }

    /** Whether a file holds its own number: a copy of the directory has others. */
    private static boolean isOriginal(Path noted) throws IOException {
        return Files.exists(noted) && Arrays.equals(Files.readAllBytes(noted), fileNumber(noted));
    }

    private static byte[] fileNumber(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino").toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** The newest note; null when there is none. */
    private static Note read(Path inMemory, Path onDisk) throws IOException {
        if (Files.exists(inMemory)) {
            ByteBuffer found = ByteBuffer.wrap(Files.readAllBytes(inMemory));
            return found.remaining() != BYTES || found.getLong(TRUSTED) == 0
                    ? UNKNOWN
                    : new Note(
                            found.getLong(TERM),
                            (int) found.getLong(VOTE),
                            found.getLong(INDEX),
                            true);
        }
        return readFromDisk(onDisk);
    }

    private static Note readFromDisk(Path onDisk) throws IOException {
        try {
            return Files.exists(onDisk) ? MAPPER.readValue(onDisk.toFile(), Note.class) : null;
        } catch (JacksonIOException unreadable) {
            throw unreadable.getCause();
        } catch (JacksonException damaged) {
            return UNKNOWN;
        }
    }

    /** If the file cannot be written, the member works, but its next start is doubtful. */
    private static ByteBuffer map(Path file, ByteBuffer present) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            DurableFiles.replace(file, present.array());
            try (FileChannel channel =
                    FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                return channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be written, so the next start cannot verify that the data directory is up to date: {}",
                    file,
                    e);
            return present;
        }
    }

    boolean isDoubtful() {
        return inMemory.getLong(TRUSTED) == 0;
    }

    void voted(Ballot ballot) {
        inMemory.putLong(TERM, ballot.term());
        inMemory.putLong(VOTE, ballot.votedFor());
    }

    /** The journal ends with this entry, or is about to be cut to it. */
    void endsAt(long lastIndex) {
        inMemory.putLong(INDEX, lastIndex);
    }

    /** The records were rolled back together with the journal, as a peer has revealed. */
    void recordRollback() {
        LOG.warn(
                "this member has forgotten changes, as after the rollback of its virtual machine to a snapshot with RAM: it fetches them again, and meanwhile counts as a member that lost power");
        inMemory.putLong(TRUSTED, 0);
        writeToDisk(false);
    }

    /** This member has caught up with everything that it may have forgotten. */
    void recordTrust() {
        inMemory.putLong(TRUSTED, 1);
        writeToDisk(false);
    }

    /** The member has stopped orderly and promises nothing more. */
    public void stopped() {
        writeToDisk(true);
    }

    private void writeToDisk(boolean whole) {
        Note note =
                new Note(
                        inMemory.getLong(TERM),
                        (int) inMemory.getLong(VOTE),
                        isDoubtful() ? Long.MAX_VALUE : inMemory.getLong(INDEX),
                        whole && !isDoubtful());
        try {
            Files.createDirectories(onDisk.toAbsolutePath().getParent());
            DurableFiles.replace(onDisk, MAPPER.writeValueAsBytes(note));
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}, which is used to detect a data directory restored from an older copy: {}",
                    onDisk,
                    e.toString());
        }
    }
}
