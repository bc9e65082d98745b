package dev.gramme.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.Knob;
import dev.gramme.sim.engine.Randomness;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DrawnKnobsTest {
    private static final Knob PAGE = new Knob("page", 1_000, 2);

    private static DrawnKnobs ofSeed(long seed) {
        return new DrawnKnobs(new Randomness(seed), note -> {});
    }

    @Test
    void a_knob_is_usual_or_near_its_least_value() {
        assertThat(LongStream.range(0, 100).mapToObj(seed -> ofSeed(seed).of(PAGE)))
                .containsOnly(2, 4, 8, 1_000);
    }

    @Test
    void a_knob_never_exceeds_its_usual_value() {
        Knob narrow = new Knob("narrow", 3, 2);

        assertThat(LongStream.range(0, 100).mapToObj(seed -> ofSeed(seed).of(narrow)))
                .containsOnly(2, 3);
    }

    @Test
    void a_new_knob_changes_no_other() {
        for (long seed = 0; seed < 100; seed++) {
            DrawnKnobs knobs = ofSeed(seed);
            knobs.of(new Knob("queue", 1_000, 2));

            assertThat(knobs.of(PAGE)).isEqualTo(ofSeed(seed).of(PAGE));
        }
    }
}
