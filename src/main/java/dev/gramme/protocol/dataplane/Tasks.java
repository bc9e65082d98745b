package dev.gramme.protocol.dataplane;

import dev.gramme.protocol.core.EventContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The components of a data plane (the state machine for a share of this node's partitions) that do periodic work, such
 * as checking timeouts or delivering hints. Each {@link DataEvent.Tick}, the plane's timer event, calls them in the
 * order in which {@link PlaneComponents} has added them. While any task is busy, {@link NextTick} makes the ticks
 * frequent.
 */
final class Tasks {
    private final List<Consumer<EventContext>> ticks = new ArrayList<>();
    private final List<BooleanSupplier> busyChecks = new ArrayList<>();

    /** Adds a task for which the slow ticks of an idle plane are enough. */
    Tasks add(Consumer<EventContext> tick) {
        ticks.add(tick);
        return this;
    }

    /** @param isBusy whether the task needs frequent ticks now; asked only when the plane would otherwise rest */
    Tasks add(Consumer<EventContext> tick, BooleanSupplier isBusy) {
        busyChecks.add(isBusy);
        return add(tick);
    }

    void tick(EventContext context) {
        ticks.forEach(tick -> tick.accept(context));
    }

    boolean isAnyBusy() {
        for (BooleanSupplier isBusy : busyChecks) {
            if (isBusy.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}
