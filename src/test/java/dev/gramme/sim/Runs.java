package dev.gramme.sim;

import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Runs simulations in parallel, since they share nothing, and prints their progress. */
public final class Runs {
    private static final long PROGRESS_NANOS = Duration.ofSeconds(20).toNanos();

    record Run(long seed, Scenario scenario) {
        /** Prints a failure at once, because the other runs may take hours. */
        Simulation.Verdict verdict() {
            Simulation.Verdict verdict = Simulation.run(seed, scenario, Tampering.NONE, null);
            if (!verdict.findings().isEmpty()) {
                System.out.println(verdict.report());
            }
            return verdict;
        }
    }

    private final String noun;
    private final int total;
    private final long beganNanos = System.nanoTime();
    private long printedNanos = beganNanos;
    private int ended;

    private Runs(String noun, int total) {
        this.noun = noun;
        this.total = total;
    }

    /** Returns the results in the order of the cases, which the progress lines call {@code noun}. */
    public static <C, R> List<R> onAllCores(String noun, List<C> cases, Function<C, R> run) {
        Runs runs = new Runs(noun, cases.size());
        try (ExecutorService cores =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            List<CompletableFuture<R>> results = cases.stream()
                    .map(each -> CompletableFuture.supplyAsync(() -> run.apply(each), cores)
                            .whenComplete((result, failure) -> runs.oneEnded()))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        }
    }

    private synchronized void oneEnded() {
        ended++;
        long nowNanos = System.nanoTime();
        if (nowNanos - printedNanos >= PROGRESS_NANOS && ended < total) {
            printedNanos = nowNanos;
            Duration left = Duration.ofNanos((nowNanos - beganNanos) / ended * (total - ended));
            System.out.println(
                    ended + " of " + total + " " + noun + " done, about " + (left.toMinutes() + 1) + " min left");
        }
    }
}
