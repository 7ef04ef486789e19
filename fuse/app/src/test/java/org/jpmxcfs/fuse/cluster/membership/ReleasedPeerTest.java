package org.jpmxcfs.fuse.cluster.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.transport.pki.Certificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The JSON that a member of the last release, 3829dfda, sends and expects. It takes a peer without
 * {@code restartsChecksum}, {@code membersMax} or {@code linkCount} for an outdated one.
 */
@Tag("slow")
class ReleasedPeerTest {
    private static final String REPORT =
            """
            {"role": "leader", "term": 1, "lastIndex": 9, "committedIndex": 9, "appliedIndex": 9,
             "trusted": true, "divergent": false, "certificateEndTime": 2114380800,
             "mutationVersion": 4, "timeMillis": 1799141525000, "version": "1.0.0", "runsAs": "node1",
             "quorate": true, "restartsChecksum": true, "membersMax": 64}
            """;

    private static final String REQUEST =
            """
            {"version": 1, "node": "node2", "nodeId": 0, "secret": "%s", "timeMillis": %d,
             "address": "127.0.0.2", "port": 5410, "publicKey": "%s", "guests": [], "membersMax": 64}
            """;

    private static final String ANSWER =
            """
            {"clusterId": "1", "clusterName": "home", "nodeId": 2, "address": "127.0.0.2",
             "linkCount": 1, "certificate": "PEM", "authority": "PEM"}
            """;

    @TempDir private Path dir;
    private TestMembers members;
    private Running first;

    @BeforeEach
    void found() throws Exception {
        members = new TestMembers(dir);
        first = members.found();
        Until.holds("quorum", () -> first.member.status().cluster().quorate());
    }

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldReportWhatItReads() throws IOException {
        byte[] json = StatusJson.bytes(first.member.status().members().getFirst().report());

        JsonNode report = StatusJson.parse(json);
        assertHasFieldsOf(REPORT, report);
        assertTrue(report.get("restartsChecksum").asBoolean());
    }

    @Test
    void shouldAskToJoinAsItDoes() throws IOException {
        byte[] json = invited().request(0, List.of("127.0.0.2"), List.of(), 1);

        JsonNode request = StatusJson.parse(json);
        assertHasFieldsOf(REQUEST.formatted("", 1, ""), request);
        assertEquals(1, request.get("version").asInt());
    }

    @Test
    void shouldAdmitItWithTheAnswerThatItReads() throws IOException {
        // given
        ClusterJoin join = invited();
        String request =
                REQUEST.formatted(
                        Base64.getEncoder().encodeToString(join.token().secret()),
                        System.currentTimeMillis(),
                        Base64.getEncoder().encodeToString(join.keys().getPublic().getEncoded()));
        MemberEnrolment enrolment =
                new MemberEnrolment(
                        first.files,
                        Set::of,
                        first.stored.identity().link(),
                        InstantSource.system(),
                        Runnable::run);

        // when
        byte[] json =
                enrolment
                        .answer(request.getBytes(UTF_8), InetAddress.getLoopbackAddress())
                        .toCompletableFuture()
                        .join();

        // then
        JsonNode answer = StatusJson.parse(json);
        assertHasFieldsOf(ANSWER, answer);
        assertEquals(1, answer.get("linkCount").asInt());
        assertEquals(2, join.identity(json).link().nodeId());
    }

    private ClusterJoin invited() throws IOException {
        ClusterIdentity host = first.stored.identity();
        byte[] secret = new Invitations(first.files).open("node2", null, Duration.ofHours(1));
        byte[] authority = Certificates.fingerprint(host.link().authority());
        return new ClusterJoin(
                new Token("node2", host.address(), host.port(), authority, secret, null, null),
                5410);
    }

    /** Further fields do no harm: that release ignores those that it does not know. */
    private static void assertHasFieldsOf(String released, JsonNode sent) throws IOException {
        Map<String, String> expected = typesOf(StatusJson.parse(released));
        Map<String, String> actual = typesOf(sent);
        actual.keySet().retainAll(expected.keySet());
        assertEquals(expected, actual, sent::toString);
    }

    private static Map<String, String> typesOf(JsonNode object) {
        Map<String, String> types = new TreeMap<>();
        object.forEachEntry((name, value) -> types.put(name, value.getNodeType().name()));
        return types;
    }
}
