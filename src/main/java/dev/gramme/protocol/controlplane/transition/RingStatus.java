package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The ring and any change to it, as this node knows them, for operators.
 *
 * @param topology the ring in use and the next one, as this node last heard. Requests use it once it is on the disk, a
 *     moment later
 * @param progress how far each member says that it is in the transition, in order of id
 * @param waitingFor what the transition waits for and what can be done, one line each; empty if it needs no help
 * @param staged changes that are not committed, in order of node
 * @param eviction null if no member is evicted or due
 */
public record RingStatus(
        Topology topology,
        SortedMap<NodeId, TransitionProgress> progress,
        List<String> waitingFor,
        List<StagedChange> staged,
        @Nullable EvictionStatus eviction) {
    public RingStatus(
            Topology topology,
            SortedMap<NodeId, TransitionProgress> progress,
            List<String> waitingFor,
            List<StagedChange> staged) {
        this(topology, progress, waitingFor, staged, null);
    }

    public RingStatus {
        waitingFor = List.copyOf(waitingFor);
        staged = List.copyOf(staged);
    }

    public RingStatus withEviction(@Nullable EvictionStatus other) {
        return new RingStatus(topology, progress, waitingFor, staged, other);
    }

    /** Returns the transition in progress; null if there is none. */
    public Proposal.@Nullable Id change() {
        Proposal proposal = topology.proposal();
        return proposal == null ? null : proposal.id();
    }
}
