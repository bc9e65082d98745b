package dev.gramme.protocol.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An owner on a snapshot writes a key before it hears of a missed purge, and then quarantines the other siblings. */
class QuarantinedSiblingsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);

    private final MiniCluster nodes = new MiniCluster(5, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId restored = nodes.owners(KEY).getFirst();
    private final List<NodeId> others = nodes.owners(KEY).subList(1, 3);

    @BeforeEach
    void keepSiblings() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.SIBLINGS);
    }

    @Test
    void a_value_survives_if_only_a_quarantined_sibling_had_replaced_it() {
        overwriteOnlyOnSnapshot(write(CausalContext.EMPTY, "acknowledged"));
        missPurge();

        write(CausalContext.EMPTY, "new");

        assertOwnersEndWith("acknowledged", "new");
    }

    @Test
    void a_value_stays_replaced_if_a_write_of_this_boot_has_replaced_it() {
        CausalContext first = write(CausalContext.EMPTY, "acknowledged");
        CausalContext second = write(CausalContext.EMPTY, "overwritten");
        overwriteOnlyOnSnapshot(first);
        missPurge();

        write(second, "new");
        write(CausalContext.EMPTY, "newer");

        assertOwnersEndWith("acknowledged", "new", "newer");
    }

    @Test
    void a_value_stays_replaced_if_a_write_of_this_boot_has_replaced_its_successor() {
        overwriteOnlyOnSnapshot(write(CausalContext.EMPTY, "acknowledged"));
        missPurge();

        write(CausalContext.EMPTY, "new");
        write(nodes.held(restored, KEY).context(), "newer");

        assertOwnersEndWith("newer");
    }

    /** The coordinator stores the write, and crashes before any message arrives. */
    private void overwriteOnlyOnSnapshot(CausalContext seen) {
        nodes.lost = flight -> true;
        long request = nodes.send(restored, nodes.command(KEY, seen, "unacknowledged"));
        assertThat(nodes.puts).doesNotContainKey(request);
        nodes.disks.get(restored).renewActor();
    }

    /** All other nodes take part in a purge of other keys. Then every node starts, and the other owners are cut off. */
    private void missPurge() {
        for (NodeId node : nodes.ids) {
            MemoryDisk disk = nodes.disks.get(node);
            if (!node.equals(restored)) {
                disk.apply(new Mutation.PromiseFence(partition, FENCE));
            }
            if (others.contains(node)) {
                disk.apply(new Mutation.Purge(partition, FENCE, List.of()));
            }
            nodes.start(node);
        }
        keepSiblings();
        others.forEach(nodes::down);
    }

    private CausalContext write(CausalContext seen, String value) {
        PutCommand command = MiniCluster.with(nodes.command(KEY, seen, value), MiniCluster.options(0, 1, false, 1_000));
        return ((PutOutcome.Written) nodes.puts.get(nodes.send(restored, command))).context();
    }

    private void assertOwnersEndWith(String... values) {
        nodes.heal();
        nodes.pass(60_000);
        for (NodeId owner : nodes.owners(KEY)) {
            assertThat(MiniCluster.texts(nodes.held(owner, KEY))).containsExactly(values);
        }
    }
}
