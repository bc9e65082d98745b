package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.AuditLog;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.Client;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.access.AccessFilter;
import dev.gramme.http.access.Routes;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Compression;
import dev.gramme.http.dynamodb.request.Explanations;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.Signature;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.RequestJson;
import dev.gramme.model.table.RequestTypes;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.UsedTables;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of DynamoDB's API. All its requests are {@code POST /}, and the header {@code X-Amz-Target} names the
 * operation.
 *
 * <p>The endpoint reads the body, verifies the {@link Signature} if the cluster has access keys, parses the JSON into a
 * {@link Call}, and hands that to the {@link Operations} bean that offers the operation. Failures become errors in
 * AWS's format. The web console reaches the same operations on a second route, with the credentials of the REST API.
 */
@ApplicationScoped
public class Endpoint {
    private static final List<String> TARGETS = List.of("DynamoDB_20120810.", "DynamoDBStreams_20120810.");
    private static final int IDEMPOTENCY_KEY_BYTES = 16;
    private static final String DEFAULT_REGION = "us-east-1";
    private static final Set<String> WITHOUT_ANSWER = Set.of("TagResource", "UntagResource");

    private final Map<String, Function<Call, Uni<ObjectNode>>> operations = new HashMap<>();
    private final boolean isOn;
    private final AccessKeys keys;
    private final AccessFilter access;
    private final AuditLog auditLog;
    private final RequestRunner requestRunner;
    private final RestLimits limits;
    private final IdempotencyKeys idempotencyKeys;
    private final Tables tables;

    Endpoint(
            NodeConfig config,
            AccessKeys keys,
            AccessFilter access,
            AuditLog auditLog,
            RequestRunner requestRunner,
            RestLimits limits,
            IdempotencyKeys idempotencyKeys,
            Tables tables,
            Instance<Operations> groups) {
        this.isOn = config.get(Settings.DYNAMODB);
        this.keys = keys;
        this.access = access;
        this.auditLog = auditLog;
        this.requestRunner = requestRunner;
        this.limits = limits;
        this.idempotencyKeys = idempotencyKeys;
        this.tables = tables;
        if (isOn) {
            groups.forEach(group -> operations.putAll(group.byName()));
        }
    }

    void addRoute(@Observes Router router) {
        router.post("/").handler(this::handle);
        router.post(Routes.TABLES_OF_CONSOLE).handler(this::handle);
        router.get(Routes.TABLE_BY_NAME).handler(this::lookUp);
        if (isOn) {
            router.get("/")
                    .handler(http -> http.response()
                            .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain")
                            .end("healthy: " + Signature.hostOf(http.request())));
        }
    }

    /** Precedes the requests of most commands, so it counts toward no metric or rate limit, and asks no other node. */
    private void lookUp(RoutingContext http) {
        String name = http.queryParam("name").stream().findFirst().orElse("");
        ObjectNode answer = Replies.object();
        try {
            if (Call.maySee(Client.of(http), name) && tables.find(name) instanceof StoredTable found) {
                answer.put("bucket", found.bucket().bucket())
                        .put(
                                "table",
                                StoredItems.bytes(found.table().definition()).text());
            }
        } catch (NotReadyException starting) {
            ProblemReply.send(starting, http);
            return;
        }
        http.response()
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                .end(StoredItems.bytes(answer).text());
    }

    private void handle(RoutingContext http) {
        String name = operationIn(targetOf(http.request()));
        requestRunner
                .runDynamoDb(operations.containsKey(name) ? name : "unknown", http, () -> readAndAnswer(http))
                .subscribe()
                .with(
                        reply -> {
                            // An answer on a closed connection would begin the next pipelined request.
                            if (!http.response().closed()) {
                                reply.writeTo(http.response());
                            }
                        },
                        http::fail);
    }

    private Uni<Reply> readAndAnswer(RoutingContext http) {
        // If the API is off, the body is read only to be refused.
        int maxBytes = isOn ? RequestJson.MAX_BYTES : 1 << 20;
        return Uni.createFrom()
                .deferred(() -> RequestBody.read(http, maxBytes, limits.bodyMillis(), ProblemKind.BODY_TOO_LARGE))
                .chain(body -> answer(http, body))
                .onFailure()
                .recoverWithItem(failure -> refuse(http, failure));
    }

    private static String targetOf(HttpServerRequest request) {
        return Objects.requireNonNullElse(request.getHeader("X-Amz-Target"), "");
    }

    /** Returns an empty name if the target belongs to another service. */
    private static String operationIn(String target) {
        int name = target.indexOf('.') + 1;
        return TARGETS.contains(target.substring(0, name)) ? target.substring(name) : "";
    }

    private Uni<Reply> answer(RoutingContext http, Bytes body) {
        if (!isOn) {
            throw new Refusal(
                    Refusal.Kind.UNKNOWN_OPERATION,
                    "This node does not serve DynamoDB's API. Start it with --dynamodb.");
        }
        if (Client.of(http) != null) {
            // On the console's route, AccessFilter has authenticated the client, and RequestRunner counts its request.
            return begin(http, body, Client.of(http), /* signature= */ null);
        }
        Signature signature = Signature.parse(http.request().getHeader(HttpHeaders.AUTHORIZATION));
        // An open cluster ignores the signature, except for the region in it.
        Client client = keys.table().isOpen() ? null : signer(http, signature, body);
        if (client == null) {
            return begin(http, body, /* client= */ null, signature);
        }
        // The client was unknown when RequestRunner began, because the signature covers the body. So its rate limits
        // are applied here.
        client.sent(http);
        client.begin(System.nanoTime());
        return begin(http, body, client, signature)
                .onTermination()
                .invoke((reply, failure, isCancelled) ->
                        client.end((long) body.size() + (reply == null ? 0 : reply.size()), System.nanoTime()));
    }

    private Client signer(RoutingContext http, @Nullable Signature signature, Bytes body) {
        HttpServerRequest request = http.request();
        if (signature == null) {
            throw request.headers().contains(HttpHeaders.AUTHORIZATION)
                    ? new Refusal(
                            Refusal.Kind.INCOMPLETE_SIGNATURE,
                            "Authorization header requires AWS4-HMAC-SHA256 with 'Credential', 'SignedHeaders' and 'Signature' parameters.")
                    : new Refusal(Refusal.Kind.MISSING_TOKEN, "Request is missing Authentication Token");
        }
        AccessFilter.Signer signer = access.signer(signature.keyName());
        if (signer == null) {
            throw new Refusal(
                    Refusal.Kind.UNRECOGNIZED_CLIENT, "The security token included in the request is invalid.");
        }
        signature.checkScope(request, Instant.ofEpochMilli(access.nowMillis()));
        try {
            signature.verify(request, body, signer.secrets());
        } catch (Refusal wrong) {
            OperationOutcomes.claimsKey(http, signature.keyName());
            throw wrong;
        }
        return signer.client();
    }

    /** Calls {@link #carryOut}, on a worker thread if the body is too large to be parsed on the event loop. */
    private Uni<Reply> begin(RoutingContext http, Bytes body, @Nullable Client client, @Nullable Signature signature) {
        return RequestBody.convert(() -> carryOut(http, body, client, signature), body.size(), http)
                .chain(reply -> reply);
    }

    /** Parses and validates the request at once. Its reads and writes begin when the result is subscribed to. */
    private Uni<Reply> carryOut(
            RoutingContext http, Bytes body, @Nullable Client client, @Nullable Signature signature) {
        HttpServerRequest request = http.request();
        String target = targetOf(request);
        String name = operationIn(target);
        Function<Call, Uni<ObjectNode>> operation = operations.get(name);
        if (operation == null) {
            throw new Refusal(
                    Refusal.Kind.UNKNOWN_OPERATION, "Gramme does not support the operation '" + target + "'.");
        }
        JsonNode json = RequestJson.parse(name, body, BodyMemory.of(http)::require);
        RequestTypes.check(name, json);
        // The id that an SDK sends with all attempts of one call. Without it, the request gets a new key.
        String invocation = Call.invocationOf(request);
        Bytes idempotencyKey = invocation == null ? idempotencyKeys.of(null) : idempotencyKeyOf(invocation, name, body);
        String region = signature == null ? DEFAULT_REGION : signature.region();
        Call call = new Call(
                name,
                new Input(json),
                http,
                client,
                () -> signature == null ? access.client(http) : signer(http, signature, body),
                region,
                idempotencyKey,
                invocation == null ? 1 : Call.attemptOf(request),
                new UsedTables());
        Uni<ObjectNode> result;
        try {
            result = operation.apply(call);
        } catch (RuntimeException e) {
            result = Uni.createFrom().failure(e);
        }
        return tables.confirmed(call, result)
                .chain(answer -> Compression.reply(
                        WITHOUT_ANSWER.contains(name)
                                ? new byte[0]
                                : StoredItems.bytes(answer).array(),
                        http))
                .map(reply -> reply.markUnless(call.isConfirmed()));
    }

    /** All retries of an SDK's call get the same key. The checksum keeps writes apart if a client reuses ids. */
    private static Bytes idempotencyKeyOf(String invocation, String operation, Bytes body) {
        Bytes hash = Bytes.utf8(invocation + operation + Replies.checksum(body.array()))
                .sha256();
        return Bytes.of(Arrays.copyOf(hash.array(), IDEMPOTENCY_KEY_BYTES));
    }

    private Reply refuse(RoutingContext http, Throwable failure) {
        Refusal refusal = Replies.refusalOf(failure);
        if (Replies.isAboutAccess(refusal)) {
            auditLog.logRefusal(http, refusal.kind().status, String.valueOf(refusal.getMessage()));
        }
        return Replies.of(refusal, Explanations.of(failure, operationIn(targetOf(http.request()))));
    }
}
