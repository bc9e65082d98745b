package dev.gramme.protocol.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sources that are down, have broken stores or are incomplete, while n4 joins the ring of n1, n2 and n3. */
@Tag("slow")
class TransferSourceFaultsTest extends TransferFixture {
    @Test
    void a_receiver_waits_for_an_unreachable_source() {
        fill();
        four.propose(nodes.ids);
        NodeId source = four.id(1);
        nodes.refused = f -> f.to().equals(source) && isPull(f);
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(1_000);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)));
        nodes.down(source);
        nodes.pass(20_000);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)));
        nodes.heal();
        nodes.pass(100);
        assertHoldsAll();
    }

    @Test
    void a_source_that_does_not_know_the_proposal_sends_nothing() {
        fill();
        four.propose(nodes.ids);
        four.setPhase(joiningNode, Phase.PREPARED, true, new BitSet());
        nodes.pass(1_000);
        assertTrue(received().isEmpty());
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(20_000);
        assertHoldsAll();
    }

    @Test
    void a_source_with_a_temporary_fault_is_asked_again() {
        fill();
        nodes.disks.get(four.id(2)).broken = true;
        begin();
        nodes.pass(300);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)));
        nodes.disks.get(four.id(2)).broken = false;
        nodes.start(four.id(2));
        nodes.pass(20_000);
        assertHoldsAll();
    }

    @Test
    void a_source_with_a_broken_store_is_reported_and_all_other_owners_replace_it() {
        fill();
        NodeId broken = four.id(2);
        nodes.disks.get(broken).broken = true;
        begin();
        nodes.pass(10_000);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)), "its store may recover soon");
        List<ControlEvent.TransferRefused> refusals = nodes.reports(joiningNode, ControlEvent.TransferRefused.class);
        assertTrue(refusals.stream()
                .allMatch(u -> u.source().equals(broken)
                        && u.proposal().equals(four.proposal.id())
                        && four.proposal.target().owns(joiningNode, u.partition())));
        assertFalse(refusals.isEmpty());
        nodes.pass(200_000);
        nodes.disks.get(broken).broken = false;
        assertHoldsAll();
    }

    private void forgetsAndIsFull(NodeId node) {
        MemoryDisk disk = nodes.disks.get(node);
        for (int p = 0; p < four.settled.partitions(); p++) {
            disk.losses.markIncomplete(p);
            disk.apply(new Mutation.DropPartition(p));
        }
        disk.writable = false;
    }

    @Test
    void all_owners_together_replace_an_incomplete_source_with_a_full_disk() {
        fill();
        SortedMap<Key, VersionSet> all = new TreeMap<>(nodes.disks.get(four.id(1)).owned);
        NodeId full = four.id(2);
        forgetsAndIsFull(full);
        begin();
        nodes.pass(10_000);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)), "it may soon be complete");
        nodes.pass(200_000);
        assertHolds(all);
        List<ControlEvent.TransferRefused> refusals = nodes.reports(joiningNode, ControlEvent.TransferRefused.class);
        assertFalse(refusals.isEmpty());
        assertTrue(refusals.stream().allMatch(r -> r.source().equals(full) && r.why() == ReplicaStatus.INCOMPLETE));
        assertTrue(nodes.disks.get(full).losses.isIncomplete(0));
    }

    @Test
    void if_all_owners_are_incomplete_and_full_the_receiver_gets_what_they_have_left() {
        fill();
        MemoryDisk last = nodes.disks.get(four.id(2));
        SortedMap<Key, VersionSet> left = new TreeMap<>(last.owned);
        four.settled.memberIds().forEach(this::forgetsAndIsFull);
        left.forEach((key, state) -> last.apply(new Mutation.SetState(four.settled.partitionOf(key), key, state)));
        begin();
        nodes.pass(400_000);
        assertHolds(left);
    }

    @Test
    void a_source_that_becomes_complete_is_enough_whatever_the_other_owners_do() {
        fill();
        SortedMap<Key, VersionSet> all = new TreeMap<>(nodes.disks.get(four.id(1)).owned);
        MemoryDisk source = nodes.disks.get(four.id(2));
        nodes.disks.get(four.id(1)).broken = true;
        for (int p = 0; p < four.settled.partitions(); p++) {
            source.losses.markIncomplete(p);
        }
        begin();
        nodes.pass(100_000);
        assertFalse(
                received().equals(four.gainedPartitions(joiningNode)),
                "one owner has a broken store, and one is incomplete");
        for (int p = 0; p < four.settled.partitions(); p++) {
            source.losses.markComplete(p, source.losses.lossOf(p), 0);
        }
        nodes.pass(300_000);
        assertHolds(all);
    }

    @Test
    void incomplete_owners_do_not_replace_a_source_with_a_broken_store() {
        fill();
        SortedMap<Key, VersionSet> all = new TreeMap<>(nodes.disks.get(four.id(2)).owned);
        nodes.disks.get(four.id(2)).broken = true;
        forgetsAndIsFull(four.id(1));
        forgetsAndIsFull(four.id(3));
        begin();
        nodes.pass(200_000);
        assertFalse(
                received().equals(four.gainedPartitions(joiningNode)),
                "both incomplete owners may have lost the same write");
        nodes.disks.get(four.id(2)).broken = false;
        nodes.pass(200_000);
        assertHolds(all);
    }

    @Test
    void an_eviction_waits_for_an_incomplete_source_whereas_a_forced_removal_takes_what_is_left() {
        fill();
        NodeId absent = four.id(3);
        nodes.down(absent);
        forgetsAndIsFull(four.id(2));
        nodes.disks.get(four.id(2)).writable = true;
        List<NodeId> left = List.of(four.id(1), four.id(2), joiningNode);

        four.proposeEviction(left, absent);
        left.forEach(node -> four.setPhase(node, Phase.PREPARED, true, new BitSet()));
        nodes.pass(100_000);
        assertTrue(received().isEmpty(), "only n3 may have the writes that n2 has lost");

        four.propose(left, absent);
        left.forEach(node -> four.setPhase(node, Phase.PREPARED, true, new BitSet()));
        nodes.pass(100_000);
        assertFalse(received().isEmpty());
    }

    @Test
    void a_receiver_waits_for_a_broken_source_while_another_owner_is_excluded() {
        fill();
        NodeId broken = four.id(2);
        nodes.disks.get(broken).broken = true;
        NodeId gone = four.id(3);
        nodes.down(gone);
        four.propose(nodes.ids, gone);
        for (NodeId node : List.of(four.id(1), broken, joiningNode)) {
            four.setPhase(node, Phase.PREPARED, true, new BitSet());
        }
        nodes.pass(200_000);
        assertFalse(received().equals(four.gainedPartitions(joiningNode)));
        nodes.disks.get(broken).broken = false;
        nodes.pass(20_000);
        assertEquals(four.gainedPartitions(joiningNode), received());
    }

    @Test
    void excluding_a_dead_source_restarts_its_transfers_with_other_sources() {
        fill();
        NodeId gone = four.id(3);
        nodes.refused = f -> f.to().equals(gone) && isPull(f);
        begin();
        nodes.pass(2_000);
        BitSet before = received();
        assertFalse(before.equals(four.gainedPartitions(joiningNode)), "the dead node was a source");
        nodes.down(gone);
        four.proposal = four.proposal.without(new TreeSet<>(List.of(gone)));
        pulls.clear();
        List<NodeId> left = List.of(four.id(1), four.id(2), joiningNode);
        four.setPhase(joiningNode, Phase.PREPARED, true, before);
        nodes.pass(2_000);
        assertEquals(before, received(), "the others do not know the exclusion yet");
        left.forEach(node -> four.setPhase(node, Phase.PREPARED, true, before));
        nodes.pass(20_000);
        assertHoldsAll();
        assertTrue(
                pulls.stream()
                        .map(f -> (Message.PartitionRequest) f.message())
                        .noneMatch(request -> before.get(request.partition())),
                "received partitions are not requested again");
        assertTrue(pulls.stream().noneMatch(f -> f.to().equals(gone)));
    }

    @Test
    void all_remaining_owners_are_sources_for_the_successor_of_a_removed_one() {
        NodeId gone = four.id(3);
        fill();
        Key onlyAtTwo = Key.of("b", "key0");
        VersionSet newer = nodes.held(four.id(2), onlyAtTwo);
        nodes.disks.get(four.id(1)).apply(new Mutation.DropPartition(four.settled.partitionOf(onlyAtTwo)));
        nodes.silentlyDown(gone);
        four.propose(List.of(four.id(1), four.id(2), joiningNode), gone);
        for (NodeId node : List.of(four.id(1), four.id(2), joiningNode)) {
            four.setPhase(node, Phase.PREPARED, true, new BitSet());
        }
        nodes.pass(400);
        assertEquals(four.gainedPartitions(joiningNode), received());
        assertEquals(newer, nodes.held(joiningNode, onlyAtTwo), "the second source still has it");
    }
}
