package org.jpmxcfs.transport.netty;

import java.io.IOException;
import org.jpmxcfs.log.model.Member;
import org.junit.jupiter.api.Test;

/** Members whose addresses are host names, while a name service is slow. */
class HostNameTest {
    private final TestCluster cluster = new TestCluster();

    @Test
    void shouldNotStopTheLinksToOthersWhenNoMoreNamesCanWait() throws IOException {
        try (TestNode listener = new TestNode(cluster.identity(3));
                TestNode node = new TestNode(cluster.identity(1))) {
            node.links.resolver.shutdown(); // refuses a name as a full queue does
            Member named = new Member(2, "node2", "node2.example", 5410, true);

            node.connect(named, listener.member());

            Await.until(
                    "the reason is known",
                    () ->
                            node.links
                                    .status()
                                    .get(2)
                                    .fault()
                                    .startsWith("too many host name lookups"));
            listener.awaitUp(1);
        }
    }
}
