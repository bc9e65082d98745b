package dev.gramme.runtime.metrics;

import dev.gramme.protocol.core.report.MetricEvent;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Registers the node's counters and gauges, which {@code /q/metrics} shows as {@code gramme_…}. Each
 * {@link MetricEvent} gets a counter that is named after it, and {@link #observed} raises that with a single addition,
 * so it is cheap enough for every request.
 */
@Singleton
public final class NodeMetrics {
    private final MeterRegistry registry;
    private final Map<MetricEvent, LongAdder> counts = new EnumMap<>(MetricEvent.class);

    public NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
        for (MetricEvent metricEvent : MetricEvent.values()) {
            LongAdder adder = new LongAdder();
            counts.put(metricEvent, adder);
            counter(metricEvent.metric(), metricEvent.help(), adder::sum);
        }
    }

    /** For meters that come and go. */
    public MeterRegistry registry() {
        return registry;
    }

    public void observed(MetricEvent metricEvent, long amount) {
        LongAdder adder = counts.get(metricEvent);
        if (adder != null) {
            adder.add(amount);
        }
    }

    public long count(MetricEvent metricEvent) {
        return Objects.requireNonNull(counts.get(metricEvent)).sum();
    }

    /** @param tags names and values in turn, for one of several gauges with the same name */
    public void gauge(String name, String description, DoubleSupplier value, String... tags) {
        Gauge.builder(name, value::getAsDouble)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    /** Registers a histogram of durations. The result records one, in nanoseconds. */
    LongConsumer histogram(String name, String description, long... bucketsMicros) {
        Duration[] buckets = LongStream.of(bucketsMicros)
                .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
                .toArray(Duration[]::new);
        Timer timer = Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(buckets)
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void counter(String name, String description, DoubleSupplier value, String... tags) {
        // A counter holds its object weakly, and its function strongly.
        FunctionCounter.builder(name, registry, any -> value.getAsDouble())
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
