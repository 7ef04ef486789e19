package org.jpmxcfs.log.model;

import java.util.Arrays;

/** Stands for a removed content: as many SUB characters (ECMA-48). */
public final class RemovedContent {
    private static final byte SUBSTITUTE = 0x1A;
    private static final byte[] NOTHING = {};

    private RemovedContent() {}

    public static byte[] ofSize(int size) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, SUBSTITUTE);
        return bytes;
    }

    /** Whether a text lacks a part. A single such byte ends text files of DOS. */
    public static boolean isIn(byte[] content) {
        boolean isFound = isAll(content);
        byte previous = 0;
        for (byte b : content) {
            // Other control characters are those of binary data, which may hold any byte.
            if (b >= 0 && b < ' ' && !Character.isWhitespace(b) && b != SUBSTITUTE) {
                return false;
            }
            isFound |= b == SUBSTITUTE && previous == SUBSTITUTE;
            previous = b;
        }
        return isFound;
    }

    public static boolean isAll(byte[] content) {
        for (byte b : content) {
            if (b != SUBSTITUTE) {
                return false;
            }
        }
        return content.length > 0;
    }

    /** The end of an encoded entry: a content, or the digest that ends a transfer. */
    public static byte[] contentOf(Entry entry) {
        return switch (entry.mutation()) {
            case Mutation.Write write -> write.data();
            case Mutation.Create _,
                    Mutation.Rename _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _,
                    Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer.Begun _,
                    Transfer.CommonVersion _,
                    Transfer.Dropped _ ->
                    NOTHING;
            case Transfer.Row row -> row.data();
            case Transfer.Committed end -> end.digest();
        };
    }

    /** An entry without its {@link #contentOf}; the same entry if it has none. */
    public static Entry removeFrom(Entry entry) {
        byte[] content = contentOf(entry);
        if (content.length == 0 || isAll(content)) {
            return entry;
        }
        return new Entry(
                entry.index(),
                entry.term(),
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                entry.by(),
                withContent(entry.mutation(), ofSize(content.length)));
    }

    private static Mutation withContent(Mutation mutation, byte[] content) {
        return switch (mutation) {
            case Mutation.Write write -> new Mutation.Write(write.at(), write.offset(), content);
            case Transfer.Row row ->
                    new Transfer.Row(
                            row.inode(),
                            row.parent(),
                            row.version(),
                            row.writer(),
                            row.mtime(),
                            row.directory(),
                            row.name(),
                            content);
            case Transfer.Committed _ -> new Transfer.Committed(content);
            case Mutation.Create _,
                    Mutation.Rename _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _,
                    Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer.Begun _,
                    Transfer.CommonVersion _,
                    Transfer.Dropped _ ->
                    throw new IllegalArgumentException(mutation.kind() + " has no content");
        };
    }
}
