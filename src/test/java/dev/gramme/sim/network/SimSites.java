package dev.gramme.sim.network;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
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
     * Returns how many owners a request to {@code node} waits for at least.
     *
     * @param asked its R or W
     */
    public int quorumOf(NodeId node, RequestOptions options, int asked) {
        if (options.quorum() == Quorum.LOCAL) {
            boolean hasSeveralOwners =
                    cluster.scenario().replicas() > cluster.scenario().sites()
                            && !mayHaveSoleMember(node, options.timeoutMillis());
            return hasSeveralOwners ? 2 : 1;
        }
        return asked == 0 ? cluster.bucketQuorum() : asked;
    }

    /**
     * Whether the node's site may have a single member during a request that begins or ends now, as when one node joins
     * a lost site. Destroyed members don't count, because their removal may be completed during the request.
     */
    private boolean mayHaveSoleMember(NodeId node, long timeoutMillis) {
        return cluster.rings()
                .since(cluster.timeline().nowNanos() - timeoutMillis * Timeline.MILLI)
                .anyMatch(ring -> survivorsInSiteOf(node, ring) < 2);
    }

    private long survivorsInSiteOf(NodeId node, Ring ring) {
        String site = ring.members().containsKey(node) ? ring.zoneOf(node) : zoneOf(node);
        return ring.memberIds().stream()
                .filter(member ->
                        ring.zoneOf(member).equals(site) && !cluster.pool().isDestroyed(member))
                .count();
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
