package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a checkout keeps from git and from other users. */
@Tag("slow")
class CheckoutSecretsTest {
    private static final String KEY =
            "-----BEGIN PRIVATE KEY-----\nMadeUpOne\nMadeUpTwo\n-----END PRIVATE KEY-----\n";
    private static final String CERTIFICATE =
            KEY.replace("PRIVATE KEY", "CERTIFICATE").replace("MadeUp", "Public");
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String NOTES =
            "#**Password%3A** MadeUp1\n#routers.keycloak.rule=sso\ncipassword: MadeUp2\ncores: 1\n";
    private static final String ROUTES = "sdn/route-maps.cfg";
    private static final String ROUTE_MAP =
            "route-map-entry: up_1\n\taction permit\n\tset key=tag,value=5\n\tset key=weight,value=7\n";

    @TempDir private Path root;
    private StoredNode node;
    private Clone clone;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(root.resolve("data"));
        Clone.save(node, "site.crt", CERTIFICATE);
        clone = new Clone(root.resolve("pve"), node);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldCommitNoVersionWithAKeyAndPruneNoFileWithOne() throws IOException {
        Clone.save(node, "privkey.pem", KEY);
        clone.pull();
        assertEquals("site.crt", clone.git("ls-files"));

        Clone.save(node, "site.crt", CERTIFICATE + KEY);
        clone.pull();

        assertEquals("", clone.git("ls-files"));
        assertFalse(clone.git("log", "--all", "--patch").contains("MadeUp"));
        assertEquals(Map.of(), clone.sides());
        assertEquals(Set.of(), clone.overwrite());

        Clone.save(node, "site.crt", CERTIFICATE);
        clone.pull();

        assertEquals(CERTIFICATE, clone.read("site.crt"));
    }

    @Test
    void shouldTakeAKeyOutOfAnEarlierCheckoutAndLeaveItInTheTree() throws IOException {
        Clone.save(node, "site.crt", CERTIFICATE + "\n");
        Clone.save(node, "deploy", KEY);
        clone.pullUnmasked("site.crt", "deploy");

        assertEquals(Set.of(), clone.pull());

        assertEquals("site.crt", clone.git("ls-files"));
        assertEquals(Set.of(), clone.apply());
        assertEquals(KEY, Clone.textOn(node, "deploy"));
    }

    @Test
    void shouldKeepAKeyInTheNotesOfAGuestThatIsEditedInTheCheckout() throws IOException {
        String notes = KEY.replaceAll("(?m)^", "#");
        Clone.save(node, GUEST, notes + "cores: 1\nname: web\n");
        clone.pull();
        clone.commit(GUEST, clone.read(GUEST).replace("cores: 1", "cores: 2"));
        Clone.save(node, GUEST, notes + "cores: 1\nname: shop\n");

        assertEquals(Set.of(), clone.pull());
        assertEquals(Set.of(GUEST), clone.apply(GUEST));

        assertEquals(notes + "cores: 2\nname: shop\n", Clone.textOn(node, GUEST));
        assertFalse(clone.git("log", "--all", "--patch").contains("MadeUp"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMergeEditsOfACheckoutWithOlderMasks(boolean isCommitted) throws IOException {
        pullWithOlderMasks();
        clone.write(GUEST, clone.read(GUEST).replace("cores: 1", "cores: 2"));
        clone.write(ROUTES, clone.read(ROUTES).replace("value=5", "value=6"));
        if (isCommitted) {
            clone.git("commit", "--quiet", "--all", "--message=Edit");
        }

        assertEquals(Set.of(), clone.pull());

        assertEquals(ROUTE_MAP.replace("value=5", "value=6"), clone.read(ROUTES));
        assertEquals(
                NOTES.replaceAll("MadeUp\\d", "**********").replace("cores: 1", "cores: 2"),
                clone.read(GUEST));
        assertEquals(Set.of(GUEST, ROUTES), clone.apply(GUEST, ROUTES));
        assertEquals(NOTES.replace("cores: 1", "cores: 2"), Clone.textOn(node, GUEST));
        assertEquals(ROUTE_MAP.replace("value=5", "value=6"), Clone.textOn(node, ROUTES));
    }

    @Test
    void shouldApplyACheckoutWithOlderMasksBeforeItsNextPull() throws IOException {
        pullWithOlderMasks();
        assertEquals(Map.of(), clone.sides());
        clone.write(GUEST, clone.read(GUEST).replace("cores: 1", "cores: 2"));
        clone.write(ROUTES, clone.read(ROUTES).replace("value=5", "value=6"));

        assertEquals(Set.of(GUEST, ROUTES), clone.apply(GUEST, ROUTES));

        assertEquals(NOTES.replace("cores: 1", "cores: 2"), Clone.textOn(node, GUEST));
        assertEquals(ROUTE_MAP.replace("value=5", "value=6"), Clone.textOn(node, ROUTES));
        assertEquals(Set.of(), clone.pull());
        assertEquals(Clone.textOn(node, ROUTES), clone.read(ROUTES));
        assertFalse(clone.read(GUEST).contains("MadeUp"));
        assertEquals(Map.of(), clone.sides());
    }

    @Test
    void shouldSeeAnotherKeyInARouteMap() throws IOException {
        Clone.save(node, ROUTES, ROUTE_MAP);
        clone.pull();

        Clone.save(node, ROUTES, ROUTE_MAP.replace("tag", "metric"));

        assertEquals(Map.of(ROUTES, "tree"), clone.sides());
    }

    @Test
    void shouldKeepThePasswordsInATableAndWriteNoMaskThatHasLostItsLabel() throws IOException {
        String table = "#| User | Password |\n#|--|--|\n#| a | MadeUp1 |\n#| b | MadeUp2 |\n";
        Clone.save(node, GUEST, table + "cores: 1\n");
        clone.pull();
        String pulled = clone.read(GUEST);

        clone.write(GUEST, pulled.replace("Password", "Login"));
        assertThrows(UserException.class, () -> clone.apply(GUEST));
        clone.write(GUEST, pulled.replaceFirst("#\\| a .*\n", ""));
        clone.apply(GUEST);

        assertEquals(
                table.replace("#| a | MadeUp1 |\n", "") + "cores: 1\n", Clone.textOn(node, GUEST));
    }

    /** Its commit has the password of the notes, and masks for what is no secret. */
    private void pullWithOlderMasks() throws IOException {
        Clone.save(node, GUEST, NOTES);
        Clone.save(node, ROUTES, ROUTE_MAP);
        clone.pullMasking(
                text -> text.replaceAll("(?<=key=|rule=)\\w+|MadeUp2", "**********"),
                GUEST,
                ROUTES);
    }

    @Test
    void shouldCloseAnExistingRepositoryToOthersAndKeepItsGroup() throws IOException {
        Files.createDirectory(clone.directory);
        clone.git("init", "--quiet");
        Files.setAttribute(clone.directory, "unix:mode", 02775);

        clone.pull();

        assertEquals(02770, modeOf(clone.directory));
        assertTrue(clone.notes.getFirst().contains("closed to other users"), clone.notes::toString);
    }

    @Test
    void shouldCloseTheObjectsOfALinkedWorkingTree() throws IOException {
        Path objects = root.resolve("objects.git");
        Files.createDirectory(clone.directory);
        clone.git("init", "--quiet", "--separate-git-dir=" + objects);
        Files.setAttribute(objects, "unix:mode", 0755);

        clone.pull();

        assertEquals(0750, modeOf(objects));
    }

    private static int modeOf(Path directory) throws IOException {
        return (Integer) Files.getAttribute(directory, "unix:mode") & 07777;
    }
}
