package dev.gramme.sim.branches;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jacoco.agent.rt.IAgent;
import org.jacoco.agent.rt.RT;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * {@code ./gramme seeds --branches}: takes a sample from JaCoCo's agent whenever a seed ends. Concurrent seeds share
 * the probes, so a sample holds one seed's worth of work, but not that of a single seed.
 */
public final class BranchMeasurement {
    private static final Path DIRECTORY = Path.of("target/branches");
    private static final Path SEEDS = DIRECTORY.resolve("seeds.exec");
    private static final Path TESTS = DIRECTORY.resolve("tests.exec");
    private static final Path UNREACHED_LINES = DIRECTORY.resolve("unreached.txt");
    private static final Path RARE_LINES = DIRECTORY.resolve("rare.txt");

    private final IAgent agent = RT.getAgent();

    public BranchMeasurement() throws IOException {
        Files.createDirectories(DIRECTORY);
        Files.write(SEEDS, new byte[0]);
    }

    public synchronized void seedEnded() {
        try {
            Files.write(SEEDS, agent.getExecutionData(/* reset= */ true), StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void reportUnreached() throws IOException {
        UnreachedBranches unreached = new UnreachedBranches(new BranchSamples(SEEDS));
        Files.write(UNREACHED_LINES, unreached.lines());
        System.out.println(unreached.summary() + ". Their lines are in " + UNREACHED_LINES);
    }

    /** Runs the unit tests, except for the protocol's models, which don't use its code. Returns whether they pass. */
    public boolean runUnitTests() throws IOException {
        System.out.println("Running the unit tests of the model and the protocol");
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        DiscoverySelectors.selectPackage("dev.gramme.model"),
                                        DiscoverySelectors.selectPackage("dev.gramme.protocol"))
                                .filters(
                                        ClassNameFilter.includeClassNamePatterns(".*Test"),
                                        ClassNameFilter.excludeClassNamePatterns(".*\\.protocol\\..*\\bmodel\\..*"))
                                .build(),
                        listener);
        Files.write(TESTS, agent.getExecutionData(/* reset= */ true));
        listener.getSummary().printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
        return listener.getSummary().getTotalFailureCount() == 0;
    }

    public void report() throws IOException {
        BranchReport report = new BranchReport(new BranchSamples(SEEDS), new BranchSamples(TESTS));
        report.packages().forEach(System.out::println);
        Files.write(RARE_LINES, report.rareLines());
        System.out.println("The lines with rare branches are in " + RARE_LINES);
    }
}
