package dev.gramme.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.sim.history.Holdings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskContentsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final NodeId OWNER = new NodeId("n1");
    private static final Dot BEFORE_RESTART = new Dot(7, 1);
    private static final Dot SINCE_RESTART = new Dot(8, 1);
    private static final Mutation DROP = new Mutation.DropHint(0, KEY, OWNER);

    @Test
    void a_dropped_hint_discards_its_versions() {
        assertThat(discardedBy(false, DROP)).containsExactly(BEFORE_RESTART, SINCE_RESTART);
    }

    @Test
    void a_shrunk_hint_discards_only_the_versions_that_it_loses() {
        assertThat(discardedBy(false, hint(OWNER, SINCE_RESTART))).containsExactly(BEFORE_RESTART);
    }

    @Test
    void a_hint_that_was_delivered_or_is_reassigned_discards_nothing() {
        assertThat(discardedBy(true, DROP)).isEmpty();
        assertThat(discardedBy(false, hint(new NodeId("n2"), BEFORE_RESTART, SINCE_RESTART), DROP))
                .isEmpty();
    }

    private static List<Dot> discardedBy(boolean isDelivered, Mutation... logEntry) {
        DiskContents disk = new DiskContents();
        disk.apply(hint(OWNER, BEFORE_RESTART, SINCE_RESTART));
        Holdings discarded = disk.hintsDiscardedBy(List.of(logEntry), hint -> isDelivered);
        return Stream.of(BEFORE_RESTART, SINCE_RESTART)
                .filter(dot ->
                        discarded != null && Holdings.withVersion(KEY, dot).test(discarded))
                .toList();
    }

    private static Mutation hint(NodeId owner, Dot... dots) {
        VersionSet state = VersionSet.EMPTY;
        for (Dot dot : dots) {
            state = state.put(CausalContext.EMPTY, new Version(dot, 1, Content.delete()));
        }
        return new Mutation.SetHint(0, KEY, owner, state);
    }
}
