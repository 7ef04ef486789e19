package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.redaction.SoughtLines;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Found;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Sought;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A password enters by each way that text has, and a redaction leaves it nowhere. */
@Tag("slow")
class RedactedCopiesTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";

    /** The letters that every escaped form of a password has. */
    private static final String MARKER = "Sommer2026";

    private static final int ENTRIES_OF_AN_INDEX_PART = 16 << 10;
    private static final Pattern CHANGE_NAME = Pattern.compile("\"changeName\" ?: ?\"\\w+\"");

    @TempDir private Path dataDir;
    @AutoClose private StoredNode node;
    private String password = MARKER;
    private int pid = 100;

    @FunctionalInterface
    private interface Way {
        void enter() throws IOException;
    }

    @BeforeEach
    void createGuest() throws IOException {
        node = StoredNode.open(dataDir);
        node.files().makeDirectoriesAbove(GUEST);
        node.write(GUEST, "cores: 1\n");
    }

    @Test
    void shouldLeaveThePasswordInNoFileAndNoOutput() throws Exception {
        // given
        Random random = TestSeed.random();
        List<String> signs =
                new ArrayList<>(List.of(":", "%", " ", "\"", "\\", "\u00e4", "\u20ac"));
        Collections.shuffle(signs, random);
        password = signs.get(0) + MARKER + signs.get(1) + signs.get(2) + "x";
        log(worker(), "before the base: " + escaped(password));
        node.materializer.copyTo(node.data().base());
        List<Way> ways =
                new ArrayList<>(
                        List.<Way>of(
                                () -> editNotes("pw " + password),
                                () -> editNotes("x".repeat(220) + password + " is cut off"),
                                () -> log(worker(), "update VM 7: -name " + escaped(password)),
                                this::failTask,
                                this::nameAuthorLate,
                                this::undo,
                                this::tryIt,
                                this::mailFinding,
                                this::rememberOrigin,
                                this::storeEncoded));
        Collections.shuffle(ways, random);
        for (Way way : ways) {
            way.enter();
            editNotes("none");
            node.materializer.flush();
        }
        buildIndex();
        editNotes("again " + password);
        editNotes("none");
        List<String> names = changeNames();
        Set<String> before = filesWithMarker();
        for (String kind : List.of("config.db", "base.db", ".state", ".steps", ".cq4")) {
            assertTrue(before.stream().anyMatch(file -> file.endsWith(kind)), kind + " " + before);
        }
        assertTrue(outputs().contains(MARKER));

        // when
        carryOut(search(Sought.text(Names.ofText(password))).redaction());

        // then
        assertEquals(Set.of(), filesWithMarker());
        assertFalse(outputs().contains(MARKER));
        assertFalse(entries().contains(base64(password)));
        assertTrue(entries().contains("update VM 100: -description none"));
        // One more: this node logs the redaction into a file.
        List<String> namesAfter = changeNames();
        assertEquals(names, namesAfter.subList(0, namesAfter.size() - 1));
        assertIntact();
        assertTrue(
                new HistoryIndexer(node.data().journal(), node.data().base())
                        .advance(node.journal.snapshot(node.lastIndex()), node.journal.id()));
        assertEquals(Set.of(), filesWithMarker());
    }

    @Test
    void shouldRemoveWhatOnlyALogLineHolds() throws Exception {
        // given
        Author worker = worker();
        log(worker, "update VM 100: -description " + MARKER);
        log(worker, "update VM 100: -description nothing");

        // when
        Found found = search(Sought.text(MARKER));
        carryOut(found.redaction());

        // then
        assertEquals(
                List.of("update VM 100: -description "),
                found.lines().stream().map(RedactionSearch.Line::kept).toList());
        assertEquals(
                List.of(
                        "update VM 100: -description nothing",
                        "update VM 100: -description <********>"),
                node.materializer.tree().clusterLog().newest(2).stream()
                        .map(LogLine::text)
                        .toList());
        assertIntact();
        // A member that gets the line later cannot compare its checksum with the others'.
        node.close();
        Files.delete(node.data().database());
        node = StoredNode.open(dataDir);
        assertEquals(Tree.UNKNOWN_CHECKSUM, node.materializer.tree().checksum());
        assertEquals(Set.of(), filesWithMarker());
    }

    @Test
    void shouldRemoveTheRequestsOfAChangeThatIsNamed() throws Exception {
        // given
        log(worker(), "update VM 100: -description pw: " + MARKER + " -memory wrong");
        editNotes("pw: " + MARKER);
        long index = node.lastIndex();
        editNotes("none");

        // when
        carryOut(searchLinesOf(index));

        // then
        assertEquals(Set.of(), filesWithMarker());
    }

    /** In a Corosync cluster, the node of the command may know only the content. */
    @Test
    void shouldRemoveARequestThatTheRedactionDoesNotName() throws Exception {
        // given
        editNotes(MARKER);
        long index = node.lastIndex();
        editNotes("none");
        Redaction found = searchLinesOf(index);

        // when
        carryOut(withTexts(found, List.of()));

        // then
        assertEquals(Set.of(), filesWithMarker());
        assertIntact();
    }

    @Test
    void shouldRemoveFromTheSharedLogARequestThatAnotherNodeHasReported() throws Exception {
        // given
        String request = "update VM 100: -description " + MARKER;
        long first = node.lastIndex() + 1;
        node.write(GUEST, "#" + MARKER + "\n");
        long index = node.lastIndex();
        Author reported = worker().workingFor("alice@pve", Disclosure.HARMLESS.ofRequest(request));
        LateAuthor late =
                new LateAuthor(first, node.lastIndex(), 0, reported, LateAuthor.Source.REPORT);
        node.submit(late.message("b"), reported);
        node.write(GUEST, "cores: 1\n");
        long now = System.currentTimeMillis() / 1_000;
        LogLine shared = new LogLine(1, 0, now, 6, reported.pid(), "b", "alice@pve", "", request);
        new Redactions(node.files()).add(searchLinesOf(index));

        try (AuditTrail trail = trail()) {
            // when
            assertTrue(trail.redact());

            // then
            assertEquals("update VM 100: -description <********>", trail.redacted(shared).text());
        }
    }

    @Test
    void shouldRemoveTheTextsThatAnOlderVersionHasLeft() throws Exception {
        // given what such a version makes of a redaction, and how it notes that
        editNotes(MARKER);
        editNotes("none");
        Redaction redaction = search(Sought.text(MARKER)).redaction();
        carryOut(withTexts(redaction, null));
        Path done = dataDir.resolve("journal/.audit/redacted.json");
        ObjectMapper json = JsonDefaults.builder().build();
        ObjectNode noted = (ObjectNode) json.readTree(done.toFile());
        noted.findParents("texts").forEach(one -> ((ObjectNode) one).remove("texts"));
        json.writeValue(done.toFile(), noted);
        assertTrue(entries().contains(MARKER));

        // when
        carryOut(redaction);

        // then
        assertEquals(Set.of(), filesWithMarker());
        assertIntact();
    }

    @Test
    void shouldMaskOnlyTheLinesWithThePasswordAmongThoseThatLookAlike() throws Exception {
        // given
        Author worker = worker();
        for (String notes : List.of("Winter2025", MARKER, "Winter2026")) {
            log(worker, "update VM 100: -description " + notes);
        }

        // when
        carryOut(search(Sought.text(MARKER)).redaction());

        // then
        assertEquals(
                List.of("Winter2026", "<********>", "Winter2025"),
                node.materializer.tree().clusterLog().newest(3).stream()
                        .map(line -> line.text().substring(line.text().lastIndexOf(' ') + 1))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadNoTextInALogLineThatAnOlderVersionNames(boolean hasSearched) throws Exception {
        // given two lines that fit the place, and the file of another guest
        String neighbour = "update VM 100: -net0 virtio,bridge=vmbr0";
        node.write("other.conf", "net0: virtio,bridge=vmbr0\n");
        node.write("other.conf", "cores: 1\n");
        Author worker = worker();
        log(worker, neighbour);
        long seconds = node.journal.entry(node.lastIndex(), null).timeSeconds();
        log(worker, "update VM 100: -description x " + MARKER);
        String place =
                "{\"holder\":%d,\"version\":-1,\"timeSeconds\":%d,\"size\":40,\"offset\":30,\"length\":10}"
                        .formatted(worker.pid(), seconds);
        ObjectNode request = StatusJson.tree(search(Sought.text(MARKER)).redaction());
        request.put("node", "b").putArray("places").add(StatusJson.parse(place));
        request.findParents("spared").forEach(text -> ((ObjectNode) text).remove("spared"));
        Redaction pending = StatusJson.read(request, Redaction.class);
        if (hasSearched) {
            ObjectNode wrong = StatusJson.tree(search(Sought.text("idge=vmbr0")).redaction());
            wrong.put("id", pending.id()).set("places", request.get("places"));
            UUID name = UUID.nameUUIDFromBytes(Names.toBytes(pending.id()));
            Path audit = Files.createDirectories(dataDir.resolve("journal/.audit"));
            Files.write(audit.resolve("redaction-" + name), StatusJson.bytes(wrong));
        }

        // when
        carryOut(pending);

        // then
        assertEquals(Set.of(), filesWithMarker());
        assertTrue(entries().contains(neighbour));
        assertTrue(entries().contains("net0: virtio,bridge=vmbr0\n"));
    }

    @Test
    void shouldNameWhatCannotBeRemoved() throws Exception {
        node.write(MARKER + ".txt", MARKER);
        node.delete(MARKER + ".txt");
        assertEquals(List.of(MARKER + ".txt"), search(Sought.text(MARKER)).names());
    }

    // --- the ways in ----------------------------------------------------------------------------

    /** As Proxmox does it: a line of the cluster log, then a save with encoded notes. */
    private void editNotes(String notes) throws IOException {
        Author worker = worker();
        String request = "update VM 100: -description " + escaped(notes);
        log(worker, request);
        String encoded = URLEncoder.encode(notes, StandardCharsets.UTF_8).replace('+', ' ');
        node.filesBy(worker.workingFor("alice@pve", request))
                .replace(GUEST, Names.toBytes("#" + encoded + "\ncores: 1\n"));
    }

    private void failTask() throws IOException {
        Author worker = worker();
        String task = "UPID:a:00000007:00000001:00000001:qmsnapshot:100:alice@pve:";
        node.filesBy(worker.workingFor("alice@pve", "qmsnapshot " + Names.ofText(password)))
                .replace(GUEST, Names.toBytes("cores: 2\n"));
        log(worker, "end task " + task + " invalid name '" + escaped(password) + "'");
    }

    private void nameAuthorLate() throws IOException {
        Author worker = worker();
        long first = node.lastIndex() + 1;
        node.filesBy(worker).replace("user.cfg", Names.toBytes("group:ops:::\n"));
        String path = URLEncoder.encode(password, StandardCharsets.UTF_8);
        Author by = worker.workingFor("bob@pve", "DELETE /access/groups/" + path);
        node.submit(
                new LateAuthor(first, node.lastIndex(), 0, by).from("192.0.2.1").message("a"), by);
    }

    private void undo() throws IOException {
        Author by = new Author(0, 0, ++pid, "jpmxcfs", "root", "undo 3 " + Names.ofText(password));
        byte[] wanted = Names.toBytes("#" + Names.ofText(password) + "\n");
        UndoNote.Intent intent = new UndoNote.Intent(GUEST, Optional.empty(), Optional.of(wanted));
        UndoneChanges undone = new UndoneChanges(List.of(), 1, null);
        // The note has the request as JSON, in which each of its bytes is a character.
        String note =
                UndoNote.of(by, undone, List.of(intent), Optional.empty())
                        .write(node.filesBy(by), System.currentTimeMillis());
        node.filesBy(by).replace(GUEST, wanted);
        node.filesBy(by).delete(note);
    }

    private void tryIt() throws IOException {
        node.files().replace("datacenter.cfg", Names.toBytes("#" + Names.ofText(password) + "\n"));
        Trials trials =
                new Trials(node.files(), () -> OpenPast.of(node.data()), InstantSource.system());
        trials.begin(worker(), "a", Duration.ofMinutes(5), List.of("datacenter.cfg"));
        node.files().replace("datacenter.cfg", Names.toBytes("keyboard: de\n"));
        trials.confirm();
    }

    private void mailFinding() throws IOException {
        ObjectNode mailed = JsonDefaults.builder().build().createObjectNode().put("dueMillis", 1);
        mailed.putArray("findings").add("dropped-line guest 100 " + password);
        Files.writeString(node.data().dailyMail(), mailed.toString());
    }

    /** The real file has hashes, which a search for the password would not find. */
    private void rememberOrigin() throws IOException {
        Files.createDirectories(node.data().findingOrigins().getParent());
        Files.writeString(node.data().findingOrigins(), password);
    }

    private void storeEncoded() throws IOException {
        node.files().replace("notifications.cfg", Names.toBytes("body " + base64(password) + "\n"));
        node.files().delete("notifications.cfg");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(("a " + text).getBytes(StandardCharsets.UTF_8));
    }

    private static String escaped(String text) {
        StringBuilder line = new StringBuilder();
        text.chars()
                .forEach(c ->
                        line.append(c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c)));
        return line.toString();
    }

    private Author worker() {
        return new Author(0, Author.NO_LOGIN, ++pid, "pvedaemon worke");
    }

    private void log(Author by, String text) {
        node.submit(new LogMessage(6, by.pid(), "a", "alice@pve", "pvedaemon", text), by);
    }

    /** Ends a part of the index, whose state has the password in its cluster log. */
    private void buildIndex() throws IOException {
        for (int i = 0; i < ENTRIES_OF_AN_INDEX_PART; i++) {
            node.submit(new Mutation.VerificationAsked());
        }
        HistoryIndexer indexer = new HistoryIndexer(node.data().journal(), node.data().base());
        assertTrue(indexer.advance(node.journal.snapshot(node.lastIndex()), node.journal.id()));
    }

    // --- redaction ------------------------------------------------------------------------------

    private Found search(Sought sought) throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            return RedactionSearch.of(past, GUEST, sought, "anna", "a", ProgressListener.NONE);
        }
    }

    private Redaction searchLinesOf(long index) throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            return search(SoughtLines.linesOf(past, GUEST, index)).redaction();
        }
    }

    private static Redaction withTexts(Redaction of, List<TextRemoval.Text> texts) {
        return new Redaction(
                of.format(),
                of.id(),
                of.path(),
                of.user(),
                of.node(),
                of.timeMillis(),
                of.fromMillis(),
                of.toMillis(),
                of.fromVersion(),
                of.toVersion(),
                of.writes(),
                of.files(),
                texts,
                of.places());
    }

    private void carryOut(Redaction redaction) throws IOException {
        new Redactions(node.files()).add(redaction);
        node.journal.sync(node.lastIndex());
        try (AuditTrail trail = trail()) {
            assertTrue(trail.redact());
        }
    }

    private AuditTrail trail() {
        return AuditTrailTest.trail(node, new StatusEntries("a", () -> 0));
    }

    // --- where it may be left -------------------------------------------------------------------

    private void assertIntact() {
        CommandRun verify = CommandRun.of("audit", "verify", dataDir.toString());
        assertEquals(0, verify.status(), verify::toString);
        assertTrue(verify.out().contains("request or log line of"), verify::toString);
        assertTrue(verify.out().contains("keep the hash from before"), verify::toString);
    }

    private List<String> changeNames() {
        String json = run("history --json --objects -n 1000");
        List<String> names = CHANGE_NAME.matcher(json).results().map(MatchResult::group).toList();
        assertFalse(names.isEmpty(), json);
        return names;
    }

    private String outputs() {
        return String.join(
                "\n",
                Stream.of(
                                "history -p -n 1000",
                                "history --json -n 1000",
                                "history --json --objects -n 1000",
                                "history --steps --all -n 1000",
                                "blame 100",
                                "log --json",
                                "journal tail --from=1 --json")
                        .map(this::run)
                        .toList());
    }

    private String run(String line) {
        CommandRun run = CommandRun.of((line + " --data-dir=" + dataDir).split(" ", -1));
        assertEquals(0, run.status(), () -> line + ": " + run.err());
        return run.out();
    }

    /** The journal as its reader decodes it: compressed segments hold differences. */
    private String entries() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(node.data().journal());
                JournalReader reader = journal.reader(1)) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                EntryCodec.encode(entry, buffer.clear());
                all.write(buffer.array(), 0, buffer.position());
            }
        }
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    private Set<String> filesWithMarker() throws IOException {
        Set<String> found = new TreeSet<>();
        if (hasMarker(Names.toBytes(entries()))) {
            found.add("the entries");
        }
        for (Path file : StoredNode.stablePaths(dataDir)) {
            if (Files.isRegularFile(file) && hasMarker(Files.readAllBytes(file))) {
                found.add(dataDir.relativize(file).toString());
            }
        }
        return found;
    }

    /** Also looks into what is deflated: a zlib stream, or a member of a zip file. */
    private static boolean hasMarker(byte[] bytes) {
        String text = Names.ofBytes(bytes);
        boolean isFound = text.contains(MARKER) || inflated(bytes, 0, false).contains(MARKER);
        for (int at = text.indexOf("PK\3\4"); at >= 0; at = text.indexOf("PK\3\4", at + 1)) {
            if (at + 30 < bytes.length) {
                int header = 30 + text.charAt(at + 26) + text.charAt(at + 28);
                isFound |= inflated(bytes, at + header, true).contains(MARKER);
            }
        }
        return isFound;
    }

    private static String inflated(byte[] bytes, int start, boolean isRaw) {
        Inflater inflater = new Inflater(isRaw);
        byte[] result = new byte[1 << 20];
        try {
            int from = Math.min(start, bytes.length);
            inflater.setInput(bytes, from, bytes.length - from);
            return new String(result, 0, inflater.inflate(result), StandardCharsets.ISO_8859_1);
        } catch (DataFormatException notDeflated) {
            return "";
        } finally {
            inflater.end();
        }
    }
}
