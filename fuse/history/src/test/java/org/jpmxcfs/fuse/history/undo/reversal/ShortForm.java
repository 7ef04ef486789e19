package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.Optional;
import org.jpmxcfs.log.model.Names;

/**
 * Files in one line of a table: {@code |} ends a line, {@code >} is a tab, {@code -} is no file.
 */
final class ShortForm {
    private ShortForm() {}

    static Optional<byte[]> content(String file) {
        return file.equals("-")
                ? Optional.empty()
                : Optional.of(Names.toBytes(file.replace('|', '\n').replace('>', '\t')));
    }

    static String of(Optional<byte[]> content) {
        return content.map(bytes -> Names.ofBytes(bytes).replace('\n', '|').replace('\t', '>'))
                .orElse("-");
    }

    static Versions versions(String path, String before, String after, String present) {
        return new Versions(path, content(before), content(after), content(present));
    }
}
