package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the same seed always gives the same run. Otherwise nobody could reproduce a finding. */
class SameSeedTest {
    @Test
    void the_same_seed_gives_the_same_trace() {
        assertSameTrace(1);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {2, 5, 10, 14})
    void so_do_the_seeds_of_other_scenarios(long seed) {
        assertSameTrace(seed);
    }

    private static void assertSameTrace(long seed) {
        Simulation.Verdict first = Simulation.run(seed, Tampering.NONE, null);
        Simulation.Verdict second = Simulation.run(seed, Tampering.NONE, null);
        assertEquals(first.hash(), second.hash(), () -> "seed " + seed + " gave two traces");
        assertEquals(first.events(), second.events());
    }

    @Tag("slow")
    @Test
    void another_seed_gives_another_trace() {
        assertNotEquals(
                Simulation.run(1, Scenario.named("crashes"), Tampering.NONE, null)
                        .hash(),
                Simulation.run(3, Scenario.named("crashes"), Tampering.NONE, null)
                        .hash());
    }

    @Tag("slow")
    @Test
    void a_random_order_of_effects_changes_the_trace() {
        Simulation.Verdict forwards = Simulation.run(1, Tampering.NONE, null);
        Simulation.Verdict backwards = Simulation.run(1, new MessagesReversed(), null);
        assertNotEquals(forwards.hash(), backwards.hash());
    }

    /** Reverses messages, as a hash table with a random order might. */
    private static final class MessagesReversed implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> sends = new ArrayList<>(effects);
            boolean onlySends = sends.stream().allMatch(e -> e instanceof DataEffect.Send);
            if (onlySends) {
                Collections.reverse(sends);
            }
            return sends;
        }
    }
}
