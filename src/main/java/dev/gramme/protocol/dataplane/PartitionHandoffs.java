package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.filetransfer.FileSender;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.hints.HintContext;
import dev.gramme.protocol.hints.HintDelivery;
import dev.gramme.protocol.transfer.DepartingSources;
import dev.gramme.protocol.transfer.IncomingTransfers;
import dev.gramme.protocol.transfer.PartitionCleanup;
import dev.gramme.protocol.transfer.TransferSource;

/**
 * Creates and ticks the components that move data to its owners in the background, for one data plane:
 *
 * <ul>
 *   <li>{@link HintDelivery} hands hints to owners that are back.
 *   <li>{@link IncomingTransfers} fetches the partitions that this node gains in a ring change, and
 *       {@link TransferSource} answers such requests of other nodes, page by page.
 *   <li>{@link FileSender} sends a partition as a whole file, which is faster than key by key.
 *   <li>{@link PartitionCleanup} removes the partitions that this node no longer owns.
 * </ul>
 *
 * <p>Each {@link BackgroundBudget} throttles one kind of this work in favour of clients.
 */
final class PartitionHandoffs {
    private final HintDelivery hintDelivery;
    private final IncomingTransfers incomingTransfers;
    private final TransferSource transferSource;
    private final FileSender fileSender;
    private final PartitionCleanup partitionCleanup;

    PartitionHandoffs(
            HintDelivery hintDelivery,
            IncomingTransfers incomingTransfers,
            TransferSource transferSource,
            FileSender fileSender,
            PartitionCleanup partitionCleanup) {
        this.hintDelivery = hintDelivery;
        this.incomingTransfers = incomingTransfers;
        this.transferSource = transferSource;
        this.fileSender = fileSender;
        this.partitionCleanup = partitionCleanup;
    }

    IncomingTransfers incomingTransfers() {
        return incomingTransfers;
    }

    TransferSource transferSource() {
        return transferSource;
    }

    FileSender fileSender() {
        return fileSender;
    }

    static PartitionHandoffs of(
            DataPlaneSettings settings,
            LoopPartitions loopPartitions,
            LocalStores stores,
            Exchanges exchanges,
            FileTransfers fileTransfers,
            DepartingSources.Listener streams,
            PendingRequests requests,
            BackgroundBudgets budgets) {
        NodeId self = settings.self();

        HintContext hints =
                new HintContext(stores.hints(), stores, self, loopPartitions, budgets.of(BackgroundWork.HINTS));
        BackgroundBudget taken = budgets.of(BackgroundWork.RANGES_TAKEN);
        BackgroundBudget given = budgets.of(BackgroundWork.RANGES_GIVEN);
        return new PartitionHandoffs(
                new HintDelivery(
                        hints, requests, settings.hintBatch(), settings.replicaTimeoutMillis(), settings.hints()),
                new IncomingTransfers(
                        self,
                        loopPartitions,
                        settings.pullsAtOnce(),
                        settings.pullPageBytes(),
                        stores,
                        streams,
                        fileTransfers,
                        exchanges.trees(),
                        exchanges.initiator().lossCheck(),
                        requests,
                        taken),
                new TransferSource(
                        self, stores, exchanges.initiator()::isComparedWithAllButExcluded, exchanges.trees(), given),
                new FileSender(self, stores.store(), stores.incompletePartitions(), given),
                new PartitionCleanup(self, loopPartitions, stores, stores.hints(), stores.replica()::renewActor));
    }

    /** Must be called with the initial topology (the ring and any change in progress), and with each later one. */
    void topologyChanged(Topology topology) {
        incomingTransfers.topologyChanged(topology);
        partitionCleanup.topologyChanged(topology);
    }

    void tick(EventContext context) {
        hintDelivery.tick(context);
        transferSource.tick(context);
        fileSender.tick(context);
        incomingTransfers.tick(context);
        // The cleanup has turned a page of a partition into hints, and waits for their delivery. The delivery pauses
        // after it has found no hints, which would delay each page, so end that pause.
        if (partitionCleanup.tick(context)) {
            hintDelivery.hintsAdded();
        }
    }

    boolean isBusy() {
        return incomingTransfers.isBusy() || fileSender.isBusy();
    }
}
