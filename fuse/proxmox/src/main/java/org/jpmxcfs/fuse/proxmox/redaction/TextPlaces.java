package org.jpmxcfs.fuse.proxmox.redaction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.Redaction.Place;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Tells other nodes a text without sending it: by places in the history that they have, too. A
 * place is worthless once the text is removed there.
 */
final class TextPlaces {
    /** Another node may lack some, but each makes the request longer. */
    private static final int PLACES_MAX = 64;

    private final String text;
    private final EncodedText forms;
    private final List<Place> places = new ArrayList<>();

    /** Collects the places of a text, which is in the form of {@link Names}. */
    TextPlaces(String text) {
        this.text = text;
        this.forms = new EncodedText(text);
    }

    void add(Attributes file, String content) {
        add(file.inode(), file.version(), file.mtime(), content);
    }

    void add(LogLine line) {
        add(line.pid(), Place.LINE, line.timeSeconds(), line.text());
    }

    private void add(long holder, long version, long seconds, String all) {
        forms.spellingIn(all)
                .map(
                        at ->
                                new Place(
                                        holder,
                                        version,
                                        seconds,
                                        all.length(),
                                        at.start(),
                                        at.group().length()))
                .filter(place -> !places.contains(place))
                .ifPresent(places::add);
    }

    /** Those with the text as it is come first, since its other forms are derived from that. */
    List<Place> all() {
        return places.stream()
                .sorted(Comparator.comparing(place -> place.length() != text.length()))
                .limit(PLACES_MAX)
                .toList();
    }

    /** The text at the first of some places that a history still has. */
    static Optional<String> read(List<Place> places, Timeline timeline, ProgressListener progress)
            throws IOException {
        String[] texts = new String[places.size()];
        long last = timeline.lastIndex();
        try (Replayer replayer = timeline.at(timeline.baseIndex(), ProgressListener.NONE)) {
            readStored(places, replayer.tree(), texts);
            while (replayer.tree().appliedIndex() < last && texts[0] == null) {
                Tree before = replayer.tree();
                Entry entry = replayer.next(last);
                if (replayer.tree() != before) {
                    readStored(places, replayer.tree(), texts);
                }
                replayer.apply(entry);
                readFiles(places, replayer.tree(), texts);
                if (entry.mutation() instanceof LogMessage line) {
                    readLine(places, LogLine.of(0, entry, line), texts);
                }
                progress.advance(entry.index(), last);
            }
        }
        return Stream.of(texts).filter(found -> found != null).findFirst();
    }

    private static void readStored(List<Place> places, Tree tree, String[] texts) {
        readFiles(places, tree, texts);
        tree.clusterLog()
                .newest(ClusterLog.LINES_MAX)
                .forEach(line -> readLine(places, line, texts));
    }

    private static void readFiles(List<Place> places, Tree tree, String[] texts) {
        for (int i = 0; i < texts.length; i++) {
            Place place = places.get(i);
            Attributes file =
                    texts[i] == null && place.version() != Place.LINE
                            ? tree.get(place.holder())
                            : null;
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

    private static void readLine(List<Place> places, LogLine line, String[] texts) {
        for (int i = 0; i < texts.length; i++) {
            Place place = places.get(i);
            if (texts[i] == null
                    && place.version() == Place.LINE
                    && place.holder() == line.pid()
                    && place.timeSeconds() == line.timeSeconds()
                    && RemovedText.keptLength(line.text()) == line.text().length()) {
                texts[i] = partOf(line.text(), place);
            }
        }
    }

    /** Null unless the place fits. */
    private static String partOf(String all, Place place) {
        boolean fits =
                all.length() == place.size()
                        && place.offset() >= 0
                        && place.length() >= RedactionSearch.TEXT_CHARS_MIN
                        && place.length() <= all.length() - place.offset();
        return fits ? all.substring(place.offset(), place.offset() + place.length()) : null;
    }
}
