package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client sends with each write the context of the answer before, and never reads. The key had a value when it began,
 * so no version vector can say what it has seen.
 */
class WriterWithoutReadsTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);

    @Test
    @Tag("slow")
    void a_write_replaces_all_earlier_ones_of_the_same_writer_at_an_owner_that_has_only_the_first() {
        NodeId first = three.ids.get(0);
        NodeId late = three.ids.get(2);
        three.put(first, KEY, CausalContext.EMPTY, "theirs");
        CausalContext seen =
                three.put(first, KEY, CausalContext.EMPTY, "mine 1").context();
        three.lost = flight -> flight.from().equals(late) || flight.to().equals(late);
        for (int i = 2; i <= 50; i++) {
            seen = three.put(first, KEY, seen, "mine " + i).context();
        }
        PutOutcome last = three.put(late, with(three.command(KEY, seen, "mine 51"), options(1, 1, false, 1_000)));
        assertInstanceOf(PutOutcome.Written.class, last);
        GetOutcome read = three.get(late, KEY, options(1, 1, false, 1_000));
        assertEquals(
                List.of("mine 51", "theirs"),
                texts(assertInstanceOf(GetOutcome.Read.class, read).versions()));
    }
}
