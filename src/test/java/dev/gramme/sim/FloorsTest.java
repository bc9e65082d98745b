package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.checks.MajoritiesAreServed;
import dev.gramme.sim.checks.NoLockIsLeft;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Tally;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class FloorsTest {
    private final Tally tally = withOneRequestOfEachKind();

    private static Tally withOneRequestOfEachKind() {
        Tally tally = new Tally();
        tally.requestedDuringFault(Tally.Requests.PLAIN, null);
        tally.requestedDuringFault(Tally.Requests.STRONG, null);
        return tally;
    }

    private SortedMap<String, Double> shares() {
        return Floors.sharesOf(tally, withOneRequestOfEachKind());
    }

    @Test
    void a_campaign_passes_its_own_floors_until_a_checker_excuses_more() {
        tally.judged(MajoritiesAreServed.class, 9);
        tally.excused(MajoritiesAreServed.class, Excuse.NODE_DOWN);
        Floors floors = new Floors(Floors.tableFor(shares()));
        assertThat(floors.violations(shares())).isEmpty();

        tally.excused(MajoritiesAreServed.class, Excuse.NODE_DOWN);

        assertThat(floors.violations(shares()))
                .containsExactly("MajoritiesAreServed: judged 81.8%, below the floor of 84%");
    }

    @Test
    void no_table_accepts_less_than_half_of_the_strong_requests() {
        for (int i = 0; i < 3; i++) {
            tally.requestedDuringFault(Tally.Requests.STRONG, Excuse.NODE_DOWN);
        }
        SortedMap<String, Double> shares = shares();

        assertThat(new Floors(Floors.tableFor(shares)).violations(shares))
                .containsExactly("strong requests: judged 40.0%, below the floor of 50%");
    }

    @Test
    void a_checker_that_judges_nothing_is_below_the_usual_floor() {
        tally.judged(NoLockIsLeft.class, 0);

        assertThat(Floors.RECORDED.violations(shares())).anyMatch(line -> line.startsWith("NoLockIsLeft"));
    }
}
