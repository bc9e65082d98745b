package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client asks the proposer of a strong key, which admits the write and then can't store its own vote. */
class FailingProposerTest {
    private static final Key KEY = Key.of("accounts", "ann");

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId proposer = cluster.owners(KEY).getFirst();
    private final NodeId other = cluster.owners(KEY).get(1);

    @BeforeEach
    void createBucket() {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
    }

    private long send(String value) {
        return cluster.send(proposer, cluster.command(KEY, CausalContext.EMPTY, value));
    }

    private PutOutcome outcomeOf(long request) {
        cluster.pass(2_000);
        return cluster.puts.get(request);
    }

    @Test
    void another_owner_carries_out_a_write_whose_promise_was_not_stored() {
        cluster.waitingLog = proposer::equals;

        assertThat(outcomeOf(send("first"))).isInstanceOf(PutOutcome.Written.class);
        assertThat(MiniCluster.texts(cluster.get(other, KEY).versions())).containsExactly("first");
    }

    /** The proposer leads, so the other owners accept the write before it learns that its disk is full. */
    private long sendAsDiskFills() {
        send("first");
        cluster.waitingLog = proposer::equals;
        long request = send("second");
        cluster.disks.get(proposer).writable = false;
        assertThat(MiniCluster.texts(cluster.held(other, KEY))).containsExactly("second");
        return request;
    }

    @Test
    void a_write_that_the_others_have_accepted_is_acknowledged_and_acts_once() {
        long request = sendAsDiskFills();
        Dot accepted = cluster.held(other, KEY).siblings().getFirst().dot();

        assertThat(outcomeOf(request)).isInstanceOf(PutOutcome.Written.class);
        assertThat(cluster.held(other, KEY).siblings().getFirst().dot()).isEqualTo(accepted);
    }

    @Test
    void the_outcome_stays_unknown_if_the_others_then_refuse_the_write() {
        long request = sendAsDiskFills();
        cluster.disks.values().forEach(disk -> disk.writable = false);

        assertThat(outcomeOf(request)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @Test
    void each_other_owner_is_asked_once() {
        List<NodeId> asked = new ArrayList<>();
        cluster.lost = flight -> flight.message() instanceof Message.CoordinatePut && !asked.add(flight.to());
        cluster.disks.values().forEach(disk -> disk.writable = false);

        assertThat(outcomeOf(send("first"))).isInstanceOf(PutOutcome.Failed.class);
        assertThat(asked).containsExactlyElementsOf(cluster.owners(KEY).subList(1, 3));
    }
}
