package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class AbsentMembersTest {
    private static final BucketProperties PLAIN = BucketProperties.builder("b").build();
    private static final BucketProperties STRONG =
            BucketProperties.builder("b").policy(ConflictPolicy.STRONG).build();

    private final SortedMap<NodeId, Integer> olderFormats = new TreeMap<>();

    private AbsentMembers absent(int count, int replicas) {
        MiniCluster six = new MiniCluster(6, replicas);
        SortedMap<NodeId, Long> bootIds = new TreeMap<>();
        six.ids.forEach(id -> bootIds.put(id, 1L));
        return new AbsentMembers(
                six.ring.owners(0).subList(0, count),
                new ClusterView(
                        six.view().topology(),
                        six.view().liveness(),
                        new TreeSet<>(),
                        olderFormats,
                        bootIds,
                        true,
                        Sites.ONE));
    }

    @Test
    void the_absent_members_must_be_fewer_than_w() {
        assertThat(absent(1, 3).rejectionOfStrong(PLAIN)).isEmpty();
        assertThat(absent(1, 2).rejectionOfStrong(PLAIN)).isEmpty();
        assertThat(absent(2, 5).rejectionOfStrong(PLAIN)).isPresent();
        assertThat(absent(1, 1).rejectionOfStrong(PLAIN)).isPresent();
        assertThat(absent(1, 3)
                        .rejectionOfStream(
                                PLAIN.toBuilder().quorums(1, 1).time(1).build()))
                .isPresent();
    }

    @Test
    void a_strong_bucket_begins_a_stream_without_a_minority_of_owners_once_their_leases_have_ended() {
        assertThat(absent(2, 5).rejectionOfStream(STRONG)).isEmpty();
        assertThat(absent(2, 3).rejectionOfStream(STRONG)).isPresent();
        assertThat(absent(1, 3).leaseMillis(STRONG)).isPositive();
        assertThat(absent(0, 3).leaseMillis(STRONG)).isZero();
    }

    @Test
    void with_an_older_member_strong_buckets_and_their_streams_need_everybody() {
        olderFormats.put(new NodeId("n2"), Formats.UNORDERED_WRITES - 1);

        assertThat(absent(1, 3).rejectionOfStrong(PLAIN)).isPresent();
        assertThat(absent(1, 3).rejectionOfStream(STRONG)).isPresent();
        assertThat(absent(1, 3).rejectionOfStream(PLAIN)).isEmpty();
        assertThat(absent(0, 3).rejectionOfStrong(PLAIN)).isEmpty();
    }
}
