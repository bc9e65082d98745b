package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An owner that holds exactly the replaced state takes the new one without a merge. */
class ReplacedDigestTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId first = cluster.owners(KEY).getFirst();
    private final NodeId last = cluster.owners(KEY).getLast();

    /** Returns the digests in the messages of a put. */
    private List<Long> digestsOfPut(CausalContext seen) {
        List<Long> digests = new ArrayList<>();
        cluster.lost = flight -> {
            if (flight.message() instanceof Message.ReplicaPut put) {
                digests.add(put.replacedDigest());
            }
            return false;
        };
        cluster.put(first, KEY, seen, "next");
        return digests.stream().distinct().toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LAST_WRITE_WINS"})
    void a_merge_would_have_the_same_result(ConflictPolicy policy) {
        cluster.bucket("b", policy);
        Random random = new Random(1);
        int[] shortcuts = {0};
        cluster.lost = flight -> {
            VersionSet held = cluster.held(flight.to(), KEY);
            if (flight.message() instanceof Message.ReplicaPut put && put.replacedDigest() == StateDigest.of(held)) {
                assertThat(held.mergeAndRemember(put.state()).applyPolicy(policy))
                        .isEqualTo(put.state());
                shortcuts[0]++;
            }
            return flight.message() instanceof Message.ReplicaPut && random.nextInt(8) == 0;
        };

        for (int i = 0; i < 300; i++) {
            NodeId reader = cluster.ids.get(random.nextInt(3));
            CausalContext seen = random.nextInt(5) == 0
                    ? CausalContext.EMPTY
                    : cluster.held(reader, KEY).context();
            cluster.send(cluster.ids.get(random.nextInt(3)), cluster.command(KEY, seen, "v" + i));
            cluster.sleep(random.nextInt(600));
        }

        assertThat(shortcuts[0]).isGreaterThan(200);
    }

    @Test
    void only_the_digest_of_the_held_state_spares_the_merge() {
        cluster.put(first, KEY, CausalContext.EMPTY, "old");
        MiniCluster other = new MiniCluster(4, 3);
        other.ids.forEach(id -> other.disks.get(id).renewActor());
        other.put(other.owners(KEY).getFirst(), KEY, CausalContext.EMPTY, "concurrent");
        VersionSet concurrent = other.held(other.owners(KEY).getFirst(), KEY);
        long digest = StateDigest.of(cluster.held(last, KEY));
        NodeId second = cluster.owners(KEY).get(1);

        cluster.deliver(
                first, second, new Message.ReplicaPut(1, KEY, concurrent, null, PurgeFence.NONE, 0, null, digest + 1));
        cluster.deliver(
                first, last, new Message.ReplicaPut(2, KEY, concurrent, null, PurgeFence.NONE, 0, null, digest));

        assertThat(MiniCluster.texts(cluster.held(second, KEY))).containsExactlyInAnyOrder("old", "concurrent");
        assertThat(MiniCluster.texts(cluster.held(last, KEY))).containsExactly("concurrent");
    }

    @Test
    void a_put_that_replaces_all_names_the_digest() {
        CausalContext seen = cluster.put(first, KEY, CausalContext.EMPTY, "old").context();
        long digest = StateDigest.of(cluster.held(first, KEY));

        assertThat(digestsOfPut(seen)).containsExactly(digest);
    }

    @Test
    void a_put_that_leaves_a_sibling_names_none_because_an_owner_may_hold_its_stub() {
        cluster.put(first, KEY, CausalContext.EMPTY, "old");

        assertThat(digestsOfPut(CausalContext.EMPTY)).containsExactly(0L);
    }

    @Test
    void a_client_that_has_seen_more_than_the_coordinator_makes_the_owners_check_their_actors() {
        CausalContext seen = cluster.put(first, KEY, CausalContext.EMPTY, "old").context();

        assertThat(digestsOfPut(seen.withDot(new Dot(77, 1)))).containsExactly(0L);
    }
}
