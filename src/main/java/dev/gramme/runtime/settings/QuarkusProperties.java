package dev.gramme.runtime.settings;

import dev.gramme.transport.HostAndPort;
import io.quarkus.runtime.configuration.MemorySize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Translates a node's settings into the system properties that configure Quarkus, the framework that serves its HTTP
 * API. They must be set before Quarkus starts. They consist of the settings themselves, and of what follows from them
 * for Quarkus, such as ports, TLS and size limits.
 */
public final class QuarkusProperties {
    /** The name of the REST API's certificate in Quarkus's TLS registry. */
    public static final String TLS_CONFIGURATION = "gramme";

    /** How long a stopping node still takes requests, so that load balancers and clients notice. */
    private static final Duration MAX_SHUTDOWN_DELAY = Duration.ofSeconds(2);

    /** The properties and variables that name log files, such as the audit log. */
    private static final Pattern LOG_FILE = Pattern.compile("(?i)quarkus[._]log[._].*[._]path$");

    private static final String CACHE_DIRECTORY = "quarkus.vertx.cache-directory";

    private static final int LEAST_HEADER_BYTES = 32 << 10;
    private static final int LEAST_LINE_BYTES = 16 << 10;

    private final SortedMap<String, String> properties = new TreeMap<>();
    private final NodeConfig config;
    private final SortedMap<String, String> fromFile;

    /** @param fromFile properties in the settings file */
    public QuarkusProperties(NodeConfig config, SortedMap<String, String> fromFile) {
        this.config = config;
        this.fromFile = fromFile;
        fromFile.forEach((name, value) -> {
            if (!isSet(name)) {
                properties.put(name, value);
            }
        });
        List.of(properties, System.getProperties(), System.getenv()).forEach(QuarkusProperties::checkLogFiles);
        addQuarkusProperties();
        for (Setting<?> setting : Settings.all()) {
            // An empty property hides the environment, and tells the node that nobody has chosen the default.
            properties.put(
                    setting.property(),
                    config.isGiven(setting) ? config.describe(setting).text() : "");
        }
        // The REST resource reads keys from the raw request line and answers invalid ones with a problem document.
        // Vert.x would answer with a bare 400, and its check costs time for each request.
        properties.put("vertx.disableURIValidation", "true");
        // A client of TLS 1.2 could make a node sign again and again on one connection.
        properties.put("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    /** Returns the properties in the file that get another value from the node's settings. */
    public List<String> overridden() {
        return fromFile.entrySet().stream()
                .filter(line -> properties.get(line.getKey()) instanceof String value
                        && !value.strip().equals(line.getValue().strip()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void checkLogFiles(Map<?, ?> source) {
        source.forEach((name, value) -> {
            if (LOG_FILE.matcher(name.toString()).find()) {
                try {
                    LocalPath.require(value.toString());
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(name + " " + e.getMessage(), e);
                }
            }
        });
    }

    private void addQuarkusProperties() {
        HostAndPort http = config.get(Settings.HTTP);
        derive("quarkus.http.host", Settings.HTTP, http.host());
        derive("quarkus.http.port", Settings.HTTP, http.port());
        if (config.isGiven(Settings.TLS) || config.isGiven(Settings.HTTP_TLS)) {
            addTls(http.port());
        }
        derive(
                "quarkus.log.console.json.enabled",
                Settings.LOG_FORMAT,
                config.get(Settings.LOG_FORMAT) == LogStyle.JSON);
        addTracing();
        int eventLoops = config.get(Settings.EVENT_LOOPS);
        derive(
                "quarkus.vertx.event-loops-pool-size",
                Settings.EVENT_LOOPS,
                eventLoops > 0 ? eventLoops : Math.max(2, Runtime.getRuntime().availableProcessors()));
        // Gramme's own limits come first, and say what is wrong. Percent-encoding makes three bytes of one.
        makeRoom("quarkus.http.limits.max-header-size", Settings.LIMITS_METADATA_BYTES, 1, LEAST_HEADER_BYTES);
        // The URL of a range query holds a key and two sort keys.
        makeRoom("quarkus.http.limits.max-initial-line-length", Settings.LIMITS_KEY_BYTES, 3, LEAST_LINE_BYTES);
        // A stopping node at first still takes requests, but closes each connection after its response. Then it waits
        // for the requests in flight.
        Duration all = config.get(Settings.DRAIN_TIMEOUT);
        Duration delay = Collections.min(List.of(all.dividedBy(4), MAX_SHUTDOWN_DELAY));
        derive("quarkus.shutdown.delay", Settings.DRAIN_TIMEOUT, delay);
        derive("quarkus.shutdown.timeout", Settings.DRAIN_TIMEOUT, all.minus(delay));
    }

    /**
     * OpenTelemetry's SDK also reads the variables OTEL_*, which may be meant for other programs on this machine. They
     * must not enable it, or keep the node from starting by naming a part that it lacks.
     */
    private void addTracing() {
        String isDisabled = String.valueOf(!config.isGiven(Settings.OTLP_ENDPOINT));
        properties.put("quarkus.otel.sdk.disabled", isDisabled);
        properties.put("otel.sdk.disabled", isDisabled);
        properties.put("otel.propagators", "tracecontext");
        properties.put("otel.traces.exporter", "cdi");
        properties.put("otel.metrics.exporter", "none");
        properties.put("otel.logs.exporter", "none");
    }

    /**
     * Sets a limit of the HTTP server high enough for Gramme's own {@code limit}, unless the user has set it.
     *
     * @param times how many values of that size a request may hold
     * @param least the lowest limit to set, in bytes
     */
    private void makeRoom(String property, Setting<MemorySize> limit, int times, int least) {
        if (!isSet(property) && !properties.containsKey(property)) {
            long bytes = 3L * times * config.get(limit).asLongValue() + least / 2;
            properties.put(property, Long.toString(Math.clamp(bytes, least, Integer.MAX_VALUE)));
        }
    }

    /** Lets {@code https} take the place of {@code http}, which gets another port or none. */
    private void addTls(int port) {
        properties.put("quarkus.http.tls-configuration-name", TLS_CONFIGURATION);
        properties.put("quarkus.http.ssl-port", String.valueOf(port));
        Optional<Integer> plain = config.get(Settings.PLAIN_HTTP_PORT);
        properties.put("quarkus.http.insecure-requests", plain.isPresent() ? "enabled" : "disabled");
        plain.ifPresent(other -> properties.put("quarkus.http.port", String.valueOf(other)));
        if (config.isGiven(Settings.CLIENT_CA)) {
            // TLS accepts any client certificate. Whether it counts is decided for each request; see
            // ClientCertificateRequest.
            properties.put("quarkus.tls." + TLS_CONFIGURATION + ".trust-all", "true");
        }
    }

    /** Sets a property of Quarkus that follows from a setting, unless the user gave only the property. */
    private void derive(String property, Setting<?> setting, Object value) {
        if (config.isGiven(setting) || !isSet(property) && !properties.containsKey(property)) {
            properties.put(property, value.toString());
        }
    }

    private static boolean isSet(String property) {
        return System.getProperty(property) != null
                || System.getenv(property.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT)) != null;
    }

    /**
     * Names a private directory for the pages at {@code /q/swagger-ui}, which Vert.x creates, and deletes at the end.
     * Turns the pages off if temporary files can't be written, as in a read-only container, because Vert.x would refuse
     * to start.
     *
     * @return whether the pages are served
     */
    public boolean servePagesFrom(Path temporaryFiles) {
        if (Files.isDirectory(temporaryFiles) && Files.isWritable(temporaryFiles)) {
            if (!isSet(CACHE_DIRECTORY)) {
                // By default all users share one parent directory, and its creator's umask may lock the others out.
                Path own = temporaryFiles.resolve("gramme-pages-" + UUID.randomUUID());
                properties.putIfAbsent(CACHE_DIRECTORY, own.toString());
            }
            return true;
        }
        properties.put("quarkus.vertx.caching", "false");
        properties.put("quarkus.vertx.classpath-resolving", "false");
        return false;
    }

    public SortedMap<String, String> asMap() {
        return Collections.unmodifiableSortedMap(properties);
    }

    /** Sets them as system properties of this process. */
    public void set() {
        properties.forEach(System::setProperty);
    }
}
