package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that a guest has lost, as the tab shows them. */
class TabBlameTest {
    private static final String FIREWALL = "firewall/100.fw";

    @AutoClose private TabStory history;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
    }

    @Test
    void shouldListARemovedSettingWithItsLastValueAndWhoRemovedIt() throws IOException {
        history.save("alice@pve", WEB, "cores: 1\nonboot: 1\n");
        history.save("bob@pve", WEB, "cores: 1\n");

        assertEquals(List.of("Start at boot=Yes by bob@pve"), removed("/=Sys.Syslog"));
        assertEquals(List.of("Start at boot=Yes by another user"), removed("/="));
    }

    @Test
    void shouldNameWhoAskedForAPendingRemoval() throws IOException {
        history.save("alice@pve", WEB, "cores: 2\nname: a\n");
        history.save("carol@pve", WEB, "cores: 2\nname: a\n\n[PENDING]\ndelete: cores\n");
        history.save("bob@pve", WEB, "name: a\n");

        assertEquals(List.of("Cores=2 by carol@pve"), removed("/="));
    }

    @ParameterizedTest
    @CsvSource({"cipassword, Cloud-Init password", "unheard-of, unheard-of"})
    void shouldMaskARemovedSecret(String name, String label) throws IOException {
        history.save("alice@pve", WEB, "cores: 1\n" + name + ": tiger\n");
        history.save("carol@pve", WEB, "cores: 1\n");

        assertEquals(List.of(label + "=********** by carol@pve"), removed("/="));
    }

    @ParameterizedTest
    @CsvSource({
        "/=, ''",
        "/=Sys.Audit, ha=",
        "/access=Sys.Audit, Role PVEVMUser of dave@pve=granted"
    })
    void shouldListOnlyTheRemovedPartsThatTheUserMayRead(String privilege, String names)
            throws IOException {
        history.save("alice@pve", WEB, "cores: 1\n");
        history.save("alice@pve", "ha/resources.cfg", "vm: 100\n\tstate started\n");
        history.save("alice@pve", "user.cfg", "acl:1:/vms/100:dave@pve:PVEVMUser:\n");
        history.save("carol@pve", "ha/resources.cfg", "");
        history.save("carol@pve", "user.cfg", "");

        assertEquals(names, String.join(";", removed(privilege)).replace(" by carol@pve", ""));
    }

    @Test
    void shouldHideWhatAnEarlierGuestWithTheSameIdHasLeftInItsFirewall() throws IOException {
        history.save("alice@pve", WEB, "cores: 1\nonboot: 1\n");
        history.save("alice@pve", FIREWALL, "[OPTIONS]\nenable: 1\npolicy_in: DROP\n");
        history.story().later(ClusterStory.VIM).delete(WEB);
        history.story()
                .later(history.story().task("carol@pve", "qmcreate 100"))
                .delete(FIREWALL)
                .save(WEB, "cores: 2\n")
                .save(FIREWALL, "[OPTIONS]\nenable: 1\ndhcp: 1\n");
        history.save("carol@pve", FIREWALL, "[OPTIONS]\nenable: 1\n");

        assertEquals(List.of("firewall dhcp=1 by carol@pve"), removed("/="));
    }

    private List<String> removed(String privilege) throws IOException {
        TabUser carol = TabStory.user("carol@pve", privilege + " /vms/100=VM.Audit");
        return history.tab().blame(carol, 100).removed().stream()
                .map(line -> "%s=%s by %s".formatted(line.label(), line.shownValue(), line.user()))
                .toList();
    }
}
