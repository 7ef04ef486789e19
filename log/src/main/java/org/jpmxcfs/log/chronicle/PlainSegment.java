package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** A file as it is stored. A page that the disk cannot read appears as wrong bytes. */
final class PlainSegment implements SegmentBytes {
    static final int PAGE_BYTES = 4 << 10;

    /** No record has such a length. Zeros would look like the end of an open segment. */
    static final byte FILLER = 0x3f;

    private final Path file;
    private final FileChannel channel;
    private final Set<Long> badPages = new HashSet<>();

    private PlainSegment(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    static PlainSegment open(Path file) throws IOException {
        return new PlainSegment(file, FileChannel.open(file, StandardOpenOption.READ));
    }

    long size() throws IOException {
        return channel.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        try {
            return badPages.contains(position / PAGE_BYTES)
                    ? readPage(target, position)
                    : channel.read(target, position);
        } catch (IOException _) {
            return readPage(target, position); // the error may be that of a later page
        }
    }

    private int readPage(ByteBuffer target, long position) throws IOException {
        if (position >= size()) {
            return -1;
        }
        long page = position / PAGE_BYTES;
        long end = Math.min((page + 1) * PAGE_BYTES, size());
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(target.remaining(), end - position));
        if (badPages.contains(page)
                || SystemError.unlessBadBlock(file, () -> channel.read(part, position)).isEmpty()) {
            badPages.add(page);
            Arrays.fill(part.array(), FILLER);
            part.position(part.limit());
        }
        target.put(part.flip());
        return part.limit();
    }

    @Override
    public boolean hasBadBlockFrom(long position) {
        return badPages.stream().anyMatch(page -> page >= position / PAGE_BYTES);
    }

    @Override
    public long documentBefore(long index) {
        return 0;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
