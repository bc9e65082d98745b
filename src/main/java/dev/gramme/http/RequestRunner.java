package dev.gramme.http;

import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.tracing.RequestSpans;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.traffic.RequestTrace;
import io.micrometer.core.instrument.MeterRegistry;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.operators.AbstractUni;
import io.smallrye.mutiny.operators.uni.UniOperatorProcessor;
import io.smallrye.mutiny.subscription.UniSubscriber;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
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
        // An idle stream's reader waits for events on purpose, which is no latency.
        return run(operation.equals("GetRecords") ? MeasuredOperation.CHANGES : MeasuredOperation.DYNAMODB, http, work);
    }

    /** @param work handles the request; it may throw a {@link ProblemException} or fail later */
    public Uni<Reply> run(MeasuredOperation operation, RoutingContext http, Supplier<Uni<Reply>> work) {
        return new Request(operation, http).run(work);
    }

    /** Runs a request whose answer is JSON that the node has at hand. */
    public Uni<Reply> show(MeasuredOperation operation, RoutingContext http, Supplier<? extends Record> json) {
        return run(operation, http, () -> Uni.createFrom().item(() -> Reply.json(200, json.get())));
    }

    /** One request in flight. It ends exactly once: with its answer, or when its client has left. */
    private final class Request extends AbstractUni<Reply> {
        private final MeasuredOperation operation;
        private final RoutingContext http;
        private final RequestTrace trace = RequestTrace.begin(System.nanoTime());
        private final BodyMemory.Share share;
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        /** Null unless {@link Client#begin} has succeeded for this request. */
        private @Nullable Client client;

        /** The result of the work; null until that has begun. */
        private @Nullable Uni<Reply> replies;

        Request(MeasuredOperation operation, RoutingContext http) {
            this.operation = operation;
            this.http = http;
            this.share = bodyMemory.open(http);
        }

        Uni<Reply> run(Supplier<Uni<Reply>> work) {
            Client sender = Client.of(http);
            if (sender != null) {
                try {
                    sender.begin(trace.beganNanos());
                } catch (ProblemException limited) {
                    logRefusal(limited);
                    RequestBody.discard(http.request());
                    return answer(ProblemReply.of(limited, KeyPathFilter.uri(http)));
                }
                client = sender;
            }
            try {
                reserveBody();
                replies = work.get();
            } catch (RuntimeException e) {
                return answer(failed(e));
            }
            return this;
        }

        @Override
        public void subscribe(UniSubscriber<? super Reply> subscriber) {
            AbstractUni.subscribe(Objects.requireNonNull(replies), new Ending(subscriber));
        }

        /** One operator in place of several of Mutiny's, which a native executable would run one by one. */
        private final class Ending extends UniOperatorProcessor<Reply, Reply> {
            Ending(UniSubscriber<? super Reply> subscriber) {
                super(subscriber);
            }

            @Override
            public void onItem(Reply reply) {
                if (!isCancelled()) {
                    pass(reply, /* failure= */ null);
                }
            }

            @Override
            public void onFailure(Throwable failure) {
                if (isCancelled()) {
                    super.onFailure(failure);
                } else {
                    pass(/* result= */ null, failure);
                }
            }

            private void pass(@Nullable Reply result, @Nullable Throwable failure) {
                Reply reply;
                try {
                    reply = failure == null ? countedUntilSent(Objects.requireNonNull(result)) : failed(failure);
                    if (reply.isOverloaded()) {
                        answer(reply).subscribe().with(super::onItem, super::onFailure);
                        return;
                    }
                    endWith(reply);
                } catch (RuntimeException e) {
                    super.onFailure(e);
                    return;
                }
                super.onItem(reply);
            }

            @Override
            public void cancel() {
                end(/* reply= */ null);
                super.cancel();
            }
        }

        /**
         * Reserves the announced size up front, so that a request without room is refused before its body is read. A
         * body above the whole budget is left to the operation, which refuses it or counts it as it arrives.
         */
        private void reserveBody() {
            long announced = RequestBody.announcedBytes(http.request());
            if (announced > 0 && !bodyMemory.isBeyondLimit(announced) && !share.takeBody(announced)) {
                RequestBody.discard(http.request());
                throw BodyMemory.exhausted();
            }
        }

        /**
         * Hands the request's memory over to a large answer, so that it stays counted while the answer is sent. Returns
         * a refusal instead if there is no room.
         */
        private Reply countedUntilSent(Reply reply) {
            try {
                if (reply.size() > BodyMemory.SMALL_BYTES) {
                    // Only the answer to a read may be replaced by a 503. A write has already taken effect.
                    if (http.request().method() == HttpMethod.GET) {
                        share.forReads().requireRoomToSend(reply);
                    }
                    reply.sendAs(new UnsentAnswer(share, http));
                }
                return reply;
            } catch (RuntimeException e) {
                return failed(e);
            }
        }

        /**
         * Turns a failure into an answer. It also logs a missing permission that the access filter could not detect, as
         * for the prefix of a listing.
         */
        private Reply failed(Throwable failure) {
            if (failure instanceof ProblemException refusal && refusal.problem().kind() == ProblemKind.RIGHT_MISSING) {
                logRefusal(refusal);
            }
            return ProblemReply.of(failure, KeyPathFilter.uri(http));
        }

        private void logRefusal(ProblemException refusal) {
            auditLog.logRefusal(
                    http, refusal.problem().kind().status(), refusal.problem().detail());
        }

        private Uni<Reply> answer(Reply reply) {
            endWith(reply);
            return pacer.pace(reply, http, share, trace.beganNanos());
        }

        private void endWith(Reply reply) {
            if (http.request().method() == HttpMethod.HEAD) {
                http.addHeadersEndHandler(ended -> reply.replaceHeadOf(http.response()));
            }
            end(reply);
        }

        /** @param reply null if the client has closed its connection before the answer */
        private void end(@Nullable Reply reply) {
            if (hasEnded.getAndSet(true)) {
                return;
            }
            // A large answer releases the share itself, once the connection has copied it.
            if (reply == null || !reply.holdsMemory()) {
                share.release();
            }
            count(reply);
        }

        /** Records the end of the request in the metrics, the trace and the client's rate limits. */
        private void count(@Nullable Reply reply) {
            long now = System.nanoTime();
            if (client != null) {
                client.end(http.request().bytesRead() + (reply == null ? 0 : reply.size()), now);
            }
            OperationMeters measured = meters[operation.ordinal()];
            measured.record(now - trace.beganNanos(), reply);
            if ((operation == MeasuredOperation.DYNAMODB || operation == MeasuredOperation.CHANGES)
                    && http.get(DYNAMODB_METERS) instanceof OperationMeters own) {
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
    }
}
