package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.KeyDigest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A document with the field "old" was purged, and an owner that was restored from a snapshot still has it. */
class PurgedDocumentsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);
    private static final int SETTLE_MILLIS = 10_000;

    private final MiniCluster nodes = new MiniCluster(5, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId restored = nodes.owners(KEY).getFirst();
    private final List<NodeId> others = nodes.owners(KEY).subList(1, 3);

    @BeforeEach
    void writeDocument() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        nodes.send(restored, increment("old"));
    }

    @Test
    void a_change_after_the_quarantine_brings_nothing_back() {
        missPurge();
        nodes.pass(SETTLE_MILLIS);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_change_while_the_owner_waits_for_a_witness_brings_nothing_back() {
        missPurge();
        nodes.down(others.getLast());
        nodes.pass(SETTLE_MILLIS);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_renewal_before_the_owner_hears_of_the_purge_brings_nothing_back() {
        GetOutcome.Read read = nodes.get(restored, KEY);
        missPurge();

        nodes.sendRenewal(restored, KEY, read, RequestOptions.DEFAULT.withTtlSeconds(6_000));
        nodes.pass(SETTLE_MILLIS);

        assertOtherOwnersHold();
    }

    /** The return of the old field is a limit: see "What is not covered" in the essay of {@code tombstone}. */
    @Test
    void a_change_before_the_owner_hears_of_the_purge_is_kept_along_with_the_old_fields() {
        missPurge();
        others.forEach(nodes::silentlyDown);
        others.forEach(nodes::down);

        change();

        assertOtherOwnersHold("{\"new\":1,\"old\":1}");
    }

    /** All other nodes take part in the purge, and then every node starts. */
    private void missPurge() {
        for (NodeId node : nodes.ids) {
            MemoryDisk disk = nodes.disks.get(node);
            if (!node.equals(restored)) {
                disk.apply(new Mutation.PromiseFence(partition, FENCE));
            }
            if (others.contains(node)) {
                KeyDigest purged = new KeyDigest(KEY, StateDigest.of(nodes.held(node, KEY)));
                disk.apply(new Mutation.Purge(partition, FENCE, List.of(purged)));
            }
            nodes.start(node);
        }
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
    }

    /** Sends a change to the restored owner, and lets the replicas converge. */
    private void change() {
        assertThat(nodes.put(restored, increment("new"))).isInstanceOf(PutOutcome.Written.class);
        nodes.heal();
        nodes.pass(6 * SETTLE_MILLIS);
    }

    private void assertOtherOwnersHold(String... json) {
        for (NodeId owner : others) {
            assertThat(MiniCluster.texts(DocumentState.resolve(nodes.held(owner, KEY), ConflictPolicy.MERGE)))
                    .containsExactly(json);
        }
    }

    private static PutCommand increment(String field) {
        Change change = Change.patch(Bytes.utf8("{\"increment\":{\"/" + field + "\":1}}"));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8(field)), RequestOptions.DEFAULT);
    }
}
