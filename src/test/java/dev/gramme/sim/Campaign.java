package dev.gramme.sim;

import dev.gramme.sim.branches.BranchMeasurement;
import dev.gramme.sim.history.Tally;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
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

    @Option(names = "--branches", description = "Report the branches of the protocol that seeds and unit tests take.")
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
        if (!measuresBranches) {
            return report(replayed == null ? runAll(() -> {}) : List.of(replay(replayed)));
        }
        if (replayed != null) {
            throw new ParameterException(
                    spec.commandLine(), "--branches needs --first and --count instead of --replay");
        }
        BranchMeasurement branches = new BranchMeasurement();
        int status = report(runAll(branches::seedEnded));
        boolean testsPass = branches.runUnitTests();
        branches.report();
        return testsPass ? status : 1;
    }

    private static int report(List<Simulation.Verdict> verdicts) {
        Tally tally = new Tally();
        verdicts.forEach(verdict -> tally.add(verdict.tally()));
        System.out.println(tally);
        List<Long> failed = verdicts.stream()
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::seed)
                .toList();
        System.out.println(failed.isEmpty() ? "PASSED" : "FAILED: " + failed);
        return failed.isEmpty() ? 0 : 1;
    }

    private List<Simulation.Verdict> runAll(Runnable afterEach) {
        List<Runs.Run> runs = LongStream.range(first, first + count)
                .mapToObj(seed -> new Runs.Run(seed, scenarioOf(seed)))
                .toList();
        System.out.println("Running " + count + " seeds from " + first);
        return Runs.onAllCores("seeds", runs, run -> {
            Simulation.Verdict verdict = run.verdict();
            afterEach.run();
            return verdict;
        });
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
