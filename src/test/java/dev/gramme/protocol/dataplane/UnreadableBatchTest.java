package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.report.MetricEvent;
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

    @Test
    void when_the_batch_returns_from_unreachable_owners_it_stores_no_record() {
        nodes.refused = flight -> true;

        writeAfterTheOtherOwners();

        assertNobodyHasTheBatch();
    }

    @Test
    void when_the_batch_returns_from_owners_that_refuse_it_it_stores_no_record() {
        owners.stream().filter(owner -> !owner.equals(failing)).forEach(owner -> nodes.disks.get(owner).broken = true);

        writeAfterTheOtherOwners();

        assertNobodyHasTheBatch();
    }

    @Test
    void when_the_batch_returns_from_silent_owners_it_stores_no_record() {
        nodes.lost = flight -> true;

        writeAfterTheOtherOwners();

        assertNobodyHasTheBatch();
    }

    /** A node whose disk has stalled forwards its clients' writes, and coordinates them only as the last resort. */
    private void writeAfterTheOtherOwners() {
        sendTo(failing);
        nodes.pass(RequestOptions.DEFAULT_TIMEOUT_MILLIS);
    }

    private void assertNobodyHasTheBatch() {
        assertThat(nodes.count(MetricEvent.PUT_FORWARDED)).isEqualTo(records.size());
        nodes.disks.get(failing).unreadable.clear();
        owners.forEach(owner -> nodes.disks.get(owner).broken = false);
        assertThat(records)
                .allMatch(record -> owners.stream()
                        .allMatch(owner -> nodes.held(owner, record).isEmpty()));
    }

    private void sendTo(NodeId node) {
        nodes.sendTogether(
                node,
                records.stream()
                        .map(record -> nodes.command(record, CausalContext.EMPTY, "v"))
                        .toList());
    }

    private void writeThrough(NodeId node) {
        sendTo(node);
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
