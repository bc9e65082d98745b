package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the query of a development node waits for the index updates of earlier writes. */
class AwaitedUpdatesTest {
    private static final long REQUEST = -1;
    private static final Index TAG = new Index("tag", List.of("/tag"), 1, true);

    private final MiniCluster one = new MiniCluster(1, 1);
    private final NodeId node = one.ids.getFirst();

    @BeforeEach
    void addIndex() {
        one.bucket(
                BucketProperties.defaults("b", 1).with(Indexes.of(List.of(TAG))).at(1));
        one.pass(2_000);
    }

    @Test
    void without_pending_updates_there_is_no_wait() {
        await(5_000);

        assertThat(one.indexWaits).containsEntry(REQUEST, true);
    }

    @Test
    void the_wait_ends_with_the_earlier_writes_although_others_follow() {
        write("first");
        await(5_000);
        assertThat(one.indexWaits).isEmpty();

        for (int i = 0; one.indexWaits.isEmpty(); i++) {
            write("later" + i);
            one.pass(10);
        }

        assertThat(one.indexWaits).containsEntry(REQUEST, true);
        assertThat(values()).contains("first");
    }

    @Test
    void a_stuck_disk_ends_the_wait_at_its_deadline() {
        write("k");
        one.stuckDisk = any -> true;

        await(300);
        one.pass(400);

        assertThat(one.indexWaits).containsEntry(REQUEST, false);
    }

    @Test
    void a_value_that_the_disk_has_not_taken_is_not_indexed() {
        one.waitingLog = any -> true;

        write("k");
        one.pass(2_000);

        assertThat(values()).isEmpty();
    }

    private void await(int timeoutMillis) {
        one.handle(node, new DataEvent.AwaitIndexes(REQUEST, timeoutMillis));
    }

    private void write(String key) {
        one.send(node, one.command(Key.of("b", key), CausalContext.EMPTY, "{\"tag\":1}"));
    }

    /** Returns the key of the value of each entry. */
    private List<String> values() {
        return one.disks.get(node).owned.keySet().stream()
                .filter(key -> key.bucket().equals(Entries.bucketOf("b", TAG)))
                .map(entry ->
                        Entries.valueOf(entry, one.ring.partitions()).name().text())
                .toList();
    }
}
