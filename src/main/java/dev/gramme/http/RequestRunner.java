package dev.gramme.http;

import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.tracing.RequestSpans;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.traffic.RequestTrace;
import io.micrometer.core.instrument.MeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps each request of the REST API and of DynamoDB's API with what all of them need. A resource passes its work to
 * {@link #run}, which:
 *
 * <ul>
 *   <li>opens the request's share of the {@link BodyMemory}, the account to which it charges large bodies and values,
 *       and releases it in the end;
 *   <li>enforces the rate limits of the request's {@link Client};
 *   <li>turns every failure into an error answer ({@link Problem});
 *   <li>delays the refusals of an overloaded node if there is a flood of them ({@link RefusalPacer});
 *   <li>records the histogram {@code gramme.request}, the counter {@code gramme.request.endings} and the
 *       {@link OperationOutcomes};
 *   <li>traces the request, for the slow log and for OpenTelemetry.
 * </ul>
 *
 * <p>It keeps its meters at hand, because looking one up by its labels costs more than recording a value.
 */
@ApplicationScoped
public class RequestRunner {
    private static final String DYNAMODB_METERS = "gramme.dynamodb-meters";

    /** By the ordinal of the {@link MeasuredOperation}. */
    private final OperationMeters[] meters;

    private final Map<String, OperationMeters> dynamoDbMeters = new ConcurrentHashMap<>();
    private final MeterRegistry registry;
    private final RequestSpans spans;
    private final OperationOutcomes outcomes;

    private final AuditLog auditLog;
    private final BodyMemory bodyMemory;
    private final RefusalPacer pacer = new RefusalPacer(System.nanoTime());

    @Inject
    RequestRunner(MeterRegistry registry, AuditLog auditLog, RequestSpans spans, OperationOutcomes outcomes) {
        this(registry, auditLog, new BodyMemory(Runtime.getRuntime().maxMemory() / 8), spans, outcomes);
    }

    public RequestRunner(MeterRegistry registry, AuditLog auditLog) {
        this(registry, auditLog, RequestSpans.off(), new OperationOutcomes(new LoadMeters(registry)));
    }

    public RequestRunner(MeterRegistry registry, AuditLog auditLog, BodyMemory bodyMemory, OperationOutcomes outcomes) {
        this(registry, auditLog, bodyMemory, RequestSpans.off(), outcomes);
    }

    private RequestRunner(
            MeterRegistry registry,
            AuditLog auditLog,
            BodyMemory bodyMemory,
            RequestSpans spans,
            OperationOutcomes outcomes) {
        this.outcomes = outcomes;
        this.spans = spans;
        this.bodyMemory = bodyMemory;
        this.auditLog = auditLog;
        this.registry = registry;
        this.meters = Stream.of(MeasuredOperation.values())
                .map(operation -> new OperationMeters("gramme.request", operation.tag(), registry))
                .toArray(OperationMeters[]::new);
    }

    /**
     * Runs a request of DynamoDB's API, which also counts in {@code gramme.dynamodb.request}.
     *
     * @param operation becomes a label, so it must be one of a fixed set
     */
    public Uni<Reply> runDynamoDb(String operation, RoutingContext http, Supplier<Uni<Reply>> work) {
        OperationMeters own = dynamoDbMeters.get(operation);
        if (own == null) {
            own = dynamoDbMeters.computeIfAbsent(
                    operation, name -> new OperationMeters("gramme.dynamodb.request", name, registry));
        }
        http.put(DYNAMODB_METERS, own);
        return run(MeasuredOperation.DYNAMODB, http, work);
    }

    /** @param work handles the request; it may throw a {@link ProblemException} or fail later */
    public Uni<Reply> run(MeasuredOperation operation, RoutingContext http, Supplier<Uni<Reply>> work) {
        RequestTrace trace = RequestTrace.begin(System.nanoTime());
        BodyMemory.Share share = bodyMemory.open(http);
        long announced = RequestBody.announcedBytes(http.request());
        // Reserves the announced size up front, so that a request without room is refused before its body is read. A
        // body above the whole budget is left to the operation, which refuses it or counts it as it arrives.
        boolean hasRoom = bodyMemory.isBeyondLimit(announced) || share.takeBody(announced);
        return measure(operation, trace, http, () -> {
                    if (!hasRoom) {
                        RequestBody.discard(http.request());
                        throw BodyMemory.exhausted();
                    }
                    return work.get().invoke(reply -> countUntilSent(reply, share, http));
                })
                .onTermination()
                .invoke((reply, failure, isCancelled) -> {
                    // A large answer releases the share itself, once the connection has copied it.
                    if (reply == null || !reply.holdsMemory()) {
                        share.release();
                    }
                })
                .chain(reply -> pacer.pace(reply, http, share, trace.beganNanos()));
    }

    /** Runs a request whose answer is JSON that the node has at hand. */
    public Uni<Reply> show(MeasuredOperation operation, RoutingContext http, Supplier<? extends Record> json) {
        return run(operation, http, () -> Uni.createFrom().item(() -> Reply.json(200, json.get())));
    }

    /** Hands the request's memory over to a large answer, so that it stays counted while the answer is sent. */
    private void countUntilSent(Reply reply, BodyMemory.Share share, RoutingContext http) {
        if (reply.size() > BodyMemory.SMALL_BYTES) {
            // Only the answer to a read may be replaced by a 503. A write has already taken effect.
            if (http.request().method() == HttpMethod.GET) {
                share.forReads().requireRoomToSend(reply);
            }
            reply.sendAs(new UnsentAnswer(share, http));
        }
    }

    /**
     * Applies the client's rate limits, runs the work, and turns a failure into an answer. Each path calls
     * {@link #count} exactly once.
     */
    private Uni<Reply> measure(
            MeasuredOperation operation, RequestTrace trace, RoutingContext http, Supplier<Uni<Reply>> work) {
        Client client = Client.of(http);
        if (client != null) {
            try {
                client.begin(trace.beganNanos());
            } catch (ProblemException e) {
                auditLog.logRefusal(
                        http, e.problem().kind().status(), e.problem().detail());
                RequestBody.discard(http.request());
                return Uni.createFrom()
                        .item(ended(operation, trace, http, null, ProblemReply.of(e, KeyPathFilter.uri(http))));
            }
        }
        Uni<Reply> replies;
        try {
            replies = work.get();
        } catch (RuntimeException e) {
            return Uni.createFrom().item(ended(operation, trace, http, client, failed(http, e)));
        }
        return replies.onCancellation()
                .invoke(() -> count(operation, trace, http, client, /* reply= */ null))
                .onItemOrFailure()
                .transform((reply, failure) ->
                        ended(operation, trace, http, client, failure == null ? reply : failed(http, failure)));
    }

    /**
     * Turns a failure into an answer. It also logs a missing permission that the access filter could not detect, as for
     * the prefix of a listing.
     */
    private Reply failed(RoutingContext http, Throwable failure) {
        if (failure instanceof ProblemException refusal && refusal.problem().kind() == ProblemKind.RIGHT_MISSING) {
            auditLog.logRefusal(
                    http, refusal.problem().kind().status(), refusal.problem().detail());
        }
        return ProblemReply.of(failure, KeyPathFilter.uri(http));
    }

    /**
     * Records the end of a request in the metrics, the trace and the client's rate limits.
     *
     * @param client null unless {@link Client#begin} has succeeded for this request
     * @param reply null if the client has closed its connection before the answer
     */
    private void count(
            MeasuredOperation operation,
            RequestTrace trace,
            RoutingContext http,
            @Nullable Client client,
            @Nullable Reply reply) {
        long now = System.nanoTime();
        if (client != null) {
            client.end(http.request().bytesRead() + (reply == null ? 0 : reply.size()), now);
        }
        OperationMeters measured = meters[operation.ordinal()];
        measured.record(now - trace.beganNanos(), reply);
        if (operation == MeasuredOperation.DYNAMODB && http.get(DYNAMODB_METERS) instanceof OperationMeters own) {
            own.record(now - trace.beganNanos(), reply);
            measured = own;
        }
        outcomes.requestEnded(operation, http, trace, reply, now - trace.beganNanos());
        if (reply == null) {
            trace.abandoned(now);
        }
        int status = reply == null ? 0 : reply.status();
        String traceId = spans.record(http.request(), measured.operation(), status, trace, now);
        trace.end(measured.operation(), status, traceId, now);
    }

    private Reply ended(
            MeasuredOperation operation,
            RequestTrace trace,
            RoutingContext http,
            @Nullable Client client,
            Reply reply) {
        if (http.request().method() == HttpMethod.HEAD) {
            http.addHeadersEndHandler(ended -> reply.replaceHeadOf(http.response()));
        }
        count(operation, trace, http, client, reply);
        return reply;
    }
}
