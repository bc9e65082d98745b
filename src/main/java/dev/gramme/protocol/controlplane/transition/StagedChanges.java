package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The staged changes, at most one for each node. They apply to one version of the settled ring, and are dropped when
 * another takes effect. Only after an automatic change, such as an eviction, are they {@linkplain #carriedOverTo
 * carried over}.
 *
 * <p>Changes can be staged at any node, and gossip spreads them. Each gets a number above all that its node has seen.
 * Of two changes for the same node, the higher number wins, and the other fields break ties, so all members reach the
 * same result in any order.
 */
public final class StagedChanges {
    private static final Comparator<StagedChange> ORDER = Comparator.comparingLong(StagedChange::number)
            .thenComparing(StagedChange::kind)
            .thenComparingInt(StagedChange::weight)
            .thenComparing(StagedChange::successor, Comparator.nullsFirst(Comparator.naturalOrder()))
            .thenComparing(StagedChange::zone)
            .thenComparingInt(StagedChange::replicas);

    /** Room for every member of a ring, and for as many nodes that join. */
    static final int MAX_CHANGES = 2 * Ring.MAX_MEMBERS;

    private final TreeMap<NodeId, StagedChange> byNode = new TreeMap<>();
    /** The version of the settled ring for which the changes are staged. */
    private long base;

    public StagedChanges(long base, Collection<StagedChange> changes) {
        this.base = base;
        merge(changes);
    }

    /** Ignores changes that were staged for another ring. */
    public void merge(Collection<StagedChange> others) {
        for (StagedChange change : others) {
            StagedChange mine = byNode.get(change.node());
            if (change.base() == base
                    && (mine == null ? byNode.size() < MAX_CHANGES : ORDER.compare(change, mine) > 0)) {
                byNode.put(change.node(), change);
            }
        }
    }

    /** Replaces what was staged for the node. */
    public void stage(StagedChange.Kind kind, NodeId node, int weight, @Nullable NodeId successor) {
        stage(new StagedChange(node, /* number= */ 0, base, kind, weight, successor));
    }

    /** Replaces what was staged for the node of this change, which gets the next number. */
    public void stage(StagedChange next) {
        long number = 1;
        for (StagedChange change : byNode.values()) {
            number = Math.max(number, change.number() + 1);
        }
        merge(List.of(next.withNumber(number)));
    }

    /**
     * Replaces every change by one of kind NONE, because gossip would bring a removed one back. Returns whether there
     * was anything to cancel.
     */
    public boolean cancel() {
        return cancel(change -> true);
    }

    /** The same for some of the changes. */
    public boolean cancel(Predicate<StagedChange> isVoid) {
        List<StagedChange> wanted = wanted().stream().filter(isVoid).toList();
        wanted.forEach(change -> stage(StagedChange.Kind.NONE, change.node(), /* weight= */ 0, /* successor= */ null));
        return !wanted.isEmpty();
    }

    /**
     * Returns the changes that remain to be done after an automatic change has led to the ring {@code next}, staged for
     * that ring. Cancellations remain too, because a member that has missed one would bring its change back. Nodes
     * outside the ring stage their joins again themselves.
     */
    public List<StagedChange> carriedOverTo(Ring next) {
        return byNode.values().stream()
                .filter(change -> next.lists(change.node()) || change.node().equals(StagedChange.CLUSTER))
                .filter(change -> !isDone(change, next))
                .map(change -> change.withBase(next.version()))
                .toList();
    }

    private static boolean isDone(StagedChange change, Ring ring) {
        return switch (change.kind()) {
            // Only nodes that the ring lists get here.
            case JOIN -> true;
            case EVICT -> ring.isEvicted(change.node());
            case ZONE ->
                ring.members().containsKey(change.node())
                        && ring.zoneOf(change.node()).equals(change.zone());
            case REPLICAS -> ring.replicas() == change.replicas();
            case NONE, LEAVE, REPLACE, REMOVE, WEIGHT -> false;
        };
    }

    /** Another ring has settled, so changes that were staged for the one before no longer count. */
    void rebase(long settled) {
        base = settled;
        byNode.clear();
    }

    /** In order of node, with cancelled changes: what other members must know. */
    public List<StagedChange> all() {
        return List.copyOf(byNode.values());
    }

    /** In order of node. */
    public List<StagedChange> wanted() {
        return byNode.values().stream()
                .filter(change -> change.kind() != StagedChange.Kind.NONE)
                .toList();
    }

    @Nullable
    StagedChange of(NodeId node) {
        return byNode.get(node);
    }
}
