package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.transaction.TransactionStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup has caught a transaction that was decided, and writes the keys ann and bob. */
class BackedUpTransactionsTest {
    private static final BucketProperties BANK = BucketProperties.builder("bank")
            .policy(ConflictPolicy.STRONG)
            .quorums(2, 2)
            .build();
    private static final Key ANN = Key.of("bank", "ann");
    private static final Key BOB = Key.of("bank", "bob");
    private static final Content PAID = Content.value(Bytes.utf8("paid"), "text/plain");
    private static final Message.KeyState DECIDED = state(
            Key.of(Catalogue.TRANSACTIONS, "t"),
            3,
            100,
            new TransactionStatus(
                            TransactionStatus.State.DECIDED,
                            Bytes.utf8("digest"),
                            new Dot(8, 1),
                            List.of(),
                            List.of(
                                    new TransactionStatus.Release(ANN, new Action.Release(new Dot(7, 1), PAID)),
                                    new TransactionStatus.Release(BOB, new Action.Release(new Dot(7, 2), PAID))))
                    .encode(1_000, 0));

    private static Message.KeyState state(Key key, long counter, long time, Content content) {
        Version version = new Version(new Dot(7, counter), time, content);
        return new Message.KeyState(
                key, 0, Register.proposed(new Ballot(1, 7, 1), version, Bytes.EMPTY, null, Bytes.EMPTY));
    }

    private static RestorePlan plan(Message.KeyState ann, boolean isOfAllMembers, String... skipped) {
        BackupContents contents = new BackupContents(List.of(BANK));
        List.of(ann, DECIDED).forEach(contents::add);
        contents.transactions().compare(ann, isOfAllMembers);
        return new RestorePlan(contents, new KnownBuckets(List.of(), bucket -> false), List.of(skipped), false);
    }

    @ParameterizedTest
    @CsvSource({
        "released, 1, 100, false, true",
        "not released, 9, 50, true, false",
        "written again, 9, 150, true, true",
        "perhaps written after an abort, 9, 150, false, false"
    })
    void it_is_completed_only_if_a_key_shows_its_commit(
            String ann, long counter, long time, boolean isOfAllMembers, boolean isCompleted) {
        RestorePlan plan = plan(state(ANN, counter, time, PAID), isOfAllMembers);

        assertThat(plan.completions(0, 1))
                .as(ann)
                .map(Message.KeyState::key)
                .isEqualTo(isCompleted ? List.of(BOB) : List.of());
        assertThat(plan.route(List.of(DECIDED), 1))
                .hasSize(isCompleted ? 1 : 0)
                .allMatch(status -> BackedUpTransactions.answersRetries(status, 999))
                .noneMatch(status -> BackedUpTransactions.answersRetries(status, 1_000));
    }

    /** Without its outcome, a retry would run the transaction a second time. */
    @Test
    void the_outcome_of_a_transaction_that_had_ended_is_restored() {
        TransactionStatus status = new TransactionStatus(
                TransactionStatus.State.ENDED, Bytes.utf8("digest"), new Dot(8, 1), List.of(), List.of());
        Message.KeyState ended = state(DECIDED.key(), 3, 100, status.encode(1_000, 0));
        BackupContents contents = new BackupContents(List.of(BANK));
        contents.add(ended);

        RestorePlan plan = new RestorePlan(contents, new KnownBuckets(List.of(), bucket -> false), List.of(), false);

        assertThat(plan.route(List.of(ended), 1)).containsExactly(ended);
    }

    @Test
    void a_skipped_bucket_gets_nothing_but_the_outcome_is_restored_with_a_warning() {
        RestorePlan plan = plan(state(ANN, 1, 100, PAID), true, "bank");

        assertThat(plan.completions(0, 1)).isEmpty();
        assertThat(plan.route(List.of(DECIDED), 1)).hasSize(1);
        assertThat(plan.notes()).singleElement().asString().contains("--skip '#transactions'");
    }

    @Test
    void a_key_that_the_transaction_completes_is_sent_once_and_without_its_earlier_value() {
        RestorePlan plan = plan(state(ANN, 1, 100, PAID), true);
        Message.KeyState unpaid = state(BOB, 9, 50, Content.value(Bytes.utf8("unpaid"), "text/plain"));

        assertThat(plan.route(List.of(unpaid), 8)).isEmpty();
        assertThat(IntStream.range(0, 8).boxed().flatMap(partition -> plan.completions(partition, 8).stream()))
                .map(Message.KeyState::key)
                .containsExactly(BOB);
    }

    @Test
    void a_retry_gets_no_outcome_of_a_transaction_whose_records_are_skipped() {
        RestorePlan plan = plan(state(ANN, 1, 100, PAID), true, "bank", Catalogue.TRANSACTIONS);

        assertThat(plan.route(List.of(DECIDED), 1)).isEmpty();
        assertThat(plan.hasTransactions()).isFalse();
    }

    @Test
    void the_restore_of_one_bucket_tells_no_retry_that_its_writes_to_other_buckets_are_done() {
        BackupContents contents = new BackupContents(List.of(BANK));
        contents.add(DECIDED);
        KnownBuckets target = new KnownBuckets(List.of(), bucket -> false);

        RestorePlan plan = new RestorePlan(contents, target, new Selection("bank", false, null, 1_000), false);

        assertThat(plan.route(List.of(DECIDED), 1)).isEmpty();
    }
}
