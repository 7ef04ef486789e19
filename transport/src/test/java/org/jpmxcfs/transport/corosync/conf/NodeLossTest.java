package org.jpmxcfs.transport.corosync.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLossTest {
    @ParameterizedTest
    @CsvSource({
        // nodes, settings, how long changes are blocked, whether that is a risk
        " 1, '',                                     6600, false",
        " 2, 'token_coefficient: 650',               6600, false",
        " 3, '',                                     8030, false",
        "16, '',                                    26620, false",
        "25, '',                                    39490, false",
        "26, '',                                    40920, true",
        "32, '',                                    49500, true",
        "32, 'token_coefficient: 650',              49500, true",
        "32, 'token_coefficient: 125',              14850, false",
        "32, 'token_coefficient: 0',                 6600, false",
        " 3, 'token: 10000',                        23430, false",
        " 3, 'token: 30000;token_coefficient: 650', 67430, true",
        "32, 'token: 10000;token_coefficient: 650', 64900, true",
        " 3, 'token: 0;consensus: 0',                8030, false",
        " 3, 'consensus: 40000',                    43650, true",
        " 3, 'token: 5000;token: 3000',              8030, false",
    })
    void shouldSayHowLongChangesAreBlocked(
            int nodes, String settings, long blockedMillis, boolean isRisk) throws Exception {
        NodeLoss loss = lossOf(nodes, settings);

        assertEquals(blockedMillis, loss.blockedMillis());
        assertEquals(isRisk, !loss.fencingRisk().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"26, 125", "123, 125", "124, 62", "128, 62"})
    void shouldAdviseACoefficientThatEndsTheRisk(int nodes, int coefficient) throws Exception {
        String setting = "token_coefficient: " + coefficient;

        String risk = lossOf(nodes, "").fencingRisk();

        assertTrue(risk.contains("set '" + setting + "'"), risk);
        assertEquals("", lossOf(nodes, setting).fencingRisk());
    }

    private static NodeLoss lossOf(int nodes, String settings) throws CorosyncException {
        String conf =
                "totem {\n  version: 2\n"
                        + settings.replace(';', '\n')
                        + "\n}\nnodelist {\n"
                        + "node {\n}\n".repeat(nodes)
                        + "}\n";
        return NodeLoss.of(conf.getBytes(StandardCharsets.UTF_8));
    }
}
