package dev.gramme.model.bucket;

import static dev.gramme.model.version.ConflictPolicy.LAST_WRITE_WINS;
import static dev.gramme.model.version.ConflictPolicy.MERGE;
import static dev.gramme.model.version.ConflictPolicy.SIBLINGS;
import static dev.gramme.model.version.ConflictPolicy.STRONG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.ConflictPolicy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How two versions of a bucket's properties merge. */
class BucketPropertiesTest {
    private static final Index CITY = new Index("city", List.of("/city"), 10, true);
    private static final BucketProperties INDEXED = indexes(10, CITY);

    private static BucketProperties set(ConflictPolicy policy, int r, int ttl, long time, BucketProperty<?>... named) {
        return BucketProperties.builder("b")
                .policy(policy)
                .quorums(r, 2)
                .ttlSeconds(ttl)
                .time(time)
                .build()
                .only(Set.of(named), 3);
    }

    private static BucketProperties indexes(long time, Index... all) {
        return BucketProperties.defaults("b", 3)
                .with(Indexes.of(List.of(all)))
                .at(time)
                .only(Set.of(BucketProperty.INDEXES), 3);
    }

    private static BucketProperties merge(BucketProperties a, BucketProperties b) {
        BucketProperties merged = a.merge(b);
        assertThat(List.of(b.merge(a), merged.merge(a), b.merge(merged))).containsOnly(merged);
        return merged;
    }

    @Test
    void a_later_change_of_one_property_keeps_all_others() {
        BucketProperties earlier =
                merge(set(MERGE, 2, 0, 5, BucketProperty.POLICY), set(MERGE, 2, 60, 6, BucketProperty.TTL));
        BucketProperties merged = merge(earlier, set(LAST_WRITE_WINS, 1, 0, 20, BucketProperty.R));

        assertThat(merged.at(20))
                .isEqualTo(BucketProperties.builder("b")
                        .policy(MERGE)
                        .quorums(1, 2)
                        .ttlSeconds(60)
                        .time(20)
                        .build());
        assertThat(merge(INDEXED, set(SIBLINGS, 1, 0, 20, BucketProperty.R))
                        .indexes()
                        .all())
                .containsExactly(CITY);
    }

    @Test
    void a_property_that_is_set_to_its_default_replaces_an_earlier_value() {
        assertThat(merge(set(SIBLINGS, 2, 60, 5, BucketProperty.TTL), set(SIBLINGS, 2, 0, 6, BucketProperty.TTL))
                        .ttlSeconds())
                .isZero();
    }

    @Test
    void a_strong_bucket_keeps_its_policy_and_its_quorums() {
        BucketProperties strong = set(STRONG, 2, 0, 5, BucketProperty.POLICY, BucketProperty.R, BucketProperty.W);

        assertThat(merge(
                                strong,
                                BucketProperties.builder("b")
                                        .policy(MERGE)
                                        .quorums(1, 1)
                                        .ttlSeconds(60)
                                        .time(9)
                                        .build())
                        .at(9))
                .isEqualTo(BucketProperties.builder("b")
                        .policy(STRONG)
                        .quorums(2, 2)
                        .ttlSeconds(60)
                        .time(9)
                        .build());
    }

    @Test
    void an_index_begins_anew_under_another_policy_but_not_under_the_same_one() {
        assertThat(merge(INDEXED, set(LAST_WRITE_WINS, 2, 0, 5, BucketProperty.POLICY))
                        .indexes()
                        .all())
                .containsExactly(new Index("city", CITY.fields(), 11, false));
        assertThat(merge(INDEXED, set(SIBLINGS, 2, 0, 20, BucketProperty.POLICY))
                        .indexes()
                        .all())
                .containsExactly(CITY);
    }

    @Test
    void an_index_that_the_losing_side_has_dropped_begins_anew() {
        assertThat(merge(indexes(20), indexes(30, CITY)).indexes().all())
                .containsExactly(new Index("city", CITY.fields(), 31, false));
    }

    @Test
    void a_node_that_has_only_heard_of_a_later_quorum_does_not_take_an_index_for_dropped() {
        assertThat(set(SIBLINGS, 1, 0, 20, BucketProperty.R).hasDropped("city", 10))
                .isFalse();
        assertThat(INDEXED.hasDropped("city", 10)).isFalse();
        assertThat(indexes(20).hasDropped("city", 10)).isTrue();
    }
}
