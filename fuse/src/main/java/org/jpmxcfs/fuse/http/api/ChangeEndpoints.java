package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationPlan;
import org.jpmxcfs.fuse.history.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.trial.Trial;
import org.jpmxcfs.fuse.history.trial.Trials;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests that change the tree. */
record ChangeEndpoints(ApiContext context, KeptHistory history) {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeEndpoints.class);

    /** The restoration plan and the present differences. */
    private record Prepared(long index, RestorationPlan plan, List<FileDifference> differences) {
        String digest() {
            MessageDigest digest = Sha256.begin();
            for (FileDifference file : differences) {
                byte[] path = Names.toBytes(file.pathAfter());
                for (byte[] part : new byte[][] {path, file.before(), file.after()}) {
                    digest.update(Names.toBytes((part == null ? "-" : part.length) + "\0"));
                    digest.update(part == null ? new byte[0] : part);
                }
            }
            return HexFormat.of().formatHex(digest.digest());
        }
    }

    /** Plans a restoration and, unless it is a dry run, carries it out. */
    WebResponse restore(ApiRequest request) throws IOException {
        JsonNode body = ApiJson.body(request.web().body());
        String path = request.path(body.path("path").asText(""));
        Moment at = ApiRequest.moment("at", body.path("at").asText(""));
        boolean isDry = body.path("dryRun").asBoolean(false);
        Prepared prepared = prepare(path, at, context.files().by(request.caller().by()));
        String digest = prepared.digest();
        if (!isDry && body.has("plan") && !body.get("plan").asText().equals(digest)) {
            throw Problem.of(
                    409,
                    "the files have changed since the preview; look at what would be done now, and"
                            + " restore again");
        }
        if (isDry) {
            request.logReading(path); // the answer has the lines that would change
        } else {
            LOG.info(
                    "{} restores {} as of entry {}",
                    request.caller().name(),
                    Printable.path(path),
                    prepared.index);
        }
        ObjectNode answer =
                ApiJson.object()
                        .put("index", prepared.index)
                        .put("dryRun", isDry)
                        .put("plan", digest);
        ArrayNode kept = answer.putArray("kept");
        prepared.plan.kept().stream().sorted().map(Names::toText).forEach(kept::add);
        answer.set("actions", actions(prepared, path, isDry));
        return ApiJson.answer(answer);
    }

    private Prepared prepare(String path, Moment at, SharedFiles now) throws IOException {
        return history.query(
                past -> {
                    long index = at.index(past.timeline());
                    RestorationPlan plan =
                            past.planRestoration(
                                    path, Moment.after(index), now, false, history.timeLimit());
                    return new Prepared(index, plan, differences(plan));
                });
    }

    private List<FileDifference> differences(RestorationPlan plan) throws IOException {
        List<FileDifference> differences = new ArrayList<>();
        for (Action action : plan.actions()) {
            byte[] now =
                    action.kind() == Kind.REPLACE
                            ? context.files().read(action.path()).orElse(null)
                            : null;
            differences.add(
                    new FileDifference(action.path(), now, action.path(), action.content()));
        }
        return differences;
    }

    private static ArrayNode actions(Prepared prepared, String path, boolean isDry) {
        ArrayNode json = ApiJson.object().arrayNode();
        DifferenceJson differences = new DifferenceJson(path);
        for (int i = 0; i < prepared.plan.actions().size(); i++) {
            Action action = prepared.plan.actions().get(i);
            Optional<String> trouble = isDry ? Optional.empty() : prepared.plan.carryOut(action);
            ObjectNode one =
                    json.addObject()
                            .put("kind", word(action.kind()))
                            .put("path", Names.toText(action.path()))
                            .put(
                                    "bytesBefore",
                                    action.kind() == Kind.REPLACE ? (Long) action.sizeNow() : null)
                            .put("bytesAfter", DifferenceJson.size(action.content()))
                            .put("trouble", trouble.orElse(null));
            if (isDry && action.kind() != Kind.MAKE_DIRECTORY) {
                one.set("difference", differences.of(prepared.differences.get(i)));
            }
        }
        return json;
    }

    private static String word(Kind kind) {
        return kind == Kind.MAKE_DIRECTORY ? "mkdir" : kind.name().toLowerCase(Locale.ROOT);
    }

    /** Ends the pending trial: keeps its changes, or undoes them. */
    WebResponse endTrial(ApiRequest request) throws IOException {
        boolean isKept =
                switch (ApiJson.body(request.web().body()).path("action").asText("")) {
                    case "confirm" -> true;
                    case "undo" -> false;
                    default -> throw Problem.of(400, "action is 'confirm' or 'undo'");
                };
        Trials trials =
                new Trials(
                        context.files().by(request.caller().by()),
                        () -> OpenPast.upTo(context.data(), context.tree().get().appliedIndex()),
                        InstantSource.system());
        Optional<Trial> ended;
        try {
            ended = isKept ? Optional.of(trials.confirm()) : trials.undo();
        } catch (UserException none) {
            throw Problem.of(409, none.getMessage());
        }
        if (ended.isEmpty()) {
            throw Problem.of(409, "no trial is pending, or another node is undoing it");
        }
        Trial trial = ended.get();
        LOG.info(
                "{} has ended the trial of {}: its changes are {}",
                request.caller().name(),
                trial.user(),
                isKept ? "kept" : "undone");
        return ApiJson.answer(ApiJson.object().put("user", trial.user()).put("kept", isKept));
    }
}
