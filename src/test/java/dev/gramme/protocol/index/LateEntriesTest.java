package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.tombstone.PurgeLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateEntriesTest {
    private static final int AGE_MILLIS = 20_000;
    private static final Key ENTRY = Key.of("#index", "entry");

    private final MiniCluster nodes = new MiniCluster(
            3,
            3,
            3,
            PlaneSettings.builder().purges(new PurgeLimits(AGE_MILLIS, 50, 5)).build());
    private final NodeId owner = nodes.ids.getFirst();

    @Test
    void a_late_duplicate_does_not_bring_back_an_entry_whose_removal_was_purged() {
        nodes.lost = flight -> flight.message() instanceof IndexReply;
        EntryState present = new EntryState(HybridLogicalClock.firstOf(nodes.wallMillis()), true, 0);
        deliver(present);
        assertThat(nodes.held(owner, ENTRY).values()).hasSize(1);
        deliver(EntryState.absent(present.time() + 1));
        nodes.pass(3 * AGE_MILLIS);
        assertThat(nodes.held(owner, ENTRY)).isEqualTo(VersionSet.EMPTY);

        deliver(present);

        assertThat(nodes.held(owner, ENTRY)).isEqualTo(VersionSet.EMPTY);
    }

    private void deliver(EntryState state) {
        IndexRequest.Item item =
                new IndexRequest.Item(0, nodes.ring.partitionOf(ENTRY), ENTRY, state.toVersionSet(), PurgeFence.NONE);
        IndexRequest request =
                new IndexRequest(1, EntryRequests.hashOfRings(NoPurges.cluster(nodes.view())), List.of(item));
        nodes.ids.forEach(node -> nodes.deliver(owner, node, request));
    }
}
