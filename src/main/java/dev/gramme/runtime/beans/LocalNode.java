package dev.gramme.runtime.beans;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Describes the node of this process, for health checks and status pages. */
public interface LocalNode {
    NodeId id();

    String clusterName();

    /** Whether the address that the node advertises to clients needs HTTPS. */
    default boolean usesTls() {
        return false;
    }

    /** The state of the node for health checks. It is available even while the node starts. */
    NodeState state();

    /** For how long the node has taken requests; 0 while it starts. */
    long uptimeNanos();

    /** Whether the node has started without a saved ring, because it is new or has lost its disk. */
    boolean isFirstBoot();

    /** Describes a recent rollback of this node's disk, and what to do about it. */
    default Optional<String> rollback() {
        return Optional.empty();
    }

    /** Why a node that has just started must not become ready, however long it has waited. */
    default Optional<Rejection> readyObstacle() {
        return Optional.empty();
    }

    /** The cause and the remedy, if this node can't complete a quorum while other members run apart from it. */
    default Optional<String> isolation() {
        return Optional.empty();
    }

    /** The error or the refusal that keeps another member away. */
    default Optional<String> whyAway(NodeId member) {
        return Optional.empty();
    }

    /** Problems of the cluster or of this node, one line each; empty if all is well. */
    List<String> problems();

    /** The problem with this machine's clock, and its remedy. */
    Optional<String> clockProblem();

    /** A sentence for each file that this node can't use at the moment, with the cause and the remedy. */
    List<String> unavailableFiles();

    /** The number of hints that this node keeps, by owner. */
    SortedMap<NodeId, Long> hints();

    /**
     * The age of the oldest write that this node has stored but that is not yet in its bucket's change stream; 0 if
     * none waits.
     */
    long changesLagMillis();

    /** The number of updates for indexes and change streams in this node's outbox, including those only on its disk. */
    long pendingUpdates();

    /**
     * The state of a node for health checks.
     *
     * @param recovered whether the node has replayed its commit log, handles requests, and knows whether clients need
     *     access keys
     * @param live false if one of the loops that handle requests and gossip is stuck
     * @param draining whether the node is about to stop; it still serves requests
     * @param writable whether the disk takes writes
     * @param detail one line for people; empty if all is well
     */
    record NodeState(boolean recovered, boolean live, boolean draining, boolean writable, String detail) {}
}
