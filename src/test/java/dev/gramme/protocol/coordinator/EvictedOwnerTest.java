package dev.gramme.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An evicted owner that is only cut off still serves strict quorums of 1, and a quorum of all owners promises to
 * overlap with those. That holds whether the request or its bucket has chosen the number.
 */
class EvictedOwnerTest {
    private static final Key KEY = Key.of("b", "key");

    private final MiniCluster cluster = new MiniCluster(4, 3);
    private final NodeId evicted = cluster.owners(KEY).getFirst();
    private final NodeId asked = cluster.owners(KEY).getLast();

    @BeforeEach
    void evict() {
        List<RingMember> others = cluster.ring.members().values().stream()
                .filter(member -> !member.id().equals(evicted))
                .toList();
        Ring without = Claim.change(cluster.ring, others).withEviction(Eviction.of(evicted, cluster.ring));
        cluster.down(evicted);
        others.forEach(member -> cluster.setTopology(member.id(), Topologies.settled(without)));
    }

    @ParameterizedTest
    @CsvSource({"3, 0, false", "2, 3, false", "3, 2, true", "2, 0, true"})
    void a_strict_put_is_refused_if_it_needs_all_owners(int ofBucket, int ofRequest, boolean isServed) {
        cluster.bucket(
                BucketProperties.builder("b").quorums(1, ofBucket).time(1).build());
        RequestOptions options = MiniCluster.options(0, ofRequest, true, 1_000);

        PutOutcome outcome =
                cluster.put(asked, MiniCluster.with(cluster.command(KEY, CausalContext.EMPTY, "v"), options));

        assertThat(outcome).isInstanceOf(isServed ? PutOutcome.Written.class : PutOutcome.Failed.class);
        assertThat(outcome.toString().contains("including the evicted " + evicted))
                .isEqualTo(!isServed);
        assertThat(cluster.held(asked, KEY).isEmpty()).isEqualTo(!isServed);
    }

    @ParameterizedTest
    @CsvSource({"3, 0, false", "2, 3, false", "3, 2, true", "2, 0, true"})
    void a_strict_get_is_refused_if_it_needs_all_owners(int ofBucket, int ofRequest, boolean isServed) {
        cluster.bucket(
                BucketProperties.builder("b").quorums(ofBucket, 1).time(1).build());

        GetOutcome outcome = cluster.get(asked, KEY, MiniCluster.options(ofRequest, 0, true, 1_000));

        assertThat(outcome).isInstanceOf(isServed ? GetOutcome.Read.class : GetOutcome.Failed.class);
        assertThat(outcome.toString().contains("including the evicted " + evicted))
                .isEqualTo(!isServed);
    }
}
