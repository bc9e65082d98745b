package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.PeerLatency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sloppy quorum of one put (DeCandia et al. 2007, 4.6): chooses the nodes that store the version, and counts what
 * they have stored. For example, the owners are A, B and C, and C is down. The plan asks A and B, and gives C's
 * {@linkplain Places place} to D, the next node on the ring, which keeps a hint for C. If B then stays silent, its
 * place opens, and goes to E.
 *
 * <p>One rule applies, when the put begins and again after each reply, timeout and change of the view. It depends only
 * on the current view and on the states of the attempts so far:
 *
 * <ol>
 *   <li>Each owner that is up gets the version.
 *   <li>Each {@linkplain Places open place} goes to the next node in its owner's site that is up and can take it.
 *   <li>If fewer than W places are held even then, the nodes of all sites may take them, and then the suspects.
 *   <li>If one place is enough but the put must reach two disks ({@link SecondReplica}), another node keeps a hint.
 *   <li>The coordinator keeps a hint for each owner that would not get the version otherwise.
 * </ol>
 *
 * <p>A put succeeds whenever W nodes answer before its deadline. While the ring changes it needs each ring's own W of
 * that ring's places ({@link WriteQuorums}), so that a read from either set meets the write. A node may hold a place in
 * both sets, so W nodes are still enough.
 *
 * <p>A put with a local quorum goes to all owners too, but only those in this site have places, and it needs a majority
 * of them.
 *
 * <p>The plan sends nothing. {@link PutOperation} carries out the attempts and changes their states. Only
 * {@link #update} notices that an attempt has failed or is late, and opens its place.
 */
public final class WritePlan {
    private final int partition;
    private final ToIntFunction<Ring> w;
    private final Quorum quorum;
    private final SecondReplica secondReplica;
    private final Sites sites;
    private final NodeId self;
    private final PeerLatency latency;
    private final List<WriteAttempt> attempts = new ArrayList<>(4);
    private WriteQuorums writeQuorums;
    /** The places of each set of owners that needs its own quorum. Outside a ring change there is only one. */
    private List<Places> placeSets;

    /** The old and the new owners in all sites; one list outside a ring change. For a local put, the places differ. */
    private List<List<NodeId>> quorums;

    /** The owners in any of the quorums. */
    private List<NodeId> owners;

    /** The nodes that were just as slow when an attempt last timed out. They become fallbacks only after all others. */
    private List<NodeId> slowNodes = List.of();

    /** Makes the first plan, in which the coordinator {@code self} stores the version too. */
    WritePlan(
            int partition,
            ToIntFunction<Ring> w,
            Quorum quorum,
            SecondReplica secondReplica,
            NodeId self,
            ClusterView view,
            PeerLatency latency) {
        this.partition = partition;
        this.w = w;
        this.quorum = quorum;
        this.secondReplica = secondReplica;
        this.sites = view.sites();
        this.self = self;
        this.latency = latency;
        this.quorums = view.topology().quorums(partition);
        this.owners = view.topology().owners(partition);
        this.writeQuorums = new WriteQuorums(
                partition, view.topology().settled(), view.topology().latest());
        this.placeSets = createPlaces();
        update(view);
        if (firstAt(self) == null) {
            // The coordinator must store the version that it creates. If it is neither an owner nor needed as a
            // fallback, it keeps a spare hint. That hint holds no place while its owner is expected to answer.
            add(self, owners.getFirst());
        }
    }

    private List<Places> createPlaces() {
        return quorum == Quorum.LOCAL ? writeQuorums.ofSite(self, sites) : writeQuorums.ofAllSites(w);
    }

    /** Returns W; for a local quorum, how many of this site's newest owners it needs. */
    int needed() {
        return placeSets.getLast().needed;
    }

    /** Returns the live list of all attempts, oldest first. A node has at most one for each owner. */
    List<WriteAttempt> attempts() {
        return attempts;
    }

    /** The sets of owners that count: one, or the old and the new one. */
    List<List<NodeId>> quorums() {
        return quorums;
    }

    /** If a change of the ring was completed or withdrawn, no node reads from the other set, which stops counting. */
    void ringChanged(Topology now) {
        if (writeQuorums.hasEndedIn(now)) {
            writeQuorums = new WriteQuorums(partition, now.settled(), now.settled());
            owners = now.settled().owners(partition);
            quorums = List.of(owners);
            placeSets = createPlaces();
        }
    }

    /** Applies the rule of the class comment. The attempts that it adds are {@code PLANNED}. */
    void update(ClusterView view) {
        choose(view::isWritable, view, /* acrossSites= */ false);
        if (sites.areApart() && tooFewNodes() != null) {
            choose(view::isWritable, view, /* acrossSites= */ true);
        }
        if (tooFewNodes() != null) {
            // Unlike isWritable, mayStore includes the suspects.
            choose(view::mayStore, view, /* acrossSites= */ true);
        }
        if (lacksSecondReplica()) {
            chooseSecondReplica(view::isWritable, view);
            // A suspect may well be healthy, as after a network partition has healed, and the link to the other sites
            // may be down. Each suspect may cost a timeout, so a put that can do without the replica asks only one.
            if (secondReplica == SecondReplica.REQUIRED || isAlone()) {
                chooseSecondReplica(view::mayStore, view);
            }
        }
        for (int i = 0; i < owners.size(); i++) {
            NodeId owner = owners.get(i);
            if (!isServed(owner) && find(self, owner) == null) {
                add(self, owner);
            }
        }
    }

    /**
     * Adds an attempt for each owner that may be asked, and then, unless the quorum is strict, fallbacks for the open
     * places.
     *
     * @param acrossSites whether a node may take the place of an owner in another site
     */
    private void choose(Predicate<NodeId> mayBeAsked, ClusterView view, boolean acrossSites) {
        for (int i = 0; i < owners.size(); i++) {
            NodeId owner = owners.get(i);
            if (find(owner, owner) == null && isUsable(owner, mayBeAsked)) {
                attempts.add(new WriteAttempt(owner, owner));
            }
        }
        assignPlaces();
        if (quorum.isStrict() || !isAnyOpen()) {
            return;
        }
        // The coordinator has a replica anyway. Nodes without a place go first, because they make further replicas.
        List<NodeId> nodes = new ArrayList<>(sites.nearFirst(view.walk(partition)));
        nodes.remove(self);
        nodes.sort(Comparator.comparing(this::hasFailed).thenComparing(slowNodes::contains));
        nodes.addFirst(self);
        for (boolean mayHoldPlaceAlready : new boolean[] {false, true}) {
            for (int i = 0; i < nodes.size() && isAnyOpen(); i++) {
                NodeId node = nodes.get(i);
                if ((mayHoldPlaceAlready || !holdsAnyPlace(node)) && !isRuledOut(node) && isUsable(node, mayBeAsked)) {
                    assignAsFallback(node, acrossSites);
                }
            }
        }
    }

    /**
     * Whether a node that is not just as slow can stand in for one that has timed out. If no other node is left to ask,
     * that is the coordinator, which would keep a hint. Notes the {@link #slowNodes} for the next {@link #update}.
     */
    boolean findsFallback(ClusterView view, Predicate<NodeId> isJustAsSlow) {
        List<NodeId> left = new ArrayList<>(quorum.isStrict() ? List.of() : view.walk(partition));
        left.removeIf(node -> node.equals(self) || isAsked(node) || !isUsable(node, view::mayStore));
        // A coordinator that holds no place yet is the first choice as a fallback, so it counts too.
        if (left.isEmpty() || !holdsAnyPlace(self)) {
            left.add(self);
        }
        slowNodes = left.stream().filter(isJustAsSlow).toList();
        return slowNodes.size() < left.size();
    }

    /** Asks the nearest node that can take the second replica, unless one that is as near is expected to have it. */
    private void chooseSecondReplica(Predicate<NodeId> mayBeAsked, ClusterView view) {
        for (NodeId node : sites.nearFirst(view.walk(partition))) {
            if (isReplicaExpected(other -> sites.isNear(other) || !sites.isNear(node))) {
                return;
            }
            if (!node.equals(self) && !isAsked(node) && isUsable(node, mayBeAsked)) {
                // A hint must name an owner. One that would otherwise miss the version gains most from it.
                List<NodeId> others =
                        owners.stream().filter(owner -> !owner.equals(self)).toList();
                add(
                        node,
                        others.stream()
                                .filter(owner -> !isServed(owner))
                                .findFirst()
                                .orElse(others.getFirst()));
                return;
            }
        }
    }

    /** Whether one of these nodes, other than the coordinator, has the version or is expected to store it. */
    private boolean isReplicaExpected(Predicate<NodeId> among) {
        return attempts.stream()
                .anyMatch(attempt -> attempt.isReliedOn()
                        && attempt.state != WriteAttempt.State.FORMER_OWNER
                        && !attempt.node.equals(self)
                        && among.test(attempt.node));
    }

    /** Whether the put needs only one place and must reach a second disk, but fewer than two nodes have stored it. */
    private boolean lacksSecondReplica() {
        return secondReplica != SecondReplica.NONE && needed() == 1 && owners.size() > 1 && nodesWithReplica() < 2;
    }

    private long nodesWithReplica() {
        return attempts.stream()
                .filter(attempt -> attempt.state == WriteAttempt.State.STORED)
                .map(attempt -> attempt.node)
                .distinct()
                .count();
    }

    /** Whether the put must not be acknowledged yet, because it is on one disk. */
    boolean awaitsSecondReplica(ClusterView view) {
        return lacksSecondReplica() && (secondReplica == SecondReplica.REQUIRED || isAnotherNodeInReach(view));
    }

    private boolean isAnotherNodeInReach(ClusterView view) {
        return isReplicaExpected(any -> true)
                || view.walk(partition).stream()
                        .anyMatch(node -> !node.equals(self)
                                && view.isWritable(node)
                                && !view.suspects().contains(node));
    }

    /** Whether the put requires a second replica, and has found no node to ask for it. */
    boolean findsNoSecondReplica() {
        return secondReplica == SecondReplica.REQUIRED && lacksSecondReplica() && isAlone();
    }

    private boolean isAlone() {
        return attempts.stream().allMatch(attempt -> attempt.node.equals(self));
    }

    /**
     * Whether an attempt at {@code node} gets its full time. A suspicion alone must not cost a put its second replica.
     */
    boolean isWorthWaitingFor(NodeId node, ClusterView view) {
        return lacksSecondReplica() ? view.mayAnswer(node) : view.isReadable(node);
    }

    private boolean isUsable(NodeId node, Predicate<NodeId> mayBeAsked) {
        return node.equals(self) || (mayBeAsked.test(node) && latency.hasRoom(node));
    }

    /**
     * Gives the node an open place, if it can take one. It prefers an owner that would not get the version otherwise,
     * and then one that is an owner in both rings. A hint for the first kind saves the coordinator from keeping one,
     * and a hint for the second can fill a place in each set.
     */
    private void assignAsFallback(NodeId node, boolean acrossSites) {
        NodeId best = null;
        int bestRank = 0;
        for (NodeId owner : owners) {
            if ((acrossSites || sites.areTogether(node, owner))
                    && placeSets.stream().anyMatch(places -> places.canTake(node, owner))) {
                boolean isInAll = quorums.stream().allMatch(set -> set.contains(owner));
                int rank = 1 + (isServed(owner) ? 0 : 2) + (isInAll ? 1 : 0);
                if (rank > bestRank) {
                    best = owner;
                    bestRank = rank;
                }
            }
        }
        if (best != null) {
            add(node, best);
        }
    }

    private void add(NodeId node, NodeId owner) {
        attempts.add(new WriteAttempt(node, owner));
        assignPlaces();
    }

    private void assignPlaces() {
        for (int i = 0; i < placeSets.size(); i++) {
            placeSets.get(i).assign(attempts, quorum.isStrict());
        }
    }

    private @Nullable WriteAttempt find(NodeId node, NodeId owner) {
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.node.equals(node) && attempt.owner.equals(owner)) {
                return attempt;
            }
        }
        return null;
    }

    /** Returns the oldest attempt at {@code node}; null if there is none. */
    @Nullable
    WriteAttempt firstAt(NodeId node) {
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.node.equals(node)) {
                return attempt;
            }
        }
        return null;
    }

    /** Whether the owner is expected to get the version, directly or by a hint. */
    private boolean isServed(NodeId owner) {
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.isReliedOn() && attempt.owner.equals(owner)) {
                return true;
            }
        }
        return false;
    }

    /** Whether an attempt at {@code node} was refused, is late or awaits a retry. */
    private boolean hasFailed(NodeId node) {
        return attempts.stream().anyMatch(attempt -> attempt.node.equals(node) && !attempt.isReliedOn());
    }

    /** Whether the node has failed at what the put still wants of it. Such a node becomes no fallback. */
    private boolean isRuledOut(NodeId node) {
        return attempts.stream()
                .anyMatch(attempt -> attempt.node.equals(node) && !attempt.isReliedOn() && !isObsolete(attempt));
    }

    private boolean isAsked(NodeId node) {
        return attempts.stream().anyMatch(attempt -> attempt.node.equals(node) && !isObsolete(attempt));
    }

    /**
     * The node was asked in vain as an owner, and the ring change has since been completed or withdrawn, so that it is
     * none. It may have refused for that reason alone, and can still keep a hint.
     */
    private boolean isObsolete(WriteAttempt attempt) {
        return !attempt.isHint && !attempt.isReliedOn() && !owners.contains(attempt.node);
    }

    private boolean holdsAnyPlace(NodeId node) {
        return placeSets.getFirst().holderAt(node) != null
                || placeSets.getLast().holderAt(node) != null;
    }

    private boolean isAnyOpen() {
        return placeSets.getFirst().isAnyOpen() || placeSets.getLast().isAnyOpen();
    }

    /**
     * Returns null if each set has enough held places, so that the put can succeed. Otherwise returns how many are held
     * in the first set that has too few.
     */
    public @Nullable Integer tooFewNodes() {
        for (int i = 0; i < placeSets.size(); i++) {
            Places places = placeSets.get(i);
            if (places.held() < places.needed) {
                return places.held();
            }
        }
        return null;
    }

    /**
     * Whether an answer of {@code node} can decide the put. For a local put, a node in another site counts only if it
     * has a place, or if the second replica is all that is missing.
     */
    boolean mayCount(NodeId node) {
        return quorum != Quorum.LOCAL || sites.isNear(node) || hasPlace(node) || (isWritten() && lacksSecondReplica());
    }

    private boolean hasPlace(NodeId node) {
        return placeSets.stream().anyMatch(places -> places.owners.contains(node));
    }

    boolean isAnyWaitedFor() {
        for (int i = 0; i < attempts.size(); i++) {
            if (attempts.get(i).state == WriteAttempt.State.WAITING) {
                return true;
            }
        }
        return false;
    }

    /** Whether enough places of each set are filled. */
    boolean isWritten() {
        for (int i = 0; i < placeSets.size(); i++) {
            Places places = placeSets.get(i);
            if (places.filled() < places.needed) {
                return false;
            }
        }
        return true;
    }

    /** Returns how many places the set of {@link #tooFewNodes} needs. */
    public int neededByLaggingSet() {
        return placeSets.stream()
                .filter(places -> places.held() < places.needed)
                .findFirst()
                .orElse(placeSets.getLast())
                .needed;
    }

    /** Returns the set that lacks the most filled places. */
    Places leastFilled() {
        return Collections.min(placeSets, Comparator.comparingInt(places -> places.filled() - places.needed));
    }

    /** How many nodes have a replica that fills a place. */
    int replicas() {
        int replicas = 0;
        for (WriteAttempt attempt : attempts) {
            // A node with a place in each set counts once.
            WriteAttempt first = placeSets.getFirst().holderAt(attempt.node);
            WriteAttempt counted = first != null && first.state == WriteAttempt.State.STORED
                    ? first
                    : placeSets.getLast().holderAt(attempt.node);
            replicas += attempt == counted && attempt.state == WriteAttempt.State.STORED ? 1 : 0;
        }
        return replicas;
    }
}
