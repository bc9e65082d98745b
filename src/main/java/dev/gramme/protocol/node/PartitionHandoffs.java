package dev.gramme.protocol.node;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.BackgroundBudgets;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.hints.HintDelivery;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.transfer.IncomingTransfers;
import dev.gramme.protocol.transfer.PartitionCleanup;
import dev.gramme.protocol.transfer.TransferSource;

/** Moves data between this plane and other nodes apart from requests: hints, and partitions when the ring changes. */
final class PartitionHandoffs {
    private final HintDelivery hintDelivery;
    private final IncomingTransfers incomingTransfers;
    private final TransferSource transferSource;
    private final PartitionCleanup partitionCleanup;

    PartitionHandoffs(
            DataPlaneSettings settings,
            int loop,
            Replica replica,
            ReplicaStore store,
            Hints hints,
            DotSource dots,
            IncompletePartitions incompletePartitions,
            TransferSource.Comparisons comparisons,
            BackgroundBudgets backgroundBudgets) {
        NodeId self = settings.self();
        int loops = settings.loops();
        LocalTransferStore ownedPartitions = new LocalTransferStore(replica, store, incompletePartitions);
        this.hintDelivery = new HintDelivery(
                hints,
                new LocalHintHolder(replica, ownedPartitions, dots, incompletePartitions),
                self,
                loop,
                loops,
                settings.hintBatch(),
                settings.replicaTimeoutMillis(),
                settings.hints(),
                backgroundBudgets.of(BackgroundWork.HINTS));
        IncomingTransfers.Limits bounds =
                IncomingTransfers.Limits.ofLoop(loop, loops, settings.pullsAtOnce(), settings.pullPageBytes());
        this.incomingTransfers = new IncomingTransfers(
                self, loop, loops, bounds, ownedPartitions, backgroundBudgets.of(BackgroundWork.RANGES_TAKEN));
        this.transferSource = new TransferSource(
                self, ownedPartitions, comparisons, backgroundBudgets.of(BackgroundWork.RANGES_GIVEN));
        this.partitionCleanup = new PartitionCleanup(self, loop, loops, ownedPartitions, hints, replica::renewActor);
    }

    /** Must be called with each topology, from the first on. */
    void topologyChanged(Topology topology) {
        incomingTransfers.topologyChanged(topology);
        partitionCleanup.topologyChanged(topology);
    }

    boolean isBusy() {
        return incomingTransfers.isBusy();
    }

    void tick(EventContext context) {
        hintDelivery.tick(context.cluster(), context.now(), context.out());
        transferSource.tick(context.cluster(), context.now(), context.out());
        incomingTransfers.tick(context);
        partitionCleanup.tick(context.cluster(), context.now(), context.out());
    }

    void asked(NodeId from, Message.TransferRequest request, EventContext context) {
        transferSource.handle(from, request, context.cluster(), context.now(), context.out());
    }

    void hintReplied(NodeId from, Message.KeyReply reply, EventContext context) {
        hintDelivery.replied(from, reply, context.cluster(), context.now(), context.out());
    }

    void hintUndeliverable(NodeId to, long id, EventContext context) {
        hintDelivery.undeliverable(to, id, context.now());
    }

    void transferReplied(NodeId from, Message.KeyReply reply, EventContext context) {
        incomingTransfers.replied(from, reply, context);
    }

    void transferUndeliverable(NodeId to, long id, EventContext context) {
        incomingTransfers.undeliverable(to, id, context);
    }
}
