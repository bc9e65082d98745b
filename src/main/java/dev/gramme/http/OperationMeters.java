package dev.gramme.http;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics that {@link RequestRunner} records for one operation: a latency histogram, and a counter for each
 * {@link Reply.Ending}.
 */
final class OperationMeters {
    /** Upper bounds of the histogram's buckets in microseconds, from 0.1 ms to 5 s. */
    private static final long[] BUCKETS_MICROS = {
        100, 200, 350, 500, 750, 1_000, 1_500, 2_000, 3_000, 5_000, 7_500, 10_000, 20_000, 35_000, 50_000, 100_000,
        200_000, 500_000, 1_000_000, 2_000_000, 5_000_000
    };

    private final String operation;
    private final Timer timer;
    private final Counter abandoned;
    private final Counter[] endings = new Counter[Reply.Ending.values().length];

    OperationMeters(String metric, String operation, MeterRegistry registry) {
        this.operation = operation;
        Timer latency = Timer.builder(metric)
                .description("Time from receiving a request's headers until the response is ready or the client"
                        + " disconnects")
                .tag("operation", operation)
                .serviceLevelObjectives(LongStream.of(BUCKETS_MICROS)
                        .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
                        .toArray(Duration[]::new))
                .register(registry);
        MeterRegistry backing = backing(registry);
        this.timer = backing.timer(latency.getId().getName(), latency.getId().getTags());
        this.abandoned = Counter.builder(metric + ".abandoned")
                .description("Requests whose clients disconnected after waiting for over a second")
                .tag("operation", operation)
                .register(registry);
        for (Reply.Ending ending : Reply.Ending.values()) {
            Meter.Id id = Counter.builder(metric + ".endings")
                    .description("Answered requests by operation and result")
                    .tag("operation", operation)
                    .tag("ending", ending.name().toLowerCase(Locale.ROOT))
                    .register(registry)
                    .getId();
            endings[ending.ordinal()] = backing.counter(id.getName(), id.getTags());
        }
    }

    /**
     * Returns the registry that keeps the values. The meters of a composite only pass each value on, for which they
     * iterate over a map. With a single registry behind them, its meters can be used directly.
     */
    private static MeterRegistry backing(MeterRegistry registry) {
        return registry instanceof CompositeMeterRegistry composite
                        && composite.getRegistries().size() == 1
                ? backing(composite.getRegistries().iterator().next())
                : registry;
    }

    String operation() {
        return operation;
    }

    /** @param reply null if the client has disconnected */
    void record(long nanos, @Nullable Reply reply) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
        if (reply != null) {
            endings[reply.ending().ordinal()].increment();
        } else if (nanos > OperationOutcomes.SLOW_NANOS) {
            abandoned.increment();
        }
    }
}
