package org.jpmxcfs.fuse.it.manual;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Translates between the names of changes on a page and those of one run, as a reader does. */
final class ChangeNames {
    static final String PATTERN = "\\b[b-df-hj-np-tv-xz]{8}\\b";

    private static final Pattern NAME = Pattern.compile(PATTERN);

    private final Map<String, String> typedByShown = new HashMap<>();
    private final Map<String, String> shownByTyped = new HashMap<>();

    /** Pairs the names of two outputs in their order. The first pair of a name counts. */
    void learn(String shown, String printed) {
        List<String> onPage = namesIn(shown);
        List<String> ofRun = namesIn(printed);
        if (onPage.size() == ofRun.size()) {
            for (int i = 0; i < onPage.size(); i++) {
                typedByShown.putIfAbsent(onPage.get(i), ofRun.get(i));
                shownByTyped.putIfAbsent(ofRun.get(i), onPage.get(i));
            }
        }
    }

    String toTyped(String command) {
        return translate(command, typedByShown);
    }

    String toShown(String output) {
        return translate(output, shownByTyped);
    }

    private static String translate(String text, Map<String, String> names) {
        return NAME.matcher(text)
                .replaceAll(name -> names.getOrDefault(name.group(), name.group()));
    }

    private static List<String> namesIn(String text) {
        return NAME.matcher(text).results().map(MatchResult::group).toList();
    }
}
