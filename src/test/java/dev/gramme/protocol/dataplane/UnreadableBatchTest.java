package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One owner can't read the last record of a batch. */
class UnreadableBatchTest {
    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final List<Key> records = Stream.of("1", "2", "3")
            .map(sort -> Key.of("b", new FullName(Bytes.utf8("k"), Bytes.utf8(sort)), nodes.ring.partitions()))
            .toList();
    private final List<NodeId> owners = nodes.owners(records.getFirst());
    private final NodeId failing = owners.getFirst();

    UnreadableBatchTest() {
        nodes.disks.get(failing).onDisk.add(records.getLast());
        nodes.disks.get(failing).unreadable.add(records.getLast());
    }

    @Test
    void as_a_replica_it_stores_no_record() {
        writeThrough(owners.getLast());

        assertOnlyTheOthersHaveTheBatch();
    }

    @Test
    void as_the_coordinator_it_forwards_all_records() {
        writeThrough(failing);

        assertOnlyTheOthersHaveTheBatch();
    }

    @Test
    void it_still_stores_a_readable_record_that_comes_alone() {
        writeThrough(owners.getLast());
        nodes.put(owners.getLast(), records.getFirst(), CausalContext.EMPTY, "alone");

        assertThat(MiniCluster.texts(nodes.held(failing, records.getFirst()))).contains("alone");
    }

    private void writeThrough(NodeId node) {
        nodes.sendTogether(
                node,
                records.stream()
                        .map(record -> nodes.command(record, CausalContext.EMPTY, "v"))
                        .toList());
        do {
            nodes.pass(1);
        } while (nodes.endReads());
    }

    private void assertOnlyTheOthersHaveTheBatch() {
        assertThat(nodes.puts.values()).hasSize(records.size()).allMatch(PutOutcome.Written.class::isInstance);
        nodes.disks.get(failing).unreadable.clear();
        assertThat(records).allMatch(record -> nodes.held(failing, record).isEmpty());
        assertThat(records)
                .noneMatch(record -> nodes.held(owners.getLast(), record).isEmpty());
    }
}
