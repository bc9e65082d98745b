package dev.gramme.http.dynamodb.request;

import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.access.AccessFilter;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;

/** Lets the web pages that the operator has named use DynamoDB's API (CORS). Other routes stay closed to them. */
@Singleton
class BrowserOrigins {
    private final List<String> allowed;

    BrowserOrigins(NodeConfig config) {
        this.allowed = config.get(Settings.DYNAMODB_ORIGINS).orElse(List.of());
    }

    void registerFilter(@Observes Filters filters) {
        if (!allowed.isEmpty()) {
            // Before any filter that refuses, because a browser hides a refusal that lacks these headers.
            filters.register(this::filter, KeyPathFilter.PRIORITY + 2);
        }
    }

    private void filter(RoutingContext http) {
        String origin = http.request().getHeader(HttpHeaders.ORIGIN);
        if (origin == null
                || !"/".equals(http.request().path())
                || !(allowed.contains(origin) || allowed.contains("*"))) {
            http.next();
            return;
        }
        http.response()
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, allowed.contains("*") ? "*" : origin)
                .putHeader(
                        HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS,
                        "x-amzn-RequestId,x-amzn-ErrorType,x-amzn-ErrorMessage,Date")
                .putHeader(HttpHeaders.VARY, "Origin");
        if (http.request().method() == HttpMethod.OPTIONS) {
            String method = http.request().getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD);
            http.response()
                    .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, Objects.requireNonNullElse(method, "POST"))
                    .putHeader(
                            HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS,
                            String.join(
                                    ",", http.request().headers().getAll(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS)))
                    .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, "172800")
                    .end();
        } else {
            AccessFilter.allowOrigin(http);
            http.next();
        }
    }
}
