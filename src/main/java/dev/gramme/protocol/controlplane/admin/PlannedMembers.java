package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the staged changes to the members of the settled ring, and computes the next ring from the result. Most
 * changes need a new {@linkplain ClaimRequest claim}. A replacement alone does not, because the successor inherits the
 * old member's places.
 */
final class PlannedMembers {
    private final Ring settled;
    private final TreeMap<NodeId, RingMember> byId;
    private final TreeSet<NodeId> excluded = new TreeSet<>();
    private final TreeMap<NodeId, RingMember> successors = new TreeMap<>();
    private @Nullable Eviction eviction;
    private int replicas;
    private boolean needsClaim;

    PlannedMembers(Ring settled) {
        this.settled = settled;
        this.eviction = settled.eviction();
        this.replicas = settled.replicas();
        this.byId = new TreeMap<>(settled.members());
    }

    SortedMap<NodeId, RingMember> byId() {
        return byId;
    }

    /** The dead members that are removed by force, replaced or evicted. The ring change does not wait for them. */
    SortedSet<NodeId> excluded() {
        return excluded;
    }

    /** @param descriptors the nodes' descriptors, which give a new member its zone and weight */
    void apply(StagedChange change, SortedMap<NodeId, MemberDescriptor> descriptors) {
        NodeId node = change.node();
        NodeId successor = change.successor();
        RingMember member = byId.get(node);
        if (settled.isEvicted(node) && eviction != null) {
            endEviction(eviction.member(), change, descriptors);
            return;
        }
        switch (change.kind()) {
            case NONE -> {}
            case JOIN -> join(node, descriptors);
            case LEAVE -> needsClaim |= byId.remove(node) != null;
            case REMOVE, EVICT -> {
                if (byId.remove(node) != null) {
                    eviction = change.kind() == StagedChange.Kind.EVICT ? Eviction.of(node, settled) : eviction;
                    needsClaim = true;
                    excluded.add(node);
                }
            }
            case WEIGHT -> {
                if (member != null && member.weight() != change.weight()) {
                    byId.put(node, new RingMember(node, member.zone(), change.weight()));
                    needsClaim = true;
                }
            }
            case ZONE -> {
                if (member != null && !member.zone().equals(change.zone())) {
                    byId.put(node, new RingMember(node, change.zone(), member.weight()));
                    needsClaim = true;
                }
            }
            case REPLICAS -> {
                replicas = change.replicas();
                needsClaim |= replicas != settled.replicas();
            }
            case REPLACE -> {
                MemberDescriptor descriptor = successor == null ? null : descriptors.get(successor);
                if (member != null && descriptor != null) {
                    replace(member, descriptor);
                }
            }
        }
    }

    /** The evicted member gets its zone and weight back, leaves its weight to a successor, or is forgotten. */
    private void endEviction(RingMember evicted, StagedChange change, SortedMap<NodeId, MemberDescriptor> descriptors) {
        eviction = null;
        if (change.kind() == StagedChange.Kind.JOIN) {
            byId.put(evicted.id(), evicted);
            needsClaim = true;
        } else if (change.successor() instanceof NodeId id
                && descriptors.get(id) instanceof MemberDescriptor successor) {
            byId.put(id, new RingMember(id, successor.zone(), evicted.weight()));
            needsClaim = true;
        }
    }

    private void join(NodeId node, SortedMap<NodeId, MemberDescriptor> descriptors) {
        MemberDescriptor descriptor = descriptors.get(node);
        if (descriptor != null) {
            byId.put(node, new RingMember(node, descriptor.zone(), descriptor.weight()));
            needsClaim = true;
        }
    }

    /**
     * The successor takes the weight, too: it takes exactly the places of the old member, so it can't have a share of
     * its own.
     */
    private void replace(RingMember old, MemberDescriptor descriptor) {
        RingMember successor = new RingMember(descriptor.id(), descriptor.zone(), old.weight());
        byId.remove(old.id());
        byId.put(successor.id(), successor);
        successors.put(old.id(), successor);
        excluded.add(old.id());
        // The successor may be the evicted member itself, which is back. It is in the ring again, so its eviction ends.
        eviction = settled.isEvicted(successor.id()) ? null : eviction;
    }

    /**
     * The next ring. A successor takes exactly the places of the member that it replaces. If other changes need a
     * claim, that claim starts from there.
     */
    Ring ring(ClaimCache claimCache) {
        ClaimRequest claimRequest = claimRequest();
        Ring next = claimRequest == null ? withSuccessors(settled.version() + 1) : claimCache.claim(claimRequest);
        return next.withEviction(eviction);
    }

    /** The claim that these changes need; null if none. It raises the ring's version itself. */
    @Nullable
    ClaimRequest claimRequest() {
        return needsClaim
                ? new ClaimRequest(withSuccessors(settled.version()), replicas, List.copyOf(byId.values()))
                : null;
    }

    private Ring withSuccessors(long version) {
        TreeMap<NodeId, RingMember> members = new TreeMap<>(settled.members());
        successors.forEach((old, successor) -> {
            members.remove(old);
            members.put(successor.id(), successor);
        });
        UnaryOperator<NodeId> rename = id -> {
            RingMember successor = successors.get(id);
            return successor == null ? id : successor.id();
        };
        List<List<NodeId>> owners = new ArrayList<>(settled.partitions());
        for (List<NodeId> before : settled.owners()) {
            owners.add(before.stream().map(rename).toList());
        }
        return new Ring(version, settled.replicas(), members, owners);
    }
}
