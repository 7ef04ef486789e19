package org.jpmxcfs.fuse.past;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.tree.Attributes;

/**
 * The name of a change, which is the same on every node, such as {@code kqzmtwbr}.
 *
 * <p>It is a hash of the tree's root after the change's first step: version, writer and time. The
 * version alone would not do, because versions are used again after a node's tree was replaced.
 * Names consist of consonants, so none is a number, a time or a word. Users keep names in their
 * notes, so the hash must not change between releases.
 *
 * @param code the letters as the digits of a number
 */
public record ChangeName(long code) {
    private static final String LETTERS = "bcdfghjklmnpqrstvwxz";
    private static final int LENGTH = 8;
    private static final long CODE_COUNT = (long) Math.pow(LETTERS.length(), LENGTH);

    /** The name of the step that gave the tree this root. */
    public static ChangeName ofStep(Attributes root) {
        return hashOf(root);
    }

    /**
     * The name of a state transfer. It differs from that of the last step which the transfer
     * brought, although both lead to the same root.
     */
    public static ChangeName ofTakeover(Attributes rootBefore, Attributes rootAfter) {
        return hashOf(rootBefore, rootAfter);
    }

    private static ChangeName hashOf(Attributes... roots) {
        ByteBuffer bytes = ByteBuffer.allocate(roots.length * 3 * Long.BYTES);
        for (Attributes root : roots) {
            bytes.putLong(root.version()).putLong(root.writer()).putLong(root.mtime());
        }
        long hash = ByteBuffer.wrap(Sha256.of(bytes.array())).getLong();
        return new ChangeName(Math.floorMod(hash, CODE_COUNT));
    }

    /** Empty if the text is no name. */
    public static Optional<ChangeName> parse(String text) {
        if (text.length() != LENGTH) {
            return Optional.empty();
        }
        long code = 0;
        for (int i = 0; i < LENGTH; i++) {
            int digit = LETTERS.indexOf(text.charAt(i));
            if (digit < 0) {
                return Optional.empty();
            }
            code = code * LETTERS.length() + digit;
        }
        return Optional.of(new ChangeName(code));
    }

    @Override
    public String toString() {
        char[] letters = new char[LENGTH];
        long rest = code;
        for (int i = LENGTH - 1; i >= 0; i--) {
            letters[i] = LETTERS.charAt((int) (rest % LETTERS.length()));
            rest /= LETTERS.length();
        }
        return new String(letters);
    }
}
