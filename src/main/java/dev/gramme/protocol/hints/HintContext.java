package dev.gramme.protocol.hints;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.background.BackgroundBudget;

/**
 * The collaborators that the delivery, the reassignment and the expiry of hints share.
 *
 * @param hints reads the stored hints
 * @param holder drops and redirects hints, and reads this node's own replicas of keys
 * @param budget throttles the work on hints while clients need the node
 */
public record HintContext(
        Hints hints, HintDelivery.Holder holder, NodeId self, LoopPartitions loopPartitions, BackgroundBudget budget) {}
