package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.UndoReport;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Takes one change back, as the command {@code undo} does. */
record UndoEndpoint(ApiContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(UndoEndpoint.class);

    WebResponse undo(ApiRequest request) throws IOException {
        JsonNode body = ApiJson.body(request.web().body());
        JsonNode change = body.path("change");
        if (!change.isIntegralNumber() || !change.canConvertToLong() || change.asLong() < 0) {
            throw Problem.of(400, "the field 'change' must be a change number");
        }
        Author by = request.caller().by();
        UndoPlan plan =
                plan(
                        change.asLong(),
                        by,
                        new UndoOptions(StatusJson.flag(body.path("force"), false)));
        UndoReport report = UndoReport.of(plan);
        if (!StatusJson.flag(body.path("dryRun"), false)) {
            if (body.has("plan")
                    && !body.get("plan").asString("").equals(report.preview().plan())) {
                throw Problem.of(
                        409, "the files have changed since the preview; review the new preview");
            }
            LOG.info(
                    "user {} requested the undo of change {}",
                    request.caller().name(),
                    change.asLong());
            report = plan.carryOut(report, by, UndoPlan.numberedBy(context.status()));
        }
        return ApiJson.answer(StatusJson.tree(report));
    }

    private UndoPlan plan(long number, Author by, UndoOptions options) throws IOException {
        return context.plan(
                by,
                (history, now) -> {
                    try {
                        return history.planUndo(now, options, undo -> undo.of(number));
                    } catch (RefusedException refused) {
                        throw Problem.of(409, refused.getMessage());
                    }
                });
    }
}
