package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node its first ring, and asks to join until a ring contains the node.
 *
 * <p>If the node was configured with a list of members, it uses the ring of that list, once a member has answered and
 * none knows a later ring. Otherwise it adopts the ring that a member sends. A node that is not in the adopted ring
 * then stages its own join, which an operator still has to commit. It does so again whenever another ring settles
 * without it, until an operator cancels the join. A node that has left does not ask to join again.
 */
public final class RingBootstrap {
    private final NodeId self;
    private final StagedChanges staged;
    private @Nullable Ring listedRing;
    private boolean hasMemberAnswered;
    private boolean hasReceivedRing;
    private boolean wantsToJoin;

    /**
     * @param listedRing the ring of the configured members; null if there is none, or if this node's disk has a ring
     */
    public RingBootstrap(NodeId self, @Nullable Ring listedRing, StagedChanges staged) {
        this.self = self;
        this.listedRing = listedRing;
        this.staged = staged;
        StagedChange own = staged.of(self);
        this.wantsToJoin = own != null && own.kind() == StagedChange.Kind.JOIN;
    }

    /** The ring to use at once, if the list names only this node; otherwise null. */
    public @Nullable Ring ringOfOne() {
        Ring ring = listedRing;
        return ring != null && ring.members().size() == 1 ? ring : null;
    }

    /** The ring to use now that a member has answered; null if a member knows a later one, or there is none. */
    public @Nullable Ring memberAnswered(SortedMap<NodeId, MemberDescriptor> descriptors) {
        hasMemberAnswered = true;
        return membersChanged(descriptors);
    }

    /** The same after the descriptors of members have changed. */
    public @Nullable Ring membersChanged(SortedMap<NodeId, MemberDescriptor> descriptors) {
        // The listed ring must not be used if some member has a ring, nor before any member has answered, because one
        // might have.
        boolean isRingKnown = hasReceivedRing || !hasMemberAnswered;
        for (MemberDescriptor descriptor : descriptors.values()) {
            isRingKnown |=
                    descriptor.progress().settled() > 0 && !descriptor.id().equals(self);
        }
        Ring listed = listedRing;
        return isRingKnown || listed == null ? null : firstRing(listed, descriptors);
    }

    /** Why there is no first ring yet, for operators; empty unless the zone of a member is missing. */
    public List<String> waitingFor(SortedMap<NodeId, MemberDescriptor> descriptors) {
        Ring listed = listedRing;
        List<NodeId> missing = listed == null ? List.of() : missingZones(listed, descriptors);
        return missing.isEmpty()
                ? List.of()
                : List.of("the first ring is made when all listed members have reported their zones; still missing is"
                        + " that of "
                        + missing);
    }

    public void ringReceived() {
        hasReceivedRing = true;
    }

    /**
     * Whether this node, which remembers no transition, may adopt the one that {@code from} has sent. The danger is
     * that before its disk was wiped, it had locked a rival (a competing proposal), which others may then complete.
     *
     * <p>It may if the transition needs {@code from}, a member of the settled ring: as long as that member has not left
     * for a rival, nobody reads from the rival's owners. If this node was the only member, there is no other one to
     * ask. Then any node that takes part is enough, as long as no known node reads from the owners of a rival.
     */
    public boolean mayAdoptTransitionFrom(
            NodeId from, Ring settled, Proposal proposal, SortedMap<NodeId, MemberDescriptor> descriptors) {
        boolean wasAlone = settled.members().size() == 1 && settled.members().containsKey(self);
        return !proposal.excluded().contains(from)
                && (settled.members().containsKey(from)
                        || (wasAlone
                                && descriptors.values().stream()
                                        .noneMatch(descriptor -> readsFromRival(descriptor, proposal))));
    }

    private static boolean readsFromRival(MemberDescriptor node, Proposal proposal) {
        TransitionProgress progress = node.progress();
        Proposal.Id theirs = progress.proposal();
        if (theirs == null || progress.settled() != proposal.base() || progress.phase() != Phase.READY) {
            return false;
        }
        // Another id with the same number belongs to a rival, or differs only in its exclusions. Wait until the ids
        // agree, except with an excluded node, which is dead and keeps the id that it had.
        return proposal.excluded().contains(node.id())
                ? !theirs.hasSameNumber(proposal.id())
                : !theirs.equals(proposal.id());
    }

    /** This node has adopted a ring, and had none before. */
    public void adopted(Ring ring) {
        wantsToJoin = !ring.members().containsKey(self);
    }

    /** This node uses another settled ring now. */
    public void settled(Ring ring) {
        listedRing = null;
        staged.rebase(ring.version());
        wantsToJoin &= !ring.members().containsKey(self);
        if (wantsToJoin) {
            staged.stage(StagedChange.Kind.JOIN, self, /* weight= */ 0, /* successor= */ null);
        }
    }

    /** Notes whether an operator has cancelled this node's join, or asked for it again. */
    public void noteOwnStagedChange() {
        StagedChange own = staged.of(self);
        if (own != null && (own.kind() == StagedChange.Kind.NONE || own.kind() == StagedChange.Kind.JOIN)) {
            wantsToJoin = own.kind() == StagedChange.Kind.JOIN;
        }
    }

    /** This node has given up its ring and waits for that of another cluster. */
    public void reset() {
        hasReceivedRing = false;
        wantsToJoin = false;
        staged.rebase(0);
    }

    /**
     * The first ring, if this node can make it now. The list of members may leave some zones to the members themselves.
     * Each node knows only its own zone, so two nodes would make two different rings. Therefore only the first member
     * of the list, by id, makes the ring, once all members without a listed zone have reported theirs. The others adopt
     * that ring.
     *
     * @param listed the configured ring; a member of zone {@link RingMember#UNKNOWN_ZONE} reports its zone itself
     * @return null if a zone is still missing, or another node makes the ring
     */
    private @Nullable Ring firstRing(Ring listed, SortedMap<NodeId, MemberDescriptor> descriptors) {
        if (listed.members().values().stream().noneMatch(RingBootstrap::choosesItsZone)) {
            return listed;
        }
        if (!self.equals(listed.members().firstKey())
                || !missingZones(listed, descriptors).isEmpty()) {
            return null;
        }
        List<RingMember> members = listed.members().values().stream()
                .map(member -> choosesItsZone(member) ? withReportedZone(member, descriptors) : member)
                .toList();
        return Claim.first(listed.partitions(), listed.replicas(), members);
    }

    /** The members whose zones are not known yet. */
    private static List<NodeId> missingZones(Ring listed, SortedMap<NodeId, MemberDescriptor> descriptors) {
        return listed.members().values().stream()
                .filter(member -> choosesItsZone(member) && !descriptors.containsKey(member.id()))
                .map(RingMember::id)
                .toList();
    }

    private static boolean choosesItsZone(RingMember member) {
        return member.zone().equals(RingMember.UNKNOWN_ZONE);
    }

    private static RingMember withReportedZone(RingMember member, SortedMap<NodeId, MemberDescriptor> descriptors) {
        MemberDescriptor descriptor = Objects.requireNonNull(descriptors.get(member.id()));
        return new RingMember(member.id(), descriptor.zone(), member.weight());
    }
}
