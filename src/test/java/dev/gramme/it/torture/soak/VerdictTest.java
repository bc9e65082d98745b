package dev.gramme.it.torture.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static final Plan HOUR = new Plan(3_600, 3);

    /** @param usage of each node, by the share of the run that has passed */
    private static List<String> failures(DoubleFunction<Sample.Usage> usage) {
        List<Sample> samples = IntStream.rangeClosed(1, 60)
                .mapToObj(minute ->
                        new Sample(60 * minute, 88, 1, Collections.nCopies(Plan.NODES, usage.apply(minute / 60.0))))
                .toList();
        return new Verdict(HOUR, samples).failures();
    }

    @Test
    void ten_generations_fit_into_a_run() {
        assertThat(10 * HOUR.turnover()).isLessThanOrEqualTo(HOUR.seconds());
    }

    @Test
    void space_may_grow_during_the_outage_but_must_come_back() {
        assertThat(failures(at -> new Sample.Usage(at > 0.3 && at < 0.45 ? 500 : 250, 200, 50, 300, 60, 1)))
                .isEmpty();
        assertThat(failures(at -> new Sample.Usage(at > 0.3 ? 500 : 250, 200, 50, 300, 60, 1)))
                .hasSize(Plan.NODES)
                .allMatch(failure -> failure.startsWith("Disk space"));
    }

    @Test
    void steady_growth_of_each_resource_fails() {
        assertThat(failures(at -> new Sample.Usage(250 * at, 200, 50, 300 * at, (long) (60 * at), at)))
                .hasSize(Plan.NODES * Resource.values().length);
    }

    @Test
    void a_level_above_the_formula_fails() {
        assertThat(failures(at -> new Sample.Usage(950, 900, 50, 300, 60, 1)))
                .isNotEmpty()
                .allMatch(failure -> failure.startsWith("Partition files"));
    }

    @Test
    void a_run_without_samples_fails() {
        assertThat(new Verdict(HOUR, List.of()).failures()).isNotEmpty();
    }

    /** Memory climbs from the live data to a peak of 290 MB, every 21 minutes. */
    private static Sample.Usage sawtooth(double at, int shiftMinutes, double liveMegabytes) {
        double filled = (Math.round(60 * at) + shiftMinutes) % 21 / 21.0;
        return new Sample.Usage(250, 200, 50, liveMegabytes + filled * (290 - liveMegabytes), 60, 1);
    }

    @Test
    void a_sawtooth_passes_in_any_phase_unless_its_troughs_rise() {
        assertThat(IntStream.range(0, 21)).allSatisfy(shift -> {
            assertThat(failures(at -> sawtooth(at, shift, 170))).isEmpty();
            assertThat(failures(at -> sawtooth(at, shift, 100 + 120 * at))).hasSize(Plan.NODES);
        });
    }

    @Test
    void growth_after_the_last_cycle_fails() {
        assertThat(failures(at -> at < 0.55 ? sawtooth(at, 11, 170) : new Sample.Usage(250, 200, 50, 400 * at, 60, 1)))
                .hasSize(Plan.NODES);
    }
}
