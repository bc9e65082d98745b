package dev.gramme.sim;

import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Reduces a failing run by dropping one fault, workload, node or half of the time after another, for as long as the
 * same checker still fails.
 */
final class Shrinker {
    /** A step changes the timing of all that remains, which can hide the bug from one seed. */
    private static final int SEEDS_PER_STEP = 4;

    private static final int MIN_SECONDS = 2;

    private final Tampering tampering;
    private final Consumer<String> progress;

    Shrinker(Tampering tampering, Consumer<String> progress) {
        this.tampering = tampering;
        this.progress = progress;
    }

    /** Returns the smallest run that was found, perhaps with another seed; empty if the given run passes. */
    Optional<Simulation.Verdict> shrink(long seed, Scenario scenario) {
        Simulation.Verdict smallest = Simulation.run(seed, scenario, tampering, null);
        if (smallest.findings().isEmpty()) {
            return Optional.empty();
        }
        progress.accept("Shrinking '" + scenario.name() + "', in which " + smallest.failure() + " fails");
        for (UnaryOperator<Scenario> step : steps(scenario)) {
            smallest = repeat(step, smallest);
        }
        return Optional.of(smallest);
    }

    /** The savings and the time come first, because they make all later attempts cheaper. */
    private static List<UnaryOperator<Scenario>> steps(Scenario scenario) {
        List<UnaryOperator<Scenario>> steps = new ArrayList<>();
        Feature.SAVINGS.forEach(saving -> steps.add(each -> each.plus(saving)));
        steps.add(Shrinker::shorter);
        // A feature is declared after those that it needs, and has to go first.
        new TreeSet<>(scenario.features())
                .reversed().stream()
                        .filter(feature -> !Feature.SAVINGS.contains(feature))
                        .forEach(feature -> steps.add(each -> each.minus(feature)));
        for (Fault fault : new TreeSet<>(scenario.faults())) {
            steps.add(each -> each.minus(fault));
        }
        steps.add(Shrinker::withFewerNodes);
        steps.add(Shrinker::shorter);
        return steps;
    }

    private static Scenario shorter(Scenario scenario) {
        return scenario.faultSeconds() / 2 < MIN_SECONDS ? scenario : scenario.lasting(scenario.faultSeconds() / 2);
    }

    private static Scenario withFewerNodes(Scenario scenario) {
        int fewer = Math.min(scenario.nodes().low(), scenario.nodes().high() - 1);
        return fewer < scenario.replicas() ? scenario : scenario.onNodes(fewer);
    }

    /** Takes the step until it changes nothing more, or the failure is gone. */
    private Simulation.Verdict repeat(UnaryOperator<Scenario> step, Simulation.Verdict failed) {
        Scenario before = Scenario.named(failed.scenario());
        Scenario after = step.apply(before);
        if (after.equals(before)) {
            return failed;
        }
        Optional<Simulation.Verdict> smaller = LongStream.range(failed.seed(), failed.seed() + SEEDS_PER_STEP)
                .mapToObj(seed -> Simulation.run(seed, after, tampering, null))
                .filter(run -> run.failure().equals(failed.failure()))
                .findFirst();
        progress.accept((smaller.isPresent() ? "fails:  " : "passes: ") + after.name());
        return smaller.map(run -> repeat(step, run)).orElse(failed);
    }
}
