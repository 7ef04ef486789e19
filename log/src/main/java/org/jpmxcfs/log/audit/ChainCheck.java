package org.jpmxcfs.log.audit;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.audit.ChainFile.Chain;
import org.jpmxcfs.log.audit.ChainFile.Contents;
import org.jpmxcfs.log.audit.ChainFile.Link;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.RemovedText;

/**
 * Compares the entries of a journal with its chain, and the chain with hashes that were kept
 * elsewhere. One thread, one run.
 */
public final class ChainCheck implements AutoCloseable {
    private final ChainFile file;
    private final Optional<Chain> chain;
    private UUID journal;
    private EntrySource entries;
    private final TreeMap<Long, Set<String>> known = new TreeMap<>(); // hashes by index
    private final EntryHash hashes;
    private JournalReader reader; // null before the first entry
    private long nextIndex; // of the reader
    private long firstIndex; // of the first entry that is compared
    private long lastIndex; // of the last entry that fits
    private long removedCount;
    private final List<Long> removedTextIndexes = new ArrayList<>();
    private long knownIndex;
    private long replacedIndex; // up to this one, other entries may have had the same indexes
    private String fault; // the first; null while there is none

    /**
     * The result of a check.
     *
     * @param firstIndex of the first entry that was compared; the journal may have earlier ones
     * @param lastIndex of the last entry that fits; lower than {@code firstIndex} if none does
     * @param beginning of the chain; empty if it is unknown
     * @param newerCount entries that the chain does not cover yet
     * @param removedCount contents that were removed; their entries fit
     * @param knownIndex up to this entry, the hashes that were kept elsewhere agree; 0 if there are
     *     none
     * @param replacedIndex the last entry of a state that has replaced an earlier history; empty if
     *     there is no record of one
     * @param fault the first place that does not fit, in one line
     * @param removedTextIndexes entries that have lost a text. Their hashes cannot be computed, so
     *     a later hash that was kept elsewhere confirms neither them nor earlier entries
     */
    public record Result(
            long firstIndex,
            long lastIndex,
            Optional<ChainBeginning> beginning,
            Optional<ChainHead> head,
            long newerCount,
            long removedCount,
            long knownIndex,
            Optional<Long> replacedIndex,
            Optional<String> fault,
            List<Long> removedTextIndexes) {}

    private static final class Misfit extends Exception {
        private static final long serialVersionUID = 1L;

        Misfit(String line, Object... numbers) {
            super(line.formatted(numbers));
        }
    }

    /** Reads the present chain. The journal, which may go on, must be opened afterwards. */
    public ChainCheck(Path directory) throws IOException {
        this.file = new ChainFile(directory);
        this.chain = file.read();
        this.hashes = new EntryHash(chain.filter(Chain::saltsTexts).isPresent());
    }

    /**
     * Reads all entries that the chain covers. Retention may have dropped those up to {@code
     * droppedIndex}. {@code progress} gets the number of entries that were read.
     */
    public Result run(
            UUID journalId,
            EntrySource present,
            long droppedIndex,
            Collection<ChainHead> heads,
            LongConsumer progress)
            throws IOException {
        journal = journalId;
        entries = present;
        for (ChainHead head : heads) {
            if (head.journal().equals(journalId)) {
                // All are kept: a hash from a forged node must not replace that of an honest one.
                known.computeIfAbsent(head.index(), index -> new HashSet<>()).add(head.hash());
            }
        }
        long first = entries.firstIndex();
        firstIndex = first;
        lastIndex = first - 1;
        try {
            check(chain.orElseThrow(this::missing), droppedIndex, progress);
        } catch (Misfit misfit) {
            fault = fault == null ? misfit.getMessage() : fault;
        }
        long covered = chain.map(Chain::lastIndex).orElse(first - 1);
        return new Result(
                firstIndex,
                lastIndex,
                file.beginning(),
                chain.map(Chain::head),
                Math.max(0, entries.lastIndex() - Math.max(covered, first - 1)),
                removedCount,
                knownIndex,
                chain.flatMap(ChainCheck::replacement),
                Optional.ofNullable(fault),
                List.copyOf(removedTextIndexes));
    }

    /** The last entry of the state that has replaced the entries of earlier blocks. */
    private static Optional<Long> replacement(Chain chain) {
        int valid = chain.firstValid();
        return valid < 2
                ? Optional.empty()
                : Optional.of(chain.blocks().get(valid - 1).lastIndex());
    }

    private Misfit missing() {
        return new Misfit(
                "%s is missing, so no entry can be checked; the daemon writes it within a minute",
                file.path);
    }

    private void check(Chain covering, long droppedIndex, LongConsumer progress)
            throws Misfit, IOException {
        if (!covering.journal().equals(journal)) {
            throw new Misfit("%s belongs to another journal", file.path);
        }
        long first = entries.firstIndex();
        List<ChainBlock> blocks = covering.blocks();
        int valid = covering.firstValid();
        long startIndex = valid == 0 ? covering.startIndex() : blocks.get(valid - 1).lastIndex();
        replacedIndex =
                blocks.stream().limit(valid).mapToLong(ChainBlock::lastIndex).max().orElse(0);
        long expected = Math.max(droppedIndex, startIndex) + 1;
        if (first > expected) {
            throw new Misfit("entries %d to %d are missing at the beginning", expected, first - 1);
        }
        for (int i = valid; i < blocks.size(); i++) {
            ChainBlock block = blocks.get(i);
            if (block.isLoss() && fault == null) {
                fault =
                        "entries %d to %d were missing when the node was started"
                                .formatted(block.lastIndex() + 1, block.firstIndex() - 1);
            }
            if (fault == null) {
                requireNext(block, startIndex);
            }
            if (!block.isLoss() && block.firstIndex() >= first && !isCutOff(blocks, i)) {
                check(block, covering.hashBefore(i), covering.lastIndex());
                lastIndex = fault == null ? block.lastIndex() : lastIndex;
                progress.accept(block.lastIndex() - first + 1);
            }
        }
        Map.Entry<Long, Set<String>> newest = known.lastEntry();
        if (newest != null && newest.getKey() > Math.max(covering.lastIndex(), replacedIndex)) {
            throw new Misfit(
                    "entry %d is known elsewhere, but the hash chain ends at entry %d",
                    newest.getKey(), covering.lastIndex());
        }
    }

    /**
     * The result covers consecutive entries, from the first block that is compared. The hash before
     * a block is taken on trust, so entries that the chain leaves out could be any. No block may
     * reach back into a replaced state, whose entries need not fit the kept hashes.
     */
    private void requireNext(ChainBlock block, long startIndex) throws Misfit {
        if (lastIndex >= firstIndex) {
            if (block.firstIndex() != lastIndex + 1) {
                throw new Misfit("the hash chain does not continue after entry %d", lastIndex);
            }
        } else if (block.firstIndex() <= startIndex) {
            throw new Misfit("the hash chain does not continue after entry %d", startIndex);
        } else if (block.firstIndex() > firstIndex) {
            firstIndex = block.firstIndex();
            lastIndex = firstIndex - 1;
        }
    }

    /** Whether a part of the block was lost later, so that its hash cannot be computed. */
    private static boolean isCutOff(List<ChainBlock> blocks, int block) {
        for (int i = block + 1; i < blocks.size(); i++) {
            if (blocks.get(i).firstIndex() > blocks.get(block).lastIndex()
                    && !blocks.get(i).isLoss()) {
                return false;
            }
            if (blocks.get(i).isLoss()
                    && blocks.get(i).lastIndex() < blocks.get(block).lastIndex()) {
                return true;
            }
        }
        return false;
    }

    private void check(ChainBlock block, byte[] hashBefore, long chainEnd)
            throws Misfit, IOException {
        if (entries.lastIndex() < block.lastIndex()) {
            throw new Misfit(
                    "entries %d to %d are missing at the end", entries.lastIndex() + 1, chainEnd);
        }
        Contents contents = contents(block);
        Map<Long, Link> links = file.readLinks(block);
        String differing = null;
        byte[] hash = hashBefore;
        for (long index = block.firstIndex(); index <= block.lastIndex(); index++) {
            Entry entry = read(index);
            byte[] digest = contentDigest(block, contents, entry);
            Link link = links.get(index);
            hash =
                    link == null
                            ? hashes.next(hash, entry, digest)
                            : follow(link, hash, block, entry);
            Set<String> kept = known.get(index);
            if (kept != null && differing == null) {
                String computed = ChainHead.of(journal, index, hash).hash();
                if (index > replacedIndex && !kept.equals(Set.of(computed))) {
                    differing = differing(index);
                } else if (kept.contains(computed)) {
                    knownIndex = index;
                }
            }
        }
        if (!Arrays.equals(hash, block.hash())) {
            throw new Misfit(
                    "some of the entries %d to %d were altered after they were written",
                    block.firstIndex(), block.lastIndex());
        }
        if (differing != null) {
            throw new Misfit(differing);
        }
    }

    private byte[] follow(Link link, byte[] previous, ChainBlock block, Entry entry) throws Misfit {
        if (!RemovedText.isIn(entry)) {
            throw new Misfit(
                    "entry %d has a text that was to be removed; the daemon does it within a minute",
                    entry.index());
        }
        if (!Arrays.equals(hashes.seal(previous, entry), link.seal())) {
            throw new Misfit(
                    "some of the entries %d to %d were altered after their redaction",
                    block.firstIndex(), entry.index());
        }
        removedTextIndexes.add(entry.index());
        return link.hash();
    }

    private String differing(long index) {
        String upTo = knownIndex == 0 ? "" : " after entry " + knownIndex;
        return "the history%s up to entry %d was rewritten: another hash of that entry is known elsewhere"
                .formatted(upTo, index);
    }

    private Entry read(long index) throws Misfit {
        try {
            if (reader == null || nextIndex != index) {
                close();
                reader = entries.reader(index);
            }
            Entry entry = reader.next();
            if (entry == null || entry.index() != index) {
                throw new Misfit("entry %d is missing", index);
            }
            nextIndex = index + 1;
            return entry;
        } catch (JournalException unreadable) {
            throw new Misfit("entry %d cannot be read: %s", index, unreadable.getMessage());
        }
    }

    private Contents contents(ChainBlock block) throws Misfit, IOException {
        try {
            return block.isErased() ? file.readContents(block) : null;
        } catch (NoSuchFileException missing) {
            throw new Misfit("%s is missing", missing.getFile());
        }
    }

    private byte[] contentDigest(ChainBlock block, Contents contents, Entry entry) throws Misfit {
        if (contents == null) {
            return hashes.contentDigest(hashes.salt(block.secret(), entry.index()), entry);
        }
        int place = (int) (entry.index() - block.firstIndex());
        byte[] value = contents.values()[place];
        if (!contents.isRemoved()[place]) {
            return hashes.contentDigest(value, entry);
        }
        byte[] content = RemovedContent.contentOf(entry);
        boolean hasLostText = hashes.saltsTexts() && RemovedText.isIn(entry);
        if (content.length > 0 && !RemovedContent.isAll(content) && !hasLostText) {
            throw new Misfit(
                    "entry %d has a content that was to be removed; the daemon does it within a minute",
                    entry.index());
        }
        removedCount++;
        return value;
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
        }
    }
}
