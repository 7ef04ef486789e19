package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanupsTest {
    private static final String ANN = "user:ann@pve:1:0::::::\n";
    private static final String TOKEN = "token:ann@pve!ci:0:1::\n";
    private static final String GRANT = "acl:1:/vms:ann@pve!ci:PVEAuditor:\n";
    private static final String ROLE = "role:Watch:VM.Audit:\n";
    private static final String GROUP = "group:ops:::\n";
    private static final Author API = ClusterStory.worker("bob@pve", "");

    private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldNameTheRemovalOfTheTokenWhosePermissionIsDropped() throws IOException {
        save(API, ANN + TOKEN + GRANT);
        save(API, ANN + GRANT);
        String removal = newestName();

        assertEquals(
                List.of(
                        "permission /vms ann@pve!ci: PVEAuditor dropped by Proxmox (token ann@pve!ci was removed in change %s)"
                                .formatted(removal),
                        "group ops: created"),
                save(API, ANN + GROUP));
    }

    @Test
    void shouldTellTheGrantOfARemovedRoleFromARevocationBesideIt() throws IOException {
        String grants = "acl:1:/:ann@pve:Watch,PVEAuditor,Administrater:\n";
        save(API, ANN + ROLE + grants);
        save(API, ANN + grants);
        String removal = newestName();

        assertEquals(
                List.of(
                        "permission / ann@pve: PVEAuditor revoked, Administrater dropped by Proxmox (role Administrater did not exist), Watch dropped by Proxmox (role Watch was removed in change %s)"
                                .formatted(removal)),
                save(API, ANN));
    }

    @Test
    void shouldFollowAUserThatWasRemovedByHandToItsToken() throws IOException {
        save(API, ANN + TOKEN);
        save(VIM, TOKEN);
        String removal = newestName();

        assertEquals(
                List.of(
                        "token ann@pve!ci: dropped by Proxmox (user ann@pve was removed in change %s)"
                                .formatted(removal)),
                save(API, ""));
    }

    @Test
    void shouldNotBlameASaveForAPrivilegeThatProxmoxNoLongerKnows() throws IOException {
        String dropped = "role Watch: VM.Monitor dropped by Proxmox (unknown privilege)";
        String older = "role:Watch:VM.Audit,VM.Monitor:\n";

        save(VIM, older);
        assertEquals(List.of(dropped, "group ops: created"), save(API, ROLE + GROUP));

        save(VIM, older + "role:Run:VM.Audit,VM.Backup:\n");
        assertEquals(
                List.of(dropped, "role Run: privileges -VM.Backup"),
                save(API, ROLE + "role:Run:VM.Audit:\n"));
    }

    @Test
    void shouldLeaveRequestsAndEditsToTheirAuthors() throws IOException {
        save(API, ANN + TOKEN + GRANT);
        assertEquals(
                List.of("permission /vms ann@pve!ci: PVEAuditor revoked"), save(API, ANN + TOKEN));

        save(API, ANN + GRANT);
        assertEquals(List.of("permission /vms ann@pve!ci: PVEAuditor revoked"), save(VIM, ANN));

        save(VIM, "role:Watch:VM.Audit,VM.Monitor:\n");
        assertEquals(List.of("role Watch: privileges -VM.Monitor"), save(API, ROLE));
    }

    /** Returns the words of the change. */
    private List<String> save(Author by, String users) throws IOException {
        long start = story.lastIndex();
        return story.later(by).save("user.cfg", users).wordsAfter(start);
    }

    private String newestName() throws IOException {
        return story.changesAfter(story.lastIndex() - 1).getFirst().head().label();
    }
}
