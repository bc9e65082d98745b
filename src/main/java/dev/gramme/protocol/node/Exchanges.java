package dev.gramme.protocol.node;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.antientropy.ExchangeInitiator;
import dev.gramme.protocol.antientropy.ExchangeResponder;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.antientropy.TreeBuildQueue;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.BackgroundBudgets;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import org.jspecify.annotations.Nullable;

/** The exchanges of one data plane: those that it begins, and its answers to those of other owners. */
final class Exchanges {
    private final ExchangeInitiator exchangeInitiator;
    private final ExchangeResponder exchangeResponder;

    Exchanges(
            DataPlaneSettings settings,
            int loop,
            Replica replica,
            ReplicaStore store,
            MerkleTrees trees,
            IncompletePartitions incompletePartitions,
            BackgroundBudgets backgroundBudgets) {
        NodeId self = settings.self();
        LocalTransferStore ownedPartitions = new LocalTransferStore(replica, store, incompletePartitions);
        BackgroundBudget backgroundBudget = backgroundBudgets.of(BackgroundWork.EXCHANGES);
        TreeBuildQueue treeBuildQueue = new TreeBuildQueue(trees, backgroundBudget);
        int loops = settings.loops();
        this.exchangeInitiator = new ExchangeInitiator(
                self,
                loop,
                loops,
                settings.exchanges().ofLoop(loop, loops),
                trees,
                ownedPartitions,
                treeBuildQueue,
                incompletePartitions,
                backgroundBudget);
        this.exchangeResponder = new ExchangeResponder(
                self,
                trees,
                ownedPartitions,
                exchangeInitiator,
                treeBuildQueue,
                backgroundBudgets.of(BackgroundWork.EXCHANGES));
    }

    boolean isComparedWithAllThatServe(int partition, ClusterView view) {
        return exchangeInitiator.isComparedWithAllButExcluded(partition, view);
    }

    boolean isBusy() {
        return exchangeInitiator.isBusy();
    }

    void repairNow(@Nullable String bucket, EventContext context) {
        exchangeInitiator.compareNow(bucket, context);
    }

    void tick(EventContext context) {
        exchangeResponder.tick(context.cluster(), context.nanos(), context.out());
        exchangeInitiator.tick(context);
    }

    void asked(NodeId from, Message.RepairRequest request, EventContext context) {
        exchangeResponder.handle(from, request, context.cluster(), context.nanos(), context.out());
    }

    void replied(NodeId from, Message.KeyReply reply, EventContext context) {
        exchangeInitiator.replied(from, reply, context);
    }

    void undeliverable(NodeId to, long id, EventContext context) {
        exchangeInitiator.undeliverable(to, id, context);
    }
}
