package dev.gramme.protocol.readiness;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.membership.MemberWarnings;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The rule that a node which can't complete its quorums is unready while it knows of members that can.
 *
 * <p>The node's <em>side</em> is itself and the members that work with it. Those that run apart are believed to serve
 * if they are more than its side. A node that has just started and is alone also gives way to a single one, because
 * it is what has changed, and a rolling restart must stop at it. A node that has served gives way only if it is alone.
 */
public final class QuorumRule {
    /** Covers a peer's pause between two attempts to connect. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final NodeId self;
    private final SortedMap<NodeId, MemberContact> contacts = new TreeMap<>();
    private boolean hasServed;

    /** True until this node has served, or has run for a while without anybody apart. */
    private boolean isStarting = true;

    private long lastApartNanos;

    public QuorumRule(NodeId self, long nowNanos) {
        this.self = self;
        this.lastApartNanos = nowNanos;
    }

    /**
     * Takes one sample per second, and returns the nodes to which this one gives way; empty if it may be ready.
     *
     * @param links also of nodes outside the ring
     * @param pingIntervalNanos the time between two pings of a quiet link
     */
    public SortedSet<NodeId> sample(
            ClusterView view,
            ClusterSnapshot cluster,
            SortedMap<NodeId, LinkState> links,
            long pingIntervalNanos,
            long nowNanos) {
        Set<NodeId> members = view.topology().requiredMembers();
        Set<NodeId> refused = refusals(view, cluster).keySet();
        // This node has lost its disk and founded a second cluster. Its quorums are complete, but of the wrong ring.
        if (members.size() == 1 && view.serves(self) && cluster.rejectedPeers().isShutOut()) {
            return new TreeSet<>(refused);
        }
        SortedSet<NodeId> side = new TreeSet<>(Set.of(self));
        SortedSet<NodeId> apart = new TreeSet<>();
        if (!hasServed) {
            // This node may have the wrong ring, so that the real members are outside it.
            apart.addAll(refused);
            links.keySet().stream()
                    .filter(id -> links.getOrDefault(id, LinkState.NONE).isObstructed())
                    .forEach(apart::add);
        }
        contacts.keySet().retainAll(members);
        for (MemberState member : cluster.members()) {
            NodeId id = member.id();
            if (members.contains(id) && !id.equals(self)) {
                LinkState link = links.getOrDefault(id, LinkState.NONE);
                switch (contacts.computeIfAbsent(id, first -> new MemberContact())
                        .sample(member, link, refused.contains(id), pingIntervalNanos + GAP_NANOS, nowNanos)) {
                    case WORKING -> side.add(id);
                    case APART -> apart.add(id);
                    case SILENT -> {}
                }
            }
        }
        if (!view.serves(self) || (hasServed && apart.isEmpty())) {
            return Collections.emptySortedSet();
        }
        boolean canServe = view.isCurrent() && completesQuorums(view, side);
        hasServed |= canServe;
        lastApartNanos = apart.isEmpty() ? lastApartNanos : nowNanos;
        isStarting &= !hasServed && nowNanos - lastApartNanos < StartupWait.MAX_NANOS;
        boolean givesWay = !canServe && givesWay(side.size(), apart.size(), cluster);
        return givesWay ? apart : Collections.emptySortedSet();
    }

    private boolean givesWay(int side, int apart, ClusterSnapshot cluster) {
        // These nodes still take writes. The others may be apart from each other too, as when their certificates have
        // expired, and then nobody would be ready.
        if (hasServed && side > 1) {
            return false;
        }
        // The ring is split in halves with different data. Both may take writes, but this one may be the leftover.
        boolean mayHoldForeignData = cluster.rejectedPeers().isShutOut();
        return apart > side || (apart == side && isStarting && (side == 1 || mayHoldForeignData));
    }

    private static boolean completesQuorums(ClusterView view, Set<NodeId> side) {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>(view.liveness());
        liveness.keySet().retainAll(side);
        return QuorumAvailability.ofDefaults(new ClusterView(
                        view.topology(),
                        liveness,
                        view.nonMembers(),
                        view.version(),
                        view.bootIds(),
                        view.isCurrent(),
                        view.sites()))
                .isComplete();
    }

    /** The nodes, in the ring or not, that this one can't work with because they disagree, and what about. */
    public static SortedMap<NodeId, String> refusals(ClusterView view, ClusterSnapshot cluster) {
        SortedMap<NodeId, String> refusals =
                new TreeMap<>(cluster.rejectedPeers().reasons());
        cluster.refusals()
                .forEach((name, line) -> refusals.put(new NodeId(name), line.substring(line.indexOf(": ") + 2)));
        for (MemberState member : cluster.members()) {
            if (member.problem().startsWith(MemberWarnings.OTHER_RING)) {
                refusals.put(member.id(), member.problem());
            } else if (member.liveness() == Liveness.State.UP && view.bootId(member.id()) != 0) {
                // The member is admitted. The refusal is over, or concerns another process with its id.
                refusals.remove(member.id());
            }
        }
        return refusals;
    }
}
