package org.jpmxcfs.fuse.it.cluster;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.Level;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.chromium.HasCdp;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.remote.Augmenter;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * Debian's Chromium on a host of the network, without a window. What it is asked for it waits for.
 */
public final class Browser implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final Path PICTURES = Path.of("target/screenshots");

    private static final List<String> ARGUMENTS =
            List.of(
                    "--headless",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-quic",
                    "--no-first-run",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--hide-scrollbars",
                    "--window-size=1280,900");

    private final ChromeDriverService service;
    private final RemoteWebDriver driver;
    private final HasCdp screen;

    private Browser(ChromeDriverService service, ChromeOptions options) throws IOException {
        this.service = service;
        service.start();
        driver = open(service.getUrl(), options);
        screen = (HasCdp) new Augmenter().augment(driver);
    }

    /** A browser has a minute to start, which a busy machine may not have for it. */
    private static RemoteWebDriver open(URL service, ChromeOptions options) {
        AtomicReference<RemoteWebDriver> opened = new AtomicReference<>();
        patiently(
                "a browser",
                () -> {
                    opened.set(new RemoteWebDriver(service, options, false));
                    return true;
                });
        return opened.get();
    }

    /** Where there is no Chromium the test is skipped, but fails in continuous integration. */
    public static void requireInstalled() {
        Prerequisites.requireProgram(PROGRAM.toString(), "chromium");
        Prerequisites.requireProgram(DRIVER.toString(), "chromium-driver");
    }

    /**
     * Starts it where its loopback is the host's. Its driver stays outside and speaks to it through
     * a pipe.
     *
     * @param directory for its profile; is made
     */
    static Browser on(Lan.Host host, Path directory) throws IOException {
        return behind(host.entering(), directory);
    }

    /** The same where a command such as {@code nsenter} runs what follows it. */
    public static Browser behind(List<String> entering, Path directory) throws IOException {
        Files.createDirectories(directory);
        Path program = directory.resolve("chromium-on-host");
        String enter = String.join(" ", entering);
        Files.writeString(program, "#!/bin/sh\nexec " + enter + " " + PROGRAM + " \"$@\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions().setBinary(program.toFile());
        options.addArguments(ARGUMENTS);
        options.addArguments(
                "--remote-debugging-pipe", "--user-data-dir=" + directory.resolve("profile"));
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(new File(DRIVER.toString()))
                        .usingAnyFreePort()
                        .withTimeout(CommandRun.LIMIT)
                        .build();
        return new Browser(service, options);
    }

    /** Goes to an address. */
    public void open(String address) {
        driver.get(address);
    }

    /** Clicks what this CSS selector finds, as soon as that is possible. */
    public void click(String selector) {
        patiently(
                "click on " + selector,
                () -> {
                    driver.findElement(By.cssSelector(selector)).click();
                    return true;
                });
    }

    /** Types into what this CSS selector finds, instead of what is there. */
    public void type(String selector, String text) {
        patiently(
                "type into " + selector,
                () -> {
                    WebElement field = driver.findElement(By.cssSelector(selector));
                    // clear() sends no event 'input', so the page could draw the old text again.
                    field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.BACK_SPACE, text);
                    return true;
                });
    }

    /** Clicks twice in quick succession. */
    public void doubleClick(String selector) {
        patiently(
                "double click on " + selector,
                () -> {
                    new Actions(driver)
                            .doubleClick(driver.findElement(By.cssSelector(selector)))
                            .perform();
                    return true;
                });
    }

    /** Presses keys, wherever the focus is. */
    public void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** The text of each visible element that this CSS selector finds now, in one line. */
    public List<String> texts(String selector) {
        return strings(
                """
                return [...document.querySelectorAll(arguments[0])]
                  .filter(element => element.checkVisibility())
                  .map(element => element.innerText.replace(/\\s+/g, ' ').trim());
                """,
                selector);
    }

    /** Waits until something that this CSS selector finds shows this text. */
    public void awaitText(String selector, String text) {
        await(selector, "shows '" + text + "'", all -> hasPart(all, text));
    }

    /** Waits until nothing that this CSS selector finds shows this text any more. */
    public void awaitNoText(String selector, String text) {
        await(selector, "no longer shows '" + text + "'", all -> !hasPart(all, text));
    }

    /** Waits until this CSS selector finds exactly these texts. */
    public void awaitTexts(String selector, List<String> texts) {
        await(selector, "shows " + texts, texts::equals);
    }

    /** Waits until this CSS selector finds so many elements. */
    public void awaitCount(String selector, int count) {
        await(selector, "is there " + count + " times", all -> all.size() == count);
    }

    private static boolean hasPart(List<String> texts, String part) {
        return texts.stream().anyMatch(text -> text.contains(part));
    }

    private void await(String selector, String what, Predicate<List<String>> condition) {
        AtomicReference<String> seen = new AtomicReference<>();
        patiently(
                () -> "%s %s; %s".formatted(selector, what, seen.get()),
                () -> {
                    List<String> texts = texts(selector);
                    if (condition.test(texts)) {
                        return true;
                    }
                    seen.set(
                            texts.isEmpty()
                                    ? "the page has " + texts("dialog") + texts("main")
                                    : "it has " + texts);
                    return false;
                });
    }

    /** Runs the body of a function in the page, and waits for the promise that it may return. */
    public Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** The same for a script that returns an array of strings. */
    public List<String> strings(String script, Object... arguments) {
        return ((List<?>) run(script, arguments)).stream().map(String.class::cast).toList();
    }

    /** Runs a script in each page that is loaded from now on, before the page's own. */
    public void runInEachPage(String script) {
        screen.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    }

    /** What its address bar shows. */
    public String address() {
        return driver.getCurrentUrl();
    }

    public void reload() {
        driver.navigate().refresh();
    }

    public void back() {
        driver.navigate().back();
    }

    /** Keeps a picture of what it shows in {@code target/screenshots}. */
    public void photograph(String name) throws IOException {
        Files.createDirectories(PICTURES);
        Files.write(PICTURES.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    /** Shows pages as somebody with this screen and these colours sees them. */
    public void imitate(int width, int height, String colours) {
        screen.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        screen.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", colours))));
    }

    /** Lets requests fail whose addresses match one of these patterns, and no others. */
    public void block(String... patterns) {
        screen.executeCdpCommand("Network.enable", Map.of());
        screen.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
    }

    /** Moves it to the zone in which it is noon, so that no day ends while it runs. */
    public void imitateNoon() {
        int hoursWest = LocalTime.now(ZoneOffset.UTC).getHour() - 12;
        screen.executeCdpCommand(
                "Emulation.setTimezoneOverride",
                Map.of("timezoneId", String.format(Locale.ROOT, "Etc/GMT%+d", hoursWest)));
    }

    /** How wide the page is, in pixels: more than the screen when it has to be moved sideways. */
    public long contentWidth() {
        return (Long) driver.executeScript("return document.documentElement.scrollWidth");
    }

    /** What went wrong on pages since this was last asked. */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.SEVERE.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
        service.stop();
    }

    /**
     * The page may draw anew between finding something and using it: then it is looked for again.
     */
    private static void patiently(String what, Callable<Boolean> act) {
        patiently(() -> what, act);
    }

    private static void patiently(Supplier<String> what, Callable<Boolean> act) {
        Until.holds(
                what,
                () -> {
                    try {
                        return act.call();
                    } catch (WebDriverException notNow) {
                        return false;
                    }
                });
    }
}
