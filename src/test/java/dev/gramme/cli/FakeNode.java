package dev.gramme.cli;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.gramme.tools.rest.RestPaths;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An HTTP server in this process that stands in for a node. It answers what a test wants and records the requests. */
public final class FakeNode implements AutoCloseable {
    private static final String OCTETS = "application/octet-stream";

    private static final Map<String, String> OPERATION_HEADERS = Map.of(
            "contentType", "Content-Type",
            "idempotencyKey", "Idempotency-Key",
            "context", "Gramme-Context",
            "ifNoneMatch", "If-None-Match",
            "ttl", "Gramme-TTL",
            "expires", "Gramme-Expires",
            "metadata", "Gramme-Meta");

    private static final Map<String, String> ANSWER_FIELDS =
            Map.of("Gramme-Context", "context", "Gramme-Expires", "expires", "Gramme-Siblings", "siblingCount");

    public final List<Asked> asked = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Function<Asked, Reply> behaviour = ignored -> Reply.of(204, "");

    /** Answers a whole batch, for example by refusing it; null to answer its operations. */
    public volatile Function<Asked, Reply> batches = ignored -> null;

    /** Whether {@link #batches} also gets the PUT of a value, for clients that choose the form by their load. */
    public volatile boolean takesPutsAsBatches;

    /** Answers a command that asks whether a name is that of a table. By default, none is. */
    public volatile Function<String, Reply> tables = name -> Reply.json("{}");

    /** Whether the properties of buckets are refused, as to a key that may not read. Such requests are not recorded. */
    private volatile boolean hidesBuckets;

    public record Asked(String method, String uri, Headers headers, String body) {
        public String header(String name) {
            return headers.getFirst(name);
        }
    }

    /** A response. With status 0 the server closes the connection without one. */
    public record Reply(int status, String type, String body, List<String> headers) {
        public static Reply of(int status, String body, String... headers) {
            return new Reply(status, "text/plain", body, List.of(headers));
        }

        public static Reply json(String body, String... headers) {
            return new Reply(200, "application/json", body, List.of(headers));
        }

        public static Reply bytes(byte[] body, String... headers) {
            return new Reply(200, OCTETS, new String(body, StandardCharsets.ISO_8859_1), List.of(headers));
        }

        public static Reply problem(int status, String kind, String outcome) {
            String body = "{\"type\":\"urn:gramme:problem:" + kind + "\",\"title\":\"It is " + kind
                    + "\",\"detail\":\"so it is\",\"hint\":\"Do something\",\"outcome\":\"" + outcome + "\"}";
            return new Reply(status, "application/problem+json", body, List.of());
        }

        /** A 404 of a key. Only its detail tells whether the key has had a value. */
        public static Reply noValue(String detail, String context) {
            String body = "{\"type\":\"urn:gramme:problem:key-not-found\",\"detail\":\"" + detail + "\"}";
            return new Reply(404, "application/problem+json", body, List.of("Gramme-Context: " + context));
        }

        public static Reply lost() {
            return new Reply(0, "", "", List.of());
        }
    }

    public FakeNode() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    public FakeNode answering(Function<Asked, Reply> wanted) {
        behaviour = wanted;
        return this;
    }

    public FakeNode answering(Reply always) {
        return answering(ignored -> always);
    }

    public FakeNode hidingBuckets() {
        hidesBuckets = true;
        return this;
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public List<String> uris() {
        return asked.stream().map(a -> a.method() + " " + a.uri()).toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Asked request = new Asked(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            Reply reply = route(request);
            if (reply.status() == 0) {
                return;
            }
            exchange.getResponseHeaders().set("Content-Type", reply.type());
            reply.headers()
                    .forEach(h -> exchange.getResponseHeaders()
                            .add(
                                    h.substring(0, h.indexOf(':')),
                                    h.substring(h.indexOf(':') + 1).strip()));
            byte[] body = reply.body()
                    .getBytes(reply.type().equals(OCTETS) ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Reply route(Asked request) {
        if (request.uri().equals("/q/health/live")) {
            // A command sends these whenever an answer is late, as on a busy machine.
            return Reply.json("{}");
        }
        if (request.uri().startsWith("/console/table?")) {
            return tables.apply(request.uri().substring(request.uri().indexOf('=') + 1));
        }
        if (hidesBuckets && request.uri().startsWith("/v1/buckets/")) {
            return Reply.problem(403, "right-missing", "failed");
        }
        if (takesPutsAsBatches
                && request.method().equals("PUT")
                && request.uri().startsWith("/v1/kv/")) {
            return asBatchOfOne(request);
        }
        return request.uri().startsWith("/v1/batch") ? batch(request) : answer(request);
    }

    private Reply asBatchOfOne(Asked put) {
        String[] path = URI.create(put.uri()).getPath().split("/");
        JsonObject operation = JsonObject.of("op", "put", "bucket", path[3], "key", path[4], "text", put.body())
                .put("idempotencyKey", put.header("Idempotency-Key"))
                .put("attempt", put.header("Gramme-Attempt"));
        Reply whole = batches.apply(new Asked(
                "POST", "/v1/batch", put.headers(), JsonArray.of(operation).encode()));
        if (whole == null || !whole.body().startsWith("[")) {
            return whole == null ? answer(put) : whole;
        }
        JsonObject only = new JsonArray(whole.body()).getJsonObject(0);
        return new Reply(
                only.getInteger("status"),
                whole.type(),
                only.getValue("problem", "").toString(),
                whole.headers());
    }

    private Reply answer(Asked request) {
        asked.add(request);
        return behaviour.apply(request);
    }

    /** Answers each operation of a batch as if it had come alone, and records it so. */
    private Reply batch(Asked request) {
        Reply whole = batches.apply(request);
        if (whole != null) {
            return whole;
        }
        JsonArray answers = new JsonArray();
        for (Object each : new JsonArray(request.body())) {
            Reply reply = answer(alone((JsonObject) each));
            if (reply.status() == 0) {
                return reply;
            }
            // A node that only takes writes has no values.
            boolean isMiss =
                    reply.status() == 204 && ((JsonObject) each).getString("op").equals("get");
            JsonObject answer = new JsonObject()
                    .put("status", isMiss ? 404 : reply.status())
                    .put("contentType", reply.type());
            for (String header : reply.headers()) {
                int colon = header.indexOf(':');
                String field = ANSWER_FIELDS.get(header.substring(0, colon));
                if (field != null) {
                    answer.put(field, header.substring(colon + 1).strip());
                }
            }
            if (reply.type().equals("application/problem+json")) {
                answer.put("problem", new JsonObject(reply.body()));
            }
            answers.add(answer.put("text", reply.body()));
        }
        return Reply.json(answers.encode());
    }

    private static Asked alone(JsonObject operation) {
        Headers headers = new Headers();
        OPERATION_HEADERS.forEach((field, header) -> {
            if (operation.containsKey(field)) {
                headers.set(header, String.valueOf(operation.getValue(field)));
            }
        });
        String key = RestPaths.encode(Base64.getDecoder().decode(operation.getString("keyBase64")));
        if (operation.containsKey("sortBase64")) {
            key += "/" + RestPaths.encode(Base64.getDecoder().decode(operation.getString("sortBase64")));
        }
        byte[] value = Base64.getDecoder().decode(operation.getString("base64", ""));
        return new Asked(
                operation.getString("op").toUpperCase(Locale.ROOT),
                "/v1/kv/" + operation.getString("bucket") + "/" + key,
                headers,
                new String(value, StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
