package dev.gramme.protocol.hints;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.BackgroundBudget;

/**
 * The collaborators that the delivery, the reassignment and the expiry of hints share. A node divides its partitions
 * among {@code loops} event loops, and each has its own context, for the partitions with
 * {@code partition % loops == loop}.
 *
 * @param hints reads the stored hints
 * @param holder drops and redirects hints, and reads this node's own copies of keys
 * @param budget throttles the work on hints while clients need the node
 */
public record HintContext(
        Hints hints, HintDelivery.Holder holder, NodeId self, int loop, int loops, BackgroundBudget budget) {}
