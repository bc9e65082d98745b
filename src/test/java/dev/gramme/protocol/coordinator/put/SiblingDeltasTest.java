package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.StateDelta;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new sibling costs its own bytes, and not those of the others. */
class SiblingDeltasTest {
    private static final Key KEY = Key.of("carts", "ann");
    private static final int VALUE_BYTES = 10_000;
    private static final int SIBLINGS = 20;

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final List<NodeId> owners = nodes.owners(KEY);
    private final Random random = new Random(1);
    private long sentBytes;
    private long loggedBytes;

    @BeforeEach
    void writeSiblings() {
        BiConsumer<NodeId, List<Mutation>> log = nodes.log;
        nodes.log = log.andThen((node, entry) -> entry.forEach(this::count));
        for (int i = 0; i < SIBLINGS; i++) {
            addSibling();
        }
    }

    @Test
    void each_owner_gets_and_logs_only_the_new_sibling() {
        addSibling();

        assertThat(sentBytes).isLessThan(2 * VALUE_BYTES * 11 / 10);
        assertThat(loggedBytes).isLessThan(3 * VALUE_BYTES * 11 / 10);
        assertAllHold(SIBLINGS + 1);
    }

    @Test
    void an_owner_that_has_missed_a_sibling_gets_all_and_logs_what_it_lacked() {
        nodes.silentlyDown(owners.getLast());
        nodes.send(owners.getFirst(), nodes.command(KEY, CausalContext.EMPTY, nextValue()));

        addSibling();

        assertThat(loggedBytes).isLessThan(4 * VALUE_BYTES * 11 / 10);
        assertAllHold(SIBLINGS + 2);
    }

    @Test
    void siblings_are_sent_and_logged_whole_while_the_previous_release_may_run() {
        nodes.setVersion(ClusterVersion.V0_9);

        addSibling();

        assertThat(sentBytes).isGreaterThan(2 * SIBLINGS * VALUE_BYTES);
        assertThat(loggedBytes).isGreaterThan(3 * SIBLINGS * VALUE_BYTES);
    }

    private void addSibling() {
        sentBytes = 0;
        loggedBytes = 0;
        nodes.lost = flight -> {
            sentBytes += flight.message() instanceof Message.ReplicaPut put
                    ? MessageCodec.encode(put).size()
                    : 0;
            return false;
        };
        long request = nodes.send(owners.getFirst(), nodes.command(KEY, CausalContext.EMPTY, nextValue()));
        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    private String nextValue() {
        byte[] bytes = new byte[VALUE_BYTES / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private void count(Mutation mutation) {
        if (mutation instanceof Mutation.SetState set) {
            loggedBytes += set.delta() instanceof StateDelta delta
                    ? StateDeltas.sizeHint(delta)
                    : StateCodec.sizeHint(set.state());
        }
    }

    private void assertAllHold(int siblings) {
        assertThat(nodes.held(owners.getFirst(), KEY).values()).hasSize(siblings);
        assertThat(owners.stream().map(owner -> nodes.held(owner, KEY)).distinct())
                .hasSize(1);
    }
}
