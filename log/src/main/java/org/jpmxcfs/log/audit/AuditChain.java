package org.jpmxcfs.log.audit;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.audit.ChainFile.Chain;
import org.jpmxcfs.log.audit.ChainFile.Contents;
import org.jpmxcfs.log.audit.ChainFile.Link;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.Sha256;

/** Continues the chain of a journal, in the background. One thread. */
public final class AuditChain {
    private static final int BATCH_BLOCKS = 4;

    private final ChainFile file;
    private final UUID journal;
    private final EntryHash hashes;
    private final SecureRandom random = new SecureRandom();
    private int blockCount; // in the file
    private ChainBlock last; // null before the first
    private long startIndex;
    private byte[] startHash;
    private long segment = -1; // of the last entry; -1 if unknown
    private long replacedSegment; // with which the journal restarted; 0 if it did not

    private AuditChain(ChainFile file, Chain chain) {
        this.file = file;
        this.journal = chain.journal();
        this.hashes = new EntryHash(chain.saltsTexts());
        adopt(chain);
    }

    private void adopt(Chain chain) {
        blockCount = chain.blocks().size();
        last = blockCount == 0 ? null : chain.blocks().get(blockCount - 1);
        startIndex = chain.startIndex();
        startHash = chain.startHash();
        int valid = chain.firstValid();
        replacedSegment = valid == 0 ? 0 : -chain.blocks().get(valid - 1).firstIndex();
    }

    /** Opens the chain of a journal, or begins one. It records a loss of entries and goes on. */
    public static AuditChain open(Path directory, ChronicleJournal entries) throws IOException {
        return open(directory, entries, false);
    }

    /**
     * As {@link #open}, but a new chain treats requests and log lines as contents: {@link
     * #removeContents} prepares their removal, too. Releases without an archive cannot read it.
     */
    public static AuditChain openWithSaltedTexts(Path directory, ChronicleJournal entries)
            throws IOException {
        return open(directory, entries, true);
    }

    private static AuditChain open(Path directory, ChronicleJournal entries, boolean saltsTexts)
            throws IOException {
        UUID journal = entries.id();
        ChainFile file = new ChainFile(directory);
        Optional<Chain> stored = file.read().filter(chain -> chain.journal().equals(journal));
        if (stored.isEmpty()) {
            byte[] start = new byte[Sha256.BYTES];
            new SecureRandom().nextBytes(start);
            Chain fresh =
                    new Chain(journal, saltsTexts, entries.firstIndex() - 1, start, List.of());
            file.replace(fresh);
            file.begin(entries.lastIndex());
            return new AuditChain(file, fresh);
        }
        AuditChain chain = new AuditChain(file, stored.get());
        chain.recordReplacedState(entries);
        long lastIndex = entries.lastIndex();
        if (chain.lastIndex() > lastIndex) {
            chain.append(
                    List.of(ChainBlock.ofLoss(lastIndex + 1, chain.lastIndex(), chain.lastHash())));
        }
        return chain;
    }

    /** A restarted journal can have other entries at the indexes of earlier ones. */
    private void recordReplacedState(ChronicleJournal entries) throws IOException {
        long segment = entries.restartSegment();
        if (segment > replacedSegment) {
            long lastIndex = entries.firstIndex() - 1;
            append(List.of(ChainBlock.ofReplacedState(segment, lastIndex, lastHash())));
            file.begin(entries.lastIndex());
            replacedSegment = segment;
        }
    }

    private long lastIndex() {
        return last == null ? startIndex : last.lastIndex();
    }

    private byte[] lastHash() {
        return last == null ? startHash : last.hash();
    }

    /**
     * Gives a chain that cannot be read a dated name, so that {@link #open} begins a new one.
     * Returns the chain's former name.
     */
    public static Optional<Path> setAsideIfUnreadable(Path journalDirectory, Instant now)
            throws IOException {
        ChainFile file = new ChainFile(journalDirectory);
        try {
            file.read();
            return Optional.empty();
        } catch (ChainFile.UnreadableException e) {
            DatedCopy.put(file.path, now);
            return Optional.of(file.path);
        }
    }

    /** The last entry of this journal that a stored chain covers; 0 if there is no such chain. */
    public static long lastIndexIn(Path journalDirectory, UUID journal) throws IOException {
        return new ChainFile(journalDirectory)
                .read()
                .filter(chain -> chain.journal().equals(journal))
                .map(Chain::lastIndex)
                .orElse(0L);
    }

    /** The newest hash of a stored chain; empty if there is none. */
    public static Optional<ChainHead> headIn(Path journalDirectory) throws IOException {
        return new ChainFile(journalDirectory).read().map(Chain::head);
    }

    public static Path directoryIn(Path journalDirectory) {
        return new ChainFile(journalDirectory).path.getParent();
    }

    public ChainHead head() {
        return ChainHead.of(journal, lastIndex(), lastHash());
    }

    /**
     * Adds entries, up to one that is final and on stable storage. {@code pace} gets the
     * nanoseconds that each few blocks took; false ends the work, and the next call continues.
     */
    public void advance(ChronicleJournal entries, long lastIndex, LongPredicate pace)
            throws IOException {
        recordReplacedState(entries);
        long next = Math.max(lastIndex() + 1, entries.firstIndex());
        if (next > lastIndex) {
            return;
        }
        try (JournalReader reader = entries.reader(next, null)) {
            while (next <= lastIndex) {
                long startNanos = System.nanoTime();
                next = advance(reader, next, lastIndex);
                if (!pace.test(System.nanoTime() - startNanos)) {
                    return;
                }
            }
        }
    }

    private long advance(JournalReader reader, long from, long lastIndex) throws IOException {
        List<ChainBlock> blocks = new ArrayList<>();
        boolean isOpen = last != null && !last.isErased() && last.lastIndex() == from - 1;
        ChainBlock block = isOpen ? last : null;
        byte[] hash = lastHash();
        long next = from;
        while (next <= lastIndex && blocks.size() < BATCH_BLOCKS) {
            Entry entry = reader.next();
            if (entry == null || entry.index() != next) {
                throw new IOException("the journal ends before entry " + next);
            }
            long entrySegment = reader.position() == null ? -1 : reader.position().segment();
            boolean isFull = block != null && next - block.firstIndex() >= ChainBlock.ENTRIES_MAX;
            // A block ends with its segment, so that it stays verifiable until that is dropped.
            if (block == null || isFull || entrySegment != segment) {
                if (block != null) {
                    blocks.add(block);
                }
                byte[] secret = new byte[ChainBlock.SECRET_BYTES];
                random.nextBytes(secret);
                block = new ChainBlock(next, next, secret, hash);
            }
            segment = entrySegment;
            byte[] salt = hashes.salt(block.secret(), next);
            hash = hashes.next(hash, entry, hashes.contentDigest(salt, entry));
            block = new ChainBlock(block.firstIndex(), next, block.secret(), hash);
            next++;
        }
        blocks.add(block);
        if (isOpen) {
            blockCount--; // it is written again
        }
        append(blocks);
        return next;
    }

    private void append(List<ChainBlock> blocks) throws IOException {
        file.write(blockCount, blocks);
        blockCount += blocks.size();
        last = blocks.get(blocks.size() - 1);
    }

    /** Drops the blocks whose entries the journal no longer has, once they are the larger part. */
    public void dropBefore(long firstIndex) throws IOException {
        Chain chain = file.read().orElseThrow();
        int dropped = 0;
        while (dropped < chain.blocks().size() - 1
                && isDropped(chain.blocks().get(dropped), firstIndex)) {
            dropped++;
        }
        if (dropped <= chain.blocks().size() / 2) {
            return;
        }
        Chain kept =
                new Chain(
                        journal,
                        chain.saltsTexts(),
                        chain.blocks().get(dropped - 1).lastIndex(),
                        chain.hashBefore(dropped),
                        chain.blocks().subList(dropped, chain.blocks().size()));
        file.replace(kept);
        adopt(kept);
        for (ChainBlock block : chain.blocks().subList(0, dropped)) {
            if (block.isErased() && !block.isLoss()) {
                file.deleteContents(block);
            }
        }
    }

    private static boolean isDropped(ChainBlock block, long firstIndex) {
        // The record of a replaced state stays as long as the journal begins with that.
        return block.lastIndex() + (block.isReplacedState() ? 1 : 0) < firstIndex;
    }

    /**
     * Keeps the digests of contents that are about to be removed from the journal, but not their
     * salts. After a crash, call it again.
     */
    public void removeContents(EntrySource entries, SortedSet<Long> indexes) throws IOException {
        remove(entries, indexes, UnaryOperator.identity(), new TreeSet<>());
    }

    /**
     * As {@link #removeContents}, and keeps the hashes of entries that are about to lose a text.
     * Their salts are dropped, so those hashes confirm no guess.
     *
     * @param ofContents indexes of the entries that lose their content
     * @param withoutText gives an entry without its text
     * @param ofTexts indexes of the entries that lose a text
     */
    public void remove(
            EntrySource entries,
            SortedSet<Long> ofContents,
            UnaryOperator<Entry> withoutText,
            SortedSet<Long> ofTexts)
            throws IOException {
        SortedSet<Long> indexes = new TreeSet<>(ofContents);
        indexes.addAll(ofTexts);
        Chain chain = file.read().orElseThrow();
        for (int i = chain.firstValid(); i < chain.blocks().size(); i++) {
            ChainBlock block = chain.blocks().get(i);
            boolean isTouched =
                    !block.isLoss()
                            && !indexes.subSet(block.firstIndex(), block.lastIndex() + 1).isEmpty();
            if (isTouched && block.firstIndex() >= entries.firstIndex()) {
                erase(entries, block, chain.hashBefore(i), ofContents, withoutText);
                file.write(i, List.of(block.erased()));
            }
        }
        adopt(file.read().orElseThrow());
    }

    /** Writes what a block needs in place of its secret. */
    private void erase(
            EntrySource entries,
            ChainBlock block,
            byte[] hashBefore,
            SortedSet<Long> ofContents,
            UnaryOperator<Entry> withoutText)
            throws IOException {
        int count = (int) (block.lastIndex() - block.firstIndex() + 1);
        Contents contents =
                block.isErased()
                        ? file.readContents(block)
                        : new Contents(new boolean[count], new byte[count][]);
        Map<Long, Link> links = file.readLinks(block);
        byte[] previous = hashBefore;
        try (JournalReader reader = entries.reader(block.firstIndex(), null)) {
            for (int i = 0; i < count; i++) {
                Entry entry = reader.next();
                long index = entry.index();
                byte[] value =
                        block.isErased()
                                ? contents.values()[i]
                                : hashes.salt(block.secret(), index);
                byte[] digest =
                        contents.isRemoved()[i] ? value : hashes.contentDigest(value, entry);
                Link link = links.get(index);
                byte[] hash = link == null ? hashes.next(previous, entry, digest) : link.hash();

                Entry left = withoutText.apply(entry);
                boolean losesContent = ofContents.contains(index);
                if (!left.equals(entry) || (link != null && losesContent)) {
                    left = losesContent ? RemovedContent.removeFrom(left) : left;
                    links.put(index, new Link(hash, hashes.seal(previous, left)));
                }
                contents.isRemoved()[i] |= losesContent;
                if (links.containsKey(index)) {
                    contents.values()[i] = new byte[Sha256.BYTES];
                } else {
                    contents.values()[i] = losesContent ? digest : value;
                }
                previous = hash;
            }
        }
        file.writeLinks(block, links); // first: without its salt, an entry needs its link
        file.writeContents(block, contents);
    }
}
