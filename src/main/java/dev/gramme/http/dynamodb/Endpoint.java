package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.AuditLog;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.Client;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.access.AccessFilter;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.RequestJson;
import dev.gramme.model.table.RequestTypes;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.AccessKeys;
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
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes the requests of DynamoDB's API, finds out who has sent them, and hands each to its operation. */
@ApplicationScoped
public class Endpoint {
    private static final String TARGET = "DynamoDB_20120810.";
    private static final String DEFAULT_REGION = "us-east-1";

    /** An event loop reads and checks a body of this size by itself. Larger ones would hold up other requests. */
    private static final int QUICK_BYTES = 256 << 10;

    private final Map<String, Function<Call, Uni<ObjectNode>>> operations = new HashMap<>();
    private final boolean isOn;
    private final AccessKeys keys;
    private final AccessFilter access;
    private final AuditLog auditLog;
    private final RequestRunner requestRunner;
    private final RestLimits limits;
    private final IdempotencyKeys idempotencyKeys;

    Endpoint(
            NodeConfig config,
            AccessKeys keys,
            AccessFilter access,
            AuditLog auditLog,
            RequestRunner requestRunner,
            RestLimits limits,
            IdempotencyKeys idempotencyKeys,
            Instance<Operations> groups) {
        this.isOn = config.get(Settings.DYNAMODB);
        this.keys = keys;
        this.access = access;
        this.auditLog = auditLog;
        this.requestRunner = requestRunner;
        this.limits = limits;
        this.idempotencyKeys = idempotencyKeys;
        if (isOn) {
            groups.forEach(group -> operations.putAll(group.byName()));
        }
    }

    void addRoute(@Observes Router router) {
        router.post("/").handler(this::handle);
        if (isOn) {
            router.get("/")
                    .handler(http -> http.response()
                            .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain")
                            .end("healthy: " + Signature.hostOf(http.request())));
        }
    }

    private void handle(RoutingContext http) {
        requestRunner
                .run(
                        MeasuredOperation.DYNAMODB,
                        http,
                        () -> Uni.createFrom()
                                .deferred(() -> RequestBody.read(
                                        http,
                                        isOn ? RequestJson.MAX_BYTES : 1 << 20,
                                        limits.bodyMillis(),
                                        ProblemKind.BODY_TOO_LARGE))
                                .chain(body -> answer(http, body))
                                .onFailure()
                                .recoverWithItem(failure -> refuse(http, failure)))
                .subscribe()
                .with(reply -> reply.writeTo(http.response()), http::fail);
    }

    private Uni<Reply> answer(RoutingContext http, Bytes body) {
        if (!isOn) {
            throw new Refusal(
                    Refusal.Kind.UNKNOWN_OPERATION,
                    "This node does not serve DynamoDB's API. Start it with --dynamodb.");
        }
        Signature signature = Signature.parse(http.request().getHeader(HttpHeaders.AUTHORIZATION));
        Client client = keys.table().isOpen() ? null : signer(http.request(), signature, body);
        if (client == null) {
            return begin(http, body, null, signature);
        }
        client.sent(http);
        client.begin(System.nanoTime());
        return Uni.createFrom()
                .deferred(() -> begin(http, body, client, signature))
                .onTermination()
                .invoke((reply, failure, isCancelled) ->
                        client.end((long) body.size() + (reply == null ? 0 : reply.size()), System.nanoTime()));
    }

    private Client signer(HttpServerRequest request, @Nullable Signature signature, Bytes body) {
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
        signature.checkScope(request, Instant.now());
        signature.verify(request, body, signer.secrets());
        return signer.client();
    }

    private Uni<Reply> begin(RoutingContext http, Bytes body, @Nullable Client client, @Nullable Signature signature) {
        if (body.size() <= QUICK_BYTES) {
            return carryOut(http, body, client, signature);
        }
        return Uni.createFrom()
                .completionStage(() -> http.vertx()
                        .executeBlocking(() -> carryOut(http, body, client, signature), false)
                        .toCompletionStage())
                .chain(reply -> reply);
    }

    /** Checks the request. Its reads and writes begin with the subscription. */
    private Uni<Reply> carryOut(
            RoutingContext http, Bytes body, @Nullable Client client, @Nullable Signature signature) {
        HttpServerRequest request = http.request();
        String target = Objects.requireNonNullElse(request.getHeader("X-Amz-Target"), "");
        String name = target.startsWith(TARGET) ? target.substring(TARGET.length()) : "";
        Function<Call, Uni<ObjectNode>> operation = operations.get(name);
        if (operation == null) {
            throw new Refusal(Refusal.Kind.UNKNOWN_OPERATION, "Gramme does not have the operation '" + target + "'.");
        }
        JsonNode json = RequestJson.parse(name, body, BodyMemory.of(http)::require);
        RequestTypes.check(name, json);
        String invocation = Call.invocationOf(request);
        // With the body's checksum, so that a client that reuses its id loses no other write.
        Bytes idempotencyKey = invocation == null
                ? idempotencyKeys.of(null)
                : Bytes.of(Arrays.copyOf(
                        Bytes.utf8(invocation + name + Replies.checksum(body.array()))
                                .sha256()
                                .array(),
                        16));
        String region = signature == null ? DEFAULT_REGION : signature.region();
        return operation
                .apply(new Call(
                        name,
                        new Input(json),
                        http,
                        client,
                        region,
                        idempotencyKey,
                        invocation == null ? 1 : Call.attemptOf(request)))
                .map(Replies::of);
    }

    private Reply refuse(RoutingContext http, Throwable failure) {
        Refusal refusal = Replies.refusalOf(failure);
        if (Replies.isAboutAccess(refusal)) {
            auditLog.logRefusal(http, refusal.kind().status, String.valueOf(refusal.getMessage()));
        }
        return Replies.of(refusal);
    }
}
