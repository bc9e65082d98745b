package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.antientropy.ExchangeInitiator;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.antientropy.ExchangeResponder;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.antientropy.TreeBuildQueue;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.filetransfer.FileTransfers;

/**
 * Creates and ticks the anti-entropy components of one data plane. The {@link ExchangeInitiator} runs the exchanges
 * that this node begins, the {@link ExchangeResponder} answers those that other owners begin, and a queue builds the
 * trees for both. Each side has a {@link BackgroundBudget}.
 */
final class Exchanges {
    private final ExchangeInitiator initiator;
    private final ExchangeResponder responder;
    private final TreeBuildQueue trees;

    Exchanges(ExchangeInitiator initiator, ExchangeResponder responder, TreeBuildQueue trees) {
        this.initiator = initiator;
        this.responder = responder;
        this.trees = trees;
    }

    ExchangeInitiator initiator() {
        return initiator;
    }

    ExchangeResponder responder() {
        return responder;
    }

    TreeBuildQueue trees() {
        return trees;
    }

    static Exchanges of(
            DataPlaneSettings settings,
            LoopPartitions loopPartitions,
            LocalStores stores,
            MerkleTrees trees,
            FileTransfers fileTransfers,
            PendingRequests requests,
            BackgroundBudgets budgets) {
        BackgroundBudget budget = budgets.of(BackgroundWork.EXCHANGES);
        TreeBuildQueue builds = new TreeBuildQueue(trees, budget);
        NodeId self = settings.self();

        ExchangeLimits limits = settings.exchanges().ofLoop(loopPartitions);
        ExchangeInitiator initiator = new ExchangeInitiator(
                self,
                loopPartitions,
                limits,
                trees,
                stores,
                builds,
                stores.incompletePartitions(),
                fileTransfers,
                requests,
                budget);
        // A second budget of the same kind. The throttle gives slices to budgets in turn, so neither side can use up
        // the other's, as the one that is ticked first could with a shared budget.
        BackgroundBudget ofAnswers = budgets.of(BackgroundWork.EXCHANGES);
        return new Exchanges(
                initiator, new ExchangeResponder(self, trees, stores, initiator, builds, ofAnswers), builds);
    }

    void tick(EventContext context) {
        responder.tick(context);
        initiator.tick(context);
    }
}
