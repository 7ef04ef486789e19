package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Samples of the node and its cluster over the last hour, for plots. Any thread. */
public final class PlotSamples {
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final int SAMPLES_MAX =
            (int) (Duration.ofHours(1).toMillis() / INTERVAL.toMillis());

    private final ApiContext context;
    private final Deque<Sample> samples = new ArrayDeque<>(); // oldest first; guarded by this
    private ChangeTimes before;

    /** A sample, stored as text because objects take ten times the memory. */
    private record Sample(long timeMillis, String json) {}

    PlotSamples(ApiContext context) {
        this.context = context;
        this.before = context.changes().get();
    }

    /** Takes a sample, which replaces the oldest one if there are enough. */
    synchronized void take() {
        NodeStatus status = context.status();
        ChangeTimes now = context.changes().get();
        ChangeTimes lately = now.since(before);
        before = now;
        ObjectNode sample =
                ApiJson.object()
                        .put("timeMillis", System.currentTimeMillis())
                        .put("quorate", status.quorate())
                        .put("changes", lately.count())
                        .put("changeMicros", lately.micros(0.5))
                        .put("changeMicrosP99", lately.micros(0.99))
                        .put("journalBytes", status.journal().diskBytes())
                        .put("journalWrittenBytes", status.journal().writtenBytes())
                        .put("databaseBytes", context.data().database().toFile().length())
                        .put("databaseWrittenBytes", status.database().writtenBytes());
        ArrayNode members = sample.putArray("members");
        StatusEndpoints.members(status.order(), context.nodeName())
                .forEach(member ->
                        members.addObject()
                                .put("name", member.name())
                                .put("online", member.online())
                                .put("lag", member.lag())
                                .put("roundTripMicros", member.roundTripMicros()));
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(sample.get("timeMillis").asLong(), sample.toString()));
    }

    WebResponse answer(ApiRequest request) throws IOException {
        long since = request.number("since").orElse(-1);
        ObjectNode answer = ApiJson.object().put("intervalMillis", INTERVAL.toMillis());
        ArrayNode wanted = answer.putArray("samples");
        synchronized (this) {
            samples.stream()
                    .filter(sample -> sample.timeMillis > since)
                    .forEach(sample -> wanted.addRawValue(new RawValue(sample.json)));
        }
        return ApiJson.answer(answer);
    }
}
