package dev.gramme.protocol.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a background delete of a strong bucket in three data planes. */
class StrongKeyDeletesTest {
    private static final Key ANN = Key.of("accounts", "ann");
    private static final Key BOB = Key.of("accounts", "bob");

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId node = cluster.ids.getFirst();
    private final MiniClusterClient client = new MiniClusterClient(cluster, node);

    @Test
    void a_write_between_the_listing_and_the_delete_stays_and_does_not_hold_up_the_job() {
        cluster.bucket("accounts", ConflictPolicy.STRONG);
        cluster.put(node, ANN, CausalContext.EMPTY, "early");
        cluster.put(node, BOB, CausalContext.EMPTY, "early");
        client.beforePut = command -> {
            if (command.key().equals(ANN)) {
                cluster.send(node, cluster.command(ANN, CausalContext.EMPTY, "late"));
            }
        };

        client.deletes.begin("id", KeyRange.all("accounts"), answer -> {});
        client.pass(DeletionSettings.DEFAULT.retryMillis() - 100);

        assertThat(MiniCluster.texts(cluster.get(node, ANN).visible())).containsExactly("late");
        assertThat(cluster.get(node, BOB).visible().values()).isEmpty();
        client.pass(8_000);
        List<DeleteAnswer> answers = new ArrayList<>();
        client.deletes.find("id", answers::add);
        client.pass(100);
        assertThat(answers.getFirst())
                .extracting("delete.state", "delete.deleted")
                .containsExactly(BackgroundDelete.State.DONE, 1L);
    }
}
