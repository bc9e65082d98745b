package dev.gramme.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.protocol.watch.WatchSimulation.Case;
import dev.gramme.protocol.watch.WatchSimulation.Mutant;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchSimulationTest {
    private static final int FIRST = Integer.getInteger("watch.first", 0);
    private static final int SEEDS = Integer.getInteger("watch.seeds", 100);

    private static Set<Case> run(int seeds, Mutant mutant) {
        Set<Case> reached = EnumSet.noneOf(Case.class);
        for (int seed = FIRST; seed < FIRST + seeds; seed++) {
            try {
                new WatchSimulation(seed, mutant, reached).run();
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        return reached;
    }

    @Test
    void each_event_is_delivered_unless_the_handler_refuses_that_very_event_and_the_user_skips_it() {
        assertThat(run(SEEDS, Mutant.NONE)).containsExactly(Case.values());
    }

    @ParameterizedTest
    @CsvSource({
        "BLAMES_THE_FIRST_EVENT_OF_A_BATCH, the batch of a skipped event",
        "BLAMES_AN_EVENT_FOR_AN_OUTAGE, was refused",
        "IGNORES_CAPITALISED_FAILURES, passed over",
        "SAVES_INSIDE_A_FINISHED_PAGE, although no event was missed",
        "RESTARTS_ALL_SHARDS_AFTER_A_LOSS, passed over",
        "RELEASES_WITH_A_BATCH_IN_FLIGHT, the lease is released"
    })
    void a_deliberate_bug_is_found(Mutant mutant, String symptom) {
        assertThatThrownBy(() -> run(1_000, mutant)).hasMessageContaining(symptom);
    }
}
