package dev.gramme.sim.availability;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WatchedRequestTest {
    private static final Key KEY = Key.of(Bucket.DOCUMENTS, "k");

    private final SimCluster cluster = SimCluster.forEvictions(new Randomness(1), Tampering.NONE);

    @Test
    void a_silent_fallback_excuses_an_unknown_outcome_only_if_the_asked_owner_lacks_what_the_client_has_read() {
        cluster.nodes().forEach(SimNode::start);
        cluster.timeline().runUntil(5 * Timeline.SECOND);
        List<NodeId> owners = cluster.rings().settled().owners(cluster.partitionOf(KEY));
        SimNode asked = cluster.node(owners.getFirst());
        BucketProperties documents = BucketProperties.builder(Bucket.DOCUMENTS)
                .policy(ConflictPolicy.MERGE)
                .build();
        requireNonNull(asked.process()).post(new ControlEvent.SetBucket(1, documents));
        cluster.timeline().runUntil(7 * Timeline.SECOND);
        SimNode fallback = cluster.nodes().stream()
                .filter(node -> !owners.contains(node.id()))
                .findFirst()
                .orElseThrow();
        fallback.crash();
        cluster.disturbed();

        assertThat(excuseOfDelete(asked, fallback, CausalContext.EMPTY)).isNull();
        assertThat(excuseOfDelete(asked, fallback, CausalContext.EMPTY.withDot(new Dot(7, 1))))
                .isEqualTo(Excuse.WRITE_REFUSED);
    }

    private @Nullable Excuse excuseOfDelete(SimNode asked, SimNode fallback, CausalContext seen) {
        NodeProcess process = requireNonNull(asked.process());
        int partition = cluster.partitionOf(KEY);
        PutCommand delete = new PutCommand(KEY, seen, 0, Content.delete(), RequestOptions.DEFAULT);
        WatchedRequest request = new WatchedRequest(
                cluster,
                new Recoveries(cluster),
                new ForwardBacklogs(),
                new SlowReplicas(),
                process,
                new PlainRequest(delete, partition));
        Message forward = new Message.CoordinatePut(1, delete, asked.stored().promisedFence(partition), 0);
        request.sent(asked.id(), fallback.id(), forward, 0);
        return request.excuse(new PutOutcome.Indeterminate(0, 2, "no answer"));
    }
}
