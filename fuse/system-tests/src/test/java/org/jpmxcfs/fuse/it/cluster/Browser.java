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
import java.util.logging.Level;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.chromium.HasCdp;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.remote.Augmenter;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * Debian's Chromium on a host of the network, without a window. What it is asked for it waits for.
 */
final class Browser implements AutoCloseable {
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
    static void requireInstalled() {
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
    static Browser behind(List<String> entering, Path directory) throws IOException {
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
    void open(String address) {
        driver.get(address);
    }

    /** Clicks what this CSS selector finds, as soon as that is possible. */
    void click(String selector) {
        patiently(
                "click on " + selector,
                () -> {
                    driver.findElement(By.cssSelector(selector)).click();
                    return true;
                });
    }

    /** Types into what this CSS selector finds, instead of what is there. */
    void type(String selector, String text) {
        patiently(
                "type into " + selector,
                () -> {
                    WebElement field = driver.findElement(By.cssSelector(selector));
                    field.clear();
                    field.sendKeys(text);
                    return true;
                });
    }

    /** Waits until something that this CSS selector finds shows this text. */
    void awaitText(String selector, String text) {
        patiently(
                selector + " shows '" + text + "'",
                () ->
                        driver.findElements(By.cssSelector(selector)).stream()
                                .anyMatch(e -> e.getText().contains(text)));
    }

    /** Waits until nothing that this CSS selector finds shows this text any more. */
    void awaitNoText(String selector, String text) {
        patiently(
                selector + " no longer shows '" + text + "'",
                () ->
                        driver.findElements(By.cssSelector(selector)).stream()
                                .noneMatch(e -> e.getText().contains(text)));
    }

    /** Keeps a picture of what it shows in {@code target/screenshots}. */
    void photograph(String name) throws IOException {
        Files.createDirectories(PICTURES);
        Files.write(PICTURES.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    /** Shows pages as somebody with this screen and these colours sees them. */
    void imitate(int width, int height, String colours) {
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
    void block(String... patterns) {
        screen.executeCdpCommand("Network.enable", Map.of());
        screen.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
    }

    /** Moves it to the zone in which it is noon, so that no day ends while it runs. */
    void imitateNoon() {
        int hoursWest = LocalTime.now(ZoneOffset.UTC).getHour() - 12;
        screen.executeCdpCommand(
                "Emulation.setTimezoneOverride",
                Map.of("timezoneId", String.format(Locale.ROOT, "Etc/GMT%+d", hoursWest)));
    }

    /** How wide the page is, in pixels: more than the screen when it has to be moved sideways. */
    long contentWidth() {
        return (Long) driver.executeScript("return document.documentElement.scrollWidth");
    }

    /** What went wrong on pages since this was last asked. */
    List<String> errors() {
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
