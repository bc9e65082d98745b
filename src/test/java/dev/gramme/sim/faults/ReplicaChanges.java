package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Injects {@link Fault#CHANGE_REPLICAS}. A change needs all members, so few of them complete during the other faults.
 * These therefore begin at a random step, and the remaining steps follow after them.
 */
public final class ReplicaChanges {
    private static final List<Integer> STEPS = List.of(3, 6, 3, 1);
    private static final long POLL_NANOS = Timeline.SECOND / 4;
    private static final long LIMIT_NANOS = 120 * Timeline.SECOND;

    private final SimCluster cluster;
    private final RingChangeInjector ringChanges;
    private final Operator operator;
    private final Randomness dice;
    private int step;
    private int attempts;
    private long nextAttemptNanos;

    public ReplicaChanges(SimCluster cluster, RingChangeInjector ringChanges) {
        this.cluster = cluster;
        this.ringChanges = ringChanges;
        this.operator = new Operator(cluster);
        this.dice = cluster.random().fork("changes of N");
        this.step = cluster.scenario().has(Fault.CHANGE_REPLICAS) ? 0 : STEPS.size();
    }

    /** Runs the cluster up to the step at which the other faults begin. */
    public void begin() {
        pause();
        poll();
        runUntilStep(dice.below(STEPS.size()));
    }

    /** Runs the cluster through the remaining steps. Returns a finding if that takes too long. */
    public List<String> finish() {
        runUntilStep(STEPS.size());
        return step == STEPS.size() ? List.of() : List.of("without faults, N does not become " + STEPS.get(step));
    }

    private void runUntilStep(int wanted) {
        Timeline timeline = cluster.timeline();
        // With small pages, a transfer costs a round trip for every few keys, and the clients keep adding keys. So
        // each step gets a multiple of the limit, and more between sites.
        int limitsPerStep = cluster.sites().areApart() ? 4 : 2;
        boolean isSlow = cluster.scenario().has(Feature.SMALL_PAGES);
        BooleanSupplier hasTime = cluster.transferProgress()
                .timeoutUnderLoad(LIMIT_NANOS * (isSlow ? limitsPerStep * (wanted - step) : 1));
        while (step < wanted && hasTime.getAsBoolean()) {
            ringChanges.removeAllDestroyed();
            timeline.runUntil(timeline.nowNanos() + POLL_NANOS);
        }
    }

    private void poll() {
        if (step == STEPS.size()) {
            return;
        }
        int wanted = STEPS.get(step);
        if (cluster.rings().settled().replicas() == wanted) {
            step++;
            pause();
        } else if (!isProposed(wanted) && cluster.timeline().nowNanos() >= nextAttemptNanos) {
            propose(wanted);
        }
        cluster.timeline().after(POLL_NANOS, this::poll);
    }

    private void propose(int replicas) {
        int attempt = ++attempts;
        pause();
        NodeId contact = dice.pick(List.copyOf(cluster.rings().settled().memberIds()));
        operator.run(new Operator.Task(
                List.of(List.of(ClusterCommand.Stage.replicas(replicas))),
                contact::equals,
                () -> attempt != attempts || isProposed(replicas)));
        // N can't change while a member is evicted, and the cancels would withdraw each attempt of it to rejoin.
        if (dice.chance(0.3) && cluster.rings().settled().evicted() == null) {
            ringChanges.whenChanging(
                    () -> cluster.timeline().after(dice.exponential(300 * Timeline.MILLI), operator::cancel));
        }
    }

    private boolean isProposed(int replicas) {
        Ring settled = cluster.rings().settled();
        return settled.replicas() == replicas
                || cluster.serving().stream()
                        .map(process -> process.topology().latest())
                        .anyMatch(ring -> ring.version() > settled.version() && ring.replicas() == replicas);
    }

    private void pause() {
        nextAttemptNanos = cluster.timeline().nowNanos() + dice.between(500, 2_500) * Timeline.MILLI;
    }
}
