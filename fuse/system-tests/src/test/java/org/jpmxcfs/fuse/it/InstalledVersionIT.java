package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** From a tarball to the package and back, under systemd: the version installed last runs. */
@Timeout(1_800)
class InstalledVersionIT {
    private static final JsonMapper JSON = JsonDefaults.builder().build();
    private static final String OLD = "0.9.0";
    private static final String PACKAGE = "/usr/bin/jpmxcfs";
    private static final String TARBALL = "/opt/app/bin/jpmxcfs";
    private static final String COPY = "/usr/local/lib/jpmxcfs/bin/jpmxcfs";
    private static final String WRITTEN_UNIT = "/etc/systemd/system/jpmxcfs.service";

    private Path root;
    private String packaged;
    private BootedSystem system;
    private AutoCloseable machines = () -> {};

    @AfterEach
    void shutDown() throws Exception {
        machines.close();
    }

    private void bootWithAnOlderTarball() throws IOException {
        root = Workplace.fresh(InstalledVersionIT.class);
        Path shared = BootedSystem.sharePackage(root);
        NewerPackage.ofTheSameBuild(shared);
        system = BootedSystem.bootInstalled(shared, root.resolve("boot.log"));
        machines = system;
        unpackAnOlderTarball();
    }

    private void unpackAnOlderTarball() {
        system.sh("cp -rL /usr/share/jpmxcfs /opt/app && rm -r /opt/app/cache");
        system.sh("echo %s >/opt/app/version".formatted(OLD));
        packaged = system.sh("cat /usr/share/jpmxcfs/version").strip();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @LongTest(Subject.SERVICE)
    void shouldServeFromTheTarballToThePackageAndToANewerOne(boolean isMember) throws Exception {
        // given
        bootWithAnOlderTarball();
        if (isMember) {
            system.sh("echo 127.0.1.1 $(hostname) >>/etc/hosts");
            system.sh(TARBALL + " cluster create home --address=127.0.1.1");
        }
        system.sh(TARBALL + " service install --divert && systemctl start jpmxcfs");
        Until.holds("writable", () -> system.run("mkdir", "/etc/pve/probe").status() == 0);
        BusyClient writer = new BusyClient(system, root.resolve("writer.out"));

        // when, then: the package alone leaves the copy running, and says so
        String advice = "run '/usr/bin/jpmxcfs service install'";
        assertSays(advice, "dpkg --install /shared/jpmxcfs.deb");
        assertServiceRuns(COPY, OLD);
        assertSays(advice, "jpmxcfs health || true");

        // when, then
        assertSays("it was restarted", "jpmxcfs service install");
        assertServiceRuns(PACKAGE, packaged);
        assertEquals(
                "/usr/lib/systemd/system/jpmxcfs.service\n" + PACKAGE + "\n",
                system.sh("readlink /etc/systemd/system/pve-cluster.service /usr/bin/pmxcfs"));
        assertFalse(Files.exists(system.file(COPY)));
        assertFalse(system.sh("jpmxcfs health || true").contains("older"));

        // when, then: between the two steps of an upgrade
        system.sh("dpkg --unpack /shared/newer.deb");
        assertEquals(NewerPackage.VERSION, serviceStatus().path("nextVersion").asString());
        String remark = "(?s)OK: .* installed 2.0.0: run 'systemctl restart jpmxcfs'.*";
        Until.holds("a remark", () -> system.run("jpmxcfs", "health").out().matches(remark));

        // when, then
        system.sh("dpkg --configure --pending");
        assertServiceRuns(PACKAGE, NewerPackage.VERSION);
        writer.requireServed();
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldTakeOverOnAWitnessThatHasNoMount() throws IOException {
        // given
        BootedNodes nodes = BootedNodes.of(InstalledVersionIT.class, 2);
        machines = nodes;
        String start = " service install && systemctl start jpmxcfs";
        BootedSystem node = nodes.bootCluster(1, PACKAGE + start).get(0);
        String invitation = node.sh("jpmxcfs cluster invite pi --witness");
        system = nodes.boot(2, "pi");
        unpackAnOlderTarball();
        system.sh("jpmxcfs cluster join " + invitation.lines().findFirst().orElseThrow());
        system.sh(TARBALL + start);

        // when
        assertSays("it was restarted", "jpmxcfs service install");

        // then
        assertServiceRuns(PACKAGE, packaged);
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldGoToANewerTarballAndKeepItsEditedUnit() throws Exception {
        // given
        bootWithAnOlderTarball();
        system.sh("jpmxcfs service install && systemctl start jpmxcfs");
        BusyClient writer = new BusyClient(system, root.resolve("writer.out"));

        // when, then: a downgrade is left to the administrator
        assertSays("Downgrade", TARBALL + " service install");
        assertServiceRuns(PACKAGE, packaged);
        assertEquals(COPY, serviceStatus().path("nextProgram").asString());

        // when, then
        system.sh("echo 1.5.0 >/opt/app/version && %s service install".formatted(TARBALL));
        assertServiceRuns(COPY, "1.5.0");

        // when, then
        system.sh("echo '# mine' >>%s && dpkg --install /shared/newer.deb".formatted(WRITTEN_UNIT));
        String said = assertSays("which runs " + COPY, "jpmxcfs service install");
        assertTrue(said.contains(WRITTEN_UNIT + " was edited, so it stays"), said);
        assertServiceRuns(COPY, "1.5.0");
        assertTrue(Files.exists(system.file(COPY)));

        // when, then: as the command has advised
        system.sh("sed -i '/^ExecStart=/s,%s,%s,' %s".formatted(COPY, PACKAGE, WRITTEN_UNIT));
        assertSays("which runs " + PACKAGE, "jpmxcfs service install");
        assertServiceRuns(PACKAGE, NewerPackage.VERSION);
        assertEquals("# mine\n", system.sh("tail -n 1 " + WRITTEN_UNIT));
        writer.requireServed();
    }

    @Test
    void shouldObserveFromTheTarballToThePackageAndToANewerOne() throws IOException {
        // given: a database as pmxcfs leaves it
        bootWithAnOlderTarball();
        system.sh("jpmxcfs mount /mnt --local && jpmxcfs umount /mnt");
        system.sh("rm -r /var/lib/pve-cluster/journal");
        system.sh(TARBALL + " observe --install");
        assertEquals(OLD, observerVersion());

        // when, then
        String advice = "run '/usr/bin/jpmxcfs observe --install'";
        assertSays(advice, "dpkg --install /shared/jpmxcfs.deb");
        assertSays(advice, "jpmxcfs health || true");
        system.sh("jpmxcfs observe --install");
        assertEquals(packaged, observerVersion());
        assertFalse(Files.exists(system.file(COPY)));
        system.sh("test -e /etc/systemd/system/multi-user.target.wants/jpmxcfs-observe.service");

        // when, then
        system.sh("dpkg --install /shared/newer.deb");
        assertEquals(NewerPackage.VERSION, observerVersion());
    }

    /** Returns all that the script prints. */
    private String assertSays(String expected, String script) {
        CommandRun run = system.run("bash", "-ec", script).requireSuccess();
        String said = run.out() + run.err();
        assertTrue(said.contains(expected), run::toString);
        return said;
    }

    private void assertServiceRuns(String program, String version) throws IOException {
        JsonNode status = serviceStatus();
        assertEquals(program, status.path("program").asString(), status::toString);
        assertEquals(version, status.path("version").asString(), status::toString);
    }

    private JsonNode serviceStatus() throws IOException {
        return JSON.readTree(system.sh("jpmxcfs service status --json"));
    }

    private String observerVersion() throws IOException {
        String status = system.sh("jpmxcfs status /etc/pve --json");
        return JSON.readTree(status).path("version").asString();
    }
}
