package org.jpmxcfs.fuse.proxmox;

import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.model.Names;

/**
 * The text of Proxmox's values, comments and user names. Perl writes a string in Latin-1 if it can,
 * and otherwise in UTF-8. Each byte keeps a character, so an undo can write a value back.
 *
 * <p>The view, trials and the commits of git store such texts, so the result must never change.
 */
public final class ProxmoxText {
    private ProxmoxText() {}

    /** Decodes bytes in the form of {@link Names} as UTF-8 if possible, otherwise as Latin-1. */
    public static String decode(String bytes) {
        return Names.toExactText(bytes).orElse(bytes);
    }

    /** The decoded text on one line. */
    public static String printable(String bytes) {
        return Printable.line(decode(bytes));
    }
}
