package dev.gramme.http;

import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hides the {@code Accept} header from the framework, and keeps it for the resources.
 *
 * <p>The framework refuses a request if it can't parse the header. Clients do send values such as {@code undefined},
 * and only siblings and listings come in more than one format.
 */
public final class AcceptHeader {
    private static final String API = "/v1/";
    private static final String ACCEPT = "gramme.accept";

    private AcceptHeader() {}

    /** Moves the header out of the request. Call this before the framework looks at the request. */
    public static void withhold(RoutingContext http, String uri) {
        if (uri.startsWith(API)) {
            List<String> lines = http.request().headers().getAll(HttpHeaders.ACCEPT);
            if (!lines.isEmpty()) {
                http.put(ACCEPT, String.join(",", lines));
                http.request().headers().remove(HttpHeaders.ACCEPT);
            }
        }
    }

    /** All lines of the header, joined with commas; null if the client sent none. */
    public static @Nullable String of(RoutingContext http) {
        return http.get(ACCEPT);
    }

    /**
     * Whether the client accepts this type by name, and prefers it to JSON or likes both the same. Wildcards mean JSON.
     */
    public static boolean prefers(@Nullable String accept, String type) {
        double weight = accept == null ? 0 : weight(accept, type);
        return weight > 0 && accept != null && weight >= weight(accept, "application/json");
    }

    private static double weight(String accept, String type) {
        for (String range : accept.split(",")) {
            String[] parts = range.split(";", -1);
            if (parts[0].strip().equalsIgnoreCase(type)) {
                for (int i = 1; i < parts.length; i++) {
                    String parameter = parts[i].strip();
                    if (parameter.startsWith("q=")) {
                        return quality(parameter.substring(2));
                    }
                }
                return 1;
            }
        }
        return 0;
    }

    private static double quality(String text) {
        return text.matches("[01](\\.[0-9]{0,3})?") ? Double.parseDouble(text) : 0;
    }
}
