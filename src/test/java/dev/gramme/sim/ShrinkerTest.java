package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.scenario.Swarm;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    @Test
    void the_name_of_a_scenario_describes_all_of_it() {
        LongStream.range(0, 500)
                .mapToObj(Scenario::ofSeed)
                .map(drawn ->
                        drawn.minus(Fault.CRASH).minus(Feature.STRONG_KEYS).lasting(5))
                .forEach(scenario -> assertThat(Scenario.named(scenario.name())).isEqualTo(scenario));
    }

    @Test
    void a_seventh_of_the_seeds_stay_large() {
        assertThat(LongStream.range(0, 2_000).mapToObj(Scenario::ofSeed).filter(each -> !Swarm.isSmall(each)))
                .hasSizeBetween(240, 330);
    }

    @Tag("slow")
    @Test
    void a_missing_fsync_needs_only_the_crash() {
        Scenario noisy = Scenario.named("all nodes crash at once + DUPLICATE + RECORDS + RARE_TICKS + FEW_PARTITIONS");
        Tampering withoutFsync = new Tampering() {
            @Override
            public boolean acknowledgesBeforeFsync() {
                return true;
            }
        };
        Shrinker shrinker = new Shrinker(withoutFsync, line -> {});

        Simulation.Verdict smallest = LongStream.rangeClosed(1, 20)
                .boxed()
                .flatMap(seed -> shrinker.shrink(seed, noisy).stream())
                .findFirst()
                .orElseThrow();

        Scenario rest = Scenario.named(smallest.scenario());
        assertThat(smallest.findings()).isNotEmpty();
        assertThat(rest.faults()).isSubsetOf(Fault.CRASH_ALL);
        assertThat(rest.features()).isSubsetOf(Feature.SAVINGS);
        assertThat(rest.nodes().high()).isEqualTo(3);
    }
}
