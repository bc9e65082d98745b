package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An acknowledged put is on W disks, and reaches the remaining owners without anti-entropy. */
class DurablePutsTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId asked = three.owners(KEY).getFirst();
    private final NodeId silent = three.owners(KEY).getLast();

    @Test
    void a_coordinator_whose_log_waits_for_room_does_not_count_itself() {
        three.silentlyDown(silent);
        three.waitingLog = asked::equals;
        long put = send(three, asked, 2, 600);

        three.sleep(610);

        assertThat(three.puts.get(put)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @Test
    void a_fallback_takes_the_place_of_a_coordinator_whose_log_waits_for_room() {
        MiniCluster two = new MiniCluster(2, 1);
        NodeId owner = two.owners(KEY).getFirst();
        two.waitingLog = owner::equals;

        long put = send(two, owner, 1, 600);
        two.disks.get(owner).writable = false;
        two.sleep(500);

        assertThat(two.puts.get(put)).isInstanceOf(PutOutcome.Written.class);
        assertThat(two.disks.get(two.nonOwner(KEY)).hint(KEY, owner)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void an_owner_that_stays_silent_after_the_answer_gets_a_hint_however_short_the_timeout(int timeoutMillis) {
        three.silentlyDown(silent);

        long put = send(three, asked, 2, timeoutMillis);
        three.sleep(timeoutMillis + 10);

        assertThat(three.puts.get(put)).isInstanceOf(PutOutcome.Written.class);
        assertThat(three.hints(silent)).isOne();
    }

    @Test
    void a_coordinator_that_is_no_owner_keeps_the_version_for_the_owner() {
        MiniCluster two = new MiniCluster(2, 1);
        NodeId owner = two.owners(KEY).getFirst();
        two.down(owner);

        send(two, two.nonOwner(KEY), 1, 600);

        assertThat(two.disks.get(two.nonOwner(KEY)).owned).isEmpty();
        assertThat(two.disks.get(two.nonOwner(KEY)).hint(KEY, owner))
                .extracting(MiniCluster::texts)
                .isEqualTo(List.of("v"));
    }

    private static long send(MiniCluster nodes, NodeId at, int w, int timeoutMillis) {
        return nodes.send(
                at,
                nodes.command(KEY, CausalContext.EMPTY, "v")
                        .withOptions(MiniCluster.options(0, w, false, timeoutMillis)));
    }
}
