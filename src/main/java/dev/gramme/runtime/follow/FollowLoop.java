package dev.gramme.runtime.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.controlplane.follow.FollowDecision;
import dev.gramme.protocol.controlplane.follow.PodObservation;
import dev.gramme.protocol.controlplane.follow.RingStep;
import dev.gramme.protocol.controlplane.follow.WantedSize;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.metrics.NodeMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Scales the ring automatically, for a node started with {@code --follow}. If a StatefulSet grows from three pods to
 * five, for example, the two new nodes join without an operator.
 *
 * <p>A thread of its own polls the wanted number of nodes from the {@link SizeSource}, and hands it to the control
 * plane on the {@link ControlLoop}. That answers with a {@link FollowDecision}, which this class carries out: it
 * commits the ring change, if there is one, and tells a node that has received SIGTERM when it {@link #mayStop}. A node
 * that is no longer wanted, for example, must first hand off its data.
 */
public final class FollowLoop implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");

    /** A plan for a large ring takes seconds, so a refused one is not made again at once. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How often the node looks for {@link StuckPods}. */
    private static final int OBSERVATIONS_PER_CHECK = 3;

    private final SizeSource source;
    private final PodObserver observer;
    private final ControlLoop control;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gramme-follow").daemon().factory());

    private volatile boolean isTerminating;
    private volatile int size = PodStatus.UNKNOWN_SIZE;
    private volatile FollowDecision decision = FollowDecision.NONE;
    private volatile Optional<Rejection> ringObstacle = Optional.empty();
    private volatile Optional<Rejection> readyObstacle = Rejection.of("this node has not read the size yet");

    // Only this class's thread uses it.
    private long observations;

    // Only the control loop uses these two.
    private boolean isCommitting;
    private long nextCommitNanos = System.nanoTime();

    public FollowLoop(SizeSource source, PodObserver observer, ControlLoop control) {
        this.source = source;
        this.observer = observer;
        this.control = control;
    }

    /** @param onFailure receives an unexpected exception, which the executor would hide */
    public void start(Consumer<FollowedChange> audit, Consumer<Throwable> onFailure) {
        control.onFollowed(next -> decided(next, audit));
        thread.scheduleWithFixedDelay(
                () -> observe(onFailure), 0, PodObservation.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void observe(Consumer<Throwable> onFailure) {
        try {
            // The flag is read before the size. Scaling down lowers the size and then sends SIGTERM, so SIGTERM
            // together with an older size would look like a mere restart.
            boolean wasTerminating = isTerminating;
            WantedSize read = source.read();
            size = read.pods();
            control.execute(new ControlEvent.PodObserved(observer.observe(read, wasTerminating)));
            if (read.isKnown() && ++observations % OBSERVATIONS_PER_CHECK == 0) {
                List<NodeId> absent = observer.absentPods(read.pods());
                if (!absent.isEmpty()) {
                    source.replaceIfStuck(absent);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void decided(FollowDecision next, Consumer<FollowedChange> audit) {
        if (next.stopObstacle().isPresent() && !next.stopObstacle().equals(decision.stopObstacle())) {
            LOG.info(describeWait(next.stopObstacle().get()));
        }
        decision = next;
        readyObstacle = next.readyObstacle();
        switch (next.ring()) {
            case RingStep.None ignored -> blockedBy(Optional.empty());
            case RingStep.Create ignored -> blockedBy(Optional.empty());
            case RingStep.Blocked blocked -> blockedBy(Rejection.of(blocked.reason()));
            case RingStep.Commit commit -> commit(commit.command(), audit);
            case RingStep.Withdraw withdraw -> withdraw(withdraw.command(), audit);
        }
    }

    private void commit(ClusterCommand.Follow command, Consumer<FollowedChange> audit) {
        administer(command, outcome -> {
            RingPlan plan = Objects.requireNonNull(outcome.plan());
            audit.accept(new FollowedChange(
                    "--follow " + source,
                    plan.id(),
                    plan.changes().stream().map(FollowLoop::describe).toList()));
            plan.warnings().forEach(warning -> LOG.warnf("plan %s: %s", plan.id(), warning));
        });
    }

    static String describe(StagedChange change) {
        return change.kind().name().toLowerCase(Locale.ROOT) + " "
                + (change.kind() == StagedChange.Kind.REPLICAS ? change.replicas() : change.node());
    }

    private void withdraw(ClusterCommand.Withdraw command, Consumer<FollowedChange> audit) {
        List<String> changes =
                command.unstaged().stream().map(pod -> "withdraw join " + pod).toList();
        administer(command, outcome -> audit.accept(new FollowedChange("--follow " + source, "", changes)));
    }

    private void administer(ClusterCommand command, Consumer<ClusterCommandOutcome> ifAccepted) {
        if (isCommitting || System.nanoTime() - nextCommitNanos < 0) {
            return;
        }
        isCommitting = true;
        control.administer(command, outcome -> {
            isCommitting = false;
            nextCommitNanos = System.nanoTime() + RETRY_NANOS;
            blockedBy(Rejection.fromText(outcome.refusal()));
            if (outcome.refusal().isEmpty()) {
                ifAccepted.accept(outcome);
            }
        });
    }

    private void blockedBy(Optional<Rejection> obstacle) {
        if (obstacle.isPresent() && !obstacle.equals(ringObstacle)) {
            LOG.info(describeBlock(obstacle.get()));
        }
        ringObstacle = obstacle;
    }

    private String describeBlock(Rejection obstacle) {
        return "the ring can't follow " + source + " yet: " + obstacle.reason();
    }

    private static String describeWait(Rejection obstacle) {
        return "this node was asked to stop, but " + obstacle.reason();
    }

    /** Notes that the process has received SIGTERM. */
    public void terminate() {
        isTerminating = true;
    }

    /** See {@link FollowDecision#readyObstacle}. */
    public Optional<Rejection> readyObstacle() {
        return readyObstacle;
    }

    public boolean mayStop() {
        return decision.mayStop();
    }

    /** The reasons why the ring and this node are waiting, one line each. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        ringObstacle.map(this::describeBlock).ifPresent(problems::add);
        decision.stopObstacle().map(FollowLoop::describeWait).ifPresent(problems::add);
        return problems;
    }

    public void register(NodeMetrics metrics) {
        metrics.gauge("gramme.follow.size", "The size that this node follows; -1 if it can't be read", () -> size);
        metrics.gauge(
                "gramme.follow.blocked",
                "1 while the ring can't follow the size, else 0; gramme status says why",
                () -> ringObstacle.isEmpty() ? 0 : 1);
        metrics.gauge(
                "gramme.follow.stalled.leaves",
                "Members beyond the size that stopped before handing off their data",
                () -> decision.stalledLeaves().size());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
