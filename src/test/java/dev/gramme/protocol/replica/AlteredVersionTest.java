package dev.gramme.protocol.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One owner stores another value than was written, under the same dot, and its disk reports no damage. */
class AlteredVersionTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId first = three.owners(KEY).get(0);

    @BeforeEach
    void one_of_three_owners_stores_an_altered_value() {
        three.put(first, KEY, CausalContext.EMPTY, "value");
        keepsAnother(three.owners(KEY).get(1), "valve");
        assertNotEquals(three.held(first, KEY), three.held(three.owners(KEY).get(1), KEY));
    }

    private void keepsAnother(NodeId owner, String value) {
        VersionSet written = three.held(owner, KEY);
        Version version = written.siblings().getFirst();
        Content content = Content.value(Bytes.utf8(value), version.content().contentType())
                .withIdempotencyKey(version.content().idempotencyKey());
        Version altered = new Version(version.dot(), version.time(), content, version.contiguous());
        VersionSet kept = new VersionSet(written.context(), List.of(altered), written.replaced());
        three.disks.get(owner).apply(new Mutation.SetState(three.ring.partitionOf(KEY), KEY, kept));
    }

    @Test
    void owners_that_compare_their_copies_keep_the_same_one_and_report_it() {
        // A write without a context sends all siblings that its coordinator holds.
        three.put(first, KEY, CausalContext.EMPTY, "beside");
        three.put(three.owners(KEY).get(1), KEY, CausalContext.EMPTY, "and another");
        for (NodeId owner : three.owners(KEY)) {
            assertEquals(three.held(first, KEY), three.held(owner, KEY));
        }
        assertTrue(three.metrics.get(MetricEvent.VERSION_ALTERED) >= 1);
        assertTrue(three.ids.stream()
                .anyMatch(node -> three.reports(node, DataEffect.VersionAltered.class)
                        .contains(new DataEffect.VersionAltered(KEY))));
    }

    @Test
    void a_write_that_replaces_the_altered_value_makes_the_owners_equal() {
        CausalContext seen = three.get(first, KEY).versions().context();
        three.put(first, KEY, seen, "new");
        for (NodeId owner : three.owners(KEY)) {
            assertEquals(List.of("new"), MiniCluster.texts(three.held(owner, KEY)));
        }
    }
}
