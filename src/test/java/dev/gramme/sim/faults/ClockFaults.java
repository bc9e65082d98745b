package dev.gramme.sim.faults;

import dev.gramme.sim.SimCluster;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Injects {@link Fault#WRONG_CLOCK} and {@link Fault#CLOCKS_STEP}. */
record ClockFaults(SimCluster cluster, Randomness dice, BooleanSupplier isHealed) {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    void begin(Fault fault) {
        cluster.times().watch();
        SimNode victim = dice.pick(cluster.nodes());
        later(fault == Fault.CLOCKS_STEP ? this::stepAll : () -> setWrong(victim, dice.chance(0.5)));
    }

    private void setWrong(SimNode node, boolean restarts) {
        long to1970 = -node.clock().machine().wallMillis();
        long millis = dice.pick(List.of(2 * DAY_MILLIS, -2 * DAY_MILLIS, 3_650 * DAY_MILLIS, to1970));
        jump(node, millis);
        if (restarts) {
            node.stopCleanly();
            node.start();
        }
        cluster.times().check(node);
        later(() -> {
            jump(node, -millis);
            later(() -> setWrong(node, !restarts));
        });
    }

    /** A step of a day would make the nodes forget the requests that clients are still retrying. */
    private void stepAll() {
        long millis = dice.between(-4 * HOUR_MILLIS, 4 * HOUR_MILLIS);
        cluster.nodes().forEach(node -> jump(node, millis));
        cluster.times().allStepped(millis);
        later(this::stepAll);
    }

    private void jump(SimNode node, long millis) {
        node.note("has its wall clock jump by " + millis + " ms");
        node.clock().jump(millis);
        cluster.disturbed();
    }

    private void later(Runnable step) {
        cluster.timeline().after(dice.between(500, 3_500) * Timeline.MILLI, () -> {
            if (!isHealed.getAsBoolean()) {
                step.run();
            }
        });
    }
}
