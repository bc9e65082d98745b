package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.sim.checks.ReachableQuorumsSucceed;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

    @Test
    void an_altered_value_excuses_the_unknown_outcome_of_its_own_retry_only() {
        cluster.nodes().forEach(SimNode::start);
        pass(5);
        List<NodeId> owners = cluster.rings().settled().owners(cluster.partitionOf(KEY));
        SimNode asked = cluster.node(owners.getFirst());
        NodeId silent = owners.getLast();
        PutCommand put = putVia(silent, "w1");
        asked.process().put(put, outcome -> {});
        pass(1);
        BitFlips.flipMemoryBits(asked, new Randomness(1));
        cluster.network().split(new NetworkPartition(new TreeSet<>(Set.of(silent)), /* oneWay= */ false));
        cluster.disturbed();
        ReachableQuorumsSucceed checker = cluster.reachableQuorums();
        checker.begin();

        List<PutOutcome> outcomes = new ArrayList<>();
        Consumer<PutOutcome> answerOfOther = checker.watch(asked.process(), putVia(silent, "w2"), outcome -> {});
        asked.process().put(put, outcome -> {
            outcomes.add(outcome);
            assertThat(checker.findings()).as("the retry").isEmpty();
            answerOfOther.accept(outcome);
        });
        pass(6);

        assertThat(outcomes).singleElement().isInstanceOf(PutOutcome.Indeterminate.class);
        assertThat(checker.findings()).as("another write to the key").hasSize(1);
    }

    private static PutCommand putVia(NodeId preferred, String idempotencyKey) {
        Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(Bytes.utf8(idempotencyKey));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT.withPreferred(preferred));
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
