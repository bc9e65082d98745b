package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One owner of a strong key is silent, and another refuses a proposal but then recovers. */
class RecoveredVoterTest {
    private static final Key KEY = Key.of("accounts", "ann");

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId proposer = cluster.owners(KEY).getFirst();
    private final NodeId voter = cluster.owners(KEY).get(1);
    private final NodeId silent = cluster.owners(KEY).get(2);

    private long send(String value) {
        return cluster.send(proposer, cluster.command(KEY, CausalContext.EMPTY, value));
    }

    private long sendWhileVoterFails(String value) {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        send("first");
        cluster.lost = flight -> flight.to().equals(silent);
        cluster.disks.get(voter).broken = true;
        long request = send(value);
        cluster.pass(350);
        cluster.disks.get(voter).broken = false;
        assertThat(cluster.puts).doesNotContainKey(request);
        return request;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void the_waiting_write_succeeds_with_the_next_repeat(int sizeBytes) {
        long request = sendWhileVoterFails("x".repeat(sizeBytes));

        cluster.pass(600);

        assertThat(cluster.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_new_write_does_not_wait_for_that_repeat() {
        sendWhileVoterFails("second");

        long request = send("third");

        assertThat(cluster.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void new_writes_offer_a_large_state_only_once_until_the_owner_has_voted() {
        sendWhileVoterFails("x".repeat(100_000));
        List<Message> unanswered = new ArrayList<>();
        cluster.lost = cluster.lost.or(flight -> flight.to().equals(voter) && unanswered.add(flight.message()));

        List.of("third", "fourth", "fifth").forEach(this::send);

        assertThat(unanswered).hasSize(1);
    }
}
