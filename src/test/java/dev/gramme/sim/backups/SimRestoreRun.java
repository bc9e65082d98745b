package dev.gramme.sim.backups;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.PartitionChoice;
import dev.gramme.protocol.backup.restore.RestoreDelivery;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code gramme restore} into the cluster that the backup came from. The command's own {@link RestorePlan},
 * {@link PartitionChoice} and {@link RestoreDelivery} decide what is sent, to whom, and when it is read back.
 */
final class SimRestoreRun {
    private static final long GIVE_UP_NANOS = 8 * Timeline.SECOND;
    private static final long TIMEOUT_NANOS = 3 * Timeline.SECOND;
    private static final long RETRY_NANOS = Timeline.SECOND / 5;

    enum Ending {
        FINISHED,
        /** The backup does not fit the buckets. Another run would not help. */
        REFUSED,
        /** The command tells the operator to run it again. */
        FAILED
    }

    record Result(Ending ending, String detail) {}

    private record Page(int partition, List<Message.KeyState> states) {}

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness dice;
    private final BackupToRestore backup;
    private final SimRestoreTarget target;
    private final RestoreDelivery delivery;
    private final long pauseNanos;
    private final Consumer<Result> done;
    private final List<Page> pages = new ArrayList<>();
    private int openPages;
    private boolean isOver;

    /** @param pauseNanos the mean pause before each page. A large restore is slow, so purges and faults overtake it */
    SimRestoreRun(
            SimCluster cluster,
            Randomness dice,
            BackupToRestore backup,
            NodeProcess named,
            long pauseNanos,
            Consumer<Result> done) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.dice = dice;
        this.backup = backup;
        this.target = new SimRestoreTarget(cluster, named);
        this.delivery = new RestoreDelivery(target.membersUp(), target.poll(target.membersUp()));
        this.pauseNanos = pauseNanos;
        this.done = done;
    }

    /** With a tiny queue or a shrunk limit, a page is restored one key at a time, each after a round trip. */
    static long scaled(long usualNanos, SimCluster cluster) {
        Scenario scenario = cluster.scenario();
        boolean hasSlowLinks =
                scenario.has(Fault.HIGH_LATENCY) || cluster.sites().areApart();
        boolean isSlow = scenario.has(Feature.TINY_QUEUES) || (scenario.has(Feature.SMALL_KNOBS) && hasSlowLinks);
        return isSlow ? 10 * usualNanos : usualNanos;
    }

    void begin() {
        if (delivery.latest().answers().isEmpty() || !delivery.latest().haveMajorities()) {
            end(Ending.FAILED, "too many members are down: " + delivery.latest().dead());
            return;
        }
        RestorePlan plan = plan();
        if (!plan.differences().isEmpty()) {
            end(Ending.REFUSED, plan.differences().toString());
            return;
        }
        choose(backup.partitions()).forEach(partition -> addPages(plan, partition));
        sendAll(/* isCheck= */ false);
    }

    /**
     * The command refuses the whole backup if one partition is too old, which here takes only seconds. So that purges
     * can race with the other partitions, the operator then brings a backup that lacks the refused ones.
     */
    private List<Integer> choose(List<Integer> partitions) {
        List<Integer> outdated = partitions.stream()
                .filter(partition -> accepting(partition).isEmpty())
                .toList();
        PartitionChoice choice =
                PartitionChoice.of(outdated, target.lostPartitions(delivery.members()), /* wantsOnlyLost= */ false);
        return choice instanceof PartitionChoice.Outdated(List<Integer> refused)
                ? choose(partitions.stream()
                        .filter(each -> !refused.contains(each))
                        .toList())
                : partitions.stream().filter(choice::includes).toList();
    }

    /** The workloads own their buckets' properties, so the operator skips each bucket that would change its policy. */
    private RestorePlan plan() {
        BackupContents contents = backup.contents();
        RestorePlan plan = new RestorePlan(contents, target, List.of(), /* returnsDeleted= */ false);
        for (BucketProperties change : plan.changes()) {
            BucketProperties defaults =
                    BucketProperties.builder(change.bucket()).build();
            if (target.buckets().getOrDefault(change.bucket(), defaults).policy() != change.policy()) {
                plan.leaveOut(change.bucket());
            }
        }
        return plan;
    }

    private void addPages(RestorePlan plan, int partition) {
        Stream.concat(
                        Stream.of(plan.route(backup.states(partition), cluster.partitions())),
                        plan.completions(partition, cluster.partitions()).stream()
                                .map(List::of))
                .filter(states -> !states.isEmpty())
                .forEach(states -> pages.add(new Page(partition, states)));
    }

    private List<String> accepting(int partition) {
        return delivery.receivers().accepting(backup.fence(partition), partition, cluster.partitions());
    }

    private void sendAll(boolean isCheck) {
        openPages = pages.size() + 1;
        for (Page page : pages) {
            timeline.after(dice.exponential(pauseNanos), () -> send(page, isCheck, timeline.nowNanos()));
        }
        pageEnded(isCheck);
    }

    private void send(Page page, boolean isCheck, long beganNanos) {
        if (isOver) {
            return;
        }
        List<String> accepting = accepting(page.partition);
        NodeProcess receiver = target.reach(
                dice.pick(accepting.isEmpty() ? delivery.receivers().all() : accepting));
        if (receiver == null) {
            answered(page, isCheck, beganNanos, null);
            return;
        }
        PurgeFence fence = backup.fence(page.partition);
        if (!isCheck) {
            backup.countRareCases(page.partition, page.states);
        }
        RestoreOptions options = new RestoreOptions(fence, /* isForeign= */ false, isCheck);
        new ReplyOrTimeout<RestoreOutcome>(
                        timeline,
                        scaled(TIMEOUT_NANOS, cluster),
                        outcome -> answered(page, isCheck, beganNanos, outcome))
                .run(reply -> receiver.restore(page.partition, options, page.states, reply));
    }

    /** @param outcome null if no answer has come */
    private void answered(Page page, boolean isCheck, long beganNanos, @Nullable RestoreOutcome outcome) {
        boolean mayPass = outcome == null
                || (outcome.failure() != null && !outcome.failure().isSameEverywhere());
        if (outcome != null && outcome.isRestored()) {
            pageEnded(isCheck);
        } else if (mayPass && timeline.nowNanos() - beganNanos < scaled(GIVE_UP_NANOS, cluster)) {
            timeline.after(RETRY_NANOS, () -> send(page, isCheck, beganNanos));
        } else {
            end(
                    Ending.FAILED,
                    "partition " + page.partition + (isCheck ? " can't be read back: " : " can't be restored: ")
                            + (outcome == null ? "no answer" : outcome.detail()));
        }
    }

    private void pageEnded(boolean isCheck) {
        if (--openPages > 0 || isOver) {
            return;
        }
        if (isCheck) {
            end(Ending.FINISHED, pages.size() + " pages");
        } else {
            delivery.sent(timeline.nowNanos());
            poll();
        }
    }

    private void poll() {
        switch (delivery.polled(target.poll(delivery.members()), timeline.nowNanos(), GIVE_UP_NANOS)) {
            case POLL -> timeline.after(RestoreDelivery.POLL_MILLIS * Timeline.MILLI, this::poll);
            case SEND_AGAIN -> sendAll(/* isCheck= */ false);
            case READ_BACK -> sendAll(/* isCheck= */ true);
            case GIVE_UP -> end(Ending.FAILED, delivery.hints() + " hints wait; silent are " + delivery.silent());
        }
    }

    private void end(Ending ending, String detail) {
        if (!isOver) {
            isOver = true;
            done.accept(new Result(ending, detail));
        }
    }
}
