package dev.gramme.http.tracing;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the settings of {@link OtlpExport} from Quarkus's properties and OpenTelemetry's standard variables. */
final class ExporterSettings {
    static final String PROPERTIES = "quarkus.otel.exporter.otlp.";

    /** The later one takes precedence. */
    private static final List<String> HEADER_VARIABLES =
            List.of("OTEL_EXPORTER_OTLP_HEADERS", "OTEL_EXPORTER_OTLP_TRACES_HEADERS");

    private static final Pattern IGNORED = Pattern.compile(
            "(?i)OTEL_(SDK_DISABLED|PROPAGATORS|TRACES_EXPORTER|EXPORTER_OTLP_(?!(TRACES_)?HEADERS|METRICS|LOGS).*)"
                    + "|quarkus.otel.exporter.otlp.(?!headers|trust.cert.certs).*");

    private ExporterSettings() {}

    /**
     * Returns the headers for the collector. Only the values in the variables are percent-encoded.
     *
     * @param ofProperty each as NAME=VALUE; these take precedence
     */
    static Map<String, String> headers(List<String> ofProperty, Map<String, String> environment) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String variable : HEADER_VARIABLES) {
            for (String header : environment.getOrDefault(variable, "").split(",", -1)) {
                if (!header.isBlank()) {
                    add(decode(header), variable, headers);
                }
            }
        }
        ofProperty.forEach(header -> add(header, PROPERTIES + "headers", headers));
        return headers;
    }

    /** A plus sign stays, as Base64 needs it. So does a percent sign that begins no escape. */
    private static String decode(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static void add(String header, String source, Map<String, String> headers) {
        String[] parts = header.strip().split("\\s*=\\s*", 2);
        if (parts.length < 2 || !parts[0].matches("[\\w.-]+")) {
            throw new IllegalArgumentException(source + " must be NAME=VALUE, separated by commas");
        }
        headers.put(parts[0], parts[1]);
    }

    /** Whether this variable or property is meant to configure the export of traces, but has no effect. */
    static boolean isIgnored(String name) {
        return IGNORED.matcher(name).matches();
    }
}
