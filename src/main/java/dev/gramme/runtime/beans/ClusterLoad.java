package dev.gramme.runtime.beans;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.NodeLoad;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.SortedMap;

/** Tells what the nodes of the cluster have to do. */
public interface ClusterLoad {
    /** Asks all members. Those that do not answer within a second have no report. */
    Uni<SortedMap<NodeId, Optional<NodeLoad>>> ask();
}
