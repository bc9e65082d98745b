package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WorstCaseTest {
    private static final WorstCase ONE_SILENT_PROPOSER = new WorstCase(4, 0, 0, 1, 0, 0);

    @Test
    void under_load_a_silent_proposer_may_outlast_a_client_that_gives_up_early() {
        assertFalse(endsWithinTwoSeconds(60_000, 1_900));
    }

    @Test
    void a_longer_timeout_at_the_node_excuses_nothing_without_enough_load() {
        assertTrue(endsWithinTwoSeconds(60_000, 0));
        assertTrue(endsWithinTwoSeconds(60_000, 1_500));
    }

    @Test
    void load_excuses_nothing_if_the_node_knows_the_timeout_of_the_client() {
        assertTrue(endsWithinTwoSeconds(2_000, 30_000));
    }

    @Test
    void between_distant_sites_an_ample_timeout_has_room_for_one_duel_if_a_rival_has_appeared() {
        WorstCase distant = new WorstCase(320, 300, 0, 0, 0, 0);

        assertTrue(distant.isAmple(2_000, 0));
        assertFalse(distant.isAmple(2_500, 1));
        assertTrue(distant.isAmple(3_200, 10));
    }

    @Test
    void two_seconds_are_ample_for_any_rivals_if_round_trips_are_short() {
        assertTrue(new WorstCase(20, 0, 0, 0, 0, 0).isAmple(2_000, 10));
        assertTrue(new WorstCase(140, 120, 0, 0, 0, 0).isAmple(2_000, 10));
    }

    private static boolean endsWithinTwoSeconds(long nodeTimeout, long underLoad) {
        return ONE_SILENT_PROPOSER.proposalEndsWithin(2_000, new WorstCase.Takeover(nodeTimeout, underLoad, -1), 0);
    }
}
