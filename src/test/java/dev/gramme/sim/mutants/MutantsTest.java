package dev.gramme.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.sim.Runs;
import dev.gramme.sim.Simulation;
import dev.gramme.sim.engine.Share;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Checks the checkers: each mutant must make its checker report a finding. */
@Tag("slow")
class MutantsTest {
    private static final int MAX_SEEDS = Integer.getInteger("mutants.seeds", 200);

    /**
     * Seeds at which mutants were noticed that the first seeds miss, or only notice after a long run. The search begins
     * there to save time. A change of the simulator may outdate them, and the search then goes on from there.
     */
    private static final Map<Mutant, Long> LIKELY_SEEDS = Map.ofEntries(
            Map.entry(Mutant.REPEATS_NO_GET, 16L),
            Map.entry(Mutant.FORGETS_REPLACED_WRITES, 10L),
            Map.entry(Mutant.ASKS_ONLY_OLD_OWNERS_OF_SITE, 70L),
            Map.entry(Mutant.PAIRS_OWNERS_ACROSS_SITES, 4L),
            Map.entry(Mutant.WRITES_PAST_LOCKS, 2L),
            Map.entry(Mutant.MISSES_KEYS_TO_DELETE, 4L),
            Map.entry(Mutant.FORGETS_CANCELLATIONS, 3L),
            Map.entry(Mutant.FORGETS_WHAT_DELETES_HAVE_SEEN, 5L),
            Map.entry(Mutant.ACKNOWLEDGES_DELTAS_WITHOUT_BASE, 4L),
            Map.entry(Mutant.REFUSES_UNEXPIRED_DOCUMENTS, 2L),
            Map.entry(Mutant.DROPS_UNKNOWN_CONTEXTS, 5L),
            Map.entry(Mutant.SPARES_FALLBACKS, 8L),
            Map.entry(Mutant.WAITS_FOR_SILENT_PROPOSER, 2L),
            Map.entry(Mutant.RECOGNISES_ONLY_OWN_WRITES, 2L),
            Map.entry(Mutant.PROMISES_DESPITE_HINTS, 2L),
            Map.entry(Mutant.DROPS_EQUAL_NOTICES, 2L),
            Map.entry(Mutant.TAKES_LATE_WRITES_FOR_FRESH, 2L),
            Map.entry(Mutant.JOINER_NEEDS_ALL_MEMBERS, 5L),
            Map.entry(Mutant.REFUSES_GETS_AFTER_PAUSE, 2L),
            Map.entry(Mutant.PURGES_WITHOUT_EVICTED_MEMBER, 2L),
            Map.entry(Mutant.READS_ALL_OWNERS_BUT_THE_EVICTED, 2L),
            Map.entry(Mutant.PLANS_WITH_AVERAGE_SIZES, 4L),
            Map.entry(Mutant.CONFIRMS_WHILE_REBUILDING, 4L),
            Map.entry(Mutant.DELETES_ITEMS_AFTER_LOSS, 2L),
            Map.entry(Mutant.FORGETS_RECOVERED_KEYS, 2L),
            Map.entry(Mutant.FORGETS_RECOVERED_ITEMS, 4L),
            Map.entry(Mutant.FORGETS_PAGES_OF_OTHER_SHARDS, 2L),
            Map.entry(Mutant.RESTORES_NO_ENTRIES_AFTER_ROLLBACK, 4L),
            Map.entry(Mutant.SAVES_DELETED_VALUES, 8L),
            Map.entry(Mutant.SKIPS_ENTRIES_OF_WRITABLE_TABLES, 3L),
            Map.entry(Mutant.STOPS_ALL_SHARDS_AFTER_ROLLBACK, 2L),
            Map.entry(Mutant.ACKNOWLEDGES_UNSAVED_PROPERTIES, 3L),
            Map.entry(Mutant.UNDOES_PROPERTIES_BEFORE_LOSS, 2L),
            Map.entry(Mutant.READS_ITEMS_FROM_ONE_OWNER, 5L),
            Map.entry(Mutant.LISTS_ONE_REPLICA, 2L),
            Map.entry(Mutant.BACKS_UP_FOREIGN_VOLUMES, 2L),
            Map.entry(Mutant.OVERWRITES_HEADS, 2L),
            Map.entry(Mutant.BACKS_UP_ONE_PAGE_OF_HINTS, 19L),
            Map.entry(Mutant.EXPIRES_DECIDED_RECORDS, 13L),
            Map.entry(Mutant.TRUSTS_UNCHECKED_CLOCK, 2L),
            Map.entry(Mutant.BACKS_UP_A_MINORITY, 32L),
            Map.entry(Mutant.BACKS_UP_INCOMPLETE_COPIES, 37L),
            Map.entry(Mutant.REPLACES_RENEWED_VALUES, 21L),
            Map.entry(Mutant.ADOPTS_LOCKS, 2L),
            Map.entry(Mutant.PAGES_ONLY_FORWARDS, 2L),
            Map.entry(Mutant.IGNORES_CHECKSUMS, 2L),
            Map.entry(Mutant.READS_NEW_OWNERS_AT_COMMIT, 2L),
            Map.entry(Mutant.REPORTS_INDETERMINATE_AS_FAILED, 2L),
            Map.entry(Mutant.ANSWERS_BEFORE_PROMISING, 7L),
            Map.entry(Mutant.ACKNOWLEDGES_BEFORE_FSYNC, 2L),
            Map.entry(Mutant.READS_ONE_OWNER, 21L),
            Map.entry(Mutant.KEEPS_HINT_ACTOR, 4L),
            Map.entry(Mutant.MINTS_HINTS_AS_OWNER, 4L),
            Map.entry(Mutant.OMITS_COUNTERS_FROM_DIGESTS, 4L),
            Map.entry(Mutant.POD_IS_READY_WHILE_REBUILDING, 2L),
            Map.entry(Mutant.POD_SHRINKS_WITHOUT_SIZE, 2L),
            Map.entry(Mutant.KEEPS_ACTORS_AFTER_CRASH, 3L),
            Map.entry(Mutant.DATES_FORWARDED_PUTS_ANEW, 41L),
            Map.entry(Mutant.TRUSTS_STALE_PARTITIONS, 17L),
            Map.entry(Mutant.TRUSTS_THE_FIRST_OWNER, 22L),
            Map.entry(Mutant.LOWERS_N_WITHOUT_MERGING, 8L),
            Map.entry(Mutant.USES_THE_OLD_W, 7L),
            Map.entry(Mutant.COPIES_NO_PROMISES, 8L),
            Map.entry(Mutant.FORGETS_BALLOTS, 7L),
            Map.entry(Mutant.INSTALLS_COPIES_ON_TOP, 22L),
            Map.entry(Mutant.SKIPS_COMPARISON_AFTER_COPY, 6L),
            Map.entry(Mutant.SENDS_RECORDS_ONE_BY_ONE, 37L),
            Map.entry(Mutant.READS_CHANGES_FROM_ONE_OWNER, 3L),
            Map.entry(Mutant.EXPIRES_BY_OLD_DEFINITIONS, 7L),
            Map.entry(Mutant.REMOVES_SITE_WITHOUT_MERGING, 8L),
            Map.entry(Mutant.PURGES_TOMBSTONES_AT_ONCE, 4L),
            Map.entry(Mutant.RESTORES_OUTDATED_BACKUPS, 8L),
            Map.entry(Mutant.DATES_BACKUPS_TOO_LATE, 11L),
            Map.entry(Mutant.IGNORES_WRITES_AS_NEW_OWNER, 9L),
            Map.entry(Mutant.FORGETS_HINT_OWNERS, 14L),
            Map.entry(Mutant.COMPLETE_AFTER_ONE_EXCHANGE, 25L),
            Map.entry(Mutant.KEEPS_ACTOR_AFTER_DROP, 3L),
            Map.entry(Mutant.LETS_INCOMPLETE_OWNERS_VOTE, 21L),
            Map.entry(Mutant.READS_WITHOUT_DECIDING, 25L),
            Map.entry(Mutant.COMMITS_WITHOUT_CONDITION, 2L),
            Map.entry(Mutant.IGNORES_CONTRADICTIONS, 175L),
            Map.entry(Mutant.NEVER_CHECKS_ENTRIES, 13L),
            Map.entry(Mutant.OVERWRITES_INSTEAD_OF_MERGING, 22L),
            Map.entry(Mutant.USES_NO_FALLBACKS, 9L),
            Map.entry(Mutant.CACHES_OVERTAKEN_READS, 7L),
            Map.entry(Mutant.GIVES_UP_ON_SUSPECTS, 4L),
            Map.entry(Mutant.DROPS_NOTICES_AFTER_NEW_CHANGES, 42L),
            Map.entry(Mutant.DROPS_NOTICES_WHEN_SENT, 6L),
            Map.entry(Mutant.OVERLOOKS_LOST_PAGES, 7L),
            Map.entry(Mutant.CLOSES_SHARDS_AT_ONCE, 20L),
            Map.entry(Mutant.TRIMS_BEFORE_PUBLISHING, 3L),
            Map.entry(Mutant.NEGATES_BALANCES_AFTER_ROLLBACK, 2L),
            Map.entry(Mutant.RESTORES_AS_NEW_WRITES, 3L),
            Map.entry(Mutant.IGNORES_ACCEPTED_STATES, 4L),
            Map.entry(Mutant.EXPIRES_LOCKED_VALUES_AFTER_ROLLBACK, 3L),
            Map.entry(Mutant.IGNORES_HOLDS, 4L),
            Map.entry(Mutant.NEVER_MARKS_ALL_INCOMPLETE, 4L),
            Map.entry(Mutant.NEVER_COMPLETE_AGAIN, 2L));

    @TestFactory
    Stream<DynamicTest> the_checker_notices_the_broken_rule() {
        return Runs.onAllCores("mutants", chosen(), mutant -> {
                    String failure = failure(mutant);
                    return DynamicTest.dynamicTest(mutant.name(), () -> assertEquals("", failure));
                })
                .stream();
    }

    private static List<Mutant> chosen() {
        String names = System.getProperty("mutants");
        return names == null
                ? Share.CHOSEN.of(List.of(Mutant.values()))
                : Stream.of(names.split(",")).map(Mutant::valueOf).toList();
    }

    private static String failure(Mutant mutant) {
        String checker = mutant.checker().getSimpleName();
        Set<String> others = new LinkedHashSet<>();
        long likely = LIKELY_SEEDS.getOrDefault(mutant, 1L);
        for (long tried = 0; tried < MAX_SEEDS; tried++) {
            long seed = likely + tried;
            Simulation.Verdict verdict =
                    Simulation.runUntilFound(seed, mutant.scenario(), mutant.tampering(), mutant.checker());
            if (verdict.findings().stream().anyMatch(finding -> finding.startsWith(checker + ":"))) {
                if (tried > 0) {
                    System.out.println(mutant + " was only noticed at seed " + seed + ": put that into LIKELY_SEEDS");
                }
                return "";
            }
            verdict.findings().forEach(finding -> others.add(finding.split(":")[0]));
        }
        return checker + " did not notice " + mutant + " in " + MAX_SEEDS + " seeds of '"
                + mutant.scenario().name() + "'; other checkers with findings: " + others;
    }
}
