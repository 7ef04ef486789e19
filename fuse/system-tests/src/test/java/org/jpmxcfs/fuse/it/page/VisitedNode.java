package org.jpmxcfs.fuse.it.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.RecordedTree;
import org.jpmxcfs.fuse.it.cluster.Browser;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node that has started from the {@code config.db} of a real pmxcfs, and a browser that is logged
 * in to its web UI. Both have a network of their own, because Chromium cancels its requests when
 * any address of the machine changes.
 */
final class VisitedNode implements AutoCloseable {
    private static final JsonMapper JSON = JsonDefaults.builder().build();
    private static final String ADDRESS = "127.0.0.1:5411";
    private static final String SITE = "http://" + ADDRESS + "/#/";

    private final Daemon daemon;
    private final Lan lan;
    private final Browser browser;

    /**
     * A change that {@code history} lists.
     *
     * @param lines the object and the description of each of its rows
     */
    record Listed(long number, long firstIndex, String id, Instant time, List<String> lines) {
        /** As {@link #rowsOfChanges} and {@link #rowsOfTimeLine} return it. */
        String row() {
            return "#%d %s %s".formatted(number, id, String.join("; ", lines));
        }
    }

    VisitedNode(Class<?> test) throws IOException {
        Browser.requireInstalled();
        daemon = Daemon.of(test);
        lan = Lan.of(test, 1);
        try {
            Lan.Host host = lan.host(1);
            host.unplug(); // or it would get an address of IPv6 a moment later
            Files.copy(RecordedTree.DATABASE, daemon.data("config.db"));
            host.inside(this::startDaemon);
            browser = Browser.behind(host.entering(), daemon.beside("browser"));
        } catch (IOException | RuntimeException | AssertionError failure) {
            daemon.close();
            lan.close();
            throw failure;
        }
    }

    private Daemon startDaemon() throws IOException {
        daemon.startInForeground("--web=" + ADDRESS);
        return daemon;
    }

    void logIn() {
        browser.imitateNoon();
        browser.runInEachPage(Requests.SCRIPT);
        browser.open(daemon.run("web", path("").toString()).requireSuccess().out().strip());
        browser.awaitText(".verdict", "A single node");
    }

    Browser browser() {
        return browser;
    }

    /** The path of a guest's configuration in the tree. */
    static String guest(String node, int id) {
        return "nodes/%s/qemu-server/%d.conf".formatted(node, id);
    }

    /** A path in the tree or another text, as a part of a URL. */
    static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    Path path(String inTree) {
        return daemon.mount(inTree);
    }

    /** Saves one content after the other in place. */
    void write(String path, String... contents) throws IOException {
        for (String content : contents) {
            Files.writeString(path(path), content);
        }
    }

    /** Runs a script of the shell in the mount. */
    void shell(String script, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("sh", "-ec", "cd \"$0\"; " + script, path("").toString()));
        command.addAll(List.of(arguments));
        CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
    }

    /** The newest entry of the journal. */
    long lastIndex() throws IOException {
        return daemon.status().journal().lastIndex();
    }

    CommandRun command(String... arguments) {
        return daemon.runOnData(arguments);
    }

    /** What {@code history} lists with these arguments, in the page's order: the newest first. */
    List<Listed> history(String... arguments) {
        List<String> command = new ArrayList<>(List.of("history", "--json", "--objects"));
        command.addAll(List.of(arguments));
        List<Listed> changes = new ArrayList<>();
        for (String line :
                command(command.toArray(String[]::new)).requireSuccess().out().lines().toList()) {
            changes.add(0, listed(JSON.readTree(line)));
        }
        return changes;
    }

    private static Listed listed(JsonNode change) {
        return new Listed(
                change.get("index").asLong(),
                change.get("firstIndex").asLong(),
                change.get("changeName").asString(),
                Instant.ofEpochMilli(change.get("timeMillis").asLong()),
                change.get("summary")
                        .valueStream()
                        .map(row -> row.get("object").asString() + " " + row.get("what").asString())
                        .toList());
    }

    static List<String> rows(List<Listed> changes) {
        return changes.stream().map(Listed::row).toList();
    }

    /** Reloads the page, as a pasted link does, and waits for its answers. */
    void load(String place) {
        browser.open("about:blank");
        browser.open(SITE + place);
        awaitAnswers();
    }

    /** Goes to a place within the loaded page, as a click on a link does. */
    void go(String place) {
        browser.run(
                """
                if (location.href === arguments[0]) return;
                location.href = arguments[0];
                return new Promise(drawn => addEventListener('hashchange', () => drawn(), { once: true }));
                """,
                SITE + place);
    }

    /** Waits until the page is drawn, and no part of it waits for the node. */
    void awaitAnswers() {
        browser.awaitCount("main > .view:not(:has(.waiting))", 1);
    }

    /** The rows of Changes now. */
    List<String> rowsOfChanges() {
        return browser.strings(
                """
                return [...document.querySelectorAll('.change')].map(row =>
                  row.querySelector('.who').textContent.match(/#\\d+ \\w+$/) + ' '
                    + [...row.querySelectorAll('.summary > span')].map(line => line.textContent).join('; '));
                """);
    }

    /** The rows of the time line of Files now, without the original. */
    List<String> rowsOfTimeLine() {
        return browser.strings(
                """
                return [...document.querySelectorAll('.timeline a:has(.name)')].map(row =>
                  row.querySelector('.who').textContent.match(/#\\d+ \\w+$/) + ' ' + row.querySelector('.name').textContent);
                """);
    }

    /** The exact text of Whole file now; empty if the page shows none. */
    List<String> wholeFile() {
        // WebDriver would change the line ends of a text.
        return browser
                .strings(
                        "return [...document.querySelectorAll('pre.content')].map(pre => JSON.stringify(pre.textContent))")
                .stream()
                .map(quoted -> JSON.readValue(quoted, String.class))
                .toList();
    }

    /** The text or minute in a field now. */
    String field(String name) {
        return (String)
                browser.run("return document.querySelector(`[name=${arguments[0]}]`).value", name);
    }

    /** Picks the minute of a time in a field, whose keys would depend on the locale. */
    void pickMinute(String name, Instant time) {
        browser.run(
                """
                const field = document.querySelector(`[name=${arguments[0]}]`);
                const time = new Date(arguments[1]);
                field.value = new Date(time - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
                field.dispatchEvent(new Event('input', { bubbles: true }));
                """,
                name,
                time.toString());
    }

    /** Fails if a script of the page has failed. A refused request is no failure. */
    void requireNoErrors() {
        assertEquals(
                List.of(),
                browser.errors().stream()
                        .filter(error -> !error.contains("Failed to load resource"))
                        .toList());
    }

    @Override
    public void close() throws IOException {
        try (lan;
                daemon) {
            browser.close();
        }
    }
}
