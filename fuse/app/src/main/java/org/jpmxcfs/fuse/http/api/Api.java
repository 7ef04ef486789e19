package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jpmxcfs.fuse.http.Pages;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.http.access.WebUser;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.BackgroundTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Routes requests of the web interface and checks authorization. */
public final class Api implements Pages, AutoCloseable {
    public static final String ROOT = "/api/v1";

    private static final Logger LOG = LoggerFactory.getLogger(Api.class);

    private static final String SESSION = "/session";

    private static final Map<String, Endpoint> READING =
            Map.ofEntries(
                    Map.entry("/openapi.json", (api, request) -> description()),
                    Map.entry(
                            "/check",
                            (api, request) -> ApiJson.answer(api.context.findings().get())),
                    Map.entry("/status", (api, request) -> api.status.status(request)),
                    Map.entry("/health", (api, request) -> api.status.health(request)),
                    Map.entry("/members", (api, request) -> api.status.members(request)),
                    Map.entry("/log", (api, request) -> api.status.log(request)),
                    Map.entry("/guests", (api, request) -> api.status.guests(request)),
                    Map.entry("/tree", (api, request) -> api.tree.tree(request)),
                    Map.entry("/find", (api, request) -> api.find.find(request)),
                    Map.entry("/file", (api, request) -> api.tree.file(request)),
                    Map.entry("/history", (api, request) -> api.history.history(request)),
                    Map.entry("/changes", (api, request) -> api.view.changes(request)),
                    Map.entry("/moment", (api, request) -> api.versions.moment(request)),
                    Map.entry("/version", (api, request) -> api.versions.version(request)),
                    Map.entry("/versions", (api, request) -> api.versions.versions(request)),
                    Map.entry("/blame", (api, request) -> api.view.blame(request)),
                    Map.entry("/compare", (api, request) -> api.history.compare(request)),
                    Map.entry("/watch", (api, request) -> api.history.watch(request)),
                    Map.entry("/guests/moves", (api, request) -> api.history.moves(request)),
                    Map.entry("/samples", (api, request) -> api.samples.answer(request)));

    private static final Map<String, Endpoint> CHANGING =
            Map.ofEntries(
                    Map.entry("/restore", (api, request) -> api.changes.restore(request)),
                    Map.entry("/undo", (api, request) -> api.undo.undo(request)),
                    Map.entry("/trial", (api, request) -> api.changes.endTrial(request)));

    private final Authenticator authenticator;
    private final ApiContext context;
    private final StatusEndpoints status;
    private final TreeEndpoints tree;
    private final FindEndpoint find;
    private final HistoryEndpoints history;
    private final ViewEndpoints view;
    private final VersionEndpoints versions;
    private final ChangeEndpoints changes;
    private final UndoEndpoint undo;
    private final Feed feed;
    private final GuestNames guestNames;
    private final PlotSamples samples;
    private final BackgroundTask clockwork =
            new BackgroundTask(
                    "web-samples",
                    PlotSamples.INTERVAL.toNanos(),
                    this::tick,
                    (reason, failure) ->
                            LOG.warn("cannot take a sample for the web UI: {}", reason, failure));

    @FunctionalInterface
    private interface Endpoint {
        /** A {@link Problem} is one that the client can correct. */
        WebResponse answer(Api api, ApiRequest request) throws IOException;
    }

    public Api(ApiContext context, Authenticator authenticator) {
        this.authenticator = authenticator;
        this.context = context;
        guestNames = new GuestNames();
        status = new StatusEndpoints(context, guestNames);
        feed = new Feed(context, authenticator);
        samples = new PlotSamples(context);
        tree = new TreeEndpoints(context, guestNames);
        find = new FindEndpoint(context, guestNames);
        history = new HistoryEndpoints(context, feed);
        view = new ViewEndpoints(context);
        versions = new VersionEndpoints(context);
        changes = new ChangeEndpoints(context);
        undo = new UndoEndpoint(context);
        clockwork.startAfter(PlotSamples.INTERVAL.toNanos());
    }

    /** The paths of all routes, below {@link #ROOT}. */
    public static SortedSet<String> paths() {
        SortedSet<String> paths = new TreeSet<>(READING.keySet());
        paths.addAll(CHANGING.keySet());
        paths.add(SESSION);
        return paths;
    }

    private long tick() {
        samples.take();
        guestNames.prune(context.tree());
        return PlotSamples.INTERVAL.toNanos();
    }

    @Override
    public void close() {
        clockwork.close();
        feed.close();
    }

    @Override
    public WebResponse answer(WebRequest webRequest) throws IOException {
        try {
            return answer(webRequest, webRequest.path().substring(ROOT.length()));
        } catch (Problem problem) {
            return problem.answer();
        }
    }

    private WebResponse answer(WebRequest webRequest, String path) throws IOException {
        boolean hasFailedOften = authenticator.hasFailedOften(webRequest);
        boolean isSession = path.equals(SESSION);
        if (isSession && webRequest.method().equals("POST")) {
            return login(webRequest, hasFailedOften);
        }
        Optional<Authenticator.Admission> admitted = authenticator.admit(webRequest);
        if (admitted.isEmpty()) {
            // A browser whose session has ended must get to the login page.
            throw Problem.unauthorized(
                    hasFailedOften && Authenticator.token(webRequest).isPresent(),
                    "log in with the link that 'jpmxcfs web' prints, or send a token");
        }
        Authenticator.Admission admission = admitted.get();
        requireSupported(webRequest.method(), path);
        // Other sites can make a browser send the session cookie, but they cannot know this token.
        if (!webRequest.isReading()
                && admission.session() != null
                && !admission.session().csrfToken().equals(webRequest.header("x-csrf-token"))) {
            throw Problem.of(403, "X-CSRF-Token is not that of the session");
        }
        if (isSession) {
            return webRequest.isReading()
                    ? ApiJson.answer(sessionJson(admission.caller(), admission.session()))
                    : logout(webRequest);
        }
        ApiRequest request = new ApiRequest(webRequest, admission.caller(), context::treePath);
        if (webRequest.isReading()) {
            return read(path, request);
        }
        if (request.caller().isReadOnly()) {
            throw Problem.of(403, "a read-only token changes nothing");
        }
        Optional<String> unusable = context.status().whyPmxcfsIsUnusable();
        if (unusable.isPresent()) {
            throw Problem.of(503, unusable.get()); // also for a preview, which may run pvesh
        }
        return CHANGING.get(path).answer(this, request);
    }

    /** The one place that warns of an answer about the present while the node does not record. */
    private WebResponse read(String path, ApiRequest request) throws IOException {
        Optional<String> interruption =
                reachesPresent(path, request)
                        ? context.history().recording().interruption()
                        : Optional.empty();
        if (interruption.isEmpty()) {
            return READING.get(path).answer(this, request);
        }
        String warning = RecordingCheck.warningFor(interruption.get());
        WebResponse answer;
        try {
            answer = READING.get(path).answer(this, request);
        } catch (Problem problem) {
            throw problem.withWarning(warning);
        }
        if (path.equals("/file")) {
            return TreeEndpoints.withWarning(answer, List.of(warning));
        }
        ObjectNode json =
                ((ObjectNode) StatusJson.parse(answer.body()))
                        .put("whyNotRecording", interruption.get());
        return ApiJson.answer(StatusJson.withWarnings(json, List.of(warning)));
    }

    private static boolean reachesPresent(String path, ApiRequest request) throws Problem {
        return switch (path) {
            case "/find", "/guests", "/guests/moves" -> true;
            case "/tree", "/file", "/blame", "/version" -> request.moment("at").isEmpty();
            case "/compare" -> request.moment("to").isEmpty();
            case "/history", "/changes" -> RecordingCheck.concernsList(request.moment("until"));
            default -> false;
        };
    }

    private void requireSupported(String method, String path) throws Problem {
        String allowed =
                path.equals(SESSION)
                        ? "GET, HEAD, POST, DELETE"
                        : READING.containsKey(path)
                                ? "GET, HEAD"
                                : CHANGING.containsKey(path) ? "POST" : null;
        if (allowed == null) {
            throw Problem.of(404, "not found; /api/v1/openapi.json lists all paths");
        }
        if (!List.of(allowed.split(", ")).contains(method)) {
            throw Problem.notAllowed(method, ROOT + path, allowed);
        }
    }

    /** {@code POST /session}, without authentication. */
    private WebResponse login(WebRequest request, boolean hasFailedOften) throws Problem {
        String code = ApiJson.body(request.body()).path("code").asString("");
        Optional<Authenticator.Login> login = authenticator.login(request, code);
        if (login.isEmpty()) {
            throw Problem.unauthorized(
                    hasFailedOften,
                    "this link is not valid: each works once, within 5 minutes; run 'jpmxcfs web' as"
                            + " root for a new one");
        }
        Authenticator.Session session = login.get().session();
        return ApiJson.answer(sessionJson(session.caller(), session))
                .with("set-cookie", login.get().cookie());
    }

    private WebResponse logout(WebRequest request) {
        authenticator.logout(request);
        Map<String, String> headers = Map.of("set-cookie", authenticator.noCookie());
        return new WebResponse(204, headers, new byte[0], null);
    }

    private ObjectNode sessionJson(WebUser caller, Authenticator.Session session) {
        Optional<OrderStatus.Cluster> cluster = context.status().order().inCluster();
        ObjectNode json =
                ApiJson.object()
                        .put("user", caller.name())
                        .put("readOnly", caller.isReadOnly())
                        .put("node", context.nodeName())
                        .put("cluster", cluster.map(OrderStatus.Cluster::name).orElse(null))
                        .put("lastIndex", context.appliedIndex())
                        .put("expires", session == null ? null : session.expires().toString());
        return session == null ? json : json.put("csrfToken", session.csrfToken());
    }

    private static WebResponse description() throws IOException {
        try (InputStream document = Api.class.getResourceAsStream("openapi.json")) {
            return WebResponse.of(200, "application/json", document.readAllBytes());
        }
    }
}
