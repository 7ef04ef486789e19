package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.MarkRules;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which saves of the passwords count as the work of a login. */
@Tag("slow")
class LoginRehashTest {
    private static final String PASSWORDS = "priv/shadow.cfg";
    private static final Author WORKER = new Author(0, Author.NO_LOGIN, 8, "pvedaemon worke");

    private ApiNode node;
    private String passwords = "dora:$5$a$old:\nemil:$y$a$old:\n";
    private long start;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new ApiNode(directory, 1_790_000_000_000L);
        node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(Location.of("priv")));
        node.save(1, Author.UNKNOWN, PASSWORDS, passwords);
        node.pass(60_000);
        start = node.lastIndex();
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    /** The result has the author of each listed change, and a star if it causes an alert. */
    @ParameterizedTest
    @CsvSource({
        "dora auth ticket, ''",
        "dora . . auth . ticket ticket, ''",
        "dora auth ticket edit, ann@pve",
        "edit dora auth ticket, ann@pve",
        "dora edit, API* ann@pve",
        "dora . . . . . . . . . . edit, API* ann@pve",
        "dora password, ann@pve*",
        "dora ticket password, ann@pve*",
        "dora ticket, API*",
        "dora auth, API*",
        "dora auth-of-emil ticket, API*",
        "dora auth-elsewhere ticket, API*",
        "dora password auth ticket, API*",
        "dora auth ticket . . . . . . . . password, API*",
        "dora auth ticket failed, API*",
        "gone . . . dora auth ticket, API*",
        "both auth ticket, API*",
        "emil auth-of-emil ticket, API*",
        "emil auth-of-emil ticket password, ann@pve*",
        "dora auth ticket emil password, API* ann@pve*"
    })
    void shouldBeRoutineOnlyIfALoginAloneExplainsIt(String events, String expected)
            throws IOException {
        for (String event : events.split(" ", -1)) {
            play(event);
        }
        node.pass(20_000);

        assertEquals(expected, listed());
    }

    @Test
    void shouldKeepTheMarkUntilTheLoginIsCertain() throws IOException {
        node.isObserver = true;
        for (String event : List.of("dora", "auth", "ticket", ".", ".", ".")) {
            play(event);
        }
        assertEquals("API*", listed());

        node.pass(9_000);

        assertEquals("", listed());
        assertEquals(
                List.of("dora@pve user dora@pve: password stored with a newer hash at login"),
                node.rows("--all", "--since=" + start));
    }

    private void play(String event) throws IOException {
        switch (event) {
            case "." -> node.pass(1_000);
            case "dora" -> save(passwords.replace("dora:$5$a$old", "dora:$y$b$new"));
            case "emil" -> save(passwords.replace("emil:$y$a$old", "emil:$y$b$new"));
            case "both" -> save("dora:$y$b$new:\nemil:$y$b$new:\n");
            case "auth" -> logLogin(WORKER.pid(), "dora");
            case "auth-of-emil" -> logLogin(WORKER.pid(), "emil");
            case "auth-elsewhere" -> logLogin(WORKER.pid() + 1, "dora");
            case "ticket" -> node.log("-", "POST /access/ticket", 200);
            case "password" -> node.log("ann@pve", "PUT /access/password", 200);
            case "failed" -> node.log("ann@pve", "PUT /access/password", 500);
            case "gone" -> node.log("ann@pve", "PUT /access/password", 596);
            case "edit" -> {
                node.save(1, WORKER, "user.cfg", "user:emil@pve:1:0::::::\n");
                node.log("ann@pve", "PUT /access/users/emil@pve", 200);
            }
            default -> throw new IllegalArgumentException(event);
        }
    }

    private void save(String text) {
        passwords = text;
        node.save(1, WORKER, PASSWORDS, text);
    }

    private void logLogin(int worker, String user) {
        String text = "successful auth for user '%s@pve'".formatted(user);
        node.append(
                1,
                Author.UNKNOWN,
                new Mutation.LogMessage(6, worker, "node1", "root@pam", "pvedaemon", text));
    }

    private String listed() throws IOException {
        return node.changesAfter(start).stream()
                .map(change ->
                        change.head().author()
                                + (new MarkRules(change).all().contains(ChangeMark.SECRET)
                                        ? "*"
                                        : ""))
                .collect(Collectors.joining(" "));
    }
}
