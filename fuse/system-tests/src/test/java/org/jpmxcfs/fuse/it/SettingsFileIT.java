package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code /etc/default/jpmxcfs} as people write it, and the commands that replace its options. */
@LongTest(Subject.SERVICE)
class SettingsFileIT {
    private static final String OPTIONS = "--metrics=9100 --history=3y";

    /** Each sets {@code NAME} to {@link #OPTIONS}. */
    private static final List<String> FORMS =
            List.of(
                    "NAME=\"%s %s\"\n",
                    "export NAME=\"%s %s\"\n",
                    "\uFEFFNAME=\"%s %s\"\r\n",
                    "\uFEFFexport NAME='%s %s' # it's \"ours\"\r\nOTHER=1\r\n",
                    "NAME=\"%s %s\"  # for the auditor",
                    "NAME=%s %s # for the auditor\n",
                    "# don't \"edit\n\tNAME = \"%s %s\" \r",
                    "NAME=--web\nNAME=\"%s \\\n%s\" # two lines\n",
                    "NAME=\"%s\n%s\" # two lines\n",
                    "OTHER=\"a # b\nNAME=c\"\nNAME=\"%s %s\"\n#NAME=--web\n");

    @TempDir private Path root;

    /** The installed service has made its mount point immutable. */
    @AfterEach
    void releaseMountPoint() {
        CommandRun.of("chattr", "-i", root.resolve(ServiceUnit.NAME + "/etc/pve").toString());
    }

    private static List<byte[]> files() {
        return FORMS.stream()
                .map(form -> form.replace("NAME", "JPMXCFS_OPTIONS"))
                .map(form -> form.formatted("--metrics=9100", "--history=3y"))
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void shouldBeReadAsMeantByTheCommands() throws IOException {
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);
        Files.createDirectories(unit.defaults().getParent());
        for (byte[] file : files()) {
            // given
            String text = new String(file, StandardCharsets.UTF_8);
            Files.write(unit.defaults(), file);

            // when, then
            assertEquals(OPTIONS, unit.options(), text);
            unit.removeOptions();
            assertFalse(Files.readString(unit.defaults()).contains("--history"), text);
        }
    }

    @Test
    void shouldBeReadAsMeantByTheUnit() throws IOException {
        // given the package's unit, which prints its options in place of a mount
        Path work = Workplace.fresh(SettingsFileIT.class);
        Path shared = BootedSystem.sharePackage(work);
        try (BootedSystem system = BootedSystem.boot(shared, work.resolve("boot.log"))) {
            system.sh(
                    """
                    apt-get install -y --no-install-recommends /shared/jpmxcfs.deb
                    mkdir -p /run/systemd/system/jpmxcfs.service.d
                    cat >/run/systemd/system/jpmxcfs.service.d/echo.conf <<'EOF'
                    [Unit]
                    StartLimitIntervalSec=0
                    [Service]
                    Type=oneshot
                    ExecStart=
                    ExecStart=/bin/echo $JPMXCFS_OPTIONS
                    StandardOutput=truncate:/run/options
                    EOF
                    systemctl daemon-reload
                    """);
            String start = "systemctl start jpmxcfs && cat /run/options";
            for (byte[] file : files()) {
                // when
                Files.write(shared.resolve("settings"), file);
                String options = system.sh("cp /shared/settings /etc/default/jpmxcfs && " + start);

                // then
                assertEquals(OPTIONS + "\n", options, new String(file, StandardCharsets.UTF_8));
            }
            assertEquals("\n", system.sh("rm /etc/default/jpmxcfs && " + start));
        }
    }

    @Test
    void shouldSayWhichOptionsGoAndAskOnlyOnATerminal() throws Exception {
        Prerequisites.requireSysAdmin();
        Prerequisites.requireProgram("systemctl", "systemd");
        for (String name : List.of(ServiceUnit.OBSERVER, ServiceUnit.NAME)) {
            // given
            Path system = Files.createDirectory(root.resolve(name));
            ServiceUnit unit = new ServiceUnit(system, name);
            String install =
                    ShellWord.of(Daemon.installLauncher())
                            + (name.equals(ServiceUnit.NAME)
                                            ? " service install --root=%s --with='%%s'"
                                            : " observe --install --root=%s %%s")
                                    .formatted(ShellWord.of(system));
            TypedCommand first = TypedCommand.of(install.formatted(OPTIONS), "n");
            assertFalse(first.hasAsked(), first::shown);

            // when
            TypedCommand declined = TypedCommand.of(install.formatted("--web"), "n");

            // then
            assertTrue(declined.shown().contains("are removed: " + OPTIONS), declined::shown);
            assertFalse(declined.shown().contains("is lowered"), declined::shown);
            assertEquals(1, declined.status(), declined::shown);
            assertEquals(OPTIONS, unit.options());

            // when a limit is named
            TypedCommand lowering = TypedCommand.of(install.formatted("--history=365d"), "n");

            // then
            assertTrue(lowering.shown().contains("from 1096d,4GiB to 365d,4GiB"), lowering::shown);
            assertEquals(OPTIONS, unit.options());

            // when a script runs it
            CommandRun refused = CommandRun.of("sh", "-c", install.formatted("--web"));

            // then
            assertTrue(refused.err().contains("give --yes"), refused::toString);
            assertEquals(OPTIONS, unit.options());

            // when the script consents
            CommandRun scripted =
                    CommandRun.of("sh", "-c", install.formatted("--web") + " --yes")
                            .requireSuccess();

            // then
            assertTrue(scripted.err().contains("are removed: " + OPTIONS), scripted::toString);
            assertEquals("--web", unit.options());
        }
    }
}
