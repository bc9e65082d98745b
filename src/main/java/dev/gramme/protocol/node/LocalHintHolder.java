package dev.gramme.protocol.node;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.OwnedStates;
import dev.gramme.protocol.hints.HintDelivery;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** This plane's replica as the delivery of hints uses it. A store that can't be read only delays a hint. */
final class LocalHintHolder implements HintDelivery.Holder {
    private final Replica replica;
    private final OwnedStates ownedStates;
    private final DotSource dots;
    private final IncompletePartitions incompletePartitions;

    LocalHintHolder(
            Replica replica, OwnedStates ownedStates, DotSource dots, IncompletePartitions incompletePartitions) {
        this.replica = replica;
        this.ownedStates = ownedStates;
        this.dots = dots;
        this.incompletePartitions = incompletePartitions;
    }

    @Override
    public boolean drop(Hints.Hint hint, Effects out) {
        if (replica.hasJustWritten(hint.key())) {
            return false;
        }
        out.persist(List.of(new Mutation.DropHint(hint.partition(), hint.key(), hint.owner())));
        return true;
    }

    @Override
    public boolean reassign(Hints.Hint hint, List<NodeId> newOwners, ClusterState clusterState, Effects out) {
        if (!replica.isWritable() || replica.hasJustWritten(hint.key())) {
            return false;
        }
        try {
            replica.reassignHint(
                    hint.partition(), hint.key(), hint.owner(), hint.state(), newOwners, clusterState, out);
            return true;
        } catch (StoreBrokenException e) {
            return false;
        }
    }

    @Override
    public @Nullable VersionSet ownState(int partition, Key key) {
        return ownedStates.ownState(partition, key);
    }

    @Override
    public boolean isIncomplete(int partition) {
        return incompletePartitions.isIncomplete(partition);
    }

    @Override
    public long hintActor() {
        return dots.hintActor();
    }

    @Override
    public void renewHintActor() {
        dots.renewHintActor();
    }
}
