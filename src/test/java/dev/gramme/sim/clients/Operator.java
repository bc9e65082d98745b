package dev.gramme.sim.clients;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An operator who changes the ring: stages a change, reviews the plan, commits it through any member, and tries again
 * after a refusal.
 */
public final class Operator {
    private static final int ATTEMPTS = 12;
    private static final long RETRY_NANOS = Timeline.SECOND;
    private static final long TIMEOUT_NANOS = 2 * Timeline.SECOND;
    private static final long MAX_REVIEW_MILLIS = 400;

    /**
     * A wanted change of the ring.
     *
     * @param alternatives the changes to stage together; each attempt takes the next list. A list is empty if a node
     *     only has to join
     * @param contacts accepts the nodes that the operator may ask
     * @param isDone whether nothing is left to do
     */
    public record Task(
            List<List<ClusterCommand.Stage>> alternatives, Predicate<NodeId> contacts, BooleanSupplier isDone) {}

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private int blockedPlans;
    private boolean hasCancelled;

    public Operator(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("operator");
    }

    public static ClusterCommand.Stage stage(StagedChange.Kind kind, NodeId node) {
        return new ClusterCommand.Stage(kind, node, 0, null);
    }

    public static ClusterCommand.Stage weight(NodeId node, int weight) {
        return new ClusterCommand.Stage(StagedChange.Kind.WEIGHT, node, weight, null);
    }

    public static ClusterCommand.Stage replace(NodeId old, NodeId successor) {
        return new ClusterCommand.Stage(StagedChange.Kind.REPLACE, old, 0, successor);
    }

    public void run(Task task) {
        attempt(task, 0);
    }

    private void attempt(Task task, int number) {
        if (number == ATTEMPTS || task.isDone().getAsBoolean()) {
            return;
        }
        Runnable retry = () -> timeline.after(RETRY_NANOS, () -> attempt(task, number + 1));
        List<ClusterCommand.Stage> stages =
                task.alternatives().get(number % task.alternatives().size());
        stageFrom(task, stages, 0, () -> plan(task, retry), retry);
    }

    private void stageFrom(Task task, List<ClusterCommand.Stage> stages, int index, Runnable then, Runnable retry) {
        if (index == stages.size()) {
            then.run();
            return;
        }
        ask(task.contacts(), stages.get(index), answer -> {
            if (answer.refusal().isEmpty()) {
                stageFrom(task, stages, index + 1, then, retry);
            } else {
                retry.run();
            }
        });
    }

    private void plan(Task task, Runnable retry) {
        ask(task.contacts(), new ClusterCommand.Plan(), answer -> {
            RingPlan plan = answer.plan();
            cancelIfBlocked(answer);
            if (plan == null
                    || plan.after().members().size() < cluster.scenario().fewestMembers()) {
                retry.run();
            } else {
                long reviewNanos = random.between(0, MAX_REVIEW_MILLIS) * Timeline.MILLI;
                timeline.after(reviewNanos, () -> commit(task, plan.id(), retry));
            }
        });
    }

    /** A staged leave blocks every plan with an N that is too high for it. The refusal advises to cancel. */
    private void cancelIfBlocked(ClusterCommandOutcome answer) {
        blockedPlans = answer.refusal().contains("can't leave") ? blockedPlans + 1 : 0;
        if (blockedPlans == ATTEMPTS) {
            blockedPlans = 0;
            cancel();
        }
    }

    private void commit(Task task, String plan, Runnable retry) {
        if (!task.isDone().getAsBoolean()) {
            ask(task.contacts(), new ClusterCommand.Commit(plan), answer -> {
                if (!answer.refusal().isEmpty()) {
                    retry.run();
                }
            });
        }
    }

    /** Cancels the ring change that is in progress. A refusal does not matter. */
    public void cancel() {
        hasCancelled = true;
        ask(node -> true, new ClusterCommand.Cancel(), answer -> {});
    }

    /** Whether this operator may have cancelled a join. Such a node does not ask again until it is told to. */
    public boolean hasCancelled() {
        return hasCancelled;
    }

    /** Tells a node without seeds where the cluster is, or one whose join was cancelled to ask again. */
    public void join(SimNode joiningNode) {
        List<String> seeds = cluster.pool().someAddresses(random);
        ask(joiningNode.process(), new ClusterCommand.Join(seeds), answer -> {});
    }

    private void ask(Predicate<NodeId> contacts, ClusterCommand command, Consumer<ClusterCommandOutcome> then) {
        List<NodeProcess> members =
                cluster.serving().stream().filter(p -> contacts.test(p.node())).toList();
        ask(members.isEmpty() ? null : random.pick(members), command, then);
    }

    private void ask(@Nullable NodeProcess process, ClusterCommand command, Consumer<ClusterCommandOutcome> then) {
        if (process == null) {
            then.accept(ClusterCommandOutcome.refused("no member is up"));
            return;
        }
        process.note("is asked to " + command);
        new ReplyOrTimeout<ClusterCommandOutcome>(
                        timeline,
                        TIMEOUT_NANOS,
                        answer ->
                                then.accept(answer == null ? ClusterCommandOutcome.refused("no answer came") : answer))
                .run(reply -> process.administer(command, reply));
    }
}
