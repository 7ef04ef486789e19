package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What was revoked comes back only if its path is given. */
@Tag("slow")
class CredentialUndoTest {
    private static final String TOKEN = "priv/jpmxcfs/tokens/robot";
    private static final String INVITATION = "priv/jpmxcfs/invitations/c";
    private static final String FIRST = "{\"secretSha256\":\"aa\",\"readOnly\":false}";
    private static final String SECOND = FIRST.replace("aa", "bb");

    @TempDir private Path directory;
    @AutoClose private UndoBench bench;

    @BeforeEach
    void start() throws IOException {
        bench = new UndoBench(directory);
        bench.files().makeDirectoriesAbove(TOKEN);
        bench.files().makeDirectoriesAbove(INVITATION);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "'', true", "priv, false", "priv/jpmxcfs, true"})
    void shouldRestoreNoRevokedCredentialWithItsDirectory(String path, boolean isExact)
            throws IOException {
        // given
        String replaced = TOKEN + "2";
        bench.edit(TOKEN, FIRST);
        bench.edit(replaced, FIRST);
        bench.edit(TOKEN + "-unchanged", FIRST);
        long then = bench.edit(INVITATION, FIRST);
        remove(TOKEN);
        remove(INVITATION);
        bench.edit(replaced, SECOND);
        bench.edit(TOKEN + "-newer", SECOND);

        // when
        RestorationPlan plan = bench.restoration(path, then, isExact);

        // then
        assertEquals(List.of(), plan.actions());
        assertEquals(
                List.of(
                        skipped("invitation c", INVITATION, then),
                        skipped("web-token robot", TOKEN, then),
                        skipped("web-token robot2", replaced, then)),
                plan.notes());
    }

    @Test
    void shouldRestoreARevokedTokenByItsPath() throws IOException {
        long then = bench.edit(TOKEN, FIRST);
        remove(TOKEN);

        RestorationPlan plan = bench.restoration(TOKEN, then, false);

        assertEquals(List.of(TOKEN), plan.actions().stream().map(it -> it.path()).toList());
        assertEquals(
                List.of("web-token robot: the restore brings back its earlier secret"),
                plan.notes());
    }

    @Test
    void shouldNameTheOwnersOfSecretsInAPreview() throws IOException {
        bench.files().makeDirectoriesAbove("priv/storage/x");
        bench.save("priv/shadow.cfg", "ann:hunter1:\nbob:hunter2:\ncy:hunter3:\n");
        long passwords = bench.save("priv/shadow.cfg", "ann:hunter4:\ncy:hunter3:\ndan:hunter5:\n");
        bench.save("priv/storage/pbs.pw", "hunter6\n");
        long storage = bench.save("priv/storage/pbs.pw", "hunter7\n");

        assertEquals(
                List.of(
                        "user ann@pve: gets its earlier password",
                        "user bob@pve: password comes back",
                        "user dan@pve: password is removed"),
                bench.preview(passwords));
        assertEquals(List.of("storage pbs: gets its earlier secret"), bench.preview(storage));
    }

    @Test
    void shouldSayWhichSecretsOfProxmoxARestoreBringsBack() throws IOException {
        // given
        bench.save("priv/shadow.cfg", "ann:hunter1:\nbob:hunter2:\n");
        bench.save("priv/token.cfg", "ann@pve!ci hunter3\n");
        bench.save("priv/tfa.cfg", "{\"users\":{\"ann@pve\":{\"totp\":[{\"id\":\"t1\"}]}}}");
        long then = bench.save("priv/authorized_keys", "ssh-ed25519 AAAAC3Nz eve\n");
        bench.save("priv/shadow.cfg", "ann:hunter4:\nbob:hunter2:\n");
        bench.save("priv/token.cfg", "");
        bench.save("priv/tfa.cfg", "{}");
        remove("priv/authorized_keys");

        // when
        List<String> notes = bench.restoration("", then, false).notes();

        // then
        String returns = ": the restore brings back its earlier ";
        assertEquals(
                List.of(
                        "file priv/authorized_keys" + returns + "SSH key eve",
                        "user ann@pve" + returns + "password",
                        "user ann@pve" + returns + "second factor",
                        "token ann@pve!ci" + returns + "secret"),
                notes.stream().map(note -> note.replaceFirst(" \\(SHA256:.*", "")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {TOKEN, INVITATION})
    void shouldRevokeByTheUndoOfACreationAndNotUndoThat(String path) throws IOException {
        long revocation = bench.undo(bench.edit(path, FIRST));

        assertFalse(bench.tree().containsKey(path));
        String refusal = bench.refusal(revocation);
        assertTrue(refusal.contains("'jpmxcfs restore " + path + " --at="), refusal);
    }

    @Test
    void shouldUndoARevocationByItsPath() throws IOException {
        bench.edit(TOKEN, FIRST);
        long revocation = remove(TOKEN);

        bench.carryOut(bench.plan(undo -> undo.of(revocation, new Subject.OfPath(TOKEN))));

        assertEquals(FIRST, bench.text(TOKEN));
    }

    @Test
    void shouldUndoASelectionWithoutItsRevocations() throws IOException {
        // given
        bench.edit(INVITATION, FIRST);
        long then = bench.edit(TOKEN, FIRST);
        remove(TOKEN);
        bench.save(TOKEN, SECOND);
        bench.edit(INVITATION, SECOND);

        // when
        UndoReport report = bench.undoAllAfter(then);

        // then
        assertFalse(bench.tree().containsKey(TOKEN));
        assertEquals(SECOND, bench.text(INVITATION));
        assertTrue(
                report.preview().notes().contains(skipped("web-token robot", TOKEN, then)),
                report::toString);
    }

    @Test
    void shouldQuoteThePathInItsAdvice() throws IOException {
        long first = bench.edit("no such;x", "one\n");
        long creation = bench.edit(INVITATION + " $(id)", FIRST);
        remove(INVITATION + " $(id)");

        String note = bench.restoration("priv", creation, false).notes().getFirst();
        String refusal =
                assertThrows(
                                RefusedException.class,
                                () ->
                                        bench.plan(undo ->
                                                undo.of(first, new Subject.OfPath("no such;y"))))
                        .remedy();

        assertTrue(note.contains(INVITATION + "\\ \\$\\(id\\) --at="), note);
        assertEquals("'jpmxcfs history no\\ such\\;y' lists its changes", refusal);
    }

    private long remove(String path) throws IOException {
        return bench.byHand(files -> files.delete(path));
    }

    private static String skipped(String credential, String path, long index) {
        return "%s was revoked, and comes back only if you give its path; 'jpmxcfs restore %s --at=entry:%d' makes it valid again"
                .formatted(credential, path, index);
    }
}
