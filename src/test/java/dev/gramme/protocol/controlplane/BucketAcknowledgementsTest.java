package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.protocol.controlplane.ControlEffect.BucketSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BucketAcknowledgementsTest {
    private final ControlCluster cluster = new ControlCluster(3, 1);

    private void setAtFirstWithFullDisks(int... full) {
        cluster.startAll();
        cluster.run(3_000);
        IntStream.of(full).forEach(number -> cluster.at(number).isDiskFull = true);
        cluster.at(1).handle(new ControlEvent.SetBucket(1, BucketProperties.defaults("carts", 3)));
    }

    private List<BucketSet.Result> results() {
        return cluster.at(1).effects.stream()
                .filter(BucketSet.class::isInstance)
                .map(effect -> ((BucketSet) effect).result())
                .toList();
    }

    @Test
    void a_change_is_acknowledged_once_the_own_disk_has_it() {
        setAtFirstWithFullDisks(2, 3);
        assertThat(results()).isEmpty();

        cluster.run(100);

        assertThat(results()).containsExactly(BucketSet.Result.ACCEPTED);
    }

    @Test
    void a_refused_change_is_acknowledged_once_the_disk_of_another_member_has_it() {
        setAtFirstWithFullDisks(1, 2);

        cluster.run(500);

        assertThat(results()).containsExactly(BucketSet.Result.ACCEPTED);
    }

    @Test
    void members_whose_disks_refuse_a_change_too_do_not_confirm_it() {
        setAtFirstWithFullDisks(1, 2, 3);

        cluster.run(3_000);

        assertThat(cluster.at(2).published).containsKey("carts");
        assertThat(results()).containsExactly(BucketSet.Result.UNSAVED);
    }

    @Test
    void further_changes_are_refused_until_the_disk_has_taken_the_first() {
        setAtFirstWithFullDisks(1, 2, 3);
        cluster.run(3_000);

        cluster.at(1).handle(new ControlEvent.SetBucket(2, BucketProperties.defaults("orders", 3)));

        assertThat(results()).endsWith(BucketSet.Result.DISK_FULL);
        assertThat(cluster.at(1).published).doesNotContainKey("orders");
    }

    @Test
    void a_refused_change_is_acknowledged_if_a_retry_succeeds_in_time() {
        setAtFirstWithFullDisks(1, 2, 3);
        cluster.run(1_000);

        cluster.at(1).handle(new ControlEvent.BucketsSaved(1, /* isSaved= */ true));

        assertThat(results()).containsExactly(BucketSet.Result.ACCEPTED);
    }
}
