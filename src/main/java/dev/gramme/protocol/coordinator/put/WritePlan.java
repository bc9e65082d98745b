package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.FilledPlaces;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.core.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes a put writes to, decided before anything is written.
 *
 * @param own the role in which the coordinator stores the version: as an owner, as a fallback for one, or, while the
 *     ring changes, as both
 * @param others the other nodes that get the version at once
 * @param fallbacks further healthy nodes, each of which may replace one that fails; none for a strict quorum
 * @param unserved owners that are down and have no fallback, or whose place the coordinator fills beside its own: it
 *     keeps a hint for each
 * @param quorums sets of owners: W of each must store the version
 * @param strictRing for a strict quorum, the version of the newest ring that these owners are from; else 0
 */
public record WritePlan(
        PreferenceList.Entry own,
        List<PreferenceList.Entry> others,
        List<NodeId> fallbacks,
        List<NodeId> unserved,
        List<List<NodeId>> quorums,
        long strictRing) {

    static WritePlan of(int partition, boolean strict, NodeId self, ClusterState cluster) {
        Topology topology = cluster.view().topology();
        PreferenceList list = cluster.forWrites(partition);
        PreferenceList.Entry own = own(list, strict, self, topology);
        List<PreferenceList.Entry> others = new ArrayList<>(list.entries().size());
        for (PreferenceList.Entry entry : list.entries()) {
            if (!entry.node().equals(self) && (entry.isPrimary() || !strict)) {
                others.add(strict ? entry.asOwnerOnly() : entry);
            }
        }
        return new WritePlan(
                own,
                others,
                strict ? List.of() : without(self, list.spare()),
                unserved(list.missing(), own, others),
                topology.quorums(partition),
                strict ? topology.latest().version() : 0);
    }

    private static PreferenceList.Entry own(PreferenceList list, boolean strict, NodeId self, Topology topology) {
        PreferenceList.Entry listed = list.entryOf(self);
        if (topology.owns(self, list.partition())) {
            return listed == null || strict ? PreferenceList.Entry.primary(self) : listed;
        }
        if (listed != null && !strict) {
            return listed;
        }
        // One hint too many does no harm. It fills no place while its owner may answer, and never one of a strict
        // quorum.
        NodeId owner = list.missing().isEmpty()
                ? topology.owners(list.partition()).get(0)
                : list.missing().get(0);
        return strict || list.missing().isEmpty()
                ? new PreferenceList.Entry(self, false, owner, List.of())
                : PreferenceList.Entry.fallback(self, owner);
    }

    private static List<NodeId> without(NodeId self, List<NodeId> nodes) {
        if (!nodes.contains(self)) {
            return nodes;
        }
        List<NodeId> others = new ArrayList<>(nodes);
        others.remove(self);
        return others;
    }

    private static List<NodeId> unserved(
            List<NodeId> missing, PreferenceList.Entry own, List<PreferenceList.Entry> others) {
        if (missing.isEmpty()) {
            return missing;
        }
        List<NodeId> unserved = new ArrayList<>(missing);
        unserved.remove(own.node());
        if (!own.isPrimary()) {
            unserved.remove(own.hintFor());
        }
        for (PreferenceList.Entry other : others) {
            // A copy that fills the place of another owner needs a hint of its own: the other node may never answer.
            if (!Objects.equals(other.hintFor(), own.hintFor())) {
                unserved.remove(other.hintFor());
            }
        }
        return unserved;
    }

    /** The owner for which the coordinator stores the version as a hint; null if it owns the key itself. */
    @Nullable
    NodeId ownHintFor() {
        return own.isPrimary() ? null : own.hintFor();
    }

    /** How many places of the {@code set}-th quorum can be filled now. */
    public int reachable(int set, PeerLatency latency) {
        List<NodeId> quorum = quorums.get(set);
        boolean mayStandIn = own.places().isEmpty() && strictRing == 0;
        int reachable = mayStandIn || FilledPlaces.in(quorum, own.places()) != null ? 1 : 0;
        for (PreferenceList.Entry other : others) {
            if (FilledPlaces.in(quorum, other.places()) != null && latency.hasRoom(other.node())) {
                reachable++;
            }
        }
        for (NodeId fallback : fallbacks) {
            if (latency.hasRoom(fallback)) {
                reachable++;
            }
        }
        return reachable;
    }
}
