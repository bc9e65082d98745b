package dev.gramme.model.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VersionSetTest {
    private static final long A = 0xa;
    private static final long B = 0xb;
    private static final long C = 0xc;

    private final VersionSet first = VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1));

    @Test
    void two_writers_with_the_same_context_create_two_siblings_on_every_replica() {
        VersionSet here = first.put(first.context(), version(A, 2));
        VersionSet there = first.put(first.context(), version(B, 1));
        assertEquals(List.of(new Dot(A, 2), new Dot(B, 1)), dots(here.merge(there)));
        assertEquals(here.merge(there), there.merge(here));
    }

    @Test
    void a_write_with_both_contexts_leaves_one_version() {
        VersionSet here = first.put(first.context(), version(A, 2));
        VersionSet there = first.put(first.context(), version(B, 1));
        VersionSet joined = here.put(here.context().join(there.context()), version(A, 3));
        assertEquals(List.of(new Dot(A, 3)), dots(joined));
        assertEquals(List.of(new Dot(A, 3)), dots(joined.merge(there)));
    }

    @Test
    void a_write_with_a_stale_context_replaces_only_the_versions_that_it_covers() {
        VersionSet second = first.put(first.context(), version(A, 2));
        assertEquals(List.of(new Dot(A, 2), new Dot(B, 1)), dots(second.put(first.context(), version(B, 1))));
    }

    @Test
    void a_write_without_context_replaces_nothing() {
        assertEquals(List.of(new Dot(A, 1), new Dot(A, 2)), dots(first.put(CausalContext.EMPTY, version(A, 2))));
    }

    @Test
    void a_delete_is_a_version_but_not_a_value() {
        VersionSet deleted = first.put(first.context(), new Version(new Dot(A, 2), 2, Content.delete()));
        assertTrue(deleted.values().isEmpty());
        assertEquals(1, deleted.siblings().size());
        assertFalse(deleted.isEmpty());
        assertEquals(deleted, first.merge(deleted));
    }

    @Test
    void a_known_dot_is_refused() {
        assertThrows(IllegalStateException.class, () -> first.put(CausalContext.EMPTY, version(A, 1)));
        assertThrows(IllegalStateException.class, () -> first.put(CausalContext.of(new Dot(B, 7)), version(B, 7)));
    }

    @Test
    void merging_a_covered_state_returns_the_same_object() {
        VersionSet second = first.put(first.context(), version(B, 1));
        assertSame(second, second.merge(first));
        assertSame(second, first.merge(second));
    }

    @Test
    void a_writer_that_has_seen_all_writes_of_the_actor_gets_a_context_with_its_own_write() {
        assertTrue(contextAfterPut(first.context(), new Dot(A, 2)).covers(new Dot(A, 2)));
        assertTrue(contextAfterPut(CausalContext.EMPTY, new Dot(B, 1)).covers(new Dot(B, 1)));
    }

    @Test
    void the_context_of_a_blind_write_covers_no_earlier_write_of_the_same_actor() {
        CausalContext answer = contextAfterPut(CausalContext.EMPTY, new Dot(A, 2));
        VersionSet second = first.put(CausalContext.EMPTY, version(A, 2));
        assertTrue(answer.covers(new Dot(A, 2)));
        assertFalse(answer.covers(new Dot(A, 1)));
        assertEquals(List.of(new Dot(A, 1), new Dot(A, 3)), dots(second.put(answer, version(A, 3))));
    }

    @Test
    void a_replaced_version_that_arrives_late_is_dropped_and_an_earlier_one_is_kept() {
        CausalContext answer = contextAfterPut(CausalContext.EMPTY, new Dot(A, 2));
        VersionSet unaware = VersionSet.EMPTY.put(answer, version(B, 1));
        VersionSet second = first.put(CausalContext.EMPTY, version(A, 2));
        assertEquals(List.of(new Dot(A, 1), new Dot(B, 1)), dots(unaware.merge(second)));
        assertEquals(unaware.merge(second), second.merge(unaware));
    }

    @Test
    void the_context_of_a_writer_that_never_reads_stays_short_and_covers_all_its_versions_but_no_sibling() {
        CausalContext answer = CausalContext.EMPTY;
        CausalContext others = CausalContext.EMPTY;
        VersionSet state = first;
        for (int counter = 3; counter < 400; counter += 4) {
            Version next = version(A, counter).withContiguity(answer, state.context());
            state = state.put(answer, next);
            answer = next.writerContext(answer, state);
            assertTrue(dots(state).containsAll(List.of(new Dot(A, 1), next.dot())));
            // Another such client writes in between, so the dots of both alternate.
            Version theirs = version(A, counter + 2).withContiguity(others, state.context());
            state = state.put(others, theirs);
            others = theirs.writerContext(others, state);
            assertEquals(List.of(new Dot(A, 1), next.dot(), theirs.dot()), dots(state));
            assertFalse(answer.covers(theirs.dot()));
            assertFalse(others.covers(next.dot()));
        }
        assertTrue(answer.ranges().size() <= 17, answer.toString());
        for (int counter = 3; counter < 400; counter += 4) {
            assertTrue(answer.covers(new Dot(A, counter)), answer.toString());
        }
        assertFalse(answer.covers(new Dot(A, 1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_shortened_context_replaces_no_write_between_its_dots(boolean hasArrived) {
        Version between = version(B, 3);
        VersionSet elsewhere = new VersionSet(CausalContext.EMPTY.withDot(between.dot()), List.of(between));
        CausalContext seen = CausalContext.EMPTY.withDots(
                IntStream.rangeClosed(1, 40).mapToObj(i -> new Dot(B, 2L * i)).toList());
        VersionSet before = hasArrived ? first.merge(elsewhere) : first;
        Version own = version(A, 5).withContiguity(seen, before.context());
        VersionSet state = before.put(seen, own);

        VersionSet next = state.put(own.writerContext(seen, state), version(A, 6));

        assertThat(dots(next.merge(elsewhere))).containsExactly(new Dot(A, 1), new Dot(A, 6), between.dot());
    }

    @Test
    void a_merge_remembers_the_replaced_writes_of_both_states_so_that_no_retry_returns() {
        Version write = withKey(version(A, 2));
        VersionSet holder = first.put(first.context(), write);
        VersionSet aware = holder.put(holder.context(), version(B, 3));
        VersionSet unaware = VersionSet.EMPTY.put(holder.context(), version(B, 3));
        VersionSet retry = VersionSet.EMPTY.put(CausalContext.EMPTY, withKey(version(C, 1)));

        assertThat(List.of(aware.merge(unaware), unaware.merge(aware)))
                .map(merged -> dots(merged.merge(retry).resolve(ConflictPolicy.SIBLINGS)))
                .containsOnly(List.of(new Dot(B, 3)));
    }

    @Test
    void a_version_that_one_replica_has_dropped_does_not_return_from_another_with_the_same_context() {
        VersionSet both = first.put(CausalContext.EMPTY, version(B, 2));
        VersionSet latest = both.applyPolicy(ConflictPolicy.LAST_WRITE_WINS);

        assertThat(dots(latest.merge(both))).containsExactly(new Dot(B, 2));
        assertThat(dots(both.merge(latest))).containsExactly(new Dot(B, 2));
    }

    @Test
    void a_version_from_a_clock_far_ahead_does_not_let_the_retry_of_a_recent_write_return() {
        VersionSet holder = first.put(first.context(), withKey(version(A, 2)));
        VersionSet recent = holder.put(holder.context(), version(A, 3));
        Version ahead =
                withKey(version(B, 1), "ahead").withTime(HybridLogicalClock.firstOf(9 * RetryWindow.DAY_MILLIS));
        VersionSet aheadHolder = recent.put(recent.context(), ahead);

        VersionSet state = aheadHolder.put(aheadHolder.context(), version(B, 2)).rememberingRecent(recent, 1_000);

        VersionSet retried = state.put(CausalContext.EMPTY, withKey(version(C, 1)));
        assertThat(dots(retried.resolve(ConflictPolicy.SIBLINGS))).containsExactly(new Dot(B, 2));
    }

    @Test
    void a_write_without_an_idempotency_key_is_no_retry_of_another() {
        assertThat(first.find(Bytes.EMPTY)).isNull();
        assertThat(first.isKeyReused(version(B, 2).content())).isFalse();
    }

    @Test
    void a_renewal_does_not_make_a_permanent_value_expire() {
        assertThat(dots(first.renewed(20, 10).unexpired(30))).containsExactly(new Dot(A, 1));
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1"})
    void the_latest_value_is_chosen_by_time_whichever_actor_wrote_it(int timeOfA, int timeOfB) {
        VersionSet state = VersionSet.EMPTY
                .put(CausalContext.EMPTY, version(A, timeOfA))
                .put(CausalContext.EMPTY, version(B, timeOfB));

        assertThat(state.latestValue())
                .extracting(value -> value.content().value().text())
                .isEqualTo("v2");
    }

    @ParameterizedTest
    @EnumSource
    void no_conflict_policy_takes_a_promise_from_a_key(ConflictPolicy policy) {
        VersionSet promised = Register.promising(first.put(CausalContext.EMPTY, version(B, 2)), new Ballot(1, 1, 1));

        assertThat(promised.applyPolicy(policy)).isEqualTo(promised);
    }

    @Test
    void a_dropped_version_does_not_return_from_a_replica_that_has_seen_more() {
        VersionSet both = first.put(CausalContext.EMPTY, version(B, 2));
        VersionSet further = both.put(CausalContext.EMPTY, version(C, 3));

        assertThat(dots(both.applyPolicy(ConflictPolicy.LAST_WRITE_WINS).merge(further)))
                .containsExactly(new Dot(B, 2), new Dot(C, 3));
    }

    @Test
    void a_merge_with_a_later_state_still_remembers_a_replaced_write_so_that_its_retry_does_not_return() {
        VersionSet holder = first.put(first.context(), withKey(version(A, 2)));
        VersionSet aware = holder.put(holder.context(), version(B, 3));
        VersionSet later = VersionSet.EMPTY.put(aware.context(), version(B, 4));

        VersionSet retried = aware.merge(later).put(CausalContext.EMPTY, withKey(version(C, 1)));

        assertThat(dots(retried.resolve(ConflictPolicy.SIBLINGS))).containsExactly(new Dot(B, 4));
    }

    @Test
    void a_retry_that_replaces_its_first_attempt_is_not_dropped_as_a_replaced_write() {
        VersionSet attempted = VersionSet.EMPTY.put(CausalContext.EMPTY, withKey(version(B, 1)));

        VersionSet retried = attempted.put(attempted.context(), withKey(version(B, 2)));

        assertThat(dots(retried.merge(first).resolve(ConflictPolicy.SIBLINGS)))
                .containsExactly(new Dot(A, 1), new Dot(B, 2));
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "LAST_WRITE_WINS"})
    void a_renewal_holds_for_a_version_of_the_same_write_that_its_read_has_missed(ConflictPolicy policy) {
        VersionSet read = attemptAt(A, "v".repeat(Stub.MIN_BYTES));
        VersionSet retry = attemptAt(B, "v".repeat(Stub.MIN_BYTES));
        VersionSet both = read.mergeAndRemember(retry).applyPolicy(policy);
        VersionSet renewed = read.renewed(60, 10);

        for (VersionSet other : List.of(retry, both, Stub.inPlaceOfExpired(both, 20))) {
            for (VersionSet merged : List.of(renewed.mergeAndRemember(other), other.mergeAndRemember(renewed))) {
                assertThat(dots(merged.resolve(policy).unexpired(50))).containsExactly(new Dot(B, 1));
                assertThat(merged.expired(50)).as("what the next put replaces").isEmpty();
                assertThat(merged.contradicts(other)).isFalse();
            }
        }
    }

    @Test
    void a_renewal_does_not_pass_to_another_value_with_the_same_idempotency_key() {
        VersionSet merged = attemptAt(A, "one").renewed(60, 10).mergeAndRemember(attemptAt(B, "other"));

        assertThat(merged.expired(50)).containsExactly(new Dot(B, 1));
    }

    @Test
    void a_renewal_never_makes_a_value_expire_earlier() {
        VersionSet state =
                VersionSet.EMPTY.put(CausalContext.EMPTY, version(A, 1).withExpiry(40));

        assertThat(dots(state.renewed(20, 10).unexpired(30))).containsExactly(new Dot(A, 1));
        assertThat(dots(state.renewed(60, 10).unexpired(50))).containsExactly(new Dot(A, 1));
    }

    @Test
    void a_write_that_was_overridden_at_once_is_not_the_first_that_a_busy_key_forgets() {
        Version late = withKey(version(C, 1), "late");
        VersionSet busy = VersionSet.EMPTY
                .put(CausalContext.EMPTY, withKey(version(A, 5)))
                .put(CausalContext.EMPTY, version(B, 9))
                .put(CausalContext.EMPTY, late)
                .applyPolicy(ConflictPolicy.LAST_WRITE_WINS);

        ReplacedWrites remembered = busy.rememberingOverridden(late).replaced().newest(1);

        assertThat(remembered.find(Bytes.utf8("late"))).isNotNull();
    }

    @Test
    void a_merge_keeps_the_knowledge_that_a_single_later_version_was_replaced() {
        Version replaced = version(B, 5);
        VersionSet knowing = new VersionSet(first.context().withDot(replaced.dot()), first.siblings());
        VersionSet stale = new VersionSet(CausalContext.EMPTY.withDot(replaced.dot()), List.of(replaced));

        assertThat(dots(first.merge(knowing).merge(stale))).containsExactly(new Dot(A, 1));
    }

    private static VersionSet attemptAt(long actor, String value) {
        Content content = Content.value(Bytes.utf8(value), "text/plain").withExpiry(20);
        return VersionSet.EMPTY.put(CausalContext.EMPTY, withKey(new Version(new Dot(actor, 1), 1, content)));
    }

    private static Version withKey(Version version) {
        return withKey(version, "key");
    }

    private static Version withKey(Version version, String key) {
        return new Version(version.dot(), version.time(), version.content().withIdempotencyKey(Bytes.utf8(key)));
    }

    private CausalContext contextAfterPut(CausalContext seen, Dot dot) {
        Version version = version(dot.actor(), dot.counter()).withContiguity(seen, first.context());
        return version.writerContext(seen, first.put(seen, version));
    }

    private static List<Dot> dots(VersionSet set) {
        return set.siblings().stream().map(Version::dot).toList();
    }

    private static Version version(long actor, long counter) {
        return new Version(new Dot(actor, counter), counter, Content.value(Bytes.utf8("v" + counter), "text/plain"));
    }
}
