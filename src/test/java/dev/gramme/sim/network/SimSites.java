package dev.gramme.sim.network;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data centres of a simulation. Most simulations have only one. */
public final class SimSites {
    private final SimCluster cluster;
    private final int roundTripMillis;

    public SimSites(SimCluster cluster) {
        this.cluster = cluster;
        this.roundTripMillis = cluster.scenario().sites() == 1
                ? 0
                : cluster.random().fork("sites").chance(0.5) ? 120 : 300;
        if (areApart()) {
            cluster.network().distances((from, to) -> areTogether(from, to) ? 0 : roundTripMillis * Timeline.MILLI / 2);
        }
    }

    public boolean areApart() {
        return roundTripMillis > 0;
    }

    public int roundTripMillis() {
        return roundTripMillis;
    }

    public String zoneOf(NodeId node) {
        return cluster.node(node).claim().zone();
    }

    public boolean areTogether(NodeId one, NodeId other) {
        return zoneOf(one).equals(zoneOf(other));
    }

    /** Returns those of the nodes that are in the site of {@code node}. */
    public List<NodeId> near(NodeId node, Collection<NodeId> nodes) {
        return nodes.stream().filter(other -> areTogether(node, other)).toList();
    }

    /**
     * Returns how many owners a request waits for at least.
     *
     * @param asked its R or W
     */
    public int quorumOf(RequestOptions options, int asked) {
        if (options.quorum() == Quorum.LOCAL) {
            return cluster.scenario().replicas() > cluster.scenario().sites() ? 2 : 1;
        }
        return asked == 0 ? cluster.bucketQuorum() : asked;
    }

    /** Returns the options of a client in these sites: with time for the link, and local if the client wants that. */
    public RequestOptions adapted(RequestOptions options, boolean isLocal) {
        if (!areApart()) {
            return options;
        }
        RequestOptions patient = options.withTimeoutMillis(Math.max(2_000, options.timeoutMillis()));
        return isLocal
                ? RequestOptions.DEFAULT
                        .withTimeoutMillis(patient.timeoutMillis())
                        .withPreferred(options.preferred())
                        .withQuorum(Quorum.LOCAL)
                : patient;
    }

    /** Tells the history of a request that begins now, if it is local. */
    public void recordStart(NodeId asked, RequestOptions options) {
        if (options.quorum() == Quorum.LOCAL && siteInRing(asked) instanceof String site) {
            cluster.history().recordLocal(asked, cluster.timeline().nowNanos(), site);
        }
    }

    /** Returns the site that a running node has in its own rings; null while that is changing. */
    public @Nullable String siteInRing(NodeId node) {
        NodeProcess process = cluster.node(node).process();
        if (process == null || !cluster.scenario().has(Fault.CHANGE_ZONE)) {
            return zoneOf(node);
        }
        Topology topology = process.topology();
        String zone = topology.settled().zoneOf(node);
        return zone.equals(topology.latest().zoneOf(node)) ? zone : null;
    }
}
