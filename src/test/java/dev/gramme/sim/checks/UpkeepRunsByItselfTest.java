package dev.gramme.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.scenario.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpkeepRunsByItselfTest {
    @Test
    void the_index_of_an_empty_bucket_needs_no_daily_check() {
        Scenario scenario = Scenario.named("no faults + FEW_PARTITIONS + RARE_TICKS");
        SimCluster cluster = new SimCluster(scenario.withNodes(3, 3), 1, Tampering.NONE, new Trace(null));
        SimNode node = cluster.nodes().getFirst();
        cluster.nodes().forEach(SimNode::start);
        cluster.timeline().runUntil(3 * Timeline.SECOND);
        Index index = new Index(
                "town", List.of("/town"), HybridLogicalClock.firstOf(node.now().wallMillis()), false);
        node.process()
                .post(new ControlEvent.SetBucket(
                        1, BucketProperties.defaults("empty", 3).with(Indexes.of(List.of(index)))));
        cluster.timeline().runUntil(20 * Timeline.SECOND);
        assertThat(node.buckets().get("empty").indexes().all()).hasSize(1);

        assertThat(new UpkeepRunsByItself(cluster).passDay()).isEmpty();
    }
}
