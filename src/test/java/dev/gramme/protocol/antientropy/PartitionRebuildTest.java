package dev.gramme.protocol.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.dataplane.InMemoryIncompletePartitions;
import dev.gramme.protocol.dataplane.TransitionCluster;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An incomplete owner has been compared with the second owner, and its exchange with the third one ends. */
class PartitionRebuildTest {
    private static final int P = 0;

    private final TransitionCluster four = TransitionCluster.of(4, 4);
    private final List<NodeId> owners = four.settled.owners(P);
    private final NodeId third = owners.getLast();
    private final InMemoryIncompletePartitions incomplete = new InMemoryIncompletePartitions();
    private final PartitionRebuild rebuild = new PartitionRebuild(
            owners.getFirst(),
            LoopPartitions.ALL,
            incomplete,
            new TwoOwners().a,
            new LossCheck(owners.getFirst(), LoopPartitions.ALL, incomplete, new PendingRequests()));
    private Topology topology = Topologies.settled(four.settled);

    enum Flaw {
        NONE,
        ONE_BUCKET,
        STATES_MISSING,
        BEGUN_BEFORE_THE_LOSS,
        ANOTHER_LOSS,
        ANOTHER_RING
    }

    @BeforeEach
    void compareWithSecond() {
        incomplete.markIncomplete(P);
        incomplete.markIncomplete(P);
        end(owners.get(1), incomplete.lossOf(P), true, true);
    }

    @ParameterizedTest
    @EnumSource
    void only_whole_exchanges_since_the_last_loss_and_ring_change_count(Flaw flaw) {
        if (flaw == Flaw.ANOTHER_LOSS) {
            incomplete.markIncomplete(P);
        } else if (flaw == Flaw.ANOTHER_RING) {
            topology = Topologies.settled(new Ring(2, 3, four.settled.members(), four.settled.owners()));
        }
        long loss = incomplete.lossOf(P) - (flaw == Flaw.BEGUN_BEFORE_THE_LOSS ? 1 : 0);

        end(third, loss, flaw != Flaw.ONE_BUCKET, flaw != Flaw.STATES_MISSING);

        assertThat(mayServeTransfers()).isEqualTo(flaw == Flaw.NONE);
    }

    @Test
    void a_further_loss_voids_all_comparisons() {
        end(third, incomplete.lossOf(P), true, true);

        incomplete.markIncomplete(P);

        assertThat(mayServeTransfers()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_writes_of_an_evicted_owner_are_still_needed_but_not_those_of_a_removed_one(boolean isEvicted) {
        List<NodeId> others =
                four.nodes.ids.stream().filter(id -> !id.equals(third)).toList();
        if (isEvicted) {
            four.proposeEviction(others, third);
        } else {
            four.propose(others, third);
        }
        topology = Topologies.of(2, four.settled, four.proposal, null, false, new BitSet());

        assertThat(mayServeTransfers()).isEqualTo(!isEvicted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_only_owner_stays_incomplete_while_joining_nodes_may_hold_its_writes(boolean areOthersJoining) {
        TransitionCluster growing = TransitionCluster.of(3, 1);
        if (areOthersJoining) {
            growing.propose(growing.nodes.ids);
            growing.setPhaseOfAll(null, false);
        }
        InMemoryIncompletePartitions losses = growing.nodes.disks.get(growing.id(1)).losses;
        losses.markIncomplete(P);

        growing.nodes.pass(200);

        assertThat(losses.isIncomplete(P)).isEqualTo(areOthersJoining);
    }

    private void end(NodeId peer, long loss, boolean coveredAllBuckets, boolean receivedAll) {
        rebuild.ended(
                new PartitionPeer(P, peer), loss, coveredAllBuckets, ExchangeStatus.REPAIRED, receivedAll, topology, 0);
    }

    private boolean mayServeTransfers() {
        return rebuild.isComparedWithAllButExcluded(
                P, Views.of(topology, four.nodes.view().liveness()));
    }
}
