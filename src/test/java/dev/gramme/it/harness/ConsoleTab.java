package dev.gramme.it.harness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementClickInterceptedException;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A tab of Chromium in which a test uses the console as people do. It waits for what it is to see or to click. */
public final class ConsoleTab implements AutoCloseable {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ChromeDriver driver;

    private ConsoleTab(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Skips a test if there is no Chromium. In CI the test fails instead. */
    public static void requireChromium() {
        Prerequisites.require(
                Files.isExecutable(CHROMIUM) && Files.isExecutable(DRIVER),
                "needs " + CHROMIUM + " and " + DRIVER + " (apt-get install chromium chromium-driver)");
    }

    /**
     * @param downloads the directory for files that the page saves
     * @param trusted files with the certificates of servers that the browser accepts, although it lacks their CA
     */
    public static ConsoleTab start(Path downloads, Path... trusted) {
        ChromeOptions options = new ChromeOptions();
        if (trusted.length > 0) {
            options.addArguments("--ignore-certificate-errors-spki-list="
                    + Stream.of(trusted).map(ConsoleTab::hashOfKey).collect(Collectors.joining(",")));
        }
        // Selenium would download a browser and a driver if it did not get both paths.
        options.setBinary(CHROMIUM.toFile());
        options.addArguments(
                "--headless=new", "--window-size=1300,1000", "--disable-dev-shm-usage", "--hide-scrollbars");
        // The browser itself asks nobody either, such as for updates.
        options.addArguments("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox");
        }
        options.setExperimentalOption("prefs", Map.of("download.default_directory", downloads.toString()));
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        logs.enable(LogType.PERFORMANCE, Level.ALL);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(DRIVER.toFile())
                .usingAnyFreePort()
                .build();
        return new ConsoleTab(new ChromeDriver(service, options));
    }

    private static String hashOfKey(Path certificate) {
        try (InputStream in = Files.newInputStream(certificate)) {
            PublicKey key = CertificateFactory.getInstance("X.509")
                    .generateCertificate(in)
                    .getPublicKey();
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens a view of the console at this address. */
    public void open(String console, String view, String... query) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < query.length; i += 2) {
            parts.add(query[i] + "=" + URLEncoder.encode(query[i + 1], StandardCharsets.UTF_8));
        }
        driver.get(console + "#/" + view + (parts.isEmpty() ? "" : "?" + String.join("&", parts)));
        // Within the console, the page learns of the new address from an event that may still be queued.
        driver.executeAsyncScript("setTimeout(arguments[0])");
    }

    /** Runs a script at the start of each page from now on. */
    public void runInEachPage(String script) {
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    }

    /** Leaves the console, so that the next view loads it anew. */
    public void leave() {
        driver.get("about:blank");
    }

    /** Empties the browser's cache, and makes room to record the files of a page as well as its many requests. */
    public void forgetFiles() {
        driver.executeCdpCommand("Network.clearBrowserCache", Map.of());
        runInEachPage("performance.setResourceTimingBufferSize(10000)");
    }

    /** @param pixels 0 for the width of the window */
    public void setWidth(int pixels) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", pixels, "height", 0, "deviceScaleFactor", 0, "mobile", false));
    }

    /** Returns a PNG of the page, from its top to the end of this element. */
    public byte[] screenshot(String downTo) {
        // The charts follow a new width in the next frame.
        driver.executeAsyncScript("requestAnimationFrame(() => requestAnimationFrame(arguments[0]))");
        Object clip = run(
                "return {x: 0, y: 0, scale: 1, width: innerWidth, height:"
                        + " Math.ceil(scrollY + document.querySelector(arguments[0]).getBoundingClientRect().bottom) + 10}",
                downTo);
        Map<String, Object> picture =
                driver.executeCdpCommand("Page.captureScreenshot", Map.of("clip", clip, "captureBeyondViewport", true));
        return Base64.getDecoder().decode((String) picture.get("data"));
    }

    public void reload() {
        driver.navigate().refresh();
    }

    public void signIn(String secret) {
        type("#secret", secret);
        click("#sign-in button");
    }

    /** Waits until an element shows this text, perhaps among other text. */
    public void see(String css, String text) {
        with(css, text, element -> {});
    }

    /** Waits until there is no such element. */
    public void seeNo(String css) {
        Awaitility.await("no " + css)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> count(css) == 0);
    }

    public void click(String css) {
        click(css, "");
    }

    public void click(String css, String text) {
        with(css, text, element -> {
            // The driver would not scroll to an element that lies beneath the sticky header.
            driver.executeScript("arguments[0].scrollIntoView({block: 'center', inline: 'nearest'})", element);
            element.click();
        });
    }

    /** Replaces what is in a field. */
    public void type(String css, String text) {
        with(css, "", field -> {
            field.clear();
            field.sendKeys(text);
        });
    }

    public void choose(String css, Path file) {
        with(css, "", field -> field.sendKeys(file.toString()));
    }

    /** Does something with the first visible element that has this text. The page may draw it anew meanwhile. */
    private void with(String css, String text, Consumer<WebElement> action) {
        // While the next page loads, the previous one is still there.
        By current = By.cssSelector(":is(" + css + "):not(main[aria-busy], main[aria-busy] *)");
        try {
            Awaitility.await(css + " with the text " + text)
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    // A message above the page may cover the element for some seconds.
                    .ignoreExceptionsMatching(e -> e instanceof StaleElementReferenceException
                            || e instanceof ElementClickInterceptedException)
                    .until(() -> {
                        for (WebElement element : driver.findElements(current)) {
                            if (element.isDisplayed() && element.getText().contains(text)) {
                                action.accept(element);
                                return true;
                            }
                        }
                        return false;
                    });
        } catch (org.awaitility.core.ConditionTimeoutException timeout) {
            throw new AssertionError(timeout.getMessage() + "\n" + address() + "\n" + text("body"), timeout);
        }
    }

    public int count(String css) {
        return driver.findElements(By.cssSelector(css)).size();
    }

    /** Returns the visible text of the first such element. */
    public String text(String css) {
        return driver.findElement(By.cssSelector(css)).getText();
    }

    /** Returns the text of each such element. */
    public List<String> texts(String css) {
        Object all = run("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent.trim())", css);
        return ((List<?>) all).stream().map(String::valueOf).toList();
    }

    /** Returns what is in a field. */
    public String valueOf(String css) {
        return String.valueOf(driver.findElement(By.cssSelector(css)).getDomProperty("value"));
    }

    public String address() {
        return String.valueOf(driver.getCurrentUrl());
    }

    /** Runs a function's body in the page. */
    public Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /**
     * Returns what went wrong since the last call: the errors and warnings of the browser's console, which also tell of
     * violations of the page's policy, and requests to other addresses than the page's own.
     */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (LogEntry entry : driver.manage().logs().get(LogType.BROWSER)) {
            if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
                problems.add(entry.getMessage());
            }
        }
        for (LogEntry entry : driver.manage().logs().get(LogType.PERFORMANCE)) {
            JsonNode event = Values.json(entry.getMessage()).path("message");
            JsonNode request = event.path("params");
            String url = request.path("request").path("url").asText();
            // Only the user opens pages, or the console when its node is gone.
            if (event.path("method").asText().equals("Network.requestWillBeSent")
                    && !request.path("type").asText().equals("Document")
                    && !isOwn(url, request.path("documentURL").asText())) {
                problems.add("request to " + url);
            }
        }
        return problems;
    }

    private static boolean isOwn(String url, String page) {
        return !url.startsWith("http")
                || URI.create(url).getAuthority().equals(URI.create(page).getAuthority());
    }

    @Override
    public void close() {
        driver.quit();
    }
}
