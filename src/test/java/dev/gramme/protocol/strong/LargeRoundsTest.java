package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rounds of large keys wait while another round holds all the memory, and resume when it ends. */
class LargeRoundsTest {
    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId proposer = cluster.ids.getFirst();
    private final List<Key> keys = Stream.iterate(0, number -> number + 1)
            .map(number -> Key.of("files", "k" + number))
            .filter(key -> cluster.owners(key).getFirst().equals(proposer))
            .limit(5)
            .toList();
    private final Key huge = keys.get(0);
    private final Key large = keys.get(1);
    private final Key otherLarge = keys.get(2);
    private final Key small = keys.get(3);

    @BeforeEach
    void a_round_holds_all_the_memory_and_waits_for_votes() {
        cluster.bucket("files", ConflictPolicy.STRONG);
        write(huge, "x".repeat(8 << 20));
        write(large, "x".repeat(100_000));
        write(otherLarge, "x".repeat(100_000));
        write(small, "x");
        cluster.waitingLog = node -> !node.equals(proposer);
        // The only round of a loop reserves nothing, so another one must come first.
        write(keys.getLast(), "first");
        write(huge, "new");
    }

    private long write(Key key, String value) {
        return cluster.send(proposer, cluster.command(key, CausalContext.EMPTY, value));
    }

    private boolean isProposed(Key key) {
        return MiniCluster.texts(cluster.held(proposer, key)).contains("new");
    }

    /** Lets too little time pass for the timer of a parked command. */
    private void endRounds() {
        cluster.waitingLog = node -> false;
        cluster.sleep(4 * DataPlane.TICK_MILLIS);
    }

    /** A parked command tries again every 100 ms. */
    @ParameterizedTest
    @ValueSource(ints = {10, 210})
    void waiting_writes_resume_when_the_memory_is_free_and_the_first_one_at_once(int waitMillis) {
        List<Long> waiting = List.of(write(large, "new"), write(otherLarge, "new"));
        write(small, "new");
        cluster.sleep(waitMillis);
        assertThat(keys).filteredOn(this::isProposed).containsExactly(huge, small);

        endRounds();

        assertThat(cluster.puts.get(waiting.getFirst())).isInstanceOf(PutOutcome.Written.class);
        cluster.sleep(100);
        assertThat(cluster.puts.get(waiting.getLast())).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_write_that_times_out_while_it_waits_never_acts_and_gives_up_its_turn() {
        long expired = cluster.send(
                proposer, cluster.command(large, CausalContext.EMPTY, "new").withTimeoutMillis(20));
        long waiting = write(otherLarge, "new");
        cluster.sleep(30);

        endRounds();

        assertThat(cluster.puts.get(waiting)).isInstanceOf(PutOutcome.Written.class);
        cluster.sleep(1_000);
        assertThat(cluster.puts.get(expired)).isInstanceOf(PutOutcome.Failed.class);
        assertThat(isProposed(large)).isFalse();
    }
}
