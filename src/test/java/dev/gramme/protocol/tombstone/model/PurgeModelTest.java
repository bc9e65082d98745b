package dev.gramme.protocol.tombstone.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gramme.protocol.tombstone.model.PurgeModel.Trouble;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the purge protocol against many seeds, and shows that each of its rules is needed. */
class PurgeModelTest {
    private static final int SEEDS = Integer.getInteger("model.seeds", 150);
    /** How many seeds to search if a change of the model has made a rule's own seed useless. */
    private static final int MORE_SEEDS = 4_000;

    @ParameterizedTest
    @EnumSource(Trouble.class)
    void no_deleted_value_comes_back_no_write_is_lost_and_tombstones_are_purged(Trouble trouble) {
        int purged = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            PurgeModel model = new PurgeModel(seed, trouble, null);
            assertEquals(List.of(), model.run(), "seed " + seed);
            purged += model.purged();
        }
        assertTrue(purged > SEEDS, "only " + purged + " keys were purged in " + SEEDS + " runs");
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    @Tag("slow")
    void without_this_rule_some_run_breaks_a_guarantee(Rule rule) {
        for (long seed = rule.seed(); seed <= rule.seed() + MORE_SEEDS; seed++) {
            if (!new PurgeModel(seed, rule.trouble(), rule).run().isEmpty()) {
                return;
            }
        }
        fail("no run needs " + rule + ": " + MORE_SEEDS + " seeds from " + rule.seed());
    }

    @Test
    void one_seed_always_gives_the_same_run() {
        for (Trouble trouble : Trouble.values()) {
            assertEquals(finalStateOf(trouble), finalStateOf(trouble));
        }
    }

    private static String finalStateOf(Trouble trouble) {
        PurgeModel model = new PurgeModel(7, trouble, null);
        model.run();
        return model.finalState();
    }
}
