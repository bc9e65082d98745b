package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.readiness.QuorumRule;
import dev.gramme.transport.PeerStatus;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Explains to an operator why the {@link QuorumRule} has made this node unready. The cause plays no part in that
 * decision.
 *
 * @param text what was observed, and then the remedy
 */
public record Isolation(Cause cause, String text) {
    private static final String UNKNOWN_CALLER = "it calls with another cluster key, and is not in this node's ring. If"
            + " this node belongs to its cluster, start it on an empty data directory, with the --members or --seeds and"
            + " the --cluster-key-file of the others. Otherwise correct their addresses";

    public enum Cause {
        REFUSAL,
        INBOUND_BLOCK,
        OUTBOUND_BLOCK,
        LARGE_MESSAGES,
        NAMES
    }

    static Isolation ofLargeMessages(NodeId self, String problem) {
        return new Isolation(Cause.LARGE_MESSAGES, self + " is not ready, because " + problem);
    }

    static Isolation ofNames(NodeId self, String problem) {
        return new Isolation(Cause.NAMES, self + " has reached no other member yet, and " + problem);
    }

    /** @param apart the nodes to which this one gives way; not empty */
    static Isolation from(
            SortedSet<NodeId> apart,
            NodeId self,
            ClusterView view,
            ClusterSnapshot cluster,
            Map<NodeId, PeerStatus> peers) {
        String unready = self + " is not ready, because it has no quorum without " + apart + ", and ";
        SortedMap<NodeId, String> refusals = QuorumRule.refusals(view, cluster);
        peers.forEach((id, peer) -> {
            if (!peer.refusal().isEmpty()) {
                refusals.put(id, peer.refusal());
            }
        });
        apart.stream().filter(id -> !peers.containsKey(id)).forEach(id -> refusals.putIfAbsent(id, UNKNOWN_CALLER));
        refusals.keySet().retainAll(apart);
        if (!refusals.isEmpty()) {
            NodeId first = refusals.firstKey();
            return new Isolation(
                    Cause.REFUSAL, unready + "is not accepted there; about " + first + ": " + refusals.get(first));
        }
        for (NodeId id : apart) {
            if (peers.get(id) instanceof PeerStatus peer && !peer.connected()) {
                return new Isolation(
                        Cause.OUTBOUND_BLOCK,
                        unready + "hears from " + id + " but can't connect to it. Allow outbound connections to "
                                + peer.address() + " in the firewall or network policy, or correct the --advertise of "
                                + id);
            }
        }
        String bridge = cluster.members().stream()
                .filter(member -> member.id().equals(self))
                .map(MemberState::bridge)
                .findAny()
                .orElse("its bridge port");
        return new Isolation(
                Cause.INBOUND_BLOCK,
                unready + "gets no replies although its connections work. Allow inbound connections to " + bridge
                        + " in the firewall or network policy, or correct this address with --advertise. It may also"
                        + " lead to another machine: this one may be a copy, or a DNS cache may still have its old"
                        + " address");
    }
}
