package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.ALICE;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.BOB;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;

class AuthorReportTest {
    @Test
    void shouldKeepTheNewestClaimsThatFit() throws Exception {
        Author longest = new Author(0, 0, 1, "p".repeat(63), "u".repeat(255), "r".repeat(255));
        List<Claim> claims =
                LongStream.range(0, 500)
                        .mapToObj(i -> new Claim(500 - i, 7, 1, 2, i % 2 == 0 ? longest : BOB, 0))
                        .toList();

        List<Claim> kept =
                AuthorReport.decode(new AuthorReport(true, 500, claims).encode()).claims();

        assertTrue(kept.size() > 50 && kept.size() < claims.size());
        assertEquals(claims.subList(0, kept.size()), kept);
    }

    @Test
    void shouldPublishOnlyTheHarmlessValuesOfARequest() {
        Author by = WORKER.workingFor("alice@pve", "update VM 100: -cores 4 -description hunter2");

        String value = Names.ofBytes(reportOf(by).encode());

        assertTrue(value.contains("-cores 4"), value);
        assertFalse(value.contains("hunter2"), value);
    }

    /** Nodes of different releases read each other's reports. */
    @Test
    void shouldKeepItsFormat() throws Exception {
        byte[] recorded =
                HexFormat.of()
                        .parseHex(
                                "01010900000000000000"
                                        + "0900000000000000070000000100000002000000"
                                        + "010000000000000000"
                                        + "0e00000000e8030000460000007669"
                                        + "0000");

        assertEquals(reportOf(new Author(0, 1000, 70, "vi")), AuthorReport.decode(recorded));
    }

    @Test
    void shouldRefuseWhatIsCutOffOrContradictsItself() {
        byte[] whole = reportOf(ALICE).encode();
        byte[] ahead = new AuthorReport(true, 8, reportOf(ALICE).claims()).encode();

        for (byte[] value :
                List.of(
                        Arrays.copyOf(whole, whole.length - 1),
                        ahead,
                        reportOf(Author.UNKNOWN).encode())) {
            assertThrows(MalformedException.class, () -> AuthorReport.decode(value));
        }
    }

    private static AuthorReport reportOf(Author by) {
        return new AuthorReport(true, 9, List.of(new Claim(9, 7, 1, 2, by, 0)));
    }
}
