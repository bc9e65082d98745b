package dev.gramme.model.ring;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The data centres of a cluster, as one node sees them (DeCandia et al. 2007, 4.6). If zones are far apart, each zone
 * is a site. Otherwise all nodes are in {@linkplain #ONE one site}, whatever their zones.
 *
 * @param zone this node's zone
 * @param roundTripMillis how long a message to another site and its answer take, as configured; 0 declares that there
 *     is only one site
 * @param zones the zone of each member. During a membership change, this includes the members of the old and the new
 *     ring, and if the two disagree, the ring that reads use counts. Must not be modified
 * @param isConfirmed whether a majority of this site's members is known to use the same ring as this node, so that it
 *     may coordinate local quorums even while the other sites are cut off ({@link ClusterView#isCurrentInSite})
 */
public record Sites(String zone, int roundTripMillis, SortedMap<NodeId, String> zones, boolean isConfirmed) {

    public static final Sites ONE =
            new Sites("", /* roundTripMillis= */ 0, Collections.emptySortedMap(), /* isConfirmed= */ false);

    /** @param configuredZone counts only while {@code self} is in no ring */
    public static Sites of(Topology topology, NodeId self, String configuredZone, int roundTripMillis) {
        if (roundTripMillis == 0) {
            return ONE;
        }
        SortedMap<NodeId, String> zones = new TreeMap<>();
        // A later ring overwrites an earlier one, so a member that is changing its zone counts where reads expect it.
        for (Ring ring : List.of(topology.settled(), topology.latest(), topology.readRing())) {
            ring.members().forEach((id, member) -> zones.put(id, member.zone()));
        }
        return new Sites(zones.getOrDefault(self, configuredZone), roundTripMillis, zones, /* isConfirmed= */ false);
    }

    public Sites confirmed(boolean whether) {
        return areApart() ? new Sites(zone, roundTripMillis, zones, whether) : this;
    }

    /** Whether the zones are separate sites. */
    public boolean areApart() {
        return roundTripMillis > 0;
    }

    public boolean isNear(NodeId node) {
        return !areApart() || zone.equals(zones.get(node));
    }

    /** Whether two nodes are in the same site. */
    public boolean areTogether(NodeId one, NodeId other) {
        return !areApart() || Objects.equals(zones.get(one), zones.get(other));
    }

    /** Returns how much longer an answer of {@code node} takes than one from this site. */
    public int extraMillis(NodeId node) {
        return isNear(node) ? 0 : roundTripMillis;
    }

    /** Returns those of the nodes that are in this site. */
    public List<NodeId> near(List<NodeId> nodes) {
        return nodes.stream().filter(this::isNear).toList();
    }

    /** Returns the nodes of this site, and then the others. */
    public List<NodeId> nearFirst(List<NodeId> nodes) {
        return areApart()
                ? nodes.stream()
                        .sorted(Comparator.comparing(node -> !isNear(node)))
                        .toList()
                : nodes;
    }

    /** Returns the smallest local quorum that any site has among these owners. */
    public int leastMajorityOf(List<NodeId> owners) {
        return owners.stream()
                .mapToInt(one -> (int) owners.stream()
                                        .filter(other -> areTogether(one, other))
                                        .count()
                                / 2
                        + 1)
                .min()
                .orElse(1);
    }

    /** Returns how many of these owners a local quorum needs: more than half of those in this site. */
    public int majorityOf(List<NodeId> owners) {
        return Ring.majorityOf(near(owners).size());
    }
}
