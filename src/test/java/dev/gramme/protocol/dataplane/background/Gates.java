package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.testing.generators.TestBudget;
import java.util.EnumMap;
import java.util.Map;

/** A controller of background work that the test opens and closes by kind of work. */
public final class Gates implements BackgroundAdmission {
    private final Map<BackgroundWork, TestBudget> gates = new EnumMap<>(BackgroundWork.class);

    public TestBudget gate(BackgroundWork work) {
        return gates.computeIfAbsent(work, w -> new TestBudget());
    }

    @Override
    public BackgroundBudget of(BackgroundWork work) {
        return gate(work);
    }

    @Override
    public void observe(LatencySignal what, long value, long nowNanos) {
        // The test decides, not the latency of clients.
    }
}
