package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.Converters.LogTarget;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.syslog.ActionKind;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.transport.Durability;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

class ConvertersTest {
    /** As {@code mount} has it. */
    @Command
    private static final class Mount {
        @Mixin private ServiceOptions services;

        @Option(names = "--durability")
        private Durability durability;

        @Option(names = "--dir")
        private Path directory;

        @Option(names = "--for")
        private Duration length;

        @Parameters(arity = "0..1")
        private String point;
    }

    private static Mount parse(String... arguments) {
        Mount mount = new Mount();
        Converters.register(new CommandLine(mount)).parseArgs(arguments);
        return mount;
    }

    @Test
    void shouldExpandATildeThatTheShellHasLeft() {
        assertEquals(DaemonUser.home().resolve("data"), parse("--dir=~/data").directory);
        assertEquals(DaemonUser.home(), parse("--dir=~").directory);
        assertEquals(Path.of("~data"), parse("--dir=~data").directory);
        assertEquals(Path.of("./~/data"), parse("--dir=./~/data").directory);
    }

    @Test
    void shouldReadATimeOfDay() {
        Converters.ToTimeOfDay time = new Converters.ToTimeOfDay();

        assertEquals("06:30", time.convert("6:30").toString());
        for (String wrong : List.of("", "24:00", "6", "06:60")) {
            assertThrows(TypeConversionException.class, () -> time.convert(wrong));
        }
    }

    @Test
    void shouldNameConstantsAsTheyAreTyped() {
        Exception refused =
                assertThrows(ParameterException.class, () -> parse("--durability=never"));

        assertTrue(refused.getMessage().contains("'always'"), refused.getMessage());
        assertEquals(Durability.ALWAYS, parse("--durability=always").durability);
    }

    @Test
    void shouldLeaveTheMountPointAlone() {
        Mount mount = parse("--web", "/mnt/pve");

        assertEquals(
                new InetSocketAddress("127.0.0.1", 5411),
                mount.services.config().web().orElseThrow());
        assertEquals("/mnt/pve", mount.point);
    }

    @Test
    void shouldTakeWhatIsJoinedByAnEqualsSign() {
        Mount mount = parse("--web=10.0.0.1:443", "/mnt/pve");

        assertEquals(
                new InetSocketAddress("10.0.0.1", 443),
                mount.services.config().web().orElseThrow());
        assertEquals("/mnt/pve", mount.point);
    }

    @Test
    void shouldLimitAHistoryOfWhichOnlyAgeOrSizeIsGiven() {
        assertEquals(History.DEFAULT.withAge(Duration.ofDays(90)), Converters.history("90d"));
        assertEquals("1096d,4GiB", Converters.history("3years").text());
        assertEquals(History.DEFAULT.withBytes(2L << 30), Converters.history("2GiB"));
        assertEquals(new History(Duration.ofDays(365), 4L << 30), Converters.history("365d,4GiB"));
    }

    @Test
    void shouldTakeATimeUpToItsLimit() {
        Converters.ToSyncWindow window = new Converters.ToSyncWindow();

        assertEquals(Duration.ofMinutes(1), window.convert("1m"));
        assertThrows(TypeConversionException.class, () -> window.convert("60001ms"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"90m", "090min", "90 minutes", "1h30m", "1 h 30 min", "5400000ms"})
    void shouldTakeTheSameDurationsInAllOptions(String word) {
        Duration length = Duration.ofMinutes(90);

        assertEquals(length, parse("--for=" + word).length);
        assertEquals(new History(length, 2L << 30), Converters.history(word + ",2GiB"));
    }

    @ParameterizedTest
    @CsvSource({
        "2M, write 2min or 2months",
        "0s, from 1s",
        "10, from 1s",
        "-1h, from 1s",
        "5w, to 30d"
    })
    void shouldRefuseADurationThatIsAmbiguousOrOutOfRange(String word, String reason) {
        Exception refused = assertThrows(ParameterException.class, () -> parse("--for=" + word));

        assertTrue(refused.getMessage().contains(reason), refused.getMessage());
    }

    @Test
    void shouldTakeNeitherMonthsNorMegabytesForMinutesOfHistory() {
        assertThrows(TypeConversionException.class, () -> Converters.history("512M"));
        assertEquals(365, Converters.history("1year").age().toDays());
    }

    @Test
    void shouldServeNothingUnlessItIsAskedFor() {
        assertTrue(parse("/mnt/pve").services.config().web().isEmpty());
    }

    @Test
    void shouldListenOnLoopbackUnlessAnAddressIsGiven() {
        assertEquals(new InetSocketAddress("127.0.0.1", 9100), Converters.listenAddress("9100"));
        assertEquals(new InetSocketAddress("127.0.0.1", 9100), Converters.listenAddress(":9100"));
        assertEquals(new InetSocketAddress("0.0.0.0", 1), Converters.listenAddress("0.0.0.0:1"));
        assertEquals(new InetSocketAddress("::1", 65535), Converters.listenAddress("[::1]:65535"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":", "0", "65536", "1.2.3.4", "::1:9100", "[::1]", "x y:1", "a:-1"})
    void shouldRefuseWhatIsNoAddress(String word) {
        assertThrows(TypeConversionException.class, () -> Converters.listenAddress(word));
    }

    @Test
    void shouldReportToTheUsualLogServerUnlessAnotherIsGiven() {
        Converters.ToLogTarget target = new Converters.ToLogTarget();

        assertEquals(new LogTarget(Path.of("/dev/log"), List.of()), target.convert("syslog"));
        assertEquals(
                new LogTarget(Path.of("/run/a,tasks"), List.of()),
                target.convert("syslog:/run/a,tasks"));
        assertEquals(
                new LogTarget(Path.of("/run/a"), List.of(ActionKind.TASKS, ActionKind.LOGINS)),
                target.convert("syslog,tasks,logins:/run/a"));
        for (String wrong :
                List.of("", "journal", "syslog:", "syslog:run/audit", "syslog,", "syslog,task")) {
            assertThrows(TypeConversionException.class, () -> target.convert(wrong), wrong);
        }
    }

    @Test
    void shouldAlertAboutAllMarksUnlessSomeAreNamed() {
        Mount all = parse("--alert", "/mnt/pve");

        assertEquals("/mnt/pve", all.point);
        assertEquals(
                Stream.of(ChangeMark.values()).map(ChangeMark::label).toList(),
                all.services.config().alert());
        assertEquals(
                List.of("grant", "secret"),
                parse("--alert=secret,grant").services.config().alert());
        assertEquals(List.of(), parse("/mnt/pve").services.config().alert());
        for (String wrong : List.of("--alert=grants", "--alert=", "--alert=,")) {
            assertThrows(ParameterException.class, () -> parse(wrong), wrong);
        }
    }

    @Command
    static final class WithEngine {
        @Option(names = "--engine")
        Engine engine;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "netty"})
    void shouldKnowRaftByBothNames(String word) {
        WithEngine command = new WithEngine();

        Converters.register(new CommandLine(command)).parseArgs("--engine=" + word);

        assertEquals(Engine.NETTY, command.engine);
    }
}
