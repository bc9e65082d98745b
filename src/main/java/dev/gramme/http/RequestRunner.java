package dev.gramme.http;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a request, turns every failure into a problem, and records metrics: {@code gramme.request}, a histogram of times
 * for each operation, and {@code gramme.request.endings}, a counter for each operation and ending. It also counts what
 * a client with an access key uses, and refuses what is beyond the key's limits.
 *
 * <p>All meters exist from the start, because looking one up by its labels costs more than recording a value.
 */
@ApplicationScoped
public class RequestRunner {
    /** Upper bounds of the histogram's buckets in microseconds, from 0.1 ms to 5 s. */
    private static final long[] BUCKETS_MICROS = {
        100, 200, 350, 500, 750, 1_000, 1_500, 2_000, 3_000, 5_000, 7_500, 10_000, 20_000, 35_000, 50_000, 100_000,
        200_000, 500_000, 1_000_000, 2_000_000, 5_000_000
    };

    private final Timer[] timers = new Timer[MeasuredOperation.values().length];
    private final Counter[][] endings = new Counter[timers.length][Reply.Ending.values().length];

    private final AuditLog auditLog;
    private final BodyMemory bodyMemory;

    @Inject
    public RequestRunner(MeterRegistry registry, AuditLog auditLog) {
        this(registry, auditLog, new BodyMemory(Runtime.getRuntime().maxMemory() / 8));
    }

    public RequestRunner(MeterRegistry registry, AuditLog auditLog, BodyMemory bodyMemory) {
        this.bodyMemory = bodyMemory;
        this.auditLog = auditLog;
        Duration[] buckets = LongStream.of(BUCKETS_MICROS)
                .mapToObj(m -> Duration.ofNanos(m * 1_000))
                .toArray(Duration[]::new);
        for (MeasuredOperation operation : MeasuredOperation.values()) {
            timers[operation.ordinal()] = Timer.builder("gramme.request")
                    .description("Time from receiving a request's headers until the response is ready or the client"
                            + " disconnects")
                    .tag("operation", operation.tag())
                    .serviceLevelObjectives(buckets)
                    .register(registry);
            for (Reply.Ending ending : Reply.Ending.values()) {
                endings[operation.ordinal()][ending.ordinal()] = Counter.builder("gramme.request.endings")
                        .description("Answered requests by operation and result")
                        .tag("operation", operation.tag())
                        .tag("ending", ending.name().toLowerCase(Locale.ROOT))
                        .register(registry);
            }
        }
    }

    /** @param work handles the request; it may throw a {@link ProblemException} or fail later */
    public Uni<Reply> run(MeasuredOperation operation, RoutingContext http, Supplier<Uni<Reply>> work) {
        BodyMemory.Share share = bodyMemory.open(http);
        long announced = RequestBody.announcedBytes(http.request());
        // The operation refuses a body beyond the limit, or counts it as it arrives.
        boolean hasRoom = bodyMemory.isBeyondLimit(announced) || share.takeBody(announced);
        return measure(operation, http, () -> {
                    if (!hasRoom) {
                        RequestBody.discard(http.request());
                        throw BodyMemory.exhausted();
                    }
                    return work.get().invoke(reply -> countUntilSent(reply, share, http));
                })
                .onTermination()
                .invoke((reply, failure, isCancelled) -> {
                    if (reply == null || !reply.holdsMemory()) {
                        share.release();
                    }
                });
    }

    /** Runs a request whose answer is JSON that the node has at hand. */
    public Uni<Reply> show(MeasuredOperation operation, RoutingContext http, Supplier<? extends Record> json) {
        return run(operation, http, () -> Uni.createFrom().item(() -> Reply.json(200, json.get())));
    }

    private void countUntilSent(Reply reply, BodyMemory.Share share, RoutingContext http) {
        if (reply.size() > BodyMemory.SMALL_BYTES) {
            // Only the answer to a read can be withheld.
            if (http.request().method() == HttpMethod.GET) {
                share.forReads().requireRoomToSend(reply);
            }
            reply.sendAs(new UnsentAnswer(share, http));
        }
    }

    private Uni<Reply> measure(MeasuredOperation operation, RoutingContext http, Supplier<Uni<Reply>> work) {
        long started = System.nanoTime();
        String uri = KeyPathFilter.uri(http);
        Client client = Client.of(http);
        if (client != null) {
            try {
                client.begin(started);
            } catch (ProblemException e) {
                auditLog.logRefusal(
                        http, e.problem().kind().status(), e.problem().detail());
                RequestBody.discard(http.request());
                return Uni.createFrom().item(ended(operation, started, http, null, ProblemReply.of(e, uri)));
            }
        }
        Uni<Reply> replies;
        try {
            replies = work.get();
        } catch (RuntimeException e) {
            return Uni.createFrom().item(ended(operation, started, http, client, failed(http, e, uri)));
        }
        return replies.onCancellation()
                .invoke(() -> count(operation, started, http, client, 0))
                .onItemOrFailure()
                .transform((reply, failure) ->
                        ended(operation, started, http, client, failure == null ? reply : failed(http, failure, uri)));
    }

    /** Only the resource of a listing, or of a delete of many keys, knows whether the client's permissions suffice. */
    private Reply failed(RoutingContext http, Throwable failure, String uri) {
        if (failure instanceof ProblemException refusal && refusal.problem().kind() == ProblemKind.RIGHT_MISSING) {
            auditLog.logRefusal(
                    http, refusal.problem().kind().status(), refusal.problem().detail());
        }
        return ProblemReply.of(failure, uri);
    }

    /** Counts a request that is answered, or whose client has closed its connection before the answer. */
    private void count(
            MeasuredOperation operation, long started, RoutingContext http, @Nullable Client client, int sent) {
        long now = System.nanoTime();
        if (client != null) {
            client.end(http.request().bytesRead() + sent, now);
        }
        timers[operation.ordinal()].record(now - started, TimeUnit.NANOSECONDS);
    }

    private Reply ended(
            MeasuredOperation operation, long started, RoutingContext http, @Nullable Client client, Reply reply) {
        if (http.request().method() == HttpMethod.HEAD) {
            http.addHeadersEndHandler(ended -> reply.replaceHeadOf(http.response()));
        }
        count(operation, started, http, client, reply.size());
        endings[operation.ordinal()][reply.ending().ordinal()].increment();
        return reply;
    }
}
