package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An evicted member may only be cut off, and have changes of buckets that no other member has heard of. */
class IndexOfEvictedMemberTest extends EvictionFixture {
    private static final BucketProperties USERS = BucketProperties.defaults("users", 3);

    @Test
    void an_index_that_only_the_evicted_member_knows_survives_a_report_of_unknown_entries() {
        start("aaaaa", /* periodSeconds= */ 0);
        cluster.isolate(5);
        change(1, withIndex("city"), BucketProperty.INDEXES);
        change(5, withIndex("town"), BucketProperty.INDEXES);
        change(1, USERS.toBuilder().policy(ConflictPolicy.LAST_WRITE_WINS).build(), BucketProperty.POLICY);
        run(LONG_SECONDS);
        assertThat(stage(Kind.EVICT, 5)).isEmpty();
        commit();
        assertThat(topology().settled().evicted()).isEqualTo(ControlCluster.node(5));

        cluster.at(1).handle(new ControlEvent.UnknownIndexFound("users", /* createdTime= */ 1));
        cluster.healLinks();
        run(8);

        assertThat(cluster.at(1).published.get("users").indexes().all())
                .extracting(Index::name)
                .containsExactly("town");
    }

    private static BucketProperties withIndex(String name) {
        return USERS.with(Indexes.of(List.of(Index.of(name, List.of("/" + name)))));
    }

    private void change(int node, BucketProperties asked, BucketProperty<?> named) {
        cluster.at(node).setAndSave(new ControlEvent.SetBucket(9, asked, Set.of(named)));
        run(1);
    }
}
