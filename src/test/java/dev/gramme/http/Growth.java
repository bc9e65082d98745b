package dev.gramme.http;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lets a fifth node join the ring of a {@link ScriptedNode}. */
public final class Growth {
    private static final NodeId JOINING = new NodeId("n5");

    private Growth() {}

    public static Ring ring(MemoryRing before) {
        List<RingMember> members = new ArrayList<>(before.first().members().values());
        members.add(new RingMember(JOINING, "zn5", 100));
        return Claim.change(before.first(), members);
    }

    public static RingPlan plan(MemoryRing before) {
        StagedChange join = new StagedChange(JOINING, 1, 1, StagedChange.Kind.JOIN, 0, null);
        RingPlan.Share share = new RingPlan.Share(JOINING, "zn5", 100, 0, 9, 9, 9_000, 1_000);
        return new RingPlan(
                "abc",
                before.first(),
                ring(before),
                List.of(join),
                new TreeSet<>(),
                List.of(share),
                9,
                9,
                9_000,
                List.of("thin"));
    }

    /** Starts the change, in which the new node has received one partition. */
    public static void start(MemoryRing before) {
        Ring grown = ring(before);
        Proposal proposal = new Proposal(3, new NodeId("n2"), 1, grown, new TreeSet<>());
        SortedMap<NodeId, TransitionProgress> progress = new TreeMap<>();
        progress.put(
                JOINING,
                new TransitionProgress(
                        0, proposal.id(), Phase.PREPARED, grown.ownedPartitions(JOINING), 1, 1_000, 500));
        before.startChange(
                Topologies.of(4, before.first(), proposal, Phase.PREPARED, true, new BitSet()),
                progress,
                "n4, which is down");
    }
}
