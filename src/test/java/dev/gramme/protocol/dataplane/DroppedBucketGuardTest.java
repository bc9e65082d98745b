package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import org.junit.jupiter.api.Test;

class DroppedBucketGuardTest {
    private final MiniCluster cluster = new MiniCluster(3, 3);

    private PutOutcome releaseIn(BucketProperties bucket) {
        cluster.bucket(bucket);
        Action release = new Action.Release(new Dot(1, 1), Content.value(Bytes.utf8("new"), "text/plain"));
        return cluster.put(
                cluster.ids.getFirst(),
                new PutCommand(
                        Key.of("bank", "ann"),
                        CausalContext.EMPTY,
                        0,
                        release,
                        RequestOptions.DEFAULT,
                        0,
                        Preconditions.NONE));
    }

    @Test
    void a_node_that_has_missed_that_a_dropped_name_is_strong_again_reports_no_release_as_done() {
        BucketProperties announced =
                BucketDrop.begin(BucketProperties.builder("bank").time(1).build(), 2);
        BucketProperties free = announced.drop().next().next().next().next().in(announced);

        assertThat(releaseIn(free)).isInstanceOf(PutOutcome.Failed.class);
    }
}
