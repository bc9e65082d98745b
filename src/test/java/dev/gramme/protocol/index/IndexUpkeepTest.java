package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The evidence that is needed to remove an entry, or to declare an index built. */
class IndexUpkeepTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final NodeId owner = nodes.owners(KEY).getFirst();
    private final int partition = nodes.ring.partitionOf(KEY);
    private final long createdTime = HybridLogicalClock.firstOf(nodes.wallMillis());
    private final Index index = new Index("town", List.of("/town"), createdTime, false);
    private final String hidden = Entries.bucketOf(KEY.bucket(), index);

    @Test
    void an_entry_stays_if_a_majority_read_finds_its_value() {
        NodeId lagging = nodes.owners(KEY).getLast();
        nodes.lost = flight -> flight.message() instanceof RepairRequest
                || (flight.message() instanceof Message.ReplicaPut
                        && flight.to().equals(lagging));
        setIndexes(createdTime, index.built());
        write();
        IndexRequest.Item doubt =
                new IndexRequest.Item(0, partition, entries().getFirst(), VersionSet.EMPTY, PurgeFence.NONE);

        nodes.deliver(
                owner,
                lagging,
                new IndexRequest(1, EntryRequests.hashOfRings(NoPurges.cluster(nodes.view())), List.of(doubt)));
        nodes.pass(1_000);

        assertThat(entries()).hasSize(1);
    }

    @Test
    void the_entries_of_an_unknown_index_stay_until_it_is_known_to_be_dropped() {
        setIndexes(createdTime, index.built());
        write();

        setIndexes(createdTime - 1);
        assertThat(entries()).hasSize(1);

        setIndexes(createdTime + 1);
        assertThat(entries()).isEmpty();
    }

    @Test
    void an_unknown_index_is_reported_and_removed_once_the_indexes_are_confirmed() {
        setIndexes(createdTime, index.built());
        write();
        assertThat(unknownIndexes()).isEmpty();

        setIndexes(createdTime - 1);
        assertThat(unknownIndexes()).contains(new ControlEvent.UnknownIndexFound(KEY.bucket(), createdTime));

        BucketProperties changed = BucketProperties.defaults(KEY.bucket(), 3)
                .with(new Indexes(List.of(), /* wereAny= */ true))
                .at(createdTime - 1)
                .advancedTo(createdTime);
        nodes.bucket(changed);
        nodes.pass(500);
        assertThat(entries()).hasSize(1);

        nodes.bucket(changed.withIndexesConfirmed());
        nodes.pass(500);
        assertThat(entries()).isEmpty();
    }

    @Test
    void a_partition_is_marked_as_built_only_once_its_entries_are_delivered() {
        Key marker = new PassMarkers(nodes.ring.partitions()).of(hidden, partition);
        write();
        nodes.refused = flight -> flight.message() instanceof IndexRequest request
                && request.items().stream().anyMatch(item -> !PassMarkers.isMarker(item.entry()));
        setIndexes(createdTime, index);
        assertThat(nodes.held(owner, marker).values()).isEmpty();

        nodes.heal();
        nodes.pass(3_000);
        assertThat(nodes.held(owner, marker).values()).hasSize(1);
        assertThat(entries()).hasSize(1);
    }

    private void setIndexes(long time, Index... all) {
        nodes.bucket(BucketProperties.defaults(KEY.bucket(), 3)
                .with(new Indexes(List.of(all), true))
                .at(time));
        nodes.pass(500);
    }

    private List<ControlEvent.UnknownIndexFound> unknownIndexes() {
        return nodes.owners(KEY).stream()
                .flatMap(node -> nodes.reports(node, ControlEvent.UnknownIndexFound.class).stream())
                .toList();
    }

    private void write() {
        Content value = Content.value(Bytes.utf8("{\"town\":\"Ulm\"}"), "application/json");
        nodes.send(owner, new PutCommand(KEY, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT));
        nodes.pass(100);
    }

    private List<Key> entries() {
        return nodes.disks.get(owner).owned.keySet().stream()
                .filter(key -> key.bucket().equals(hidden)
                        && !nodes.held(owner, key).values().isEmpty())
                .toList();
    }
}
