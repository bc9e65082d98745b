package dev.gramme.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;

/**
 * The path below which a reverse proxy serves this node, such as {@code /store}. The proxy takes it off each request,
 * and names it in {@code X-Forwarded-Prefix}. If the operator has said that the proxy is trusted
 * ({@code quarkus.http.proxy}), Quarkus adds the prefix to {@code request.uri()} again, but not to
 * {@code request.path()}. This class takes the difference between the two as the prefix, so it ignores the header of a
 * proxy that is not trusted.
 */
public final class ForwardedPrefix {
    private ForwardedPrefix() {}

    /** Returns the address at which the client of this request finds a path of this node. */
    public static String before(String path, RoutingContext http) {
        return of(http.request()) + path;
    }

    /** Returns the request's URI as the proxy sent it. */
    static String takenOff(HttpServerRequest request) {
        return request.uri().substring(of(request).length());
    }

    private static String of(HttpServerRequest request) {
        return request.getHeader(HeaderNames.FORWARDED_PREFIX) == null
                ? ""
                : request.uri().substring(0, Math.max(0, request.uri().indexOf(request.path())));
    }
}
