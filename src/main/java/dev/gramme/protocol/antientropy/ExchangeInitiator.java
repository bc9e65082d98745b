package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Begins and drives anti-entropy {@link Exchange}s, a few at a time, as far as the budget of background work allows.
 * Each data loop has one instance for its own partitions, and calls {@link #tick} regularly. Not thread-safe.
 *
 * <p>Exchanges come from three sources, in this order of priority: the rebuild of incomplete partitions
 * ({@link PartitionRebuild}), requests of an operator or an index check, and the regular {@link ExchangeSchedule}. A
 * rebuild first tries to fetch the partition in a {@linkplain FileTransfers file transfer}.
 *
 * <p>A <em>pair</em> is a partition and one other owner of it. An exchange only marks itself as over, so every callback
 * that may end one must call {@link #removeEnded} afterwards, which reports the result and frees its place.
 */
public final class ExchangeInitiator {
    private final NodeId self;
    private final ExchangeLimits limits;
    private final MerkleTrees merkleTrees;
    private final OwnedStates ownedStates;
    private final TreeBuildQueue treeBuildQueue;
    private final ExchangeSchedule schedule;
    private final IncompletePartitions incompletePartitions;
    private final PartitionRebuild partitionRebuild;
    private final LossCheck lossCheck;
    private final FileTransfers fileTransfers;
    private final PendingRequests requests;
    private final BackgroundBudget backgroundBudget;
    private final BackgroundBudget recoveryBudget;
    private final List<Exchange> active = new ArrayList<>();

    /** When the last exchange of each pair began that brought all that the peer held; for {@link #catchUpWith}. */
    private final Map<PartitionPeer, Long> caughtUpNanos = new HashMap<>();
    /** The file transfers for rebuilds. Each takes the place of an exchange. */
    private int transfersInProgress;

    private @Nullable ClusterView view;

    public ExchangeInitiator(
            NodeId self,
            LoopPartitions loopPartitions,
            ExchangeLimits limits,
            MerkleTrees merkleTrees,
            OwnedStates ownedStates,
            TreeBuildQueue treeBuildQueue,
            IncompletePartitions incompletePartitions,
            FileTransfers fileTransfers,
            PendingRequests requests,
            BackgroundBudget backgroundBudget) {
        this.self = self;
        this.limits = limits;
        this.merkleTrees = merkleTrees;
        this.ownedStates = ownedStates;
        this.treeBuildQueue = treeBuildQueue;
        this.schedule = new ExchangeSchedule(self, loopPartitions, limits.intervalMillis());
        this.incompletePartitions = incompletePartitions;
        this.lossCheck = new LossCheck(self, loopPartitions, incompletePartitions, requests);
        this.partitionRebuild =
                new PartitionRebuild(self, loopPartitions, incompletePartitions, ownedStates, lossCheck);
        this.fileTransfers = fileTransfers;
        this.requests = requests;
        this.backgroundBudget = backgroundBudget;
        this.recoveryBudget = backgroundBudget.forRecovery();
    }

    public LossCheck lossCheck() {
        return lossCheck;
    }

    /** Passes a new view to the schedule, and ends the exchanges that the ring no longer permits. */
    private void adoptView(ClusterView next, long nowNanos) {
        if (view == next) {
            return;
        }
        view = next;
        schedule.viewChanged(view, nowNanos);
        caughtUpNanos.keySet().removeIf(pair -> !mayBegin(pair, next.topology()));
        for (Exchange exchange : active) {
            if (!mayBegin(exchange.partitionPeer, next.topology())) {
                exchange.end(ExchangeStatus.REFUSED);
            }
        }
    }

    private boolean mayBegin(PartitionPeer partitionPeer, Topology topology) {
        return PartitionPeer.mayCompare(topology, partitionPeer.partition(), self, partitionPeer.peer());
    }

    /**
     * Whether a partition that is being rebuilt has been compared with every other owner, except those that the current
     * change of the ring removes by force.
     */
    public boolean isComparedWithAllButExcluded(int partition, ClusterView now) {
        return partitionRebuild.isComparedWithAllButExcluded(partition, now);
    }

    /**
     * Whether this node is going to fetch from {@code peer} what it lacks in an incomplete partition, so that the peer
     * need not send it.
     */
    boolean willFetch(int partition, NodeId peer) {
        return partitionRebuild.willCompare(partition, peer);
    }

    /**
     * Compares all partitions of this loop with all their owners now.
     *
     * @param bucket the only bucket whose keys are repaired; null for all
     */
    public void compareNow(@Nullable String bucket, EventContext event) {
        schedule.requestAll(bucket, event.cluster().view().topology());
    }

    /** Whether this node has all that {@code peer} held of the partition at that time. If not, requests an exchange. */
    public boolean catchUpWith(NodeId peer, int partition, long sinceNanos) {
        PartitionPeer pair = new PartitionPeer(partition, peer);
        boolean isCaughtUp = caughtUpNanos.get(pair) instanceof Long nanos && nanos - sinceNanos >= 0;
        if (!isCaughtUp && !isActive(pair)) {
            schedule.request(pair);
        }
        return isCaughtUp;
    }

    /**
     * Whether a partition has been rebuilt, or its loss accepted, since the last call. Its values and their index
     * entries may no longer match, so the caller requests a check of the indexes.
     */
    public boolean takeRecovery() {
        // Both calls clear a flag, so neither may be skipped.
        boolean isAccepted = lossCheck.takeAcceptance();
        return partitionRebuild.takeCompletion() || isAccepted;
    }

    /** Whether an exchange is running or a tree is being built. Both continue with each tick. */
    public boolean isBusy() {
        return !active.isEmpty() || treeBuildQueue.isBusy();
    }

    public void tick(EventContext event) {
        adoptView(event.cluster().view(), event.nanos());
        lossCheck.tick(event);
        treeBuildQueue.tick(event);
        for (Exchange exchange : active) {
            exchange.proceedIfDurable();
            proceed(exchange, event);
        }
        removeEnded(event);
        beginDue(event);
    }

    /**
     * Begins the exchanges that rebuild incomplete partitions. They come before all others. A pair may be postponed
     * without taking up room, so the number of tries is limited too.
     */
    private void beginRebuilds(EventContext event) {
        for (int i = 0; i < limits.atOnce() && hasRoom(); i++) {
            PartitionPeer next = partitionRebuild.next(this::isBeingCompared, event);
            if (next == null) {
                return;
            }
            if (!startsFileTransfer(next, event) && isBuilt(next, event)) {
                if (!recoveryBudget.isOpen(event.nanos())) {
                    return;
                }
                begin(next, /* requested= */ null, /* isReadable= */ true, event);
            }
        }
    }

    private boolean hasRoom() {
        return active.size() + transfersInProgress < limits.atOnce();
    }

    private boolean startsFileTransfer(PartitionPeer pair, EventContext event) {
        boolean starts = partitionRebuild.takeFileTransferAttempt(
                        pair, event.cluster().view().topology())
                && fileTransfers.start(
                        pair.partition(),
                        pair.peer(),
                        recoveryBudget,
                        (keys, at) -> fileTransferEnded(pair, keys > 0, at),
                        event);
        transfersInProgress += starts ? 1 : 0;
        return starts;
    }

    private void fileTransferEnded(PartitionPeer pair, boolean isInstalled, EventContext event) {
        transfersInProgress--;
        partitionRebuild.fileTransferEnded(
                pair.partition(), isInstalled, event.cluster().view().topology());
        adoptView(event.cluster().view(), event.nanos());
        beginRebuilds(event);
    }

    private boolean isBeingCompared(int partition) {
        return fileTransfers.isCopying(partition)
                || active.stream().anyMatch(exchange -> exchange.partitionPeer.partition() == partition);
    }

    /** Whether this node's tree is ready for a rebuild. If not, has it built, and postpones the pair for a moment. */
    private boolean isBuilt(PartitionPeer partitionPeer, EventContext event) {
        if (!merkleTrees.isReady(partitionPeer.partition())) {
            // Take a step of the build now, which is all that the tree of a partition without a file needs.
            treeBuildQueue.addForRebuild(partitionPeer.partition());
            treeBuildQueue.tick(event);
        }
        if (merkleTrees.isReady(partitionPeer.partition())) {
            return true;
        }
        partitionRebuild.busy(partitionPeer, event.cluster().view().topology(), event.nanos());
        return false;
    }

    private void beginDue(EventContext event) {
        beginRebuilds(event);
        while (hasRoom() && schedule.isAnyDue(event.nanos()) && backgroundBudget.isOpen(event.nanos())) {
            ExchangeSchedule.Request requested = schedule.takeRequested(event.nanos());
            PartitionPeer partitionPeer =
                    requested == null ? schedule.takeDue(event.nanos()) : requested.partitionPeer();
            if (partitionPeer == null) {
                return;
            }
            // An exchange was requested for a pair that already has one. That one may cover another bucket, or have
            // passed the keys in question, so the request waits for it to end and then runs on its own.
            if (requested != null && isActive(partitionPeer)) {
                schedule.putBack(requested);
                return;
            }
            boolean isReadable = !treeBuildQueue.takeFailed(partitionPeer.partition());
            // Only a tree that is still to be built postpones the pair. An exchange that can't succeed is begun all the
            // same, so that it ends at once and is reported and rescheduled like any other.
            if (!isReadable
                    || merkleTrees.isReady(partitionPeer.partition())
                    || !mayBegin(partitionPeer, event.cluster().view().topology())) {
                begin(partitionPeer, requested, isReadable, event);
            } else {
                treeBuildQueue.add(partitionPeer.partition());
                if (requested != null) {
                    schedule.putBack(requested);
                    return;
                }
                schedule.notBuilt(partitionPeer, event.nanos());
            }
        }
    }

    /**
     * Creates an exchange and takes its first step, or ends it at once if it can't run. Does nothing if the pair has an
     * active exchange already.
     *
     * @param requested the operator's request; null for any other exchange
     * @param isReadable whether this node's own data can be read
     */
    private void begin(
            PartitionPeer partitionPeer,
            ExchangeSchedule.@Nullable Request requested,
            boolean isReadable,
            EventContext event) {
        ClusterView now = event.cluster().view();
        long loss = incompletePartitions.lossOf(partitionPeer.partition());
        Exchange exchange = new Exchange(
                partitionPeer,
                now.topology().settled().hash(),
                loss,
                requested,
                merkleTrees,
                ownedStates,
                this::persisted,
                requests,
                new Replies(partitionPeer),
                event);
        if (!mayBegin(partitionPeer, now.topology())) {
            exchange.end(ExchangeStatus.REFUSED);
        } else if (!isReadable) {
            exchange.end(ExchangeStatus.BROKEN);
        } else if (!now.isReadable(partitionPeer.peer())) {
            exchange.end(ExchangeStatus.SILENT);
        } else if (fileTransfers.isCopying(partitionPeer.partition())) {
            // The partition is arriving as a file, and an exchange would fetch the same keys one by one.
            exchange.end(ExchangeStatus.BUSY);
        }
        if (!isActive(partitionPeer)) {
            active.add(exchange);
            proceed(exchange, event);
            removeEnded(event);
        }
    }

    private boolean isActive(PartitionPeer partitionPeer) {
        return active.stream().anyMatch(exchange -> exchange.partitionPeer.equals(partitionPeer));
    }

    private void proceed(Exchange exchange, EventContext event) {
        if (exchange.canProceed() && budgetOf(exchange).isOpen(event.nanos())) {
            exchange.charge(budgetOf(exchange), () -> exchange.proceed(event), event.nanos());
        }
    }

    private BackgroundBudget budgetOf(Exchange exchange) {
        return exchange.isRebuild() ? recoveryBudget : backgroundBudget;
    }

    private void removeEnded(EventContext event) {
        for (Exchange exchange : List.copyOf(active)) {
            if (exchange.isOver()) {
                active.remove(exchange);
                ended(exchange, event);
            }
        }
    }

    private void ended(Exchange exchange, EventContext event) {
        ExchangeReport report = exchange.report(event);
        boolean hasReceivedAllBuckets = exchange.hasReceivedAll() && exchange.bucket == null;
        if (exchange.bucket != null && report.status().isComplete()) {
            schedule.keepDue(exchange.partitionPeer);
        } else {
            schedule.ended(exchange.partitionPeer, report.status(), hasReceivedAllBuckets, event.nanos());
        }
        partitionRebuild.ended(
                exchange.partitionPeer,
                exchange.loss,
                exchange.bucket == null,
                report.status(),
                exchange.hasReceivedAll(),
                event.cluster().view().topology(),
                event.nanos());
        if (hasReceivedAllBuckets) {
            caughtUpNanos.put(exchange.partitionPeer, exchange.beganNanos);
        }
        ExchangeSchedule.Request requested = exchange.requested;
        // The schedule repeats regular exchanges by itself, but a request would be lost although the obstacle, usually
        // a tree that is being built, is brief.
        if (requested != null && report.status() == ExchangeStatus.BUSY) {
            schedule.peerIsBusy(requested, event.nanos());
        }
        event.out().count(metricOf(report.status()));
        long requestedActive =
                active.stream().filter(other -> other.requested != null).count();
        event.out().exchangeEnded(report, schedule.requested() + (int) requestedActive);
    }

    private static MetricEvent metricOf(ExchangeStatus exchangeStatus) {
        return switch (exchangeStatus) {
            case EQUAL -> MetricEvent.EXCHANGE_FOUND_EQUAL;
            case REPAIRED -> MetricEvent.EXCHANGE_REPAIRED;
            case REFUSED, SILENT, BUSY, BROKEN, FULL -> MetricEvent.EXCHANGE_FAILED;
        };
    }

    /** Continues the exchange of one pair when a request ends. An exchange that is over has no requests left. */
    private final class Replies implements Requester {
        private final PartitionPeer partitionPeer;

        Replies(PartitionPeer partitionPeer) {
            this.partitionPeer = partitionPeer;
        }

        private Exchange exchange() {
            return active.stream()
                    .filter(each -> each.partitionPeer.equals(partitionPeer))
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            adoptView(event.cluster().view(), event.nanos());
            Exchange exchange = exchange();
            if (!exchange.isOver()) {
                exchange.charge(budgetOf(exchange), () -> exchange.replied(reply, event), event.nanos());
                proceed(exchange, event);
            }
            removeEnded(event);
            beginDue(event);
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            exchange().failed(id, why, event);
            removeEnded(event);
        }
    }

    /** Continues with the exchanges that waited for this write. */
    private void persisted(WriteId writeId, EventContext event) {
        boolean isAwaited = false;
        for (Exchange exchange : active) {
            if (exchange.persisted(writeId)) {
                isAwaited = true;
                exchange.proceedIfDurable();
                proceed(exchange, event);
            }
        }
        if (isAwaited) {
            removeEnded(event);
            beginDue(event);
        }
    }
}
