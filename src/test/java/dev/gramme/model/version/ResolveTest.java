package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResolveTest {
    private static final int SEEDS = 500;
    private static final int REPLICAS = 4;

    @Test
    void last_write_wins_keeps_the_latest_and_ties_go_to_the_higher_dot() {
        VersionSet state = VersionSet.EMPTY
                .put(CausalContext.EMPTY, version(1, 1, 10, "a"))
                .put(CausalContext.EMPTY, version(2, 2, 12, "b"))
                .put(CausalContext.EMPTY, version(3, 3, 12, "c"));
        VersionSet resolved = state.resolve(ConflictPolicy.LAST_WRITE_WINS);
        assertEquals(List.of(version(3, 3, 12, "c")), resolved.siblings());
        assertEquals(state.context(), resolved.context());
    }

    @Test
    void readers_see_one_sibling_for_each_idempotency_key() {
        VersionSet state = VersionSet.EMPTY
                .put(CausalContext.EMPTY, version(1, 1, 10, "same"))
                .put(CausalContext.EMPTY, version(2, 2, 11, "same"))
                .put(CausalContext.EMPTY, version(3, 3, 12, ""))
                .put(CausalContext.EMPTY, version(4, 4, 13, ""));
        assertEquals(3, state.resolve(ConflictPolicy.SIBLINGS).siblings().size());
    }

    @Test
    void a_writer_that_has_seen_one_version_of_a_retried_write_replaces_the_other_too() {
        VersionSet state = VersionSet.EMPTY
                .put(CausalContext.EMPTY, version(1, 1, 10, "retried"))
                .put(CausalContext.EMPTY, version(2, 2, 11, "retried"));
        VersionSet after = state.put(CausalContext.of(new Dot(1, 1)), version(1, 3, 12, "next"));
        assertEquals(
                List.of(new Dot(1, 3)),
                after.siblings().stream().map(Version::dot).toList());
    }

    @Test
    void replicas_converge_on_the_latest_write_whenever_they_apply_the_policy() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed, ConflictPolicy.LAST_WRITE_WINS);
            run.run(50);
            VersionSet end = run.converge();
            Version latest = run.unreplaced().reduce(run::later).orElseThrow();
            assertTrue(
                    end.siblings().stream().anyMatch(v -> v.dot().equals(latest.dot())),
                    "seed " + seed + " lost " + latest.dot() + " of " + run.made.size() + ", has " + end.siblings());
        }
    }

    @Test
    void the_siblings_of_retried_writes_are_exactly_those_that_no_writer_has_seen() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed, ConflictPolicy.SIBLINGS);
            run.run(50);
            VersionSet end = run.converge().resolve(ConflictPolicy.SIBLINGS);
            assertEquals(
                    run.unreplacedWrites(),
                    end.siblings().stream().map(Run::write).sorted().toList(),
                    "seed " + seed);
        }
    }

    @Test
    void a_version_is_later_than_those_it_replaces_even_if_its_clock_is_behind() {
        VersionSet first = VersionSet.EMPTY.put(CausalContext.EMPTY, version(1, 1, 1_000, "a"));
        VersionSet second = first.put(first.context(), version(2, 2, 5, "b"));
        assertEquals(1_001, second.latestTime());
    }

    private static Version version(long actor, long counter, long time, String idempotencyKey) {
        Content content = Content.value(Bytes.utf8("v" + counter), "text/plain");
        return new Version(new Dot(actor, counter), time, content.withIdempotencyKey(Bytes.utf8(idempotencyKey)));
    }

    /** Replicas that write, merge and resolve in random order, with clocks that differ by hours. */
    private static final class Run {
        private record Read(CausalContext context, long time) {}

        private final Random random;
        private final ConflictPolicy policy;
        private final VersionSet[] states = new VersionSet[REPLICAS];
        private final HybridLogicalClock[] clocks = new HybridLogicalClock[REPLICAS];
        private final List<Version> made = new ArrayList<>();
        private final List<Dot> replaced = new ArrayList<>();
        private final SortedSet<String> replacedWrites = new TreeSet<>();
        private final SortedMap<String, Read> seenByWrite = new TreeMap<>();
        private long counter;

        Run(long seed, ConflictPolicy policy) {
            this.random = new Random(seed);
            this.policy = policy;
            for (int r = 0; r < REPLICAS; r++) {
                states[r] = VersionSet.EMPTY;
                clocks[r] = new HybridLogicalClock();
            }
        }

        void run(int steps) {
            put(0);
            for (int i = 0; i < steps; i++) {
                int replica = random.nextInt(REPLICAS);
                switch (random.nextInt(4)) {
                    case 0 -> put(replica);
                    case 1 -> states[replica] = states[replica].applyPolicy(policy);
                    default -> states[replica] = states[replica].mergeAndRemember(states[random.nextInt(REPLICAS)]);
                }
            }
        }

        /** A write that is known by its key. It may arrive again at another replica, with its original context. */
        private void put(int replica) {
            String key = random.nextInt(3) == 0 ? "" : "key " + random.nextInt(6);
            VersionSet shown = random.nextInt(3) == 0 ? VersionSet.EMPTY : states[random.nextInt(REPLICAS)];
            Read fresh = new Read(shown.context(), shown.latestTime());
            Read read = key.isEmpty() ? fresh : seenByWrite.computeIfAbsent(key, k -> fresh);
            VersionSet before = states[replica];
            if (isKnown(before, key)) {
                return;
            }
            long seenTime = Math.max(read.time(), before.latestTime());
            // Each clock is 2 hours ahead of the one before, too far for any to follow another.
            long wallMillis = counter + replica * 2 * HybridLogicalClock.MAX_DRIFT_MILLIS;
            long time = clocks[replica].tickAfter(seenTime, wallMillis);
            Version version = version(replica + 1, ++counter, time, key);
            states[replica] = before.put(read.context(), version);
            made.stream().filter(v -> read.context().covers(v.dot())).forEach(v -> {
                replaced.add(v.dot());
                replacedWrites.add(write(v));
            });
            before.siblings().stream()
                    .filter(v -> !states[replica].siblings().contains(v))
                    .forEach(v -> replaced.add(v.dot()));
            made.add(version);
        }

        private static boolean isKnown(VersionSet state, String key) {
            Bytes bytes = Bytes.utf8(key);
            return state.replaced().find(bytes) != null
                    || !key.isEmpty()
                            && state.siblings().stream()
                                    .anyMatch(v -> v.content().idempotencyKey().equals(bytes));
        }

        /** Its key, or its own value if it has none. */
        static String write(Version version) {
            Bytes key = version.content().idempotencyKey();
            return key.isEmpty() ? version.content().value().text() : key.text();
        }

        List<String> unreplacedWrites() {
            return made.stream()
                    .map(Run::write)
                    .distinct()
                    .filter(w -> !replacedWrites.contains(w))
                    .sorted()
                    .toList();
        }

        VersionSet converge() {
            for (int round = 0; round < 3; round++) {
                for (int r = 0; r < REPLICAS; r++) {
                    for (int other = 0; other < REPLICAS; other++) {
                        states[r] = states[r].mergeAndRemember(states[other]).applyPolicy(policy);
                    }
                }
            }
            for (VersionSet state : states) {
                assertEquals(states[0].context(), state.context());
                assertEquals(states[0].siblings(), state.siblings());
            }
            return states[0];
        }

        Stream<Version> unreplaced() {
            return made.stream().filter(v -> !replaced.contains(v.dot()));
        }

        Version later(Version a, Version b) {
            return a.isLaterThan(b) ? a : b;
        }
    }
}
