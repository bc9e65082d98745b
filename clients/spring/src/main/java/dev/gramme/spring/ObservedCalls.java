package dev.gramme.spring;

import dev.gramme.client.CallListener;
import dev.gramme.client.ConditionFailedException;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reports each call as an observation, which Micrometer Tracing turns into a span and its headers. */
final class ObservedCalls implements CallListener {
    /** The timer {@code gramme.client.calls}. It stays apart, because an observation's timer has other tags. */
    interface Timers {
        Observation started(String operation, String bucket);
    }

    private static final Pattern UNSAMPLED = Pattern.compile(".*[02468ace]");

    private final ObservationRegistry registry;
    private final Timers timers;

    ObservedCalls(ObservationRegistry registry, Timers timers) {
        this.registry = registry;
        this.timers = timers;
    }

    @Override
    public Observation started(String operation, String bucket) {
        Observation timer = timers.started(operation, bucket);
        if (registry.isNoop()) {
            return timer;
        }
        Map<String, String> headers = new HashMap<>();
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, name, value) -> headers.put(name, value), Kind.CLIENT);
        context.setCarrier(headers);
        context.setRemoteServiceName("gramme");
        var observation = io.micrometer.observation.Observation.createNotStarted(
                        "gramme.client.operations", () -> context, registry)
                .contextualName((operation + ' ' + bucket).strip())
                .lowCardinalityKeyValue("operation", operation)
                .lowCardinalityKeyValue("bucket", bucket)
                // Only spans get these, so the tags of the observation's timer stay as they are.
                .highCardinalityKeyValue("db.system.name", "gramme")
                .highCardinalityKeyValue("db.operation.name", operation)
                .highCardinalityKeyValues(
                        bucket.isEmpty() ? KeyValues.empty() : KeyValues.of("db.collection.name", bucket))
                .start();
        return new Observation() {
            /** A header of its own would keep a call that nobody records out of shared batches. */
            @Override
            public Map<String, String> headers() {
                String parent = headers.get("traceparent");
                return parent == null || UNSAMPLED.matcher(parent).matches() ? Map.of() : headers;
            }

            @Override
            public void ended(@Nullable Throwable failure) {
                timer.ended(failure);
                if (failure != null && !(failure instanceof ConditionFailedException)) {
                    observation.error(failure);
                }
                observation
                        .lowCardinalityKeyValue("outcome", CallListener.outcome(failure))
                        .stop();
            }
        };
    }
}
