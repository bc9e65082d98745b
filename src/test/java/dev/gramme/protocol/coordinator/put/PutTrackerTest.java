package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.coordinator.put.PutTracker.Verdict;
import dev.gramme.protocol.core.WriteResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PutTrackerTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");
    private static final NodeId E = new NodeId("e");
    private static final WriteResult.Written VERSION =
            new WriteResult.Written(1, VersionSet.EMPTY, new Dot(1, 1), 1, CausalContext.EMPTY, 1, 0, 0);

    private final PutTracker three = asked(3, 2, List.of(List.of(A, B, C)));
    /** D takes the place of C. */
    private final PutTracker changing = asked(4, 2, List.of(List.of(A, B, C), List.of(A, D, B)));

    @Test
    void w_copies_make_a_put_written() {
        assertEquals(Verdict.UNDECIDED, three.withStored(List.of(A)).verdict());
        assertEquals(
                Verdict.WRITTEN,
                three.withStored(List.of(A)).withStored(List.of(C)).verdict());
        assertEquals(
                Verdict.WRITTEN,
                three.withRefusal()
                        .withStored(List.of(B))
                        .withStored(List.of(C))
                        .verdict());
    }

    @Test
    void a_put_that_asked_no_node_has_failed() {
        assertEquals(Verdict.FAILED, asked(0, 2, List.of(List.of(A, B, C))).verdict());
    }

    @Test
    void a_put_short_of_w_is_indeterminate_and_not_failed_once_a_node_was_asked() {
        assertEquals(
                Verdict.INDETERMINATE,
                three.withStored(List.of(A)).withRefusal().withRefusal().verdict());
        assertEquals(
                Verdict.INDETERMINATE,
                three.withRefusal().withRefusal().withRefusal().verdict());
        assertEquals(Verdict.INDETERMINATE, three.withStored(List.of(A)).verdictAtDeadline());
        assertEquals(Verdict.INDETERMINATE, three.verdictAtDeadline());
    }

    @Test
    void a_put_waits_while_an_answer_can_still_come() {
        assertTrue(three.withStored(List.of(A)).withRefusal().isWaiting());
        assertFalse(three.withStored(List.of(A)).withRefusal().withRefusal().isWaiting());
    }

    @Test
    void an_answer_without_a_request_is_rejected() {
        PutTracker noneAsked = asked(0, 1, List.of(List.of(A)));
        assertThrows(IllegalStateException.class, () -> noneAsked.withStored(List.of(A)));
    }

    @Test
    void a_place_filled_twice_counts_once() {
        PutTracker twice = three.withStored(List.of(A)).withStored(List.of(A));
        assertEquals(1, twice.copies());
        assertEquals(Verdict.UNDECIDED, twice.verdict());
        assertEquals(Verdict.INDETERMINATE, twice.withStored(List.of(A)).verdict());
    }

    @Test
    void a_late_owner_and_the_fallback_that_replaced_it_may_both_keep_a_further_hint() {
        PutTracker tracker = asked(5, 3, List.of(List.of(A, B, C), List.of(A, D, E)))
                .withStored(List.of(A))
                .withStored(List.of(B))
                .withStored(List.of(B))
                .withHintKept(List.of(B), D)
                .withHintKept(List.of(B), E);
        assertEquals(2, tracker.acks());
        assertEquals(2, tracker.copies());
    }

    @Test
    void a_copy_of_a_node_that_is_no_owner_fills_no_place() {
        assertEquals(0, three.withStored(List.of(D)).acks());
    }

    @Test
    void while_the_ring_changes_w_of_the_old_and_w_of_the_new_owners_are_needed() {
        assertEquals(
                Verdict.WRITTEN,
                changing.withStored(List.of(A)).withStored(List.of(B)).verdict(),
                "owners by both");
        PutTracker old = changing.withStored(List.of(A)).withStored(List.of(C));
        assertEquals(Verdict.UNDECIDED, old.verdict(), "two of the old, one of the new");
        assertEquals(1, old.acks());
        assertEquals(2, old.copies());
        assertEquals(Verdict.WRITTEN, old.withStored(List.of(D)).verdict());
        assertEquals(Verdict.INDETERMINATE, old.withRefusal().withRefusal().verdict());
        assertEquals(
                Verdict.UNDECIDED,
                changing.withStored(List.of(A)).withStored(List.of(D)).verdict(),
                "two of the new, one of the old");
    }

    @Test
    void an_owner_by_one_ring_fills_a_place_of_each_set_and_not_two_of_one() {
        PutTracker old = changing.withStored(List.of(C, B));
        assertEquals(1, old.acks(), "C among the old owners, B's place among the new");
        assertEquals(1, old.copies());
        assertEquals(Verdict.UNDECIDED, old.verdict(), "one node is one copy, whatever places it fills");
        assertEquals(Verdict.WRITTEN, old.withStored(List.of(D, A)).verdict());
        assertEquals(
                Verdict.WRITTEN, old.withStored(List.of(D, B)).verdict(), "both fill B's place, each in another set");
        assertEquals(Verdict.UNDECIDED, old.withStored(List.of(B)).verdict(), "D and A are missing, by the new ring");
    }

    @Test
    void a_hint_and_the_copy_of_its_owner_fill_one_place() {
        PutTracker both = changing.withStored(List.of(D, A)).withStored(List.of(A));
        assertEquals(1, both.withStored(List.of(A)).acks(), "A alone by the old ring");
        assertEquals(2, both.copies());
        assertEquals(Verdict.WRITTEN, both.withStored(List.of(C)).verdict());
    }

    @Test
    void a_fallback_for_an_old_owner_and_its_successor_fills_both_places() {
        assertEquals(
                Verdict.WRITTEN,
                changing.withStored(List.of(A)).withStored(List.of(C, D)).verdict());
        assertEquals(
                Verdict.UNDECIDED,
                changing.withStored(List.of(C, D)).withStored(List.of(C)).verdict());
    }

    @Test
    void the_place_of_an_owner_that_has_left_needs_no_copy() {
        PutTracker left = changing.withStored(List.of(A)).withFormerOwner(C);
        assertEquals(Verdict.UNDECIDED, left.verdict(), "one of the new");
        assertEquals(1, left.copies());
        assertEquals(Verdict.WRITTEN, left.withStored(List.of(D)).verdict());
        assertEquals(Verdict.INDETERMINATE, left.withRefusal().withRefusal().verdict());
        assertEquals(
                Verdict.UNDECIDED,
                changing.withStored(List.of(D)).withFormerOwner(C).verdict());
    }

    @Test
    void after_a_change_of_the_ring_only_the_remaining_owners_count() {
        List<NodeId> old = List.of(A, B, C);
        List<NodeId> coming = List.of(A, D, B);
        PutTracker twoOld = changing.withStored(List.of(A)).withStored(List.of(C));
        PutTracker twoNew = changing.withStored(List.of(B)).withStored(List.of(D));
        assertEquals(Verdict.WRITTEN, twoOld.after(List.of(old)).verdict());
        assertEquals(Verdict.UNDECIDED, twoOld.after(List.of(coming)).verdict());
        assertEquals(Verdict.UNDECIDED, twoNew.after(List.of(old)).verdict());
        assertEquals(
                Verdict.WRITTEN, twoNew.after(List.of(coming, List.of(C, D, A))).verdict());
        assertEquals(twoOld, twoOld.after(List.of(old, coming)));
    }

    @Test
    void a_growing_cluster_needs_all_old_owners_if_they_are_fewer_than_w() {
        PutTracker growing = asked(3, 2, List.of(List.of(A), List.of(A, B, C)));
        assertEquals(
                Verdict.UNDECIDED,
                growing.withStored(List.of(B)).withStored(List.of(C)).verdict(),
                "A alone has what was there before");
        assertEquals(
                Verdict.WRITTEN,
                growing.withStored(List.of(B)).withStored(List.of(A)).verdict());
    }

    @Test
    void a_single_set_of_fewer_than_w_owners_is_never_enough() {
        PutTracker small = asked(2, 3, List.of(List.of(A, B)));
        assertEquals(
                Verdict.INDETERMINATE,
                small.withStored(List.of(A)).withStored(List.of(B)).verdict());
    }

    @Test
    void more_owners_than_places_are_refused() {
        List<NodeId> many = new ArrayList<>();
        for (int i = 0; i <= PutTracker.MAX_PLACES; i++) {
            many.add(new NodeId("n" + i));
        }
        assertThrows(IllegalArgumentException.class, () -> PutTracker.waitingFor(2, List.of(many)));
    }

    @Test
    void a_request_overrides_the_quorum_of_its_bucket_and_none_is_larger_than_n() {
        assertEquals(2, QuorumRules.effective(0, 2));
        assertEquals(3, QuorumRules.effective(3, 2));
        assertTrue(QuorumRules.isPossible(3, 3));
        assertFalse(QuorumRules.isPossible(4, 3));
        assertFalse(QuorumRules.isPossible(-1, 3));
    }

    private static PutTracker asked(int nodes, int needed, List<List<NodeId>> quorums) {
        PutTracker tracker = PutTracker.waitingFor(needed, quorums);
        for (int i = 0; i < nodes; i++) {
            tracker = tracker.withAsked();
        }
        return tracker;
    }

    @Test
    void w_places_filled_by_fewer_nodes_violate_an_invariant() {
        PutTracker enough = three.withStored(List.of(A)).withStored(List.of(B));
        enough.written(VERSION, A, 0, 2);
        assertThatIllegalStateException()
                .isThrownBy(() -> enough.written(VERSION, A, 0, 1))
                .withMessageContaining("W distinct nodes");
    }

    @Test
    void a_former_owner_needs_no_copy_for_the_invariant() {
        changing.withFormerOwner(C).written(VERSION, A, 0, 1);
        assertThatIllegalStateException()
                .isThrownBy(() -> changing.withFormerOwner(C).written(VERSION, A, 0, 0))
                .withMessageContaining("W distinct nodes");
    }

    @Test
    void two_places_of_a_set_filled_by_one_answer_violate_an_invariant() {
        assertThatIllegalStateException()
                .isThrownBy(() -> new PutTracker(2, three.quorums(), 3, 1, 1, 0b11, 0))
                .withMessageContaining("one place of each set");
    }
}
