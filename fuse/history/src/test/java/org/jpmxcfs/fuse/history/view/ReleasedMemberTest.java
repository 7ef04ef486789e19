package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The data directories of Raft members that released versions wrote. Each is that of node2 of a
 * {@code cluster demo}. All nodes made changes, and the leader was killed and came back.
 */
@ParameterizedClass
@FieldSource("RECORDINGS")
@Tag("slow")
class ReleasedMemberTest {
    private static final long LAST_INDEX = 72;

    static final List<Recording> RECORDINGS =
            List.of(
                    new Recording(
                            "ef56f7e1",
                            -7358119891510802550L,
                            "612178d8f4a9d1598c395b292a51aeabc9d817dda76a480f8fc6bace56bd6892",
                            "crcjfxsm vqwktpjb kgdmkfhl ckmdkdfl brshcrxb lvvxbrrp"),
                    new Recording(
                            "3bafdc28",
                            2253970967162529515L,
                            "faab2dcb7b0af5d40b3ab3146c5afb325693040f22393f9fa084538b9a0782c1",
                            "mngwskzc vvtqskzw zckhckwk cgwdrzqm fnklxzmf bmqmchjv"));

    /** What the release stored, and printed for {@code status --verify} and {@code history}. */
    record Recording(String release, long checksum, String digest, String changeIds) {}

    @Parameter Recording recording;
    @TempDir Path dir;

    private final List<String> notices = new ArrayList<>();
    private DataDirectory data;
    private MarkFile marks;

    @BeforeEach
    void unpack() throws IOException {
        data = ReleasedData.unpack(recording.release() + "-member", dir);
        marks = MarkFile.open(data.mark());
    }

    @Test
    void shouldOpenWholeAsAMember() throws IOException {
        Examination examination = Recovery.withDefaults(data, notices::add).examination();
        examination.examine(Optional.of(marks), Examination.Depth.WHOLE);

        assertEquals(List.of(), examination.report().findings());
        assertEquals(new NodeState.Member(false), NodeState.of(data));
        assertTrue(marks.mark().members().stream().map(Member::name).anyMatch("node2"::equals));
        assertRecordedState();
        assertEquals(List.of(), notices);
        assertEquals(recording.changeIds(), changeIds());
    }

    @Test
    void shouldDeriveTheSameFromTheJournalAlone() throws IOException {
        Files.delete(data.database());
        FileTree.delete(data.view().getParent());
        Files.delete(data.changeBounds());

        assertRecordedState();
        assertEquals(recording.changeIds(), changeIds());
    }

    private void assertRecordedState() throws IOException {
        try (Recovery.Opened member =
                Recovery.withDefaults(data, notices::add).open(Optional.of(marks))) {
            Tree tree = member.materializer().tree();
            assertEquals(2, member.journal().entry(LAST_INDEX, null).term());
            assertEquals(LAST_INDEX, tree.appliedIndex());
            assertEquals(recording.checksum(), tree.checksum());
            assertEquals(recording.digest(), HexFormat.of().formatHex(WholeDigest.of(tree)));
        }
    }

    private String changeIds() throws IOException {
        ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            return view.newest(all, Integer.MAX_VALUE).stream()
                    .map(change -> change.head().label())
                    .collect(Collectors.joining(" "));
        }
    }
}
