package dev.gramme.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.ConditionLock;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.clients.rest.CompetingClients;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConditionsExcludeEachOtherTest {
    private static final Key SEAT = Key.of(Bucket.contested(ConflictPolicy.SIBLINGS), "seat");

    private final SimCluster cluster = SimCluster.forScript(Tampering.NONE);
    private final SimNode node = cluster.nodes().getFirst();
    private final CompetingClients clients = new CompetingClients(cluster);

    @BeforeEach
    void readSeat() {
        cluster.nodes().forEach(SimNode::start);
        advanceSeconds(5);
        node.process().post(new ControlEvent.SetBucket(1, BucketProperties.defaults(SEAT.bucket(), 3)));
        advanceSeconds(1);
        cluster.times().watch();
        clients.replace(SEAT, any -> {});
        advanceSeconds(1);
        assertThat(clients.requests()).hasSize(1);
    }

    @Test
    void a_lock_that_was_left_behind_may_last_longer_by_as_much_as_all_clocks_went_back() {
        leaveLock(2_000);
        setClocksBack(20_000);

        assertThat(new ConditionsExcludeEachOther(cluster).check(clients)).isEmpty();
        assertThat(cluster.history().tally().toString()).contains("MOST_CLOCKS_WRONG=1");
        assertThat(clients.requests().getLast().successes()).hasSize(1);
    }

    @Test
    void clocks_that_went_back_excuse_no_lock_that_would_have_lasted_anyway() {
        leaveLock(30_000);
        setClocksBack(20_000);

        assertThat(new ConditionsExcludeEachOther(cluster).check(clients))
                .singleElement()
                .asString()
                .contains("did not get its turn");
    }

    private void leaveLock(long millis) {
        ConditionLock lock =
                new ConditionLock(new ConditionLock.Writer(7, node.now().wallMillis() + millis), List.of());
        Content content = Content.value(lock.encode(), "application/octet-stream");
        PutCommand put = new PutCommand(SEAT.conditionLock(), CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT);
        List<PutOutcome> outcomes = new ArrayList<>();
        node.process().put(put.withMode(Preconditions.NONE), outcomes::add);
        advanceSeconds(1);
        assertThat(outcomes).singleElement().isInstanceOf(PutOutcome.Written.class);
    }

    private void setClocksBack(long millis) {
        cluster.nodes().forEach(each -> each.clock().jump(-millis));
        cluster.times().allStepped(-millis);
        advanceSeconds(8);
    }

    private void advanceSeconds(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
