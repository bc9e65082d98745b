package dev.gramme.protocol.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumRulesTest {
    private static final RequestOptions STRICT = RequestOptions.DEFAULT.withQuorum(Quorum.STRICT);

    /** Its stored quorums are from a time when N was 1. */
    private static final BucketProperties UNCHOSEN = BucketProperties.defaults("b", 1);

    private static ClusterView sixMembers(int replicas) {
        List<RingMember> members = IntStream.range(0, 6)
                .mapToObj(i -> new RingMember(new NodeId("n" + i), "z", 100))
                .toList();
        return Views.of(Claim.first(4, replicas, members), new TreeMap<>());
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1, 1", "2, 2, 2, 2", "3, 2, 2, 2", "4, 2, 3, 3", "6, 2, 4, 5", "9, 2, 4, 5"})
    void default_quorums_follow_the_ring(int replicas, int sloppy, int strict, int strictListing) {
        ClusterView view = sixMembers(replicas);

        assertEquals(sloppy, QuorumRules.ofGet(RequestOptions.DEFAULT, UNCHOSEN, view, 0));
        assertEquals(sloppy, QuorumRules.ofPut(RequestOptions.DEFAULT, UNCHOSEN, view.ring()));
        assertEquals(strict, QuorumRules.ofGet(STRICT, UNCHOSEN, view, 0));
        assertEquals(strict, QuorumRules.ofPut(STRICT, UNCHOSEN, view.ring()));
        assertEquals(strictListing, QuorumRules.ofListing(STRICT, UNCHOSEN, view, 0));
        assertEquals(strict, QuorumRules.ofListing(RequestOptions.FROM_MAJORITY, UNCHOSEN, view, 0));
    }

    @Test
    void chosen_quorums_stay_as_far_as_n_allows_and_a_request_overrides_them() {
        BucketProperties chosen =
                BucketProperties.builder("b").quorums(1, 3).time(1).build();
        ClusterView view = sixMembers(6);

        assertEquals(1, QuorumRules.ofGet(STRICT, chosen, view, 0));
        assertEquals(3, QuorumRules.ofPut(STRICT, chosen, view.ring()));
        assertEquals(2, QuorumRules.ofPut(STRICT, chosen, sixMembers(2).ring()));
        assertEquals(5, QuorumRules.ofPut(RequestOptions.STRICT.withW(5).withTimeoutMillis(1), chosen, view.ring()));
    }

    /** The evicted owner may have acknowledged a write alone, and a read from all owners promises to find it. */
    @Test
    void only_a_strict_quorum_of_all_owners_needs_the_evicted_one() {
        Ring ring = sixMembers(3).ring();
        NodeId evicted = ring.owners(0).getFirst();
        List<RingMember> others = ring.members().values().stream()
                .filter(member -> !member.id().equals(evicted))
                .toList();
        ClusterView view =
                Views.of(Claim.change(ring, others).withEviction(Eviction.of(evicted, ring)), new TreeMap<>());

        assertEquals(evicted, QuorumRules.neededEvictedOwner(3, Quorum.STRICT, view, 0));
        assertNull(QuorumRules.neededEvictedOwner(2, Quorum.STRICT, view, 0));
        assertNull(QuorumRules.neededEvictedOwner(3, Quorum.SLOPPY, view, 0));
    }

    @Test
    void a_local_read_needs_a_majority_whatever_the_bucket_has_chosen() {
        BucketProperties chosen =
                BucketProperties.builder("b").quorums(1, 1).time(1).build();

        assertEquals(3, QuorumRules.ofGet(RequestOptions.DEFAULT.withQuorum(Quorum.LOCAL), chosen, sixMembers(5), 0));
    }
}
