package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.version.VersionSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DropBeforeUpgradeTest {
    @Test
    void no_bucket_is_dropped_until_the_cluster_version_has_risen() {
        ControlCluster cluster = new ControlCluster(3, 1);
        cluster.release = new VersionSettings(MessageCodec.FORMAT, ClusterVersion.V0_9, Duration.ofHours(1));
        cluster.startAll();
        cluster.run(3_000);

        assertThat(cluster.at(1).handle(new ControlEvent.DropBucket(1, "bank")))
                .filteredOn(ControlEffect.BucketSet.class::isInstance)
                .singleElement()
                .asString()
                .contains("NOT_READY", "the cluster version has risen");
        assertThat(cluster.at(1).published).isEmpty();
    }
}
