package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The nodes lose files, which leaves index entries wrong. Nobody asks for a repair. */
class IndexesAfterLossTest {
    private static final String BUCKET = "people";
    private static final int VALUES = 48;

    private final Randomness dice = new Randomness(1);
    private final SimCluster cluster = SimCluster.forVolumes(dice, 3, 2, Tampering.NONE);
    private final DrivenCluster client = new DrivenCluster(cluster, dice, this::pass);

    @BeforeEach
    void createIndex() {
        pass(3_000);
        client.set(BucketProperties.defaults(BUCKET, 2).with(Indexes.of(List.of(Index.of("town", List.of("/town"))))));
    }

    @Test
    void the_index_lists_exactly_the_surviving_values_once_the_loss_is_accepted() {
        IntStream.range(0, VALUES).forEach(this::write);
        pass(3_000);
        assertThat(indexedValues()).hasSize(VALUES);

        List<Integer> lost = List.of(0, 1, 2, 3);
        lost.forEach(partition -> owners(partition)
                .forEach(owner -> owner.quarantineCorruptPartition(partition, RareCase.CORRUPT_RECORD_READ)));
        List<Key> surviving = keysIn(BUCKET).toList();
        assertThat(indexedValues()).anyMatch(key -> !surviving.contains(key));
        assertThat(surviving).anyMatch(key -> !indexedValues().contains(key));

        client.settle();
        pass(5_000);
        lost.forEach(partition ->
                owners(partition).getFirst().disk().incompletePartitions().acceptLoss(partition));
        pass(20_000);
        assertThat(indexedValues()).containsExactlyInAnyOrderElementsOf(surviving);
    }

    @Test
    void a_check_makes_up_for_the_updates_in_lost_hint_files() {
        pass(10_000);
        cluster.network().loseMessages((to, message) -> message instanceof IndexRequest);
        IntStream.range(0, VALUES).forEach(this::write);

        cluster.nodes().forEach(SimNode::loseHints);
        cluster.network().loseMessages((to, message) -> false);
        cluster.nodes().forEach(SimNode::start);
        pass(20_000);

        assertThat(indexedValues()).hasSize(VALUES);
    }

    private void pass(long millis) {
        client.advance(millis);
    }

    private void write(int number) {
        Content value = Content.value(Bytes.utf8("{\"town\":" + number + "}"), "application/json")
                .withIdempotencyKey(Bytes.utf8("w" + number));
        client.put(new PutCommand(Key.of(BUCKET, "k" + number), CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT));
    }

    private List<SimNode> owners(int partition) {
        return cluster.rings().settled().owners(partition).stream()
                .map(cluster::node)
                .toList();
    }

    private List<Key> indexedValues() {
        Index index = client.buckets().get(BUCKET).indexes().all().getFirst();
        return keysIn(Entries.bucketOf(BUCKET, index))
                .map(entry -> Entries.valueOf(entry, cluster.partitions()))
                .toList();
    }

    private Stream<Key> keysIn(String bucket) {
        return IntStream.range(0, cluster.partitions())
                .boxed()
                .flatMap(partition ->
                        owners(partition).getFirst().disk().visible().partition(partition).entrySet().stream())
                .filter(held -> held.getKey().bucket().equals(bucket)
                        && !held.getValue().values().isEmpty())
                .map(Map.Entry::getKey);
    }
}
