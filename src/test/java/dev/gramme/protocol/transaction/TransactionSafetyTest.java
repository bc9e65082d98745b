package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A decided transaction is written whole, however its coordinator and its recovery fail. */
class TransactionSafetyTest {
    private static final List<Key> KEYS = List.of(Key.of("bank", "ann"), Key.of("bank", "bob"));
    private static final Bytes VALUE = Bytes.utf8("v".repeat(1_000));
    private static final int TTL_SECONDS = 3_600;

    private final TransactionNodes nodes = new TransactionNodes();

    @Test
    void no_transaction_begins_until_the_time_is_confirmed() {
        nodes.trust = Now.Trust.UNCONFIRMED;

        assertThat(begin()).containsExactly(new Transaction.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, false));
        assertThat(nodes.commands).isEmpty();
    }

    @Test
    void a_time_to_live_counts_from_the_latest_time_that_may_be_right() {
        nodes.clockDoubtMillis = 60_000;
        long expiresMillis = nodes.millis() + nodes.clockDoubtMillis + 1_000L * TTL_SECONDS;
        begin();
        nodes.pass(100);

        assertThat(values()).extracting(Content::expiresMillis).containsOnly(expiresMillis);
    }

    @Test
    void an_abort_fails_if_the_decision_overtakes_it() {
        // The decision is the first command that carries the values.
        nodes.delayMillis = command -> InternalClient.sizeBytes(command.action()) > VALUE.size() ? 4_000 : 10;
        begin();
        nodes.pass(100);
        PutCommand decision = nodes.commands.getLast();
        nodes.crash(1);
        nodes.delayMillis = command -> {
            if (command.action() instanceof Action.Put put && put.content().tombstone()) {
                nodes.apply(decision);
            }
            return TransactionNodes.ROUND_MILLIS;
        };

        assertWrittenInTheEnd();
    }

    @Test
    void locks_stay_while_their_status_is_unreadable() {
        nodes.fails = command -> command.action() instanceof Action.Release;
        begin();
        nodes.pass(100);
        nodes.crash(1);
        nodes.fails = command -> false;
        nodes.isUnreadable = TransactionStatus::isAt;
        nodes.pass(10_000);
        assertThat(nodes.unfinished()).containsAll(KEYS);
        nodes.isUnreadable = key -> false;

        assertWrittenInTheEnd();
    }

    @Test
    void a_status_ends_only_when_all_writes_are_stored() {
        nodes.fails = command ->
                command.action() instanceof Action.Release && command.key().equals(KEYS.getLast());
        begin();
        nodes.pass(10_000);

        assertWrittenInTheEnd();
    }

    @Test
    void no_time_to_live_is_set_just_after_a_jump_of_the_clock() {
        nodes.trust = Now.Trust.JUMPED;

        assertThat(begin()).containsExactly(new Transaction.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, false));
    }

    private List<Transaction.Outcome> begin() {
        Content value = Content.value(VALUE, "").withIdempotencyKey(Bytes.utf8("put"));
        List<Transaction.Operation> puts = KEYS.stream()
                .map(key -> new PutCommand(
                        key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT.withTtlSeconds(TTL_SECONDS)))
                .map(put -> new Transaction.Operation(put.withMode(Preconditions.NONE), true))
                .toList();
        return nodes.run(1, new Transaction(Bytes.utf8("t"), Bytes.utf8("t"), puts, 5_000, 60_000));
    }

    private void assertWrittenInTheEnd() {
        nodes.fails = command -> false;
        nodes.pass(20_000);
        assertThat(nodes.unfinished()).isEmpty();
        assertThat(values()).extracting(Content::value).containsOnly(VALUE);
    }

    private List<Content> values() {
        return KEYS.stream()
                .map(key -> ((PutOutcome.Written)
                                nodes.apply(Transaction.Operation.get(key).command()))
                        .returnedValue())
                .toList();
    }
}
