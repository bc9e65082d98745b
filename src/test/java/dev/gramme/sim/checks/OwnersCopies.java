package dev.gramme.sim.checks;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.cluster.SimCluster;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The owners' stored states of a key at the start of a read. */
public final class OwnersCopies {
    private final SimCluster cluster;
    private final Key key;
    private final SortedMap<NodeId, VersionSet> states = new TreeMap<>();

    public OwnersCopies(SimCluster cluster, Key key, Ring ring) {
        this.cluster = cluster;
        this.key = key;
        ring.owners(ring.partitionOf(key)).forEach(owner -> states.put(owner, storedAt(owner)));
    }

    Key key() {
        return key;
    }

    Set<NodeId> owners() {
        return states.keySet();
    }

    /** Returns the writes and deletes that have not been purged since. */
    Stream<Version> versions() {
        CausalContext purged = cluster.history().purgedStates().context(key);
        return states.values().stream()
                .flatMap(state -> state.siblings().stream())
                .filter(version -> !purged.covers(version.dot()));
    }

    /** Returns the owners that had this version or a successor then, and still have. */
    List<NodeId> holders(Version version) {
        return owners().stream()
                .filter(owner -> states.get(owner).context().covers(version.dot()))
                .filter(owner -> storedAt(owner).context().covers(version.dot()))
                .toList();
    }

    /** Returns the versions that the read lacks although any owner would have shown them. */
    Stream<Version> deniedBy(GetOutcome.Read read) {
        return versions()
                .filter(version -> !read.replicaState().context().covers(version.dot()))
                .filter(version -> holders(version).size() == states.size());
    }

    private VersionSet storedAt(NodeId owner) {
        return cluster.node(owner).stored().state(key);
    }
}
