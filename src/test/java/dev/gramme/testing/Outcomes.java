package dev.gramme.testing;

import dev.gramme.http.OperationOutcomes;
import dev.gramme.runtime.metrics.LoadMeters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** For parts of the HTTP layer that a test runs without a node. */
public final class Outcomes {
    private Outcomes() {}

    public static OperationOutcomes unread() {
        return new OperationOutcomes(new LoadMeters(new SimpleMeterRegistry()));
    }
}
