package org.jpmxcfs.fuse.proxmox.redaction;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.Redaction.Place;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Tells other nodes a text without sending it: by places in versions of files that they have, too.
 * A place yields exactly the text, or nothing once that is removed there. Log lines have no places,
 * because nothing identifies a line on all nodes.
 */
final class TextPlaces {
    /** Another node may lack some, but each makes the request longer. */
    private static final int PLACES_MAX = 64;

    private final String text;
    private final EncodedText forms;
    private final Set<Place> places = new LinkedHashSet<>();

    /** Collects the places of a text, which is in the form of {@link Names}. */
    TextPlaces(String text) {
        this.text = text;
        this.forms = new EncodedText(text);
    }

    void add(Attributes file, String content) {
        int offset = content.indexOf(text);
        if (offset >= 0) {
            add(file, offset, text.length(), /* isUrlEncoded= */ false);
        } else {
            forms.urlEncodedIn(content)
                    .ifPresent(part ->
                            add(
                                    file,
                                    part.start(),
                                    part.group().length(),
                                    /* isUrlEncoded= */ true));
        }
    }

    private void add(Attributes file, int offset, int length, boolean isUrlEncoded) {
        places.add(
                new Place(
                        file.inode(),
                        file.version(),
                        file.mtime(),
                        file.size(),
                        offset,
                        length,
                        isUrlEncoded));
    }

    /** Those with the text as it is come first, since older versions do not decode a part. */
    List<Place> all() {
        return places.stream()
                .sorted(Comparator.comparing(Place::urlEncoded))
                .limit(PLACES_MAX)
                .toList();
    }

    /** The text at the first of some places that a history still has. */
    static Optional<String> read(List<Place> places, Timeline timeline, ProgressListener progress)
            throws IOException {
        String[] texts = new String[places.size()];
        long last = timeline.lastIndex();
        try (Replayer replayer = timeline.at(timeline.baseIndex(), ProgressListener.NONE)) {
            readFiles(places, replayer.tree(), texts);
            while (replayer.tree().appliedIndex() < last && texts[0] == null) {
                Tree before = replayer.tree();
                Entry entry = replayer.next(last);
                if (replayer.tree() != before) {
                    readFiles(places, replayer.tree(), texts);
                }
                replayer.apply(entry);
                readFiles(places, replayer.tree(), texts);
                progress.advance(entry.index(), last);
            }
        }
        return Stream.of(texts).filter(found -> found != null).findFirst();
    }

    private static void readFiles(List<Place> places, Tree tree, String[] texts) {
        for (int i = 0; i < texts.length; i++) {
            Place place = places.get(i);
            Attributes file = texts[i] == null ? tree.get(place.holder()) : null;
            if (file != null
                    && !file.isDirectory()
                    && file.version() == place.version()
                    && file.mtime() == place.timeSeconds()) {
                byte[] content = tree.contentOnce(file.inode()).toBytes();
                texts[i] =
                        RemovedContent.isIn(content) ? null : partOf(Names.ofBytes(content), place);
            }
        }
    }

    /** Null unless the place fits. */
    private static String partOf(String all, Place place) {
        boolean fits =
                all.length() == place.size()
                        && place.offset() >= 0
                        && place.length() >= 0
                        && place.length() <= all.length() - place.offset();
        if (!fits) {
            return null;
        }
        String part = all.substring(place.offset(), place.offset() + place.length());
        String text = place.urlEncoded() ? EncodedText.urlDecoded(part) : part;
        return text.length() >= RedactionSearch.TEXT_CHARS_MIN ? text : null;
    }
}
