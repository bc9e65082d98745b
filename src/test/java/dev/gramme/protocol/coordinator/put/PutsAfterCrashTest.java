package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner has just crashed, nobody suspects it yet, and reads have used up the budget for hedges. */
class PutsAfterCrashTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster cluster = new MiniCluster(5, 3);
    private final List<NodeId> owners = cluster.owners(KEY);

    @Test
    void a_forwarded_put_tries_the_next_owner() {
        NodeId asked = cluster.nonOwner(KEY);
        useUpHedges(asked);
        cluster.silentlyDown(owners.getFirst());

        assertThat(put(asked)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_coordinator_asks_fallbacks() {
        useUpHedges(owners.getFirst());
        cluster.silentlyDown(owners.get(1));
        cluster.silentlyDown(owners.get(2));

        assertThat(put(owners.getFirst())).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void an_owner_that_is_cut_off_takes_any_number_of_puts_that_need_one_node() {
        cluster.lost = flight -> true;
        // Documents are forwarded to their first owner.
        cluster.bucket("b", ConflictPolicy.MERGE);
        RequestOptions alone = RequestOptions.DEFAULT.withW(1);
        for (int i = 0; i < 100; i++) {
            cluster.send(owners.getLast(), increment("i" + i).withOptions(alone));
            cluster.pass(5);
        }
        cluster.pass(alone.timeoutMillis());

        assertThat(cluster.puts.values()).hasSize(100).hasOnlyElementsOfType(PutOutcome.Written.class);
    }

    @Test
    void any_number_of_gets_reach_the_last_fallback() {
        NodeId asked = owners.getFirst();
        cluster.silentlyDown(owners.get(1));
        cluster.silentlyDown(owners.get(2));
        cluster.silentlyDown(cluster.nonOwner(KEY));
        useUpHedges(asked);
        cluster.pass(1_000);
        cluster.gets.clear();
        for (int i = 0; i < 100; i++) {
            cluster.send(asked, new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(1_000)));
        }
        cluster.pass(1_000);

        assertThat(cluster.gets.values()).hasSize(100).hasOnlyElementsOfType(GetOutcome.Read.class);
    }

    @Test
    void a_get_does_not_fail_without_asking_the_fallbacks_that_have_lost_earlier_requests() {
        NodeId asked = owners.getFirst();
        cluster.lost = flight -> true;
        for (int i = 0; i < 10; i++) {
            cluster.send(asked, new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(5_000)));
        }
        cluster.pass(1_300);
        cluster.lost = flight -> owners.subList(1, 3).contains(flight.to());

        assertThat(cluster.get(asked, KEY, RequestOptions.DEFAULT.withTimeoutMillis(1_000)))
                .isInstanceOf(GetOutcome.Read.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_strong_read_with_a_short_deadline_gives_up_on_a_silent_owner_in_time(int silent) {
        useUpHedges(owners.getFirst());
        cluster.bucket("b", ConflictPolicy.STRONG);
        cluster.silentlyDown(owners.get(silent));
        cluster.gets.clear();
        for (int i = 0; i < 20; i++) {
            cluster.send(owners.getFirst(), new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(300)));
        }
        cluster.pass(310);

        assertThat(cluster.gets.values()).hasSize(20).hasOnlyElementsOfType(GetOutcome.Read.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_next_proposer_takes_over_any_number_of_strong_writes_after_400_ms(boolean asksOwner) {
        NodeId asked = asksOwner ? owners.getLast() : cluster.nonOwner(KEY);
        useUpHedges(asked);
        cluster.bucket("b", ConflictPolicy.STRONG);
        cluster.silentlyDown(owners.getFirst());
        for (int i = 0; i < 20; i++) {
            cluster.send(asked, cluster.command(KEY, CausalContext.EMPTY, "v").withMode(Preconditions.NONE));
        }
        cluster.pass(400 + DataPlane.TICK_MILLIS);

        assertThat(cluster.puts.values()).hasSize(20).hasOnlyElementsOfType(PutOutcome.Written.class);
    }

    private static PutCommand increment(String idempotencyKey) {
        Action patch = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}")).asPatch(Bytes.utf8(idempotencyKey));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, patch, RequestOptions.DEFAULT);
    }

    private void useUpHedges(NodeId node) {
        cluster.lost = flight -> true;
        for (int i = 0; i < 60; i++) {
            cluster.send(node, new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(500)));
        }
        cluster.pass(600);
        cluster.lost = flight -> false;
    }

    private PutOutcome put(NodeId asked) {
        return cluster.put(asked, cluster.command(KEY, CausalContext.EMPTY, "v").withOptions(RequestOptions.DEFAULT));
    }
}
