package org.jpmxcfs.materializer.tree;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.junit.jupiter.api.Test;

/** The expected values were recorded from version 9107b0f1. Disks and other members hold them. */
class StoredCodesTest {
    private static final Location FILE = Location.of("a");
    private static final List<Mutation> SAMPLES =
            List.of(
                    new Mutation.Create(FILE),
                    new Mutation.MakeDirectory(FILE),
                    new Mutation.Write(FILE, 2, new byte[] {3}),
                    new Mutation.Truncate(FILE, 4),
                    new Mutation.Rename(FILE, Location.of("b")),
                    new Mutation.Delete(FILE),
                    new Mutation.SetMtime(FILE, 5),
                    new Mutation.Unlock(FILE, new byte[32]),
                    new Mutation.LogMessage(6, 7, "n", "u", "t", "x"),
                    new Mutation.TermOpened(),
                    members(true, Member.Kind.NODE),
                    members(true, Member.Kind.WITNESS),
                    members(false, Member.Kind.STANDBY),
                    new Transfer.Begun(Transfer.Source.NODE, 1, 2, "r"),
                    new Transfer.Begun(Transfer.Source.DATABASE, 0, 2, "r"),
                    new Transfer.Row(3, 0, 4, 1, 5, false, "a", new byte[] {6}),
                    new Transfer.Dropped(new long[] {7}),
                    new Transfer.Committed(new byte[32]),
                    new Transfer.CommonVersion(8),
                    new Mutation.VerificationAsked());

    private static Mutation members(boolean isVoter, Member.Kind kind) {
        return new Mutation.MembersChanged(List.of(new Member(1, "n", "h", 2, isVoter, kind)));
    }

    @Test
    void shouldEncodeEachKindOfMutationAsReleasedVersionsDo() throws MalformedException {
        String recorded =
                """
                01010000000000000000010061
                01020000000000000000010061
                0103000000000000000001006102000000000000000100000003
                010400000000000000000100610400000000000000
                010500000000000000000100610000000000000000010062
                01060000000000000000010061
                0107000000000000000001006105000000
                010800000000000000000100610000000000000000000000000000000000000000000000000000000000000000
                0109060700000001006e010075010074010078
                010a
                010b010100000001006e010068020001
                0412010100000001006e010068020003
                0412010100000001006e010068020004
                020c00010000000200000000000000010072
                020c01000000000200000000000000010072
                020d0300000000000000000000000000000004000000000000000100000005000000080100610100000006
                020e010000000700000000000000
                020f0000000000000000000000000000000000000000000000000000000000000000
                03100800000000000000
                0311
                """;

        assertEquals(recorded, SAMPLES.stream().map(m -> hex(m) + "\n").collect(joining()));
        List<String> lines = recorded.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(lines.get(i)));
            assertEquals(SAMPLES.get(i), MutationCodec.decode(bytes));
        }
    }

    private static String hex(Mutation mutation) {
        ByteBuffer bytes = ByteBuffer.allocate(128);
        MutationCodec.encode(mutation, bytes);
        return HexFormat.of().formatHex(bytes.array(), 0, bytes.position());
    }

    @Test
    void shouldComputeTheChecksumOfReleasedVersions() {
        RollingChecksum checksum = new RollingChecksum(1);
        long index = 0;
        for (Mutation mutation : SAMPLES) {
            checksum.add(new Entry(++index, 1, 1, 1, 0, mutation), Outcome.written(1));
        }
        String refusals =
                "NOT_FOUND EXISTS NOT_A_DIRECTORY IS_A_DIRECTORY NOT_EMPTY FORBIDDEN FILE_TOO_LARGE"
                        + " NO_SPACE NAME_TOO_LONG INVALID NO_QUORUM TIMED_OUT IO_ERROR BUSY";
        for (String name : List.of(refusals.split(" ", -1))) {
            Entry entry = new Entry(++index, 1, 1, 1, 0, SAMPLES.getFirst());
            checksum.add(entry, Outcome.refused(Refusal.valueOf(name)));
        }

        assertEquals("95521233668f5da8", Long.toHexString(checksum.value()));
    }
}
