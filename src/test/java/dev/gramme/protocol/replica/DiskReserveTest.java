package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DiskReserveTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Key ABSENT = Key.of("b", "absent");

    private final MiniCluster cluster = new MiniCluster(4, 3);

    private PutOutcome delete(Key key) {
        NodeId asked = cluster.nonOwner(key);
        VersionSet seen = cluster.get(asked, key).versions();
        Content tombstone = Content.delete().withIdempotencyKey(Bytes.utf8("delete"));
        return cluster.put(
                asked, new PutCommand(key, seen.context(), seen.latestTime(), tombstone, RequestOptions.DEFAULT));
    }

    @ParameterizedTest
    @EnumSource
    void a_full_cluster_refuses_puts_and_takes_deletes(ConflictPolicy policy) {
        cluster.bucket("b", policy);
        cluster.put(cluster.ids.getFirst(), KEY, CausalContext.EMPTY, "{}");
        cluster.ids.forEach(cluster::fillUpToReserve);

        assertRefusesPut();
        assertThat(delete(KEY)).isInstanceOf(PutOutcome.Written.class);
        assertThat(delete(ABSENT)).isInstanceOf(PutOutcome.Written.class);
        assertThat(cluster.owners(KEY))
                .allMatch(owner -> cluster.held(owner, KEY).values().isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void a_single_full_owner_stores_only_what_removes_one_of_its_values(ConflictPolicy policy) {
        cluster.bucket("b", policy);
        cluster.put(cluster.ids.getFirst(), KEY, CausalContext.EMPTY, "{}");
        NodeId full = cluster.owners(KEY).stream()
                .filter(cluster.owners(ABSENT)::contains)
                .findFirst()
                .orElseThrow();
        cluster.fillUpToReserve(full);

        cluster.put(full, ABSENT, CausalContext.EMPTY, "{}");
        assertThat(delete(ABSENT)).isInstanceOf(PutOutcome.Written.class);
        assertThat(delete(KEY)).isInstanceOf(PutOutcome.Written.class);
        assertThat(cluster.held(full, ABSENT)).isEqualTo(VersionSet.EMPTY);
        assertThat(cluster.held(full, KEY).values()).isEmpty();
    }

    @Test
    void a_strong_put_fails_for_certain_if_only_its_proposer_has_room() {
        cluster.bucket("b", ConflictPolicy.STRONG);
        cluster.owners(KEY).subList(1, 3).forEach(cluster::fillUpToReserve);
        assertRefusesPut();
    }

    @Test
    void a_full_cluster_stores_the_status_of_a_background_delete() {
        cluster.ids.forEach(cluster::fillUpToReserve);
        Key jobs = BackgroundDeletes.STATUSES;

        assertThat(cluster.put(cluster.nonOwner(jobs), cluster.command(jobs, CausalContext.EMPTY, "job")))
                .isInstanceOf(PutOutcome.Written.class);
    }

    private void assertRefusesPut() {
        assertThat(cluster.put(cluster.ids.getFirst(), cluster.command(KEY, CausalContext.EMPTY, "{}")))
                .isInstanceOfSatisfying(
                        PutOutcome.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.STORAGE_FULL));
    }
}
