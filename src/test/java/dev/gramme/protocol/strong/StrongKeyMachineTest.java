package dev.gramme.protocol.strong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.document.Change;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How long a key remembers its requests. */
class StrongKeyMachineTest {
    private static final Key KEY = Key.of("accounts", "ann");
    private static final RetryWindow WINDOW = RetryWindow.DEFAULT;
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final Change ONE_MORE = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}"));

    private VersionSet state = VersionSet.EMPTY;
    private BucketProperties bucket = BucketProperties.defaults("b", 3);
    private long counter;

    /** Carries out the requests with these numbers in one round, and returns the outcome of the last one. */
    private PutOutcome round(long seconds, int first, int last) {
        StrongKeyMachine machine = machine(seconds);
        PutOutcome outcome = null;
        for (int number = first; number <= last; number++) {
            outcome = machine.carryOut(increment(number));
        }
        state = machine.proposal(new Ballot(1, 7, counter));
        return outcome;
    }

    private StrongKeyMachine machine(long seconds) {
        return new StrongKeyMachine(
                state,
                bucket,
                new NodeId("n1"),
                2,
                () -> new Dot(7, ++counter),
                WINDOW,
                START_MILLIS + 1_000 * seconds);
    }

    private static PutCommand increment(int number) {
        return command(ONE_MORE.asPatch(Bytes.utf8("request " + number)));
    }

    private static PutCommand command(Action action) {
        return new PutCommand(KEY, CausalContext.EMPTY, 0, action, RequestOptions.DEFAULT).withMode(Preconditions.NONE);
    }

    /** Puts a value that lives for three seconds from now, and returns the expiry in the answer. */
    private long lease(long seconds, int number) {
        Content lease = Content.value(Bytes.utf8("worker " + number), "text/plain")
                .withIdempotencyKey(Bytes.utf8("lease " + number))
                .withExpiry(START_MILLIS + 1_000 * (seconds + 3));
        StrongKeyMachine machine = machine(seconds);
        PutOutcome outcome = machine.carryOut(command(new Action.Put(lease)));
        state = machine.proposal(new Ballot(1, 7, counter));
        return ((PutOutcome.Written) outcome).expiresMillis();
    }

    private String value() {
        return StrongKeyMachine.versionOf(state).content().value().text();
    }

    private PutOutcome alone(long seconds, Action action) {
        return alone(seconds, command(action));
    }

    private PutOutcome alone(long seconds, KeyCommand command) {
        StrongKeyMachine machine = machine(seconds);
        Message sent = new Message.CoordinatePut(1, command, PurgeFence.NONE, 0);
        Message.CoordinatePut received = (Message.CoordinatePut) MessageCodec.decode(MessageCodec.encode(sent));
        assertEquals(sent, received);
        PutOutcome outcome = machine.carryOut(received.command());
        state = StateCodec.decode(StateCodec.encode(machine.proposal(new Ballot(1, 7, counter))));
        return outcome;
    }

    private Dot lock(long seconds, int attempt) {
        return ((PutOutcome.Written) alone(seconds, new Action.Lock(Bytes.utf8("t"), new Dot(9, attempt), false)))
                .dot();
    }

    private static Action release(Dot lock, String value) {
        return new Action.Release(lock, Content.value(Bytes.utf8(value), "application/json"));
    }

    @Test
    void a_write_that_met_a_lock_acts_after_the_release() {
        Dot lock = lock(0, 1);

        assertEquals(lock, lock(0, 1));
        assertEquals(Failure.LOCKED, ((PutOutcome.Failed) round(0, 1, 1)).failure());
        alone(0, release(lock, "{\"n\":5}"));
        assertEquals(lock, StrongKeyMachine.versionOf(state).dot());
        round(0, 1, 1);
        assertEquals("{\"n\":6}", value());
    }

    @Test
    void late_duplicates_of_a_lock_and_its_release_do_not_write_again() {
        Dot first = lock(0, 1);
        alone(0, release(first, "{\"n\":5}"));
        round(0, 1, 1);

        lock(0, 1);
        alone(0, release(first, "{\"n\":5}"));

        assertEquals("{\"n\":6}", value());
    }

    @Test
    void a_locked_value_expires_only_after_the_release() {
        lease(0, 1);
        Dot lock = lock(1, 1);

        alone(10, new GetCommand(KEY, RequestOptions.DEFAULT));
        assertEquals("worker 1", value());
        alone(10, new Action.Release(lock, null));
        assertEquals("", value());
    }

    @Test
    void a_lease_that_has_ended_while_it_waited_is_gone_for_the_next_command_of_its_round() {
        StrongKeyMachine machine = machine(10);
        Content lease = Content.value(Bytes.utf8("late"), "text/plain").withExpiry(START_MILLIS + 9_000);
        machine.carryOut(command(new Action.Put(lease)));

        PutOutcome read = machine.carryOut(new GetCommand(KEY, RequestOptions.DEFAULT));

        assertTrue(((PutOutcome.Written) read).returnedValue().tombstone());
    }

    @Test
    void a_key_with_four_mebibytes_of_unsent_changes_takes_writes_again_after_a_trim() {
        bucket = bucket.withStream(new ChangeStream(true, 1, 5));
        Content large = Content.value(Bytes.of(new byte[1 << 20]), "");
        IntFunction<PutOutcome> put = i -> alone(0, new Action.Put(large.withIdempotencyKey(Bytes.utf8("put " + i))));
        for (int i = 0; i < 4; i++) {
            assertEquals(PutOutcome.Written.class, put.apply(i).getClass());
        }
        assertEquals(PutOutcome.UNSENT_CHANGES_FULL, put.apply(4));

        for (int trims = 0; trims < 2; trims++) {
            Content returnedValue = ((PutOutcome.Written) alone(0, new Action.Trim(null))).returnedValue();
            alone(
                    0,
                    new Action.Trim(UnsentChanges.Oldest.decode(returnedValue.value())
                            .changes()
                            .getLast()
                            .id()));
        }

        assertEquals(PutOutcome.Written.class, put.apply(4).getClass());
    }

    @Test
    void writes_after_the_end_of_a_history_leave_its_unsent_changes_as_they_were() {
        ChangeStream stream = new ChangeStream(true, 1, 5);
        BucketProperties uninformed = bucket.withStream(stream);
        BucketProperties informed = bucket.at(9).with(new EndedStream(stream, 9, ""));
        int writes = 0;
        for (BucketProperties ofProposer : List.of(uninformed, informed, uninformed, informed)) {
            bucket = ofProposer;
            Bytes value = Bytes.utf8("v" + ++writes);
            alone(0, new Action.Put(Content.value(value, "").withIdempotencyKey(value)));
        }

        Content returnedValue = ((PutOutcome.Written) alone(0, new Action.Trim(null))).returnedValue();
        List<ValueChange> changes =
                UnsentChanges.Oldest.decode(returnedValue.value()).changes();
        assertEquals(
                List.of("v1"),
                changes.stream()
                        .map(each -> each.after().content().value().text())
                        .toList());
        alone(0, new Action.Trim(changes.getLast().id()));
        assertEquals(Long.BYTES, Register.of(state).changes().size());
    }

    @Test
    void a_value_above_four_mebibytes_enters_a_history_neither_by_a_put_nor_by_a_restore() {
        Content large = Content.value(Bytes.of(new byte[UnsentChanges.MAX_BYTES + 1]), "");
        Action put = new Action.Put(large.withIdempotencyKey(Bytes.utf8("put")));
        assertInstanceOf(PutOutcome.Written.class, alone(0, put));
        Action restore = new Action.Restore(state, PurgeFence.NONE, true);
        state = VersionSet.EMPTY;
        bucket = bucket.withStream(new ChangeStream(true, 1, 5));

        for (Action action : List.of(put, restore)) {
            assertEquals(Failure.CHANGE_REFUSED, ((PutOutcome.Failed) alone(0, action)).failure());
            assertEquals("", value());
        }
    }

    @Test
    void a_retry_counts_once_after_thousands_of_other_requests() {
        round(0, 1, 3_000);

        round(WINDOW.strongSeconds(), 1, 1);

        assertEquals("{\"n\":3000}", value());
    }

    @Test
    void the_latest_requests_are_remembered_for_a_day_and_the_others_are_dropped() {
        round(0, 1, 1_000);

        round(86_400, 1_001 - WINDOW.strongRequests(), 1_000);

        assertEquals("{\"n\":1000}", value());
        assertEquals(16 * WINDOW.strongRequests(), Register.of(state).requests().size());
    }

    @Test
    void a_key_refuses_requests_rather_than_forget_one_early() {
        round(0, 1, 1);
        byte[] one = Register.of(state).requests().array();
        ByteWriter full = new ByteWriter(one.length * RecentRequests.MAX_REQUESTS);
        IntStream.range(0, RecentRequests.MAX_REQUESTS).forEach(i -> full.raw(one, 0, one.length));
        state = Register.proposed(
                new Ballot(1, 7, 1), StrongKeyMachine.versionOf(state), full.toBytes(), null, Bytes.EMPTY);

        assertEquals(Failure.OVERLOADED, ((PutOutcome.Failed) round(1, 2, 2)).failure());
        assertInstanceOf(PutOutcome.Written.class, round(WINDOW.strongSeconds() + 1, 2, 2));
    }

    @Test
    void a_late_command_does_nothing_if_the_key_may_have_forgotten_it() {
        round(0, 1, 1_000);

        assertInstanceOf(
                PutOutcome.Indeterminate.class,
                machine(25).carryOut(increment(1), START_MILLIS, new ProposedAnswers(), Knobs.USUAL));
        assertInstanceOf(
                PutOutcome.Written.class,
                machine(25).carryOut(increment(1_000), START_MILLIS, new ProposedAnswers(), Knobs.USUAL));
    }

    @Test
    void a_late_command_acts_on_a_key_that_has_forgotten_nothing() {
        round(0, 1, WINDOW.strongRequests() - 1);

        assertInstanceOf(
                PutOutcome.Written.class,
                machine(25).carryOut(increment(1_000), START_MILLIS, new ProposedAnswers(), Knobs.USUAL));
    }

    @Test
    void the_retry_of_a_replaced_lease_gets_its_first_expiry_or_none() {
        lease(0, 1);
        lease(5, 2);
        assertEquals(START_MILLIS + 3_000, lease(6, 1));

        lease(WINDOW.strongSeconds() + 1, 3);
        assertEquals(0, lease(WINDOW.strongSeconds() + 2, 1));
    }

    /** Extends the value that has this dot until the given second. */
    private static PutCommand renewal(Dot holder, long untilSeconds, String idempotencyKey) {
        Action renewal = Change.RENEWAL.asPatch(Bytes.utf8(idempotencyKey));
        return command(renewal.withExpiry(START_MILLIS + 1_000 * untilSeconds))
                .withMode(Preconditions.replacing(holder));
    }

    private PutOutcome.Written written(long seconds, KeyCommand command) {
        return assertInstanceOf(PutOutcome.Written.class, alone(seconds, command));
    }

    private String valueAt(long seconds) {
        alone(seconds, new GetCommand(KEY, RequestOptions.DEFAULT));
        return value();
    }

    @Test
    void a_renewed_lease_keeps_its_tag_and_lasts_until_the_latest_expiry_that_was_granted() {
        lease(0, 1);
        Dot holder = StrongKeyMachine.versionOf(state).dot();

        assertEquals(holder, written(1, renewal(holder, 10, "long")).dot());
        written(2, renewal(holder, 5, "short"));

        assertEquals("worker 1", valueAt(9));
        assertEquals("", valueAt(10));
    }

    @Test
    void the_retry_of_a_renewal_gets_the_first_answer_and_no_more_time() {
        lease(0, 1);
        Dot holder = StrongKeyMachine.versionOf(state).dot();
        written(1, renewal(holder, 4, "renewal"));

        PutOutcome.Written retry = written(3, renewal(holder, 6, "renewal"));

        assertEquals(holder, retry.dot());
        assertEquals(START_MILLIS + 4_000, retry.expiresMillis());
        assertEquals("", valueAt(4));
    }

    @Test
    void the_renewals_of_a_former_holder_neither_revive_its_lease_nor_extend_the_next_one() {
        lease(0, 1);
        Dot former = StrongKeyMachine.versionOf(state).dot();
        written(1, renewal(former, 4, "renewal"));
        assertRefused(Failure.CONDITION_FAILED, alone(4, renewal(former, 20, "late")));
        lease(5, 2);

        assertRefused(Failure.CONDITION_FAILED, alone(6, renewal(former, 20, "later")));
        PutOutcome.Written retry = written(6, renewal(former, 20, "renewal"));

        assertEquals(StrongKeyMachine.OUTDATED, retry.dot());
        assertEquals(START_MILLIS + 4_000, retry.expiresMillis());
        assertEquals("", valueAt(8));
    }

    @Test
    void a_renewal_gives_no_expiry_to_a_value_without_one() {
        Dot permanent = written(0, command(put("kept", "put"))).dot();

        written(1, renewal(permanent, 4, "renewal"));

        assertEquals("kept", valueAt(5));
    }

    @Test
    void the_retry_of_a_renewal_does_not_return_a_text_as_a_document() {
        lease(0, 1);
        PutCommand renewal = renewal(StrongKeyMachine.versionOf(state).dot(), 4, "renewal")
                .withMode(new Preconditions(/* returnsValue= */ true, Preconditions.Tags.ANY, null));
        written(1, renewal);

        assertNull(written(2, renewal).returnedValue());
    }

    @Test
    void remembered_answers_are_bounded_and_look_like_requests_from_1970() {
        IntStream.rangeClosed(1, 1_000).forEach(number -> lease(0, number));

        ByteReader rows = new ByteReader(Register.of(state).requests());
        int answerRows = rows.remaining() / 16 - 1_000;
        assertTrue(answerRows > 0 && answerRows * 12 <= RecentAnswers.MAX_BYTES + 12, answerRows + " rows");
        for (int row = 0; rows.remaining() > 0; row++) {
            rows.int64("hash");
            assertEquals(row < answerRows ? 0 : START_MILLIS / 1_000, rows.int32("time"));
            rows.int32("rest");
        }
    }

    @Test
    void requests_from_a_clock_that_was_far_ahead_do_not_fill_the_key() {
        round(3_600, 1, 1_000);

        round(0, 1_001, 1_001);

        assertEquals(
                16 * (WINDOW.strongRequests() + 1),
                Register.of(state).requests().size());
    }

    @Test
    void an_idempotency_key_of_another_write_is_refused() {
        round(0, 1, 1);

        assertRefused(Failure.IDEMPOTENCY_KEY_REUSED, alone(0, put("other", "request 1")));
        assertEquals("{\"n\":1}", value());
    }

    @Test
    void a_refused_change_stays_refused_when_the_value_would_allow_it() {
        alone(0, put("no document", "first"));
        assertRefused(Failure.CHANGE_REFUSED, round(0, 1, 1));
        alone(0, put("{}", "second"));

        assertRefused(Failure.CHANGE_REFUSED, round(0, 1, 1));
    }

    @Test
    void a_failed_condition_stays_failed_but_the_request_may_come_again_with_another() {
        round(0, 1, 1);
        PutCommand create = command(put("mine", "create")).withMode(Preconditions.replacing(null));
        assertRefused(Failure.CONDITION_FAILED, alone(0, create));
        alone(0, new Action.Put(Content.delete().withIdempotencyKey(Bytes.utf8("delete"))));

        assertRefused(Failure.CONDITION_FAILED, alone(0, create));
        assertInstanceOf(PutOutcome.Written.class, alone(0, create.withMode(Preconditions.NONE)));
    }

    @Test
    void the_retry_of_a_replaced_write_does_not_get_the_tag_of_its_successor() {
        Dot first = ((PutOutcome.Written) round(0, 1, 1)).dot();
        PutCommand swap = increment(2).withMode(Preconditions.replacing(first));
        alone(0, swap);
        round(0, 3, 3);

        assertEquals(StrongKeyMachine.OUTDATED, ((PutOutcome.Written) alone(0, swap)).dot());
    }

    @Test
    void a_late_delete_does_nothing_to_a_version_that_it_has_not_seen() {
        round(0, 1, WINDOW.strongRequests());
        PutCommand delete = command(new Action.Put(Content.delete().withIdempotencyKey(Bytes.utf8("delete"))));

        assertInstanceOf(
                PutOutcome.Indeterminate.class,
                machine(25).carryOut(delete, START_MILLIS, new ProposedAnswers(), Knobs.USUAL));
    }

    @Test
    void a_restore_waits_for_a_lock() {
        lock(0, 1);

        assertRefused(
                Failure.LOCKED,
                alone(0, new Action.Restore(ScriptedOwners.accepted(new Ballot(9, 7, 1), "v"), PurgeFence.NONE, true)));
    }

    @Test
    void a_key_that_is_full_of_unsent_changes_is_neither_locked_nor_restored() {
        bucket = bucket.withStream(new ChangeStream(true, 1, 5));
        StrongKeyMachine machine = machine(0);
        machine.carryOut(command(put("x".repeat(UnsentChanges.MAX_BYTES), "large")));

        assertEquals(
                PutOutcome.UNSENT_CHANGES_FULL,
                machine.carryOut(command(new Action.Lock(Bytes.utf8("t"), new Dot(9, 1), false))));
        assertEquals(
                PutOutcome.UNSENT_CHANGES_FULL,
                machine.carryOut(command(new Action.Restore(state, PurgeFence.NONE, true))));
    }

    @Test
    void the_status_of_a_running_transaction_is_not_replaced_by_a_restore() {
        Version ended = new Version(
                new Dot(9, 1), 9, Content.value(Bytes.utf8("ended"), "").withExpiry(2 * START_MILLIS));
        PutCommand restore = new PutCommand(
                Key.of(Catalogue.TRANSACTIONS, "t"),
                CausalContext.EMPTY,
                0,
                new Action.Restore(Register.alone(ended), PurgeFence.NONE, false),
                RequestOptions.DEFAULT);
        assertEquals(ended.dot(), ((PutOutcome.Written) machine(0).carryOut(restore)).dot());

        alone(0, put("open", "open"));
        assertRefused(Failure.LOCKED, machine(0).carryOut(restore));
    }

    @Test
    void a_refusal_renews_the_tombstone_that_remembers_it() {
        alone(0, new Action.Put(Content.delete().withIdempotencyKey(Bytes.utf8("delete"))));
        alone(60, increment(1).withMode(Preconditions.replacing(new Dot(9, 9))));

        assertEquals(START_MILLIS + 60_000, HybridLogicalClock.millis(state.latestTime()));
    }

    private static Action put(String value, String idempotencyKey) {
        return new Action.Put(
                Content.value(Bytes.utf8(value), "application/json").withIdempotencyKey(Bytes.utf8(idempotencyKey)));
    }

    private static void assertRefused(Failure why, PutOutcome outcome) {
        assertEquals(why, assertInstanceOf(PutOutcome.Failed.class, outcome).failure());
    }
}
