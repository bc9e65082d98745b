package dev.gramme.protocol.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An owner starts on a snapshot that still has a purged value, and takes a write while the other owners are down. The
 * write must outlast the quarantine, and the purged value must not.
 */
class WritesAfterMissedPurgeTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId restored = nodes.owners(KEY).getFirst();
    private final List<NodeId> others = nodes.owners(KEY).subList(1, 3);
    private final NodeId fallback = nodes.nonOwner(KEY);

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void a_write_that_it_acknowledges_with_one_fallback_survives(boolean isFallbackRestored, boolean asksFallback) {
        nodes.put(restored, KEY, CausalContext.EMPTY, "purged");
        missPurge(isFallbackRestored);

        nodes.put(asksFallback ? fallback : restored, KEY, CausalContext.EMPTY, "new");

        assertOtherOwnersEndWith(ConflictPolicy.SIBLINGS, "new");
    }

    @Test
    void a_write_survives_if_the_other_owners_are_still_taken_for_up() {
        nodes.put(restored, KEY, CausalContext.EMPTY, "purged");
        others.forEach(nodes::silentlyDown);
        purgeWithout(List.of(restored));

        PutCommand put = nodes.command(KEY, CausalContext.EMPTY, "new");
        assertThat(nodes.put(restored, MiniCluster.with(put, MiniCluster.options(0, 0, false, 5_000))))
                .isInstanceOf(PutOutcome.Written.class);

        assertOtherOwnersEndWith(ConflictPolicy.SIBLINGS, "new");
    }

    @Test
    void a_new_document_survives_although_it_was_written_after_a_read_from_two_restored_disks() {
        nodes.put(restored, Key.of("b", "other"), CausalContext.EMPTY, "other");
        missPurge(true);
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        GetOutcome.Read read = nodes.get(restored, KEY);
        Change change = Change.patch(Bytes.utf8("{\"set\":{\"/new\":1}}"));
        PutCommand put = new PutCommand(
                        KEY, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8("id")), RequestOptions.DEFAULT)
                .withMode(new WriteMode.AfterRead(read.replicaState(), read.fence()));

        assertThat(nodes.put(restored, put)).isInstanceOf(PutOutcome.Written.class);

        assertOtherOwnersEndWith(ConflictPolicy.MERGE, "{\"new\":1}");
    }

    @Test
    void an_owner_that_has_heard_of_the_purge_acknowledges_no_write_alone() {
        nodes.put(restored, KEY, CausalContext.EMPTY, "purged");
        missPurge(false);
        nodes.deliver(others.getFirst(), restored, new Message.Outdated(1, partition, FENCE, FENCE));
        PutCommand put = nodes.command(KEY, CausalContext.EMPTY, "new");

        assertThat(nodes.put(restored, MiniCluster.with(put, MiniCluster.options(0, 1, true, 1_000))))
                .isInstanceOf(PutOutcome.Failed.class);
    }

    @Test
    void an_owner_that_has_heard_from_another_coordinates_while_the_others_are_down() {
        nodes.pass(100);
        others.forEach(nodes::down);

        assertThat(nodes.put(fallback, KEY, CausalContext.EMPTY, "new").coordinator())
                .isEqualTo(restored);
    }

    private void missPurge(boolean isFallbackRestored) {
        others.forEach(nodes::down);
        purgeWithout(isFallbackRestored ? List.of(restored, fallback) : List.of(restored));
    }

    /** The other nodes take part in a purge of the key, and then every node starts. */
    private void purgeWithout(List<NodeId> missing) {
        for (NodeId node : nodes.ids) {
            if (!missing.contains(node)) {
                nodes.disks.get(node).apply(new Mutation.PromiseFence(partition, FENCE));
            }
            if (others.contains(node)) {
                KeyDigest purged = new KeyDigest(KEY, StateDigest.of(nodes.held(node, KEY)));
                nodes.disks.get(node).apply(new Mutation.Purge(partition, FENCE, List.of(purged)));
            }
            nodes.start(node);
        }
    }

    private void assertOtherOwnersEndWith(ConflictPolicy policy, String value) {
        nodes.heal();
        nodes.pass(60_000);
        assertThat(nodes.count(MetricEvent.PURGE_MISSED)).isPositive();
        assertThat(MiniCluster.texts(nodes.held(restored, KEY))).doesNotContain("purged");
        for (NodeId owner : others) {
            assertThat(MiniCluster.texts(DocumentState.resolve(nodes.held(owner, KEY), policy)))
                    .containsExactly(value);
        }
    }
}
