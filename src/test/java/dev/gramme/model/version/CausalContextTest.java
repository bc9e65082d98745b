package dev.gramme.model.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CausalContextTest {
    @Test
    void a_context_covers_the_same_as_a_map_of_highest_counters() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            CausalContext context = CausalContext.EMPTY;
            TreeMap<Long, Long> map = new TreeMap<>(Long::compareUnsigned);
            for (int i = 0; i < 30; i++) {
                Dot dot = dot(random);
                context = context.withUpTo(dot);
                map.merge(dot.actor(), dot.counter(), Math::max);
                assertTrue(context.covers(dot));
            }
            assertEquals(map.size(), context.size());
            int index = 0;
            for (var entry : map.entrySet()) {
                assertEquals(entry.getKey(), context.actor(index));
                assertEquals(entry.getValue(), context.counter(index++));
                assertFalse(context.covers(new Dot(entry.getKey(), entry.getValue() + 1)));
            }
        }
    }

    @Test
    void join_is_the_least_upper_bound() {
        for (long seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            CausalContext a = context(random);
            CausalContext b = context(random);
            CausalContext c = context(random);
            CausalContext joined = a.join(b);
            assertEquals(joined, b.join(a));
            assertEquals(joined.join(c), a.join(b.join(c)));
            assertEquals(a, a.join(a));
            assertTrue(joined.covers(a) && joined.covers(b), "seed " + seed);
            if (c.covers(a) && c.covers(b)) {
                assertTrue(c.covers(joined), "seed " + seed);
            }
            assertEquals(a.covers(b), joined.equals(a), "seed " + seed);
        }
    }

    @Test
    void joining_a_covered_context_returns_the_same_object() {
        CausalContext a = CausalContext.of(new Dot(1, 5)).withUpTo(new Dot(-1, 2));
        assertSame(a, a.join(CausalContext.of(new Dot(1, 4))));
        assertSame(a, CausalContext.EMPTY.join(a));
        assertSame(a, a.withUpTo(new Dot(-1, 2)));
    }

    @Test
    void a_context_covers_the_same_as_an_explicit_set_of_dots() {
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            CausalContext a = context(random);
            CausalContext b = context(random);
            Dot dot = dot(random);
            Set<Dot> seenByA = seen(a);
            Set<Dot> seenByB = seen(b);
            assertEquals(seenByA.containsAll(seenByB), a.covers(b), a + " and " + b);
            assertEquals(seenByA.equals(seenByB), a.equals(b), a + " and " + b);
            assertEquals(union(seenByA, seenByB), seen(a.join(b)), a + " and " + b);
            assertEquals(union(seenByA, Set.of(dot)), seen(a.withDot(dot)), a + " and " + dot);
            assertEquals(seenByA.isEmpty(), a.isEmpty(), a.toString());
            assertEquals(highest(seenByA, dot.actor()), a.counterOf(dot.actor()), a + " and " + dot);
            assertTrue(a.covers(a.vector()) && a.vector().ranges().isEmpty());
            assertEquals(a.covers(dot), a.equals(a.withDot(dot)), a + " and " + dot);
            Set<Dot> others = new TreeSet<>(seenByA);
            others.removeAll(List.of(dot, new Dot(dot.actor(), 1)));
            assertEquals(others, seen(a.withoutDots(List.of(dot, new Dot(dot.actor(), 1)))), a + " without " + dot);
            seenByA.removeIf(each -> each.actor() == dot.actor() && each.counter() >= dot.counter());
            assertEquals(seenByA, seen(a.truncatedBefore(dot)), a + " before " + dot);
        }
    }

    /** A write with a dot too many would replace a version that its client has not seen. */
    @Test
    void an_intersection_covers_exactly_the_dots_that_both_contexts_cover() {
        for (long seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            CausalContext a = context(random);
            CausalContext b = context(random);
            Set<Dot> both = seen(a);
            both.retainAll(seen(b));
            assertEquals(both, seen(a.intersection(b)), a + " and " + b);
        }
    }

    @Test
    void the_same_counter_of_another_actor_is_another_context() {
        assertThat(CausalContext.of(new Dot(1, 5))).isNotEqualTo(CausalContext.of(new Dot(2, 5)));
    }

    private static Set<Dot> seen(CausalContext context) {
        Set<Dot> seen = new TreeSet<>();
        for (long actor = -4; actor < 4; actor++) {
            for (int counter = 1; counter < 8; counter++) {
                Dot dot = new Dot(actor, counter);
                if (context.covers(dot)) {
                    seen.add(dot);
                }
            }
        }
        return seen;
    }

    private static long highest(Set<Dot> dots, long actor) {
        return dots.stream()
                .filter(dot -> dot.actor() == actor)
                .mapToLong(Dot::counter)
                .max()
                .orElse(0);
    }

    private static Set<Dot> union(Set<Dot> some, Set<Dot> others) {
        Set<Dot> union = new TreeSet<>(some);
        union.addAll(others);
        return union;
    }

    private static CausalContext context(Random random) {
        CausalContext context = CausalContext.EMPTY;
        int size = random.nextInt(8);
        for (int i = 0; i < size; i++) {
            Dot dot = dot(random);
            context = switch (random.nextInt(3)) {
                case 0 -> context.withUpTo(dot);
                case 1 -> context.withDot(dot);
                default ->
                    context.withRanges(
                            List.of(new DotRange(dot.actor(), dot.counter(), dot.counter() + random.nextInt(3))));
            };
        }
        return context;
    }

    /** Few actors and counters, so that contexts overlap. The actors have both signs. */
    private static Dot dot(Random random) {
        return new Dot(random.nextInt(8) - 4L, 1 + random.nextInt(5));
    }
}
