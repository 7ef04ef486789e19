package org.jpmxcfs.log.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Sha256;

/**
 * The files of a chain: {@code chain} with a header and its blocks, oldest first, {@code begun}
 * with its {@link ChainBeginning}, and for each block that a content was removed from a file with
 * the salts and digests of its entries. If a text was removed, another file has the block's {@link
 * Link}s: index (8 bytes), hash (32) and seal (32) of each.
 *
 * <p>The header: magic (4 bytes), format (4), identity of the journal (16), index before the first
 * block (8), hash of that entry (32). Numbers are big-endian. The format is 2 if texts are
 * {@linkplain EntryHash salted}.
 */
final class ChainFile {
    private static final String DIRECTORY = ".audit"; // no file of a journal has this name
    private static final String CHAIN = "chain";
    private static final String BEGUN = "begun";
    private static final int MAGIC = 0x4a50_4155; // "JPAU"
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_SALTED_TEXTS = 2;
    private static final int HEADER_BYTES = 64;

    /** For each entry of a block, the digest of its content if that was removed, else its salt. */
    record Contents(boolean[] isRemoved, byte[][] values) {
        static final int ENTRY_BYTES = 1 + Sha256.BYTES;
    }

    /**
     * Continues the chain over an entry that has lost a text, so that its hash cannot be computed.
     *
     * @param hash of the entry as it was written
     * @param seal see {@link EntryHash#seal}
     */
    record Link(byte[] hash, byte[] seal) {
        static final int BYTES = Long.BYTES + 2 * Sha256.BYTES;
    }

    record Chain(
            UUID journal,
            boolean saltsTexts,
            long startIndex,
            byte[] startHash,
            List<ChainBlock> blocks) {
        byte[] hashBefore(int block) {
            return block == 0 ? startHash : blocks.get(block - 1).hash();
        }

        /** Place of the first block that counts: entries before it were of a replaced state. */
        int firstValid() {
            int place = blocks.size();
            while (place > 0 && !blocks.get(place - 1).isReplacedState()) {
                place--;
            }
            return place;
        }

        ChainHead head() {
            return ChainHead.of(journal, lastIndex(), hashBefore(blocks.size()));
        }

        long lastIndex() {
            return blocks.isEmpty() ? startIndex : blocks.get(blocks.size() - 1).lastIndex();
        }
    }

    /** The chain is damaged, or has the format of a newer version. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreadableException(Path chain) {
            super(
                    chain
                            + " is no hash chain that this version can read; the daemon begins a new one");
        }
    }

    private final Path directory;
    final Path path; // of the chain itself

    ChainFile(Path journalDirectory) {
        this.directory = journalDirectory.resolve(DIRECTORY);
        this.path = directory.resolve(CHAIN);
    }

    /** Reads the chain; empty if there is none. A block that was being written is left out. */
    Optional<Chain> read() throws IOException {
        ByteBuffer in;
        try {
            in =
                    ByteBuffer.wrap(
                            SystemError.unlessBadBlock(path, () -> Files.readAllBytes(path))
                                    .orElseThrow(() -> new UnreadableException(path)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
        int format = in.remaining() < HEADER_BYTES || in.getInt() != MAGIC ? 0 : in.getInt();
        if (format != FORMAT && format != FORMAT_WITH_SALTED_TEXTS) {
            throw new UnreadableException(path);
        }
        UUID journal = new UUID(in.getLong(), in.getLong());
        long startIndex = in.getLong();
        byte[] startHash = new byte[Sha256.BYTES];
        in.get(startHash);
        List<ChainBlock> blocks = new ArrayList<>();
        while (in.remaining() >= ChainBlock.BYTES) {
            blocks.add(ChainBlock.decode(in));
        }
        if (!blocks.stream().allMatch(ChainBlock::isPossible)) {
            throw new UnreadableException(path);
        }
        return Optional.of(
                new Chain(
                        journal,
                        format == FORMAT_WITH_SALTED_TEXTS,
                        startIndex,
                        startHash,
                        List.copyOf(blocks)));
    }

    void replace(Chain chain) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory, FileTree.OWNER_ONLY);
        }
        ByteBuffer out =
                ByteBuffer.allocate(HEADER_BYTES + chain.blocks().size() * ChainBlock.BYTES);
        out.putInt(MAGIC).putInt(chain.saltsTexts() ? FORMAT_WITH_SALTED_TEXTS : FORMAT);
        out.putLong(chain.journal().getMostSignificantBits());
        out.putLong(chain.journal().getLeastSignificantBits());
        out.putLong(chain.startIndex()).put(chain.startHash());
        chain.blocks().forEach(block -> block.encode(out));
        DurableFiles.replace(path, out.array());
    }

    /** Notes that the chain begins now. */
    void begin(long lastIndex) throws IOException {
        String line = lastIndex + " " + System.currentTimeMillis() + "\n";
        DurableFiles.replace(directory.resolve(BEGUN), line.getBytes(StandardCharsets.US_ASCII));
    }

    /** When the chain began; empty if a version began it that did not note that. */
    Optional<ChainBeginning> beginning() throws IOException {
        try {
            String[] words = Files.readString(directory.resolve(BEGUN)).strip().split(" ");
            return Optional.of(
                    new ChainBeginning(Long.parseLong(words[0]), Long.parseLong(words[1])));
        } catch (NoSuchFileException | NumberFormatException unknown) {
            return Optional.empty();
        }
    }

    /** Writes blocks from a place on, over those that are there, and syncs them. */
    void write(int place, List<ChainBlock> blocks) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(blocks.size() * ChainBlock.BYTES);
        blocks.forEach(block -> block.encode(out));
        out.flip();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            long at = HEADER_BYTES + (long) place * ChainBlock.BYTES;
            while (out.hasRemaining()) {
                at += channel.write(out, at);
            }
            channel.force(false);
        }
    }

    private Path contentsOf(long firstIndex) {
        return directory.resolve("%020d.contents".formatted(firstIndex));
    }

    Contents readContents(ChainBlock block) throws IOException {
        int count = (int) (block.lastIndex() - block.firstIndex() + 1);
        ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(contentsOf(block.firstIndex())));
        if (in.remaining() != count * Contents.ENTRY_BYTES) {
            throw new IOException(
                    contentsOf(block.firstIndex())
                            + " does not have the size of %d entries".formatted(count));
        }
        Contents contents = new Contents(new boolean[count], new byte[count][Sha256.BYTES]);
        for (int i = 0; i < count; i++) {
            contents.isRemoved()[i] = in.get() != 0;
            in.get(contents.values()[i]);
        }
        return contents;
    }

    void writeContents(ChainBlock block, Contents contents) throws IOException {
        int count = contents.values().length;
        ByteBuffer out = ByteBuffer.allocate(count * Contents.ENTRY_BYTES);
        for (int i = 0; i < count; i++) {
            out.put((byte) (contents.isRemoved()[i] ? 1 : 0)).put(contents.values()[i]);
        }
        DurableFiles.replace(contentsOf(block.firstIndex()), out.array());
    }

    private Path linksOf(ChainBlock block) {
        return directory.resolve("%020d.links".formatted(block.firstIndex()));
    }

    /** The links of a block by the indexes of their entries; most blocks have none. */
    Map<Long, Link> readLinks(ChainBlock block) throws IOException {
        Map<Long, Link> links = new TreeMap<>();
        if (block.isErased() && Files.exists(linksOf(block))) {
            ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(linksOf(block)));
            while (in.remaining() >= Link.BYTES) {
                Link link = new Link(new byte[Sha256.BYTES], new byte[Sha256.BYTES]);
                links.put(in.getLong(), link);
                in.get(link.hash()).get(link.seal());
            }
        }
        return links;
    }

    void writeLinks(ChainBlock block, Map<Long, Link> links) throws IOException {
        if (links.isEmpty()) {
            Files.deleteIfExists(linksOf(block));
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(links.size() * Link.BYTES);
        links.forEach((index, link) -> out.putLong(index).put(link.hash()).put(link.seal()));
        DurableFiles.replace(linksOf(block), out.array());
    }

    void deleteContents(ChainBlock block) throws IOException {
        Files.deleteIfExists(linksOf(block));
        Files.deleteIfExists(contentsOf(block.firstIndex()));
    }
}
