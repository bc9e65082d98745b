package dev.gramme.sim.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinearizationTest {
    private static final StrongOperation.Condition SMALL = StrongOperation.Condition.hasFewerThan(4);

    private final List<StrongOperation> history = new ArrayList<>();

    private StrongOperation add(
            StrongOperation.Kind kind,
            String name,
            StrongOperation.Condition condition,
            StrongOperation.Result result,
            int from,
            int to) {
        StrongOperation operation = new StrongOperation(name, kind, condition, from);
        operation.sent();
        operation.answered(result, null, to);
        history.add(operation);
        return operation;
    }

    private StrongOperation put(String name, StrongOperation.Result result, int from, int to) {
        return add(StrongOperation.Kind.PUT, name, StrongOperation.Condition.NONE, result, from, to);
    }

    private void patch(
            String name, StrongOperation.Condition condition, StrongOperation.Result result, int from, int to) {
        add(StrongOperation.Kind.PATCH, name, condition, result, from, to);
    }

    private void read(int from, int to, String... names) {
        StrongOperation read =
                new StrongOperation("read", StrongOperation.Kind.READ, StrongOperation.Condition.NONE, from);
        read.sent();
        read.answered(StrongOperation.Result.DONE, Set.of(names), to);
        history.add(read);
    }

    private boolean isExplained() {
        return Linearization.violation(history).isEmpty();
    }

    @Test
    void writes_at_the_same_time_may_end_in_either_order_but_only_in_one() {
        put("a", StrongOperation.Result.DONE, 0, 3);
        put("b", StrongOperation.Result.DONE, 1, 2);
        read(4, 5, "a");
        assertTrue(isExplained());

        read(6, 7, "b");
        assertFalse(isExplained());
    }

    @Test
    void a_read_must_not_miss_a_write_that_has_ended() {
        put("a", StrongOperation.Result.DONE, 0, 1);
        read(2, 3);
        assertFalse(isExplained());
    }

    @Test
    void two_creates_must_not_both_succeed() {
        add(StrongOperation.Kind.PUT, "a", StrongOperation.Condition.ABSENT, StrongOperation.Result.DONE, 0, 3);
        add(StrongOperation.Kind.PUT, "b", StrongOperation.Condition.ABSENT, StrongOperation.Result.DONE, 0, 3);
        assertFalse(isExplained());
    }

    @Test
    void a_write_with_an_unknown_result_may_appear_late_but_only_once() {
        put("a", StrongOperation.Result.UNKNOWN, 0, 1);
        read(2, 3);
        read(4, 5, "a");
        put("b", StrongOperation.Result.DONE, 6, 7);
        assertTrue(isExplained());

        read(8, 9, "a");
        assertFalse(isExplained());
    }

    @Test
    void a_condition_that_held_shows_which_unknown_write_has_acted() {
        put("a", StrongOperation.Result.UNKNOWN, 0, 1);
        put("b", StrongOperation.Result.UNKNOWN, 2, 3);
        add(
                StrongOperation.Kind.DELETE,
                "c",
                StrongOperation.Condition.is(Set.of("b")),
                StrongOperation.Result.DONE,
                4,
                5);
        assertTrue(isExplained());
    }

    @Test
    void a_slow_put_may_act_after_a_patch_that_needs_one_of_many_unseen_writes() {
        for (int i = 0; i < 12; i++) {
            put("lost put " + i, StrongOperation.Result.UNKNOWN, 0, 1);
            add(
                    StrongOperation.Kind.PUT,
                    "lost create " + i,
                    StrongOperation.Condition.ABSENT,
                    StrongOperation.Result.UNKNOWN,
                    0,
                    1);
            add(
                    StrongOperation.Kind.DELETE,
                    "lost delete " + i,
                    StrongOperation.Condition.NONE,
                    StrongOperation.Result.UNKNOWN,
                    0,
                    1);
            patch("lost patch " + i, StrongOperation.Condition.NONE, StrongOperation.Result.UNKNOWN, 0, 1);
            patch("lost small patch " + i, SMALL, StrongOperation.Result.UNKNOWN, 0, 1);
        }
        put("slow", StrongOperation.Result.DONE, 2, 7);
        patch("a", SMALL, StrongOperation.Result.DONE, 3, 4);
        patch("b", SMALL, StrongOperation.Result.DONE, 5, 6);
        read(8, 9, "slow");
        assertTrue(isExplained());

        read(10, 11, "slow", "a");
        assertFalse(isExplained());
    }

    @Test
    void an_order_is_found_for_a_single_copy_that_loses_many_requests_and_answers() {
        for (int seed = 0; seed < 200; seed++) {
            history.clear();
            Random random = new Random(seed);
            Set<String> value = Set.of();
            for (int i = 0; i < 150; i++) {
                value = addRandomOperation(random, i, value);
            }
            assertEquals(Optional.empty(), Linearization.violation(history), "history " + seed);
        }
    }

    /** Adds an operation that acts, if at all, at a time in the order of its number. Returns the value after it. */
    private Set<String> addRandomOperation(Random random, int number, Set<String> before) {
        StrongOperation.Kind kind = StrongOperation.Kind.values()[random.nextInt(StrongOperation.Kind.values().length)];
        StrongOperation.Condition condition = kind == StrongOperation.Kind.READ || random.nextBoolean()
                ? StrongOperation.Condition.NONE
                : kind == StrongOperation.Kind.PATCH ? SMALL : StrongOperation.Condition.ABSENT;
        int slack = random.nextInt(4) == 0 ? 60 : 5;
        StrongOperation operation =
                new StrongOperation("w" + number, kind, condition, 10L * number - random.nextInt(slack));
        operation.sent();
        history.add(operation);
        Set<String> after = operation.after(before);
        if (random.nextBoolean()) {
            return after != null && random.nextInt(3) == 0 ? after : before;
        }
        operation.answered(
                after == null ? StrongOperation.Result.REFUSED : StrongOperation.Result.DONE,
                kind == StrongOperation.Kind.READ ? before : null,
                10L * number + random.nextInt(slack));
        return after == null ? before : after;
    }

    @Test
    void a_failed_write_must_never_appear() {
        put("a", StrongOperation.Result.FAILED, 0, 1);
        read(2, 3, "a");
        assertFalse(isExplained());
    }

    @Test
    void an_expired_value_must_not_come_back() {
        add(StrongOperation.Kind.PUT_BRIEF, "a", StrongOperation.Condition.NONE, StrongOperation.Result.DONE, 0, 1);
        read(2, 3);
        assertTrue(isExplained());

        read(4, 5, "a");
        assertFalse(isExplained());
    }

    @Test
    void a_repeated_request_must_get_the_same_result() {
        put("a", StrongOperation.Result.DONE, 0, 1).answered(StrongOperation.Result.REFUSED, null, 2);
        assertFalse(isExplained());
    }
}
