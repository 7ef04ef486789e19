package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.MalformedException;

/** The report of another node. Writing masks requests, so they are left out of the comparison. */
public final class AuthorReportTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        List<Claim> claims =
                List.of(
                        new Claim(9, 7, 1, 2, ReportingNodes.ALICE, 9, "::1"),
                        new Claim(8, 7, 3, 4, ReportingNodes.ALICE, 9),
                        new Claim(5, 6, 5, 6, ReportingNodes.WORKER, 0));
        return List.of(
                new AuthorReport(true, 9, claims).encode(),
                new AuthorReport(false, 1, List.of()).encode());
    }

    @Override
    public boolean accepts(byte[] input) throws MalformedException {
        AuthorReport read;
        try {
            read = AuthorReport.decode(input);
        } catch (MalformedException refused) {
            return false;
        }
        List<Claim> claims =
                read.claims().stream()
                        .map(one ->
                                one.madeBy(
                                        one.by().workingFor(one.by().apiUser(), ""),
                                        one.requestEnd(),
                                        one.client()))
                        .toList();
        AuthorReport plain = new AuthorReport(read.isRunning(), read.version(), claims);
        assertEquals(plain, AuthorReport.decode(plain.encode()));
        return true;
    }
}
