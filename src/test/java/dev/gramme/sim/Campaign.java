package dev.gramme.sim;

import dev.gramme.sim.branches.BranchMeasurement;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.history.Tally;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.scenario.Swarm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./gramme seeds}: runs many simulations in one JVM, which warms up only once. */
@Command(name = "./gramme seeds", description = "Run seeds of the simulator on all cores.", sortOptions = false)
public final class Campaign implements Callable<Integer> {
    private record Result(Simulation.Verdict verdict, long cpuNanos) {
        static Result of(Supplier<Simulation.Verdict> run) {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadCpuTime();
            return new Result(run.get(), threads.getCurrentThreadCpuTime() - before);
        }
    }

    @Option(names = "--first", paramLabel = "SEED", description = "The first seed (default: a new one).")
    private long first = System.currentTimeMillis();

    @Option(names = "--count", paramLabel = "NUMBER", description = "Number of seeds (default: ${DEFAULT-VALUE}).")
    private int count = 200;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description = "Such as 'two sites + CRASH' (default: each seed draws its own).")
    private @Nullable String scenario;

    @Option(names = "--replay", paramLabel = "SEED", description = "Run only this seed, and print every event.")
    private @Nullable Long replayed;

    @Option(
            names = "--shrink",
            paramLabel = "SEED",
            description = "Reduce this failing seed to the faults and clients that matter.")
    private @Nullable Long shrunk;

    @Option(names = "--branches", description = "Report the branches that no seed reaches, and the rare ones.")
    private boolean measuresBranches;

    @Option(names = "--help", usageHelp = true, description = "Show this help.")
    private boolean help;

    @Spec
    private CommandSpec spec;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Campaign()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (count < 1) {
            throw new ParameterException(spec.commandLine(), "--count must be at least 1");
        }
        if (shrunk != null) {
            return shrink(shrunk);
        }
        if (!measuresBranches) {
            return report(replayed == null ? runAll(() -> {}) : List.of(Result.of(() -> replay(replayed))));
        }
        if (replayed != null) {
            throw new ParameterException(
                    spec.commandLine(), "--branches needs --first and --count instead of --replay");
        }
        BranchMeasurement branches = new BranchMeasurement();
        int status = report(runAll(branches::seedEnded));
        branches.reportUnreached();
        boolean testsPass = branches.runUnitTests();
        branches.report();
        return testsPass ? status : 1;
    }

    private int report(List<Result> results) {
        Map<Boolean, List<Result>> bySize = results.stream()
                .collect(Collectors.partitioningBy(
                        result -> Swarm.isSmall(scenarioOf(result.verdict().seed()))));
        printTally("small", bySize.get(true));
        printTally("large", bySize.get(false));
        boolean keepsFloors = scenario != null
                || results.size() < Floors.MIN_SEEDS
                || checkFloors(tallyOf(bySize.get(true)), tallyOf(bySize.get(false)));
        SortedMap<String, List<Long>> failed = new TreeMap<>();
        for (Result result : results) {
            Simulation.Verdict verdict = result.verdict();
            if (!verdict.findings().isEmpty()) {
                failed.computeIfAbsent(verdict.failure(), first -> new ArrayList<>())
                        .add(verdict.seed());
            }
        }
        failed.forEach((checker, seeds) -> System.out.println("FAILED " + checker + ": " + seeds));
        if (!failed.isEmpty()) {
            System.out.println("To find what matters: ./gramme seeds --shrink SEED");
        }
        boolean hasPassed = failed.isEmpty() && keepsFloors;
        System.out.println(hasPassed ? "PASSED" : "FAILED");
        return hasPassed ? 0 : 1;
    }

    private static boolean checkFloors(Tally small, Tally large) {
        SortedMap<String, Double> shares = Floors.sharesOf(small, large);
        System.out.println("\nThe table of sim.Floors for this campaign:\n" + Floors.tableFor(shares));
        List<String> violations = Floors.RECORDED.violations(shares);
        violations.forEach(violation -> System.out.println("FAILED " + violation));
        return violations.isEmpty();
    }

    private static Tally tallyOf(List<Result> results) {
        Tally tally = new Tally();
        results.forEach(result -> tally.add(result.verdict().tally()));
        return tally;
    }

    private static void printTally(String size, List<Result> results) {
        if (results.isEmpty()) {
            return;
        }
        Tally tally = tallyOf(results);
        long cpuMillis = results.stream().mapToLong(Result::cpuNanos).sum() / results.size() / 1_000_000;
        System.out.println(
                "\n" + results.size() + " " + size + " seeds, with " + cpuMillis + " ms of CPU time each:\n" + tally);
    }

    private List<Result> runAll(Runnable afterEach) {
        List<Runs.Run> runs = LongStream.range(first, first + count)
                .mapToObj(seed -> new Runs.Run(seed, scenarioOf(seed)))
                .toList();
        System.out.println("Running " + count + " seeds from " + first);
        return Runs.onAllCores("seeds", runs, run -> {
            Result result = Result.of(run::verdict);
            afterEach.run();
            return result;
        });
    }

    private int shrink(long seed) {
        Optional<Simulation.Verdict> smallest =
                new Shrinker(Tampering.NONE, System.out::println).shrink(seed, scenarioOf(seed));
        System.out.println(smallest.map(Simulation.Verdict::report).orElse("Seed " + seed + " passes."));
        return smallest.isEmpty() ? 0 : 1;
    }

    private Simulation.Verdict replay(long seed) {
        Simulation.Verdict verdict = Simulation.run(seed, scenarioOf(seed), Tampering.NONE, System.out::println);
        verdict.findings().forEach(System.out::println);
        return verdict;
    }

    private Scenario scenarioOf(long seed) {
        if (scenario == null) {
            return Scenario.ofSeed(seed);
        }
        try {
            return Scenario.named(scenario);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--scenario: " + e.getMessage());
        }
    }
}
