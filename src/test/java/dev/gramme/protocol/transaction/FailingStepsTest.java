package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.strong.LockedValue;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each step of a transaction is refused, lost or overtaken in turn. The answer must match what the keys hold. */
class FailingStepsTest {
    private static final Key ANN = Key.of("bank", "ann");
    private static final Key BOB = Key.of("bank", "bob");
    private static final Bytes NAME = Bytes.utf8("t");
    private static final Key STATUS = TransactionStatus.keyOf(NAME);
    private static final PutOutcome UNKNOWN = new PutOutcome.Indeterminate(1, 2, "lost");
    private static final PutOutcome REFUSED = new PutOutcome.Failed(Failure.UNAVAILABLE, "no majority");
    private static final PutOutcome CONFLICT = new PutOutcome.Failed(Failure.CONDITION_FAILED, "another ETag");

    private final TransactionNodes nodes = new TransactionNodes();

    enum Step {
        OPEN,
        LOCK,
        COMMIT,
        WRITE,
        DROP,
        ABORT,
        END
    }

    enum Answer {
        COMMITTED,
        FAILED,
        UNKNOWN
    }

    /** A key does not remember requests with the time 0. */
    @BeforeEach
    void leaveFirstSecond() {
        nodes.pass(1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "OPEN, false, FAILED, false",
        "OPEN, true, FAILED, false",
        "LOCK, false, FAILED, false",
        "LOCK, true, FAILED, false",
        "COMMIT, false, UNKNOWN, false",
        "COMMIT, true, UNKNOWN, true",
        "WRITE, false, UNKNOWN, true",
        "WRITE, true, UNKNOWN, true",
        "END, false, COMMITTED, true",
        "END, true, COMMITTED, true"
    })
    void a_step_with_an_unknown_outcome_leaves_all_writes_or_none(
            Step step, boolean acts, Answer answer, boolean isWritten) {
        report(step, acts, UNKNOWN);
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(6_000);

        assertAnswer(outcomes, answer);
        assertInTheEnd(isWritten);
    }

    @Test
    void a_commit_whose_last_duplicate_is_refused_may_have_acted() {
        report(Step.COMMIT, true, REFUSED);
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(1_000);

        assertAnswer(outcomes, Answer.UNKNOWN);
        assertInTheEnd(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_commit_that_conflicts_with_its_own_earlier_duplicate_is_written_once(boolean isStatusUnreadable) {
        report(Step.COMMIT, true, CONFLICT);
        nodes.isUnreadable = key -> isStatusUnreadable;
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(1_000);

        assertAnswer(outcomes, isStatusUnreadable ? Answer.UNKNOWN : Answer.COMMITTED);
        assertInTheEnd(true);
        assertThat(count(Step.OPEN)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_coordinator_that_was_aborted_begins_again_if_there_is_time(boolean isLate) {
        nodes.delayMillis = command -> isLate && stepOf(command) == Step.COMMIT ? 4_990 : 10;
        before(Step.COMMIT, this::abort);
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(isLate ? 5_200 : 500);

        assertAnswer(outcomes, isLate ? Answer.FAILED : Answer.COMMITTED);
        assertThat(nodes.unfinished()).isEmpty();
        assertInTheEnd(!isLate);
    }

    @Test
    void an_aborted_coordinator_does_not_take_the_decision_of_another_attempt_for_its_own() {
        TransactionStatus refusal = TransactionStatus.decided(NAME, new Dot(9, 9), List.of(CONFLICT), List.of());
        before(Step.COMMIT, () -> nodes.apply(put(STATUS, refusal.encode(60_000, 0))));
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(500);

        assertThat(outcomes).containsExactly(new Transaction.Decided(List.of(CONFLICT), true));
        assertInTheEnd(false);
    }

    @Test
    void a_status_that_was_aborted_before_its_creation_was_confirmed_names_no_attempt() {
        before(Step.OPEN, () -> {
            nodes.apply(nodes.commands.getFirst());
            abort();
        });
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(500);

        assertAnswer(outcomes, Answer.COMMITTED);
        assertThat(count(Step.OPEN)).isEqualTo(2);
        assertThat(count(Step.LOCK)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_refused_lock_frees_the_other_keys_and_the_status_at_once(boolean isFirst) {
        nodes.proposer = command -> command.key().equals(isFirst ? ANN : BOB) ? REFUSED : nodes.apply(command);
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(1_000);

        assertAnswer(outcomes, Answer.FAILED);
        assertThat(nodes.unfinished()).isEmpty();
        assertInTheEnd(false);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "DROP"})
    void a_key_is_not_locked_again_while_a_command_for_it_may_still_arrive(Step step) {
        nodes.apply(new PutCommand(
                ANN,
                CausalContext.EMPTY,
                0,
                new Action.Lock(Bytes.utf8("other"), new Dot(9, 9), false),
                RequestOptions.DEFAULT));
        nodes.fails = command -> command.key().equals(BOB) && stepOf(command) == step;
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(1_000);

        assertAnswer(outcomes, Answer.FAILED);
        assertInTheEnd(false);
    }

    @Test
    void a_key_that_stays_locked_fails_the_transaction_at_its_deadline() {
        report(Step.LOCK, false, new PutOutcome.Failed(Failure.LOCKED, ""));
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(5_100);

        assertAnswer(outcomes, Answer.FAILED);
        assertInTheEnd(false);
    }

    @Test
    void a_large_value_that_cannot_be_read_is_not_taken_for_empty() {
        Key large = Key.of("bank", "large");
        nodes.apply(put(large, Content.value(Bytes.of(new byte[LockedValue.MAX_UNASKED_BYTES + 1]), "")));
        nodes.isUnreadable = large::equals;
        List<Transaction.Outcome> outcomes = run(1, NAME, write(ANN), Transaction.Operation.get(large));
        nodes.pass(1_000);

        assertAnswer(outcomes, Answer.FAILED);
        assertInTheEnd(false);
    }

    @Test
    void too_many_new_bytes_write_nothing() {
        PutCommand huge = put(BOB, Content.value(Bytes.of(new byte[Transaction.MAX_BYTES]), ""));
        List<Transaction.Outcome> outcomes = run(1, NAME, write(ANN), new Transaction.Operation(huge, true));
        nodes.pass(500);

        assertThat(outcomes).containsExactly(Failures.tooLarge("writes"));
        assertInTheEnd(false);
    }

    @Test
    void a_retry_that_cannot_read_the_status_does_not_know_the_outcome() {
        run(1);
        nodes.pass(500);
        nodes.isUnreadable = STATUS::equals;
        List<Transaction.Outcome> outcomes = run(2);
        nodes.pass(1_000);

        assertAnswer(outcomes, Answer.UNKNOWN);
    }

    @Test
    void a_retry_that_times_out_behind_the_first_request_does_not_know_the_outcome() {
        nodes.delayMillis = command -> stepOf(command) == Step.OPEN ? 10 : 3_000;
        run(1);
        List<Transaction.Outcome> outcomes = run(2);
        nodes.pass(5_200);

        assertAnswer(outcomes, Answer.UNKNOWN);
        assertInTheEnd(true);
    }

    @Test
    void a_retry_writes_the_values_of_an_abandoned_decision_before_it_answers() {
        before(Step.COMMIT, () -> nodes.crash(1));
        run(1);
        nodes.pass(100);
        List<Transaction.Outcome> outcomes = run(2);
        nodes.pass(200);

        assertAnswer(outcomes, Answer.COMMITTED);
        assertThat(List.of(ANN, BOB)).allMatch(this::hasValue);
        assertThat(count(Step.COMMIT)).isOne();
    }

    @Test
    void another_request_with_the_same_name_is_refused() {
        run(1, NAME, write(ANN));
        nodes.pass(500);
        List<Transaction.Outcome> outcomes = run(2, Bytes.utf8("other"), write(BOB));
        nodes.pass(500);

        assertThat(outcomes)
                .singleElement()
                .extracting("failure", "mayHaveActed")
                .containsExactly(Failure.IDEMPOTENCY_KEY_REUSED, false);
        assertThat(hasValue(BOB)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recovery_drops_no_lock_until_its_abort_has_certainly_succeeded(boolean isRefused) {
        run(1);
        nodes.pass(25);
        nodes.crash(1);
        PutCommand commit = nodes.commands.getLast();
        report(Step.ABORT, false, isRefused ? REFUSED : UNKNOWN);
        nodes.pass(6_000);
        assertThat(count(Step.ABORT)).isPositive();

        nodes.apply(commit);
        assertInTheEnd(true);
    }

    @Test
    void a_leftover_lock_of_an_earlier_attempt_does_not_abort_the_present_one() {
        nodes.apply(new PutCommand(
                Key.of("bank", "cy"),
                CausalContext.EMPTY,
                0,
                new Action.Lock(NAME, new Dot(9, 9), false),
                RequestOptions.DEFAULT));
        nodes.delayMillis = command -> stepOf(command) == Step.COMMIT ? 4_000 : 10;
        run(1);

        assertInTheEnd(true);
        assertThat(count(Step.ABORT)).isZero();
    }

    @Test
    void a_refusal_that_is_too_long_to_be_remembered_stays_a_refusal() {
        PutOutcome refusal = new PutOutcome.Failed(Failure.CONDITION_FAILED, "x".repeat(10_000));

        assertThat(TransactionStatus.decided(NAME, new Dot(9, 9), List.of(refusal), List.of())
                        .outcomes())
                .containsExactly(new PutOutcome.Failed(Failure.CONDITION_FAILED, ""));
    }

    @Test
    void a_transaction_that_waits_too_long_for_its_turn_is_refused_and_never_starts() {
        nodes.delayMillis = command -> 4_000;
        IntStream.range(0, 4)
                .forEach(i -> nodes.run(
                        1,
                        new Transaction(
                                Bytes.utf8("reader " + i),
                                Bytes.EMPTY,
                                List.of(Transaction.Operation.get(ANN)),
                                5_000,
                                0)));
        List<Transaction.Outcome> outcomes = run(1);
        nodes.pass(3_900);
        nodes.delayMillis = command -> 10;

        assertAnswer(outcomes, Answer.FAILED);
        assertInTheEnd(false);
    }

    private void report(Step step, boolean acts, PutOutcome outcome) {
        nodes.proposer = command -> {
            if (stepOf(command) != step) {
                return nodes.apply(command);
            }
            if (acts) {
                nodes.apply(command);
            }
            return outcome;
        };
    }

    /** Interferes once, just before the step is applied. */
    private void before(Step step, Runnable interference) {
        nodes.proposer = command -> {
            if (stepOf(command) == step) {
                nodes.proposer = nodes::apply;
                interference.run();
            }
            return nodes.apply(command);
        };
    }

    private static Step stepOf(PutCommand command) {
        if (command.action() instanceof Action.Release release) {
            return release.content() == null ? Step.DROP : Step.WRITE;
        }
        if (!(command.action() instanceof Action.Put put)) {
            return Step.LOCK;
        }
        if (put.content().tombstone()) {
            return Step.ABORT;
        }
        return switch (TransactionStatus.stateOf(put.content())) {
            case OPEN -> Step.OPEN;
            case DECIDED -> Step.COMMIT;
            case ENDED -> Step.END;
        };
    }

    private long count(Step step) {
        return nodes.commands.stream()
                .filter(command -> stepOf(command) == step)
                .count();
    }

    private void abort() {
        nodes.apply(put(STATUS, Content.delete()));
    }

    private List<Transaction.Outcome> run(int node) {
        return run(node, NAME, write(ANN), write(BOB));
    }

    private List<Transaction.Outcome> run(int node, Bytes digest, Transaction.Operation... operations) {
        return nodes.run(node, new Transaction(NAME, digest, List.of(operations), 5_000, 60_000));
    }

    private static Transaction.Operation write(Key key) {
        return new Transaction.Operation(put(key, Content.value(Bytes.utf8("v"), "")), true);
    }

    private static PutCommand put(Key key, Content content) {
        return new PutCommand(key, CausalContext.EMPTY, 0, content.withIdempotencyKey(NAME), RequestOptions.DEFAULT)
                .withMode(Preconditions.NONE);
    }

    private boolean hasValue(Key key) {
        PutOutcome read = nodes.apply(new GetCommand(key, RequestOptions.DEFAULT));
        return !((PutOutcome.Written) read).returnedValue().tombstone();
    }

    private static void assertAnswer(List<Transaction.Outcome> outcomes, Answer expected) {
        assertThat(outcomes)
                .singleElement()
                .matches(
                        outcome -> outcome instanceof Transaction.Failed failed
                                ? expected == (failed.mayHaveActed() ? Answer.UNKNOWN : Answer.FAILED)
                                : expected == Answer.COMMITTED && ((Transaction.Decided) outcome).isCommitted(),
                        expected.name());
    }

    private void assertInTheEnd(boolean isWritten) {
        nodes.proposer = nodes::apply;
        nodes.fails = command -> false;
        nodes.isUnreadable = key -> false;
        nodes.pass(20_000);
        assertThat(nodes.unfinished()).isEmpty();
        assertThat(List.of(ANN, BOB)).map(this::hasValue).containsOnly(isWritten);
    }
}
