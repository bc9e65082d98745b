package dev.gramme.http.access;

import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.settings.HostNames;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * Protects a cluster that has no access keys, and whose requests {@link AccessFilter} therefore does not authenticate.
 * It serves only connections over loopback, and only under its {@link HostNames}. Others get the health probes and an
 * explanation. {@code --dev} lifts the first rule, and {@code --open} both.
 */
@Singleton
class KeylessGuard {
    private static final Pattern PROBE = Pattern.compile("/q/health(/live|/ready|/started)?/?(\\?.*)?");

    private final AccessKeys keys;
    private final OperationOutcomes outcomes;
    private final NodeConfig config;
    private final boolean servesAnybody;
    private final HostNames names;
    private final Predicate<InetAddress> isLoopback;

    /** Whether other headers may stand in for {@code Host}. */
    private final boolean trustsProxies = ConfigProvider.getConfig()
            .getOptionalValue("quarkus.http.proxy.proxy-address-forwarding", Boolean.class)
            .orElse(false);

    /** The last {@code Host} header that was accepted. Most requests repeat it, and need not parse it again. */
    private volatile @Nullable String acceptedHeader;

    @Inject
    KeylessGuard(AccessKeys keys, OperationOutcomes outcomes, NodeConfig config) {
        this(keys, outcomes, config, InetAddress::isLoopbackAddress);
    }

    KeylessGuard(AccessKeys keys, OperationOutcomes outcomes, NodeConfig config, Predicate<InetAddress> isLoopback) {
        this.isLoopback = isLoopback;
        this.keys = keys;
        this.outcomes = outcomes;
        this.config = config;
        this.servesAnybody = config.servesAnybody();
        this.names = new HostNames(config);
    }

    void registerFilter(@Observes Filters filters) {
        if (!config.get(Settings.OPEN)) {
            filters.register(this::check, KeyPathFilter.PRIORITY + 1);
        }
    }

    private void check(RoutingContext http) {
        NotReadyException starting = null;
        try {
            if (!keys.table().isOpen()) {
                http.next();
                return;
            }
        } catch (NotReadyException e) {
            starting = e;
        }
        Problem problem = problemOf(http.request());
        if (problem == null || PROBE.matcher(KeyPathFilter.uri(http)).matches()) {
            http.next();
        } else if (starting != null) {
            // The node may turn out to have no keys before a later filter looks at them.
            ProblemReply.send(starting, http);
        } else if (http.request().headers().contains("X-Amz-Target")) {
            refuseForDynamoDb(problem, http);
        } else {
            outcomes.refuse(problem.toException(), http);
        }
    }

    private @Nullable Problem problemOf(HttpServerRequest request) {
        if (!servesAnybody && !isOverLoopback(request.connection())) {
            return Problem.of(
                    ProblemKind.NOT_SECURED,
                    "this cluster has no access keys, so the node serves only its own machine");
        }
        // In HTTP/2, the pseudo-header :authority takes precedence.
        String header =
                trustsProxies || request.version() == HttpVersion.HTTP_2 ? null : request.getHeader(HttpHeaders.HOST);
        if (header != null && header.equals(acceptedHeader)) {
            return null;
        }
        String host =
                request.authority() instanceof HostAndPort asked ? asked.host() : request.getHeader(HttpHeaders.HOST);
        if (host != null && !names.accepts(host)) {
            return Problem.of(ProblemKind.UNKNOWN_HOST, host + " is not among this node's --host-names");
        }
        if (header != null) {
            acceptedHeader = header;
        }
        return null;
    }

    /** Asks the socket, because a client can forge the headers of proxies. */
    private boolean isOverLoopback(HttpConnection connection) {
        return ((ConnectionBase) connection).channel().remoteAddress() instanceof InetSocketAddress client
                && isLoopback.test(client.getAddress());
    }

    /** Adds the two members of an error that the AWS SDKs show. */
    private static void refuseForDynamoDb(Problem problem, RoutingContext http) {
        RequestBody.discard(http.request());
        Map<String, String> error = Map.of(
                "__type",
                "com.amazon.coral.service#AccessDeniedException",
                "message",
                problem.detail() + ". " + problem.hint());
        ProblemReply.of(problem, KeyPathFilter.uri(http), error).writeTo(http.response());
    }
}
