package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.message.MemberRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The members that count towards a majority in {@link KeyAgreement}, for each ring in use. During a transition both
 * rings need a majority.
 *
 * <p>Members with a version that knows no access keys do not count: nobody can remove a key there, and their clients
 * need none.
 */
record KeyVoters(List<SortedSet<NodeId>> rings) {
    static KeyVoters of(Topology topology, Map<NodeId, MemberRecord> records) {
        List<SortedSet<NodeId>> rings = new ArrayList<>();
        for (Ring ring : List.of(topology.settled(), topology.latest())) {
            SortedSet<NodeId> voters = new TreeSet<>(ring.memberIds());
            Proposal proposal = topology.proposal();
            if (proposal != null) {
                voters.removeAll(proposal.excluded());
            }
            voters.removeIf(id -> {
                MemberRecord record = records.get(id);
                return record != null && record.wireFormat() < Formats.ACCESS_KEYS;
            });
            if (!voters.isEmpty() && !rings.contains(voters)) {
                rings.add(voters);
            }
        }
        return new KeyVoters(rings);
    }

    SortedSet<NodeId> all() {
        SortedSet<NodeId> all = new TreeSet<>();
        rings.forEach(all::addAll);
        return all;
    }

    boolean isMajority(Predicate<NodeId> agrees) {
        return !rings.isEmpty()
                && rings.stream()
                        .allMatch(ring -> 2 * ring.stream().filter(agrees).count() > ring.size());
    }

    /**
     * Whether these members together know each change that a majority ever knew, without the help of {@code forgetful}.
     * Any majority and half of the members have one in common, and it must be another one.
     */
    boolean knowAll(NodeId forgetful, SortedSet<NodeId> remembering) {
        Predicate<NodeId> helps = id -> !id.equals(forgetful) && remembering.contains(id);
        return !rings.isEmpty()
                && rings.stream()
                        .allMatch(ring -> 2 * ring.stream().filter(helps).count() >= ring.size());
    }
}
