package dev.gramme.protocol.dataplane;

import dev.gramme.protocol.core.EventContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The components of a data plane that do periodic work, such as checking timeouts or delivering hints. Each
 * {@link DataEvent.Tick} calls them in the order in which {@link PlaneComponents} has added them. A task either polls
 * or knows its next deadline, and {@link NextTick} schedules the ticks accordingly.
 */
final class Tasks {

    /**
     * @param polls false for a task that names its deadlines. Its effects, such as a request's timeout, are no reason
     *     for frequent ticks
     */
    private record Task(Consumer<EventContext> tick, boolean polls) {}

    private final List<Task> tasks = new ArrayList<>();
    private final List<BooleanSupplier> busyChecks = new ArrayList<>();
    private final List<LongSupplier> deadlines = new ArrayList<>();
    private final IntSupplier effectCount;

    /** @param effectCount returns how many effects the current event has so far */
    Tasks(IntSupplier effectCount) {
        this.effectCount = effectCount;
    }

    /** Adds a polling task for which the slow ticks of an idle plane are enough. */
    Tasks add(Consumer<EventContext> tick) {
        tasks.add(new Task(tick, /* polls= */ true));
        return this;
    }

    Tasks add(Consumer<EventContext> tick, BooleanSupplier isBusy) {
        return add(tick).pollWhile(isBusy);
    }

    /** @param isBusy whether frequent ticks are needed now; asked only when the plane would otherwise sleep */
    Tasks pollWhile(BooleanSupplier isBusy) {
        busyChecks.add(isBusy);
        return this;
    }

    /** @param dueNanos returns the task's next deadline; {@code Long.MAX_VALUE} if it has none */
    Tasks addTimed(Consumer<EventContext> tick, LongSupplier dueNanos) {
        tasks.add(new Task(tick, /* polls= */ false));
        deadlines.add(dueNanos);
        return this;
    }

    /** Returns whether a polling task had effects, and so may have more to do. */
    boolean tick(EventContext context) {
        boolean hasWorked = false;
        for (Task task : tasks) {
            int before = effectCount.getAsInt();
            task.tick.accept(context);
            hasWorked |= task.polls && effectCount.getAsInt() > before;
        }
        return hasWorked;
    }

    boolean isAnyBusy() {
        for (int i = 0; i < busyChecks.size(); i++) {
            if (busyChecks.get(i).getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    long dueNanos() {
        long earliest = Long.MAX_VALUE;
        for (int i = 0; i < deadlines.size(); i++) {
            earliest = Math.min(earliest, deadlines.get(i).getAsLong());
        }
        return earliest;
    }
}
