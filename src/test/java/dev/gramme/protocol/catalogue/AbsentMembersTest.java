package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import org.junit.jupiter.api.Test;

class AbsentMembersTest {
    private static final BucketProperties PLAIN = BucketProperties.builder("b").build();
    private static final BucketProperties STRONG =
            BucketProperties.builder("b").policy(ConflictPolicy.STRONG).build();

    private AbsentMembers absent(int count, int replicas) {
        MiniCluster six = new MiniCluster(6, replicas);
        return new AbsentMembers(six.ring.owners(0).subList(0, count), six.view());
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
}
