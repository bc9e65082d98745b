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
import dev.gramme.model.version.ConflictPolicy;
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
    void a_transaction_gives_up_its_write_only_once_no_crash_can_undo_the_drop() {
        BucketProperties announced = BucketDrop.begin(
                BucketProperties.builder("bank")
                        .policy(ConflictPolicy.STRONG)
                        .time(1)
                        .build(),
                2);

        assertThat(releaseIn(announced)).isInstanceOf(PutOutcome.Failed.class);
        assertThat(releaseIn(announced.drop().next().in(announced))).isInstanceOf(PutOutcome.Written.class);
    }
}
