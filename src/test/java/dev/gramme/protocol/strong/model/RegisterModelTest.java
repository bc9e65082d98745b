package dev.gramme.protocol.strong.model;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the protocol for strong keys, and shows that each of its rules is needed. */
class RegisterModelTest {
    private static final int SEEDS = Integer.getInteger("register.seeds", 3_000);
    private static final int MORE_SEEDS = 50_000;

    @Test
    void no_seed_breaks_a_guarantee() {
        long purging = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> assertDoesNotThrow(() -> new SeededRun(seed, null).run(), "seed " + seed))
                .filter(Cluster::hasPurged)
                .count();
        assertTrue(purging > SEEDS / 10, "only " + purging + " of " + SEEDS + " runs purged a delete");
    }

    @Test
    @Tag("slow")
    void no_order_of_two_creates_and_a_fault_breaks_a_guarantee() {
        int states = AllRuns.explore(node -> node.propose(new Operation(2, Operation.Kind.CREATE), 0), null);
        assertTrue(states > 10_000, "only " + states + " states");
    }

    @Test
    @Tag("slow")
    void no_order_of_a_create_a_look_and_a_fault_breaks_a_guarantee() {
        Consumer<Coordinator> look = node -> node.look(new Operation(2, Operation.Kind.READ));
        AllRuns.explore(look, null);
        assertThrows(Violation.class, () -> AllRuns.explore(look, Rule.A_LOOK_BEGINS_AT_AN_OWNER));
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    @Tag("slow")
    void without_this_rule_some_run_breaks_a_guarantee(Rule rule) {
        Consumer<Story> story = Story.BY_RULE.get(rule);
        if (story != null) {
            story.accept(new Story(null));
            assertThrows(Violation.class, () -> story.accept(new Story(rule)));
        } else {
            LongStream seeds = LongStream.range(rule.seed(), rule.seed() + MORE_SEEDS);
            assertThrows(Violation.class, () -> seeds.forEach(seed -> new SeededRun(seed, rule).run()));
        }
    }
}
