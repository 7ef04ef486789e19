package org.jpmxcfs.fuse.proxmox.objects;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.model.Names;

/**
 * The bytes that the items of {@code user.cfg} have, between its colons and commas. Proxmox writes
 * a name in Latin-1 if it can, and an editor in UTF-8. Both read as the same text, but they are
 * different users, so an item must be written again with the bytes that it had.
 */
final class StoredItems {
    /** Also the parts of a token's id, which name its user. */
    private static final Pattern ITEM = Pattern.compile("[^:,!]+");

    private final Map<String, String> bytesByText = new HashMap<>();

    /** Learns the items of the present lines, and then those of another version. */
    StoredItems(List<String> lines, List<String> model) {
        Stream.concat(lines.stream(), model.stream())
                .filter(StoredItems::hasOtherThanAscii)
                .flatMap(line -> ITEM.matcher(line).results())
                .forEach(item ->
                        bytesByText.putIfAbsent(ProxmoxText.decode(item.group()), item.group()));
    }

    /** The text of a field, whose items may differ in their encoding. */
    static String decode(String field) {
        return replaceItems(field, ProxmoxText::decode);
    }

    /** The bytes for a text. An unknown item gets UTF-8. */
    String encode(String text) {
        return replaceItems(text, item -> bytesByText.getOrDefault(item, Names.ofText(item)));
    }

    private static String replaceItems(String text, UnaryOperator<String> replacement) {
        return hasOtherThanAscii(text)
                ? ITEM.matcher(text)
                        .replaceAll(
                                item -> Matcher.quoteReplacement(replacement.apply(item.group())))
                : text;
    }

    static boolean hasOtherThanAscii(String text) {
        return text.chars().anyMatch(character -> character > 0x7f);
    }
}
