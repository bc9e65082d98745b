package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The status of one site (a zone that is a separate data centre) as this node sees it, for operators.
 *
 * @param members its members, including those that are joining or leaving
 * @param up those of them that are up
 * @param owners the fewest owners that any partition has there
 * @param roundTripNanos the least time in which a member that is up answered its last probe; 0 if none did
 * @param hints the number of writes that its members have missed, and that this node keeps for them
 * @param lagNanos for how long this node has had hints for one of them without a break, since its start
 */
public record SiteStatus(String zone, int members, int up, int owners, long roundTripNanos, long hints, long lagNanos) {

    /** Follows the sites over time, because a hint does not say when it was written. Not thread-safe. */
    public static final class Tracker {
        private final SortedMap<NodeId, Long> hintedSinceNanos = new TreeMap<>();

        /**
         * Returns the sites in order of name; none unless zones are far apart.
         *
         * @param hints the number of hints by owner, without those that have none
         */
        public List<SiteStatus> update(
                ClusterSnapshot cluster, Sites sites, SortedMap<NodeId, Long> hints, long nowNanos) {
            hintedSinceNanos.keySet().retainAll(hints.keySet());
            hints.keySet().forEach(owner -> hintedSinceNanos.putIfAbsent(owner, nowNanos));
            List<SiteStatus> all = new ArrayList<>();
            for (String zone : new TreeSet<>(sites.zones().values())) {
                List<MemberState> members = cluster.members().stream()
                        .filter(member -> zone.equals(sites.zones().get(member.id())))
                        .toList();
                List<MemberState> up = members.stream()
                        .filter(member -> member.liveness() == Liveness.State.UP)
                        .toList();
                all.add(new SiteStatus(
                        zone,
                        members.size(),
                        up.size(),
                        cluster.ring().topology().settled().fewestOwnersIn(zone),
                        up.stream()
                                .mapToLong(MemberState::roundTripNanos)
                                .filter(nanos -> nanos > 0)
                                .min()
                                .orElse(0),
                        members.stream()
                                .mapToLong(member -> hints.getOrDefault(member.id(), 0L))
                                .sum(),
                        members.stream()
                                .mapToLong(member -> nowNanos - hintedSinceNanos.getOrDefault(member.id(), nowNanos))
                                .max()
                                .orElse(0)));
            }
            return all;
        }
    }
}
