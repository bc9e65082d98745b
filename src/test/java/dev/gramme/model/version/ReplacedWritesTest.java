package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplacedWritesTest {
    private static final int SEEDS = 400;
    private static final long A = 0xa;
    private static final long B = 0xb;

    @Test
    void union_is_commutative_associative_and_idempotent_whatever_the_limits_drop() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            ReplacedWrites a = random(random);
            ReplacedWrites b = random(random);
            ReplacedWrites c = random(random);
            assertEquals(a, a.union(a));
            assertEquals(a.union(b), b.union(a), "seed " + seed);
            assertEquals(a.union(b).union(c), a.union(b.union(c)), "seed " + seed);
            ReplacedWrites both = a.union(b);
            assertSame(both, both.union(b));
            assertTrue(a.union(b).size() <= ReplacedWrites.MAX_REPLACED);
        }
    }

    @Test
    void union_keeps_the_newest_entry_of_each_write_within_the_limits() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            ReplacedWrites a = random(random);
            ReplacedWrites b = random.nextBoolean() ? random(random) : a.with(entry(random.nextInt(80), 1L << 60));
            assertEquals(expectedUnion(a, b), entries(a.union(b)), "seed " + seed);
            assertEquals(expectedUnion(a, b), entries(b.union(a)), "seed " + seed);
        }
    }

    @Test
    void adding_entries_in_roughly_the_order_of_time_gives_their_union() {
        Random random = new Random(1);
        long window = RetryWindow.DAY_MILLIS << HybridLogicalClock.LOGICAL_BITS;
        ReplacedWrites writes = ReplacedWrites.NONE;
        long time = 0;
        for (int i = 0; i < 10_000; i++) {
            time += random.nextInt(50) == 0 ? window / 2 : random.nextInt(-1, 5);
            ReplacedWrite next = entry(random.nextInt(200), time);
            List<ReplacedWrite> expected = expectedUnion(writes, ReplacedWrites.NONE.with(next));
            writes = writes.with(next);
            assertEquals(expected, entries(writes));
        }
    }

    private static List<ReplacedWrite> expectedUnion(ReplacedWrites a, ReplacedWrites b) {
        List<ReplacedWrite> all = new ArrayList<>(entries(a));
        all.addAll(entries(b));
        all.sort(Comparator.comparingLong(ReplacedWrite::time)
                .thenComparing(ReplacedWrite::keyHash)
                .reversed());
        Set<Long> keys = new HashSet<>();
        all.removeIf(entry -> !keys.add(entry.keyHash()));
        long window = RetryWindow.DAY_MILLIS << HybridLogicalClock.LOGICAL_BITS;
        return all.stream()
                .filter(entry -> Long.compareUnsigned(all.getFirst().time() - entry.time(), window) <= 0)
                .limit(ReplacedWrites.MAX_REPLACED)
                .toList()
                .reversed();
    }

    private static List<ReplacedWrite> entries(ReplacedWrites writes) {
        return IntStream.range(0, writes.size()).mapToObj(writes::get).toList();
    }

    @Test
    void merging_with_replaced_writes_is_commutative_associative_and_idempotent() {
        for (long seed = 0; seed < SEEDS; seed++) {
            List<VersionSet> states = states(new Random(seed));
            VersionSet a = states.get(0);
            VersionSet b = states.get(1);
            VersionSet c = states.get(2);
            assertEquals(a, a.merge(a));
            assertEquals(a.merge(b), b.merge(a), "seed " + seed);
            assertEquals(a.merge(b).merge(c), a.merge(b.merge(c)), "seed " + seed);
            assertEquals(a.merge(b), a.merge(b).merge(b), "seed " + seed);
        }
    }

    @Test
    void entries_much_older_than_the_newest_are_forgotten() {
        long window = RetryWindow.DAY_MILLIS << HybridLogicalClock.LOGICAL_BITS;
        ReplacedWrites old = ReplacedWrites.NONE.with(entry(1, 5));
        assertEquals(2, old.with(entry(2, 5 + window)).size());
        assertEquals(1, old.with(entry(2, 6 + window)).size());
    }

    @Test
    void a_put_remembers_the_keys_of_the_versions_that_it_replaces() {
        VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1, "old"));
        VersionSet after = state.put(state.context(), version(A, 2, "new"));
        assertNotNull(after.replaced().find(Bytes.utf8("old")));
        assertNull(after.replaced().find(Bytes.utf8("new")));
        assertNull(after.replaced().find(Bytes.EMPTY));
    }

    @Test
    void another_version_of_a_replaced_write_is_dropped_and_stays_covered() {
        VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1, "old"));
        VersionSet after = state.put(state.context(), version(A, 2, "new"));
        VersionSet late = VersionSet.EMPTY.put(CausalContext.EMPTY, version(B, 1, "old"));
        VersionSet settled = after.mergeAndRemember(late).applyPolicy(ConflictPolicy.SIBLINGS);
        assertEquals(after.siblings(), settled.siblings());
        assertTrue(settled.context().covers(new Dot(B, 1)));
    }

    @Test
    void a_replica_that_holds_a_version_remembers_its_key_when_another_has_replaced_it() {
        VersionSet held = VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1, "old"));
        VersionSet blind = VersionSet.EMPTY.put(held.context(), version(B, 1, "new"));
        assertTrue(blind.merge(held).replaced().isEmpty());
        assertNotNull(blind.mergeAndRemember(held).replaced().find(Bytes.utf8("old")));
        assertNotNull(held.mergeAndRemember(blind).replaced().find(Bytes.utf8("old")));
    }

    @Test
    void the_last_version_stays_even_if_one_key_was_used_for_two_writes() {
        VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1, "key"));
        VersionSet after = state.put(state.context(), version(A, 2, "new"));
        VersionSet reused = after.put(after.context(), version(A, 3, "key"));
        assertEquals(1, reused.applyPolicy(ConflictPolicy.SIBLINGS).siblings().size());
    }

    private static List<VersionSet> states(Random random) {
        List<VersionSet> states = new ArrayList<>(List.of(VersionSet.EMPTY, VersionSet.EMPTY, VersionSet.EMPTY));
        for (int step = 1; step < 80; step++) {
            int at = random.nextInt(3);
            VersionSet state = states.get(at);
            states.set(
                    at,
                    random.nextInt(4) == 0
                            ? state.mergeAndRemember(states.get(random.nextInt(3)))
                            : state.put(state.context(), version(at + 1, step, "k" + step)));
        }
        return states;
    }

    private static ReplacedWrites random(Random random) {
        ReplacedWrites writes = ReplacedWrites.NONE;
        for (int i = random.nextInt(60); i > 0; i--) {
            long time = random.nextInt(20) == 0 ? random.nextLong() : (long) random.nextInt(1_000_000) << 27;
            writes = writes.with(entry(random.nextInt(80), time));
        }
        return writes;
    }

    private static ReplacedWrite entry(long hash, long time) {
        return new ReplacedWrite(hash, time, new Dot(A, 1 + Math.floorMod(time, 7)), 0);
    }

    private static Version version(long actor, long counter, String key) {
        Content content = Content.value(Bytes.utf8("v" + counter), "text/plain");
        return new Version(new Dot(actor, counter), counter, content.withIdempotencyKey(Bytes.utf8(key)));
    }
}
