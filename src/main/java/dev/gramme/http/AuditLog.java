package dev.gramme.http;

import dev.gramme.api.access.AuditEntries;
import dev.gramme.http.access.Routes;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.FollowedChange;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line of JSON for each change that an operator makes and for each refused request, in the log category {@code
 * gramme.audit}: when, who, what, from where, and the status of the answer. It never contains values or secrets, nor
 * the names of keys under which values are stored.
 */
@ApplicationScoped
public class AuditLog implements MeterBinder {
    private static final Logger LOG = Logger.getLogger("gramme.audit");
    private static final String DETAIL = "gramme.audit-detail";

    /** The status of a change whose client has left before the answer. The change may still be made. */
    private static final int UNANSWERED = 0;

    /** Unauthenticated clients choose paths and names, and could fill the log with long ones. */
    private static final int MAX_CHARACTERS = 200;

    /** The number of lines that the node remembers, and the longest body of a change in them. */
    private static final int REMEMBERED = 200;

    private static final int MAX_REMEMBERED_BODY_BYTES = 1_000;

    private final Routes routes = new Routes();
    /** Limits the lines about refused requests of all unauthenticated senders together. */
    private final RefusalBudget ofStrangers = new RefusalBudget(System.nanoTime());

    private final ArrayDeque<AuditEntries.Entry> latest = new ArrayDeque<>();
    private final RepeatedSteps steps = new RepeatedSteps();
    private final LongAdder refusedCredentials = new LongAdder();
    private final LongAdder refusedPermissions = new LongAdder();

    /** The metrics also count the refusals that the log leaves out. */
    @Override
    public void bindTo(MeterRegistry registry) {
        Map.of("credentials", refusedCredentials, "permission", refusedPermissions)
                .forEach((reason, count) -> FunctionCounter.builder("gramme.access.refused", count, LongAdder::sum)
                        .description("Requests refused for missing or invalid credentials, or a missing permission")
                        .tag("reason", reason)
                        .register(registry));
    }

    /** Remembers the body of a request that changes something, for its line. It must never contain a secret. */
    public static void describe(RoutingContext http, Bytes body) {
        http.put(DETAIL, body);
    }

    /** Writes a line about a change as soon as its answer was sent, or its client has left. */
    public void logWhenAnswered(RoutingContext http) {
        http.addEndHandler(ended -> {
            // A response has the status 200 until it gets another one.
            int status = http.response().headWritten() ? http.response().getStatusCode() : UNANSWERED;
            if (!steps.isRepeated(sender(http), http.normalizedPath(), status, System.nanoTime())) {
                write(http, line(http, status));
            }
        });
    }

    /**
     * Writes a line about a refused request. If its client has had too many, the next line says how many were left out.
     *
     * @param why the detail of the refusal
     */
    public void logRefusal(RoutingContext http, int status, String why) {
        Client client = Client.of(http);
        count(status, client != null);
        // Negative if this refusal gets no line; otherwise the number of those that got none since the last line.
        long leftOut = (client == null ? ofStrangers : client.refusals()).take(System.nanoTime());
        if (leftOut >= 0) {
            JsonObject line = line(http, status).put("why", bounded(why));
            write(http, leftOut == 0 ? line : line.put("refusalsLeftOut", leftOut));
        }
    }

    private void count(int status, boolean isAuthenticated) {
        switch (status) {
            case 401 -> refusedCredentials.increment();
            case 403 -> refusedPermissions.increment();
            // DynamoDB's API has one status for both.
            case 400 -> (isAuthenticated ? refusedPermissions : refusedCredentials).increment();
            default -> {}
        }
    }

    /**
     * Writes a line about a ring change that no request has caused. With {@code --follow}, nodes join and leave by
     * themselves, to match the size of a Kubernetes StatefulSet or a number in a file.
     */
    void logFollowed(@Observes FollowedChange change) {
        JsonObject detail =
                new JsonObject().put("plan", change.plan()).put("changes", String.join(", ", change.changes()));
        JsonObject line = new JsonObject()
                .put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("who", change.source())
                .put("what", change.plan().isEmpty() ? "POST /v1/cluster/cancel" : "POST /v1/cluster/commit")
                .put("status", 200)
                .put("detail", detail);
        write(line, detail);
    }

    /** The lines since the node's start, the newest first, but not more than it remembers. */
    public List<AuditEntries.Entry> latest() {
        synchronized (latest) {
            return List.copyOf(latest);
        }
    }

    private void write(RoutingContext http, JsonObject line) {

        Bytes body = http.get(DETAIL);
        JsonObject detail =
                body == null || body.size() > MAX_REMEMBERED_BODY_BYTES ? null : line.getJsonObject("detail");
        write(line, detail);
    }

    /** @param detail the part of the line that is short enough to remember */
    private void write(JsonObject line, @Nullable JsonObject detail) {
        LOG.info(line.encode());
        AuditEntries.Entry entry = new AuditEntries.Entry(
                line.getString("time"),
                line.getString("who"),
                line.getString("what"),
                line.getString("from"),
                line.getInteger("status"),
                line.getString("why"),
                line.getLong("refusalsLeftOut"),
                detail == null ? null : detail.getMap());
        synchronized (latest) {
            latest.addFirst(entry);
            if (latest.size() > REMEMBERED) {
                latest.removeLast();
            }
        }
    }

    private JsonObject line(RoutingContext http, int status) {
        Client client = Client.of(http);
        JsonObject line = new JsonObject()
                .put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("who", client == null ? null : bounded(client.name()))
                .put("what", bounded(http.request().method() + " " + path(http)))
                .put("from", from(http))
                .put("status", status);
        Bytes body = http.get(DETAIL);
        // The body of a refused change may be anything.
        return body == null || body.isEmpty() || status >= 400
                ? line
                : line.put("detail", new JsonObject(Buffer.buffer(body.array())));
    }

    private static String bounded(String text) {
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
    }

    /** The path without its query and without a value's key, which may say something about a person. */
    private String path(RoutingContext http) {
        KeyPath key = KeyPathFilter.find(http);
        return key == null
                ? routes.withoutKey(http.normalizedPath())
                : key.area() + key.bucket() + (key.name() == null ? "" : "/…");
    }

    private static @Nullable String from(RoutingContext http) {
        SocketAddress address = http.request().remoteAddress();
        return address == null ? null : address.toString();
    }

    private static String sender(RoutingContext http) {
        Client client = Client.of(http);
        SocketAddress address = http.request().remoteAddress();
        return (client == null ? "" : client.name()) + "@" + (address == null ? "" : address.host());
    }

    /**
     * Recognises the further requests of an operation that already has its line: the pages of a restore,
     * and the steps of a backup's snapshot.
     */
    private static final class RepeatedSteps {
        /** After a longer pause, a request begins a new operation. */
        private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

        private static final int MAX_OPERATIONS = 16;

        /** By client and path, the time of the last request. The oldest comes first. */
        private final LinkedHashMap<List<String>, Long> lastNanos = new LinkedHashMap<>();

        /** A request that has failed is never a repetition. */
        synchronized boolean isRepeated(String client, String path, int status, long nowNanos) {
            if (status != 200 || !(path.equals("/v1/restore") || path.startsWith("/v1/backups/snapshots/"))) {
                return false;
            }
            Long before = lastNanos.putLast(List.of(client, path), nowNanos);
            if (lastNanos.size() > MAX_OPERATIONS) {
                lastNanos.pollFirstEntry();
            }
            return before != null && nowNanos - before < PAUSE_NANOS;
        }
    }
}
