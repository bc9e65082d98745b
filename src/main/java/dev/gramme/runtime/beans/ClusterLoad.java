package dev.gramme.runtime.beans;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.cluster.NodeLoad;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.SortedMap;

/** Gathers the load of every member: its request latencies, hints, repair progress and disk space. */
public interface ClusterLoad {
    /** Asks all members. Those that do not answer within a second have no report. */
    Uni<SortedMap<NodeId, Optional<NodeLoad>>> ask();
}
