package org.jpmxcfs.fuse.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.SdnModel;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A trial that reverts SDN also reverts what an apply has done to user.cfg, and no more of it. */
@Tag("slow")
class SdnRollbackTest {
    private static final Set<String> AT_START = Set.of("za/vault NoAccess", "za/vault pool");

    private StoredNode node;
    private SdnModel sdn;
    private Trials trials;

    @BeforeEach
    void beginTrial(@TempDir Path directory) throws IOException {
        node = StoredNode.open(directory);
        sdn = new SdnModel(node.files());
        sdn.begin();
        trials = trials(node.files());
        trials.begin(Author.UNKNOWN, "a", Duration.ofMinutes(10), trials.usualPaths());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldMoveTheEntriesBackAndKeepOtherEditsOfUsers() throws IOException {
        sdn.place("vault", "zb");
        sdn.apply();
        sdn.toggle("vault", SdnModel.IN_POOL);
        String other = "acl:1:/vms:carl@pve:PVEVMUser:\n";
        sdn.write(SdnModel.USERS, sdn.text(SdnModel.USERS) + other);

        Trial undone = trials.cancel();

        assertEquals(Map.of("vault", "za"), sdn.applied());
        assertEquals(Set.of("za/vault NoAccess"), sdn.entries());
        assertTrue(sdn.text(SdnModel.USERS).contains(other));
        // A member of an earlier version would delete a restored file that was not saved.
        assertEquals(List.of(SdnModel.APPLIED, SdnModel.VNETS), undone.outcome().restored());
        assertTrue(
                undone.outcomeLines()
                        .containsAll(List.of(SdnAccess.FOLLOW_NOTE, SdnObjects.APPLY_NOTE)));
    }

    @Test
    void shouldBringBackTheEntriesOfADeletedVnetAndDropThoseOfANewOne() throws IOException {
        sdn.delete("vault");
        sdn.place("dmz", "zb");
        sdn.apply();
        sdn.toggle("dmz", "PVESDNUser");
        sdn.toggle("dmz", SdnModel.IN_POOL);

        trials.cancel();

        assertEquals(AT_START, sdn.entries());
    }

    @Test
    void shouldBringBackTheEntriesOfAVnetThatWasDeletedAndCreatedAgain() throws IOException {
        sdn.delete("vault");
        sdn.apply();
        sdn.place("vault", "zb");
        sdn.apply();

        trials.cancel();

        assertEquals(AT_START, sdn.entries());
    }

    @Test
    void shouldNotWriteUsersIfNothingWasApplied() throws IOException {
        sdn.delete("vault");

        assertEquals(List.of(SdnObjects.APPLY_NOTE), trials.cancel().outcome().notes());
        assertEquals(AT_START, sdn.entries());
    }

    @Test
    void shouldMoveTheEntriesWithoutAHistoryAndSayWhatIsMissing() throws IOException {
        sdn.place("vault", "zb");
        sdn.apply();
        Trials.History lost =
                () -> {
                    throw new IOException("damaged");
                };

        Trial undone = new Trials(node.files(), lost, InstantSource.system()).cancel();

        assertEquals(AT_START, sdn.entries());
        assertTrue(undone.outcome().notes().toString().contains("are not restored"));
    }

    @Test
    void shouldEndALockOutAlthoughUsersCannotBeWrittenYet() throws IOException {
        sdn.write("datacenter.cfg", "keyboard: xx\n");
        sdn.delete("vault");
        sdn.apply();
        SharedFiles failing = new FailingFiles(node.files(), SdnModel.USERS);
        assertThrows(IOException.class, trials(failing)::cancel);
        assertEquals("", sdn.text("datacenter.cfg"));

        trials.cancel();

        assertEquals(AT_START, sdn.entries());
    }

    private Trials trials(SharedFiles files) {
        return new Trials(
                files, () -> OpenPast.upTo(node.data(), node.lastIndex()), InstantSource.system());
    }
}
