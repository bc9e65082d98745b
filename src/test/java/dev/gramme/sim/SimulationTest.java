package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.protocol.core.MetricEvent;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs many seeds and checks every promise of the store. */
class SimulationTest {
    private static final int ENOUGH_SEEDS_FOR_RARE_CASES = 200;
    private static final int SEEDS = Integer.getInteger("simulation.seeds", ENOUGH_SEEDS_FOR_RARE_CASES);
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int MAX_REPORTED = 5;
    private static final int SEEDS_PER_PROGRESS_LINE = 100;

    /** {@link TombstonePurgeSimulationTest} and {@code VolumeSimulationTest} look for these where they are likely. */
    private static final Set<MetricEvent> EVENTS_WITH_OWN_TESTS =
            EnumSet.of(MetricEvent.OUTDATED_ANSWER_PASSED_OVER, MetricEvent.PURGE_OVERRULED);

    /**
     * {@link ListingSimulationTest} lists buckets and sends batches, {@link RepeatedRequestsSimulationTest} repeats
     * requests, and {@link MemberScenariosTest} brings removed members back, upgrades nodes and cuts off sites.
     */
    private static final Set<RareCase> CASES_WITH_OWN_TESTS = EnumSet.of(
            RareCase.BACKUP_RESTORED_AFTER_PURGE,
            RareCase.BUCKET_LISTED,
            RareCase.BATCH_ENDED,
            RareCase.REPEATED_REQUEST_RECOGNISED,
            RareCase.REMOVED_MEMBERS_RETURNED,
            RareCase.NODE_UPGRADED,
            RareCase.SITE_ANSWERED_DURING_CUT);

    @Test
    void faults_break_no_promise_and_a_healed_cluster_converges() {
        Long onlySeed = Long.getLong("simulation.seed");
        if (onlySeed != null) {
            runAlone(onlySeed);
            return;
        }
        List<String> failures = new ArrayList<>();
        Map<MetricEvent, Long> metricEvents = new EnumMap<>(MetricEvent.class);
        Map<RareCase, Long> rareCases = new EnumMap<>(RareCase.class);
        long acknowledgedWrites = 0;
        long events = 0;
        long guaranteedRequests = 0;
        for (Simulation.Verdict verdict : verdicts()) {
            verdict.metricEvents().forEach((metricEvent, times) -> metricEvents.merge(metricEvent, times, Long::sum));
            verdict.rareCases().forEach((rareCase, times) -> rareCases.merge(rareCase, times, Long::sum));
            acknowledgedWrites += verdict.acknowledgedWrites();
            events += verdict.events();
            guaranteedRequests += verdict.guaranteedRequests();
            if (!verdict.findings().isEmpty()) {
                failures.add(verdict.report());
            }
        }
        System.out.println(SEEDS + " seeds from " + FIRST + ": " + acknowledgedWrites + " acknowledged writes, "
                + guaranteedRequests + " requests that had to succeed, " + events + " events, metrics " + metricEvents
                + ", rare cases " + rareCases);
        assertTrue(
                failures.isEmpty(),
                () -> failures.size() + " of " + SEEDS + " seeds broke a promise.\n"
                        + String.join("\n", failures.subList(0, Math.min(MAX_REPORTED, failures.size()))));
        checkRareCases(metricEvents.keySet(), rareCases.keySet());
    }

    /** Runs one seed and prints every event. */
    private static void runAlone(long seed) {
        String name = System.getProperty("simulation.scenario");
        Scenario scenario = name == null ? Scenario.ofSeed(seed) : Scenario.named(name);
        Simulation.Verdict verdict = Simulation.run(seed, scenario, Tampering.NONE, System.out::println);
        assertTrue(verdict.findings().isEmpty(), verdict::report);
    }

    private static void checkRareCases(Set<MetricEvent> reachedEvents, Set<RareCase> reachedCases) {
        Set<MetricEvent> missingEvents = EnumSet.allOf(MetricEvent.class);
        missingEvents.removeAll(reachedEvents);
        missingEvents.removeAll(EVENTS_WITH_OWN_TESTS);
        Set<RareCase> missingCases = EnumSet.allOf(RareCase.class);
        missingCases.removeAll(reachedCases);
        missingCases.removeAll(CASES_WITH_OWN_TESTS);
        System.out.println("Never reached: " + missingEvents + " " + missingCases);
        // Other seeds are run to find broken promises. They need not reach every rare case.
        if (FIRST == 1 && SEEDS >= ENOUGH_SEEDS_FOR_RARE_CASES) {
            assertEquals(Set.of(), missingCases, "no seed reached these cases: change the simulator until some do");
            assertEquals(Set.of(), missingEvents, "no seed reached these events: change the simulator until some do");
        }
    }

    /** Returns the results in the order of the seeds. The runs share nothing, so all cores work on them. */
    private static List<Simulation.Verdict> verdicts() {
        AtomicInteger ended = new AtomicInteger();
        return LongStream.range(FIRST, FIRST + SEEDS)
                .parallel()
                .mapToObj(seed -> runAndReport(seed, ended))
                .toList();
    }

    /** Many seeds take hours, so failures and progress are printed at once. */
    private static Simulation.Verdict runAndReport(long seed, AtomicInteger ended) {
        Simulation.Verdict verdict = Simulation.run(seed, Tampering.NONE, null);
        if (!verdict.findings().isEmpty()) {
            System.out.println(verdict.report());
        }
        int count = ended.incrementAndGet();
        if (count % SEEDS_PER_PROGRESS_LINE == 0) {
            System.out.println(count + " of " + SEEDS + " seeds have run");
        }
        return verdict;
    }
}
