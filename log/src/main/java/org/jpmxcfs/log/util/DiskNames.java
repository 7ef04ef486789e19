package org.jpmxcfs.log.util;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;

/**
 * Converts between paths in the form of {@link Names} and paths on disk, and keeps every byte. A
 * {@link Path} holds bytes, but its text loses those that are not UTF-8. Its URI has them all.
 */
public final class DiskNames {
    private static final Path ROOT = Path.of("/");
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("%");

    private DiskNames() {}

    public static Path toPath(String path) {
        Optional<String> text = Names.toExactText(path);
        if (text.isPresent()) {
            return Path.of(text.get());
        }
        Path result = Path.of(path.startsWith("/") ? "/" : "");
        for (String name : path.split("/", -1)) {
            if (!name.isEmpty()) {
                URI uri = URI.create("file:///" + ESCAPES.formatHex(Names.toBytes(name)));
                result = result.resolve(Path.of(uri).getFileName());
            }
        }
        return result;
    }

    public static String ofPath(Path path) {
        if (path.toString().indexOf('\uFFFD') < 0) {
            return Names.ofText(path.toString());
        }
        StringBuilder result = new StringBuilder();
        for (Path name : path) {
            // The URI of a directory ends in a slash. URLDecoder takes a plus sign for a space.
            String escaped = ROOT.resolve(name).toUri().getRawPath().replace("/", "");
            String bytes =
                    URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
            result.append('/').append(bytes);
        }
        return result.substring(path.isAbsolute() ? 0 : 1);
    }
}
