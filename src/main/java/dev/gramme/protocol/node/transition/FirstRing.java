package dev.gramme.protocol.node.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.message.MemberRecord;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the first ring of a cluster whose list of members leaves some zones to the members themselves.
 *
 * <p>Each node knows only its own zone, so two nodes would make two different rings. Therefore only the first member of
 * the list, by id, makes the ring, once all members without a listed zone have reported theirs. The others adopt that
 * ring.
 */
final class FirstRing {
    private FirstRing() {}

    /**
     * The first ring, if this node can make it now.
     *
     * @param listed the configured ring; a member of zone {@link RingMember#UNKNOWN_ZONE} reports its zone itself
     * @return null if a zone is still missing, or another node makes the ring
     */
    static @Nullable Ring of(Ring listed, NodeId self, SortedMap<NodeId, MemberRecord> records) {
        if (listed.members().values().stream().noneMatch(FirstRing::choosesItsZone)) {
            return listed;
        }
        if (!self.equals(listed.members().firstKey())
                || !missingZones(listed, records).isEmpty()) {
            return null;
        }
        List<RingMember> members = listed.members().values().stream()
                .map(member -> choosesItsZone(member) ? withReportedZone(member, records) : member)
                .toList();
        return Claim.first(listed.partitions(), listed.replicas(), members);
    }

    /** The members whose zones are not known yet. */
    static List<NodeId> missingZones(Ring listed, SortedMap<NodeId, MemberRecord> records) {
        return listed.members().values().stream()
                .filter(member -> choosesItsZone(member) && !records.containsKey(member.id()))
                .map(RingMember::id)
                .toList();
    }

    private static boolean choosesItsZone(RingMember member) {
        return member.zone().equals(RingMember.UNKNOWN_ZONE);
    }

    private static RingMember withReportedZone(RingMember member, SortedMap<NodeId, MemberRecord> records) {
        MemberRecord record = Objects.requireNonNull(records.get(member.id()));
        return new RingMember(member.id(), record.zone(), member.weight());
    }
}
