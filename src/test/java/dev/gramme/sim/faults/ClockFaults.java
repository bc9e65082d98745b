package dev.gramme.sim.faults;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Injects the faults of wall clocks. They don't count as {@linkplain SimCluster#disturbed disturbances}, so requests
 * must succeed in spite of them.
 */
record ClockFaults(SimCluster cluster, Randomness dice, BooleanSupplier isHealed) {
    static final Set<Fault> ALL = Set.of(Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.WRONG_CLOCK, Fault.CLOCKS_STEP);

    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    void begin(Fault fault) {
        cluster.times().watch();
        switch (fault) {
            case CLOCK_SKEW -> skewAll();
            case CLOCK_JUMP -> later(this::jumpAny);
            case CLOCKS_STEP -> later(this::stepAll);
            default -> awaitVictim(dice.pick(cluster.nodes()));
        }
    }

    private void skewAll() {
        long mostMillis = dice.pick(List.of(50L, 1_000L, 30_000L));
        double drift = dice.pick(List.of(0.0005, 0.01));
        cluster.nodes()
                .forEach(node ->
                        node.clock().skew(dice.between(-mostMillis, mostMillis), 1 + drift * (2 * dice.unit() - 1)));
        cluster.times().clocksChanged();
    }

    private void jumpAny() {
        // Some jumps are larger than other nodes' clocks may follow (HybridLogicalClock.MAX_DRIFT_MILLIS).
        long mostMillis = dice.chance(0.2) ? 3 * HOUR_MILLIS : 600_000;
        jump(dice.pick(cluster.nodes()), dice.between(-mostMillis, mostMillis));
        later(() -> later(this::jumpAny));
    }

    /** Sets this node's clock wrong later, unless a lease comes first: a jump just before one is the worst case. */
    private void awaitVictim(SimNode node) {
        AtomicBoolean hasVictim = new AtomicBoolean();
        if (dice.chance(0.6)) {
            cluster.leases().beforeNext(dating -> {
                if (!isHealed.getAsBoolean() && !hasVictim.getAndSet(true)) {
                    setWrong(dating, 2 * DAY_MILLIS);
                }
            });
        }
        later(() -> {
            if (!hasVictim.getAndSet(true)) {
                setWrong(node, errorMillis(node));
                if (dice.chance(0.4) && node.isWorking()) {
                    node.stopCleanly();
                    node.start();
                    cluster.disturbed();
                    cluster.times().clocksChanged();
                }
            }
        });
    }

    private long errorMillis(SimNode node) {
        if (dice.chance(0.5)) {
            // Such a clock may pass for right, so it shrinks with the skew that the retry window allows for.
            return dice.between(300, cluster.limits().retryWindow().skewMillis() / 2) * (dice.chance(0.5) ? 1 : -1);
        }
        // Other faults may set the clock further back.
        long to1970 = 7 * DAY_MILLIS - node.clock().machine().wallMillis();
        return dice.pick(List.of(2 * DAY_MILLIS, -2 * DAY_MILLIS, 3_650 * DAY_MILLIS, to1970));
    }

    private void setWrong(SimNode node, long millis) {
        jump(node, millis);
        cluster.timeline().after(dice.between(500, 3_500) * Timeline.MILLI, () -> {
            // A smaller ring can't outvote the clock, so it recovers only if the clock does.
            if (!isHealed.getAsBoolean() || cluster.rings().settled().members().size() < 3) {
                jump(node, -millis);
                // A poll that saw both this clock and the next one would find two wrong ones.
                cluster.timeline().after(2_100 * Timeline.MILLI, () -> awaitVictim(node));
            }
        });
    }

    /** A step of a day would make the nodes forget the requests that clients are still retrying. */
    private void stepAll() {
        long millis = dice.between(-4 * HOUR_MILLIS, 4 * HOUR_MILLIS);
        cluster.trace().note(cluster.timeline().nowNanos(), "*** all wall clocks jump by " + millis + " ms");
        cluster.nodes().forEach(node -> node.clock().jump(millis));
        cluster.times().allStepped(millis);
        later(this::stepAll);
    }

    private void jump(SimNode node, long millis) {
        node.note("has its wall clock jump by " + millis + " ms");
        node.clock().jump(millis);
        cluster.times().clocksChanged();
    }

    private void later(Runnable step) {
        cluster.timeline().after(dice.between(500, 3_500) * Timeline.MILLI, () -> {
            if (!isHealed.getAsBoolean()) {
                step.run();
            }
        });
    }
}
