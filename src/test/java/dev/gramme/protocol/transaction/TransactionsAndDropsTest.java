package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A transaction writes to two buckets, one of which is dropped before it, during it, or after its commit. */
class TransactionsAndDropsTest {
    private static final Key IN_DROPPED = Key.of("bank", "ann");
    private static final Key ELSEWHERE = Key.of("ledger", "ann");
    private static final Bytes VALUE = Bytes.utf8("new");
    private static final BucketProperties ANNOUNCED =
            BucketDrop.begin(BucketProperties.builder("bank").time(1).build(), 2);
    private static final BucketProperties SWEEPING = ANNOUNCED.drop().next().in(ANNOUNCED);
    private static final BucketProperties FREE =
            SWEEPING.drop().next().next().next().in(SWEEPING);
    private static final BucketProperties STRONG_AGAIN =
            FREE.toBuilder().policy(ConflictPolicy.STRONG).build();

    private final TransactionNodes nodes = new TransactionNodes();

    private List<Transaction.Outcome> begin() {
        Content value = Content.value(VALUE, "").withIdempotencyKey(Bytes.utf8("put"));
        List<Transaction.Operation> puts = Stream.of(IN_DROPPED, ELSEWHERE)
                .map(key -> new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT))
                .map(put -> new Transaction.Operation(put.withMode(Preconditions.NONE), true))
                .toList();
        return nodes.run(1, new Transaction(Bytes.utf8("t"), Bytes.utf8("t"), puts, 5_000, 60_000));
    }

    /** Afterwards, releases in the dropped bucket still fail, as they do at a node that does not take it for strong. */
    private void commitAndCrash() {
        nodes.fails = command -> command.action() instanceof Action.Release;
        begin();
        nodes.pass(100);
        nodes.crash(1);
        nodes.fails = command -> command.key().equals(IN_DROPPED);
    }

    private boolean isWritten(Key key) {
        return ((PutOutcome.Written) nodes.apply(Transaction.Operation.get(key).command())).returnedValue()
                        instanceof Content content
                && content.value().equals(VALUE);
    }

    private boolean hasEnded() {
        return nodes.unfinished().stream().noneMatch(TransactionStatus::isAt);
    }

    @Test
    void a_write_is_given_up_only_once_no_crash_can_undo_the_drop() {
        commitAndCrash();

        nodes.tell(ANNOUNCED, 2, 3, 4, 5);
        nodes.pass(20_000);
        assertThat(hasEnded()).isFalse();

        nodes.tell(SWEEPING, 2, 3, 4, 5);
        nodes.pass(20_000);
        assertThat(hasEnded()).isTrue();
        assertThat(isWritten(ELSEWHERE)).isTrue();
    }

    @Test
    void nodes_that_have_missed_that_the_name_is_strong_again_do_not_give_up_a_new_write() {
        nodes.tell(STRONG_AGAIN, 1);
        nodes.tell(FREE, 2, 3, 4, 5);
        commitAndCrash();
        nodes.pass(20_000);

        nodes.tell(STRONG_AGAIN, 2, 3, 4, 5);
        nodes.fails = command -> false;
        nodes.pass(20_000);

        assertThat(nodes.unfinished()).isEmpty();
        assertThat(isWritten(IN_DROPPED)).isTrue();
    }

    @Test
    void a_transaction_that_began_before_a_drop_does_not_commit_after_it() {
        List<Transaction.Outcome> answers = begin();
        nodes.tell(STRONG_AGAIN, 1);
        nodes.pass(1_000);

        assertThat(answers).containsExactly(Failures.dropped("bank"));
        assertThat(nodes.unfinished()).isEmpty();
        assertThat(isWritten(ELSEWHERE)).isFalse();
    }

    @Test
    void a_transaction_that_began_during_a_drop_does_not_commit() {
        nodes.tell(ANNOUNCED, 1);
        List<Transaction.Outcome> answers = begin();
        nodes.pass(1_000);

        assertThat(answers).containsExactly(Failures.dropped("bank"));
    }
}
