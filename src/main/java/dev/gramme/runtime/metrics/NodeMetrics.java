package dev.gramme.runtime.metrics;

import dev.gramme.protocol.core.MetricEvent;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/**
 * Registers the node's counters and gauges, which {@code /q/metrics} shows as {@code gramme_…}. To count an event costs
 * a loop one addition.
 */
@Singleton
public final class NodeMetrics {
    private final MeterRegistry registry;
    private final Map<MetricEvent, LongAdder> counts = new EnumMap<>(MetricEvent.class);

    @Inject
    public NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
        for (MetricEvent metricEvent : MetricEvent.values()) {
            LongAdder adder = new LongAdder();
            counts.put(metricEvent, adder);
            FunctionCounter.builder(
                            "gramme."
                                    + metricEvent
                                            .name()
                                            .toLowerCase(Locale.ROOT)
                                            .replace('_', '.'),
                            adder,
                            LongAdder::sum)
                    .description(EventDescriptions.of(metricEvent))
                    .register(registry);
        }
    }

    public void observed(MetricEvent metricEvent, long amount) {
        LongAdder adder = counts.get(metricEvent);
        if (adder != null) {
            adder.add(amount);
        }
    }

    /** The beginning of the help text of a metric that only remains for existing dashboards. */
    static String deprecated(String... instead) {
        return "Deprecated, use " + String.join(" and ", instead).replace('.', '_') + ". ";
    }

    public <T> void gauge(String name, String description, T of, ToDoubleFunction<T> value) {
        Gauge.builder(name, of, value)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    /** Registers one of several gauges with the same name and different values of a tag. */
    public <T> void gauge(
            String name, String description, String tag, String tagValue, T of, ToDoubleFunction<T> value) {
        Gauge.builder(name, of, value)
                .description(description)
                .tag(tag, tagValue)
                .strongReference(true)
                .register(registry);
    }

    /** Registers one of several counters with the same name and different values of a tag. */
    <T> void counter(String name, String description, String tag, String tagValue, T of, ToDoubleFunction<T> value) {
        FunctionCounter.builder(name, of, value)
                .description(description)
                .tag(tag, tagValue)
                .register(registry);
    }

    public <T> void counter(String name, String description, T of, ToDoubleFunction<T> value) {
        FunctionCounter.builder(name, of, value).description(description).register(registry);
    }
}
