package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What the arguments of {@code undo} stand for: a change, a guest or a path. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UndoCommandIT {
    private static final Pattern ROW = Pattern.compile("(?m)^ *(\\d+) +([a-z]{8}) ");

    @AutoClose private Daemon daemon;
    private Path guests;

    @BeforeAll
    void start() throws IOException {
        daemon = Daemon.of(UndoCommandIT.class);
        daemon.start();
        guests = Files.createDirectories(daemon.mount("nodes/a/qemu-server"));
    }

    @Test
    void shouldListTheChangesOfAGuestAndUndoTheChosenOne() throws IOException {
        Path guest = Files.writeString(guests.resolve("9001.conf"), "name: web\n");

        CommandRun list = undo("web").requireSuccess();
        CommandRun withYes = undo("9001", "--yes");

        assertTrue(list.out().contains("vm 9001 web"), list.out());
        assertEquals(1, withYes.status(), withYes::toString);
        assertTrue(Files.exists(guest));
        undo(firstRow(list).group(2), "--yes").requireSuccess();
        assertFalse(Files.exists(guest));
    }

    @Test
    void shouldNotTakeTheIdOfAGuestForAChangeUnlessAPathIsGiven() throws IOException {
        Path file = Files.writeString(daemon.mount("notes.txt"), "a\n");
        Matcher row = firstRow(undo("notes.txt").requireSuccess());
        String number = row.group(1);
        Files.writeString(guests.resolve(number + ".conf"), "name: db\n");

        CommandRun refused = undo(number, "--yes");

        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("'jpmxcfs undo " + row.group(2) + "'"), refused.err());
        assertTrue(refused.out().contains("vm " + number + " db"), refused.out());
        assertTrue(
                undo(number, "--dry-run", "--json")
                        .requireSuccess()
                        .err()
                        .contains("is interpreted as change"));
        assertTrue(Files.exists(file));
        undo(number, "notes.txt", "--yes").requireSuccess();
        assertFalse(Files.exists(file));
    }

    @Test
    void shouldUndoOnlyTheNamedSettings() throws IOException {
        Path file = daemon.mount("datacenter.cfg");
        Files.writeString(file, "console: vv\nkeyboard: de\nlanguage: de\n");
        String name = firstRow(undo("datacenter.cfg").requireSuccess()).group(2);

        CommandRun wrong = undo(name, "--setting=keybord", "--yes");
        CommandRun ofAll = undo("--by=root", "--since=1h", "--setting=keyboard", "--yes");
        undo(name, "--setting=console", "--setting=language", "--yes").requireSuccess();

        assertEquals(1, wrong.status(), wrong::toString);
        assertTrue(wrong.err().contains("choose among console, keyboard, language"), wrong.err());
        assertEquals(2, ofAll.status(), ofAll::toString);
        assertEquals("keyboard: de\n", Files.readString(file));
    }

    @Test
    void shouldTakeBackDependentChangesOnlyIfAskedTo() throws IOException {
        Path users = Files.writeString(daemon.mount("user.cfg"), "pool:lab::::\n");
        String created = firstRow(undo("user.cfg").requireSuccess()).group(2);
        Path jobs = Files.writeString(daemon.mount("jobs.cfg"), "vzdump: j\n\tpool lab\n");

        CommandRun refused = undo(created, "--yes");

        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("undo " + created + " --cascade'"), refused.err());
        assertTrue(Files.exists(users) && Files.exists(jobs));
        undo(created, "--cascade", "--yes").requireSuccess();
        assertFalse(Files.exists(users) || Files.exists(jobs));
    }

    @Test
    void shouldUndoSeveralListedChangesAndAllSinceAChangeAlsoOfOneGuest() throws IOException {
        Path first = Files.writeString(daemon.mount("first.txt"), "a\n");
        String firstId = firstRow(undo("first.txt")).group(2);
        Path second = Files.writeString(daemon.mount("second.txt"), "a\n");
        String secondId = firstRow(undo("second.txt")).group(2);
        Path guest = Files.writeString(guests.resolve("9002.conf"), "name: mail\n");
        Path third = Files.writeString(daemon.mount("third.txt"), "a\n");

        undo("9002", "--since=" + firstId, "--yes").requireSuccess();
        assertEquals(List.of(first, second, third), existing(first, second, guest, third));
        undo(firstId, secondId, "--yes").requireSuccess();
        assertEquals(List.of(third), existing(first, second, guest, third));
        undo("--since=" + firstId, "--yes").requireSuccess();
        assertEquals(List.of(first), existing(first, second, guest, third));
    }

    @Test
    void shouldRefuseAnUncertainMomentWithACommandThatWorks() throws IOException {
        Path file = Files.writeString(daemon.mount("uncertain.txt"), "a\n");

        CommandRun refused = undo("uncertain.txt", "--since", "2020-01-01", "--yes");
        CommandRun split = undo("--since=yesterday", "9:00", "--yes");

        assertEquals(1, refused.status(), refused::toString);
        assertTrue(split.err().contains("write --since='yesterday 9:00'"), split::toString);
        assertTrue(Files.exists(file));
        Matcher offered = Pattern.compile("run 'jpmxcfs (undo [^']*)'").matcher(refused.err());
        assertTrue(offered.find(), refused::toString);
        CommandRun done = daemon.run((offered.group(1) + " --yes").split(" ")).requireSuccess();
        assertTrue(done.out().endsWith(" ago): 1 change by 1 user\nDone.\n"), done::toString);
        assertFalse(Files.exists(file));
    }

    private static List<Path> existing(Path... files) {
        return Stream.of(files).filter(Files::exists).toList();
    }

    @Test
    void shouldUndoNothingForSeveralIdsOfGuestsOrAnUnknownName() throws IOException {
        Path guest = Files.writeString(guests.resolve("9003.conf"), "name: dns\n");
        String id = firstRow(undo("dns")).group(2);

        CommandRun ofGuests = undo("9003", id, "--yes");
        CommandRun ofNothing = undo("nosuch", "--since=-1h", "--yes");

        assertTrue(ofGuests.err().contains("9003 is the id of vm 9003"), ofGuests::toString);
        assertTrue(ofNothing.err().contains("is not a change, guest or file"), ofNothing::toString);
        assertEquals(2, undo(id, id, "--since=-1h", "--yes").status());
        assertEquals(2, undo("--by=root", "--yes").status());
        assertTrue(Files.exists(guest));
    }

    private CommandRun undo(String... arguments) {
        return InProcess.run(
                Stream.concat(Stream.of("undo", "--mount=" + daemon.mount()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static Matcher firstRow(CommandRun list) {
        Matcher row = ROW.matcher(list.out());
        assertTrue(row.find(), list.out());
        return row;
    }
}
