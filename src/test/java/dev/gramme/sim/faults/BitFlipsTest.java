package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.sim.checks.ReachableQuorumsSucceed;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BitFlipsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PutOutcome REFUSED = new PutOutcome.Failed(Failure.STORAGE_BROKEN, "can't be read");

    private final SimCluster cluster = SimCluster.forEvictions(new Randomness(1), Tampering.NONE);

    @Test
    void a_corrupt_state_excuses_a_put_even_if_it_is_quarantined_between_two_polls() {
        cluster.nodes().forEach(SimNode::start);
        pass(5);
        int partition = cluster.partitionOf(KEY);
        SimNode owner = cluster.node(cluster.rings().settled().owners(partition).getFirst());
        Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(KEY.name());
        PutCommand put = new PutCommand(KEY, CausalContext.EMPTY, 0, value, RequestOptions.STRICT.withW(3));
        owner.process().put(put, outcome -> {});
        pass(1);
        ReachableQuorumsSucceed checker = cluster.reachableQuorums();
        checker.begin();
        checker.watch(owner.process(), put, outcome -> {}).accept(REFUSED);
        assertThat(checker.findings()).as("with intact disks").hasSize(1);

        Consumer<PutOutcome> answer = checker.watch(owner.process(), put, outcome -> {});
        BitFlips.flipStoredBits(owner, new Randomness(1));
        owner.disk().quarantine(partition);
        answer.accept(REFUSED);

        assertThat(checker.findings()).hasSize(1);
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
