package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.views.GuestPath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats the steps of files, each with the name of the guest that it belongs to. */
final class StepJson {
    private static final Logger LOG = LoggerFactory.getLogger(StepJson.class);

    /** Steps are answered from the journal, so they do not wait for a view that is being built. */
    private static final Duration NAMES_WITHIN = Duration.ofSeconds(2);

    private StepJson() {}

    /** One object for each step, in the same order. */
    static List<ObjectNode> of(HistoryService history, List<PathChange> steps, NodeNames nodes)
            throws IOException {
        List<ObjectNode> objects =
                steps.stream().map(step -> PathChangeJson.of(step, nodes)).toList();
        try {
            return history.read(
                    NAMES_WITHIN,
                    reader -> {
                        for (int i = 0; i < steps.size(); i++) {
                            addGuestName(reader, steps.get(i), objects.get(i));
                        }
                        return objects;
                    });
        } catch (HistoryUnavailableException unavailable) {
            LOG.debug("steps are listed without the names of guests", unavailable);
            return objects;
        }
    }

    private static void addGuestName(HistoryReader history, PathChange step, ObjectNode json)
            throws IOException {
        GuestPath path = GuestPath.parse(step.place());
        if (path == null) {
            return;
        }
        history.view().guests().withId(path.id()).stream()
                .filter(guest -> new Subject.OfGuest(guest).mayHave(step.index()))
                .reduce((_, later) -> later)
                .filter(guest -> !guest.name().isEmpty())
                .ifPresent(guest -> json.put("guestName", guest.name()));
    }
}
