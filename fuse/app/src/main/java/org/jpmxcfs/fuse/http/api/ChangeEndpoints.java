package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.service.CertainMoment;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.MomentResolver.Use;
import org.jpmxcfs.fuse.history.undo.PlanReport;
import org.jpmxcfs.fuse.history.undo.Restoration;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.view.Meaning;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trial;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Requests that change the tree. */
record ChangeEndpoints(ApiContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeEndpoints.class);

    private record Prepared(
            long index, Restoration restoration, String understood, List<String> warnings) {}

    /** Plans a restoration and, unless it is a dry run, carries it out. */
    WebResponse restore(ApiRequest request) throws IOException {
        JsonNode body = ApiJson.body(request.web().body());
        String given = body.path("path").asString("");
        // A script's empty variable leaves a slash, and must not widen the restore to a directory.
        if (!Location.isNormal(Names.ofText(given))) {
            throw Problem.of(
                    400,
                    "path: give it from the root of the tree, with a slash only between names");
        }
        String path = request.path(given);
        Moment at = ApiRequest.moment("at", body.path("at").asString(""));
        boolean isDry = StatusJson.flag(body.path("dryRun"), false);
        boolean withSecrets = StatusJson.flag(body.path(ApiRequest.WITH_PRIVATE), false);
        Prepared prepared = prepare(given, path, at, request.caller().by());
        PlanReport preview = prepared.restoration.preview().withUnderstood(prepared.understood);
        if (!isDry && body.has("plan") && !body.get("plan").asString("").equals(preview.plan())) {
            throw Problem.of(
                    409,
                    "the files have changed since the preview; look at what would be done now, and"
                            + " restore again");
        }
        if (isDry && withSecrets) {
            request.logReading(path); // the answer has the lines that would change
        } else if (!isDry) {
            LOG.info(
                    "{} restores {} as of entry {}",
                    request.caller().name(),
                    Printable.path(path),
                    prepared.index);
        }
        List<Action> actions = new ArrayList<>();
        BiConsumer<Action, Optional<String>> collect = (action, _) -> actions.add(action);
        Restoration.Report report =
                isDry
                        ? prepared.restoration.rehearse(preview, collect)
                        : prepared.restoration.carryOut(
                                preview,
                                request.caller().by(),
                                UndoPlan.numberedBy(context.status()),
                                collect);
        ObjectNode answer = StatusJson.tree(report).asObject().put("index", prepared.index);
        DifferenceJson differences = new DifferenceJson(withSecrets);
        for (int i = 0; isDry && i < actions.size(); i++) {
            Action action = actions.get(i);
            if (action.wanted().isPresent() || action.present().isPresent()) {
                answer.get("actions")
                        .get(i)
                        .asObject()
                        .set("difference", differences.of(action.difference()));
            }
        }
        return ApiJson.answer(StatusJson.withWarnings(answer, prepared.warnings));
    }

    private Prepared prepare(String given, String path, Moment at, Author by) throws IOException {
        return context.plan(
                by,
                (history, now) -> {
                    MomentResolver.SubjectFinder subjects =
                            index -> subject(given, path, index, history);
                    CertainMoment moment =
                            new MomentResolver(history, subjects, Optional.empty(), true)
                                    .resolve(at, Use.STATE);
                    long index = moment.index();
                    Subject subject = subjects.after(index);
                    return new Prepared(
                            index,
                            history.planRestore(subject, index, moment.time(), now, false),
                            history.understood(moment, subject),
                            moment.warnings());
                });
    }

    /** The web UI sends paths of the tree, so an existing one has no other meaning. */
    private static Subject subject(String given, String path, long index, HistoryReader history)
            throws IOException {
        Subject asPath = new Subject.OfPath(path);
        if (Names.ofText(given).equals(path) && history.knows(asPath)) {
            return asPath;
        }
        Subject subject;
        try {
            subject =
                    history.meanings(given, path, OptionalLong.of(index))
                            .only(index, ChangeEndpoints::pathFor);
        } catch (RefusedException ambiguous) {
            throw Problem.of(400, ambiguous.getMessage());
        }
        if (subject instanceof Subject.OfObjects) {
            throw Problem.of(
                    400,
                    "%s is a part of %s; restore that file, or undo the changes of the part"
                            .formatted(subject.label(), Printable.path(subject.file())));
        }
        return subject;
    }

    private static String pathFor(Meaning meaning) {
        Subject subject = meaning.subject();
        return Printable.path(
                subject instanceof Subject.OfGuest ? meaning.spelling() : subject.file());
    }

    /** Ends the pending trial: keeps its changes, or undoes them. */
    WebResponse endTrial(ApiRequest request) throws IOException {
        boolean isKept =
                switch (ApiJson.body(request.web().body()).path("action").asString("")) {
                    case "confirm" -> true;
                    case "undo" -> false;
                    default -> throw Problem.of(400, "action is 'confirm' or 'undo'");
                };
        Trials trials = context.trials(request.caller().by());
        Trial trial;
        try {
            trial = isKept ? trials.confirm() : trials.cancel();
        } catch (UserException none) {
            throw Problem.of(409, none.getMessage());
        }
        LOG.info(
                "{} has ended the trial of {}: its changes are {}",
                request.caller().name(),
                trial.user(),
                isKept ? "kept" : "undone");
        if (!isKept) {
            logOutcome(trial);
        }
        return ApiJson.answer(ApiJson.object().put("user", trial.user()).put("kept", isKept));
    }

    private void logOutcome(Trial trial) {
        try {
            for (String line : trial.outcomeLines()) {
                context.handlers().ask(Request.AddLogLine.warning(line));
            }
        } catch (IOException e) {
            LOG.warn("the end of the trial is not in the cluster log: {}", e.getMessage());
        }
    }
}
